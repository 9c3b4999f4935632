package interlock.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The guide's examples, at the sandbox and with a backend's token. */
class ManualTest {
  @ParameterizedTest
  @EnumSource
  void theExamplesWork(Database database, @TempDir Path directory) throws Exception {
    Path page = Consortium.root().resolve("docs/guides/java.md");
    try (Sandbox sandbox = Sandbox.start()) {
      String output = Page.run(page, directory, sandbox, database);
      for (String expected :
          List.of(
              "NONE, asked 1 lender",
              "decide as usual",
              "\nNONE\n",
              "NONE, asked 1 lender within 7 days, 1 running loan",
              "SETTLED as of",
              "a later report is stored, as of 20",
              "0 absent, 0 to confirm",
              "L-90 REDUCE_LIMIT",
              "OVERDUE by you",
              "FRAUD_SUSPECTED by you",
              "NONE as of",
              "BAD_REQUEST [applicants[0]")) {
        assertTrue(output.contains(expected), expected + " is not in: " + output);
      }
      Eventually.holds(
          "the explanation is logged",
          () -> sandbox.lookupLog().matches("(?s).*borrower's request +K-2041.*"));
    }
  }
}
