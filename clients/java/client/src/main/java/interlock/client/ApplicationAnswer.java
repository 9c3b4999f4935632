package interlock.client;

import interlock.v1.Activity.CheckApplicationResponse;
import interlock.v1.PlatformOuterClass.ApplicantDecision;
import interlock.v1.PlatformOuterClass.LookupResponse;
import java.util.List;
import java.util.Optional;

/**
 * What to enforce on a drawdown, or on an application with that application counted. While the node
 * is degraded, that is at least REVIEW, and the answer is not complete.
 */
public final class ApplicationAnswer extends ApplicantAnswer {
  private final CheckApplicationResponse response;

  ApplicationAnswer(CheckApplicationResponse response, String failure) {
    super(decision(response), new Freshness(response.getFreshness()), error(response, failure));
    this.response = response;
  }

  ApplicationAnswer(Measure stated, UnavailableException fallback) {
    super(stated, fallback);
    this.response = CheckApplicationResponse.getDefaultInstance();
  }

  /** The answer of a look-up in place of a failed check, raised to {@code floor}. */
  ApplicationAnswer(LookupResponse lookup, Measure floor, UnavailableException fallback) {
    super(atLeast(lookup.getApplicants(0), floor), new Freshness(lookup.getFreshness()), fallback);
    this.response = CheckApplicationResponse.getDefaultInstance();
  }

  private static ApplicantDecision atLeast(ApplicantDecision decision, Measure floor) {
    // A look-up does not count this application.
    ApplicantDecision.Builder result = decision.toBuilder().setComplete(false);
    if (!Wire.measure(decision.getApplyValue()).atLeast(floor)) {
      result.setApply(Wire.measure(floor)).clearDecidedBy();
    }
    return result.build();
  }

  private static UnavailableException error(CheckApplicationResponse response, String failure) {
    String reason = response.getNotRecordedReason();
    return reason.isEmpty() ? null : new UnavailableException(reason, failure, null, null);
  }

  private static ApplicantDecision decision(CheckApplicationResponse response) {
    ApplicantDecision.Builder decision =
        ApplicantDecision.newBuilder()
            .setApplyValue(response.getApplyValue())
            .addAllIdentifiers(response.getIdentifiersList())
            .setComplete(response.getComplete());
    if (response.hasDecidedBy()) {
      decision.setDecidedBy(response.getDecidedBy());
    }
    if (response.hasAttributes()) {
      decision.setAttributes(response.getAttributes());
    }
    return decision.build();
  }

  /** What all lenders have seen of the applicant; empty if {@link #areCountsUnknown}. */
  public Optional<ActivityCounts> counts() {
    return response.hasCounts()
        ? Optional.of(new ActivityCounts(response.getCounts()))
        : Optional.empty();
  }

  /**
   * Whether there are no counts. Without a {@link #fallback}, that is because the consortium shares
   * only flags. {@link #metRules} and {@link #sharedIdentifiers} are then empty, but unknown.
   */
  public boolean areCountsUnknown() {
    return !response.hasCounts();
  }

  /** Whether some lenders' applications and loans may be missing from the counts. */
  public boolean areCountsPartial() {
    return response.getCountsPartial();
  }

  /** Whether the counter is restoring lost entries. The answer is then not complete. */
  public boolean areCountsRecovering() {
    return response.getCountsRecovering();
  }

  /** With a counter: the policy's activity rules that the applicant meets. */
  public List<MetRule> metRules() {
    return Wire.list(response.getActivitiesList(), MetRule::new);
  }

  /** With a counter: the other users of each phone, card and device of the application. */
  public List<SharedIdentifier> sharedIdentifiers() {
    return Wire.list(response.getSharedIdentifiersList(), SharedIdentifier::new);
  }

  /**
   * The id of the recorded application. Empty without a counter, if the node only simulates, and in
   * a fallback.
   */
  public Optional<String> activity() {
    return Wire.id(response.getActivity());
  }

  /**
   * Whether the application is known to be recorded, so that other members count it. After a {@link
   * #fallback}, repeat the check later. A drawdown check records no application.
   */
  public boolean isRecorded() {
    return response.hasRecorded() ? response.getRecorded() : activity().isPresent();
  }

  /** Whether the application had been recorded before. */
  public boolean isRepeated() {
    return response.getKnown();
  }

  @Override
  public String toString() {
    return super.toString() + counts().map(counts -> ", " + counts).orElse("");
  }
}
