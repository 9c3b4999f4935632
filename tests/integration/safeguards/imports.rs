//! The node knows imports: their audit entry, their approval and their undo.

use interlock_client::view::ErrorReason;
use interlock_client::{Borrower, IdType, identifier};
use interlock_node_transport::system::clock::now;
use interlock_wire::imports::ItemTree;
use interlock_wire::v1::send_import_batch_request::Batch;
use interlock_wire::v1::{self, Measure};
use serde_json::json;
use sha2::{Digest as _, Sha256};

use super::methods::customer;
use super::{ALONE, ANN, BOB, Office, PENDING, STRICT};
use crate::importing::person;
use crate::program::terminal::{terminal, typing};
use crate::support::approvals::{pending, reason};

pub(super) const LIST: &str =
    "loan import list.csv --as-of DAY --applied-measure LOCK --why monthly";

#[tokio::test]
async fn a_colleague_sees_an_import_and_undoes_it_but_later_reports_stay() {
    let office = Office::open(ALONE).await;
    let list =
        format!("loan,id_number,days_overdue,notice_ref\nL-1,{ANN},95,N-1\nL-2,{BOB},95,N-2\n");
    office.write("list.csv", &list);
    let refused = office.run("li", LIST.trim_end_matches(" --why monthly"));
    assert!(refused.stderr.contains("must give a reason"), "{refused:?}");
    let id = office.done("li", LIST)["import"].clone();
    let [entry] = &office.audit().await[..] else {
        panic!("an import has one entry")
    };
    let file = entry.file.clone().expect("a file");
    assert_eq!(
        [&entry.person, &entry.why, &file.name],
        ["李娜", "monthly", "list.csv"]
    );
    assert_eq!((file.items, file.changes, file.digest.len()), (2, 2, 32));
    assert_ne!(file.digest, Sha256::digest(&list).to_vec());

    let listed = &office.done("wang", "imports list --file list.csv")["imports"][0];
    assert_eq!(
        json!([listed["id"], listed["state"], listed["applied"]]),
        json!([id, "FINISHED", 2])
    );
    assert_eq!(
        office.done("wang", "imports list --file node.toml")["imports"],
        json!([])
    );
    let later = crate::importing::day(1);
    office.done("backend", &format!("loan report L-2 BOB --as-of {later} --status OVERDUE --days-overdue 65 --applied-measure LOCK"));
    let preview = office.done("wang", &format!("imports undo {id} --dry-run"));
    assert_eq!(
        preview["effect"]["measures"],
        json!([{"from": "LOCK", "to": "NONE", "subjects": 1}])
    );
    assert_eq!(office.announced(ANN).await, Measure::Lock);

    let undone = office.done("wang", &format!("imports undo {id} --why wrong"));
    assert_eq!(undone["import"]["undone"]["by"], "Wang");
    assert_eq!(
        [office.announced(ANN).await, office.announced(BOB).await],
        [Measure::None, Measure::Freeze]
    );
    assert_eq!(office.acts().await, ["IMPORT", "IMPORT_UNDONE"]);
}

#[tokio::test]
async fn an_approved_import_sends_its_application_numbers() {
    let office = Office::with_counter(STRICT).await;
    office.done("backend", "activity check ANN --case-ref A-1");
    let (today, old) = (now(), crate::importing::day(200));
    let rows = format!("L-1,{ANN},0,{today},B-1,\nL-2,{BOB},95,{old},,N-1\n");
    office.write(
        "list.csv",
        &format!("loan,id_number,days_overdue,granted_at,application,notice_ref\n{rows}"),
    );
    let command = LIST.replace("DAY", &format!("{today} --record-activity"));
    assert_eq!(office.run("li", &command).code, PENDING);
    office.approve();
    office.done("li", &command);
    // Without its number, L-1 would match the check of A-1.
    let results = office.done("wang", "report results --by desk --why review");
    assert_eq!(results["unmatched"]["immature"]["count"], 1, "{results}");
}

