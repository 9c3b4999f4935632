package interlock.client;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The member's node, or the nodes of its cluster, and the threads that serve the connections. */
final class Node implements AutoCloseable {
  private final List<Link> links = new ArrayList<>();
  private final Ranking ranking;
  private final ExecutorService executor;
  private final ScheduledThreadPoolExecutor timer;

  Node(
      List<ManagedChannel> connections,
      Function<ManagedChannel, Channel> withToken,
      ExecutorService executor) {
    this.executor = executor;
    this.timer = new ScheduledThreadPoolExecutor(1, Threads.daemons("interlock-timer"));
    timer.setRemoveOnCancelPolicy(true);
    for (ManagedChannel connection : connections) {
      links.add(new Link(connection, withToken.apply(connection), timer));
    }
    this.ranking = new Ranking(links);
  }

  List<Link> links() {
    return links;
  }

  Ranking ranking() {
    return ranking;
  }

  /** Runs what callers do with answers: it may block. */
  ExecutorService executor() {
    return executor;
  }

  ScheduledThreadPoolExecutor timer() {
    return timer;
  }

  /** A call with one answer: one try at a single node, or a {@link Failover} through several. */
  <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, Duration limit) {
    return run(method, limit, (link, left) -> link.call(method, request, left));
  }

  /** As {@link #call}, with another way to try one node. */
  <A> CompletableFuture<A> run(
      MethodDescriptor<?, A> method,
      Duration limit,
      BiFunction<Link, Duration, CompletableFuture<A>> attempt) {
    return links.size() == 1
        ? attempt.apply(links.get(0), limit)
        : new Failover<>(this, method, limit, attempt).run();
  }

  boolean isClosed() {
    return timer.isShutdown();
  }

  @Override
  public void close() {
    links.forEach(Link::close);
    // What is due later still runs, and tells waiting callers that the connection is closed.
    timer.shutdown();
    // The executor's threads end by themselves when they have told everybody.
  }
}
