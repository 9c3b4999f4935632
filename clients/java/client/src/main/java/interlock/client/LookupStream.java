package interlock.client;

import interlock.v1.PlatformGrpc;
import interlock.v1.PlatformOuterClass.LookupRequest;
import interlock.v1.PlatformOuterClass.LookupResponse;
import interlock.v1.PlatformOuterClass.StreamLookupRequest;
import interlock.v1.PlatformOuterClass.StreamLookupResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Many look-ups over one stream. When it breaks, its unanswered questions fail as unavailable, and
 * the next question opens another: {@link Retry} asks them again.
 */
final class LookupStream {
  private final Node node;
  private final Link link;
  private Stream current;

  LookupStream(Node node, Link link) {
    this.node = node;
    this.link = link;
  }

  CompletableFuture<LookupResponse> ask(LookupRequest question, Duration limit) {
    CompletableFuture<LookupResponse> answer = new CompletableFuture<>();
    Runnable forget = send(question, answer);
    ScheduledFuture<?> timeout =
        node.timer().schedule(() -> expire(answer, limit), limit.toNanos(), TimeUnit.NANOSECONDS);
    answer.whenComplete((value, error) -> {
      timeout.cancel(false);
      forget.run();
    });
    return answer;
  }

  private synchronized Runnable send(
      LookupRequest question, CompletableFuture<LookupResponse> answer) {
    Stream stream = current == null ? new Stream() : current;
    if (current == null) {
      stream.questions = PlatformGrpc.newStub(link.channel()).streamLookup(stream);
      current = stream;
    }
    long id = ++stream.lastId;
    stream.unanswered.put(id, answer);
    stream.questions.onNext(StreamLookupRequest.newBuilder().setId(id).setLookup(question).build());
    return () -> stream.take(id);
  }

  private static void expire(CompletableFuture<LookupResponse> answer, Duration limit) {
    String message = "the node has not answered within " + limit.toMillis() + " ms";
    answer.completeExceptionally(
        new UnavailableException("DEADLINE_EXCEEDED", message, null, null));
  }

  private final class Stream implements StreamObserver<StreamLookupResponse> {
    private final Map<Long, CompletableFuture<LookupResponse>> unanswered = new HashMap<>();
    private StreamObserver<StreamLookupRequest> questions;
    private long lastId;

    private CompletableFuture<LookupResponse> take(long id) {
      synchronized (LookupStream.this) {
        return unanswered.remove(id);
      }
    }

    @Override
    public void onNext(StreamLookupResponse response) {
      CompletableFuture<LookupResponse> answer = take(response.getId());
      if (answer == null) {
        return; // It came too late.
      }
      if (response.hasAnswer()) {
        answer.complete(response.getAnswer());
      } else {
        answer.completeExceptionally(Errors.of(response.getRefused()));
      }
    }

    @Override
    public void onError(Throwable error) {
      end(Errors.of(error));
    }

    @Override
    public void onCompleted() {
      end(new UnavailableException("UNAVAILABLE", "the node has ended the stream", null, null));
    }

    private void end(InterlockException why) {
      Map<Long, CompletableFuture<LookupResponse>> failed;
      synchronized (LookupStream.this) {
        if (current == this) {
          current = null;
        }
        failed = new HashMap<>(unanswered);
      }
      failed.values().forEach(answer -> answer.completeExceptionally(why));
    }
  }
}
