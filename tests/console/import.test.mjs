// The Import page.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";

import {
  CONSENT,
  Server,
  checkAllWidths,
  eventually,
  idNumber,
  interlock,
  navigating,
  openPage,
  signIn,
  startConsortium,
  temporaryDirectory,
} from "./harness/index.mjs";

// Four eyes for imports has its own tests: here one person's import is followed to its end.
const config = "[local]\nstrict_four_eyes = false";
// Imports leave a fifth of a quota free, so Bolt can send four flags in each window.
const [acme, bolt] = await startConsortium({ members: [{ id: "acme" }, { id: "bolt", quota: "5/4s" }], config });
const link = await pausableLink(acme.address);
const site = await startConsoleAt(acme, link.address);
const boltSite = await bolt.startConsole();
const token = await acme.createToken("li");
const why = "Monthly list";
const yesterday = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10);

const table = (header, count, row) => [header, ...Array.from({ length: count }, (_, n) => row(n)), ""].join("\r\n");
const text = (page) => page.locator("main").innerText();
const figures = async (page) => (await page.locator(".tile b").allInnerTexts()).join(" ");

/**
 * A proxy to a node. `pauseAfter(bytes)` resolves once it holds back a request, and gives a function that resumes.
 * `bytes` is a count, or a text of that request.
 */
