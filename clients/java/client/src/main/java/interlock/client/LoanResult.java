package interlock.client;

/** What happened to a loan report. */
public enum LoanResult {
  /** A value that this version of the client does not know. */
  UNSPECIFIED,
  /** It is now the loan's state, and any derived statements are in effect. */
  APPLIED,
  /** The same report was already stored. */
  UNCHANGED,
  /** A later report is stored, and remains the loan's state. */
  SUPERSEDED,
  /** It is stored, but its flag is over the quota and counts once other members accept it. */
  HELD,
  /** It is stored, but the flag or cure that it calls for does not count. */
  NOT_IN_EFFECT,
  /** Nothing was stored. */
  REFUSED
}
