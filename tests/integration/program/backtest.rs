//! `interlock policy backtest`.

mod member;
mod replicas;

use std::fmt::Write as _;
use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::{ProgramExit, command};

const SAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../node-config");
const ANN: &str = "11010519491231002X";
const BOB: &str = "932682198501010017";

fn directory(files: &[(&str, &str)]) -> TempDir {
    let directory = TempDir::new().expect("a temporary directory");
    fs::copy(
        format!("{SAMPLES}/policy.toml"),
        directory.path().join("p.toml"),
    )
    .expect("a copy");
    for (name, text) in files {
        fs::write(directory.path().join(name), text).expect("the directory is writable");
    }
    directory
}

fn backtest(directory: &TempDir, arguments: &str) -> ProgramExit {
    let arguments = format!("policy backtest --policy p.toml --loans loans.csv {arguments}");
    let words: Vec<_> = arguments.split_whitespace().collect();
    command(&words)
        .current_dir(directory)
        .env("TZ", "Asia/Jakarta")
        .output()
        .expect("the program starts")
        .into()
}

/// One column of the file that `--rows rows.csv` wrote.
fn column(directory: &TempDir, title: &str) -> Vec<String> {
    let text = fs::read_to_string(directory.path().join("rows.csv")).expect("rows were written");
    let mut rows = text
        .trim_start_matches('\u{feff}')
        .lines()
        .map(|it| it.split(','));
    let index = rows
        .next()
        .and_then(|mut it| it.position(|it| it == title))
        .expect("a column");
    rows.map(|mut it| it.nth(index).expect("a cell").to_owned())
        .collect()
}

/// Ann is late in January and repays in February. Bob's flag is a mistake, withdrawn in February.
fn evidence() -> String {
    let flag = |id: &str, severity: &str| {
        json!({"kind": "flag", "id": id, "subject": id, "reason": "OVERDUE", "severity": severity,
               "confidence": 100, "applied_measure": "LOCK"})
    };
    let lines = [
        ("01-10", flag("ann", "CRITICAL")),
        ("01-10", flag("bob", "MEDIUM")),
        (
            "02-10",
            json!({"kind": "cure", "id": "c", "subject": "ann", "cure": "REPAID"}),
        ),
        (
            "02-10",
            json!({"kind": "withdraw", "target": "bob", "cause": "ERROR"}),
        ),
    ];
    lines
        .into_iter()
        .fold(String::new(), |mut text, (day, mut line)| {
            (line["issuer"], line["time"]) =
                (json!("acme"), json!(format!("2026-{day}T00:00:00Z")));
            writeln!(text, "{line}").expect("a string");
            text
        })
}

const LOANS: &str = "subject,applied_at,amount,outcome
ann,2026-01-05,100,good
ann,2026-01-20,200.50,bad
ann,2026-02-20,400,bad
bob,2026-01-20,800,good
bob,2026-02-20,1600,good
=cy,2026-02-20,3200,good
";

#[test]
fn each_loan_sees_only_what_was_known_at_its_application() {
    let directory = directory(&[("e.jsonl", &evidence()), ("loans.csv", LOANS)]);
    let done = backtest(&directory, "--evidence e.jsonl --rows rows.csv -o json");
    let result: Value = serde_json::from_str(done.ended(0)).expect("JSON");
    let measures = ["NONE", "REDUCE_LIMIT", "NONE", "OBSERVE", "NONE", "NONE"];
    assert_eq!(column(&directory, "measure"), measures);
    assert_eq!(
        column(&directory, "worst_severity"),
        ["0", "4", "0", "2", "0", "0"]
    );
    assert_eq!(
        column(&directory, "worst_severity_3m"),
        ["0", "4", "4", "2", "0", "0"]
    );
    assert_eq!(column(&directory, "subject")[5], "'=cy");

    // Of eight pairs of a bad and a good loan, four are in order, and three are tied.
    assert_eq!(
        (&result["auc"], &result["ks"]),
        (&json!(0.6875), &json!(0.5))
    );
    assert_eq!(result["blacklist_ever_flagged"]["auc"], 0.875);
    assert_eq!(result["blacklist_uncured_flag"]["auc"], 0.625);
    let observe = &result["by_measure"][1];
    assert_eq!(observe["bad_amount_at_or_above"], 200.5);
    assert_eq!(observe["good_amount_at_or_above"], 800);
    assert_eq!(result["by_measure"][2]["lift"], 3.0);
}

