package interlock.client;

import interlock.v1.LoansOuterClass;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Optional;

/** One state in a loan's history. */
public final class LoanState {
  private final LoansOuterClass.LoanState message;

  LoanState(LoansOuterClass.LoanState message) {
    this.message = message;
  }

  /** When the loan was in this state. */
  public Instant asOf() {
    return Wire.instant(message.getAsOf());
  }

  /** Its status. */
  public LoanStatus status() {
    return Wire.known(LoanStatus.class, message.getStatus(), "LOAN_STATUS_")
        .orElse(LoanStatus.UNSPECIFIED);
  }

  /** Days past due. */
  public int daysOverdue() {
    return message.getDaysOverdue();
  }

  /** The outstanding balance, if it was reported. */
  public Optional<BigDecimal> balance() {
    return Wire.amount(message.getBalance());
  }

  /** The amount past due, if it was reported. */
  public Optional<BigDecimal> overdueAmount() {
    return Wire.amount(message.getOverdueAmount());
  }

  /** The buyer of a sold loan, if it was reported. */
  public Optional<String> buyer() {
    return message.getBuyer().isEmpty() ? Optional.empty() : Optional.of(message.getBuyer());
  }

  @Override
  public String toString() {
    return status() + " as of " + asOf();
  }
}
