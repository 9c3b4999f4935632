package interlock.client;

import static interlock.client.Consent.CONSENT;
import static interlock.client.Consent.lookUp;
import static interlock.client.Consent.severeFlag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The client at real nodes. */
class NodeTest {
  private static final int PORT = 22100;
  private static final int API = 22110;
  private static Consortium consortium;
  private static InterlockClient one;
  private static InterlockClient two;
  private static InterlockClient three;

  @BeforeAll
  static void start() throws Exception {
    consortium = Consortium.found(PORT);
    serveTls(consortium.home(1), API, "");
    consortium.startAll();
    one = client(1);
    two = client(2);
    three = client(3);
    for (InterlockClient client : List.of(one, two, three)) {
      // A node signs once it has asked its peers what it signed last.
      Eventually.holds("it signs", () -> client.raiseFlag(flag("start")) != null);
      Eventually.holds("it is ready", () -> !lookUp(client, Subject.device("start")).isDegraded());
    }
  }

  @AfterAll
  static void stop() throws Exception {
    if (consortium != null) {
      List.of(one, two, three).forEach(InterlockClient::close);
      consortium.close();
    }
  }

  private static InterlockClient client(int number) {
    return FakeNode.builder()
        .target(consortium.target(number))
        .deadline(Duration.ofSeconds(5))
        .build();
  }

  /** With a certificate for localhost. */
  static void serveTls(Path home, int port, String more) throws Exception {
    Consortium.openssl(
        home,
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
            + " -subj /CN=localhost -addext subjectAltName=DNS:localhost"
            + " -keyout api.key -out api.crt");
    String settings = "listen = \"127.0.0.1:%d\"\ncertificate = \"api.crt\"\nkey = \"api.key\"\n";
    Path config = home.resolve("node.toml");
    Files.writeString(config, settings.formatted(port) + more, StandardOpenOption.APPEND);
  }

  private static Flag flag(String device) {
    return severeFlag(Subject.device(device), Reason.FRAUD_SUSPECTED);
  }

  @Test
  void twoLendersLockAPersonEverywhere() throws Exception {
    assertEquals(Measure.NONE, lookUp(one, Subject.device("dev-1")).apply());
    Outcome.InEffect first =
        assertInstanceOf(Outcome.InEffect.class, two.raiseFlag(flag("dev-1")).outcome());
    assertEquals(Measure.LOCK, first.supports().orElseThrow());
    three.raiseFlag(flag("dev-1"));
    Subject phone = Subject.phone("13800138001");
    Eventually.holds(
        "it is locked", () -> lookUp(one, phone, Subject.device("dev-1")).apply() == Measure.LOCK);
    ApplicantAnswer answer = lookUp(one, phone, Subject.device("dev-1"));
    assertEquals(1, answer.decidedBy().orElseThrow());
    assertTrue(answer.isComplete());
    assertFalse(answer.fallback().isPresent());
    assertTrue(answer.freshness().orElseThrow().membersUnheard().isEmpty());

    // The borrower objects, and is right.
    WriteOptions by = WriteOptions.defaults().audit("li", "the borrower has shown her passport");
    one.openDispute(first.statement(), by);
    Eventually.holds(
        "the dispute has arrived",
        () -> {
          try {
            two.resolveDispute(first.statement(), DisputeOutcome.UPHELD, by);
            return true;
          } catch (RefusedException notYet) {
            assertEquals("NO_SUCH_DISPUTE", notYet.reason());
            return false;
          }
        });
    Eventually.holds(
        "she is not locked",
        () -> !lookUp(one, Subject.device("dev-1")).apply().atLeast(Measure.LOCK));
  }

  @Test
  void sayWhatBecameOfAWrite() {
    Written written = one.raiseFlag(flag("dev-2"));
    String statement = written.outcome().statement();
    WriteOptions options = WriteOptions.defaults().idempotencyKey("C-7/withdraw");
    one.withdraw(statement, WithdrawCause.REPAID, options);
    assertTrue(one.withdraw(statement, WithdrawCause.REPAID, options).isRepeated());
    // Withdrawn already: accepted, and nothing comes of it.
    NotInEffectException nothing =
        assertThrows(
            NotInEffectException.class,
            () -> one.withdraw(statement, WithdrawCause.REPAID, WriteOptions.defaults()));
    assertEquals("NO_EFFECT", nothing.reason());
    WriteOptions any = WriteOptions.defaults().accept(Outcome.class);
    assertInstanceOf(
        Outcome.NoEffect.class, one.withdraw(statement, WithdrawCause.REPAID, any).outcome());
    one.raiseCure(Subject.device("dev-2"), CureKind.REPAID, any);
  }

