package interlock.client;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import interlock.v1.CustomersGrpc.CustomersImplBase;
import interlock.v1.CustomersOuterClass.AddCustomersRequest;
import interlock.v1.CustomersOuterClass.AddCustomersResponse;
import interlock.v1.CustomersOuterClass.Customer;
import interlock.v1.CustomersOuterClass.KnownCustomer;
import interlock.v1.CustomersOuterClass.ListCustomersRequest;
import interlock.v1.CustomersOuterClass.ListCustomersResponse;
import interlock.v1.DecisionOuterClass.CustomerDecision;
import interlock.v1.DecisionOuterClass.DecisionChange;
import interlock.v1.DecisionOuterClass.DecisionEvent;
import interlock.v1.DecisionOuterClass.EndedBecause;
import interlock.v1.DecisionOuterClass.Ending;
import interlock.v1.DecisionOuterClass.Readiness;
import interlock.v1.DecisionOuterClass.SubjectDecision;
import interlock.v1.PlatformGrpc.PlatformImplBase;
import interlock.v1.PlatformOuterClass.StateEnd;
import interlock.v1.PlatformOuterClass.WatchDecisionsRequest;
import interlock.v1.PlatformOuterClass.WatchDecisionsResponse;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;

/**
 * A node in this process that does on command what real nodes do seldom. Its customers have
 * decisions, and nothing else.
 */
final class FakeNode implements AutoCloseable {
  /** The heartbeat of a node that is ready. */
  static final StateEnd READY =
      StateEnd.newBuilder().setReadiness(Readiness.newBuilder().setReady(true)).build();

  private static int count;

  /** The references that it does not register. */
  volatile List<String> refused = List.of();

  /** Whether it sends no snapshot, as a rebuilt node does while it catches up. */
  volatile boolean withholdsSnapshot;

  private final String name = "node-" + ++count;
  private final Server server;
  private final Map<String, Measure> customers = new TreeMap<>();
  private final Map<String, Measure> unnamed = new TreeMap<>();
  private final List<DecisionEvent> journal = new ArrayList<>();
  private final List<StreamObserver<WatchDecisionsResponse>> watchers = new ArrayList<>();
  private int store = 1;
  private StateEnd heartbeat = READY;

  FakeNode(BindableService... others) throws Exception {
    InProcessServerBuilder builder = InProcessServerBuilder.forName(name);
    for (BindableService service : others) {
      builder.addService(service);
    }
    if (others.length == 0) {
      builder.addService(new Decisions()).addService(new Known());
    }
    server = builder.build().start();
  }

  InterlockClient client(ClientBuilder builder) {
    return client(builder, this);
  }

  /** A client with the addresses of all these nodes. */
  static InterlockClient client(ClientBuilder builder, FakeNode... nodes) {
    List<ManagedChannel> channels = new ArrayList<>();
    for (FakeNode node : nodes) {
      channels.add(InProcessChannelBuilder.forName(node.name).build());
    }
    return builder.build(channels, Executors.newCachedThreadPool(Threads.daemons("test-client")));
  }

  static ClientBuilder builder() {
    return new ClientBuilder(Map.of());
  }

  static StatusRuntimeException refusal(Status.Code code, String reason, Message... details) {
    com.google.rpc.Status.Builder status =
        com.google.rpc.Status.newBuilder().setCode(code.value()).setMessage("refused");
    status.addDetails(
        Any.pack(ErrorInfo.newBuilder().setDomain("interlock").setReason(reason).build()));
    for (Message detail : details) {
      status.addDetails(Any.pack(detail));
    }
    return StatusProto.toStatusRuntimeException(status.build());
  }

  /** Gives a customer a measure, and tells the watchers. */
  synchronized void decide(String reference, Measure measure) {
    Measure before = customers.getOrDefault(reference, Measure.NONE);
    customers.put(reference, measure);
    tell(event(reference, before, measure));
  }

  synchronized void remove(String reference) {
    Measure before = customers.remove(reference);
    DecisionEvent.Builder event = event(reference, before, Measure.NONE).toBuilder();
    event.getCustomersBuilder(0).setRemoved(true);
    tell(event.build());
  }

  private void tell(DecisionEvent event) {
    journal.add(event);
    send(message(event, journal.size()));
  }

  synchronized void send(WatchDecisionsResponse message) {
    watchers.forEach(watcher -> watcher.onNext(message));
  }

  /** What nodes send every five seconds when nothing happens. */
  synchronized void sendCaughtUp() {
    send(caughtUp());
  }

  synchronized void setHeartbeat(StateEnd heartbeat) {
    this.heartbeat = heartbeat;
    sendCaughtUp();
  }

  private WatchDecisionsResponse caughtUp() {
    return WatchDecisionsResponse.newBuilder()
        .setCaughtUp(heartbeat)
        .setCursor(store + "." + journal.size())
        .build();
  }

  synchronized void breakStreams() {
    watchers.forEach(watcher -> watcher.onError(Status.UNAVAILABLE.asRuntimeException()));
    watchers.clear();
  }

