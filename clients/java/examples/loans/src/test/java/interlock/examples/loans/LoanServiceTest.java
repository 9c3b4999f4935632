package interlock.examples.loans;

import static interlock.client.Consent.lookUp;
import static interlock.client.Consent.severeFlag;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.zaxxer.hikari.HikariDataSource;
import interlock.client.Consortium;
import interlock.client.Database;
import interlock.client.Eventually;
import interlock.client.Flag;
import interlock.client.InterlockClient;
import interlock.client.InterlockException;
import interlock.client.Measure;
import interlock.client.Mirror;
import interlock.client.Outcome;
import interlock.client.Reason;
import interlock.client.Subject;
import interlock.client.WithdrawCause;
import interlock.client.WriteOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The service beside real nodes that are killed, with databases that drop their connections. */
class LoanServiceTest {
  private static final int PORT = 22200;
  private static final int CUSTOMERS = 12;
  private static final WriteOptions ANY = WriteOptions.defaults().accept(Outcome.class);

  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<Integer, InterlockClient> nodes = new HashMap<>();
  private Consortium consortium;
  // The test's own queries bypass the pool, which can hand out a connection that was just dropped.
  private DataSource source;
  private HikariDataSource pool;
  private LoanService service;

  @BeforeEach
  void start() throws Exception {
    consortium = Consortium.found(PORT);
    consortium.startAll();
    for (int number = 1; number <= 3; number++) {
      nodes.put(
          number,
          InterlockClient.builder()
              .target(consortium.target(number))
              .deadline(Duration.ofSeconds(20))
              .build());
    }
  }

  @AfterEach
  void stop() throws Exception {
    if (service != null) {
      service.close();
      pool.close();
    }
    nodes.values().forEach(InterlockClient::close);
    if (consortium != null) {
      consortium.close();
    }
  }

  private void serve(Database database) throws Exception {
    source = database.newSchema();
    startService();
  }

  private void startService() throws Exception {
    pool = new HikariDataSource();
    pool.setDataSource(source);
    service = new LoanService(nodes.get(1), pool, 0);
  }

  private int post(String path, String form) throws Exception {
    return send(path, form).statusCode();
  }

  private HttpResponse<String> send(String path, String form) throws Exception {
    URI place = URI.create("http://127.0.0.1:" + service.port() + path);
    HttpRequest request =
        HttpRequest.newBuilder(place).POST(HttpRequest.BodyPublishers.ofString(form)).build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }

  private static Subject device(int customer) {
    return Subject.device("device-" + customer);
  }

  private void openAccounts() throws Exception {
    Eventually.holds("the node is ready", () -> !lookUp(nodes.get(1), device(0)).isDegraded());
    for (int customer = 0; customer < CUSTOMERS; customer++) {
      String form =
          "customer=K-" + customer + "&id_number=11010519491231002X&device=device-" + customer;
      // A shared identity number would lock all of them together.
      String own = form.replace("11010519491231002X", IdNumbers.number(customer));
      assertEquals(201, post("/customers", own));
    }
  }

  /** Flags a customer at both other lenders, which locks him here. Returns the flags. */
  private List<String> lock(int customer) {
    Flag flag = severeFlag(device(customer), Reason.FRAUD_SUSPECTED);
    return List.of(
        nodes.get(2).raiseFlags(List.of(flag), ANY).outcome().statement(),
        nodes.get(3).raiseFlags(List.of(flag), ANY).outcome().statement());
  }

  private void open(List<String> flags) {
    nodes.get(2).withdraw(flags.get(0), WithdrawCause.ERROR, ANY);
    nodes.get(3).withdraw(flags.get(1), WithdrawCause.ERROR, ANY);
  }

  private String apply(int customer) throws Exception {
    return send("/applications", "amount=1000&customer=K-" + customer).body().split(" ")[0];
  }

  private int borrow(int customer) throws Exception {
    return post("/payouts", "application=" + apply(customer));
  }

  private Measure enforced(int customer) throws Exception {
    return new Accounts(nodes.get(1), source).get("K-" + customer).measure();
  }

  /** What the node says, the mirror and the lender's own table are the same in the end. */
  private void awaitAgreement(Map<Integer, List<String>> locked) throws Exception {
    Mirror mirror = Mirror.of(source, "loans");
    Accounts accounts = new Accounts(nodes.get(1), source);
    Eventually.holds(
        "the mirror equals the node",
        () -> {
          Map<String, Measure> node = new TreeMap<>();
          for (int customer = 0; customer < CUSTOMERS; customer++) {
            Measure apply = lookUp(nodes.get(1), device(customer)).apply();
            if (locked.containsKey(customer) != apply.atLeast(Measure.LOCK)) {
              return false;
            }
            node.put("K-" + customer, apply);
          }
          Map<String, Measure> own = new TreeMap<>();
          accounts.all().forEach(account -> own.put(account.customer(), account.measure()));
          own.keySet().retainAll(node.keySet());
          Map<String, Measure> mirrored = new TreeMap<>(mirror.measures());
          node.keySet().forEach(customer -> mirrored.putIfAbsent(customer, Measure.NONE));
          return node.equals(own) && node.equals(mirrored);
        });
  }

