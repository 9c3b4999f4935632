package interlock.client;

import interlock.client.FollowerStatus.State;
import interlock.v1.PlatformOuterClass.WatchDecisionsResponse;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the decisions on this platform's customers. Its place, its {@link Mirror} and what the
 * handler writes are committed in one transaction of the platform's own database, so each change
 * happens there exactly once.
 *
 * <p>It goes on by itself after every failure of the node, the network, the database and the
 * handler. Several followers of one name may run, for example one in each instance of a service:
 * one works, the others stand by.
 *
 * <p>While the node is degraded, changes that would ease a measure wait until it is ready again.
 */
public final class Follower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

  /** The node forgets no cursor, but its data may have been replaced. */
  private static final Set<String> LOST_PLACE =
      Set.of("BAD_CURSOR", "CURSOR_OF_OTHER_STORE", "CURSOR_IN_FUTURE");

  /**
   * Something comes at least every five seconds, except while the node searches its whole state.
   */
  private static final Duration SILENCE = Duration.ofSeconds(20);

  private static final Duration SILENCE_IN_STATE = Duration.ofMinutes(10);
  private static final Duration STANDBY_LOOK = Duration.ofMillis(500);

  private final InterlockClient client;
  private final Supplier<? extends Collection<Customer>> customers;
  private final boolean forgetsUnknown;
  private final Node node;
  private final FollowerStore store;
  private final Changes changes;
  private final HealthMonitor monitor;
  private final Thread thread;
  private final Duration takeOver;
  private final Duration silence;
  private final Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(5));
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile DecisionWatch watch;
  private volatile FollowerStatus status;
  private boolean hasLostPlace;

  /** The cursor that this follower last committed; null unless it is active. */
  private String committed;

  /**
   * The last failure was not the node's: it is over when a change has been applied, not when the
   * stream is open.
   */
  private boolean hasOwnFailure;

  private Follower(Builder builder) {
    this.node = builder.client.node();
    this.monitor = new HealthMonitor(builder.client.customers());
    this.store =
        new FollowerStore(
            builder.database,
            builder.tables,
            builder.name,
            builder.takeOver,
            () -> MirrorStatus.of(monitor.health()));
    this.client = builder.client;
    this.customers = builder.customers;
    this.forgetsUnknown = builder.forgetsUnknown;
    this.changes = new Changes(store, builder.handler, client.customers(), monitor);
    this.takeOver = builder.takeOver;
    this.silence = builder.silence;
    this.status = new FollowerStatus(State.STARTING, null, Instant.now(), 0);
    this.thread = Threads.daemons("interlock-follower-" + builder.name).newThread(this::run);
  }

  /**
   * A follower to configure. Its handler is called on one thread, for one change after the other.
   */
  public static Builder builder(
      InterlockClient client, DataSource database, ChangeHandler handler) {
    return new Builder(client, database, handler);
  }

  /** How it is. Raise an alarm if it is RETRYING for minutes, or if the {@link Mirror} gets old. */
  public FollowerStatus status() {
    return status.with(monitor.health());
  }

  private void run() {
    while (!isClosing()) {
      try {
        follow(store.place().cursor());
      } catch (FollowerStore.OvertakenException overtaken) {
        standBy();
      } catch (Exception failed) {
        boolean isNewLoss =
            failed instanceof InterlockException error
                && LOST_PLACE.contains(error.reason())
                && !hasLostPlace;
        if (isNewLoss) {
          LOG.warn(
              "the node has other data than before: comparing its whole state: {}",
              failed.getMessage());
          hasLostPlace = true;
          enter(State.RETRYING, failed);
        } else {
          retryLater(failed);
        }
      }
    }
    handOver();
    enter(State.STOPPED, null);
  }

  private void handOver() {
    // Closing must not wait for a database that is known to fail.
    if (committed == null || status.problem().orElse(null) instanceof SQLException) {
      return;
    }
    try {
      store.release(committed);
    } catch (FollowerStore.OvertakenException overtaken) {
      // Another follower is already active.
    } catch (Exception failed) {
      LOG.warn("cannot hand over; a standby takes over in {} s", takeOver.getSeconds(), failed);
    }
  }

  private void follow(String stored) throws Exception {
    if (hasLostPlace) {
      monitor.onLostPlace();
      store.report(stored);
    }
    String cursor = hasLostPlace || Changes.needsSnapshot(stored) ? null : stored;
    String place = stored;
    Changes.Snapshot snapshot = cursor == null ? beginSnapshot() : null;
    boolean isCaughtUp = false;
    boolean shouldMove = false;
    boolean shouldResupply = false;
    try (DecisionWatch opened = new DecisionWatch(node, cursor)) {
      watch = opened;
      changes.onConnect();
      while (!isClosing() && !shouldMove && !shouldResupply && !changes.shouldReplay()) {
        DecisionWatch.Arrival arrival = opened.next(snapshot == null ? silence : SILENCE_IN_STATE);
        WatchDecisionsResponse message = arrival.message;
        shouldMove = opened.shouldMove(message);
        if (message.hasCaughtUp()) {
          monitor.onHeartbeat(message.getCaughtUp());
        }
        if (snapshot == null) {
          // Each snapshot asks the supplier again, which may have corrected or dropped a customer.
          shouldResupply = customers != null && monitor.isPollDue(message);
          if (monitor.findUnknown(message)) {
            changes.onCustomerFound();
          }
        }
        String next = message.getCursor();
        if (message.hasState() && snapshot != null) {
          snapshot.add(message.getState());
          continue;
        } else if (message.hasEvent()) {
          changes.apply(place, message.getEvent(), arrival.at, next);
          count();
        } else if (message.hasCaughtUp() && snapshot != null) {
          changes.replace(place, snapshot, next);
          snapshot = null;
          hasLostPlace = false;
        } else if (message.hasCaughtUp()) {
          // The first one after a cursor comes before what was missed, as does an early warning.
          boolean hasAll = isCaughtUp && !message.getCaughtUp().getEarly();
          String to = changes.nextPlace(place, next);
          store.advance(place, () -> to, hasAll ? arrival.at : Instant.EPOCH, connection -> {});
          if (hasOwnFailure && !isCaughtUp) {
            isCaughtUp = true;
            continue;
          }
        }
        isCaughtUp = true;
        place = changes.nextPlace(place, next);
        committed = place;
        hasOwnFailure = false;
        backoff.reset();
        enter(State.FOLLOWING, null);
      }
    }
  }

  private Changes.Snapshot beginSnapshot() {
    Set<String> supplied = null;
    if (customers != null) {
      Collection<Customer> all = customers.get();
      client.addCustomers(all);
      supplied = new HashSet<>();
      for (Customer customer : all) {
        supplied.add(customer.message().getReference());
      }
    }
    Changes.Snapshot snapshot = new Changes.Snapshot();
    snapshot.supplied = supplied;
    snapshot.forgetsUnknown = forgetsUnknown;
    return snapshot;
  }

  /**
   * Waits until the other follower has stopped, or has written nothing for a while. It writes at
   * least every five seconds.
   */
  private void standBy() {
    committed = null;
    hasLostPlace = false;
    monitor.onStandby();
    enter(State.STANDBY, null);
    FollowerStore.Place last = null;
    long since = System.nanoTime();
    while (!isClosing() && System.nanoTime() - since < takeOver.toNanos()) {
      try {
        FollowerStore.Place now = store.place();
        if (store.isReleased(now)) {
          return;
        }
        if (!now.equals(last)) {
          last = now;
          since = System.nanoTime();
        }
      } catch (Exception failed) {
        retryLater(failed);
        return;
      }
      pause(STANDBY_LOOK);
    }
  }

  private void retryLater(Exception failed) {
    if (isClosing()) {
      return;
    }
    hasOwnFailure = !(failed instanceof UnavailableException);
    Duration wait = backoff.next();
    // The stack says nothing about a node that is away.
    Throwable stack = failed instanceof InterlockException ? null : failed;
    LOG.warn(
        "following decisions fails: {}; next try in {} ms",
        failed.getMessage(),
        wait.toMillis(),
        stack);
    enter(State.RETRYING, failed);
    pause(wait);
  }

  private void pause(Duration time) {
    try {
      closing.await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      closing.countDown();
    }
  }

  private boolean isClosing() {
    return closing.getCount() == 0 || node.isClosed();
  }

  private void enter(State state, Exception problem) {
    if (status.state() != state || problem != null) {
      Instant since = status.state() == state ? status.since() : Instant.now();
      status = new FollowerStatus(state, problem, since, status.changes());
    }
  }

  private void count() {
    status = new FollowerStatus(status.state(), null, status.since(), status.changes() + 1);
  }

  /** Stops it, after the change that is at hand. A standby then takes over at once. */
  @Override
  public void close() {
    closing.countDown();
    DecisionWatch open = watch;
    if (open != null) {
      open.close();
    }
    if (Thread.currentThread() != thread) {
      try {
        thread.join();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Configures a follower. */
  public static final class Builder {
    private Supplier<? extends Collection<Customer>> customers;
    private final InterlockClient client;
    private final DataSource database;
    private final ChangeHandler handler;
    private boolean forgetsUnknown;
    private String name = "default";
    private Tables tables = Tables.DEFAULT;
    private Duration takeOver = Duration.ofSeconds(15);
    private Duration silence = SILENCE;

    private Builder(InterlockClient client, DataSource database, ChangeHandler handler) {
      this.client = client;
      this.database = database;
      this.handler = handler;
    }

    /**
     * Its name, at most 64 letters. Followers of different names each get all changes. Default:
     * {@code default}.
     */
    public Builder name(String name) {
      this.name = name;
      return this;
    }

    /**
     * All customers of this platform. The follower tells them to the node before it compares the
     * node's whole state with the mirror: a node whose data were replaced may not know them all. A
     * customer whom neither the supplier nor the node knows counts as removed.
     */
    public Builder customers(Supplier<? extends Collection<Customer>> customers) {
      this.customers = customers;
      return this;
    }

    /**
     * Treats customers whom a restored or rebuilt node does not know as removed, which lifts their
     * measures. By default they keep their measures. Use this for one run, after adding all current
     * customers.
     */
    public Builder forgetUnknown() {
      this.forgetsUnknown = true;
      return this;
    }

    /** The tables that it uses. */
    public Builder tables(Tables tables) {
      this.tables = tables;
      return this;
    }

    /**
     * After which silence of the working follower another takes over; at least ten seconds, of the
     * other's silence.
     */
    Builder takeOver(Duration silence) {
      this.takeOver = silence;
      return this;
    }

    /** After which silence of the node it reconnects; more than the time between heartbeats. */
    Builder silence(Duration silence) {
      this.silence = silence;
      return this;
    }

    /** Starts it, on a thread of its own. */
    public Follower start() {
      Follower follower = new Follower(this);
      follower.thread.start();
      return follower;
    }
  }
}
