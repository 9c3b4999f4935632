// The Borrower page: searching, what it reveals, and the actions of a lender with one reviewer.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import {
  ONE_REVIEWER,
  checkAccessibility,
  chooseLanguage,
  follow,
  idNumber,
  navigating,
  navigationPaths,
  search,
  signIn,
  startConsortium,
  startSession,
  subject,
  submitAction,
  unfold,
} from "./harness/index.mjs";

const MARKUP = "<img src=x onerror=alert(1)>";
const PHONE = "13912345678";

const [acme, bolt] = await startConsortium({
  members: [
    { id: "acme", name: "Acme Credit", config: `${ONE_REVIEWER}\n[loans]\nrenew_every = "12h"` },
    { id: "bolt", name: "Bolt <b>Finance</b>" },
  ],
});
const site = await acme.startConsole([], { RUST_LOG: "trace" });
const reviewer = await acme.createToken("li");
const clerk = await acme.createToken("chen", ["lookup"]);

// Customer C-N has the loan L-N, which is overdue here and at the other member. That locks them.
const locked = [1, 2, 3, 4];
const phone = { identifier: { idType: "ID_TYPE_PHONE", value: PHONE } };
await acme.call("Customers/AddCustomers", {
  customers: locked.map((n) => ({
    reference: `C-${n}`,
    identifiers: [subject(idNumber(n)), ...(n === 1 ? [phone] : [])],
  })),
});
await acme.call("Loans/ReportLoans", {
  loans: locked.map((n) => ({
    loan: `L-${n}`,
    borrower: { customer: `C-${n}` },
    asOf: new Date().toISOString(),
    status: "LOAN_STATUS_OVERDUE",
    daysOverdue: 65,
    appliedMeasure: "MEASURE_LOCK",
  })),
});
for (const n of locked) await bolt.flag(idNumber(n), { severity: "CRITICAL" });
for (const n of locked) await acme.waitForMeasure(idNumber(n), "LOCK");

const measure = (page) => page.locator("#measure").innerText();
const action = (page, name) => page.locator(`a[href*="/action/${name}?"]`);

test("an ID number, a customer reference and a loan number find the same answer", async (t) => {
  const page = await signIn(t, site, clerk);
  for (const text of [idNumber(1), "C-1", "L-1"]) {
    await search(page, text);
    assert.equal(await measure(page), "Locked", text);
    assert.match(await page.locator("#answer").innerText(), /Since.*Until.*\d{4}\s+unless repaid or corrected.*Why.*overdue/is);
  }
  assert.match(await page.locator("#answer").innerText(), /Our own decision, “Locked”, stays in force/);
  assert.match(await unfold(page, "#letter-card"), /service@\w+\.example/);
  assert.match(await acme.cli(["audit", "lookup-log"]), /chen.*Customer enquiry/);
});

test("the letter is folded, and stays open when its language changes", async (t) => {
  const page = await signIn(t, site, clerk);
  await search(page, "C-1");
  assert.equal(await page.locator("#letter:visible, #attributes dd:visible").count(), 0);
  await unfold(page, "#letter-card");
  await follow(page.locator("#letter-card a"));
  assert.match(await page.locator("#letter:visible").innerText(), /借款服务状态/);
});

test("the page and its letter both lead with our own stricter measure", async (t) => {
  await acme.flag(idNumber(77), { severity: "HIGH", appliedMeasure: "MEASURE_LOCK" });
  await acme.waitForMeasure(idNumber(77), "REVIEW");
  const page = await signIn(t, site, clerk);
  await search(page, idNumber(77));
  assert.equal(await measure(page), "Locked");
  const answer = await page.locator("#answer").innerText();
  assert.match(answer, /No credit can be given.*We lift it.*overdue.*“Ask for proof” would apply/is);
  assert.doesNotMatch(answer, /unless repaid/);
  const letter = await unfold(page, "#letter-card");
  assert.match(letter, /What applies to you at Acme Credit: we cannot offer you credit/);
  assert.doesNotMatch(letter, /nothing is restricted/);
});

test("a mistyped search is never answered with a clean record", async (t) => {
  const page = await signIn(t, site, clerk);
  const mistyped = idNumber(1).replace("1980", "1981");
  for (const text of [mistyped, "C-404", "张三", `">${MARKUP}`, "EJ4829173"]) {
    await search(page, text);
    assert.equal(await page.locator("#answer, #readings a").count(), 0, text);
    assert.equal(await page.locator("#q").inputValue(), text);
    assert.match(await page.locator("#readings").getByRole("alert").innerText(), /Please/);
  }
  await checkAccessibility(page);
  await search(page, idNumber(404));
  assert.equal(await measure(page), "No restriction");
});