async function pausableLink(address) {
  const { hostname, port } = new URL(address);
  let pause;
  const server = createServer((near) => {
    const far = connect(Number(port), hostname);
    for (const socket of [near, far]) socket.on("error", () => {}).on("close", () => [near, far].map((it) => it.destroy()));
    far.pipe(near);
    near.on("data", (chunk) => {
      const isDue = () => (typeof pause.bytes === "string" ? chunk.includes(pause.bytes) : (pause.bytes -= chunk.length) <= 0);
      if (!pause || !isDue()) return far.write(chunk);
      near.pause();
      pause.resolve(() => far.write(chunk, () => near.resume()));
      pause = undefined;
    });
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const pauseAfter = (bytes) => new Promise((resolve) => (pause = { bytes, resolve }));
  return { address: `http://127.0.0.1:${server.address().port}`, pauseAfter };
}

async function startConsoleAt(member, address) {
  const own = member.address;
  member.address = address;
  return member.startConsole().finally(() => (member.address = own));
}

/** Applies the plan, runs `interrupt` once so many bytes have gone to the node, and waits until the import stops. */
async function interruptApply(page, bytes, interrupt) {
  const [paused, logged] = [link.pauseAfter(bytes), site.log.length];
  const applying = post(page, `${page.url()}/apply`, { why, version: await page.locator("[name=version]").inputValue() });
  const resume = await paused;
  await interrupt();
  resume();
  await applying;
  await eventually("the import has stopped", () => site.log.includes("import was interrupted", logged));
}

/** Node.js can only decode GBK, so this inverts its decoder. */
function gbk(source) {
  const [decoder, codes] = [new TextDecoder("gbk"), new Map()];
  for (let lead = 0xa1; lead <= 0xf7; lead++) {
    for (let trail = 0xa1; trail <= 0xfe; trail++) codes.set(decoder.decode(Uint8Array.of(lead, trail)), [lead, trail]);
  }
  return Buffer.from([...source].flatMap((letter) => codes.get(letter) ?? letter.charCodeAt(0)));
}

/** Presses a button, and waits until the work that it starts has ended. */
async function press(page, name) {
  if (["Apply", "确认导入"].includes(name)) await page.locator("#why").fill(why);
  const response = await navigating(page, () => page.getByRole("button", { name }).click());
  await page.locator("main:not(:has(progress)) ~ footer").waitFor();
  await page.waitForLoadState();
  return response;
}

async function upload(page, kind, content, name = "list.csv", map = undefined) {
  await page.goto("/import");
  await page.locator(`input[value=${kind}]`).check();
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, content);
  await page.locator("#file").setInputFiles(path);
  if (map) await page.locator("#map").setInputFiles({ name: "map.toml", mimeType: "text/plain", buffer: Buffer.from(map) });
  return press(page, /Upload|上传/);
}

async function planLoans(page) {
  await page.locator("#as_of").fill(yesterday);
  await page.locator("#measure").selectOption("FREEZE");
  for (const select of await page.locator(".undecided #complete_list").all()) await select.selectOption("no");
  await press(page, /Show the plan|Show example rows|Accept the fields|预览|查看示例|确认字段/);
}

/** Gives fields the columns at these positions, and none to the other open ones. */
async function acceptFields(page, positions = {}) {
  for (const select of await page.locator("#fields .undecided select").all()) await select.selectOption("none");
  for (const [field, position] of Object.entries(positions)) await page.locator(`#field-${field}`).selectOption(`${position}`);
  await planLoans(page);
}

async function planCustomers(page, others) {
  await page.locator(`input[value=${others}]`).check();
  await press(page, "Show the plan");
}

/** Posts a form of an upload's page, as that page would. */
const post = (page, path, form) => page.request.post(path, { form, headers: { origin: new URL(page.url()).origin } });

test("a GBK list is corrected and imported in Chinese, and its refused rows download", async (t) => {
  const page = await signIn(t, site, token, { language: "zh" });
  const mistyped = idNumber(4).slice(0, 17) + (idNumber(4).endsWith("0") ? "1" : "0");
  const rows = [
    "单据,身份证号,第二证件,贷款状态,逾期天数,<i>备注</i>,告知编号",
    `G-1,${idNumber(1)},${idNumber(11)},逾期,95,电话138 0013 8123,N-1`,
    `G-2,${idNumber(2)},${idNumber(12)},催收,40,,N-2`,
    `G-3,${idNumber(3)},${idNumber(13)},正常,0,,`,
    `G-4,${mistyped},${idNumber(14)},逾期,10,=1+1,N-4`,
  ];
  const checkPage = async () => {
    assert.doesNotMatch(await page.content(), /999999\d{6}|0013 8123|<i>|<b>x/);
    await checkAllWidths(page);
  };
  await upload(page, "LOANS", gbk(rows.join("\r\n")), `<b>x ${idNumber(1)}.csv`);
  assert.match(await text(page), /GB[^]*各字段在哪一列[^]*<i>备注<\/i>/);
  await checkPage();

  await acceptFields(page, { loan: 0 });
  await page.getByLabel("催收").selectOption("OVERDUE");
  await planLoans(page);
  assert.match(await page.locator("#examples").innerText(), /借款 G-1 逾期 95 天，将报送标记。/);
  await checkPage();
  await press(page, "确认映射");
  assert.equal(await figures(page), "2 0 0 1");
  assert.match(await text(page), /身份证号：校验位不符/);
  await checkPage();
  assert.deepEqual(await acme.call("Loans/GetLoans", { loans: ["G-1"] }).then((it) => it.loans ?? []), []);

  await press(page, "确认导入");
  assert.match(await text(page), /导入完成，部分行被退回/);
  assert.equal((await acme.call("Loans/GetLoans", { loans: ["G-1", "G-2", "G-3", "G-4"] })).loans.length, 3);
  await checkPage();

  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("下载退回的行").click()]);
  const refused = readFileSync(await download.path(), "utf8").trim().split("\r\n");
  assert.equal(refused.length, 2);
  assert.match(refused[1], new RegExp(`^G-4,${mistyped}.*,'=1\\+1,N-4,5,身份证号：校验位不符`));
  assert.deepEqual(readdirSync(site.temporary), []);
  assert.doesNotMatch(site.log, /999999\d{6}/);
});

