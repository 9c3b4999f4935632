//! Merges reports into a loan's row. Each field keeps the value with the latest `as_of`, so the
//! result does not depend on the order of delivery.

use interlock_record::{IdType, SubjectTag, Time};
use prost::Message as _;
use sha2::{Digest as _, Sha256};

use crate::ledger::rows::{GrantRow, LoanIdentifierRow, LoanRow, LoanState, LoanStatus};
use crate::local::IdentifierTags;
use crate::replica::interface::{LoanCaveat, LoanReport, LoanResult};

/// The most identifiers kept for a loan; the least preferred are dropped.
const MAX_IDENTIFIERS: usize = 64;

/// A loan while the reports of one batch are merged into it.
#[derive(Debug)]
pub(super) struct MergedLoan {
    /// The row before the batch.
    pub stored: LoanRow,
    /// The merged row, except for its identifiers.
    pub row: LoanRow,
    pub borrower: Vec<IdentifierTags>,
    /// The identifiers under which the loan was reported by mistake.
    pub former: Vec<IdentifierTags>,
    /// All tags that belong with them, once the loan is adopted.
    pub retracted: Vec<SubjectTag>,
    /// Whether the report that is now the latest is a correction.
    pub is_correction: bool,
    pub borrower_corrected: bool,
    pub has_new_identifier: bool,
}

impl MergedLoan {
    pub(super) fn new(stored: Option<LoanRow>) -> Self {
        let never = LoanState { as_of: i64::MIN, ..LoanState::default() };
        let stored = stored.unwrap_or(LoanRow { latest: never, ..LoanRow::default() });
        Self {
            borrower: borrower_of(&stored),
            row: stored.clone(),
            stored,
            former: Vec::new(),
            retracted: Vec::new(),
            is_correction: false,
            borrower_corrected: false,
            has_new_identifier: false,
        }
    }

    pub(super) fn is_changed(&self) -> bool {
        self.row != self.stored || self.has_new_identifier
    }

    pub(super) fn tags(&self) -> impl Iterator<Item = SubjectTag> {
        self.borrower.iter().flat_map(|it| it.all.iter().copied())
    }

    /// Merges a report, or refuses it and changes nothing.
    pub(super) fn merge(&mut self, report: &LoanReport) -> Result<LoanResult, LoanCaveat> {
        let (state, latest) = (&report.state, &self.row.latest);
        let is_error = state.status() == LoanStatus::ReportedInError;
        let known = self.borrower.first().filter(|_| !is_error);
        let is_other = known.is_some() && !is_same_person(&self.borrower, &report.borrower);
        let is_comparable =
            self.stored.identifiers.is_empty() || report.epochs.contains(&self.stored.epoch);
        // It may be the report whose document a correction has removed.
        let restores_document = Some(state.as_of) == self.row.voided_at
            && known.is_some_and(|it| report.borrower.iter().any(|new| new.rank() < it.rank()));
        if state.as_of < latest.as_of {
            if is_other && is_comparable {
                self.void_before(state.as_of);
            } else if !is_other && !restores_document {
                self.merge_history(report);
            }
            return Ok(LoanResult::Superseded);
        }
        let removes_document = report.correction
            && !self.row.corrections.contains(&fingerprint(report))
            && known.is_some_and(|it| {
                it.is_document() && report.borrower.iter().all(|new| new.id_type != it.id_type)
            });
        let is_other = is_other || removes_document;
        let changes_borrower = is_other || restores_document;
        if is_other && !is_comparable && !report.correction {
            return Err(LoanCaveat::EpochUnknown(self.stored.epoch));
        }
        let is_later = state.as_of > latest.as_of;
        if !is_later && !report.correction && (changes_borrower || facts(state) != facts(latest)) {
            return Err(LoanCaveat::Conflict);
        }
        let before = (self.row.clone(), self.borrower.len());
        let previous_as_of = latest.as_of;
        if is_later || (report.correction && (changes_borrower || state != latest)) {
            if is_later {
                self.row.previous =
                    self.row.payment().filter(|_| !self.borrower.is_empty()).cloned();
                self.row.corrections.clear();
            } else if self.row.corrections.contains(&fingerprint(report)) {
                return Err(LoanCaveat::AlreadyCorrected);
            }
            self.row.corrections.extend(report.correction.then(|| fingerprint(report)));
            self.row.grant.take_if(|grant| grant.as_of == state.as_of);
            self.row.flagged_as_of.take_if(|as_of| *as_of == state.as_of);
            self.row.latest = state.clone();
            // A later sale says nothing about the flag, so it cannot correct it.
            self.is_correction =
                report.correction && !(is_later && state.status() == LoanStatus::Sold);
            if is_error {
                self.add_identifiers(&report.borrower);
            }
            if is_error || is_other {
                self.retract();
            }
            if is_other {
                self.void_before(previous_as_of);
                self.borrower_corrected = true;
            }
        }
        self.merge_history(report);
        let is_same = !is_other && (&self.row, self.borrower.len()) == (&before.0, before.1);
        Ok(if is_same { LoanResult::Unchanged } else { LoanResult::Stored })
    }

