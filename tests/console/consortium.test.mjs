// The Consortium page: the live cascade, the members, and held flags.

import assert from "node:assert/strict";
import { test } from "node:test";

import { ONE_REVIEWER, checkAllWidths, eventually, follow, idNumber, navigating, signIn, startConsortium, subject } from "./harness/index.mjs";

const HOSTILE = '</text><img src=x onerror="alert(1)">';
const [acme, bolt, cedar, dune] = await startConsortium({
  members: [
    { id: "acme", name: "Acme Credit", quota: "100000/1h", config: ONE_REVIEWER },
    { id: "bolt", name: "Bolt Finance", config: `brake = { customers = 1, within = '1h' }\n${ONE_REVIEWER}` },
    { id: "cedar", name: "Cedar Loans" },
    { id: "dune", name: HOSTILE, quota: "1/1h" },
  ],
});
const site = await acme.startConsole();
const token = await acme.createToken("li");
const boltSite = await bolt.startConsole();

async function openConsortium(t, withToken = token, options = {}) {
  const page = await signIn(t, site, withToken, options);
  await page.goto("/consortium");
  return page;
}

const latestLane = (page) => page.locator(".lane").first();
const step = (page, text) => latestLane(page).getByRole("listitem").filter({ hasText: text });
/** The outline of the consortium's measure around each other member. */
const rings = (page) =>
  page.locator("body").evaluate((body) => {
    const dashes = (ring) => body.ownerDocument.defaultView.getComputedStyle(ring).strokeDasharray;
    return Array.from(body.querySelectorAll(".map .ring"), (ring) => (dashes(ring) === "none" ? "solid" : "dashed"));
  });

test("a lock appears and is lifted without reloading", async (t) => {
  const page = await openConsortium(t);
  await page.getByText("No recent flags or measures").waitFor();
  page.on("framenavigated", () => assert.fail("the page was reloaded"));
  const link = page.getByRole("link", { name: "Policy" });
  await link.focus();
  assert.deepEqual(await rings(page), []);

  await bolt.flag(idNumber(1), { severity: "CRITICAL" });
  await step(page, /Flagged\s*Bolt Finance/).waitFor();
  const second = await cedar.flag(idNumber(1));
  await step(page, /Corroborated\s*Cedar Loans/).waitFor();
  await step(page, /Locked\s*announced .*in force \d/).waitFor();
  await page.locator(".map .hub").getByText("Locked").waitFor();
  await page.getByText("Decided for all members: Locked").waitFor();
  assert.equal(await page.locator('.map .member [href="#icon-lock"]').count(), 3);
  assert.deepEqual(await rings(page), ["dashed", "dashed", "dashed"]);
  assert.equal(await page.locator("#cascade").getByText("Receipt", { exact: true }).count(), 0);
  await bolt.call("Platform/ReportReceipt", { subject: subject(idNumber(1)), measure: "MEASURE_LOCK" });
  await step(page, /Receipt\s*Bolt Finance/).waitFor();
  assert.deepEqual(await rings(page), ["solid", "dashed", "dashed"]);

  await cedar.call("Platform/Withdraw", { statement: second, cause: "WITHDRAW_CAUSE_ERROR" });
  await step(page, /Withdrawn\s*Cedar Loans/).waitFor();
  await step(page, /Lock lifted\s*Reduced limit/).waitFor();
  await page.locator(".map .hub").getByText("Reduced limit").waitFor();
  await page.getByText("Decided for all members: Reduced limit").waitFor();
  assert.deepEqual(await rings(page), ["dashed", "dashed", "dashed"], "the receipt was for the lock");
  await page.locator(".members tr", { hasText: "Cedar Loans" }).getByText("1 (100%)").waitFor();

  assert.ok(await link.evaluate((element) => element.matches(":focus")), "an update took the focus");
  const html = await page.content();
  assert.ok(!html.includes(idNumber(1)));
  assert.doesNotMatch(html, /[0-9a-f]{64}/);
  await checkAllWidths(page);
});

test("a new session sees the last steps, but not where somebody applied", async (t) => {
  await acme.call("Activities/CheckApplication", { applicant: { identifiers: [subject(idNumber(2))] }, caseRef: "A-1" });
  const page = await openConsortium(t, token, { language: "zh", javaScriptEnabled: false });
  assert.equal(await step(page, "解除锁定").count(), 1);
  assert.match(await page.locator(".map figcaption").innerText(), /适用于全体成员.*尚未确认执行/s);
  assert.equal(await page.locator(".lane").count(), 1);
});

