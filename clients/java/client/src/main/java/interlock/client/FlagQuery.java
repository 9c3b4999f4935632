package interlock.client;

import interlock.v1.PlatformOuterClass.GetFlagsRequest;

/** A search among this member's flags. Immutable: each method returns a changed query. */
public final class FlagQuery {
  final GetFlagsRequest request;

  private FlagQuery(GetFlagsRequest.Builder request) {
    this.request = request.build();
  }

  /** The flags on a borrower. */
  public static FlagQuery of(Borrower borrower) {
    GetFlagsRequest.Builder request = GetFlagsRequest.newBuilder();
    borrower.setOn(request::setSubject, request::setBorrower);
    return new FlagQuery(request);
  }

  /** The flags with a case number. This scans all of the member's statements. */
  public static FlagQuery ofCase(String caseRef) {
    return new FlagQuery(GetFlagsRequest.newBuilder().setCaseRef(caseRef));
  }

  /** Only flags with this case number. */
  public FlagQuery caseRef(String caseRef) {
    return new FlagQuery(request.toBuilder().setCaseRef(caseRef));
  }

  /** Only flags that still count. */
  public FlagQuery liveOnly() {
    return new FlagQuery(request.toBuilder().setLiveOnly(true));
  }
}
