package interlock.client;

import interlock.v1.Exposure;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The totals of an {@link ExposureReport}. Sold, settled and void loans are in none of them, and
 * written-off loans only where stated.
 */
public final class ExposureTotals {
  private final Exposure.ExposureTotals message;

  ExposureTotals(Exposure.ExposureTotals message) {
    this.message = message;
  }

  /**
   * The size of a set of loans.
   *
   * @param loans the number of loans
   * @param borrowers the number of their borrowers
   * @param areBorrowersEstimated whether that is an estimate, as it is above 100,000
   * @param balance the sum of the reported balances; empty if no loan has one
   * @param withoutBalance the number of loans without a reported balance
   */
  public record Total(
      long loans,
      long borrowers,
      boolean areBorrowersEstimated,
      Optional<BigDecimal> balance,
      long withoutBalance) {
    static Total of(Exposure.ExposureTotal message) {
      return new Total(
          message.getLoans(),
          message.getBorrowers(),
          message.getBorrowersEstimated(),
          Wire.amount(message.getBalance()),
          message.getWithoutBalance());
    }
  }

  /** All running loans. */
  public Total book() {
    return Total.of(message.getBook());
  }

  /** The listed loans. */
  public Total listed() {
    return Total.of(message.getListed());
  }

  /** The listed loans that are {@link ExposedLoan#isOnTime}. */
  public Total onTime() {
    return Total.of(message.getOnTime());
  }

  /** The listed loans by {@link ExposedLoan#worstMeasure}, the most severe first. */
  public Map<Measure, Total> measures() {
    Map<Measure, Total> measures = new LinkedHashMap<>();
    for (Exposure.MeasureExposure group : message.getMeasuresList()) {
      measures.put(Wire.measure(group.getMeasureValue()), Total.of(group.getTotal()));
    }
    return measures;
  }

  /** All written-off loans. */
  public Total writtenOffBook() {
    return Total.of(message.getWrittenOffBook());
  }

  /** The listed written-off loans. */
  public Total writtenOff() {
    return Total.of(message.getWrittenOff());
  }

  /** The running loans without an identity document, which are not monitored. */
  public Total withoutDocument() {
    return Total.of(message.getWithoutDocument());
  }

  /** The other running loans that were not reported since the pepper was rotated. */
  public Total outdated() {
    return Total.of(message.getOutdated());
  }

  /**
   * The running loans that are {@link ExposedLoan#isMild}, which are in no total of listed loans.
   * Empty without {@link ExposureQuery#includeMild}, or if the node is too old to know that group.
   */
  public Optional<Total> mild() {
    return message.hasMild() ? Optional.of(Total.of(message.getMild())) : Optional.empty();
  }
}
