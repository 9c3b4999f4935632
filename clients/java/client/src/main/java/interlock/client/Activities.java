package interlock.client;

import interlock.v1.ActivitiesGrpc;
import interlock.v1.Activity.CheckApplicationRequest;
import interlock.v1.Activity.CheckDrawdownRequest;
import interlock.v1.Activity.CloseActivityRequest;
import interlock.v1.Activity.DisputeActivityRequest;
import interlock.v1.Activity.RecordActivityRequest;
import interlock.v1.PlatformOuterClass.Applicant;
import interlock.v1.PlatformOuterClass.LookupRequest;
import interlock.v1.Terms;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Calls about applications and loans. */
final class Activities {
  private static final String NOT_RECORDED = "the application was not recorded";
  private static final String NOT_COMPLETED = "the node could not complete the check";

  private final Node node;
  private final Lookups lookups;
  private final Writes writes;

  Activities(Node node, Lookups lookups, Writes writes) {
    this.node = node;
    this.lookups = lookups;
    this.writes = writes;
  }

  /** Safe to repeat, since the application has a number. */
  CompletableFuture<ApplicationAnswer> check(Application application, LookupOptions options) {
    if (options.partial && !application.request().getPartial()) {
      throw new IllegalArgumentException("a strict application cannot be checked with partial()");
    }
    CheckApplicationRequest request =
        application.request().toBuilder()
            .setPurpose(options.purpose)
            .setConsent(options.consent)
            .setAttributes(options.attributes)
            .setAllowUnrecorded(!options.throwsWhenUnavailable)
            .build();
    LookupRequest substitute = lookup(request.getApplicant(), request.getPartial(), options);
    return new ApplicationCheck(node, lookups, substitute, options)
        .run(ActivitiesGrpc.getCheckApplicationMethod(), request, NOT_RECORDED);
  }

  CompletableFuture<ApplicationAnswer> check(Drawdown drawdown, LookupOptions options) {
    if (options.partial && !drawdown.request().getPartial()) {
      throw new IllegalArgumentException("a strict drawdown cannot be checked with partial()");
    }
    CheckDrawdownRequest request =
        drawdown.request().toBuilder()
            .setPurpose(options.purpose)
            .setConsent(options.consent)
            .setAttributes(options.attributes)
            .build();
    LookupRequest substitute = lookup(request.getApplicant(), request.getPartial(), options);
    return new ApplicationCheck(node, lookups, substitute, options)
        .run(ActivitiesGrpc.getCheckDrawdownMethod(), request, NOT_COMPLETED);
  }

  private static LookupRequest lookup(Applicant applicant, boolean partial, LookupOptions options) {
    return LookupRequest.newBuilder()
        .addApplicants(applicant)
        .setPartial(partial)
        .setPurpose(options.purpose)
        .setConsent(options.consent)
        .setAttributes(options.attributes)
        .build();
  }

  CompletableFuture<Written> record(Collection<Activity> records, WriteOptions options) {
    RecordActivityRequest.Builder request =
        RecordActivityRequest.newBuilder().setPartial(options.partial);
    records.forEach(record -> request.addActivities(record.draft()));
    return writes.send(
        ActivitiesGrpc.getRecordActivityMethod(),
        options.acceptingRepeats(),
        key -> request.setIdempotencyKey(key).build());
  }

  CompletableFuture<ClosedActivities> close(
      Collection<Activity> records, WithdrawCause cause, WriteOptions options) {
    CloseActivityRequest.Builder request =
        CloseActivityRequest.newBuilder()
            .setCause(Terms.WithdrawCause.valueOf("WITHDRAW_CAUSE_" + cause));
    records.forEach(record -> request.addActivities(record.toCase()));
    return writes.send(
        ActivitiesGrpc.getCloseActivityMethod(),
        options,
        key -> request.setIdempotencyKey(key).build(),
        (response, key) -> new ClosedActivities(response));
  }

  CompletableFuture<DisputedActivities> dispute(
      Borrower borrower, WriteOptions options, ActivityKind... kinds) {
    DisputeActivityRequest.Builder request = DisputeActivityRequest.newBuilder();
    borrower.setOn(request::setSubject, request::setBorrower);
    Set<ActivityKind> distinct = new HashSet<>(Arrays.asList(kinds));
    if (distinct.size() == 1) {
      request.setKind(Wire.kind(kinds[0]));
    }
    return send(request, options);
  }

  CompletableFuture<DisputedActivities> disputeIdentifiers(
      Borrower borrower, WriteOptions options) {
    return send(DisputeActivityRequest.newBuilder().setIdentifiersOf(borrower.message()), options);
  }

  private CompletableFuture<DisputedActivities> send(
      DisputeActivityRequest.Builder request, WriteOptions options) {
    request.setGround(Wire.ground(options.ground)).setBy(options.by).setWhy(options.why);
    return writes.send(
        ActivitiesGrpc.getDisputeActivityMethod(),
        options,
        key -> request.setIdempotencyKey(key).build(),
        (response, key) -> new DisputedActivities(response));
  }
}
