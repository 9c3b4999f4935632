package interlock.client;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** Options for loan reports. Immutable: each method returns a modified copy. */
public final class LoanOptions {
  final Duration deadline;
  final OverQuota overQuota;
  final List<LoanResult> allowed;
  final boolean isBackfill;

  private LoanOptions(
      Duration deadline, OverQuota overQuota, List<LoanResult> allowed, boolean isBackfill) {
    this.deadline = deadline;
    this.overQuota = overQuota;
    this.allowed = allowed;
    this.isBackfill = isBackfill;
  }

  /** The client's write deadline, and only outcomes that are {@link LoanOutcome#isOk}. */
  public static LoanOptions defaults() {
    return new LoanOptions(null, OverQuota.HOLD, Collections.emptyList(), false);
  }

  /** How long to retry each batch of 1,000 reports. */
  public LoanOptions deadline(Duration deadline) {
    return new LoanOptions(deadline, overQuota, allowed, isBackfill);
  }

  /** What happens to a report whose flag exceeds the quota. Default: it is held. */
  public LoanOptions overQuota(OverQuota overQuota) {
    return new LoanOptions(deadline, overQuota, allowed, isBackfill);
  }

  /** Further results that do not throw {@link LoansNotAppliedException}. */
  public LoanOptions allow(LoanResult... results) {
    return new LoanOptions(deadline, overQuota, Arrays.asList(results.clone()), isBackfill);
  }

  /** Only adds the reports to the loans' histories, which changes no measure. */
  public LoanOptions backfill() {
    return new LoanOptions(deadline, overQuota, allowed, true);
  }
}
