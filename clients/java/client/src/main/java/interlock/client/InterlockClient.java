package interlock.client;

import interlock.v1.ReviewOuterClass.ListDisputesRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Calls the platform's own node. One client serves all threads of a program; it connects with the
 * first call, and again by itself.
 *
 * <p>Methods throw an {@link InterlockException} where the node refuses, and an {@link
 * UnavailableException} where there is no answer. The futures of the {@code Async} methods fail
 * with the same.
 */
public final class InterlockClient implements AutoCloseable {
  private final Node node;
  private final Lookups lookups;
  private final Statements statements;
  private final Activities activities;
  private final Customers customers;
  private final Loans loans;
  private final CompleteLists lists;
  private final Exports exports;
  private final Queries queries;

  InterlockClient(Node node, Duration deadline, Duration writeDeadline, Measure onUnavailable) {
    this.node = node;
    this.lookups = new Lookups(node, deadline, onUnavailable);
    Writes writes = new Writes(node, writeDeadline);
    this.statements = new Statements(writes);
    this.activities = new Activities(node, lookups, writes);
    this.customers = new Customers(node, writeDeadline);
    this.loans = new Loans(writes);
    this.lists = new CompleteLists(writes);
    this.exports = new Exports(node, writeDeadline);
    this.queries = new Queries(writes);
  }

  /** A client to configure. Without a target it is the node that INTERLOCK_NODE names. */
  public static ClientBuilder builder() {
    return new ClientBuilder(System.getenv());
  }

  /**
   * A look-up without purpose and consent, which only a node with {@code lookups.require = []}
   * answers.
   */
  public ApplicantAnswer lookupApplicant(Subject... identifiers) {
    return lookupApplicant(Arrays.asList(identifiers), LookupOptions.defaults());
  }

  /** Which measure to enforce for one person: the gravest of all his identifiers. */
  public ApplicantAnswer lookupApplicant(Collection<Subject> identifiers, LookupOptions options) {
    return Futures.join(lookups.person(Borrower.of(identifiers), options));
  }

  /** As {@link #lookupApplicant(Collection, LookupOptions)}. */
  public CompletableFuture<ApplicantAnswer> lookupApplicantAsync(
      Collection<Subject> identifiers, LookupOptions options) {
    return Futures.detach(lookups.person(Borrower.of(identifiers), options), node.executor());
  }

  /** Which measure to enforce for a borrower, such as a registered customer. */
  public ApplicantAnswer lookupApplicant(Borrower borrower, LookupOptions options) {
    return Futures.join(lookups.person(borrower, options));
  }

  /** As {@link #lookupApplicant(Borrower, LookupOptions)}. */
  public CompletableFuture<ApplicantAnswer> lookupApplicantAsync(
      Borrower borrower, LookupOptions options) {
    return Futures.detach(lookups.person(borrower, options), node.executor());
  }

  /** Which measure to enforce for each of many subjects, in their order. They may be any number. */
  public List<SubjectAnswer> lookupSubjects(Collection<Subject> subjects, LookupOptions options) {
    return Futures.join(lookups.many(subjects, options));
  }

  /** As {@link #lookupSubjects}. */
  public CompletableFuture<List<SubjectAnswer>> lookupSubjectsAsync(
      Collection<Subject> subjects, LookupOptions options) {
    return Futures.detach(lookups.many(subjects, options), node.executor());
  }

  /**
   * Records an application, and says at once which measure to enforce with it counted. If the check
   * fails, the answer is the more severe of a look-up and {@link LookupOptions#onUnavailable}, or
   * REVIEW if that is not set. It then has a {@link ApplicationAnswer#fallback}: repeat it later.
   */
  public ApplicationAnswer checkApplication(Application application, LookupOptions options) {
    return Futures.join(activities.check(application, options));
  }

  /** As {@link #checkApplication}. */
  public CompletableFuture<ApplicationAnswer> checkApplicationAsync(
      Application application, LookupOptions options) {
    return Futures.detach(activities.check(application, options), node.executor());
  }

  /**
   * Says which measure to enforce before you pay out more to a customer. It counts as no
   * application, and falls back as {@link #checkApplication} does.
   *
   * @throws RefusedException with the reason NO_SUCH_ENTRY if the borrower has no such running,
   *     shared loan: check an application instead
   */
  public ApplicationAnswer checkDrawdown(Drawdown drawdown, LookupOptions options) {
    return Futures.join(activities.check(drawdown, options));
  }

