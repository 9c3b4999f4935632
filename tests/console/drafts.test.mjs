// A vote on a charter draft, as one member's staff see it. The tests follow the vote, so their order matters.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { LANGUAGES, checkAllWidths, eventually, follow, idNumber, interlock, signIn, startConsortium } from "./harness/index.mjs";
import { startProxy } from "./harness/proxy.mjs";

const HOSTILE = "<img src=x onerror=alert(1)>";
const [acme, bolt, cedar] = await startConsortium({ governed: true, config: '[brake]\ncustomers = 1\nwithin = "1h"' });
const site = await acme.startConsole();
const token = await acme.createToken("li", ["review"]);

// The customers have 130, 80, 80 and 50 points.
const rows = [1, 2, 3, 4].map((n) => `C-${n},${idNumber(n)}\n`);
await acme.cli(["customers", "import", "-"], { input: `reference,id_number\n${rows.join("")}` });
for (const n of [1, 2, 3]) await bolt.flag(idNumber(n), { severity: "CRITICAL" });
for (const n of [1, 4]) await cedar.flag(idNumber(n));
await acme.waitForMeasure(idNumber(4), "REVIEW");

const higherLock = (await interlock(["policy", "show", "automatic", "--flags-only"])).replace("points = 120", "points = 150");
const policy = higherLock.replace("points = 40", "points = 65").replace("issuers = 2", "issuers = 1");
const file = join(bolt.directory, "proposed.toml");
writeFileSync(file, policy.replace("LOW = 5,", "LOW = 30,").replace("a paper has expired", HOSTILE));
const propose = (member, from, ...change) => member.cli(["charter", "propose", ...change, "--effective-from", from, "--publish"]);
await propose(bolt, "+24h", "--policy", file, "--borrower-contact", `bolt=${HOSTILE}`);
await eventually("the draft arrives", async () => (await acme.call("Governance/ListDrafts")).drafts?.length);

/** Opens the first draft from the Today page. */
async function openDraft(t, ...account) {
  const page = await signIn(t, ...account);
  await follow(page.locator(".announcement a").first());
  await follow(page.locator("#drafts a").first());
  return page;
}

const previewEffect = (page) => follow(page.locator("#effect button"));

/** Runs the first commands that a draft's page gives, with the member's files. */
async function runCommands(page, member, count) {
  const locate = (word) => (/\.(json|sig|key)$/.test(word) ? join(member.directory, "../governance", member.id, word) : word);
  for (const command of (await page.locator("#next code").allInnerTexts()).slice(0, count)) {
    const words = command.split(" ").slice(1).map(locate);
    await (words[1] === "sign" ? interlock(words) : member.cli(words));
  }
}

function reloadUntil(page, selector, expected) {
  return eventually(`${selector} shows ${expected}`, async () => {
    await page.reload();
    return expected.test((await page.locator(selector).allInnerTexts()).join("\n"));
  });
}

test("the preview of a higher threshold shows who stays locked all the same", async (t) => {
  const page = await signIn(t, site, token);
  await page.goto("/policy/preview");
  await page.locator("#text").fill(higherLock);
  await follow(page.locator("main form button.primary"));
  const [borrowers, customers] = await page.locator("table.kept tbody").allInnerTexts();
  assert.match(borrowers, /^Locked\s+No new drawdown\s+1\s*$/);
  assert.match(customers, /^Locked\s+No new drawdown\s+1\s+For example: C-1/);
  assert.doesNotMatch(await page.locator("#effect").innerText(), /Nobody’s measure would change/);
});

test("a draft shows its changes, their effect here and the missing signers", async (t) => {
  const page = await openDraft(t, site, token);
  const text = (selector) => page.locator(selector).innerText();
  assert.equal(await text("h1"), "Draft of charter version 2 from Bolt Finance");
  assert.match(await text("#changes tbody"), /Bolt Finance \(bolt\) · Contact for borrowers[^]*150 risk points/);
  assert.match(await text(".policy-warnings"), /A higher severity scores fewer points/);
  assert.match(await text(".policy-warnings"), /No rule asks for proof[^]*One lender alone could impose/);
  assert.equal(await page.locator(".policy-groups").count(), 0);
  await previewEffect(page);
  assert.match(await text("#effect .error"), /Our brake would engage/);
  assert.doesNotMatch(await text("#effect"), /Nobody’s measure would change/);
  const later = ".policy-groups > div:has-text('fully in force')";
  assert.match(await text(later), /1\s+stricter\s+1\s+milder/);
  assert.match(await text(`${later} .moved`), /Reduced limit\s+No new drawdown\s+1\s+For example: C-[23][^]*C-4/);
  assert.match(await text(`${later} .braked`), /Reduced limit\s+No new drawdown\s+1/);
  assert.match(await text(`${later} .kept`), /Locked\s+No new drawdown\s+1\s+For example: C-1/);
  assert.match(await text("#signatures"), /0 signed, 2 needed\s+Signed\s+Nobody\s+Not signed\s+Acme Credit, Bolt Finance, Cedar/);
  await page.goto(await page.locator(`${later} .kept a`).getAttribute("href"));
  assert.equal(await text("#measure"), "Locked");
});

