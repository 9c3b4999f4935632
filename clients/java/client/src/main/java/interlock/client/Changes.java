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

/** Finds out what has changed for a customer, by the mirror, and tells the caller's handler. */
final class Changes {
  /**
   * Precedes the stored cursor while part of a snapshot is withheld, so that any follower begins
   * with a new snapshot. The cursor still moves, because that decides which of several followers is
   * active. The Python client has the same prefix.
   */
  private static final String PARTIAL = "partial:";

  private final FollowerStore store;
  private final ChangeHandler handler;
  private final Customers customers;
  private final HealthMonitor monitor;

  /** Customers whose removal was withheld. A snapshot cannot tell them from lost ones. */
  private final Set<String> removed = new HashSet<>();

  /** Whether a new stream has a change to apply, as soon as the node is ready. */
  private boolean hasWithheld;

  /** Whether part of the current stream's snapshot was withheld. */
  private boolean isPartial;

  Changes(FollowerStore store, ChangeHandler handler, Customers customers, HealthMonitor monitor) {
    this.store = store;
    this.handler = handler;
    this.customers = customers;
    this.monitor = monitor;
  }

  void onConnect() {
    hasWithheld = false;
    isPartial = false;
  }

  /** Whether a stream cannot resume from this stored cursor. */
  static boolean needsSnapshot(String place) {
    return place == null || place.startsWith(PARTIAL);
  }

  /** A customer who was unknown has been added again: only a snapshot shows that they have NONE. */
  void onCustomerFound() {
    hasWithheld = true;
  }

  /**
   * The cursor to store after a message. It stays before the first withheld event, so the next
   * stream repeats that event, in any follower.
   */
  String nextPlace(String from, String to) {
    if (isPartial) {
      return PARTIAL + to;
    }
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

    /**
     * The references that the caller considers current; null without a supplier. The node cannot
     * tell lost from removed.
     */
    Set<String> supplied;

    boolean forgetsUnknown;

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
   * in the state has no measure any more, unless the node may have lost them or their flags.
   */
  void replace(String from, Snapshot snapshot, String to) throws Exception {
    Map<String, MirrorRow> mirror = store.rows();
    Set<String> gone = new HashSet<>(mirror.keySet());
    snapshot.rows.values().stream()
        .filter(row -> row.measure() != Measure.NONE)
        .forEach(row -> gone.remove(row.reference()));
    Set<String> unknown = monitor.unknownAmong(gone);
    Set<String> lost = lost(snapshot, unknown);
    // A customer who was added after the snapshot began is known by now, and yet is not in it.
    for (String reference : monitor.health().unknownCustomers()) {
      if (gone.contains(reference) && !unknown.contains(reference)) {
        lost.add(reference);
      }
    }
    monitor.setUnknown(lost);
    gone.removeAll(lost);

    store.advance(
        from,
        () -> nextPlace(from, to),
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
          isPartial = hasWithheld || !lost.isEmpty();
        });
  }

  /** The unknown customers who keep their measures. The others count as removed. */
  private Set<String> lost(Snapshot snapshot, Set<String> unknown) {
    if (snapshot.forgetsUnknown || unknown.isEmpty()) {
      return new TreeSet<>();
    }
    Set<String> lost = new TreeSet<>(unknown);
    lost.removeAll(removed);
    // A supplier that has given the node no customer at all is more likely broken than right.
    if (snapshot.supplied != null && !customers.isEmpty()) {
      lost.retainAll(snapshot.supplied);
    }
    return lost;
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
            tell(connection, before, row(customer, at), cause);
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
    if (!cause.isRemoved()) {
      removed.remove(after.reference());
    }
    if (mustWithhold(before, after.measure())) {
      if (cause.isRemoved()) {
        removed.add(after.reference());
      }
      hasWithheld = true;
      return;
    }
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
