//! Keeps track of which complete list has each loan, and finds the loans that a list lacks.
//!
//! Each batch of a list marks its loans' rows. After the last one, the node runs a [`ListScan`] beside the
//! writer. It counts the marks, so that a list of which a part is lost ends nothing. The loans that lack the
//! mark then pass through the planner, in batches with `absent_from`. `absent` derives what their end requires.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{SubjectTag, Time};
use interlock_types::effects::ImportFile;

use super::index::LoanIndex;
use super::merge::{MergedLoan, time};
use crate::ledger::rows::{
    Absence, ListEdition, ListMembership, ListTotals, ListedLoanRow, LoanListRow, LoanRow,
    PackedLoanRow, StoredRow as _, can_be_absent,
};
use crate::ledger::{Column, Ledger, Result, loan_key};
use crate::local::{Actor, LoanSettings};
use crate::replica::step::interface::{FinishedList, ListPart};
use crate::replica::step::work::Work;

/// The key prefix, in the column `meta`, of the markers for reported loans whose rows a list cannot mark.
/// Those are unknown loans whose reports were refused, and loans that a later list of another name has.
const UNMARKED: &[u8] = b"loan-unmarked/";
/// If more than one in this many loans of a list vanish at once, a person must confirm that.
const MAX_VANISHED_SHARE: u64 = 5;
/// Fewer than this may vanish from any list that is not empty.
const MIN_VANISHED: u64 = 5;

impl ListPart {
    /// Notes that the list reports the loan with this row. Returns false if a later list has the loan.
    pub(super) fn mark(&self, row: &mut LoanRow) -> bool {
        let known = row.list.as_ref().map(|it| it.edition.as_of);
        if known > Some(self.edition.as_of) {
            return false;
        }
        row.list = Some(ListMembership {
            edition: self.edition.clone(),
            is_unreported: false,
        });
        true
    }

    /// Marks the loans of these reports, whatever became of them, and the other loans that the batch names.
    pub(super) fn mark_all<'a>(
        &'a self,
        reported: impl Iterator<Item = &'a String>,
        settings: &LoanSettings,
        work: &mut Work<'_>,
    ) -> Result<()> {
        for number in reported.chain(&self.invalid) {
            let mut belongs_here = false;
            update_row(number, work, |row| {
                belongs_here = self.mark(row) || row.edition_of(&self.edition.name).is_some();
            })?;

            let hash = settings.refusal_key.hash(number).to_be_bytes();
            let marker = [&unmarked_prefix(&self.edition.name)[..], &hash].concat();
            if !belongs_here {
                let as_of = self.edition.as_of.to_be_bytes();
                work.draft.put_bytes(Column::Meta, marker, as_of.to_vec());
            } else if work.draft.get(Column::Meta, &marker)?.is_some() {
                work.draft.remove(Column::Meta, marker);
            }
        }

        // Such a number may be only a guess, so it takes no loan from another list.
        for number in &self.unreported {
            update_row(number, work, |row| {
                let listed_at = row.edition_of(&self.edition.name);
                if listed_at.is_some_and(|at| at < self.edition.as_of) {
                    row.list = Some(ListMembership {
                        edition: self.edition.clone(),
                        is_unreported: true,
                    });
                }
            })?;
        }
        Ok(())
    }
}

/// Changes a stored loan's membership. A list that has the loan again ends its absence, but only a report
/// revives a loan that has ended.
fn update_row(number: &str, work: &mut Work<'_>, change: impl FnOnce(&mut LoanRow)) -> Result<()> {
    let key = loan_key(number);
    let Some(PackedLoanRow(mut row)) = work.draft.row::<PackedLoanRow>(&key)? else {
        return Ok(());
    };
    let before = row.list.clone();
    change(&mut row);
    if row.list == before {
        return Ok(());
    }

    let was_indexed = LoanIndex::Absent.contains(&row);
    let listed_at = row.list.as_ref().map(|it| it.edition.as_of);
    row.absence
        .take_if(|it| !it.has_ended && Some(it.since) <= listed_at);
    work.draft.put(&key, &row);
    LoanIndex::Absent.update(&key, was_indexed, &row, work)
}

fn unmarked_prefix(name: &str) -> Vec<u8> {
    [UNMARKED, name.as_bytes(), &[0]].concat()
}

impl LoanRow {
    /// The date of the last edition that had the loan, if it belongs to the list with this name.
    fn edition_of(&self, name: &str) -> Option<i64> {
        let edition = &self.list.as_ref()?.edition;
        (edition.name == name).then_some(edition.as_of)
    }

