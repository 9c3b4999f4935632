package interlock.client;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** A follower's place and mirror in the caller's database. */
final class FollowerStore {
  private static final long MAX_TIMEOUT_SECONDS = 3_600;

  private final DataSource database;
  private final Tables tables;
  private final String name;
  private final long timeoutSeconds;
  private final Supplier<MirrorStatus> status;

  /** Twice the duration of the last work if it failed, so that a slow handler succeeds on retry. */
  private long retrySeconds;

  /** Every transaction stores the current {@code status}, and may be idle for {@code timeout}. */
  FollowerStore(
      DataSource database,
      Tables tables,
      String name,
      Duration timeout,
      Supplier<MirrorStatus> status) {
    this.database = database;
    this.tables = tables;
    this.name = name;
    this.timeoutSeconds = timeout.getSeconds();
    this.status = status;
  }

  /** How far a follower is. The cursor is null if it has never had the whole state. */
  record Place(String cursor, long asOf) {}

  /** What is done in a transaction. */
  interface Work {
    void run(Connection connection) throws Exception;
  }

  /** Another follower of the same name has gone on from the place where this one was. */
  static final class OvertakenException extends Exception {
    private static final long serialVersionUID = 1L;
  }

  /** The stored place; adds the follower's row if it is missing. */
  Place place() throws SQLException {
    return query(this::place);
  }

  private Place place(Connection connection) throws SQLException {
    Place place = read(connection, name, "");
    if (place == null) {
      try {
        insert(connection, name);
      } catch (SQLException failed) {
        if (failed.getSQLState() == null || !failed.getSQLState().startsWith("23")) {
          throw failed;
        }
        // Another follower of the same name has just added it.
      }
      place = read(connection, name, "");
    }
    return place;
  }

