package interlock.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.rpc.BadRequest;
import interlock.v1.LoansGrpc;
import interlock.v1.LoansOuterClass;
import interlock.v1.LoansOuterClass.ReportLoansRequest;
import interlock.v1.LoansOuterClass.ReportLoansResponse;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Complete lists: the order of their calls, their failures, and what a real node makes of them. */
class CompleteListTest {
  private static final LoanOptions OPTIONS = LoanOptions.defaults();
  private static final Instant NOW = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  private static final List<LoanReport> BOOK =
      IntStream.range(0, 1_001).mapToObj(i -> current("W-" + i)).toList();

  private final Recorder recorder = new Recorder();
  private FakeNode node;
  private InterlockClient client;

  /** What a node does with the last call of a list. */
  enum Support {
    FINISHES,
    IGNORES,
    REFUSES
  }

  /** Refuses the loan W-7, and the call with the number {@code failing}. */
  private static final class Recorder extends LoansGrpc.LoansImplBase {
    final List<ReportLoansRequest> requests = new CopyOnWriteArrayList<>();
    volatile long lastDeadlineSeconds;
    volatile int failing;
    volatile Support support = Support.FINISHES;

    @Override
    public void reportLoans(ReportLoansRequest request, StreamObserver<ReportLoansResponse> reply) {
      requests.add(request);
      lastDeadlineSeconds = Context.current().getDeadline().timeRemaining(TimeUnit.SECONDS);
      if (requests.size() == failing) {
        reply.onError(FakeNode.refusal(Status.Code.RESOURCE_EXHAUSTED, "DISK_FULL"));
        return;
      }
      if (support == Support.REFUSES && request.getLoansCount() == 0) {
        BadRequest.Builder fields = BadRequest.newBuilder();
        fields.addFieldViolationsBuilder().setField("loans");
        reply.onError(
            FakeNode.refusal(Status.Code.INVALID_ARGUMENT, "BAD_REQUEST", fields.build()));
        return;
      }

      ReportLoansResponse.Builder response = ReportLoansResponse.newBuilder();
      for (LoansOuterClass.LoanReport report : request.getLoansList()) {
        String result = report.getLoan().equals("W-7") ? "REFUSED" : "APPLIED";
        response
            .addOutcomesBuilder()
            .setResult(LoansOuterClass.LoanResult.valueOf("LOAN_RESULT_" + result));
      }
      if (support == Support.FINISHES && request.getList().hasSize()) {
        response.getListBuilder().setFinished(true);
      }
      reply.onNext(response.build());
      reply.onCompleted();
    }

    /** For each call: the numbers of reports and of unreported loans, and any size. */
    List<String> shapes() {
      List<String> shapes = new ArrayList<>();
      for (ReportLoansRequest request : requests) {
        String size = request.getList().hasSize() ? " of " + request.getList().getSize() : "";
        shapes.add(request.getLoansCount() + "+" + request.getList().getUnreportedCount() + size);
      }
      return shapes;
    }
  }

