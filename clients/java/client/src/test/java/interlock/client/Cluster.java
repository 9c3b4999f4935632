package interlock.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One member's three real nodes on PostgreSQL, counted from 0. scripts/devnet keeps running, for
 * the database and the other members.
 */
final class Cluster implements AutoCloseable {
  private static final List<String> HOMES = List.of("lender-1", "lender-1.b", "lender-1.c");

  private final String program = System.getenv("INTERLOCK");
  private final Path directory = Files.createTempDirectory("interlock-java");
  private final List<ProcessHandle> nodes = new ArrayList<>();
  private final Process devnet;

  Cluster(int port) throws Exception {
    Path root = Consortium.root();
    devnet =
        start(
            directory.resolve("devnet.log"),
            root.resolve("scripts/devnet").toString(),
            "--no-build",
            "--cluster",
            "--nodes",
            "3",
            "--port",
            "" + port,
            "--policy",
            root.resolve("clients/test-policy.toml").toString(),
            "--dir",
            directory.toString());
  }

  /** The script has time limits of its own. */
  void await() throws Exception {
    while (!Files.exists(directory.resolve("ready")) && devnet.isAlive()) {
      Thread.sleep(20);
    }
    String log = Files.readString(directory.resolve("devnet.log"));
    assertTrue(devnet.isAlive(), log);
    Pattern.compile("process (\\d+) +--node")
        .matcher(log)
        .results()
        .forEach(it -> nodes.add(ProcessHandle.of(Long.parseLong(it.group(1))).orElseThrow()));
  }

  List<String> targets() {
    return HOMES.stream().map(it -> "unix:" + directory.resolve(it + "/interlock.sock")).toList();
  }

  int leader() throws Exception {
    int[] node = {0};
    Eventually.holds("a node leads", () -> status(++node[0] % 3).contains("\"is_leader\":true"));
    return node[0] % 3;
  }

  /** {@code signal} is TERM, KILL or STOP. */
  void disrupt(int node, String signal) throws Exception {
    signal(node, signal);
    if (!signal.equals("STOP")) {
      Eventually.holds("the node has ended", () -> !nodes.get(node).isAlive());
    }
  }

  void recover(int node) throws Exception {
    if (nodes.get(node).isAlive()) {
      signal(node, "CONT");
    } else {
      Path home = directory.resolve(HOMES.get(node));
      String config = home.resolve("node.toml").toString();
      Process process = start(home.resolve("node.log"), program, "node", "run", "--config", config);
      nodes.set(node, process.toHandle());
    }
    Eventually.holds("the node knows the leader", () -> status(node).contains("\"leader\":\""));
  }

  @Override
  public void close() throws IOException {
    nodes.forEach(ProcessHandle::destroyForcibly);
    nodes.forEach(node -> node.onExit().join());
    devnet.destroy();
    devnet.onExit().join();
    Consortium.deleteAll(directory);
  }

  private void signal(int node, String signal) throws Exception {
    String kill = "kill -" + signal + " " + nodes.get(node).pid();
    assertEquals(0, new ProcessBuilder("sh", "-c", kill).start().waitFor());
  }

  private String status(int node) throws Exception {
    String target = targets().get(node);
    Process command =
        new ProcessBuilder(program, "cluster", "status", "-o", "json", "--node", target).start();
    return new String(command.getInputStream().readAllBytes());
  }

  private static Process start(Path log, String... command) throws Exception {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }
}
