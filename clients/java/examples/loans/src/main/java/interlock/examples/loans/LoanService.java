package interlock.examples.loans;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import interlock.client.ApplicantAnswer;
import interlock.client.Borrower;
import interlock.client.Customer;
import interlock.client.Follower;
import interlock.client.FollowerStatus;
import interlock.client.InterlockClient;
import interlock.client.InterlockException;
import interlock.client.LoanOptions;
import interlock.client.LoanReport;
import interlock.client.LoanStatus;
import interlock.client.LoansNotAppliedException;
import interlock.client.LookupOptions;
import interlock.client.Measure;
import interlock.client.Subject;
import interlock.client.Tables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;

/**
 * A lender's backend: {@code POST /applications} checks an applicant and opens an account, {@code
 * POST /drawdowns} pays out unless the account is locked, {@code POST /loans} reports a state from
 * the loan ledger, {@code GET /health} says whether locks arrive.
 */
public final class LoanService implements AutoCloseable {
  private static final LookupOptions APPLICATION =
      LookupOptions.defaults().purpose("loan application").onUnavailable(Measure.REVIEW);

  private final InterlockClient node;
  private final Accounts accounts;
  private final Follower follower;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newFixedThreadPool(8);

  /** Starts it on this machine; with port 0 on any free one. */
  public LoanService(InterlockClient node, DataSource database, int port)
      throws IOException, SQLException {
    this.node = node;
    this.accounts = new Accounts(database);
    accounts.createTables();
    Tables.DEFAULT.create(database);
    this.follower =
        Follower.builder(node, database, Accounts::enforce)
            .name("loans")
            .customers(this::customers)
            .start();
    this.server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(threads);
    server.createContext("/applications", exchange -> answer(exchange, this::apply));
    server.createContext("/drawdowns", exchange -> answer(exchange, this::draw));
    server.createContext("/loans", exchange -> answer(exchange, this::report));
    server.createContext("/health", exchange -> answer(exchange, form -> health()));
    server.start();
  }

  /** Settings: INTERLOCK_NODE, INTERLOCK_TOKEN, LOANS_DATABASE (a URL of JDBC) and LOANS_PORT. */
  public static void main(String[] arguments) throws Exception {
    HikariDataSource database = new HikariDataSource();
    database.setJdbcUrl(System.getenv("LOANS_DATABASE"));
    int port = Integer.parseInt(System.getenv().getOrDefault("LOANS_PORT", "8080"));
    LoanService service = new LoanService(InterlockClient.builder().build(), database, port);
    System.out.println("listening on port " + service.port());
  }

  /** Where it listens. */
  public int port() {
    return server.getAddress().getPort();
  }

  private List<Customer> customers() {
    try {
      return accounts.all().stream().map(LoanService::customer).toList();
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }

  private static Customer customer(Accounts.Account account) {
    return Customer.of(
        account.customer(),
        List.of(Subject.idNumber(account.idNumber()), Subject.device(account.device())));
  }

  private record Reply(int status, String text) {}

  private interface Action {
    Reply run(Map<String, String> form) throws SQLException;
  }

  private Reply apply(Map<String, String> form) throws SQLException {
    String customer = form.get("customer");
    Subject idNumber = Subject.idNumber(form.get("id_number"));
    Subject device = Subject.device(form.get("device"));
    ApplicantAnswer answer = node.lookupApplicant(List.of(idNumber, device), APPLICATION);
    if (answer.apply().atLeast(Measure.FREEZE)) {
      return new Reply(403, "refused");
    } else if (answer.apply().atLeast(Measure.REVIEW)
        || answer.verifyIdentity()
        || answer.isDegraded()
        || !answer.isComplete()) {
      // Also when the node is away: a person looks at it.
      return new Reply(202, "in review");
    }
    // The account is there before the node knows of it: so a lock finds it. If the node is away,
    // the applicant tries again.
    accounts.add(customer, form.get("id_number"), form.get("device"));
    node.addCustomers(List.of(Customer.of(customer, List.of(idNumber, device))));
    accounts.open(customer);
    return new Reply(201, "open");
  }

  private Reply draw(Map<String, String> form) throws SQLException {
    boolean mayDraw =
        accounts.find(form.get("customer")).filter(Accounts.Account::mayDraw).isPresent();
    return mayDraw ? new Reply(200, "paid out") : new Reply(403, "locked");
  }

  /**
   * The ledger retries after a 503. Duplicates and late arrivals are harmless: the latest as_of
   * wins.
   */
  private Reply report(Map<String, String> form) {
    LoanReport report;
    try {
      report =
          LoanReport.of(
                  required(form, "loan"),
                  Borrower.customer(required(form, "customer")),
                  Instant.parse(required(form, "as_of")),
                  LoanStatus.valueOf(required(form, "status")))
              .daysOverdue(Integer.parseInt(required(form, "days_overdue")))
              .appliedMeasure(Measure.valueOf(required(form, "applied_measure")));
    } catch (IllegalArgumentException | DateTimeParseException invalid) {
      return new Reply(400, invalid.getMessage());
    }
    try {
      return new Reply(
          200, node.reportLoans(List.of(report), LoanOptions.defaults()).get(0).toString());
    } catch (LoansNotAppliedException error) {
      return new Reply(422, error.failed().get(0).toString());
    }
  }

  private static String required(Map<String, String> form, String field) {
    if (!form.containsKey(field)) {
      throw new IllegalArgumentException("missing field " + field);
    }
    return form.get(field);
  }

  private Reply health() {
    FollowerStatus status = follower.status();
    boolean isWell =
        status.state() == FollowerStatus.State.FOLLOWING
            || status.state() == FollowerStatus.State.STANDBY;
    return new Reply(isWell && !status.isDegraded() ? 200 : 503, status.toString());
  }

  private static void answer(HttpExchange exchange, Action action) throws IOException {
    Reply reply;
    try (exchange) {
      try {
        reply = action.run(form(exchange));
      } catch (InterlockException failed) {
        reply = new Reply(failed.fields().isEmpty() ? 503 : 400, failed.getMessage());
      } catch (SQLException | RuntimeException failed) {
        reply = new Reply(500, "failed");
      }
      byte[] text = (reply.text() + "\n").getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(reply.status(), text.length);
      exchange.getResponseBody().write(text);
    }
  }

  private static Map<String, String> form(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    Map<String, String> form = new HashMap<>();
    for (String field : body.split("&")) {
      String[] parts = field.split("=", 2);
      if (parts.length == 2) {
        form.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
      }
    }
    return form;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdown();
    follower.close();
  }
}