  @Test
  void theThirdLenderSeesThatOthersWereAsked() throws Exception {
    Subject card = Subject.idNumber("110101199003070038");
    Application application = Application.of("A-1", List.of(Subject.device("tablet"), card));
    LookupOptions options = CONSENT;
    ApplicationAnswer first = one.checkApplication(application, options);
    assertEquals(Measure.NONE, first.apply());
    ApplicationAnswer again = one.checkApplication(application, options);
    assertTrue(again.isRepeated());
    assertEquals(first.activity(), again.activity());
    two.checkApplicationAsync(application, options).join();
    Eventually.holds(
        "all three are counted",
        () -> three.checkApplication(application, options).counts().orElseThrow().lenders() == 3);
    ApplicationAnswer third = three.checkApplication(application, options);
    assertEquals("REVIEW, asked 3 lenders within 7 days, 0 running loans", third.toString());
    assertEquals(1, third.decidedBy().orElseThrow());

    WriteOptions by = WriteOptions.defaults().audit("li", "her card was stolen");
    DisputedActivities disputed = three.disputeActivity(card, by, ActivityKind.APPLIED);
    assertEquals(3, disputed.disputed());
    assertTrue(disputed.deadline().orElseThrow().isAfter(java.time.Instant.now()));
    assertEquals(0, three.disputeActivity(card, by).disputed());
  }

  @Test
  void loansAreRecordedAndEnded() {
    Subject borrower = Subject.idNumber("110101199003070054");
    List<Activity> loans =
        List.of(Activity.granted(borrower, "L-0"), Activity.granted(borrower, "L-1"));
    WriteOptions options = WriteOptions.defaults();
    assertEquals(2, one.recordActivity(loans, options).outcomes().size());
    assertInstanceOf(Outcome.NoEffect.class, one.recordActivity(loans, options).outcomes().get(1));
    WriteOptions onlyNew = options.accept(Outcome.InEffect.class);
    NotInEffectException again =
        assertThrows(NotInEffectException.class, () -> one.recordActivity(loans, onlyNew));
    assertEquals("NO_EFFECT", again.reason());
    List<Activity> repaid = List.of(loans.get(0), Activity.granted(borrower, "L-9"));
    ClosedActivities closed = one.closeActivity(repaid, WithdrawCause.REPAID, options);
    assertEquals("1 ended, unknown: [1]", closed.toString());
    Application application = Application.of("A-1", List.of(borrower));
    ApplicationAnswer answer = one.checkApplication(application, CONSENT);
    assertEquals(1, answer.counts().orElseThrow().loans());
  }

  @Test
  void aCureIsAboutItsCase() {
    Subject device = Subject.device("dev-5");
    Flag late = severeFlag(device, Reason.OVERDUE);
    one.raiseFlag(late.caseRef("C-1"));
    WriteOptions any = WriteOptions.defaults().accept(Outcome.class);
    Outcome other = one.raiseCure(device, CureKind.REPAID, "C-2", any).outcome();
    if (other instanceof Outcome.InEffect) {
      assertEquals(Measure.REDUCE_LIMIT, ((Outcome.InEffect) other).after().orElseThrow());
    }
    Outcome cured = one.raiseCure(device, CureKind.REPAID, "C-1", any).outcome();
    assertEquals(
        Measure.NONE, assertInstanceOf(Outcome.InEffect.class, cured).after().orElseThrow());
  }

  @Test
  void aCureOfSeveralCasesMustSaySo() {
    Subject device = Subject.device("dev-10");
    Flag late = severeFlag(device, Reason.OVERDUE);
    WriteOptions options = WriteOptions.defaults();
    one.raiseFlags(List.of(late.caseRef("C-1"), late.caseRef("C-2")), options);
    assertThrows(RefusedException.class, () -> one.raiseCure(device, CureKind.REPAID, options));
    Outcome cured = one.raiseCure(device, CureKind.REPAID, options.allCases()).outcome();
    assertEquals(Measure.NONE, ((Outcome.InEffect) cured).after().orElseThrow());
  }

  @Test
  void anAppliedMeasureOfNoneIsSentAndARefusedFlagThrows() {
    Subject device = Subject.device("dev-11");
    Flag unapplied =
        Flag.on(device, Reason.OVERDUE, Severity.CRITICAL, 100, Measure.NONE).noticeRef("N-1");
    Outcome outcome = one.raiseFlag(unapplied).outcome();
    assertEquals(Measure.NONE, ((Outcome.InEffect) outcome).supports().orElseThrow());

    one.raiseFlag(severeFlag(device, Reason.OVERDUE));
    var refused = assertThrows(NotInEffectException.class, () -> one.raiseFlag(unapplied));
    assertEquals("REFUSED", refused.reason());
  }

