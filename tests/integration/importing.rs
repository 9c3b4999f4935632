//! The import commands against real nodes: plans, row accounting, undo and the quota.

use std::fmt::Write as _;
use std::os::unix::fs::PermissionsExt as _;

use serde_json::{Value, json};

use crate::consortium::{Consortium, run};
use crate::governed::{CommandOutput, said, say, word};
use crate::node::Node;
use crate::program::terminal::{terminal, typing};

const POLICY: &str = include_str!("../../node-config/policy.toml");
const LIST: &str = "loan import --applied-measure LOCK --as-of";

/// A valid identity number.
pub(crate) fn person(number: usize) -> String {
    const WEIGHTS: [usize; 17] = [7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2];
    let digits = format!("9901011980010{}{:03}", number / 1_000 + 1, number % 1_000);
    let sum: usize =
        digits.bytes().zip(WEIGHTS).map(|(it, weight)| usize::from(it - b'0') * weight).sum();
    format!("{digits}{}", char::from(b"10X98765432"[sum % 11]))
}

/// The date so many days ago.
pub(crate) fn day(ago: i64) -> String {
    (jiff::Timestamp::now() - jiff::SignedDuration::from_hours(24 * ago)).strftime("%F").to_string()
}

/// Imports a table in which `#1` stands for the first person, and `@9` for nine days ago.
fn import(node: &Node, command: &str, table: &str) -> CommandOutput {
    let cell = |cell: &str| match cell.split_at_checked(1) {
        Some(("#", number)) => person(number.parse().expect("a number")),
        Some(("@", ago)) => day(ago.parse().expect("a number")),
        _ => cell.to_owned(),
    };
    let lines =
        table.lines().map(|line| line.split(',').map(cell).collect::<Vec<_>>().join(",") + "\n");
    let path = node.path("table.csv");
    std::fs::write(&path, lines.collect::<String>()).expect("the directory is writable");
    let words: Vec<String> = command.split(' ').map(cell).collect();
    say(&words
        .iter()
        .map(String::as_str)
        .chain([word(&path), "--node", &node.api()])
        .collect::<Vec<_>>())
}

/// The exit code, and the applied, unchanged, skipped and refused rows.
fn rows(output: &CommandOutput) -> (i32, [u64; 4]) {
    let count = |name| output.json["rows"][name].as_u64().unwrap_or_else(|| panic!("{output:?}"));
    let counts = ["applied", "unchanged", "skipped", "refused"].map(count);
    assert_eq!(counts.iter().sum::<u64>(), count("total"));
    (output.code.expect("it exited"), counts)
}

fn moves(output: &CommandOutput) -> [&Value; 2] {
    ["rise", "fall"].map(|name| &output.json["measures"][name])
}

fn running(node: &Node, number: usize) -> Value {
    let words = ["activity", "check", "--id-number", &person(number), "--case-ref", "x"];
    said(&[&words[..], &["--node", &node.api()]].concat())["seen"]["loans"].clone()
}

async fn with_quota(quota: &str) -> Consortium {
    Consortium::found_fully(&["acme"], POLICY, "", |_, _| format!(",quota={quota}")).run(1).await
}

#[tokio::test]
async fn a_monthly_list_is_planned_applied_and_leaves_missing_loans_alone() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let header = "借据号,身份证号,贷款状态,逾期天数\n";
    let first =
        format!("{header}A,#1,逾期,95\nB,#2,逾期,95\nC,#3,逾期,95\nD,#3,逾期,95\nE,#4,逾期,95\n");
    let plan = import(acme, &format!("{LIST} @31 --dry-run"), &first);
    assert_eq!((rows(&plan), moves(&plan)), ((0, [5, 0, 0, 0]), [&json!(4), &json!(0)]));
    assert_eq!(rows(&import(acme, &format!("{LIST} @31"), &first)), (0, [5, 0, 0, 0]));
    assert_eq!(rows(&import(acme, &format!("{LIST} @31"), &first)), (0, [0, 5, 0, 0]));

    let second = format!(
        "{header}A,#1,已结清,\nC,#3,逾期,125\nD,#5,逾期,125\nE,#4,已转让,\nF,#6,结清,0\n合计,,,\n"
    );
    let done = import(acme, &format!("{LIST} @2"), &second);
    assert_eq!((rows(&done), moves(&done)), ((0, [5, 0, 1, 0]), [&json!(1), &json!(1)]));
    let sent = ["repayments", "changes", "renewals", "others"].map(|name| &done.json[name]);
    assert_eq!((json!(sent), &done.json["missing"]), (json!([1, 1, 1, 2]), &json!(["B"])));
    for warning in
        [":4: warning: this loan was reported for another", ":6: warning: it is repaid, but"]
    {
        assert!(done.stderr.contains(warning), "{done:?}");
    }
    assert_eq!(
        said(&["loan", "show", "B", "--node", &acme.api()])["loans"][0]["status"],
        "OVERDUE"
    );
    let third = import(acme, &format!("{LIST} @1 --dry-run"), &format!("{header}C,#3,逾期,126\n"));
    assert_eq!(third.json["missing"], json!(["B", "D"]), "neither the repaid nor the sold loan");
    assert_eq!(
        rows(&import(acme, &format!("{LIST} @20"), &format!("{header}A,#1,逾期,99\n"))),
        (0, [1, 0, 0, 0])
    );
}

