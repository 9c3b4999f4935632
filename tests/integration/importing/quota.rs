//! Loan lists that exceed the quota.

use std::fmt::Write as _;
use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use super::{LIST, day, import, moves, person, rows, with_quota};
use crate::support::consortium::run;
use crate::support::governed::{said, word};
use crate::support::node::program;

#[tokio::test]
async fn the_most_urgent_reports_go_first_and_a_fifth_of_the_quota_stays_free() {
    let consortium = with_quota("5/12h").await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        &format!("{LIST} @31"),
        "loan,id_number,days_overdue\nrenewed,#1,200\nrepaid,#2,40\n",
    );
    let mut list = "loan,id_number,days_overdue\nrenewed,#1,230\n".to_owned();
    for number in 10..20 {
        writeln!(list, "mild{number},#{number},5").expect("a string");
    }
    list += "medium,#3,40\nsevere,#4,200\nrepaid,#2,0\n";
    let plan = import(acme, &format!("{LIST} @1 --dry-run"), &list);
    let done = import(acme, &format!("{LIST} @1"), &list);
    assert_eq!(
        (rows(&plan), rows(&done)),
        ((0, [3, 0, 11, 0]), (1, [3, 0, 11, 0]))
    );
    assert_eq!(
        done.json["remarks"][0]["lines"],
        json!((2..=12).collect::<Vec<_>>())
    );
    assert_eq!(
        (
            &done.json["quota"]["used"],
            &done.json["remaining"]["loans"]
        ),
        (&json!(4), &json!(11))
    );
    assert!(
        plan.json["propose"]
            .as_str()
            .is_some_and(|it| it.contains("--quota acme/1="))
    );
    assert!(
        plan.json["propose"]
            .as_str()
            .is_some_and(|it| it.ends_with("--out next.toml"))
    );
    assert_eq!(
        rows(&import(acme, &format!("{LIST} @1"), &list)),
        (1, [0, 3, 11, 0])
    );
}

#[tokio::test]
async fn waiting_sends_the_whole_list_without_a_held_record() {
    let consortium = with_quota("3/300ms").await;
    let acme = &consortium.nodes[0];
    let list = "loan,id_number,days_overdue\nA,#1,40\nB,#2,40\nC,#3,40\nD,#4,40\nE,#5,40\n";
    assert_eq!(
        rows(&import(acme, &format!("{LIST} @1 --wait"), list)),
        (0, [5, 0, 0, 0])
    );
    assert_eq!(acme.status().await.held_records, 0);
}

#[tokio::test]
async fn an_interrupted_import_says_how_to_finish_it() {
    let consortium = with_quota("3/12h").await;
    let acme = &consortium.nodes[0];
    let list = "loan,id_number,days_overdue\nA,#1,40\nB,#2,40\nC,#3,40\nD,#4,40\nE,#5,40\n";
    let advice = "run the same command again to finish";
    let first = import(acme, &format!("{LIST} @1"), list);
    assert!(!first.stderr.contains(advice), "{first:?}");

    let mut importing = program()
        .args(LIST.split(' '))
        .args([&day(1), "--wait", "--node", &acme.api()])
        .arg(acme.path("table.csv"))
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let stderr = BufReader::new(importing.stderr.take().expect("it is piped"));
    let mut lines = stderr.lines().map_while(Result::ok);
    assert!(lines.any(|it| it.contains("wait")));

    kill_process(Pid::from_child(&importing), Signal::INT).expect("it runs");
    assert!(lines.any(|it| it.contains(advice)));
    assert_eq!(importing.wait().expect("it is our child").code(), Some(6));
}

