package interlock.client;

import java.time.Instant;

/** A row of the mirror. */
record MirrorRow(String reference, String group, Measure measure, Instant since) {
  static MirrorRow none(String reference, String group) {
    return new MirrorRow(reference, group, Measure.NONE, Instant.EPOCH);
  }

  MirrorRow since(Instant since) {
    return new MirrorRow(reference, group, measure, since);
  }
}
