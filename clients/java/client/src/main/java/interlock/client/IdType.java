package interlock.client;

/** What kind of identifier a borrower is named by. */
public enum IdType {
  /** A national identity number. */
  ID_NUMBER,
  /** A telephone number. */
  PHONE,
  /** A bank card number. */
  BANK_CARD,
  /** A device identifier. */
  DEVICE,
  /** A passport. */
  PASSPORT,
  /** A mainland travel permit of a resident of Hong Kong, Macao or Taiwan. */
  TRAVEL_PERMIT,
  /** A foreigner's permanent residence card. */
  RESIDENCE_PERMIT
}
