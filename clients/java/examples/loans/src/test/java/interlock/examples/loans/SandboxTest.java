package interlock.examples.loans;

import static interlock.client.Consent.CONSENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import interlock.client.Application;
import interlock.client.Borrower;
import interlock.client.Database;
import interlock.client.Drawdown;
import interlock.client.Eventually;
import interlock.client.Flag;
import interlock.client.InterlockClient;
import interlock.client.LoanOptions;
import interlock.client.LoanReport;
import interlock.client.LoanResult;
import interlock.client.LoanStatus;
import interlock.client.Measure;
import interlock.client.Reason;
import interlock.client.Sandbox;
import interlock.client.Severity;
import interlock.client.Subject;
import interlock.v1.LoansGrpc;
import interlock.v1.LoansOuterClass;
import interlock.v1.LoansOuterClass.ReportLoansRequest;
import interlock.v1.LoansOuterClass.ReportLoansResponse;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Applications and the nightly job, at the sandbox and with a backend's token. */
class SandboxTest {
  private static Sandbox sandbox;
  private static InterlockClient node;

  private final Clock today = Clock.fixed(Instant.now(), LoanService.CLOCK.getZone());
  // The tests share a node, at which each one's list would lack the loans of the others.
  private final String list = UUID.randomUUID().toString();
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private DataSource database;
  private Applications applications;

  @BeforeAll
  static void start() throws Exception {
    sandbox = Sandbox.start();
    node =
        InterlockClient.builder()
            .target(sandbox.address())
            .token(sandbox.token())
            .deadline(Duration.ofSeconds(60))
            .build();
  }

  @AfterAll
  static void stop() throws Exception {
    if (node != null) {
      node.close();
    }
    if (sandbox != null) {
      sandbox.close();
    }
  }

  private void use(Database kind) throws Exception {
    database = kind.newSchema();
    Sql.createTables(database);
    applications = new Applications(node, database, today);
  }

  private Clock day(int offset) {
    return Clock.offset(today, Duration.ofDays(offset));
  }

  private int runNightly(int offset) throws Exception {
    printed.reset();
    return NightlyJob.run(node, database, day(offset), list, new PrintStream(printed));
  }

  private Map<LoanResult, Integer> reportAll(InterlockClient client, int batchSize)
      throws Exception {
    return NightlyJob.results(new LoanBook(client, database, today).reportAll(list, batchSize));
  }

  private static Subject document(int person) {
    return Subject.idNumber(IdNumbers.number(person));
  }

  private String open(int person, String device) throws Exception {
    new Accounts(node, database).open("K-" + person, IdNumbers.number(person), device);
    return "K-" + person;
  }

  private String apply(int person, String device) throws Exception {
    return applications.apply("A-" + person, open(person, device), 1000).toString();
  }

  /** Adds a two-year-old loan whose status last changed ten days ago. */
  private String lend(int person, LoanStatus status, int daysOverdue) throws Exception {
    String loan = "L-" + person;
    String customer = open(person, "dev-" + person);
    Sql.transaction(database, sql -> LoanBook.add(sql, loan, customer, day(-730).millis()));
    LoanBook book = new LoanBook(node, database, day(-10));
    book.setStatus(loan, status, daysOverdue, "");
    book.reportDue();
    return loan;
  }

  @ParameterizedTest
  @CsvSource({
    "1, dev-locked, REFUSED 0",
    "2, dev-review, REVIEW 1000",
    "4, dev-reduced, REVIEW 500",
    "8, dev-asks, REVIEW 1000",
    "9, dev-owes, REVIEW 1000",
    "10, dev-ring, REVIEW 1000",
    "11, dev-family, PAID 1000",
    "12, dev-outage, REVIEW 1000"
  })
  void decidesOnThePeopleOfTheSandbox(int person, String device, String expected) throws Exception {
    use(Database.POSTGRES);
    assertEquals(expected.replace("PAID", "APPROVED"), apply(person, device));
    assertEquals(expected, applications.payOut("A-" + person).toString());
    assertEquals(expected, applications.payOut("A-" + person).toString());
  }

