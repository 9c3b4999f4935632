package interlock.client;

import interlock.v1.DiagnosticOuterClass;
import interlock.v1.LoansOuterClass;
import interlock.v1.LoansOuterClass.CompleteList;
import interlock.v1.LoansOuterClass.ReportLoansResponse;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What a complete list has shown, and the outcomes of its reports. */
public final class ListOutcome {
  private final CompleteList sent;
  private final LoansOuterClass.ListOutcome message;
  private final boolean isSupported;
  private final List<LoanOutcome> outcomes;

  ListOutcome(CompleteList sent, ReportLoansResponse last, List<LoanOutcome> outcomes) {
    this.sent = sent;
    this.message = last.getList();
    this.isSupported = last.hasList();
    this.outcomes = Collections.unmodifiableList(outcomes);
  }

  /** The list's name. */
  public String name() {
    return sent.getName();
  }

  /** Its date. */
  public Instant asOf() {
    return Wire.instant(sent.getAsOf());
  }

  /** False only in a {@link ListNotFinishedException}. */
  public boolean isFinished() {
    return message.getFinished();
  }

  /** How many of its loans the node has received. */
  public long received() {
    return message.getReceived();
  }

  /** How many loans are absent, and have not ended. Written-off loans are never absent. */
  public long absent() {
    return message.getAbsent();
  }

  /** How many of the absent loans were last reported as overdue. */
  public long overdue() {
    return message.getOverdue();
  }

  /** How many of the absent loans do not end until a person confirms the list. */
  public long unconfirmed() {
    return message.getUnconfirmed();
  }

  /** How many loans have ended with this list. */
  public long ended() {
    return message.getEnded();
  }

  /** Up to 1,000 of the overdue loans that are absent or have just ended, ordered by number. */
  public Map<String, LoanAbsence> overdueLoans() {
    Map<String, LoanAbsence> loans = new LinkedHashMap<>();
    for (LoansOuterClass.AbsentLoan loan : message.getLoansList()) {
      loans.put(loan.getLoan(), LoanAbsence.of(loan.getAbsence()));
    }
    return loans;
  }

  /** Why the list is not finished, or why absent loans do not end. Empty if all is well. */
  public String why() {
    return isSupported ? message.getWhy() : "the node does not support complete lists: upgrade it";
  }

  /** The same as codes. */
  public List<Diagnostic> diagnostics() {
    return Diagnostic.of(
        message.getDiagnosticsList(), DiagnosticOuterClass.Diagnostic.getDefaultInstance());
  }

  /** The outcome of every report, in order. */
  public List<LoanOutcome> outcomes() {
    return outcomes;
  }

  @Override
  public String toString() {
    String summary = isFinished() ? absent() + " absent, " + ended() + " ended" : "not finished";
    return why().isEmpty() ? summary : summary + ": " + why();
  }
}
