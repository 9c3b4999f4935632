package interlock.client;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.sql.DataSource;

/**
 * What a {@link Follower} has written into the platform's own database: it answers without the
 * node.
 */
public final class Mirror {
  private final DataSource database;
  private final Tables tables;
  private final String follower;
  private final Duration maxAge;
  private final Measure onStale;

  private Mirror(
      DataSource database, Tables tables, String follower, Duration maxAge, Measure onStale) {
    this.database = database;
    this.tables = tables;
    this.follower = follower;
    this.maxAge = maxAge;
    this.onStale = onStale;
  }

  /** The mirror of the follower of that name. It may be at most 30 seconds old. */
  public static Mirror of(DataSource database, String follower) {
    return new Mirror(database, Tables.DEFAULT, follower, Duration.ofSeconds(30), null);
  }

  /** The same in other tables. */
  public Mirror tables(Tables tables) {
    return new Mirror(database, tables, follower, maxAge, onStale);
  }

  /**
   * The same with another age up to which it answers. It is up to five seconds old when all is
   * well.
   */
  public Mirror maxAge(Duration age) {
    return new Mirror(database, tables, follower, age, onStale);
  }

  /**
   * The same with an answer for when it is older. A graver measure in the mirror stays. Without
   * this, it throws an {@link StaleMirrorException} then.
   */
  public Mirror onStale(Measure measure) {
    return new Mirror(database, tables, follower, maxAge, measure);
  }

  /** Which measure to enforce for a customer, by the platform's own reference. */
  public MirrorAnswer lookup(String reference) throws SQLException {
    MirrorAnswer stored = stored(Objects.requireNonNull(reference, "reference"));
    // A time in the future counts as age too: otherwise a wrong clock would hide a dead follower.
    if (Duration.between(stored.asOf(), Instant.now()).abs().compareTo(maxAge) <= 0) {
      return stored;
    } else if (onStale == null) {
      throw new StaleMirrorException(stored.asOf());
    }
    return stored.stale(onStale);
  }

  /** All customers with a measure, by reference, whatever the age. For reports and comparisons. */
  public Map<String, Measure> measures() throws SQLException {
    Map<String, Measure> measures = new TreeMap<>();
    read((connection, isInSnapshot) -> FollowerStore.rows(connection, tables, follower))
        .forEach((reference, row) -> measures.put(reference, row.measure()));
    return measures;
  }

  /** When the mirror was up to date last; 1970 if never. */
  public Instant asOf() throws SQLException {
    return stored("").asOf();
  }

  /** What the follower last stored about its node. */
  public MirrorStatus status() throws SQLException {
    return stored("").status();
  }

  private MirrorAnswer stored(String reference) throws SQLException {
    // A status row whose as_of differs from that of the follower's row is outdated.
    String query =
        "SELECT f.as_of, m.measure, m.customer_group, m.since, s.node_cursor FROM "
            + tables.follower
            + " f LEFT JOIN "
            + tables.follower
            + " s ON s.name = ? AND s.as_of = f.as_of LEFT JOIN "
            + tables.mirror
            + " m ON m.follower = f.name AND m.reference = ? WHERE f.name = ?";
    return read((connection, isInSnapshot) -> {
      try (PreparedStatement statement = connection.prepareStatement(query)) {
        statement.setString(1, MirrorStatus.rowName(follower));
        statement.setString(2, reference);
        statement.setString(3, follower);
        try (ResultSet rows = statement.executeQuery()) {
          return answer(reference, rows, isInSnapshot);
        }
      }
    });
  }

  private static MirrorAnswer answer(String reference, ResultSet rows, boolean isInSnapshot)
      throws SQLException {
    MirrorRow row = MirrorRow.none(reference, "");
    if (!rows.next()) {
      return new MirrorAnswer(row, null, Instant.EPOCH, MirrorStatus.UNKNOWN, isInSnapshot);
    }
    String measure = rows.getString(2);
    if (measure != null) {
      row =
          new MirrorRow(
              reference,
              rows.getString(3),
              Measure.valueOf(measure),
              Wire.instant(rows.getLong(4)));
    }
    String words = rows.getString(5);
    MirrorStatus status = words == null ? MirrorStatus.UNKNOWN : new MirrorStatus(words);
    return new MirrorAnswer(row, null, Wire.instant(rows.getLong(1)), status, isInSnapshot);
  }

  private interface Read<T> {
    T run(Connection connection, boolean isInSnapshot) throws SQLException;
  }

  /**
   * Under REPEATABLE READ, a transaction left open would hide later commits from the next read.
   * This ends one that it began, but never one of the caller's.
   */
  private <T> T read(Read<T> read) throws SQLException {
    try (Connection connection = database.getConnection()) {
      if (connection.getAutoCommit()
          || connection.getTransactionIsolation() <= Connection.TRANSACTION_READ_COMMITTED) {
        return read.run(connection, false);
      }
      if (!Dialect.of(connection).isIdle(connection)) {
        return read.run(connection, true);
      }
      // A transaction manager may forbid Connection.rollback.
      try (Statement end = connection.createStatement()) {
        try {
          return read.run(connection, false);
        } finally {
          end.execute("ROLLBACK");
        }
      }
    }
  }
}
