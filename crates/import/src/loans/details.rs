//! The optional parts of a report: its amounts, its buyer and its application.
//!
//! An overdue amount below the node's minimum ends a flag, so an amount is sent only if the rest of
//! the row agrees with it.

use interlock_record::{Country, MAX_CASE_REF_BYTES};
use interlock_tables::{Cause, cause};
use interlock_wire::v1::LoanStatus;
use itertools::Itertools as _;

use super::read::Loan;
use super::write_offs::unpaid_sum;
use crate::Input;
use crate::map::{Field, Qualifier, Unit};
use crate::read::{Cell, Fields, Items};

/// An amount of 100, in hundredths. Hardly any loan is smaller in yuan, and few personal loans are
/// larger in units of 10,000 yuan (万元).
const SMALL_AMOUNT: u64 = 10_000;

/// What is owed, in hundredths of the currency. Each is set if the row has exactly one such amount.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Amounts {
    /// The outstanding balance.
    pub balance: Option<u64>,
    /// The whole amount in arrears. Columns for the principal and the interest give it only if a map says so.
    /// After a write-off, it is at least the unpaid part of the written-off sum.
    pub overdue: Option<u64>,
}

impl Amounts {
    /// A row's amounts, and a warning if the overdue amount is not sent as it is written.
    pub(super) fn of(row: &Fields<'_>, status: LoanStatus) -> (Self, Option<Cause>) {
        let warning = |cause: Cause| {
            let written_off = || row.all(Field::WrittenOff).find(|it| it.is_sum());
            Some(cause.under(overdue_cell(row).or_else(written_off)?.title()))
        };
        // The amounts cannot be checked against a damaged cell, and one that is too low would end the flag.
        if row.damaged_checks().next().is_some() {
            return (Self::default(), None);
        }
        if may_have_other_unit(row) {
            return (Self::default(), warning(cause!(DoubtfulUnit)));
        }

        let balance = only(row, Field::Balance).and_then(exact);
        let largest_part = parts(row)
            .filter_map(Cell::amount)
            .chain(possible_arrears(row))
            .max();

        let stated = stated_overdue(row).filter(|&amount| {
            let covers_parts = Some(amount) >= largest_part;
            // The node refuses an overdue loan of which nothing is overdue.
            let fits_status = amount > 0 || status != LoanStatus::Overdue;
            covers_parts && fits_status && row.check_readable(|it| !it.is_date()).is_ok()
        });
        let overdue = stated.map(|it| with_charges(it, row));

        let written_off = match status {
            LoanStatus::WrittenOff | LoanStatus::Current | LoanStatus::Settled => unpaid_sum(row),
            _ => Some(0),
        };
        let amounts = Self {
            balance,
            overdue: overdue.max(written_off.filter(|it| *it > 0)),
        };
        // Either amount alone could make a write-off trivial.
        if status == LoanStatus::WrittenOff && !(written_off.is_some() && amounts.cover(row)) {
            return (Self::default(), warning(cause!(PartialAmount)));
        }

        let warning = match overdue {
            _ if amounts.overdue != overdue => None,
            None if overdue_cell(row).is_some_and(Cell::is_positive) => {
                warning(cause!(PartialAmount))
            }
            _ if overdue == stated => None,
            _ => warning(cause!(ChargesAdded)),
        };
        (amounts, warning)
    }

    /// Whether no other sum that the row owes is larger than both, or unclear.
    fn cover(self, row: &Fields<'_>) -> bool {
        let Some(largest) = self.overdue.max(self.balance).filter(|it| *it > 0) else {
            return true;
        };

        let mut debts = row
            .all_of([
                Field::OverdueAmount,
                Field::Balance,
                Field::Arrears,
                Field::Owed,
            ])
            .filter(|it| it.is_sum() && it.has_figure());
        possible_arrears(row) <= Some(largest)
            && debts.all(|it| exact(it).is_some_and(|sum| sum <= largest))
    }
}

