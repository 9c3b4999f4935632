package interlock.client;

import java.time.Instant;
import java.util.Collections;

/** The mirror is older than the caller allows: its follower does not run, or cannot follow. */
public final class StaleMirrorException extends InterlockException {
  private static final long serialVersionUID = 1L;

  private final Instant asOf;

  StaleMirrorException(Instant asOf) {
    super(
        "STALE_MIRROR",
        asOf.equals(Instant.EPOCH)
            ? "the mirror has never been complete: does its follower run?"
            : "the mirror is as of " + asOf + ": check its follower and the clocks",
        Collections.emptyList(),
        null,
        null);
    this.asOf = asOf;
  }

  /** When the mirror was up to date last; 1970 if never. */
  public Instant asOf() {
    return asOf;
  }

  @Override
  InterlockException here() {
    return this;
  }
}
