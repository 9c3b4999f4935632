// Signing in with a company account, and the roles that groups give.

import assert from "node:assert/strict";
import { test } from "node:test";

import {
  checkAllWidths,
  eventually,
  follow,
  idNumber,
  navigationPaths,
  openPage,
  request,
  search,
  startConsortium,
  startSession,
  submitAction,
  tryInterlock,
} from "./harness/index.mjs";
import { startProvider } from "./harness/provider.mjs";
import { startTunnel } from "./harness/tunnel.mjs";

const provider = await startProvider();
const config = `
[sso]
issuer = "${provider.url}"
ca_file = "${provider.certificate}"
client_id = "interlock"
name_claim = "preferred_username"
groups_claim = "groups"
[sso.groups]
desk = ["lookup", "protect"]
compliance = ["audit"]
cases = ["lookup", "dispute"]`;
// The provider answers nothing until the console is registered, so the node starts during an outage.
const [acme] = await startConsortium({ members: [{ id: "acme", name: "Acme Credit" }], config });
const options = ["--sso-issuer", provider.url, "--sso-client-id", "interlock", "--sso-secret-file", provider.secretFile];
const site = await acme.startConsole([...options, "--sso-ca-file", provider.certificate], { RUST_LOG: "debug" });
const parameters = ["prompt=login", "response_mode=form_post", "login_hint=a=b&c"].map((it) => `--sso-parameter=${it}`);
const posting = await acme.startConsole([...options, "--sso-ca-file", provider.certificate, "--sso-prompt=", ...parameters]);
const [coin] = await startConsortium({
  members: [{ id: "coin", name: "Coin Finance" }],
  config: config.replace("[sso]", '[sso]\nbackdating_allowance = "5m"'),
});
const withAllowance = await coin.startConsole([...options, "--sso-ca-file", provider.certificate]);
provider.register(site, posting, withAllowance);

/** In seconds. The console renews such a token five times as often. */
const SHORT_LIFETIME = 6;

const status = async (page, path) => (await page.request.get(path, { maxRedirects: 0 })).status();
const revoked = (name) => eventually(`the refresh token of ${name} is revoked`, () => provider.revoked.includes(name));

async function openSignIn(t, language, target = site) {
  const page = await openPage(t, target, { language, providerOrigin: provider.url, ignoreHTTPSErrors: true });
  await page.goto("/");
  return page;
}

/** Goes from the sign-in page to the provider and back. */
async function logIn(page, name) {
  await follow(page.locator("#sso"));
  await page.locator("[name=account]").fill(name);
  await page.getByRole("button").click();
  await page.locator("footer, .sign-in [role=alert]").waitFor();
  await page.waitForLoadState();
}

async function signInAs(t, name, account, target = site) {
  provider.accounts.set(name, account);
  const page = await openSignIn(t, undefined, target);
  await logIn(page, name);
  return page;
}

test("a clerk signs in and protects a victim, and an auditor sees who did it", async (t) => {
  const clerk = await signInAs(t, "li.na", { groups: ["desk", "canteen"] });
  assert.deepEqual(await navigationPaths(clerk), ["/", "/borrower", "/work"]);
  await search(clerk, idNumber(1));
  await follow(clerk.locator('a[href*="/action/protect?"]'));
  await submitAction(clerk);
  await acme.waitForMeasure(idNumber(1), "REVIEW");
  assert.equal(await clerk.locator('a[href*="/action/end-protection?"]').count(), 0);
  assert.equal(await status(clerk, "/import"), 403);

  const auditor = await signInAs(t, "zhao.min", { groups: ["compliance"] });
  assert.deepEqual(await navigationPaths(auditor), ["/", "/policy", "/reports"]);
  for (const path of ["/policy", "/reports"]) assert.equal(await status(auditor, path), 200, path);
  await auditor.goto("/audit");
  assert.match(await auditor.locator("main").innerText(), /sso\/li\.na/);
  assert.equal(await status(auditor, "/audit/lookups"), 200);
  assert.match(await acme.cli(["audit", "lookup-log"]), /sso\/li\.na/);

  const exposed = JSON.stringify(await clerk.context().cookies(site.url)) + site.log + acme.node.log;
  for (const it of provider.issued) assert.ok(!exposed.includes(it.id_token) && !exposed.includes(it.refresh_token));
});

test("people who sign in with company accounts take a dispute, and hand it over", async (t) => {
  await acme.call("Platform/OpenDispute", { flag: await acme.flag(idNumber(30)) });
  const [sun, zhou] = [await signInAs(t, "sun.li", { groups: ["cases"] }), await signInAs(t, "zhou.wei", { groups: ["cases"] })];
  await sun.goto("/work");
  await follow(sun.getByRole("button", { name: "Take", exact: true }));
  await follow(sun.getByRole("link", { name: "Change owner" }));
  await sun.locator("#colleague").selectOption("zhou.wei");
  await sun.locator("#reason").selectOption({ label: "Absence" });
  await follow(sun.getByRole("button", { name: "Hand over" }));

  await zhou.goto("/work?whose=assigned");
  assert.match(await zhou.locator("tbody").innerText(), /Owner: zhou\.wei\s+From sun\.li: Absence/);
});