test("a map is confirmed once, and a later file is asked only about what is new", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  const list = `单据,身份证号,状态,客户经理,电话,告知编号\nM-1,${idNumber(50)},<b>丙档,丙,13912345678,N-1\n`;
  const examples = () => page.locator("#examples").innerText();
  const saveMap = async () => {
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("Save the map").click()]);
    return readFileSync(await download.path(), "utf8");
  };
  await upload(page, "LOANS", list);
  await acceptFields(page, { loan: 0 });
  assert.match(await text(page), /“客户经理” suggests that it is not the borrower's/);
  await page.getByLabel("电话").selectOption("ignore");
  await page.getByLabel("<b>丙档").selectOption("OVERDUE");
  await planLoans(page);
  assert.match(await text(page), /No column has the days overdue/);
  await page.getByLabel("Days, at least").fill("3e1");
  await planLoans(page);
  assert.match(await text(page), /Enter the days as a whole number/);
  await page.getByLabel("Days, at least").fill("31");
  await planLoans(page);
  assert.match(await examples(), /Loan M-1 is 31 days overdue, and is flagged/);
  await checkAllWidths(page);

  await post(page, `${page.url()}/apply`, { why, version: await page.locator("[name=version]").inputValue() });
  await page.reload();
  await page.getByLabel("Days, at least").fill("61");
  await press(page, "Confirm the map");
  assert.match(await examples(), /61 days overdue, and is flagged/, "nothing was applied, and a change is shown first");
  await press(page, "Confirm the map");
  const map = await saveMap();
  assert.match(map, /confirmed = true/);
  await press(page, "Apply");

  assert.equal((await upload(page, "LOANS", list, "next.csv", "not a map")).status(), 422);
  await upload(page, "LOANS", list.replace("M-1", "M-2"), "next.csv", map);
  assert.equal(await page.locator(".import-choices select:visible").count(), 0);
  await planLoans(page);
  assert.equal(await figures(page), "1 0 0 0");

  await upload(page, "LOANS", list.replace("单据", "凭证").replace("<b>丙档", "了结"), "changed.csv", map);
  assert.match(await text(page), /“单据” is no longer in the file/);
  assert.deepEqual(await page.locator(".import-choices tbody th:visible").allInnerTexts(), ["凭证", "Loan number", "了结"]);
  await checkAllWidths(page);
  await page.getByLabel("凭证").selectOption("loan");
  await page.getByLabel("了结").selectOption("SETTLED");
  await page.getByLabel("This list corrects").check();
  await planLoans(page);
  assert.match(await examples(), /Loan M-1 is repaid, and its flag ends/);
  await press(page, "Confirm the map");
  assert.match(await saveMap(), /丙档.*days = 61/, "codes that this file lacks are kept");
});

test("sheets and hidden rows are chosen", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  const workbook = readFileSync(new URL("../integration/importing/branches.xlsx", import.meta.url));
  await upload(page, "LOANS", workbook, "branches.xlsx");
  await page.getByLabel("North").check();
  await page.getByLabel("South").check();
  await press(page, "Read only these sheets");
  await acceptFields(page);
  await planLoans(page);
  assert.match(await text(page), /XLSX · 2 rows/);
  await page.getByLabel("Also read hidden").check();
  await press(page, "Confirm the map");
  assert.match(await text(page), /XLSX · 3 rows/, "a change is shown before it is confirmed");
  await press(page, "Confirm the map");
  assert.equal(await figures(page), "3 0 0 0");
});

test("a column gets its own unit and qualifiers", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  await upload(page, "LOANS", `借据号,身份证号,逾期天数,逾期总额,贷款余额,告知编号\nV-1,${idNumber(65)},95,1200,9000000,N-1\n`);
  await acceptFields(page);
  await page.getByText("Show the rest of the map").click();
  assert.ok(await page.getByLabel("A total").isChecked());
  await checkAllWidths(page);
  await page.getByLabel("A total").uncheck();
  await page.getByLabel("Unit of “逾期总额”").selectOption("1000");
  await planLoans(page);
  // Once one column has another unit, that of the others is no longer guessed.
  await page.getByLabel("Unit of amounts").selectOption("1");
  await planLoans(page);
  assert.match(await page.locator("#examples").innerText(), /1200000\.00/);
  assert.ok(!(await page.getByLabel("A total").isChecked()));
  await press(page, "Confirm the map");
  assert.equal(await figures(page), "1 0 0 0");
});

