package interlock.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import javax.sql.DataSource;

/** The two tables of followers and mirrors, in PostgreSQL, MariaDB or MySQL. */
public final class Tables {
  private static final String FOLLOWER = "interlock_follower";
  private static final String MIRROR = "interlock_mirror";

  /** The tables as the SQL files name them: interlock_follower and interlock_mirror. */
  public static final Tables DEFAULT = new Tables(FOLLOWER, MIRROR);

  final String follower;
  final String mirror;

  private Tables(String follower, String mirror) {
    this.follower = follower;
    this.mirror = mirror;
  }

  /** Tables with other names, which may have a schema before them. */
  public static Tables named(String follower, String mirror) {
    for (String name : new String[] {follower, mirror}) {
      if (!name.matches("([A-Za-z_][A-Za-z0-9_]*\\.)?[A-Za-z_][A-Za-z0-9_]*")) {
        throw new IllegalArgumentException(
            "the table's name " + name + " has other signs than letters, digits and _");
      }
    }
    return new Tables(follower, mirror);
  }

  /** Creates the tables where they are missing. */
  public void create(DataSource database) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      Dialect dialect = Dialect.of(connection);
      String script = read(dialect == Dialect.POSTGRESQL ? "postgresql.sql" : "mariadb.sql");
      if (dialect == Dialect.MYSQL) {
        script = script.replace("utf8mb4_nopad_bin", collation(statement));
      }
      try {
        for (String command : script.replaceAll("--.*", "").split(";")) {
          if (!command.trim().isEmpty()) {
            statement.execute(command.replace(FOLLOWER, follower).replace(MIRROR, mirror));
          }
        }
      } catch (SQLException failed) {
        if (dialect != Dialect.OTHER) {
          throw failed;
        }
        throw new SQLFeatureNotSupportedException(
            "cannot create the tables in "
                + connection.getMetaData().getDatabaseProductName()
                + ": create them yourself, following postgresql.sql",
            failed);
      }
      if (!connection.getAutoCommit()) {
        connection.commit();
      }
    }
  }

  /** The server's exact collation. MySQL before 8.0.17 has none that sees trailing spaces. */
  private static String collation(Statement statement) throws SQLException {
    String query = "SHOW COLLATION WHERE Collation IN ('utf8mb4_nopad_bin', 'utf8mb4_0900_bin')";
    try (ResultSet rows = statement.executeQuery(query)) {
      return rows.next() ? rows.getString(1) : "utf8mb4_bin";
    }
  }

  private static String read(String name) {
    try (InputStream file = Tables.class.getResourceAsStream(name)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
