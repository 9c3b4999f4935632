package interlock.client;

import interlock.v1.LoansOuterClass;
import java.util.Optional;

/** A statement that the node derived from a loan report. */
public final class DerivedStatement {
  private final LoansOuterClass.DerivedStatement message;

  DerivedStatement(LoansOuterClass.DerivedStatement message) {
    this.message = message;
  }

  /** Its kind. */
  public Kind kind() {
    return Wire.known(Kind.class, message.getKind(), "DERIVED_KIND_").orElse(Kind.UNSPECIFIED);
  }

  /** Its id; empty in a preview, and for a change at the counter. */
  public Optional<String> statement() {
    return Wire.id(message.getStatement());
  }

  /** The severity of a flag. */
  public Optional<Severity> severity() {
    return Wire.known(Severity.class, message.getSeverity(), "SEVERITY_");
  }

  /** The cause of a withdrawal. */
  public Optional<WithdrawCause> cause() {
    return Wire.known(WithdrawCause.class, message.getCause(), "WITHDRAW_CAUSE_");
  }

  /** Whether the flag only records past arrears, and supports no measure. */
  public boolean isHistory() {
    return message.getHistory();
  }

  /** The kind of a derived statement. */
  public enum Kind {
    /** A value that this version of the client does not know. */
    UNSPECIFIED,
    /** An OVERDUE flag. */
    FLAG,
    /** A REPAID cure. */
    CURE,
    /** A GRANTED activity. */
    ACTIVITY,
    /** The withdrawal of a flag, cure or activity. */
    WITHDRAWAL
  }
}
