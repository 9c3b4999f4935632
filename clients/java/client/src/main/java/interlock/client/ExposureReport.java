package interlock.client;

import interlock.v1.Export.ExportResponse;
import interlock.v1.Export.ReportSource;
import java.time.Instant;
import java.util.List;

/** A whole export of loans at risk. */
public final class ExposureReport {
  private final List<ExposedLoan> loans;
  private final ExposureTotals totals;
  private final ReportSource first;
  private final ReportSource last;

  ExposureReport(List<ExportResponse> parts) {
    this.loans =
        parts.stream()
            .flatMap(part -> part.getExposedLoansList().stream())
            .map(ExposedLoan::new)
            .toList();
    this.totals = new ExposureTotals(parts.getLast().getExposure());
    this.first = parts.getFirst().getSource();
    this.last = parts.getLast().getSource();
  }

  /** The loans, in no order. */
  public List<ExposedLoan> loans() {
    return loans;
  }

  /** Their totals, and those of the whole book. */
  public ExposureTotals totals() {
    return totals;
  }

  /** When the export began, by the node's clock. */
  public Instant asOf() {
    return Wire.instant(first.getAsOf());
  }

  /** The node's verdict. It is degraded if the node was so at the export's beginning or end. */
  public Readiness readiness() {
    Readiness atStart = Readiness.of(first.getReadiness());
    return atStart.isReady() ? Readiness.of(last.getReadiness()) : atStart;
  }

  /** Whether the node has lost commits, and no operator has acknowledged it. */
  public boolean isDataLost() {
    return first.getDataLost() || last.getDataLost();
  }

  /** Whether the node may have missed loans or flags. */
  public boolean isDegraded() {
    return isDataLost() || !readiness().isReady();
  }

  @Override
  public String toString() {
    return loans.size() + " loans at risk" + (isDegraded() ? " (degraded)" : "");
  }
}
