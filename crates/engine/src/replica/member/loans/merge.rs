//! Merges reports into a loan's row, without looking at what was signed.
//!
//! The row keeps every dated state, and each other field keeps the value with the latest `as_of`,
//! so the result does not depend on the order of delivery. This file merges a report that is the
//! loan's newest, and `past` merges late reports and back-fills. The entry point is in `batch`.

mod batch;
mod borrower;
mod documents;
mod grant;
mod imports;
mod intent;
mod past;
mod states;

use interlock_record::{SubjectTag, Time};
use interlock_types::loans::{LoanState, LoanStatus};
use prost::Message as _;
use sha2::{Digest as _, Sha256};

use super::read_history::EvidenceFindings;
use super::recovery::ResentReports;
use crate::ledger::rows::{DatedState, GrantRow, LoanRow};
use crate::local::IdentifierTags;
use crate::replica::step::interface::{LoanCaveat, LoanReport, LoanResult};

use self::borrower::is_same_person;
pub(super) use self::states::upgrade;

/// The most identifiers kept for a loan; the least preferred are dropped.
const MAX_IDENTIFIERS: usize = 64;

/// A loan while the reports of one batch are merged into it. Runs of similar states stay packed as
/// long as the reports only add to the end of its history.
#[derive(Debug)]
pub(super) struct MergedLoan {
    /// The lender's number of the loan.
    pub number: String,
    /// The row before the batch.
    pub stored: LoanRow,
    /// The merged row, except for its identifiers.
    pub row: LoanRow,
    /// The borrower's identifiers after the merge, the preferred one first.
    pub borrower: Vec<IdentifierTags>,
    /// What merging has noted.
    pub changes: MergeChanges,
    /// The result of [`Self::undo`].
    pub undone: UndoneImport,
    /// The result of reading the evidence.
    pub findings: EvidenceFindings,
    /// The result of screening the reports after a restore.
    pub resent: ResentReports,
    /// The `as_of` of further states to flag: their flag was waiting, or the flag that covered them
    /// is retracted.
    pub due: Vec<i64>,
    pub is_backfill: bool,
    /// Whether the stored row has no list of states.
    is_upgraded: bool,
    now: Time,
}

/// What a batch has done to a loan, as far as the merged row does not show it.
#[derive(Debug, Default)]
pub(super) struct MergeChanges {
    /// The `as_of` of each accepted report.
    pub reported: Vec<i64>,
    /// The `as_of` of each state that a report has corrected.
    pub corrected: Vec<i64>,
    /// Whether the report that is now the latest is a correction.
    pub is_correction: bool,
    /// Whether the loan had been reported for a different borrower.
    pub borrower_corrected: bool,
    /// The identifiers under which the loan was reported by mistake.
    pub former: Vec<IdentifierTags>,
    /// The documents that a correction has removed from the same borrower.
    pub removed: Vec<IdentifierTags>,
    has_new_identifier: bool,
    /// The tag prefix of each document that an accepted report names, with that report's `as_of`.
    named: Vec<(u32, i64)>,
}

/// What an undo has removed from a loan. It is empty in other batches.
#[derive(Debug, Default)]
pub(super) struct UndoneImport {
    pub states: Vec<DatedState>,
    /// When the import was started.
    pub started_at: i64,
}

/// What became of an accepted report.
#[derive(Debug, Clone, Copy)]
pub(super) struct Merged {
    pub result: LoanResult,
    pub caveat: Option<LoanCaveat>,
    /// Whether the report concerns only the loan's history.
    pub is_past: bool,
    /// How the report was understood, if its sender may have meant something else.
    pub interpretation: Option<LoanCaveat>,
    /// For a report with `new_facts`: whether it has reinstated the loan, or else why not.
    pub reinstatement: Option<Result<(), LoanCaveat>>,
}

impl Merged {
    /// A report that concerns only the loan's history.
    pub(super) const fn past(result: LoanResult) -> Self {
        Self {
            result,
            caveat: None,
            is_past: true,
            interpretation: None,
            reinstatement: None,
        }
    }

