// With strict four eyes: a dispute and an import that need a second person, and an undo by a colleague.

import assert from "node:assert/strict";
import { test } from "node:test";

import { ALL_ROLES, checkAllWidths, follow, idNumber, navigating, openPage, search, signIn, startConsortium, submitAction } from "./harness/index.mjs";

const [acme, bolt] = await startConsortium({
  members: [{ id: "acme", config: "[local]\nstrict_four_eyes = true" }, { id: "bolt", name: "Bolt Finance" }],
});
const site = await acme.startConsole();
const li = await acme.createToken("li", ALL_ROLES, ["--person", "李娜"]);
const wang = await acme.createToken("wang", ALL_ROLES, ["--person", "王磊"]);

const text = (page) => page.locator("main").innerText();

async function press(page, name, why) {
  if (why) await page.locator("#why").fill(why);
  await follow(page.getByRole("button", { name, exact: true }));
  await page.locator("main:not(:has(progress)) ~ footer").waitFor();
}

async function openRequest(page) {
  await page.goto("/queues/approvals");
  await follow(page.locator("table.queue tbody a").first());
  await checkAllWidths(page);
}

test("a dispute lifts a lock only once a second person approves it", async (t) => {
  await acme.flag(idNumber(1), { severity: "CRITICAL" });
  await bolt.flag(idNumber(1), { severity: "CRITICAL" });
  await Promise.all([acme, bolt].map((it) => it.waitForMeasure(idNumber(1), "LOCK")));
  const [clerk, checker] = [await signIn(t, site, li), await signIn(t, site, wang, { language: "zh" })];
  await search(clerk, idNumber(1));
  await follow(clerk.locator('a[href*="/action/dispute?"]').first());
  assert.match(await text(clerk), /Needs a second person/);
  await submitAction(clerk, "REPAID", "Shows a receipt");
  assert.match(await text(clerk), /Not in effect yet[^]*Open a dispute/);
  assert.equal(await acme.measure(idNumber(1)), "LOCK");

  await openRequest(checker);
  assert.match(await checker.locator("#decision").innerText(), /提出异议[^]*李娜[^]*自动生效[^]*已还清[^]*锁定\s*→\s*降额/);
  await submitAction(checker, "YES");
  await bolt.waitForMeasure(idNumber(1), "REDUCE_LIMIT");
});

test("an import is approved before any row is sent, and a colleague undoes it", async (t) => {
  const [clerk, colleague] = [await signIn(t, site, li), await signIn(t, site, wang, { language: "zh" })];
  await clerk.goto("/import");
  await clerk.locator("input[value=LOANS]").check();
  const buffer = Buffer.from(`loan,id_number,days_overdue\nL-2,${idNumber(2)},95\n`);
  await clerk.locator("#file").setInputFiles({ name: "<b>list.csv", mimeType: "text/csv", buffer });
  await press(clerk, "Upload and check");
  await clerk.locator("#as_of").fill(new Date(Date.now() - 86_400_000).toISOString().slice(0, 10));
  await clerk.locator("#measure").selectOption("LOCK");
  await press(clerk, "Show the plan");
  await press(clerk, "Apply", "Monthly list");
  assert.match(await clerk.locator("#pending").innerText(), /needs a second person/);

  await openRequest(colleague);
  assert.match(await text(colleague), /Monthly list[^]*<b>list\.csv[^]*无限制\s*→\s*降额/);
  await press(colleague, "批准", "已核对");
  assert.equal(await acme.measure(idNumber(2)), "NONE");
  await press(clerk, "Apply");
  await bolt.waitForMeasure(idNumber(2), "REDUCE_LIMIT");

  await colleague.goto("/imports");
  await checkAllWidths(colleague);
  await follow(colleague.getByRole("link", { name: "list.csv" }));
  assert.match(await colleague.locator("#undo").innerText(), /删除 1 条[^]*降额\s*→\s*无限制/);
  await checkAllWidths(colleague);
  await press(colleague, "撤销此次导入", "名单有误");
  assert.equal(await colleague.locator("#state").innerText(), "已完成");
  await openRequest(clerk);
  await press(clerk, "Approve", "It was the wrong list");
  await bolt.waitForMeasure(idNumber(2), "NONE");
  await colleague.reload();
  assert.match(await text(colleague), /已撤销[^]*撤销人\s*王磊/);
});

test("a backend's token does not sign in", async (t) => {
  const page = await openPage(t, site);
  await page.goto("/");
  await page.locator("input[name=token]").fill(await acme.createToken("loans", ALL_ROLES, ["--backend"]));
  await navigating(page, () => page.keyboard.press("Enter"));
  assert.match(await text(page), /belongs to a backend/);
});
