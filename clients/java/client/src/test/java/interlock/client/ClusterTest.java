package interlock.client;

import static interlock.client.Consent.CONSENT;
import static interlock.client.Consent.lookUp;
import static interlock.client.Consent.severeFlag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import interlock.client.FollowerStatus.State;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client and a follower with a real cluster whose nodes are restarted, killed and frozen. */
@Timeout(600)
class ClusterTest {
  private static final int PORT = 22160;

  /** Shorter than an election or a health check's timeout, with room for a busy machine. */
  private static final Duration DEADLINE = Duration.ofMillis(2_500);

  private final List<Change> changes = new CopyOnWriteArrayList<>();
  private final AtomicInteger customers = new AtomicInteger();
  private volatile boolean isStopping;
  private CompletableFuture<Void> calls;

  @Test
  void noCallFailsAndNothingIsDoubled() throws Exception {
    DataSource database = Database.POSTGRES.newSchema();
    Tables.DEFAULT.create(database);
    try (Cluster cluster = new Cluster(PORT);
        InterlockClient client =
            FakeNode.builder().targets(cluster.targets()).deadline(DEADLINE).build()) {
      cluster.await();
      try (Follower follower =
          Follower.builder(client, database, (connection, change) -> changes.add(change)).start()) {
        Eventually.holds("it follows", () -> follower.status().state() == State.FOLLOWING);
        calls = CompletableFuture.runAsync(() -> call(client));
        goOn();
        survive(cluster, preferredNode(client), "TERM");
        survive(cluster, cluster.leader(), "KILL");
        survive(cluster, preferredNode(client), "STOP");
        if (Boolean.getBoolean("full")) {
          for (int node = 0; node < 3; node++) {
            survive(cluster, node, "TERM");
          }
          survive(cluster, preferredNode(client), "KILL");
          survive(cluster, cluster.leader(), "STOP");
        }
        isStopping = true;
        calls.join();
        Eventually.holds("everybody is told", () -> changes.size() >= customers.get());
      }
      assertChecksNeedNoCounter(client);
      for (int number = 0; number < customers.get(); number++) {
        Borrower borrower = Borrower.of(Subject.device("d-" + number));
        assertEquals(1, client.findFlags(FlagQuery.of(borrower)).size());
      }
    }
    assertEquals(customers.get(), changes.size());
    assertEquals(customers.get(), changes.stream().map(Change::reference).distinct().count());
    assertFalse(changes.stream().anyMatch(Change::isFromSnapshot));
  }

  private static void assertChecksNeedNoCounter(InterlockClient client) throws Exception {
    Application last = Application.of("A-1", List.of(Subject.device("last")));
    Eventually.holds("it is complete", () -> client.checkApplication(last, CONSENT).isComplete());
    ApplicationAnswer answer = client.checkApplication(last, CONSENT);
    assertFalse(answer.counts().isPresent() || answer.fallback().isPresent());
  }

  /** A round of calls for one new customer after another. Any failure ends it. */
  private void call(InterlockClient client) {
    while (!isStopping) {
      String name = "d-" + customers.get();
      Subject device = Subject.device(name);
      lookUp(client, device);
      client.checkApplication(Application.of(name, List.of(device)), CONSENT);
      client.raiseFlag(severeFlag(device, Reason.OVERDUE));
      client.addCustomers(List.of(Customer.of(name, List.of(device))));
      customers.incrementAndGet();
    }
  }

  private static int preferredNode(InterlockClient client) {
    return client.node().links().indexOf(client.node().ranking().best());
  }

  private void survive(Cluster cluster, int node, String signal) throws Exception {
    cluster.disrupt(node, signal);
    goOn();
    cluster.recover(node);
  }

  private void goOn() throws Exception {
    int expected = customers.get() + 3;
    Eventually.holds(
        "calls and the follower go on", () -> calls.isDone() || changes.size() >= expected);
    calls.getNow(null);
  }
}
