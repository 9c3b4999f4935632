package interlock.client;

import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/** How a follower is, for monitoring. */
public final class FollowerStatus {
  private final State state;
  private final Exception problem;
  private final Instant since;
  private final long changes;
  private final NodeHealth health;

  FollowerStatus(State state, Exception problem, Instant since, long changes) {
    this(state, problem, since, changes, NodeHealth.UNKNOWN);
  }

  private FollowerStatus(
      State state, Exception problem, Instant since, long changes, NodeHealth health) {
    this.state = state;
    this.problem = problem;
    this.since = since;
    this.changes = changes;
    this.health = health;
  }

  FollowerStatus with(NodeHealth health) {
    return new FollowerStatus(state, problem, since, changes, health);
  }

  /** What it does. */
  public State state() {
    return state;
  }

  /** What it fails with, in the state {@link State#RETRYING}. */
  public Optional<Exception> problem() {
    return Optional.ofNullable(problem);
  }

  /** Since when it has been in this state. */
  public Instant since() {
    return since;
  }

  /** How many messages about changes it has processed since it was started. */
  public long changes() {
    return changes;
  }

  /** The node's latest verdict; empty if unknown. On a standby, read {@link Mirror#status}. */
  public Optional<Readiness> readiness() {
    return Optional.ofNullable(health.readiness());
  }

  /** The commits that the node has lost, until an operator acknowledges the loss. */
  public Optional<Loss> loss() {
    return Optional.ofNullable(health.loss());
  }

  /**
   * The references of customers who had a measure and were missing after the node's data was
   * replaced. They keep their measures until you add them again.
   */
  public Set<String> unknownCustomers() {
    return Collections.unmodifiableSet(health.unknownCustomers());
  }

  /** Whether the node is degraded, has lost commits, or has unknown or outdated customers. */
  public boolean isDegraded() {
    return MirrorStatus.of(health).isDegraded();
  }

  @Override
  public String toString() {
    return state
        + " since "
        + since
        + (isDegraded() ? " (" + MirrorStatus.of(health) + ")" : "")
        + (problem == null ? "" : ": " + problem);
  }

  /** What a follower does. */
  public enum State {
    /** It connects, or reads the node's whole state. */
    STARTING,
    /** It has the state, and gets each change when it happens. */
    FOLLOWING,
    /** Another follower of the same name does the work. This one takes over when that one stops. */
    STANDBY,
    /** Something fails: the node, the database or the handler. It tries again by itself. */
    RETRYING,
    /** It was closed. */
    STOPPED
  }
}
