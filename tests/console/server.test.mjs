// Sessions, the checks on every request, and the ways to start `interlock console`.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import {
  eventually,
  follow,
  idNumber,
  navigating,
  openPage,
  request,
  search,
  signIn,
  startConsortium,
  startSession,
  temporaryDirectory,
  tryInterlock,
} from "./harness/index.mjs";

const [acme] = await startConsortium({ members: [{ id: "acme", name: "Acme Credit" }] });
const site = await acme.startConsole();
const token = await acme.createToken("li");

const LIVE = { headers: { "x-live": "1" } };
const WRONG_TOKEN = `ilk_${"0".repeat(64)}`;

test("the console has no rights of its own, even with a token in its environment", async () => {
  const other = await acme.startConsole([], { INTERLOCK_TOKEN: token });
  for (const path of ["/", "/borrower", "/work", "/import", "/consortium", "/policy", "/reports"]) {
    assert.equal((await request(other, path)).headers.location, "/sign-in", path);
  }
  assert.equal((await request(other, "/sign-in", { form: { token: "" } })).status, 401);
  assert.equal(await other.stop(), 0);
});

test("the session cookie is private, and is not the token", async () => {
  const session = await startSession(site, token);
  assert.match(session.setCookie, /; HttpOnly/);
  assert.match(session.setCookie, /; SameSite=Strict/);
  assert.doesNotMatch(session.setCookie, /Expires|Max-Age|Domain/);
  const { status, body } = await session("/");
  assert.equal(status, 200);
  for (const text of [session.setCookie, body, site.log]) assert.ok(!text.includes(token));
});

test("every response has a strict Content Security Policy, and is not stored", async () => {
  const session = await startSession(site, token);
  for (const { headers } of [await request(site, "/sign-in"), await session("/"), await session("/nothing")]) {
    assert.match(headers["content-security-policy"], /default-src 'none'.*frame-ancestors 'none'/);
    assert.doesNotMatch(headers["content-security-policy"], /unsafe/);
    assert.equal(headers["cache-control"], "no-store");
    assert.equal(headers["x-content-type-options"], "nosniff");
  }
});

test("an oversized certificate is refused", async () => {
  const file = join(temporaryDirectory(), "huge.crt");
  writeFileSync(file, "");
  truncateSync(file, 2 ** 32);
  const { stderr } = await tryInterlock(["console", "--node", acme.address, "--tls-certificate", file, "--tls-key", file]);
  assert.match(stderr, /huge\.crt: expected at most 67108864 bytes/);
});

test("only the health probe answers under any host name", async () => {
  const headers = { host: "pod.example:7300" };
  const { status, body } = await request(site, "/healthz", { headers });
  assert.deepEqual([status, JSON.parse(body)], [200, { alive: true }]);
  for (const path of ["/sign-in", "/healthz/x"]) assert.equal((await request(site, path, { headers })).status, 421);
});

test("signing out ends the session on the server", async () => {
  const session = await startSession(site, token);
  await session("/sign-out", { form: {} });
  assert.equal((await session("/")).headers.location, "/sign-in?ended");
});

test("an idle session expires although its page keeps polling", async () => {
  const session = await startSession(await acme.startConsole(["--idle-timeout", "1s"]), token);
  await eventually("the session expires", async () => (await session("/status", LIVE)).status === 401);
  assert.equal((await session("/")).headers.location, "/sign-in?ended");
});

test("typing keeps a session, its end is announced, and signing in again returns to the form", async (t) => {
  const page = await signIn(t, await acme.startConsole(["--idle-timeout", "6s"]), token);
  await search(page, idNumber(1));
  await follow(page.locator('a[href*="/action/override?"]'));
  const [form, warning] = [page.url(), page.getByRole("button", { name: "Stay signed in" })];
  await warning.waitFor();
  await page.locator("#why").fill("The customer called");
  await warning.waitFor({ state: "hidden" });
  await warning.waitFor();
  assert.equal(await page.locator("#why").inputValue(), "The customer called");
  await page.locator("#token").fill(token);
  await navigating(page, () => page.keyboard.press("Enter"));
  assert.equal(page.url(), form);
  await page.locator("#why").waitFor();
});