    /// Whether a list lacks this running loan of its own. A report that is as recent as the list outranks it.
    fn is_missing_from(&self, edition: &ListEdition) -> bool {
        let listed_at = self.edition_of(&edition.name);
        listed_at.is_some_and(|at| at < edition.as_of)
            && self.latest.as_of < edition.as_of
            && can_be_absent(&self.latest)
            && !self.has_ended_as_absent()
    }
}

impl MergedLoan {
    /// Takes the loan out of the list that an undone import has put it in, which may have been the wrong one.
    pub(super) fn leave_list_of(&mut self, file: &ImportFile) {
        self.row
            .list
            .take_if(|it| it.edition.name == file.list && Some(it.edition.as_of) == file.as_of);
    }
}

impl FinishedList {
    /// The absence of the loan with this row after this list, unless the list has it or it has ended before.
    pub(super) fn absence_of(&self, row: &LoanRow, list: &LoanListRow) -> Option<Absence> {
        let as_of = self.edition.as_of;
        if !row.is_missing_from(&self.edition) || as_of < list.edition.as_of {
            return None;
        }

        // A loan that vanished with many others stays one of them, even if it is reported in between.
        let has_left_with_many = list.shrunk_at > list.confirmed_until
            && row.edition_of(&self.edition.name) < list.shrunk_at;
        let mut absence = row.absence().unwrap_or(Absence {
            last_report: row.latest.as_of,
            since: as_of,
            needs_confirmation: self.has_shrunk || has_left_with_many,
            has_ended: false,
        });
        absence.has_ended =
            self.may_end && as_of >= absence.deadline() && !absence.is_unconfirmed(list);
        Some(absence)
    }

    /// Stores what a batch of absent loans says about their list.
    pub(super) fn store(&self, author: &Actor, work: &mut Work<'_>) -> Result<()> {
        let ListEdition { name, as_of } = &self.edition;
        let mut list = LoanListRow::read(&work.draft, name)?;
        if *as_of < list.edition.as_of {
            return Ok(());
        }

        if self.has_shrunk {
            list.shrunk_at = Some(*as_of);
        }
        if let Some(totals) = self.totals {
            if list.is_finished() && *as_of > list.edition.as_of {
                list.interval = as_of - list.edition.as_of;
            }
            list.edition.as_of = *as_of;
            list.totals = totals;
            for (key, marked_at) in work.draft.prefix(Column::Meta, &unmarked_prefix(name))? {
                if marked_at != as_of.to_be_bytes() {
                    work.draft.remove(Column::Meta, key);
                }
            }
            if totals.ended > 0 {
                audit(
                    "ABSENT_LOANS_ENDED",
                    &self.edition,
                    totals.ended,
                    author,
                    work,
                )?;
            }
        }
        work.draft.put(LoanListRow::key(name), &list);
        Ok(())
    }
}

/// Lets the loans end that an edition of a list, or an earlier one, lacks. Returns the list afterwards.
pub(crate) fn confirm_absences(
    edition: &ListEdition,
    author: &Actor,
    work: &mut Work<'_>,
) -> Result<LoanListRow> {
    let mut list = LoanListRow::read(&work.draft, &edition.name)?;
    if list.confirmed_until >= Some(edition.as_of) {
        return Ok(list);
    }

    let count = list.totals.unconfirmed;
    audit("ABSENCES_CONFIRMED", edition, count, author, work)?;
    list.confirmed_until = Some(edition.as_of);
    if list.shrunk_at <= list.confirmed_until {
        list.totals.unconfirmed = 0;
    }
    work.draft.put(LoanListRow::key(&edition.name), &list);
    Ok(list)
}

fn audit(
    act: &'static str,
    ListEdition { name, as_of }: &ListEdition,
    count: u64,
    person: &Actor,
    work: &mut Work<'_>,
) -> Result<()> {
    let text = format!("{count} absent from {name:?} as of {}", time(*as_of));
    work.append_audit(person, act, None, text.into()).map(drop)
}

/// Compares all stored loans with an edition of a complete list.
#[derive(Debug)]
pub struct ListScan {
    edition: ListEdition,
    /// The list before this edition.
    pub list: LoanListRow,
    /// The counts of the loans that the edition has.
    pub totals: ListTotals,
    /// The numbers of the loans that it lacks, unless they have ended. They may be millions, so they are the lines
    /// of one string.
    pub missing: String,
    /// How many of those were not absent before.
    vanished: u64,
    /// The overdue ones among `vanished`.
    vanished_overdue: u64,
    /// The other lists, by name.
    others: BTreeMap<String, OtherList>,
    /// A row that no report has changed since this time has expired.
    kept_since: Time,
    /// The tags of the borrowers for whom the list has rows without a loan number.
    unreported: BTreeSet<SubjectTag>,
}

