package interlock.client;

import static interlock.client.Consent.CONSENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import interlock.v1.PlatformOuterClass.ExplainResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client at the sandbox's counter. */
@Timeout(120)
class CounterTest {
  private static final LookupOptions OPTIONS = CONSENT.attributes();

  private static Sandbox sandbox;
  private static InterlockClient client;

  @BeforeAll
  static void start() throws Exception {
    sandbox = Sandbox.start();
    client =
        InterlockClient.builder().target(sandbox.socket()).deadline(Duration.ofSeconds(60)).build();
  }

  @AfterAll
  static void stop() throws Exception {
    if (client != null) {
      client.close();
    }
    if (sandbox != null) {
      sandbox.close();
    }
  }

  @Test
  void aRingIsCheckedExplainedAndDisputed() throws Exception {
    Borrower ring = Borrower.of(Subject.idNumber("999999199001010104"), Subject.device("dev-ring"));
    ApplicationAnswer answer = client.checkApplication(Application.of("A-1", ring), OPTIONS);
    SharedIdentifier shared = answer.sharedIdentifiers().get(0);
    assertEquals(Measure.REVIEW, answer.apply());
    assertTrue(shared.needsReview() && shared.index() == 1);
    assertEquals("people 29, lenders 4, defaulted 8", shared.within(180).orElseThrow().toString());

    LastCheck check = client.explain(ring).lastCheck().orElseThrow();
    assertEquals(Measure.REVIEW, check.measure());
    assertEquals(Optional.of(IdType.DEVICE), check.sharedIdentifiers().get(0).type());
    assertEquals(
        List.of(IdType.DEVICE),
        client.getNotice(ring, "en").lastCheck().orElseThrow().sharedIdTypes());

    assertEquals(1, client.disputeIdentifiers(ring, WriteOptions.defaults()).disputed());
    Eventually.holds("the dispute is listed", () -> !client.listOwnDisputes().isEmpty());
    assertEquals(Optional.of(IdType.DEVICE), client.listOwnDisputes().get(0).sharedIdType());
  }

  @Test
  void onlyACheckKnowsLoans() {
    List<Subject> owes = List.of(Subject.idNumber("999999199001010091"), Subject.device("own-1"));
    assertTrue(client.explain(Borrower.of(owes)).counts().isEmpty());
    assertTrue(client.lookupApplicant(owes, OPTIONS).attributes().isEmpty());
    Attributes found =
        client.lookupApplicant(owes, OPTIONS.allowUnknownActivity()).attributes().orElseThrow();
    assertThrows(IllegalStateException.class, found::runningLoans);
    assertThrows(IllegalStateException.class, () -> found.applied(7));

    ApplicationAnswer answer = client.checkApplication(Application.of("A-2", owes), OPTIONS);
    assertEquals(3, answer.attributes().orElseThrow().runningLoans());
    assertEquals(Measure.REVIEW, answer.metRules().get(1).measure());
    assertEquals(Optional.empty(), answer.sharedIdentifiers().get(0).within(30));
  }

  @Test
  void countsAreUnknownDuringAnOutage() {
    Application application =
        Application.of("A-3", List.of(Subject.idNumber("999999199001010120")));
    List<ApplicationAnswer> answers =
        Stream.of(application, application.allowUnknownCounts())
            .map(it -> client.checkApplication(it, OPTIONS))
            .toList();
    assertEquals(
        List.of(Measure.REVIEW, Measure.NONE),
        answers.stream().map(ApplicationAnswer::apply).toList());
    for (ApplicationAnswer answer : answers) {
      assertTrue(answer.areCountsUnknown() && answer.fallback().orElseThrow().isCounterFailure());
      assertTrue(answer.counts().isEmpty() && answer.attributes().isEmpty());
      assertFalse(answer.isComplete() || answer.isRecorded());
      assertFalse(answer.areCountsPartial() || answer.areCountsRecovering());
    }
  }

  private static Drawdown lend(String loan, Borrower borrower) {
    Instant granted = Instant.now().minus(Duration.ofDays(200));
    LoanReport report = LoanReport.of(loan, borrower, granted, LoanStatus.CURRENT);
    client.reportLoans(List.of(report.recordActivity(granted)), LoanOptions.defaults());
    return Drawdown.of(loan, borrower);
  }

  @Test
  void aDrawdownCountsLoansAndIsNoApplication() {
    Borrower borrower = Borrower.of(Subject.idNumber("11010519491231002X"));
    ApplicationAnswer answer = client.checkDrawdownAsync(lend("L-1", borrower), OPTIONS).join();
    assertTrue(answer.isComplete() && answer.fallback().isEmpty() && !answer.isRecorded());
    assertEquals(0, answer.counts().orElseThrow().lenders());
    assertEquals(1, answer.attributes().orElseThrow().runningLoans());
    assertTrue(client.explain(borrower).lastCheck().orElseThrow().isDrawdown());

    Drawdown unknown = Drawdown.of("L-9", borrower);
    var refused =
        assertThrows(RefusedException.class, () -> client.checkDrawdown(unknown, OPTIONS));
    assertEquals("NO_SUCH_ENTRY", refused.reason());
  }

  @Test
  void aDrawdownFallsBackDuringAnOutage() {
    Drawdown drawdown = lend("L-2", Borrower.of(Subject.idNumber("999999199001010120")));
    assertEquals(Measure.REVIEW, client.checkDrawdown(drawdown, OPTIONS).apply());
    ApplicationAnswer answer = client.checkDrawdown(drawdown.allowUnknownCounts(), OPTIONS);
    assertEquals(Measure.NONE, answer.apply());
    assertTrue(answer.areCountsUnknown() && answer.fallback().orElseThrow().isCounterFailure());
    assertFalse(answer.fallback().orElseThrow().getMessage().contains("application"));
  }

  @Test
  void anExplanationWithoutACounterHasTheLastCheckAndMarksPartialCounts() {
    ExplainResponse.Builder response = ExplainResponse.newBuilder().setCountsPartial(true);
    response.getLastCheckBuilder().setCountsPartial(true);
    Explanation explanation = new Explanation(response.build());
    assertTrue(explanation.areCountsPartial());
    assertTrue(explanation.lastCheck().orElseThrow().areCountsPartial());
  }
}
