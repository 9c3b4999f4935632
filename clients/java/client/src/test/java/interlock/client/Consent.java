package interlock.client;

/** The consent and the notice that a real node requires. */
public final class Consent {
  /** The options of a look-up or a check. */
  public static final LookupOptions CONSENT =
      LookupOptions.defaults().purpose("test").consent("K-1");

  private Consent() {}

  /** A flag with a notice. One reduces the limit, and those of two lenders lock. */
  public static Flag severeFlag(Subject subject, Reason reason) {
    return Flag.on(subject, reason, Severity.CRITICAL, 100, Measure.LOCK).noticeRef("N-1");
  }

  /** Looks up a person with {@link #CONSENT}. */
  public static ApplicantAnswer lookUp(InterlockClient client, Subject... identifiers) {
    return client.lookupApplicant(Borrower.of(identifiers), CONSENT);
  }
}
