// The Policy page, and the preview of a proposed policy.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { LANGUAGES, checkAllWidths, idNumber, interlock, navigating, signIn, startConsortium } from "./harness/index.mjs";

const HOSTILE = "</textarea><img src=x onerror=alert(1)>";
const policy = (await interlock(["policy", "show", "reviewed"])).replace("a paper has expired", HOSTILE);
const [acme, bolt] = await startConsortium({ policy });
const site = await acme.startConsole();
const token = await acme.createToken("li", ["review"]);

await acme.cli(["customers", "import", "-"], { input: `reference,id_number\nC-1,${idNumber(1)}\n` });
for (const n of [1, 2]) await bolt.flag(idNumber(n), { severity: "CRITICAL" });
await acme.waitForMeasure(idNumber(2), "REDUCE_LIMIT");

const submit = (page) => navigating(page, () => page.locator("main form button.primary").click());
const upload = (page, buffer) => page.locator("#file").setInputFiles({ name: "policy.toml", mimeType: "text/plain", buffer });

test("the policy in force is in plain words, and its text stays text", async (t) => {
  const page = await signIn(t, site, token);
  await page.goto("/policy");
  const lock = await page.locator("#measures tr", { hasText: "Locked" }).innerText();
  assert.match(lock, /120 risk points or more and at least 2 independent witnesses/);
  assert.match(lock, /fewer than 96 points/);
  assert.match(lock, /a person at each member must approve/);
  await page.getByText(HOSTILE).waitFor();
  assert.equal(await page.locator("main img").count(), 0);
});

test("an edited policy is previewed", async (t) => {
  const page = await signIn(t, site, token);
  await page.goto("/policy");
  await navigating(page, () => page.getByRole("link", { name: "Preview a change" }).click());
  await submit(page);
  await page.getByText("This policy decides exactly like the one in force.").waitFor();

  const text = await page.locator("#text").inputValue();
  assert.ok(text.includes(HOSTILE));
  await page.locator("#text").fill(text.replace(/(\[reason\.OVERDUE\.points]\sCRITICAL = )80/, (_, before) => `${before}45`));
  await submit(page);
  const [borrowers, customers] = await page.locator(".policy-groups > div").allInnerTexts();
  assert.match(borrowers, /0\s+stricter\s+2\s+milder[^]*Reduced limit\s+Ask for proof\s+2/);
  assert.match(customers, /1\s+milder[^]*For example: C-1/);
  assert.match(await page.locator("#changes tbody").innerText(), /^Overdue payment · Risk points \(Critical\)\s+80\s+45\s*$/);
  await page.getByText("A higher severity scores fewer points than a lower one.").waitFor();
  assert.doesNotMatch(await page.content(), /[0-9a-f]{64}/);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("Download this policy").click()]);
  assert.equal(readFileSync(await download.path(), "utf8"), await page.locator("#text").inputValue());
  assert.equal(await acme.measure(idNumber(1)), "REDUCE_LIMIT");
  await checkAllWidths(page);
});

for (const language of LANGUAGES) {
  test(`a broken policy is refused with its line (${language})`, async (t) => {
    const page = await signIn(t, site, token, { language });
    await page.goto("/policy/preview");
    await upload(page, Buffer.from("\ufeffversion = 3\r\n\r\nissuer_cap = -1\r\n"));
    assert.equal((await submit(page)).status(), 422);
    assert.match(await page.locator("#mistake strong").innerText(), /line 3|第 3 行/);
    assert.match(await page.locator("#mistake > p").innerText(), /issuer_cap (must be a whole number|须为)/);
    assert.equal(await page.locator("#mistake .wrong code").innerText(), "issuer_cap = -1");
    assert.match(await page.locator("#text").inputValue(), /^version = 3\n/);
    await checkAllWidths(page);
  });
}

test("common mistakes are explained in Chinese", async (t) => {
  const page = await signIn(t, site, token, { language: "zh" });
  await page.goto("/policy/preview");
  const text = await page.locator("#text").inputValue();
  for (const [from, to, expected] of [
    [/^version =/m, "version", /格式有误/],
    [/^version =/m, "x = 1\nversion =", /无法识别设置项 x/],
    [/^scope = .*/m, "", /缺少设置项/],
    [/^scope = .*/m, "scope = 1", /双引号/],
    [/^dispute_deadline = .*/m, 'dispute_deadline = "x"', /须为时长/],
  ]) {
    await page.locator("#text").fill(text.replace(from, to));
    await submit(page);
    assert.match(await page.locator("#mistake > p").innerText(), expected);
  }
});

test("a file that is too large or not text is refused", async (t) => {
  const page = await signIn(t, site, token);
  for (const [buffer, message] of [
    [Buffer.from([0xff, 0xfe, 0]), "not UTF-8"],
    [Buffer.alloc(257 * 1024, "#"), "at most 256 KiB"],
  ]) {
    await page.goto("/policy/preview");
    await upload(page, buffer);
    await submit(page);
    await page.getByText(message).waitFor();
  }
});

test("the role operate reads the policy, but cannot preview one", async (t) => {
  const page = await signIn(t, site, await acme.createToken("zhao", ["operate"]));
  assert.equal((await page.goto("/policy")).status(), 200);
  assert.equal(await page.getByRole("link", { name: "Preview a change" }).count(), 0);
  assert.equal((await page.goto("/policy/preview")).status(), 403);
});
