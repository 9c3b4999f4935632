// A consortium of real nodes, and consoles in front of them.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after } from "node:test";

import { Server, eventually, found, interlock, reserveAddress, temporaryDirectory } from "./process.mjs";

/** Every role that a token can have. */
export const ALL_ROLES = ["lookup", "watch", "flag", "dispute", "review", "govern", "operate", "apply", "disclose"];

/** The options that a look-up or a check needs. */
export const CONSENT = ["--purpose", "test", "--consent", "K-1"];

/** The configuration of a lender at which nobody needs a second person. */
export const ONE_REVIEWER = "[local]\nstrict_four_eyes = false";

const MEMBERS = [
  { id: "acme", name: "Acme Credit" },
  { id: "bolt", name: "Bolt Finance" },
  { id: "cedar", name: "Cedar Loans" },
];

/**
 * Founds a consortium, and returns its members once all of them are ready. Call it at the top level of a test file:
 * everything stops after the file's last test.
 *
 * @param {object} [options]
 * @param {object[]} [options.members] Each `{ id, name, quota, config }`; the last two override the options below.
 * @param {string} [options.policy] The name of a sample policy, or a policy's text. Without a counter, it loses its rules on activity.
 * @param {string} [options.quota] Such as "5/1h" or "none".
 * @param {string} [options.config] TOML for node.toml: top-level keys first, then any tables but `[api]`.
 * @param {string} [options.counterKey] The file with the key of a counter that the charter names. Each `config` needs its table.
 * @param {boolean} [options.governed] Whether members get keys, in `../governance/ID` beside their directories.
 * @param {number} [options.running] Starts only the first members, which then sign without waiting for the others.
 * @returns {Promise<Member[]>}
 */
export async function startConsortium({ members = MEMBERS, policy = "automatic", quota, config = "", counterKey, governed, running } = {}) {
  const directory = temporaryDirectory();
  const path = (name) => join(directory, name);
  const rules = policy.includes("\n") ? policy : await interlock(["policy", "show", policy]);
  writeFileSync(path("policy.toml"), counterKey ? rules : withoutActivityRules(rules));
  const describe = (member) => {
    const limit = member.quota ?? quota;
    const terms = [`name=${member.name ?? member.id}`, `borrower_contact=service@${member.id}.example`];
    if (governed) terms.push("governance");
    if (limit) terms.push(`quota=${limit}`);
    return `--member=${member.id}=${reserveAddress()},${terms.join(",")}`;
  };
  const counter = counterKey ? ["--counter-key", counterKey] : [];
  await found(directory, ["--name", "north", "--policy", path("policy.toml"), ...counter, ...members.map(describe)]);
  const started = members.slice(0, running).map((member) => new Member(path(member.id), { config, ...member }));
  after(() => Promise.all(started.map((member) => member.close())));
  await Promise.all(started.map((member) => member.start(running ? ["--force-sign", "a test"] : [])));
  await Promise.all(started.map((member) => member.ready()));
  return started;
}

