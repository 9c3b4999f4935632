package interlock.client;

import static interlock.client.Consent.CONSENT;
import static interlock.client.Consent.lookUp;
import static interlock.client.Consent.severeFlag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client during routine operations on real nodes. */
class MaintenanceTest {
  private static final int PORT = 22140;
  private static final int API = 22150;
  private static final Subject LOCKED = Subject.device("locked");
  private static Consortium consortium;
  private static Path home;
  private static InterlockClient client;

  @BeforeAll
  static void start() throws Exception {
    consortium = Consortium.found(PORT);
    home = consortium.home(1);
    NodeTest.serveTls(home, API, "client_certificates = \"api.crt\"\n");
    consortium.startAll();
    for (int number = 2; number <= 3; number++) {
      try (InterlockClient other = builder().target(consortium.target(number)).build()) {
        other.raiseFlag(severeFlag(LOCKED, Reason.FRAUD_SUSPECTED));
      }
    }
    client = builder().target(consortium.target(1)).build();
  }

  @BeforeEach
  void awaitLock() throws Exception {
    Eventually.holds("it is locked", () -> lookUp(client, LOCKED).apply() == Measure.LOCK);
  }

  @AfterAll
  static void stop() throws Exception {
    if (consortium != null) {
      consortium.close();
    }
    if (client != null) {
      client.close();
    }
  }

  private static ClientBuilder builder() {
    return FakeNode.builder().deadline(Duration.ofSeconds(20));
  }

  private static ClientBuilder mutualTls(String generateKey) throws Exception {
    Consortium.openssl(home, generateKey);
    Consortium.openssl(
        home,
        "req -x509 -key client.key -subj /CN=loans -CA api.crt -CAkey api.key"
            + " -addext basicConstraints=CA:FALSE -out client.crt");
    return builder()
        .target("https://localhost:" + API)
        .trustedCertificates(home.resolve("api.crt"))
        .clientCertificate(home.resolve("client.crt"), home.resolve("client.key"));
  }

  private static String token(String name) throws Exception {
    return consortium
        .run(1, "token", "create", "--name", name, "--backend", "--role", "lookup")
        .lines()
        .filter(line -> line.startsWith("ilk_"))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "genrsa -traditional -out client.key",
        "ecparam -name prime256v1 -genkey -out client.key",
        "genpkey -algorithm RSA -out client.key"
      })
  void presentsACertificateWithAnyKeyFormat(String generateKey) throws Exception {
    try (InterlockClient tls =
        mutualTls(generateKey).token(token(generateKey.split(" ")[0])).build()) {
      assertEquals(Measure.LOCK, lookUp(tls, LOCKED).apply());
    }
  }

  @Test
  void rotatesItsTokenWithoutAFailedLookup() throws Exception {
    Path file = Files.writeString(home.resolve("token"), token("old") + "\n");
    try (InterlockClient tls =
        mutualTls("ecparam -name secp384r1 -genkey -out client.key").tokenFile(file).build()) {
      Files.writeString(file, "");
      assertEquals(Measure.LOCK, lookUp(tls, LOCKED).apply());
      Files.writeString(file, token("new"));
      AtomicBoolean revoked = new AtomicBoolean();
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(() -> {
            while (!revoked.get()) {
              lookUp(tls, LOCKED);
            }
          });
      consortium.run(1, "token", "revoke", "old");
      revoked.set(true);
      load.join();
      assertEquals(Measure.LOCK, lookUp(tls, LOCKED).apply());
    }
  }

  @Test
  void anIsolatedNodeStillAnswersAndSaysSo() throws Exception {
    DataSource source = Database.MYSQL.newSchema();
    Tables.DEFAULT.create(source);
    Mirror mirror = Mirror.of(source, "default");
    Application application = Application.of("A-1", List.of(LOCKED));
    Borrower unknown = Borrower.of(Subject.idNumber("110101199003070038"));
    Application other = Application.of("A-2", unknown);
    LookupOptions options = CONSENT.deadline(Duration.ofSeconds(20)).onUnavailable(Measure.REVIEW);
    try (Follower follower = Follower.builder(client, source, (connection, change) -> {}).start()) {
      Eventually.holds("it is ready", () -> mirror.status().toString().startsWith("ready"));
      for (int number = 1; number <= 3; number++) {
        consortium.kill(number);
      }
      consortium.start(1);
      try {
        Eventually.holds("the mirror is degraded", () -> mirror.status().isDegraded());
        ApplicationAnswer answer = client.checkApplication(application, options);
        assertEquals(Measure.LOCK, answer.apply());
        assertTrue(answer.isDegraded());

        answer = client.checkApplication(other, options);
        assertEquals(Measure.REVIEW, answer.apply());
        assertFalse(answer.isComplete() || answer.fallback().isPresent());
        LastCheck check = client.explain(unknown).lastCheck().orElseThrow();
        assertTrue(check.isRaisedByDegradation() && !check.degradedReasons().isEmpty());
        assertTrue(client.getNotice(unknown, "en").lastCheck().orElseThrow().isDegraded());
      } finally {
        consortium.start(2);
        consortium.start(3);
      }
      Eventually.holds(
          "the mirror is ready", () -> mirror.status().readiness().orElseThrow().isReady());
      Eventually.holds(
          "checks are usual again", () -> client.checkApplication(other, options).isComplete());
    }
  }

  @Test
  void aRestoreUnlocksNoLostCustomer(@TempDir Path directory) throws Exception {
    DataSource source = Database.POSTGRES.newSchema();
    Tables.DEFAULT.create(source);
    Mirror mirror = Mirror.of(source, "default").onStale(Measure.NONE);
    Path backup = directory.resolve("backup");
    List<Customer> lost = List.of(Customer.of("C-2", List.of(LOCKED)));
    try (InterlockClient two = builder().target(consortium.target(2)).build();
        Follower follower = Follower.builder(two, source, (connection, change) -> {}).start()) {
      two.addCustomers(List.of(Customer.of("C-1", List.of(Subject.device("other")))));
      consortium.run(2, "store", "backup", "--out", backup.toString());
      two.addCustomers(lost);
      Eventually.holds("it is locked", () -> mirror.lookup("C-2").apply() == Measure.LOCK);
      consortium.kill(2);
      consortium.restore(2, backup);
      consortium.start(2);
      Eventually.holds("the customer is missed", () -> mirror.status().unknownCustomers() == 1);
      assertTrue(follower.status().loss().orElseThrow().kinds().contains("CUSTOMERS"));
      assertEquals(Measure.LOCK, mirror.lookup("C-2").apply());
      two.addCustomers(List.of(Customer.of("C-4", List.of(LOCKED))));
      Eventually.holds("another lock does not wait", () -> mirror.measures().containsKey("C-4"));
      two.addCustomers(lost);
      Eventually.holds("the customer is back", () -> mirror.status().unknownCustomers() == 0);
      assertTrue(mirror.status().hasLostCommits());
      Eventually.holds("it follows", () -> follower.status().problem().isEmpty());
      two.removeCustomers(List.of("C-2"));
      two.addCustomers(List.of(Customer.of("C-3", List.of(LOCKED))));
      Eventually.holds("a later lock does not wait", () -> mirror.measures().containsKey("C-3"));
      assertEquals(Measure.LOCK, mirror.lookup("C-2").apply());
      consortium.run(2, "store", "acknowledge", "--why", "customers added again");
      Eventually.holds("the removal is applied", () -> !mirror.measures().containsKey("C-2"));
    }
  }
}
