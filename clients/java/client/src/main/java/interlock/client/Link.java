package interlock.client;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The connection to one node. */
final class Link {
  /** gRPC's own pings would do, but it sends them at most every ten seconds. */
  private static final Duration PROBE_AFTER = Duration.ofSeconds(1);

  private static final Duration PROBE_LIMIT = Duration.ofSeconds(2);

  /** The standard health check. Only the arrival of its answer matters. */
  private static final MethodDescriptor<Empty, Empty> PROBE =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private final ManagedChannel connection;
  private final Channel channel;
  private final ScheduledExecutorService timer;
  private final Backoff reconnect = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
  private CompletableFuture<Empty> probe = CompletableFuture.completedFuture(null);

  /** {@code channel} is {@code connection} with the caller's token. */
  Link(ManagedChannel connection, Channel channel, ScheduledExecutorService timer) {
    this.connection = connection;
    this.channel = channel;
    this.timer = timer;
    keepConnecting();
  }

  Channel channel() {
    if (timer.isShutdown()) {
      throw new IllegalStateException("the client is closed");
    }
    return channel;
  }

  /** One try of a call with one answer. Completing the future from outside cancels the call. */
  <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, Duration limit) {
    return call(channel(), method, request, limit);
  }

  /** One try of a call whose answers are a stream. It completes when the stream has ended. */
  <Q, A> CompletableFuture<Void> stream(
      MethodDescriptor<Q, A> method, Q request, Duration limit, Consumer<A> take) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS);
    CompletableFuture<Void> end = new CompletableFuture<>();
    ClientCall<Q, A> call = channel().newCall(method, options);
    ClientCalls.asyncServerStreamingCall(
        call,
        request,
        new StreamObserver<A>() {
          @Override
          public void onNext(A value) {
            take.accept(value);
          }

          @Override
          public void onError(Throwable error) {
            end.completeExceptionally(Errors.of(error, method.getFullMethodName()));
          }

          @Override
          public void onCompleted() {
            end.complete(null);
          }
        });
    cancelOnFailure(call, end);
    return end;
  }

  /** Fails {@code open} if the node stops answering health checks before it is complete. */
  void failIfFrozen(CompletableFuture<?> open) {
    schedule(
        () -> {
          if (!open.isDone()) {
            probe().whenComplete((answer, error) -> afterProbe(open, error));
          }
        },
        PROBE_AFTER);
  }

  void close() {
    connection.shutdownNow();
  }

  private void afterProbe(CompletableFuture<?> open, Throwable error) {
    // A draining node refuses new calls, and still completes those that it has.
    if (error != null && Errors.of(error).reason().equals("DEADLINE_EXCEEDED")) {
      open.completeExceptionally(
          new UnavailableException("UNAVAILABLE", "the node has stopped answering", null, null));
    } else {
      failIfFrozen(open);
    }
  }

  /** Concurrent callers share one. */
  private synchronized CompletableFuture<Empty> probe() {
    if (probe.isDone()) {
      probe = call(connection, PROBE, Empty.getDefaultInstance(), PROBE_LIMIT);
    }
    return probe;
  }

  private static <Q, A> CompletableFuture<A> call(
      Channel channel, MethodDescriptor<Q, A> method, Q request, Duration limit) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS);
    CompletableFuture<A> answer = new CompletableFuture<>();
    ClientCall<Q, A> call = channel.newCall(method, options);
    ClientCalls.asyncUnaryCall(
        call,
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
    cancelOnFailure(call, answer);
    return answer;
  }

  private static void cancelOnFailure(ClientCall<?, ?> call, CompletableFuture<?> result) {
    result.whenComplete((value, error) -> {
      if (error != null) {
        call.cancel("the caller has stopped waiting", null);
      }
    });
  }

  /**
   * gRPC waits up to two minutes before it connects again. A node that has restarted is back much
   * sooner.
   */
  private void keepConnecting() {
    ConnectivityState state = connection.getState(false);
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      connection.resetConnectBackoff();
      schedule(this::keepConnecting, reconnect.next());
    } else if (state != ConnectivityState.SHUTDOWN) {
      if (state == ConnectivityState.READY) {
        reconnect.reset();
      }
      connection.notifyWhenStateChanged(state, this::keepConnecting);
    }
  }

  private void schedule(Runnable task, Duration delay) {
    try {
      timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      // Closing the connection has ended all its calls.
    }
  }
}
