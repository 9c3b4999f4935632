//! After a node's restore, a resent import can be undone like the lost one.

use std::sync::LazyLock;

use interlock_wire::v1::{self, IdType};

use super::loan_checks::restore;
use super::losses::{database, has_copied};
use super::{
    Backing, Rig, all_sent, counts, document, found, identifier, open_disputes, try_check,
};
use crate::eventually;
use crate::importing::{day, person};
use crate::support::backups::{back_up, start_from_backup};
use crate::support::calls::check_request;
use crate::support::commands::CONSENT;
use crate::support::governed::word;
use crate::support::node::Node;

/// The dates of the last days, by their age. Midnight must not change a file that is resent.
static DAYS: LazyLock<[String; 10]> = LazyLock::new(|| [0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map(day));

/// An import without any news has no id.
fn import(node: &Node, command: &str, rows: &str) -> Option<u64> {
    let file = node.path("rows.csv");
    std::fs::write(&file, rows).expect("it is writable");
    node.ask(&format!("{command} {}", word(&file))).success()["import"].as_u64()
}

/// Returns the undo's effect.
async fn undo(node: &Node, id: u64) -> serde_json::Value {
    let effect = node.ask(&format!("imports undo {id}")).success()["effect"].take();
    eventually("the undo ends", async || {
        let list = node.ask("imports list").success().to_string();
        (!list.contains("UNDOING")).then_some(()).ok_or(list)
    })
    .await;
    effect
}

/// The imports of one person's case that are not undone.
struct Imports {
    who: usize,
    kind: v1::ActivityKind,
    ids: Vec<u64>,
}

impl Imports {
    fn passport(&self) -> String {
        format!("DE:CF1X0{:04}", self.who)
    }

    /// A digit imports the file of that number. `f` undoes the first import, and `l` the last. `e` closes
    /// the case as an error, `d` disputes it, `m` moves it to an identity number, and `p` only
    /// previews an undo. Returns what the undos and their previews have answered.
    async fn run(&mut self, node: &Node, steps: &str) -> Vec<String> {
        let (who, passport, mut answers) = (self.who, self.passport(), Vec::new());
        let ask = |command: &str| {
            node.ask(&format!("activity {command} --passport {passport}"))
                .success();
        };
        for step in steps.chars() {
            match step {
                'f' | 'l' => {
                    let id = self
                        .ids
                        .remove(if step == 'f' { 0 } else { self.ids.len() - 1 });
                    let effect = undo(node, id).await;
                    answers.push(format!(
                        "{} removed, {} kept",
                        effect["items"], effect["kept"]
                    ));
                }
                'p' => {
                    let kept = self.preview(node, self.ids[0]).await.kept;
                    answers.push(format!("kept: {kept}"));
                }
                'e' => ask(&format!("close --case-ref L-{who} --cause ERROR")),
                'd' => ask("dispute"),
                'm' => {
                    let row = format!("L-{who},{passport},{},{},CURRENT", person(who), DAYS[5]);
                    let rows = format!("loan,passport,id_number,granted_at,status\n{row}\n");
                    let command = format!("loan import --record-activity --as-of {}", DAYS[1]);
                    self.ids.extend(import(node, &command, &rows));
                }
                _ => {
                    let kind = self.kind.as_str_name().trim_start_matches("ACTIVITY_KIND_");
                    let date = &DAYS[if step == '1' { 5 } else { 4 }];
                    self.ids.extend(import(
                        node,
                        &format!("activity import --kind {kind}"),
                        &format!("case_ref,passport,observed_at\nL-{who},{passport},{date}\n"),
                    ));
                }
            }
            all_sent(node).await;
        }
        answers
    }

    fn application(&self) -> v1::CheckApplicationRequest {
        let identifiers = vec![identifier(IdType::Passport, &self.passport())];
        v1::CheckApplicationRequest {
            applicant: Some(v1::Applicant {
                identifiers,
                ..Default::default()
            }),
            case_ref: format!("L-{}", self.who),
            attributes: true,
            ..check_request()
        }
    }

    /// The counts by window show which date the application has.
    async fn check(&self, node: &Node) -> String {
        let answer = try_check(node, self.application())
            .await
            .expect("it is answered");
        format!(
            "known: {}, {:?}",
            answer.known,
            answer.attributes.map(|it| it.applied)
        )
    }

    async fn preview(&self, node: &Node, undo_import: u64) -> v1::ActivityPreview {
        let documents = [
            identifier(IdType::Passport, &self.passport()),
            document(self.who),
        ];
        let record = vec![v1::ActivityDraft {
            kind: self.kind.into(),
            case_ref: format!("L-{}", self.who),
            borrower: Some(interlock_client::Borrower::new(documents).into()),
            ..Default::default()
        }];
        let request = v1::PreviewActivityRequest {
            record,
            undo_import,
            ..Default::default()
        };
        let answer = node
            .activities()
            .await
            .preview_activity(request)
            .await
            .expect("it answers");
        answer.into_inner().previews.remove(0)
    }

    /// The entry's state, and whether it is disputed.
    async fn state(&self, node: &Node) -> String {
        let is_disputed = open_disputes(node)
            .await
            .iter()
            .any(|it| it.case_ref == format!("L-{}", self.who));
        format!(
            "{:?}, disputed: {is_disputed}",
            self.preview(node, 0).await.state()
        )
    }
}

/// Each history has steps before the backup, lost steps, and new ones before and after the acknowledgement.
/// The same steps without a restore give the expected result. These histories test that the importer sends
/// rows which the counter already has; `crates/server/tests/simulated` has many more.
#[tokio::test(flavor = "multi_thread")]
async fn files_that_are_imported_again_are_undone_as_if_nothing_had_been_lost() {
    use v1::ActivityKind::{Applied, Granted};
    let histories = [
        (Granted, ["m", "mf", "", ""]),
        (Applied, ["", "1l1d", "2pf", ""]),
        (Granted, ["", "1m", "fl", ""]),
    ];
    let mut results = Vec::new();
    for is_restored in [false, true] {
        let mut rig = Rig::new(found(1), Backing::Memory).run().await;
        let (acme, mut cases) = (&mut rig.consortium.nodes[0], Vec::new());
        for (who, (kind, steps)) in (1..).zip(histories) {
            let mut imports = Imports {
                who,
                kind,
                ids: Vec::new(),
            };
            let answers = imports.run(acme, steps[0]).await;
            cases.push((imports, steps, answers));
        }
        if is_restored {
            let backup = back_up(acme, "backup");
            for (imports, steps, _) in &cases {
                Imports {
                    ids: imports.ids.clone(),
                    ..*imports
                }
                .run(acme, steps[1])
                .await;
            }
            eventually("an undone loan's key is destroyed", async || {
                acme.log()
                    .contains("destroyed erased content")
                    .then_some(())
                    .ok_or_else(|| acme.log())
            })
            .await;
            acme.terminate().await;
            start_from_backup(acme, &backup).await;
            acme.signs().await;
        }
        for (imports, steps, answers) in &mut cases {
            imports
                .run(
                    acme,
                    steps[1].trim_end_matches(|it| is_restored && it == 'd'),
                )
                .await;
            answers.extend(imports.run(acme, steps[2]).await);
        }
        if is_restored {
            acme.ask("store acknowledge --why resent").success();
            all_sent(acme).await;
        }
        for (mut imports, steps, mut answers) in cases {
            answers.push(imports.state(acme).await);
            answers.extend(imports.run(acme, steps[3]).await);
            results.push(format!(
                "{steps:?}: {answers:?}, then {}",
                imports.state(acme).await
            ));
        }
    }
    let (expected, restored) = results.split_at(histories.len());
    for outcome in [
        "Open, disputed: true",
        "kept: true",
        "1 removed",
        "then Unknown",
    ] {
        assert!(
            expected.iter().any(|it| it.contains(outcome)),
            "{outcome}: {expected:#?}"
        );
    }
    let wrong: Vec<_> = expected
        .iter()
        .zip(restored)
        .filter(|(expected, got)| expected != got)
        .collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// Imports a loan under a phone, or reports it with further documents, to which its entry then moves.
fn import_with(node: &Node, identifiers: usize) -> u64 {
    let titles = ["phone", "passport", "id_number"][..identifiers].join(",");
    let values = ["13912345678", "DE:CF1X00001", &person(1)][..identifiers].join(",");
    let command = match identifiers {
        1 => "activity import".to_owned(),
        _ => format!(
            "loan import --record-activity --as-of {}",
            DAYS[5 - identifiers]
        ),
    };
    let [number, date] = super::titles(&command);
    let rows = format!(
        "{number},{titles},{date},status\nL-1,{values},{},CURRENT\n",
        DAYS[9]
    );
    import(node, &command, &rows).expect("it has news")
}

/// How many entries the loan has after each undo.
async fn entries_after_undos(node: &Node, imports: [u64; 3]) -> Vec<usize> {
    let mut entries = Vec::new();
    for id in imports {
        undo(node, id).await;
        let listed = node
            .activities()
            .await
            .list_activity(v1::ListActivityRequest::default())
            .await;
        let listed = listed.expect("it answers").into_inner().activities;
        entries.push(listed.iter().filter(|it| it.case_ref == "L-1").count());
    }
    entries
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recorded_loan_returns_to_its_document_when_the_report_that_shared_it_is_undone() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = &mut rig.consortium.nodes[0];
    let ask = |node: &Node, who: usize, command: &str| {
        node.ask(&format!("{command} --passport DE:CF1X0000{who}"))
            .success()
    };
    // The loans under the passport, and under the stranger's identity number.
    let loans = async |node: &Node, who: usize| {
        all_sent(node).await;
        let own = ask(
            node,
            who,
            &format!("activity check --case-ref A-0 {CONSENT}"),
        )["seen"]["loans"]
            .as_u64();
        (own, counts(node, who).await.1)
    };
    let mistake = |node: &Node, who: usize| {
        let row = format!(
            "L-{who},DE:CF1X0000{who},{},{},CURRENT",
            person(who),
            DAYS[9]
        );
        let rows = format!("loan,passport,id_number,granted_at,status\n{row}\n");
        let command = format!("loan import --record-activity --as-of {}", DAYS[2]);
        import(node, &command, &rows).expect("it has news")
    };
    for who in [1, 2] {
        ask(
            acme,
            who,
            &format!("activity record --kind GRANTED --case-ref L-{who}"),
        );
    }
    let backup = back_up(acme, "backup");
    for is_replay in [false, true] {
        ask(
            acme,
            1,
            &format!("loan report L-1 --status CURRENT --as-of {}", DAYS[4]),
        );
        for who in [1, 2] {
            let id = mistake(acme, who);
            assert_eq!(
                loans(acme, who).await,
                if is_replay {
                    (Some(1), 0)
                } else {
                    (Some(0), 1)
                }
            );
            undo(acme, id).await;
        }
        if is_replay {
            acme.ask("store acknowledge --why resent").success();
        }
        assert_eq!(
            [loans(acme, 1).await, loans(acme, 2).await],
            [(Some(1), 0); 2]
        );
        if !is_replay {
            restore(acme, &backup).await;
            // The backup may lack the latest copies, from which the node knows that a loan is shared.
            has_copied(acme).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recorded_loan_outlasts_a_correction_of_its_identity_number() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    let ask = |command: &str| {
        acme.ask(&format!("{command} --passport DE:CF1X00001"))
            .success()
    };
    let report = format!("loan report L-1 --status CURRENT --as-of {}", DAYS[2]);
    ask("activity record --kind GRANTED --case-ref L-1");
    ask(&format!(
        "{report} --id-number {} --record-activity --granted-at {}",
        person(1),
        DAYS[9]
    ));
    assert_eq!(counts(acme, 1).await.1, 1);
    ask(&format!("{report} --id-number {} --correction", person(2)));
    all_sent(acme).await;
    let own = ask(&format!("activity check --case-ref A-0 {CONSENT}"))["seen"]["loans"].as_u64();
    assert_eq!(
        (own, counts(acme, 1).await.1, counts(acme, 2).await.1),
        (Some(1), 0, 0)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_imported_loan_stays_when_the_reports_that_moved_it_are_undone() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let [first, second, third] = [1, 2, 3].map(|it| import_with(rig.node(0), it));
    assert_eq!(
        entries_after_undos(rig.node(0), [third, second, first]).await,
        [1, 1, 0]
    );
}

/// The counter's backup knows the first move, so only a chain of tombstones leads to the entry.
#[tokio::test(flavor = "multi_thread")]
async fn a_resent_import_finds_a_loan_that_has_moved_twice() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    let (database, acme) = (database(&rig), &mut rig.consortium.nodes[0]);
    let backup = back_up(acme, "backup");
    import_with(acme, 1);
    import_with(acme, 2);
    has_copied(acme).await;
    let dump = database.dump();
    import_with(acme, 3);
    has_copied(acme).await;
    database.restore(&dump);
    acme.ask("activity switch").success();
    assert_eq!(counts(acme, 1).await.1, 1);

    restore(acme, &backup).await;
    let imports = [1, 2, 3].map(|it| import_with(acme, it));
    acme.ask("store acknowledge --why resent").success();
    assert_eq!(entries_after_undos(acme, imports).await, [1, 1, 0]);
}

mod ci {
    use super::*;
    use crate::cluster::fixture::Cluster;
    use crate::counter::stalled_outbox::{resume_during, stall};

    /// A check releases the writes of the first application, and the acknowledgement those of the second.
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy"]
    async fn a_check_at_a_standby_follows_the_close_that_waits() {
        let mut rig = Rig::new(found(2), Backing::Postgres);
        rig.start_counter().await;
        let mut cluster = Cluster::start(&mut rig.consortium).await;
        let (leader, _) = cluster.roles().await;
        let backup = back_up(&cluster.nodes[leader], "backup");
        let mut cases = [1, 2].map(|who| Imports {
            who,
            kind: v1::ActivityKind::Applied,
            ids: Vec::new(),
        });
        for case in &mut cases {
            case.run(&cluster.nodes[leader], "1e1").await;
        }
        let leader = cluster.restore(leader, &backup).await;
        let (leader, standby) = (&cluster.nodes[leader], &cluster.nodes[(leader + 1) % 3]);
        for case in &mut cases {
            case.run(standby, "1e1e").await;
        }

        stall(&rig);
        let first_attempt = try_check(standby, cases[0].application()).await;
        assert_eq!(
            first_attempt.map_err(|it| it.code()),
            Err(tonic::Code::Unavailable)
        );
        // Neither attempt of a hedged check may overtake the close.
        let hedged = async { tokio::join!(cases[0].check(standby), cases[0].check(leader)) };
        let mut attempts = <[String; 2]>::from(resume_during(&rig, hedged).await);
        attempts.sort();
        let [answer, repeat] = attempts;
        assert!(answer.starts_with("known: false"), "{answer}");
        assert_eq!(answer.replace("known: false", "known: true"), repeat);

        stall(&rig);
        standby.ask("store acknowledge --why resent").success();
        assert_eq!(resume_during(&rig, cases[1].check(standby)).await, answer);
        all_sent(leader).await;
        for case in cases {
            assert_eq!(case.state(standby).await, "Open, disputed: false");
        }
    }

    /// The undo follows the first page of 1,024 released items by more than one batch of 256.
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn a_check_follows_the_repeated_undo_of_a_long_import() {
        let mut rig = Rig::new(found(1), Backing::Postgres).run().await;
        let acme = &mut rig.consortium.nodes[0];
        let case = |who| Imports {
            who,
            kind: v1::ActivityKind::Applied,
            ids: Vec::new(),
        };
        let rows = (1..=1_400).map(|who| format!("L-{who},{},{}", case(who).passport(), DAYS[5]));
        let rows = format!(
            "case_ref,passport,observed_at\n{}\n",
            rows.collect::<Vec<_>>().join("\n")
        );
        let import = |node: &Node| {
            import(node, "activity import --kind APPLIED", &rows).expect("it has news")
        };
        let backup = back_up(acme, "backup");
        undo(acme, import(acme)).await;
        import(acme);
        all_sent(acme).await;
        restore(acme, &backup).await;
        undo(acme, import(acme)).await;

        let acme = rig.node(0);
        stall(&rig);
        acme.ask("store acknowledge --why resent").success();
        let answer = resume_during(&rig, case(1).check(acme)).await;
        assert!(answer.starts_with("known: false"), "{answer}");
    }
}
