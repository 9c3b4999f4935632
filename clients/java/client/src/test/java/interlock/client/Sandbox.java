package interlock.client;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A running {@code interlock dev}, with its addresses and the backend's token. */
public record Sandbox(Process process, String address, String token, String socket)
    implements AutoCloseable {
  private static final Pattern READY =
      Pattern.compile("\"address\":\"(.*?)\",\"token\":\"(.*?)\",\"socket\":\"(.*?)\"");

  /** Starts it, and waits until it is ready. */
  public static Sandbox start() throws IOException {
    String program = System.getenv("INTERLOCK");
    assumeTrue(program != null, "INTERLOCK is not set: run clients/java/test");
    Process process =
        new ProcessBuilder(program, "dev", "--listen", "127.0.0.1:0", "-o", "json")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Matcher printed = READY.matcher(String.valueOf(process.inputReader().readLine()));
    assertTrue(printed.find(), "the sandbox did not start");
    return new Sandbox(process, printed.group(1), printed.group(2), printed.group(3));
  }

  String lookupLog() throws IOException {
    var command =
        new ProcessBuilder(System.getenv("INTERLOCK"), "audit", "lookup-log", "--node", socket);
    return new String(command.redirectErrorStream(true).start().getInputStream().readAllBytes());
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
