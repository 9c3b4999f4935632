// Finishing a case: flags, loans and recalls with their previews, disputes between lenders, and telling the borrower.
// Each lender has one reviewer. four-eyes.test.mjs has the same forms with a second person.

import assert from "node:assert/strict";
import { test } from "node:test";

import {
  ONE_REVIEWER,
  checkAllWidths,
  eventually,
  follow,
  idNumber,
  lastRelease,
  search,
  signIn,
  startConsortium,
  subject,
  submitAction,
  unfold,
} from "./harness/index.mjs";

const [acme, bolt] = await startConsortium({
  members: [
    { id: "acme", name: "Acme Credit" },
    { id: "bolt", name: "Bolt Finance" },
  ],
  config: ONE_REVIEWER,
});
const [site, boltSite] = await Promise.all([acme.startConsole(), bolt.startConsole()]);
const [li, zhao] = [await acme.createToken("li"), await bolt.createToken("zhao")];
const clerk = await acme.createToken("chen", ["lookup", "dispute"]);
await acme.call("Customers/AddCustomers", {
  customers: [1, 2, 3, 4].map((n) => ({ reference: `C-${n}`, identifiers: [subject(idNumber(n))] })),
});

const text = (page, selector) => page.locator(selector).innerText();
const open = (page, name) => follow(page.getByRole("link", { name }).first());
const permit = (value) => ({ idType: "ID_TYPE_TRAVEL_PERMIT", value });

/** Reports an overdue loan. */
function report(member, loan, identifiers, more = {}) {
  const asOf = new Date(Date.now() - 2 * 86_400_000).toISOString();
  const state = { asOf, status: "LOAN_STATUS_OVERDUE", daysOverdue: 95, appliedMeasure: "MEASURE_LOCK" };
  return member.call("Loans/ReportLoans", { loans: [{ loan, borrower: { identifiers }, ...state, ...more }] });
}

/** Fills in fields by their names, and returns the text of the preview or the error. */
async function preview(page, fields) {
  for (const [name, value] of Object.entries(fields)) {
    const field = page.locator(`[name=${name}]`);
    await ((await page.locator(`select[name=${name}]`).count()) ? field.selectOption(value) : field.fill(value));
  }
  await follow(page.locator("#show-preview"));
  return text(page, "#preview, #error");
}

async function send(page) {
  await page.locator("#why").fill("Checked the file");
  return follow(page.locator("[name=send]"));
}

