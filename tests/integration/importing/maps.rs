//! Maps that a person confirms at a terminal or by editing.

use std::fs;

use interlock_client::{Client, Options, v1};
use serde_json::{Value, json};

use super::{
    LIST, POLICY, day, import, map_option, person, rows, with_counter, with_notices, with_quota,
};
use crate::program::ProgramExit;
use crate::program::terminal::{terminal, typing};
use crate::support::consortium::Consortium;
use crate::support::governed::{said, word};
use crate::support::node::Node;

const OWN_TITLES: &str = "loan,id_number,days_overdue\nA,#1,95\n";
const GUESSED: &str = "借据号,身份证号,逾期天数,网点\nA,#1,95,East Gate\n";

/// Runs a command at a terminal in the node's directory, where `list.csv` has the table. Each word
/// of `keys` is typed as a line, and `-` is an empty one.
pub(super) fn typed(node: &Node, command: &str, table: &str, keys: &str) -> ProgramExit {
    let table = with_notices(command, table)
        .replace("#1", &person(1))
        .replace("#2", &person(2));
    fs::write(node.path("list.csv"), table).expect("the directory is writable");
    let mut terminal = terminal(&command.split_whitespace().collect::<Vec<_>>());
    terminal
        .current_dir(node.path(""))
        .env("INTERLOCK_NODE", node.api());
    let lines = keys
        .split_whitespace()
        .flat_map(|it| [it.trim_start_matches('-'), "\n"]);
    // Ctrl-D, so that an unexpected prompt fails the test instead of blocking it.
    typing(terminal, &lines.chain(["\u{4}"]).collect::<String>())
}

pub(super) fn list(days_ago: i64, options: &str) -> String {
    format!("{LIST} {} list.csv {options}", day(days_ago))
}

/// Checks the exit code, and that the parts appear in this order, whatever their alignment.
#[track_caller]
pub(super) fn assert_shows(exit: &ProgramExit, code: i32, parts: &[&str]) {
    assert_eq!(exit.code, Some(code), "{}", exit.stdout);
    let text = exit.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut rest = text.as_str();
    for part in parts {
        rest = rest
            .split_once(part)
            .unwrap_or_else(|| panic!("{part}: {}", exit.stdout))
            .1;
    }
}

pub(super) fn status(node: &Node, loan: &str) -> Value {
    said(&["loan", "show", loan, "--node", &node.api()])["loans"][0]["status"].clone()
}

#[tokio::test]
async fn a_map_is_confirmed_once_and_later_only_what_is_new() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let map = acme.path("loans-map.toml");
    import(acme, &format!("{LIST} @9"), OWN_TITLES);
    let first =
        "单据,身份证号,状态,逾期天数,网\u{1b}[31m点\nA,#1,结清,0,东城\nB,#2,已代偿,40,东城\n";
    assert_shows(
        &typed(acme, &list(5, ""), first, "y - - - n"),
        6,
        &["CSV · UTF-8", "Loan number ?", "nothing was done"],
    );
    assert!(
        !map.exists(),
        "a draft with open questions cannot be confirmed"
    );

    let done = typed(
        acme,
        &list(5, ""),
        first,
        "99 1 1,2 1 - 0 none 99 OVERDUE 1 y y y",
    );
    let screen = [
        "RUNNING Active",
        "1 单据 A | B loan",
        "NOT READ",
        "东城",
        "已代偿 1 OVERDUE",
    ];
    assert_shows(&done, 0, &screen);
    let end = [
        "Loan A is repaid, and its flag ends",
        "--map loans-map.toml",
        "Plan: 1 repayment",
    ];
    assert_shows(&done, 0, &end);
    assert!(!done.stdout.contains("cannot be undone"), "{done:?}");
    assert!(
        !done.stdout.contains(&person(1)) && !done.stdout.contains("\u{1b}[31m"),
        "{done:?}"
    );

    let with_map = |ago| list(ago, "--map loans-map.toml");
    let second = typed(acme, &with_map(4), first, "y");
    assert_shows(&second, 0, &["0 renewals", "Recorded as import"]);
    assert!(!second.stdout.contains("FIRST VALUES"), "{second:?}");

    let changed = first.replace("单据", "凭证").replace("已代偿,40", "了结,0");
    let script = format!("{LIST} @3 --yes --map {}", word(&map));
    assert_eq!(import(acme, &script, &changed).code, Some(3));
    assert_eq!(status(acme, "B"), "OVERDUE");
    let third = typed(acme, &with_map(3), &changed, "1 loan - SETTLED y y");
    assert_shows(
        &third,
        0,
        &[
            "“单据” is no longer in the file. It was read as: Loan number",
            "1 凭证 A | B ?",
            "了结",
            "Saved",
        ],
    );
    let (screens, _) = third.stdout.split_once("Saved").expect("it was shown");
    assert!(!screens.contains("逾期天数"), "{screens}");
    assert_eq!(status(acme, "B"), "SETTLED");
    assert_eq!(rows(&import(acme, &script, &changed)), (0, [0, 2, 0, 0]));
}

