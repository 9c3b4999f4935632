package interlock.client;

import interlock.v1.Export.ExportResponse;
import interlock.v1.ReportsGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Reads whole exports. Only the start of one is retried, because the node logs what it sends. */
final class Exports {
  private final Node node;
  private final Duration retryTime;

  Exports(Node node, Duration retryTime) {
    this.node = node;
    this.retryTime = retryTime;
  }

  ExposureReport exposure(ExposureQuery query) {
    return new ExposureReport(
        read(ReportsGrpc.getExportExposureMethod(), query.request, query.deadline));
  }

  /** What a stream has delivered. {@code failure} is null if it ended normally. */
  private record Received(List<ExportResponse> parts, Throwable failure) {}

  private <Q> List<ExportResponse> read(
      MethodDescriptor<Q, ExportResponse> method, Q request, Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    Received received =
        Futures.join(
            Retry.run(
                node.timer(),
                limit.compareTo(retryTime) < 0 ? limit : retryTime,
                _ -> attempt(method, request, Duration.ofNanos(end - System.nanoTime()))));

    if (received.failure() != null) {
      throw Errors.of(received.failure()).here();
    }
    if (received.parts().isEmpty() || !received.parts().getLast().getLast()) {
      throw new UnavailableException(
          "UNAVAILABLE", "the export ended before its last part", null, null);
    }
    return received.parts();
  }

  /** Fails, and so is retried, only if no part has arrived. */
  private <Q> CompletableFuture<Received> attempt(
      MethodDescriptor<Q, ExportResponse> method, Q request, Duration limit) {
    Link link = node.ranking().best();
    List<ExportResponse> parts = Collections.synchronizedList(new ArrayList<>());
    CompletableFuture<Void> stream = link.stream(method, request, limit, parts::add);
    if (node.links().size() > 1) {
      link.failIfFrozen(stream);
    }
    return stream.handle((_, failure) -> {
      if (Errors.isNodeFailure(failure)) {
        node.ranking().demote(link);
      }
      if (failure != null && parts.isEmpty()) {
        throw new CompletionException(failure);
      }
      return new Received(parts, failure);
    });
  }
}
