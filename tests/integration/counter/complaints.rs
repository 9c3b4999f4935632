//! Staff answer the disputes of one complaint together, at a counter and in the feeds.

use interlock_client::Complaint;
use serde_json::Value;

use super::fixture::{applied, granted};
use super::{Backing, Rig, about, all_sent, check, counts, found};
use crate::eventually;
use crate::importing::{day, person};
use crate::support::approvals::owner;
use crate::support::commands::{audit_log, json};
use crate::support::console_session::ConsoleSession;
use crate::support::consortium::Consortium;
use crate::support::node::{Node, program};
use crate::support::tokens::create;

const DRAWDOWNS: u32 = 12;

pub(super) fn employee(node: &Node, name: &str) -> String {
    let roles = ["--role", "dispute", "--role", "review", "--role", "flag"];
    create(node, name, &[&roles[..], &["--person", name]].concat())
}

/// Runs a command with a token, and returns its exit code and everything that it printed.
fn run(node: &Node, token: &str, line: &str) -> (i32, String) {
    let mut command = program();
    command
        .args(line.split_whitespace())
        .env("INTERLOCK_NODE", node.api())
        .env("INTERLOCK_TOKEN", token);
    let output = command.output().expect("the program starts");
    let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    (output.status.code().expect("it exits"), printed)
}

#[track_caller]
pub(super) fn expect(node: &Node, token: &str, line: &str, (code, text): (i32, &str)) -> String {
    let (exit, printed) = run(node, token, line);
    assert!(
        exit == code && printed.contains(text),
        "{line}: {exit}: {printed}"
    );
    printed
}

/// Waits until a lender's complaints have these numbers of disputes.
pub(super) async fn complaints(node: &Node, sizes: &[usize]) -> Vec<Complaint> {
    eventually("the disputes are listed", async || {
        let all = owner(node).complaints().await.expect("the node answers");
        let found: Vec<_> = all.iter().map(|it| it.disputes.len()).collect();
        (found == sizes).then_some(all).ok_or(format!("{found:?}"))
    })
    .await
}

/// Person 1 applies at acme and draws twelve times. Person 2 applies too.
async fn draw_down(acme: &Node) {
    for who in [1, 2] {
        check(acme, who, &[]).await;
    }
    for number in 1..=DRAWDOWNS {
        let state = format!(
            "--as-of 2d --status CURRENT --record-activity --granted-at {}",
            day(50)
        );
        about(acme, 1, &format!("loan report D-{number} {state}"));
    }
}

/// Both people dispute their activity at bolt. Returns the complaint of person 1.
async fn complain(acme: &Node, bolt: &Node) -> Complaint {
    for who in [1, 2] {
        about(bolt, who, "activity dispute --ground NOT_MINE");
    }
    complaints(acme, &[13, 1]).await.remove(0)
}

/// Reports a loan of person 1 as overdue, and returns its flags so far.
fn default_on(acme: &Node, loan: &str, as_of: &str, days: u32) -> Vec<String> {
    let state =
        format!("--status OVERDUE --days-overdue {days} --applied-measure LOCK --notice-ref N-1");
    about(
        acme,
        1,
        &format!("loan report {loan} --as-of {as_of} {state}"),
    );
    let records = json(acme, &format!("loan records {loan}"));
    let flags = records["flags"].as_array().expect("a list").iter();
    flags.map(|it| text(&it["statement"])).collect()
}

