package interlock.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import interlock.client.FollowerStatus.State;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Followers in real databases, at a node that breaks off when the test says so. */
class FollowerTest {
  private FakeNode node;
  private InterlockClient client;
  private DataSource source;
  private Tables tables;
  private String log;

  @BeforeEach
  void start() throws Exception {
    node = new FakeNode();
    client = node.client(FakeNode.builder());
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private void use(Database database) throws Exception {
    source = database.source();
    tables = database.tables(source);
    log = tables.mirror.replace("mirror", "log");
    run(
        "CREATE TABLE "
            + log
            + " (reference VARCHAR(128), before_ VARCHAR(32), after_ VARCHAR(32))");
  }

  private void run(String command) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(command);
    }
  }

  /** What a platform does: it writes with the connection that it gets. */
  private void write(Connection connection, Change change) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO " + log + " VALUES (?, ?, ?)")) {
      insert.setString(1, change.reference());
      insert.setString(2, change.before().name());
      insert.setString(3, change.after().name());
      insert.executeUpdate();
    }
  }

  private List<String> written() throws SQLException {
    List<String> lines = new ArrayList<>();
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT * FROM " + log)) {
      while (rows.next()) {
        lines.add(rows.getString(1) + " " + rows.getString(2) + " " + rows.getString(3));
      }
    }
    return lines;
  }

  private Follower follow(ChangeHandler handler) {
    return Follower.builder(client, source, handler)
        .name("loans")
        .tables(tables)
        .takeOver(Duration.ofSeconds(1))
        .start();
  }

  private Mirror mirror() {
    return Mirror.of(source, "loans").tables(tables);
  }

  private void awaitMirror() throws Exception {
    Eventually.holds(
        "the mirror equals the node", () -> mirror().measures().equals(node.measures()));
  }

  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void tellsEachChangeOnceWithWhatTheHandlerWrites(Database database) throws Exception {
    use(database);
    node.decide("A-1", Measure.LOCK);
    List<Change> changes = new CopyOnWriteArrayList<>();
    ChangeHandler handler =
        (connection, change) -> {
          write(connection, change);
          changes.add(change);
        };
    try (Follower follower = follow(handler)) {
      Eventually.holds("it follows", () -> follower.status().state() == State.FOLLOWING);
      node.decide("A-2", Measure.FREEZE);
      node.decide("a-2", Measure.REVIEW);
      node.decide("A-1", Measure.NONE);
      awaitMirror();
    }
    assertEquals(
        List.of("A-1 NONE LOCK", "A-2 NONE FREEZE", "a-2 NONE REVIEW", "A-1 LOCK NONE"), written());
    assertTrue(changes.get(0).isFromSnapshot());
    assertEquals("retail", changes.get(1).group());
    assertEquals(EndedBecause.REPAID, changes.get(3).ended().orElseThrow().because());
  }

  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void rollsBackWhatAFailingHandlerWrote(Database database) throws Exception {
    use(database);
    AtomicInteger failures = new AtomicInteger(3);
    ChangeHandler handler =
        (connection, change) -> {
          write(connection, change);
          if (failures.getAndDecrement() > 0) {
            throw new IllegalStateException("the ledger is closed");
          }
        };
    try (Follower follower = follow(handler)) {
      Eventually.holds("it follows", () -> follower.status().state() == State.FOLLOWING);
      node.decide("A-1", Measure.LOCK);
      awaitMirror();
    }
    assertEquals(List.of("A-1 NONE LOCK"), written());
  }

  /** Else nobody would see that it does not get on, and it would try without a pause. */
  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void saysSoWhileAHandlerFails(Database database) throws Exception {
    use(database);
    Set<State> states = EnumSet.noneOf(State.class);
    AtomicInteger calls = new AtomicInteger();
    AtomicReference<Follower> itself = new AtomicReference<>();
    ChangeHandler handler =
        (connection, change) -> {
          if (calls.getAndIncrement() > 0) {
            states.add(itself.get().status().state());
          }
          throw new IllegalStateException("the ledger is closed");
        };
    try (Follower follower = follow(handler)) {
      itself.set(follower);
      Eventually.holds("it follows", () -> follower.status().state() == State.FOLLOWING);
      node.decide("A-1", Measure.LOCK);
      Eventually.holds("it tries again", () -> calls.get() > 4);
    }
    assertEquals(EnumSet.of(State.RETRYING), states);
  }

  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void tellsTheNodeItsCustomersBeforeItCompares(Database database) throws Exception {
    use(database);
    node.decide("A-1", Measure.LOCK);
    List<Customer> customers =
        List.of(Customer.of("A-1", List.of()), Customer.of("A-2", List.of()));
    List<Change> changes = new CopyOnWriteArrayList<>();
    try (Follower follower =
        Follower.builder(client, source, (connection, change) -> changes.add(change))
            .name("loans")
            .tables(tables)
            .customers(() -> customers)
            .start()) {
      awaitMirror();
      node.forgetCustomers(Map.of("A-1", Measure.LOCK), Map.of("A-2", Measure.FREEZE));
      Eventually.holds("A-2 is told", () -> changes.size() == 2);
      awaitMirror();
    }
    assertEquals("A-2: NONE -> FREEZE", changes.get(1).toString());
    assertEquals(2, mirror().measures().size());
  }

  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void refusesHandlersThatEndTheTransaction(Database database) throws Exception {
    use(database);
    node.decide("A-1", Measure.LOCK);
    ChangeHandler handler =
        (connection, change) -> {
          write(connection, change);
          connection.commit();
        };
    try (Follower follower = follow(handler)) {
      Eventually.holds("it fails", () -> follower.status().problem().isPresent());
      assertTrue(follower.status().problem().orElseThrow().getMessage().contains("commit"));
    }
    assertEquals(List.of(), written());
  }

  /** A node with other data does not know what it has not told: the mirror does. */
  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void tellsWhoseMeasureHasEndedWhileItWasAway(Database database) throws Exception {
    use(database);
    node.decide("A-1", Measure.LOCK);
    node.decide("A-2", Measure.LOCK);
    node.decide("A-3", Measure.REVIEW);
    List<Change> changes = new CopyOnWriteArrayList<>();
    try (Follower follower = follow((connection, change) -> changes.add(change))) {
      awaitMirror();
    }
    assertEquals(3, changes.size());
    changes.clear();
    // A-1 is open again, A-2 is no customer any more, A-3 is locked, A-4 is new.
    Map<String, Measure> restored =
        Map.of("A-1", Measure.NONE, "A-3", Measure.LOCK, "A-4", Measure.FREEZE);
    node.replaceData(restored);
    try (Follower follower =
        Follower.builder(client, source, (connection, change) -> changes.add(change))
            .name("loans")
            .tables(tables)
            .forgetUnknown()
            .start()) {
      awaitMirror();
      node.decide("A-4", Measure.NONE);
      awaitMirror();
    }
    Map<String, Change> told = new HashMap<>();
    changes.subList(0, 4).forEach(change -> told.put(change.reference(), change));
    assertEquals(Measure.NONE, told.get("A-1").after());
    assertFalse(told.get("A-1").isRemoved());
    assertTrue(told.get("A-2").isRemoved());
    assertEquals(Measure.REVIEW, told.get("A-3").before());
    assertEquals(Measure.FREEZE, told.get("A-4").after());
    assertEquals(5, changes.size());
  }

  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void opensNobodyWhenTheNodeHasLostItsCustomers(Database database) throws Exception {
    use(database);
    node.decide("A-1", Measure.LOCK);
    // Not even an empty supplier has everybody forgotten.
    try (Follower follower =
        Follower.builder(client, source, (connection, change) -> {})
            .name("loans")
            .tables(tables)
            .customers(List::of)
            .start()) {
      awaitMirror();
      node.replaceData(Map.of());
      Eventually.holds("it waits", () -> mirror().status().unknownCustomers() == 1);
      assertEquals(Map.of("A-1", Measure.LOCK), mirror().measures());
      node.replaceData(Map.of("A-1", Measure.FREEZE));
      awaitMirror();
    }
  }

  /**
   * Two at a time, with streams and connections that break: what each change wrote is there once.
   */
  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void twoOfOneNameDoTheWorkOfOne(Database database) throws Exception {
    use(database);
    Random random = new Random(7);
    try (Follower one = follow(this::write);
        Follower other = follow(this::write)) {
      for (int i = 0; i < 300; i++) {
        Measure[] measures = Measure.values();
        node.decide("A-" + random.nextInt(20), measures[random.nextInt(measures.length)]);
        if (i % 60 == 59) {
          node.breakStreams();
          database.dropConnections(source);
        }
      }
      awaitMirror();
    }
    // Each change begins where the one before has ended.
    Map<String, String> now = new HashMap<>();
    for (String line : written()) {
      String[] parts = line.split(" ");
      assertEquals(now.getOrDefault(parts[0], "NONE"), parts[1], line);
      now.put(parts[0], parts[2]);
    }
    now.values().removeIf("NONE"::equals);
    Map<String, String> expected = new HashMap<>();
    node.measures().forEach((reference, measure) -> expected.put(reference, measure.name()));
    assertEquals(expected, now);
  }

  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void aSecondOneTakesOver(Database database) throws Exception {
    use(database);
    Follower first = follow(this::write);
    Eventually.holds("it follows", () -> first.status().state() == State.FOLLOWING);
    try (Follower second = follow(this::write)) {
      Eventually.holds("it follows too", () -> second.status().state() == State.FOLLOWING);
      node.decide("A-1", Measure.LOCK);
      Eventually.holds(
          "one of them stands by",
          () ->
              first.status().state() == State.STANDBY || second.status().state() == State.STANDBY);
      first.close();
      assertEquals(State.STOPPED, first.status().state());
      node.decide("A-1", Measure.NONE);
      awaitMirror();
    }
    assertEquals(List.of("A-1 NONE LOCK", "A-1 LOCK NONE"), written());
  }

  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void theMirrorSaysHowOldItIs(Database database) throws Exception {
    use(database);
    assertThrows(NullPointerException.class, () -> mirror().lookup(null));
    assertThrows(StaleMirrorException.class, () -> mirror().lookup("A-1"));
    node.decide("A-1", Measure.LOCK);
    Instant before = Instant.now();
    try (Follower follower = follow((connection, change) -> {})) {
      awaitMirror();
      assertEquals(Measure.LOCK, mirror().lookup("A-1").apply());
      assertEquals(Measure.NONE, mirror().lookup("A-2").apply());
      assertFalse(mirror().lookup("A-2").isStale());
      Instant first = mirror().asOf();
      assertTrue(first.isAfter(before.minusSeconds(1)));
      node.setHeartbeat(FakeNode.READY.toBuilder().setEarly(true).setOutdatedCustomers(1).build());
      Eventually.holds("the warning is stored", () -> mirror().status().outdatedCustomers() == 1);
      assertEquals(first, mirror().asOf());
      node.setHeartbeat(FakeNode.READY);
      Eventually.holds("it is renewed", () -> mirror().asOf().isAfter(first));
    }
    Mirror old = mirror().maxAge(Duration.ZERO).onStale(Measure.REVIEW);
    assertEquals(Measure.LOCK, old.lookup("A-1").apply());
    assertEquals(Measure.REVIEW, old.lookup("A-2").apply());
    assertTrue(old.lookup("A-2").isStale());
  }

  @ParameterizedTest
  @MethodSource("interlock.client.Database#dialects")
  void removedCustomersLeaveTheMirror(Database database) throws Exception {
    use(database);
    List<Change> changes = new CopyOnWriteArrayList<>();
    node.decide("A-1", Measure.LOCK);
    try (Follower follower = follow((connection, change) -> changes.add(change))) {
      awaitMirror();
      node.remove("A-1");
      awaitMirror();
    }
    assertTrue(changes.get(1).isRemoved());
    assertEquals(Measure.NONE, changes.get(1).after());
  }
}