#[tokio::test]
async fn days_and_the_time_zone_are_set_on_the_screen_and_no_other_map_is_lost() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let other = acme.path("loans-map.toml");
    fs::write(&other, "ignore = ['x']\n").expect("the directory is writable");
    let (table, date) = ("loan,id_number,status\nA,#1,Band C\n", day(2));
    let command = format!("{LIST} {date} list.csv --dry-run --confirm-map");
    let done = typed(
        acme,
        &command,
        table,
        "- 0 0 0 OVERDUE many 61 1 8 +03:00 y - n node.toml new.toml",
    );
    let as_of = format!("as of {date}T05:00");
    assert_shows(
        &done,
        0,
        &[
            "61 days",
            "No days overdue are read",
            "Replace it?",
            "not a valid map",
            "--map new.toml",
            &as_of,
        ],
    );
    assert_eq!(
        fs::read_to_string(other).expect("it exists"),
        "ignore = ['x']\n"
    );
}

#[tokio::test]
async fn our_own_titles_and_scripts_get_no_screen() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    assert_shows(&typed(acme, &list(1, "--dry-run"), OWN_TITLES, ""), 0, &[]);
    let draft = list(1, "--dry-run --write-map draft.toml");
    assert_shows(
        &typed(acme, &draft, GUESSED, ""),
        5,
        &["add --map draft.toml"],
    );
    let unasked = import(acme, &format!("{LIST} @1 --confirm-map"), GUESSED);
    assert_eq!(unasked.code, Some(2));
    assert!(!acme.path("loans-map.toml").exists());

    let dry_run = typed(acme, &list(1, "--dry-run"), GUESSED, "n");
    assert_shows(&dry_run, 6, &["Which column"]);
    let captioned = "(in crores)\nloan,id_number,days_overdue,overdue_amount\nA,#1,95,1.25\n";
    assert_shows(
        &typed(acme, &list(1, ""), captioned, "n"),
        6,
        &["Which column"],
    );
}

#[tokio::test]
async fn an_old_map_imports_nothing_until_the_command_in_the_refusal_confirms_it() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let stored = "time_zone = '+08:00'\n[columns]\nparty = 'role'\n";
    fs::write(acme.path("old.toml"), stored).expect("the directory is writable");
    let table = "借据号,身份证号,状态,逾期天数,party\nA,#1,Band C,95,Q\n";
    let script = list(1, "--yes --map old.toml");
    let refused = typed(acme, &script, table, "");
    assert_shows(&refused, 5, &["list.csv needs a confirmed map"]);

    let advice = refused.stdout.split_once("in a terminal: interlock ");
    let done = typed(
        acme,
        advice.expect("a command").1,
        table,
        "- 0 OVERDUE BORROWER 1 y -",
    );
    assert_shows(
        &done,
        0,
        &["Time zone of the dates +08:00", "--map old.toml", "Dry run"],
    );
    assert_shows(&typed(acme, &script, table, ""), 0, &["1 applied"]);
}

#[test]
fn a_backtest_reads_the_numbers_and_times_of_its_country() {
    let consortium = Consortium::found_with(&["acme"], POLICY);
    let acme = &consortium.nodes[0];
    fs::write(acme.path("ours.toml"), POLICY).expect("the directory is writable");
    let command = "policy backtest --policy ours.toml --loans none.csv --applied-measure LOCK \
                   --evidence acme@2026-01-31=list.csv";
    let done = typed(
        acme,
        command,
        "loan,id_number,days_overdue\nA,28471936,95\nB,2847193,95\n",
        "",
    );
    assert!(
        done.stdout.contains("\nlist.csv:3: ") && done.stdout.contains("--country"),
        "{done:?}"
    );
    fs::write(acme.path("list.csv"), "loan,id_number,dpd\nA,28471936,95\n").expect("writable");
    let words = command
        .split_whitespace()
        .chain(["--country", "KE", "--confirm-map"]);
    let mut terminal = terminal(&words.collect::<Vec<_>>());
    terminal
        .current_dir(acme.path(""))
        .env("TZ", "Africa/Nairobi");
    assert_shows(
        &typing(terminal, "\n0\n0\nn\n"),
        6,
        &["Time zone of the dates Africa/Nairobi"],
    );
}

