// With strict four eyes: changes that need a second person, and an undo by a colleague.

import assert from "node:assert/strict";
import { test } from "node:test";

import { ALL_ROLES, checkAllWidths, follow, idNumber, navigating, openPage, search, signIn, startConsortium, subject, submitAction } from "./harness/index.mjs";

const [acme, bolt, cove] = await startConsortium({
  members: [{ id: "acme" }, { id: "bolt", name: "Bolt Finance" }, { id: "cove", quota: "2/1h" }],
});
const site = await acme.startConsole();
const li = await acme.createToken("li", ALL_ROLES, ["--person", "李娜"]);
const wang = await acme.createToken("wang", ALL_ROLES, ["--person", "王磊"]);

const text = (page) => page.locator("main").innerText();

async function press(page, name, why) {
  if (why) await page.locator("#why").fill(why);
  await follow(page.getByRole("button", { name, exact: true }));
  await page.locator("main:not(:has(progress)) ~ footer").waitFor();
}

async function openRequest(page) {
  await page.goto("/work/approvals");
  await follow(page.locator("table.queue tbody a").first());
  await checkAllWidths(page);
}

async function requestImport(clerk, n) {
  await clerk.goto("/import");
  await clerk.locator("input[value=LOANS]").check();
  const buffer = Buffer.from(`loan,id_number,dpd,overdue_amount,notice_ref\nL-${n},${idNumber(n)},95,8400,N-1\n`);
  await clerk.locator("#file").setInputFiles({ name: "<b>list.csv", mimeType: "text/csv", buffer });
  await press(clerk, "Upload and check");
  await clerk.locator("#as_of").fill(new Date(Date.now() - 86_400_000).toISOString().slice(0, 10));
  await clerk.locator("#measure").selectOption("LOCK");
  for (const select of await clerk.locator("#fields .undecided select").all()) await select.selectOption("none");
  await press(clerk, "Accept the fields");
  await clerk.locator("#complete_list").selectOption("no");
  await press(clerk, "Show example rows");
  await press(clerk, "Confirm the map");
  await press(clerk, "Apply", "Monthly list");
  assert.match(await clerk.locator("#pending").innerText(), /needs a second person/);
}

test("a dispute lifts a lock only once a second person approves it", async (t) => {
  await acme.flag(idNumber(1), { severity: "CRITICAL" });
  await bolt.flag(idNumber(1), { severity: "CRITICAL" });
  await Promise.all([acme, bolt].map((it) => it.waitForMeasure(idNumber(1), "LOCK")));
  const [clerk, checker] = [await signIn(t, site, li), await signIn(t, site, wang, { language: "zh" })];
  await search(clerk, idNumber(1));
  await follow(clerk.locator('a[href*="/action/dispute?"]').first());
  assert.match(await text(clerk), /Needs a second person/);
  await submitAction(clerk, "REPAID", "Shows a receipt");
  assert.match(await text(clerk), /Not in effect yet[^]*Open a dispute/);
  assert.equal(await acme.measure(idNumber(1)), "LOCK");

  await openRequest(checker);
  assert.match(await checker.locator("#decision").innerText(), /提出异议[^]*李娜[^]*自动生效[^]*借款人称：“已还清[^]*锁定\s*→\s*降额/);
  await submitAction(checker, "YES");
  await bolt.waitForMeasure(idNumber(1), "REDUCE_LIMIT");
});

test("an import is approved before any row is sent, and a colleague undoes it", async (t) => {
  const [clerk, colleague] = [await signIn(t, site, li), await signIn(t, site, wang, { language: "zh" })];
  await requestImport(clerk, 2);
  assert.match(await clerk.locator("#next-step").innerText(), /upload “<b>list\.csv” again.*Save the map/);
  await colleague.goto("/imports");
  await follow(colleague.getByRole("link", { name: "list.csv" }));
  const map = await colleague.request.get(await colleague.locator("#next-step a").getAttribute("href"));
  assert.match(await map.text(), /dpd = "days_overdue"/, "another session gets the map too");

  await openRequest(colleague);
  assert.match(await text(colleague), /Monthly list[^]*不会自动导入[^]*<b>list\.csv.*已采取的措施：锁定[^]*无限制\s*→\s*降额/);
  await press(colleague, "批准", "已核对");
  assert.equal(await acme.measure(idNumber(2)), "NONE");
  const today = async () => (await clerk.request.get("/")).text();
  assert.match(await today(), /start the import again/);
  await press(clerk, "Apply");
  await bolt.waitForMeasure(idNumber(2), "REDUCE_LIMIT");
  assert.doesNotMatch(await today(), /start the import again/);

  await colleague.goto("/imports");
  await checkAllWidths(colleague);
  await follow(colleague.getByRole("link", { name: "list.csv" }));
  assert.match(await colleague.locator("#undo").innerText(), /删除 1 条[^]*降额\s*→\s*无限制/);
  assert.match(await text(colleague), /撤销须经第二人批准/);
  await checkAllWidths(colleague);
  await press(colleague, "撤销此次导入", "名单有误");
  assert.equal(await colleague.locator("#state").innerText(), "已完成");
  assert.match(await colleague.locator("#pending").innerText(), /已申请撤销/);
  await checkAllWidths(colleague);
  await clerk.goto(colleague.url());
  assert.equal(await clerk.getByRole("button", { name: "Undo this import" }).count(), 0);
  await follow(clerk.getByRole("link", { name: "Open the request" }));
  await checkAllWidths(clerk);
  await press(clerk, "Approve", "It was the wrong list");
  await bolt.waitForMeasure(idNumber(2), "NONE");
  await colleague.reload();
  assert.match(await text(colleague), /已撤销[^]*撤销人\s*王磊/);
  assert.equal(await colleague.locator("#pending").count(), 0);
});