#[test]
fn a_report_compares_two_policies_and_overwrites_nothing() {
    let directory = directory(&[("e.jsonl", &evidence()), ("loans.csv", LOANS)]);
    let policy = fs::read_to_string(directory.path().join("p.toml")).expect("the policy");
    let milder = policy.replace("\npoints = 20 ", "\npoints = 30 ");
    fs::write(directory.path().join("<b>.toml"), milder).expect("the directory is writable");
    let arguments = "--evidence e.jsonl --compare <b>.toml --html r.html --lang en -o json";
    let result: Value =
        serde_json::from_str(backtest(&directory, arguments).ended(0)).expect("JSON");
    let moved = json!({"from": "OBSERVE", "to": "NONE", "loans": 1, "bad": 0, "bad_amount": 0, "good_amount": 800});
    assert_eq!(result["moves"], json!([moved]));
    let page = fs::read_to_string(directory.path().join("r.html")).expect("a report");
    assert!(
        page.contains("<svg") && page.contains("0.750") && !page.contains("<b>.toml"),
        "{page}"
    );
    backtest(&directory, arguments).failed(3, "r.html already exists");
}

#[test]
fn monthly_lists_become_flags_and_cures() {
    let list =
        |rows: &[String]| format!("loan,id_number,status,days_overdue\n{}\n", rows.join("\n"));
    let (ann, small_x) = (ANN, ANN.to_lowercase());
    let loans = format!(
        "身份证号,申请日期,金额,结果\n{small_x},2026-01-15,1,好\n{ann},2026-02-02,1,坏\n{ann},2026-03-02,1,坏\n{BOB},2026-03-02,1,好\n"
    );
    let directory = directory(&[
        (
            "a1.csv",
            &list(&[
                format!("L1,{ann},OVERDUE,95"),
                format!("L2,{BOB},OVERDUE,65"),
            ]),
        ),
        ("a2.csv", &list(&[format!("L1,{ann},SETTLED,0")])),
        ("b1.csv", &list(&[format!("L1,{small_x},OVERDUE,61")])),
        ("loans.csv", &loans),
    ]);
    let lists = "--evidence acme@2026-02-28=a2.csv --evidence acme@2026-01-31=a1.csv --evidence bolt@2026-01-31=b1.csv";
    let done = backtest(
        &directory,
        &format!("{lists} --applied-measure LOCK --rows rows.csv"),
    );
    assert_eq!(done.code, Some(0), "{done:?}");
    assert_eq!(
        column(&directory, "measure"),
        ["NONE", "LOCK", "REVIEW", "REVIEW"]
    );
    assert_eq!(
        column(&directory, "overdue_lenders_3m"),
        ["0", "2", "2", "1"]
    );
    assert_eq!(
        column(&directory, "calendar_months_3m"),
        ["0", "1", "1", "1"]
    );
    let rows = fs::read_to_string(directory.path().join("rows.csv")).expect("rows were written");
    assert!(
        rows.contains("granted_partial_360d,calendar_months_3m"),
        "no column has moved"
    );
    assert!(
        rows.contains("calendar_months_24m,repaid_lenders"),
        "no column has moved"
    );
    assert_eq!(column(&directory, "repaid_lenders"), ["0", "0", "1", "0"]);
    assert!(done.stderr.contains("not treated as repaid"), "{done:?}");
}

#[test]
fn subjects_can_be_joined_on_and_never_become_formulas() {
    let loans = LOANS.replace("bob", BOB);
    for (option, number) in [
        ("", BOB.to_owned()),
        ("--spreadsheet", format!("\"{BOB}\t\"")),
    ] {
        let directory = directory(&[("e.jsonl", &evidence()), ("loans.csv", &loans)]);
        backtest(
            &directory,
            &format!("--evidence e.jsonl --rows rows.csv {option}"),
        )
        .ended(0);
        assert_eq!(column(&directory, "subject")[4..], [&number, "'=cy"]);
    }
}

