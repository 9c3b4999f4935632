package interlock.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The connection to the node, and the threads that serve it. */
final class Node implements AutoCloseable {
  private final ManagedChannel connection;
  private final Channel channel;
  private final ExecutorService executor;
  private final ScheduledThreadPoolExecutor timer;
  private final Backoff reconnect = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));

  /** {@code channel} is {@code connection} with the caller's token. */
  Node(ManagedChannel connection, Channel channel, ExecutorService executor) {
    this.connection = connection;
    this.channel = channel;
    this.executor = executor;
    this.timer = new ScheduledThreadPoolExecutor(1, Threads.daemons("interlock-timer"));
    timer.setRemoveOnCancelPolicy(true);
    keepConnecting();
  }

  Channel channel() {
    if (isClosed()) {
      throw new IllegalStateException("the client is closed");
    }
    return channel;
  }

  /** Runs what callers do with answers: it may block. */
  ExecutorService executor() {
    return executor;
  }

  ScheduledThreadPoolExecutor timer() {
    return timer;
  }

  /** One try of a call with one answer. */
  <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, Duration limit) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS);
    CompletableFuture<A> answer = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel().newCall(method, options),
        request,
        new StreamObserver<A>() {
          @Override
          public void onNext(A value) {
            answer.complete(value);
          }

          @Override
          public void onError(Throwable error) {
            answer.completeExceptionally(Errors.of(error, method.getFullMethodName()));
          }

          @Override
          public void onCompleted() {}
        });
    return answer;
  }

  /**
   * gRPC waits up to two minutes before it connects again. A node that has restarted is back much
   * sooner.
   */
  private void keepConnecting() {
    ConnectivityState state = connection.getState(false);
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      connection.resetConnectBackoff();
      try {
        timer.schedule(this::keepConnecting, reconnect.next().toNanos(), TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException closed) {
        // There is nothing to connect for any more.
      }
    } else if (state != ConnectivityState.SHUTDOWN) {
      if (state == ConnectivityState.READY) {
        reconnect.reset();
      }
      connection.notifyWhenStateChanged(state, this::keepConnecting);
    }
  }

  boolean isClosed() {
    return timer.isShutdown();
  }

  @Override
  public void close() {
    connection.shutdownNow();
    // What is due later still runs, and tells waiting callers that the connection is closed.
    timer.shutdown();
    // The executor's threads end by themselves when they have told everybody.
  }
}
