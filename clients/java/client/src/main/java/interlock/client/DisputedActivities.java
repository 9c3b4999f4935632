package interlock.client;

import interlock.v1.Activity.DisputeActivityResponse;
import java.time.Instant;
import java.util.Optional;

/** What was objected to on a borrower's behalf. */
public final class DisputedActivities {
  private final DisputeActivityResponse response;

  DisputedActivities(DisputeActivityResponse response) {
    this.response = response;
  }

  /** How many applications and loans; without those that were objected to before. */
  public int disputed() {
    return response.getDisputed();
  }

  /** How many of them exceed the daily limit and do not count: dispute them again tomorrow. */
  public int overLimit() {
    return response.getOverLimit();
  }

  /** What lenders have not answered by then ends. Empty: there was nothing to object to. */
  public Optional<Instant> deadline() {
    return Wire.instant(response.hasDeadline(), response.getDeadline());
  }

  @Override
  public String toString() {
    return disputed() + " disputed" + deadline().map(time -> ", until " + time).orElse("");
  }
}
