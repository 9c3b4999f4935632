// With a counter: explaining and disputing an application check, and the counter's outage.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";

import {
  CONSENT,
  Server,
  checkAllWidths,
  chooseLanguage,
  eventually,
  follow,
  idNumber,
  interlock,
  openPage,
  reserveAddress,
  search,
  signIn,
  startConsortium,
  submitAction,
  temporaryDirectory,
  unfold,
} from "./harness/index.mjs";

// The demo has a counter that needs no database.
const demo = new Server(["demo", "--console", "--lang", "en", "-o", "json"], { TMPDIR: temporaryDirectory() });
after(() => demo.stop());
const { sign_in: accounts, examples } = await demo.report();
const ring = examples.find(({ about }) => about.includes("fraud ring"));
const device = ring.about.split(" ").at(-1);

// Nothing listens at the address of acme's counter. bolt's consortium has none.
const keys = temporaryDirectory();
await interlock(["key", "generate", "--out", keys]);
await interlock(["key", "generate", "--pepper", join(keys, "counter.key")]);
const config = `[counter]
addresses = ["${reserveAddress()}"]
public_key = "${readFileSync(join(keys, "feed.pub"), "utf8").trim()}"
key = "${join(keys, "counter.key")}"`;
const [acme] = await startConsortium({ members: [{ id: "acme", config }], counterKey: join(keys, "counter.key") });
const [bolt] = await startConsortium({ members: [{ id: "bolt" }] });

const text = (page, selector = "main") => page.locator(selector).innerText();
const open = (page, name) => follow(page.getByRole("link", { name }).first());

async function enter(t, name) {
  const { link } = accounts.find((account) => account.name === name);
  const page = await openPage(t, { url: link });
  await page.goto(link);
  return page;
}

async function press(page, name) {
  await follow(page.getByRole("button", { name, exact: true }));
  await page.locator("main:not(:has(progress)) ~ footer").waitFor();
}

async function personReport(page) {
  const headers = { origin: new URL(page.url()).origin };
  return (await page.request.post(`${page.url()}/report`, { form: { why: "Access request" }, headers })).text();
}

test("the case gives a check's counts, and the letter only its reason", async (t) => {
  const page = await enter(t, "chen.jing");
  await search(page, ring.search);
  assert.match(await text(page, ".verdict"), /^Ask for proof\s+Our last application check/);
  assert.match(await text(page, "#check"), /used the same device.*to 4 lenders within 7 days/s);
  const cells = (type) => page.locator("#check tr", { hasText: type }).locator("td").allInnerTexts();
  assert.deepEqual(await cells("Phone"), Array(4).fill("Fewer than three"));
  assert.match((await cells("Device")).join(), /^Fewer than three,3 people.*,5 people.*,8 people\s+at 4 lenders; 3 defaulted$/s);
  assert.equal(await page.locator("#attributes dd", { hasText: "Unknown" }).count(), 3);
  assert.match(await unfold(page, "#letter-card"), /The device in your application has also been used/);
  assert.doesNotMatch(await unfold(page, "#letter-card"), /\d (other )?people|default/);
  await checkAllWidths(page);
  await chooseLanguage(page, "zh");
  await page.reload();
  assert.match(await text(page, "#check"), /补充证明.*少于 3 人.*8 人/s);
  await checkAllWidths(page);
});

test("a check never replaces the account's measure, and a missing one is not an all-clear", async (t) => {
  const page = await enter(t, "chen.jing");
  await search(page, examples[0].search);
  assert.match(await text(page, ".verdict"), /No credit can be given/);
  assert.match(await text(page, "#check"), /called for no measure/);
  await search(page, idNumber(1));
  assert.match(await text(page, "#answer"), /at other lenders are unknown/);
});

