package interlock.client;

/** What the borrower says is wrong. It tells the issuer what to check. */
public enum DisputeGround {
  /** Not given. */
  UNSPECIFIED,
  /** The loan or application is somebody else's. */
  NOT_MINE,
  /** The debt was paid. */
  REPAID,
  /** A detail is wrong, such as the days overdue. */
  WRONG_DETAILS,
  /** Anything else. */
  OTHER
}