  @Test
  void enforcesALockAndOpensAgainOnPostgres() throws Exception {
    enforcesALockAndOpensAgain(Database.POSTGRES);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"MARIADB", "MYSQL"})
  void enforcesALockAndOpensAgain(Database database) throws Exception {
    serve(database);
    openAccounts();
    Eventually.holds("the node records applications", () -> borrow(3) == 200);
    String approved = apply(3);
    List<String> flags = lock(3);
    Eventually.holds("the account is locked", () -> enforced(3) == Measure.LOCK);
    assertEquals(403, post("/payouts", "application=" + approved));
    assertEquals(200, borrow(4));
    // Locked for everybody who has the device.
    String sharing = "customer=K-99&id_number=" + IdNumbers.number(99) + "&device=device-3";
    assertEquals(201, post("/customers", sharing));
    assertEquals(403, borrow(99));

    // The node is away while the flags are withdrawn.
    consortium.kill(1);
    open(flags);
    assertEquals(Measure.LOCK, enforced(3));
    consortium.start(1);
    Eventually.holds("the account is open", () -> enforced(3) == Measure.NONE && borrow(3) == 200);
    awaitAgreement(Map.of());

    // A new node in place of the old one learns all decisions from the others, and the customers
    // from the service.
    List<String> again = lock(5);
    Eventually.holds("the account is locked", () -> enforced(5) == Measure.LOCK);
    consortium.kill(1);
    consortium.deleteData(1);
    consortium.start(1);
    awaitAgreement(Map.of(5, again, 6, lock(6)));
    // That node is degraded, so its NONE is not enough for a loan.
    assertEquals(403, borrow(4));
  }

  @Test
  void reportsLoanStates() throws Exception {
    serve(Database.POSTGRES);
    openAccounts();
    Eventually.holds("the node records applications", () -> borrow(0) == 200);
    String loan = apply(1);
    assertEquals(200, post("/payouts", "application=" + loan));
    assertEquals(200, post("/drawdowns", "customer=K-1&key=D-1&amount=500"));
    assertEquals(400, post("/drawdowns", "customer=K-1&key=D-2&amount=0"));
    String form = "loan=%s&status=%s&days_overdue=%d";
    assertEquals(200, post("/loans/status", form.formatted(loan, "OVERDUE", 95)));
    assertEquals(403, borrow(1));
    assertEquals(403, post("/drawdowns", "customer=K-1&key=D-2&amount=500"));
    Eventually.holds("the arrears count", () -> enforced(1) == Measure.REDUCE_LIMIT);
    assertEquals(200, post("/loans/status", form.formatted(loan, "SETTLED", 0)));
    Eventually.holds("the repayment counts", () -> enforced(1) == Measure.NONE);
    assertEquals(404, post("/loans/status", form.formatted("unknown", "SETTLED", 0)));
    assertEquals(400, post("/loans/status", form.formatted(loan, "OVERDUE", 0)));
    assertEquals(400, post("/loans/status", form.formatted(loan, "SOLD", 0)));
    assertEquals(400, post("/customers", "customer=K-98&id_number=12&device=device-98"));
    assertEquals(404, post("/applications", "customer=K-98&amount=1"));
  }

  /** Nodes are killed, connections dropped and the service started anew, a hundred times in all. */
  @Tag("long")
  @ParameterizedTest
  @EnumSource
  void agreesWithTheNodeAfterManyKills(Database database) throws Exception {
    serve(database);
    openAccounts();
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    Map<Integer, List<String>> locked = new HashMap<>();
    Deque<Integer> dead = new ArrayDeque<>();
    for (int step = 0; step < 50; step++) {
      int node = 1 + random.nextInt(3);
      switch (random.nextInt(4)) {
        case 0 -> database.dropConnections(source);
        case 1 -> {
          service.close();
          pool.close();
          startService();
        }
        default -> {
          consortium.kill(node);
          dead.add(node);
        }
      }
      if (node != 1 && !dead.isEmpty()) {
        consortium.start(dead.remove());
      }
      int customer = random.nextInt(CUSTOMERS);
      try {
        List<String> flags = locked.get(customer);
        if (flags == null) {
          locked.put(customer, lock(customer));
        } else {
          open(flags);
          locked.remove(customer);
        }
      } catch (InterlockException away) {
        throw new AssertionError("seed " + seed + ", step " + step, away);
      } finally {
        while (!dead.isEmpty()) {
          consortium.start(dead.remove());
        }
      }
    }
    awaitAgreement(locked);
  }
}