#[tokio::test]
async fn an_approval_is_for_one_file_and_survives_a_restart() {
    let mut office = Office::open(STRICT).await;
    office.write_list(&format!("L-1,{ANN},95\nL-2,{BOB},5"));
    for _ in 0..2 {
        assert_eq!(office.run("li", LIST).code, PENDING);
    }
    let checked = office.run("wang", &format!("{LIST} --dry-run"));
    assert!(
        checked.stderr.contains("exactly the rows of import"),
        "{checked:?}"
    );
    let other = office.run("wang", &format!("{LIST} --correction --dry-run"));
    assert!(other.stderr.contains("no import that waits"), "{other:?}");
    office.consortium.nodes[0].restart().await;
    office.consortium.connected(2).await;
    let file = &office.approve()["change"]["import"]["file"];
    assert_eq!(
        [&file["measures"][0]["to"], &file["applied_measure"]],
        ["LOCK", "LOCK"]
    );
    assert!(file["as_of"].is_string(), "{file}");
    assert_eq!(
        office.run("li", &LIST.replace("LOCK", "FREEZE")).code,
        PENDING,
        "other options make other rows"
    );
    assert_eq!(office.announced(ANN).await, Measure::None);
    office.done("li", LIST);
    assert_eq!(office.announced(ANN).await, Measure::Lock);
}

#[tokio::test]
async fn an_import_by_a_person_admits_only_its_own_items_from_its_own_author() {
    for settings in [STRICT, ALONE] {
        check_admission(settings).await;
    }
}

async fn check_admission(settings: &str) {
    let office = Office::open(settings).await;
    let (li, wang) = (
        office.client("li").with_reason("monthly"),
        office.client("wang"),
    );
    let batch = |group| Batch::AddCustomers(customer("C-1", ANN, group));
    let file = v1::ImportFile {
        kind: v1::ImportKind::Customers.into(),
        digest: vec![0; 32],
        items: 1,
        ..Default::default()
    };
    let items_root = ItemTree::new(batch("").leaves()).root().to_vec();
    let id = li
        .call(&v1::StartImportRequest {
            file: Some(file),
            items_root,
            map_confirmed: true,
            ..Default::default()
        })
        .await
        .expect("it starts")
        .id;
    let send = |group| v1::SendImportBatchRequest {
        id,
        proofs: vec![Vec::new()],
        batch: Some(batch(group)),
    };
    if settings == STRICT {
        pending(li.call(&send("")).await);
        office.approve();
    }
    assert_eq!(
        reason(li.call(&send("good")).await),
        ErrorReason::ImportRefused
    );
    assert_eq!(
        reason(wang.call(&send("")).await),
        ErrorReason::ImportRefused
    );
    li.call(&send("")).await.expect("it is admitted");
    assert_eq!(
        li.call(&v1::FinishImportRequest { id })
            .await
            .expect("it closes")
            .applied,
        1
    );
    assert_eq!(reason(li.call(&send("")).await), ErrorReason::ImportRefused);
    assert_eq!(
        reason(li.call(&v1::UndoImportRequest { id }).await),
        ErrorReason::ImportRefused
    );
}

#[tokio::test]
async fn an_undo_of_activity_spares_an_import_that_ended_with_a_full_record() {
    let office = Office::with_counter(STRICT).await;
    let book = |rows| {
        (0..rows)
            .map(|it| format!("L-{it},{},{}", person(it), office.day))
            .collect::<Vec<_>>()
            .join("\n")
    };
    for rows in [251, 260] {
        office.write(
            "book.csv",
            &format!("case_ref,id_number,observed_at\n{}\n", book(rows)),
        );
        office.done("li", "activity import book.csv --why daily");
    }
    let first = &office.done("wang", "imports list")["imports"][1]["id"];
    assert_eq!(
        office.done("wang", &format!("imports undo {first} --dry-run"))["effect"]["kept"],
        251
    );
    assert_eq!(
        office.done("wang", "activity import book.csv --undo --why wrong")["closed"],
        9
    );
    assert_eq!(
        office.done("li", "activity import book.csv --dry-run")["known"],
        251
    );
    assert_eq!(office.acts().await, ["IMPORT", "IMPORT", "IMPORT_UNDONE"]);
}

