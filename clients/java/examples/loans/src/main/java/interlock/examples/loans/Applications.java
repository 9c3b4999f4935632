package interlock.examples.loans;

import interlock.client.Application;
import interlock.client.ApplicationAnswer;
import interlock.client.Drawdown;
import interlock.client.InterlockClient;
import interlock.client.LookupOptions;
import interlock.client.Measure;
import interlock.client.RefusedException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/** Checks applications and drawdowns, and pays them out. */
record Applications(InterlockClient node, DataSource database, Clock clock) {
  private static final long RETRY_AFTER_MS = 60_000;
  private static final String FIND = "SELECT * FROM application WHERE id = ?";

  private record Stored(
      String id, String customer, long requested, Instant appliedAt, Decision decision) {
    static Stored read(ResultSet row) throws SQLException {
      return new Stored(
          row.getString("id"),
          row.getString("customer"),
          row.getLong("requested"),
          Instant.ofEpochMilli(row.getLong("applied_at")),
          new Decision(Decision.State.valueOf(row.getString("state")), row.getLong("offered")));
    }

    void insert(Sql sql, Long checkAt) throws SQLException {
      sql.update(
          "INSERT INTO application VALUES (?, ?, ?, ?, ?, ?, ?)",
          id,
          customer,
          requested,
          appliedAt.toEpochMilli(),
          decision.state().name(),
          decision.amount(),
          checkAt);
    }
  }

  /** Checks and stores an application under a new ID. */
  Decision apply(String id, String customer, long amount) throws SQLException {
    checkAmount(amount);
    long now = clock.millis();
    ApplicationAnswer answer = node.checkApplication(application(id, customer), options(id));
    Long checkAt = answer.fallback().isPresent() ? now + RETRY_AFTER_MS : null;
    return Sql.transaction(
        database,
        sql -> {
          Decision decision = Decision.of(answer, lockAccount(sql, customer), amount);
          new Stored(id, customer, amount, Instant.ofEpochMilli(now), decision)
              .insert(sql, checkAt);
          return decision;
        });
  }

  /** Pays out an approved application, at most once, if it passes a second check. */
  Decision payOut(String id) throws SQLException {
    Stored stored = Sql.transaction(database, sql -> sql.one(FIND, Stored::read, id));
    // Others may have lent since the first check. The same ID is not counted twice.
    ApplicationAnswer answer =
        node.checkApplication(application(stored.id(), stored.customer()), options(stored.id()));
    return Sql.transaction(
        database,
        sql -> {
          Measure enforced = lockAccount(sql, stored.customer());
          Decision earlier = sql.one(FIND, Stored::read, id).decision();
          if (earlier.state() != Decision.State.APPROVED) {
            return earlier;
          }
          Decision decision = Decision.of(answer, enforced, stored.requested());
          decision = payIfApproved(sql, stored.id(), stored.customer(), decision);
          sql.update(
              "UPDATE application SET state = ?, offered = ? WHERE id = ?",
              decision.state().name(),
              decision.amount(),
              id);
          return decision;
        });
  }

  /** Checks a drawdown and pays it out as its own loan, at most once per ID. */
  Decision draw(String id, String customer, long amount) throws SQLException {
    checkAmount(amount);
    Optional<ApplicationAnswer> checked = checkDrawdown(id, customer);
    boolean isApplication = checked.isEmpty();
    ApplicationAnswer answer =
        isApplication
            ? node.checkApplication(application(id, customer), options(id))
            : checked.get();
    Long checkAt =
        isApplication && answer.fallback().isPresent() ? clock.millis() + RETRY_AFTER_MS : null;
    return Sql.transaction(
        database,
        sql -> {
          Measure enforced = lockAccount(sql, customer);
          List<Stored> earlier = sql.query(FIND, Stored::read, id);
          if (!earlier.isEmpty()) {
            return earlier.get(0).decision();
          }
          Decision decision =
              payIfApproved(sql, id, customer, Decision.of(answer, enforced, amount));
          new Stored(id, customer, amount, clock.instant(), decision).insert(sql, checkAt);
          return decision;
        });
  }

  /** Repeats one check that the node did not record, so that other lenders count it. */
  void repeatCheck() throws SQLException {
    String due = "SELECT * FROM application WHERE check_at <= ? ORDER BY check_at LIMIT 1";
    for (Stored stored :
        Sql.transaction(database, sql -> sql.query(due, Stored::read, clock.millis()))) {
      // Postpone it first, so that a check that keeps failing does not block the others.
      scheduleCheck(stored.id(), clock.millis() + RETRY_AFTER_MS);
      Application original =
          application(stored.id(), stored.customer()).observedAt(stored.appliedAt());
      if (node.checkApplication(original, options(stored.id())).fallback().isEmpty()) {
        scheduleCheck(stored.id(), null);
      }
    }
  }

  /** Empty if the customer has no running, shared loan. */
  private Optional<ApplicationAnswer> checkDrawdown(String id, String customer)
      throws SQLException {
    Accounts.Account account = new Accounts(node, database).get(customer);
    Optional<String> loan = Sql.transaction(database, sql -> LoanBook.runningLoan(sql, customer));
    LookupOptions options = options(id).purpose("drawdown");
    try {
      return loan.map(it -> node.checkDrawdown(Drawdown.of(it, account.identifiers()), options));
    } catch (RefusedException refused) {
      if (refused.reason().equals("NO_SUCH_ENTRY")) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  private Decision payIfApproved(Sql sql, String loan, String customer, Decision decision)
      throws SQLException {
    if (decision.state() != Decision.State.APPROVED) {
      return decision;
    }
    // Your credit limit and your payment order belong in this transaction.
    LoanBook.add(sql, loan, customer, clock.millis());
    return new Decision(Decision.State.PAID, decision.amount());
  }

  private static void checkAmount(long amount) {
    if (amount < 1) {
      throw new IllegalArgumentException("expected an amount of at least 1");
    }
  }

  private static LookupOptions options(String id) {
    // This lender's form includes the consent, so it is filed with the application. Refer to your
    // own record.
    return LookupOptions.defaults()
        .purpose("loan application")
        .consent("form/" + id)
        .onUnavailable(Measure.REVIEW);
  }

  private void scheduleCheck(String id, Long time) throws SQLException {
    Sql.transaction(
        database, sql -> sql.update("UPDATE application SET check_at = ? WHERE id = ?", time, id));
  }

  private Application application(String id, String customer) throws SQLException {
    return Application.of(id, new Accounts(node, database).get(customer).identifiers());
  }

  /** Returns the account's measure. The follower and other payouts wait for the transaction. */
  private static Measure lockAccount(Sql sql, String customer) throws SQLException {
    String lock = "SELECT * FROM account WHERE customer = ? FOR UPDATE";
    Measure measure = sql.one(lock, Accounts.Account::read, customer).measure();
    return LoanBook.hasArrears(sql, customer) ? measure.graver(Measure.LOCK) : measure;
  }
}
