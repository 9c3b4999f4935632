// Every page, letter and file gives one measure for a borrower whom our own loan system restricts more than the node does.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import {
  checkAllWidths,
  chooseLanguage,
  download,
  fill,
  follow,
  idNumber,
  press,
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
});
const site = await acme.startConsole();
const [li, wang] = [await acme.createToken("li"), await acme.createToken("wang")];

// Each customer is 92 days overdue here, where our loan system locks them, and has defaulted at the other lender.
const people = [1, 2];
await acme.call("Customers/AddCustomers", { customers: people.map((n) => ({ reference: `C-${n}`, identifiers: [subject(idNumber(n))] })) });
const flags = {};
for (const n of people) {
  flags[n] = (await acme.report(`L-${n}`, idNumber(n), { daysOverdue: 92, balance: "1200.40" })).statements[0].statement;
  await bolt.flag(idNumber(n), { severity: "CRITICAL" });
  await acme.waitForMeasure(idNumber(n), "LOCK");
}

const text = (page, selector = "main") => page.locator(selector).innerText();
const choice = (page, value) => page.locator("label.choice", { has: page.locator(`[value=${value}]`) }).innerText();
const OWN_LOCK = /Our loan system applies “Locked” itself/;

test("an easing is previewed, approved and confirmed as leaving our own lock", async (t) => {
  const clerk = await signIn(t, site, li);
  await search(clerk, "C-1");
  await follow(clerk.locator('a[href*="/action/exempt?"]'));
  assert.match(await choice(clerk, "NONE"), /Here, unchanged:\s*Locked.*Without that, “No restriction” would apply/s);
  await checkAllWidths(clerk);
  await submitAction(clerk, "REVIEW");

  const approver = await signIn(t, site, wang);
  await approver.goto("/work/approvals");
  assert.match(await text(approver, "td.forecast"), OWN_LOCK);
  await follow(approver.locator("table.work th a"));
  assert.match(await text(approver, "#effect"), OWN_LOCK);
  assert.doesNotMatch(await text(approver, "#decision"), /→/);
  await submitAction(approver, "YES");
  assert.match(await text(approver, "#flash"), /The measure here is “Locked”/);
  assert.doesNotMatch(await text(approver, "#flash"), /→/);
  assert.equal(await acme.measure(idNumber(1)), "REVIEW", "the API's `apply` is the node's own");

  await clerk.goto("/work?kind=tell");
  await follow(clerk.locator("table.work th a"));
  assert.equal(await text(clerk, "#measure"), "Locked");
});

test("the page, the letter, the lists, the files and the log then agree", async (t) => {
  const page = await signIn(t, site, li);
  await search(page, "C-1");
  assert.equal(await text(page, "#measure"), "Locked");
  assert.match(await text(page, "#answer .key-facts"), /Why\s+Our loan system’s own decision/i);
  assert.doesNotMatch(await text(page, "#answer"), /Bolt Finance/);
  const letter = await unfold(page, "#letter-card");
  assert.match(letter, /What applies to you at Acme Credit: we cannot offer you credit/);
  assert.doesNotMatch(letter, /changes/);

  await page.goto("/work/restricted?only=LOCK");
  assert.match(await text(page, "tbody"), /C-1\s+Locked\s+Our loan system’s own decision/);
  await page.goto("/work/restricted?only=REVIEW");
  assert.doesNotMatch(await text(page), /C-1/);

  await page.goto("/reports/exposure");
  await fill(page, { min_measure: "LOCK", why: "Morning review" });
  await press(page, "Show loans at risk");
  assert.match(await page.locator("#loans tr", { hasText: "L-1" }).innerText(), /1,200\.40.*Locked.*Without it: Ask for proof/s);
  assert.match(await text(page), /a balance of 2,400\.80/);
  await page.locator("#format").selectOption("json");
  const rows = (file) => file.text.trim().split("\n").map((line) => JSON.parse(line));
  const loan = rows(await download(page)).find((it) => it.loan === "L-1");
  assert.deepEqual([loan.apply, loan.result, loan.worst_measure], ["REVIEW", "LOCK", "LOCK"]);

  const customers = rows({ text: await acme.cli(["export", "decisions", "--customers", "--by", "li", "--why", "test", "--format", "jsonl"]) });
  assert.deepEqual(customers.map((it) => [it.apply, it.result]), [["REVIEW", "LOCK"], ["LOCK", "LOCK"]]);

  const who = ["--customer", "C-1"];
  const explain = ["explain", ...who, "--purpose", "access", "--consent", "R-1"];
  assert.match(await acme.cli(explain), /^result +LOCK/m);
  assert.match(await acme.cli([...explain, "--lang", "en"]), /^LOCK here.*without it: REVIEW/);
  const exempt = ["review", "exempt", ...who, "--greatest", "REVIEW", "--until", "9d", "--by", "li", "--why", "test"];
  assert.match(await acme.cli(exempt), /REVIEW applies.*the borrower meets LOCK/s);

  const file = join(acme.directory, "person.html");
  await acme.cli(["report", "person", "--customer", "C-1", "--purpose", "access", "--consent", "R-1", "--out", file]);
  const printed = readFileSync(file, "utf8");
  assert.match(printed, /Enforced here.{0,200}Locked.{0,200}Without it: Ask for proof/s);

  await page.goto("/audit/lookups");
  await page.getByLabel("Account").fill("li");
  await press(page, "Filter");
  const answers = await page.locator("tbody .pill").allInnerTexts();
  assert.deepEqual([...new Set(answers)], ["Locked"]);

  await chooseLanguage(page, "zh");
  for (const path of ["/work/restricted", "/reports/exposure/latest"]) {
    await page.goto(path);
    assert.match(await text(page), /锁定.*本机构信贷系统自行作出的决定/s, path);
    await checkAllWidths(page);
  }
});

test("a fraud report and a correction are previewed with the measure that the borrower will meet", async (t) => {
  const page = await signIn(t, site, li);
  await search(page, idNumber(3));
  await follow(page.locator('a[href$="/fraud"]'));
  await fill(page, { severity: "HIGH", confidence: "100", applied_measure: "LOCK", case_ref: "F-1", notice_ref: "N-1" });
  await follow(page.locator("#show-preview"));
  assert.match(await text(page, "#preview"), /Here:\s*No restriction\s*→\s*Locked/);

  await search(page, "C-2");
  await follow(page.getByRole("link", { name: "Correct", exact: true }));
  await fill(page, { days_overdue: "5" });
  await follow(page.locator("#show-preview"));
  assert.match(await text(page, "#preview"), OWN_LOCK);
});

test("our own lock stays when we uphold the dispute of its loan, which is listed at once", async (t) => {
  await acme.call("Platform/OpenDispute", { flag: flags[2], ground: "DISPUTE_GROUND_REPAID" });
  await acme.call("Platform/ResolveDispute", { flag: flags[2], outcome: "OUTCOME_UPHELD" });
  assert.notEqual(await acme.measure(idNumber(2)), "LOCK");

  const page = await signIn(t, site, li);
  await search(page, "C-2");
  assert.equal(await text(page, "#measure"), "Locked");
  assert.match(await unfold(page, "#letter-card"), /we cannot offer you credit at present. This is our own decision/);
  await page.goto("/work?kind=loans");
  assert.match(await text(page, "tbody"), /Loan L-2: Blocked/);
});
