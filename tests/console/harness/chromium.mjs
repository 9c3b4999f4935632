// The system's Chromium, and the checks that every page must pass.

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

import axe from "axe-core";
import { chromium } from "playwright-core";

/** The widths that pages are designed for, in pixels. */
export const WIDTHS = [1366, 390];
export const LANGUAGES = ["en", "zh"];

const LOCALES = { en: "en-GB", zh: "zh-CN" };
const DISABLED_FEATURES = [
  // The address bar's popups cost a second of CPU time for each window.
  ...["WebUIOmniboxPopup", "WebUIOmniboxAimPopup"],
  // These make every navigation start a new frame or process.
  ...["RenderDocument", "SpareRendererForSitePerProcess", "ProactivelySwapBrowsingInstance"],
  // This list replaces Playwright's own, so it repeats what matters of that.
  ...["AvoidUnnecessaryBeforeUnloadCheckSync", "DestroyProfileOnBrowserClose", "PaintHolding", "HttpsUpgrades"],
  ...["MediaRouter", "NetworkTimeServiceQuerying", "OptimizationHints", "PreconnectToSearch"],
];
const ACTION_LIMIT_MS = 30_000;

/** Starts Chromium: the one that CHROMIUM names, or the one on PATH. */
export function launch() {
  const onPath = process.env.PATH.split(delimiter).map((directory) => join(directory, "chromium"));
  const executablePath = process.env.CHROMIUM ?? onPath.find(existsSync);
  if (!executablePath) throw new Error("chromium is not on PATH: install it, or set CHROMIUM");
  const args = [
    ...["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync", "--no-proxy-server"],
    ...["--disable-background-networking", "--disable-component-update"],
    `--disable-features=${DISABLED_FEATURES}`,
    // Nothing but loopback is reachable.
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*",
  ];
  return chromium.launch({ executablePath, args });
}

/**
 * Opens a page with cookies of its own. Its `problems` collects script errors, violations of the Content Security
 * Policy, and requests to origins other than `providerOrigin`. Further options go to Playwright's `newContext`.
 */
export async function newPage(browser, url, { language = "en", width = WIDTHS[0], providerOrigin, ...options } = {}) {
  const { origin } = new URL(url);
  const viewport = { width, height: 800 };
  const context = await browser.newContext({ baseURL: origin, locale: LOCALES[language], viewport, ...options });
  context.setDefaultTimeout(ACTION_LIMIT_MS);
  const problems = [];
  context.on("weberror", (error) => problems.push(`script error: ${error.error().stack}`));
  context.on("console", (message) => {
    if (/Content.Security.Policy/i.test(message.text())) problems.push(message.text());
  });
  context.on("request", (request) => {
    if ([origin, providerOrigin].includes(new URL(request.url()).origin)) return;
    problems.push(`request to another origin: ${request.url()}`);
  });
  return Object.assign(await context.newPage(), { problems });
}

/** Chooses the language of the pages that follow, as the button in the header does. */
export function chooseLanguage(page, language) {
  const headers = { origin: new URL(page.url()).origin };
  return page.request.post("/language", { form: { language, next: "/" }, headers, maxRedirects: 0 });
}

/** Searches on the Borrower page. */
export async function search(page, text) {
  await page.goto("/borrower");
  await page.locator("#q").fill(text);
  await page.locator("#purpose").selectOption("ENQUIRY");
  await page.locator("#consent").fill("K-1");
  await navigating(page, () => page.locator("#q").press("Enter"));
}

/** Performs an action that loads another page, and returns the response once that has loaded. */
export async function navigating(page, action) {
  const [response] = await Promise.all([page.waitForNavigation(), action()]);
  return response;
}

/** Clicks a link or a button, given as a locator, and returns the response once the next page has loaded. */
export const follow = (target) => navigating(target.page(), () => target.click());

/** The paths of the links in the console's navigation. */
export function navigationPaths(page) {
  return page.locator("header nav a").evaluateAll((links) => links.map((link) => link.pathname));
}

/** What axe-core finds on the page as it is now: a list of `{ impact, text }`. */
export async function accessibilityFindings(page) {
  // Evaluation goes through the debugging protocol, so the Content Security Policy stays in force.
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => globalThis.axe.run({ preload: false, resultTypes: ["violations"] }));
  return violations.map(({ id, impact, help, nodes }) => {
    const examples = nodes.slice(0, 3).map((node) => `\n    ${node.target}: ${node.any[0]?.message ?? node.html}`);
    return { impact, text: `${impact} ${id} (${nodes.length}): ${help}${examples.join("")}` };
  });
}

/** By how many pixels the page is wider than the window. */
export function horizontalOverflow(page) {
  return page.evaluate(() => {
    const { scrollWidth, clientWidth } = globalThis.document.documentElement;
    return scrollWidth - clientWidth;
  });
}
