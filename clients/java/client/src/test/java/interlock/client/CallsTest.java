package interlock.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.rpc.RetryInfo;
import interlock.v1.PlatformGrpc.PlatformImplBase;
import interlock.v1.PlatformOuterClass.ApplicantDecision;
import interlock.v1.PlatformOuterClass.LookupRequest;
import interlock.v1.PlatformOuterClass.LookupResponse;
import interlock.v1.PlatformOuterClass.PublishResponse;
import interlock.v1.PlatformOuterClass.RaiseFlagsRequest;
import interlock.v1.PlatformOuterClass.Refused;
import interlock.v1.PlatformOuterClass.StreamLookupRequest;
import interlock.v1.PlatformOuterClass.StreamLookupResponse;
import interlock.v1.Terms;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a client does when a node fails in ways that real nodes do not show on command. */
@Timeout(60)
class CallsTest {
  private static final Subject DEVICE = Subject.device("dev-1");

  private static LookupResponse answer(Measure measure) {
    ApplicantDecision.Builder applicant =
        ApplicantDecision.newBuilder().setApply(Wire.measure(measure)).setComplete(true);
    return LookupResponse.newBuilder().addApplicants(applicant).build();
  }

  /** Answers what it gets over a stream, unless a test says otherwise. */
  private static class Streams extends PlatformImplBase {
    final AtomicInteger streams = new AtomicInteger();

    @Override
    public StreamObserver<StreamLookupRequest> streamLookup(
        StreamObserver<StreamLookupResponse> answers) {
      int number = streams.incrementAndGet();
      return new StreamObserver<StreamLookupRequest>() {
        @Override
        public void onNext(StreamLookupRequest question) {
          reply(number, question, answers);
        }

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {
          answers.onCompleted();
        }
      };
    }

    void reply(
        int stream, StreamLookupRequest question, StreamObserver<StreamLookupResponse> answers) {
      answers.onNext(
          StreamLookupResponse.newBuilder()
              .setId(question.getId())
              .setAnswer(answer(Measure.FREEZE))
              .build());
    }
  }

