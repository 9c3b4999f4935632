package interlock.client;

import interlock.v1.OperatorOuterClass;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Commits that the node has lost, as after a restore. Customers and manual actions may be missing.
 */
public final class Loss {
  private final OperatorOuterClass.Loss message;

  Loss(OperatorOuterClass.Loss message) {
    this.message = message;
  }

  /** When the node noticed the loss. */
  public Instant foundAt() {
    return Wire.instant(message.getFoundAt());
  }

  /** The start of the lost period, if known. */
  public Optional<Instant> since() {
    return Wire.instant(message.hasSince(), message.getSince());
  }

  /** When the last lost commit was made, if known. */
  public Optional<Instant> committedAt() {
    return Wire.instant(message.hasCommittedAt(), message.getCommittedAt());
  }

  /** The kinds of data affected, such as {@code CUSTOMERS}; empty if unknown. */
  public List<String> kinds() {
    return message.getKindsList();
  }

  @Override
  public String toString() {
    return "lost commits"
        + since().map(time -> " from " + time).orElse("")
        + " until "
        + committedAt().orElse(foundAt())
        + (kinds().isEmpty() ? "" : " " + kinds());
  }
}
