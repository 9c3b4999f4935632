package interlock.client;

import interlock.v1.Activity.CheckApplicationRequest;
import java.time.Instant;
import java.util.Collection;

/** An application for credit, to be checked. Immutable: each method returns a changed one. */
public final class Application {
  private final CheckApplicationRequest request;

  private Application(CheckApplicationRequest request) {
    this.request = request;
  }

  /**
   * An application.
   *
   * @param caseRef this member's number of it, 1 to 128 bytes: with the same number it is one
   *     application, however often it is checked. Other members get a digest
   * @param identifiers all that the applicant has given. It is recorded under the preferred one,
   *     whatever their order
   */
  public static Application of(String caseRef, Collection<Subject> identifiers) {
    return of(caseRef, Borrower.of(identifiers));
  }

  /** As {@link #of(String, Collection)}, also for a registered customer. */
  public static Application of(String caseRef, Borrower borrower) {
    CheckApplicationRequest.Builder request =
        CheckApplicationRequest.newBuilder()
            .setCaseRef(caseRef)
            .setApplicant(borrower.applicant())
            .setPartial(true);
    borrower.firstTag().ifPresent(tag -> request.setIdType(Wire.idType(tag.type())));
    return new Application(request.build());
  }

  /**
   * The same at all lenders that one step of the applicant's has reached, such as a tap on a
   * marketplace, at most 64 bytes: these count as one.
   */
  public Application journey(String journey) {
    return new Application(request.toBuilder().setJourney(journey).build());
  }

  /** When the applicant applied; not in the future. Default: now. */
  public Application observedAt(Instant time) {
    return new Application(request.toBuilder().setObservedAt(Wire.timestamp(time)).build());
  }

  /**
   * Refuses the check if any identifier is malformed. By default it is skipped, and the answer is
   * not {@link ApplicantAnswer#isComplete}.
   */
  public Application strict() {
    return new Application(request.toBuilder().setPartial(false).build());
  }

  /**
   * Accepts an answer from flags alone if the node cannot use its counter. {@link
   * LookupOptions#onUnavailable} then does not apply, so read {@link
   * ApplicationAnswer#areCountsUnknown}.
   */
  public Application allowUnknownCounts() {
    return new Application(request.toBuilder().setAllowUnknownCounts(true).build());
  }

  CheckApplicationRequest request() {
    return request;
  }
}