test("a month in another language is asked about", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  await upload(page, "LOANS", `loan,id_number,dpd,closed_at\nT-1,${idNumber(66)},0,15 Mei 2026\n`);
  await acceptFields(page);
  await page.getByLabel("mei", { exact: true }).selectOption({ label: "Month 5" });
  await planLoans(page);
  assert.match(await page.locator("#examples").innerText(), /Loan T-1 is repaid/);
});

test("the form asks for the overdue amount, warns without one, and adds up its parts", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  await upload(page, "LOANS", `loan,id_number,dpd,qa,qb,notice_ref\nU-1,${idNumber(60)},95,3.00,0.50,N-1\n`);
  await planLoans(page);
  assert.deepEqual(await page.locator("#fields .undecided label[for]").allInnerTexts(), [
    "Loan status",
    "Overdue amount",
  ]);
  await acceptFields(page);
  await planLoans(page);
  assert.match(await page.locator("#examples").innerText(), /even trivial arrears are flagged/);

  await press(page, "Change the fields");
  const amount = page.locator(".import-field:has(#field-overdue_amount)");
  await amount.getByText("More columns").click();
  await amount.getByLabel("qb (0.50)").check();
  await acceptFields(page, { overdue_amount: 3 });
  await page.getByLabel("Unit of amounts").selectOption("1");
  await planLoans(page);
  assert.match(await page.locator("#examples").innerText(), /95 days overdue with 3\.50 in arrears/);
});

test("the form asks for the day of the list", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  const list = `loan,id_number,dpd,Overdue Amount,Corte,notice_ref\nDAY-1,${idNumber(71)},0,0,2025-01-31,N-1\n`;
  await upload(page, "LOANS", list);
  const open = () => page.locator("#fields .undecided label[for]").allInnerTexts();
  assert.deepEqual(await open(), ["Loan status", "Whether written off", "Day of the list"]);
  assert.equal(await page.locator("#sharing").count(), 0, "the node has no counter");
  await page.locator("#as_of_time").fill("18:00");
  await acceptFields(page, { list_day: 4 });
  await page.locator("#amount_unit").selectOption("1");
  await planLoans(page);
  assert.match(await page.locator("#examples").innerText(), /dated more than a day away/);
});

test("with a counter, a new map says whether running loans are shared, and an import can differ", async (t) => {
  const demo = new Server(["demo", "--console", "--lang", "en", "-o", "json"], { TMPDIR: temporaryDirectory() });
  t.after(() => demo.stop());
  const [{ link }] = (await demo.report()).sign_in;
  const page = await openPage(t, { url: link });
  await page.goto(link);
  const examples = () => page.locator("#examples").innerText();
  await upload(page, "LOANS", `loan,id_number,dpd,Cair,notice_ref\nS-1,${idNumber(80)},0,2024-06-01,N-1\n`);
  await acceptFields(page);
  await page.locator("#running_loans").selectOption("per_import");
  await planLoans(page);
  assert.match(await examples(), /Nothing says whether other lenders may count/);
  await checkAllWidths(page);

  await page.locator("#sharing").selectOption("private");
  await planLoans(page);
  assert.match(await examples(), /Loan S-1 /);

  await page.locator("#sharing").selectOption("");
  await page.locator("#running_loans").selectOption("shared");
  await planLoans(page);
  assert.deepEqual(await page.locator("#fields .undecided label[for]").allInnerTexts(), ["Loan date"]);
  await acceptFields(page, { granted_at: 3 });
  await press(page, "Confirm the map");
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("Save the map").click()]);
  assert.match(readFileSync(await download.path(), "utf8"), /running_loans = "shared"/);
});

