package interlock.client;

import interlock.v1.Activity.CheckDrawdownRequest;
import java.util.Collection;

/** A further payout to a customer, to be checked. Immutable: each method returns a changed one. */
public final class Drawdown {
  private final CheckDrawdownRequest request;

  private Drawdown(CheckDrawdownRequest request) {
    this.request = request;
  }

  /**
   * A drawdown.
   *
   * @param loan the number of a running loan of this borrower that you have reported with {@link
   *     LoanReport#recordActivity}
   * @param identifiers all of the borrower's identifiers
   */
  public static Drawdown of(String loan, Collection<Subject> identifiers) {
    return of(loan, Borrower.of(identifiers));
  }

  /** As {@link #of(String, Collection)}, also for a registered customer. */
  public static Drawdown of(String loan, Borrower borrower) {
    CheckDrawdownRequest.Builder request =
        CheckDrawdownRequest.newBuilder()
            .setLoan(loan)
            .setApplicant(borrower.applicant())
            .setPartial(true);
    borrower.firstTag().ifPresent(tag -> request.setIdType(Wire.idType(tag.type())));
    return new Drawdown(request.build());
  }

  /** As {@link Application#strict}. */
  public Drawdown strict() {
    return new Drawdown(request.toBuilder().setPartial(false).build());
  }

  /** As {@link Application#allowUnknownCounts}. */
  public Drawdown allowUnknownCounts() {
    return new Drawdown(request.toBuilder().setAllowUnknownCounts(true).build());
  }

  CheckDrawdownRequest request() {
    return request;
  }
}
