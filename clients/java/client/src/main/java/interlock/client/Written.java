package interlock.client;

import interlock.v1.PlatformOuterClass.PublishResponse;
import interlock.v1.PlatformOuterClass.StatementOutcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A write that the node has accepted: one outcome for each statement, in the order of the request.
 */
public final class Written {
  private final PublishResponse response;
  private final String idempotencyKey;
  private final List<Outcome> outcomes = new ArrayList<>();

  Written(PublishResponse response, String idempotencyKey) {
    this.response = response;
    this.idempotencyKey = idempotencyKey;
    for (int i = 0; i < response.getStatementsCount(); i++) {
      // A repeated request has no outcomes if the node stored it without them.
      StatementOutcome outcome =
          i < response.getOutcomesCount()
              ? response.getOutcomes(i)
              : StatementOutcome.getDefaultInstance();
      String statement = Wire.hex(response.getStatements(i));
      outcomes.add(Outcome.of(outcome, statement, response.getMeasuresHidden()));
    }
  }

  /** What became of each statement. */
  public List<Outcome> outcomes() {
    return Collections.unmodifiableList(outcomes);
  }

  /** What became of the only statement. */
  public Outcome outcome() {
    if (outcomes.size() != 1) {
      throw new IllegalStateException("there are " + outcomes.size() + " statements");
    }
    return outcomes.get(0);
  }

  /** When the statements take effect. */
  public Instant time() {
    return Wire.instant(response.getTime());
  }

  /** The number of the record that carries them, in this member's feed. */
  public long sequence() {
    return response.getSequence();
  }

  /** The key that the write had. */
  public String idempotencyKey() {
    return idempotencyKey;
  }

  /** Whether an earlier call with the same idempotency key had written them already. */
  public boolean isRepeated() {
    return response.getRepeatedRequest();
  }

  /** Whether the node only simulates: the statements stay there and lock nobody. */
  public boolean isSimulated() {
    return response.getSimulated();
  }

  @Override
  public String toString() {
    return outcomes + (isSimulated() ? " (simulated)" : "");
  }
}
