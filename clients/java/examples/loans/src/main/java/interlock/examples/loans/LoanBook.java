package interlock.examples.loans;

import interlock.client.Borrower;
import interlock.client.InterlockClient;
import interlock.client.ListNotFinishedException;
import interlock.client.ListOutcome;
import interlock.client.LoanOptions;
import interlock.client.LoanOutcome;
import interlock.client.LoanReport;
import interlock.client.LoanResult;
import interlock.client.LoanStatus;
import interlock.client.Measure;
import interlock.client.OverQuota;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loan book. A loan's state is stored before it is reported, so a repeated report is always
 * identical. Days are counted in the clock's time zone.
 */
record LoanBook(InterlockClient node, DataSource database, Clock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(LoanBook.class);

  /** This lender refuses all credit beside such a loan. */
  private static final Set<LoanStatus> IN_ARREARS =
      Set.of(LoanStatus.OVERDUE, LoanStatus.WRITTEN_OFF);

  /** Every result is allowed, because {@link #storeOutcomes} handles each outcome. */
  private static final LoanOptions OPTIONS =
      LoanOptions.defaults().overQuota(OverQuota.REFUSE).allow(LoanResult.values());

  private static final Duration RETRY_AFTER = Duration.ofDays(1);

  private static final String ENTRIES = "SELECT * FROM loan JOIN account USING (customer)";

  private record State(String loan, long asOf, LoanStatus status, int daysOverdue, String buyer) {
    /** A write-off is still owed. If its reports stopped, its flag would decay. */
    boolean isOutstanding() {
      return status == LoanStatus.CURRENT || IN_ARREARS.contains(status);
    }

    /**
     * What this lender does because of this loan alone. Lending nothing more is LOCK. It must never
     * come from the account's measure, which is Interlock's: reporting that back would keep it
     * alive.
     */
    Measure appliedMeasure() {
      return IN_ARREARS.contains(status) ? Measure.LOCK : Measure.NONE;
    }

    /** Identifies the letters that tell a borrower that the loan's arrears will be reported. */
    String noticeSubject() {
      return "arrears/" + loan;
    }

    /** The state on a later day, if nothing has been paid since. */
    State aged(ZonedDateTime midnight) {
      LocalDate since = LocalDate.ofInstant(Instant.ofEpochMilli(asOf), midnight.getZone());
      int days = status == LoanStatus.OVERDUE ? (int) ChronoUnit.DAYS.between(since, midnight) : 0;
      return new State(
          loan, midnight.toInstant().toEpochMilli(), status, daysOverdue + days, buyer);
    }
  }

  /** A state, with the other columns that its report needs. */
  private record Entry(
      State state, boolean isUnsent, long grantedAt, boolean hasConsent, Accounts.Account account) {
    static Entry read(ResultSet row) throws SQLException {
      State state =
          new State(
              row.getString("id"),
              row.getLong("as_of"),
              LoanStatus.valueOf(row.getString("status")),
              row.getInt("days_overdue"),
              row.getString("buyer"));
      return new Entry(
          state,
          row.getObject("send_at") != null,
          row.getLong("granted_at"),
          row.getBoolean("has_consent"),
          Accounts.Account.read(row));
    }

    LoanReport report() {
      Borrower borrower = Borrower.of(account.identifiers());
      LoanReport report =
          LoanReport.of(state.loan(), borrower, Instant.ofEpochMilli(state.asOf()), state.status())
              .daysOverdue(state.daysOverdue())
              .appliedMeasure(state.appliedMeasure())
              .noticeRef(IN_ARREARS.contains(state.status()) ? state.noticeSubject() : "")
              .buyer(state.buyer());
      // Other lenders' checks count the loan only if the borrower has consented.
      Instant granted = Instant.ofEpochMilli(grantedAt);
      return hasConsent ? report.recordActivity(granted) : report.grantedAt(granted).keepPrivate();
    }
  }

  /** Adds a loan to the book, in the transaction that pays it out. Its form has the consent. */
  static int add(Sql sql, String loan, String customer, long now) throws SQLException {
    String insert = "INSERT INTO loan VALUES (?, ?, ?, TRUE, ?, 'CURRENT', 0, '', ?, FALSE)";
    return sql.update(insert, loan, customer, now, now, now);
  }

  /** The customer's newest outstanding loan that has been shared through the node. */
  static Optional<String> runningLoan(Sql sql, String customer) throws SQLException {
    String query =
        ENTRIES + " WHERE customer = ? AND has_consent AND is_reported ORDER BY granted_at DESC";
    return sql.query(query, Entry::read, customer).stream()
        .map(Entry::state)
        .filter(State::isOutstanding)
        .map(State::loan)
        .findFirst();
  }

  static boolean hasArrears(Sql sql, String customer) throws SQLException {
    return sql.query(ENTRIES + " WHERE customer = ?", Entry::read, customer).stream()
        .anyMatch(entry -> IN_ARREARS.contains(entry.state().status()));
  }

  /** Stores a loan's new state, for {@link #reportDue} to send. */
  void setStatus(String loan, LoanStatus status, int daysOverdue, String buyer)
      throws SQLException {
    if (status == LoanStatus.UNSPECIFIED
        || daysOverdue < 0
        || (daysOverdue > 0) != (status == LoanStatus.OVERDUE)) {
      throw new IllegalArgumentException(
          "expected OVERDUE with days_overdue of at least 1, or another loan status with 0");
    }
    if (buyer.isEmpty() == (status == LoanStatus.SOLD)) {
      throw new IllegalArgumentException("expected a buyer with SOLD, and with no other status");
    }
    // The latest as_of wins at the node, so it must increase even if the clock goes back.
    Sql.Step<ResultSet, State> next =
        row -> {
          long asOf = Math.max(clock.millis(), row.getLong("as_of") + 1);
          return new State(row.getString("id"), asOf, status, daysOverdue, buyer);
        };
    String lock = "SELECT * FROM loan WHERE id = ? FOR UPDATE";
    Sql.transaction(
        database,
        sql -> {
          State state = sql.one(lock, next, loan);
          if (IN_ARREARS.contains(status)) {
            // If your law sets a notice period, delay this report, and list the loan as unreported
            // until then.
            sql.update(
                "INSERT INTO letter SELECT customer, ? FROM loan WHERE id = ?",
                state.noticeSubject(),
                loan);
          }
          store(sql, state);
          return sql.update("UPDATE loan SET send_at = ? WHERE id = ?", clock.millis(), loan);
        });
  }

  /** Sends a batch of changes, and of reports that have failed before. */
  void reportDue() throws SQLException {
    String due = ENTRIES + " WHERE send_at <= ? ORDER BY send_at LIMIT ?";
    List<Entry> entries =
        Sql.transaction(database, sql -> sql.query(due, Entry::read, clock.millis(), Sql.BATCH));
    List<LoanOutcome> outcomes =
        node.reportLoans(entries.stream().map(Entry::report).toList(), OPTIONS);
    storeOutcomes(entries.stream().map(Entry::state).toList(), outcomes);
  }

  /**
   * Sends the complete list as of midnight, and returns its outcome, even if it is not finished.
   */
  ListOutcome reportAll(String listName, int batchSize) throws SQLException {
    ZonedDateTime midnight = LocalDate.now(clock).atStartOfDay(clock.getZone());
    List<State> sent = new ArrayList<>();
    Stream<LoanReport> reports =
        Stream.iterate(
                ageBatch("", batchSize, midnight),
                batch -> !batch.isEmpty(),
                batch -> ageBatch(batch.getLast().state().loan(), batchSize, midnight))
            .flatMap(List::stream)
            // A closed loan stays in the list until its last report has succeeded.
            .filter(entry -> entry.state().isOutstanding() || entry.isUnsent())
            .map(entry -> {
              sent.add(entry.state());
              return entry.report();
            });

    ListOutcome outcome;
    try {
      outcome = node.reportCompleteList(listName, midnight.toInstant(), reports::iterator, OPTIONS);
    } catch (ListNotFinishedException unfinished) {
      outcome = unfinished.listOutcome();
    }
    storeOutcomes(sent, outcome.outcomes());
    return outcome;
  }

  /** Returns the next loans, after bringing the outstanding ones forward to midnight. */
  private List<Entry> ageBatch(String after, int size, ZonedDateTime midnight) {
    // Without the lock, aged arrears could replace a repayment that arrives meanwhile.
    String lock = "SELECT id FROM loan WHERE id > ? ORDER BY id LIMIT ? FOR UPDATE";
    try {
      return Sql.transaction(
          database,
          sql -> {
            List<Entry> batch = new ArrayList<>();
            for (String loan : sql.query(lock, row -> row.getString("id"), after, size)) {
              batch.add(age(sql, loan, midnight));
            }
            return batch;
          });
    } catch (SQLException failed) {
      // An empty batch would end the list here, and make all later loans absent.
      throw new IllegalStateException("cannot read the loan book", failed);
    }
  }

  private static Entry age(Sql sql, String loan, ZonedDateTime midnight) throws SQLException {
    Entry entry = sql.one(ENTRIES + " WHERE id = ?", Entry::read, loan);
    State state = entry.state();
    if (!state.isOutstanding() || state.asOf() >= midnight.toInstant().toEpochMilli()) {
      return entry;
    }
    State aged = state.aged(midnight);
    store(sql, aged);
    return new Entry(
        aged, entry.isUnsent(), entry.grantedAt(), entry.hasConsent(), entry.account());
  }

  /** Uses short transactions, so that a repayment does not wait for the whole book. */
  private void storeOutcomes(List<State> states, List<LoanOutcome> outcomes) throws SQLException {
    for (int start = 0; start < states.size(); start += Sql.BATCH) {
      int first = start;
      int end = Math.min(start + Sql.BATCH, states.size());
      Sql.transaction(
          database,
          sql -> {
            for (int i = first; i < end; i++) {
              storeOutcome(sql, states.get(i), outcomes.get(i));
            }
            return null;
          });
    }
  }

  /** A loan that has changed since its report stays due. */
  private void storeOutcome(Sql sql, State state, LoanOutcome outcome) throws SQLException {
    Long sendAt = null;
    if (!outcome.isOk()) {
      LOG.error("loan {}: {}", state.loan(), outcome);
      sendAt = outcome.roomAt().orElse(clock.instant().plus(RETRY_AFTER)).toEpochMilli();
    } else if (!outcome.why().isEmpty()) {
      LOG.warn("loan {}: {}", state.loan(), outcome);
    }
    sql.update(
        "UPDATE loan SET is_reported = (is_reported OR ?), send_at = ? WHERE id = ? AND as_of = ?",
        outcome.isOk(),
        sendAt,
        state.loan(),
        state.asOf());
  }

  private static void store(Sql sql, State state) throws SQLException {
    sql.update(
        "UPDATE loan SET as_of = ?, status = ?, days_overdue = ?, buyer = ? WHERE id = ?",
        state.asOf(),
        state.status().name(),
        state.daysOverdue(),
        state.buyer(),
        state.loan());
  }
}