test("a drawdown check is named as one, in both languages", async (t) => {
  const sandbox = new Server(["dev", "--listen", "127.0.0.1:0", "-o", "json"], { TMPDIR: temporaryDirectory() });
  const { socket, console: link, identifiers } = await sandbox.report();
  const page = await openPage(t, { url: link });
  t.after(() => sandbox.stop());
  const borrower = identifiers.find((it) => it.device === "dev-owes").id_number;
  const run = (command) => interlock([...command.split(" "), "--id-number", borrower, "--node", socket]);
  async function shows(language, title, answer) {
    await chooseLanguage(page, language);
    await search(page, borrower);
    assert.match(await text(page, "#check"), title);
    assert.match(await text(page, "#history"), title);
    assert.match(await text(page, "#answer"), answer);
  }

  await run("activity record --kind GRANTED --case-ref L-1");
  await run(`loan check L-1 ${CONSENT.join(" ")}`);
  await page.goto(link);
  await shows("en", /Last drawdown check/, /Our last drawdown check, on .*, called for this/);
  await shows("zh", /最近一次提款核查/, /核查提款的结果。账户本身没有措施/);

  await run("review override --measure OBSERVE --until 1d --by li --why verified");
  await shows("en", /Last drawdown check/, /Our last drawdown check, on .*, before any manual action/);
  await shows("zh", /最近一次提款核查/, /核查提款的结果为“.+”（未计入人工处理）/);
});

test("a clerk disputes a device, and another lender answers", async (t) => {
  const page = await enter(t, "li.na");
  await search(page, ring.search);
  await open(page, "Dispute a phone, card or device");
  await page.locator("#id-type").selectOption("PHONE");
  await page.locator("#identifier").fill(device);
  assert.equal((await submitAction(page, "NOT_MINE")).status(), 422);
  await checkAllWidths(page);
  await page.locator("#id-type").selectOption("DEVICE");
  await submitAction(page, "NOT_MINE");
  assert.match(await text(page, "#flash"), /The dispute is open/);
  assert.match(await text(page, "#history"), /Use of a device/);
  assert.doesNotMatch(await text(page, "#history"), /Use of a phone/);
  assert.ok(!(await page.content()).includes(device));

  const answerer = await enter(t, "zhao.min");
  await answerer.goto("/work/disputes");
  const links = answerer.locator("table.queue tr", { hasText: "Use of a device" }).locator("th a");
  assert.equal(await links.count(), 2);
  await follow(links.first());
  assert.match(await text(answerer, "#decision"), /AP22-\d+.*The application itself stays.*Forwarded by.*say when it was opened/s);
  await checkAllWidths(answerer);
  await submitAction(answerer, "UPHELD");
  assert.match(await text(answerer, "#flash"), /Your answer applies/);
  await answerer.goto("/work/disputes");
  assert.equal(await links.count(), 1);
});

test("a card can be disputed for a customer who was found by reference", async (t) => {
  const page = await enter(t, "li.na");
  await search(page, examples.find((example) => example.search.startsWith("C")).search);
  await open(page, "Dispute a phone, card or device");
  await page.locator("#id-type").selectOption("BANK_CARD");
  await page.locator("#identifier").fill("9999 1234 5678 9019");
  await submitAction(page, "NOT_MINE");
  assert.deepEqual((await text(page, "#history")).match(/Use of a \w+/g), ["Use of a bank"]);
});

test("a victim is protected, and their applications are disputed without a count beforehand", async (t) => {
  const page = await enter(t, "li.na");
  await search(page, ring.search);
  await open(page, "Protect a victim");
  await submitAction(page);
  await open(page, "Dispute applications and loans");
  await open(page, "Dispute only the applications");
  assert.match(await text(page, "#decision"), /number is unknown.*cannot be previewed/s);
  await checkAllWidths(page);
  await submitAction(page, "NOT_MINE");
  assert.match(await text(page, "#flash"), /Records disputed: 4\./);
});

test("two lenders' answers to that dispute are one item to tell", async (t) => {
  const page = await enter(t, "li.na");
  const items = page.locator("[data-kind=tell]");
  await page.goto("/work?kind=tell");
  const before = await items.count();
  for (const [answerer, outcome] of [[await enter(t, "zhao.min"), "UPHELD"], [page, "REJECTED"]]) {
    await answerer.goto("/work?kind=disputes");
    await follow(answerer.locator("table.queue tr", { hasText: "An application or loan" }).locator("th a"));
    await submitAction(answerer, outcome);
  }
  await page.goto("/work?kind=tell");
  assert.equal(await items.count(), before + 1);
  await follow(items.filter({ hasText: "different results" }).locator("th a"));
  assert.equal((await text(page, "#decision")).match(/Dispute closed/g).length, 2);
  await submitAction(page);
  await page.goto("/work?kind=tell");
  assert.equal(await items.count(), before);
});