#[tokio::test]
async fn the_screen_shows_a_symbol_without_its_amount() {
    let consortium = with_quota("500/1h").await;
    let table = "loan,id_number,dpd,overdue_amount\nA,#1,95,Rp 8500\n";
    let exit = typed(&consortium.nodes[0], &list(2, ""), table, "- 0 - - n");
    assert_shows(&exit, 6, &["Rp 8500", " rp "]);
}

#[tokio::test]
async fn customers_and_activity_have_the_same_screen() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let book = format!("借据号,身份证号,放款日期\nK-1,#1,{}\n", day(3));
    for (kind, table) in [
        ("customers", "客户号,身份证号\nK-1,#1\n"),
        ("activity", &book),
    ] {
        let done = typed(acme, &format!("{kind} import list.csv"), table, "y - y");
        assert_shows(
            &done,
            0,
            &[
                "With this map:",
                "K-1",
                &format!("--map {kind}-map.toml"),
                "1 applied",
            ],
        );
    }
}

#[tokio::test]
async fn the_form_can_be_reopened_and_adds_up_the_overdue_amount() {
    let consortium = with_quota("500/1h").await;
    let table = "loan,id_number,dpd,qa,qb\nA,#1,95,3.00,0.50\n";
    let done = typed(
        &consortium.nodes[0],
        &list(1, ""),
        table,
        "- 0 0 1 f 8 4,5 - 1 n",
    );
    assert_shows(
        &done,
        6,
        &[
            "No overdue amount is read",
            "4 qa (3.00)",
            "4 qa 3.00",
            "with 3.50 in arrears",
        ],
    );
}

#[tokio::test]
async fn a_strangers_row_ends_no_flag_under_a_confirmed_map() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    import(acme, &format!("{LIST} @9"), OWN_TITLES);
    let columns = "columns = { a = 'loan', b = 'id_number', c = 'phone', d = 'days_overdue', notice_ref = 'notice_ref' }";
    let command = format!("{LIST} @3 --yes {}", map_option(acme, columns));
    for row in ["A,#2,,0", "A,,13912345678,0"] {
        assert_eq!(
            rows(&import(acme, &command, &format!("a,b,c,d\n{row}\n"))),
            (5, [0, 0, 0, 1])
        );
    }
    assert_eq!(status(acme, "A"), "OVERDUE");
}

/// The option for a confirmed map of a loan list with the titles a, b and c, of which c has this field.
fn confirmed_map(node: &Node, third: &str) -> String {
    let columns = format!("a = 'loan', b = 'id_number', c = '{third}', notice_ref = 'notice_ref'");
    map_option(node, &format!("columns = {{ {columns} }}"))
}

#[tokio::test]
async fn below_a_reworded_caption_flags_are_raised_but_not_eased() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let map = confirmed_map(acme, "days_overdue");
    acme.edit(
        "map.toml",
        "columns",
        "captions = { daftar = 'NEUTRAL', 'jenis aktif' = 'NEUTRAL' }\ncolumns",
    );
    let table = |days: u16| format!("Daftar\nJenis: lain\na,b,c\nA,#1,{days}\n");
    assert_eq!(
        rows(&import(acme, &format!("{LIST} @9 {map}"), &table(95))),
        (0, [1, 0, 2, 0])
    );
    for days in [0, 10] {
        let done = import(acme, &format!("{LIST} @3 {map}"), &table(days));
        assert!(
            done.code == Some(3) && done.stderr.contains("[captions]"),
            "{done:?}"
        );
    }
    let done = typed(acme, &list(3, "--map map.toml"), &table(0), "- 1 y y");
    assert_shows(&done, 0, &["Jenis: lain", "1 repayment"]);
}

#[tokio::test]
async fn a_confirmed_map_records_no_loan_for_a_second_person() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let command = format!(
        "activity import {}",
        map_option(
            acme,
            "columns = { a = 'case_ref', b = 'id_number', c = 'observed_at' }"
        )
    );
    assert_eq!(
        rows(&import(acme, &command, "a,b,c\nA,#1,@3\n")),
        (0, [1, 0, 0, 0])
    );
    let book = "a,b,c\nA,#2,@3\nB,#1,@3\nB,#2,@3\nC,#2,@3\n";
    assert_eq!(rows(&import(acme, &command, book)), (5, [1, 0, 0, 3]));
}

#[tokio::test]
async fn a_repaid_loan_may_stay_in_the_list() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    import(acme, &format!("{LIST} @9"), OWN_TITLES);
    let map = confirmed_map(acme, "closed_at");
    for ago in [5, 3] {
        let done = import(acme, &format!("{LIST} @{ago} {map}"), "a,b,c\nA,#1,@6\n");
        assert!(
            done.code == Some(0) && !done.stderr.contains("matches no"),
            "{done:?}"
        );
    }
}

