package interlock.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A token that is read from a file for each call. */
final class TokenFile implements Supplier<String> {
  private static final Logger LOG = LoggerFactory.getLogger(InterlockClient.class);

  private final Path file;
  private volatile String token;

  TokenFile(Path file) {
    this.file = file;
    try {
      token = read();
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read a token from " + file, unreadable);
    }
  }

  @Override
  public String get() {
    try {
      token = read();
    } catch (IOException unreadable) {
      // The file may be missing or empty while it is being replaced.
      LOG.warn("using the previous token: {}", unreadable.toString());
    }
    return token;
  }

  private String read() throws IOException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).trim();
    if (text.isEmpty()) {
      throw new IOException(file + " is empty");
    }
    return text;
  }
}
