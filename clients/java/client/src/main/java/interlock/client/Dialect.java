package interlock.client;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** What differs between database servers. */
enum Dialect {
  POSTGRESQL {
    @Override
    Reset limitTransaction(Connection connection, long seconds) throws SQLException {
      // Some forks report version 9 and lack these settings.
      if (connection.getMetaData().getDatabaseMajorVersion() > 9) {
        execute(
            connection,
            "SET LOCAL lock_timeout = '"
                + seconds
                + "s'; SET LOCAL idle_in_transaction_session_timeout = '"
                + seconds
                + "s'");
      }
      return () -> {};
    }

    @Override
    boolean isIdle(Connection connection) throws SQLException {
      // SQL cannot tell: any statement would begin a transaction.
      try {
        Class<?> driver = Class.forName("org.postgresql.core.BaseConnection");
        return connection.isWrapperFor(driver)
            && driver
                .getMethod("getTransactionState")
                .invoke(connection.unwrap(driver))
                .toString()
                .equals("IDLE");
      } catch (ReflectiveOperationException otherDriver) {
        return false;
      }
    }
  },

  /** Also MariaDB: either driver can connect to either server. */
  MYSQL {
    @Override
    Reset limitTransaction(Connection connection, long seconds) throws SQLException {
      try (Statement statement = connection.createStatement();
          ResultSet row =
              statement.executeQuery("SELECT @@wait_timeout, @@innodb_lock_wait_timeout")) {
        row.next();
        String reset = timeouts(row.getLong(1), row.getLong(2));
        execute(connection, timeouts(seconds, seconds));
        return () -> execute(connection, reset);
      }
    }

    private String timeouts(long idle, long lock) {
      return "SET SESSION wait_timeout = " + idle + ", innodb_lock_wait_timeout = " + lock;
    }

    @Override
    boolean isIdle(Connection connection) throws SQLException {
      // This affects only the next transaction, and fails harmlessly inside one.
      try {
        execute(connection, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
        return true;
      } catch (SQLException failed) {
        if (!ACTIVE_TRANSACTION.equals(failed.getSQLState())) {
          throw failed;
        }
        return false;
      }
    }
  },

  OTHER;

  private static final String ACTIVE_TRANSACTION = "25001";

  /** Restores a connection's state before it returns to its pool. */
  interface Reset {
    void run() throws SQLException;
  }

  static Dialect of(Connection connection) throws SQLException {
    return switch (connection.getMetaData().getDatabaseProductName()) {
      case "PostgreSQL" -> POSTGRESQL;
      case "MySQL", "MariaDB" -> MYSQL;
      default -> OTHER;
    };
  }

  /**
   * Limits how long the transaction may be idle or wait for a lock. By default, servers keep the
   * locks of a frozen client for hours.
   */
  Reset limitTransaction(Connection connection, long seconds) throws SQLException {
    return () -> {};
  }

  /**
   * Whether it is certain that no transaction is open. If so, the caller must run and end the next
   * one.
   */
  boolean isIdle(Connection connection) throws SQLException {
    return false;
  }

  private static void execute(Connection connection, String command) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(command);
    }
  }
}
