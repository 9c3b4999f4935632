import interlock.client.*;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A backend that was written for 0.6.0 takes one borrower from an application to a default and a repayment. */
class Calls {
  static final LookupOptions CONSENT = LookupOptions.defaults().purpose("loan application").consent("K-1");

  public static void main(String[] arguments) {
    try (InterlockClient client = InterlockClient.builder().deadline(Duration.ofSeconds(30)).build()) {
      lend(client);
      flagAndWithdraw(client);
    }
  }

  static void lend(InterlockClient client) {
    List<Subject> identifiers = List.of(Subject.idNumber("999999199001010067"), Subject.device("java-1"));
    Borrower borrower = Borrower.of(identifiers);
    Instant now = Instant.now();

    ApplicationAnswer answer = client.checkApplication(Application.of("J-A", identifiers), CONSENT);
    expect(List.of(answer.apply(), answer.isComplete(), answer.isRecorded()), List.of(Measure.NONE, true, true));
    expect(answer.counts().orElseThrow().lenders(), 1);

    client.addCustomers(List.of(Customer.of("J-C", identifiers)));
    expect(client.listCustomers(List.of("J-C")).size(), 1);

    LoanReport overdue =
        LoanReport.of("J-L", borrower, now.minus(Duration.ofDays(2)), LoanStatus.OVERDUE)
            .daysOverdue(65)
            .appliedMeasure(Measure.FREEZE)
            .noticeRef("N-1")
            .recordActivity(now.minus(Duration.ofDays(90)));
    expect(report(client, overdue).after().orElseThrow(), Measure.REVIEW);
    expect(client.lookupApplicant(identifiers, CONSENT).isComplete(), true);
    // With several identifiers, the client requires `filtered_by_borrower`.
    expect(client.findFlags(FlagQuery.of(borrower)).stream().map(KnownFlag::caseRef).toList(), List.of("J-L"));
    expect(client.explain(borrower).flags().size(), 1);

    LoanReport repaid = LoanReport.of("J-L", borrower, now.minus(Duration.ofDays(1)), LoanStatus.SETTLED);
    expect(report(client, repaid).after().orElseThrow(), Measure.NONE);
    expect(client.getLoans(List.of("J-L")).get("J-L").status(), LoanStatus.SETTLED);
  }

  static void flagAndWithdraw(InterlockClient client) {
    Flag fraud = Flag.on(Subject.device("java-1"), Reason.FRAUD_SUSPECTED, Severity.HIGH, 100, Measure.LOCK);
    String flag = client.raiseFlag(fraud.caseRef("J-F").noticeRef("N-2")).outcome().statement();
    FlagQuery live = FlagQuery.ofCase("J-F").liveOnly();
    expect(client.findFlags(live).size(), 1);
    client.withdraw(flag, WithdrawCause.ERROR, WriteOptions.defaults());
    expect(client.findFlags(live).size(), 0);
  }

  static LoanOutcome report(InterlockClient client, LoanReport report) {
    return client.reportLoans(List.of(report), LoanOptions.defaults()).get(0);
  }

  static void expect(Object actual, Object expected) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", got " + actual);
    }
  }
}
