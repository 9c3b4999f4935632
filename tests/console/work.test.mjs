// The work list under strict four eyes: its order, routine items, answers that wait, and own requests.

import assert from "node:assert/strict";
import { test } from "node:test";

import { ALL_ROLES, checkAllWidths, eventually, follow, idNumber, interlock, signIn, startConsortium, subject, submitAction } from "./harness/index.mjs";

const [acme, bolt] = await startConsortium({
  members: [{ id: "acme" }, { id: "bolt" }],
  policy: (await interlock(["policy", "show", "reviewed"])).replace(/^dispute_deadline = .*/m, 'dispute_deadline = "6d"'),
});
const site = await acme.startConsole();
const person = (name, roles) => acme.createToken(name, roles, ["--person", name]);
const [li, wang, zhou] = [await person("li", ALL_ROLES), await person("wang", ALL_ROLES), await person("zhou", ["flag"])];

const rows = (page) => page.locator("table.work tbody tr");
const row = (page, n) => rows(page).filter({ has: page.locator("th", { hasText: new RegExp(`C-${n}(?!\\d)`) }) });
const flash = (page) => page.locator("#flash").innerText();
const request = (method, body, token) => assert.rejects(acme.call(method, body, token), /APPROVAL_PENDING/);

async function decide(page, choice) {
  await page.locator("#why").fill("Compared with the ledger");
  await follow(page.locator(`#together button[value=${choice}]`));
}

// Zhou reports the loans of C-1 to C-26. Then C-31 and C-32 dispute our flags, and Li forwards a dispute of C-33.
const people = Array.from({ length: 34 }, (_, index) => index + 1);
await acme.call("Customers/AddCustomers", { customers: people.map((n) => ({ reference: `C-${n}`, identifiers: [subject(idNumber(n))] })) });
const asOf = new Date(Date.now() - 86_400_000).toISOString();
const overdue = { asOf, status: "LOAN_STATUS_OVERDUE", daysOverdue: 95, appliedMeasure: "MEASURE_LOCK" };
for (const n of people.slice(0, 26)) {
  await request("Loans/ReportLoans", { loans: [{ ...overdue, loan: `L-${n}`, borrower: { customer: `C-${n}` } }] }, zhou);
}
for (const n of [31, 32]) {
  const flag = await acme.flag(idNumber(n), { severity: "CRITICAL" });
  await bolt.waitForMeasure(idNumber(n), "REDUCE_LIMIT");
  await bolt.call("Platform/OpenDispute", { flag });
}
for (const n of [1, 26]) await bolt.flag(idNumber(n), { severity: "CRITICAL" });
const flag = await bolt.flag(idNumber(33), { severity: "CRITICAL" });
await acme.waitForMeasure(idNumber(33), "REDUCE_LIMIT");
await request("Platform/OpenDispute", { flag }, li);

test("disputes come before older routine requests, each with its effect, state and deadline", async (t) => {
  const page = await signIn(t, site, wang);
  for (const path of ["/", "/work"]) {
    await page.goto(path);
    const [first, second, , fourth, fifth] = await rows(page).allInnerTexts();
    assert.match(first, /C-33.*Open a dispute.*Reduced limit\s*→\s*Ask for proof.*To do.*2 days left.*takes effect/s);
    assert.match(second, /C-31.*Dispute.*borrower is right.*→\s*No restriction.*record lapses/s);
    // Bolt's flags came after the requests, and bring the newest of them forward from the second page.
    assert.match(fourth, /C-1\b.*Report a loan.*L-1.*95 days.*zhou.*→\s*Locked.*expires/s);
    assert.match(fifth, /C-26.*→\s*Locked/s);
  }
  await follow(page.locator("a[rel=next]"));
  assert.equal(await rows(page).count(), 4);
  for (const [path, count] of [
    ["/work/disputes?kind=disputes&whose=&only=OVERDUE", 2],
    ["/work/disputes?whose=others", 0],
    ["/work/approvals?page=1", 2],
    ["/work?only=LOCK", 0],
    ["/work?kind=disputes&whose=customers&page=7", 2],
    ["/work?state=waiting", 0],
  ]) {
    assert.equal((await page.goto(path)).status(), 200, path);
    assert.equal(await rows(page).count(), count, path);
  }
  assert.equal((await page.request.get("/work?only=NOTHING")).status(), 404);
});

