package interlock.client;

import interlock.v1.DecisionOuterClass;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** How fresh an answer of the node is, and whether its clock can be relied on. */
public final class Freshness {
  private final DecisionOuterClass.Freshness message;

  Freshness(DecisionOuterClass.Freshness message) {
    this.message = message;
  }

  /** Whether the answer can be relied on. The other methods give details. */
  public Readiness readiness() {
    return Readiness.of(message.getReadiness());
  }

  /** The node's time when it answered. */
  public Instant asOf() {
    return Wire.instant(message.getAsOf());
  }

  /** Members not heard of lately: the node may not know their latest flags. */
  public List<String> membersUnheard() {
    return Collections.unmodifiableList(message.getMembersUnheardList());
  }

  /**
   * Whether the node can rely on its clock. If not, grant no new credit on a mild answer:
   * docs/integrating.md, "Freshness".
   */
  public ClockState clock() {
    return switch (message.getClock().getState()) {
      case CLOCK_STATE_GOOD -> ClockState.GOOD;
      case CLOCK_STATE_UNCERTAIN -> ClockState.UNCERTAIN;
      case CLOCK_STATE_WRONG -> ClockState.WRONG;
      default -> ClockState.UNKNOWN;
    };
  }

  /** How far the clock is ahead of the others (negative: behind), if that is known. */
  public Optional<Duration> clockAhead() {
    return message.getClock().hasAheadMicros()
        ? Optional.of(Duration.ofNanos(message.getClock().getAheadMicros() * 1_000))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return "as of " + asOf() + ", clock " + clock() + ", unheard: " + membersUnheard();
  }

  /** What the node thinks of its clock. */
  public enum ClockState {
    /** The node has not said it. */
    UNKNOWN,
    /** Nothing speaks against the clock. */
    GOOD,
    /** It differs from the few others that could be compared, and nobody knows which is wrong. */
    UNCERTAIN,
    /** It is wrong. */
    WRONG
  }
}
