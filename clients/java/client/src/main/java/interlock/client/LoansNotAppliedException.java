package interlock.client;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Some loan reports were refused, are held or are not in effect. The others were processed. */
public final class LoansNotAppliedException extends InterlockException {
  private static final long serialVersionUID = 1L;

  private final transient List<LoanOutcome> outcomes;
  private final transient List<LoanOutcome> failed;
  private final transient ListOutcome listOutcome;

  LoansNotAppliedException(
      List<LoanOutcome> outcomes, List<LoanOutcome> failed, ListOutcome listOutcome) {
    // Not the loan number: it may have been refused for containing an identifier.
    super(
        failed.get(0).result().name(),
        String.format(
            "%s of %s loan reports not applied; report %s is %s",
            failed.size(), outcomes.size(), outcomes.indexOf(failed.get(0)), failed.get(0)));
    this.outcomes = outcomes;
    this.failed = failed;
    this.listOutcome = listOutcome;
  }

  /** The outcome of every report, in order. */
  public List<LoanOutcome> outcomes() {
    return Collections.unmodifiableList(outcomes);
  }

  /** The outcomes that the caller did not allow. */
  public List<LoanOutcome> failed() {
    return Collections.unmodifiableList(failed);
  }

  /** If the reports were a complete list: its outcome. The list is finished all the same. */
  public Optional<ListOutcome> listOutcome() {
    return Optional.ofNullable(listOutcome);
  }

  @Override
  InterlockException here() {
    return this;
  }
}
