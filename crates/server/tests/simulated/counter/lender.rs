//! Sends rounds of writes, in batches where the API has them, and compares them with their previews.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::Time;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::review_client::ReviewClient;
use interlock_wire::v1::{self, ActivityState, StatementEffect, WithdrawCause};

use super::cases::{Case, Step, Write};
use super::imports::{import_record, import_report, undo};
use super::world::{MAX_CLOCK_SKEW, World, call};

/// At most one write for each case number.
pub(super) type Round = BTreeMap<String, Write>;

/// Lets some time pass, and takes one step of each case.
pub(super) fn next_round(
    world: &mut World,
    cases: &mut [Case],
    steps: impl Iterator<Item = Step>,
) -> Round {
    world.advance(MAX_CLOCK_SKEW);
    let mut round = Round::new();
    for (case, step) in cases.iter_mut().zip(steps) {
        if let Some(write) = case.write(step, world.now()) {
            round.insert(case.number.clone(), write);
        }
    }
    round
}

pub(super) fn open_disputes(world: &mut World) -> Vec<v1::OpenDispute> {
    let request = v1::ListDisputesRequest {
        own_only: true,
        limit: 1_000,
        ..Default::default()
    };
    call!(world, ReviewClient::list_disputes, request).disputes
}

#[derive(Default)]
pub(super) struct Lender {
    pub previews_writes: bool,
    /// The case number and a description of each write that has differed from its preview.
    pub wrong_previews: Vec<(String, String)>,
    import_ids: BTreeMap<(String, Time), u64>,
    requests: u64,
}

impl Lender {
    /// Returns the numbers of the cases whose close has found nothing.
    pub(super) fn send(&mut self, world: &mut World, round: &Round) -> BTreeSet<String> {
        let mut reports = Vec::new();
        let mut records = Vec::new();
        let mut closes = BTreeMap::<_, Vec<_>>::new();
        for write in round.values().cloned() {
            match write {
                Write::Report(report) => reports.push(report),
                Write::Record(draft) => records.push(draft),
                Write::Close(cause, case) => closes.entry(cause).or_default().push(case),
                _ => {}
            }
        }
        if !reports.is_empty() {
            self.report(world, reports);
        }
        if !records.is_empty() {
            self.record(world, records);
        }
        let mut unknown = BTreeSet::new();
        for (cause, cases) in closes {
            unknown.extend(self.close(world, cause, cases));
        }
        self.send_imports_and_checks(world, round);
        if round
            .values()
            .any(|it| matches!(it, Write::Dispute(_) | Write::Resolve(_)))
        {
            // A dispute covers only the entries that the counter has at that moment.
            world.settle();
            send_disputes(world, round);
        }
        unknown
    }

    fn report(&mut self, world: &mut World, loans: Vec<v1::LoanReport>) {
        let request = v1::ReportLoansRequest {
            loans,
            ..Default::default()
        };
        let mut previews = Vec::new();
        if self.previews_writes {
            previews = call!(world, LoansClient::preview_loans, request).outcomes;
        }
        let outcomes = call!(world, LoansClient::report_loans, request).outcomes;
        let summary = |outcome: &v1::LoanOutcome| {
            let derived: Vec<_> = outcome
                .statements
                .iter()
                .map(|it| (it.kind(), it.cause()))
                .collect();
            (outcome.result(), derived)
        };
        for ((report, preview), outcome) in request.loans.iter().zip(&previews).zip(&outcomes) {
            if summary(preview) != summary(outcome) {
                let problem = format!(
                    "previewed {:?}, got {:?}",
                    summary(preview),
                    summary(outcome)
                );
                self.wrong_previews.push((report.loan.clone(), problem));
            }
        }
    }

    fn record(&mut self, world: &mut World, activities: Vec<v1::ActivityDraft>) {
        let record = activities.clone();
        let previews = self.preview(
            world,
            &v1::PreviewActivityRequest {
                record,
                ..Default::default()
            },
        );
        let idempotency_key = self.next_key();
        let request = v1::RecordActivityRequest {
            activities,
            idempotency_key,
            partial: false,
        };
        let outcomes = call!(world, ActivitiesClient::record_activity, request).outcomes;
        for ((draft, preview), outcome) in request.activities.iter().zip(previews).zip(outcomes) {
            let is_known = matches!(preview.state(), ActivityState::Open | ActivityState::Ended);
            if is_known != (outcome.effect() == StatementEffect::NoEffect) {
                let problem = format!(
                    "previewed {:?}, got {:?}",
                    preview.state(),
                    outcome.effect()
                );
                self.wrong_previews.push((draft.case_ref.clone(), problem));
            }
        }
    }

    fn close(
        &mut self,
        world: &mut World,
        cause: WithdrawCause,
        activities: Vec<v1::ActivityCase>,
    ) -> Vec<String> {
        let close = activities.clone();
        let causes = vec![cause.into(); close.len()];
        let previews = self.preview(
            world,
            &v1::PreviewActivityRequest {
                close,
                causes,
                ..Default::default()
            },
        );
        let idempotency_key = self.next_key();
        let request = v1::CloseActivityRequest {
            activities,
            cause: cause.into(),
            idempotency_key,
        };
        let unknown = call!(world, ActivitiesClient::close_activity, request).unknown;
        let unknown: Vec<_> = unknown
            .iter()
            .map(|it| request.activities[*it as usize].case_ref.clone())
            .collect();
        for (case, preview) in request.activities.iter().zip(previews) {
            let would_close = preview.state() == ActivityState::Open
                || (cause == WithdrawCause::Error && preview.history);
            // A close can also succeed by removing only stored checks.
            if would_close && unknown.contains(&case.case_ref) {
                let problem = format!("previewed {:?}, but closed nothing", preview.state());
                self.wrong_previews.push((case.case_ref.clone(), problem));
            }
        }
        unknown
    }

    fn send_imports_and_checks(&mut self, world: &mut World, round: &Round) {
        for (number, write) in round.clone() {
            match write {
                Write::ImportReport(at, report) => {
                    self.import_ids
                        .insert((number, at), import_report(world, report));
                }
                Write::ImportRecord(at, draft) => {
                    self.import_ids
                        .insert((number, at), import_record(world, draft));
                }
                Write::Undo(at) => undo(world, self.import_ids[&(number, at)]),
                Write::Check(request) => {
                    call!(world, ActivitiesClient::check_application, request);
                }
                _ => {}
            }
        }
    }

    fn preview(
        &self,
        world: &mut World,
        request: &v1::PreviewActivityRequest,
    ) -> Vec<v1::ActivityPreview> {
        if !self.previews_writes {
            return Vec::new();
        }
        call!(world, ActivitiesClient::preview_activity, *request).previews
    }

    fn next_key(&mut self) -> String {
        self.requests += 1;
        format!("request-{}", self.requests)
    }
}

fn send_disputes(world: &mut World, round: &Round) {
    for dispute in open_disputes(world) {
        if let Some(Write::Resolve(outcome)) = round.get(&dispute.case_ref) {
            let request = v1::ResolveDisputeRequest {
                flag: dispute.flag,
                outcome: (*outcome).into(),
                ..Default::default()
            };
            call!(world, PlatformClient::resolve_dispute, request);
        }
    }
    for write in round.values() {
        if let Write::Dispute(borrower) = write {
            let request = v1::DisputeActivityRequest {
                borrower: Some(borrower.clone()),
                ..Default::default()
            };
            call!(world, ActivitiesClient::dispute_activity, request);
        }
    }
}
