package interlock.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The google.rpc.Status of a failed call. It is decoded by field number, because the com.google.rpc
 * classes do not load on protobuf runtimes before 3.25.
 */
final class ErrorDetails {
  private static final Metadata.Key<byte[]> TRAILER =
      Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

  final List<InterlockException.Field> fields = new ArrayList<>();
  String reason = "";
  Duration retryAfter;

  ErrorDetails(Throwable error) {
    Metadata trailers = Status.trailersFromThrowable(error);
    if (trailers == null || !trailers.containsKey(TRAILER)) {
      return;
    }
    try {
      for (UnknownFieldSet any : messages(UnknownFieldSet.parseFrom(trailers.get(TRAILER)), 3)) {
        for (UnknownFieldSet detail : messages(any, 2)) {
          read(string(any, 1), detail);
        }
      }
    } catch (InvalidProtocolBufferException malformed) {
      error.addSuppressed(malformed);
    }
  }

  private void read(String typeUrl, UnknownFieldSet detail) throws InvalidProtocolBufferException {
    if (typeUrl.endsWith("/google.rpc.ErrorInfo")) {
      reason = string(detail, 1);
    } else if (typeUrl.endsWith("/google.rpc.RetryInfo")) {
      com.google.protobuf.Duration delay = com.google.protobuf.Duration.parseFrom(bytes(detail, 1));
      retryAfter = Duration.ofSeconds(delay.getSeconds(), delay.getNanos());
    } else if (typeUrl.endsWith("/google.rpc.BadRequest")) {
      for (UnknownFieldSet violation : messages(detail, 1)) {
        fields.add(new InterlockException.Field(string(violation, 1), string(violation, 2)));
      }
    }
  }

  private static List<UnknownFieldSet> messages(UnknownFieldSet message, int field)
      throws InvalidProtocolBufferException {
    List<UnknownFieldSet> messages = new ArrayList<>();
    for (ByteString value : message.getField(field).getLengthDelimitedList()) {
      messages.add(UnknownFieldSet.parseFrom(value));
    }
    return messages;
  }

  private static String string(UnknownFieldSet message, int field) {
    return bytes(message, field).toStringUtf8();
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    List<ByteString> values = message.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.get(values.size() - 1);
  }
}
