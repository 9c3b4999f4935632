//! Manual actions when a customer is registered again with other identifiers.

use interlock_wire::v1::{self, Measure};

use super::{
    ID, OTHER_ID, assert_applies, attempt, cli, lift, lock, policy, set_override, streams, watch,
    with_one_reviewer,
};
use crate::support::consortium::Consortium;
use crate::support::governed::{CommandOutput, word};
use crate::support::node::Node;
use crate::support::stepped_clock::step;

const C1: &str = "--customer C-1";
const OLD: &str = "--passport USA910239248";
const NEW: &str = "--passport USA910239249";

/// Imports rows of reference, ID number, passport and phone.
#[track_caller]
fn import(node: &Node, rows: &str, options: &str) -> CommandOutput {
    let path = node.path("customers.csv");
    std::fs::write(
        &path,
        format!("reference,id_number,passport,phone\n{rows}\n"),
    )
    .expect("writable");
    let done = attempt(node, &["customers import", word(&path), options]);
    assert_eq!(done.code, Some(0), "{done:?}");
    done
}

async fn moves(node: &Node) -> Vec<String> {
    let log = node
        .review()
        .await
        .list_audit(v1::ListAuditRequest {
            from: 1,
            limit: 1_000,
        })
        .await;
    let entries = log.expect("it answers").into_inner().entries.into_iter();
    entries
        .map(|it| it.act)
        .filter(|act| act.starts_with("ACTION_"))
        .collect()
}

#[tokio::test]
async fn a_lock_follows_a_customer_from_a_phone_through_renewed_documents() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    import(acme, "C-1,,,13912345678", "");
    set_override(acme, C1, "LOCK");
    for rows in [
        "C-1,,USA910239248,13912345678",
        "C-1,,USA910239248,\nC-1,,USA910239249,",
        "C-1,,USA910239249,",
        "C-1,11010519491231002X,USA910239249,",
    ] {
        let done = import(acme, rows, "");
        assert!(!done.stderr.contains("warning"), "{done:?}");
        assert_applies(acme, C1, "LOCK");
    }
    assert_eq!(moves(acme).await, ["ACTION_MOVED"; 3]);
    assert_applies(acme, &format!("{OTHER_ID} --phone 13912345678"), "NONE");
    assert_applies(acme, OLD, "LOCK");
    lift(acme, ID);
    for who in [C1, OLD, NEW, "--phone 13912345678"] {
        assert_applies(acme, who, "NONE");
    }
}

#[tokio::test]
async fn a_lock_survives_all_new_documents_and_a_correction_releases_the_old_ones() {
    let consortium = with_one_reviewer(Consortium::found_with(&["acme"], &policy()))
        .run(1)
        .await;
    let acme = &consortium.nodes[0];
    import(acme, "C-1,,USA910239248,", "");
    set_override(acme, C1, "LOCK");
    for options in ["--dry-run", ""] {
        let done = import(acme, "C-1,,USA910239249,", options);
        assert_eq!(
            done.stderr.matches("stays with this customer").count(),
            1,
            "{done:?}"
        );
        assert!(
            !done.json["measures"].to_string().contains("LOCK"),
            "{done:?}"
        );
    }
    for who in [C1, OLD, NEW] {
        assert_applies(acme, who, "LOCK");
    }
    let (mut watching, state) = watch(acme, Vec::new()).await;
    assert_eq!(state, [Measure::Lock]);

    let done = import(acme, "C-1,,USA910239249,", "--correction");
    assert!(
        done.stderr.contains("identifiers that were wrong"),
        "{done:?}"
    );
    assert_applies(acme, OLD, "NONE");
    assert_applies(acme, C1, "LOCK");
    assert_eq!(moves(acme).await, ["ACTION_MOVED", "ACTION_RELEASED"]);
    lift(acme, C1);
    streams(&mut watching, "C-1", Measure::None).await;
}

#[tokio::test]
async fn an_easing_action_follows_only_while_a_document_is_kept() {
    let consortium = with_one_reviewer(Consortium::found_with(&["acme", "bolt"], &policy()))
        .run(2)
        .await;
    let acme = &consortium.nodes[0];
    lock(&consortium, ID).await;
    for action in [
        "review exempt --greatest OBSERVE",
        "review override --measure OBSERVE",
    ] {
        import(acme, "C-1,932682198501010017,,13912345678", "");
        cli(acme, &[action, C1, "--until 1d --by li --why test"]);
        let done = import(acme, "C-1,11010519491231002X,,13912345678", "");
        assert!(
            done.stderr.contains("no longer applies to this customer"),
            "{done:?}"
        );
        assert_applies(acme, C1, "LOCK");
    }
    import(acme, "C-1,932682198501010017,USA910239248,", "");
    import(acme, "C-1,11010519491231002X,USA910239248,", "");
    import(acme, "C-1,11010519491231002X,,", "");
    assert_applies(acme, C1, "OBSERVE");
}

