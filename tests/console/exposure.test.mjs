// The loans at risk.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { ONE_REVIEWER, checkAllWidths, follow, idNumber, signIn, startConsortium, startSession, subject } from "./harness/index.mjs";

const [acme, bolt] = await startConsortium({ members: [{ id: "acme", config: ONE_REVIEWER }, { id: "bolt" }] });
const site = await acme.startConsole();
const token = await acme.createToken("li");
await bolt.flag(idNumber(3), { severity: "LOW" });
await bolt.flag(idNumber(1));
await acme.waitForMeasure(idNumber(1), "REVIEW");
const yesterday = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10);

const text = (page) => page.locator("main").innerText();
const logs = async () => [await acme.cli(["audit"]), await acme.cli(["audit", "lookup-log"])];

/** Presses a button, and waits until the work that it starts has ended. */
async function press(page, name) {
  await follow(page.locator("main :is(a, button)", { hasText: name }));
  await page.locator("main:not(:has(progress)) ~ footer").waitFor();
  await page.waitForLoadState();
}

async function show(page) {
  await page.locator("#why").fill("Morning review");
  await press(page, "Show loans at risk");
}

async function download(page) {
  const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Download" }).click()]);
  assert.match(file.suggestedFilename(), /^loans-at-risk-[\d-]+\.csv$/);
  return readFileSync(await file.path(), "utf8");
}

test("one uploaded list is enough to find, open and download the loans at risk", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  await follow(page.locator("#exposure"));
  await show(page);
  assert.match(await text(page), /No running loan has been reported yet/);

  await press(page, "Import a list of loans");
  const list = `loan,id_number,days_overdue,balance,notice_ref\nL-1,${idNumber(1)},0,1200,\nL-2,${idNumber(2)},0,800,\nL-3,${idNumber(1)},5,9000,N-1\nL-4,${idNumber(3)},0,500,\n`;
  await page.locator("input[value=LOANS]").check();
  await page.locator("#file").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(list) });
  await press(page, "Upload");
  await page.locator("#as_of").fill(yesterday);
  await page.locator("#measure").selectOption("FREEZE");
  await press(page, "Show the plan");
  await page.locator("#why").fill("Nightly list");
  await press(page, "Apply");
  await press(page, "Show loans at risk");
  await show(page);
  assert.match(await text(page), /2 of our 4 running loans are at risk, with 1 borrower and a balance of 10,200 out of 11,500, and 1 of/);
  assert.deepEqual(await page.locator(".rows a").allInnerTexts(), ["L-1", "L-3", "L-4"]);
  assert.deepEqual(await page.locator("#loans h2").allInnerTexts(), ["Paying on time here", "Overdue here too", "Mild arrears elsewhere, no measure"]);
  await checkAllWidths(page);

  await press(page, "L-1");
  assert.match(await text(page), /Borrower of loan L-1.*Ask for proof/s);
  assert.equal(await page.locator("#flags").getByRole("rowheader", { name: "L-1", exact: true }).count(), 1);
  await page.goBack();
  const usual = await download(page);
  assert.match(usual, /"L-1","CURRENT","true","0","","1200"/);
  assert.doesNotMatch(usual, /"L-4"/);
  await page.getByLabel("Include mild arrears elsewhere").check();
  assert.match(await download(page), /^"L-4",.*,"true","NONE"\r?$/m);

  const before = await logs();
  assert.match(before[1], /List of loans at risk/);
  await follow(page.locator("button[name=language]"));
  assert.match(await text(page), /4 笔在贷贷款中有 2 笔存在风险/);
  await checkAllWidths(page);
  for (const path of ["/reports", "/reports/exposure", "/"]) await page.goto(path);
  assert.match(await page.locator("#exposure").innerText(), /^2\s+风险贷款\s+统计于/);
  assert.deepEqual(await logs(), before);
});

test("every row of a cut list opens its borrower, and the filters reach the download", async () => {
  const loan = (n) => ({ loan: `M-${n}`, borrower: { identifiers: [subject(idNumber(1)).identifier] }, asOf: `${yesterday}T00:00:00Z`, status: "LOAN_STATUS_CURRENT", balance: `${n + 1}` });
  for (const first of [0, 600]) await acme.call("Loans/ReportLoans", { loans: Array.from({ length: 600 }, (_, n) => loan(first + n)) });
  const send = await startSession(site, token);
  await send("/reports/exposure", { form: { why: "review" } });
  const { body } = await send("/reports/exposure/latest");
  const paths = body.match(/\/borrower\/\w+/g);
  assert.match(body, /first 1,000 of 1,2\d\d loans/);
  assert.equal(new Set(paths).size, 1000);
  for (const path of [paths[0], paths.at(-1)]) assert.equal((await send(path)).status, 200);

  for (const [min_measure, rows] of [["REVIEW", 1200], ["LOCK", 0]]) {
    const file = await send("/reports/exposure/export", { form: { why: "review", format: "json", min_measure } });
    assert.equal(file.body.split('"M-').length - 1, rows);
  }
  assert.equal((await send("/reports/exposure", { form: { why: " " } })).status, 422);
});

test("the list needs the role review", async () => {
  const send = await startSession(site, await acme.createToken("wang", ["audit", "dispute", "flag", "lookup"]));
  for (const path of ["/", "/reports"]) assert.doesNotMatch((await send(path)).body, /reports\/exposure/);
  for (const path of ["", "/latest"]) assert.equal((await send(`/reports/exposure${path}`)).status, 403);
  for (const path of ["", "/export"]) assert.equal((await send(`/reports/exposure${path}`, { form: { why: "review" } })).status, 403);
});
