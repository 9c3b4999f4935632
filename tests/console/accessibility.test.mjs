// Every page, filled by `interlock demo --console`, in both languages and at both widths.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";

import {
  LANGUAGES,
  Server,
  checkAllWidths,
  chooseLanguage,
  follow,
  navigationPaths,
  openPage,
  search,
  temporaryDirectory,
} from "./harness/index.mjs";

const temporary = temporaryDirectory();
const demo = new Server(["demo", "--console", "--lang", "en", "-o", "json"], { TMPDIR: temporary });
const { sign_in: accounts, examples } = await demo.report();

async function enter(t, { link }) {
  const page = await openPage(t, { url: link });
  await page.goto(link);
  return page;
}

test("the demo has work in every list, and its links sign in", async (t) => {
  for (const account of accounts) {
    assert.equal(await (await enter(t, account)).locator("header .who").innerText(), account.name);
  }
  const page = await enter(t, accounts[0]);
  for (const list of ["#reviews tbody tr", "#disputes tbody tr", "#approvals tbody tr", "#wrongful li"]) {
    assert.ok((await page.locator(list).count()) > 0, list);
  }
  for (const example of examples) {
    await search(page, example.search);
    assert.notEqual(await page.locator("#measure").innerText(), "No restriction", example.about);
  }
});

for (const language of LANGUAGES) {
  test(`every page is accessible and fits the window (${language})`, async (t) => {
    const page = await enter(t, accounts[0]);
    await chooseLanguage(page, language);
    const paths = new Set(await navigationPaths(page));
    // Tabs are added as they are found.
    for (const path of paths) {
      assert.equal((await page.goto(path)).status(), 200, path);
      const tabs = await page.locator("main nav.tabs a").evaluateAll((links) => links.map((link) => link.pathname));
      for (const tab of tabs) paths.add(tab);
      await checkAllWidths(page);
    }
    for (const path of ["/queues", "/queues/disputes", "/queues/approvals"]) {
      await page.goto(path);
      await follow(page.locator("table.queue tbody a").first());
      await checkAllWidths(page);
    }
    await search(page, examples[0].search);
    await page.locator("details").evaluateAll((all) => all.forEach((details) => (details.open = true)));
    await checkAllWidths(page);
    await follow(page.locator('a[href*="/action/override"]'));
    await checkAllWidths(page);
    await follow(page.locator('form[action="/sign-out"] button'));
    assert.match(await page.locator("html").getAttribute("lang"), new RegExp(`^${language}`));
    await checkAllWidths(page);
  });
}

test("the demo stops cleanly, and leaves no files", async () => {
  assert.equal(await demo.stop("SIGINT"), 0);
  assert.deepEqual([demo.log, readdirSync(temporary)], ["", []]);
});
