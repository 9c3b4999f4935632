package interlock.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** The examples of docs/guides/java.md as one program. */
final class Page {
  private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  private static final String PROGRAM =
      """
      %s
      public class Main {
        public static void main(String[] arguments) throws Exception {
          javax.sql.DataSource database = Database.valueOf(arguments[0]).newSchema();
          try (java.sql.Connection connection = database.getConnection()) {
            connection.createStatement().execute(
                "CREATE TABLE account (customer VARCHAR(64), measure VARCHAR(32))");
          }
          %s
          while (follower.status().state() != FollowerStatus.State.FOLLOWING) {
            Thread.sleep(5);
          }
          System.out.println(mirror.lookup("C-7"));
          try {
            client.lookupApplicant(List.of(Subject.idNumber("12")), options);
          } catch (RefusedException refused) {
            System.out.println(refused.reason() + " " + refused.fields());
          }
          System.out.println(client.explain(borrower).message());
          follower.close();
          client.close();
        }
      }
      """;

  private static final String AWAIT_LOANS =
      """
      Eventually.holds("the counter has the loan's state", () -> client
          .checkApplication(application, options).counts().filter(it -> it.loans() == %d).isPresent());
      """;

  private Page() {}

  /** Compiles and runs them, and returns what they print. */
  static String run(Path page, Path directory, Sandbox sandbox, Database database)
      throws Exception {
    StringBuilder imports = new StringBuilder();
    StringBuilder statements = new StringBuilder();
    // A busy machine can miss the default deadline of one second.
    String text =
        Files.readString(page).replace(".builder()", ".builder().deadline(Duration.ofSeconds(60))");
    Matcher example = EXAMPLE.matcher(text);
    while (example.find()) {
      for (String line : example.group(1).split("\n")) {
        (line.startsWith("import ") ? imports : statements).append(line).append('\n');
      }
      if (example.group(1).contains("reportLoans")) {
        int running = example.group(1).contains("SETTLED") ? 0 : 1;
        statements.append(AWAIT_LOANS.formatted(running));
      }
    }
    Path source = directory.resolve("Main.java");
    Files.writeString(source, PROGRAM.formatted(imports, statements));
    String classes = System.getProperty("java.class.path");
    int errors =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-cp", classes, "-d", directory.toString(), source.toString());
    assertTrue(errors == 0, "the examples of " + page + " do not compile");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder program =
        new ProcessBuilder(
            List.of(java, "-cp", directory + ":" + classes, "Main", database.name()));
    program.environment().put("INTERLOCK_NODE", sandbox.address());
    program.environment().put("INTERLOCK_TOKEN", sandbox.token());
    Process process = program.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes());
    assertTrue(process.waitFor() == 0, output);
    return output;
  }
}