/// Ann applies on 1 November 2026. Each list is `LENDER@DATE` and the state of her loan there.
fn with_lists(lists: &[(&str, &str)]) -> (TempDir, String) {
    let loans = format!("subject,applied_at,amount,outcome\n{ANN},2026-11-01,1,bad\n");
    let directory = directory(&[("loans.csv", &loans)]);
    let mut arguments = "--applied-measure LOCK --rows rows.csv".to_owned();
    for (index, (name, state)) in lists.iter().enumerate() {
        let text =
            format!("loan,id_number,status,days_overdue,overdue_amount,buyer\nL1,{ANN},{state}\n");
        fs::write(directory.path().join(format!("{index}.csv")), text).expect("it is writable");
        write!(arguments, " --evidence {name}={index}.csv").expect("a string");
    }
    (directory, arguments)
}

#[test]
fn a_loan_that_is_sold_to_a_member_is_one_witness() {
    for (buyer, measure) in [
        ("bolt", "REDUCE_LIMIT"),
        ("collector", "LOCK"),
        ("acme", "REDUCE_LIMIT"),
    ] {
        let (directory, arguments) = with_lists(&[
            ("acme@2026-09-30", "OVERDUE,95,,"),
            ("acme@2026-10-31", &format!("SOLD,,,{buyer}")),
            ("bolt@2026-10-31", "OVERDUE,126,,"),
        ]);
        let done = backtest(&directory, &arguments);
        assert_eq!(
            column(&directory, "measure"),
            [measure],
            "{buyer}: {done:?}"
        );
        assert_eq!(
            done.stderr.contains("buyer without a list"),
            buyer == "collector",
            "{done:?}"
        );
    }
}

#[test]
fn rows_that_an_import_would_refuse_get_a_warning() {
    let (directory, arguments) = with_lists(&[("acme@2026-10-31", "OVERDUE,95,,")]);
    let list = format!("loan,id_number,days_overdue\nL1,110105194912310021,95\nL2,{ANN},95\n");
    fs::write(directory.path().join("0.csv"), list).expect("it is writable");
    let done = backtest(&directory, &arguments);
    for part in ["0.csv:2: ID_NUMBER", "an import would refuse"] {
        assert!(done.stderr.contains(part), "{part}: {done:?}");
    }
    assert_eq!(done.code, Some(0));
}

#[test]
fn a_strangers_row_moves_no_loan() {
    let lists = [("acme@2026-09-30", "OVERDUE,95,,"), ("acme@2026-10-31", "")];
    let (directory, arguments) = with_lists(&lists);
    let list = format!("loan,id_number,status\nL1,{BOB},SETTLED\n");
    fs::write(directory.path().join("1.csv"), list).expect("it is writable");
    let done = backtest(&directory, &arguments);
    assert!(done.stderr.contains("a node would refuse"), "{done:?}");
    assert_eq!(column(&directory, "measure"), ["REDUCE_LIMIT"]);
}

#[test]
fn arrears_below_the_minimum_are_not_flagged() {
    let run = |minimum: &str| {
        let (directory, arguments) = with_lists(&[("acme@2026-10-31", "OVERDUE,95,99.99,")]);
        backtest(
            &directory,
            &format!("{arguments} --min-overdue-amount {minimum}"),
        )
    };
    assert!(run("99.99").ended(0).contains("REDUCE_LIMIT"));
    assert!(!run("100").ended(0).contains("REDUCE_LIMIT"));
    run("1,000").failed(2, "expected an amount");
    run("bolt=100").failed(2, "bolt has no list");
    run("1 --min-overdue-amount 2").failed(2, "got a second");
}

#[test]
fn a_blacklist_sees_a_repayment_after_the_flag_has_expired() {
    let lists = [
        ("acme@2026-01-31", "OVERDUE,95,,"),
        ("acme@2026-10-31", "SETTLED,0,,"),
    ];
    let (directory, arguments) = with_lists(&lists);
    let done = backtest(&directory, &arguments);
    let (ever, until_repaid) = done
        .ended(0)
        .split_once("until repaid")
        .expect("a blacklist");
    assert!(
        ever.contains("LISTED") && !until_repaid.contains("LISTED"),
        "{done:?}"
    );
}

#[test]
fn a_list_is_graded_by_the_policy_of_its_date() {
    let (directory, arguments) = with_lists(&[("acme@2026-10-31", "OVERDUE,95,,")]);
    let policy = fs::read_to_string(directory.path().join("p.toml")).expect("the policy");
    // No charter would accept this notice delay.
    let later = policy
        .replace("CRITICAL = 90 }", "CRITICAL = 120 }")
        .replace("\"2s\"", "\"0s\"");
    fs::write(directory.path().join("q.toml"), later).expect("the directory is writable");
    let policies = "--policy q.toml@2026-10-01T00:00:00Z --compare p.toml";
    backtest(&directory, &format!("{arguments} {policies}")).ended(0);
    assert_eq!(column(&directory, "measure"), ["REVIEW"]);
    assert_eq!(column(&directory, "compare_measure"), ["REDUCE_LIMIT"]);
}