    /// Why a late report is left out of the history.
    pub(super) fn dropped(self) -> Option<LoanCaveat> {
        use LoanCaveat::{OtherBorrower, Voided};
        self.caveat
            .filter(|it| matches!(it, OtherBorrower | Voided(_)))
    }
}

/// How a report that is not late relates to the loan's row.
#[derive(Clone, Copy)]
struct LatestReport {
    /// Whether it is a correction that was not stored before.
    is_new_correction: bool,
    /// Whether it moves the loan to another borrower.
    changes_borrower: bool,
    /// Whether it follows or corrects the latest state, as opposed to repeating it.
    replaces_latest: bool,
}

impl MergedLoan {
    pub(super) fn new(number: &str, stored: Option<LoanRow>, now: Time, is_backfill: bool) -> Self {
        let mut stored = stored.unwrap_or(LoanRow {
            latest: no_state(),
            ..LoanRow::default()
        });
        let is_upgraded = stored.history.is_empty();
        upgrade(&mut stored);

        Self {
            number: number.to_owned(),
            borrower: stored.borrower(),
            row: stored.clone(),
            stored,
            changes: MergeChanges::default(),
            undone: UndoneImport::default(),
            findings: EvidenceFindings::default(),
            resent: ResentReports::default(),
            due: Vec::new(),
            is_backfill,
            is_upgraded,
            now,
        }
    }

    /// Whether the batch has changed the row or the borrower.
    pub(super) fn is_changed(&self) -> bool {
        self.row != self.stored
            || self.changes.has_new_identifier
            || self.changes.borrower_corrected
            || self.findings.has_new_tag
    }

    /// Whether a merged report has replaced or voided something that was reported before.
    pub(super) fn is_corrected_by(&self, report: &LoanReport) -> bool {
        self.changes.borrower_corrected
            || report.state.status() == LoanStatus::ReportedInError
            || (report.correction && self.stored.state_at(report.state.as_of).is_some())
    }

    /// All tags of the borrower.
    pub(super) fn tags(&self) -> impl Iterator<Item = SubjectTag> {
        self.borrower.iter().flat_map(|it| it.all.iter().copied())
    }

    /// Notes when the loan began to run with its present tags. Until then, flags on them went unseen.
    pub(super) fn note_monitoring(&mut self) {
        let is_known = |it: &IdentifierTags| self.stored.has_tag(&it.current.0);
        let continues = self.stored.is_running() && self.borrower.iter().all(is_known);
        self.row.monitored_since = Some(if continues {
            self.stored.latest_start()
        } else {
            self.now.micros()
        });
    }

    /// Whether to flag the state with this `as_of`, if it was never flagged.
    pub(super) fn is_due(&self, as_of: i64) -> bool {
        self.changes.reported.contains(&as_of) || self.due.contains(&as_of)
    }

    /// Whether to derive the current flag and the activity. A back-fill does not, and neither does
    /// a report that is older than a back-filled state.
    pub(super) fn is_current(&self) -> bool {
        let last = self.row.history.last();
        !self.is_backfill
            && self.row.has_latest()
            && last.is_none_or(|it| it.state.as_of <= self.row.latest.as_of)
    }

    /// Merges a report, or refuses it and changes nothing.
    fn merge(&mut self, report: &LoanReport) -> Result<Merged, LoanCaveat> {
        let is_new = self.row.state_at(report.state.as_of).is_none();
        let mut merged = if self.is_backfill || report.state.as_of < self.newest_as_of() {
            self.merge_past(report)?
        } else {
            let result = self.merge_latest(report)?;
            Merged {
                result,
                caveat: self.kept_document(report),
                is_past: false,
                interpretation: None,
                reinstatement: None,
            }
        };

        if merged.dropped().is_none() {
            self.changes.reported.push(report.state.as_of);
            if self.row.note_grant(report, is_new) && merged.result == LoanResult::Unchanged {
                merged.result = LoanResult::Stored;
            }
        }
        Ok(merged)
    }