test("a held record is accepted, and its issuer's hostile name stays text", async (t) => {
  await dune.flag(idNumber(3), { severity: "LOW" });
  const page = await openConsortium(t);
  await dune.flag(idNumber(4), { severity: "CRITICAL" });
  await step(page, "Flag held").getByText(HOSTILE).waitFor();
  await page.reload();
  await page.locator("#held").getByText("Needs 2 more members").waitFor();
  assert.equal(await page.locator("main img").count(), 0);
  await checkAllWidths(page);

  await navigating(page, () => page.getByRole("link", { name: "Accept held flags" }).click());
  await page.getByText("One more independent member must also accept").waitFor();
  assert.match(await page.locator(".facts").innerText(), /Overdue payment: 1\s+Our customers affected\s+0/);
  assert.equal(await page.locator(".effect-summary").count(), 0);
  await page.getByLabel("Reason").fill("Confirmed by phone");
  await checkAllWidths(page);
  await navigating(page, () => page.getByRole("button", { name: "Accept held flags" }).click());
  await page.locator("#flash").getByText(`We have accepted the flags of ${HOSTILE}`).waitFor();
  assert.equal(await page.getByRole("link", { name: "Accept held flags" }).count(), 0);
  assert.equal(await acme.measure(idNumber(4)), "NONE");

  await eventually("Bolt has our acceptance", async () => (await bolt.call("Governance/ListHeld")).records?.[0].releasedBy?.length);
  const last = await signIn(t, boltSite, await bolt.createToken("sun", ["govern", "lookup"], ["--person", "孙丽"]));
  await last.goto("/consortium");
  await follow(last.getByRole("link", { name: "Accept held flags" }));
  const effect = /No restriction\s*→\s*Reduced limit\s*(for )?1 borrower/;
  assert.match(await last.locator(".effect-summary").innerText(), effect);
  await last.getByLabel("Reason").fill("Confirmed by phone");
  await follow(last.getByRole("button", { name: "Accept held flags" }));
  assert.match(await last.locator("#flash").innerText(), effect);
  await acme.waitForMeasure(idNumber(4), "REDUCE_LIMIT");
  await page.reload();
  await page.locator("#held").getByText("Accepted: the flags count").waitFor();
});

test("each role sees what its calls allow", async (t) => {
  const governor = await openConsortium(t, await acme.createToken("wang", ["govern"]));
  assert.equal(await governor.locator("#cascade, .quota").count(), 0);
  assert.equal(await governor.locator(".members tbody tr").count(), 4);
  assert.equal((await governor.goto("/consortium/cascade")).status(), 403);

  const operator = await openConsortium(t, await acme.createToken("zhao", ["operate"]));
  assert.equal(await operator.locator("#cascade, .quota").count(), 2);
  assert.equal((await operator.goto("/consortium/held/dune/1/2")).status(), 403);
});

test("the brake's form and its confirmation show the same effect", async (t) => {
  const people = [7001, 7002].map(idNumber);
  const customers = people.map((it, n) => ({ reference: `C-${n}`, identifiers: [subject(it)] }));
  await bolt.call("Customers/AddCustomers", { customers });
  for (const person of people) {
    for (const member of [bolt, cedar]) await member.flag(person, { severity: "CRITICAL" });
  }
  await eventually("the brake holds a measure", async () => Number((await bolt.call("Casework/GetOverview")).braked));
  const page = await signIn(t, boltSite, await bolt.createToken("qian"));
  await page.goto("/work");
  await follow(page.getByRole("link", { name: "Measures held by the brake" }));
  await checkAllWidths(page);
  const [enforce, refuse] = await page.locator(".effect-summary").allInnerTexts();
  const effect = /→\s*Lock\w*\s*(for )?1 borrower/;
  assert.match(enforce, effect);
  assert.doesNotMatch(refuse, /Lock/);
  await page.getByLabel("Enforce all").check();
  await page.getByLabel("Reason").fill("A fraud ring");
  await follow(page.locator("main button.primary"));
  assert.match(await page.locator("#flash").innerText(), effect);
  for (const person of people) await bolt.waitForMeasure(person, "LOCK");
});

test("a burst is summarised", async (t) => {
  const page = await openConsortium(t);
  await page.goto("/policy");
  const draft = { reason: "REASON_OVERDUE", severity: "SEVERITY_LOW", confidence: 100, appliedMeasure: "MEASURE_OBSERVE" };
  for (const first of [1000, 1700, 2400]) {
    const flags = Array.from({ length: 700 }, (_, n) => ({ ...draft, subject: subject(idNumber(first + n)) }));
    await acme.call("Platform/RaiseFlags", { flags });
  }
  await page.goto("/consortium");
  await page.getByText(/events were skipped/).waitFor();
  assert.equal(await page.locator(".lane").count(), 4);
  await page.getByText("2,100 of 100,000 flags used").waitFor();
});

test("a lost member, a lost node and a revoked token show without reloading", async (t) => {
  const page = await openConsortium(t, await acme.createToken("sun", ["operate"]));
  await cedar.stop();
  await page.locator(".members tr", { hasText: "Cedar Loans" }).getByText("Unreachable").waitFor();
  await acme.stop();
  await page.getByText("Not updating").waitFor();
  await acme.start();
  await page.getByText("Live", { exact: true }).waitFor();
  await acme.cli(["token", "revoke", "sun"]);
  await page.waitForURL(/sign-in/);
});
