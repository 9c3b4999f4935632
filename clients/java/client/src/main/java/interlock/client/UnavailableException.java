package interlock.client;

import java.time.Duration;
import java.util.Collections;
import java.util.Optional;

/**
 * The node cannot be reached, is too slow or is too busy. After a write, nobody knows whether it
 * was written: send it again with the same idempotency key.
 */
public final class UnavailableException extends InterlockException {
  private static final long serialVersionUID = 1L;

  private final String idempotencyKey;

  UnavailableException(String reason, String message, Duration retryAfter, Throwable cause) {
    super(reason, message, Collections.emptyList(), retryAfter, cause);
    this.idempotencyKey = null;
  }

  /** The same failure, of the write with this key. */
  UnavailableException(UnavailableException cause, String idempotencyKey) {
    super(
        cause.reason(),
        cause.explanation(),
        Collections.emptyList(),
        cause.retryAfter().orElse(null),
        cause);
    this.idempotencyKey = idempotencyKey;
  }

  /** The key with which to repeat the write. Empty for other calls, and for loan reports. */
  public Optional<String> idempotencyKey() {
    return Optional.ofNullable(idempotencyKey);
  }

  @Override
  InterlockException here() {
    return new UnavailableException(this, idempotencyKey);
  }
}
