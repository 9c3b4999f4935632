package interlock.client;

import interlock.v1.Activity.CheckApplicationResponse;
import interlock.v1.PlatformOuterClass.LookupRequest;
import interlock.v1.PlatformOuterClass.LookupResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * One application or drawdown check, backed by a look-up: a node that cannot write still knows who
 * is locked. The look-up starts when the check fails or has used half of the deadline, so both end
 * within it.
 */
final class ApplicationCheck {
  /** Refusals that concern only the write. */
  private static final List<String> CANNOT_RECORD = List.of("DISK_FULL", "TOO_MANY_ACTIVITIES");

  private final Node node;
  private final Lookups lookups;
  private final LookupRequest substitute;
  private final LookupOptions options;
  private final long startedNanos = System.nanoTime();
  private CompletableFuture<LookupResponse> lookup;

  ApplicationCheck(Node node, Lookups lookups, LookupRequest substitute, LookupOptions options) {
    this.node = node;
    this.lookups = lookups;
    this.substitute = substitute;
    this.options = options;
  }

  /** {@code failure} explains a response that carries an error reason. */
  <Q> CompletableFuture<ApplicationAnswer> run(
      MethodDescriptor<Q, CheckApplicationResponse> method, Q request, String failure) {
    Duration limit = lookups.deadline(options);
    CompletableFuture<CheckApplicationResponse> check =
        Retry.run(node.timer(), limit, left -> node.call(method, request, left));
    if (options.throwsWhenUnavailable || node.isClosed()) {
      return check.thenApply(response -> new ApplicationAnswer(response, failure));
    }
    ScheduledFuture<?> halfway =
        node.timer()
            .schedule(
                this::lookup,
                limit.toNanos() / 2 - (System.nanoTime() - startedNanos),
                TimeUnit.NANOSECONDS);
    return check
        .handle((response, error) -> {
          halfway.cancel(false);
          return error == null
              ? CompletableFuture.completedFuture(new ApplicationAnswer(response, failure))
              : fallBack(error);
        })
        .thenCompose(answer -> answer);
  }

  private CompletableFuture<ApplicationAnswer> fallBack(Throwable error) {
    UnavailableException why = unavailable(error);
    Measure stated = lookups.stated(options);
    // A look-up does not see applications and loans, so its NONE is not enough by default.
    Measure floor = stated == null ? Measure.REVIEW : stated;
    return lookup()
        .handle((response, lookupError) -> {
          if (lookupError == null) {
            return new ApplicationAnswer(response, floor, why);
          } else if (stated != null && error instanceof UnavailableException) {
            return new ApplicationAnswer(stated, why);
          }
          throw new CompletionException(error);
        });
  }

  /** The error as the reason for a fallback. Rethrows errors that the caller must fix. */
  private static UnavailableException unavailable(Throwable error) {
    if (error instanceof UnavailableException unavailable) {
      return unavailable;
    }
    if (error instanceof RefusedException refused && CANNOT_RECORD.contains(refused.reason())) {
      return new UnavailableException(
          refused.reason(), refused.explanation(), refused.retryAfter().orElse(null), refused);
    }
    throw new CompletionException(error);
  }

  private synchronized CompletableFuture<LookupResponse> lookup() {
    if (lookup == null) {
      lookup =
          lookups.ask(
              substitute, lookups.deadline(options).minusNanos(System.nanoTime() - startedNanos));
    }
    return lookup;
  }
}