#[tokio::test]
async fn a_script_needs_a_map_which_is_confirmed_by_editing() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let path = acme.path("map.toml");
    let (command, map) = (format!("{LIST} @2 --yes"), word(&path));
    for option in [
        "--dry-run".to_owned(),
        format!("--write-map {map}"),
        format!("--map {map}"),
    ] {
        let done = import(acme, &format!("{command} {option}"), GUESSED);
        assert!(
            done.code == Some(5) && done.stderr.contains("confirmed map"),
            "{done:?}"
        );
        assert_eq!(
            done.stderr.contains("set confirmed = true"),
            option.contains("write")
        );
    }
    assert_eq!(
        said(&["imports", "list", "--node", &acme.api()])["imports"],
        json!([])
    );
    acme.edit("map.toml", "confirmed = false", "confirmed = true");
    let done = import(acme, &format!("{command} --map {map}"), GUESSED);
    assert_eq!((rows(&done), done.stderr.as_str()), ((0, [1, 0, 0, 0]), ""));

    assert_eq!(
        rows(&import(acme, &format!("{LIST} @1"), OWN_TITLES)),
        (0, [1, 0, 0, 0])
    );
}

#[test]
fn a_backtest_confirms_one_map_for_each_header() {
    let consortium = Consortium::found_with(&["acme"], POLICY);
    let acme = &consortium.nodes[0];
    for (name, text) in [
        ("ours.toml", POLICY.to_owned()),
        (
            "late.csv",
            "借据号,身份证号,状态,逾期天数\nB,#1,逾期,9\n".to_owned(),
        ),
        (
            "repaid.csv",
            "借据号,身份证号,状态,逾期天数\nB,#1,结清,0\n".to_owned(),
        ),
        ("march.csv", GUESSED.replace("借据号", "凭证")),
        (
            "loans.csv",
            "subject,applied_at,amount,outcome\n#1,2026-04-05,80,bad\n".to_owned(),
        ),
    ] {
        fs::write(acme.path(name), text.replace("#1", &person(1))).expect("writable");
    }
    let run = |more: &str, keys| {
        let command = "policy backtest --policy ours.toml --loans loans.csv --applied-measure LOCK";
        let lists = "--evidence acme@2026-01-31=list.csv --evidence acme@2026-02-28=list.csv";
        typed(acme, &format!("{command} {more} {lists}"), GUESSED, keys)
    };
    let guessed = run("--yes --write-map acme=draft.toml", "");
    let parts = [
        "--map acme=draft.toml",
        "is a draft",
        "网点",
        "nothing was tested",
        "--confirm-map",
    ];
    assert_shows(&guessed, 3, &parts);
    acme.edit("draft.toml", "confirmed = false", "confirmed = true");

    let bolt = "--yes --map acme=draft.toml --evidence bolt@2026-01-31=late.csv --evidence bolt@2026-02-28=repaid.csv";
    run(&format!("{bolt} --write-map bolt=bolt.toml"), "");
    acme.edit("bolt.toml", "confirmed = false", "confirmed = true");
    assert_shows(&run(&format!("{bolt} --map bolt=bolt.toml"), ""), 0, &[]);

    let march = "--evidence acme@2026-03-31=march.csv";
    let maps = [
        "--map acme=acme-map.toml",
        "--map acme@2026-03-31=acme-2026-03-31-map.toml",
    ];
    assert_shows(
        &run(&format!("{march} --confirm-map"), "- 0 0 y - 1 loan y -"),
        0,
        &maps,
    );
    assert_shows(
        &run(&format!("{march} --yes {}", maps[0]), ""),
        3,
        &["凭证"],
    );
    assert_shows(
        &run(&format!("{march} {}", maps.join(" ")), ""),
        0,
        &["1 with evidence"],
    );
}

#[tokio::test]
async fn a_node_refuses_to_start_an_import_without_a_map() {
    let consortium = with_quota("500/1h").await;
    let address = consortium.nodes[0].api().parse().expect("a valid address");
    let client = Client::connect(&address, Options::default())
        .await
        .expect("the node is running");
    let request = |map_confirmed| v1::StartImportRequest {
        file: Some(v1::ImportFile {
            kind: v1::ImportKind::Loans.into(),
            digest: vec![1; 32],
            items: 1,
            ..Default::default()
        }),
        items_root: vec![2; 32],
        map_confirmed,
        warnings: Vec::new(),
    };

    let refused = client
        .call(&request(false))
        .await
        .expect_err("it has no map");
    assert!(refused.to_string().contains("confirmed map"), "{refused}");
    client.call(&request(true)).await.expect("it has a map");
}