test("a passport is found with its country, and a reference in another spelling is suggested", async (t) => {
  const passport = { identifier: { idType: "ID_TYPE_PASSPORT", value: "CHN EJ4829174" } };
  await acme.call("Customers/AddCustomers", { customers: [{ reference: "C-60", identifiers: [passport] }] });
  const page = await signIn(t, site, clerk);
  await search(page, "EJ4829174");
  for (const [country, status] of Object.entries({ XYZ: 422, chn: 200 })) {
    await page.locator("#country").fill(country);
    assert.equal((await follow(page.getByRole("button", { name: "Look up" }))).status(), status);
  }
  assert.match(await page.locator("#answer").innerText(), /Passport.*C-60/);
  for (const text of ["c-1", "Ｃ－１"]) {
    await search(page, text);
    await follow(page.getByRole("link", { name: "Customer C-1" }));
    assert.equal(await measure(page), "Locked");
  }
});

test("only an identity document gets a letter that says no restriction", async (t) => {
  const other = { identifier: { idType: "ID_TYPE_PHONE", value: "13912345670" } };
  await acme.call("Customers/AddCustomers", { customers: [{ reference: "C-61", identifiers: [other] }] });
  const page = await signIn(t, site, clerk);
  const letters = async () => [await measure(page), await page.locator("#letter, [data-print]").count()];
  await search(page, "a-device-id-7");
  await page.locator("#id-type").selectOption("DEVICE");
  await follow(page.getByRole("button", { name: "Look up" }));
  assert.deepEqual(await letters(), ["No restriction", 0]);
  for (const text of ["13912345671", "C-61", idNumber(404)]) {
    await search(page, text);
    assert.deepEqual(await letters(), ["No restriction", text === idNumber(404) ? 2 : 0], text);
  }
});

test("printing gives the letter, the account and the time, even in a browser without :has()", async (t) => {
  const page = await signIn(t, site, reviewer);
  await page.route("**/console.css*", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replaceAll(":has(", ":unknown(") });
  });
  await search(page, "C-1");
  await page.emulateMedia({ media: "print" });
  assert.deepEqual(await page.locator(".card:visible").evaluateAll((all) => all.map((it) => it.id)), ["letter-card"]);
  assert.match(await page.locator("#letter-head:visible").innerText(), /reference: \d{8}-\d{6}-\w{6}.*Date.*To: _+ \(Customer C-1\)/s);
  assert.match(await page.locator("#printed-by:visible").innerText(), /^Acme Credit · li · .*\d\d:\d\d$/);
});

test("Chinese pages have no member ids, commands or English, and no limit reads as unlimited", async (t) => {
  const page = await signIn(t, site, reviewer);
  await search(page, "C-1");
  await chooseLanguage(page, "zh");
  await page.reload();
  assert.match(await page.locator("#answer").innerText(), /客户咨询/);
  assert.doesNotMatch(await page.locator(".calculation").textContent(), /acme|bolt|interlock|[0-9a-f]{64}/);
  await follow(action(page, "exempt"));
  assert.match(await page.locator("label:has([value=NONE])").innerText(), /^\s*不触发措施/);
  await page.goto("/policy");
  assert.doesNotMatch(await page.locator("#severities").innerText(), /[a-z]/);
  assert.doesNotMatch(await page.locator("#reasons").innerText(), /无限制/);
});

test("a phone leads to its customer, and never passes for the whole person", async (t) => {
  const page = await signIn(t, site, reviewer);
  await search(page, PHONE);
  assert.equal(await page.locator("#answer").count(), 0);
  await follow(page.getByRole("link", { name: "Customer C-1: Locked" }));
  assert.equal(await measure(page), "Locked");
  await search(page, PHONE);
  await follow(page.getByRole("link", { name: "by itself" }));
  assert.match(await page.locator("#answer").innerText(), /cover only this phone.*customer C-1.*Locked/s);
  assert.equal(await action(page, "protect").count(), 0);
});

test("a form and its previews are one look-up", async (t) => {
  const page = await signIn(t, site, await acme.createToken("zhou"));
  await search(page, "C-1");
  await follow(action(page, "override"));
  const lines = (await acme.cli(["audit", "lookup-log"])).split("\n").filter((line) => line.includes("zhou"));
  assert.ok(lines.length === 2 && lines.every((line) => line.includes("Customer enquiry")), lines.join("\n"));
});