#[tokio::test]
async fn a_backfill_adds_history_within_half_of_the_quota() {
    let consortium = with_quota("6/12h").await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        &format!("{LIST} @1"),
        "loan,id_number,days_overdue\nZ,#9,95\n",
    );
    let list = "loan,id_number,status,days_overdue\nA,#1,,95\nB,#2,,95\nC,#3,,95\nD,#4,SETTLED,0\n";
    let plan = import(acme, &format!("{LIST} @60 --dry-run"), list);
    assert!(plan.stderr.contains("--backfill loads it"), "{plan:?}");
    let command = format!("{LIST} @60 --backfill");
    assert_eq!(
        import(acme, &format!("{command} --record-activity"), list).code,
        Some(2)
    );

    let plan = import(acme, &format!("{command} --dry-run"), list);
    let done = import(acme, &command, list);
    assert_eq!(
        (rows(&plan), rows(&done)),
        ((0, [3, 0, 1, 0]), (1, [3, 0, 1, 0]))
    );
    assert_eq!(
        (moves(&done), &done.json["quota"]["used"]),
        ([&json!(0); 2], &json!(3))
    );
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
    let list = "loan,id_number,travel_permit,days_overdue\nA,#1,H76543210,95\nB,#2,,95\nC,#3,,95\n";
    // The second list is a late one, whose flags the node makes history by itself.
    for command in ["@400 --backfill --wait", "@430 --wait"] {
        let done = import(acme, &format!("{LIST} {command}"), list);
        assert_eq!(
            (done.code, &done.json["remaining"]),
            (Some(0), &json!(null)),
            "{done:?}"
        );
    }
    for date in ["@400", "@430"] {
        crate::eventually("the node has signed the history", async || {
            let again = import(acme, &format!("{LIST} {date} --backfill --dry-run"), list);
            (rows(&again) == (0, [0, 3, 0, 0]))
                .then_some(())
                .ok_or_else(|| format!("{again:?}"))
        })
        .await;
    }
    assert_eq!(acme.status().await.held_records, 0);
}

#[tokio::test]
async fn a_list_eases_a_flag_although_the_quota_is_used_up() {
    let consortium = with_quota("1/12h").await;
    let acme = &consortium.nodes[0];
    for (date, days) in [("@3", 95), ("@2", 5)] {
        let done = import(
            acme,
            &format!("{LIST} {date}"),
            &format!("loan,id_number,days_overdue\nA,#1,{days}\n"),
        );
        assert_eq!(rows(&done), (0, [1, 0, 0, 0]));
    }
    let shown = said(&["loan", "show", "A", "--node", &acme.api()]);
    assert_eq!(shown["loans"][0]["flag"]["standing"], "TAKEN_BACK");
    assert_eq!(shown["waiting"], json!(["A"]));
}

#[tokio::test]
async fn a_correction_withdraws_at_once_although_its_flags_must_wait() {
    let consortium = with_quota("5/12h").await;
    let acme = &consortium.nodes[0];
    let list = |first: usize| {
        let rows = (0..4).map(|it| format!("L{it},#{},95\n", first + it));
        rows.fold("loan,id_number,days_overdue\n".to_owned(), |text, row| {
            text + &row
        })
    };
    import(acme, &format!("{LIST} @1"), &list(10));
    let command = format!("{LIST} @1 --correction");
    let plan = import(acme, &format!("{command} --dry-run"), &list(20));
    let done = import(acme, &command, &list(20));
    assert_eq!(
        (rows(&plan), rows(&done)),
        ((0, [1, 0, 3, 0]), (1, [1, 0, 3, 0]))
    );
    assert!(
        done.stderr
            .contains("its withdrawals and cures do not wait"),
        "{done:?}"
    );
    for number in 10..14 {
        let found = said(&[
            "lookup",
            "--purpose=test",
            "--consent=K-1",
            "--id-number",
            &person(number),
            "--node",
            &acme.api(),
        ]);
        assert_eq!(
            found["decisions"][0]["consortium"]["announced"], "NONE",
            "{found}"
        );
    }
    assert_eq!(rows(&import(acme, &command, &list(20))), (1, [0, 1, 3, 0]));
    assert_eq!(acme.status().await.held_records, 0);
}

#[test]
fn init_sizes_the_quota_for_the_monthly_list() {
    for (loans, quota) in [("20000", "1043/1h"), ("100", "500/1h")] {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let dir = parent.path().join("acme");
        let words = [
            "init",
            "--consortium",
            "north",
            "--member",
            "acme",
            "--address",
            "127.0.0.1:7101",
            "--country=CN",
            "--time-zone=UTC",
        ];
        run(&[&words[..], &["--dir", word(&dir), "--monthly-list", loans]].concat());
        let shown = run(&["charter", "show", word(&dir.join("charter.json"))]);
        assert!(shown.contains(quota), "{shown}");
    }
}
