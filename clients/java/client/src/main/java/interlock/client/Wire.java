package interlock.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.ProtocolMessageEnum;
import com.google.protobuf.Timestamp;
import interlock.v1.DecisionOuterClass;
import interlock.v1.Terms;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Between the messages of the API and the types of this library. */
final class Wire {
  private Wire() {}

  static String hex(ByteString bytes) {
    StringBuilder text = new StringBuilder(2 * bytes.size());
    for (byte b : bytes) {
      text.append(Character.forDigit((b >> 4) & 15, 16)).append(Character.forDigit(b & 15, 16));
    }
    return text.toString();
  }

  static Optional<String> id(ByteString bytes) {
    return bytes.isEmpty() ? Optional.empty() : Optional.of(hex(bytes));
  }

  /** The 32 bytes of a tag or of a statement's id. */
  static ByteString bytes(String hex) {
    if (!hex.matches("[0-9a-fA-F]{64}")) {
      throw new IllegalArgumentException("expected 64 hexadecimal digits");
    }
    byte[] bytes = new byte[32];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) Integer.parseInt(hex.substring(2 * i, 2 * i + 2), 16);
    }
    return ByteString.copyFrom(bytes);
  }

  /** An amount of money; empty if none was reported. */
  static Optional<BigDecimal> amount(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(new BigDecimal(text));
  }

  static Optional<Instant> instant(boolean isSet, Timestamp time) {
    return isSet ? Optional.of(instant(time)) : Optional.empty();
  }

  static Instant instant(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
  }

  static Timestamp timestamp(Instant instant) {
    return Timestamp.newBuilder()
        .setSeconds(instant.getEpochSecond())
        .setNanos(instant.getNano())
        .build();
  }

  /** Microseconds since 1970, as in the tables of a follower. */
  static long micros(Instant instant) {
    return Math.addExact(
        Math.multiplyExact(instant.getEpochSecond(), 1_000_000L), instant.getNano() / 1_000);
  }

  static Instant instant(long micros) {
    return Instant.ofEpochSecond(
        Math.floorDiv(micros, 1_000_000L), Math.floorMod(micros, 1_000_000L) * 1_000);
  }

  /** The name of a value without the prefix that it has in the API. */
  static String name(ProtocolMessageEnum value, String prefix) {
    String name = value.toString();
    return name.startsWith(prefix) ? name.substring(prefix.length()) : name;
  }

  /** The constant with the name of an API value; empty if this client has none. */
  static <E extends Enum<E>> Optional<E> known(
      Class<E> type, ProtocolMessageEnum value, String prefix) {
    return known(type, name(value, prefix));
  }

  static <E extends Enum<E>> Optional<E> known(Class<E> type, String name) {
    return Arrays.stream(type.getEnumConstants()).filter(it -> it.name().equals(name)).findFirst();
  }

  /** The measure that has this number in the API. */
  static Measure measure(int number) {
    Terms.Measure measure = Terms.Measure.forNumber(number);
    if (measure == null) {
      // To take it for a milder one would open what is locked.
      throw new RefusedException(
          "UNKNOWN_MEASURE",
          "the node names measure " + number + ", which this version of the client does not know");
    }
    return Measure.valueOf(name(measure, "MEASURE_"));
  }

  static Terms.IdType idType(IdType type) {
    return Terms.IdType.valueOf("ID_TYPE_" + type);
  }

  static Optional<IdType> idType(Terms.IdType type) {
    return known(IdType.class, type, "ID_TYPE_");
  }

  static <M, T> List<T> list(List<M> messages, Function<M, T> read) {
    return messages.stream().map(read).collect(Collectors.toList());
  }

  static Terms.ActivityKind kind(ActivityKind kind) {
    return Terms.ActivityKind.valueOf("ACTIVITY_KIND_" + kind);
  }

  static Terms.DisputeGround ground(DisputeGround ground) {
    return Terms.DisputeGround.valueOf("DISPUTE_GROUND_" + ground);
  }

  static AppliedBecause because(DecisionOuterClass.AppliedBecause because) {
    return known(AppliedBecause.class, because, "APPLIED_BECAUSE_")
        .orElse(AppliedBecause.UNSPECIFIED);
  }

  static Terms.Measure measure(Measure measure) {
    return Terms.Measure.valueOf("MEASURE_" + measure);
  }
}
