package interlock.client;

import interlock.v1.BorrowerOuterClass;
import interlock.v1.PlatformOuterClass;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A person, named by identifiers or by a customer reference. */
public final class Borrower {
  private final List<Subject> identifiers;
  private final String customer;

  private Borrower(Collection<Subject> identifiers, String customer) {
    this.identifiers = new ArrayList<>(identifiers);
    this.customer = customer;
  }

  /** By 1 to 16 identifiers, in any order. */
  public static Borrower of(Subject... identifiers) {
    return of(Arrays.asList(identifiers));
  }

  /** By 1 to 16 identifiers, in any order. */
  public static Borrower of(Collection<Subject> identifiers) {
    return new Borrower(identifiers, "");
  }

  /** By the reference of a customer registered with {@link InterlockClient#addCustomers}. */
  public static Borrower customer(String reference) {
    return new Borrower(Collections.emptyList(), reference);
  }

  /** A borrower as the node names one: by reference, or by the tags of the types that we know. */
  static Borrower read(BorrowerOuterClass.Borrower message) {
    List<Subject> tags = new ArrayList<>();
    for (BorrowerOuterClass.Identifier identifier : message.getIdentifiersList()) {
      Wire.idType(identifier.getIdType())
          .ifPresent(type -> tags.add(Subject.tag(Wire.hex(identifier.getTag()), type)));
    }
    return new Borrower(tags, message.getCustomer());
  }

  List<Subject> identifiers() {
    return identifiers;
  }

  PlatformOuterClass.Applicant applicant() {
    PlatformOuterClass.Applicant.Builder applicant =
        PlatformOuterClass.Applicant.newBuilder().setCustomer(customer);
    identifiers.forEach(subject -> applicant.addIdentifiers(subject.message()));
    return applicant.build();
  }

  BorrowerOuterClass.Borrower message() {
    BorrowerOuterClass.Borrower.Builder borrower =
        BorrowerOuterClass.Borrower.newBuilder().setCustomer(customer);
    for (Subject subject : identifiers) {
      BorrowerOuterClass.Identifier.Builder identifier =
          borrower.addIdentifiersBuilder().setIdType(Wire.idType(subject.type()));
      if (subject.message().hasTag()) {
        identifier.setTag(subject.message().getTag());
      } else {
        identifier.setValue(subject.message().getIdentifier().getValue());
      }
    }
    return borrower.build();
  }

  /**
   * Sets one of two request fields. A single identifier goes in {@code subject}. The field is part
   * of the request's digest, which must stay the same for a retry with the same idempotency key.
   */
  void setOn(
      Consumer<PlatformOuterClass.Subject> subject,
      Consumer<BorrowerOuterClass.Borrower> borrower) {
    if (identifiers.size() == 1) {
      subject.accept(identifiers.get(0).message());
    } else {
      borrower.accept(message());
    }
  }

  Optional<Subject> firstTag() {
    return identifiers().stream().filter(subject -> subject.message().hasTag()).findFirst();
  }
}