/// What is left of another list.
#[derive(Debug)]
struct OtherList {
    /// How many loans its last edition had.
    received: u64,
    /// How many loans still belong to it.
    members: u64,
    /// The running ones among `members`.
    running: u64,
}

impl ListScan {
    /// Begins a scan.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn new(
        ledger: &dyn Ledger,
        edition: ListEdition,
        kept_since: Time,
        unreported: BTreeSet<SubjectTag>,
    ) -> Result<Self> {
        let markers = ledger.prefix(Column::Meta, &unmarked_prefix(&edition.name))?;
        let unmarked = markers
            .iter()
            .filter(|(_, marked_at)| *marked_at == edition.as_of.to_be_bytes());
        let others = LoanListRow::all(ledger)?.into_iter().map(|list| {
            let other = OtherList {
                received: list.totals.received,
                members: 0,
                running: 0,
            };
            (list.edition.name, other)
        });
        Ok(Self {
            others: others.filter(|(name, _)| *name != edition.name).collect(),
            list: LoanListRow::read(ledger, &edition.name)?,
            totals: ListTotals {
                received: unmarked.count() as u64,
                ..ListTotals::default()
            },
            edition,
            missing: String::new(),
            vanished: 0,
            vanished_overdue: 0,
            kept_since,
            unreported,
        })
    }

    /// Adds the stored row of a loan.
    ///
    /// # Errors
    /// [`LedgerError::Corrupt`](crate::ledger::LedgerError::Corrupt).
    pub fn add(&mut self, value: &[u8]) -> Result<()> {
        let ListedLoanRow {
            latest,
            list,
            absence,
        } = ListedLoanRow::decode(value)?;
        let Some(member) = list else { return Ok(()) };
        if member.edition.name != self.edition.name {
            if let Some(other) = self.others.get_mut(&member.edition.name) {
                let has_ended = absence.is_some_and(|it| it.has_ended && it.holds_after(&latest));
                other.members += 1;
                other.running += u64::from(can_be_absent(&latest) && !has_ended);
            }
            return Ok(());
        }

        if member.edition.as_of == self.edition.as_of {
            self.totals.received += u64::from(!member.is_unreported);
            self.totals.listed += u64::from(can_be_absent(&latest));
            self.totals.listed_overdue += u64::from(latest.is_overdue());
        } else if can_be_absent(&latest) {
            let PackedLoanRow(row) = PackedLoanRow::decode(value)?;
            let mut tags = row.all_tags();
            if row.is_missing_from(&self.edition)
                && !tags.any(|it| self.unreported.contains(&it))
                && time(row.reported_at) > self.kept_since
                && let Some(number) = &row.number
            {
                let is_new = row.absence().is_none();
                self.vanished += u64::from(is_new);
                self.vanished_overdue += u64::from(is_new && latest.is_overdue());
                self.missing.extend([number, "\n"]);
            }
        }
        Ok(())
    }

    /// The other lists that have lost most of their loans, as after a change of name, each with the number of
    /// running loans that are left in it.
    pub fn abandoned(&self) -> impl Iterator<Item = (&str, u64)> {
        let others = self.others.iter();
        others
            .filter(|(_, it)| it.running > 0 && it.members * 2 < it.received)
            .map(|(name, it)| (name.as_str(), it.running))
    }

    /// Whether so many loans have vanished at once that the list may be only a part of the book.
    pub fn has_shrunk(&self) -> bool {
        let now = self.totals;
        // New loans must not hide the loss of old ones, so the previous edition is the measure.
        let (loans, overdue) = if self.list.is_finished() {
            (self.list.totals.listed, self.list.totals.listed_overdue)
        } else {
            (
                now.listed + self.vanished,
                now.listed_overdue + self.vanished_overdue,
            )
        };
        let is_many = |vanished, of| vanished >= MIN_VANISHED && vanished * MAX_VANISHED_SHARE > of;

        // An interrupted attempt has already made some of them absent.
        self.list.shrunk_at == Some(self.edition.as_of)
            || (now.received == 0 && self.vanished > 0)
            || is_many(self.vanished, loans)
            || is_many(self.vanished_overdue, overdue)
    }
}
