package interlock.client;

/**
 * The node has processed the reports of a complete list, but has not accepted the list as complete.
 * It has made no loan absent and has ended none.
 */
public final class ListNotFinishedException extends InterlockException {
  private static final long serialVersionUID = 1L;

  private final transient ListOutcome listOutcome;

  ListNotFinishedException(ListOutcome listOutcome) {
    super(
        "LIST_NOT_FINISHED",
        "the list '" + listOutcome.name() + "' is not finished: " + listOutcome.why());
    this.listOutcome = listOutcome;
  }

  /** Says why, and has the outcome of every report. */
  public ListOutcome listOutcome() {
    return listOutcome;
  }

  @Override
  InterlockException here() {
    return this;
  }
}