test("the previews of a loan report and a recall say whether they need a second person", async (t) => {
  const page = await signIn(t, site, li);
  const needsApproval = async () => {
    await follow(page.locator("#show-preview"));
    await page.locator("#preview").waitFor();
    return (await text(page)).includes("Needs a second person");
  };
  await search(page, idNumber(3));
  await follow(page.getByRole("link", { name: "Report or correct a loan" }));
  await page.locator("[name=loan]").fill("L-3");
  await page.locator("[name=notice_ref]").fill("N-1");
  await page.locator("[name=status]").selectOption("WRITTEN_OFF");
  await page.locator("[name=applied_measure]").selectOption("LOCK");
  assert.equal(await needsApproval(), true);
  await checkAllWidths(page);

  for (const [n, measure] of [[4, "LOCK"], [5, "OBSERVE"]]) {
    await acme.flag(idNumber(n), { appliedMeasure: `MEASURE_${measure}`, ruleVersion: `v${n}` });
    await page.goto("/recall");
    await page.locator("[name=from]").fill("2020-01-01T00:00");
    await page.locator("[name=rule_version]").fill(`v${n}`);
    await page.locator("[name=cause]").selectOption("ERROR");
    await page.locator("[name=replaced]").selectOption("LEAVE");
    assert.equal(await needsApproval(), measure === "LOCK");
  }
});

test("the approval of a moved loan previews both borrowers", async (t) => {
  const asOf = new Date(Date.now() - 86_400_000).toISOString();
  const state = { loan: "L-6", asOf, status: "LOAN_STATUS_OVERDUE", daysOverdue: 95, appliedMeasure: "MEASURE_LOCK" };
  const report = (n, correction) => ({ loans: [{ ...state, correction, borrower: { identifiers: [subject(idNumber(n)).identifier] } }] });
  await acme.call("Loans/ReportLoans", report(6, false));
  await assert.rejects(acme.call("Loans/ReportLoans", report(7, true), li), /APPROVAL_PENDING/);
  const page = await signIn(t, site, wang);
  await openRequest(page);
  const effect = await page.locator("#effect").innerText();
  assert.match(effect, /Reduced limit\s*→\s*No restriction/);
  assert.match(effect, /No restriction\s*→\s*Reduced limit/);
  assert.doesNotMatch(await text(page), /no reason given/);
  await submitAction(page, "YES");
  await acme.waitForMeasure(idNumber(6), "NONE");
});