  @Test
  void aNewLoanIsSharedOrPrivate() {
    Borrower borrower = Borrower.of(Subject.idNumber("11010519491231002X"));
    LoanReport loan = LoanReport.of("L-private", borrower, Instant.now(), LoanStatus.CURRENT);
    assertThrows(LoansNotAppliedException.class, () -> report(loan));
    report(loan.keepPrivate());
    assertFalse(one.getLoans(List.of("L-private")).get("L-private").isRunning());
  }

  @Test
  void aLoanFallsBehindAndIsSettled() {
    String number = "110101199003070011"; // also a valid ID number
    Borrower borrower =
        Borrower.of(Subject.device("dev-6"), Subject.idNumber("110101199003070097"));
    Instant asOf = Instant.now().minus(Duration.ofDays(3));
    LoanReport late =
        LoanReport.of(number, borrower, asOf, LoanStatus.OVERDUE)
            .daysOverdue(95)
            .appliedMeasure(Measure.LOCK)
            .noticeRef("N-1")
            .recordActivity(asOf.minus(Duration.ofDays(200)));
    LoanOutcome preview = one.previewLoans(List.of(late), LoanOptions.defaults()).get(0);
    assertEquals(Measure.REDUCE_LIMIT, preview.after().orElseThrow());
    assertTrue(one.getLoans(List.of(number)).isEmpty());
    DerivedStatement flag =
        report(late).statements().stream()
            .filter(it -> it.kind() == DerivedStatement.Kind.FLAG)
            .findFirst()
            .orElseThrow();
    assertEquals(Severity.CRITICAL, flag.severity().orElseThrow());
    Loan stored = one.getLoans(List.of(number)).get(number);
    assertEquals(LoanStatus.OVERDUE, stored.status());
    assertEquals(flag.statement(), stored.flag());
    assertTrue(stored.isRunning());
    assertEquals(LoanResult.UNCHANGED, report(late).result());
    assertThrows(LoansNotAppliedException.class, () -> report(late.daysOverdue(96)));
    report(late.daysOverdue(96).correction());
    LoanReport settled = LoanReport.of(number, borrower, asOf.plusSeconds(60), LoanStatus.SETTLED);
    assertEquals(Measure.NONE, report(settled).after().orElseThrow());
    assertEquals(LoanResult.SUPERSEDED, report(late).result());
  }

  @Test
  void aBackfillAndASaleAreKeptWithTheirAmounts() {
    Borrower borrower = Borrower.of(Subject.idNumber("999999199001010016"));
    Instant asOf = Instant.now().minus(Duration.ofDays(3));
    LoanReport past =
        LoanReport.of("L-past", borrower, asOf.minus(Duration.ofDays(60)), LoanStatus.OVERDUE)
            .daysOverdue(95)
            .appliedMeasure(Measure.LOCK)
            .noticeRef("N-1")
            .application("A-past")
            .balance(new BigDecimal("1E+4"))
            .overdueAmount(new BigDecimal("250.5"));
    assertEquals("A-past", past.message().getApplication());
    LoanOutcome outcome = one.reportLoans(List.of(past), LoanOptions.defaults().backfill()).get(0);
    assertTrue(outcome.statements().get(0).isHistory());
    assertEquals(Measure.NONE, outcome.after().orElseThrow());
    report(LoanReport.of("L-past", borrower, asOf, LoanStatus.SOLD).buyer("lender-2"));
    List<LoanState> history = one.getLoans(List.of("L-past")).get("L-past").history();
    assertEquals(new BigDecimal("10000.00"), history.get(0).balance().orElseThrow());
    assertEquals(new BigDecimal("250.50"), history.get(0).overdueAmount().orElseThrow());
    assertEquals("lender-2", history.get(1).buyer().orElseThrow());
  }

  private static LoanOutcome report(LoanReport report) {
    return one.reportLoans(List.of(report), LoanOptions.defaults()).get(0);
  }

