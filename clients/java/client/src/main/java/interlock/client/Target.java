package interlock.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;

/** Where a node's API is. */
final class Target {
  /** As the caller has given it. */
  final String text;

  /** As gRPC takes it. */
  final String name;

  final boolean isTls;
  final boolean isSocket;
  final boolean isLoopback;

  private Target(String text, String name, boolean isTls, boolean isSocket, boolean isLoopback) {
    this.text = text;
    this.name = name;
    this.isTls = isTls;
    this.isSocket = isSocket;
    this.isLoopback = isLoopback;
  }

  /** Splits at each comma that a scheme follows. Any other comma is part of a socket's path. */
  static List<String> split(String text) {
    return Arrays.asList(text.split(",\\s*(?=https?://|unix:)"));
  }

  static Target parse(String text) {
    if (text.startsWith("unix:")) {
      if (text.length() == "unix:".length()) {
        throw new IllegalArgumentException("the target " + text + " has no path");
      }
      return new Target(text, text, false, true, false);
    }
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException malformed) {
      throw wrong(text, malformed);
    }
    boolean isTls = "https".equals(uri.getScheme());
    boolean hasPath = uri.getPath() != null && !uri.getPath().matches("/?");
    if (!(isTls || "http".equals(uri.getScheme()))
        || uri.getHost() == null
        || uri.getPort() < 0
        || uri.getUserInfo() != null
        || uri.getQuery() != null
        || uri.getFragment() != null
        || hasPath) {
      throw wrong(text, null);
    }
    boolean isLoopback = uri.getHost().matches("localhost|127\\.\\d+\\.\\d+\\.\\d+|\\[::1]");
    if (!isTls && !isLoopback) {
      throw new IllegalArgumentException(
          "the target "
              + text
              + " is on another machine: use https, which hides tokens and identifiers on the way");
    }
    return new Target(
        text, "dns:///" + uri.getHost() + ":" + uri.getPort(), isTls, false, isLoopback);
  }

  private static IllegalArgumentException wrong(String text, Throwable cause) {
    return new IllegalArgumentException(
        "the target " + text + " is not https://HOST:PORT, http://127.0.0.1:PORT or unix:PATH",
        cause);
  }
}