    /// The latest `as_of` of any report.
    pub(super) fn newest_as_of(&self) -> i64 {
        let row = &self.row;
        let last = row.history.last().map(|it| it.state.as_of);
        last.max(row.corrected_until)
            .map_or(row.latest.as_of, |it| it.max(row.latest.as_of))
    }

    /// Whether this correction was stored before, so that the report is a retry.
    fn has_seen(&self, report: &LoanReport) -> bool {
        let hash = fingerprint(report);
        // In a row without a list of states, the hashes cover only the preferred identifier.
        let of_preferred = || {
            let borrower = report.borrower.iter().take(1).cloned().collect();
            fingerprint(&LoanReport {
                borrower,
                ..report.clone()
            })
        };
        self.row.corrections.contains(&hash)
            || self.row.past_corrections.contains(&hash)
            || (self.is_upgraded && self.stored.corrections.contains(&of_preferred()))
    }

    /// Merges a report whose `as_of` is not before that of any stored state.
    fn merge_latest(&mut self, report: &LoanReport) -> Result<LoanResult, LoanCaveat> {
        let latest = self.classify_latest(report)?;
        let state = &report.state;
        let is_error = state.status() == LoanStatus::ReportedInError;
        let previous_as_of = self.newest_as_of();
        // A later report always changes the row, so it needs no copy to compare with.
        let is_later = state.as_of > self.row.latest.as_of;
        let before = (!is_later).then(|| (self.row.clone(), self.borrower.len()));

        if latest.is_new_correction && !latest.changes_borrower && !is_error {
            self.remove_omitted_documents(report);
        }
        if latest.replaces_latest {
            self.replace_latest(report);
            if is_error {
                self.retract_as_error(report);
            } else if latest.changes_borrower {
                self.retract();
                self.void_before(previous_as_of);
                self.changes.borrower_corrected = true;
            }
        }
        if Some(state.as_of) >= self.row.voided_at {
            self.merge_history(report);
        }

        let is_same = !latest.changes_borrower
            && before.is_some_and(|(row, count)| row == self.row && count == self.borrower.len());
        Ok(if is_same {
            LoanResult::Unchanged
        } else {
            LoanResult::Stored
        })
    }

    /// Compares a report that is not late with the row, and refuses it if they conflict.
    fn classify_latest(&self, report: &LoanReport) -> Result<LatestReport, LoanCaveat> {
        let state = &report.state;
        let latest = &self.row.latest;
        let is_later = state.as_of > latest.as_of;
        let is_new_correction = report.correction && !self.has_seen(report);

        let removes_preferred = is_new_correction && self.omits_preferred_document(report);
        let changes_borrower = self.names_other_borrower(report) || removes_preferred;
        if changes_borrower && !self.is_comparable(report) && !report.correction {
            return Err(LoanCaveat::EpochUnknown(self.stored.epoch));
        }

        // Only a correction may say something else about a time that was already reported.
        let known = self.row.state_at(state.as_of);
        let borrower_conflicts = (changes_borrower || self.restores_document(report))
            && state.as_of == self.newest_as_of();
        let state_conflicts = known.is_some_and(|known| contradicts(&known.state, state));
        let terms_conflict = !is_later && terms(state) != terms(latest);
        let is_conflict = borrower_conflicts || state_conflicts || terms_conflict;
        if is_conflict && !report.correction {
            return Err(LoanCaveat::Conflict);
        }

        // Each correction applies once, so that its retry cannot undo a later one.
        let corrects_state = report.correction && (is_conflict || (!is_later && state != latest));
        if corrects_state && !is_new_correction {
            return Err(LoanCaveat::AlreadyCorrected);
        }

        Ok(LatestReport {
            is_new_correction,
            changes_borrower,
            replaces_latest: is_later || corrects_state,
        })
    }

    /// Whether a report lacks the type of the preferred document, which the latest report had.
    fn omits_preferred_document(&self, report: &LoanReport) -> bool {
        self.known_to(report).is_some_and(|preferred| {
            preferred.is_document()
                && report
                    .borrower
                    .iter()
                    .all(|new| new.id_type != preferred.id_type)
                && self
                    .named_at(preferred)
                    .is_none_or(|at| at >= self.row.latest.as_of)
        })
    }

