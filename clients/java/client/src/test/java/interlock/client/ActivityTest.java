package interlock.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import interlock.v1.ActivitiesGrpc.ActivitiesImplBase;
import interlock.v1.Activity.CheckApplicationRequest;
import interlock.v1.Activity.CheckApplicationResponse;
import interlock.v1.DecisionOuterClass;
import interlock.v1.Terms;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a client asks about applications, and makes of the answers. */
@Timeout(60)
class ActivityTest {
  private static final Subject TAG = Subject.tag("ab".repeat(32), IdType.ID_NUMBER);
  private static final Application APPLICATION =
      Application.of("A-17", List.of(Subject.phone("13912345678"), TAG));

  /** Fails the first time. */
  private static final class Flaky extends ActivitiesImplBase {
    final List<CheckApplicationRequest> asked = Collections.synchronizedList(new ArrayList<>());

    @Override
    public void checkApplication(
        CheckApplicationRequest request, StreamObserver<CheckApplicationResponse> reply) {
      asked.add(request);
      if (asked.size() == 1) {
        reply.onError(Status.UNAVAILABLE.asRuntimeException());
        return;
      }
      DecisionOuterClass.ActivityCounts counts =
          DecisionOuterClass.ActivityCounts.newBuilder()
              .setLenders(5)
              .setWithin(com.google.protobuf.Duration.newBuilder().setSeconds(7 * 86_400))
              .setLoans(1)
              .build();
      reply.onNext(
          CheckApplicationResponse.newBuilder()
              .setApply(Terms.Measure.MEASURE_REVIEW)
              .setDecidedBy(1)
              .setComplete(true)
              .setCounts(counts)
              .setActivity(ByteString.copyFrom(new byte[32]))
              .setKnown(true)
              .setFreshness(
                  DecisionOuterClass.Freshness.newBuilder()
                      .setReadiness(FakeNode.READY.getReadiness()))
              .build());
      reply.onCompleted();
    }
  }

  @Test
  void isCheckedAgainWithItsNumber() throws Exception {
    Flaky activities = new Flaky();
    Instant time = Instant.parse("2026-01-05T20:30:00Z");
    try (FakeNode node = new FakeNode(activities);
        InterlockClient client = node.client(FakeNode.builder().deadline(Duration.ofSeconds(30)))) {
      LookupOptions options = LookupOptions.defaults().purpose("loan application").consent("K-1");
      ApplicationAnswer answer =
          client.checkApplication(APPLICATION.journey("J-1").observedAt(time), options);
      assertEquals(Measure.REVIEW, answer.apply());
      assertEquals(1, answer.decidedBy().orElseThrow());
      assertEquals("00".repeat(32), answer.activity().orElseThrow());
      assertTrue(answer.isComplete() && answer.isRepeated());
      assertEquals("REVIEW, asked 5 lenders within 7 days, 1 running loan", answer.toString());
      assertThrows(
          IllegalArgumentException.class,
          () -> client.checkApplication(APPLICATION.strict(), options.partial()));
    }
    assertEquals(2, activities.asked.size());
    CheckApplicationRequest asked = activities.asked.get(0);
    assertEquals(asked, activities.asked.get(1));
    assertEquals(
        "A-17 J-1 K-1",
        String.join(" ", asked.getCaseRef(), asked.getJourney(), asked.getConsent()));
    assertEquals(Terms.IdType.ID_TYPE_ID_NUMBER, asked.getIdType());
    assertEquals(time, Wire.instant(asked.getObservedAt()));
  }

  @Test
  void isAnsweredWithTheStatedMeasureWhenTheNodeIsAway(@TempDir Path directory) {
    ClientBuilder builder =
        FakeNode.builder()
            .target("unix:" + directory.resolve("socket"))
            .deadline(Duration.ofMillis(50))
            .onUnavailable(Measure.REVIEW);
    try (InterlockClient client = builder.build()) {
      ApplicationAnswer away = client.checkApplication(APPLICATION, LookupOptions.defaults());
      assertEquals(Measure.REVIEW, away.apply());
      assertTrue(away.fallback().isPresent());
      assertFalse(away.counts().isPresent() || away.activity().isPresent());
      LookupOptions options = LookupOptions.defaults().throwWhenUnavailable();
      assertThrows(UnavailableException.class, () -> client.checkApplication(APPLICATION, options));
    }
  }
}
