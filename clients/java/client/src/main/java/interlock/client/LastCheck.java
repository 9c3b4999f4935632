package interlock.client;

import interlock.v1.DecisionOuterClass;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** This member's latest check of a borrower. */
public final class LastCheck {
  private final DecisionOuterClass.LastCheck message;

  LastCheck(DecisionOuterClass.LastCheck message) {
    this.message = message;
  }

  /** Whether the check was of a drawdown, and not of an application. */
  public boolean isDrawdown() {
    return message.getDrawdown();
  }

  /** The time of the check. */
  public Instant at() {
    return Wire.instant(message.getAt());
  }

  /** The measure that the counts called for, ignoring flags and manual actions. */
  public Measure measure() {
    return Wire.measure(message.getMeasureValue());
  }

  /** The borrower's applications and loans at that time. */
  public Optional<ActivityCounts> counts() {
    return message.hasCounts()
        ? Optional.of(new ActivityCounts(message.getCounts()))
        : Optional.empty();
  }

  /** Whether the counts of this check may be too low. */
  public boolean areCountsPartial() {
    return message.getCountsPartial();
  }

  /** Why the node was degraded when it answered. Empty if it was ready. */
  public Set<DegradedReason> degradedReasons() {
    DecisionOuterClass.Readiness verdict =
        DecisionOuterClass.Readiness.newBuilder()
            .setReady(message.getDegradedReasonsCount() == 0)
            .addAllReasonsValue(message.getDegradedReasonsValueList())
            .build();
    return Readiness.of(verdict).reasons();
  }

  /** Whether that made the answer more severe than the evidence called for. */
  public boolean isRaisedByDegradation() {
    return message.getRaisedByDegradation();
  }

  /** The activity rules that were met. */
  public List<MetRule> metRules() {
    return Wire.list(message.getActivitiesList(), MetRule::new);
  }

  /** The other users of the application's phones, cards and devices. */
  public List<SharedIdentifier> sharedIdentifiers() {
    return Wire.list(message.getSharedIdentifiersList(), SharedIdentifier::new);
  }

  @Override
  public String toString() {
    return measure() + " at " + at();
  }
}
