//! After a node's restore, a resent import can be undone like the lost one.

use std::time::Duration;

use interlock_wire::v1::ActivityKind::{self, Applied, Granted};
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::imports_client::ImportsClient;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::{self, LoanResult, LoanStatus, WithdrawCause};

use super::cases::{Case, Document};
use super::imports::{import_record, import_report, undo};
use super::lender::open_disputes;
use super::world::{World, call, days_ago};

/// Long enough for the node to destroy the key of an undone loan.
const DESTROYS_WITHIN: Duration = Duration::from_secs(10);

/// Each history has steps before the backup, lost steps, and new ones before and after the acknowledgement.
///
/// A digit imports the file of that number. `f` undoes the first import, and `l` the last. `e` closes
/// the case as an error, `d` disputes it, `c` checks it, `m` moves it to an identity number, and `p` only
/// previews an undo.
const HISTORIES: [(ActivityKind, [&str; 4]); 31] = [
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
    (Applied, ["", "1e1", "ec", "c"]),
    (Applied, ["", "1e1", "e2c", "lc"]),
    (Applied, ["", "1e1d", "c", "l"]),
    (Applied, ["", "1", "lc", "c"]),
    (Applied, ["1", "1f", "c", "c"]),
    (Applied, ["", "1e", "", ""]),
    (Applied, ["1", "1f", "", ""]),
    (Granted, ["1", "1f", "", ""]),
    (Granted, ["1e", "1f", "", ""]),
    (Granted, ["", "1e1m", "", "fl"]),
    (Granted, ["", "1e", "1mpf", ""]),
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

/// One case, and its imports that are not undone.
#[derive(Clone)]
struct Imports {
    case: Case,
    steps: [&'static str; 4],
    ids: Vec<u64>,
    /// What the checks and previews have answered.
    answers: Vec<String>,
}

impl Imports {
    fn run(&mut self, world: &mut World, steps: &str) {
        for step in steps.chars() {
            match step {
                '1' => self.ids.push(import_record(world, self.case.draft(5))),
                '2' => self.ids.push(import_record(world, self.case.draft(4))),
                'm' => self.move_to_id_number(world),
                'f' => self.undo(world, 0),
                'l' => self.undo(world, self.ids.len() - 1),
                'p' => {
                    self.answers
                        .push(format!("kept: {}", self.preview(world, self.ids[0]).kept));
                }
                'e' => {
                    let request = v1::CloseActivityRequest {
                        activities: vec![self.case.reference()],
                        cause: WithdrawCause::Error.into(),
                        ..Default::default()
                    };
                    call!(world, ActivitiesClient::close_activity, request);
                }
                'd' => {
                    let borrower = Some(self.case.borrower());
                    let request = v1::DisputeActivityRequest {
                        borrower,
                        ..Default::default()
                    };
                    call!(world, ActivitiesClient::dispute_activity, request);
                }
                'c' => {
                    let request = self.case.application(Document::Passport);
                    let answer = call!(world, ActivitiesClient::check_application, request);
                    // The counts by window show which date the application has.
                    let windows = answer.attributes.map(|it| it.applied);
                    self.answers
                        .push(format!("known: {}, {windows:?}", answer.known));
                }
                _ => panic!("unknown step {step}"),
            }
            world.drain_outbox();
        }
    }

    fn with_both_documents(&self) -> Case {
        let mut case = self.case.clone();
        case.documents = &[Document::Passport, Document::IdNumber];
        case
    }

    /// The importer starts no import for a list that it has imported already.
    fn move_to_id_number(&mut self, world: &mut World) {
        let report = self
            .with_both_documents()
            .report(LoanStatus::Current, days_ago(1));
        let request = v1::ReportLoansRequest {
            loans: vec![report.clone()],
            ..Default::default()
        };
        let preview = call!(world, LoansClient::preview_loans, request);
        if preview.outcomes[0].result() != LoanResult::Unchanged {
            self.ids.push(import_report(world, report));
        }
    }

    fn undo(&mut self, world: &mut World, position: usize) {
        let id = self.ids.remove(position);
        let effect = call!(
            world,
            ImportsClient::preview_undo,
            v1::PreviewUndoRequest { id }
        );
        self.answers
            .push(format!("{} removed, {} kept", effect.items, effect.kept));
        undo(world, id);
    }

    fn preview(&self, world: &mut World, undo_import: u64) -> v1::ActivityPreview {
        let record = vec![self.with_both_documents().draft(0)];
        let request = v1::PreviewActivityRequest {
            record,
            undo_import,
            ..Default::default()
        };
        call!(world, ActivitiesClient::preview_activity, request)
            .previews
            .remove(0)
    }

    /// The entry's state, and whether it is disputed.
    fn state(&self, world: &mut World) -> String {
        let is_disputed = open_disputes(world)
            .iter()
            .any(|it| it.case_ref == self.case.number);
        format!(
            "{:?}, disputed: {is_disputed}",
            self.preview(world, 0).state()
        )
    }
}

/// The same steps without a restore give the expected result.
#[test]
fn resent_imports_are_undone_as_if_nothing_had_been_lost() {
    let mut results = Vec::new();
    for is_restored in [false, true] {
        let world = &mut World::start(0);
        let mut cases = Vec::new();
        for (index, (kind, steps)) in (1..).zip(HISTORIES) {
            let case = Case::new(index, kind);
            let mut imports = Imports {
                case,
                steps,
                ids: Vec::new(),
                answers: Vec::new(),
            };
            imports.run(world, steps[0]);
            cases.push(imports);
        }
        if is_restored {
            world.back_up_node();
            for imports in &cases {
                imports.clone().run(world, imports.steps[1]);
            }
            world.advance(DESTROYS_WITHIN);
            assert_eq!(
                world.restore_node(),
                1,
                "the first history's loan is dropped"
            );
        }
        for imports in &mut cases {
            let [_, lost, new, _] = imports.steps;
            imports.run(
                world,
                if is_restored {
                    lost.trim_end_matches('d')
                } else {
                    lost
                },
            );
            imports.answers.clear();
            imports.run(world, new);
        }
        if is_restored {
            world.acknowledge_loss();
        }
        for mut imports in cases {
            imports.answers.push(imports.state(world));
            imports.run(world, imports.steps[3]);
            let state = imports.state(world);
            results.push(format!(
                "{:?}: {:?}, then {state}",
                imports.steps, imports.answers
            ));
        }
    }
    let (expected, restored) = results.split_at(HISTORIES.len());
    for outcome in [
        "Open, disputed: true",
        "kept: true",
        "kept: false",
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