test("a map makes a list complete, and the work list has the loans that it lacks", async (t) => {
  const [lender] = await startConsortium({ config });
  const [ownSite, ownToken] = [await lender.startConsole(), await lender.createToken("li")];
  const page = await signIn(t, ownSite, ownToken, { language: "en" });
  const list = (first) =>
    table("loan,id_number,dpd,notice_ref", 8 - first, (n) => `C-${first + n},${idNumber(90 + first + n)},${first + n ? 0 : 65},N-1`);
  const plan = async (daysAgo) => {
    await page.locator("#as_of").fill(new Date(Date.now() - daysAgo * 86_400_000).toISOString().slice(0, 10));
    await press(page, /Show the plan|Show example rows/);
  };

  await upload(page, "LOANS", list(0), "cards.csv");
  await acceptFields(page);
  const name = await page.locator("#complete_list option", { hasText: "Yes" }).getAttribute("value");
  assert.match(name, /^cards-[0-9a-f]{6}$/);
  await page.locator("#complete_list").selectOption(name);
  await plan(12);
  await press(page, "Confirm the map");
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("Save the map").click()]);
  const map = readFileSync(await download.path(), "utf8");
  await press(page, "Apply");

  // The map and the date are enough.
  await upload(page, "LOANS", list(6), "cards.csv", map);
  await plan(11);
  await press(page, "Apply");
  assert.match(await text(page), /1 overdue loan has left the list[^]*C-0/);
  assert.match(await text(page), /6 of them do not end until a person confirms it/);
  await checkAllWidths(page);

  for (const language of ["zh", "en"]) {
    const work = await signIn(t, ownSite, ownToken, { language });
    for (const path of ["/work", "/work/lists"]) {
      await work.goto(path);
      assert.match(await text(work), new RegExp(name));
      await checkAllWidths(work);
    }
  }
  await page.goto("/work");
  assert.match(await text(page), /Overdue loan C-0 has left its list/);
  await navigating(page, () => page.getByRole("link", { name: /6 loans have left the list/ }).click());
  await page.getByLabel("Reason").fill("The cards are sold");
  await navigating(page, () => page.getByRole("button", { name: /^Confirm/ }).click());
  assert.match(await text(page), /The absent loans are confirmed[^]*Then the next list ends the loan/);

  await upload(page, "LOANS", list(6), "cards.csv", map);
  await plan(2);
  assert.match(await text(page), /1 overdue loan ends with this list/);
  await press(page, "Apply");
  assert.equal(await figures(page), "0 0 0 2 0 6");
});

test("a list is read in the node's time zone, which its map keeps", async (t) => {
  const [kenyan] = await startConsortium({ config: 'country = "KE"\ntime_zone = "Africa/Nairobi"' });
  const page = await signIn(t, await kenyan.startConsole(), await kenyan.createToken("li"), { language: "en" });
  await upload(page, "LOANS", "loan,id_number,dpd,notice_ref\nK-1,99000002,95,N-1\n");
  assert.match(await text(page), /time zone Africa\/Nairobi/);
  await acceptFields(page);
  await planLoans(page);
  await press(page, "Confirm the map");
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("Save the map").click()]);
  assert.match(readFileSync(await download.path(), "utf8"), /time_zone = "Africa\/Nairobi"/);
});

test("a past list is loaded as history, under the date that the person confirms", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  const list = table("数据日期：2020-01-31\r\nloan,id_number,days_overdue,notice_ref", 2, (n) => `P-${n},${idNumber(70 + n)},${n * 95},N-1`);
  await upload(page, "LOANS", list);
  assert.match(await text(page), /This file needs no map[^]*The file says: “数据日期/);
  await page.getByLabel("This is a past list").check();
  await planLoans(page);
  assert.match(await text(page), /is not the date given for this import/);
  await page.locator("summary", { hasText: "More options" }).click();
  await page.getByLabel("The date that I entered is right").check();
  await planLoans(page);
  assert.match(await text(page), /Flagged as history[^]*No borrower's measure changes[^]*differs from the date/);
  await checkAllWidths(page);
  await press(page, "Apply");
  assert.equal(await figures(page), "1 1");
});