#[test]
fn an_application_on_the_date_of_a_long_list_sees_all_of_it() {
    // Enough for several records and two chunks.
    const PEOPLE: usize = 2_100;
    let mut list = "loan,id_number,days_overdue\n".to_owned();
    let mut loans = "subject,applied_at,amount,outcome\n".to_owned();
    for person in 0..PEOPLE {
        let id = format!("99999990011{person:04}");
        writeln!(list, "L{person},{id},95").expect("a string");
        writeln!(loans, "{id},2026-01-31,1,bad").expect("a string");
    }
    let directory = directory(&[("1.csv", &list), ("loans.csv", &loans)]);
    let arguments = "--evidence a@2026-01-31=1.csv --applied-measure LOCK --rows rows.csv";
    backtest(&directory, arguments).ended(0);
    assert_eq!(column(&directory, "measure"), vec!["REDUCE_LIMIT"; PEOPLE]);
}

#[test]
fn no_spelling_of_a_borrower_passes_for_a_clean_record() {
    let list = |id: &str| format!("loan,id_number,phone,days_overdue\nL1,{id},13912345678,95\n");
    let loans = |id: &str| format!("subject,applied_at,amount,outcome\n{id},2026-03-02,1,bad\n");
    let run = |subject: &str, arguments: &str| {
        let (first, second, evidence) = (list(ANN), list(""), evidence());
        let loans = loans(subject);
        let files = [
            ("1.csv", &*first),
            ("2.csv", &second),
            ("e.jsonl", &evidence),
            ("loans.csv", &loans),
        ];
        backtest(&directory(&files), arguments)
    };
    let lists =
        "--applied-measure LOCK --evidence a@2026-01-31=1.csv --evidence a@2026-02-28=2.csv";
    assert!(run(ANN, lists).ended(0).contains("REDUCE_LIMIT"));
    run(&ANN[1..], lists).failed(3, "loans.csv:2: subject: expected a valid identifier of a type that the lists have: if it is another country's, check --country");
    run("110105********002X", "--evidence e.jsonl").failed(3, "masked");
    assert!(
        run("Ann", "--evidence e.jsonl")
            .stderr
            .contains("letter case: 1 loan")
    );
}

#[test]
fn times_are_in_the_zone_of_the_option_or_else_of_the_machine() {
    // Ann is flagged at midnight UTC, which is seven o'clock in Jakarta and eight in China.
    let loans = "subject,applied_at,amount,outcome\nann,2026-01-10 07:30,1,bad\n";
    for (option, measure) in [("", "REDUCE_LIMIT"), ("--utc-offset Asia/Shanghai", "NONE")] {
        let directory = directory(&[("e.jsonl", &evidence()), ("loans.csv", loans)]);
        backtest(
            &directory,
            &format!("--evidence e.jsonl --rows rows.csv {option}"),
        )
        .ended(0);
        assert_eq!(column(&directory, "measure"), [measure]);
    }
}

#[test]
fn an_unreadable_loan_stops_the_run() {
    let loans = LOANS.replace("400,bad", "400,1");
    let directory = directory(&[("e.jsonl", &evidence()), ("loans.csv", &loans)]);
    backtest(&directory, "--evidence e.jsonl")
        .failed(3, "loans.csv:4: outcome: expected good or bad");
}

#[test]
fn the_guide_shows_the_result_of_the_example() {
    let example =
        |name| fs::read_to_string(format!("{SAMPLES}/backtest/{name}")).expect("a sample");
    let (evidence, loans) = (example("evidence.jsonl"), example("loans.csv"));
    let directory = directory(&[("e.jsonl", &evidence), ("loans.csv", &loans)]);
    let done = backtest(&directory, "--evidence e.jsonl");
    let guide =
        fs::read_to_string(format!("{SAMPLES}/../docs/guides/results.md")).expect("the guide");
    let (policy, _) = done
        .ended(0)
        .split_once("\n\nblacklist")
        .expect("a blacklist");
    assert!(guide.contains(policy), "{policy}");
}