#[tokio::test]
async fn a_correction_counts_the_former_borrower_and_names_the_loans_that_it_drops() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    import(acme, &format!("{LIST} @2"), "loan,id_number,dpd\nA,#1,95\nB,#2,95\n");
    let done = import(acme, &format!("{LIST} @2 --correction"), "loan,id_number,dpd\nA,#3,95\n");
    assert_eq!((moves(&done), &done.json["missing"]), ([&json!(1), &json!(1)], &json!(["B"])));
}

#[tokio::test]
async fn the_most_urgent_reports_go_first_and_a_fifth_of_the_quota_stays_free() {
    let consortium = with_quota("5/12h").await;
    let acme = &consortium.nodes[0];
    import(acme, &format!("{LIST} @31"), "loan,id_number,dpd\nrenewed,#1,200\nrepaid,#2,40\n");
    let mut list = "loan,id_number,dpd\nrenewed,#1,230\n".to_owned();
    for number in 10..20 {
        writeln!(list, "mild{number},#{number},5").expect("a string");
    }
    list += "medium,#3,40\nsevere,#4,200\nrepaid,#2,0\n";
    let plan = import(acme, &format!("{LIST} @1 --dry-run"), &list);
    let done = import(acme, &format!("{LIST} @1"), &list);
    assert_eq!((rows(&plan), rows(&done)), ((0, [3, 0, 11, 0]), (1, [3, 0, 11, 0])));
    assert_eq!(done.json["remarks"][0]["lines"], json!((2..=12).collect::<Vec<_>>()));
    assert_eq!(
        (&done.json["quota"]["used"], &done.json["remaining"]["loans"]),
        (&json!(4), &json!(11))
    );
    assert!(plan.json["propose"].as_str().is_some_and(|it| it.contains("--quota acme/1=")));
    assert_eq!(rows(&import(acme, &format!("{LIST} @1"), &list)), (1, [0, 3, 11, 0]));
}

#[tokio::test]
async fn waiting_sends_the_whole_list_without_a_held_record() {
    let consortium = with_quota("3/300ms").await;
    let acme = &consortium.nodes[0];
    let list = "loan,id_number,dpd\nA,#1,40\nB,#2,40\nC,#3,40\nD,#4,40\nE,#5,40\n";
    assert_eq!(rows(&import(acme, &format!("{LIST} @1 --wait"), list)), (0, [5, 0, 0, 0]));
    assert_eq!(acme.status().await.held_records, 0);
}

/// Acme, whose node exempts arrears below 100, and a second member that does not run.
async fn with_minimum() -> Consortium {
    let consortium = Consortium::found_with(&["acme", "bolt"], POLICY);
    consortium.nodes[0].edit("node.toml", "[api]", "[loans]\nmin_overdue_amount = 100\n[api]");
    consortium.run(1).await
}

fn shown(node: &Node, loan: &str) -> Value {
    said(&["loan", "show", loan, "--node", &node.api()])["loans"][0].clone()
}

fn counts<const N: usize>(output: &CommandOutput, names: [&str; N]) -> [u64; N] {
    names.map(|name| output.json[name].as_u64().unwrap_or_else(|| panic!("{name}: {output:?}")))
}

