package interlock.client;

import interlock.v1.PlatformOuterClass.PublishResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Sends writes: with a key, so that a repeated one is written once. */
final class Writes {
  /** A busy node answers or refuses within about five seconds. */
  private static final Duration LONGEST_TRY = Duration.ofSeconds(10);

  private final Node node;
  private final Duration deadline;

  Writes(Node node, Duration deadline) {
    this.node = node;
    this.deadline = deadline;
  }

  /** {@code request} makes the request with the key that it gets. */
  <Q> CompletableFuture<Written> send(
      MethodDescriptor<Q, PublishResponse> method,
      WriteOptions options,
      Function<String, Q> request) {
    return send(method, options, request, (response, key) -> written(response, key, options));
  }

  /** For a write with another answer: {@code read} gets that, and the key. */
  <Q, A, T> CompletableFuture<T> send(
      MethodDescriptor<Q, A> method,
      WriteOptions options,
      Function<String, Q> request,
      BiFunction<A, String, T> read) {
    String key =
        options.idempotencyKey.isEmpty() ? UUID.randomUUID().toString() : options.idempotencyKey;
    return call(method, request.apply(key), options.deadline)
        .handle((response, error) -> {
          if (error instanceof UnavailableException) {
            throw new UnavailableException((UnavailableException) error, key);
          }
          if (error != null) {
            throw new CompletionException(error);
          }
          return read.apply(response, key);
        });
  }

  /**
   * Retries an idempotent request for {@code limit}, or for the client's deadline if that is null.
   */
  <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, Duration limit) {
    return Retry.run(
        node.timer(),
        limit == null ? deadline : limit,
        left -> node.call(method, request, shorter(left)));
  }

  /** As {@link #call}, for a request whose single try may need all of {@code limit}. */
  <Q, A> CompletableFuture<A> callSlow(MethodDescriptor<Q, A> method, Q request, Duration limit) {
    return Retry.run(node.timer(), limit, left -> node.call(method, request, left));
  }

  Duration deadline() {
    return deadline;
  }

  private static Duration shorter(Duration left) {
    return left.compareTo(LONGEST_TRY) < 0 ? left : LONGEST_TRY;
  }

  static Written written(PublishResponse response, String key, WriteOptions options) {
    Written written = new Written(response, key);
    for (int i = 0; i < written.outcomes().size(); i++) {
      if (!options.accepts(written.outcomes().get(i))) {
        throw new NotInEffectException(written, i);
      }
    }
    return written;
  }
}
