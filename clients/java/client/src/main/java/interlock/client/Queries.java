package interlock.client;

import interlock.v1.PlatformGrpc;
import interlock.v1.PlatformOuterClass.ExplainRequest;
import interlock.v1.PlatformOuterClass.ExplainResponse;
import interlock.v1.PlatformOuterClass.GetFlagsRequest;
import interlock.v1.PlatformOuterClass.GetFlagsResponse;
import interlock.v1.PlatformOuterClass.GetNoticeRequest;
import interlock.v1.ReviewGrpc;
import interlock.v1.ReviewOuterClass.ListDisputesRequest;
import interlock.v1.ReviewOuterClass.ListDisputesResponse;
import io.grpc.MethodDescriptor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Reads explanations, notices, flags and disputes, with all of their pages. */
final class Queries {
  private final Writes calls;

  /** These reads can take longer than a look-up, so each page gets the deadline of a write. */
  Queries(Writes calls) {
    this.calls = calls;
  }

  Explanation explain(Borrower borrower, Optional<Instant> at, String purpose, String consent) {
    ExplainRequest.Builder request =
        ExplainRequest.newBuilder().setPurpose(purpose).setConsent(consent);
    borrower.setOn(request::setSubject, request::setBorrower);
    at.map(Wire::timestamp).ifPresent(request::setAt);
    ExplainResponse.Builder all =
        call(PlatformGrpc.getExplainMethod(), request.build()).toBuilder();
    while (!all.getNextPageToken().isEmpty()) {
      request.setAt(all.getAt()).setPageToken(all.getNextPageToken());
      ExplainResponse page = call(PlatformGrpc.getExplainMethod(), request.build());
      all.addAllFlags(page.getFlagsList()).setNextPageToken(page.getNextPageToken());
    }
    return new Explanation(all.build());
  }

  Notice notice(Borrower borrower, String language, Optional<Instant> at) {
    GetNoticeRequest.Builder request = GetNoticeRequest.newBuilder().setLanguage(language);
    borrower.setOn(request::setSubject, request::setBorrower);
    at.map(Wire::timestamp).ifPresent(request::setAt);
    return new Notice(call(PlatformGrpc.getGetNoticeMethod(), request.build()));
  }

  List<KnownFlag> flags(Collection<String> ids) {
    List<KnownFlag> flags = new ArrayList<>();
    for (List<String> batch : Customers.batches(ids)) {
      GetFlagsRequest.Builder request = GetFlagsRequest.newBuilder();
      batch.forEach(id -> request.addStatements(Wire.bytes(id)));
      flags.addAll(flags(request));
    }
    return flags;
  }

  List<KnownFlag> flags(GetFlagsRequest.Builder request) {
    List<KnownFlag> flags = new ArrayList<>();
    do {
      GetFlagsResponse page = call(PlatformGrpc.getGetFlagsMethod(), request.build());
      page.getFlagsList().forEach(flag -> flags.add(new KnownFlag(flag)));
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return flags;
  }

  List<Dispute> disputes(ListDisputesRequest.Builder request) {
    List<Dispute> disputes = new ArrayList<>();
    do {
      ListDisputesResponse page = call(ReviewGrpc.getListDisputesMethod(), request.build());
      page.getDisputesList().forEach(dispute -> disputes.add(new Dispute(dispute)));
      request.setPage(page.getNextPage());
    } while (!request.getPage().isEmpty());
    return disputes;
  }

  private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return Futures.join(calls.call(method, request, null));
  }
}
