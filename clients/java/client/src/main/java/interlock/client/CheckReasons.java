package interlock.client;

import interlock.v1.DecisionOuterClass;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Why a check called for a measure, as far as the borrower may be told. */
public final class CheckReasons {
  private final DecisionOuterClass.CheckReasons message;

  CheckReasons(DecisionOuterClass.CheckReasons message) {
    this.message = message;
  }

  /** Whether the check was of a drawdown, and not of an application. */
  public boolean isDrawdown() {
    return message.getDrawdown();
  }

  /** Whether the only cause was a degraded node, which says nothing about the borrower. */
  public boolean isDegraded() {
    return message.getDegraded();
  }

  /** The time of the check. */
  public Instant at() {
    return Wire.instant(message.getAt());
  }

  /** The activity rules that called for it. */
  public List<MetRule> metRules() {
    return Wire.list(message.getActivitiesList(), MetRule::new);
  }

  /** The types of the identifiers that other applicants had used too. */
  public List<IdType> sharedIdTypes() {
    List<IdType> types = new ArrayList<>();
    message.getSharedIdTypesList().forEach(type -> Wire.idType(type).ifPresent(types::add));
    return types;
  }

  @Override
  public String toString() {
    return message.toString();
  }
}
