package interlock.client;

import interlock.v1.DecisionOuterClass.CustomerDecision;
import interlock.v1.DecisionOuterClass.DecisionEvent;
import interlock.v1.DecisionOuterClass.SubjectDecision;
import java.sql.Connection;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Finds out what has changed for a customer, by the mirror, and tells the caller's handler. */
final class Changes {
  private final FollowerStore store;
  private final ChangeHandler handler;
  private final Customers customers;
  private final HealthMonitor monitor;

  /** Whether a change from the current stream was withheld. */
  private boolean hasWithheld;

  Changes(FollowerStore store, ChangeHandler handler, Customers customers, HealthMonitor monitor) {
    this.store = store;
    this.handler = handler;
    this.customers = customers;
    this.monitor = monitor;
  }

  void onConnect() {
    hasWithheld = false;
  }

  /**
   * The cursor to store after a message. It stays before the first withheld change, so the next
   * stream repeats that change, in any follower.
   */
  String nextPlace(String from, String to) {
    return hasWithheld ? from : to;
  }

  /** Whether changes were withheld, and a new stream would now apply them. */
  boolean shouldReplay() {
    return hasWithheld && !monitor.health().mayLackFlags();
  }

  /** The rule for events and snapshots alike: nothing from a degraded node may ease a measure. */
  private boolean mustWithhold(MirrorRow before, Measure after) {
    return !after.atLeast(before.measure()) && monitor.health().mayLackFlags();
  }

  /** The node's whole state, as far as it has come. */
  static final class Snapshot {
    /** What holds at the end held at this time or later. */
    private final Instant begun = Instant.now();

    private final Map<String, MirrorRow> rows = new HashMap<>();

    /** Which references the caller considers current. The node cannot tell lost from removed. */
    Predicate<String> isCustomer = reference -> true;

    boolean forgetsUnknown;

    private Measure measure(String reference) {
      MirrorRow row = rows.get(reference);
      return row == null ? Measure.NONE : row.measure();
    }

    void add(SubjectDecision decision) {
      Instant since =
          decision.getOwn().hasSince() ? Wire.instant(decision.getOwn().getSince()) : begun;
      for (CustomerDecision customer : decision.getCustomersList()) {
        MirrorRow row = row(customer, since);
        MirrorRow other = rows.get(row.reference());
        if (other != null && decision.getApplyValue() != customer.getApplyValue()) {
          // Another of his identifiers has the measure.
          row = row(customer, other.since());
        }
        rows.put(row.reference(), row);
      }
    }
  }

  /**
   * Compares the node's state with the mirror, in one transaction. Whoever is in the mirror and not
   * in the state has no measure any more.
   */
  void replace(String from, Snapshot snapshot, String to) throws Exception {
    Map<String, MirrorRow> mirror = store.rows();
    Set<String> gone = new HashSet<>(mirror.keySet());
    snapshot.rows.values().stream()
        .filter(row -> row.measure() != Measure.NONE)
        .forEach(row -> gone.remove(row.reference()));
    Set<String> unknown = monitor.unknownAmong(gone);
    Set<String> lost = new TreeSet<>(unknown);
    lost.removeIf(reference -> snapshot.forgetsUnknown || !snapshot.isCustomer.test(reference));
    monitor.setUnknown(lost);
    try {
      checkComplete(snapshot, mirror, unknown);
    } catch (RefusedException incomplete) {
      store.report(from);
      throw incomplete;
    }
    store.advance(
        from,
        () -> to,
        snapshot.begun,
        connection -> {
          store.checkUnchanged(connection, mirror);
          for (String reference : gone) {
            MirrorRow none = MirrorRow.none(reference, mirror.get(reference).group());
            boolean isRemoved = unknown.contains(reference);
            tell(
                connection,
                mirror.get(reference),
                none,
                new Cause(snapshot.begun, AppliedBecause.UNSPECIFIED, null, isRemoved, true));
          }
          for (MirrorRow row : snapshot.rows.values()) {
            MirrorRow before =
                mirror.getOrDefault(row.reference(), MirrorRow.none(row.reference(), ""));
            if (row.measure() != Measure.NONE) {
              tell(
                  connection,
                  before,
                  row,
                  new Cause(row.since(), AppliedBecause.UNSPECIFIED, null, false, true));
            }
          }
        });
  }

  /** Refuses a snapshot that would lift measures only because the node lacks data. */
  private void checkComplete(
      Snapshot snapshot, Map<String, MirrorRow> mirror, Set<String> unknown) {
    NodeHealth health = monitor.health();
    if (!unknown.isEmpty() && !snapshot.forgetsUnknown && customers.isEmpty()) {
      throw new RefusedException(
          "NO_CUSTOMERS",
          "the node knows no customers, and "
              + unknown.size()
              + " have a measure here, which stays: tell the node its customers with addCustomers");
    }
    if (!health.unknownCustomers().isEmpty()) {
      throw new RefusedException(
          "UNKNOWN_CUSTOMERS",
          "the node does not know "
              + health.unknownCustomers().size()
              + " customers who have a measure here: add them again, or use forgetUnknown");
    }
    if (mirror.values().stream()
        .anyMatch(it -> mustWithhold(it, snapshot.measure(it.reference())))) {
      throw new RefusedException(
          "NODE_DEGRADED", "no measure is lifted while the node is " + health.readiness());
    }
  }

  /** Applies an event to all customers whom it concerns, in one transaction. */
  void apply(String from, DecisionEvent event, Instant arrived, String to) throws Exception {
    AppliedBecause because = Wire.because(event.getAppliedBecause());
    Ending ended = event.hasEnded() ? new Ending(event.getEnded()) : null;
    Instant at = event.hasAt() ? Wire.instant(event.getAt()) : arrived;
    Instant recorded = event.hasRecordedAt() ? Wire.instant(event.getRecordedAt()) : Instant.EPOCH;
    store.advance(
        from,
        () -> nextPlace(from, to),
        recorded.isBefore(arrived) ? recorded : arrived,
        connection -> {
          for (CustomerDecision customer : event.getCustomersList()) {
            Cause cause = new Cause(at, because, ended, customer.getRemoved(), false);
            MirrorRow before = store.row(connection, customer.getReference());
            MirrorRow after = row(customer, at);
            if (mustWithhold(before, after.measure())) {
              hasWithheld = true;
            } else {
              tell(connection, before, after, cause);
            }
          }
        });
  }

  /** When and why a measure has changed. */
  private record Cause(
      Instant at,
      AppliedBecause because,
      Ending ended,
      boolean isRemoved,
      boolean isFromSnapshot) {}

  private void tell(Connection connection, MirrorRow before, MirrorRow after, Cause cause)
      throws Exception {
    if (before.measure() == after.measure()) {
      if (after.measure() != Measure.NONE && !before.group().equals(after.group())) {
        store.write(connection, before, after.since(before.since()));
      }
      return;
    }
    Ending ended = after.measure().atLeast(before.measure()) ? null : cause.ended();
    Change change =
        new Change(
            after,
            before.measure(),
            cause.at(),
            cause.because(),
            ended,
            cause.isRemoved(),
            cause.isFromSnapshot());
    handler.apply(HandlerConnection.of(connection), change);
    store.write(connection, before, after);
  }

  private static MirrorRow row(CustomerDecision customer, Instant since) {
    Measure measure = customer.getRemoved() ? Measure.NONE : Wire.measure(customer.getApplyValue());
    return new MirrorRow(customer.getReference(), customer.getGroup(), measure, since);
  }
}
