package interlock.client;

import java.time.Instant;
import java.util.Optional;

/** Which measure to enforce for a customer, by the mirror. */
public final class MirrorAnswer {
  private final MirrorRow row;
  private final Measure onStale;
  private final Instant asOf;
  private final MirrorStatus status;
  private final boolean isInSnapshot;

  /** {@code onStale} is null unless the mirror is too old. */
  MirrorAnswer(
      MirrorRow row, Measure onStale, Instant asOf, MirrorStatus status, boolean isInSnapshot) {
    this.row = row;
    this.onStale = onStale;
    this.asOf = asOf;
    this.status = status;
    this.isInSnapshot = isInSnapshot;
  }

  MirrorAnswer stale(Measure onStale) {
    return new MirrorAnswer(row, onStale, asOf, status, isInSnapshot);
  }

  /** What to enforce. */
  public Measure apply() {
    return isStale() ? row.measure().graver(onStale) : row.measure();
  }

  /** His group; empty: none, or no measure applies. */
  public String group() {
    return row.group();
  }

  /** Since when the mirror's measure applies. */
  public Optional<Instant> since() {
    return row.measure() == Measure.NONE ? Optional.empty() : Optional.of(row.since());
  }

  /** When the mirror was up to date last. */
  public Instant asOf() {
    return asOf;
  }

  /**
   * Whether the mirror is too old, and {@link #apply} is at least what the caller has stated for
   * that case.
   */
  public boolean isStale() {
    return onStale != null;
  }

  /** What the follower last stored about its node. */
  public MirrorStatus status() {
    return status;
  }

  /** The verdict of the node that feeds the mirror; empty if unknown. */
  public Optional<Readiness> readiness() {
    return status.readiness();
  }

  /**
   * Whether it was read inside an open REPEATABLE READ or SERIALIZABLE transaction, which hides
   * later changes.
   */
  public boolean isInSnapshot() {
    return isInSnapshot;
  }

  /**
   * Whether {@link #apply} may be wrong: {@link #isStale}, {@link #isInSnapshot} or {@link
   * MirrorStatus#isDegraded}.
   */
  public boolean isDegraded() {
    return isStale() || isInSnapshot || status.isDegraded();
  }

  @Override
  public String toString() {
    return apply()
        + " as of "
        + asOf
        + (isStale() ? " (too old)" : "")
        + (isInSnapshot ? " (in a snapshot)" : "")
        + (status.isDegraded() ? " (" + status + ")" : "");
  }
}
