package interlock.client;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * What the follower last stored about its node. docs/reference/formats.md defines the status row,
 * which the Python client shares.
 */
public final class MirrorStatus {
  static final MirrorStatus UNKNOWN = new MirrorStatus("");

  private static final String SUFFIX = "#status";
  private static final int MAX_PREFIX = 64 - SUFFIX.length();

  private final String text;
  private final List<String> words;

  MirrorStatus(String text) {
    this.text = text;
    this.words = Arrays.asList(text.split(" "));
  }

  static MirrorStatus of(NodeHealth health) {
    List<String> words = new ArrayList<>();
    if (health.readiness() != null) {
      words.add(
          health.readiness().isReady()
              ? "ready"
              : "degraded=" + String.join(",", health.readiness().names));
      if (health.readiness().isDerived()) {
        words.add("derived");
      }
    }
    if (health.loss() != null) {
      words.add("lost_commits");
    }
    if (!health.unknownCustomers().isEmpty()) {
      words.add("unknown_customers=" + health.unknownCustomers().size());
    }
    if (health.outdatedCustomers() != 0) {
      words.add("outdated_customers=" + health.outdatedCustomers());
    }
    return new MirrorStatus(String.join(" ", words));
  }

  /** The key of a follower's status row. */
  static String rowName(String follower) {
    if (follower.codePointCount(0, follower.length()) <= MAX_PREFIX) {
      return follower + SUFFIX;
    }
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(follower.getBytes(StandardCharsets.UTF_8));
      return Wire.hex(ByteString.copyFrom(digest)).substring(0, MAX_PREFIX) + SUFFIX;
    } catch (NoSuchAlgorithmException missing) {
      throw new AssertionError("every JVM has SHA-256", missing);
    }
  }

  MirrorStatus stopped() {
    return new MirrorStatus((text + " stopped").trim());
  }

  /** The node's verdict; empty if unknown. */
  public Optional<Readiness> readiness() {
    boolean isDerived = words.contains("derived");
    return words.contains("ready")
        ? Optional.of(new Readiness(Collections.emptyList(), isDerived))
        : value("degraded=")
            .map(names -> new Readiness(Arrays.asList(names.split(",")), isDerived));
  }

  /** Whether the node has lost commits, and no operator has acknowledged it. */
  public boolean hasLostCommits() {
    return words.contains("lost_commits");
  }

  /** The number of {@link FollowerStatus#unknownCustomers}. */
  public long unknownCustomers() {
    return value("unknown_customers=").map(Long::parseLong).orElse(0L);
  }

  /** How many customers predate the current pepper and must be added again. */
  public long outdatedCustomers() {
    return value("outdated_customers=").map(Long::parseLong).orElse(0L);
  }

  /** Whether the follower stopped cleanly, and none has taken over. */
  public boolean isStopped() {
    return words.contains("stopped");
  }

  /** Whether the node is degraded, has lost commits, or has unknown or outdated customers. */
  public boolean isDegraded() {
    return readiness().filter(it -> !it.isReady()).isPresent()
        || hasLostCommits()
        || unknownCustomers() != 0
        || outdatedCustomers() != 0;
  }

  private Optional<String> value(String prefix) {
    return words.stream()
        .filter(word -> word.startsWith(prefix))
        .findFirst()
        .map(word -> word.substring(prefix.length()));
  }

  /** The stored form, such as {@code degraded=BEHIND lost_commits}. */
  @Override
  public String toString() {
    return text;
  }
}
