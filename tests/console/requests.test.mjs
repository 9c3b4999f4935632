// A request that waits for a second person is part of its case, and every dispute can be made from the Borrower page.

import assert from "node:assert/strict";
import { test } from "node:test";

import { ALL_ROLES, checkAllWidths, eventually, follow, idNumber, search, signIn, startConsortium, subject, submitAction, unfold } from "./harness/index.mjs";

const members = [{ id: "acme", config: '[brake]\ncustomers = 1\nwithin = "1h"' }, { id: "bolt" }];
const [acme, bolt] = await startConsortium({ members });
const site = await acme.startConsole();
const person = (name, roles) => acme.createToken(name, roles, ["--person", name]);
const li = await person("li", ["lookup", "dispute"]);
const zhao = await person("zhao", ["lookup", "dispute"]);
const wang = await person("wang", ALL_ROLES);

const text = (page, selector = "main") => page.locator(selector).innerText();
const link = (page, task) => page.locator(`a[href*="/action/${task}?"]`);
const daysAgo = (days) => new Date(Date.now() - days * 86_400_000).toISOString();
const borrower = (n) => ({ identifiers: [subject(idNumber(n)).identifier] });
const getCase = (n, token) => acme.call("Casework/GetCase", { borrower: borrower(n), noticeLanguage: "zh" }, token);
const post = (page, path, form) => page.request.post(path, { form: { why: "Checked", ...form }, headers: { origin: site.url } });
const reject = ({ id }) => acme.call("Approvals/Reject", { id, why: "No police report" }, wang);

test("a clerk sees their dispute wait, also in the letter, and then sees its rejection", async (t) => {
  const flag = () => acme.flag(idNumber(1), { severity: "CRITICAL", caseRef: "L-1" });
  await flag();
  await acme.waitForMeasure(idNumber(1), "REDUCE_LIMIT");
  const page = await signIn(t, site, li);
  await search(page, idNumber(1));
  await follow(link(page, "dispute"));
  await submitAction(page, "NOT_MINE");
  await flag();
  await page.reload();
  assert.match(await text(page, ".notice.waiting"), /Open a dispute\. Requested by li/);
  assert.match(await text(page, "#flags"), /Awaits a second person/);
  assert.match(await unfold(page, "#letter-card"), /we received a dispute of .*L-1.*no effect yet/);
  assert.doesNotMatch(await text(page), /Repaying|How to dispute/);
  assert.equal(await link(page, "dispute").or(link(page, "approval")).count(), 0);
  await checkAllWidths(page);

  const { approvals, notice } = await getCase(1, zhao);
  assert.equal(approvals[0].why, "");
  assert.match(notice.text, /正在复核，尚未生效/);
  assert.deepEqual((await getCase(1, await person("sun", ["lookup"]))).approvals, []);

  await reject(approvals[0]);
  await page.reload();
  assert.match(await text(page), /Your request did not take effect: Open a dispute.*rejected.*wang.*No police report/);
  assert.equal(await link(page, "dispute").count(), 1);
  assert.deepEqual((await getCase(1, zhao)).unapprovedRequests, []);
  const untold = async (token) => (await acme.call("Casework/ListUntold", {}, token)).results;
  assert.deepEqual(await untold(zhao), []);
  await acme.call("Casework/MarkTold", { id: (await untold(li))[0].id, why: "By phone" }, li);
});

test("a pending fraud flag is shown to its requester, but not to a colleague or in the letter", async () => {
  const [requester, before] = [await person("zhou", ["lookup", "flag"]), await getCase(2, li)];
  const draft = { reason: "REASON_FRAUD_SUSPECTED", severity: "SEVERITY_CRITICAL", confidence: 100, appliedMeasure: "MEASURE_LOCK" };
  await assert.rejects(acme.call("Platform/RaiseFlags", { flags: [{ ...draft, subject: subject(idNumber(2)) }] }, requester), /APPROVAL_PENDING/);
  const { approvals, notice } = await getCase(2, requester);
  assert.deepEqual([approvals.length, notice.text], [1, before.notice.text]);
  assert.deepEqual((await getCase(2, li)).approvals, []);
});

