package interlock.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import interlock.client.FollowerStatus.State;
import interlock.v1.DecisionOuterClass;
import interlock.v1.PlatformOuterClass.StateEnd;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Followers and mirrors when followers freeze or stop, nodes degrade and connections are reused.
 */
class FailoverTest {
  private static final ChangeHandler IGNORE = (connection, change) -> {};

  private FakeNode node;
  private InterlockClient client;
  private DataSource source;
  private Mirror mirror;

  private void use(Database database) throws Exception {
    node = new FakeNode();
    client = node.client(FakeNode.builder());
    source = database.newSchema();
    Tables.DEFAULT.create(source);
    mirror = Mirror.of(source, "default");
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private Follower follow(ChangeHandler handler, int takeOverSeconds) throws Exception {
    Follower follower =
        Follower.builder(client, source, handler)
            .takeOver(Duration.ofSeconds(takeOverSeconds))
            .start();
    Eventually.holds("it follows", () -> follower.status().state() == State.FOLLOWING);
    return follower;
  }

  private void awaitMirror() throws Exception {
    Eventually.holds("the mirror equals the node", () -> mirror.measures().equals(node.measures()));
  }

  private static StateEnd heartbeat(Integer... reasons) {
    StateEnd.Builder heartbeat = StateEnd.newBuilder();
    heartbeat
        .getReadinessBuilder()
        .setReady(reasons.length == 0)
        .addAllReasonsValue(List.of(reasons));
    return heartbeat.build();
  }

  /** A pool of one connection that resets nothing when it is returned. */
  private static DataSource reusing(Connection connection) {
    ClassLoader loader = FailoverTest.class.getClassLoader();
    Object borrowed =
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              try {
                return method.getName().equals("close")
                    ? null
                    : method.invoke(connection, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
    return (DataSource)
        Proxy.newProxyInstance(
            loader, new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> borrowed);
  }

  private static String value(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getString(1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFrozenFollowerIsReplaced(Database database) throws Exception {
    use(database);
    CountDownLatch frozen = new CountDownLatch(1);
    CountDownLatch thawed = new CountDownLatch(1);
    try (Follower first =
        follow(
            (connection, change) -> {
              frozen.countDown();
              thawed.await();
            },
            1)) {
      node.decide("A-1", Measure.REVIEW);
      frozen.await();
      node.decide("A-1", Measure.LOCK);
      try (Follower second = follow(IGNORE, 1)) {
        awaitMirror();
      } finally {
        thawed.countDown();
      }
    }
    assertEquals(Map.of("A-1", Measure.LOCK), mirror.measures());
  }

  @Test
  void aSlowHandlerGetsMoreTime() throws Exception {
    use(Database.POSTGRES);
    List<String> limits = new CopyOnWriteArrayList<>();
    ChangeHandler slow =
        (connection, change) -> {
          limits.add(value(connection, "SHOW idle_in_transaction_session_timeout"));
          if (limits.size() == 1) {
            // Waits until the server has ended the handler's session.
            try (Connection other = source.getConnection()) {
              value(other, "SELECT name FROM interlock_follower FOR UPDATE");
            }
          }
        };
    try (Follower follower = follow(slow, 1)) {
      node.decide("A-1", Measure.LOCK);
      awaitMirror();
    }
    assertEquals(0, limits.lastIndexOf("1s"), limits.toString());
  }

  @ParameterizedTest
  @EnumSource
  void aCleanStopHandsOver(Database database) throws Exception {
    use(database);
    try (Follower one = follow(IGNORE, 3_600);
        Follower other = follow(IGNORE, 3_600)) {
      node.decide("A-1", Measure.LOCK);
      Eventually.holds(
          "one stands by",
          () -> one.status().state() == State.STANDBY || other.status().state() == State.STANDBY);
      (one.status().state() == State.STANDBY ? other : one).close();
      node.decide("A-2", Measure.LOCK);
      awaitMirror();
      assertFalse(mirror.status().isStopped());
    }
    assertTrue(mirror.status().isStopped());
  }

  @ParameterizedTest
  @EnumSource
  void aReusedConnectionSeesNewCommitsOrSaysThatItCannot(Database database) throws Exception {
    use(database);
    try (Follower follower = follow(IGNORE, 15);
        Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      connection.setAutoCommit(false);
      Mirror reused = Mirror.of(reusing(connection), "default");
      assertEquals(Measure.NONE, reused.lookup("A-1").apply());
      node.decide("A-1", Measure.LOCK);
      awaitMirror();
      assertEquals(Measure.LOCK, reused.lookup("A-1").apply());
      assertFalse(reused.lookup("A-1").isDegraded());

      // The caller's own transaction is neither committed nor rolled back.
      String count = "SELECT COUNT(*) FROM interlock_follower WHERE name = 'mine'";
      statement.execute("INSERT INTO interlock_follower (name, as_of) VALUES ('mine', 0)");
      assertTrue(reused.lookup("A-1").isInSnapshot());
      reused.asOf();
      assertEquals("1", value(connection, count));
      connection.rollback();
      assertEquals("0", value(connection, count));
      assertTrue(reused.lookup("A-1").isDegraded());
    }
  }

  @Test
  void aPooledConnectionKeepsItsTimeouts() throws Exception {
    use(Database.MYSQL);
    try (Connection connection = source.getConnection()) {
      String timeouts = "SELECT CONCAT(@@wait_timeout, ' ', @@innodb_lock_wait_timeout)";
      String before = value(connection, timeouts);
      source = reusing(connection);
      follow(IGNORE, 15).close();
      assertEquals(before, value(connection, timeouts));
    }
  }

  @Test
  void theMysqlDriverWorksWithMariaDb() throws Exception {
    use(Database.MARIADB);
    DataSource mixed = Database.MARIADB.withMysqlDriver();
    assertEquals(
        Map.of(), Mirror.of(mixed, "default").tables(Database.MARIADB.tables(mixed)).measures());
  }

  @ParameterizedTest
  @EnumSource
  void theMirrorCarriesTheVerdict(Database database) throws Exception {
    use(database);
    node.setHeartbeat(heartbeat(4, 99));
    try (Follower follower = follow(IGNORE, 15)) {
      assertEquals("degraded=DISK,UNKNOWN_99", mirror.status().toString());
      assertEquals(
          Set.of(DegradedReason.DISK, DegradedReason.UNKNOWN),
          follower.status().readiness().orElseThrow().reasons());
      node.decide("A-1", Measure.LOCK);
      awaitMirror();
      assertTrue(mirror.lookup("A-2").isDegraded());
      node.setHeartbeat(heartbeat());
      Eventually.holds(
          "it is ready", () -> mirror.lookup("A-2").readiness().orElseThrow().isReady());
    }
    // A status row that was not written with the follower's row is ignored.
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("UPDATE interlock_follower SET as_of = as_of + 1 WHERE name = 'default'");
    }
    assertTrue(mirror.status().readiness().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"BEHIND", "ISOLATED"})
  void aRebuiltNodeLiftsNothingUntilItHasCaughtUp(String reason) throws Exception {
    use(Database.POSTGRES);
    node.decide("A-1", Measure.LOCK);
    node.decide("A-2", Measure.LOCK);
    try (Follower follower = follow(IGNORE, 15)) {
      node.setHeartbeat(
          heartbeat(
              DecisionOuterClass.DegradedReason.valueOf("DEGRADED_REASON_" + reason).getNumber()));
      node.replaceData(Map.of("A-1", Measure.NONE, "A-2", Measure.LOCK, "A-3", Measure.LOCK));
      Eventually.holds(
          "the snapshot's lock is applied", () -> mirror.measures().containsKey("A-3"));
      node.decide("A-4", Measure.LOCK);
      Eventually.holds("a later lock does not wait", () -> mirror.measures().containsKey("A-4"));
      assertEquals(Measure.LOCK, mirror.lookup("A-1").apply());
      node.setHeartbeat(heartbeat());
      awaitMirror();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eventsEaseNothingUntilALossIsAcknowledged(boolean restarts) throws Exception {
    use(Database.POSTGRES);
    node.setHeartbeat(heartbeat());
    node.decide("A-1", Measure.LOCK);
    node.decide("A-2", Measure.LOCK);
    List<Change> changes = new CopyOnWriteArrayList<>();
    ChangeHandler handler = (connection, change) -> changes.add(change);
    try (Follower first = follow(handler, 15)) {
      node.setHeartbeat(
          heartbeat(DecisionOuterClass.DegradedReason.DEGRADED_REASON_DATA_LOSS_VALUE));
      node.decide("A-1", Measure.NONE);
      node.remove("A-2");
      node.sendCaughtUp();
      node.decide("A-3", Measure.LOCK);
      Eventually.holds("a later lock does not wait", () -> mirror.measures().containsKey("A-3"));
      assertEquals(Set.of("A-1", "A-2", "A-3"), mirror.measures().keySet());
      if (restarts) {
        first.close();
      }
      node.setHeartbeat(heartbeat());
      try (Follower active = restarts ? follow(handler, 15) : first) {
        awaitMirror();
      }
    }
    assertEquals(5, changes.size());
    assertEquals(EndedBecause.REPAID, changes.get(3).ended().orElseThrow().because());
  }

  @Test
  void aComparisonNoticesAnotherFollowersWrites() throws Exception {
    use(Database.POSTGRES);
    FollowerStore store =
        new FollowerStore(
            source, Tables.DEFAULT, "default", Duration.ofSeconds(15), () -> MirrorStatus.UNKNOWN);
    for (Measure measure : List.of(Measure.REVIEW, Measure.LOCK)) {
      Map<String, MirrorRow> earlier = store.rows();
      node.decide("A-1", measure);
      try (Follower follower = follow(IGNORE, 15);
          Connection connection = source.getConnection()) {
        awaitMirror();
        assertThrows(
            FollowerStore.OvertakenException.class,
            () -> store.checkUnchanged(connection, earlier));
      }
    }
  }

  @Test
  void theMirrorIsDegradedWhileARebuiltNodeWithholdsItsSnapshot() throws Exception {
    use(Database.POSTGRES);
    node.setHeartbeat(heartbeat());
    try (Follower follower = follow(IGNORE, 15)) {
      node.withholdsSnapshot = true;
      node.replaceData(Map.of("A-1", Measure.LOCK));
      Eventually.holds("it is degraded", () -> mirror.lookup("A-1").isDegraded());
      assertEquals("degraded=BEHIND derived", mirror.status().toString());
      assertTrue(follower.status().toString().contains("CURSOR_OF_OTHER_STORE"));
      node.withholdsSnapshot = false;
      node.breakStreams();
      awaitMirror();
      assertFalse(mirror.lookup("A-1").isDegraded());
    }
  }

  @Test
  void aClockJumpDoesNotKeepTheMirrorFresh() throws Exception {
    use(Database.POSTGRES);
    follow(IGNORE, 15).close();
    // What a follower leaves behind if its clock was a day ahead.
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("UPDATE interlock_follower SET as_of = as_of + 86400000000");
    }
    Mirror cautious = mirror.onStale(Measure.REVIEW);
    assertEquals(Measure.REVIEW, cautious.lookup("A-1").apply());
    try (Follower follower = follow(IGNORE, 15)) {
      node.sendCaughtUp();
      Eventually.holds("the time is corrected", () -> !cautious.lookup("A-1").isDegraded());
    }
  }

  /** Leaves a ready node, without a loss alarm, that knows neither of two locked customers. */
  private void loseCustomers() throws Exception {
    use(Database.POSTGRES);
    node.setHeartbeat(heartbeat());
    node.decide("A-1", Measure.LOCK);
    node.decide("A-2", Measure.LOCK);
    follow(IGNORE, 15).close();
    node.forgetCustomers(node.measures(), Map.of("new", Measure.NONE));
  }

  private void assertWaitsFor(Follower follower, String... references) throws Exception {
    Eventually.holds("it follows", () -> follower.status().state() == State.FOLLOWING);
    assertEquals(Set.of(references), follower.status().unknownCustomers());
    for (String reference : references) {
      assertEquals(Measure.LOCK, mirror.lookup(reference).apply());
      assertTrue(mirror.lookup(reference).isDegraded());
    }
  }

  @Test
  void onlyAnUnknownCustomerWaits() throws Exception {
    use(Database.POSTGRES);
    node.decide("lost", Measure.LOCK);
    node.decide("repaid", Measure.LOCK);
    try (Follower follower = follow(IGNORE, 15)) {
      Instant replacedAt = Instant.now();
      node.replaceData(Map.of("repaid", Measure.NONE, "new", Measure.LOCK));
      awaitLocks("lost", "new");
      node.decide("later", Measure.LOCK);
      node.decide("new", Measure.NONE);
      awaitLocks("lost", "later");
      assertEquals(1, mirror.status().unknownCustomers());
      assertTrue(mirror.asOf().isAfter(replacedAt));
    }
    try (Follower follower = follow(IGNORE, 15)) {
      assertWaitsFor(follower, "lost");
      // Registering a customer who has no measure causes no event.
      client.addCustomers(List.of(Customer.of("lost", List.of())));
      node.sendCaughtUp();
      awaitLocks("later");
      assertFalse(mirror.status().isDegraded());
    }
  }

  @Test
  void oneFollowerWorksWhileACustomerIsUnknown() throws Exception {
    loseCustomers();
    try (Follower first = follow(IGNORE, 15);
        Follower second = follow(IGNORE, 15)) {
      node.decide("new", Measure.LOCK);
      Eventually.holds(
          "one of them stands by",
          () ->
              first.status().state() == State.STANDBY || second.status().state() == State.STANDBY);
      awaitLocks("A-1", "A-2", "new");
    }
  }

  @Test
  void removingAnUnknownCustomerEndsTheWait() throws Exception {
    loseCustomers();
    try (Follower follower = follow(IGNORE, 15)) {
      client.addCustomers(List.of(Customer.of("A-1", List.of())));
      node.remove("A-1");
      awaitLocks("A-2");
      assertEquals(Set.of("A-2"), follower.status().unknownCustomers());
    }
  }

  private void awaitLocks(String... references) throws Exception {
    Eventually.holds(
        "the mirror has " + List.of(references),
        () -> mirror.measures().keySet().equals(Set.of(references)));
  }

  @Test
  void lostCustomersStayLockedAcrossRestartsUntilForgotten() throws Exception {
    loseCustomers();
    Follower.Builder builder = Follower.builder(client, source, IGNORE);
    try (Follower follower = builder.start()) {
      assertWaitsFor(follower, "A-1", "A-2");
    }
    client.addCustomers(List.of(Customer.of("A-1", List.of())));
    try (Follower waiting = builder.start()) {
      assertWaitsFor(waiting, "A-2");
      try (Follower forgetting = builder.forgetUnknown().start()) {
        awaitMirror();
      }
      node.sendCaughtUp();
      Eventually.holds("it stops waiting", () -> !waiting.status().isDegraded());
      assertEquals(Map.of("A-1", Measure.LOCK), mirror.measures());
      Eventually.holds("the mirror recovers", () -> !mirror.status().isDegraded());
    }
  }

  @Test
  void aSupplierDropsOnlyTheCustomersThatItOmits() throws Exception {
    loseCustomers();
    node.refused = List.of("A-1");
    try (Follower follower =
        Follower.builder(client, source, IGNORE)
            .customers(() -> List.of(Customer.of("A-1", List.of())))
            .start()) {
      assertWaitsFor(follower, "A-1");
      assertEquals(Map.of("A-1", Measure.LOCK), mirror.measures());
      node.refused = List.of();
      node.sendCaughtUp();
      Eventually.holds("A-1 is registered again", () -> !mirror.status().isDegraded());
      assertEquals(Map.of("A-1", Measure.LOCK), mirror.measures());
    }
  }
}
