package interlock.client;

import interlock.v1.LoansOuterClass;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The outcome of one loan report. */
public final class LoanOutcome {
  private final String loan;
  private final LoansOuterClass.LoanOutcome message;
  private final boolean hidesMeasures;

  LoanOutcome(String loan, LoansOuterClass.LoanOutcome message, boolean hidesMeasures) {
    this.loan = loan;
    this.message = message;
    this.hidesMeasures = hidesMeasures;
  }

  /** The loan number. */
  public String loan() {
    return loan;
  }

  /** What happened to the report. */
  public LoanResult result() {
    return Wire.known(LoanResult.class, message.getResult(), "LOAN_RESULT_")
        .orElse(LoanResult.UNSPECIFIED);
  }

  /** Whether the result is APPLIED, UNCHANGED or SUPERSEDED. */
  public boolean isOk() {
    return Arrays.asList(LoanResult.APPLIED, LoanResult.UNCHANGED, LoanResult.SUPERSEDED)
        .contains(result());
  }

  /** The cause and all warnings, for people; may be empty. */
  public String why() {
    return message.getWhy();
  }

  /** The same as codes, the most important first. */
  public List<Diagnostic> diagnostics() {
    return Diagnostic.of(message.getDiagnosticsList(), message.getWhyDiagnostic());
  }

  /** The statements derived from the report. */
  public List<DerivedStatement> statements() {
    return message.getStatementsList().stream()
        .map(DerivedStatement::new)
        .collect(Collectors.toList());
  }

  /**
   * The announced measure on the borrower before the report. Empty if the report was refused or the
   * token may not look borrowers up.
   */
  public Optional<Measure> before() {
    return shown(message.getBeforeValue());
  }

  /** As {@link #before}, after the report. */
  public Optional<Measure> after() {
    return shown(message.getAfterValue());
  }

  /** Whether the loan had been reported for a different borrower. */
  public boolean isBorrowerCorrected() {
    return message.getBorrowerCorrected();
  }

  /** If a flag must wait for the quota: when to send the report again, unless it is OK. */
  public Optional<Instant> roomAt() {
    return Wire.instant(message.hasRoomAt(), message.getRoomAt());
  }

  /** The id of an earlier flag that covers the report. */
  public Optional<String> standingFlag() {
    return Wire.id(message.getStandingFlag());
  }

  private Optional<Measure> shown(int measure) {
    return hidesMeasures || result() == LoanResult.REFUSED
        ? Optional.empty()
        : Optional.of(Wire.measure(measure));
  }

  @Override
  public String toString() {
    return result() + (why().isEmpty() ? "" : ": " + why());
  }
}