test("a look-up needs only the keyboard", async (t) => {
  const page = await signIn(t, site, clerk);
  const tabTo = async (selector) => {
    for (let presses = 0; (await page.locator(`${selector}:focus`).count()) === 0; presses++) {
      assert.ok(presses < 30, `Tab does not reach ${selector}`);
      await page.keyboard.press("Tab");
    }
  };
  await tabTo("#q");
  await page.keyboard.type("C-1");
  await tabTo("#purpose");
  await page.keyboard.press("ArrowDown");
  await tabTo("#consent");
  await page.keyboard.type("K-1");
  await tabTo("form[role=search] button");
  await navigating(page, () => page.keyboard.press("Enter"));
  assert.equal(await measure(page), "Locked");

  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await tabTo("#letter-card summary");
  await page.keyboard.press("Enter");
  await tabTo("button[data-copy]");
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Copied" }).waitFor();
  const copied = await page.evaluate(() => globalThis.navigator.clipboard.readText());
  assert.equal(copied.trim(), (await page.locator("#letter").textContent()).trim());
});

test("a searched identifier is in no URL, cookie, page, log or file", async (t) => {
  const page = await signIn(t, site, reviewer);
  const mistyped = idNumber(1).replace("1980", "1981");
  const traces = [];
  page.on("request", (request) => traces.push(request.url()));
  page.on("response", (response) => traces.push(JSON.stringify(response.headers())));
  for (const text of [mistyped, PHONE, idNumber(1)]) {
    await search(page, text);
    // A text that found nobody stays in the search box.
    traces.push((await page.content()).replace(`value="${mistyped}"`, ""));
  }
  await follow(action(page, "exempt"));
  traces.push(await page.content(), JSON.stringify(await page.context().storageState()), site.log, acme.node.log);
  const files = readdirSync(acme.directory, { recursive: true, withFileTypes: true }).filter((it) => it.isFile());
  traces.push(...files.map((file) => readFileSync(join(file.parentPath, file.name), "latin1")));
  for (const identifier of [mistyped, PHONE, idNumber(1)]) {
    assert.equal(traces.find((trace) => trace.includes(identifier))?.slice(0, 200), undefined);
  }
  assert.deepEqual(readdirSync(site.temporary), []);
});

test("the address of a borrower's page is useless in another session", async (t) => {
  const page = await signIn(t, site, reviewer);
  await search(page, "C-1");
  const other = await startSession(site, reviewer);
  assert.equal((await other(new URL(page.url()).pathname)).status, 404);
});

test("a lookup token sees no action, and can change nothing", async (t) => {
  const state = async () => [await acme.cli(["audit"]), (await acme.call("Platform/ListFlags")).flags];
  const flag = Buffer.from(await acme.flag(idNumber(9)), "base64").toString("hex");
  const before = await state();
  const page = await signIn(t, site, clerk);
  assert.deepEqual(await navigationPaths(page), ["/", "/borrower"]);
  await search(page, "C-1");
  assert.equal(await page.locator('a[href*="/action/"], main form[method=post]:not([role=search])').count(), 0);

  const base = new URL(page.url()).pathname;
  const tasks = "exempt override end-exemption end-override protect end-protection dispute-activity verify-identity".split(" ");
  const paths = [
    ...tasks.map((name) => `${base}/action/${name}`),
    ...["review", "approval", "remedy", "told"].map((name) => `${base}/action/${name}?item=1`),
    ...["dispute", "answer", "withdraw"].map((name) => `${base}/action/${name}?item=${flag}`),
    ...["report", "fraud", "loan"].map((name) => `${base}/${name}`),
    "/recall",
    "/work/brake",
    "/work/decide",
  ];
  const form = { choice: "NONE", why: "Asked nicely", until: "2099-01-01", key: "k", count: "0" };
  for (const path of paths) {
    const response = await page.request.post(path, { form, headers: { origin: site.url } });
    assert.equal(response.status(), 403, path);
  }
  for (const path of ["/work", "/import", "/consortium", "/policy", "/reports"]) {
    assert.equal((await page.request.get(path)).status(), 403, path);
  }
  assert.deepEqual(await state(), before);
});

test("an exemption shows its effect first, needs a reason, and can be ended", async (t) => {
  const page = await signIn(t, site, reviewer);
  await search(page, "C-2");
  await follow(action(page, "exempt"));
  assert.match(await page.locator("label:has([value=REVIEW]) .effect").innerText(), /unchanged: Locked.*“Ask for proof” would apply/s);
  for (const why of [" ", `Her number is ${idNumber(2)}`]) {
    assert.equal((await submitAction(page, "REVIEW", why)).status(), 422);
  }
  assert.equal(await acme.measure(idNumber(2)), "LOCK");

  await submitAction(page, "REVIEW", MARKUP);
  assert.match(await page.locator("#answer").innerText(), /Locked.*our own decision.*“Ask for proof” would apply/s);
  assert.deepEqual([await acme.measure(idNumber(2)), await bolt.measure(idNumber(2))], ["REVIEW", "LOCK"]);
  assert.ok((await page.locator("#history").innerText()).includes(MARKUP));
  assert.ok((await page.locator("#flags").innerText()).includes("Bolt <b>Finance</b>"));

  await follow(action(page, "end-exemption"));
  await submitAction(page);
  assert.equal(await measure(page), "Locked");
});

