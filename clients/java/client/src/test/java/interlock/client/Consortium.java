package interlock.client;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Three real nodes, as processes that the test kills and starts, and their counter. */
public final class Consortium implements AutoCloseable {
  private static final int NODES = 3;

  private final Path directory;
  private final String program;
  private final List<Process> nodes = new ArrayList<>();
  private Process counter;

  private Consortium(Path directory, String program) {
    this.directory = directory;
    this.program = program;
  }

  /** Founds it and starts the counter. It takes four ports from {@code port} on. */
  public static Consortium found(int port) throws Exception {
    String program = System.getenv("INTERLOCK");
    assumeTrue(program != null, "INTERLOCK is not set: run clients/java/test");
    Path directory = Files.createTempDirectory("interlock-java");
    Consortium consortium = new Consortium(directory, program);
    String script = root().resolve("clients/found-test-consortium").toString();
    output(new ProcessBuilder(script, directory.toString(), "" + port));

    String config = directory.resolve("counter.toml").toString();
    consortium.counter =
        consortium.start(List.of(program, "counter", "run", "--config", config), "counter.log");
    Eventually.holds(
        "the counter is ready, see " + directory,
        () -> Files.readString(directory.resolve("counter.log")).contains("is ready"));
    for (int number = 1; number <= NODES; number++) {
      consortium.nodes.add(null);
    }
    return consortium;
  }

  /** The repository. */
  public static Path root() {
    Path place = Path.of("").toAbsolutePath();
    while (!Files.exists(place.resolve("scripts/devnet"))) {
      place = place.getParent();
    }
    return place;
  }

  private Process start(List<String> command, String log) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve(log).toFile()));
    return builder.start();
  }

  /** The directory of a node, counted from 1. */
  public Path home(int number) {
    return directory.resolve("lender-" + number);
  }

  /** Where a node's API is. */
  public String target(int number) {
    return "unix:" + home(number).resolve("interlock.sock");
  }

  /** Starts a node, and does not wait for it. */
  public void start(int number) throws IOException {
    String config = home(number).resolve("node.toml").toString();
    nodes.set(
        number - 1,
        start(List.of(program, "node", "run", "--config", config), "lender-" + number + ".log"));
  }

  /** Starts all nodes. */
  public void startAll() throws IOException {
    for (int number = 1; number <= NODES; number++) {
      start(number);
    }
  }

  /** Ends a node as a power cut does: it gets no time for anything. */
  public void kill(int number) throws InterruptedException {
    nodes.get(number - 1).destroyForcibly().waitFor();
  }

  /** Sends a node a signal, such as STOP. */
  void signal(int number, String signal) throws Exception {
    output(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + nodes.get(number - 1).pid()));
  }

  static void openssl(Path directory, String arguments) throws Exception {
    output(new ProcessBuilder(("openssl " + arguments).split(" ")).directory(directory.toFile()));
  }

  /** Replaces a stopped node's data with a backup. */
  void restore(int number, Path backup) throws Exception {
    deleteData(number);
    output(
        new ProcessBuilder(
            program,
            "store",
            "restore",
            "--backup",
            backup.toString(),
            "--data",
            home(number).resolve("data").toString()));
  }

  /** Runs the command line, and returns what it prints. */
  public String run(int number, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--node", target(number)));
    return output(new ProcessBuilder(command));
  }

  /** Runs a command that must succeed, and returns what it prints. */
  public static String output(ProcessBuilder command) throws Exception {
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes());
    if (process.waitFor() != 0) {
      throw new AssertionError(String.join(" ", command.command()) + ": " + output);
    }
    return output;
  }

  @Override
  public void close() throws IOException {
    for (Process node : nodes) {
      if (node != null) {
        node.destroyForcibly().onExit().join();
      }
    }
    counter.destroyForcibly().onExit().join();
    deleteAll(directory);
  }

  /** Deletes what a node knows: its journal and its customers are gone then. */
  public void deleteData(int number) throws IOException {
    deleteAll(home(number).resolve("data"));
  }

  static void deleteAll(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).forEach(Consortium::delete);
    }
  }

  private static void delete(Path file) {
    try {
      Files.delete(file);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
