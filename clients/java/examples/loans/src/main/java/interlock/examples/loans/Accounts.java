package interlock.examples.loans;

import interlock.client.AddedCustomers;
import interlock.client.Change;
import interlock.client.Customer;
import interlock.client.InterlockClient;
import interlock.client.Measure;
import interlock.client.Subject;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens accounts, registers them with the node, and enforces the follower's changes. */
record Accounts(InterlockClient node, DataSource database) {
  private static final Logger LOG = LoggerFactory.getLogger(Accounts.class);

  /** A customer's account. */
  record Account(String customer, String idNumber, String device, Measure measure) {
    static Account read(ResultSet row) throws SQLException {
      return new Account(
          row.getString("customer"),
          row.getString("id_number"),
          row.getString("device"),
          Measure.valueOf(row.getString("measure")));
    }

    List<Subject> identifiers() {
      return List.of(Subject.idNumber(idNumber), Subject.device(device));
    }

    Customer registration() {
      return Customer.of(customer, identifiers());
    }
  }

  /** Opens an account. If the node is unavailable, the caller repeats the request. */
  void open(String customer, String idNumber, String device) throws SQLException {
    // The row must exist before the node knows the customer, or the follower could not lock it.
    Account account =
        Sql.transaction(
            database,
            sql -> {
              String find = "SELECT * FROM account WHERE customer = ?";
              if (sql.query(find, Account::read, customer).isEmpty()) {
                sql.update(
                    "INSERT INTO account VALUES (?, ?, ?, FALSE, 'NONE')",
                    customer,
                    idNumber,
                    device);
              }
              return sql.one(find, Account::read, customer);
            });
    if (!account.idNumber().equals(idNumber) || !account.device().equals(device)) {
      throw new IllegalArgumentException("this customer exists with other identifiers");
    }
    String refusal = register(List.of(account)).refused().get(0);
    if (refusal != null) {
      Sql.transaction(
          database,
          sql -> sql.update("DELETE FROM account WHERE customer = ? AND NOT is_open", customer));
      throw new IllegalArgumentException(refusal);
    }
    Sql.transaction(
        database,
        sql -> sql.update("UPDATE account SET is_open = TRUE WHERE customer = ?", customer));
  }

  /** Returns an open account. */
  Account get(String customer) throws SQLException {
    return Sql.transaction(
        database,
        sql ->
            sql.one(
                "SELECT * FROM account WHERE customer = ? AND is_open", Account::read, customer));
  }

  List<Account> all() throws SQLException {
    return Sql.transaction(database, sql -> sql.query("SELECT * FROM account", Account::read));
  }

  AddedCustomers register(List<Account> accounts) {
    AddedCustomers added = node.addCustomers(accounts.stream().map(Account::registration).toList());
    added
        .refused()
        .forEach((i, why) -> LOG.error("customer {}: {}", accounts.get(i).customer(), why));
    added
        .warnings()
        .forEach((i, why) -> LOG.warn("customer {}: {}", accounts.get(i).customer(), why));
    return added;
  }

  /** Enforces a change, in the transaction of the follower. */
  static void enforce(Connection connection, Change change) throws SQLException {
    Sql sql = new Sql(connection);
    String after = change.after().name();
    String why =
        change.ended().map(ending -> ending.because().name()).orElse(change.because().name());
    sql.update("UPDATE account SET measure = ? WHERE customer = ?", after, change.reference());
    sql.update(
        "INSERT INTO account_history VALUES (?, ?, ?, ?)",
        change.reference(),
        change.before().name(),
        after,
        why);
  }
}