test("no second answer is taken while one waits, under any of the loan's documents", async (t) => {
  const both = { identifiers: [...borrower(3).identifiers, { idType: "ID_TYPE_PASSPORT", value: "USA910239248" }] };
  const state = { loan: "L-3", asOf: daysAgo(1), status: "LOAN_STATUS_OVERDUE", daysOverdue: 95, appliedMeasure: "MEASURE_LOCK" };
  await acme.call("Loans/ReportLoans", { loans: [{ ...state, borrower: both }] });
  const read = () => acme.call("Casework/GetCase", { borrower: both });
  const flags = (await read()).disputableFlags;
  await acme.call("Platform/OpenDispute", { flag: flags[0] });

  // Without the role `lookup`, the form has no case to go by.
  const page = await signIn(t, site, await person("wu", ["dispute"]));
  await page.goto("/work/disputes");
  await follow(link(page, "answer").first());
  await assert.rejects(acme.call("Platform/ResolveDispute", { flag: flags[1], outcome: "OUTCOME_UPHELD" }, li), /APPROVAL_PENDING/);
  assert.equal((await submitAction(page, "REJECTED")).status(), 409);
  assert.match(await text(page, "#closed"), /already awaits a second person/);
  const { approvals } = await read();
  assert.deepEqual(approvals.map((it) => it.change.flags.toSorted()), [flags.toSorted()]);

  await reject(approvals[0]);
  await page.goto(page.url());
  assert.equal(await page.locator("#decision").count(), 1);

  const answers = await Promise.all(["UPHELD", "REJECTED"].map((choice) => post(page, page.url(), { choice, key: choice })));
  assert.deepEqual(answers.map((it) => it.status()).toSorted(), [200, 409]);
  assert.equal((await read()).approvals.length, 1);
});

test("a withdrawal that waits cannot be requested again", async (t) => {
  await acme.flag(idNumber(5));
  const page = await signIn(t, site, await person("he", ["lookup", "flag"]));
  await search(page, idNumber(5));
  await follow(link(page, "withdraw"));
  const statement = (await getCase(5)).disputableFlags[0];
  await assert.rejects(acme.call("Platform/Withdraw", { statement, cause: "WITHDRAW_CAUSE_ERROR" }, wang), /APPROVAL_PENDING/);
  assert.equal((await submitAction(page, "REPAID")).status(), 409);
});

test("a measure cannot be confirmed while its refusal waits", async (t) => {
  // The brake lets the first lock through, and holds the second.
  await acme.call("Customers/AddCustomers", { customers: [6, 7].map((n) => ({ reference: `C-${n}`, identifiers: [subject(idNumber(n))] })) });
  const lock = (n) => Promise.all([acme, bolt].map((it) => it.flag(idNumber(n), { severity: "CRITICAL" })));
  await lock(7);
  await acme.waitForMeasure(idNumber(7), "LOCK");
  await lock(6);
  await eventually("the lock is queued", async () => (await getCase(6)).queued.length > 0);
  const page = await signIn(t, site, wang);
  await search(page, idNumber(6));
  await follow(link(page, "review"));
  const form = page.url();
  await submitAction(page, "NO");
  assert.equal(await link(page, "review").count(), 0);
  await page.goto(form);
  assert.match(await text(page, "#closed"), /already awaits a second person/);

  await reject((await getCase(6)).approvals[0]);
  await assert.rejects(acme.call("Review/AnswerBrake", { letThrough: false, why: "A bad batch" }, wang), /APPROVAL_PENDING/);
  await page.reload();
  assert.match(await text(page, "#closed"), /already awaits a second person/);
  assert.deepEqual((await getCase(7)).approvals, []);
  await page.goto("/work/brake");
  assert.match(await text(page, "#flash"), /already awaits a second person/);
  assert.match(await (await post(page, "/work/brake", { choice: "YES", key: "brake", count: 1 })).text(), /already awaits a second person/);
});

test("a flag without points and past arrears can be disputed", async (t) => {
  await acme.flag(idNumber(4), { caseRef: "L-41", severity: "LOW", confidence: 1 });
  for (const cause of ["REPAID", "ERROR"]) {
    const statement = await acme.flag(idNumber(4), { caseRef: cause });
    await acme.call("Platform/Withdraw", { statement, cause: `WITHDRAW_CAUSE_${cause}` });
  }
  const page = await signIn(t, site, li);
  await search(page, idNumber(4));
  assert.equal(await link(page, "dispute").count(), 2);
  await follow(page.locator("#past-arrears a"));
  await submitAction(page, "NOT_MINE");
  assert.match(await unfold(page, "#letter-card"), /dispute of the report by acme on REPAID/);
});

test("a dispute whose opening and answer were approved is one result to tell, which opens the letter", async () => {
  const untold = async () => (await acme.call("Casework/ListUntold", {}, wang)).results;
  const before = (await untold()).length;
  const flag = await acme.flag(idNumber(20), { severity: "CRITICAL", caseRef: "L-20" });
  await acme.waitForMeasure(idNumber(20), "REDUCE_LIMIT");
  for (const [method, request] of [["OpenDispute", { flag }], ["ResolveDispute", { flag, outcome: "OUTCOME_UPHELD" }]]) {
    await assert.rejects(acme.call(`Platform/${method}`, request, li), /APPROVAL_PENDING/);
    await acme.call("Approvals/Approve", { id: (await getCase(20, wang)).approvals[0].id, why: "Checked" }, wang);
  }
  assert.deepEqual((await untold()).slice(before).map((it) => it.dispute?.outcome), ["OUTCOME_UPHELD"]);
  assert.match((await getCase(20, li)).notice.text.split("\n")[0], /L-20.*成立/);
});