  /** As after a restore: the journal begins anew, and no cursor of before is good. */
  synchronized void replaceData(Map<String, Measure> decisions) {
    customers.clear();
    customers.putAll(decisions);
    journal.clear();
    store++;
    breakStreams();
  }

  private synchronized void forget(StreamObserver<WatchDecisionsResponse> watcher) {
    watchers.remove(watcher);
  }

  /**
   * As {@link #replaceData}, with decisions on people of whom the node does not know that they are
   * customers.
   */
  synchronized void forgetCustomers(Map<String, Measure> decisions, Map<String, Measure> known) {
    unnamed.putAll(decisions);
    replaceData(known);
  }

  synchronized Map<String, Measure> measures() {
    Map<String, Measure> measures = new TreeMap<>(customers);
    measures.values().removeIf(measure -> measure == Measure.NONE);
    return measures;
  }

  private static DecisionEvent event(String reference, Measure from, Measure to) {
    DecisionEvent.Builder event =
        DecisionEvent.newBuilder()
            .setChange(DecisionChange.DECISION_CHANGE_APPLIED)
            .setFrom(Wire.measure(from))
            .setTo(Wire.measure(to))
            .setAt(Wire.timestamp(Instant.now()))
            .setRecordedAt(Wire.timestamp(Instant.now()))
            .addCustomers(customer(reference, to));
    if (!to.atLeast(from)) {
      event.setEnded(Ending.newBuilder().setBecause(EndedBecause.ENDED_BECAUSE_REPAID));
    }
    return event.build();
  }

  private static CustomerDecision customer(String reference, Measure apply) {
    return CustomerDecision.newBuilder()
        .setReference(reference)
        .setGroup("retail")
        .setApply(Wire.measure(apply))
        .build();
  }

  private WatchDecisionsResponse message(DecisionEvent event, int number) {
    return WatchDecisionsResponse.newBuilder()
        .setEvent(event)
        .setCursor(store + "." + number)
        .build();
  }

  private final class Decisions extends PlatformImplBase {
    @Override
    public void watchDecisions(
        WatchDecisionsRequest request, StreamObserver<WatchDecisionsResponse> watcher) {
      synchronized (FakeNode.this) {
        if (!request.getEarlyWarnings()) {
          throw new IllegalArgumentException("a follower must ask for early warnings");
        }
        String cursor = request.getCursor();
        if (!cursor.isEmpty() && !cursor.startsWith(store + ".")) {
          watcher.onError(refusal(Status.Code.FAILED_PRECONDITION, "CURSOR_OF_OTHER_STORE"));
          return;
        }
        if (cursor.isEmpty() && withholdsSnapshot) {
          // The stream stays open and silent.
        } else if (cursor.isEmpty()) {
          customers.forEach((reference, measure) -> watcher.onNext(state(reference, measure)));
          watcher.onNext(caughtUp());
        } else {
          int from = Integer.parseInt(cursor.substring(cursor.indexOf('.') + 1));
          watcher.onNext(
              WatchDecisionsResponse.newBuilder().setCaughtUp(heartbeat).setCursor(cursor).build());
          for (int i = from; i < journal.size(); i++) {
            watcher.onNext(message(journal.get(i), i + 1));
          }
        }
        // Without this, gRPC fails when the client has gone.
        ((ServerCallStreamObserver<WatchDecisionsResponse>) watcher)
            .setOnCancelHandler(() -> forget(watcher));
        watchers.add(watcher);
      }
    }

    private WatchDecisionsResponse state(String reference, Measure measure) {
      return WatchDecisionsResponse.newBuilder()
          .setState(
              SubjectDecision.newBuilder()
                  .setSubject(ByteString.copyFrom(new byte[32]))
                  .setApply(Wire.measure(measure))
                  .addCustomers(customer(reference, measure)))
          .build();
    }
  }

  private final class Known extends CustomersImplBase {
    @Override
    public void addCustomers(
        AddCustomersRequest request, StreamObserver<AddCustomersResponse> answer) {
      synchronized (FakeNode.this) {
        for (Customer customer : request.getCustomersList()) {
          if (refused.contains(customer.getReference())) {
            continue;
          }
          Measure measure = unnamed.getOrDefault(customer.getReference(), Measure.NONE);
          customers.putIfAbsent(customer.getReference(), measure);
        }
      }
      answer.onNext(AddCustomersResponse.getDefaultInstance());
      answer.onCompleted();
    }

    @Override
    public void listCustomers(
        ListCustomersRequest request, StreamObserver<ListCustomersResponse> answer) {
      ListCustomersResponse.Builder response = ListCustomersResponse.newBuilder();
      synchronized (FakeNode.this) {
        for (String reference : customers.keySet()) {
          if (request.getReferencesCount() == 0
              || request.getReferencesList().contains(reference)) {
            response.addCustomers(KnownCustomer.newBuilder().setReference(reference));
          }
        }
      }
      answer.onNext(response.build());
      answer.onCompleted();
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
