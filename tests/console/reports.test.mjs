// Reports, exports, the audit log and the look-up log.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { checkAllWidths, idNumber, navigating, signIn, startConsortium, subject } from "./harness/index.mjs";

const [acme] = await startConsortium({ members: [{ id: "acme" }, { id: "bolt" }], config: '[lookups]\nlog = "lookups"' });
const site = await acme.startConsole();
const token = await acme.createToken("li");
await acme.flag(idNumber(1), { caseRef: "L-1" });

const text = (page) => page.locator("main").innerText();
const click = (page, name) => navigating(page, () => page.locator("a, button").getByText(name, { exact: true }).click());

test("the monthly report opens with its style, and is audited", async (t) => {
  const page = await signIn(t, site, token, { language: "zh" });
  await page.goto("/reports");
  await page.locator("#month").selectOption({ index: 0 });
  await page.locator("#month-why").fill("<i>月度检查</i>");
  const [report] = await Promise.all([page.waitForEvent("popup"), page.getByText("打开报告").click()]);
  await report.waitForLoadState();
  assert.match(await text(report), /还款逾期/);
  assert.equal(await report.evaluate("getComputedStyle(document.body).margin"), "0px");

  await click(page, "审计日志");
  assert.match(await page.locator("tbody tr").first().innerText(), /li\s+生成月度报告\s+<i>月度检查<\/i>/);
  await click(page, "校验是否被篡改");
  assert.match(await text(page), /日志完整/);
  await checkAllWidths(page);
});

test("the report on one person opens from the Borrower page", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  await page.goto("/borrower");
  await page.locator("#q").fill(idNumber(1));
  await page.locator("#purpose").selectOption({ index: 1 });
  await navigating(page, () => page.locator("#q").press("Enter"));
  await page.locator("details:has(#report-why) summary").click();
  await page.locator("#report-why").fill("access request");
  const [report] = await Promise.all([page.waitForEvent("popup"), page.keyboard.press("Enter")]);
  assert.match(await text(report), /L-1/);
  assert.ok(!(await report.content()).includes(idNumber(1)));
});

test("exports are offered by role, and need a reason without identifiers", async (t) => {
  const page = await signIn(t, site, await acme.createToken("wang", ["flag"]), { language: "en" });
  await page.goto("/reports");
  assert.equal(await page.locator("[name=what], [name=month], .tabs").count(), 1);
  await page.getByLabel("Reason").fill(`about ${idNumber(1)}`);
  await click(page, "Download");
  assert.match(await text(page), /without ID, phone or card numbers/);
  assert.ok(!(await page.content()).includes(idNumber(1)));
  await checkAllWidths(page);

  await page.getByLabel("Reason").fill("annual audit");
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("Download").click()]);
  assert.match(download.suggestedFilename(), /^flags-[\d-]+\.csv$/);
  assert.match(readFileSync(await download.path(), "utf8"), /"case_ref"[^]*"L-1"/);
  assert.equal((await page.goto("/audit")).status(), 403);
});

test("both logs are paged without gaps", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  const until = new Date(Date.now() + 86_400_000).toISOString();
  const act = (n) => ({ borrower: { identifiers: [{ idType: "ID_TYPE_ID_NUMBER", value: idNumber(n) }] }, measure: "MEASURE_REVIEW", until, why: "test" });
  for (let n = 100; n < 155; n++) await acme.call("Review/Override", act(n));
  await page.goto("/audit");
  const numbers = async () => (await page.locator("tbody summary").allInnerTexts()).map((it) => Number(it.slice(4)));
  await navigating(page, () => page.locator("tbody a").first().click());
  assert.match(await page.locator("#answer").innerText(), /compliance check.*Ask for proof.*Set by hand/s);
  await page.goto("/audit");
  const newest = await numbers();
  await click(page, "Older");
  assert.deepEqual([...newest, ...(await numbers())], Array.from({ length: newest[0] }, (_, n) => newest[0] - n));

  const subjects = Array.from({ length: 105 }, (_, n) => subject(idNumber(n)));
  await acme.call("Platform/Lookup", { subjects, purpose: "annual review" });
  await click(page, "Look-up log");
  assert.equal(await page.locator("tbody tr").count(), 100);
  const first = await page.getByText("annual review").count();
  await click(page, "Later");
  assert.equal(first + (await page.getByText("annual review").count()), 105);
  await checkAllWidths(page);
  await page.locator("#first").fill("2099-01-01");
  await click(page, "Filter");
  assert.match(await text(page), /No look-ups match/);
});

test("both logs are filtered, name customers, and export what matches", async (t) => {
  const zhou = await acme.createToken("zhou");
  const until = new Date(Date.now() + 86_400_000).toISOString();
  for (const n of [500, 501]) {
    const borrower = { customer: `C-${n}` };
    await acme.call("Customers/AddCustomers", { customers: [{ reference: `C-${n}`, identifiers: [subject(idNumber(n))] }] });
    for (const who of [zhou, token]) {
      for (const method of ["Exempt", "Override"]) await acme.call(`Review/${method}`, { borrower, until, why: "=1+1" }, who);
      for (const purpose of ["Customer enquiry", "other"]) await acme.call("Casework/GetCase", { borrower, purpose }, who);
    }
  }
  const page = await signIn(t, site, token, { language: "zh" });
  const rows = page.locator("tbody tr");
  for (const [path, chooseAction, exported] of [
    ["/audit", (field) => field.selectOption("EXEMPTED"), /^"审计序号".*"员工".*\r\n.*"zhou".*"本机构放宽".*"'=1\+1".*"C-500".*$/],
    ["/audit/lookups?page=0", (field) => field.fill("客户咨询"), /^"时间".*\r\n.*"zhou".*"C-500","无限制".*$/],
  ]) {
    await page.goto(path);
    await page.locator("#person").fill("zhou");
    await chooseAction(page.locator("#act"));
    for (const [borrower, count] of [["", 2], ["C-404", 0], [idNumber(500), 1]]) {
      await page.locator("#q").fill(borrower);
      await click(page, "筛选");
      assert.equal(await rows.count(), count, `${path} ${borrower}`);
    }
    assert.match(await rows.innerText(), /客户 C-500/);
    assert.ok(!(page.url() + (await page.content())).includes(idNumber(500)));
    await page.locator("#export summary").click();
    await page.locator("#why").fill("检查");
    const [download] = await Promise.all([page.waitForEvent("download"), page.keyboard.press("Enter")]);
    assert.match(readFileSync(await download.path(), "utf8").trim(), exported);
    await page.locator("#last").fill("2020-01-01");
    await click(page, "筛选");
    assert.equal(await rows.count(), 0);
  }
  assert.match(await acme.cli(["audit"]), /EXPORT.*look-up log/);
});