test("disputes are not to do for a reviewer who may not answer them", async (t) => {
  const page = await signIn(t, site, await person("sun", ["review"]));
  assert.equal(await page.locator('a[href*="kind=disputes"], tr[data-kind=disputes]').count(), 0);
  await page.goto("/work?state=waiting");
  assert.match(await row(page, 31).innerText(), /Awaits a colleague/);
});

test("submit and next never returns to an item whose answer waits", async (t) => {
  for (const member of [acme, bolt]) await member.flag(idNumber(34), { severity: "CRITICAL" });
  await eventually("a lock is proposed", async () => (await acme.call("Review/ListQueue")).items?.length === 1);
  const page = await signIn(t, site, li);
  for (const [queue, choice, customers] of [["disputes", "UPHELD", [31, 32]], ["reviews", "NO", [34]]]) {
    await page.goto(`/work/next?kind=${queue}`);
    for (const n of customers) {
      assert.match(await page.locator("#answer .subject").innerText(), new RegExp(`C-${n}`));
      await submitAction(page, choice);
    }
    for (const n of customers) assert.match(await row(page, n).innerText(), /Answer awaits a second person/);
    assert.equal(await page.getByRole("link", { name: "Work through the list" }).count(), 0);
  }
  const answered = async () => (await acme.call("Review/ListQueue", { answeredOnly: true })).items;
  for (const member of [acme, bolt]) await member.flag(idNumber(30), { severity: "CRITICAL" });
  await eventually("another lock is proposed", async () => (await acme.call("Review/ListQueue")).items.length === 2);
  assert.deepEqual((await answered()).map((it) => it.customers[0].reference), ["C-34"]);
  await page.goto("/work?state=waiting");
  assert.equal(await rows(page).count(), 7);
  assert.equal(await page.locator("#together").count(), 0);

  // The answers have their disputes' deadlines, and reading one's own request does not claim it.
  await follow(row(page, 33).locator("th a"));
  const approver = await signIn(t, site, wang);
  assert.match((await rows(approver).allInnerTexts()).slice(0, 6).join(), /C-33.*C-31.*5 days left.*record lapses.*C-32.*C-34.*Refuse a measure/s);
  assert.doesNotMatch(await row(approver, 33).innerText(), /Opened by/);
});

test("routine requests are decided together, unless their effect has changed", async (t) => {
  const page = await signIn(t, site, wang);
  await page.goto("/work?kind=approvals");
  for (const n of [1, 26, 31, 33]) assert.equal(await row(page, n).getByRole("checkbox").count(), 0, `C-${n}`);
  await decide(page, "YES");
  assert.match(await flash(page), /Select at least one/);
  for (const n of [2, 3, 4, 5, 6]) await row(page, n).getByRole("checkbox").check();
  await page.locator("#why").fill("Not sent by Enter");
  await row(page, 2).getByRole("checkbox").press("Enter");

  // C-4 would now be locked, C-5 starts from another mild measure, and a colleague rejects C-6.
  await bolt.flag(idNumber(4), { severity: "CRITICAL" });
  await acme.flag(idNumber(5), { severity: "CRITICAL" });
  await acme.waitForMeasure(idNumber(4), "REDUCE_LIMIT");
  const [, id] = (await row(page, 6).getByRole("checkbox").getAttribute("name")).split(":");
  await acme.call("Approvals/Reject", { id, why: "Wrong customer" }, li);
  await decide(page, "YES");
  assert.match(await flash(page), /approved: 2\..*C-4: Not decided.*C-5: Not decided.*no longer open: 1/);
  for (const n of [2, 3]) await bolt.waitForMeasure(idNumber(n), "REDUCE_LIMIT");
  assert.match(await row(page, 4).innerText(), /→\s*Locked/);

  const severe = new URL(await row(page, 4).locator("th a").getAttribute("href"), site.url).searchParams.get("item");
  const form = { choice: "YES", why: "Checked", [`approval:${severe}`]: "REDUCE_LIMIT:LOCK=1" };
  assert.match(await (await page.request.post("/work/decide", { form, headers: { origin: site.url } })).text(), /Not decided/);

  await row(page, 7).getByRole("checkbox").check();
  await decide(page, "NO");
  assert.match(await flash(page), /rejected: 1/);
  assert.equal(await acme.measure(idNumber(7)), "NONE");
});

