package interlock.client;

import interlock.v1.LoansOuterClass;
import java.math.BigDecimal;
import java.time.Instant;

/** The state of a loan at one time. Immutable: each method returns a modified copy. */
public final class LoanReport {
  private final LoansOuterClass.LoanReport message;

  private LoanReport(LoansOuterClass.LoanReport.Builder message) {
    this.message = message.build();
  }

  /**
   * A report.
   *
   * @param loan this member's loan number, 1 to 128 bytes, case-sensitive
   * @param asOf when the loan was in this state; not in the future. The latest one wins
   */
  public static LoanReport of(String loan, Borrower borrower, Instant asOf, LoanStatus status) {
    return new LoanReport(
        LoansOuterClass.LoanReport.newBuilder()
            .setLoan(loan)
            .setBorrower(borrower.message())
            .setAsOf(Wire.timestamp(asOf))
            .setStatus(LoansOuterClass.LoanStatus.valueOf("LOAN_STATUS_" + status)));
  }

  /** Days past due. Required with OVERDUE. */
  public LoanReport daysOverdue(int days) {
    if (days < 0) {
      // The field is unsigned: the node would read billions of days.
      throw new IllegalArgumentException("expected 0 or more days overdue, got " + days);
    }
    return new LoanReport(message.toBuilder().setDaysOverdue(days));
  }

  /**
   * What this lender does because of this loan alone, never what it enforces because of Interlock.
   * If it would lend the borrower nothing more, that is LOCK. Required with OVERDUE and
   * WRITTEN_OFF.
   */
  public LoanReport appliedMeasure(Measure measure) {
    return new LoanReport(message.toBuilder().setAppliedMeasure(Wire.measure(measure)));
  }

  /** When the loan was granted, so that the node can find its check. This shares nothing. */
  public LoanReport grantedAt(Instant grantedAt) {
    return new LoanReport(message.toBuilder().setGrantedAt(Wire.timestamp(grantedAt)));
  }

  /** The case reference of the application that led to the loan. This shares nothing. */
  public LoanReport application(String caseRef) {
    return new LoanReport(message.toBuilder().setApplication(caseRef));
  }

  /**
   * Lets other members count the loan while it runs. With a counter, a new CURRENT loan is refused
   * without this or {@link #keepPrivate}.
   */
  public LoanReport recordActivity(Instant grantedAt) {
    return new LoanReport(message.toBuilder().setRecordActivity(true)).grantedAt(grantedAt);
  }

  /** Keeps other members from counting the loan, for example without the borrower's consent. */
  public LoanReport keepPrivate() {
    return new LoanReport(message.toBuilder().setKeepPrivate(true));
  }

  /**
   * Replaces a different report with the same time, and overrules later flags and cures from other
   * calls.
   */
  public LoanReport correction() {
    return new LoanReport(message.toBuilder().setCorrection(true));
  }

  /** Reinstates a loan that has lost a dispute. That needs a person's token. */
  public LoanReport newFacts() {
    return new LoanReport(message.toBuilder().setNewFacts(true));
  }

  /** This member's reference of the notice that the borrower received. */
  public LoanReport noticeRef(String reference) {
    return new LoanReport(message.toBuilder().setNoticeRef(reference));
  }

  /** The version of this member's rule that led to the report. */
  public LoanReport ruleVersion(String version) {
    return new LoanReport(message.toBuilder().setRuleVersion(version));
  }

  /** With SOLD: the buyer. If it is the id of an active member, the loan's flags end. */
  public LoanReport buyer(String buyer) {
    return new LoanReport(message.toBuilder().setBuyer(buyer));
  }

  /** The outstanding balance. It stays on this member's node. */
  public LoanReport balance(BigDecimal amount) {
    return new LoanReport(message.toBuilder().setBalance(amount.toPlainString()));
  }

  /** The amount past due. Below the node's minimum, the arrears raise no flag. */
  public LoanReport overdueAmount(BigDecimal amount) {
    return new LoanReport(message.toBuilder().setOverdueAmount(amount.toPlainString()));
  }

  LoansOuterClass.LoanReport message() {
    return message;
  }
}
