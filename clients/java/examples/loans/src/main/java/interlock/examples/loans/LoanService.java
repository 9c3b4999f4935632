package interlock.examples.loans;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import interlock.client.Customer;
import interlock.client.Follower;
import interlock.client.FollowerStatus;
import interlock.client.InterlockClient;
import interlock.client.InterlockException;
import interlock.client.LoanStatus;
import interlock.client.Tables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Clock;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a small lender's backend over HTTP. README.md lists the requests. */
public final class LoanService implements AutoCloseable {
  /** Has the time zone in which this lender counts days. */
  static final Clock CLOCK = Clock.system(ZoneId.of("Asia/Shanghai"));

  private static final Logger LOG = LoggerFactory.getLogger(LoanService.class);

  private final Accounts accounts;
  private final Applications applications;
  private final LoanBook book;
  private final Follower follower;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newFixedThreadPool(8);
  private final ScheduledExecutorService background = Executors.newScheduledThreadPool(2);

  /** Starts it on this machine; with port 0 on any free one. */
  public LoanService(InterlockClient node, DataSource database, int port)
      throws IOException, SQLException {
    this.accounts = new Accounts(node, database);
    this.applications = new Applications(node, database, CLOCK);
    this.book = new LoanBook(node, database, CLOCK);
    Sql.createTables(database);
    Tables.DEFAULT.create(database);
    this.follower =
        Follower.builder(node, database, Accounts::enforce)
            .name("loans")
            .customers(this::customers)
            .start();
    this.server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(threads);
    server.createContext("/customers", exchange -> answer(exchange, this::open));
    server.createContext("/applications", exchange -> answer(exchange, this::apply));
    server.createContext("/payouts", exchange -> answer(exchange, this::payOut));
    server.createContext("/drawdowns", exchange -> answer(exchange, this::draw));
    server.createContext("/loans/status", exchange -> answer(exchange, this::setStatus));
    server.createContext("/health", exchange -> answer(exchange, form -> health()));
    server.start();
    repeat(book::reportDue);
    repeat(applications::repeatCheck);
  }

  /** Settings: INTERLOCK_NODE, INTERLOCK_TOKEN, LOANS_DATABASE (a JDBC URL) and LOANS_PORT. */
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
      return accounts.all().stream().map(Accounts.Account::registration).toList();
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }

  private interface Task {
    void run() throws SQLException;
  }

  /** Keeps running a task that sends pending work to the node. */
  private void repeat(Task task) {
    Runnable logged =
        () -> {
          try {
            task.run();
          } catch (SQLException | RuntimeException failed) {
            LOG.warn("cannot update the node: {}", failed.toString());
          }
        };
    background.scheduleWithFixedDelay(logged, 0, 200, TimeUnit.MILLISECONDS);
  }

  private record Reply(int status, String text) {}

  private interface Action {
    Reply run(Map<String, String> form) throws SQLException;
  }

  private Reply open(Map<String, String> form) throws SQLException {
    accounts.open(
        required(form, "customer"), required(form, "id_number"), required(form, "device"));
    return new Reply(201, "open");
  }

  private Reply apply(Map<String, String> form) throws SQLException {
    String id = UUID.randomUUID().toString();
    long amount = Long.parseLong(required(form, "amount"));
    return new Reply(200, id + " " + applications.apply(id, required(form, "customer"), amount));
  }

  private Reply payOut(Map<String, String> form) throws SQLException {
    Decision decision = applications.payOut(required(form, "application"));
    return new Reply(decision.state() == Decision.State.PAID ? 200 : 403, decision.toString());
  }

  private Reply draw(Map<String, String> form) throws SQLException {
    String customer = required(form, "customer");
    // A repeated request gets the same ID. The length keeps two customers' keys apart.
    String name = customer.length() + ":" + customer + required(form, "key");
    String id = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    Decision decision = applications.draw(id, customer, Long.parseLong(required(form, "amount")));
    return new Reply(decision.state() == Decision.State.PAID ? 200 : 403, id + " " + decision);
  }

  private Reply setStatus(Map<String, String> form) throws SQLException {
    book.setStatus(
        required(form, "loan"),
        LoanStatus.valueOf(required(form, "status")),
        Integer.parseInt(required(form, "days_overdue")),
        form.getOrDefault("buyer", ""));
    return new Reply(200, "stored");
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
      } catch (IllegalArgumentException invalid) {
        reply = new Reply(400, invalid.getMessage());
      } catch (NoSuchElementException unknown) {
        reply = new Reply(404, "there is no such customer, application or loan");
      } catch (SQLException | RuntimeException failed) {
        LOG.error("a request failed", failed);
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
    background.shutdownNow();
    follower.close();
  }
}