test("the person report refers to the operator, with the pseudonyms", async (t) => {
  const page = await enter(t, "li.na");
  await search(page, ring.search);
  const report = await personReport(page);
  assert.match(report, /Ask the operator.*used the same device.*Pseudonyms at the counter.*>[0-9a-f]{64}</s);
  assert.doesNotMatch(report, /Applications: 0|8 people/);
});

test("an import of activity and its undo say why they show no measures", async (t) => {
  const page = await enter(t, "li.na");
  await page.goto("/import");
  assert.match(await text(page, "#sharing"), /no other lender receives them/);
  await page.locator("input[value=ACTIVITY]").check();
  const yesterday = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10);
  const buffer = Buffer.from(`case_ref,id_number,observed_at\nB-2,${idNumber(2)},${yesterday}\n`);
  await page.locator("#file").setInputFiles({ name: "book.csv", mimeType: "text/csv", buffer });
  await press(page, "Upload and check");
  await page.locator("input[value=GRANTED]").check();
  await press(page, "Show the plan");
  assert.match(await text(page), /affect only later application checks/);
  await page.locator("#why").fill("Loan book");
  await press(page, "Apply");
  await follow(page.locator('a[href^="/imports/"]'));
  assert.match(await text(page, "#undo"), /affect only later application checks/);
  assert.doesNotMatch(await text(page), /your role|second person/);
  await checkAllWidths(page);
});

test("the demo runs the policy that is recommended for five lenders, and has a review queue", async (t) => {
  const page = await enter(t, "li.na");
  await page.goto("/policy/preview");
  // Of the samples, only `cautious` asks for proof after loans from three lenders.
  assert.match(await page.locator("#text").inputValue(), /kind = "GRANTED"\nlenders = 3\nmeasure = "REVIEW"/);
  await search(page, examples.find(({ about }) => about.includes("review queue")).search);
  assert.match(await text(page), /is proposed and awaits approval/);
});

test("a policy preview says what the stored checks cover, and whom they cannot judge", async (t) => {
  const page = await enter(t, "li.na");
  await page.goto("/policy/preview");
  const rule = '[[activity]]\nkind = "APPLIED"\nwithin = "6d"\nlenders = 2\nmeasure = "REDUCE_LIMIT"';
  await page.locator("#text").fill(`${await page.locator("#text").inputValue()}\n${rule}\n`);
  await follow(page.locator("main form button.primary"));
  const notes = await page.locator("#effect .warning").allInnerTexts();
  assert.match(notes.join(), /only for your own applicants.*only their flags count: [1-9]/s);
});

test("the Consortium page shows the counter, or that only flags are shared", async (t) => {
  const page = await enter(t, "li.na");
  await page.goto("/consortium");
  assert.match(await text(page, "#counter"), /Connected.*since midnight UTC: \d.*30 days: 5/s);
  const other = await signIn(t, await bolt.startConsole(), await bolt.createToken("zhao"));
  await other.goto("/consortium");
  assert.equal(await other.locator("#counter").count(), 0);
  assert.match(await text(other, "#sharing"), /They stay at our node/);
  await search(other, idNumber(1));
  assert.doesNotMatch(await text(other), /The counter|Dispute a phone/);
});

test("without a counter, the case shows no counts", async (t) => {
  await bolt.cli(["activity", "check", "--id-number", idNumber(3), "--case-ref", "A-3", ...CONSENT]);
  const page = await signIn(t, await bolt.startConsole(), await bolt.createToken("wang"));
  await search(page, idNumber(3));
  assert.doesNotMatch(await page.locator("main").textContent(), /Lenders applied to|Running loans|counter/i);
  await checkAllWidths(page);
});