  /** As {@link #checkDrawdown}. */
  public CompletableFuture<ApplicationAnswer> checkDrawdownAsync(
      Drawdown drawdown, LookupOptions options) {
    return Futures.detach(activities.check(drawdown, options), node.executor());
  }

  /**
   * Reports any number of loans, and returns their outcomes in order. The node derives flags, cures
   * and activity. The latest state wins, so after an {@link UnavailableException} send the same
   * reports again.
   *
   * @throws LoansNotAppliedException after sending all reports, if an outcome is neither {@link
   *     LoanOutcome#isOk} nor allowed by the options
   */
  public List<LoanOutcome> reportLoans(Collection<LoanReport> reports, LoanOptions options) {
    return Futures.join(loans.report(reports, options));
  }

  /** As {@link #reportLoans}. */
  public CompletableFuture<List<LoanOutcome>> reportLoansAsync(
      Collection<LoanReport> reports, LoanOptions options) {
    return Futures.detach(loans.report(reports, options), node.executor());
  }

  /**
   * Reports every outstanding loan of one kind. A loan that an earlier list of this name had and
   * this one lacks is absent, and ends if a list still lacks it seven days later.
   *
   * <p>The reports are read batch by batch, on the calling thread. If that throws, or a call fails,
   * the list stays unfinished and no loan is absent. The last call may take the deadline or a
   * minute, whichever is longer, and ten seconds more for each million loans.
   *
   * @param asOf the date of the book; not in the future
   * @throws ListNotFinishedException if the node has not accepted the list as complete
   * @throws LoansNotAppliedException otherwise as for {@link #reportLoans}, with the list's outcome
   */
  public ListOutcome reportCompleteList(
      String name, Instant asOf, Iterable<LoanReport> reports, LoanOptions options) {
    return lists.report(name, asOf, reports, List.of(), options);
  }

  /**
   * As {@link #reportCompleteList(String, Instant, Iterable, LoanOptions)}.
   *
   * @param unreported the numbers of outstanding loans for which you have no report, and which are
   *     thus not absent. They are read after the reports
   */
  public ListOutcome reportCompleteList(
      String name,
      Instant asOf,
      Iterable<LoanReport> reports,
      Iterable<String> unreported,
      LoanOptions options) {
    return lists.report(name, asOf, reports, unreported, options);
  }

  /**
   * This member's loans whose borrowers have a measure and another lender's flag, with their
   * totals. The token needs the roles {@code lookup} and {@code flag}.
   *
   * @throws UnavailableException if the export breaks off
   */
  public ExposureReport exportExposure(ExposureQuery query) {
    return exports.exposure(query);
  }

  /**
   * Returns the outcomes that {@link #reportLoans} would, without writing or throwing for them.
   * Each batch of 1,000 is previewed on its own, so it does not see the quota that earlier batches
   * would use.
   */
  public List<LoanOutcome> previewLoans(Collection<LoanReport> reports, LoanOptions options) {
    return Futures.join(loans.preview(reports, options));
  }

  /** As {@link #previewLoans}. */
  public CompletableFuture<List<LoanOutcome>> previewLoansAsync(
      Collection<LoanReport> reports, LoanOptions options) {
    return Futures.detach(loans.preview(reports, options), node.executor());
  }

  /** The stored loans by loan number, omitting those that were never reported or have expired. */
  public Map<String, Loan> getLoans(Collection<String> numbers) {
    return Futures.join(loans.get(numbers));
  }

  /** As {@link #getLoans}. */
  public CompletableFuture<Map<String, Loan>> getLoansAsync(Collection<String> numbers) {
    return Futures.detach(loans.get(numbers), node.executor());
  }

  /**
   * Records 1 to 1,000 applications and loans: all, or with {@link WriteOptions#partial} those that
   * are well-formed. One that was recorded before has the outcome {@link Outcome.NoEffect}, which
   * is accepted by default. A node that only simulates records nothing and gives no outcomes.
   */
  public Written recordActivity(Collection<Activity> records, WriteOptions options) {
    return Futures.join(activities.record(records, options));
  }

  /** As {@link #recordActivity}. */
  public CompletableFuture<Written> recordActivityAsync(
      Collection<Activity> records, WriteOptions options) {
    return Futures.detach(activities.record(records, options), node.executor());
  }

  /**
   * Ends 1 to 1,000 applications and loans of this member, by their numbers: {@link
   * WithdrawCause#REPAID}, or {@link WithdrawCause#ERROR} for what was recorded by mistake.
   */
  public ClosedActivities closeActivity(
      Collection<Activity> records, WithdrawCause cause, WriteOptions options) {
    return Futures.join(activities.close(records, cause, options));
  }

