// What staff see while their node is degraded or unreachable.

import assert from "node:assert/strict";
import { test } from "node:test";

import { checkAllWidths, download, eventually, fill, idNumber, navigating, navigationPaths, press, request, signIn, startConsortium } from "./harness/index.mjs";

const [acme, ...others] = await startConsortium();
const site = await acme.startConsole();
const token = await acme.createToken("li");

test("Today and the loans at risk name a member that is out of contact", async (t) => {
  await acme.report("L-1", idNumber(1), { status: "LOAN_STATUS_CURRENT", daysOverdue: 0, appliedMeasure: undefined });
  await others[0].flag(idNumber(1));
  await acme.waitForMeasure(idNumber(1), "REVIEW");
  const page = await signIn(t, site, token);
  await others[0].stop();
  const note = page.locator("#unheard", { hasText: others[0].name });
  await eventually("the note appears", async () => (await page.reload()) && (await note.count()) === 1);

  await page.goto("/reports/exposure");
  await fill(page, { why: "Morning review" });
  await press(page, "Show loans at risk");
  assert.match(await page.locator("#results").innerText(), /No recent contact with Bolt Finance/);
  assert.match((await download(page)).name, /-may-be-incomplete\.csv$/);
});

test("a degraded node shows a banner on every page", async (t) => {
  const page = await signIn(t, site, token);
  const banner = page.locator("#degraded");
  assert.equal(await banner.count(), 0);
  await others[1].stop();
  // It appears without reloading.
  await banner.getByText("It cannot reach any other member").waitFor();
  await checkAllWidths(page);
  for (const path of [...(await navigationPaths(page)), "/nothing"]) {
    await page.goto(path);
    assert.ok(await banner.isVisible(), path);
  }
});

test("a session survives an outage of the node, and says so meanwhile", async (t) => {
  const page = await signIn(t, site, token);
  await acme.stop();
  assert.equal((await page.goto("/work")).status(), 503);
  await page.getByRole("heading", { name: "The node is not answering" }).waitFor();
  await checkAllWidths(page);

  const late = await acme.startConsole();
  const refused = await request(late, "/sign-in", { form: { token } });
  assert.equal(refused.status, 503);
  assert.match(refused.body, /The node is not available/);

  await acme.start();
  const retried = await navigating(page, () => page.getByRole("link", { name: "Try again" }).click());
  assert.equal(retried.status(), 200);
  assert.equal((await request(late, "/sign-in", { form: { token } })).status, 303);
});
