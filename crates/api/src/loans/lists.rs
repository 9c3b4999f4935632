//! Complete lists: validates a request's list, finishes it after its last call, and confirms its absent loans.
//! What an absence does to a loan is decided in the engine.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::{ListEdition, ListTotals, LoanListRow, PackedLoanRow};
use interlock_engine::ledger::{loan_key, row};
use interlock_engine::local::Actor;
use interlock_engine::replica::{
    FinishedList, ListScan, LoanBatch, LoanReport, LoanResult, Write, WriteMode,
};
use interlock_node::access::Caller;
use interlock_node::sentences;
use interlock_record::{SubjectTag, Time};
use interlock_types::loans::{MAX_LIST_NAME_BYTES, is_list_name};
use interlock_wire::counter::time;
use interlock_wire::v1::DiagnosticCode as Code;
use interlock_wire::{Violations, timestamp, v1};
use tonic::Result;

use super::{Action, LoansService, MAX_LOANS};
use crate::borrower::{Names, Usage};
use crate::queries::absent::{describe_absence, describe_list};
use crate::requests::{event_time, free_text, invalid};
use crate::{SubjectScan, random_seed, read_store};

/// The rows that one step of a list's scan reads.
const ROWS_PER_STEP: usize = 2_048;

/// What the batches of a list's absent loans add up to.
#[derive(Default)]
struct Absences {
    totals: ListTotals,
    loans: Vec<v1::AbsentLoan>,
    /// The loans that are past their deadline, but could not end.
    delayed: u64,
    /// The effect of the last batch.
    effect: Option<v1::EffectSummary>,
}

impl LoansService {
    /// Validates the `list` of a request with this many reports. A confirmation without a date gets the latest one.
    pub(super) fn read_list(
        &self,
        list: &v1::CompleteList,
        reports: usize,
        action: Action<'_>,
    ) -> Result<ListEdition> {
        let mut violations = Violations::default();
        self.check_list_name("list.name", &list.name, &mut violations);
        let as_of = event_time("list.as_of", list.as_of.as_ref(), &mut violations);

        let is_person = Caller::require()?.person().is_some();
        let is_persons_call = is_person && matches!(action, Action::Report(it) if !it.is_import());
        let has_loans = reports > 0 || list.size.is_some() || !list.unreported.is_empty();
        let has_absent = !list.absent.is_empty();
        let lengths = [
            list.unreported.len(),
            list.unreported_borrowers.len(),
            list.absent.len(),
        ];
        for (is_wrong, field, message) in [
            (
                list.as_of.is_none() && !list.confirm,
                "list.as_of",
                "required, but not given",
            ),
            (
                as_of.flatten() > Some(self.latest_observation()),
                "list.as_of",
                "must not be in the future",
            ),
            (
                lengths.iter().any(|it| *it > MAX_LOANS),
                "list",
                "expected at most 1000 loan numbers or borrowers",
            ),
            (
                list.size.is_none() && !list.unreported_borrowers.is_empty(),
                "list.unreported_borrowers",
                "expected only in the last call, with size",
            ),
            (
                list.confirm && (has_loans || has_absent),
                "list.confirm",
                "not possible with loans or a size",
            ),
            (
                list.confirm && !is_person,
                "list.confirm",
                "only a person can confirm absent loans: use a person's token",
            ),
            (
                has_absent && (has_loans || matches!(action, Action::Report(_))),
                "list.absent",
                "expected only in a preview without other loans",
            ),
            // An import has one approval for all of its calls.
            (
                is_persons_call && !list.confirm,
                "list",
                "a person must send a complete list as an import",
            ),
        ] {
            if is_wrong {
                violations.add(field, message);
            }
        }

        let as_of = violations.finish(as_of)?;
        Ok(ListEdition {
            name: list.name.clone(),
            as_of: as_of.map_or(i64::MAX, Time::micros),
        })
    }

    /// The audit log and backups keep a list's name, so it must identify nobody.
    pub(crate) fn check_list_name(&self, field: &str, name: &str, violations: &mut Violations) {
        if !is_list_name(name) {
            let message =
                format!("expected 1 to {MAX_LIST_NAME_BYTES} bytes without surrounding spaces");
            violations.add(field, message);
        }
        free_text(self.country, field, name, violations);
    }