    /// Forgets the borrower and everything that was reported about them.
    fn retract(&mut self) {
        self.former.append(&mut self.borrower);
        let row = &mut self.row;
        row.flagged_as_of = None;
        row.leading_types.clear();
        (row.previous, row.grant, row.new_facts_at, row.upheld_at) = (None, None, None, None);
    }

    /// Voids the reports that precede one in error or about another person, whenever they arrive.
    fn void_before(&mut self, as_of: i64) {
        let row = &mut self.row;
        row.voided_at = row.voided_at.max(Some(as_of));
        row.previous.take_if(|it| it.as_of < as_of);
        row.grant.take_if(|it| it.as_of < as_of);
        row.new_facts_at.take_if(|it| *it < as_of);
    }

    /// Merges what remains true of a report after later ones.
    fn merge_history(&mut self, report: &LoanReport) {
        let (row, state) = (&mut self.row, &report.state);
        let as_of = state.as_of;
        if Some(as_of) < row.voided_at {
            return;
        }
        if state.status() == LoanStatus::ReportedInError {
            return self.void_before(as_of);
        }
        let wins = |stored| Some(as_of) > stored || (report.correction && Some(as_of) == stored);
        // Any latest report can still be corrected to a sale.
        if (as_of < row.latest.as_of || row.latest.status() == LoanStatus::Sold)
            && state.status() != LoanStatus::Sold
            && wins(row.previous.as_ref().map(|it| it.as_of))
        {
            row.previous = Some(state.clone());
        }
        if let Some(granted_at) = state.granted_at
            && wins(row.grant.map(|it| it.as_of))
        {
            row.grant = Some(GrantRow { as_of, granted_at });
        }
        row.new_facts_at = row.new_facts_at.max(report.new_facts.then_some(as_of));
        let leading = report.borrower.iter().min_by_key(|it| it.rank()).and_then(|it| it.id_type);
        // An identity number needs no entry, because nothing is preferred to it.
        if let Some(id_type) = leading.filter(|it| it.is_document() && *it != IdType::IdNumber)
            && let Err(place) = row.leading_types.binary_search(&id_type.number().into())
        {
            row.leading_types.insert(place, id_type.number().into());
        }
        self.add_identifiers(&report.borrower);
    }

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
                self.has_new_identifier = true;
            }
        }
        self.borrower.sort_by_key(IdentifierTags::rank);
        self.borrower.truncate(MAX_IDENTIFIERS);
    }

    /// The merged row with its identifiers.
    pub(super) fn to_row(&self) -> LoanRow {
        let identifiers = self.borrower.iter().map(LoanIdentifierRow::from);
        LoanRow { identifiers: identifiers.collect(), ..self.row.clone() }
    }
}

pub(super) fn borrower_of(row: &LoanRow) -> Vec<IdentifierTags> {
    row.identifiers.iter().filter_map(LoanIdentifierRow::identifier).collect()
}

pub(super) fn time(micros: i64) -> Time {
    Time::from_micros(micros).unwrap_or(Time::MIN)
}

/// The parts of a state in which two reports with one `as_of` can contradict each other.
const fn facts(state: &LoanState) -> (i32, u32, u32, Option<i64>) {
    (state.status, state.days_overdue, state.applied_measure, state.granted_at)
}

fn fingerprint(report: &LoanReport) -> u64 {
    let tag = report.borrower.first().and_then(|it| it.all.first()).map_or([0; 32], |tag| tag.0);
    let hash =
        Sha256::new().chain_update(tag).chain_update(report.state.encode_to_vec()).finalize();
    u64::from_be_bytes(*hash.first_chunk().expect("a hash has 32 bytes"))
}

fn overlap(one: &IdentifierTags, other: &IdentifierTags) -> bool {
    one.all.iter().any(|tag| other.all.contains(tag))
}

/// The most preferred type that both lists have decides. A shared phone does not make two people with
/// different documents one.
fn is_same_person(known: &[IdentifierTags], given: &[IdentifierTags]) -> bool {
    let is_document = IdentifierTags::is_document;
    let both_have_documents = known.iter().any(is_document) && given.iter().any(is_document);
    let common = known.iter().find(|it| given.iter().any(|other| other.id_type == it.id_type));
    common.filter(|it| is_document(it) || !both_have_documents).is_some_and(|common| {
        let mut same_type = known.iter().filter(|it| it.id_type == common.id_type);
        same_type.any(|it| given.iter().any(|other| overlap(it, other)))
    })
}