test("the quota interrupts an import, and a second upload continues it", async (t) => {
  const page = await signIn(t, boltSite, await bolt.createToken("wang", ["flag"]), { language: "en" });
  const list = table("loan,id_number,days_overdue,notice_ref", 6, (n) => `Q-${n},${idNumber(100 + n)},45,N-1`);
  await upload(page, "LOANS", list);
  await planLoans(page);
  assert.match(await text(page), /2 loans do not fit into the quota now/);
  await press(page, "Apply");
  assert.match(await text(page), /not finished[^]*2 loans remain/);
  await checkAllWidths(page);

  await page.goto("/import");
  assert.equal(await page.locator("input[name=kind]").count(), 1, "the role allows loans only");
  await eventually("the quota has room", async () => {
    const borrower = { identifiers: [{ idType: "ID_TYPE_ID_NUMBER", value: idNumber(99) }] };
    const loans = [{ loan: "probe", borrower, status: "LOAN_STATUS_CURRENT", asOf: `${yesterday}T00:00:00Z` }];
    return !Number((await bolt.call("Loans/PreviewLoans", { loans })).quota.used ?? 0);
  });
  await upload(page, "LOANS", list);
  await planLoans(page);
  assert.match(await text(page), /2 with changes, 4 unchanged/);
  await press(page, "Apply");
  assert.match(await text(page), /Import finished/);
});

test("only the plan on the screen is applied, once, and many removals need a confirmation", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  const customers = (count) => table("reference,id_number", count, (n) => `C-${n},${idNumber(200 + n)}`);
  const registered = async () => (await acme.call("Customers/ListCustomers")).customers?.length ?? 0;
  await upload(page, "CUSTOMERS", customers(30));
  await planCustomers(page, "keep");
  const version = await page.locator("[name=version]").inputValue();
  await Promise.all([1, 2].map(() => post(page, `${page.url()}/apply`, { why, version })));
  await eventually("the customers are imported", async () => (await registered()) === 30);
  await page.reload();
  await page.getByText("Import finished").waitFor();
  assert.equal(await figures(page), "30 0 0 0");

  await upload(page, "CUSTOMERS", customers(5));
  await planCustomers(page, "keep");
  const harmless = await page.locator("[name=version]").inputValue();
  await navigating(page, () => page.getByText("Change columns or answers").click());
  await planCustomers(page, "remove");
  assert.match(await text(page), /25 of your 30 customers are not in the file/);
  await page.getByLabel("up to 25 customers").check();
  await press(page, "Show the plan");
  assert.equal(await figures(page), "0 0 5 25");
  assert.match(await (await post(page, `${page.url()}/apply`, { why, version: harmless })).text(), /out of date/);
  assert.equal(await registered(), 30);
  await press(page, "Apply");
  assert.equal(await registered(), 5);
});

test("a customer list can correct wrong identifiers", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  const list = (n) => `reference,id_number\nW-1,${idNumber(n)}\n`;
  const measure = (n) => acme.cli(["lookup", ...CONSENT, "--id-number", idNumber(n)]);
  await upload(page, "CUSTOMERS", list(290));
  await planCustomers(page, "keep");
  await press(page, "Apply");
  await acme.cli("review override --customer W-1 --measure LOCK --until 1d --by li --why test".split(" "));
  assert.match(await measure(290), /LOCK/);

  await upload(page, "CUSTOMERS", list(291));
  await page.getByLabel("The earlier identifiers of these customers were wrong").check();
  await planCustomers(page, "keep");
  await press(page, "Apply");
  assert.match(await measure(291), /LOCK/);
  assert.doesNotMatch(await measure(290), /LOCK/);
});