#[tokio::test]
async fn an_approver_sees_what_an_undo_or_a_recall_changes_and_what_stays() {
    let office = Office::open(STRICT).await;
    office.write_list(&format!("L-1,{ANN},95\nL-2,{BOB},95"));
    let id = office.done("backend", &LIST.replace("DAY", "DAYT00:00:00Z"))["import"].clone();
    office.done("backend", "loan report L-2 BOB --as-of DAYT00:00:00Z --status OVERDUE --days-overdue 96 --applied-measure LOCK --correction");
    let lifted = json!([{"from": "LOCK", "to": "NONE", "subjects": 1}]);
    assert_eq!(
        office
            .run("li", &format!("imports undo {id} --why wrong"))
            .code,
        PENDING
    );
    let undo = &office.approve()["change"]["undo"];
    assert_eq!(
        json!([undo["items"], undo["kept"], undo["measures"]]),
        json!([1, 1, lifted])
    );

    let recall = office.run(
        "li",
        "flag recall --reason OVERDUE --cause ERROR --by li --why wrong",
    );
    assert_eq!(recall.code, PENDING, "{recall:?}");
    let id = &office.done("wang", "review approvals")["approvals"][0]["id"];
    let shown = office.done("wang", &format!("review approvals {id}"));
    let changes = shown["approvals"][0]["change"]["recall"]["changes"]
        .as_array()
        .expect("changes");
    assert!(changes.contains(&lifted[0]), "{shown}");
}

#[tokio::test]
async fn an_undo_spares_activity_that_a_loan_report_has_asked_for_too() {
    let office = Office::with_counter(ALONE).await;
    office.write(
        "book.csv",
        &format!(
            "case_ref,id_number,observed_at\nL-1,{ANN},{0}\nL-2,{BOB},{0}\n",
            office.day
        ),
    );
    let id = office.done("li", "activity import book.csv --why daily")["import"].clone();
    office.done(
        "backend",
        "loan report L-2 BOB --as-of DAY --status CURRENT --record-activity --granted-at DAY",
    );
    let effect = &office.done("wang", &format!("imports undo {id} --why wrong"))["effect"];
    assert_eq!([&effect["items"], &effect["kept"]], [1, 1]);
    let loan = office.done("backend", "loan show L-2");
    assert_eq!(loan["loans"][0]["running"], true, "{loan}");
}

#[tokio::test]
async fn a_preview_counts_the_earlier_flags_that_would_wait_for_the_quota() {
    let office = Office::open(ALONE).await;
    let bolt = format!("--node {}", office.consortium.nodes[1].api());
    office.write_list(&format!("L-1,{ANN},95"));
    office.done("", &format!("{LIST} {bolt}"));
    office.write(
        "list.csv",
        &format!("loan,id_number,status,buyer\nL-1,{ANN},SOLD,acme\n"),
    );
    let id = &office.done(
        "",
        &format!("{} {bolt}", LIST.replace("DAY", &crate::importing::day(1))),
    )["import"];
    let effect = &office.done("", &format!("imports undo {id} --dry-run {bolt}"))["effect"];
    assert_eq!([&effect["restored_flags"], &effect["over_quota"]], [1, 1]);
}

#[tokio::test]
async fn a_row_stays_until_every_import_that_sent_it_is_undone() {
    let office = Office::with_counter(ALONE).await;
    let commands = [
        "activity import book.csv --why daily",
        "loan import list.csv --as-of DAY --record-activity --why monthly",
    ];
    for case in 0..8 {
        let row = |it| format!("L-{it},{},{},CURRENT\n", person(it), office.day);
        let (shared, wrong) = (row(2 * case), row(2 * case + 1));
        let write = |rows: &str| {
            office.write(
                "list.csv",
                &format!("loan,id_number,granted_at,status\n{rows}"),
            );
            office.write(
                "book.csv",
                &format!("case_ref,id_number,observed_at,status\n{rows}"),
            );
        };
        let mut imports = [
            (format!("{shared}{wrong}"), case & 1),
            (shared.clone(), case >> 1 & 1),
        ]
        .map(|(rows, kind)| {
            write(&rows);
            office.done("li", commands[kind])["import"].clone()
        });
        write(&format!("{shared}{wrong}"));
        let mut left = [1, 0];
        if case >= 4 {
            imports.reverse();
            left = [2, 0];
        }
        for (id, left) in imports.iter().zip(left) {
            office.done("wang", &format!("imports undo {id} --why wrong"));
            assert_eq!(
                office.done("li", "activity import book.csv --dry-run")["known"],
                left,
                "case {case}"
            );
        }
    }
}