    /// Makes a report's state the latest one.
    fn replace_latest(&mut self, report: &LoanReport) {
        let state = &report.state;
        let row = &mut self.row;
        let is_later = state.as_of > row.latest.as_of;

        if is_later {
            row.previous = if self.borrower.is_empty() {
                None
            } else {
                row.payment().cloned()
            };
            row.past_corrections.append(&mut row.corrections);
        }
        if report.correction {
            row.corrections.push(fingerprint(report));
        }
        row.grant.take_if(|grant| grant.as_of == state.as_of);
        row.flagged_as_of.take_if(|as_of| *as_of == state.as_of);
        row.latest = state.clone();

        // A later sale says nothing about the flag, so it cannot correct it.
        self.changes.is_correction =
            report.correction && !(is_later && state.status() == LoanStatus::Sold);
    }

    /// For a loan that was reported in error: retracts both its stored borrower and the report's.
    fn retract_as_error(&mut self, report: &LoanReport) {
        self.changes.borrower_corrected |= !self.borrower.is_empty()
            && report.borrower.iter().any(IdentifierTags::is_document)
            && self.is_comparable(report)
            && !is_same_person(&self.borrower, &report.borrower);
        self.add_identifiers(&report.borrower);
        self.retract();
    }

    /// Forgets the borrower and everything that was reported about them. Their identifiers move to
    /// `former`, so that the statements about them are retracted later.
    fn retract(&mut self) {
        self.changes.former.append(&mut self.borrower);
        self.note_dropped(self.row.latest.as_of);

        let row = &mut self.row;
        row.flagged_as_of = None;
        row.cleared_until = None;
        row.leading_types.clear();
        row.documents.clear();
        row.history.clear();
        row.grant_dates.clear();
        row.applications.clear();
        row.previous = None;
        row.grant = None;
        row.is_private = false;
        row.new_facts_at = None;
        row.unblocked_at = None;
        row.reinstated_at = None;
        row.reinstatement_notice = None;
        row.remember_disputes(Vec::new());
    }

    /// Voids the reports that precede an error or a change of borrower, whenever they arrive.
    fn void_before(&mut self, as_of: i64) {
        if self.row.voided_at >= Some(as_of) {
            return;
        }

        self.note_dropped(as_of);
        let row = &mut self.row;
        row.voided_at = Some(as_of);
        row.history.retain(|it| it.state.as_of >= as_of);
        row.previous.take_if(|it| it.as_of < as_of);
        row.grant.take_if(|it| it.as_of < as_of);
        row.grant_dates.retain(|it| it.as_of >= as_of);
        row.applications.retain(|it| it.as_of >= as_of);
        row.new_facts_at.take_if(|it| *it < as_of);
        row.unblocked_at.take_if(|it| *it < as_of);
        row.reinstated_at.take_if(|it| *it < as_of);
        self.remove_documents(|_, named_at| named_at <= as_of);
    }

