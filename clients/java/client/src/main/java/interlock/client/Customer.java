package interlock.client;

import interlock.v1.CustomersOuterClass;
import java.util.Collection;

/** A customer of this platform, to be told to its node. */
public final class Customer {
  private final CustomersOuterClass.Customer message;

  private Customer(CustomersOuterClass.Customer message) {
    this.message = message;
  }

  /**
   * A customer.
   *
   * @param reference the platform's own reference, 1 to 128 bytes without this customer's
   *     identifiers
   * @param identifiers all that the platform has of him, 1 to 16
   */
  public static Customer of(String reference, Collection<Subject> identifiers) {
    CustomersOuterClass.Customer.Builder message =
        CustomersOuterClass.Customer.newBuilder().setReference(reference);
    identifiers.forEach(subject -> message.addIdentifiers(subject.message()));
    return new Customer(message.build());
  }

  /** The same in a group of the node's configuration. */
  public Customer group(String group) {
    return new Customer(message.toBuilder().setGroup(group).build());
  }

  CustomersOuterClass.Customer message() {
    return message;
  }
}
