//! Checks a loan's state against the rest of its row. A contradiction names both cells.

use interlock_i18n::{Message, msg};
use interlock_record::{Span, Time};
use interlock_tables::{Cause, cause};
use interlock_wire::v1::LoanStatus;

use super::relief::is_needed;
use crate::map::{Fact, Field, Grade, Qualifier};
use crate::read::{Cell, DAY, Fields, RowId, Stated, contradiction};

/// Beyond this many days overdue, no lender grades a loan as normal.
const MAX_NORMAL_DAYS: u16 = 90;
/// How far a date may be from the days overdue, since lenders count grace periods differently.
const SLACK: Span = Span::from_days(31);
/// The days in one delinquency bucket, such as M2, which is 31 to 60 days overdue.
const BUCKET_DAYS: u16 = 30;
/// From this bucket on, some lenders put all longer arrears into it.
const FIRST_OPEN_BUCKET: u16 = 3;
/// Lenders have no bucket of arrears beyond M7.
const LAST_BUCKET: u16 = 7;

/// The state that a row is about to report, before it is checked against the other cells.
pub(super) struct Claim<'a> {
    pub status: LoanStatus,
    /// The cell from which the status follows.
    pub basis: &'a Cell<'a>,
    /// The largest count of days overdue.
    pub days: Stated<'a, u16>,
    pub granted_at: Stated<'a, Time>,
    pub as_of: Time,
}

/// Finds out whether the list's negative amounts are debts or overpayments. They are debts if most
/// amounts of the overdue loans are negative.
#[derive(Debug, Default)]
pub(super) struct NegativeAmounts {
    /// Among the overdue loans' amounts, the number of negative ones minus that of positive ones.
    majority: i64,
    /// The current and repaid loans that have a negative amount, in file order.
    eased: Vec<RowId>,
}

impl NegativeAmounts {
    pub(super) fn add(&mut self, id: RowId, row: &Fields<'_>, status: LoanStatus) {
        // A current loan may have any balance.
        let fields: &[Field] = match status {
            LoanStatus::Current => &[Field::OverdueAmount],
            _ => &[Field::OverdueAmount, Field::Balance],
        };
        let cells = fields.iter().flat_map(|field| row.all(*field));
        for cell in cells.filter(|it| it.has_figure()) {
            match status {
                LoanStatus::Overdue => self.majority += if cell.is_negative() { 1 } else { -1 },
                LoanStatus::Current | LoanStatus::Settled if cell.is_negative() => {
                    self.eased.push(id);
                }
                _ => {}
            }
        }
    }

    /// Whether a row reports its loan as current or repaid, although its negative amount is a debt.
    /// All rows must have been added.
    pub(super) fn is_owing(&self, id: RowId) -> bool {
        self.majority > 0 && self.eased.binary_search(&id).is_ok()
    }
}

