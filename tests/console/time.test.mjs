// What happens only after days or weeks. The node's clock stands still, and moves at a restart.

import assert from "node:assert/strict";
import { test } from "node:test";

import { follow, idNumber, planLoans, search, signIn, startConsortium, submitAction, unfold } from "./harness/index.mjs";

const day = (n) => `2090-01-${String(n).padStart(2, "0")}`;
/** Noon in the node's zone. */
const noon = (n) => `${day(n)}T04:00:00Z`;

const [acme] = await startConsortium({ members: [{ id: "acme" }], config: `seen_every = "36500d"\n[clock]\nstands_at = "${noon(1)}"` });
const site = await acme.startConsole();
const li = await acme.createToken("li");
const flag = async (n) => (await acme.report(`L-${n}`, idNumber(n), { asOf: noon(1) })).statements[0].statement;
const [lapsing] = [await flag(1), await flag(2), await flag(3), await flag(4)];

const text = (page, selector = "main") => page.locator(selector).innerText();
const figure = async (page, name) => page.locator(".import-figures .tile", { hasText: name }).locator("b").innerText();
const listOn = (n) => `loan,id_number,days_overdue,notice_ref\nL-4,${idNumber(4)},${94 + n},N-1\n`;

test("a dispute and an easing are requested, and unchanged arrears are not renewed the next day", async (t) => {
  await acme.restartAt(noon(2));
  await acme.call("Platform/OpenDispute", { flag: lapsing, ground: "DISPUTE_GROUND_NOT_MINE" });
  const page = await signIn(t, site, li);
  await search(page, idNumber(2));
  await follow(page.locator('a[href*="/action/dispute?"]'));
  await submitAction(page, "REPAID");
  assert.match(await unfold(page, "#letter-card"), /On 2090-01-02 we received a dispute/);
  await search(page, idNumber(3));
  await follow(page.locator('a[href*="/action/override?"]'));
  await submitAction(page, "LOCK");
  assert.match(await text(page, "#flash"), /A second person must approve it/);

  await planLoans(page, listOn(2), day(2));
  assert.deepEqual([await figure(page, "Renewed flags"), await figure(page, "Flags that stay")], ["0", "1"]);
});

test("a dispute that takes effect by itself keeps its day of receipt in the letter", async (t) => {
  await acme.restartAt(noon(6));
  const page = await signIn(t, site, li);
  await search(page, idNumber(2));
  assert.match(await unfold(page, "#letter-card"), /On 2090-01-02 we received your dispute/);
});

test("after 14 days arrears are renewed, and a request has expired", async (t) => {
  await acme.restartAt(noon(16));
  const page = await signIn(t, site, li);
  await planLoans(page, listOn(16), day(16));
  assert.equal(await figure(page, "Renewed flags"), "1");

  await search(page, idNumber(3));
  assert.match(await text(page), /Your request did not take effect: Set an override. Request expired/);
  await page.goto("/work?kind=tell");
  assert.match(await text(page, "tbody"), /Request expired/);
});

test("a dispute that nobody answers lapses, and blocks its loan", async (t) => {
  await acme.restartAt(noon(24));
  assert.equal(await acme.measure(idNumber(1)), "NONE");
  const next = await acme.report("L-1", idNumber(1), { asOf: noon(24), daysOverdue: 118 });
  assert.equal(next.result, "LOAN_RESULT_NOT_IN_EFFECT");

  const page = await signIn(t, site, li);
  await search(page, idNumber(1));
  assert.match(await unfold(page, "#letter-card"), /not answered by 2090-01-22/);
  await page.goto("/work?kind=loans");
  assert.match(await text(page, "tbody"), /Loan L-1: Denied/);
});
