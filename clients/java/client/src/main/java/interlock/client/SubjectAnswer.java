package interlock.client;

import interlock.v1.DecisionOuterClass.SubjectDecision;
import java.time.Instant;
import java.util.Optional;

/** What to enforce for one identifier. */
public final class SubjectAnswer {
  private final SubjectDecision decision;
  private final Measure apply;
  private final Freshness freshness;
  private final UnavailableException fallback;

  SubjectAnswer(SubjectDecision decision, Freshness freshness) {
    this.decision = decision;
    this.apply = Wire.measure(decision.getApplyValue());
    this.freshness = freshness;
    this.fallback = null;
  }

  SubjectAnswer(Measure stated, UnavailableException fallback) {
    this.decision = SubjectDecision.getDefaultInstance();
    this.apply = stated;
    this.freshness = null;
    this.fallback = fallback;
  }

  /**
   * What to enforce.
   *
   * @throws RefusedException if the identifier is malformed, so that nobody was looked up
   */
  public Measure apply() {
    if (isMalformed()) {
      throw new RefusedException("BAD_REQUEST", problem());
    }
    return apply;
  }

  /**
   * Whether the identifier is malformed; only in application checks and with {@link
   * LookupOptions#partial}.
   */
  public boolean isMalformed() {
    return fallback().isEmpty() && decision.getSubject().isEmpty();
  }

  /** What is wrong with the identifier: it is malformed, or many people have it. Empty: nothing. */
  public String problem() {
    return decision.getProblem();
  }

  /** Why the measure may be too mild, such as a missing pepper; usually empty. */
  public String warning() {
    return decision.getWarning();
  }

  /** Whether the person is a victim of identity theft, so that you must verify who is applying. */
  public boolean verifyIdentity() {
    return decision.getVerifyIdentity();
  }

  /**
   * The scorecard attributes. Empty without {@link LookupOptions#attributes}, without an identity
   * document, or if the node gave no answer.
   */
  public Optional<Attributes> attributes() {
    return decision.hasAttributes()
        ? Optional.of(new Attributes(decision.getAttributes()))
        : Optional.empty();
  }

  /** Why it is that measure. */
  public AppliedBecause because() {
    return Wire.because(decision.getAppliedBecause());
  }

  /** When the measure changes next, if the node learns nothing new. */
  public Optional<Instant> until() {
    return Wire.instant(decision.hasApplyUntil(), decision.getApplyUntil());
  }

  /** The node's verdict on this answer; empty if the node gave no answer. */
  public Optional<Readiness> readiness() {
    return freshness().map(Freshness::readiness);
  }

  /** Whether {@link #apply} may be wrong, because the node is degraded or gave no answer. */
  public boolean isDegraded() {
    return readiness().filter(Readiness::isReady).isEmpty();
  }

  /** How far to rely on the answer; empty in a fallback. */
  public Optional<Freshness> freshness() {
    return Optional.ofNullable(freshness);
  }

  /**
   * Why the node has not answered. Then {@link #apply} is what the caller has stated for that case.
   */
  public Optional<UnavailableException> fallback() {
    return Optional.ofNullable(fallback);
  }

  @Override
  public String toString() {
    return (isMalformed() ? "malformed" : apply.name())
        + (freshness != null && isDegraded() ? " (" + freshness.readiness() + ")" : "")
        + (fallback == null ? "" : " (fallback: " + fallback.getMessage() + ")");
  }
}
