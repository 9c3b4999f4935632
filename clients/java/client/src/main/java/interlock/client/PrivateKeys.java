package interlock.client;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts PKCS#1 and SEC1 keys to PKCS#8 (RFC 5208), the only format that gRPC reads. */
final class PrivateKeys {
  private static final Pattern TRADITIONAL =
      Pattern.compile("-----BEGIN (?:RSA|EC) PRIVATE KEY-----([^-]+)-----END");
  private static final ByteString VERSION_0 = ByteString.copyFrom(new byte[] {2, 1, 0});
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final int LONG_FORM = 0x80;

  private PrivateKeys() {}

  /**
   * Reads a PEM key file. {@code certificate} is the key's certificate, which names the algorithm.
   */
  static InputStream read(Path file, byte[] certificate) throws IOException {
    String pem = new String(Files.readAllBytes(file), StandardCharsets.US_ASCII);
    Matcher traditional = TRADITIONAL.matcher(pem);
    if (traditional.find()) {
      ByteString key = ByteString.copyFrom(Base64.getMimeDecoder().decode(traditional.group(1)));
      ByteString pkcs8 =
          der(SEQUENCE, VERSION_0.concat(algorithm(certificate)).concat(der(OCTET_STRING, key)));
      pem =
          "-----BEGIN PRIVATE KEY-----\n"
              + Base64.getMimeEncoder().encodeToString(pkcs8.toByteArray())
              + "\n-----END PRIVATE KEY-----\n";
    } else if (pem.contains("ENCRYPTED")) {
      throw new IOException(file + " is encrypted: decrypt it with `openssl pkey`");
    }
    return new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII));
  }

  /** The first element of SubjectPublicKeyInfo. It is under 128 bytes for RSA and named curves. */
  private static ByteString algorithm(byte[] certificate) throws IOException {
    try {
      byte[] info =
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(certificate))
              .getPublicKey()
              .getEncoded();
      int start = (info[1] & LONG_FORM) == 0 ? 2 : 2 + (info[1] & 0x7f);
      return ByteString.copyFrom(info, start, 2 + info[start + 1]);
    } catch (CertificateException malformed) {
      throw new IOException("the client certificate is malformed", malformed);
    }
  }

  private static ByteString der(int tag, ByteString content) {
    ByteString.Output header = ByteString.newOutput();
    header.write(tag);
    if (content.size() > 0xff) {
      header.write(LONG_FORM | 2);
      header.write(content.size() >> 8);
    } else if (content.size() >= LONG_FORM) {
      header.write(LONG_FORM | 1);
    }
    header.write(content.size());
    return header.toByteString().concat(content);
  }
}
