package interlock.client;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Configures an {@link InterlockClient}. */
public final class ClientBuilder {
  /** An answer on a thousand subjects that many flags are about. */
  private static final int MAX_ANSWER_BYTES = 64 << 20;

  private List<String> targets;
  private Supplier<String> token;
  private Path authorities;
  private Path certificate;
  private Path key;
  private Duration deadline = Duration.ofSeconds(1);
  private Duration writeDeadline = Duration.ofSeconds(30);
  private Measure onUnavailable;

  ClientBuilder(Map<String, String> environment) {
    targets = Target.split(environment.getOrDefault("INTERLOCK_NODE", "http://127.0.0.1:7200"));
    String variable = environment.get("INTERLOCK_TOKEN");
    token = variable == null ? null : () -> variable;
    String file = environment.get("INTERLOCK_CA");
    authorities = file == null ? null : Paths.get(file);
  }

  /**
   * Where the node is: {@code https://HOST:PORT}, {@code http://127.0.0.1:PORT} or {@code
   * unix:PATH}. Several, separated by commas, are {@link #targets}.
   */
  public ClientBuilder target(String target) {
    return targets(Target.split(target));
  }

  /** The nodes of one cluster. Calls and followers fail over between them. */
  public ClientBuilder targets(List<String> targets) {
    if (targets.isEmpty()) {
      throw new IllegalArgumentException("expected at least one target");
    }
    this.targets = new ArrayList<>(targets);
    return this;
  }

  /** The token to call with. Default: INTERLOCK_TOKEN. */
  public ClientBuilder token(String token) {
    return token(() -> token);
  }

  /**
   * Gives the token for each call: for tokens that are renewed while the program runs. It must not
   * block.
   */
  public ClientBuilder token(Supplier<String> token) {
    this.token = token;
    return this;
  }

  /**
   * Reads the token from a file for each call, so that it can be rotated without a restart.
   *
   * @throws UncheckedIOException if the file is unreadable or empty now
   */
  public ClientBuilder tokenFile(Path file) {
    return token(new TokenFile(file));
  }

  /** A file with the authorities to trust, in PEM. Default: INTERLOCK_CA, else those of Java. */
  public ClientBuilder trustedCertificates(Path file) {
    this.authorities = file;
    return this;
  }

  /**
   * The client's own certificate and key, in PEM, for nodes that ask for one. The key is
   * unencrypted PKCS#8, PKCS#1 or SEC1.
   */
  public ClientBuilder clientCertificate(Path certificate, Path key) {
    this.certificate = certificate;
    this.key = key;
    return this;
  }

  /** How long a look-up may take, with all tries. Default: one second. */
  public ClientBuilder deadline(Duration deadline) {
    this.deadline = deadline;
    return this;
  }

  /** How long a write may take, with all tries. Default: 30 seconds. */
  public ClientBuilder writeDeadline(Duration deadline) {
    this.writeDeadline = deadline;
    return this;
  }

  /**
   * What look-ups answer when the node cannot be reached, is too slow or too busy. Default: they
   * throw an {@link UnavailableException}.
   */
  public ClientBuilder onUnavailable(Measure measure) {
    this.onUnavailable = measure;
    return this;
  }

  /** The client. It connects with its first call. */
  public InterlockClient build() {
    ExecutorService executor = Executors.newCachedThreadPool(Threads.daemons("interlock-client"));
    // All targets are checked before any channel exists that would have to be closed.
    List<ManagedChannelBuilder<?>> builders = new ArrayList<>();
    targets.forEach(target -> builders.add(channel(Target.parse(target), executor)));
    List<ManagedChannel> connections = new ArrayList<>();
    builders.forEach(builder -> connections.add(builder.build()));
    return build(connections, executor);
  }

  private ManagedChannelBuilder<?> channel(Target place, ExecutorService executor) {
    ManagedChannelBuilder<?> channel = Grpc.newChannelBuilder(place.name, credentials(place));
    if (place.isSocket) {
      // A socket's path is no valid authority, and servers refuse it.
      channel.overrideAuthority("localhost");
      // gRPC sets it for every kind of socket, and netty warns of it here.
      ((NettyChannelBuilder) channel).withOption(ChannelOption.SO_KEEPALIVE, null);
    }
    if (place.isLoopback) {
      // A proxy would not reach the node, and without TLS it would see tokens and identifiers.
      channel.proxyDetector(address -> null);
    }
    return channel
        .intercept(new WarningInterceptor())
        .executor(executor)
        .maxInboundMessageSize(MAX_ANSWER_BYTES)
        // Finds out that a connection is dead although nobody has closed it.
        .keepAliveTime(10, TimeUnit.SECONDS)
        .keepAliveTimeout(5, TimeUnit.SECONDS)
        .userAgent("interlock-java");
  }

  InterlockClient build(List<ManagedChannel> connections, ExecutorService executor) {
    Node node =
        new Node(
            connections,
            connection ->
                token == null
                    ? connection
                    : ClientInterceptors.intercept(connection, new TokenInterceptor(token)),
            executor);
    return new InterlockClient(node, deadline, writeDeadline, onUnavailable);
  }

  private ChannelCredentials credentials(Target place) {
    if (!place.isTls) {
      return InsecureChannelCredentials.create();
    }
    TlsChannelCredentials.Builder credentials = TlsChannelCredentials.newBuilder();
    try {
      if (authorities != null) {
        credentials.trustManager(authorities.toFile());
      }
      if (certificate != null) {
        byte[] chain = Files.readAllBytes(certificate);
        credentials.keyManager(new ByteArrayInputStream(chain), PrivateKeys.read(key, chain));
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read the certificates", unreadable);
    }
    return credentials.build();
  }
}