#[tokio::test]
async fn amounts_and_buyers_are_sent_and_never_cost_a_row() {
    let consortium = with_minimum().await;
    let acme = &consortium.nodes[0];
    let before = "loan,id_number,dpd\nA,#1,95\nB,#2,95\nC,#3,95\nD,#4,95\nE,#5,95\nF,#6,95\n";
    import(acme, &format!("{LIST} @31"), before);
    let list = "借据号,身份证号,逾期天数,贷款余额,逾期金额,欠息,受让方\n\
        A,#1,125,900,15,,\nB,#2,125,12500.5,8200,,\nC,#3,125,900,0,400,\n\
        D,#4,125,,,,bolt\nE,#5,125,,,,某资产管理公司\nF,#6,125,,,,acme\n";
    for option in [" --dry-run", ""] {
        let done = import(acme, &format!("{LIST} @1{option}"), list);
        assert_eq!((rows(&done), moves(&done)), ((0, [6, 0, 0, 0]), [&json!(0), &json!(2)]));
        let names = ["exempt", "sold", "renewals", "others", "repayments"];
        assert_eq!(counts(&done, names), [1, 1, 2, 2, 0]);
        for warning in [
            ":2: warning: not flagged: the overdue amount is below",
            ":6: warning: the flag stays in force, because the buyer is not",
            ":7: warning: its amounts and buyer are not sent",
        ] {
            assert!(done.stderr.contains(warning), "{done:?}");
        }
    }
    let state = &shown(acme, "B")["history"][1];
    assert_eq!([&state["balance"], &state["overdue_amount"]], ["12500.50", "8200.00"]);
    assert_eq!(rows(&import(acme, &format!("{LIST} @1"), list)), (0, [0, 6, 0, 0]));
    let sale = import(acme, &format!("{LIST} @0"), "loan,id_number,status\nA,#1,sold\n");
    assert_eq!(counts(&sale, ["exempt", "others"]), [0, 1]);
}

#[tokio::test]
async fn a_list_that_was_imported_without_amounts_can_be_imported_again() {
    let consortium = with_minimum().await;
    let (acme, command) = (&consortium.nodes[0], format!("{LIST} @1"));
    import(acme, &command, "loan,id_number,status,dpd\nA,#1,,95\nB,#2,,95\nC,#3,sold,\n");
    let list = "loan,id_number,status,dpd,overdue amount,buyer\n\
        A,#1,,95,15,\nB,#2,,95,8200,\nC,#3,sold,,,bolt\n";
    let again = import(acme, &command, list);
    assert_eq!(rows(&again), (0, [0, 3, 0, 0]));
    assert!(again.stderr.contains("--correction replaces it (also line 4)"), "{again:?}");
    let other_days = import(acme, &command, &list.replace("95,8200", "96,8200"));
    assert_eq!(rows(&other_days), (5, [0, 2, 0, 1]));
    let corrected = import(acme, &format!("{command} --correction"), list);
    assert_eq!((rows(&corrected).0, moves(&corrected)), (0, [&json!(0), &json!(1)]));
}

#[tokio::test]
async fn an_earlier_list_says_that_it_adds_history() {
    let consortium = with_minimum().await;
    let acme = &consortium.nodes[0];
    import(acme, &format!("{LIST} @1"), "loan,id_number,status\nA,#1,settled\n");
    let list = "loan,id_number,dpd\nA,#1,95\n";
    for option in [" --dry-run", ""] {
        let done = import(acme, &format!("{LIST} @31{option}"), list);
        assert_eq!((rows(&done), counts(&done, ["changes"])), ((0, [1, 0, 0, 0]), [1]));
        assert!(done.stderr.contains("added to the loan's history"), "{done:?}");
    }
    assert_eq!(rows(&import(acme, &format!("{LIST} @31"), list)), (0, [0, 0, 1, 0]));
}