impl Claim<'_> {
    /// Refuses a row whose other cells contradict its state. Returns a warning about a cell that is
    /// not understood or is doubtful, or about a contradiction that does not affect the flag.
    pub(super) fn check(&self, row: &Fields<'_>) -> Result<Option<Cause>, Cause> {
        match self.status {
            LoanStatus::Current | LoanStatus::Settled => {
                row.check_readable(|it| is_needed(it, self.status, row))?;
                self.check_easing(row)
            }
            LoanStatus::Overdue => {
                self.check_dates(row)?;
                self.check_days(row)?;
                self.check_arrears(row).map(|()| None)
            }
            // A written-off loan's flag does not depend on the days overdue, so dates only warn.
            LoanStatus::WrittenOff => self
                .check_arrears(row)
                .map(|()| self.check_dates(row).err()),
            _ => row
                .check_readable(|it| is_needed(it, self.status, row))
                .map(|()| None),
        }
    }

    /// Fails if there is a `cell`, with a cause that says that it contradicts the status.
    pub(super) fn refuse(&self, cell: Option<&Cell<'_>>, why: &Message) -> Result<(), Cause> {
        cell.map_or(Ok(()), |cell| Err(contradiction(self.basis, cell, why)))
    }

    /// Refuses a current or repaid loan if another cell shows a debt, a sale or a write-off.
    fn check_easing(&self, row: &Fields<'_>) -> Result<Option<Cause>, Cause> {
        let is_settled = self.status == LoanStatus::Settled;

        // A current loan may have any balance.
        if let Some((_, cause)) = row
            .damaged_checks()
            .find(|it| is_needed(it.0, self.status, row) && (is_settled || it.0 != Field::Balance))
        {
            return Err(cause.clone());
        }

        // Beside the current days overdue, any other count of days is that of earlier arrears.
        let has_current_days = self.has_current_days();
        let mut arrears = row.all_of([Field::OverdueAmount, Field::Arrears]);
        let owed = arrears.find(|cell| {
            self.shows_arrears(cell)
                && !self.may_be_loan_age(cell)
                && !(has_current_days && cell.is(Qualifier::Days))
        });
        self.refuse(owed, &msg!(contradiction_in_arrears))?;

        let balance = row.all(Field::Balance).find(|it| it.is_positive());
        if is_settled {
            self.refuse(balance, &msg!(contradiction_balance))?;
        }

        // If the row states its status, the date may be that of earlier arrears.
        if self.rests_on_days() {
            let has_begun = |it: &&Cell<'_>| it.date().is_some_and(|at| at.plus(DAY) < self.as_of);
            let since = row.all(Field::OverdueSince).find(has_begun);
            self.refuse(since, &msg!(contradiction_in_arrears))?;
        }

        let pending = row.all(Field::WrittenOff).find(|it| it.says(Fact::Pending));
        self.refuse(pending, &msg!(contradiction_pending_write_off))?;

        let mut warning = self.doubt(row);
        for cell in row.all(Field::Classification) {
            match cell.reading.grade {
                // A repaid loan often keeps its last grade.
                Some(Grade::Impaired) if is_settled => {}
                Some(Grade::Impaired | Grade::Bad) => {
                    self.refuse(Some(cell), &msg!(contradiction_not_performing))?;
                }
                Some(_) => {}
                None => warning = Some(cell.blame(cause!(NotChecked))),
            }
        }

        let mut remarks = row.all_of([Field::Remark, Field::Classification]);
        let debt = if is_settled {
            Fact::StillOwed
        } else {
            Fact::StillOverdue
        };
        self.refuse(
            row.all(Field::Remark).find(|it| it.says(debt)),
            &msg!(contradiction_owed),
        )?;
        let remark = remarks
            .find(|it| it.says(Fact::Disposed))
            .or_else(|| row.marked(Field::PaidByOther));
        self.refuse(remark, &msg!(contradiction_disposed))?;

        let is_past = |it: &&Cell<'_>| it.date().is_some_and(|at| at.plus(SLACK) < self.as_of);
        let matured = row.all(Field::MaturesAt).find(is_past);
        if matured.is_some() && balance.is_some() && !self.is_extended(row) {
            self.refuse(matured, &msg!(contradiction_matured))?;
        }

        Ok(warning)
    }

    /// A warning about a cell that suggests a debt on a current or repaid loan.
    fn doubt(&self, row: &Fields<'_>) -> Option<Cause> {
        let is_settled = self.status == LoanStatus::Settled;
        // A negative amount is an overpayment in some ledgers, and a debt in others.
        let negative = |field| row.all(field).find(|it| it.is_negative());

        let mut owed = row
            .all(Field::Owed)
            .find(|it| it.is_positive() && !it.is(Qualifier::Total))
            .or_else(|| negative(Field::OverdueAmount));
        if is_settled {
            owed = owed.or_else(|| negative(Field::Balance));
        }
        let owed = owed.or_else(|| {
            row.all(Field::Interest)
                .find(|it| it.is_positive() && (is_settled || it.is(Qualifier::Unpaid)))
        });
        let mut warning = owed.map(|cell| cause!(NotZero).under(cell.title()));

        if !is_settled
            && let Some(cell) = row
                .all(Field::Remark)
                .find(|it| it.says(Fact::InCollection))
        {
            warning = Some(cause!(InCollection).under(cell.title()));
        }

        if warning.is_none()
            && let Some(age) = row.all(Field::Arrears).find(|it| self.may_be_loan_age(it))
        {
            warning = Some(cause!(LoanAge).under(age.title()));
        }

        if let Some(buyer) = row.all(Field::Buyer).find(|it| it.reading.mark.is_none()) {
            warning = Some(cause!(UnsoldBuyer).under(buyer.title()));
        }
        warning
    }

    /// Refuses an overdue or written-off loan if another cell shows that the person owes nothing.
    fn check_arrears(&self, row: &Fields<'_>) -> Result<(), Cause> {
        row.check_readable(|it| it == Field::Remark)?;
        let mut remarks = row.all_of([Field::Remark, Field::Arrears]);
        self.refuse(
            row.all(Field::Remark)
                .find(|it| it.says(Fact::Impersonated)),
            &msg!(contradiction_impersonated),
        )?;
        let ended = remarks.find(|it| it.says(Fact::Repaid));
        self.refuse(ended, &msg!(contradiction_repaid))?;

        let is_written_off = self.status == LoanStatus::WrittenOff;
        let is_long = is_written_off || self.days.is_some_and(|it| it.0 > MAX_NORMAL_DAYS);
        if is_long {
            let normal = row
                .all(Field::Classification)
                .find(|it| it.reading.grade == Some(Grade::Normal));
            self.refuse(normal, &msg!(contradiction_normal))?;
        }

        // A write-off takes the amounts off the books.
        if is_written_off {
            return Ok(());
        }

        let sums = row.all_of([Field::OverdueAmount, Field::Arrears]);
        let is_denial =
            |it: &&Cell<'_>| it.reading.mark == Some(false) && it.is(Qualifier::Overdue);
        self.refuse(
            sums.clone().find(is_denial),
            &msg!(contradiction_not_overdue),
        )?;
        let has_arrears = sums
            .clone()
            .any(|it| it.amount().is_some_and(|sum| sum > 0) && it.is_sum());
        if has_arrears {
            return Ok(());
        }

        let is_zero = |it: &&Cell<'_>| it.is_zero() && it.is_sum();
        let nothing_overdue = row
            .all(Field::OverdueAmount)
            .filter(is_zero)
            .find(|it| !it.is(Qualifier::Part) || row.nothing_overdue().is_some());
        self.refuse(nothing_overdue, &msg!(contradiction_nothing_owed))?;

        let mut zeros = row.all(Field::Arrears).filter(is_zero);
        let has_no_interest = zeros.clone().any(|it| it.is(Qualifier::Interest));
        if has_no_interest {
            let principal = zeros.find(|it| it.is(Qualifier::Principal));
            self.refuse(principal, &msg!(contradiction_nothing_owed))?;
        }

        // Interest can be owed after the principal has been repaid.
        let owes_interest =
            self.basis.is(Qualifier::Interest) || row.all(Field::Interest).any(Cell::is_positive);
        if owes_interest {
            return Ok(());
        }
        self.refuse(
            row.all(Field::Balance).find(is_zero),
            &msg!(contradiction_nothing_owed),
        )
    }

    /// Whether the loan runs beyond its original maturity date.
    fn is_extended(&self, row: &Fields<'_>) -> bool {
        let ends = row
            .all(Field::Extended)
            .filter(|it| it.is(Qualifier::Maturity));
        if let Some(end) = ends.filter_map(Cell::date).max() {
            return self.as_of <= end.plus(SLACK);
        }

        let has_happened = |it: &Cell<'_>| {
            it.has_happened(self.as_of) == Some(true)
                || (it.is(Qualifier::Count) && it.is_positive())
        };
        row.all(Field::Extended).any(has_happened)
            || row.all(Field::Remark).any(|it| it.says(Fact::Extended))
    }

    /// Whether the status follows from the days overdue alone, or from the zero amount that replaces them.
    pub(super) fn rests_on_days(&self) -> bool {
        self.basis.field().is_days() || self.basis.field() == Field::OverdueAmount
    }

    /// Whether a value such as `M12` may count the months since the loan was granted.
    fn may_be_loan_age(&self, cell: &Cell<'_>) -> bool {
        let Some(months) = cell
            .bucket()
            .filter(|it| *it > 0 && cell.is(Qualifier::OrAge))
        else {
            return false;
        };

        let start = self
            .as_of
            .minus(Span::from_days(months * BUCKET_DAYS + months / 2));
        !cell.text.ends_with('+')
            && self.granted_at.map_or(months > LAST_BUCKET, |(at, _)| {
                start.minus(SLACK) <= at && at <= start.plus(SLACK)
            })
    }

    /// Whether the days come from a column of *current* days overdue. Any other count of days is
    /// then that of earlier arrears.
    fn has_current_days(&self) -> bool {
        self.days.is_some_and(|(_, it)| it.is(Qualifier::Current))
    }

    /// Compares the days overdue with buckets and other counts, since the days decide the severity.
    fn check_days(&self, row: &Fields<'_>) -> Result<(), Cause> {
        let Some((days, cell)) = self.days else {
            return Ok(());
        };

        let is_far_below = |one: u16, other: u16| one.saturating_add(BUCKET_DAYS + 1) < other;
        let disagrees = |other: &&Cell<'_>| {
            if let Some(months) = other.bucket()
                && !self.may_be_loan_age(other)
            {
                let is_open = months >= FIRST_OPEN_BUCKET || other.text.ends_with('+');
                return is_far_below(days, months.saturating_sub(1) * BUCKET_DAYS)
                    || (!is_open && is_far_below(months * BUCKET_DAYS, days));
            }

            let is_comparable = other.is(Qualifier::Days) && !self.has_current_days();
            let count = if is_comparable { other.days() } else { None };
            count
                .or_else(|| other.least_days())
                .is_some_and(|count| is_far_below(days, count))
        };

        match row
            .all_of([Field::Arrears, Field::Classification])
            .find(disagrees)
        {
            Some(other) => Err(contradiction(&cell, other, &msg!(contradiction_days))),
            None => Ok(()),
        }
    }

    /// Refuses days overdue that the loan date or the start of the arrears does not allow.
    fn check_dates(&self, row: &Fields<'_>) -> Result<(), Cause> {
        let Some((days, cell)) = self.days else {
            return Ok(());
        };
        let began = self.as_of.minus(Span::from_days(days));

        // A date without a time stands for its whole day, and some lenders count the first day too.
        if let Some((_, granted)) = self
            .granted_at
            .filter(|it| began.plus(DAY).plus(DAY) <= it.0)
        {
            return Err(contradiction(
                &cell,
                &granted,
                &msg!(contradiction_older_than_loan),
            ));
        }

        let starts = row
            .all(Field::OverdueSince)
            .filter_map(|it| Some((it.date()?, it)));
        match starts.min_by_key(|(at, _)| *at) {
            Some((at, since)) if began.plus(SLACK) < at && !cell.is(Qualifier::Interest) => Err(
                contradiction(&cell, since, &msg!(contradiction_began_later)),
            ),
            _ => Ok(()),
        }
    }

    /// Whether a sum, a count, a mark or a bucket such as `M2` or `31-60` shows any arrears.
    fn shows_arrears(&self, cell: &Cell<'_>) -> bool {
        cell.amount()
            .map(|sum| sum > 0 || cell.is_positive())
            .or_else(|| cell.has_happened(self.as_of.plus(DAY)))
            .or_else(|| cell.reading.grade.map(Grade::is_bad))
            .unwrap_or_else(|| cell.has_figure())
    }
}
