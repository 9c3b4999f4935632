// Reviews, disputes and approvals, with several people at work.

import assert from "node:assert/strict";
import { test } from "node:test";

import {
  ONE_REVIEWER,
  checkAccessibility,
  eventually,
  follow,
  idNumber,
  search,
  signIn,
  startConsortium,
  subject,
  submitAction,
} from "./harness/index.mjs";

// Only Cedar needs a second person.
const [acme, bolt, cedar] = await startConsortium({
  members: [
    { id: "acme", name: "Acme Credit", config: ONE_REVIEWER },
    { id: "bolt", name: "Bolt Finance", config: ONE_REVIEWER },
    { id: "cedar", name: "Cedar Loans" },
  ],
  policy: "reviewed",
});
const [site, boltSite] = await Promise.all([acme.startConsole(), bolt.startConsole()]);
const [li, wang] = [await acme.createToken("li"), await acme.createToken("wang")];

// Customers C-1 to C-30 await approval: a LOCK for the last two, and a FREEZE for the others.
const queued = Array.from({ length: 30 }, (_, index) => index + 1);
await acme.call("Customers/AddCustomers", {
  customers: queued.map((n) => ({ reference: `C-${n}`, identifiers: [subject(idNumber(n))] })),
});
for (const n of queued) {
  await acme.flag(idNumber(n));
  await bolt.flag(idNumber(n), { severity: n > 28 ? "CRITICAL" : "HIGH" });
}
await acme.waitForMeasure(idNumber(30), "REDUCE_LIMIT");
await eventually("all measures are in force", async () => {
  const { items } = await acme.call("Review/ListQueue");
  return items.length === queued.length && items.every((item) => item.effective === item.measure);
});

const rows = (page) => page.locator("table.queue tbody th a").allInnerTexts();
const action = (page, name) => page.locator(`a[href*="/action/${name}?"]`);
/** The number of the customer whom the page is about. */
const customer = async (page) => Number((await page.locator("#answer .subject").innerText()).match(/C-(\d+)/)[1]);

test("the queue is paged and filtered", async (t) => {
  const page = await signIn(t, site, li);
  await page.goto("/work");
  const first = await rows(page);
  await follow(page.locator("a[rel=next]"));
  assert.deepEqual([...first, ...(await rows(page))].sort(), queued.map((n) => `Customer C-${n}`).sort());
  await page.locator("#only").selectOption("LOCK");
  await follow(page.getByRole("button", { name: "Filter" }));
  assert.deepEqual(await rows(page), ["Customer C-29", "Customer C-30"]);
});

test("submit and next works through the queue, and passes over a colleague's item", async (t) => {
  const [page, colleague] = [await signIn(t, site, li), await signIn(t, site, wang)];
  for (const each of [colleague, page]) {
    await each.goto("/work");
    await follow(each.getByRole("link", { name: "Work through the list" }));
  }
  const seen = [await customer(colleague), await customer(page)];
  await submitAction(page, "YES");
  seen.push(await customer(page));
  await submitAction(page, "NO");
  seen.push(await customer(page));
  await follow(page.getByRole("link", { name: "Skip", exact: true }));
  seen.push(await customer(page));
  assert.equal(new Set(seen).size, 5, `${seen}`);
  assert.equal(await acme.measure(idNumber(seen[1])), "FREEZE");
  assert.equal(await acme.measure(idNumber(seen[2])), "REDUCE_LIMIT");
  assert.equal((await acme.call("Review/ListQueue")).items.length, queued.length - 2);
});

test("two people on one item do not overwrite each other", async (t) => {
  const [first, second] = [await signIn(t, site, li), await signIn(t, site, wang)];
  for (const page of [first, second]) {
    await search(page, "C-20");
    await follow(action(page, "review"));
  }
  await second.getByText("li opened this item").waitFor();
  await submitAction(first, "YES");
  assert.equal((await submitAction(second, "NO")).status(), 409);
  await second.locator("#closed").waitFor();
  await checkAccessibility(second);
  assert.equal(await acme.measure(idNumber(20)), "FREEZE");
});

test("a refusal can be undone, which queues the measure again", async (t) => {
  const page = await signIn(t, site, li);
  await search(page, "C-22");
  await follow(action(page, "review"));
  await submitAction(page, "NO");
  assert.equal(await action(page, "review").count(), 0);
  await follow(action(page, "end-refusal"));
  await submitAction(page);
  assert.equal(await action(page, "review").count(), 1);
});

test("a form is refused if a colleague has acted on the borrower since it was opened", async (t) => {
  const [first, second] = [await signIn(t, site, li), await signIn(t, site, wang)];
  for (const [page, name] of [[first, "review"], [second, "exempt"]]) {
    await search(page, "C-21");
    await follow(action(page, name));
  }
  await submitAction(first, "YES");
  assert.equal((await submitAction(second, "NONE")).status(), 409);
  assert.match(await second.locator("#error").innerText(), /Somebody else has acted/);
  assert.deepEqual((await acme.call("Approvals/ListApprovals")).approvals ?? [], []);
});

