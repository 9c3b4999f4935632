package interlock.client;

import interlock.v1.PlatformOuterClass.StatementOutcome;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What became of one statement: exactly one of {@link InEffect}, {@link Held}, {@link Inert},
 * {@link NoEffect} and {@link NotWritten}. Only the first counts now.
 */
public abstract class Outcome {
  private final String name;
  private final String statement;
  private final String why;
  private final List<Diagnostic> diagnostics;

  private Outcome(String name, String statement, StatementOutcome outcome) {
    this.name = name;
    this.statement = statement;
    this.why = outcome.getWhy();
    this.diagnostics = Diagnostic.of(outcome.getDiagnosticsList(), outcome.getWhyDiagnostic());
  }

  static Outcome of(StatementOutcome outcome, String statement, boolean hidesMeasures) {
    return switch (outcome.getEffect()) {
      // Nodes that know no outcomes have written what they accept.
      case STATEMENT_EFFECT_IN_EFFECT, STATEMENT_EFFECT_UNSPECIFIED ->
          new InEffect(statement, outcome, hidesMeasures);
      case STATEMENT_EFFECT_HELD -> new Held(statement, outcome);
      case STATEMENT_EFFECT_INERT -> new Inert(statement, outcome);
      case STATEMENT_EFFECT_NO_EFFECT -> new NoEffect(statement, outcome);
      case STATEMENT_EFFECT_REFUSED -> new NotWritten(statement, outcome);
      default -> new Unknown(statement, outcome);
    };
  }

  /** The effect as docs/integrating.md names it, such as {@code HELD}. */
  public final String name() {
    return name;
  }

  /**
   * The statement's id, to withdraw it later. With NO_EFFECT it is this member's statement that the
   * request was about; with REFUSED it is empty.
   */
  public final String statement() {
    return statement;
  }

  /** Why, for people. Empty: it is in effect, and counts. */
  public final String why() {
    return why;
  }

  /** The same as codes: the cause and all warnings, the most important first. */
  public final List<Diagnostic> diagnostics() {
    return diagnostics;
  }

  @Override
  public final String toString() {
    return name + (why.isEmpty() ? "" : ": " + why);
  }

  /** The statement is written and counts. */
  public static final class InEffect extends Outcome {
    private final StatementOutcome outcome;
    private final boolean hidesMeasures;

    private InEffect(String statement, StatementOutcome outcome, boolean hidesMeasures) {
      super("IN_EFFECT", statement, outcome);
      this.outcome = outcome;
      this.hidesMeasures = hidesMeasures;
    }

    /**
     * The consortium's announced measure on the borrower before. Empty, as the next two, if the
     * token may not look borrowers up.
     */
    public Optional<Measure> before() {
      return shown(Wire.measure(outcome.getBeforeValue()));
    }

    /** The same from the statement on. */
    public Optional<Measure> after() {
      return shown(Wire.measure(outcome.getAfterValue()));
    }

    /** For a flag: the gravest measure that it can support. */
    public Optional<Measure> supports() {
      return shown(Wire.measure(outcome.getSupportsValue()));
    }

    /** When the measure of {@link #after} comes into force. */
    public Optional<Instant> inForceAt() {
      return Wire.instant(outcome.hasInForceAt(), outcome.getInForceAt());
    }

    /** Whether this is a cure that lowered no flag. */
    public boolean nothingMatched() {
      return outcome.getNothingMatched();
    }

    /**
     * With {@link #nothingMatched}: up to 16 of this member's open cases on the borrower. An empty
     * string is a flag without a case number.
     */
    public List<String> openCases() {
      return outcome.getOpenCasesList();
    }

    /** Whether this is a dispute that opened nothing; see {@link #why}. */
    public boolean notOpened() {
      return outcome.getNotOpened();
    }

    private Optional<Measure> shown(Measure measure) {
      return hidesMeasures ? Optional.empty() : Optional.of(measure);
    }
  }

  /** It is written, is over this member's quota, and counts once other members accept it. */
  public static final class Held extends Outcome {
    private Held(String statement, StatementOutcome outcome) {
      super("HELD", statement, outcome);
    }
  }

  /** It is written, and counts for nothing. */
  public static final class Inert extends Outcome {
    private Inert(String statement, StatementOutcome outcome) {
      super("INERT", statement, outcome);
    }
  }

  /** Nothing is written: it would have changed nothing, or only done harm. */
  public static final class NoEffect extends Outcome {
    private final String stands;

    private NoEffect(String statement, StatementOutcome outcome) {
      super("NO_EFFECT", statement, outcome);
      this.stands = Wire.hex(outcome.getStands());
    }

    /** The id of the statement that stands instead, if there is one. */
    public Optional<String> stands() {
      return stands.isEmpty() ? Optional.empty() : Optional.of(stands);
    }
  }

  /** It was refused, and {@link #why} names the cause. Other flags are not affected. */
  public static final class NotWritten extends Outcome {
    private final Instant roomAt;

    private NotWritten(String statement, StatementOutcome outcome) {
      super("REFUSED", statement, outcome);
      this.roomAt = outcome.hasRoomAt() ? Wire.instant(outcome.getRoomAt()) : null;
    }

    /** When the quota has room for it. Empty: never, or the quota is not the cause. */
    public Optional<Instant> roomAt() {
      return Optional.ofNullable(roomAt);
    }
  }

  /** A newer node gives an effect that this version of the client does not know. */
  public static final class Unknown extends Outcome {
    private Unknown(String statement, StatementOutcome outcome) {
      super("EFFECT_" + outcome.getEffectValue(), statement, outcome);
    }
  }
}
