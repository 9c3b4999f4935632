// Forms keep what was typed, and pages claim nothing that did not happen.

import assert from "node:assert/strict";
import { test } from "node:test";

import {
  ALL_ROLES,
  checkAllWidths,
  download,
  fill,
  follow,
  idNumber,
  planLoans,
  press,
  search,
  signIn,
  startConsortium,
  submitAction,
} from "./harness/index.mjs";

const [acme, bolt] = await startConsortium({ members: [{ id: "acme" }, { id: "bolt" }] });
const site = await acme.startConsole();
const li = await acme.createToken("li", ALL_ROLES, ["--person", "li.na"]);
const wang = await acme.createToken("wang", ALL_ROLES, ["--person", "wang.fang"]);

const text = (page, selector = "main") => page.locator(selector).innerText();
const value = (page, name) => page.locator(`main [name=${name}]`).first().inputValue();
const switchLanguage = (page) => follow(page.locator("#language button"));
const yesterday = new Date(Date.now() - 86_400_000).toISOString();
/** A reason is refused if it has an identity number. */
const BAD_REASON = `Checked ${idNumber(999)}`;
const FRAUD = { severity: "HIGH", confidence: "90", applied_measure: "FREEZE", case_ref: "F-1", notice_ref: "N-1" };

async function preview(page, fields) {
  await fill(page, fields);
  await follow(page.locator("#show-preview"));
  return text(page, "#preview, #error");
}

async function send(page, why = "Checked the file") {
  await fill(page, { why });
  await follow(page.locator("[name=send]"));
}

async function openRequest(page, name) {
  await page.goto("/work/approvals");
  await follow(page.locator("table.work tr", { hasText: name }).locator("th a").first());
}

test("a complaint keeps its ticks, answer and reason, and its answers are one row for their author", async (t) => {
  for (const reason of ["OVERDUE", "FRAUD_SUSPECTED"]) {
    await acme.call("Platform/OpenDispute", { flag: await acme.flag(idNumber(1), { reason, caseRef: `K-${reason}` }) });
  }
  const page = await signIn(t, site, li);
  await page.goto("/work/disputes");
  await follow(page.locator("table.work th a"));
  assert.match(await text(page, "#answers fieldset"), /flagged only if somebody reinstates the loan/);
  await page.locator("#answers .select input").first().check();
  await page.locator("input[value=UPHELD]").check();
  await fill(page, { why: BAD_REASON });

  const entered = async () => [await page.locator("#answers :checked").count(), await value(page, "why")];
  await press(page, "Answer the selected disputes");
  assert.equal(await page.locator("#flash[data-refused]").count(), 1);
  assert.deepEqual(await entered(), [2, BAD_REASON]);
  await switchLanguage(page);
  assert.deepEqual(await entered(), [2, BAD_REASON]);
  await switchLanguage(page);
  assert.equal(await page.evaluate(() => globalThis.sessionStorage.length), 0);

  await page.getByLabel("Select all").check();
  await fill(page, { why: "Forged signature" });
  await press(page, "Answer the selected disputes");
  const approver = await signIn(t, site, wang);
  assert.equal(await text(approver, "header .who"), "wang.fang");
  await openRequest(approver, "Answers to 2 disputes");
  await approver.getByLabel("Select all").check();
  await approver.locator("#decision-why").fill("Agreed");
  await follow(approver.locator("#requests button[value=YES]"));
  await page.goto("/work?kind=approvals&whose=mine");
  assert.deepEqual(await page.locator("tbody td.text").evaluateAll((cells) => cells.map((it) => it.firstChild.data)), ["Answers to 2 disputes from one complaint"]);
});

test("a previewed form survives a change of language and Back, and is not requested twice", async (t) => {
  const page = await signIn(t, site, li);
  await search(page, idNumber(2));
  await follow(page.locator('a[href$="/fraud"]'));
  await preview(page, FRAUD);
  await fill(page, { why: "Forged payslip" });
  await switchLanguage(page);
  assert.match(await text(page, "#preview"), /本机构/);
  assert.deepEqual([await value(page, "case_ref"), await value(page, "why")], ["F-1", "Forged payslip"]);
  await switchLanguage(page);

  await follow(page.locator("[name=send]"));
  assert.match(await text(page, "#flash"), /A second person must approve it/);
  assert.equal((await page.goBack()).status(), 200);
  assert.match(await preview(page, FRAUD), /already awaits a second person/);

  await openRequest(page, "Raise a flag");
  await submitAction(page, "NO", "It was the wrong person");
  await page.goto("/work?kind=approvals&whose=mine");
  assert.match(await page.locator("tr", { hasText: "Raise a flag" }).innerText(), /Request withdrawn/);
  await page.goto("/");
  assert.equal(await page.locator("#declined").count(), 0);
});