  @Test
  void aLoanCountsAndItsDefaultLocksUntilItIsRepaid() throws Exception {
    use(Database.POSTGRES);
    LoanBook book = new LoanBook(node, database, today);
    assertEquals("APPROVED 1000", apply(13, "dev-defaults"));
    awaitDefaulter(book, Measure.NONE, 1);
    assertEquals("PAID 1000", applications.payOut("A-13").toString());
    awaitDefaulter(book, Measure.NONE, 2);
    book.setStatus("A-13", LoanStatus.OVERDUE, 95, "");
    awaitDefaulter(book, Measure.LOCK, 2);
    String letter = "SELECT subject FROM letter WHERE customer = ?";
    assertEquals(
        "arrears/A-13",
        Sql.transaction(database, sql -> sql.one(letter, row -> row.getString(1), "K-13")));
    book.setStatus("A-13", LoanStatus.SETTLED, 0, "");
    awaitDefaulter(book, Measure.NONE, 1);
  }

  @Test
  void aLoanWithoutConsentIsReportedAndNotCounted() throws Exception {
    use(Database.POSTGRES);
    String customer = open(210, "dev-210");
    Sql.transaction(database, sql -> LoanBook.add(sql, "L-210", customer, day(-730).millis()));
    Sql.transaction(database, sql -> sql.update("UPDATE loan SET has_consent = FALSE"));
    assertEquals(0, runNightly(0));
    assertFalse(node.getLoans(List.of("L-210")).get("L-210").isRunning());
  }

  private static void awaitDefaulter(LoanBook book, Measure measure, int loans) throws Exception {
    book.reportDue();
    Eventually.holds(
        measure + " with " + loans + " loans",
        () -> {
          var answer =
              node.checkApplication(Application.of("A-13", List.of(document(13))), CONSENT);
          return answer.apply() == measure && answer.counts().orElseThrow().loans() == loans;
        });
  }

  @ParameterizedTest
  @EnumSource
  void eachDrawdownIsOneLoanAndNoApplication(Database kind) throws Exception {
    use(kind);
    int person = 180 + kind.ordinal();
    String id = "D-" + person;
    lend(person, LoanStatus.CURRENT, 0);
    assertEquals("PAID 500", applications.draw(id, "K-" + person, 500).toString());
    assertEquals("PAID 500", applications.draw(id, "K-" + person, 500).toString());
    new LoanBook(node, database, today).reportDue();
    var answer = node.checkDrawdown(Drawdown.of(id, List.of(document(person))), CONSENT);
    assertEquals(0, answer.counts().orElseThrow().lenders());
    assertEquals(2, answer.counts().orElseThrow().loans());
  }

  @ParameterizedTest
  @CsvSource({"9", "12"})
  void stopsADrawdownAfterStackingOrDuringAnOutage(int person) throws Exception {
    use(Database.POSTGRES);
    lend(person, LoanStatus.CURRENT, 0);
    assertEquals("REVIEW 500", applications.draw("D-" + person, "K-" + person, 500).toString());
  }

  @Test
  void aDrawdownWithoutACountedLoanIsAnApplication() throws Exception {
    use(Database.POSTGRES);
    lend(190, LoanStatus.SETTLED, 0);
    String old = open(191, "dev-191");
    Sql.transaction(database, sql -> LoanBook.add(sql, "L-191", old, day(-1200).millis()));
    reportAll(node, 10);
    for (int person : List.of(190, 191)) {
      assertEquals("PAID 500", applications.draw("D-" + person, "K-" + person, 500).toString());
      Application same = Application.of("D-" + person, List.of(document(person)));
      assertTrue(node.checkApplication(same, CONSENT).isRepeated());
    }
  }