    /// Merges the parts of a report that later reports do not replace: its entry in the history,
    /// its grant date and its identifiers.
    fn merge_history(&mut self, report: &LoanReport) {
        let state = &report.state;
        let as_of = report.state.as_of;
        self.keep_state(report);
        if state.status() == LoanStatus::ReportedInError {
            return self.void_before(as_of);
        }

        let row = &mut self.row;
        let wins = |stored| Some(as_of) > stored || (report.correction && Some(as_of) == stored);
        // A sold loan's flag follows `previous`. Every loan keeps it, because its latest report can
        // still be corrected to a sale.
        if !self.is_backfill
            && (Some(as_of) >= row.voided_at || report.correction)
            && (as_of < row.latest.as_of || row.latest.status() == LoanStatus::Sold)
            && state.status() != LoanStatus::Sold
            && wins(row.previous.as_ref().map(|it| it.as_of))
        {
            row.previous = Some(state.clone());
        }
        // A late report does not share a loan that is private by now.
        if let Some(granted_at) = state.granted_at
            && wins(row.grant.map(|it| it.as_of))
            && (!row.is_private || as_of >= row.latest.as_of)
        {
            row.grant = Some(GrantRow { as_of, granted_at });
            row.is_private = false;
        }
        // A loan that another call has shared follows its reports once it may default.
        if let Some(granted_at) = report.entry.recorded_grant()
            && state.status().is_in_arrears()
        {
            row.grant.get_or_insert(GrantRow { as_of, granted_at });
        }
        row.new_facts_at = row.new_facts_at.max(report.new_facts.then_some(as_of));

        let mut identifiers = report.borrower.clone();
        // A correction has overruled the identifiers up to this time, so only another one may add
        // any.
        if Some(as_of) <= row.corrected_until && !self.borrower.is_empty() {
            let is_new_correction = report.correction && self.changes.corrected.contains(&as_of);
            identifiers
                .retain(|new| is_new_correction || self.borrower.iter().any(|it| overlap(it, new)));
        }

        self.add_identifiers(&identifiers);
        self.note_documents(&identifiers, as_of);
    }

    /// Adds new identifiers to the borrower, and new tags to the known ones.
    fn add_identifiers(&mut self, identifiers: &[IdentifierTags]) {
        for new in identifiers.iter().rev() {
            if let Some(known) = self.borrower.iter_mut().find(|known| overlap(known, new)) {
                if new.all.iter().any(|tag| !known.all.contains(tag)) {
                    known.all.retain(|tag| !new.all.contains(tag));
                    known.all.extend(&new.all);
                }
                known.current = new.current;
            } else {
                self.borrower.insert(0, new.clone());
                self.changes.has_new_identifier = true;
            }
        }
        self.borrower.sort_by_key(IdentifierTags::rank);
        self.borrower.truncate(MAX_IDENTIFIERS);
    }
}

/// Converts a stored time in µs.
pub(super) fn time(micros: i64) -> Time {
    Time::from_micros(micros).unwrap_or(Time::MIN)
}

/// The value of `LoanRow::latest` for a loan that has no current state.
fn no_state() -> LoanState {
    LoanState {
        as_of: i64::MIN,
        ..LoanState::default()
    }
}

/// Whether a list of tag prefixes names an identifier.
pub(super) fn is_listed(prefixes: &[u32], identifier: &IdentifierTags) -> bool {
    identifier
        .all
        .iter()
        .any(|tag| prefixes.contains(&LoanRow::tag_prefix(*tag)))
}

/// Whether two reports with one `as_of` cannot both be true. Either may omit the amounts.
fn contradicts(known: &LoanState, new: &LoanState) -> bool {
    let differ = |known: Option<u64>, new| known.zip(new).is_some_and(|(known, new)| known != new);
    (known.status, known.days_overdue) != (new.status, new.days_overdue)
        || (new.buyer.is_some() && new.buyer != known.buyer)
        || differ(known.balance, new.balance)
        || differ(known.overdue_amount, new.overdue_amount)
        || (new.is_trivial && new.overdue_amount.is_some() && known.overdue_amount.is_none())
}

/// The parts of a state that matter only while it is the current one.
const fn terms(state: &LoanState) -> (u32, Option<i64>) {
    (state.applied_measure, state.granted_at)
}

/// The hash by which the retry of a correction is recognised.
fn fingerprint(report: &LoanReport) -> u64 {
    let mut hash = Sha256::new();
    let identifiers = report.borrower.iter().enumerate();
    for (_, it) in identifiers.filter(|(index, it)| *index == 0 || it.is_document()) {
        hash.update(it.all.first().map_or([0; 32], |tag| tag.0));
    }
    let hash = hash.chain_update(report.state.encode_to_vec()).finalize();
    u64::from_be_bytes(*hash.first_chunk().expect("a hash has 32 bytes"))
}

/// Whether two identifiers have a tag in common, and are therefore the same.
fn overlap(one: &IdentifierTags, other: &IdentifierTags) -> bool {
    one.all.iter().any(|tag| other.all.contains(tag))
}
