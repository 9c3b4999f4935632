package interlock.client;

import interlock.v1.Activity.CheckApplicationResponse;
import interlock.v1.DecisionOuterClass;
import interlock.v1.PlatformOuterClass.ExplainResponse;
import interlock.v1.PlatformOuterClass.LookupResponse;
import io.grpc.MethodDescriptor;
import io.grpc.SynchronizationContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * One call through several nodes. Cheap calls are hedged: if a node is slow, the next is asked too.
 * Any other call runs on one node at a time, until that node fails or stops answering health
 * checks. Every call of this client is safe to repeat.
 */
final class Failover<A> {
  /** A standby needs 250 ms to answer an application check without its leader. */
  private static final long HEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** For this long, a degraded node is not left for one that was degraded too. */
  private static final Duration AVOID_DEGRADED = Duration.ofSeconds(5);

  private static final List<String> HEDGED =
      List.of("Lookup", "Explain", "CheckApplication", "CheckDrawdown");

  private final Node node;
  private final BiFunction<Link, Duration, CompletableFuture<A>> attempt;
  private final boolean isHedged;
  private final long hedgeNanos;
  private final Backoff backoff = new Backoff(Duration.ofMillis(25), Duration.ofMillis(250));
  private final CompletableFuture<A> result = new CompletableFuture<>();

  /** Runs one step at a time, and guards the fields below. */
  private final SynchronizationContext steps =
      new SynchronizationContext((thread, error) -> end(null, error));

  /** In the order in which they started. */
  private final Map<Link, CompletableFuture<A>> running = new LinkedHashMap<>();

  private SynchronizationContext.ScheduledHandle nextStart;
  private long deadline;
  private int failures;
  private InterlockException failure;
  private A degraded;

  /** {@code attempt} gets the time that is left, and must end within it. */
  Failover(
      Node node,
      MethodDescriptor<?, A> method,
      Duration limit,
      BiFunction<Link, Duration, CompletableFuture<A>> attempt) {
    this.node = node;
    this.attempt = attempt;
    this.isHedged = HEDGED.contains(method.getBareMethodName());
    this.hedgeNanos = Math.min(HEDGE_NANOS, limit.toNanos() / 3);
    this.deadline = System.nanoTime() + limit.toNanos();
  }

  CompletableFuture<A> run() {
    steps.execute(this::start);
    return result;
  }

  private void start() {
    Link link = node.ranking().best(running.keySet());
    if (link == null) {
      return;
    }
    CompletableFuture<A> answer =
        attempt.apply(link, Duration.ofNanos(Math.max(deadline - System.nanoTime(), 0)));
    running.put(link, answer);
    answer.whenComplete((value, error) -> steps.execute(() -> finish(link, answer, value, error)));
    if (!isHedged) {
      link.failIfFrozen(answer);
    } else if (degraded == null) {
      startAfter(hedgeNanos);
    }
  }

  /** Returns false if that would be too late. */
  private boolean startAfter(long nanos) {
    cancelNextStart();
    if (node.isClosed() || System.nanoTime() + nanos - deadline >= 0) {
      return false;
    }
    nextStart = steps.schedule(this::start, nanos, TimeUnit.NANOSECONDS, node.timer());
    return true;
  }

  private void finish(Link link, CompletableFuture<A> answer, A value, Throwable error) {
    List<Link> started = new ArrayList<>(running.keySet());
    if (!running.remove(link, answer)) {
      return; // It was abandoned.
    }
    Throwable cause = error instanceof CompletionException ? error.getCause() : error;
    if (Errors.isNodeFailure(cause)) {
      fail(link, (InterlockException) cause);
      return;
    }
    for (int slower = started.indexOf(link) - 1; slower >= 0; slower--) {
      node.ranking().demote(started.get(slower));
    }
    if (error != null) {
      end(degraded, cause);
    } else if (node.ranking().leaveIfDegraded(link, readiness(value), AVOID_DEGRADED)
        && degraded == null
        && deadline - System.nanoTime() > hedgeNanos) {
      // One other node gets a short time to do better.
      abandonAll();
      degraded = value;
      deadline = System.nanoTime() + hedgeNanos;
      start();
    } else {
      end(value, null);
    }
  }

  private void fail(Link link, InterlockException error) {
    node.ranking().demote(link);
    if (failure == null || !error.reason().equals("DEADLINE_EXCEEDED")) {
      failure = error;
    }
    long wait = ++failures < node.links().size() ? 0 : backoff.next().toNanos();
    if (degraded != null || (!startAfter(wait) && running.isEmpty())) {
      end(degraded, failure);
    }
  }

  /** Completes the call with the value if there is one. */
  private void end(A value, Throwable error) {
    abandonAll();
    if (value != null) {
      result.complete(value);
    } else {
      result.completeExceptionally(error);
    }
  }

  private void abandonAll() {
    cancelNextStart();
    running.values().forEach(answer -> answer.cancel(false));
    running.clear();
  }

  private void cancelNextStart() {
    if (nextStart != null) {
      nextStart.cancel();
    }
  }

  private static DecisionOuterClass.Readiness readiness(Object answer) {
    return switch (answer) {
      case LookupResponse lookup -> lookup.getFreshness().getReadiness();
      case CheckApplicationResponse check -> check.getFreshness().getReadiness();
      case ExplainResponse explanation -> explanation.getFreshness().getReadiness();
      case null, default -> DecisionOuterClass.Readiness.getDefaultInstance();
    };
  }
}
