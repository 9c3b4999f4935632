package interlock.client;

import interlock.v1.DecisionOuterClass.DecisionChange;
import interlock.v1.PlatformGrpc;
import interlock.v1.PlatformOuterClass.WatchDecisionsRequest;
import interlock.v1.PlatformOuterClass.WatchDecisionsResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The stream of decisions on this platform's customers, to be read by one thread. */
final class DecisionWatch implements AutoCloseable {
  /**
   * How many messages are fetched before they are read. A slow reader slows the node down, and
   * misses nothing.
   */
  private static final int AHEAD = 256;

  /** For this long, a degraded node is not left for one that was degraded too. */
  private static final Duration AVOID_DEGRADED = Duration.ofSeconds(30);

  private final Ranking ranking;
  private final Link link;
  private final CompletableFuture<Void> open = new CompletableFuture<>();
  private final ClientCall<WatchDecisionsRequest, WatchDecisionsResponse> call;
  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();

  /** {@code cursor} null: from the whole state on. */
  DecisionWatch(Node node, String cursor) {
    ranking = node.ranking();
    link = ranking.best();
    open.whenComplete((none, error) -> end(error));
    call = link.channel().newCall(PlatformGrpc.getWatchDecisionsMethod(), CallOptions.DEFAULT);
    call.start(new Listener(), new Metadata());
    call.request(AHEAD);
    call.sendMessage(
        WatchDecisionsRequest.newBuilder()
            .setCustomers(true)
            .setEarlyWarnings(true)
            .setCursor(cursor == null ? "" : cursor)
            .addChanges(DecisionChange.DECISION_CHANGE_APPLIED)
            .build());
    call.halfClose();
    if (node.links().size() > 1) {
      link.failIfFrozen(open);
    }
  }

  /** A message, or the end of the stream. */
  static final class Arrival {
    final WatchDecisionsResponse message;
    final Instant at = Instant.now();
    private final InterlockException end;

    Arrival(WatchDecisionsResponse message, InterlockException end) {
      this.message = message;
      this.end = end;
    }
  }

  /** Waits for the next message. Fails if the stream has ended, or if nothing comes for so long. */
  Arrival next(Duration silence) throws InterruptedException {
    Arrival arrival = arrivals.poll(silence.toNanos(), TimeUnit.NANOSECONDS);
    if (arrival == null) {
      ranking.demote(link);
      throw new UnavailableException(
          "DEADLINE_EXCEEDED",
          "the node has sent nothing for " + silence.getSeconds() + " s",
          null,
          null);
    }
    if (arrival.end != null) {
      throw arrival.end;
    }
    call.request(1);
    return arrival;
  }

  /** Whether the message says that the node is degraded, and a new watch would get a better one. */
  boolean shouldMove(WatchDecisionsResponse message) {
    return ranking.leaveIfDegraded(link, message.getCaughtUp().getReadiness(), AVOID_DEGRADED);
  }

  /** {@code error} is null if the follower has closed the stream. */
  private void end(Throwable error) {
    if (Errors.isNodeFailure(error)) {
      ranking.demote(link);
    }
    InterlockException end =
        error == null
            ? new UnavailableException("CANCELLED", "the follower has gone", null, null)
            : Errors.of(error);
    arrivals.add(new Arrival(null, end));
  }

  @Override
  public void close() {
    open.complete(null);
    call.cancel("the follower has gone", null);
  }

  private final class Listener extends ClientCall.Listener<WatchDecisionsResponse> {
    @Override
    public void onMessage(WatchDecisionsResponse message) {
      arrivals.add(new Arrival(message, null));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      InterlockException end =
          status.isOk()
              ? new UnavailableException("UNAVAILABLE", "the node has ended the stream", null, null)
              : Errors.of(status.asRuntimeException(trailers));
      open.completeExceptionally(end);
    }
  }
}
