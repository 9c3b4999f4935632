package interlock.client;

import interlock.v1.PlatformOuterClass.Refused;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Makes exceptions of what gRPC reports. */
final class Errors {
  /** Reasons that pass by themselves. */
  private static final Set<String> BUSY =
      Set.of("OVERLOADED", "TOO_MANY_CALLS", "TOO_MANY_STREAMS", "TOO_MANY_CONNECTIONS");

  private Errors() {}

  static InterlockException of(Throwable error, String method) {
    return Status.fromThrowable(error).getCode() == Status.Code.UNIMPLEMENTED
        ? new RefusedException(
            "UNIMPLEMENTED", "the node does not support " + method + ": upgrade it")
        : of(error);
  }

  static InterlockException of(Throwable error) {
    if (error instanceof InterlockException known) {
      return known;
    }
    ErrorDetails details = new ErrorDetails(error);
    return of(
        Status.fromThrowable(error), details.reason, details.fields, details.retryAfter, error);
  }

  static InterlockException of(Refused refused) {
    Status status = Status.fromCodeValue(refused.getCode()).withDescription(refused.getMessage());
    long micros = refused.getRetryAfterMicros();
    Duration retryAfter = micros == 0 ? null : Duration.ofNanos(Math.multiplyExact(micros, 1_000L));
    return of(status, refused.getReason(), new ArrayList<>(), retryAfter, null);
  }

  /** Whether to try again within the deadline. */
  static boolean isRetried(Throwable error) {
    return error instanceof UnavailableException unavailable && !unavailable.isCounterFailure();
  }

  /** Whether to try another node at once. A busy node asks the caller to wait instead. */
  static boolean isNodeFailure(Throwable error) {
    return isRetried(error) && !BUSY.contains(((UnavailableException) error).reason());
  }

  private static InterlockException of(
      Status status,
      String reason,
      List<InterlockException.Field> fields,
      Duration retryAfter,
      Throwable cause) {
    boolean isFromNode = !reason.isEmpty();
    String name = isFromNode ? reason : status.getCode().name();
    String message = status.getDescription() == null ? "no details" : status.getDescription();
    if (!isFromNode && status.getCause() != null && status.getCause().getMessage() != null) {
      message += ": " + status.getCause().getMessage();
    }
    return isUnavailable(status.getCode(), reason)
        ? new UnavailableException(name, message, retryAfter, cause)
        : new RefusedException(name, message, fields, retryAfter, cause);
  }

  /**
   * Whether the same call may succeed soon. All else is a refusal, or a fault that somebody has to
   * look at.
   */
  private static boolean isUnavailable(Status.Code code, String reason) {
    return switch (code) {
      case UNAVAILABLE, DEADLINE_EXCEEDED -> true;
      // A full disk or a used up quota has the same code.
      case RESOURCE_EXHAUSTED -> reason.isEmpty() || BUSY.contains(reason);
      // The connection broke in the middle of a call. A node that refuses names its reason.
      case CANCELLED, INTERNAL, UNKNOWN -> reason.isEmpty();
      default -> false;
    };
  }
}
