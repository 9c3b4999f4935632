package interlock.client;

import interlock.v1.DecisionOuterClass.CustomerDecision;
import interlock.v1.PlatformOuterClass.StateEnd;
import interlock.v1.PlatformOuterClass.WatchDecisionsResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a follower's {@link NodeHealth} current, and logs its changes. Only the follower's thread
 * updates it.
 */
final class HealthMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private final Customers customers;
  private volatile NodeHealth health = NodeHealth.UNKNOWN;
  private long polledNanos = System.nanoTime();

  HealthMonitor(Customers customers) {
    this.customers = customers;
  }

  NodeHealth health() {
    return health;
  }

  void onHeartbeat(StateEnd heartbeat) {
    Readiness readiness = Readiness.of(heartbeat.getReadiness());
    Loss loss = heartbeat.hasLoss() ? new Loss(heartbeat.getLoss()) : null;
    long outdated = heartbeat.getOutdatedCustomers();
    set(new NodeHealth(readiness, loss, health.unknownCustomers(), outdated));
  }

  /**
   * Whether to ask the node about the unknown customers. Adding one who has no measure causes no
   * event, and a busy stream may have no heartbeats.
   */
  boolean isPollDue(WatchDecisionsResponse message) {
    if (health.unknownCustomers().isEmpty()) {
      return false;
    }
    return message.hasCaughtUp() || System.nanoTime() - polledNanos > POLL_INTERVAL.toNanos();
  }

  /** Stops waiting for the customers who have been added again. Returns whether there were any. */
  boolean findUnknown(WatchDecisionsResponse message) {
    Set<String> waiting = health.unknownCustomers();
    Set<String> unknown = isPollDue(message) ? unknownAmong(waiting) : waiting;
    for (CustomerDecision customer : message.getEvent().getCustomersList()) {
      // Only a customer who was added again can have been removed.
      if (customer.getRemoved() && unknown.contains(customer.getReference())) {
        unknown = new TreeSet<>(unknown);
        unknown.remove(customer.getReference());
      }
    }
    if (unknown.size() == waiting.size()) {
      return false;
    }
    setUnknown(unknown);
    return true;
  }

  /** Reports these customers until the node knows them again. */
  void setUnknown(Set<String> unknown) {
    set(new NodeHealth(health.readiness(), health.loss(), unknown, health.outdatedCustomers()));
  }

  /** A rebuilt node sends nothing, not even its verdict, while it catches up. */
  void onLostPlace() {
    if (!MirrorStatus.of(health).isDegraded()) {
      Readiness behind = new Readiness(List.of("BEHIND"), true);
      set(new NodeHealth(behind, null, Collections.emptySet(), 0));
    }
  }

  /** A standby has no stream, so what it knew would go out of date. */
  void onStandby() {
    health = NodeHealth.UNKNOWN;
  }

  Set<String> unknownAmong(Set<String> references) {
    Set<String> unknown = new TreeSet<>(references);
    customers.list(references).forEach(customer -> unknown.remove(customer.reference()));
    polledNanos = System.nanoTime();
    return unknown;
  }

  private void set(NodeHealth next) {
    if (next.readiness() != null
        && !next.readiness().toString().equals(String.valueOf(health.readiness()))) {
      if (next.readiness().isReady()) {
        LOG.info("the node is ready");
      } else {
        LOG.warn("the node is {}", next.readiness());
      }
    }
    if (next.loss() != null && health.loss() == null) {
      LOG.error("the node has {}: add your customers again and repeat manual actions", next.loss());
    }
    if (next.unknownCustomers().size() > health.unknownCustomers().size()) {
      LOG.error(
          "the node no longer knows {} customers, who keep their measures:"
              + " add them again, or use forgetUnknown",
          next.unknownCustomers().size());
    }
    if (next.outdatedCustomers() != 0 && next.outdatedCustomers() != health.outdatedCustomers()) {
      LOG.warn("{} customers predate the current pepper: add them again", next.outdatedCustomers());
    }
    health = next;
  }
}