#[tokio::test]
async fn a_backfill_adds_history_within_half_of_the_quota() {
    let consortium = with_quota("6/12h").await;
    let acme = &consortium.nodes[0];
    import(acme, &format!("{LIST} @1"), "loan,id_number,dpd\nZ,#9,95\n");
    let list = "loan,id_number,status,dpd\nA,#1,,95\nB,#2,,95\nC,#3,,95\nD,#4,settled,0\n";
    let plan = import(acme, &format!("{LIST} @60 --dry-run"), list);
    assert!(plan.stderr.contains("--backfill loads it"), "{plan:?}");
    let command = format!("{LIST} @60 --backfill");
    assert_eq!(import(acme, &format!("{command} --record-activity"), list).code, Some(2));

    let plan = import(acme, &format!("{command} --dry-run"), list);
    let done = import(acme, &command, list);
    assert_eq!((rows(&plan), rows(&done)), ((0, [3, 0, 1, 0]), (1, [3, 0, 1, 0])));
    assert_eq!((moves(&done), &done.json["quota"]["used"]), ([&json!(0); 2], &json!(3)));
    assert!(!done.stderr.contains("warning"), "{done:?}");
    assert_eq!(rows(&import(acme, &command, list)), (1, [0, 3, 1, 0]));
    let later = import(acme, &format!("{LIST} @0 --backfill --dry-run"), list);
    assert_eq!(later.json["missing"], json!([]));
}

#[tokio::test]
async fn past_lists_wait_for_the_quota_until_every_flag_is_signed() {
    let consortium = with_quota("2/300ms").await;
    let acme = &consortium.nodes[0];
    // Two documents need more than the half of the quota that history may use.
    let list = "loan,id_number,travel_permit,dpd\nA,#1,H76543210,95\nB,#2,,95\nC,#3,,95\n";
    // The second list is a late one, whose flags the node makes history by itself.
    for command in ["@400 --backfill --wait", "@430 --wait"] {
        let done = import(acme, &format!("{LIST} {command}"), list);
        assert_eq!((done.code, &done.json["remaining"]), (Some(0), &json!(null)), "{done:?}");
    }
    for date in ["@400", "@430"] {
        crate::eventually("the node has signed the history", async || {
            let again = import(acme, &format!("{LIST} {date} --backfill --dry-run"), list);
            (rows(&again) == (0, [0, 3, 0, 0])).then_some(()).ok_or_else(|| format!("{again:?}"))
        })
        .await;
    }
    assert_eq!(acme.status().await.held_records, 0);
}

#[tokio::test]
async fn every_batch_of_a_long_list_is_sent_once() {
    let consortium = with_quota("500/1h").await;
    let lines: Vec<_> = (0..2_500).map(|it| format!("L-{it},1391234{it:04},CURRENT")).collect();
    let list = format!("loan,phone,status\n{}\n", lines.join("\n"));
    for expected in [[2_500, 0, 0, 0], [0, 2_500, 0, 0]] {
        assert_eq!(
            rows(&import(&consortium.nodes[0], &format!("{LIST} @2"), &list)),
            (0, expected)
        );
    }
}

#[tokio::test]
async fn a_list_eases_a_flag_although_the_quota_is_used_up() {
    let consortium = with_quota("1/12h").await;
    let acme = &consortium.nodes[0];
    for (date, days) in [("@3", 95), ("@2", 5)] {
        let done =
            import(acme, &format!("{LIST} {date}"), &format!("loan,id_number,dpd\nA,#1,{days}\n"));
        assert_eq!(rows(&done), (0, [1, 0, 0, 0]));
    }
    let shown = crate::governed::said(&["loan", "show", "A", "--node", &acme.api()]);
    assert_eq!(shown["loans"][0]["flag"]["standing"], "TAKEN_BACK");
    assert_eq!(shown["waiting"], json!(["A"]));
}

#[tokio::test]
async fn a_correction_withdraws_at_once_although_its_flags_must_wait() {
    let consortium = with_quota("5/12h").await;
    let acme = &consortium.nodes[0];
    let list = |first: usize| {
        let rows = (0..4).map(|it| format!("L{it},#{},95\n", first + it));
        rows.fold("loan,id_number,dpd\n".to_owned(), |text, row| text + &row)
    };
    import(acme, &format!("{LIST} @1"), &list(10));
    let command = format!("{LIST} @1 --correction");
    let plan = import(acme, &format!("{command} --dry-run"), &list(20));
    let done = import(acme, &command, &list(20));
    assert_eq!((rows(&plan), rows(&done)), ((0, [1, 0, 3, 0]), (1, [1, 0, 3, 0])));
    assert!(done.stderr.contains("its withdrawals and cures do not wait"), "{done:?}");
    for number in 10..14 {
        let found = said(&["lookup", "--id-number", &person(number), "--node", &acme.api()]);
        assert_eq!(found["decisions"][0]["consortium"]["announced"], "NONE", "{found}");
    }
    assert_eq!(rows(&import(acme, &command, &list(20))), (1, [0, 1, 3, 0]));
    assert_eq!(acme.status().await.held_records, 0);
}

