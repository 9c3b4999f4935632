// The console of a lender outside China.

import assert from "node:assert/strict";
import { test } from "node:test";

import { follow, search, signIn, startConsortium, subject } from "./harness/index.mjs";

const [acme] = await startConsortium({ config: 'country = "KE"' });
const site = await acme.startConsole();
const clerk = await acme.createToken("chen", ["lookup"]);

test("digits that may be a mistyped reference are not answered until the clerk confirms them", async (t) => {
  await acme.call("Customers/AddCustomers", { customers: [{ reference: "C-1", identifiers: [subject("99000002")] }] });
  const page = await signIn(t, site, clerk);
  await search(page, "99000002");
  assert.match(await page.locator("main").innerText(), /check every digit/);
  await follow(page.getByRole("link", { name: "ID number" }));
  assert.match(await page.locator("#answer").innerText(), /C-1/);
  await search(page, "KEN 99000002");
  assert.match(await page.locator("#answer").innerText(), /C-1/);
});