/// A cell's amount, unless it is ambiguous, negative or in an unknown unit.
pub(super) fn exact(cell: &Cell<'_>) -> Option<u64> {
    if cell.is_ambiguous() || cell.unit() == Some(Unit::Unknown) {
        return None;
    }
    match cell.amount()? {
        0 if cell.is_zero() => Some(0),
        // A fraction of a cent is a remainder too.
        0 if cell.has_figure() && !cell.is_negative() => Some(1),
        0 => None,
        amount => Some(amount),
    }
}

/// The row's only overdue amount, or the sum of its parts. An empty part may be the largest, so it
/// leaves the sum unknown.
fn stated_overdue(row: &Fields<'_>) -> Option<u64> {
    let cell = overdue_cell(row)?;
    if !cell.is(Qualifier::Part) {
        return exact(cell);
    }
    row.overdue_amounts().try_fold(0, |sum: u64, part| {
        let part = part?;
        sum.checked_add(if part.has_figure() {
            exact(&part)?
        } else {
            part.amount()?
        })
    })
}

/// The row's only overdue amount, or the largest of its parts.
fn overdue_cell<'c, 'a>(row: &'c Fields<'a>) -> Option<&'c Cell<'a>> {
    if row
        .all(Field::OverdueAmount)
        .all(|it| it.is(Qualifier::Part))
    {
        return row.all(Field::OverdueAmount).max_by_key(|it| it.amount());
    }
    only(row, Field::OverdueAmount)
}

/// Why [`Amounts::of`] has left an amount out; `None` if the row states none.
pub(super) fn why_left_out(row: &Fields<'_>, field: Field) -> Option<Cause> {
    // Accounting formats show zero as `$ -`.
    let is_stated =
        |it: &&Cell<'_>| it.has_figure() || (it.amount().is_none() && !it.text.ends_with('-'));
    let cell = row.all(field).find(is_stated);
    let has_unknown_unit = cell.is_some_and(|it| it.unit() == Some(Unit::Unknown));
    // With `amount_unit = "unknown"`, the map itself asks for the amount to be left out.
    if (cell.is_none() && row.get(field).is_ok()) || has_unknown_unit {
        return None;
    }

    let title = cell.map(Cell::title).or_else(|| row.title(field))?;
    let cause = if let Some((_, damage)) = row.damaged_checks().next() {
        cause!(AmountOfDamagedRow).and(damage)
    } else if may_have_other_unit(row) {
        cause!(AmountInOtherUnit)
    } else if only(row, field).is_none() && !row.has_qualified(field, Qualifier::Part) {
        cause!(AmountInSeveralColumns)
    } else if cell.is_some_and(Cell::is_negative) {
        cause!(NegativeAmount)
    } else {
        cause!(UnclearAmount)
    };
    Some(cause.under(title))
}

fn may_have_other_unit(row: &Fields<'_>) -> bool {
    let is_doubtful = |it: &Cell<'_>| has_doubtful_unit(it, row.country());
    row.marked(Field::Currency).is_some()
        || overdue_cell(row).is_some_and(is_doubtful)
        || row
            .all(Field::WrittenOff)
            .any(|it| it.is_sum() && it.has_figure() && is_doubtful(it))
}

/// Unpaid interest, which may be overdue as well.
fn possible_arrears(row: &Fields<'_>) -> Option<u64> {
    let interest = row
        .all(Field::Interest)
        .filter(|it| !is_total(row) && !it.is(Qualifier::Future));
    interest.filter_map(Cell::amount).max()
}

/// The sums that may be parts of the overdue amount.
fn parts<'c, 'a>(row: &'c Fields<'a>) -> impl Iterator<Item = &'c Cell<'a>> {
    row.all_of([Field::Arrears, Field::Owed])
        .filter(|it| it.is_sum())
}

