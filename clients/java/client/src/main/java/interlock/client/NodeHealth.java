package interlock.client;

import java.util.Collections;
import java.util.Set;

/** What a follower knows about the reliability of its node. Immutable. */
final class NodeHealth {
  static final NodeHealth UNKNOWN = new NodeHealth(null, null, Collections.emptySet(), 0);

  /** Null if unknown. */
  final Readiness readiness;

  /** Null if there is none. */
  final Loss loss;

  final Set<String> unknownCustomers;
  final long outdatedCustomers;

  NodeHealth(Readiness readiness, Loss loss, Set<String> unknownCustomers, long outdatedCustomers) {
    this.readiness = readiness;
    this.loss = loss;
    this.unknownCustomers = unknownCustomers;
    this.outdatedCustomers = outdatedCustomers;
  }

  /** Whether the node may lack flags for now. An old pepper may be missing permanently. */
  boolean mayLackFlags() {
    return readiness != null
        && readiness.reasons().stream().anyMatch(it -> it != DegradedReason.MISSING_PEPPER);
  }
}