test("an outage is attributed to the counter, and shows no counts", async (t) => {
  const page = await signIn(t, await acme.startConsole(), await acme.createToken("li"));
  await search(page, idNumber(1));
  assert.match(await text(page, "#answer .warning"), /The counter is unavailable/);
  assert.match(await unfold(page, "#letter-card"), /Do not send this letter/);
  await checkAllWidths(page);
  assert.match(await personReport(page), /The counter is unavailable/);
  await open(page, "Dispute applications and loans");
  await submitAction(page, "NOT_MINE");
  assert.match(await text(page, "#error"), /The counter is unavailable/);
  await page.goto("/consortium");
  assert.match(await text(page, "#counter"), /Applications cannot be counted/);
  assert.equal(await page.locator("#budget").count(), 0);
  await checkAllWidths(page);
});

test("Today says what is at risk, in both languages", async (t) => {
  const page = await signIn(t, await acme.startConsole(), await acme.createToken("zhao"));
  assert.match(await text(page, "#unprotected"), /The counter cannot be used.* since .* COUNTER$/m);
  await checkAllWidths(page);
  await chooseLanguage(page, "zh");
  await page.reload();
  assert.match(await text(page, "#unprotected"), /计数服务不可用.* COUNTER$/m);

  // The demo's only fault is a member that has exceeded its quota.
  const healthy = await enter(t, "li.na");
  const codes = healthy.locator("#unprotected code");
  await eventually("the node has scanned its store", async () => {
    await healthy.goto("/");
    return (await codes.allInnerTexts()).includes("HELD_RECORDS");
  });
  assert.equal(await codes.count(), 1);
});

test("a new, current loan is reported only once the clerk says whether to share it", async (t) => {
  const page = await enter(t, "li.na");
  await search(page, idNumber(5));
  await open(page, "Report or correct a loan");
  await page.locator("[name=loan]").fill("N-5");
  await page.locator("[name=status]").selectOption("CURRENT");
  async function preview(sharing) {
    await page.locator("[name=sharing]").selectOption(sharing);
    await follow(page.locator("#show-preview"));
    return text(page, "#preview, #error");
  }

  assert.match(await preview(""), /Check “Should other lenders count/);
  assert.match(await preview("KEEP_PRIVATE"), /If you submit this/);
  assert.match(await preview("SHARE"), /Check “Granted on/);
  await page.locator("[name=granted_at]").fill(new Date(Date.now() - 9 * 86_400_000).toISOString().slice(0, 10));
  assert.match(await preview("SHARE"), /If you submit this/);
  await checkAllWidths(page);
});

test("a complaint is answered in part, and its answers are approved, by selecting rows", async (t) => {
  const sandbox = new Server(["dev", "--listen", "127.0.0.1:0", "-o", "json"], { TMPDIR: temporaryDirectory() });
  const { socket, people } = await sandbox.report();
  const [clerk, approver] = await Promise.all(people.map((it) => openPage(t, { url: it.console })));
  t.after(() => sandbox.stop());
  const run = (command, node = socket) => interlock([...command.split(" "), "--id-number", "999999199001010163", "--node", node]);
  for (const n of [1, 2, 3, 4]) await run(`loan report D-${n} --as-of 1d --status CURRENT --record-activity --granted-at ${100 - n}d`);
  await run("activity dispute --ground NOT_MINE");

  async function openComplaint(page, index, row) {
    await page.goto(people[index].console);
    await page.goto("/work");
    await follow(page.locator("table.work tr", { hasText: row }).locator("th a"));
  }

  await openComplaint(clerk, 0, "4 disputes from one complaint");
  await clerk.getByLabel("Select all").check();
  await clerk.getByLabel("Select: Loan D-1").uncheck();
  await clerk.locator("input[value=UPHELD]").check();
  await clerk.locator("#why").fill("Forged signature");
  await checkAllWidths(clerk);
  await press(clerk, "Answer the selected disputes");
  assert.match(await text(clerk, "#flash"), /Loan D-2, Loan D-3, Loan D-4: Not in effect yet/);
  assert.deepEqual(await clerk.locator("#answers th a").allInnerTexts(), ["Loan D-1"]);

  await openComplaint(approver, 1, "Answers to 3 disputes");
  await chooseLanguage(approver, "zh");
  await approver.reload();
  await checkAllWidths(approver);
  await approver.locator("#requests").getByLabel("全选").check();
  await approver.locator("#decision-why").fill("已核对");
  await press(approver, "批准所选申请");
  assert.equal(await approver.locator("#requests").count(), 0);
  assert.equal(await approver.locator("#answers :checked").count(), 0);
});
