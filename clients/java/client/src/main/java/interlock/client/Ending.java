package interlock.client;

import interlock.v1.DecisionOuterClass;
import java.time.Instant;
import java.util.Optional;

/** Why a measure ended. */
public final class Ending {
  private final DecisionOuterClass.Ending message;

  Ending(DecisionOuterClass.Ending message) {
    this.message = message;
  }

  /**
   * Why. From {@link EndedBecause#WITHDRAWN} on, there may be something to make good to the
   * borrower.
   */
  public EndedBecause because() {
    return Wire.known(EndedBecause.class, message.getBecause(), "ENDED_BECAUSE_")
        .orElse(EndedBecause.UNSPECIFIED);
  }

  /** The measure that ended. */
  public Measure measure() {
    return Wire.measure(message.getMeasureValue());
  }

  /** The id of the flag that this is about; empty: none. */
  public String flag() {
    return Wire.hex(message.getFlag());
  }

  /** Since when that measure, or a graver one, had been in force. Empty: it never was. */
  public Optional<Instant> since() {
    return Wire.instant(message.hasSince(), message.getSince());
  }

  @Override
  public String toString() {
    return measure() + " ended: " + because();
  }
}