  @Test
  void stopsAPayoutIfARingHasUsedTheDeviceSince() throws Exception {
    use(Database.POSTGRES);
    assertEquals("APPROVED 1000", apply(110, "dev-110"));
    for (int person = 111; person < 118; person++) {
      List<Subject> applicant = List.of(document(person), Subject.device("dev-110"));
      node.checkApplication(Application.of("A-" + person, applicant), CONSENT);
    }
    assertEquals("REVIEW 1000", applications.payOut("A-110").toString());
  }

  @Test
  void verifiesAVictimOfIdentityTheft() throws Exception {
    use(Database.POSTGRES);
    node.raiseFlag(
        Flag.on(document(120), Reason.IDENTITY_THEFT_VICTIM, Severity.HIGH, 100, Measure.REVIEW)
            .noticeRef("N-120"));
    Eventually.holds(
        "the marker is in force",
        () -> node.lookupApplicant(List.of(document(120)), CONSENT).verifyIdentity());
    assertEquals("VERIFY_IDENTITY 1000", apply(120, "dev-120"));
  }

  @Test
  void recordsAnApplicationAfterAnOutage(@TempDir Path directory) throws Exception {
    use(Database.POSTGRES);
    var builder = InterlockClient.builder().target("unix:" + directory.resolve("absent"));
    try (InterlockClient absent = builder.deadline(Duration.ofMillis(50)).build()) {
      Applications cutOff = new Applications(absent, database, day(-1));
      assertEquals("REVIEW 1000", cutOff.apply("A-140", open(140, "dev-140"), 1000).toString());
    }
    applications.repeatCheck();
    Application same = Application.of("A-140", List.of(document(140)));
    assertTrue(node.checkApplication(same, CONSENT).isRepeated());
  }

  @ParameterizedTest
  @EnumSource
  void reportsTheWholeBook(Database kind) throws Exception {
    use(kind);
    int first = 200 + 10 * kind.ordinal();
    List<String> loans =
        List.of(
            lend(first, LoanStatus.SETTLED, 0),
            lend(first + 1, LoanStatus.CURRENT, 0),
            lend(first + 2, LoanStatus.OVERDUE, 25),
            lend(first + 3, LoanStatus.WRITTEN_OFF, 0));
    LoanBook book = new LoanBook(node, database, today);
    assertEquals(Map.of(LoanResult.APPLIED, 3), reportAll(node, 1));
    assertEquals(Map.of(LoanResult.UNCHANGED, 3), reportAll(node, 3));
    assertEquals(35, node.getLoans(loans).get(loans.get(2)).daysOverdue());
    assertEquals(midnight(), node.getLoans(loans).get(loans.get(3)).asOf());

    book.setStatus(loans.get(2), LoanStatus.SOLD, 0, "a collector");
    assertEquals(0, runNightly(0));
    assertEquals(LoanStatus.SOLD, node.getLoans(loans).get(loans.get(2)).status());
    assertEquals(Map.of(LoanResult.UNCHANGED, 2), reportAll(node, 3));
  }

  @Test
  void namesAndEndsALoanThatLeavesTheBookUnreported() throws Exception {
    use(Database.POSTGRES);
    String loan = lend(240, LoanStatus.OVERDUE, 25);
    lend(241, LoanStatus.CURRENT, 0);
    assertEquals(0, runNightly(-9));
    Sql.transaction(
        database, sql -> sql.update("UPDATE loan SET status = 'SETTLED' WHERE id = ?", loan));

    String absent = "L-240: overdue, absent since " + LocalDate.now(day(-8));
    assertEquals(0, runNightly(-8));
    assertEquals(
        List.of(
            "{APPLIED=1}", "1 absent, 0 ended", absent + ", deadline " + LocalDate.now(day(-1))),
        printed.toString().lines().toList());
    assertEquals(0, runNightly(0));
    assertEquals(
        List.of("{APPLIED=1}", "0 absent, 1 ended", absent + ", has ended"),
        printed.toString().lines().toList());
  }

