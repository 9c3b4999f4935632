//! Imports of activity, and their undo.

use serde_json::{Value, json};

use super::{import, person, rows, with_counter, with_quota};
use crate::counter::fixture::granted;
use crate::support::governed::said;
use crate::support::node::Node;

fn running(node: &Node, number: usize) -> Value {
    let words = [
        "activity",
        "check",
        "--id-number",
        &person(number),
        "--case-ref",
        "x",
        "--purpose=test",
        "--consent=K-1",
    ];
    said(&[&words[..], &["--node", &node.api()]].concat())["seen"]["loans"].clone()
}

#[tokio::test]
async fn a_loan_book_ends_only_what_it_clearly_says_has_ended() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let book = |rows: &str| {
        import(
            acme,
            "activity import",
            &format!("case_ref,id_number,observed_at,closed_at\n{rows}"),
        )
    };
    assert_eq!(
        rows(&book(
            "A,#1,@50,\nB,#2,@50,\nC,#3,@50,\nD,#4,@50,\nE,#5,@50,\n"
        )),
        (0, [5, 0, 0, 0])
    );
    let done = book(
        "A,#1,@50,1970-01-01 08:00:00\nB,#2,@50,@9\nB,#2,@50,\nC,#3,@50,@9\nD,#4,@50,@9\nD,#4,soon,\nE,#6,@50,\nF,#7,@50,@9\n",
    );
    assert_eq!(rows(&done), (5, [1, 1, 1, 5]));
    for remark in [
        ":8: its number also stands under",
        ":9: skipped: it has ended, but matches no",
    ] {
        assert!(done.stderr.contains(remark), "{done:?}");
    }
    assert_eq!(
        json!([1, 2, 3, 4].map(|it| running(acme, it))),
        json!([1, 1, 0, 1])
    );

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
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let book = |loans| {
        (0..loans).fold("case_ref,id_number,observed_at\n".to_owned(), |text, it| {
            text + &format!("L{it},#{it},@50\n")
        })
    };
    import(acme, "activity import", &book(300));
    import(acme, "activity import", &book(600));
    assert_eq!(
        rows(&import(acme, "activity import --undo", &book(600))),
        (0, [300, 0, 300, 0])
    );
    assert_eq!(
        rows(&import(acme, "activity import --undo", &book(600))),
        (0, [0, 0, 600, 0])
    );
    assert_eq!(json!([299, 300].map(|it| running(acme, it))), json!([1, 0]));
    assert_eq!(
        rows(&import(
            acme,
            "activity import --undo --since 1h",
            &book(600)
        )),
        (0, [300, 0, 300, 0])
    );
}

#[tokio::test]
async fn a_file_that_has_changed_is_undone_only_by_the_id_of_its_import() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let book = |loans| {
        (0..loans).fold("case_ref,id_number,observed_at\n".to_owned(), |text, it| {
            text + &format!("L{it},#{},@50\n", it % 600)
        })
    };
    import(acme, "activity import", &book(10));
    assert_eq!(
        rows(&import(acme, "activity import", &book(2_100))),
        (0, [2_090, 10, 0, 0])
    );

    let saved = book(2_100).replace("case_ref", "CASE_REF");
    let refused = import(acme, "activity import --undo", &saved);
    assert_eq!(refused.code, Some(5), "{refused:?}");
    for step in ["interlock imports undo ID", "--since TIME"] {
        assert!(refused.stderr.contains(step), "{refused:?}");
    }
    assert_eq!(json!([0, 599].map(|it| running(acme, it))), json!([4, 3]));

    let api = acme.api();
    let id = said(&["imports", "list", "--node", &api])["imports"][0]["id"].to_string();
    said(&["imports", "undo", &id, "--node", &api]);
    assert_eq!(json!([0, 599].map(|it| running(acme, it))), json!([1, 0]));
}

#[tokio::test]
async fn an_undo_withdraws_no_row_of_a_file_that_was_never_imported() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let record = format!(
        "activity record --kind GRANTED --case-ref L0 --id-number {} --node {}",
        person(0),
        acme.api()
    );
    said(&record.split(' ').collect::<Vec<_>>());

    let book = "case_ref,id_number,observed_at\nL0,#0,@50\n";
    let refused = import(acme, "activity import --undo", book);
    assert_eq!(refused.code, Some(5), "{refused:?}");
    assert_eq!(running(acme, 0), 1);

    let undone = import(acme, "activity import --undo --since 1h", book);
    assert_eq!(rows(&undone), (0, [1, 0, 0, 0]));
    assert_eq!(running(acme, 0), 0);
}

#[tokio::test]
async fn an_undo_withdraws_loans_that_were_repaid_since() {
    let consortium = with_counter().await;
    let acme = &consortium.nodes[0];
    let book = "case_ref,id_number,observed_at\nL0,#0,@50\nL1,#1,@50\n";
    import(acme, "activity import", book);
    let repaid = "case_ref,id_number,observed_at,status\nL0,#0,@50,SETTLED\n";
    assert_eq!(
        rows(&import(acme, "activity import", repaid)),
        (0, [1, 0, 0, 0])
    );
    assert_eq!(
        rows(&import(acme, "activity import --undo", book)),
        (0, [2, 0, 0, 0])
    );
    assert_eq!(
        rows(&import(acme, "activity import --undo", book)),
        (0, [0, 0, 2, 0])
    );
    assert_eq!(
        rows(&import(acme, "activity import", book)),
        (0, [2, 0, 0, 0])
    );
}

#[tokio::test]
async fn without_a_counter_stored_loans_are_closed_and_undone_but_none_is_added() {
    let mut consortium = with_quota("500/1h").await;
    let acme = &mut consortium.nodes[0];
    acme.store_activity(&[granted(&person(1), "L1"), granted(&person(2), "L2")])
        .await;

    let book = "case_ref,id_number,observed_at,status\nL1,#1,@0,SETTLED\nL3,#3,@5,RUNNING\n";
    let done = import(acme, "activity import", book);
    assert_eq!(rows(&done), (5, [1, 0, 0, 1]));
    assert!(
        done.stderr
            .contains(":3: applications and loans are shared only through a counter"),
        "{done:?}"
    );

    let undo = "activity import --undo --since 1h";
    let undone = import(acme, undo, "case_ref,id_number,observed_at\nL2,#2,@0\n");
    assert_eq!(rows(&undone), (0, [1, 0, 0, 0]));

    let guessed = import(acme, undo, "loan no,id_number,loan date\nL2,#2,@0\n");
    assert_eq!(guessed.code, Some(5), "{guessed:?}");
    assert!(
        guessed.stderr.contains("interlock imports undo ID"),
        "{guessed:?}"
    );
}
