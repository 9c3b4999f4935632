package interlock.client;

import interlock.v1.Activity.ActivityCase;
import interlock.v1.Activity.ActivityDraft;
import java.time.Instant;

/**
 * An application or a loan of this member, to record it or to end it. Immutable: each method
 * returns a changed one.
 */
public final class Activity {
  private final ActivityDraft draft;

  private Activity(ActivityDraft draft) {
    this.draft = draft;
  }

  /**
   * An application. One that waits for a decision is better checked: {@link
   * InterlockClient#checkApplication} records it too.
   *
   * @param caseRef this member's number of it, at most 128 bytes. Other members get a digest
   */
  public static Activity applied(Subject subject, String caseRef) {
    return applied(Borrower.of(subject), caseRef);
  }

  /** As {@link #applied(Subject, String)}, by several identifiers or a customer reference. */
  public static Activity applied(Borrower borrower, String caseRef) {
    return of(borrower, ActivityKind.APPLIED, caseRef);
  }

  /**
   * A loan.
   *
   * @param caseRef this member's number of it, at most 128 bytes. Other members get a digest
   */
  public static Activity granted(Subject subject, String caseRef) {
    return granted(Borrower.of(subject), caseRef);
  }

  /** As {@link #granted(Subject, String)}, by several identifiers or a customer reference. */
  public static Activity granted(Borrower borrower, String caseRef) {
    return of(borrower, ActivityKind.GRANTED, caseRef);
  }

  private static Activity of(Borrower borrower, ActivityKind kind, String caseRef) {
    ActivityDraft.Builder draft =
        ActivityDraft.newBuilder().setKind(Wire.kind(kind)).setCaseRef(caseRef);
    borrower.setOn(draft::setSubject, draft::setBorrower);
    if (draft.hasSubject()) {
      draft.setIdType(Wire.idType(borrower.identifiers().get(0).type()));
    }
    return new Activity(draft.build());
  }

  /** When it happened; not in the future. Default: now. */
  public Activity observedAt(Instant time) {
    return new Activity(draft.toBuilder().setObservedAt(Wire.timestamp(time)).build());
  }

  /**
   * The same at all lenders that one step of the applicant's has reached, at most 64 bytes: these
   * count as one.
   */
  public Activity journey(String journey) {
    return new Activity(draft.toBuilder().setJourney(journey).build());
  }

  ActivityDraft draft() {
    return draft;
  }

  /** What the node finds it by. */
  ActivityCase toCase() {
    ActivityCase.Builder key =
        ActivityCase.newBuilder().setKind(draft.getKind()).setCaseRef(draft.getCaseRef());
    return draft.hasSubject()
        ? key.setSubject(draft.getSubject()).build()
        : key.setBorrower(draft.getBorrower()).build();
  }
}
