package interlock.client;

import interlock.v1.PlatformGrpc;
import interlock.v1.PlatformOuterClass;
import interlock.v1.PlatformOuterClass.OpenDisputeRequest;
import interlock.v1.PlatformOuterClass.RaiseCureRequest;
import interlock.v1.PlatformOuterClass.RaiseFlagsRequest;
import interlock.v1.PlatformOuterClass.ResolveDisputeRequest;
import interlock.v1.PlatformOuterClass.WithdrawRequest;
import interlock.v1.Terms;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** Calls that write flags, cures, withdrawals and disputes. */
final class Statements {
  private final Writes writes;

  Statements(Writes writes) {
    this.writes = writes;
  }

  CompletableFuture<Written> flags(Collection<Flag> flags, WriteOptions options) {
    RaiseFlagsRequest.Builder request =
        RaiseFlagsRequest.newBuilder()
            .setPartial(options.partial)
            .setOverQuota(PlatformOuterClass.OverQuota.valueOf("OVER_QUOTA_" + options.overQuota));
    flags.forEach(flag -> request.addFlags(flag.draft()));
    return writes.send(
        PlatformGrpc.getRaiseFlagsMethod(), options, key -> request.setIdempotencyKey(key).build());
  }

  CompletableFuture<Written> withdrawal(
      String statement, WithdrawCause cause, WriteOptions options) {
    WithdrawRequest.Builder request =
        WithdrawRequest.newBuilder()
            .setStatement(Wire.bytes(statement))
            .setCause(Terms.WithdrawCause.valueOf("WITHDRAW_CAUSE_" + cause))
            .setBy(options.by)
            .setWhy(options.why);
    return writes.send(
        PlatformGrpc.getWithdrawMethod(), options, key -> request.setIdempotencyKey(key).build());
  }

  CompletableFuture<Written> improvement(
      Borrower borrower, CureKind kind, String caseRef, WriteOptions options) {
    RaiseCureRequest.Builder request =
        RaiseCureRequest.newBuilder()
            .setKind(Terms.CureKind.valueOf("CURE_KIND_" + kind))
            .setCaseRef(caseRef)
            .setAllCases(options.allCases);
    borrower.setOn(request::setSubject, request::setBorrower);
    return writes.send(
        PlatformGrpc.getRaiseCureMethod(), options, key -> request.setIdempotencyKey(key).build());
  }

  CompletableFuture<Written> objection(String flag, WriteOptions options) {
    OpenDisputeRequest.Builder request =
        OpenDisputeRequest.newBuilder()
            .setFlag(Wire.bytes(flag))
            .setGround(Wire.ground(options.ground))
            .setBy(options.by)
            .setWhy(options.why);
    return writes.send(
        PlatformGrpc.getOpenDisputeMethod(),
        options,
        key -> request.setIdempotencyKey(key).build(),
        (response, key) -> Writes.written(response, key, options));
  }

  CompletableFuture<Written> resolution(String flag, DisputeOutcome outcome, WriteOptions options) {
    ResolveDisputeRequest.Builder request =
        ResolveDisputeRequest.newBuilder()
            .setFlag(Wire.bytes(flag))
            .setOutcome(Terms.Outcome.valueOf("OUTCOME_" + outcome))
            .setBy(options.by)
            .setWhy(options.why);
    return writes.send(
        PlatformGrpc.getResolveDisputeMethod(),
        options,
        key -> request.setIdempotencyKey(key).build());
  }
}
