package interlock.examples.loans;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/** Runs SQL commands on one connection. */
record Sql(Connection connection) {
  static final int BATCH = 1_000;

  /** A function that may fail with an SQL error. */
  interface Step<A, R> {
    R apply(A argument) throws SQLException;
  }

  /** Runs the work, and commits if it throws nothing. */
  static <T> T transaction(DataSource database, Step<Sql, T> work) throws SQLException {
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      try {
        T result = work.apply(new Sql(connection));
        connection.commit();
        return result;
      } catch (SQLException | RuntimeException failed) {
        connection.rollback();
        throw failed;
      }
    }
  }

  static void createTables(DataSource database) throws IOException, SQLException {
    try (var schema = Sql.class.getResourceAsStream("schema.sql")) {
      for (String command :
          new String(schema.readAllBytes(), StandardCharsets.UTF_8).strip().split(";")) {
        transaction(database, sql -> sql.update(command));
      }
    }
  }

  int update(String command, Object... values) throws SQLException {
    return run(command, values, PreparedStatement::executeUpdate);
  }

  <T> List<T> query(String query, Step<ResultSet, T> read, Object... values) throws SQLException {
    return run(
        query,
        values,
        statement -> {
          List<T> results = new ArrayList<>();
          for (ResultSet rows = statement.executeQuery(); rows.next(); ) {
            results.add(read.apply(rows));
          }
          return results;
        });
  }

  /** Returns the row with that key, or throws {@link java.util.NoSuchElementException}. */
  <T> T one(String query, Step<ResultSet, T> read, String key) throws SQLException {
    return query(query, read, key).stream().findFirst().orElseThrow();
  }

  private <T> T run(String command, Object[] values, Step<PreparedStatement, T> execute)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(command)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return execute.apply(statement);
    }
  }
}