test("signing in again asks for the account again, and returns to the case", async (t) => {
  const page = await signInAs(t, "chen", { groups: ["desk"] });
  await search(page, idNumber(2));
  const url = page.url();
  const cookie = (await page.context().cookies(site.url)).map((it) => `${it.name}=${it.value}`).join("; ");
  await request(site, "/", { headers: { cookie }, localAddress: "127.0.0.2" });
  await page.locator("#sso").waitFor();
  await revoked("chen");
  await logIn(page, "chen");
  assert.equal(page.url(), url);
  await page.locator("#answer").waitFor();
});

test("a login that is more than five minutes old starts no session", async (t) => {
  assert.equal(await status(await signInAs(t, "recent", { groups: ["desk"], loginAge: 240 }), "/"), 200);
  assert.equal(await status(await signInAs(t, "stale", { groups: ["desk"], loginAge: 301 }), "/"), 303);
  await eventually("the log gives the cause", () => site.log.includes("requires a recent auth_time"));
  await revoked("stale");
});

test("a token that is dated five minutes back, like Entra's, starts a session only with the allowance", async (t) => {
  const account = { groups: ["desk"], backdating: 300 };
  assert.equal(await status(await signInAs(t, "refused", account), "/"), 303);
  await eventually("the log gives the cause", () => site.log.includes("older than 300 seconds"));

  const page = await signInAs(t, "entra", account, withAllowance);
  await search(page, idNumber(4));
  await page.locator("#answer").waitFor();
  assert.match(await coin.cli(["audit", "lookup-log"]), /sso\/entra/);
});

test("a removed group takes its roles away, and the last one ends the session", async (t) => {
  const account = { groups: ["desk", "compliance"], lifetime: SHORT_LIFETIME };
  const page = await signInAs(t, "wang", account);
  await page.goto("about:blank");
  assert.equal(await status(page, "/audit"), 200);
  account.groups = ["desk"];
  await eventually("the role is gone", async () => (await status(page, "/audit")) === 403);
  assert.equal(await status(page, "/borrower"), 200);
  account.groups = [];
  await eventually("the session ends", async () => (await status(page, "/")) === 303);
  await page.goto("/");
  await logIn(page, "wang");
  await page.getByText("Your account has no access").waitFor();
});

test("disabling an account clears its open page", async (t) => {
  const account = { groups: ["desk"], lifetime: SHORT_LIFETIME };
  const page = await signInAs(t, "leaver", account);
  account.disabled = true;
  await page.getByText("Your session has ended").waitFor();
});

test("an outage of the provider pauses sessions, and does not affect tokens", async (t) => {
  const page = await signInAs(t, "zhou", { groups: ["desk"], lifetime: SHORT_LIFETIME });
  await search(page, idNumber(3));
  provider.isDown = true;
  t.after(() => (provider.isDown = false));
  await eventually("the ID token expires", async () => (await status(page, "/")) === 503);
  await page.reload();
  await page.getByText("cannot confirm your account").waitFor();
  assert.match((await request(site, "/sso/start")).body, /sign-in service is not available/);
  assert.equal(await acme.measure(idNumber(3)), "NONE");
  await startSession(site, await acme.createToken("emergency"));

  provider.isDown = false;
  await eventually("the ID token is renewed", async () => (await status(page, "/")) === 200);
  await page.reload();
  await page.locator("#answer").waitFor();
});

test("signing out revokes the refresh token, and replacing a session does not", async (t) => {
  const page = await signInAs(t, "he", { groups: ["desk"] });
  await page.goto("/sign-in");
  await logIn(page, "he");
  assert.ok(!provider.revoked.includes("he"));
  await follow(page.locator('form[action="/sign-out"] button'));
  await revoked("he");
});

test("a refused renewal leads to the sign-in page, whatever its code", async (t) => {
  const onRenewal = (context) => Object.assign(context, { status: 400, body: { error: "invalid_request" } });
  const page = await signInAs(t, "dex", { groups: ["desk"], lifetime: SHORT_LIFETIME, onRenewal });
  await eventually("the session ends", async () => (await status(page, "/")) === 303);
});

test("only an answer that may change counts as an outage", async (t) => {
  t.after(() => (provider.failure = undefined));
  const { headers } = await request(site, "/sso/start");
  const [cookie] = headers["set-cookie"][0].split(";");
  const finish = `/sso/finish?code=c&state=${new URL(headers.location).searchParams.get("state")}`;
  for (const [answer, error, expected] of [
    [429, "invalid_request", 503],
    [500, "invalid_grant", 503],
    [400, "temporarily_unavailable", 503],
    [400, "interaction_required", 401],
    [401, "invalid_client", 502],
    [403, undefined, 502],
  ]) {
    provider.failure = [answer, { error }];
    assert.equal((await request(site, finish, { headers: { cookie } })).status, expected, `${answer} ${error}`);
  }
});

