package interlock.client;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.mysql.cj.jdbc.MysqlDataSource;
import java.net.URI;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A real database server, as scripts/databases gives it to tests. */
public enum Database {
  POSTGRES("INTERLOCK_POSTGRES"),
  MARIADB("INTERLOCK_MARIADB"),
  MYSQL("INTERLOCK_MYSQL");

  private final String variable;

  Database(String variable) {
    this.variable = variable;
  }

  /** One server for each SQL dialect, or all servers in the full run. */
  static Database[] dialects() {
    return Boolean.getBoolean("full") ? values() : new Database[] {POSTGRES, MYSQL};
  }

  DataSource source() throws SQLException {
    return source(null);
  }

  /** A source whose connections begin in a new schema. */
  public DataSource newSchema() throws SQLException {
    String schema = "test_" + UUID.randomUUID().toString().replace("-", "");
    try (Connection connection = source().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE SCHEMA " + schema);
    }
    return source(schema);
  }

  private DataSource source(String schema) throws SQLException {
    URI uri = address();
    String[] user = uri.getUserInfo().split(":");
    String server = uri.getHost() + ":" + uri.getPort();
    if (this == POSTGRES) {
      PGSimpleDataSource source = new PGSimpleDataSource();
      source.setUrl("jdbc:postgresql://" + server + uri.getPath());
      source.setUser(user[0]);
      source.setPassword(user[1]);
      source.setCurrentSchema(schema);
      return source;
    }
    String database = schema == null ? uri.getPath() : "/" + schema;
    if (this == MYSQL) {
      return withMysqlDriver(uri, database);
    }
    MariaDbDataSource source =
        new MariaDbDataSource("jdbc:mariadb://" + server + database + "?sslMode=disable");
    source.setUser(user[0]);
    source.setPassword(user[1]);
    return source;
  }

  DataSource withMysqlDriver() {
    URI uri = address();
    return withMysqlDriver(uri, uri.getPath());
  }

  private static DataSource withMysqlDriver(URI uri, String database) {
    MysqlDataSource source = new MysqlDataSource();
    source.setUrl(
        "jdbc:mysql://"
            + uri.getAuthority()
            + database
            + "?sslMode=DISABLED&allowPublicKeyRetrieval=true");
    return source;
  }

  private URI address() {
    String address = System.getenv(variable);
    assumeTrue(address != null, variable + " is not set: run clients/java/test");
    return URI.create(address);
  }

  /** Tables that no other test has. */
  Tables tables(DataSource source) throws Exception {
    String suffix = UUID.randomUUID().toString().replace("-", "");
    Tables tables = Tables.named("follower_" + suffix, "mirror_" + suffix);
    tables.create(source);
    return tables;
  }

  /** Ends all other connections of the server to its clients, as a restart does. */
  public void dropConnections(DataSource source) throws Exception {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      if (this == POSTGRES) {
        statement.execute(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                + " WHERE pid <> pg_backend_pid() AND datname = current_database()");
        return;
      }
      List<Long> others = new ArrayList<>();
      String query =
          "SELECT id FROM information_schema.processlist"
              + " WHERE id <> CONNECTION_ID() AND user = SUBSTRING_INDEX(USER(), '@', 1)";
      try (ResultSet rows = statement.executeQuery(query)) {
        while (rows.next()) {
          others.add(rows.getLong(1));
        }
      }
      for (long other : others) {
        try {
          statement.execute("KILL " + other);
        } catch (SQLException gone) {
          // It was closed meanwhile.
        }
      }
    }
  }
}