fn text(value: &Value) -> String {
    value.as_str().expect("text").to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_complaint_at_the_counter_is_answered_from_the_command_line() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    let bolt = rig.node(1);
    draw_down(acme).await;
    all_sent(acme).await;
    answer_by_command(acme, bolt).await;
    all_sent(acme).await;
    assert_eq!(counts(bolt, 1).await.1, 2, "D-1 and D-7 still count");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_complaint_in_the_feeds_is_answered_from_the_command_line() {
    let mut consortium = found(2).run(2).await;
    let mut stored = vec![applied(&person(1), "A-1"), applied(&person(2), "A-2")];
    stored.extend((1..=DRAWDOWNS).map(|it| granted(&person(1), &format!("D-{it}"))));
    consortium.nodes[0].store_activity(&stored).await;
    for loan in ["D-1", "D-2"] {
        let report = format!("loan report {loan} --as-of 2d --status CURRENT");
        about(&consortium.nodes[0], 1, &report);
    }
    consortium.agreed().await;
    answer_by_command(&consortium.nodes[0], &consortium.nodes[1]).await;
}

async fn answer_by_command(acme: &Node, bolt: &Node) {
    let [li, wang] = ["li", "wang"].map(|name| employee(acme, name));
    let complaint = complain(acme, bolt).await;
    let listed = expect(acme, &li, "dispute complaints", (0, "13 disputes"));
    assert!(
        listed.contains("application  A-1") && listed.contains("loan         D-12"),
        "{listed}"
    );

    // A misspelt exception would uphold the dispute of the true loan.
    let answer = format!(
        "dispute resolve --complaint {} --why checked",
        complaint.reference
    );
    let uphold = format!("{answer} --outcome UPHELD --except D-7");
    expect(acme, &li, &format!("{uphold}7"), (5, "nothing was done"));
    expect(acme, &li, &uphold, (9, "1 done, 11 pending"));
    let repeated = expect(acme, &li, &uphold, (9, "11 already pending"));
    assert_eq!(json(acme, "review approvals")["total"], 11);

    let reject = format!("{answer} --outcome REJECTED --only");
    expect(acme, &li, &format!("{reject} D-7"), (0, "loan D-7: done"));
    expect(acme, &li, &format!("{reject} D-7"), (5, "nothing is left"));

    // A request that cannot be approved does not stop the others.
    let approve = repeated.split('`').nth(1).expect("a command");
    let approve = approve.strip_prefix("interlock ").expect("a command");
    let first = complaints(acme, &[11, 1]).await[0].first().pending_answer;
    expect(
        acme,
        &li,
        &format!("{approve} --why mine"),
        (5, "11 refused"),
    );
    expect(
        acme,
        &wang,
        &format!("review reject {first} --why real"),
        (0, ""),
    );
    expect(
        acme,
        &wang,
        &format!("{approve} --why seen"),
        (5, "10 done, 1 refused"),
    );
    let rest = complaints(acme, &[1, 1]).await.remove(0);
    assert_eq!(
        (&rest.reference, rest.first().case_ref.as_str()),
        (&complaint.reference, "D-1")
    );

    let granted = audit_log(acme)
        .await
        .into_iter()
        .filter(|it| it.act == "APPROVAL_GRANTED");
    let by: Vec<_> = granted.map(|it| (it.person, it.why)).collect();
    assert_eq!(by, vec![("wang".to_owned(), "seen".to_owned()); 10]);

    // The records of a loan have the ids that other commands take, in short too.
    let activity = |loan: &str| json(acme, &format!("loan records {loan}"))["activities"][0].take();
    assert_eq!(
        [&activity("D-1")["disproved"], &activity("D-2")["disproved"]],
        [false, true]
    );
    let short = &text(&activity("D-1")["id"])[..8];
    expect(
        acme,
        &li,
        &format!("dispute resolve {short} --outcome REJECTED"),
        (0, ""),
    );
    expect(acme, &li, &uphold, (5, "has no open dispute"));
    expect(acme, &li, "loan records D-0", (1, "no record"));

    let backend = create(acme, "backend", &["--role", "dispute", "--backend"]);
    for token in ["", &backend] {
        expect(acme, token, &uphold, (2, "--by"));
        expect(acme, token, "review reject 1 --why no", (2, "--by"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_console_answers_and_approves_a_complaint() {
    let rig = Rig::new(found(2), Backing::Memory).run().await;
    let acme = rig.node(0);
    let bolt = rig.node(1);
    draw_down(acme).await;
    all_sent(acme).await;
    let complaint = complain(acme, bolt).await;
    let console = ConsoleSession::start(&rig.consortium, &acme.api(), &employee(acme, "li")).await;
    let path = format!("/work/complaint/{}", complaint.reference);
    let submit = |action: &str, form: &str| {
        let sent = console.post(&format!("{path}/{action}"), form);
        console.get(&sent.headers["location"]).body
    };
    let assert_has = |page: &str, text: &str| assert!(page.contains(text), "{text}: {page}");

    let list = console.get("/work").body;
    assert_has(&list, "13 disputes from one complaint");
    assert_eq!(list.matches("data-kind=\"disputes\"").count(), 2);
    let page = console.get(&path).body;
    for record in ["Application A-1", "Loan D-7", "Loan D-12"] {
        assert_has(&page, record);
    }

    // The form of a single dispute says what each answer does to the loan.
    let (before, _) = page
        .split_once("\">Loan D-7</a>")
        .expect("the loan has a link");
    let (_, link) = before.rsplit_once('"').expect("the link has a target");
    let single = console
        .get(&link.replace("&#38;", "&").replace("&amp;", "&"))
        .body;
    assert_has(&single, "The loan stops counting as running");
    assert_has(&single, "flagged only if somebody reinstates the loan");

    let loans = complaint
        .disputes
        .iter()
        .filter(|it| !["A-1", "D-7"].contains(&it.case_ref.as_str()));
    let boxes: Vec<_> = loans
        .map(|it| format!("{}=on", interlock_record::hex(&it.disputed)))
        .collect();
    let form = format!("choice=UPHELD&why=forged&{}", boxes.join("&"));
    assert_has(
        &submit("answer", "choice=UPHELD&why=forged"),
        "Select at least one",
    );
    assert_has(&submit("answer", &form), "and 8 more: Not in effect yet");
    assert_has(&submit("answer", &form), "Not answered again");
    assert_eq!(json(acme, "review approvals")["total"], 11);

    let pending = complaints(acme, &[13, 1]).await.remove(0).disputes;
    let requests = pending.iter().filter(|it| it.pending_answer != 0);
    let boxes: Vec<_> = requests
        .map(|it| format!("{}=none", it.pending_answer))
        .collect();
    let form = format!("choice=YES&why=seen&{}", boxes.join("&"));
    assert_has(&submit("decide", &form), "Failed: 11 of 11.");

    let signed_in = console.post("/sign-in", &format!("token={}", employee(acme, "wang")));
    assert_eq!(signed_in.status, 303);
    assert_has(
        &console.get("/work").body,
        "Answers to 11 disputes from one complaint",
    );
    assert_has(&console.get(&path).body, "The borrower is right");
    assert_has(&submit("decide", &form), "and 8 more: Done.");
    assert_has(&submit("decide", &form), "no longer open: 11");
    complaints(acme, &[2, 1]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn flags_are_disputed_by_short_references_and_each_approval_checks_its_effect() {
    // One CRITICAL flag locks.
    let policy = super::POLICY.replace("points = 100", "points = 4");
    let consortium = Consortium::found_governed_with(&["acme", "bolt"], &policy, |_| String::new());
    let consortium = consortium.run(2).await;
    let acme = &consortium.nodes[0];
    let bolt = &consortium.nodes[1];
    let [li, wang] = ["li", "wang"].map(|name| employee(acme, name));

    default_on(acme, "D-1", "70d", 25);
    let history = default_on(acme, "D-1", "1d", 94);
    assert_eq!(history.len(), 2, "the replaced flag is listed too");
    let flags = [
        history[1].clone(),
        default_on(acme, "D-2", "1d", 94).remove(0),
    ];

    // Eight digits do not lead to a stranger's flag.
    eventually("bolt has both flags", async || {
        let (code, printed) = run(bolt, "", &format!("dispute open {}…", &flags[1][..12]));
        (code == 0).then_some(()).ok_or(printed)
    })
    .await;
    let open = format!("dispute open {}", &flags[0][..8]);
    expect(bolt, "", &open, (5, "name the borrower"));
    expect(
        bolt,
        "",
        &format!("{open} --id-number {}", person(2)),
        (5, "no record about"),
    );
    expect(
        bolt,
        "",
        &format!("{open} --id-number {}", person(1)),
        (0, "1 statement"),
    );
    expect(
        acme,
        &li,
        &format!("flag get {}", &history[0][..8]),
        (0, "REPLACED"),
    );

    // Flags that are disputed on both sides of midnight are two complaints.
    let all = eventually("acme has both disputes", async || {
        let all = owner(acme).complaints().await.expect("the node answers");
        let count: usize = all.iter().map(|it| it.disputes.len()).sum();
        (count == 2).then_some(all).ok_or(count.to_string())
    })
    .await;
    for complaint in all {
        let reject = format!(
            "dispute resolve --complaint {} --outcome REJECTED",
            complaint.reference
        );
        expect(acme, &li, &reject, (9, "pending"));
    }

    // Either answer would lock, which an approver must have seen.
    let requests = json(acme, "review approvals")["approvals"].take();
    let [first, second] = [0, 1].map(|index| requests[index]["id"].to_string());
    let console = ConsoleSession::start(&consortium, &acme.api(), &wang).await;
    let reference = &owner(acme).complaints().await.expect("it answers")[0].reference;
    let form = format!("choice=YES&why=seen&{first}=none&{second}=none");
    let sent = console.post(&format!("/work/complaint/{reference}/decide"), &form);
    let page = console.get(&sent.headers["location"]).body;
    assert!(page.contains("Failed: "), "{page}");
    assert_eq!(json(acme, "review approvals")["total"], 2);

    let approve = format!("review approve {first} {second} --why seen");
    let printed = expect(acme, &wang, &approve, (0, "2 done"));
    assert_eq!(printed.matches("-> LOCK").count(), 1, "{printed}");
}
