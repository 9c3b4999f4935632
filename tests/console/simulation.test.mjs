// The simulator's report.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

import { LANGUAGES, checkAllWidths, interlock, openPage, temporaryDirectory } from "./harness/index.mjs";

async function openReport(t, args, options) {
  const file = join(temporaryDirectory(), "report.html");
  await interlock(["sim", "run", ...args, "--html", file]);
  const url = pathToFileURL(file).href;
  const page = await openPage(t, { url }, options);
  await page.goto(url);
  return page;
}

const FROZEN = ["frozen-account", "--set", "borrowers.count=1000", "--policy", "scenario", "--policy", "automatic"];
const frozen = (cascade) => cascade.locator("svg").evaluateAll((all) => all.map((it) => it.querySelectorAll(".FREEZE").length));

test("the slider shows a mistake spreading under one policy, and its end", async (t) => {
  const page = await openReport(t, [...FROZEN, "--lang", "en"]);
  const cascade = page.locator(".cascade").first();
  assert.deepEqual(await frozen(cascade), [8, 1]);
  await cascade.getByRole("slider").press("Home");
  assert.deepEqual(await frozen(cascade), [1, 1]);
  assert.match(await cascade.locator("figcaption").innerText(), /flags the borrower/);
  assert.equal(await cascade.locator("g.flagging").count(), 2);
  await cascade.getByRole("slider").press("End");
  assert.deepEqual(await frozen(cascade), [0, 0]);
  assert.deepEqual(await cascade.locator(".graphs p").allInnerTexts(), ["No measure", "No measure"]);
});

test("without scripts, the report shows the peak", async (t) => {
  const page = await openReport(t, [...FROZEN, "--lang", "en"], { javaScriptEnabled: false });
  assert.equal(await page.locator(".cascade").first().locator("g.FREEZE").count(), 9);
  assert.equal(await page.getByRole("slider").count(), 0);
});

for (const language of LANGUAGES) {
  test(`the report is accessible, and a policy's name stays text (${language})`, async (t) => {
    const policy = join(temporaryDirectory(), "<i>mine.toml");
    writeFileSync(policy, await interlock(["policy", "show", "automatic"]));
    const policies = ["--policy", "scenario", "--policy", policy];
    const page = await openReport(t, ["borrowing-everywhere", ...policies, "--reps", "2", "--lang", language]);
    assert.equal(await page.locator("i").count(), 0);
    assert.match(await page.locator("table").first().innerText(), /<i>mine/);
    assert.match(await page.locator("h1").innerText(), { en: /^Simulation/, zh: /^模拟报告/ }[language]);
    await checkAllWidths(page);
  });
}

for (const language of LANGUAGES) {
  test(`the report draws a circle that outlasts its mistake, and the locks by generation (${language})`, async (t) => {
    const page = await openReport(t, ["collective-lock", "--reps", "2", "--lang", language]);
    const panels = page.locator(".circle svg");
    assert.equal(await panels.count(), 3);
    const box = (selector) => panels.nth(1).locator(selector).last().boundingBox();
    const [retracted, lock, arrears] = [await box(".retracted"), await box(".LOCK"), await box(".arrears")];
    assert.ok(arrears.x < retracted.x && lock.x + lock.width > retracted.x + retracted.width);
    assert.equal(await page.locator(".generations rect").count(), 9);
    await checkAllWidths(page);
  });
}