  @Test
  void asksAgainWhatABrokenStreamLeftOpen() throws Exception {
    Streams platform =
        new Streams() {
          private int questions;

          @Override
          synchronized void reply(
              int stream,
              StreamLookupRequest question,
              StreamObserver<StreamLookupResponse> answers) {
            if (stream > 3) {
              super.reply(stream, question, answers);
            } else if (++questions % 10 == 0) {
              answers.onError(Status.UNAVAILABLE.asRuntimeException());
            }
          }
        };
    try (FakeNode node = new FakeNode(platform);
        InterlockClient client = node.client(FakeNode.builder().deadline(Duration.ofSeconds(30)))) {
      List<CompletableFuture<ApplicantAnswer>> answers = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        answers.add(client.lookupApplicantAsync(List.of(DEVICE), LookupOptions.defaults()));
      }
      answers.forEach(answer -> assertEquals(Measure.FREEZE, answer.join().apply()));
      assertTrue(platform.streams.get() > 3);
    }
  }

  @Test
  void asksSinglyWhereTheNodeHasNoStream() throws Exception {
    AtomicInteger streams = new AtomicInteger();
    PlatformImplBase platform =
        new PlatformImplBase() {
          @Override
          public StreamObserver<StreamLookupRequest> streamLookup(
              StreamObserver<StreamLookupResponse> answers) {
            streams.incrementAndGet();
            return super.streamLookup(answers);
          }

          @Override
          public void lookup(LookupRequest request, StreamObserver<LookupResponse> reply) {
            reply.onNext(answer(Measure.LOCK));
            reply.onCompleted();
          }
        };
    try (FakeNode node = new FakeNode(platform);
        InterlockClient client = node.client(FakeNode.builder())) {
      for (int i = 0; i < 5; i++) {
        assertEquals(Measure.LOCK, client.lookupApplicant(DEVICE).apply());
      }
    }
    assertEquals(1, streams.get());
  }

  @Test
  void givesTheStatedAnswerOnlyWhenTheNodeIsAway(@TempDir Path directory) throws Exception {
    Streams silent =
        new Streams() {
          @Override
          void reply(
              int stream,
              StreamLookupRequest question,
              StreamObserver<StreamLookupResponse> answers) {
            if (!question.getLookup().getPurpose().isEmpty()) {
              Refused refused = Refused.newBuilder().setCode(7).setReason("MISSING_ROLE").build();
              answers.onNext(
                  StreamLookupResponse.newBuilder()
                      .setId(question.getId())
                      .setRefused(refused)
                      .build());
            }
          }
        };
    ClientBuilder builder =
        FakeNode.builder().deadline(Duration.ofMillis(50)).onUnavailable(Measure.REVIEW);
    try (FakeNode node = new FakeNode(silent);
        InterlockClient client = node.client(builder)) {
      ApplicantAnswer slow = client.lookupApplicant(DEVICE);
      assertEquals(Measure.REVIEW, slow.apply());
      assertEquals("DEADLINE_EXCEEDED", slow.fallback().orElseThrow().reason());
      LookupOptions options = LookupOptions.defaults();
      List<SubjectAnswer> each =
          client.lookupSubjects(
              Collections.nCopies(3, DEVICE), options.onUnavailable(Measure.FREEZE));
      assertEquals(3, each.size());
      assertEquals(Measure.FREEZE, each.get(2).apply());
      assertThrows(
          UnavailableException.class,
          () -> client.lookupApplicant(List.of(DEVICE), options.throwWhenUnavailable()));
      RefusedException refused =
          assertThrows(
              RefusedException.class,
              () ->
                  client.lookupApplicant(
                      List.of(DEVICE), options.purpose("loan").deadline(Duration.ofSeconds(30))));
      assertEquals("MISSING_ROLE", refused.reason());
    }
    // Nobody listens there. The deadline must outlast the first attempt to connect.
    builder.deadline(Duration.ofSeconds(2));
    try (InterlockClient client = builder.target("unix:" + directory.resolve("socket")).build()) {
      ApplicantAnswer away = client.lookupApplicant(DEVICE);
      assertEquals(Measure.REVIEW, away.apply());
      assertEquals("UNAVAILABLE", away.fallback().orElseThrow().reason());
    }
  }

  @Test
  void writesOnceHoweverOftenItTries() throws Exception {
    List<String> keys = Collections.synchronizedList(new ArrayList<>());
    List<Long> times = Collections.synchronizedList(new ArrayList<>());
    PlatformImplBase platform =
        new PlatformImplBase() {
          @Override
          public void raiseFlags(
              RaiseFlagsRequest request, StreamObserver<PublishResponse> answer) {
            keys.add(request.getIdempotencyKey());
            times.add(System.nanoTime());
            if (keys.size() == 1) {
              answer.onError(Status.UNAVAILABLE.asRuntimeException());
            } else if (keys.size() == 2) {
              RetryInfo after =
                  RetryInfo.newBuilder()
                      .setRetryDelay(
                          com.google.protobuf.Duration.newBuilder().setNanos(300_000_000))
                      .build();
              answer.onError(FakeNode.refusal(Status.Code.RESOURCE_EXHAUSTED, "OVERLOADED", after));
            } else if (keys.size() == 3) {
              answer.onNext(
                  PublishResponse.newBuilder()
                      .addStatements(ByteString.copyFrom(new byte[32]))
                      .build());
              answer.onCompleted();
            } else {
              answer.onError(FakeNode.refusal(Status.Code.RESOURCE_EXHAUSTED, "DISK_FULL"));
            }
          }
        };
    Flag flag = Flag.on(DEVICE, Reason.OVERDUE, Severity.HIGH, 90, Measure.FREEZE);
    try (FakeNode node = new FakeNode(platform);
        InterlockClient client = node.client(FakeNode.builder())) {
      Written written = client.raiseFlag(flag);
      assertEquals(3, keys.size());
      assertEquals(1, new HashSet<>(keys).size());
      assertEquals(keys.get(0), written.idempotencyKey());
      assertTrue(times.get(2) - times.get(1) >= 300_000_000L);
      // To wait would not help.
      RefusedException full = assertThrows(RefusedException.class, () -> client.raiseFlag(flag));
      assertEquals("DISK_FULL", full.reason());
      assertEquals(4, keys.size());
    }
  }

  @Test
  void closingEndsWhatIsOpen() throws Exception {
    Streams silent =
        new Streams() {
          @Override
          void reply(
              int stream,
              StreamLookupRequest question,
              StreamObserver<StreamLookupResponse> answers) {}
        };
    try (FakeNode node = new FakeNode(silent)) {
      InterlockClient client = node.client(FakeNode.builder().deadline(Duration.ofMinutes(10)));
      CompletableFuture<ApplicantAnswer> answer =
          client.lookupApplicantAsync(List.of(DEVICE), LookupOptions.defaults());
      assertFalse(answer.isDone());
      client.close();
      Eventually.holds("it has ended", answer::isCompletedExceptionally);
      assertThrows(IllegalStateException.class, () -> client.lookupApplicant(DEVICE));
    }
  }

  @Test
  void namesWhatIsWrongWithATarget() {
    for (String target :
        List.of(
            "127.0.0.1:1",
            "unix:",
            "https://127.0.0.1",
            "http://127.0.0.1:1/path",
            "http://li@127.0.0.1:1",
            "ftp://127.0.0.1:1")) {
      assertThrows(IllegalArgumentException.class, () -> Target.parse(target), target);
    }
    assertEquals("dns:///127.0.0.1:1", Target.parse("http://127.0.0.1:1").name);
    IllegalArgumentException clear =
        assertThrows(IllegalArgumentException.class, () -> Target.parse("http://0.0.0.0:1"));
    assertTrue(clear.getMessage().contains("use https"), clear.getMessage());
  }

  @Test
  void takesADefaultFromTheEnvironment() {
    assertEquals(
        "the target 127.0.0.1 is not https://HOST:PORT, http://127.0.0.1:PORT or unix:PATH",
        assertThrows(
                IllegalArgumentException.class,
                () -> new ClientBuilder(java.util.Map.of("INTERLOCK_NODE", "127.0.0.1")).build())
            .getMessage());
  }

  @Test
  void namesIdentifiersAsTheNodeDoes() {
    Subject[] named = {
      Subject.idNumber("1"),
      Subject.phone("1"),
      Subject.bankCard("1"),
      Subject.device("1"),
      Subject.passport("1"),
      Subject.travelPermit("1"),
      Subject.residencePermit("1")
    };
    for (int number = 1; number <= named.length; number++) {
      Terms.IdType type = named[number - 1].message().getIdentifier().getIdType();
      assertEquals(Terms.IdType.forNumber(number), type);
    }
    assertEquals(IdType.values().length, named.length);
  }

  @Test
  void namesMeasuresAsTheNodeDoes() {
    for (Terms.Measure measure : Terms.Measure.values()) {
      if (measure != Terms.Measure.UNRECOGNIZED) {
        assertEquals(measure, Wire.measure(Wire.measure(measure.getNumber())));
      }
    }
    assertThrows(RefusedException.class, () -> Wire.measure(9));
    assertFalse(Subject.phone("13800138000").toString().contains("138"));
  }
}