test("a session ends when its address changes, and only a declared proxy can state the address", async () => {
  const from = (address) => ({ headers: { "x-forwarded-for": address } });
  const direct = await startSession(site, token);
  assert.equal((await direct("/", from("127.0.1.1"))).status, 200);
  assert.equal((await direct("/", { localAddress: "127.0.0.2" })).headers.location, "/sign-in?ended");
  assert.equal((await direct("/")).status, 303);

  const proxied = await acme.startConsole(["--behind-proxy", "--public-url", "https://risk.acme.example"]);
  const session = await startSession(proxied, token, from("127.0.1.1"));
  assert.equal((await session("/", { ...from("127.0.1.9, 127.0.1.1:4711"), localAddress: "127.0.0.2" })).status, 200);
  assert.equal((await session("/", from("127.0.1.1, 127.0.1.2"))).status, 303);
});

test("only the same account returns to a case, and not after signing out", async () => {
  for (const [next, signsOut, returns] of [
    [token, false, true],
    [token, true, false],
    [await acme.createToken("colleague"), false, false],
  ]) {
    const session = await startSession(site, token);
    const path = (await session("/borrower", { form: { q: idNumber(1), purpose: "ENQUIRY", consent: "K-1" } })).headers.location;
    if (signsOut) await session("/sign-out", { form: {} });
    const ended = await session(path, { localAddress: "127.0.0.2" });
    const { headers } = await session(ended.headers.location, { form: { token: next } });
    assert.equal(headers.location, returns ? path : "/");
    const cookie = headers["set-cookie"][0].split(";")[0];
    assert.equal((await request(site, path, { headers: { cookie } })).status, returns ? 200 : 404);
  }
});

test("revoking a token ends its session, and clears the open page", async (t) => {
  const revoked = await acme.createToken("leaver");
  const page = await signIn(t, site, revoked);
  const session = await startSession(site, revoked);
  await navigating(page, () => acme.cli(["token", "revoke", "leaver"]));
  await page.getByText("Your session has ended").waitFor();
  assert.equal((await session("/")).headers.location, "/sign-in?ended");
  assert.equal((await request(site, "/sign-in", { form: { token: revoked } })).status, 401);
});

test("a form from another origin is refused", async () => {
  const session = await startSession(site, token);
  const { hostname } = new URL(site.url);
  for (const origin of [null, "null", "https://other.example", `http://${hostname}:1`, `https://${site.listen}`]) {
    for (const path of ["/sign-in", "/sign-out", "/borrower", "/import"]) {
      assert.equal((await session(path, { form: { token }, headers: { origin } })).status, 403, `${origin} ${path}`);
    }
  }
  assert.equal((await session("/")).status, 200);
});

test("a form that hides its origin is accepted only if the browser says that it is the console's", async () => {
  for (const [origin, from, status] of [
    ["null", "same-origin", 303],
    ["null", "same-site", 403],
    ["null", "cross-site", 403],
    ["https://other.example", "same-origin", 403],
  ]) {
    const headers = { origin, "sec-fetch-site": from };
    assert.equal((await request(site, "/sign-in", { form: { token }, headers })).status, status, from);
  }
});

test("a request for another host is refused", async () => {
  const session = await startSession(site, token);
  for (const host of ["other.example", `other.example:${new URL(site.url).port}`]) {
    const { status, body } = await session("/", { headers: { host } });
    assert.equal(status, 421);
    assert.doesNotMatch(body, /Acme/);
  }
});

test("an oversized form is refused", async () => {
  const session = await startSession(site, token);
  assert.equal((await session("/borrower", { form: { q: "9".repeat(70_000) } })).status, 413);
});

