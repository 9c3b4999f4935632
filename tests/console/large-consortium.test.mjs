// A consortium of a hundred members, of which three run.

import assert from "node:assert/strict";
import { test } from "node:test";

import { checkAllWidths, idNumber, signIn, startConsortium, subject } from "./harness/index.mjs";

const members = Array.from({ length: 100 }, (_, n) => ({ id: `m${String(n).padStart(2, "0")}`, name: `Lender ${n}` }));
const [own, ...others] = await startConsortium({ members, running: 3 });
const site = await own.startConsole();
const token = await own.createToken("li");

test("absent members are counted, and their list stays open during updates", async (t) => {
  const page = await signIn(t, site, token);
  assert.match(await page.locator("#unheard").innerText(), /with (Lender \d+,? ){3}and 9\d more members\./);
  await page.goto("/consortium");
  await page.getByText("97 of 99 other members are absent").waitFor();
  assert.match(await page.locator("#absence").innerText(), /Erasures are blocked.*restart is blocked.*Votes are blocked/s);
  const rows = page.locator(".members tbody tr:visible");
  assert.equal(await rows.count(), 3);
  assert.equal(await page.locator(".map .dots i").count(), 99);
  await checkAllWidths(page);

  await page.locator("summary", { hasText: "Unreachable 97" }).click();
  for (const member of others) await member.flag(idNumber(1), { severity: "CRITICAL" });
  await page.getByText("Decided for all members: Locked").waitFor();
  await others[0].call("Platform/ReportReceipt", { subject: subject(idNumber(1)), measure: "MEASURE_LOCK" });
  await page.getByText("Receipts: 1").waitFor();
  await page.locator(".members td.number").getByText("1", { exact: true }).first().waitFor();
  assert.equal(await rows.count(), 100);
});