test("a second person approves an override, and the first cannot", async (t) => {
  const cedarSite = await cedar.startConsole();
  const requester = await signIn(t, cedarSite, await cedar.createToken("li"));
  const approver = await signIn(t, cedarSite, await cedar.createToken("wang"));
  await search(requester, idNumber(100));
  await follow(action(requester, "override"));
  assert.match(await requester.locator("#decision").innerText(), /Needs a second person/);
  await submitAction(requester, "LOCK", "Court order");
  assert.match(await requester.locator("#flash").innerText(), /Not in effect yet/);

  await follow(action(requester, "approval"));
  assert.equal(await requester.locator("#decision input[value=YES]:enabled").count(), 0);
  const form = { choice: "YES", why: "It is urgent", key: "own" };
  assert.equal((await requester.request.post(requester.url(), { form, headers: { origin: cedarSite.url } })).status(), 409);
  assert.equal(await cedar.measure(idNumber(100)), "NONE");

  await approver.reload();
  await follow(approver.locator("[data-kind=approvals] th a"));
  assert.match(await approver.locator("#decision").innerText(), /li.*Court order/s);
  await submitAction(approver, "YES");
  assert.equal(await cedar.measure(idNumber(100)), "LOCK");
  assert.match(await cedar.cli(["audit"]), /li +- +APPROVAL_REQUESTED.*wang +- +APPROVAL_GRANTED/s);

  await requester.goto("/work?page=1");
  assert.equal(await requester.getByText("Request approved").count(), 1);
  await requester.goto("/work?kind=tell");
  await follow(requester.locator("[data-kind=tell] a"));
  assert.match(await requester.locator("#decision").innerText(), /wang.*Checked the documents/s);
  await submitAction(requester, undefined, "Sent a letter");
  assert.equal(await requester.locator("[data-kind=tell]").count(), 0);
});

test("restricted customers and manual actions are each listed once, across pages", async (t) => {
  const until = new Date(Date.now() + 86_400_000).toISOString();
  const customers = queued.map((n) => ({
    reference: `M-${n}`,
    identifiers: [subject(idNumber(300 + n)), { identifier: { idType: "ID_TYPE_PHONE", value: `${13912345600 + n}` } }],
  }));
  await acme.call("Customers/AddCustomers", { customers });
  for (const { reference: customer } of customers) {
    await acme.call("Review/Override", { borrower: { customer }, measure: "MEASURE_REVIEW", until, why: "test" });
  }
  const page = await signIn(t, site, li);
  for (const path of ["/work/manual", "/work/restricted?only=REVIEW"]) {
    await page.goto(path);
    const first = await rows(page);
    await follow(page.locator("a[rel=next]"));
    const listed = [...first, ...(await rows(page))].filter((it) => it.startsWith("Customer"));
    assert.deepEqual(listed.sort(), queued.map((n) => `Customer M-${n}`).sort(), path);
  }
});

test("a dispute is opened at one member and answered at another", async (t) => {
  await bolt.flag(idNumber(200), { severity: "CRITICAL", caseRef: "B-200" });
  await acme.waitForMeasure(idNumber(200), "REDUCE_LIMIT");
  const opener = await signIn(t, site, await acme.createToken("chen", ["lookup", "dispute"]));
  await search(opener, idNumber(200));
  await follow(action(opener, "dispute"));
  await submitAction(opener, "REPAID", "The customer has a receipt");
  assert.match(await opener.locator("#answer").innerText(), /A dispute is open/);

  const answerer = await signIn(t, boltSite, await bolt.createToken("zhao"));
  await eventually("the dispute arrives", async () => {
    await answerer.goto("/work/disputes");
    return (await rows(answerer)).length === 1;
  });
  await follow(answerer.locator("table.queue tbody th a"));
  assert.match(await answerer.locator("#decision").innerText(), /B-200.*It has been repaid/s);
  // A rejection restores the shared measure, and nothing has been corrected yet.
  const rejection = await answerer.locator("label:has(input[value=REJECTED])").innerText();
  assert.match(rejection, /Here, unchanged: Locked.*Consortium: Ask for proof → Reduced limit/s);
  assert.ok(await answerer.locator("input[value=CORRECTED]").isDisabled());
  await submitAction(answerer, "UPHELD", "The payment was booked late");
  assert.deepEqual(await rows(answerer), []);

  await acme.waitForMeasure(idNumber(200), "NONE");
  await opener.reload();
  assert.equal(await opener.locator("#measure").innerText(), "No restriction");
  assert.match(await opener.locator("#history").innerText(), /Dispute closed/);
});