function withoutActivityRules(policy) {
  const tables = policy.split(/^(?=\[)/m);
  return tables.filter((table) => !table.startsWith("[[activity")).join("");
}

function documented(method, request) {
  const withNotices = (items) => items.map((item) => ({ noticeRef: "N-1", ...item }));
  if (method === "Platform/RaiseFlags") return { ...request, flags: withNotices(request.flags) };
  if (method === "Loans/ReportLoans") return { ...request, loans: withNotices(request.loans) };
  return /Lookup$|GetCase|CheckApplication/.test(method) ? { purpose: "test", consent: "K-1", ...request } : request;
}

/** A member and its node. */
class Member {
  /** The node's process; `node.log` is its log. */
  node;
  #consoles = [];
  #backendToken;

  constructor(directory, { id, name, config }) {
    Object.assign(this, { id, name, directory });
    /** The API's URL. Calls need a token. */
    this.address = `http://${reserveAddress()}`;
    const lines = [
      `member = "${id}"`,
      'charter = "../charter.toml"\npepper = "../pepper.key"\nfeed_key = "feed.key"\ndata = "data"',
      /^country/m.test(config) ? "" : 'country = "CN"',
      /^time_zone/m.test(config) ? "" : 'time_zone = "Asia/Shanghai"',
      config,
      `[api]\nsocket = "api.sock"\nlisten = "${new URL(this.address).host}"`,
    ];
    writeFileSync(join(directory, "node.toml"), lines.join("\n"));
  }

  /** Starts the node, also after `stop`. `program` may be that of the last release. */
  async start(options = [], program = undefined) {
    this.node = new Server(["node", "run", "--config", join(this.directory, "node.toml"), ...options], {}, program);
    await this.node.waitFor(`${this.id} listens`, () => this.node.log.includes(": ready member="));
    this.#backendToken ??= await this.createToken("backend", ALL_ROLES, ["--backend"]);
  }

  /** Waits until the node signs and is not degraded. */
  ready() {
    return this.node.waitFor(`${this.id} is ready`, async () => {
      const [probe, status] = await Promise.all([fetch(`${this.address}/readyz`), this.call("Operator/GetStatus")]);
      return probe.ok && !status.notSigning;
    });
  }

  /** Replaces a part of the node's configuration. It applies at the next start. */
  configure(from, to) {
    const file = join(this.directory, "node.toml");
    writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
  }

  /** Restarts a node whose clock stands still, at a later time. */
  async restartAt(time) {
    await this.stop();
    this.configure(/stands_at = .*/, `stands_at = "${time}"`);
    await this.start();
    await this.ready();
  }

  /** Reports a loan of the person with this ID number, by default as long overdue. Returns its outcome. */
  async report(loan, idNumber, state = {}) {
    const arrears = { status: "LOAN_STATUS_OVERDUE", daysOverdue: 95, appliedMeasure: "MEASURE_LOCK" };
    const borrower = { identifiers: [subject(idNumber).identifier] };
    const loans = [{ loan, borrower, asOf: new Date().toISOString(), ...arrears, ...state }];
    return (await this.call("Loans/ReportLoans", { loans })).outcomes[0];
  }

  /** Stops the node. Its consoles keep running. */
  stop() {
    return this.node.stop();
  }

  /** Stops the node and its consoles. */
  close() {
    return Promise.all([this.node, ...this.#consoles].map((server) => server?.stop("SIGKILL")));
  }

  /** Runs a command as the socket's owner, and returns its stdout. Throws if it fails. */
  cli(args, options) {
    return interlock([...args, "--node", `unix:${join(this.directory, "api.sock")}`], options);
  }

  /** Creates a token, by default for the person with that name, and returns its text. */
  async createToken(name, roles = ALL_ROLES, options = ["--person", name]) {
    const created = await this.cli(["token", "create", "--name", name, "--role", roles.join(","), ...options, "-o", "json"]);
    return created.match(/ilk_\w+/)[0];
  }

  /**
   * Calls the JSON API, as in `call("Platform/Lookup", { ... })`. The default token has every role.
   * It adds the consent or the notices that the method needs.
   */
  async call(method, request = {}, token = this.#backendToken) {
    const response = await fetch(`${this.address}/interlock.v1.${method}`, {
      method: "POST",
      headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
      body: JSON.stringify(documented(method, request)),
    });
    const text = await response.text();
    assert.ok(response.ok, `${method} at ${this.id}: ${text}`);
    return JSON.parse(text);
  }

  /** Flags an ID number, and returns the flag's id in base64. Other fields go into the `FlagDraft`. */
  async flag(idNumber, { reason = "OVERDUE", severity = "HIGH", ...draft } = {}) {
    const flag = {
      subject: subject(idNumber),
      reason: `REASON_${reason}`,
      severity: `SEVERITY_${severity}`,
      confidence: 100,
      appliedMeasure: "MEASURE_LOCK",
      ...draft,
    };
    return (await this.call("Platform/RaiseFlags", { flags: [flag] })).statements[0];
  }

  /** The measure that this member enforces on an ID number, such as "LOCK". */
  async measure(idNumber) {
    const { decisions } = await this.call("Platform/Lookup", { subjects: [subject(idNumber)] });
    return (decisions[0].apply ?? "MEASURE_NONE").replace("MEASURE_", "");
  }

  /** Waits until this member enforces that measure. */
  waitForMeasure(idNumber, measure) {
    return eventually(`${this.id} enforces ${measure}`, async () => (await this.measure(idNumber)) === measure);
  }

  /**
   * Starts `interlock console` with further arguments. The result is a `Server` that also has `url` (without a final
   * slash), `listen` and `temporary`, its TMPDIR.
   */
  async startConsole(args = [], env = {}, node = this.address) {
    const [listen, temporary] = [reserveAddress(), temporaryDirectory()];
    const command = ["console", "--node", node, "--listen", listen, "-o", "json", ...args];
    const server = new Server(command, { TMPDIR: temporary, ...env });
    this.#consoles.push(server);
    const { url } = await server.report();
    return Object.assign(server, { url: url.replace(/\/$/, ""), listen, temporary });
  }
}

/** An ID number as the API's `Subject`. */
export const subject = (idNumber) => ({ identifier: { idType: "ID_TYPE_ID_NUMBER", value: idNumber } });

/** The nth of a million valid ID numbers that nobody can have: region 999999 does not exist. */
export function idNumber(n) {
  const born = new Date(Date.UTC(1980, 0, 1 + Math.floor(n / 1000))).toISOString().slice(0, 10).replaceAll("-", "");
  const digits = `999999${born}${String(n % 1000).padStart(3, "0")}`;
  // ISO 7064, MOD 11-2.
  const sum = [...digits].reduce((total, digit) => ((total + Number(digit)) * 2) % 11, 0);
  return digits + "10X98765432"[sum];
}
