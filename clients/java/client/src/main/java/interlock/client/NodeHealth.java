package interlock.client;

import java.util.Collections;
import java.util.Set;

/**
 * What a follower knows about the reliability of its node.
 *
 * @param readiness null if unknown
 * @param loss null if there is none
 */
record NodeHealth(
    Readiness readiness, Loss loss, Set<String> unknownCustomers, long outdatedCustomers) {
  static final NodeHealth UNKNOWN = new NodeHealth(null, null, Collections.emptySet(), 0);

  /** Whether the node may lack flags for now. An old pepper may be missing permanently. */
  boolean mayLackFlags() {
    return readiness != null
        && readiness.reasons().stream().anyMatch(it -> it != DegradedReason.MISSING_PEPPER);
  }
}