#[tokio::test]
async fn scheduled_imports_keep_their_exit_codes() {
    let consortium = with_quota("500/1h").await;
    let (acme, command) = (&consortium.nodes[0], format!("{LIST} @1 --dry-run"));
    let captioned = |label: &str| format!("{label}：{}\nloan,id_number,dpd\nA,#1,95\n", day(90));
    assert_eq!(import(acme, &command, &captioned("数据日期")).code, Some(3));
    for (option, label) in [(" --trust-as-of", "数据日期"), ("", "打印日期")] {
        let done = import(acme, &format!("{command}{option}"), &captioned(label));
        assert_eq!(rows(&done), (0, [1, 0, 1, 0]));
        assert!(done.stderr.contains("differs from the date given"), "{done:?}");
    }
    let refused = acme.path("refused.csv");
    for (command, table, count) in [
        (command.as_str(), "单据,id_number,dpd\nA,#1,95\n", "changes"),
        (command.as_str(), "loan,id_number,天\nA,#1,95\n", "changes"),
        (command.as_str(), "loan,id_number,buyer\nA,#1,bolt\n", "sold"),
        ("customers import", "reference,group\nC-1,good\n", "added"),
        ("activity import --kind GRANTED", "id_number,observed_at\n#1,@9\n", "recorded"),
    ] {
        let done = import(acme, &format!("{command} --refused {}", word(&refused)), table);
        assert_eq!((rows(&done), counts(&done, [count])), ((5, [0, 0, 0, 1]), [0]), "{table}");
        std::fs::remove_file(&refused).expect("the refused rows were written");
    }

    let table = "loan,客户号,身份证号,dpd,客户经理,联系电话\nA,C-1,#1,95,丙,13912345678\n";
    let done = import(acme, &command, table);
    assert_eq!(rows(&done), (0, [1, 0, 0, 0]));
    assert!(done.stderr.contains("联系电话: this column is not read"), "{done:?}");
    assert_eq!(import(acme, "customers import", table).code, Some(3));
    let map = acme.path("map.toml");
    std::fs::write(&map, "[columns]\n'联系电话' = 'phone'\n").expect("writable");
    let pinned = import(acme, &format!("customers import --map {}", word(&map)), table);
    assert_eq!(rows(&pinned), (0, [1, 0, 0, 0]));
    assert!(pinned.stderr.contains("联系电话: the map reads this column as"), "{pinned:?}");
}

#[tokio::test]
async fn a_loan_book_ends_only_what_it_clearly_says_has_ended() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let book = |rows: &str| {
        import(acme, "activity import", &format!("借据号,身份证号,放款日期,结清日期\n{rows}"))
    };
    assert_eq!(
        rows(&book("A,#1,@50,\nB,#2,@50,\nC,#3,@50,\nD,#4,@50,\nE,#5,@50,\n")),
        (0, [5, 0, 0, 0])
    );
    let done = book(
        "A,#1,@50,1970-01-01 08:00:00\nB,#2,@50,@9\nB,#2,@50,\nC,#3,@50,@9\nD,#4,@50,@9\nD,#4,soon,\nE,#6,@50,\nF,#7,@50,@9\n",
    );
    assert_eq!(rows(&done), (5, [2, 1, 1, 4]));
    for remark in
        [":8: warning: its number also stands under", ":9: skipped: it has ended, but matches no"]
    {
        assert!(done.stderr.contains(remark), "{done:?}");
    }
    assert_eq!(json!([1, 2, 3, 4].map(|it| running(acme, it))), json!([1, 1, 0, 1]));

    assert!(book("C,#3,@50,\n").stderr.contains("stays ended"));
    let advice = format!(
        "loan report C --id-number {} --status CURRENT --as-of 0s --record-activity --granted-at 50d --node {}",
        person(3),
        acme.api()
    );
    said(&advice.split(' ').collect::<Vec<_>>());
    assert_eq!(running(acme, 3), 1);
}

