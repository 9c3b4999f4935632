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

  private LoanOptions(Duration deadline, OverQuota overQuota, List<LoanResult> allowed) {
    this.deadline = deadline;
    this.overQuota = overQuota;
    this.allowed = allowed;
  }

  /** The client's write deadline, and only outcomes that are {@link LoanOutcome#isOk}. */
  public static LoanOptions defaults() {
    return new LoanOptions(null, OverQuota.HOLD, Collections.emptyList());
  }

  /** How long to retry each batch of 1,000 reports. */
  public LoanOptions deadline(Duration deadline) {
    return new LoanOptions(deadline, overQuota, allowed);
  }

  /** What happens to a report whose flag exceeds the quota. Default: it is held. */
  public LoanOptions overQuota(OverQuota overQuota) {
    return new LoanOptions(deadline, overQuota, allowed);
  }

  /** Further results that do not throw {@link LoansNotAppliedException}. */
  public LoanOptions allow(LoanResult... results) {
    return new LoanOptions(deadline, overQuota, Arrays.asList(results.clone()));
  }
}