    /// Finds the loans that a list lacks, and has the engine name or end them.
    pub(super) async fn finish_list(
        &self,
        edition: ListEdition,
        list: v1::CompleteList,
        action: Action<'_>,
    ) -> Result<v1::ListOutcome> {
        let size = list.size();
        let unreported = self.tags_of(list.unreported_borrowers).await?;
        let scan = self.scan_list(edition.clone(), unreported).await?;
        let received = scan.totals.received;
        let latest = scan.list.edition.as_of;
        let unfinished = if latest > edition.as_of {
            Some(Code::ListSuperseded.with("at", time(latest)))
        } else {
            let incomplete = Code::ListIncomplete.with("received", received);
            (received < size).then(|| incomplete.with("size", size))
        };
        if let Some(cause) = unfinished {
            let diagnostics = vec![cause];
            return Ok(v1::ListOutcome {
                name: edition.name,
                as_of: Some(timestamp(time(edition.as_of))),
                received,
                why: sentences::why(&diagnostics).0,
                diagnostics,
                ..Default::default()
            });
        }

        let mut finished = FinishedList {
            has_shrunk: scan.has_shrunk(),
            ..self.finished_list(edition)
        };
        let mut absences = Absences {
            totals: scan.totals,
            ..Absences::default()
        };
        let mut missing = scan.missing.lines().map(str::to_owned).peekable();
        while missing.peek().is_some() {
            let numbers = missing.by_ref().take(MAX_LOANS).collect();
            self.submit_absent(numbers, &finished, action, &mut absences)
                .await?;
        }

        finished.totals = Some(absences.totals);
        self.submit_absent(Vec::new(), &finished, action, &mut absences)
            .await?;
        if scan.list.totals.absent_overdue + absences.totals.absent_overdue > 0 {
            self.arrears.invalidate();
        }
        let abandoned = scan.abandoned();
        let warnings = abandoned
            .map(|(name, count)| Code::ListAbandoned.with("name", name).with("count", count));
        Ok(absences.finish(&finished, warnings.collect()))
    }

    /// What a list that lacks these loans would do to them, or has done.
    pub(super) async fn preview_absent(
        &self,
        edition: ListEdition,
        numbers: Vec<String>,
    ) -> Result<(v1::ListOutcome, Option<v1::EffectSummary>)> {
        let finished = self.finished_list(edition);
        let mut absences = Absences::default();
        self.submit_absent(numbers, &finished, Action::Preview, &mut absences)
            .await?;

        let name = finished.edition.name.clone();
        let stored = read_store(&self.store, move |store| LoanListRow::read(&store, &name)).await?;
        if stored.edition == finished.edition {
            absences.totals = stored.totals;
        }
        let effect = absences.effect.take();
        Ok((absences.finish(&finished, Vec::new()), effect))
    }

    /// Confirms a list's absent loans. Returns the list as it was, if it is only a preview, or as it is then.
    pub(super) async fn confirm_list(
        &self,
        mut edition: ListEdition,
        action: Action<'_>,
    ) -> Result<v1::ListOutcome> {
        let mut lists = read_store(&self.store, |store| LoanListRow::all(&store)).await?;
        lists.retain(LoanListRow::is_finished);

        let Some(list) = lists.iter().find(|it| it.edition.name == edition.name) else {
            let names: Vec<_> = lists.iter().map(|it| &it.edition.name).collect();
            let expected = format!("expected one of the finished lists {names:?}");
            return Err(invalid("list.name", expected));
        };

        // Nobody can confirm what a later list will lack.
        edition.as_of = edition.as_of.min(list.edition.as_of);
        let write = Write::ConfirmAbsences(edition);
        match action {
            Action::Report(origin) if list.totals.unconfirmed > 0 => {
                let (list, _) = self.write.commit(origin, write).await?;
                self.arrears.invalidate();
                Ok(describe_list(&list))
            }
            _ => Ok(describe_list(list)),
        }
    }

    fn finished_list(&self, edition: ListEdition) -> FinishedList {
        let (_, _, freshness) = self.brief_freshness();
        FinishedList {
            edition,
            has_shrunk: false,
            may_end: freshness.readiness.is_some_and(|it| it.ready),
            totals: None,
        }
    }

