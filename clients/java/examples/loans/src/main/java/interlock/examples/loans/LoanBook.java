package interlock.examples.loans;

import interlock.client.Borrower;
import interlock.client.InterlockClient;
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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loan book. Each state of a loan is stored before it is reported, so a repeated report is
 * always identical. Days are counted in the clock's time zone.
 */
record LoanBook(InterlockClient node, DataSource database, Clock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(LoanBook.class);

  /** This lender refuses all credit beside such a loan, and reports that as its applied measure. */
  private static final Set<LoanStatus> IN_ARREARS =
      Set.of(LoanStatus.OVERDUE, LoanStatus.WRITTEN_OFF);

  /** Every result is allowed, because {@link #send} handles each outcome. */
  private static final LoanOptions OPTIONS =
      LoanOptions.defaults().overQuota(OverQuota.REFUSE).allow(LoanResult.values());

  private static final String ENTRIES =
      "SELECT s.*, granted_at, has_consent, a.*"
          + " FROM loan_state s JOIN loan l USING (id) JOIN account a USING (customer)";

  private record State(String loan, long asOf, LoanStatus status, int daysOverdue, String buyer) {
    /** A write-off is still owed. If its reports stopped, its flag would decay. */
    boolean isOutstanding() {
      return status == LoanStatus.CURRENT || IN_ARREARS.contains(status);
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
      State state,
      boolean isReported,
      long grantedAt,
      boolean hasConsent,
      Accounts.Account account) {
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
          row.getBoolean("is_reported"),
          row.getLong("granted_at"),
          row.getBoolean("has_consent"),
          Accounts.Account.read(row));
    }

    LoanReport report() {
      Borrower borrower = Borrower.of(account.identifiers());
      LoanReport report =
          LoanReport.of(state.loan(), borrower, Instant.ofEpochMilli(state.asOf()), state.status())
              .daysOverdue(state.daysOverdue())
              .appliedMeasure(IN_ARREARS.contains(state.status()) ? Measure.LOCK : Measure.NONE)
              .noticeRef(IN_ARREARS.contains(state.status()) ? state.noticeSubject() : "")
              .buyer(state.buyer());
      // Other lenders' checks count the loan only if the borrower has consented.
      Instant granted = Instant.ofEpochMilli(grantedAt);
      return hasConsent ? report.recordActivity(granted) : report.grantedAt(granted).keepPrivate();
    }
  }

  /** Adds a loan to the book, in the transaction that pays it out. Its form has the consent. */
  static int add(Sql sql, String loan, String customer, long now) throws SQLException {
    sql.update("INSERT INTO loan VALUES (?, ?, ?, ?, TRUE)", loan, customer, now, now);
    return store(sql, new State(loan, now, LoanStatus.CURRENT, 0, ""), now);
  }

  /** The customer's newest outstanding loan that has been shared through the node. */
  static Optional<String> runningLoan(Sql sql, String customer) throws SQLException {
    String query =
        ENTRIES
            + " WHERE customer = ? AND s.as_of = l.as_of AND has_consent"
            + " AND EXISTS (SELECT 1 FROM loan_state r WHERE r.id = l.id AND r.is_reported)"
            + " ORDER BY granted_at DESC";
    return sql.query(query, Entry::read, customer).stream()
        .map(Entry::state)
        .filter(State::isOutstanding)
        .map(State::loan)
        .findFirst();
  }

  static boolean hasArrears(Sql sql, String customer) throws SQLException {
    return sql
        .query(ENTRIES + " WHERE customer = ? AND s.as_of = l.as_of", Entry::read, customer)
        .stream()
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
            // If your law sets a notice period, delay this report and the nightly one.
            sql.update(
                "INSERT INTO letter SELECT customer, ? FROM loan WHERE id = ?",
                state.noticeSubject(),
                loan);
          }
          return store(sql, state, clock.millis());
        });
  }

  /** Sends a batch of changes, and of reports that have waited for the quota. */
  void reportDue() throws SQLException {
    String due = ENTRIES + " WHERE send_at <= ? ORDER BY send_at LIMIT ?";
    send(Sql.transaction(database, sql -> sql.query(due, Entry::read, clock.millis(), Sql.BATCH)));
  }

  /**
   * Reports every outstanding loan, and every closed one whose last report has not succeeded.
   * Returns the number of reports with each result.
   */
  Map<LoanResult, Integer> reportAll(int batchSize) throws SQLException {
    ZonedDateTime midnight = LocalDate.now(clock).atStartOfDay(clock.getZone());
    Map<LoanResult, Integer> results = new TreeMap<>();
    List<Entry> batch = List.of();
    do {
      String after = batch.isEmpty() ? "" : batch.get(batch.size() - 1).state().loan();
      batch = Sql.transaction(database, sql -> ageBatch(sql, after, batchSize, midnight));
      List<Entry> due =
          batch.stream().filter(it -> it.state().isOutstanding() || !it.isReported()).toList();
      send(due).forEach(outcome -> results.merge(outcome.result(), 1, Integer::sum));
    } while (!batch.isEmpty());
    return results;
  }

  /** Deletes old states that are neither current nor waiting to be sent. */
  int deletePastStates(Duration keep) throws SQLException {
    String delete =
        "DELETE FROM loan_state WHERE as_of < ? AND send_at IS NULL"
            + " AND as_of < (SELECT as_of FROM loan WHERE loan.id = loan_state.id)";
    return Sql.transaction(database, sql -> sql.update(delete, clock.millis() - keep.toMillis()));
  }

  /** Returns the next loans, after bringing the outstanding ones forward to midnight. */
  private static List<Entry> ageBatch(Sql sql, String after, int size, ZonedDateTime midnight)
      throws SQLException {
    // Without the lock, aged arrears could replace a repayment that arrives meanwhile.
    String lock = "SELECT id FROM loan WHERE id > ? ORDER BY id LIMIT ? FOR UPDATE";
    List<Entry> batch = new ArrayList<>();
    for (String loan : sql.query(lock, row -> row.getString("id"), after, size)) {
      Entry entry = sql.one(ENTRIES + " WHERE id = ? AND s.as_of = l.as_of", Entry::read, loan);
      State state = entry.state();
      if (state.isOutstanding() && state.asOf() < midnight.toInstant().toEpochMilli()) {
        entry =
            new Entry(
                state.aged(midnight),
                false,
                entry.grantedAt(),
                entry.hasConsent(),
                entry.account());
        store(sql, entry.state(), null);
      }
      batch.add(entry);
    }
    return batch;
  }

  private List<LoanOutcome> send(List<Entry> entries) throws SQLException {
    List<LoanOutcome> outcomes =
        node.reportLoans(entries.stream().map(Entry::report).toList(), OPTIONS);
    return Sql.transaction(
        database,
        sql -> {
          for (int i = 0; i < entries.size(); i++) {
            handle(sql, entries.get(i).state(), outcomes.get(i));
          }
          return outcomes;
        });
  }

  private static void handle(Sql sql, State state, LoanOutcome outcome) throws SQLException {
    if (!outcome.isOk()) {
      LOG.error("loan {}: {}", state.loan(), outcome);
    } else if (!outcome.why().isEmpty()) {
      LOG.warn("loan {}: {}", state.loan(), outcome);
    }
    sql.update(
        "UPDATE loan_state SET is_reported = ?, send_at = ? WHERE id = ? AND as_of = ?",
        outcome.isOk(),
        outcome.roomAt().map(Instant::toEpochMilli).orElse(null),
        state.loan(),
        state.asOf());
  }

  /** Makes this the current state of its loan. */
  private static int store(Sql sql, State state, Long sendAt) throws SQLException {
    sql.update(
        "INSERT INTO loan_state VALUES (?, ?, ?, ?, ?, ?, FALSE)",
        state.loan(),
        state.asOf(),
        state.status().name(),
        state.daysOverdue(),
        state.buyer(),
        sendAt);
    return sql.update("UPDATE loan SET as_of = ? WHERE id = ?", state.asOf(), state.loan());
  }
}