  /** As {@link #closeActivity}. */
  public CompletableFuture<ClosedActivities> closeActivityAsync(
      Collection<Activity> records, WithdrawCause cause, WriteOptions options) {
    return Futures.detach(activities.close(records, cause, options), node.executor());
  }

  /**
   * Objects, on a borrower's behalf, to all applications and loans that are counted and were not
   * his.
   *
   * @param kinds only to these; none: to both
   */
  public DisputedActivities disputeActivity(
      Subject subject, WriteOptions options, ActivityKind... kinds) {
    return Futures.join(activities.dispute(Borrower.of(subject), options, kinds));
  }

  /** As {@link #disputeActivity}. */
  public CompletableFuture<DisputedActivities> disputeActivityAsync(
      Subject subject, WriteOptions options, ActivityKind... kinds) {
    return Futures.detach(
        activities.dispute(Borrower.of(subject), options, kinds), node.executor());
  }

  /** Disputes the applications and loans under all of a borrower's identifiers. */
  public DisputedActivities disputeActivity(
      Borrower borrower, WriteOptions options, ActivityKind... kinds) {
    return Futures.join(activities.dispute(borrower, options, kinds));
  }

  /** As {@link #disputeActivity(Borrower, WriteOptions, ActivityKind...)}. */
  public CompletableFuture<DisputedActivities> disputeActivityAsync(
      Borrower borrower, WriteOptions options, ActivityKind... kinds) {
    return Futures.detach(activities.dispute(borrower, options, kinds), node.executor());
  }

  /**
   * Disputes the latest 128 uses, by anyone, of each phone, card and device. It needs a counter.
   * Pass the borrower's document and the identifiers to dispute. The result counts identifiers, not
   * their uses.
   */
  public DisputedActivities disputeIdentifiers(Borrower borrower, WriteOptions options) {
    return Futures.join(activities.disputeIdentifiers(borrower, options));
  }

  /** As {@link #disputeIdentifiers}. */
  public CompletableFuture<DisputedActivities> disputeIdentifiersAsync(
      Borrower borrower, WriteOptions options) {
    return Futures.detach(activities.disputeIdentifiers(borrower, options), node.executor());
  }

  /** Raises a flag. Throws a {@link NotInEffectException} if it does not count. */
  public Written raiseFlag(Flag flag) {
    return raiseFlags(Collections.singletonList(flag), WriteOptions.defaults());
  }

  /**
   * Raises 1 to 1,000 flags: all, or with {@link WriteOptions#partial} those that are well-formed.
   */
  public Written raiseFlags(Collection<Flag> flags, WriteOptions options) {
    return Futures.join(statements.flags(flags, options));
  }

  /** As {@link #raiseFlags(Collection, WriteOptions)}. */
  public CompletableFuture<Written> raiseFlagsAsync(Collection<Flag> flags, WriteOptions options) {
    return Futures.detach(statements.flags(flags, options), node.executor());
  }

  /** Withdraws a flag or a cure of this member, by its id. */
  public Written withdraw(String statement, WithdrawCause cause, WriteOptions options) {
    return Futures.join(statements.withdrawal(statement, cause, options));
  }

  /** As {@link #withdraw}. */
  public CompletableFuture<Written> withdrawAsync(
      String statement, WithdrawCause cause, WriteOptions options) {
    return Futures.detach(statements.withdrawal(statement, cause, options), node.executor());
  }

  /**
   * Says that something got better. While several cases of this member are open, that is refused
   * without {@link WriteOptions#allCases}.
   */
  public Written raiseCure(Subject subject, CureKind kind, WriteOptions options) {
    return raiseCure(subject, kind, "", options);
  }

  /**
   * Says that something got better.
   *
   * @param caseRef the number of the case that it is about, as in this member's flags. The charter
   *     needs {@code rules = 2} for it
   */
  public Written raiseCure(Subject subject, CureKind kind, String caseRef, WriteOptions options) {
    return Futures.join(statements.improvement(Borrower.of(subject), kind, caseRef, options));
  }

  /** As {@link #raiseCure(Subject, CureKind, WriteOptions)}. */
  public CompletableFuture<Written> raiseCureAsync(
      Subject subject, CureKind kind, WriteOptions options) {
    return raiseCureAsync(subject, kind, "", options);
  }

  /** As {@link #raiseCure(Subject, CureKind, String, WriteOptions)}. */
  public CompletableFuture<Written> raiseCureAsync(
      Subject subject, CureKind kind, String caseRef, WriteOptions options) {
    return Futures.detach(
        statements.improvement(Borrower.of(subject), kind, caseRef, options), node.executor());
  }

