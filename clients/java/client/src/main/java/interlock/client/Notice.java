package interlock.client;

import interlock.v1.PlatformOuterClass.GetNoticeResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What a borrower may be told about a decision. */
public final class Notice {
  private final GetNoticeResponse message;

  Notice(GetNoticeResponse message) {
    this.message = message;
  }

  /** The text to send. */
  public String text() {
    return message.getText();
  }

  /** The measure that it describes. */
  public Measure measure() {
    return Wire.measure(message.getBorrower().getMeasureValue());
  }

  /** The time zone of the dates in the text. */
  public String timeZone() {
    return message.getTimeZone();
  }

  /** Why the notice may be wrong and should not be sent; usually empty. */
  public String warning() {
    return message.getWarning();
  }

  /** The same as codes. */
  public List<Diagnostic> diagnostics() {
    return Diagnostic.of(message.getDiagnosticsList(), message.getWarningDiagnostic());
  }

  /** The node's verdict, which is always present. Do not send a degraded node's notice. */
  public Optional<Readiness> readiness() {
    return Optional.of(Readiness.of(message.getReadiness()));
  }

  /** The ids of the flags that can be disputed now. */
  public List<String> disputableFlags() {
    return message.getBorrower().getDisputableFlagsList().stream()
        .map(Wire::hex)
        .collect(Collectors.toList());
  }

  /** With a counter: why this member's latest check called for a measure, if it did. */
  public Optional<CheckReasons> lastCheck() {
    return message.getBorrower().hasLastCheck()
        ? Optional.of(new CheckReasons(message.getBorrower().getLastCheck()))
        : Optional.empty();
  }

  /** The API response, which has the reasons and disputes as fields. */
  public GetNoticeResponse message() {
    return message;
  }

  @Override
  public String toString() {
    return text();
  }
}
