package interlock.examples.loans;

import interlock.client.ApplicationAnswer;
import interlock.client.Measure;

/** The state of an application, and the amount that may be offered. */
record Decision(State state, long amount) {
  enum State {
    APPROVED,
    REVIEW,
    VERIFY_IDENTITY,
    REFUSED,
    PAID
  }

  /** Combines the node's answer with the measure that is already enforced on the account. */
  static Decision of(ApplicationAnswer answer, Measure enforced, long requested) {
    Measure measure = answer.apply().graver(enforced);
    if (measure.atLeast(Measure.ZERO_LIMIT)) {
      return new Decision(answer.verifyIdentity() ? State.VERIFY_IDENTITY : State.REFUSED, 0);
    }
    long amount = measure.atLeast(Measure.REDUCE_LIMIT) ? requested / 2 : requested;
    if (answer.verifyIdentity()) {
      return new Decision(State.VERIFY_IDENTITY, amount);
    }
    // Each measure includes the milder ones, so a reduced offer needs a review too.
    if (measure.atLeast(Measure.REVIEW) || !answer.isComplete()) {
      return new Decision(State.REVIEW, amount);
    }
    // Your own credit scoring belongs here.
    return new Decision(State.APPROVED, amount);
  }

  @Override
  public String toString() {
    return state + " " + amount;
  }
}
