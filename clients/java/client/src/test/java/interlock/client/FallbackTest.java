package interlock.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import interlock.v1.ActivitiesGrpc.ActivitiesImplBase;
import interlock.v1.Activity.CheckApplicationRequest;
import interlock.v1.Activity.CheckApplicationResponse;
import interlock.v1.DecisionOuterClass;
import interlock.v1.PlatformGrpc.PlatformImplBase;
import interlock.v1.PlatformOuterClass.LookupRequest;
import interlock.v1.PlatformOuterClass.LookupResponse;
import interlock.v1.PlatformOuterClass.StreamLookupRequest;
import interlock.v1.PlatformOuterClass.StreamLookupResponse;
import interlock.v1.Terms;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls to a node that can look up but not write. */
@Timeout(60)
class FallbackTest {
  private static final Subject DEVICE = Subject.device("dev-1");
  private static final Application APPLICATION = Application.of("A-1", List.of(DEVICE));

  private static class LookupsOnly extends PlatformImplBase {
    @Override
    public void lookup(LookupRequest request, StreamObserver<LookupResponse> reply) {
      LookupResponse.Builder response = LookupResponse.newBuilder();
      response.addApplicantsBuilder().setApply(Terms.Measure.MEASURE_FREEZE).setComplete(true);
      response
          .getFreshnessBuilder()
          .getReadinessBuilder()
          .addReasons(DecisionOuterClass.DegradedReason.DEGRADED_REASON_MISSING_CONTENT);
      reply.onNext(response.build());
      reply.onCompleted();
    }
  }

  /** With DEADLINE_EXCEEDED, checks hang. */
  private static FakeNode failingChecks(Status.Code code, String reason) throws Exception {
    return new FakeNode(
        new LookupsOnly(),
        new ActivitiesImplBase() {
          @Override
          public void checkApplication(
              CheckApplicationRequest request, StreamObserver<CheckApplicationResponse> reply) {
            if (code != Status.Code.DEADLINE_EXCEEDED) {
              reply.onError(FakeNode.refusal(code, reason));
            }
          }
        });
  }

  @ParameterizedTest
  @CsvSource({
    "UNAVAILABLE, NOT_SIGNING, REVIEW, FREEZE",
    "DEADLINE_EXCEEDED, DEADLINE_EXCEEDED, REVIEW, FREEZE",
    "RESOURCE_EXHAUSTED, DISK_FULL, LOCK, LOCK",
    "FAILED_PRECONDITION, TOO_MANY_ACTIVITIES, , FREEZE"
  })
  void aFailedCheckIsNoMilderThanALookup(
      Status.Code code, String reason, Measure stated, Measure expected) throws Exception {
    try (FakeNode node = failingChecks(code, reason);
        InterlockClient client =
            node.client(
                FakeNode.builder().deadline(Duration.ofSeconds(30)).onUnavailable(stated))) {
      assertEquals(Measure.FREEZE, client.lookupApplicant(DEVICE).apply());
      ApplicationAnswer answer =
          client.checkApplication(
              APPLICATION, LookupOptions.defaults().deadline(Duration.ofSeconds(2)));
      assertEquals(expected, answer.apply());
      assertTrue(answer.fallback().isPresent());
      assertFalse(answer.isRecorded() || answer.isComplete());
      assertEquals(
          Set.of(DegradedReason.MISSING_CONTENT), answer.readiness().orElseThrow().reasons());
    }
  }

  @Test
  void aMissingVerdictIsNotReady() {
    Readiness readiness =
        new Freshness(DecisionOuterClass.Freshness.getDefaultInstance()).readiness();
    assertEquals(Set.of(DegradedReason.UNKNOWN), readiness.reasons());
  }

  @Test
  void refusalsThrow() throws Exception {
    try (FakeNode node = failingChecks(Status.Code.PERMISSION_DENIED, "MISSING_ROLE");
        InterlockClient client =
            node.client(
                FakeNode.builder()
                    .deadline(Duration.ofSeconds(30))
                    .onUnavailable(Measure.REVIEW))) {
      assertThrows(
          RefusedException.class,
          () -> client.checkApplication(APPLICATION, LookupOptions.defaults()));
      Drawdown unsupported = Drawdown.of("L-1", List.of(DEVICE));
      assertThrows(
          RefusedException.class,
          () -> client.checkDrawdown(unsupported, LookupOptions.defaults()));
    }
  }

  @Test
  void aLookupOutlivesTheTokenOfItsStream() throws Exception {
    LookupsOnly revoking =
        new LookupsOnly() {
          @Override
          public StreamObserver<StreamLookupRequest> streamLookup(
              StreamObserver<StreamLookupResponse> answers) {
            return new StreamObserver<>() {
              @Override
              public void onNext(StreamLookupRequest question) {
                answers.onError(FakeNode.refusal(Status.Code.UNAUTHENTICATED, "BAD_TOKEN"));
              }

              @Override
              public void onError(Throwable gone) {}

              @Override
              public void onCompleted() {}
            };
          }
        };
    AtomicReference<String> token = new AtomicReference<>();
    try (FakeNode node = new FakeNode(revoking);
        InterlockClient client =
            node.client(
                FakeNode.builder()
                    .deadline(Duration.ofSeconds(30))
                    .token(() -> Objects.requireNonNull(token.get())))) {
      assertThrows(IllegalStateException.class, () -> client.lookupApplicant(DEVICE));
      token.set("ilk_new");
      assertEquals(Measure.FREEZE, client.lookupApplicant(DEVICE).apply());
    }
  }

  @Test
  void loopbackBypassesTheProxy() throws Exception {
    InetSocketAddress any = new InetSocketAddress("127.0.0.1", 0);
    Server server =
        NettyServerBuilder.forAddress(any).addService(new LookupsOnly()).build().start();
    ProxySelector before = ProxySelector.getDefault();
    try (ServerSocket silentProxy = new ServerSocket(0, 1, any.getAddress())) {
      ProxySelector.setDefault(
          ProxySelector.of((InetSocketAddress) silentProxy.getLocalSocketAddress()));
      try (InterlockClient client =
          FakeNode.builder()
              .target("http://127.0.0.1:" + server.getPort())
              .deadline(Duration.ofSeconds(20))
              .build()) {
        assertEquals(Measure.FREEZE, client.lookupApplicant(DEVICE).apply());
      }
    } finally {
      ProxySelector.setDefault(before);
      server.shutdownNow();
    }
  }
}
