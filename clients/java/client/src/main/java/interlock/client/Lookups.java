package interlock.client;

import interlock.v1.PlatformGrpc;
import interlock.v1.PlatformOuterClass.LookupRequest;
import interlock.v1.PlatformOuterClass.LookupResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Looks up over the shared stream, or by single calls if the node or a proxy refuses it. */
final class Lookups {
  /** After which time to try a refused stream again. */
  private static final long STREAM_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** A question too large for the node would end the stream for all others. */
  private static final int MAX_STREAMED_BYTES = 1 << 20;

  private static final int BATCH = 1_000;

  private final Node node;
  private final Duration deadline;
  private final Measure onUnavailable;
  private final Map<Link, LookupStream> streams = new HashMap<>();
  private volatile long singleSince;
  private volatile boolean isSingle;

  /** {@code onUnavailable} may be null: then callers want the exception. */
  Lookups(Node node, Duration deadline, Measure onUnavailable) {
    this.node = node;
    this.deadline = deadline;
    this.onUnavailable = onUnavailable;
    node.links().forEach(link -> streams.put(link, new LookupStream(node, link)));
  }

  /** One person. */
  CompletableFuture<ApplicantAnswer> person(Borrower borrower, LookupOptions options) {
    LookupRequest.Builder request = LookupRequest.newBuilder().addApplicants(borrower.applicant());
    return lookup(
        request,
        options,
        response ->
            new ApplicantAnswer(response.getApplicants(0), new Freshness(response.getFreshness())),
        ApplicantAnswer::new);
  }

  /** Each subject for itself. */
  CompletableFuture<List<SubjectAnswer>> many(Collection<Subject> subjects, LookupOptions options) {
    List<Subject> all = new ArrayList<>(subjects);
    List<CompletableFuture<List<SubjectAnswer>>> parts = new ArrayList<>();
    for (int from = 0; from < all.size(); from += BATCH) {
      List<Subject> part = all.subList(from, Math.min(from + BATCH, all.size()));
      LookupRequest.Builder request = LookupRequest.newBuilder();
      part.forEach(subject -> request.addSubjects(subject.message()));
      parts.add(
          lookup(
              request,
              options,
              Lookups::answers,
              (stated, why) -> Collections.nCopies(part.size(), new SubjectAnswer(stated, why))));
    }
    return CompletableFuture.allOf(parts.toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> {
          List<SubjectAnswer> answers = new ArrayList<>(all.size());
          parts.forEach(part -> answers.addAll(part.join()));
          return answers;
        });
  }

  private static List<SubjectAnswer> answers(LookupResponse response) {
    Freshness freshness = new Freshness(response.getFreshness());
    List<SubjectAnswer> answers = new ArrayList<>();
    response.getDecisionsList().forEach(one -> answers.add(new SubjectAnswer(one, freshness)));
    return answers;
  }

  private <T> CompletableFuture<T> lookup(
      LookupRequest.Builder request,
      LookupOptions options,
      Function<LookupResponse, T> read,
      BiFunction<Measure, UnavailableException, T> fallback) {
    LookupRequest question =
        request
            .setPurpose(options.purpose)
            .setConsent(options.consent)
            .setPartial(options.partial)
            .setAttributes(options.attributes)
            .setAllowUnknownActivity(options.unknownActivity)
            .build();
    Measure stated = stated(options);
    return ask(question, deadline(options))
        .handle((response, error) -> {
          if (error == null) {
            return read.apply(response);
          }
          if (error instanceof UnavailableException && stated != null) {
            return fallback.apply(stated, (UnavailableException) error);
          }
          throw new CompletionException(error);
        });
  }

  /** Retries a question for {@code limit}. */
  CompletableFuture<LookupResponse> ask(LookupRequest question, Duration limit) {
    return Retry.run(
        node.timer(),
        limit,
        rest ->
            node.run(
                PlatformGrpc.getLookupMethod(),
                rest,
                (link, left) -> attempt(link, question, left)));
  }

  Duration deadline(LookupOptions options) {
    return options.deadline == null ? deadline : options.deadline;
  }

  /** The caller's measure for an unavailable node; null if the call should throw. */
  Measure stated(LookupOptions options) {
    if (options.throwsWhenUnavailable) {
      return null;
    }
    return options.onUnavailable == null ? onUnavailable : options.onUnavailable;
  }

  private CompletableFuture<LookupResponse> attempt(
      Link link, LookupRequest question, Duration left) {
    boolean useStream = !isSingle || System.nanoTime() - singleSince > STREAM_RETRY_NANOS;
    if (!useStream || question.getSerializedSize() > MAX_STREAMED_BYTES) {
      return link.call(PlatformGrpc.getLookupMethod(), question, left);
    }
    CompletableFuture<LookupResponse> answer = new CompletableFuture<>();
    streams
        .get(link)
        .ask(question, left)
        .whenComplete((value, error) -> {
          if (error == null) {
            isSingle = false;
            answer.complete(value);
          } else if (needsSingle(error)) {
            // Composed, so that an exception from the token supplier reaches the caller.
            CompletableFuture.completedFuture(question)
                .thenCompose(it -> link.call(PlatformGrpc.getLookupMethod(), it, left))
                .whenComplete((single, failure) -> finish(answer, single, failure));
          } else {
            answer.completeExceptionally(error);
          }
        });
    return answer;
  }

  private static void finish(
      CompletableFuture<LookupResponse> answer, LookupResponse value, Throwable error) {
    if (error == null) {
      answer.complete(value);
    } else {
      answer.completeExceptionally(error);
    }
  }

  private boolean needsSingle(Throwable error) {
    String reason = ((InterlockException) error).reason();
    if (reason.equals("UNIMPLEMENTED") || reason.equals("TOO_MANY_STREAMS")) {
      singleSince = System.nanoTime();
      isSingle = true;
      return true;
    }
    // Only the refusal of a single call names the fields that are wrong. A stream keeps the
    // token that opened it, which may have been rotated since.
    return reason.equals("BAD_REQUEST") || reason.equals("BAD_TOKEN");
  }
}
