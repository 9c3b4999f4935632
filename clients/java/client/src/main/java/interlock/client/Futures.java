package interlock.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/** From the inner futures to callers. */
final class Futures {
  private Futures() {}

  /**
   * Waits for the answer. An interrupt ends the waiting and stays set; the call goes on until its
   * deadline.
   */
  static <T> T join(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new RefusedException("INTERRUPTED", "the waiting thread was interrupted");
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause();
      if (cause instanceof InterlockException known) {
        throw known.here();
      }
      throw new IllegalStateException(cause.getMessage(), cause);
    }
  }

  /** The same answer, given on a thread that the caller's continuations may block. */
  static <T> CompletableFuture<T> detach(CompletableFuture<T> inner, Executor executor) {
    CompletableFuture<T> outer = new CompletableFuture<>();
    inner.whenCompleteAsync(
        (value, error) -> {
          if (error == null) {
            outer.complete(value);
          } else {
            outer.completeExceptionally(
                error instanceof CompletionException ? error.getCause() : error);
          }
        },
        executor);
    return outer;
  }
}