test("a fraud flag is raised only as it was previewed", async (t) => {
  const page = await signIn(t, site, li);
  await search(page, "C-1");
  await open(page, "Report a suspicious application");
  const flag = { severity: "LOW", confidence: "101", applied_measure: "LOCK", case_ref: '"><b>A-1', notice_ref: "N-1" };
  assert.match(await preview(page, flag), /Check “Our certainty/);
  assert.match(await preview(page, { confidence: "100" }), /flagged: ID number/);
  await page.locator("[name=severity]").selectOption("CRITICAL");
  assert.equal((await send(page)).status(), 422);
  assert.match(await text(page, "#preview"), /No restriction\s*→\s*Reduced limit/);
  assert.equal(await acme.measure(idNumber(1)), "NONE");
  await checkAllWidths(page);
  await send(page);
  assert.match(await text(page, "#flags"), /"><b>A-1/);
  await bolt.waitForMeasure(idNumber(1), "REDUCE_LIMIT");
});

test("an identity check clears a flag for abnormal activity", async (t) => {
  await acme.flag(idNumber(10), { reason: "ABNORMAL_OPERATION", severity: "CRITICAL" });
  await eventually("a measure applies", async () => (await acme.measure(idNumber(10))) !== "NONE");
  const page = await signIn(t, site, li);
  await search(page, idNumber(10));
  await open(page, "Record an identity check");
  assert.match(await text(page, ".effect"), /→\s*No restriction/);
  await submitAction(page);
  assert.equal(await acme.measure(idNumber(10)), "NONE");
});

test("a loan is reported and repaid on one day, and never moves to another person", async (t) => {
  const page = await signIn(t, site, li);
  await search(page, "C-2");
  await open(page, "Report or correct a loan");
  assert.match(await preview(page, { loan: "L-2", status: "OVERDUE", days_overdue: "95", notice_ref: "N-1" }), /Check “Our own measure/);
  assert.match(await preview(page, { applied_measure: "LOCK" }), /No restriction\s*→\s*Reduced limit.*not reported/s);
  await checkAllWidths(page);
  await send(page);
  await bolt.waitForMeasure(idNumber(2), "REDUCE_LIMIT");
  await open(page, "Update");
  assert.match(await preview(page, { status: "SETTLED" }), /arrears are repaid/);
  await send(page);
  await bolt.waitForMeasure(idNumber(2), "NONE");

  await report(acme, "L-20", [subject(idNumber(20)).identifier], { status: "LOAN_STATUS_CURRENT", daysOverdue: 0 });
  await search(page, "C-1");
  await open(page, "Report or correct a loan");
  for (const loan of ["L-2", "L-20"]) {
    for (const status of ["CURRENT", "REPORTED_IN_ERROR"]) {
      assert.match(await preview(page, { loan, status }), /other identifiers/, `${loan} ${status}`);
    }
  }
});

test("a correction replaces one report, and keeps the loan's documents, amounts and grant date", async (t) => {
  const more = { balance: "900", recordActivity: true, grantedAt: new Date(Date.now() - 200 * 86_400_000).toISOString() };
  await report(acme, "L-11", [subject(idNumber(11)).identifier, permit("H76543211")], more);
  const page = await signIn(t, site, li);
  await search(page, idNumber(11));
  await open(page, /^Correct$/);
  const day = await page.locator("[name=as_of]").inputValue();
  assert.match(await preview(page, { as_of: "2020-01-01" }), /no report for that day/);
  assert.match(await preview(page, { as_of: day, days_overdue: "35", notice_ref: "N-2" }), /is withdrawn/);
  await send(page);
  const [{ history, grantedAt }] = (await acme.call("Loans/GetLoans", { loans: ["L-11"] })).loans;
  assert.deepEqual([history.map((it) => [it.daysOverdue, Number(it.balance)]), Date.parse(grantedAt)], [[[35, 900]], Date.parse(more.grantedAt)]);
  assert.equal((await acme.call("Platform/GetFlags", { caseRef: "L-11", liveOnly: true })).flags.length, 2);
});

test("a batch is recalled, and the flags that it replaced return", async (t) => {
  await acme.flag(idNumber(12), { severity: "HIGH", caseRef: "K-12" });
  for (const n of [12, 13]) await acme.flag(idNumber(n), { severity: "CRITICAL", caseRef: `K-${n}`, ruleVersion: "v9" });
  const page = await signIn(t, site, li);
  await page.goto("/import");
  await open(page, "Recall a batch");
  const batch = { from: "2020-01-01T00:00", rule_version: "v8", cause: "SYSTEM_FAULT", replaced: "RESTORE" };
  assert.match(await preview(page, batch), /None of our flags match/);
  assert.match(await preview(page, { rule_version: "v9", replaced: "LEAVE" }), /→\s*No restriction\s*2 borrowers/);
  assert.match(await preview(page, { replaced: "RESTORE" }), /→\s*No restriction\s*1 borrower.*Flags recalled: 2.*back: 1/s);
  await checkAllWidths(page);
  await send(page);
  assert.match(await text(page, "#flash"), /raised again: 1/);
  assert.equal(await acme.measure(idNumber(13)), "NONE");
  const { flags } = await acme.call("Platform/GetFlags", { caseRef: "K-12", liveOnly: true });
  assert.deepEqual(flags.map((it) => [it.caseRef, it.severity]), [["K-12", "SEVERITY_HIGH"]]);
  assert.match(await acme.cli(["audit"]), /li .*RECALL.*Checked the file/);

  // Restoring later, as after an approval, needs no second recall.
  await acme.flag(idNumber(12), { severity: "CRITICAL", caseRef: "K-12", ruleVersion: "v8" });
  for (const replaced of ["LEAVE", "RESTORE"]) {
    await page.goto("/recall");
    await preview(page, { ...batch, replaced });
    await send(page);
  }
  assert.match(await text(page, "#flash"), /raised again: 1/);
  assert.equal((await acme.cli(["audit"])).match(/RECALL/g).length, 2);
});

test("both lenders find a dispute by its reference, and its answer waits until the borrower is told", async (t) => {
  const identifiers = [subject(idNumber(3)).identifier, permit("H76543213")];
  for (const loan of ["B-1", "B-2"]) await report(bolt, loan, identifiers);
  const [opener, answerer] = [await signIn(t, site, clerk), await signIn(t, boltSite, zhao)];
  await search(opener, "C-3");
  await eventually("both flags arrive", async () => {
    await opener.reload();
    return new Set((await text(opener, "#flags")).match(/Reference \w{8}/g)).size === 2;
  });
  await open(opener, /^Dispute$/);
  const form = await text(opener, "#decision");
  assert.match(form, /service@bolt.example.*several such flags.*neither evidence/s);
  const reference = form.match(/Record reference\s+(\w{8})/)[1];
  await search(answerer, reference);
  const loan = (await text(answerer, "#readings a:has-text('case')")).match(/B-\d/)[0];
  await submitAction(opener, "REPAID");
  assert.ok((await unfold(opener, "#letter-card")).includes(reference));
  await search(opener, reference);
  assert.equal(await text(opener, "#readings a"), "Customer C-3");

  // The answer may start from the flag on either document.
  const { flags } = await bolt.call("Platform/GetFlags", { caseRef: loan });
  await search(answerer, loan);
  const base = answerer.url();
  for (const { statement } of flags) {
    await eventually("the dispute covers the flag", async () => {
      await answerer.goto(`${base}/action/answer?item=${Buffer.from(statement, "base64").toString("hex")}`);
      return (await answerer.locator("#decision").count()) === 1;
    });
    assert.match(await text(answerer, "#decision"), new RegExp(`${loan}.*${reference}.*Acme Credit.*service@acme`, "s"));
  }
  await submitAction(answerer, "REJECTED");
  await eventually("the answer arrives", async () => {
    await opener.goto("/");
    return (await opener.locator("[data-kind=tell] a").count()) === 1;
  });
  await checkAllWidths(opener);
  await follow(opener.locator("tr", { hasText: /Customer C-3.*Dispute closed/s }).locator("th a"));
  assert.ok((await text(opener, "#decision")).includes(reference));
  await submitAction(opener, undefined, "Phoned her");
  await opener.goto("/");
  assert.equal(await opener.locator("[data-kind=tell]").count(), 0);
});

test("a dispute of activity in the feeds shows what it covers without naming lenders, and can be narrowed", { skip: !lastRelease }, async (t) => {
  async function restart(program) {
    await Promise.all([acme, bolt].map((member) => member.stop()));
    await Promise.all([acme, bolt].map((member) => member.start([], program)));
    await Promise.all([acme, bolt].map((member) => member.ready()));
  }

  await restart(lastRelease);
  for (const [member, kind] of [[acme, "APPLIED"], [bolt, "APPLIED"], [bolt, "GRANTED"]]) {
    const activity = { subject: subject(idNumber(4)), kind: `ACTIVITY_KIND_${kind}`, caseRef: `${kind}-4` };
    await member.call("Activities/RecordActivity", { activities: [activity] });
  }
  await restart();
  const page = await signIn(t, site, clerk);
  await search(page, "C-4");
  await open(page, "Dispute applications and loans");
  await eventually("all records arrive", async () => {
    await page.reload();
    return /Applications\s+1 here, 1 at other.*Loans\s+0 here, 1 at other/s.test(await text(page, "#decision"));
  });
  assert.doesNotMatch(await text(page, "#decision"), /Bolt/);
  await open(page, "Dispute only the loans");
  await submitAction(page, "NOT_MINE");
  assert.match(await text(page, "#flash"), /Records disputed: 1/);

  const answerer = await signIn(t, boltSite, zhao);
  const link = answerer.locator("[data-kind=disputes]", { hasText: "GRANTED-4" }).locator("th a");
  await eventually("the dispute arrives", async () => (await answerer.reload()) && (await link.count()) === 1);
  await follow(link);
  await search(page, (await text(answerer, "#decision")).match(/Record reference\s+(\w{8}).*Acme Credit/s)[1]);
  assert.equal(await text(page, "#readings a"), "Customer C-4");
});

test("a distant end date is questioned once", async (t) => {
  const page = await signIn(t, site, li);
  await search(page, idNumber(14));
  await open(page, "Set by hand");
  await page.locator("#until").fill("2099-01-01");
  await submitAction(page, "REVIEW");
  assert.match(await text(page, "#error"), /more than a year away/);
  assert.equal(await acme.measure(idNumber(14)), "NONE");
  await submitAction(page, "REVIEW");
  assert.equal(await acme.measure(idNumber(14)), "REVIEW");
});