test("withdrawing an own flag lifts the lock everywhere, and leaves a measure to remedy", async (t) => {
  const page = await signIn(t, site, reviewer);
  await search(page, "L-3");
  await follow(action(page, "withdraw"));
  await submitAction(page, "ERROR");
  assert.equal(await measure(page), "Reduced limit");
  await bolt.waitForMeasure(idNumber(3), "REDUCE_LIMIT");

  await page.goto("/");
  await follow(page.locator("[data-kind=remedies]").getByRole("link", { name: /C-3/ }));
  await submitAction(page, undefined, "Apologised and restored the limit");
  await page.goto("/");
  assert.equal(await page.locator("[data-kind=remedies]").getByRole("link", { name: /C-3/ }).count(), 0);
});

test("protecting a victim asks every lender to verify identity", async (t) => {
  const page = await signIn(t, site, reviewer);
  await search(page, idNumber(5));
  await follow(action(page, "protect"));
  await submitAction(page);
  assert.match(await page.locator("#answer").innerText(), /identity theft/);
  assert.doesNotMatch(await page.locator("#flags").innerText(), /High severity/);
  assert.doesNotMatch(await unfold(page, "#letter-card"), /by a program/);
  await bolt.waitForMeasure(idNumber(5), "REVIEW");
});

test("a form that is sent twice acts once", async (t) => {
  const page = await signIn(t, site, reviewer);
  await search(page, "C-4");
  await follow(action(page, "override"));
  const value = (name) => page.locator(`#decision [name=${name}]`).inputValue();
  const form = { choice: "OBSERVE", why: "Sent twice" };
  for (const name of ["until", "key", "seen"]) form[name] = await value(name);
  for (let times = 0; times < 2; times++) {
    const response = await page.request.post(page.url(), { form, headers: { origin: site.url }, maxRedirects: 0 });
    assert.equal(response.status(), 303);
  }
  assert.equal((await acme.cli(["audit"])).match(/Sent twice/g).length, 1);
});

test("a loan with two documents and past arrears is shown once", async (t) => {
  const permit = { identifier: { idType: "ID_TYPE_TRAVEL_PERMIT", value: "H76543210" } };
  await acme.call("Customers/AddCustomers", {
    customers: [{ reference: "C-70", identifiers: [subject(idNumber(70)), permit] }],
  });
  for (const days of [10, 70]) {
    const report = {
      loan: "L-70",
      borrower: { customer: "C-70" },
      asOf: new Date(Date.now() - days * 86_400_000).toISOString(),
      status: "LOAN_STATUS_OVERDUE",
      daysOverdue: 65,
      appliedMeasure: "MEASURE_LOCK",
    };
    await acme.call("Loans/ReportLoans", { loans: [report] });
  }
  const page = await signIn(t, site, reviewer);
  await search(page, "C-70");
  const rows = page.locator("table.rows tbody tr", { hasText: "L-70" }).filter({ hasText: "Overdue payment" });
  assert.equal(await rows.count(), 1);
  assert.match(await rows.innerText(), /ID number, Travel permit|Travel permit, ID number/);
  const text = await page.locator("main").textContent();
  assert.equal(text.match(/Flagged: Overdue payment/g).length, 1);
  assert.equal(text.match(/Past arrears reported/g).length, 1);
});

test("daily renewals are shown as periods, and every repayment ends one", async (t) => {
  const daysOverdue = [1, 2, 3, 0, 1, 2, 3, 4, 0, 1, 2, 3, 4];
  for (const [day, days] of daysOverdue.entries()) {
    const report = {
      loan: "L-71",
      borrower: { identifiers: [subject(idNumber(71)).identifier] },
      asOf: new Date(Date.now() - (daysOverdue.length - day) * 86_400_000).toISOString(),
      status: days ? "LOAN_STATUS_OVERDUE" : "LOAN_STATUS_CURRENT",
      daysOverdue: days,
      appliedMeasure: days ? "MEASURE_LOCK" : "MEASURE_NONE",
    };
    await acme.call("Loans/ReportLoans", { loans: [report] });
  }
  const page = await signIn(t, site, reviewer);
  await search(page, idNumber(71));
  const history = (await page.locator("ol.history").allTextContents()).join();
  // The last flag still counts, so it is not part of a period.
  assert.deepEqual(history.match(/\d+(?= reports, from)/g), ["3", "4", "3"]);
});
