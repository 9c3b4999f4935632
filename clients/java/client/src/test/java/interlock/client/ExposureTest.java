package interlock.client;

import static interlock.client.Consent.CONSENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import interlock.v1.Export.ExportResponse;
import interlock.v1.Exposure.ExportExposureRequest;
import interlock.v1.ReportsGrpc;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The export of loans at risk. */
class ExposureTest {
  private static final ExposureQuery QUERY = ExposureQuery.of("monitoring");

  /** Sends its parts, and then ends the stream with a status. */
  private static final class Scripted extends ReportsGrpc.ReportsImplBase {
    final AtomicInteger calls = new AtomicInteger();
    private final Status.Code end;
    private final List<ExportResponse> parts;

    Scripted(Status.Code end, ExportResponse.Builder... parts) {
      this.end = end;
      this.parts = Wire.list(List.of(parts), ExportResponse.Builder::build);
    }

    @Override
    public void exportExposure(
        ExportExposureRequest request, StreamObserver<ExportResponse> reply) {
      calls.incrementAndGet();
      parts.forEach(reply::onNext);
      if (end == Status.Code.OK) {
        reply.onCompleted();
      } else {
        reply.onError(end.toStatus().asRuntimeException());
      }
    }
  }

  private static ExportResponse.Builder part(String loan) {
    ExportResponse.Builder part = ExportResponse.newBuilder();
    part.getSourceBuilder().getReadinessBuilder().setReady(true);
    part.addExposedLoansBuilder().setLoan(loan).getBorrowerBuilder().setCustomer("C-1");
    return part;
  }

  @ParameterizedTest
  @EnumSource(names = {"OK", "UNAVAILABLE"})
  void anExportThatBreaksOffFails(Status.Code end) throws Exception {
    Scripted reports = new Scripted(end, part("L-1"));
    try (FakeNode node = new FakeNode(reports);
        InterlockClient client = node.client(FakeNode.builder())) {
      assertThrows(UnavailableException.class, () -> client.exportExposure(QUERY));
      assertEquals(1, reports.calls.get(), "a retry would log its borrowers again");
    }
  }

  @Test
  void anExportStartsAtANodeThatWorks() throws Exception {
    ExportResponse.Builder last = part("L-2").setLast(true);
    last.getSourceBuilder().setDataLost(true);
    try (FakeNode failing = new FakeNode(new Scripted(Status.Code.UNAVAILABLE));
        FakeNode working = new FakeNode(new Scripted(Status.Code.OK, part("L-1"), last));
        InterlockClient client = FakeNode.client(FakeNode.builder(), failing, working)) {
      ExposureReport report = client.exportExposure(QUERY);
      assertEquals(List.of("L-1", "L-2"), Wire.list(report.loans(), ExposedLoan::loan));
      assertEquals(Optional.of("C-1"), report.loans().getFirst().customer());
      assertEquals(Optional.empty(), report.totals().mild());
      assertTrue(report.isDegraded());
    }
  }

  @Test
  void aBackendExportsItsLoansAtRisk() throws Exception {
    // Other lenders of the sandbox have flagged this borrower, who has REDUCE_LIMIT.
    Borrower borrower = Borrower.of(Subject.idNumber("999999199001010040"));
    Instant asOf = Instant.now().minusSeconds(3_600);
    BigDecimal balance = new BigDecimal("700.50");
    LoanReport loan =
        LoanReport.of("E-1", borrower, asOf, LoanStatus.CURRENT).keepPrivate().balance(balance);
    try (Sandbox sandbox = Sandbox.start();
        InterlockClient client =
            FakeNode.builder().target(sandbox.address()).token(sandbox.token()).build()) {
      client.reportLoans(List.of(loan), LoanOptions.defaults());
      ExposureReport report = client.exportExposure(QUERY.includeMild().newsSince(asOf));

      ExposedLoan exposed =
          report.loans().stream().filter(it -> it.loan().equals("E-1")).findFirst().orElseThrow();
      assertEquals(Measure.REDUCE_LIMIT, exposed.worstMeasure());
      assertEquals(0, balance.compareTo(exposed.balance().orElseThrow()));
      assertFalse(exposed.reasons().isEmpty() || exposed.isMild());
      LookupOptions patient = CONSENT.deadline(Duration.ofSeconds(60));
      assertEquals(exposed.apply(), client.lookupApplicant(exposed.borrower(), patient).apply());
      assertTrue(report.totals().measures().get(Measure.REDUCE_LIMIT).balance().isPresent());
      long mild = report.loans().stream().filter(ExposedLoan::isMild).count();
      assertEquals(mild, report.totals().mild().orElseThrow().loans());

      List<ExposedLoan> locked = client.exportExposure(QUERY.minMeasure(Measure.LOCK)).loans();
      assertFalse(Wire.list(locked, ExposedLoan::loan).contains("E-1"));
    }
  }
}
