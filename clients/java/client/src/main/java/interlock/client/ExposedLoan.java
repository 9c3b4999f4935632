package interlock.client;

import interlock.v1.Exposure;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One of this member's loans whose borrower is in trouble at another lender. */
public final class ExposedLoan {
  private final Exposure.ExposedLoan message;

  ExposedLoan(Exposure.ExposedLoan message) {
    this.message = message;
  }

  /**
   * Arrears at another lender.
   *
   * @param severity their band; empty if this client does not know it
   * @param minDays the days overdue from which the band begins
   * @param observedAt when they were last observed
   * @param isRepaid whether they have been repaid since
   */
  public record Arrears(
      Optional<Severity> severity, int minDays, Instant observedAt, boolean isRepaid) {}

  /** The loan number. Empty for a loan that was stored without it, until it is reported again. */
  public String loan() {
    return message.getLoan();
  }

  /** The status in the latest report. */
  public LoanStatus status() {
    return Wire.known(LoanStatus.class, message.getStatus(), "LOAN_STATUS_")
        .orElse(LoanStatus.UNSPECIFIED);
  }

  /** Its days past due. */
  public int daysOverdue() {
    return message.getDaysOverdue();
  }

  /** Its amount past due, if it has one. */
  public Optional<BigDecimal> overdueAmount() {
    return Wire.amount(message.getOverdueAmount());
  }

  /** Its outstanding balance, if it has one. */
  public Optional<BigDecimal> balance() {
    return Wire.amount(message.getBalance());
  }

  /** When the loan had that status. */
  public Instant asOf() {
    return Wire.instant(message.getAsOf());
  }

  /** Whether it is current, or has less overdue than the node's minimum. */
  public boolean isOnTime() {
    return message.getOnTime();
  }

  /** The borrower, for other calls: a registered customer, or otherwise the loan's tags. */
  public Borrower borrower() {
    return Borrower.read(message.getBorrower());
  }

  /** The reference of the customer who has all of the loan's identifiers, if there is one. */
  public Optional<String> customer() {
    String reference = message.getBorrower().getCustomer();
    return reference.isEmpty() ? Optional.empty() : Optional.of(reference);
  }

  /** The measure to enforce, as in a look-up of the loan's identifiers. */
  public Measure apply() {
    return Wire.measure(message.getApplyValue());
  }

  /** How that measure was determined. */
  public AppliedBecause because() {
    return Wire.because(message.getAppliedBecause());
  }

  /** When that measure began. Empty if it is NONE. */
  public Optional<Instant> applySince() {
    return Wire.instant(message.hasApplySince(), message.getApplySince());
  }

  /** When it will next change unless new evidence arrives. */
  public Optional<Instant> applyUntil() {
    return Wire.instant(message.hasApplyUntil(), message.getApplyUntil());
  }

  /** The measure in force before manual actions, group limits, the brake and simulated mode. */
  public Measure decided() {
    return Wire.measure(message.getDecidedValue());
  }

  /** A more severe measure that is still in its notice delay, or NONE. */
  public Measure announced() {
    return Wire.measure(message.getAnnouncedValue());
  }

  /** The most severe of {@link #apply}, {@link #decided} and {@link #announced}. */
  public Measure worstMeasure() {
    return Wire.measure(message.getWorstMeasureValue());
  }

  /** The reasons of the other members' flags, without those that this client does not know. */
  public List<Reason> reasons() {
    return message.getReasonsList().stream()
        .flatMap(reason -> Wire.known(Reason.class, reason, "REASON_").stream())
        .toList();
  }

  /** The number of lenders that raised them. Affiliated members count as one. */
  public int otherLenders() {
    return message.getOtherLenders();
  }

  /** The worst arrears in those flags, unpaid ones first. Empty if no flag is about arrears. */
  public Optional<Arrears> worstArrears() {
    if (!message.hasWorstArrears()) {
      return Optional.empty();
    }
    Exposure.ArrearsElsewhere arrears = message.getWorstArrears();
    return Optional.of(
        new Arrears(
            Wire.known(Severity.class, arrears.getSeverity(), "SEVERITY_"),
            arrears.getMinDays(),
            Wire.instant(arrears.getObservedAt()),
            arrears.getRepaid()));
  }

  /** Whether a dispute of any member's flag on the borrower's documents is open. */
  public boolean isDisputed() {
    return message.getDisputed();
  }

  /** Whether the borrower's arrears elsewhere are too mild for a measure. */
  public boolean isMild() {
    return message.getMild();
  }

  @Override
  public String toString() {
    return status() + ", borrower at " + worstMeasure();
  }
}