fn is_total(row: &Fields<'_>) -> bool {
    row.all(Field::OverdueAmount)
        .any(|it| it.is(Qualifier::Total))
}

/// The most that may be overdue. Unless its column or its size shows that the stated amount is a
/// total, it may be only the principal.
fn with_charges(stated: u64, row: &Fields<'_>) -> u64 {
    if is_total(row) {
        return stated;
    }

    let has_interest = row
        .all(Field::OverdueAmount)
        .any(|it| it.is(Qualifier::Interest));
    let is_charge =
        |it: &&Cell<'_>| it.is(Qualifier::Penalty) || (!has_interest && it.is(Qualifier::Interest));
    let has_subtotal = parts(row).any(|it| it.is(Qualifier::Subtotal));
    let charges = parts(row)
        .filter(is_charge)
        .filter(|it| !(has_subtotal && it.is(Qualifier::Part)));
    let charges = charges
        .filter_map(Cell::amount)
        .fold(0, u64::saturating_add);

    let principal = parts(row).find(|it| !has_interest && it.is(Qualifier::Principal));
    match principal.and_then(Cell::amount) {
        Some(principal) => stated.max(principal.saturating_add(charges)),
        None if charges == stated => stated,
        None => stated.saturating_add(charges),
    }
}

/// Whether an overdue amount may not be in the node's currency.
fn has_doubtful_unit(overdue: &Cell<'_>, country: Country) -> bool {
    if let Some(unit) = overdue.unit() {
        return unit == Unit::Unknown;
    }
    let is_bare = country == Country::CHINA && !overdue.text.contains(['万', '元']);
    let Some(amount) = overdue.amount().filter(|it| is_bare && *it > 0) else {
        return false;
    };

    // Longer fractions are the rounding errors of a spreadsheet.
    let decimals = overdue
        .text
        .split_once('.')
        .map_or(0, |it| it.1.trim_end_matches('0').len());
    amount < SMALL_AMOUNT && (3..=6).contains(&decimals)
}

/// Removes all amounts of a list in which a row of units gives another unit than the map.
pub(super) fn withhold_other_units(input: &mut Input, items: &mut Items<Loan>) {
    let Some(note) = input.mapping.other_unit() else {
        return;
    };
    let warning = cause!(OtherUnit, caption = format!("{note:?}"));

    let mut has_amounts = false;
    for id in items.ids() {
        has_amounts |= std::mem::take(&mut items.data_mut(id).amounts) != Amounts::default();
    }
    input.warnings.extend(has_amounts.then_some(warning));
}

/// Who bought a sold loan; empty if the row does not say.
pub(super) fn buyer(row: &Fields<'_>, status: LoanStatus) -> String {
    if status != LoanStatus::Sold {
        return String::new();
    }
    only(row, Field::Buyer)
        .filter(|it| it.reading.mark.is_none())
        .map_or_default(|it| it.text.to_owned())
}

/// The number of the loan's application: empty if the row has none, and `None` if it is unusable.
pub(super) fn application(row: &mut Fields<'_>) -> Option<String> {
    if row.omit_damaged(Field::LoanApplication) {
        return None;
    }
    let mut numbers = row.all(Field::LoanApplication).map(|it| it.text);
    let Some(number) = numbers.next() else {
        return Some(String::new());
    };

    let is_usable = number.len() <= MAX_CASE_REF_BYTES && numbers.all(|it| it == number);
    is_usable.then(|| number.to_owned())
}

/// An amount as the API takes it; empty if there is none.
pub(super) fn decimal(hundredths: Option<u64>) -> String {
    hundredths.map_or_default(|it| format!("{}.{:02}", it / 100, it % 100))
}

/// The field's cell, if the row has exactly one.
fn only<'c, 'a>(row: &'c Fields<'a>, field: Field) -> Option<&'c Cell<'a>> {
    row.all(field).exactly_one().ok()
}