test("uploads are limited, and belong to one session", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  assert.equal((await upload(page, "LOANS", Buffer.alloc(33 << 20, "a"))).status(), 413);
  assert.match(await text(page), /larger than 32 MB/);
  await upload(page, "LOANS", Buffer.concat(Array(100).fill(gzipSync(Buffer.alloc(1 << 20, "a")))));
  assert.match(await text(page), /after unpacking/);
  await checkAllWidths(page);

  const list = `reference,id_number\nA-1,${idNumber(300)}\n`;
  for (let count = 0; count < 3; count++) await upload(page, "CUSTOMERS", list);
  const url = page.url();
  assert.equal((await upload(page, "CUSTOMERS", list)).status(), 429);
  await checkAllWidths(page);

  assert.equal(await page.locator("input[value=ACTIVITY]").count(), 0, "the node has no counter");

  const other = await signIn(t, site, token, { language: "en" });
  assert.equal((await other.goto(url)).status(), 404);
  assert.match(await text(other), /Upload the file again/);
  const clerk = await signIn(t, site, await acme.createToken("clerk", ["lookup"]), { language: "en" });
  assert.equal((await clerk.goto("/import")).status(), 403);
});

test("an import that the node's restart interrupts says what remains, and continues", async (t) => {
  const page = await signIn(t, site, token, { language: "en" });
  const plan = async (first, others) => {
    await upload(page, "CUSTOMERS", table("reference,id_number", 300, (n) => `B-${first + n},${idNumber(1000 + first + n)}`));
    await planCustomers(page, others);
  };
  await plan(0, "remove");
  await press(page, "Apply");

  // Customers are removed after the new ones are added, so the restart comes between two calls.
  await plan(30, "remove");
  await interruptApply(page, "B-0", () => acme.node.stop("SIGKILL"));
  await acme.start();
  await acme.ready();
  await page.reload();
  assert.match(await text(page), /\b30 entries remain to be sent/);
  await checkAllWidths(page);
  await press(page, "Continue");
  await press(page, "Apply");
  assert.equal(await figures(page), "0 0 300 30");
});

test("revoking the token stops its import", async (t) => {
  const page = await signIn(t, site, await acme.createToken("leaver", ["watch"]), { language: "en" });
  await upload(page, "CUSTOMERS", table("reference,id_number", 2500, (n) => `R-${n},${idNumber(10_000 + n)}`));
  await planCustomers(page, "keep");
  await interruptApply(page, 45_000, () => acme.cli(["token", "revoke", "leaver"]));
  // Batches are sent together, so the pause may come before any of them is complete.
  const imported = (await acme.cli(["customers", "list"])).match(/R-\d+/g)?.length ?? 0;
  assert.ok(imported < 2500, `${imported} customers`);
  await page.reload();
  assert.match(page.url(), /sign-in/);
});

test("after a restore, the plan counts the withheld arrears and names both remedies", async (t) => {
  const [restored, peer] = await startConsortium({ members: [{ id: "acme" }, { id: "bolt" }], config });
  const [backup, data] = ["backup", "data"].map((name) => join(restored.directory, name));
  await restored.cli(["store", "backup", "--out", backup]);
  await restored.flag(idNumber(1));
  await peer.waitForMeasure(idNumber(1), "REVIEW");
  await restored.stop();
  rmSync(data, { recursive: true });
  await interlock(["store", "restore", "--backup", backup, "--data", data]);
  await restored.start();
  await eventually("the node signs", async () => !(await restored.call("Operator/GetStatus")).notSigning);

  const page = await signIn(t, await restored.startConsole(), await restored.createToken("li"), { language: "en" });
  await upload(page, "LOANS", table("loan,id_number,days_overdue,notice_ref", 2, (n) => `R-${n},${idNumber(2 + n)},65,N-1`));
  await planLoans(page);
  assert.match(await text(page), /2 loans are withheld[^]*The next list flags them[^]*as a correction/);
});
