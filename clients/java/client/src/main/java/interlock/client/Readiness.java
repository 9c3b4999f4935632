package interlock.client;

import interlock.v1.DecisionOuterClass;
import interlock.v1.OperatorOuterClass.GetStatusResponse;
import interlock.v1.OperatorOuterClass.Peer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Whether a node's answers can be relied on. A degraded node may miss a measure, or report one that
 * has ended.
 */
public final class Readiness {
  /** One unavailable member must not degrade a node. */
  private static final int MIN_UNHEARD = 2;

  /** The reasons as stored in the status row. */
  final List<String> names;

  private final boolean isDerived;

  Readiness(List<String> names, boolean isDerived) {
    this.names = names;
    this.isDerived = isDerived;
  }

  static Readiness of(DecisionOuterClass.Readiness message) {
    List<String> names = new ArrayList<>();
    for (int number : message.getReasonsValueList()) {
      DecisionOuterClass.DegradedReason reason =
          DecisionOuterClass.DegradedReason.forNumber(number);
      names.add(reason == null ? "UNKNOWN_" + number : Wire.name(reason, "DEGRADED_REASON_"));
    }
    return new Readiness(names, false);
  }

  static Readiness of(DecisionOuterClass.Freshness freshness) {
    if (freshness.hasReadiness()) {
      return of(freshness.getReadiness());
    }
    return new Readiness(new ArrayList<>(), true)
        .add(DegradedReason.ISOLATED, freshness.getMembersUnheardCount() >= MIN_UNHEARD)
        .add(DegradedReason.CLOCK, isWrong(freshness.getClock()))
        .add(DegradedReason.MISSING_CONTENT, freshness.getMissingStatements() != 0)
        .add(DegradedReason.UNREADABLE_CHARTER, freshness.hasUnreadableCharter());
  }

  /** Derives the verdict of an older node, whose heartbeats carry none. */
  static Readiness of(GetStatusResponse status, List<Peer> peers) {
    return new Readiness(new ArrayList<>(), true)
        .add(
            DegradedReason.ISOLATED,
            peers.size() >= MIN_UNHEARD && peers.stream().noneMatch(Peer::getHeard))
        .add(DegradedReason.CLOCK, isWrong(status.getClock()))
        .add(DegradedReason.DISK, status.getDisk().getState().equals("FULL"))
        .add(DegradedReason.MISSING_PEPPER, status.getMissingPepper() != 0)
        .add(DegradedReason.MISSING_CONTENT, status.getMissingStatements() != 0)
        .add(DegradedReason.UNREADABLE_CHARTER, status.hasUnreadableCharter());
  }

  private Readiness add(DegradedReason reason, boolean applies) {
    if (applies) {
      names.add(reason.name());
    }
    return this;
  }

  private static boolean isWrong(DecisionOuterClass.ClockStatus clock) {
    return clock.getState() == DecisionOuterClass.ClockState.CLOCK_STATE_WRONG;
  }

  /** Whether there are no {@link #reasons}. */
  public boolean isReady() {
    return names.isEmpty();
  }

  /** Why the node is degraded. */
  public Set<DegradedReason> reasons() {
    Set<DegradedReason> reasons = EnumSet.noneOf(DegradedReason.class);
    for (String name : names) {
      reasons.add(Wire.known(DegradedReason.class, name).orElse(DegradedReason.UNKNOWN));
    }
    return reasons;
  }

  /**
   * Whether the client derived the verdict for an older node. It then misses some reasons, such as
   * BEHIND.
   */
  public boolean isDerived() {
    return isDerived;
  }

  @Override
  public String toString() {
    return isReady() ? "ready" : "degraded: " + String.join(", ", names);
  }
}