#[tokio::test]
async fn an_override_on_a_bare_tag_follows_its_customer() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    // An action on a tag is stored without a holder.
    set_override(acme, &super::by_tag(acme, OLD), "LOCK");
    import(acme, "C-1,,USA910239248,", "");
    import(acme, "C-1,,USA910239249,", "");
    assert_applies(acme, C1, "LOCK");
    lift(acme, C1);
    assert_applies(acme, OLD, "NONE");
}

#[tokio::test]
async fn a_correction_leaves_a_lock_that_may_be_another_customers() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        "C-1,11010519491231002X,,\nC-2,11010519491231002X,,",
        "",
    );
    set_override(acme, "--customer C-2", "LOCK");
    let done = import(acme, "C-1,932682198501010017,,", "--correction");
    assert!(
        done.stderr
            .contains("still applies to the wrong identifier"),
        "{done:?}"
    );
    lift(acme, C1);
    assert_applies(acme, C1, "NONE");
    assert_applies(acme, "--customer C-2", "LOCK");
}

#[tokio::test]
async fn a_lock_does_not_move_to_a_phone_that_another_customer_has() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    import(
        acme,
        "C-1,11010519491231002X,,13912345678\nC-2,,,13912345678",
        "",
    );
    set_override(acme, C1, "LOCK");
    import(acme, "C-1,,,13912345678", "");
    assert_applies(acme, C1, "LOCK");
    import(acme, "C-1,,,13912345678", "--correction");
    assert_applies(acme, "--customer C-2", "NONE");
}

#[tokio::test]
async fn a_correction_warns_of_the_flags_under_the_wrong_document() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    for is_flagged in [false, true] {
        import(acme, "C-1,11010519491231002X,USA910239248,", "");
        if is_flagged {
            cli(
                acme,
                &[
                    "flag raise --reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK",
                    OLD,
                ],
            );
        }
        let done = import(acme, "C-1,11010519491231002X,,", "--correction");
        assert_eq!(
            done.stderr.contains("your flags still count"),
            is_flagged,
            "{done:?}"
        );
    }
}

#[tokio::test]
async fn an_added_document_loses_its_lock_only_with_a_warning_and_never_under_four_eyes() {
    const EASED: &str = "C-1,999999199001010016,,";
    for (four_eyes, warning, measure) in [(false, "now eases", "NONE"), (true, "gives way", "LOCK")]
    {
        let consortium = Consortium::found_with(&["acme", "bolt"], &policy());
        consortium.nodes[0].set("local.strict_four_eyes", four_eyes);
        let consortium = consortium.run(2).await;
        let acme = &consortium.nodes[0];
        lock(&consortium, ID).await;
        import(acme, EASED, "");
        set_override(acme, C1, "NONE");
        for account in ["C-2", "C-1"] {
            let rows = format!("{account},999999199001010016,,\n{account},11010519491231002X,,");
            for options in ["--dry-run", ""] {
                let said = import(acme, &rows, options).stderr;
                assert!(
                    said.contains(warning) && said.contains("several ID numbers"),
                    "{said}"
                );
            }
            assert_applies(acme, ID, measure);
            assert_applies(acme, &format!("--customer {account}"), measure);
        }
        import(acme, "C-1,11010519491231002X,,", "");
        assert_applies(acme, C1, measure);
        set_override(acme, C1, "NONE");
        assert_applies(acme, C1, "NONE");
    }
}

#[tokio::test]
async fn a_lock_on_a_shared_phone_follows_only_its_own_customer_to_a_document() {
    const BOTH: &str = "C-1,,,13912345678\nC-2,,,13912345678";
    for first in [BOTH, "C-1,,,13912345678"] {
        let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
        let acme = &consortium.nodes[0];
        import(acme, first, "");
        set_override(acme, C1, "LOCK");
        import(acme, BOTH, "");
        let done = import(acme, "C-2,11010519491231002X,,13912345678", "");
        assert_applies(acme, ID, "NONE");
        assert_applies(acme, "--customer C-2", "NONE");
        assert!(
            done.stderr.contains("no longer applies to this customer"),
            "{done:?}"
        );
        assert_applies(acme, C1, "LOCK");
        import(acme, "C-3,,,13912345678\nC-1,,USA910239248,13912345678", "");
        assert_applies(acme, OLD, "LOCK");
        assert_applies(acme, "--customer C-3", "NONE");
    }
}