  /** Raises a cure under all of a borrower's identifiers. The case may be empty. */
  public Written raiseCure(Borrower borrower, CureKind kind, String caseRef, WriteOptions options) {
    return Futures.join(statements.improvement(borrower, kind, caseRef, options));
  }

  /** As {@link #raiseCure(Borrower, CureKind, String, WriteOptions)}. */
  public CompletableFuture<Written> raiseCureAsync(
      Borrower borrower, CureKind kind, String caseRef, WriteOptions options) {
    return Futures.detach(
        statements.improvement(borrower, kind, caseRef, options), node.executor());
  }

  /** Disputes a flag on a borrower's behalf. */
  public Written openDispute(String flag, WriteOptions options) {
    return Futures.join(statements.objection(flag, options));
  }

  /** As {@link #openDispute}. */
  public CompletableFuture<Written> openDisputeAsync(String flag, WriteOptions options) {
    return Futures.detach(statements.objection(flag, options), node.executor());
  }

  /** Answers a dispute of a flag of this member. */
  public Written resolveDispute(String flag, DisputeOutcome outcome, WriteOptions options) {
    return Futures.join(statements.resolution(flag, outcome, options));
  }

  /** As {@link #resolveDispute}. */
  public CompletableFuture<Written> resolveDisputeAsync(
      String flag, DisputeOutcome outcome, WriteOptions options) {
    return Futures.detach(statements.resolution(flag, outcome, options), node.executor());
  }

  /** Explains the current decision on a borrower. */
  public Explanation explain(Borrower borrower) {
    return explain(borrower, "", "");
  }

  /** Explains the current decision, with a purpose and a consent reference for the look-up log. */
  public Explanation explain(Borrower borrower, String purpose, String consent) {
    return queries.explain(borrower, Optional.empty(), purpose, consent);
  }

  /** Explains the decision at another time. */
  public Explanation explain(Borrower borrower, Instant at) {
    return explain(borrower, at, "", "");
  }

  /** Explains the decision at another time, with a purpose and a consent reference. */
  public Explanation explain(Borrower borrower, Instant at, String purpose, String consent) {
    return queries.explain(borrower, Optional.of(at), purpose, consent);
  }

  /** The notice for a borrower, in {@code zh} or {@code en}. */
  public Notice getNotice(Borrower borrower, String language) {
    return queries.notice(borrower, language, Optional.empty());
  }

  /** The notice about the decision at another time. */
  public Notice getNotice(Borrower borrower, String language, Instant at) {
    return queries.notice(borrower, language, Optional.of(at));
  }

  /** Searches this member's flags, and returns the latest first. */
  public List<KnownFlag> findFlags(FlagQuery query) {
    return queries.flags(query.request.toBuilder());
  }

  /** This member's flags by id, in order. Other ids are omitted. */
  public List<KnownFlag> getFlags(Collection<String> ids) {
    return queries.flags(ids);
  }

  /** All open disputes, starting with those that this member must answer. */
  public List<Dispute> listDisputes() {
    return queries.disputes(ListDisputesRequest.newBuilder());
  }

  /** The open disputes that this member must answer, earliest deadline first. */
  public List<Dispute> listOwnDisputes() {
    return queries.disputes(ListDisputesRequest.newBuilder().setOwnOnly(true));
  }

  /**
   * Tells the node who this platform's customers are, so that a {@link Follower} hears of them. Any
   * number; repeat the call if it fails. A malformed customer costs only himself: read {@link
   * AddedCustomers#refused}.
   */
  public AddedCustomers addCustomers(Collection<Customer> customers) {
    return this.customers.add(customers);
  }

  /**
   * As {@link #addCustomers}, but states that omitted identifiers were never these customers',
   * which releases them from overrides and exemptions. Also needs the role {@code review}.
   */
  public AddedCustomers correctCustomers(Collection<Customer> customers) {
    return this.customers.correct(customers);
  }

  /** Removes customers by their references, and returns how many were known. */
  public int removeCustomers(Collection<String> references) {
    return customers.remove(references);
  }

  /** All customers that the node knows, by reference, read in pages. */
  public Iterable<KnownCustomer> listCustomers() {
    return customers.list();
  }

  /** Those of these customers that the node knows. */
  public List<KnownCustomer> listCustomers(Collection<String> references) {
    return customers.list(references);
  }

  Node node() {
    return node;
  }

  Customers customers() {
    return customers;
  }

  /** Ends all calls and followers of this client. */
  @Override
  public void close() {
    node.close();
  }
}
