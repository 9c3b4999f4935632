// Browser pages for tests.

import assert from "node:assert/strict";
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
