package interlock.client;

import java.util.Collections;
import java.util.List;

/** Some loan reports were refused, are held or are not in effect. The others were processed. */
public final class LoansNotAppliedException extends InterlockException {
  private static final long serialVersionUID = 1L;

  private final transient List<LoanOutcome> outcomes;
  private final transient List<LoanOutcome> failed;

  LoansNotAppliedException(List<LoanOutcome> outcomes, List<LoanOutcome> failed) {
    // Not the loan number: it may have been refused for containing an identifier.
    super(
        failed.get(0).result().name(),
        String.format(
            "%s of %s loan reports not applied; report %s is %s",
            failed.size(), outcomes.size(), outcomes.indexOf(failed.get(0)), failed.get(0)));
    this.outcomes = outcomes;
    this.failed = failed;
  }

  /** The outcome of every report, in order. */
  public List<LoanOutcome> outcomes() {
    return Collections.unmodifiableList(outcomes);
  }

  /** The outcomes that the caller did not allow. */
  public List<LoanOutcome> failed() {
    return Collections.unmodifiableList(failed);
  }

  @Override
  InterlockException here() {
    return this;
  }
}
