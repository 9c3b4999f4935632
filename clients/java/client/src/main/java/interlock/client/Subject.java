package interlock.client;

import com.google.protobuf.ByteString;
import interlock.v1.PlatformOuterClass;

/**
 * A borrower, by one identifier. The node makes a tag of a raw identifier and forgets it. {@link
 * #toString} shows none, so that none gets into a log.
 */
public final class Subject {
  private final PlatformOuterClass.Subject message;
  private final IdType type;

  private Subject(PlatformOuterClass.Subject message, IdType type) {
    this.message = message;
    this.type = type;
  }

  /**
   * By an identity number of the node's {@code country}, or by one that names its own, as in {@code
   * "KEN 999000001"}.
   */
  public static Subject idNumber(String number) {
    return identifier(IdType.ID_NUMBER, number);
  }

  /** By a telephone number; without a country code it is one of the node's country. */
  public static Subject phone(String number) {
    return identifier(IdType.PHONE, number);
  }

  /** By a bank card number. */
  public static Subject bankCard(String number) {
    return identifier(IdType.BANK_CARD, number);
  }

  /** By a device identifier. */
  public static Subject device(String id) {
    return identifier(IdType.DEVICE, id);
  }

  /**
   * By a passport: the three letters of the country that issued it, a blank and the number, as in
   * {@code "USA 910239248"}. The charter needs {@code rules = 2} for this and for the two permits.
   */
  public static Subject passport(String countryAndNumber) {
    return identifier(IdType.PASSPORT, countryAndNumber);
  }

  /** By the permit with which a resident of Hong Kong, Macao or Taiwan travels to the mainland. */
  public static Subject travelPermit(String number) {
    return identifier(IdType.TRAVEL_PERMIT, number);
  }

  /** By a foreigner's permanent residence card. */
  public static Subject residencePermit(String number) {
    return identifier(IdType.RESIDENCE_PERMIT, number);
  }

  /** By a tag: 64 hexadecimal digits, and the kind of identifier that it was made from. */
  public static Subject tag(String hex, IdType type) {
    ByteString tag = Wire.bytes(hex);
    return new Subject(PlatformOuterClass.Subject.newBuilder().setTag(tag).build(), type);
  }

  private static Subject identifier(IdType type, String value) {
    PlatformOuterClass.RawIdentifier identifier =
        PlatformOuterClass.RawIdentifier.newBuilder()
            .setIdType(Wire.idType(type))
            .setValue(value)
            .build();
    return new Subject(
        PlatformOuterClass.Subject.newBuilder().setIdentifier(identifier).build(), type);
  }

  IdType type() {
    return type;
  }

  PlatformOuterClass.Subject message() {
    return message;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Subject subject && subject.message.equals(message);
  }

  @Override
  public int hashCode() {
    return message.hashCode();
  }

  @Override
  public String toString() {
    return type + (message.hasTag() ? " with tag " + Wire.hex(message.getTag()) : "");
  }
}
