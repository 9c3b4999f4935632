//! After a node's restore, a resent import can be undone like the lost one.

use interlock_wire::v1::{self, IdType};

use super::{Backing, Rig, all_sent, document, found, identifier, open_disputes};
use crate::backing_up::{back_up, start_from_backup};
use crate::eventually;
use crate::governed::word;
use crate::importing::{day, person};
use crate::node::Node;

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
    /// the case as an error, `d` disputes it, `m` moves it to an identity number, and `p` only previews an undo.
    /// Returns what the undos and their previews have answered.
    async fn run(&mut self, node: &Node, steps: &str) -> Vec<String> {
        let (who, passport, mut answers) = (self.who, self.passport(), Vec::new());
        // An import without any news has no id.
        let import = |command: &str, rows: String| {
            let file = node.path("rows.csv");
            std::fs::write(&file, rows).expect("it is writable");
            node.ask(&format!("{command} {}", word(&file))).success()["import"].as_u64()
        };
        let ask = |command: &str| {
            node.ask(&format!("activity {command} --passport {passport}")).success();
        };
        for step in steps.chars() {
            match step {
                'f' | 'l' => {
                    let id = self.ids.remove(if step == 'f' { 0 } else { self.ids.len() - 1 });
                    let effect = node.ask(&format!("imports undo {id}")).success()["effect"].take();
                    answers.push(format!("{} removed, {} kept", effect["items"], effect["kept"]));
                    eventually("the undo ends", async || {
                        let list = node.ask("imports list").success().to_string();
                        (!list.contains("UNDOING")).then_some(()).ok_or(list)
                    })
                    .await;
                }
                'p' => {
                    let kept = self.preview(node, self.ids[0]).await.kept;
                    answers.push(format!("kept: {kept}"));
                }
                'e' => ask(&format!("close --case-ref L-{who} --cause ERROR")),
                'd' => ask("dispute"),
                'm' => {
                    let row = format!("L-{who},{passport},{},{},CURRENT", person(who), day(5));
                    let rows = format!("loan,passport,id_number,granted_at,status\n{row}\n");
                    let command = format!("loan import --record-activity --as-of {}", day(1));
                    self.ids.extend(import(&command, rows));
                }
                _ => {
                    let kind = self.kind.as_str_name().trim_start_matches("ACTIVITY_KIND_");
                    let date = if step == '1' { day(5) } else { day(4) };
                    self.ids.extend(import(
                        &format!("activity import --kind {kind}"),
                        format!("loan,passport,granted_at\nL-{who},{passport},{date}\n"),
                    ));
                }
            }
            all_sent(node).await;
        }
        answers
    }

    async fn preview(&self, node: &Node, undo_import: u64) -> v1::ActivityPreview {
        let documents = [identifier(IdType::Passport, &self.passport()), document(self.who)];
        let record = vec![v1::ActivityDraft {
            kind: self.kind.into(),
            case_ref: format!("L-{}", self.who),
            borrower: Some(interlock_client::Borrower::new(documents).into()),
            ..Default::default()
        }];
        let request = v1::PreviewActivityRequest { record, undo_import, ..Default::default() };
        let answer = node.activities().await.preview_activity(request).await.expect("it answers");
        answer.into_inner().previews.remove(0)
    }

    /// The entry's state, and whether it is disputed.
    async fn state(&self, node: &Node) -> String {
        let is_disputed =
            open_disputes(node).await.iter().any(|it| it.case_ref == format!("L-{}", self.who));
        format!("{:?}, disputed: {is_disputed}", self.preview(node, 0).await.state())
    }
}

/// Each history has steps before the backup, lost steps, and new ones before and after the acknowledgement.
/// The same steps without a restore give the expected result.
#[tokio::test(flavor = "multi_thread")]
async fn resent_imports_are_undone_as_if_nothing_had_been_lost() {
    use v1::ActivityKind::{Applied, Granted};
    let histories = [
        (Granted, ["m", "mf", "", ""]),
        (Applied, ["", "1d", "pl", ""]),
        (Applied, ["", "1l1d", "", "pl"]),
        (Applied, ["", "1l1d", "2pf", ""]),
        (Applied, ["", "1d", "e", ""]),
        (Applied, ["1", "1d", "pf", ""]),
        (Applied, ["", "1d", "e2", "l"]),
        (Applied, ["1", "2d", "lpf", ""]),
        (Applied, ["", "1e1d", "", ""]),
        (Applied, ["", "1d", "l1", ""]),
        (Applied, ["", "1e", "", ""]),
        (Applied, ["1", "1f", "", ""]),
        (Granted, ["1", "1f", "", ""]),
        (Granted, ["1e", "1f", "", ""]),
        (Granted, ["", "1e1m", "", "fl"]),
        (Granted, ["", "1m", "lpf", ""]),
        (Granted, ["", "11f2d", "", ""]),
        (Granted, ["", "1l12fd", "", ""]),
        (Granted, ["", "1l1d", "2pf", ""]),
        (Granted, ["", "1l1", "pl", ""]),
        (Granted, ["", "1e1f", "", ""]),
        (Granted, ["", "1m", "", "lpl"]),
        (Granted, ["", "1m", "fl", ""]),
        (Granted, ["", "1ml", "", "l"]),
        (Granted, ["", "12m", "f", "l"]),
    ];
    let mut results = Vec::new();
    for is_restored in [false, true] {
        let mut rig = Rig::new(found(1), Backing::Memory).run().await;
        let (acme, mut cases) = (&mut rig.consortium.nodes[0], Vec::new());
        for (who, (kind, steps)) in (1..).zip(histories) {
            let mut imports = Imports { who, kind, ids: Vec::new() };
            let answers = imports.run(acme, steps[0]).await;
            cases.push((imports, steps, answers));
        }
        if is_restored {
            let backup = back_up(acme, "backup");
            for (imports, steps, _) in &cases {
                Imports { ids: imports.ids.clone(), ..*imports }.run(acme, steps[1]).await;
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
            imports.run(acme, steps[1].trim_end_matches(|it| is_restored && it == 'd')).await;
            answers.extend(imports.run(acme, steps[2]).await);
        }
        if is_restored {
            acme.ask("store acknowledge --why resent").success();
            all_sent(acme).await;
        }
        for (mut imports, steps, mut answers) in cases {
            answers.push(imports.state(acme).await);
            answers.extend(imports.run(acme, steps[3]).await);
            results.push(format!("{steps:?}: {answers:?}, then {}", imports.state(acme).await));
        }
    }
    let (expected, restored) = results.split_at(histories.len());
    for outcome in
        ["Open, disputed: true", "kept: true", "kept: false", "1 removed", "then Unknown"]
    {
        assert!(expected.iter().any(|it| it.contains(outcome)), "{outcome}: {expected:#?}");
    }
    let wrong: Vec<_> =
        expected.iter().zip(restored).filter(|(expected, got)| expected != got).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}
