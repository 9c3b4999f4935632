// Taking, handing over and releasing items of the work list.

import assert from "node:assert/strict";
import { test } from "node:test";

import { ALL_ROLES, checkAllWidths, chooseLanguage, follow, idNumber, signIn, startConsortium, subject, submitAction } from "./harness/index.mjs";
import { startProxy } from "./harness/proxy.mjs";

const [acme] = await startConsortium({ members: [{ id: "acme" }] });
const site = await acme.startConsole();
const person = (token, name, roles = ALL_ROLES) => acme.createToken(token, roles, ["--person", name]);
const [li, wang, zhou] = [await person("li", "李娜"), await person("wang", "Wang <b>"), await person("zhou", "Zhou", ["dispute"])];

// The complaint of C-1 is about two flags.
await acme.call("Customers/AddCustomers", { customers: [1, 2].map((n) => ({ reference: `C-${n}`, identifiers: [subject(idNumber(n))] })) });
for (const [n, reason] of [[1, "OVERDUE"], [1, "FRAUD_SUSPECTED"], [2, "OVERDUE"]]) {
  await acme.call("Platform/OpenDispute", { flag: await acme.flag(idNumber(n), { reason }) });
}

const row = (page, n, kind = "disputes") => page.locator(`tr[data-kind=${kind}]`, { hasText: `C-${n}` });
const press = (scope, name) => follow(scope.getByRole("button", { name, exact: true }));
const text = (page, selector = "main") => page.locator(selector).innerText();

test("a dispute is taken, handed over and released", async (t) => {
  const page = await signIn(t, site, li, { javaScriptEnabled: false });
  const colleague = await signIn(t, site, wang);
  await page.goto("/work?whose=assigned");
  assert.match(await text(page), /Nothing is assigned to you/);
  await page.goto("/work?whose=unassigned");
  await press(row(page, 1), "Take");
  assert.match(page.url(), /whose=unassigned/);
  assert.equal(await row(page, 1).count(), 0);
  assert.equal((await acme.call("Casework/ListOwners")).owners.length, 2);

  // Wang's page still shows the complaint as unassigned.
  await press(row(colleague, 1), "Take");
  assert.match(await text(colleague), /nothing was changed.*Owner: 李娜/s);
  await checkAllWidths(colleague);
  await press(colleague, "Take over");
  await checkAllWidths(colleague);
  await follow(row(colleague, 1).getByRole("link", { name: "Change owner" }));
  await colleague.locator("#colleague").selectOption("Zhou");
  await colleague.locator("#reason").selectOption({ label: "Absence" });
  await press(colleague, "Hand over");

  const handler = await signIn(t, site, zhou);
  await follow(handler.locator("a[href*='whose=assigned']", { hasText: /1\s*Assigned to me/ }));
  assert.match(await text(handler, "tbody"), /C-1.*Owner: Zhou\s+From Wang <b>: Absence/s);
  await follow(row(handler, 1).locator("th a"));
  await follow(handler.getByRole("link", { name: "Change owner" }));
  await press(handler, "Release");
  assert.match(await text(handler), /Released.*Nothing is assigned to you/s);

  await colleague.goto("/audit");
  assert.match(await text(colleague), /Work item released.*Work item handed over.*and 1 more\s+Owner: Zhou\s+Absence.*Work item taken/s);
  await chooseLanguage(colleague, "zh");
  await colleague.reload();
  assert.match(await text(colleague), /转交事项.*负责人：Zhou\s+休假或外出/s);
});

test("next leaves an item to its owner, and an answer needs another owner", async (t) => {
  const handler = await signIn(t, site, zhou);
  await follow(row(handler, 1).locator("th a"));
  await press(handler, "Take");
  assert.match(await text(handler), /Disputes of one complaint.*Owner: Zhou/s);
  const page = await signIn(t, site, li);
  await page.goto("/work/next");
  await press(page, "Take");
  assert.match(await text(page), /Owner: 李娜.*C-2/s);
  await submitAction(page, "REJECTED");
  assert.match(await row(page, 2).innerText(), /Owner: 李娜.*Answer awaits a second person/s);
  await follow(row(page, 2, "approvals").getByRole("link", { name: "Assign" }));
  assert.deepEqual(await page.locator("#colleague option").allInnerTexts(), ["Choose…", "Wang <b>"]);
  assert.equal(await page.locator("#owner button").count(), 0);

  await acme.cli(["token", "revoke", "zhou"]);
  await page.goto("/work?whose=unassigned");
  assert.match(await row(page, 1).innerText(), /Unassigned\s+Zhou no longer has access/);
});

test("a call that the node lacks is an error, not an empty list or a green badge", async (t) => {
  const lacking = async (method) => signIn(t, await acme.startConsole([], {}, await startProxy(t, acme, { unknown: method })), li, { language: "en" });

  const work = await lacking("ListOwners");
  assert.notEqual((await work.goto("/work")).status(), 200);
  assert.match(await text(work), /The node is too old for the console/);

  const today = await lacking("GetProtection");
  await today.goto("/");
  assert.match(await text(today), /Your protection has not been checked yet/);
});
