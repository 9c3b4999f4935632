package interlock.client;

import static interlock.client.Consent.lookUp;
import static interlock.client.Consent.severeFlag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client and the follower behind a real nginx. */
class ProxyTest {
  private static final int PORT = 22180;
  private static Consortium consortium;
  private static Path sockets;
  private static Process nginx;

  @BeforeAll
  static void start() throws Exception {
    consortium = Consortium.found(PORT);
    consortium.startAll();
    sockets = consortium.home(1);
    Files.createSymbolicLink(sockets.resolve("node.sock"), sockets.resolve("interlock.sock"));

    String config = Consortium.root().resolve("clients/test-nginx.conf").toString();
    nginx =
        new ProcessBuilder("nginx", "-e", "nginx.log", "-p", sockets.toString(), "-c", config)
            .directory(sockets.toFile())
            .start();
    Eventually.holds("nginx listens", () -> Files.exists(sockets.resolve("proxy.sock")));
    try (InterlockClient client = client(target("proxy"))) {
      client.raiseFlag(flag("start"));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    if (nginx != null) {
      nginx.destroyForcibly().waitFor();
    }
    if (consortium != null) {
      consortium.close();
    }
  }

  private static String target(String name) {
    return "unix:" + sockets.resolve(name + ".sock");
  }

  private static InterlockClient client(String target) {
    return FakeNode.builder().target(target).deadline(Duration.ofSeconds(5)).build();
  }

  private static Flag flag(String device) {
    return severeFlag(Subject.device(device), Reason.FRAUD_SUSPECTED);
  }

  private static boolean isUnavailable(Follower follower, String words) {
    return follower
        .status()
        .problem()
        .filter(it -> it instanceof UnavailableException && it.getMessage().contains(words))
        .isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"500", "502", "503", "504", "page", "cut", "reset"})
  void aResponseOfTheProxyIsAnOutage(String fault) {
    try (InterlockClient client = client(target(fault))) {
      WriteOptions brief = WriteOptions.defaults().deadline(Duration.ofMillis(200));
      UnavailableException failure =
          assertThrows(
              UnavailableException.class, () -> client.raiseFlags(List.of(flag("lost")), brief));
      assertTrue(failure.idempotencyKey().isPresent());
    }

    try (InterlockClient client = client(target(fault) + "," + target("proxy"))) {
      assertEquals(Measure.NONE, lookUp(client, Subject.device("lost")).apply());
    }
  }

  @Test
  void aFollowerOutlastsAKilledNodeAndAFrozenOne() throws Exception {
    DataSource source = Database.POSTGRES.source();
    List<Customer> customers =
        List.of(
            Customer.of("A", List.of(Subject.device("device-a"))),
            Customer.of("B", List.of(Subject.device("device-b"))));
    Set<String> changed = ConcurrentHashMap.newKeySet();

    try (InterlockClient client = client(target("proxy"));
        Follower follower =
            Follower.builder(client, source, (connection, it) -> changed.add(it.reference()))
                .tables(Database.POSTGRES.tables(source))
                .customers(() -> customers)
                .silence(Duration.ofSeconds(6))
                .start()) {
      Eventually.holds(
          "it follows", () -> follower.status().state() == FollowerStatus.State.FOLLOWING);
      consortium.kill(1);
      Eventually.holds("it gets a 502", () -> isUnavailable(follower, "502"));
      consortium.start(1);
      client.raiseFlag(flag("device-a"));
      Eventually.holds("the first change arrives", () -> changed.contains("A"));

      // nginx keeps its connections open, and answers pings.
      consortium.signal(1, "STOP");
      try {
        Eventually.holds("it gives the stream up", () -> isUnavailable(follower, "sent nothing"));
      } finally {
        consortium.signal(1, "CONT");
      }
      client.raiseFlag(flag("device-b"));
      Eventually.holds("the second change arrives", () -> changed.contains("B"));
    }
  }
}