  @BeforeEach
  void start() throws Exception {
    node = new FakeNode(recorder);
    client = node.client(FakeNode.builder());
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private static Instant daysAgo(int days) {
    return NOW.minus(Duration.ofDays(days));
  }

  private static LoanReport current(String loan) {
    Borrower borrower = Borrower.of(Subject.device("complete-list"));
    return LoanReport.of(loan, borrower, daysAgo(20), LoanStatus.CURRENT).keepPrivate();
  }

  private static List<LoanReport> bookWith(LoanReport... more) {
    return Stream.concat(BOOK.stream(), Stream.of(more)).toList();
  }

  @Test
  void theSizeComesLastEvenAfterARefusedReport() {
    List<String> unreported = IntStream.range(0, 1_001).mapToObj(i -> "U-" + i).toList();
    LoansNotAppliedException error =
        assertThrows(
            LoansNotAppliedException.class,
            () ->
                client.reportCompleteList(
                    "book", NOW, bookWith(BOOK.getFirst()), unreported, OPTIONS));

    assertEquals(List.of("1000+0", "2+0", "0+1000", "0+1", "0+0 of 1001"), recorder.shapes());
    for (ReportLoansRequest request : recorder.requests) {
      assertEquals("book", request.getList().getName());
      assertEquals(NOW, Wire.instant(request.getList().getAsOf()));
    }
    assertTrue(recorder.lastDeadlineSeconds > 45);
    assertEquals(List.of("W-7"), Wire.list(error.failed(), LoanOutcome::loan));
    assertEquals(1_002, error.listOutcome().orElseThrow().outcomes().size());
  }

  @Test
  void anEmptyListHasASize() {
    assertTrue(client.reportCompleteList("book", NOW, List.of(), OPTIONS).isFinished());
    assertThrows(
        IllegalArgumentException.class,
        () -> client.reportCompleteList("book", NOW, BOOK, OPTIONS.backfill()));
    assertEquals(List.of("0+0 of 0"), recorder.shapes());
  }

  @Test
  void aListThatCannotBeReadIsNotFinished() {
    Iterable<LoanReport> breaking = () -> IntStream.range(0, 2_000).mapToObj(BOOK::get).iterator();
    assertThrows(
        IndexOutOfBoundsException.class,
        () -> client.reportCompleteList("book", NOW, breaking, OPTIONS));
    assertEquals(List.of("1000+0"), recorder.shapes());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aFailedCallLeavesTheListUnfinished(int failing) {
    recorder.failing = failing;
    assertThrows(
        RefusedException.class,
        () -> client.reportCompleteList("book", NOW, BOOK, List.of("U-1"), OPTIONS));
    assertEquals(List.of("1000+0", "1+0", "0+1").subList(0, failing), recorder.shapes());
  }

  @ParameterizedTest
  @EnumSource(names = {"IGNORES", "REFUSES"})
  void aNodeWithoutCompleteListsIsNamed(Support support) {
    recorder.support = support;
    ListNotFinishedException error =
        assertThrows(
            ListNotFinishedException.class,
            () -> client.reportCompleteList("book", NOW, BOOK, OPTIONS));
    assertTrue(error.getMessage().contains("upgrade it"), error.getMessage());
    assertEquals(LoanResult.REFUSED, error.listOutcome().outcomes().get(7).result());
  }

  @Test
  void anAbsentLoanIsNamedAndEndsAWeekLater() throws Exception {
    Borrower borrower = Borrower.of(Subject.idNumber("110101199003070038"));
    LoanReport late =
        LoanReport.of("A-late", borrower, daysAgo(20), LoanStatus.OVERDUE)
            .daysOverdue(35)
            .appliedMeasure(Measure.LOCK)
            .noticeRef("N-1");
    LoanReport quiet = current("A-quiet");
    try (Sandbox sandbox = Sandbox.start();
        InterlockClient real =
            FakeNode.builder().target(sandbox.address()).token(sandbox.token()).build()) {
      ListOutcome first =
          real.reportCompleteList("book", daysAgo(9), bookWith(late, quiet), OPTIONS);
      assertEquals(1_003, first.received());
      assertEquals("0 absent, 0 ended", first.toString());

      ListOutcome second =
          real.reportCompleteList("book", daysAgo(8), BOOK, List.of("A-quiet"), OPTIONS);
      LoanAbsence absence = new LoanAbsence("book", daysAgo(8), daysAgo(1), false, false);
      assertEquals(
          List.of(1L, 1L, 0L), List.of(second.absent(), second.overdue(), second.unconfirmed()));
      assertEquals(Map.of("A-late", absence), second.overdueLoans());
      Map<String, Loan> stored = real.getLoans(List.of("A-late", "A-quiet"));
      assertEquals(Optional.of(absence), stored.get("A-late").absence());
      assertEquals(Optional.empty(), stored.get("A-quiet").absence());

      ListOutcome third = real.reportCompleteList("book", NOW, bookWith(quiet), OPTIONS);
      assertEquals("0 absent, 1 ended", third.toString());
      assertTrue(third.overdueLoans().get("A-late").hasEnded());

      ListNotFinishedException older =
          assertThrows(
              ListNotFinishedException.class,
              () -> real.reportCompleteList("book", daysAgo(1), List.of(quiet), OPTIONS));
      assertFalse(older.listOutcome().diagnostics().isEmpty());
    }
  }
}