  private Place read(Connection connection, String key, String lock) throws SQLException {
    String query = "SELECT node_cursor, as_of FROM " + tables.follower + " WHERE name = ?" + lock;
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setString(1, key);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() ? new Place(rows.getString(1), rows.getLong(2)) : null;
      }
    }
  }

  /**
   * Does the work and moves the follower on, in one transaction. The lock on the follower's row
   * comes first: who holds it alone decides whether the stored place is still {@code from}. The
   * next place is read from {@code to} after the work.
   */
  void advance(String from, Supplier<String> to, Instant asOf, Work work) throws Exception {
    transaction(connection -> {
      Place stored = lock(connection, from);
      long started = System.nanoTime();
      try {
        work.run(connection);
        // A time far ahead comes from a wrong clock, and must not outlast it.
        boolean isAhead = stored.asOf() > Wire.micros(Instant.now().plusSeconds(timeoutSeconds));
        Place next = new Place(to.get(), Math.max(isAhead ? 0 : stored.asOf(), Wire.micros(asOf)));
        update(connection, name, next);
        writeStatus(connection, status.get(), next.asOf());
      } catch (Exception failed) {
        retrySeconds = TimeUnit.NANOSECONDS.toSeconds(2 * (System.nanoTime() - started));
        throw failed;
      }
    });
    if (!Objects.equals(from, to.get())) {
      retrySeconds = 0;
    }
  }

  /** Stores the status without advancing. */
  void report(String cursor) throws Exception {
    advance(cursor, () -> cursor, Instant.EPOCH, connection -> {});
  }

  /** Tells standbys to take over. */
  void release(String cursor) throws Exception {
    transaction(connection ->
        writeStatus(connection, status.get().stopped(), lock(connection, cursor).asOf));
  }

  /** Whether the follower that wrote {@code place} has stopped cleanly. */
  boolean isReleased(Place place) throws Exception {
    Place row = query(connection -> read(connection, MirrorStatus.rowName(name), ""));
    return row != null
        && row.asOf() == place.asOf()
        && row.cursor() != null
        && new MirrorStatus(row.cursor()).isStopped();
  }

  private Place lock(Connection connection, String cursor) throws SQLException, OvertakenException {
    Place stored = read(connection, name, " FOR UPDATE");
    if (stored == null || !Objects.equals(stored.cursor(), cursor)) {
      throw new OvertakenException();
    }
    return stored;
  }

  private void writeStatus(Connection connection, MirrorStatus status, long asOf)
      throws SQLException {
    String key = MirrorStatus.rowName(name);
    if (read(connection, key, "") == null) {
      insert(connection, key);
    }
    update(connection, key, new Place(status.toString(), asOf));
  }

  private void insert(Connection connection, String key) throws SQLException {
    String insert = "INSERT INTO " + tables.follower + " (name, as_of) VALUES (?, 0)";
    try (PreparedStatement statement = connection.prepareStatement(insert)) {
      statement.setString(1, key);
      statement.executeUpdate();
    }
  }

  private void update(Connection connection, String key, Place place) throws SQLException {
    String update = "UPDATE " + tables.follower + " SET node_cursor = ?, as_of = ? WHERE name = ?";
    try (PreparedStatement statement = connection.prepareStatement(update)) {
      statement.setString(1, place.cursor());
      statement.setLong(2, place.asOf());
      statement.setString(3, key);
      statement.executeUpdate();
    }
  }

  private interface Query<T> {
    T run(Connection connection) throws SQLException;
  }

  /** Runs in auto-commit mode, so that it sees the latest commit at any isolation level. */
  private <T> T query(Query<T> query) throws SQLException {
    try (Connection connection = database.getConnection()) {
      boolean commitsAlways = connection.getAutoCommit();
      connection.setAutoCommit(true);
      T result = query.run(connection);
      connection.setAutoCommit(commitsAlways);
      return result;
    }
  }

  private void transaction(Work work) throws Exception {
    try (Connection connection = database.getConnection()) {
      boolean commitsAlways = connection.getAutoCommit();
      connection.setAutoCommit(false);
      Dialect.Reset timeouts = () -> {};
      try {
        if (!commitsAlways) {
          // Some pools leave the previous user's snapshot open.
          connection.rollback();
        }
        long seconds = Math.min(Math.max(timeoutSeconds, retrySeconds), MAX_TIMEOUT_SECONDS);
        timeouts = Dialect.of(connection).limitTransaction(connection, seconds);
        work.run(connection);
        connection.commit();
        timeouts.run();
        connection.setAutoCommit(commitsAlways);
      } catch (Throwable failed) {
        try {
          connection.rollback();
          timeouts.run();
          connection.setAutoCommit(commitsAlways);
        } catch (SQLException lost) {
          failed.addSuppressed(lost);
        }
        throw failed;
      }
    }
  }

  /** The mirror's row of a customer; with NONE where there is no row. */
  MirrorRow row(Connection connection, String reference) throws SQLException {
    String query =
        "SELECT reference, customer_group, measure, since FROM "
            + tables.mirror
            + " WHERE follower = ? AND reference = ?";
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setString(1, name);
      statement.setString(2, reference);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() ? row(rows) : MirrorRow.none(reference, "");
      }
    }
  }

  /** All rows of the mirror. */
  Map<String, MirrorRow> rows() throws SQLException {
    return query(connection -> rows(connection, tables, name));
  }

  static Map<String, MirrorRow> rows(Connection connection, Tables tables, String name)
      throws SQLException {
    String query =
        "SELECT reference, customer_group, measure, since FROM "
            + tables.mirror
            + " WHERE follower = ?";
    Map<String, MirrorRow> mirror = new HashMap<>();
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setString(1, name);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          MirrorRow row = row(rows);
          mirror.put(row.reference(), row);
        }
      }
    }
    return mirror;
  }

  /**
   * Checks rows that were read before this transaction. A follower that withholds changes writes
   * without moving the cursor.
   */
  void checkUnchanged(Connection connection, Map<String, MirrorRow> earlier)
      throws SQLException, OvertakenException {
    for (MirrorRow row : rows(connection, tables, name).values()) {
      MirrorRow before = earlier.get(row.reference());
      if (before == null || before.measure() != row.measure()) {
        throw new OvertakenException();
      }
    }
  }

  private static MirrorRow row(ResultSet rows) throws SQLException {
    return new MirrorRow(
        rows.getString(1),
        rows.getString(2),
        Measure.valueOf(rows.getString(3)),
        Wire.instant(rows.getLong(4)));
  }

  /** Writes a customer's row, where {@code before} is the one that is there. */
  void write(Connection connection, MirrorRow before, MirrorRow after) throws SQLException {
    String key = " WHERE follower = ? AND reference = ?";
    if (after.measure() == Measure.NONE) {
      try (PreparedStatement statement =
          connection.prepareStatement("DELETE FROM " + tables.mirror + key)) {
        statement.setString(1, name);
        statement.setString(2, after.reference());
        statement.executeUpdate();
      }
      return;
    }
    String command =
        before.measure() == Measure.NONE
            ? "INSERT INTO "
                + tables.mirror
                + " (customer_group, measure, since, follower, reference) VALUES (?, ?, ?, ?, ?)"
            : "UPDATE " + tables.mirror + " SET customer_group = ?, measure = ?, since = ?" + key;
    try (PreparedStatement statement = connection.prepareStatement(command)) {
      statement.setString(1, after.group());
      statement.setString(2, after.measure().name());
      statement.setLong(3, Wire.micros(after.since()));
      statement.setString(4, name);
      statement.setString(5, after.reference());
      statement.executeUpdate();
    }
  }
}
