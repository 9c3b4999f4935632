#!/usr/bin/env node
// Takes screenshots of a console's pages, and reports overflow, script errors and axe-core's findings.

import { join } from "node:path";
import { parseArgs } from "node:util";

import {
  LANGUAGES,
  WIDTHS,
  accessibilityFindings,
  chooseLanguage,
  follow,
  horizontalOverflow,
  launch,
  navigationPaths,
  newPage,
  search,
} from "./harness/chromium.mjs";
import { Server } from "./harness/process.mjs";

const USAGE = `tests/console/screenshot.mjs --out DIR [OPTION]... [PATH]...
tests/console/screenshot.mjs --readme | --guide

  --out DIR        where the pictures go, as PAGE-LANGUAGE-WIDTH.png
  --link URL       a sign-in link (default: start \`interlock demo --console\` for each language)
  --search TEXT    also show the borrower whom this finds; may be repeated
  --lang en|zh     may be repeated (default: both)
  --width PIXELS   may be repeated (default: ${WIDTHS.join(" and ")})
  --readme         redraw the README's pictures of the console
  --guide          redraw the guides' pictures

Without PATH or --search, it shows every page in the navigation.`;

const { values: options, positionals: paths } = parseArgs({
  allowPositionals: true,
  options: {
    out: { type: "string" },
    link: { type: "string" },
    search: { type: "string", multiple: true, default: [] },
    lang: { type: "string", multiple: true, default: LANGUAGES },
    width: { type: "string", multiple: true, default: WIDTHS.map(String) },
    readme: { type: "boolean" },
    guide: { type: "boolean" },
    help: { type: "boolean", short: "h" },
  },
});
if (options.help || !(options.out || options.readme || options.guide)) {
  console.error(USAGE);
  process.exit(options.help ? 0 : 2);
}

async function capture(page, name, language) {
  for (const width of options.width.map(Number)) {
    await page.setViewportSize({ ...page.viewportSize(), width });
    const path = join(options.out, `${name}-${language}-${width}.png`);
    await page.screenshot({ path, fullPage: true, caret: "initial" });
    const overflow = await horizontalOverflow(page);
    const findings = (await accessibilityFindings(page)).map(({ text }) => text);
    if (overflow > 0) findings.push(`${overflow} px wider than the window`);
    console.log([path, ...findings, ...page.problems.splice(0)].join("\n  "));
  }
}

async function captureAll(page, language) {
  for (const path of paths.length + options.search.length > 0 ? paths : await navigationPaths(page)) {
    await page.goto(path);
    await capture(page, path.match(/\w+/g)?.join("-") ?? "today", language);
  }
  for (const [index, text] of options.search.entries()) {
    await search(page, text);
    await capture(page, `search${index + 1}`, language);
  }
}

async function drawReadme(page, language, report) {
  await search(page, report.examples[0].search);
  await page.setViewportSize({ width: WIDTHS[0], height: 1000 });
  const draw = async (name, target) => {
    const file = language === "en" ? `${name}.png` : `${name}.${language}.png`;
    const path = join(import.meta.dirname, `../../docs/images/${file}`);
    await target.screenshot({ path, caret: "initial" });
    console.log(path);
  };
  await draw("console", page);
  await page.setViewportSize({ width: 1000, height: 1000 });
  await page.goto("/reports/exposure");
  await page.locator("#why").fill("Morning review");
  await follow(page.locator("main button.primary"));
  await draw("exposure", page.locator("#at-risk"));
}

async function drawGuide(page, language, report) {
  const draw = async (name, selector) => {
    const file = `${name}.${language}.png`;
    const path = join(import.meta.dirname, `../../docs/images/${file}`);
    await page.locator(selector).screenshot({ path, caret: "initial" });
    console.log(path);
  };
  await page.setViewportSize({ width: WIDTHS[0], height: 1000 });
  await page.goto("/");
  await draw("staff-work", "#work");
  if (language === "en") {
    await page.goto("/reports/results");
    await page.locator("#why").fill("Annual review");
    await follow(page.locator("main button.primary"));
    await draw("results", ".findings");
  }
  await page.setViewportSize({ width: 720, height: 1000 });
  await search(page, report.examples[0].search);
  await draw("staff-answer", "#answer");
  await draw("staff-timeline", "#timeline");
  await follow(page.locator('a[href$="/fraud"]'));
  await page.locator("[name=severity]").selectOption("HIGH");
  await page.locator("[name=confidence]").fill("90");
  await page.locator("[name=applied_measure]").selectOption("FREEZE");
  await page.locator("[name=case_ref]").fill("A-2041");
  await follow(page.locator("#show-preview"));
  await draw("staff-preview", "#entry");
  await page.goto("/work?kind=disputes");
  await follow(page.locator("table.queue tbody a").first());
  await draw("staff-dispute", "#decision .facts");
  await search(page, report.examples.at(-1).search);
  await draw("staff-check", "#check");
}

const browser = await launch();
for (const language of options.lang) {
  const demo = options.link ? undefined : new Server(["demo", "--console", "--lang", language, "-o", "json"]);
  const report = await demo?.report();
  const link = options.link ?? report.sign_in[0].link;
  const page = await newPage(browser, link, { language });
  await page.goto(link);
  await chooseLanguage(page, language);
  if (options.readme) await drawReadme(page, language, report);
  else if (options.guide) await drawGuide(page, language, report);
  else await captureAll(page, language);
  await page.context().close();
  await demo?.stop();
}
await browser.close();