test("failed sign-ins are limited, and open sessions continue", async () => {
  const limited = await acme.startConsole();
  const session = await startSession(limited, token);
  // Without a declared proxy, this header is not believed.
  const attempt = (text, n) =>
    request(limited, "/sign-in", { form: { token: text }, headers: { "x-forwarded-for": `127.0.1.${n}` } });
  for (let n = 0; n < 10; n++) assert.equal((await attempt(WRONG_TOKEN, n)).status, 401);
  assert.equal((await attempt(token, 10)).status, 429);
  assert.equal((await session("/")).status, 200);
});

test("behind a proxy, the cookie is secure and each client has its own limit", async () => {
  const proxied = await acme.startConsole(["--behind-proxy", "--public-url", "https://risk.acme.example"]);
  assert.equal(proxied.url, "https://risk.acme.example");
  const from = (address) => ({ headers: { "x-forwarded-for": address } });
  const guess = () => request(proxied, "/sign-in", { form: { token: WRONG_TOKEN }, ...from("127.0.1.1") });
  for (let n = 0; n < 10; n++) await guess();
  assert.equal((await guess()).status, 429);
  const session = await startSession(proxied, token, from("127.0.1.2"));
  assert.match(session.setCookie, /^__Host-.*; Secure/);
  assert.equal((await session("/", { headers: { host: proxied.listen } })).status, 421);
});

test("the console serves TLS", async (t) => {
  const [certificate, key] = ["console.crt", "console.key"].map((name) => join(temporaryDirectory(), name));
  const generate = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=console -days 2".split(" ");
  const name = `subjectAltName=IP:${new URL(site.url).hostname}`;
  execFileSync("openssl", [...generate, "-addext", name, "-out", certificate, "-keyout", key], { stdio: "ignore" });
  const secure = await acme.startConsole(["--tls-certificate", certificate, "--tls-key", key]);
  const session = await startSession(secure, token, { ca: readFileSync(certificate) });
  assert.match(session.setCookie, /^__Host-.*; Secure/);
  assert.match((await session("/")).headers["strict-transport-security"], /max-age/);
  // Chromium speaks HTTP/2 here, which has no Host header.
  const page = await signIn(t, secure, token, { ignoreHTTPSErrors: true });
  await page.getByRole("link", { name: "Acme Credit" }).waitFor();
});

test("unsafe or invalid options are refused at the start", async () => {
  const missing = join(temporaryDirectory(), "missing.pem");
  for (const [args, code, message] of [
    // No machine has this address, so an attempt to bind it would fail with another message.
    [["--listen", "192.0.2.1:7300"], 2, /not a loopback address.*--behind-proxy/],
    [["--behind-proxy"], 2, /--public-url/],
    [["--behind-proxy", "--public-url", "http://risk.acme.example"], 2, /https:\/\/HOST/],
    [["--sso-issuer", "https://localhost"], 2, /--sso-client-id/],
    [["--sso-issuer", "localhost", "--sso-client-id", "interlock"], 3, /expected an https/],
    [["--sso-issuer", "https://localhost", "--sso-client-id", "a", "--sso-proxy", "localhost"], 3, /--sso-proxy: expected/],
    [["--idle-timeout", "0s"], 2, /--idle-timeout/],
    [["--tls-certificate", missing, "--tls-key", missing], 3, /cannot load the TLS certificate/],
    [["--listen", site.listen], 8, /cannot listen/],
  ]) {
    const ended = await tryInterlock(["console", "--node", acme.address, ...args]);
    assert.equal(ended.code, code, ended.stderr);
    assert.match(ended.stderr, message);
  }
});

test("the language is the person's choice, then --lang, then the browser's", async (t) => {
  const language = (page) => page.locator("html").getAttribute("lang");
  const chinese = await openPage(t, site, { language: "zh" });
  await chinese.goto("/");
  assert.match(await language(chinese), /^zh/);
  const page = await signIn(t, await acme.startConsole(["--lang", "zh"]), token, { language: "en" });
  assert.match(await language(page), /^zh/);
  await navigating(page, () => page.getByRole("button", { name: "English" }).click());
  assert.equal(await language(page), "en");
});
