package interlock.client;

import interlock.v1.Exposure.ExportExposureRequest;
import java.time.Duration;
import java.time.Instant;

/** Selects the loans at risk. Immutable: each method returns a changed query. */
public final class ExposureQuery {
  final ExportExposureRequest request;
  final Duration deadline;

  private ExposureQuery(ExportExposureRequest.Builder request, Duration deadline) {
    this.request = request.build();
    this.deadline = deadline;
  }

  /** All loans at risk. The look-up log gets each listed borrower, with this purpose. */
  public static ExposureQuery of(String purpose) {
    return new ExposureQuery(
        ExportExposureRequest.newBuilder().setPurpose(purpose), Duration.ofMinutes(10));
  }

  /** Only loans whose {@link ExposedLoan#worstMeasure} is this one or more severe. */
  public ExposureQuery minMeasure(Measure measure) {
    return new ExposureQuery(request.toBuilder().setMinMeasure(Wire.measure(measure)), deadline);
  }

  /** Only news since this time. Flags can arrive late, so let a daily job's periods overlap. */
  public ExposureQuery newsSince(Instant since) {
    return new ExposureQuery(request.toBuilder().setNewsSince(Wire.timestamp(since)), deadline);
  }

  /** Also the borrowers whose arrears elsewhere are too mild for a measure. */
  public ExposureQuery includeMild() {
    return new ExposureQuery(request.toBuilder().setIncludeMild(true), deadline);
  }

  /** How long the whole export may take. Default: ten minutes. */
  public ExposureQuery deadline(Duration deadline) {
    return new ExposureQuery(request.toBuilder(), deadline);
  }
}
