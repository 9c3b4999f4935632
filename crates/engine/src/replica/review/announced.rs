//! Compares the consortium's announced measures with and without a change, tag by tag. With a counter,
//! the last stored check of each applicant stands in for their activity. Without one, the recent checks are
//! evaluated again from the feeds.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_record::{Measure, Span, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::Evidence;
use interlock_rules::policy::{Policy, Schedule};
use interlock_rules::timeline::{EvaluationContext, Perspective, activity_accounts, timeline};
use interlock_types::drafts::ReviewCaveat;

use super::applicants::possible_measures;
use crate::ledger::rows::{CheckPage, CheckRow};
use crate::ledger::{Column, Feature, Ledger, Result};
use crate::local::MeasureMoves;
use crate::replica::evidence::index::subject_evidence;

/// How many rows a scan reads at once.
pub(super) const ROWS_PER_PAGE: usize = 1_000;
/// How old the checks are at most that are evaluated again.
const REPLAYED: Span = Span::from_days(30);

/// A scan of all evidence. In every pair, the state without the change comes first.
#[derive(Debug)]
pub struct AnnouncedComparison {
    evaluators: [ScheduleEvaluator; 2],
    at: Time,
    /// The key from which to read on; `None` at the end.
    next: Option<Vec<u8>>,
    /// The number of tags that were evaluated.
    pub subjects: u64,
    /// Those of them that have a measure with or without the change.
    pub borrowers: AnnouncedMoves,
}

/// How announced measures differ with a change.
#[derive(Debug, Default)]
pub struct AnnouncedMoves {
    /// By the measures without and with the change, which may be equal.
    pub moves: MeasureMoves,
    /// Those whom the change leaves with a measure only through `exit_percent`: by that measure, and
    /// the one that they would have otherwise.
    pub kept: MeasureMoves,
    /// The applicants whose stored counts do not show whether an activity rule is met. Only their flags count.
    pub unjudged: u64,
    /// Without a counter: the recent checks for which the activity rules would have required a stricter measure.
    pub stricter_checks: u64,
    /// Those for which they would have required a milder one.
    pub milder_checks: u64,
}

/// An announced measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AnnouncedMeasure {
    measure: Measure,
    /// What it would be without `exit_percent`.
    entered: Measure,
}

/// A tag, with its measures without and with a change.
pub type ComparedTag = (SubjectTag, [AnnouncedMeasure; 2]);

/// One check for each tag.
type LastChecks = BTreeMap<Vec<u8>, CheckRow>;

/// Evaluates evidence under one schedule of policies.
#[derive(Debug)]
pub(super) struct ScheduleEvaluator {
    pub charters: Arc<Charters>,
    pub policies: Schedule,
    /// The same policies, under which a measure ends as soon as its threshold is not met.
    without_hysteresis: Schedule,
    view: Perspective,
}

impl AnnouncedComparison {
    /// Compares the charters' policies with `proposed`.
    pub fn of_policies(charters: &Arc<Charters>, proposed: Schedule, at: Time) -> Self {
        Self::new(
            [
                (charters, charters.policies().clone()),
                (charters, proposed),
            ],
            at,
        )
    }

    pub(super) fn new(sides: [(&Arc<Charters>, Schedule); 2], at: Time) -> Self {
        let evaluators = sides.map(|(charters, policies)| {
            ScheduleEvaluator::new(charters.clone(), policies, Perspective::Consortium)
        });
        Self {
            evaluators,
            at,
            next: Some(Vec::new()),
            subjects: 0,
            borrowers: AnnouncedMoves::default(),
        }
    }

