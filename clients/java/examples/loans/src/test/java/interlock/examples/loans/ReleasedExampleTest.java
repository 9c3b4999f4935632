package interlock.examples.loans;

import interlock.client.Consortium;
import interlock.client.Sandbox;
import org.junit.jupiter.api.Test;

/** The example backend of the last release, unchanged, with this client. */
class ReleasedExampleTest {
  @Test
  void compilesLendsReportsAndEnforces() throws Exception {
    String script = Consortium.root().resolve("tests/released/bec0c64f/clients/example").toString();
    try (Sandbox sandbox = Sandbox.start()) {
      ProcessBuilder example = new ProcessBuilder(script, "java");
      // The script puts that release's classes before those of this example.
      example.environment().put("CLASSPATH", System.getProperty("java.class.path"));
      example.environment().put("INTERLOCK_NODE", sandbox.address());
      example.environment().put("INTERLOCK_TOKEN", sandbox.token());
      Consortium.output(example);
    }
  }
}
