package interlock.client;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** What became of customers that were added. */
public final class AddedCustomers {
  private final int added;
  private final int changed;
  private final int unchanged;
  private final Map<Integer, String> refused;
  private final Map<Integer, List<String>> warnings;

  AddedCustomers(
      int added,
      int changed,
      int unchanged,
      Map<Integer, String> refused,
      Map<Integer, List<String>> warnings) {
    this.added = added;
    this.changed = changed;
    this.unchanged = unchanged;
    this.refused = Collections.unmodifiableMap(refused);
    this.warnings = Collections.unmodifiableMap(warnings);
  }

  /** How many are new. */
  public int added() {
    return added;
  }

  /** How many were known, and have other identifiers or another group now. */
  public int changed() {
    return changed;
  }

  /** How many were known just so. */
  public int unchanged() {
    return unchanged;
  }

  /** Why customers were refused, by their places in the list, counted from 0. */
  public Map<Integer, String> refused() {
    return refused;
  }

  /**
   * What registering customers again did to their documents and manual actions, by their places in
   * the list. Show these to a person.
   */
  public Map<Integer, List<String>> warnings() {
    return warnings;
  }

  @Override
  public String toString() {
    return added
        + " added, "
        + changed
        + " changed, "
        + unchanged
        + " unchanged, "
        + refused.size()
        + " refused";
  }
}
