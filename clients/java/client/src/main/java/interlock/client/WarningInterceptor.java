package interlock.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the node's warning that a response is incomplete, such as a flag search without a pepper.
 */
final class WarningInterceptor implements ClientInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(InterlockClient.class);
  private static final Metadata.Key<String> WARNING =
      Metadata.Key.of("interlock-warning", Metadata.ASCII_STRING_MARSHALLER);

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<Q, A>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata request) {
        super.start(
            new SimpleForwardingClientCallListener<A>(listener) {
              @Override
              public void onHeaders(Metadata headers) {
                if (headers.containsKey(WARNING)) {
                  LOG.warn("{}: {}", method.getBareMethodName(), headers.get(WARNING));
                }
                super.onHeaders(headers);
              }
            },
            request);
      }
    };
  }
}