    /// Evaluates the next tags, and returns those with a measure; `None` at the end. `changed` is the
    /// ledger with the change, if other evidence may count there.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn read_page(
        &mut self,
        ledger: &dyn Ledger,
        changed: Option<&dyn Ledger>,
    ) -> Result<Option<Vec<ComparedTag>>> {
        let Some(from) = self.next.take() else {
            return Ok(None);
        };

        let mut rows = ledger.range_from(Column::Evidence, &from, ROWS_PER_PAGE + 1)?;
        if let Some(changed) = changed {
            rows.extend(changed.range_from(Column::Evidence, &from, ROWS_PER_PAGE + 1)?);
        }
        let (checks, next_checked) = self.last_checks(ledger, &from)?;
        let keys = rows
            .into_iter()
            .map(|(key, _)| key)
            .chain(checks.keys().cloned());
        let mut keys: BTreeSet<Vec<u8>> = keys.collect();
        self.next = keys
            .iter()
            .nth(ROWS_PER_PAGE)
            .cloned()
            .into_iter()
            .chain(next_checked)
            .min();
        keys.retain(|key| self.next.as_ref().is_none_or(|next| key < next));

        let [without, with] = &self.evaluators;
        let mut page = Vec::new();
        // The replayed checks predate the change, so each side's policy at `self.at` is applied to all times.
        let backdated = [without, with].map(|side| {
            side.policies
                .map(|_| Policy::clone(side.policies.at(self.at)))
        });
        let replays = backdated[0].at(self.at) != backdated[1].at(self.at)
            && !Feature::Counter.is_used_by(ledger)?;

        // Longer keys are further rows of the same subject.
        for tag in keys.iter().filter_map(|key| SubjectTag::from_slice(key)) {
            self.subjects += 1;
            let old = without.evidence(ledger, tag)?;
            let new = changed
                .map(|changed| with.evidence(changed, tag))
                .transpose()?;
            let new = new.as_ref().unwrap_or(&old);
            let mut pair = [
                without.announced(&old, self.at),
                with.announced(new, self.at),
            ];

            if replays && !old.activities.is_empty() {
                for at in recent_checks(ledger, tag, self.at)? {
                    let before = without.activity_measure(&backdated[0], &old, at);
                    let after = with.activity_measure(&backdated[1], new, at);
                    self.borrowers.stricter_checks += u64::from(after > before);
                    self.borrowers.milder_checks += u64::from(after < before);
                }
            }

            if let Some(check) = checks.get(tag.0.as_slice()) {
                match self.with_check(pair, check) {
                    Some(raised) => pair = raised,
                    None => self.borrowers.unjudged += 1,
                }
            }

            if pair.iter().any(|it| it.measure > Measure::None) {
                self.borrowers.add(pair, &tag);
                page.push((tag, pair));
            }
        }
        Ok(Some(page))
    }

    /// The last check that the counter answered under each of the next tags, and where to read on.
    fn last_checks(
        &self,
        ledger: &dyn Ledger,
        from: &[u8],
    ) -> Result<(LastChecks, Option<Vec<u8>>)> {
        if !Feature::Counter.is_used_by(ledger)? {
            return Ok((LastChecks::new(), None));
        }
        let CheckPage { tags, next } = CheckPage::read(ledger, from)?;
        let last = tags.into_iter().filter_map(|(tag, rows)| {
            let mut rows = CheckRow::current(rows, self.at).into_iter();
            Some((tag, rows.rfind(|it| !it.lender_ranges.is_empty())?))
        });
        Ok((last.collect(), next))
    }

    /// Raises both measures to those of a check; `None` if its counts leave one of them open.
    fn with_check(
        &self,
        mut pair: [AnnouncedMeasure; 2],
        check: &CheckRow,
    ) -> Option<[AnnouncedMeasure; 2]> {
        for (announced, side) in pair.iter_mut().zip(&self.evaluators) {
            let [mildest, most_severe] =
                possible_measures(check, side.policies.at(self.at), self.at);
            *announced = announced.combined(AnnouncedMeasure {
                measure: mildest,
                entered: mildest,
            });
            if announced.measure < most_severe {
                return None;
            }
        }
        Some(pair)
    }
}

/// The times of the recent application checks under a tag.
fn recent_checks(ledger: &dyn Ledger, tag: SubjectTag, at: Time) -> Result<Vec<Time>> {
    let checks = CheckRow::of_person(ledger, [tag], Vec::new(), at)?;
    let applications = checks.iter().filter(|it| !it.is_drawdown());
    let times = applications.filter_map(|it| Time::from_micros(it.summary.at));
    Ok(times.filter(|it| at < it.plus(REPLAYED)).collect())
}

impl AnnouncedMoves {
    /// A note on the past checks that the change would have affected, if there are any.
    pub fn changed_checks(&self) -> Option<ReviewCaveat> {
        let stricter = self.stricter_checks;
        let milder = self.milder_checks;
        (stricter + milder > 0).then_some(ReviewCaveat::ChangedChecks { stricter, milder })
    }

    /// Counts one borrower.
    pub fn add(&mut self, [without, with]: [AnnouncedMeasure; 2], name: &impl ToString) {
        self.moves.add((without.measure, with.measure), name);
        if with != without && with.entered < with.measure {
            self.kept.add((with.measure, with.entered), name);
        }
    }
}

impl AnnouncedMeasure {
    /// The measure of someone who has both tags.
    #[must_use]
    pub fn combined(self, other: Self) -> Self {
        Self {
            measure: self.measure.max(other.measure),
            entered: self.entered.max(other.entered),
        }
    }
}

impl ScheduleEvaluator {
    pub(super) fn new(charters: Arc<Charters>, policies: Schedule, view: Perspective) -> Self {
        let without_hysteresis = policies.map(|it| Policy {
            exit_percent: 100,
            ..it.clone()
        });
        Self {
            charters,
            policies,
            without_hysteresis,
            view,
        }
    }

    pub(super) fn evidence(&self, ledger: &dyn Ledger, tag: SubjectTag) -> Result<Evidence> {
        Ok(subject_evidence(ledger, &self.charters, tag)?.evidence)
    }

    /// The measure that would be announced without `exit_percent`.
    pub(super) fn entered(&self, evidence: &Evidence, at: Time) -> Measure {
        self.measure_under(&self.without_hysteresis, evidence, at)
    }

    fn announced(&self, evidence: &Evidence, at: Time) -> AnnouncedMeasure {
        let measure = self.measure_under(&self.policies, evidence, at);
        let entered = if measure == Measure::None {
            measure
        } else {
            self.entered(evidence, at)
        };
        AnnouncedMeasure { measure, entered }
    }

    /// The most severe measure of the activity rules that are met.
    fn activity_measure(
        &self,
        policies: &Schedule,
        evidence: &Evidence,
        at: Time,
    ) -> Option<Measure> {
        let setting = EvaluationContext {
            policies,
            members: self.charters.member_ids(),
            view: self.view,
        };
        let accounts = activity_accounts(&setting, evidence, at);
        accounts
            .iter()
            .filter(|it| it.until.is_some())
            .map(|it| it.rule.measure)
            .max()
    }

    fn measure_under(&self, policies: &Schedule, evidence: &Evidence, at: Time) -> Measure {
        let members = self.charters.member_ids();
        timeline(
            &EvaluationContext {
                policies,
                members,
                view: self.view,
            },
            evidence,
        )
        .announced(at)
    }
}
