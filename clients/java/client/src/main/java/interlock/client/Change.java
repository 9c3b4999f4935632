package interlock.client;

import java.time.Instant;
import java.util.Optional;

/** The measure on one of the platform's customers has changed. */
public final class Change {
  private final String reference;
  private final String group;
  private final Measure before;
  private final Measure after;
  private final Instant at;
  private final AppliedBecause because;
  private final Ending ended;
  private final boolean isRemoved;
  private final boolean isFromSnapshot;

  Change(
      MirrorRow row,
      Measure before,
      Instant at,
      AppliedBecause because,
      Ending ended,
      boolean isRemoved,
      boolean isFromSnapshot) {
    this.reference = row.reference();
    this.group = row.group();
    this.before = before;
    this.after = row.measure();
    this.at = at;
    this.because = because;
    this.ended = ended;
    this.isRemoved = isRemoved;
    this.isFromSnapshot = isFromSnapshot;
  }

  /** The platform's own reference of the customer. */
  public String reference() {
    return reference;
  }

  /** His group; empty: none. */
  public String group() {
    return group;
  }

  /** What was enforced until now. */
  public Measure before() {
    return before;
  }

  /** What to enforce from now on: the gravest measure of all his identifiers. */
  public Measure after() {
    return after;
  }

  /** When the decision changed. */
  public Instant at() {
    return at;
  }

  /** Why it is that measure. */
  public AppliedBecause because() {
    return because;
  }

  /**
   * Why a measure on one of his identifiers ended, if that is known. He may have something coming
   * to him then.
   */
  public Optional<Ending> ended() {
    return Optional.ofNullable(ended);
  }

  /** Whether he is no customer any more, as far as the node knows. */
  public boolean isRemoved() {
    return isRemoved;
  }

  /**
   * Whether the follower found it by a comparison with the node's whole state. Then several changes
   * may have become one, and nobody knows why a measure ended.
   */
  public boolean isFromSnapshot() {
    return isFromSnapshot;
  }

  @Override
  public String toString() {
    return reference + ": " + before + " -> " + after + (isRemoved ? " (removed)" : "");
  }
}
