package interlock.client;

import interlock.v1.DecisionOuterClass.FlagAccount;
import java.time.Instant;
import java.util.Optional;

/** A stored flag and its weight. */
public final class KnownFlag {
  private final FlagAccount message;

  KnownFlag(FlagAccount message) {
    this.message = message;
  }

  /** The flag's id, for withdrawals and disputes. */
  public String statement() {
    return Wire.hex(message.getStatement());
  }

  /** The member that raised it. */
  public String issuer() {
    return message.getIssuer();
  }

  /** The tag of the flagged identifier. */
  public String tag() {
    return Wire.hex(message.getSubject());
  }

  /** Why it was raised; empty if the reason is newer than this client. */
  public Optional<Reason> reason() {
    return Wire.known(Reason.class, message.getReason(), "REASON_");
  }

  /** How severe it is; empty if the severity is newer than this client. */
  public Optional<Severity> severity() {
    return Wire.known(Severity.class, message.getSeverity(), "SEVERITY_");
  }

  /** The case number. Only its issuer has it in clear text. */
  public String caseRef() {
    return message.getCaseRef();
  }

  /** When its ground was observed. */
  public Instant observedAt() {
    return Wire.instant(message.getObservedAt());
  }

  /** {@code COUNTS}, or why it does not, such as {@code EXPIRED}. */
  public String standing() {
    return Wire.name(message.getStanding(), "STANDING_");
  }

  /** Its points; 0 if it does not count. */
  public long points() {
    return message.getPoints();
  }

  /** The most severe measure that it supports. */
  public Measure supports() {
    return Wire.measure(message.getSupportsValue());
  }

  /** When it lapses unless its issuer answers; empty without an open dispute. */
  public Optional<Instant> disputeDeadline() {
    return Wire.instant(message.hasDisputeDeadline(), message.getDisputeDeadline());
  }

  /** The API message, which adds the factors behind the points. */
  public FlagAccount message() {
    return message;
  }

  @Override
  public String toString() {
    return Wire.name(message.getReason(), "REASON_")
        + " by "
        + issuer()
        + " ("
        + standing()
        + ", "
        + points()
        + " points)";
  }
}