#[tokio::test]
async fn overrides_stay_with_their_customers_when_swapped_documents_are_corrected() {
    const C2: &str = "--customer C-2";
    const ROWS: [&str; 2] = [
        "C-1,,USA910239249,13912345678",
        "C-2,,USA910239248,13912345679",
    ];
    let consortium = with_one_reviewer(Consortium::found_with(&["acme"], &policy()))
        .run(1)
        .await;
    let acme = &consortium.nodes[0];
    for other in [None, Some("NONE"), Some("FREEZE")] {
        for [first, second] in [ROWS, [ROWS[1], ROWS[0]]] {
            let both = format!("{first}\n{second}");
            for requests in [&[both.as_str()][..], &[first, first, second]] {
                println!("{other:?}, {requests:?}");
                import(
                    acme,
                    "C-1,,USA910239248,13912345678\nC-2,,USA910239249,13912345679",
                    "",
                );
                set_override(acme, C1, "LOCK");
                if let Some(measure) = other {
                    set_override(acme, C2, measure);
                }
                let earlier = moves(acme).await.len();
                for rows in requests {
                    import(acme, rows, "--correction");
                    assert_applies(acme, C1, "LOCK");
                    let is_corrected = first == ROWS[0] || rows.contains("C-1");
                    assert_applies(acme, if is_corrected { NEW } else { OLD }, "LOCK");
                }
                let follows = other == Some("FREEZE");
                let audited = moves(acme).await.split_off(earlier);
                let moved = audited.iter().filter(|it| *it == "ACTION_MOVED").count();
                assert_eq!(moved, 1 + usize::from(follows), "{audited:?}");
                assert_applies(acme, C2, other.unwrap_or("NONE"));
                lift(acme, C1);
                assert_applies(acme, C1, "NONE");
                if follows {
                    lift(acme, C2);
                }
            }
        }
    }
}

#[tokio::test]
async fn a_displaced_override_applies_once_the_more_severe_one_is_lifted() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    import(acme, "C-1,,USA910239248,\nC-2,,USA910239249,", "");
    set_override(acme, C1, "LOCK");
    set_override(acme, NEW, "FREEZE");
    import(acme, "C-1,,USA910239249,", "--correction");
    for measure in ["LOCK", "FREEZE"] {
        assert_applies(acme, NEW, measure);
        lift(acme, NEW);
    }
    assert_applies(acme, NEW, "NONE");
}

#[tokio::test]
async fn a_displaced_override_applies_once_the_more_severe_one_expires() {
    let consortium = Consortium::found_with(&["acme"], &policy());
    let clock = "[clock]\nstands_at = \"2090-01-01T00:00:00Z\"\n[api]";
    consortium.nodes[0].edit("node.toml", "[api]", clock);
    let consortium = consortium
        .configure("seen_every = \"36500d\"\n")
        .run(1)
        .await;
    let acme = &consortium.nodes[0];
    import(acme, "C-1,,USA910239248,\nC-2,,USA910239249,", "");
    for (who, terms) in [
        (C1, "LOCK --until 2090-01-05"),
        (NEW, "FREEZE --until 2090-01-15"),
    ] {
        cli(
            acme,
            &[
                "review override --by li --why test",
                who,
                "--measure",
                terms,
            ],
        );
    }
    import(acme, "C-1,,USA910239249,", "--correction");
    for (day, measure) in [("02", "LOCK"), ("10", "FREEZE"), ("20", "NONE")] {
        step(acme, &format!("2090-01-{day}T00:00:00Z"))
            .await
            .expect("a later day");
        assert_applies(acme, NEW, measure);
    }
}

#[tokio::test]
async fn under_four_eyes_a_swap_warns_until_each_override_is_set_again() {
    let consortium = Consortium::found_with(&["acme"], &policy()).run(1).await;
    let acme = &consortium.nodes[0];
    let overrides = [(C1, "LOCK"), ("--customer C-2", "FREEZE")];
    import(acme, "C-1,,USA910239248,\nC-2,,USA910239249,", "");
    for (who, measure) in overrides {
        set_override(acme, who, measure);
    }
    let said = import(
        acme,
        "C-1,,USA910239249,\nC-2,,USA910239248,",
        "--correction",
    )
    .stderr;
    assert!(
        said.contains("set theirs again") && !said.contains("no longer applies"),
        "{said}"
    );
    for (who, measure) in overrides {
        set_override(acme, who, measure);
    }
    for (who, measure) in overrides {
        assert_applies(acme, who, measure);
        lift(acme, who);
        assert_applies(acme, who, "NONE");
    }
}
