package interlock.client;

/** Why a flag was raised. */
public enum Reason {
  /** A payment is late. */
  OVERDUE,
  /** Borrowing on many platforms within a short time. */
  MULTI_PLATFORM_BORROWING,
  /** The account is operated in an abnormal way. */
  ABNORMAL_OPERATION,
  /** Fraud is suspected. */
  FRAUD_SUSPECTED,
  /** Identity documents are out of date. */
  IDENTITY_STALE,
  /** Income no longer carries the limit. */
  INCOME_INSUFFICIENT,
  /** The platform changed its own rules. */
  POLICY_CHANGE,
  /** The platform's own system was at fault. */
  SYSTEM_FAULT,
  /** Anything else. */
  OTHER,
  /**
   * The borrower is a victim of identity theft and asks for protection. Needs {@code rules = 3}.
   */
  IDENTITY_THEFT_VICTIM
}