    /// The tags of the valid ones among these borrowers. An invalid identifier is nobody's.
    async fn tags_of(&self, mut borrowers: Vec<v1::Borrower>) -> Result<BTreeSet<SubjectTag>> {
        let resolver = self
            .resolver(Names::default().borrowers(&borrowers))
            .await?;
        let valid = borrowers.iter_mut().filter_map(|it| {
            resolver.borrower("list", Some(it), Usage::Record, &mut Violations::default())
        });
        let identifiers = valid.flat_map(|it| it.identifiers);
        Ok(identifiers.flat_map(|it| it.all).collect())
    }

    async fn scan_list(
        &self,
        edition: ListEdition,
        unreported: BTreeSet<SubjectTag>,
    ) -> Result<ListScan> {
        let now = self.now();
        let kept_since = now.minus(self.charters.now().limits_at(now).retention);
        let scan = read_store(&self.store, move |store| {
            ListScan::new(&store, edition, kept_since, unreported)
        })
        .await?;

        SubjectScan::loans(&self.store, ROWS_PER_STEP)
            .add_to(scan, |scan, (_, value)| scan.add(value))
            .await
    }

    /// Submits one batch of the loans that a list lacks, and adds its outcomes to `absences`.
    async fn submit_absent(
        &self,
        numbers: Vec<String>,
        finished: &FinishedList,
        action: Action<'_>,
        absences: &mut Absences,
    ) -> Result<()> {
        let name = finished.edition.name.clone();
        let (list, reports) = read_store(&self.store, move |store| {
            let mut reports = Vec::new();
            for number in numbers {
                if let Some(PackedLoanRow(row)) = row(&store, &loan_key(&number))? {
                    reports.extend(LoanReport::of_row(&row, &row.latest));
                }
            }
            Ok((LoanListRow::read(&store, &name)?, reports))
        })
        .await?;

        let loans: Vec<_> = reports
            .iter()
            .map(|it| (it.loan.clone(), it.state.is_overdue()))
            .collect();
        let author = match action {
            Action::Report(origin) => origin.account(),
            Action::Preview => Actor::node(),
        };
        let mut batch = LoanBatch {
            absent_from: Some(finished.clone()),
            within_quota: true,
            ..LoanBatch::new(reports, random_seed()?, author)
        };
        Box::pin(self.write.add_entries(&mut batch)).await?;
        let result = match action {
            Action::Report(origin) => self.commit_batch(origin, batch).await?,
            Action::Preview => {
                self.preview_batch(batch, WriteMode::PreviewWithoutQuota)
                    .await?
            }
        };

        absences.effect = result.effect;
        for ((loan, is_overdue), outcome) in loans.into_iter().zip(result.reported.outcomes) {
            let Some(mut absence) = outcome.absence else {
                continue;
            };
            absence.has_ended &= outcome.result != LoanResult::Refused;

            let is_unconfirmed = absence.is_unconfirmed(&list);
            let totals = &mut absences.totals;
            if absence.has_ended {
                totals.ended += 1;
            } else {
                totals.absent += 1;
                totals.absent_overdue += u64::from(is_overdue);
                totals.unconfirmed += u64::from(is_unconfirmed);
                let is_due = absence.deadline() <= finished.edition.as_of;
                absences.delayed += u64::from(is_due && !is_unconfirmed);
            }
            if is_overdue && absences.loans.len() < MAX_LOANS {
                absences.loans.push(v1::AbsentLoan {
                    loan,
                    absence: Some(describe_absence(absence, &list)),
                    borrower: None,
                });
            }
        }
        Ok(())
    }
}

impl Absences {
    fn finish(mut self, finished: &FinishedList, warnings: Vec<v1::Diagnostic>) -> v1::ListOutcome {
        let mut outcome = describe_list(&LoanListRow {
            edition: finished.edition.clone(),
            totals: self.totals,
            ..LoanListRow::default()
        });
        if self.delayed > 0 {
            let cause = if finished.may_end {
                "DAILY_LIMIT"
            } else {
                "DEGRADED"
            };
            let delayed = Code::ListEndsDelayed.with("count", self.delayed);
            outcome.diagnostics.push(delayed.with("cause", cause));
        }
        outcome.diagnostics.extend(warnings);
        outcome.why = sentences::why(&outcome.diagnostics).0;

        self.loans.sort_by(|one, other| one.loan.cmp(&other.loan));
        outcome.loans = self.loans;
        outcome
    }
}
