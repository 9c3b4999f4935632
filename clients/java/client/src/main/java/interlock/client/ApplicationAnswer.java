package interlock.client;

import interlock.v1.Activity.CheckApplicationResponse;
import interlock.v1.PlatformOuterClass.ApplicantDecision;
import java.util.Optional;

/** What to enforce on an application: the measure with this application counted. */
public final class ApplicationAnswer extends ApplicantAnswer {
  private final CheckApplicationResponse response;

  ApplicationAnswer(CheckApplicationResponse response) {
    super(decision(response), new Freshness(response.getFreshness()));
    this.response = response;
  }

  ApplicationAnswer(Measure stated, UnavailableException fallback) {
    super(stated, fallback);
    this.response = CheckApplicationResponse.getDefaultInstance();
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
    return decision.build();
  }

  /** What all lenders have seen of the applicant; empty in a fallback. */
  public Optional<ActivityCounts> counts() {
    return response.hasCounts()
        ? Optional.of(new ActivityCounts(response.getCounts()))
        : Optional.empty();
  }

  /**
   * The id of the recorded application. Empty if the node only simulates, and in a fallback: then
   * the application may not be recorded.
   */
  public Optional<String> activity() {
    return Wire.id(response.getActivity());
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
