package interlock.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import interlock.v1.DiagnosticOuterClass;
import interlock.v1.DiagnosticOuterClass.DiagnosticCode;
import interlock.v1.LoansGrpc;
import interlock.v1.LoansOuterClass;
import interlock.v1.LoansOuterClass.ReportLoansRequest;
import interlock.v1.LoansOuterClass.ReportLoansResponse;
import interlock.v1.PlatformOuterClass.GetNoticeResponse;
import interlock.v1.PlatformOuterClass.StatementOutcome;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Loan reports: batches, retries and outcomes. */
class LoansTest {
  private static final LoanOptions OPTIONS = LoanOptions.defaults();
  private static final Borrower BORROWER = Borrower.customer("C-1");
  private static final List<LoanReport> BOOK =
      IntStream.range(0, 1_001)
          .mapToObj(i -> LoanReport.of("B-" + i, BORROWER, Instant.now(), LoanStatus.CURRENT))
          .collect(Collectors.toList());

  /** Drops the second request, and answers {@code result} for loan B-7. */
  private static final class Flaky extends LoansGrpc.LoansImplBase {
    final List<ReportLoansRequest> requests = Collections.synchronizedList(new ArrayList<>());
    private final int result;

    Flaky(int result) {
      this.result = result;
    }

    @Override
    public void reportLoans(ReportLoansRequest request, StreamObserver<ReportLoansResponse> reply) {
      requests.add(request);
      if (requests.size() == 2) {
        reply.onError(Status.UNAVAILABLE.asRuntimeException());
        return;
      }
      ReportLoansResponse.Builder response =
          ReportLoansResponse.newBuilder().setMeasuresHidden(true);
      int applied = LoansOuterClass.LoanResult.LOAN_RESULT_APPLIED_VALUE;
      for (LoansOuterClass.LoanReport report : request.getLoansList()) {
        response
            .addOutcomesBuilder()
            .setResultValue(report.getLoan().equals("B-7") ? result : applied);
      }
      reply.onNext(response.build());
      reply.onCompleted();
    }
  }

  @ParameterizedTest
  @CsvSource({"4,HELD", "5,NOT_IN_EFFECT", "6,REFUSED", "99,UNSPECIFIED"})
  void aFailedReportThrowsAfterAllBatches(int number, LoanResult result) throws Exception {
    Flaky loans = new Flaky(number);
    try (FakeNode node = new FakeNode(loans);
        InterlockClient client = node.client(FakeNode.builder())) {
      LoansNotAppliedException error =
          assertThrows(LoansNotAppliedException.class, () -> client.reportLoans(BOOK, OPTIONS));
      assertEquals(1_000, loans.requests.get(0).getLoansCount());
      assertEquals(loans.requests.get(1), loans.requests.get(2));
      assertEquals(List.of(error.outcomes().get(7)), error.failed());
      assertEquals(result, error.failed().get(0).result());
      assertEquals(Optional.empty(), error.failed().get(0).after());
      assertEquals(
          "B-1000", client.reportLoansAsync(BOOK, OPTIONS.allow(result)).join().get(1_000).loan());
    }
  }

  @Test
  void anOutcomeListsItsDiagnostics() {
    DiagnosticOuterClass.Diagnostic first =
        DiagnosticOuterClass.Diagnostic.newBuilder()
            .setCode(DiagnosticCode.DIAGNOSTIC_CODE_LOAN_SUPERSEDED)
            .putArgs("at", "2026-12-24T10:30:00Z")
            .build();
    LoansOuterClass.LoanOutcome.Builder message = LoansOuterClass.LoanOutcome.newBuilder();
    assertEquals(List.of(), new LoanOutcome("B-1", message.build(), false).diagnostics());

    message.setWhyDiagnostic(first);
    assertEquals(1, new LoanOutcome("B-1", message.build(), false).diagnostics().size());

    message.addDiagnostics(first).addDiagnosticsBuilder().setCodeValue(9_999);
    List<Diagnostic> both = new LoanOutcome("B-1", message.build(), false).diagnostics();
    assertEquals(List.of("LOAN_SUPERSEDED", "UNKNOWN_9999"), Wire.list(both, Diagnostic::code));
    assertEquals("2026-12-24T10:30:00Z", both.get(0).args().get("at"));

    StatementOutcome statement =
        StatementOutcome.newBuilder().addAllDiagnostics(message.getDiagnosticsList()).build();
    assertEquals(2, Outcome.of(statement, "", false).diagnostics().size());

    GetNoticeResponse notice =
        GetNoticeResponse.newBuilder().addAllDiagnostics(message.getDiagnosticsList()).build();
    assertEquals(2, new Notice(notice).diagnostics().size());
  }

  @Test
  void anUnsupportedCallIsNamed() throws Exception {
    try (FakeNode node = new FakeNode();
        InterlockClient client = node.client(FakeNode.builder())) {
      RefusedException error =
          assertThrows(RefusedException.class, () -> client.reportLoans(BOOK, OPTIONS));
      assertTrue(error.getMessage().contains("ReportLoans: upgrade it"), error.getMessage());
    }
  }

  @Test
  void negativeDaysAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> BOOK.get(0).daysOverdue(-1));
  }
}