#[tokio::test]
async fn an_undo_withdraws_only_what_the_latest_import_added() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let book = |loans| {
        (0..loans).fold("loan no,id_number,loan date\n".to_owned(), |text, it| {
            text + &format!("L{it},#{it},@50\n")
        })
    };
    import(acme, "activity import", &book(300));
    import(acme, "activity import", &book(600));
    assert_eq!(rows(&import(acme, "activity import --undo", &book(600))), (0, [300, 0, 300, 0]));
    assert_eq!(rows(&import(acme, "activity import --undo", &book(600))), (0, [0, 300, 300, 0]));
    assert_eq!(json!([299, 300].map(|it| running(acme, it))), json!([1, 0]));
    assert_eq!(
        rows(&import(acme, "activity import --undo --since 1h", &book(600))),
        (0, [300, 300, 0, 0])
    );
}

#[tokio::test]
async fn an_undo_finds_all_batches_of_a_file_that_was_saved_again() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let book = |loans| {
        (0..loans).fold("loan no,id_number,loan date\n".to_owned(), |text, it| {
            text + &format!("L{it},#{},@50\n", it % 600)
        })
    };
    import(acme, "activity import", &book(10));
    assert_eq!(rows(&import(acme, "activity import", &book(2_100))), (0, [2_090, 10, 0, 0]));
    let saved = book(2_100).replace("loan no", "loan");
    assert_eq!(rows(&import(acme, "activity import --undo", &saved)), (0, [2_090, 0, 10, 0]));
}

#[tokio::test]
async fn an_undo_withdraws_loans_that_were_repaid_since() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let book = "loan no,id_number,loan date\nL0,#0,@50\nL1,#1,@50\n";
    import(acme, "activity import", book);
    let repaid = "loan no,id_number,loan date,status\nL0,#0,@50,SETTLED\n";
    assert_eq!(rows(&import(acme, "activity import", repaid)), (0, [1, 0, 0, 0]));
    assert_eq!(rows(&import(acme, "activity import --undo", book)), (0, [2, 0, 0, 0]));
    assert_eq!(rows(&import(acme, "activity import --undo", book)), (0, [0, 2, 0, 0]));
    assert_eq!(rows(&import(acme, "activity import", book)), (0, [2, 0, 0, 0]));
}

#[tokio::test]
async fn nobody_is_removed_until_the_whole_customer_list_is_accepted() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    import(acme, &format!("{LIST} @1"), "loan,id_number,dpd\nA,#3,95\n");
    let replace = "customers import --remove-others";
    assert_eq!(
        rows(&import(acme, replace, "reference,id_number,remark\n1,#1,\n2,#2,\n3,#3,\n")),
        (0, [3, 0, 0, 0])
    );
    let refused = acme.path("refused.csv");
    let broken = "reference,id_number,remark\n1,#1,\n2,#2,a,b\n";
    let done = import(acme, &format!("{replace} --refused {}", word(&refused)), broken);
    assert_eq!(
        (rows(&done), &done.json["removed"], &done.json["not_removed"]),
        ((5, [0, 1, 0, 1]), &json!(0), &json!(1))
    );
    assert_eq!(
        std::fs::metadata(&refused).expect("it was written").permissions().mode() & 0o777,
        0o600
    );
    let corrected = std::fs::read_to_string(&refused).expect("UTF-8").replace(",b\r", "\r");
    let again = import(acme, replace, &corrected);
    assert_eq!((rows(&again).1, &again.json["removed"]), ([0, 1, 0, 0], &json!(0)));

    let complete = "reference,id_number\n1,#1\n2,#2\n";
    assert_eq!(import(acme, &format!("{replace} --dry-run"), complete).json["removed"], 1);
    assert_eq!(import(acme, replace, complete).json["removed"], 1);
}

/// A list whose loan number, one phone column and one status are not understood without a map.
fn unusual_list(node: &Node) -> String {
    let rows = format!(
        "A,{},逾期,95,丙,13912345678\nB,{},已代偿,40,丙,13912345678\n",
        person(1),
        person(2)
    );
    let path = node.path("list.csv");
    std::fs::write(&path, format!("单据,身份证号,状态,逾期天数,客户经理,电话\n{rows}"))
        .expect("writable");
    format!("loan import {} --as-of {} --node {}", word(&path), day(1), node.api())
}

