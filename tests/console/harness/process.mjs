// Child processes of the program under test: their addresses, logs and lifetime.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";

const WAIT_LIMIT_MS = 60_000;
const POLL_MS = 25;

const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache");
const target = process.env.CARGO_TARGET_DIR ?? join(cache, "interlock/target");
const program = process.env.INTERLOCK ?? join(target, "debug/interlock");
const releases = process.env.INTERLOCK_RELEASED;
/** The program of the last release, if it has been built: see tests/released/README.md. */
export const lastRelease = releases && join(releases, "interlock-bec0c64f");
// The developer's own node and token must not leak into a test.
const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("INTERLOCK")));

const running = new Set();
const root = mkdtempSync(join(tmpdir(), "interlock-browser-"));
process.on("exit", () => {
  for (const child of running) child.kill("SIGKILL");
  rmSync(root, { recursive: true, force: true, maxRetries: 5 });
});
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

/** A new directory, removed when this process exits. */
export const temporaryDirectory = () => mkdtempSync(join(root, "d"));

// Linux routes all of 127/8 to loopback, so each test process has a host of its own, derived from its id. Its ports are
// below the ephemeral range, so that the system never assigns them.
const { pid } = process;
const host = `127.${64 | (pid >> 16)}.${(pid >> 8) & 255}.${pid & 255}`;
let nextPort = 21_000;

/** A loopback address, as HOST:PORT, that nothing else uses. */
export const reserveAddress = () => `${host}:${nextPort++}`;

/** Repeats `check` until it returns something truthy without throwing, and returns that. */
export async function eventually(what, check) {
  const deadline = Date.now() + WAIT_LIMIT_MS;
  for (;;) {
    let cause;
    try {
      const value = await check();
      if (value) return value;
    } catch (error) {
      if (error instanceof ExitedError) throw error;
      cause = error;
    }
    if (Date.now() > deadline) throw new Error(`timed out: ${what}`, { cause });
    await setTimeout(POLL_MS);
  }
}

/** Runs the program to its end. Returns `{ code, stdout, stderr }`. */
export function tryInterlock(args, { env, input } = {}) {
  return new Promise((resolve, reject) => {
    const options = { env: { ...inherited, ...env }, maxBuffer: 64 << 20 };
    const child = execFile(program, args, options, (error, stdout, stderr) => {
      if (error && typeof error.code !== "number") reject(error);
      else resolve({ code: error?.code ?? 0, stdout, stderr });
    });
    child.stdin.end(input);
  });
}

/** Runs the program and returns its stdout. Throws if it fails. */
export async function interlock(args, options) {
  const { code, stdout, stderr } = await tryInterlock(args, options);
  if (code !== 0) throw new Error(`interlock ${args.join(" ")} exited with code ${code}: ${stderr}`);
  return stdout;
}

/** Founds a consortium in a directory, with the arguments of `scripts/found`. */
export function found(directory, args) {
  const script = join(import.meta.dirname, "../../../scripts/found");
  return promisify(execFile)(script, [program, directory, ...args], { env: inherited });
}

class ExitedError extends Error {}

/** A long-running command of the program. */
export class Server {
  stdout = "";
  /** Everything it has written to stderr. */
  log = "";
  #child;
  #closed;

  constructor(args, env, path = program) {
    this.#child = spawn(path, args, { env: { ...inherited, ...env }, stdio: ["ignore", "pipe", "pipe"] });
    running.add(this.#child);
    this.#child.stdout.setEncoding("utf8").on("data", (text) => (this.stdout += text));
    this.#child.stderr.setEncoding("utf8").on("data", (text) => (this.log += text));
    this.#closed = once(this.#child, "close").finally(() => running.delete(this.#child));
  }

  /** Like `eventually`, but fails with the log as soon as the process exits. */
  waitFor(what, check) {
    return eventually(what, () => {
      if (!running.has(this.#child)) throw new ExitedError(`${what}: the process exited; its log:\n${this.log}`);
      return check();
    });
  }

  /** The first line of its stdout, parsed as JSON. */
  report() {
    return this.waitFor("it is ready", () => this.stdout.includes("\n") && JSON.parse(this.stdout.split("\n")[0]));
  }

  /** Stops it, and returns its exit code. */
  async stop(signal = "SIGTERM") {
    this.#child.kill(signal);
    const [code] = await this.#closed;
    return code;
  }
}
