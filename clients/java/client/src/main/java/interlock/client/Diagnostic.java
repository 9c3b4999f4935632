package interlock.client;

import interlock.v1.DiagnosticOuterClass;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * One warning, or the cause of a refusal. proto/interlock/v1/diagnostic.proto documents the codes
 * and their arguments.
 */
public final class Diagnostic {
  private final DiagnosticOuterClass.Diagnostic message;

  private Diagnostic(DiagnosticOuterClass.Diagnostic message) {
    this.message = message;
  }

  /** All diagnostics of an outcome or a notice. A node of 0.6.0 sends only the first. */
  static List<Diagnostic> of(
      List<DiagnosticOuterClass.Diagnostic> all, DiagnosticOuterClass.Diagnostic first) {
    if (all.isEmpty() && first.getCodeValue() != 0) {
      return Collections.singletonList(new Diagnostic(first));
    }
    return Wire.list(all, Diagnostic::new);
  }

  /**
   * The stable code, such as {@code LOAN_SUPERSEDED}. One that only a newer node knows is named by
   * its number, such as {@code UNKNOWN_999}.
   */
  public String code() {
    return message.getCode() == DiagnosticOuterClass.DiagnosticCode.UNRECOGNIZED
        ? "UNKNOWN_" + message.getCodeValue()
        : Wire.name(message.getCode(), "DIAGNOSTIC_CODE_");
  }

  /** The arguments that the code's documentation names. */
  public Map<String, String> args() {
    return message.getArgsMap();
  }

  @Override
  public String toString() {
    return args().isEmpty() ? code() : code() + " " + args();
  }
}