for (const language of LANGUAGES) {
  test(`a draft's pages are accessible, and its text stays text (${language})`, async (t) => {
    const page = await openDraft(t, site, token, { language });
    assert.equal(await page.locator("#stage").innerText(), language === "zh" ? "待本机构签署" : "Awaiting our signature");
    await previewEffect(page);
    await page.locator("#changes summary").click();
    assert.equal(await page.getByText(HOSTILE).count(), 4);
    assert.equal(await page.locator("main img").count(), 0);
    await checkAllWidths(page);
    await page.goto("/policy");
    await checkAllWidths(page);
  });
}

test("roles decide who sees a draft, its figures and the customers", async (t) => {
  let path;
  for (const role of ["govern", "operate", "audit"]) {
    const page = await openDraft(t, site, await acme.createToken(role, [role]));
    if (role === "govern") await previewEffect(page);
    const effect = await page.locator("#effect").innerText();
    assert.match(effect, role === "govern" ? /1\s+stricter/ : /You need the role review or govern/);
    assert.doesNotMatch(effect, /C-\d/);
    path = `${page.url()}?effect=1`;
  }
  const clerk = await signIn(t, site, await acme.createToken("clerk", ["lookup", "dispute"]));
  assert.equal(await clerk.locator(".announcement").count(), 0);
  assert.equal((await clerk.goto(path)).status(), 403);
});

test("the pages report an unreadable draft and a failed review", async (t) => {
  const withUnreadableDrafts = 4;
  const added = { ListDrafts: { [withUnreadableDrafts]: "bolt" } };
  const proxy = await startProxy(t, acme, { unavailable: "ReviewCharter", added });
  const page = await openDraft(t, await acme.startConsole([], {}, proxy), token);
  await previewEffect(page);
  assert.match(await page.locator("#effect .warning").innerText(), /^The effect could not be calculated\. \w/);
  assert.equal(await page.locator(".policy-groups").count(), 0);
  for (const path of ["/", "/policy"]) {
    await page.goto(path);
    assert.match(await page.locator("main").innerText(), /cannot read a charter draft from Bolt Finance/, path);
  }
});

test("the commands on the page complete the vote, and the pending version is announced", async (t) => {
  const page = await openDraft(t, site, token);
  await runCommands(page, acme, 3);
  await reloadUntil(page, "#stage", /Awaiting other members/);
  assert.match(await page.locator("#signatures").innerText(), /1 signed, 2 needed\s+Signed\s+Acme Credit/);

  const proposer = await openDraft(t, await bolt.startConsole(), await bolt.createToken("wu", ["govern"]));
  await previewEffect(proposer);
  // This member has registered no customers.
  assert.doesNotMatch(await proposer.locator("#effect").innerText(), /Our customers|Our brake/);
  await runCommands(proposer, bolt, 3);
  await reloadUntil(proposer, "#stage", /Ready for us to apply/);

  // By this date, all of today's flags have expired.
  await propose(acme, "+200d", "--policy", file, "--remove", "cedar", "--retire", "cedar/1=0");
  const rival = await openDraft(t, site, token);
  await rival.getByText("have signed a competing draft").waitFor();
  assert.match(await rival.locator("#changes").innerText(), /Cedar Loans \(cedar\) · Membership\s+Active\s+Removed permanently/);
  assert.match(await rival.locator("#signatures").innerText(), /members of version 1[^]*members of version 2/);
  await previewEffect(rival);
  assert.match(await rival.locator(".policy-groups > :first-child").innerText(), /^Our customers, if its policy took effect today/);
  assert.match(await rival.locator("#effect").innerText(), /cedar\/1 that would become void[^]*as soon as it is applied.*\s+0\s+stricter\s+2/);

  await runCommands(proposer, bolt, 1);
  await reloadUntil(rival, "main", /This draft is not open/);
  await page.goto("/");
  assert.match(await page.locator(".announcement").first().innerText(), /^Charter version 2 takes effect on /);
  for (const path of ["/", "/policy"]) {
    await page.goto(path);
    assert.match(await page.locator("main").innerText(), /Our draft .+ of charter version 2 was overtaken/, path);
  }
});

test("a draft shows who would await approval", async (t) => {
  const manualLock = '[measure.LOCK]\nconfirm = "manual"\n[[measure.LOCK.rule]]\npoints = 45\n';
  writeFileSync(file, policy.replace("[[measure.LOCK.rule]]", `${manualLock}$&`));
  await propose(acme, "+25h", "--policy", file);
  const page = await openDraft(t, site, token);
  await previewEffect(page);
  assert.match(await page.locator("table.unconfirmed").last().innerText(), /^Awaiting approval[^]*Locked\s+\d\s+For example: C-/);
});

test("the Policy page says whose drafts may be missing", async (t) => {
  const page = await signIn(t, site, token);
  await page.goto("/policy");
  await cedar.stop();
  await reloadUntil(page, "main", /cannot reach Cedar Loans/);
});
