package interlock.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** How to write. Immutable: each method returns changed options. */
public final class WriteOptions {
  private static final WriteOptions DEFAULTS =
      new WriteOptions(
          "",
          "",
          "",
          null,
          Collections.singletonList(Outcome.InEffect.class),
          false,
          OverQuota.HOLD,
          DisputeGround.UNSPECIFIED,
          false);

  final String idempotencyKey;
  final String by;
  final String why;
  final Duration deadline;
  final List<Class<? extends Outcome>> accepted;
  final boolean partial;
  final OverQuota overQuota;
  final DisputeGround ground;
  final boolean allCases;

  private WriteOptions(
      String idempotencyKey,
      String by,
      String why,
      Duration deadline,
      List<Class<? extends Outcome>> accepted,
      boolean partial,
      OverQuota overQuota,
      DisputeGround ground,
      boolean allCases) {
    this.idempotencyKey = idempotencyKey;
    this.by = by;
    this.why = why;
    this.deadline = deadline;
    this.accepted = accepted;
    this.partial = partial;
    this.overQuota = overQuota;
    this.ground = ground;
    this.allCases = allCases;
  }

  /** A random idempotency key, the client's deadline, and only outcomes that count. */
  public static WriteOptions defaults() {
    return DEFAULTS;
  }

  /**
   * A name for this write, 1 to 128 bytes and without the borrower's identifiers. Keep it with your
   * own record of the case: then a program that has crashed can send the write again, and the node
   * writes it once.
   */
  public WriteOptions idempotencyKey(String key) {
    return new WriteOptions(key, by, why, deadline, accepted, partial, overQuota, ground, allCases);
  }

  /** Who does it and why, for the node's audit log; only to withdraw, and for disputes. */
  public WriteOptions audit(String by, String why) {
    return new WriteOptions(
        idempotencyKey, by, why, deadline, accepted, partial, overQuota, ground, allCases);
  }

  /** How long to try, in place of the client's deadline. */
  public WriteOptions deadline(Duration deadline) {
    return new WriteOptions(
        idempotencyKey, by, why, deadline, accepted, partial, overQuota, ground, allCases);
  }

  /**
   * Which outcomes the caller expects. For any other the write throws a {@link
   * NotInEffectException}. {@code Outcome.class} stands for all.
   */
  @SafeVarargs
  public final WriteOptions accept(Class<? extends Outcome>... outcomes) {
    List<Class<? extends Outcome>> accepted = new ArrayList<>();
    for (Class<? extends Outcome> outcome : outcomes) {
      accepted.add(outcome);
    }
    return new WriteOptions(
        idempotencyKey, by, why, deadline, accepted, partial, overQuota, ground, allCases);
  }

  /** Only for flags: a malformed one costs only itself, and is {@link Outcome.NotWritten}. */
  public WriteOptions partial() {
    return new WriteOptions(
        idempotencyKey, by, why, deadline, accepted, true, overQuota, ground, allCases);
  }

  /**
   * Only for flags: what becomes of those for which the quota has no room. Default: they are held.
   */
  public WriteOptions overQuota(OverQuota overQuota) {
    return new WriteOptions(
        idempotencyKey, by, why, deadline, accepted, partial, overQuota, ground, allCases);
  }

  /** Only for opening disputes: what the borrower says is wrong. Needs {@code rules = 3}. */
  public WriteOptions ground(DisputeGround ground) {
    return new WriteOptions(
        idempotencyKey, by, why, deadline, accepted, partial, overQuota, ground, allCases);
  }

  /** Only for a cure without a case: it is about all open cases, even if there are several. */
  public WriteOptions allCases() {
    return new WriteOptions(
        idempotencyKey, by, why, deadline, accepted, partial, overQuota, ground, true);
  }

  /** Also accepts {@link Outcome.NoEffect}, unless the caller has called {@link #accept}. */
  WriteOptions acceptingRepeats() {
    return accepted == DEFAULTS.accepted
        ? accept(Outcome.InEffect.class, Outcome.NoEffect.class)
        : this;
  }

  boolean accepts(Outcome outcome) {
    return accepted.stream().anyMatch(type -> type.isInstance(outcome));
  }
}