  @Test
  void aMistypedPhoneDoesNotHideAVictim() throws Exception {
    Subject victim = Subject.idNumber("110101199003070118");
    assertFalse(lookUp(one, victim).verifyIdentity());
    one.raiseFlag(
        Flag.on(victim, Reason.IDENTITY_THEFT_VICTIM, Severity.HIGH, 100, Measure.REVIEW)
            .noticeRef("N-1"));
    Eventually.holds("the marker is in force", () -> lookUp(one, victim).apply() == Measure.REVIEW);
    Application application = Application.of("A-1", List.of(Subject.phone("139"), victim));
    LookupOptions options = CONSENT;
    ApplicationAnswer answer = one.checkApplication(application, options);
    assertEquals(Measure.REVIEW, answer.apply());
    assertTrue(answer.verifyIdentity());
    assertFalse(answer.isComplete());
    assertEquals(List.of(answer.identifiers().get(0).problem()), answer.warnings());
    assertThrows(RefusedException.class, () -> one.checkApplication(application.strict(), options));
  }

  @Test
  void aForeignNumberIsOnePersonInEverySpelling() throws Exception {
    Subject victim = Subject.idNumber("KEN 9900002");
    one.raiseFlag(
        Flag.on(victim, Reason.IDENTITY_THEFT_VICTIM, Severity.HIGH, 100, Measure.REVIEW)
            .noticeRef("N-1"));
    Subject padded = Subject.idNumber("ke 09900002");
    Eventually.holds("the marker is in force", () -> lookUp(one, padded).verifyIdentity());
    assertFalse(lookUp(one, Subject.idNumber("UGA 9900002")).verifyIdentity());
    Application cut = Application.of("A-KE", List.of(Subject.idNumber("KEN 990"))).strict();
    assertThrows(RefusedException.class, () -> one.checkApplication(cut, CONSENT));
  }

  @Test
  void attributesCountArrearsAndApplications() {
    Subject person = Subject.idNumber("110101199003070150");
    one.raiseFlag(
        Flag.on(person, Reason.OVERDUE, Severity.HIGH, 100, Measure.REVIEW).noticeRef("N-1"));
    assertFalse(lookUp(one, person).attributes().isPresent());
    LookupOptions options = CONSENT.attributes();
    Attributes found =
        one.checkApplication(Application.of("A-1", List.of(person)), options).attributes().get();
    assertEquals(Severity.HIGH, found.overdue(12).worstSeverity().get());
    assertTrue(found.overdue(12).isPartial());
    assertEquals(1, found.applied(7).lenders());
    assertEquals(0, found.granted(30).lenders());
    assertThrows(IllegalArgumentException.class, () -> found.overdue(5));
    ApplicantAnswer ofFlags = one.lookupApplicant(List.of(person), options.allowUnknownActivity());
    assertEquals(1, ofFlags.attributes().get().overdueLenders());
  }

  @Test
  void aReferenceAndIdentifiersNameTheSamePerson() {
    Subject device = Subject.device("dev-8");
    List<Subject> identifiers = List.of(device, Subject.idNumber("110101199003070134"));
    one.addCustomers(List.of(Customer.of("C-8", identifiers)));
    Borrower person = Borrower.of(identifiers);
    Borrower customer = Borrower.customer("C-8");
    WriteOptions options = WriteOptions.defaults();
    one.recordActivity(List.of(Activity.granted(person, "L-1")), options);
    List<Activity> repaid = List.of(Activity.granted(customer, "L-1"));
    assertEquals(1, one.closeActivity(repaid, WithdrawCause.REPAID, options).closed());
    one.checkApplication(Application.of("A-1", customer), CONSENT);
    assertEquals(1, one.disputeActivity(person, options.ground(DisputeGround.NOT_MINE)).disputed());

    Flag late = severeFlag(device, Reason.OVERDUE);
    String flag = one.raiseFlag(late.caseRef("L-1")).outcome().statement();
    one.openDispute(flag, options.ground(DisputeGround.REPAID));
    Outcome.InEffect missed =
        (Outcome.InEffect) one.raiseCure(person, CureKind.REPAID, "l-1", options).outcome();
    assertTrue(missed.nothingMatched());
    assertEquals(List.of("L-1"), missed.openCases());
    one.raiseCure(customer, CureKind.REPAID, "L-1", options);
    assertEquals(Measure.NONE, one.lookupApplicant(customer, CONSENT).apply());
  }

  @Test
  void refusalsNameTheFieldAndAreNoFallback() {
    LookupOptions options = CONSENT.onUnavailable(Measure.REVIEW);
    List<Subject> person = List.of(Subject.device("dev-3"), Subject.idNumber("12"));
    RefusedException wrong =
        assertThrows(RefusedException.class, () -> one.lookupApplicant(person, options));
    assertEquals("BAD_REQUEST", wrong.reason());
    assertTrue(wrong.fields().get(0).name().contains("identifiers[1]"), wrong.toString());
    ApplicantAnswer partial = one.lookupApplicant(person, options.partial());
    assertFalse(partial.isComplete());
    List<SubjectAnswer> each = one.lookupSubjects(person, options.partial());
    assertEquals(Measure.NONE, each.get(0).apply());
    assertTrue(each.get(1).isMalformed());
    assertThrows(RefusedException.class, () -> each.get(1).apply());
  }

