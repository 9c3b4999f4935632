package interlock.client;

import interlock.v1.PlatformOuterClass.ApplicantDecision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What to enforce for a person: the gravest measure of all his identifiers. */
public class ApplicantAnswer {
  private final ApplicantDecision decision;
  private final Measure apply;
  private final List<SubjectAnswer> identifiers = new ArrayList<>();
  private final Freshness freshness;
  private final UnavailableException fallback;

  ApplicantAnswer(ApplicantDecision decision, Freshness freshness) {
    this(decision, freshness, null);
  }

  ApplicantAnswer(ApplicantDecision decision, Freshness freshness, UnavailableException fallback) {
    this.decision = decision;
    this.apply = Wire.measure(decision.getApplyValue());
    decision
        .getIdentifiersList()
        .forEach(one -> identifiers.add(new SubjectAnswer(one, freshness)));
    this.freshness = freshness;
    this.fallback = fallback;
  }

  ApplicantAnswer(Measure stated, UnavailableException fallback) {
    this.decision = ApplicantDecision.getDefaultInstance();
    this.apply = stated;
    this.freshness = null;
    this.fallback = fallback;
  }

  /** What to enforce. */
  public Measure apply() {
    return apply;
  }

  /** Which identifier has the measure, counted from 0. */
  public OptionalInt decidedBy() {
    return decision.hasDecidedBy() ? OptionalInt.of(decision.getDecidedBy()) : OptionalInt.empty();
  }

  /** Whether every identifier was looked up. If not, {@link #apply} may be too mild. */
  public boolean isComplete() {
    return decision.getComplete();
  }

  /**
   * The distinct problems and warnings of all identifiers, such as a mistyped phone or a missing
   * pepper.
   */
  public List<String> warnings() {
    return identifiers.stream()
        .flatMap(it -> Stream.of(it.problem(), it.warning()))
        .filter(text -> !text.isEmpty())
        .distinct()
        .collect(Collectors.toList());
  }

  /** Whether the person is a victim of identity theft, so that you must verify who is applying. */
  public boolean verifyIdentity() {
    return identifiers.stream().anyMatch(SubjectAnswer::verifyIdentity);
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

  /** One for each identifier; none if the node gave no answer. */
  public List<SubjectAnswer> identifiers() {
    return Collections.unmodifiableList(identifiers);
  }

  /** The node's verdict on this answer; empty if the node gave no answer. */
  public Optional<Readiness> readiness() {
    return freshness().map(Freshness::readiness);
  }

  /** Whether {@link #apply} may be wrong, because the node is degraded or gave no answer. */
  public boolean isDegraded() {
    return readiness().filter(Readiness::isReady).isEmpty();
  }

  /** How far to rely on the answer; empty if the node gave no answer. */
  public Optional<Freshness> freshness() {
    return Optional.ofNullable(freshness);
  }

  /**
   * Why the node has not answered. Then {@link #apply} is what the caller has stated for that case.
   * An {@link ApplicationAnswer} also has one if the node answered but could not record the
   * application.
   */
  public Optional<UnavailableException> fallback() {
    return Optional.ofNullable(fallback);
  }

  @Override
  public String toString() {
    return apply
        + (isComplete() || fallback != null ? "" : " (incomplete)")
        + (freshness != null && isDegraded() ? " (" + freshness.readiness() + ")" : "")
        + (fallback == null ? "" : " (fallback: " + fallback.getMessage() + ")");
  }
}