test("results are recorded as told together, and a decision applies only to its kind", async (t) => {
  const page = await signIn(t, site, wang, { language: "zh" });
  await page.goto("/work?kind=tell");
  assert.match(await row(page, 2).innerText(), /仅作登记/);
  const key = await page.locator("tbody input").first().getAttribute("name");
  const post = (form) => page.request.post("/work/decide?kind=tell", { form: { why: "Phoned", ...form }, headers: { origin: site.url } });
  assert.match(await (await post({ choice: "YES", [key]: "none" })).text(), /another kind of item/);
  assert.equal((await post(Object.fromEntries(people.map((n) => [`told:${n}`, "none"])))).status(), 400);
  await page.getByLabel("选择本页全部常规事项").check();
  await checkAllWidths(page);
  await decide(page, "TOLD");
  assert.match(await flash(page), /已登记告知 4 项/);
  assert.equal(await rows(page).count(), 0);
});

test("a requester who may neither review nor look up sees what became of each request", async (t) => {
  const page = await signIn(t, site, zhou);
  assert.match(await page.locator("#declined").innerText(), /not approved.*: 2/);
  await follow(page.getByRole("link", { name: /22\s*My waiting requests/ }));
  const listed = await rows(page).allInnerTexts();
  assert.match(listed[1], /Report a loan.*li: “Wrong customer”.*Request rejected/s);
  assert.match(listed[2], /Your request awaits a second person.*6 days left/s);
  assert.match(listed.at(-1), /Request approved/);
  assert.doesNotMatch(listed.join(), /C-\d|Reduced limit|dispute/);
});

test("a second request makes a borrower's first no longer routine, and a batch is not named after one borrower", async (t) => {
  const loans = [8, 9].map((n) => ({ ...overdue, loan: `M-${n}`, borrower: { customer: `C-${n}` } }));
  await request("Loans/ReportLoans", { loans }, li);
  const page = await signIn(t, site, wang);
  assert.equal((await page.goto("/work?kind=approvals")).status(), 200);
  assert.deepEqual(await Promise.all([8, 9, 10].map((n) => row(page, n).getByRole("checkbox").count())), [0, 0, 1]);

  const { id } = (await acme.call("Approvals/ListApprovals")).approvals.at(-1);
  await acme.call("Approvals/Reject", { id, why: "Reported twice" }, wang);
  const requester = await signIn(t, site, li);
  await follow(requester.locator("#declined a"));
  assert.match(await rows(requester).first().innerText(), /^Request #\d+.*Includes: .*C-[89].*Request rejected/s);
});

test("a report that cannot be previewed keeps its rank, but is not decided as routine", async (t) => {
  const page = await signIn(t, site, wang);
  await page.goto("/work?kind=approvals");
  const box = row(page, 10).getByRole("checkbox");
  await box.check();
  // The backend's report outdates the request.
  await acme.call("Loans/ReportLoans", { loans: [{ ...overdue, daysOverdue: 35, loan: "L-10", borrower: { customer: "C-10" } }] });
  await decide(page, "YES");
  assert.match(await flash(page), /C-10: Not decided/);
  assert.equal(await box.count(), 0);
  assert.match((await rows(page).allInnerTexts()).join(), /C-9\b.*C-10\b.*C-11\b/s);
});