#[tokio::test]
async fn the_first_run_lists_all_that_it_needs_and_no_map_is_overwritten() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let (command, map) = (unusual_list(acme), acme.path("map.toml"));
    let run = |more: String| say(&format!("{command} {more}").split(' ').collect::<Vec<_>>());
    let write_map = format!("--write-map {}", word(&map));
    std::fs::write(&map, "my notes").expect("writable");
    assert_eq!(run(write_map.clone()).code, Some(2));

    std::fs::write(&map, "# Ours.\nignore = ['x']\n").expect("writable");
    let first = run(write_map);
    assert_eq!(first.code, Some(5));
    for need in
        ["\"电话\" (13****78)", "the loan number", "\"已代偿\"", "--applied-measure", "kept its"]
    {
        assert!(first.stderr.contains(need), "{need}: {}", first.stderr);
    }
    let draft = std::fs::read_to_string(&map).expect("UTF-8");
    assert!(draft.starts_with("# Ours.\nignore = ['x']\n"), "{draft}");
    let answered = draft
        .replace("# \"TITLE\"", "\"单据\"")
        .replace("# \"电话\" = \"\"", "\"电话\" = \"ignore\"")
        .replace("# \"已代偿\" = \"\"", "\"已代偿\" = \"OVERDUE\"");
    std::fs::write(&map, answered).expect("writable");
    assert_eq!(
        rows(&run(format!("--applied-measure LOCK --map {}", word(&map)))),
        (0, [2, 0, 0, 0])
    );
}

#[tokio::test]
async fn a_terminal_asks_saves_the_answers_and_imports_in_one_run() {
    let consortium = with_quota("500/1h").await;
    let acme = &consortium.nodes[0];
    let (command, map) = (unusual_list(acme) + " --applied-measure LOCK", acme.path("map.toml"));
    let words: Vec<_> = command.split(' ').collect();
    assert_eq!(typing(terminal(&words), "\n\n").code, Some(5), "the loan number is left open");

    let done = typing(terminal(&words), &format!("1\n99\n1\n1\n{}\ny\n", word(&map)));
    assert_eq!(done.code, Some(0), "{}", done.stdout);
    let mut rest = done.stdout.as_str();
    for shown in [
        "(13****78)",
        "1  \"单据\" (A, B)",
        "已代偿",
        "saved the map",
        "Plan: ",
        "File: ",
        "2 applied",
    ] {
        rest = rest.split_once(shown).unwrap_or_else(|| panic!("{shown}: {}", done.stdout)).1;
    }
    assert_eq!(rows(&say(&[&words[..], &["--map", word(&map)]].concat())), (0, [0, 2, 0, 0]));
}

#[test]
fn init_sizes_the_quota_for_the_monthly_list() {
    for (loans, quota) in [("20000", "1043/1h"), ("100", "500/1h")] {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let dir = parent.path().join("acme");
        let words =
            ["init", "--consortium", "north", "--member", "acme", "--address", "127.0.0.1:7101"];
        run(&[&words[..], &["--dir", word(&dir), "--monthly-list", loans]].concat());
        let shown = run(&["charter", "show", word(&dir.join("charter.json"))]);
        assert!(shown.contains(quota), "{shown}");
    }
}

#[tokio::test]
async fn concurrent_batches_of_customers_account_for_every_row() {
    let consortium = with_quota("500/1h").await;
    let mut table = "reference,device\n".to_owned();
    for number in 0..9_100 {
        _ = writeln!(table, "C-{number},device-{number:08}");
    }
    // A second row of one customer, and a row that only the node refuses.
    _ = writeln!(table, "C-7,device-second\n{},device-last", "R".repeat(200));
    let run = |table: &str| import(&consortium.nodes[0], "customers import --yes", table);
    let first = run(&table);
    assert_eq!((rows(&first).1, &first.json["added"]), ([9_101, 0, 0, 1], &json!(9_100)));
    let second = run(&table.replace("device-00003500", "device-replaced"));
    assert_eq!((rows(&second).1, &second.json["changed"]), ([1, 9_100, 0, 1], &json!(1)));
}
