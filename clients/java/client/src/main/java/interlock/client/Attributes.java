package interlock.client;

import interlock.v1.DecisionOuterClass;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Counts about one person for a scorecard, as defined in docs/guides/checks.md. */
public final class Attributes {
  private final DecisionOuterClass.Attributes message;

  Attributes(DecisionOuterClass.Attributes message) {
    this.message = message;
  }

  /** The risk points under the tag that has the most. */
  public long riskPoints() {
    return message.getRiskPoints();
  }

  /** The lenders that report arrears now. */
  public int overdueLenders() {
    return message.getOverdueLenders();
  }

  /** The worst severity of those reports. */
  public Optional<Severity> worstSeverity() {
    return Wire.known(Severity.class, message.getWorstSeverity(), "SEVERITY_");
  }

  /** The lenders that suspect fraud now. */
  public int fraudLenders() {
    return message.getFraudLenders();
  }

  /** The open disputes of flags. */
  public int openDisputes() {
    return message.getOpenDisputes();
  }

  /** Whether a victim marker is in force. */
  public boolean hasVictimMarker() {
    return message.getVictimMarker();
  }

  /**
   * Whether applications and loans are unknown, as they are without a counter, and with {@link
   * LookupOptions#allowUnknownActivity}. {@link #runningLoans}, {@link #applied} and {@link
   * #granted} then throw an {@link IllegalStateException}.
   */
  public boolean isActivityUnknown() {
    return message.getActivityUnknown();
  }

  /** The running loans. */
  public int runningLoans() {
    return knownActivity().getRunningLoans();
  }

  /** The whole days since arrears were last observed; empty if they never were. */
  public OptionalInt daysSinceOverdue() {
    return message.hasDaysSinceOverdue()
        ? OptionalInt.of(message.getDaysSinceOverdue())
        : OptionalInt.empty();
  }

  /**
   * The lenders whose last arrears have a reported repayment. For the others, it is unknown. The
   * count is always present.
   */
  public OptionalInt repaidLenders() {
    return OptionalInt.of(message.getRepaidLenders());
  }

  /** The arrears within 3, 6, 12 or 24 months, including repaid ones. */
  public OverdueWindow overdue(int months) {
    return message.getOverdueList().stream()
        .filter(it -> it.getMonths() == months)
        .map(OverdueWindow::new)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no window of " + months + " months"));
  }

  /** The lenders applied to within 1, 7, 30 or 60 days. */
  public Window applied(int days) {
    return window(knownActivity().getAppliedList(), days);
  }

  /** The lenders that granted a loan within 30, 90 or 360 days. */
  public Window granted(int days) {
    return window(knownActivity().getGrantedList(), days);
  }

  private DecisionOuterClass.Attributes knownActivity() {
    if (isActivityUnknown()) {
      throw new IllegalStateException("with a counter, only a check knows applications and loans");
    }
    return message;
  }

  private static Window window(List<DecisionOuterClass.LenderWindow> windows, int days) {
    return windows.stream()
        .filter(it -> it.getDays() == days)
        .map(it -> new Window(it.getLenders(), it.getPartial()))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no window of " + days + " days"));
  }

  @Override
  public String toString() {
    return message.toString();
  }

  /** The lenders within a period. */
  public static class Window {
    private final int lenders;
    private final boolean partial;

    Window(int lenders, boolean partial) {
      this.lenders = lenders;
      this.partial = partial;
    }

    /** The number of lenders. */
    public int lenders() {
      return lenders;
    }

    /** Whether the period is longer than the available history. */
    public boolean isPartial() {
      return partial;
    }
  }

  /** The lenders that reported arrears within a period, and what they reported. */
  public static final class OverdueWindow extends Window {
    private final DecisionOuterClass.OverdueWindow message;

    OverdueWindow(DecisionOuterClass.OverdueWindow message) {
      super(message.getLenders(), message.getPartial());
      this.message = message;
    }

    /** The 30-day periods with a report. */
    public int overdueMonths() {
      return message.getOverdueMonths();
    }

    /** The calendar months with a report. The count is always present. */
    public OptionalInt calendarMonths() {
      return OptionalInt.of(message.getCalendarMonths());
    }

    /** The worst severity. */
    public Optional<Severity> worstSeverity() {
      return Wire.known(Severity.class, message.getWorstSeverity(), "SEVERITY_");
    }
  }
}