  @Test
  void answersManyThreadsOverOneStream() {
    List<CompletableFuture<ApplicantAnswer>> answers =
        IntStream.range(0, 2_000)
            .mapToObj(i -> List.of(Subject.device("many-" + i)))
            .map(person -> one.lookupApplicantAsync(person, CONSENT))
            .collect(Collectors.toList());
    answers.forEach(answer -> assertEquals(Measure.NONE, answer.join().apply()));
    List<Subject> subjects =
        IntStream.range(0, 2_500)
            .mapToObj(i -> Subject.device("many-" + i))
            .collect(Collectors.toList());
    assertEquals(2_500, one.lookupSubjects(subjects, CONSENT).size());
  }

  @Test
  void callsOverTlsWithAToken() throws Exception {
    String output =
        consortium.run(1, "token", "create", "--name", "loans", "--backend", "--role", "lookup");
    String token = output.lines().filter(line -> line.startsWith("ilk_")).findFirst().orElseThrow();
    ClientBuilder builder =
        FakeNode.builder()
            .target("https://localhost:" + API)
            .deadline(Duration.ofSeconds(5))
            .trustedCertificates(consortium.home(1).resolve("api.crt"));
    try (InterlockClient client = builder.token(token).build()) {
      assertEquals(Measure.NONE, lookUp(client, Subject.device("dev-4")).apply());
      RefusedException refused =
          assertThrows(RefusedException.class, () -> client.raiseFlag(flag("dev-4")));
      assertEquals("MISSING_ROLE", refused.reason());
    }
    try (InterlockClient client = builder.token("ilk_wrong").onUnavailable(Measure.NONE).build()) {
      RefusedException refused =
          assertThrows(RefusedException.class, () -> lookUp(client, Subject.device("dev-4")));
      assertEquals("BAD_TOKEN", refused.reason());
    }
  }

  @Test
  void explainsAndFindsFlagsAndDisputes() {
    Borrower borrower = Borrower.of(Subject.device("dev-9"));
    List<Flag> flags =
        IntStream.range(0, 101).mapToObj(i -> flag("paged-" + i).caseRef("C-9")).toList();
    one.raiseFlags(flags, WriteOptions.defaults());
    String id = one.raiseFlag(flag("dev-9").caseRef("C-9")).outcome().statement();
    assertEquals(102, one.findFlags(FlagQuery.ofCase("C-9")).size());
    assertEquals(id, one.findFlags(FlagQuery.of(borrower).liveOnly()).get(0).statement());
    assertEquals("C-9", one.getFlags(List.of(id)).get(0).caseRef());
    assertEquals("COUNTS", one.explain(borrower).flags().get(0).standing());
    Instant later = Instant.now().plusSeconds(60);
    Notice notice = one.getNotice(borrower, "en", later);
    assertEquals(one.explain(borrower, later).decision().apply(), notice.measure());
    assertTrue(notice.text().contains("fraud"), notice.text());
    one.openDispute(id, WriteOptions.defaults());
    Dispute dispute =
        one.listOwnDisputes().stream().filter(it -> it.flag().equals(id)).findAny().orElseThrow();
    assertEquals(Reason.FRAUD_SUSPECTED, dispute.reason().orElseThrow());
  }

  @Test
  void knowsCustomersInBatches() {
    List<Customer> customers =
        IntStream.range(0, 2_500)
            .mapToObj(i -> Customer.of("K-" + i, List.of(Subject.device("customer-" + i))))
            .collect(Collectors.toList());
    customers.add(Customer.of("K-bad", List.of(Subject.idNumber("12"))));
    AddedCustomers added = two.addCustomers(customers);
    assertEquals(2_500, added.added());
    assertEquals(List.of(2_500), List.copyOf(added.refused().keySet()));
    assertEquals(2_500, two.addCustomers(customers).unchanged());
    assertEquals(1, two.removeCustomers(List.of("K-1", "K-unknown")));
    int count = 0;
    for (KnownCustomer customer : two.listCustomers()) {
      assertEquals(1, customer.tags().size());
      count++;
    }
    assertEquals(2_499, count);
  }
}
