package interlock.examples.loans;

import com.zaxxer.hikari.HikariDataSource;
import interlock.client.InterlockClient;
import interlock.client.ListOutcome;
import interlock.client.LoanAbsence;
import interlock.client.LoanOutcome;
import interlock.client.LoanResult;
import java.io.PrintStream;
import java.sql.SQLException;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;

/**
 * Sends the loan book as a complete list. It is safe to run again, and exits with code 1 if it
 * needs attention.
 */
public final class NightlyJob {
  /** This lender has one product, and so one complete list. */
  private static final String LIST_NAME = "loans";

  private NightlyJob() {}

  /** Settings: INTERLOCK_NODE, INTERLOCK_TOKEN and LOANS_DATABASE (a JDBC URL). */
  public static void main(String[] arguments) throws SQLException {
    int exitCode;
    try (HikariDataSource database = new HikariDataSource();
        InterlockClient node = InterlockClient.builder().build()) {
      database.setJdbcUrl(System.getenv("LOANS_DATABASE"));
      exitCode = run(node, database, LoanService.CLOCK, LIST_NAME, System.out);
    }
    System.exit(exitCode);
  }

  static int run(
      InterlockClient node, DataSource database, Clock clock, String listName, PrintStream out)
      throws SQLException {
    // The node needs every customer again before a new pepper takes effect.
    Accounts accounts = new Accounts(node, database);
    accounts.register(accounts.all());
    ListOutcome outcome = new LoanBook(node, database, clock).reportAll(listName, Sql.BATCH);

    out.println(results(outcome));
    out.println(outcome);
    outcome
        .overdueLoans()
        .forEach((loan, absence) -> out.println(loan + ": " + describe(absence, clock.getZone())));

    boolean allApplied = outcome.outcomes().stream().allMatch(LoanOutcome::isOk);
    return allApplied && outcome.isFinished() && outcome.unconfirmed() == 0 ? 0 : 1;
  }

  /** The number of reports with each result. */
  static Map<LoanResult, Integer> results(ListOutcome outcome) {
    Map<LoanResult, Integer> results = new TreeMap<>();
    outcome.outcomes().forEach(report -> results.merge(report.result(), 1, Integer::sum));
    return results;
  }

  private static String describe(LoanAbsence absence, ZoneId zone) {
    String end =
        absence.hasEnded()
            ? "has ended"
            : "deadline " + LocalDate.ofInstant(absence.deadline(), zone);
    return "overdue, absent since " + LocalDate.ofInstant(absence.since(), zone) + ", " + end;
  }
}
