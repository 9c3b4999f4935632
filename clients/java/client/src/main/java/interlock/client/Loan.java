package interlock.client;

import interlock.v1.LoansOuterClass;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The stored state of a loan. */
public final class Loan {
  private final LoansOuterClass.Loan message;

  Loan(LoansOuterClass.Loan message) {
    this.message = message;
  }

  /** The loan number. */
  public String loan() {
    return message.getLoan();
  }

  /** The tag of the borrower's preferred identifier. */
  public String tag() {
    return Wire.hex(message.getSubject());
  }

  /** The status in the latest report. */
  public LoanStatus status() {
    return Wire.known(LoanStatus.class, message.getStatus(), "LOAN_STATUS_")
        .orElse(LoanStatus.UNSPECIFIED);
  }

  /** When the loan had that status. */
  public Instant asOf() {
    return Wire.instant(message.getAsOf());
  }

  /** Days past due at that time. */
  public int daysOverdue() {
    return message.getDaysOverdue();
  }

  /** The measure that this lender applied. */
  public Measure appliedMeasure() {
    return Wire.measure(message.getAppliedMeasureValue());
  }

  /** The grant date, if a report asked to record the activity. */
  public Optional<Instant> grantedAt() {
    return Wire.instant(message.hasGrantedAt(), message.getGrantedAt());
  }

  /** Whether other members count the loan as running. */
  public boolean isRunning() {
    return message.getRunning();
  }

  /** Present if a dispute keeps the loan from being flagged, or from counting as running. */
  public Optional<LoansOuterClass.LoanStanding> standing() {
    return message.hasStanding() ? Optional.of(message.getStanding()) : Optional.empty();
  }

  /** Present if the loan's complete list lacks it. */
  public Optional<LoanAbsence> absence() {
    return message.hasAbsence()
        ? Optional.of(LoanAbsence.of(message.getAbsence()))
        : Optional.empty();
  }

  /** The id of the loan's latest OVERDUE flag, whether or not it still counts. */
  public Optional<String> flag() {
    return Wire.id(message.getFlag().getStatement());
  }

  /** When a report last changed this state. */
  public Instant reportedAt() {
    return Wire.instant(message.getReportedAt());
  }

  /** When the node deletes this state, unless another report changes it. */
  public Optional<Instant> expiresAt() {
    return Wire.instant(message.hasExpiresAt(), message.getExpiresAt());
  }

  /** The reported states, the oldest first. */
  public List<LoanState> history() {
    return message.getHistoryList().stream().map(LoanState::new).collect(Collectors.toList());
  }

  @Override
  public String toString() {
    return status() + " as of " + asOf();
  }
}
