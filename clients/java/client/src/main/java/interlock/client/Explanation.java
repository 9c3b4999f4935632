package interlock.client;

import interlock.v1.PlatformOuterClass.ExplainResponse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The evidence behind a decision. It names other members, so give borrowers a {@link Notice}
 * instead.
 */
public final class Explanation {
  private final ExplainResponse message;

  Explanation(ExplainResponse message) {
    this.message = message;
  }

  /** The decision, with the node's readiness. */
  public SubjectAnswer decision() {
    return new SubjectAnswer(message.getDecision(), new Freshness(message.getFreshness()));
  }

  /** The instant that is explained. */
  public Instant at() {
    return Wire.instant(message.getAt());
  }

  /** All members' flags on the borrower. */
  public List<KnownFlag> flags() {
    return message.getFlagsList().stream().map(KnownFlag::new).collect(Collectors.toList());
  }

  /** The activity in the feeds from before a counter. For other counts, see {@link #lastCheck}. */
  public Optional<ActivityCounts> counts() {
    return message.hasCounts()
        ? Optional.of(new ActivityCounts(message.getCounts()))
        : Optional.empty();
  }

  /** Whether {@link #counts} may be too low, because some members use a counter. */
  public boolean areCountsPartial() {
    return message.getCountsPartial();
  }

  /**
   * This member's latest check of the borrower. It may be missing or outdated if there is a {@link
   * #counterProblem}.
   */
  public Optional<LastCheck> lastCheck() {
    return message.hasLastCheck()
        ? Optional.of(new LastCheck(message.getLastCheck()))
        : Optional.empty();
  }

  /** Why the counter could not be asked; usually empty. */
  public String counterProblem() {
    return message.getCounter().getProblem();
  }

  /** The API response, which adds rules, transitions and manual actions. */
  public ExplainResponse message() {
    return message;
  }

  @Override
  public String toString() {
    return decision() + " " + flags();
  }
}
