package interlock.client;

import static interlock.v1.DecisionOuterClass.DegradedReason.DEGRADED_REASON_CONFIGURATION;
import static interlock.v1.DecisionOuterClass.DegradedReason.DEGRADED_REASON_DISK;
import static interlock.v1.DecisionOuterClass.DegradedReason.DEGRADED_REASON_DIVERGED;
import static interlock.v1.DecisionOuterClass.DegradedReason.DEGRADED_REASON_MISSING_PEPPER;
import static interlock.v1.DecisionOuterClass.DegradedReason.DEGRADED_REASON_NO_DATABASE;
import static interlock.v1.DecisionOuterClass.DegradedReason.DEGRADED_REASON_REPLICATION_LAG;

import interlock.v1.DecisionOuterClass;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The order in which to try a member's nodes. */
final class Ranking {
  /** For this long, a degraded node is not left for one that has failed. */
  private static final Duration AVOID_FAILED = Duration.ofSeconds(30);

  /** Reasons for degraded answers that the member's other nodes may not share. */
  private static final Set<DecisionOuterClass.DegradedReason> LOCAL_REASONS =
      EnumSet.of(
          DEGRADED_REASON_NO_DATABASE,
          DEGRADED_REASON_REPLICATION_LAG,
          DEGRADED_REASON_DIVERGED,
          DEGRADED_REASON_CONFIGURATION,
          DEGRADED_REASON_DISK,
          DEGRADED_REASON_MISSING_PEPPER);

  /** The preferred node first, the latest to fail last. */
  private final List<Link> order;

  private final Map<Link, Long> avoidUntilNanos = new HashMap<>();

  Ranking(List<Link> links) {
    order = new ArrayList<>(links);
    links.forEach(link -> avoidUntilNanos.put(link, System.nanoTime()));
  }

  Link best() {
    return best(Set.of());
  }

  /** The most preferred node that is not busy; null if all are. */
  synchronized Link best(Collection<Link> busy) {
    return order.stream().filter(link -> !busy.contains(link)).findFirst().orElse(null);
  }

  /** Makes a node the last choice. */
  synchronized void demote(Link link) {
    order.remove(link);
    order.add(link);
    avoid(link, AVOID_FAILED);
  }

  /**
   * Prefers another node if this one is degraded for a reason of its own. Returns false if it is
   * not, or if all others were degraded or failed lately.
   */
  boolean leaveIfDegraded(Link link, DecisionOuterClass.Readiness readiness, Duration avoidFor) {
    return readiness.getReasonsList().stream().anyMatch(LOCAL_REASONS::contains)
        && leave(link, avoidFor);
  }

  private synchronized boolean leave(Link link, Duration avoidFor) {
    avoid(link, avoidFor);
    for (int position = 0; position < order.size(); position++) {
      if (System.nanoTime() - avoidUntilNanos.get(order.get(position)) >= 0) {
        order.add(0, order.remove(position));
        return true;
      }
    }
    return false;
  }

  private void avoid(Link link, Duration time) {
    avoidUntilNanos.merge(link, System.nanoTime() + time.toNanos(), (a, b) -> a - b > 0 ? a : b);
  }
}
