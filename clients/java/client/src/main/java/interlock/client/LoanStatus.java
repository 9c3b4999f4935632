package interlock.client;

/** The status of a loan. */
public enum LoanStatus {
  /** A value that this version of the client does not know. */
  UNSPECIFIED,
  /** Running, with nothing overdue. Cures the loan's flag. */
  CURRENT,
  /** Past due. Raises a flag whose severity follows from the days. */
  OVERDUE,
  /** Repaid in full. Cures the flag and ends the activity. */
  SETTLED,
  /** Written off. Raises a CRITICAL flag. */
  WRITTEN_OFF,
  /** Sold to another creditor. Ends the activity; the flag decays as usual. */
  SOLD,
  /** Should never have been reported. Withdraws all its statements. */
  REPORTED_IN_ERROR
}