test("a session and its rotated refresh token outlast a renewal without an ID token, and an error page", async (t) => {
  let renewals = 0;
  const onRenewal = (context) => ++renewals === 1 && delete context.body.id_token;
  const page = await signInAs(t, "gao", { groups: ["desk"], lifetime: SHORT_LIFETIME, onRenewal });
  await eventually("the next renewal succeeds", () => renewals > 1);
  const before = site.log.length;
  t.after(() => (provider.failure = undefined));
  provider.failure = [403, "maintenance"];
  await eventually("a renewal fails", () => site.log.includes("token endpoint's answer", before));
  assert.match(site.log.slice(before), /keeping the previous ID token.*token endpoint's answer/);
  provider.failure = undefined;
  assert.equal(await status(page, "/"), 200);
});

test("a session that gets no more usable ID tokens ends", async (t) => {
  let first;
  const changes = { omitted: () => undefined, repeated: (it) => (first ??= it), unsigned: (it) => it.replace(/[^.]+$/, "") };
  const pages = [];
  for (const [name, change] of Object.entries(changes)) {
    const onRenewal = ({ body }) => (body.id_token = change(body.id_token));
    pages.push(await signInAs(t, name, { groups: ["desk"], lifetime: SHORT_LIFETIME, onRenewal }));
  }
  for (const name of Object.keys(changes)) await revoked(name);
  for (const page of pages) assert.equal(await status(page, "/"), 303);
});

test("a person whose groups were left out is told so", async (t) => {
  const claims = { _claim_names: { groups: "src1" }, _claim_sources: { src1: { endpoint: provider.url } } };
  const page = await signInAs(t, "busy", { claims });
  await page.getByText("so many groups").waitFor();
  await eventually("the log gives the cause", () => site.log.includes("sso/busy has too many groups"));
  await revoked("busy");
});

test("extra parameters reach the provider, which may post its answer, and stopping revokes", async (t) => {
  const sent = new URL((await request(posting, "/sso/start")).headers.location).searchParams;
  assert.deepEqual(["prompt", "login_hint", "max_age"].flatMap((it) => sent.getAll(it)), ["login", "a=b&c"]);
  const page = await signInAs(t, "lin", { groups: ["desk"] }, posting);
  assert.equal(await status(page, "/"), 200);
  await page.goto("about:blank");
  assert.equal(await posting.stop(), 0);
  await revoked("lin");
});

test("an extra parameter cannot replace one of the console's", async () => {
  for (const parameter of ["state=x", "prompt=none", "max_age=9", "response_mode=fragment", "=x", "x"]) {
    const { code, stderr } = await tryInterlock(["console", "--node", acme.address, ...options, "--sso-parameter", parameter]);
    assert.equal(code, 2, parameter);
    assert.match(stderr, /--sso-parameter/);
  }
});

test("a cancelled sign-in says so", async (t) => {
  const page = await openSignIn(t, "zh");
  await logIn(page, "");
  await page.getByText("登录已取消").waitFor();
  await checkAllWidths(page);
});

test("an answer that belongs to another sign-in is refused", async (t) => {
  provider.accounts.set("sun", { groups: ["desk"] });
  const page = await openSignIn(t);
  for (const secret of ["state", "nonce", "verifier"]) {
    await follow(page.locator("#sso"));
    const [pending] = await page.context().cookies(site.url);
    await page.context().addCookies([{ ...pending, value: pending.value.replace(`${secret}=`, "$&x") }]);
    await page.locator("[name=account]").fill("sun");
    await page.getByRole("button").click();
    await page.locator(".sign-in [role=alert]").waitFor();
    assert.equal(await status(page, "/"), 303, secret);
  }
});

test("a provider with an unknown certificate is not trusted", async () => {
  const other = await acme.startConsole(options);
  assert.equal((await request(other, "/sso/start")).status, 503);
  await other.waitFor("the cause is logged", () => other.log.includes("certificate"));
});

test("the console and the node use a proxy only if it is set", async () => {
  const proxy = await startTunnel(provider.url);
  const trusting = [...options, "--sso-ca-file", provider.certificate];
  const direct = await acme.startConsole(trusting, { HTTPS_PROXY: proxy.url, https_proxy: proxy.url });
  const expected = (await request(site, "/sso/start")).status;
  assert.ok(expected < 400);
  assert.equal((await request(direct, "/sso/start")).status, expected);
  assert.equal(proxy.tunnels, 0);

  const proxied = await acme.startConsole([...trusting, "--sso-proxy", proxy.url]);
  assert.equal((await request(proxied, "/sso/start")).status, expected);
  assert.equal(proxy.tunnels, 1);

  const members = [{ id: "bolt", name: "Bolt Loans" }];
  const [{ node }] = await startConsortium({ members, config: config.replace("[sso]", `[sso]\nproxy = "${proxy.url}"`) });
  await node.waitFor("the keys are loaded", () => node.log.includes("loaded the identity provider's keys"));
  assert.ok(proxy.tunnels > 1);
});
