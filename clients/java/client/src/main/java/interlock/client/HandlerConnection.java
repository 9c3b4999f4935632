package interlock.client;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;

/** A follower's connection as its handler gets it: the transaction stays the follower's. */
final class HandlerConnection {
  private static final Set<String> NOT_ITS_OWN =
      Set.of("commit", "setAutoCommit", "close", "abort");

  private HandlerConnection() {}

  static Connection of(Connection connection) {
    return (Connection)
        Proxy.newProxyInstance(
            HandlerConnection.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              boolean isWholeRollback = method.getName().equals("rollback") && arguments == null;
              if (NOT_ITS_OWN.contains(method.getName()) || isWholeRollback) {
                throw new SQLException(
                    "the follower ends the transaction, not its handler: " + method.getName());
              }
              try {
                return method.invoke(connection, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
  }
}