test("an approver is asked again when a request would now lock somebody", async (t) => {
  const page = await signIn(t, site, wang);
  const effect = () => page.locator("#effect").innerText();
  const draft = { reason: "REASON_OVERDUE", severity: "SEVERITY_CRITICAL", confidence: 100, appliedMeasure: "MEASURE_LOCK" };
  // Requests about one borrower and about several have different pages.
  for (const people of [[8], [9, 10]]) {
    const approve = () => (people.length === 1 ? submitAction(page, "YES", "Checked") : press(page, "Approve", "Checked"));
    const flags = people.map((n) => ({ ...draft, subject: subject(idNumber(n)) }));
    await assert.rejects(acme.call("Platform/RaiseFlags", { flags }, li), /APPROVAL_PENDING/);
    await page.goto("/work/approvals");
    await follow(page.locator("table.queue tbody a").first());
    const expected = people.length === 1 ? /applies “Locked” itself.*“Reduced limit” would apply/ : /No restriction\s*→\s*Reduced limit\s*2 borrowers/;
    assert.match(await effect(), expected);

    const first = idNumber(people[0]);
    await bolt.flag(first, { severity: "CRITICAL" });
    await acme.waitForMeasure(first, "REDUCE_LIMIT");
    await approve();
    assert.match(await page.locator("#error").innerText(), /The effect has changed/);
    assert.match(await effect(), /Reduced limit\s*→\s*Locked\s*1 borrower/);
    assert.equal(await page.locator("#why").inputValue(), "Checked");

    await approve();
    assert.match(await page.locator("#flash").innerText(), /Reduced limit → Locked for 1 borrower/);
    await bolt.waitForMeasure(first, "LOCK");
  }
  await page.goto("/audit");
  assert.match(await text(page), /Request #\d+, approved by 王磊[^]*Reduced limit\s*→\s*Locked/);
  await checkAllWidths(page);
});

test("an import that would now lock somebody stops, and continues after another approval", async (t) => {
  const [clerk, checker] = [await signIn(t, site, li), await signIn(t, site, wang)];
  const approve = async (expected) => {
    await checker.goto("/work/approvals");
    await follow(checker.locator("table.queue tbody a").first());
    assert.match(await text(checker), expected);
    await press(checker, "Approve", "Checked");
  };
  await requestImport(clerk, 11);
  await approve(/No restriction\s*→\s*Reduced limit/);
  await bolt.flag(idNumber(11), { severity: "CRITICAL" });
  await acme.waitForMeasure(idNumber(11), "REDUCE_LIMIT");
  await press(clerk, "Apply");
  assert.match(await text(clerk), /Reduced limit → Locked for 1 borrower/);
  await approve(/This import stopped[^]*Reduced limit\s*→\s*Locked/);
  await press(clerk, "Continue");
  await press(clerk, "Apply", "Monthly list");
  await bolt.waitForMeasure(idNumber(11), "LOCK");
});

test("a recall whose restore does not fit the quota shows the effect of the recall alone", async (t) => {
  await cove.flag(idNumber(12), { severity: "HIGH" });
  await cove.flag(idNumber(12), { severity: "CRITICAL", ruleVersion: "v12" });
  const page = await signIn(t, await cove.startConsole(), await cove.createToken("li", ALL_ROLES, ["--person", "李娜"]));
  await page.goto("/recall");
  await page.locator("[name=from]").fill("2020-01-01T00:00");
  await page.locator("[name=rule_version]").fill("v12");
  await page.locator("[name=cause]").selectOption("ERROR");
  await page.locator("[name=replaced]").selectOption("RESTORE");
  await follow(page.locator("#show-preview"));
  assert.match(await page.locator("#preview").innerText(), /No restriction\s*1 borrower\s*Flags recalled[^]*cannot include the earlier flags/);
});

test("a backend's token does not sign in", async (t) => {
  const page = await openPage(t, site);
  await page.goto("/");
  await page.locator("input[name=token]").fill(await acme.createToken("loans", ALL_ROLES, ["--backend"]));
  await navigating(page, () => page.keyboard.press("Enter"));
  assert.match(await text(page), /belongs to a backend/);
});

test("a blocked loan is found on the work list, and reinstated by two people", async (t) => {
  const report = async (daysOverdue) => {
    const loan = {
      loan: "<b>L-40",
      borrower: { identifiers: [subject(idNumber(40)).identifier] },
      asOf: new Date().toISOString(),
      status: "LOAN_STATUS_OVERDUE",
      daysOverdue,
      appliedMeasure: "MEASURE_LOCK",
    };
    return (await acme.call("Loans/ReportLoans", { loans: [loan] })).outcomes[0];
  };
  const flag = (await report(95)).statements[0].statement;
  await acme.call("Platform/OpenDispute", { flag, ground: "DISPUTE_GROUND_REPAID" });
  await acme.call("Platform/ResolveDispute", { flag, outcome: "OUTCOME_UPHELD" });
  assert.equal((await report(96)).result, "LOAN_RESULT_NOT_IN_EFFECT");

  const checker = await signIn(t, site, await acme.createToken("zhao", ["review"], ["--person", "赵敏"]));
  await checker.goto("/work?kind=loans");
  assert.match(await text(checker), /Loan <b>L-40: Blocked[^]*upheld on[^]*Awaits a colleague who reports loans/);

  const clerk = await signIn(t, site, li);
  await search(clerk, idNumber(40));
  assert.equal(await clerk.getByRole("link", { name: "Reinstate" }).count(), 1);
  await checkAllWidths(clerk);
  await clerk.goto("/");
  await follow(clerk.getByRole("link", { name: "Loans to check" }));
  await follow(clerk.getByRole("link", { name: "Work through the list" }));
  await checkAllWidths(clerk);
  await clerk.locator("#notice-ref").fill("N-2");
  await submitAction(clerk, null, "The payment bounced");
  await clerk.goto("/work?kind=loans");
  assert.match(await text(clerk), /Reinstatement awaits a second person/);

  await checker.goto("/work?kind=approvals");
  await follow(checker.locator("tr", { hasText: "Reinstate a loan" }).locator("th a"));
  assert.match(await text(checker), /New notice: /);
  await submitAction(checker, "YES");
  await bolt.waitForMeasure(idNumber(40), "REDUCE_LIMIT");
  await clerk.reload();
  assert.doesNotMatch(await text(clerk), /L-40/);
});