test("a policy preview survives a change of language, and says that no customers are registered", async (t) => {
  const page = await signIn(t, site, li);
  await page.goto("/policy/preview");
  await fill(page, { text: `# An edit\n${await value(page, "text")}` });
  await follow(page.locator("form.card button"));
  assert.match(await text(page, "#effect"), /No customers are registered/);
  assert.equal(await page.locator(".policy-groups h3").count(), 1);
  await switchLanguage(page);
  assert.match(await text(page, "#effect"), /尚未登记客户/);
  assert.match(await value(page, "text"), /^# An edit/);
});

test("a correction needs only what has changed, and a long loan number is shown whole", async (t) => {
  const number = "20261228101500000001";
  await acme.report(number, idNumber(3), { asOf: yesterday, overdueAmount: "300", balance: "900" });
  const page = await signIn(t, site, li);
  await search(page, idNumber(3));
  assert.match(await text(page), new RegExp(number));
  await follow(page.getByRole("link", { name: "Correct", exact: true }));
  assert.equal(await value(page, "notice_ref"), "N-1");
  assert.match(await preview(page, { balance: "1.200,50" }), /as a number such as 1200\.50/);
  assert.match(await preview(page, { balance: "1,200.50", status: "CURRENT" }), /is withdrawn/);

  await acme.report("L-4", idNumber(4));
  await search(page, idNumber(4));
  await follow(page.getByRole("link", { name: "Update", exact: true }));
  const earlier = { as_of: "2020-01-01", status: "CURRENT" };
  assert.match(await preview(page, earlier), /A later report is stored, as of \d{4}-\d\d-\d\d \d\d:\d\d\b/);
});

test("routine requests keep their ticks after an error, and are not cut off", async (t) => {
  const clerk = await signIn(t, site, li);
  await search(clerk, idNumber(5));
  await follow(clerk.locator('a[href$="/loan"]'));
  await preview(clerk, { loan: "L-5", status: "OVERDUE", days_overdue: "95", applied_measure: "LOCK", notice_ref: "N-1" });
  await send(clerk, "The instalment of last week has not arrived, and the borrower does not answer");

  const page = await signIn(t, site, wang, { width: 1280 });
  await page.goto("/work/approvals");
  assert.ok(await page.locator("tr:has(.select) .abridged").evaluate((it) => it.scrollWidth <= it.clientWidth));
  await page.locator(".select input").check();
  await fill(page, { why: BAD_REASON });
  await follow(page.locator("#together button[value=YES]"));
  assert.deepEqual([await page.locator(".select :checked").count(), await value(page, "why")], [1, BAD_REASON]);
});

test("an identity check is offered only where it helps, and ending a protection needs a second person", async (t) => {
  await bolt.flag(idNumber(6));
  await acme.waitForMeasure(idNumber(6), "REVIEW");
  const page = await signIn(t, site, li);
  await search(page, idNumber(6));
  assert.equal(await page.locator('a[href*="/action/verify-identity?"]').count(), 0);

  await follow(page.locator('a[href*="/action/protect?"]'));
  await submitAction(page);
  await follow(page.locator('a[href*="/action/end-protection?"]'));
  await submitAction(page);
  assert.match(await text(page, "#flash"), /A second person must approve it/);
  assert.match(await text(page, "#answer"), /identity/);
});

test("an upload says that all of its rows are refused, or that it was not approved", async (t) => {
  const page = await signIn(t, site, li);
  const list = (row) => `loan,id_number,days_overdue,notice_ref\n${row}\n`;
  await planLoans(page, list(`L-7,${idNumber(7)},95,`), yesterday.slice(0, 10));
  assert.equal(await text(page, ".import-outcome.error"), "No row of this file can be imported");

  await planLoans(page, list(`L-7,${idNumber(7)},95,N-1`), yesterday.slice(0, 10));
  await fill(page, { why: "Nightly list" });
  await press(page, "Apply");
  const approver = await signIn(t, site, wang);
  await openRequest(approver, "Import a file");
  await fill(approver, { why: "It is last month's" });
  await follow(approver.locator("button[value=NO]"));
  await page.reload();
  assert.match(await text(page, "#decision"), /was not approved.*wang\.fang.*last month's/s);
  assert.equal(await page.getByRole("button", { name: "Apply" }).count(), 0);
  await checkAllWidths(page);
});

test("a recall is audited with its rule version and its count, under no borrower", async (t) => {
  for (const n of [8, 9]) await acme.flag(idNumber(n), { ruleVersion: "v7" });
  const page = await signIn(t, site, li);
  await page.goto("/recall");
  await preview(page, { from: "2020-01-01T00:00", rule_version: "v7", cause: "ERROR", replaced: "RESTORE" });
  await send(page);
  const approver = await signIn(t, site, wang);
  await openRequest(approver, "Recall flags");
  await fill(approver, { why: "Agreed" });
  await follow(approver.locator("button[value=YES]"));

  const { entries } = await acme.call("Review/ListAudit", { limit: 1000 });
  const recalls = entries.filter((it) => [it.act, it.requested].includes("RECALL"));
  assert.equal(recalls.length, 3);
  for (const entry of recalls) {
    assert.match(entry.detail, /rule version v7, cause ERROR, live flags 2\b/);
    assert.equal(entry.subject, "");
  }
});

test("an auditor's links all open, verifying keeps the filter, and both exports have the same columns", async (t) => {
  const page = await signIn(t, site, await acme.createToken("zhao", ["audit"]));
  for (const path of ["/", "/policy", "/reports", "/audit", "/audit/lookups"]) {
    await page.goto(path);
    const links = await page.locator("main a").evaluateAll((all) => all.map((it) => it.href));
    for (const link of new Set(links)) assert.equal((await page.request.get(link)).status(), 200, `${link} on ${path}`);
  }

  await page.goto("/audit");
  await fill(page, { person: "wang" });
  await follow(page.locator("#filter button"));
  await follow(page.locator("[name=verify]"));
  assert.equal(await value(page, "person"), "wang");

  const titles = async (form) => {
    await form.locator("[name=why]").fill("Yearly audit");
    return (await download(page, form.getByRole("button"))).text.split("\n")[0];
  };
  await page.locator("#export summary").click();
  const ofLog = await titles(page.locator("#export form"));
  await page.goto("/reports");
  assert.equal(await titles(page.locator('form[action="/reports/export"]')), ofLog);
});
