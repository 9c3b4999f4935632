package interlock.client;

import interlock.v1.DecisionOuterClass;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Whether a node's answers can be relied on. A degraded node may miss a measure, or report one that
 * has ended.
 */
public final class Readiness {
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
    if (names.isEmpty() && !message.getReady()) {
      names.add("UNSPECIFIED");
    }
    return new Readiness(names, false);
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

  /** Whether a follower inferred the verdict: a rebuilt node sends none while it catches up. */
  public boolean isDerived() {
    return isDerived;
  }

  @Override
  public String toString() {
    return isReady() ? "ready" : "degraded: " + String.join(", ", names);
  }
}