#[tokio::test]
async fn the_repeat_of_an_undone_list_keeps_none_of_its_loans() {
    let office = Office::open(ALONE).await;
    let (backend, as_of) = (office.client("backend"), interlock_wire::timestamp(now()));
    let report = |who: &usize| v1::LoanReport {
        loan: format!("L-{who}"),
        borrower: Some(Borrower::new([identifier(IdType::IdNumber, person(*who))]).into()),
        as_of: Some(as_of),
        status: v1::LoanStatus::Current.into(),
        ..Default::default()
    };
    let mut ids = Vec::new();
    for people in [&[1, 2][..], &[1, 2], &[2]] {
        let loans = people.iter().map(report).collect();
        let batch = Batch::ReportLoans(v1::ReportLoansRequest {
            loans,
            ..Default::default()
        });
        let file = v1::ImportFile {
            kind: v1::ImportKind::Loans.into(),
            digest: vec![0; 32],
            items: people.len() as u64,
            ..Default::default()
        };
        let items_root = ItemTree::new(batch.leaves()).root().to_vec();
        let start = v1::StartImportRequest {
            file: Some(file),
            items_root,
            map_confirmed: true,
            ..Default::default()
        };
        let id = backend.call(&start).await.expect("it starts").id;
        let send = v1::SendImportBatchRequest {
            id,
            proofs: Vec::new(),
            batch: Some(batch),
        };
        backend.call(&send).await.expect("it is admitted");
        backend
            .call(&v1::FinishImportRequest { id })
            .await
            .expect("it closes");
        ids.push(id);
    }
    for (id, left) in [(ids[0], 1), (ids[2], 0)] {
        office.done("wang", &format!("imports undo {id} --why wrong"));
        let request = v1::GetLoansRequest {
            loans: vec!["L-1".into(), "L-2".into()],
        };
        assert_eq!(
            backend
                .call(&request)
                .await
                .expect("it answers")
                .loans
                .len(),
            left
        );
    }
}

#[tokio::test]
async fn the_undo_of_a_file_spares_and_does_not_count_what_a_backend_has_repeated() {
    let office = Office::with_counter(ALONE).await;
    office.write(
        "book.csv",
        &format!(
            "case_ref,id_number,observed_at\nL-1,{ANN},{0}\nL-2,{BOB},{0}\n",
            office.day
        ),
    );
    for _ in 0..2 {
        office.done("li", "activity import book.csv --why daily");
    }
    office.done(
        "backend",
        "activity record BOB --kind GRANTED --case-ref L-2",
    );
    assert_eq!(
        office.done("wang", "activity import book.csv --undo --why wrong")["closed"],
        1
    );
    assert_eq!(
        office.done("li", "activity import book.csv --dry-run")["known"],
        1
    );
}

#[tokio::test]
async fn a_person_hears_of_a_missing_reason_before_the_form() {
    let office = Office::open(ALONE).await;
    office.write("list.csv", &format!("loan,id_number,dpd\nL-1,{ANN},95\n"));
    for (token, option, is_warned) in [
        ("li", "", true),
        ("li", "--why monthly", false),
        ("li", "--dry-run", false),
        ("backend", "", false),
    ] {
        let line = LIST
            .replace("DAY", &office.day)
            .replace("--why monthly", option);
        let words: Vec<_> = line.split_whitespace().chain(["--confirm-map"]).collect();
        let mut command = terminal(&words);
        command.current_dir(&office.acme().home);
        command.env("INTERLOCK_TOKEN", &office.tokens[token]);
        command.env("INTERLOCK_NODE", office.acme().api());
        let shown = typing(command, "n\n").stdout;
        let (before, _) = shown
            .split_once("Nothing has been imported yet")
            .expect(&shown);
        assert_eq!(
            before.contains("add --why"),
            is_warned,
            "{token} {option}: {shown}"
        );
    }
}
