package interlock.examples.loans;

import com.zaxxer.hikari.HikariDataSource;
import interlock.client.InterlockClient;
import interlock.client.LoanResult;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;

/**
 * Reports the whole loan book. It is safe to run again, and exits with code 1 unless every report
 * succeeded.
 */
public final class NightlyJob {
  /** A restored node needs all reports since its backup, so keep them for longer than backups. */
  private static final Duration KEEP_STATES = Duration.ofDays(35);

  private static final Set<LoanResult> SUCCESSES =
      Set.of(LoanResult.APPLIED, LoanResult.UNCHANGED, LoanResult.SUPERSEDED);

  private NightlyJob() {}

  /** Settings: INTERLOCK_NODE, INTERLOCK_TOKEN and LOANS_DATABASE (a JDBC URL). */
  public static void main(String[] arguments) throws SQLException {
    int exitCode;
    try (HikariDataSource database = new HikariDataSource();
        InterlockClient node = InterlockClient.builder().build()) {
      database.setJdbcUrl(System.getenv("LOANS_DATABASE"));
      exitCode = run(node, database, LoanService.CLOCK);
    }
    System.exit(exitCode);
  }

  static int run(InterlockClient node, DataSource database, Clock clock) throws SQLException {
    // The node needs every customer again before a new pepper takes effect.
    Accounts accounts = new Accounts(node, database);
    accounts.register(accounts.all());
    LoanBook book = new LoanBook(node, database, clock);
    Map<LoanResult, Integer> results = book.reportAll(Sql.BATCH);
    book.deletePastStates(KEEP_STATES);
    System.out.println(results);
    return SUCCESSES.containsAll(results.keySet()) ? 0 : 1;
  }
}