  @Test
  void failsTheJobIfTheBookVanishesOrTheListIsNotFinished() throws Exception {
    use(Database.POSTGRES);
    String customer = open(242, "dev-242");
    Sql.transaction(
        database,
        sql -> {
          for (int number = 0; number < 100; number++) {
            LoanBook.add(sql, "V-" + number, customer, day(-30).millis());
          }
          return sql.update("UPDATE loan SET has_consent = FALSE");
        });
    assertEquals(0, runNightly(-1));
    Sql.transaction(database, sql -> sql.update("DELETE FROM loan"));
    assertEquals(1, runNightly(0));
    assertTrue(printed.toString().contains("100 absent, 0 ended"), printed.toString());
    assertEquals(1, runNightly(-2));
    assertTrue(printed.toString().contains("not finished"), printed.toString());
  }

  @Test
  void neverReportsTheMeasureOfTheAccount() throws Exception {
    use(Database.POSTGRES);
    List<String> loans =
        List.of(lend(243, LoanStatus.CURRENT, 0), lend(244, LoanStatus.OVERDUE, 25));
    Sql.transaction(database, sql -> sql.update("UPDATE account SET measure = 'CLOSE'"));
    assertEquals(0, runNightly(0));
    assertEquals(Measure.NONE, node.getLoans(loans).get("L-243").appliedMeasure());
    assertEquals(Measure.LOCK, node.getLoans(loans).get("L-244").appliedMeasure());
  }

  @Test
  void failsTheJobButContinuesAfterARefusedReport() throws Exception {
    use(Database.POSTGRES);
    List<String> loans =
        List.of(lend(160, LoanStatus.OVERDUE, 5), lend(161, LoanStatus.OVERDUE, 5));
    LoanReport conflicting =
        LoanReport.of("L-160", Borrower.customer("K-160"), midnight(), LoanStatus.CURRENT);
    node.reportLoans(List.of(conflicting), LoanOptions.defaults());
    assertEquals(1, runNightly(0));
    assertEquals(15, node.getLoans(loans).get("L-161").daysOverdue());
  }

  @Test
  void resendsANightlyReportOnceTheQuotaHasRoom() throws Exception {
    use(Database.POSTGRES);
    String loan = lend(170, LoanStatus.OVERDUE, 25);
    var address = new InetSocketAddress("127.0.0.1", 0);
    Server server = NettyServerBuilder.forAddress(address).addService(new FullQuota()).build();
    var builder = InterlockClient.builder().target("http://127.0.0.1:" + server.start().getPort());
    try (InterlockClient full = builder.deadline(Duration.ofSeconds(60)).build()) {
      assertEquals(Map.of(LoanResult.REFUSED, 1), reportAll(full, 1));
    } finally {
      server.shutdownNow();
    }
    new LoanBook(node, database, today).reportDue();
    assertEquals(25, node.getLoans(List.of(loan)).get(loan).daysOverdue());
    new LoanBook(node, database, day(1)).reportDue();
    assertEquals(35, node.getLoans(List.of(loan)).get(loan).daysOverdue());
  }

  /** A node whose quota has no room until tomorrow. */
  private final class FullQuota extends LoansGrpc.LoansImplBase {
    @Override
    public void reportLoans(ReportLoansRequest request, StreamObserver<ReportLoansResponse> reply) {
      ReportLoansResponse.Builder response = ReportLoansResponse.newBuilder();
      for (int i = 0; i < request.getLoansCount(); i++) {
        var outcome = response.addOutcomesBuilder();
        outcome.setResult(LoansOuterClass.LoanResult.LOAN_RESULT_REFUSED);
        outcome.getRoomAtBuilder().setSeconds(day(1).instant().getEpochSecond());
      }
      reply.onNext(response.build());
      reply.onCompleted();
    }
  }

  private Instant midnight() {
    return LocalDate.now(today).atStartOfDay(today.getZone()).toInstant();
  }
}
