// Browser pages for tests.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after } from "node:test";

import { WIDTHS, accessibilityFindings, follow, horizontalOverflow, launch, navigating, newPage } from "./chromium.mjs";

let browser;
after(async () => (await browser)?.close());

/**
 * Opens a page for a console, without signing in. The test `t` fails on a script error, a violation of the Content
 * Security Policy, or a request to another origin. The options are those of `newPage`.
 */
export async function openPage(t, site, options) {
  browser ??= launch();
  const page = await newPage(await browser, site.url, options);
  t.after(async () => {
    await page.context().close();
    assert.deepEqual(page.problems, []);
  });
  return page;
}

/** Like `openPage`, and signs in with the token. */
export async function signIn(t, site, token, options) {
  const page = await openPage(t, site, options);
  await page.goto("/");
  await page.locator("input[name=token]").fill(token);
  await navigating(page, () => page.keyboard.press("Enter"));
  assert.equal(await page.locator("input[name=token]").count(), 0, "the token was refused");
  return page;
}

/** Fills in an action's form and submits it with its first button. Returns the response. */
export async function submitAction(page, choice, why = "Checked the documents") {
  if (choice) await page.locator(`#decision input[value=${choice}]`).check();
  await page.locator("#why").fill(why);
  return follow(page.locator("#decision button").first());
}

/** Presses a button, and waits until the work that it starts has ended. */
export async function press(page, name) {
  await follow(page.getByRole("button", { name, exact: true }));
  await page.locator("main:not(:has(progress)) ~ footer").waitFor();
  await page.waitForLoadState();
}

/** Fills in fields by their names. */
export async function fill(page, fields) {
  for (const [name, value] of Object.entries(fields)) {
    const field = page.locator(`main [name=${name}]:not([type=hidden])`);
    await ((await page.locator(`select[name=${name}]`).count()) ? field.selectOption(value) : field.fill(value));
  }
}

/** Presses the page's download button, and returns the file's name and text. */
export async function download(page, button = page.getByRole("button", { name: "Download" })) {
  const [file] = await Promise.all([page.waitForEvent("download"), button.click()]);
  return { name: file.suggestedFilename(), text: readFileSync(await file.path(), "utf8") };
}

/** Uploads a list of loans that has Interlock's own titles, and shows its plan. */
export async function planLoans(page, table, day) {
  await page.goto("/import");
  await page.locator("input[value=LOANS]").check();
  await page.locator("#file").setInputFiles({ name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(table) });
  await press(page, "Upload and check");
  await page.locator("#as_of").fill(day);
  await page.locator("#measure").selectOption("LOCK");
  await press(page, "Show the plan");
}

/** Opens a folded card as a reader would, and returns its text. */
export async function unfold(page, selector) {
  const card = page.locator(selector);
  if ((await card.getAttribute("open")) === null) await card.locator("summary").click();
  return card.innerText();
}

/** Fails on a serious or critical finding of axe-core, or if the page scrolls horizontally. */
export async function checkAccessibility(page) {
  const serious = (await accessibilityFindings(page)).filter(({ impact }) => ["serious", "critical"].includes(impact));
  assert.ok(serious.length === 0, `${where(page)}:\n${serious.map(({ text }) => text).join("\n")}`);
  await checkOverflow(page);
}

/**
 * Checks at every width that the page does not scroll horizontally. The full run also applies axe-core at every width.
 * Otherwise it sees English pages in the wide window, and Chinese ones in the narrow one.
 */
export async function checkAllWidths(page) {
  const before = page.viewportSize();
  const isChinese = (await page.locator("html").getAttribute("lang"))?.startsWith("zh");
  const axeWidths = process.env.INTERLOCK_ALL_WIDTHS ? WIDTHS : [WIDTHS[isChinese ? 1 : 0]];
  for (const width of WIDTHS) {
    await page.setViewportSize({ ...before, width });
    await (axeWidths.includes(width) ? checkAccessibility(page) : checkOverflow(page));
  }
  await page.setViewportSize(before);
}

async function checkOverflow(page) {
  assert.equal(await horizontalOverflow(page), 0, `${where(page)} scrolls horizontally`);
}

const where = (page) => `${page.url()} at ${page.viewportSize().width} px`;
