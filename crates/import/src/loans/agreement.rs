//! Checks a loan's state against the rest of its row. A contradiction names both cells.

use std::collections::BTreeMap;

use interlock_record::{Span, Time};
use interlock_tables::{UtcOffset, folded, has_word, states};
use interlock_wire::v1::LoanStatus;

use super::remarks::{
    says_disposed, says_impersonated, says_repaid, says_still_overdue, says_still_owed,
};
use crate::Status;
use crate::checks::titles::{
    ARREARS, BALANCE, BUYER, CLASSIFICATION, DISPOSED, EXTENDED, INTEREST, MATURES_AT,
    OVERDUE_AMOUNT, OVERDUE_SINCE, OWED, REMARK, WRITTEN_OFF, band_start, bucket, counts_days,
    is_of_interest,
};
use crate::checks::{Cell, Checks, Stated, contradiction};
use crate::status::{DAY, usual_meaning};

/// From so many days overdue, no lender grades a loan as normal.
const MAX_NORMAL_DAYS: u16 = 90;
/// How far a date may be from the days overdue, since lenders count grace periods differently.
const SLACK: Span = Span::from_days(31);
/// The days of one bucket: M2 is 31 to 60 days overdue.
const BUCKET_DAYS: u16 = 30;
/// From this bucket on, some lenders put all longer arrears into it.
const FIRST_OPEN_BUCKET: u16 = 3;
/// Lenders have no bucket of arrears beyond M7.
const LAST_BUCKET: u16 = 7;
/// How many rows must share an amount before it counts as a filler.
const MIN_FILLER_ROWS: u64 = 20;
pub(super) const IMPERSONATED: &str = "the person may not be the real borrower";

/// What a row is about to report.
pub(super) struct Claim<'a> {
    pub status: LoanStatus,
    /// The cell that the status rests on.
    pub basis: &'a Cell<'a>,
    /// The largest count of days overdue.
    pub days: &'a Stated<'a, u16>,
    pub granted_at: &'a Stated<'a, Time>,
    pub as_of: Time,
    pub offset: UtcOffset,
}

/// Finds the columns that have one amount in all rows, whether their loans are overdue or not. Such
/// an amount says nothing about a particular loan.
#[derive(Debug, Default)]
pub(super) struct Fillers {
    rows: u64,
    /// For each title, its first amount and how many rows have it.
    amounts: BTreeMap<String, (String, u64)>,
    pub has_overdue_row: bool,
    /// Whether a row with a status was refused for a contradiction.
    pub has_refused_row: bool,
}

impl Claim<'_> {
    /// Gives a warning about a cell that is not understood, or a contradiction that changes nothing.
    pub(super) fn check(&self, checks: &Checks<'_>) -> Result<Option<String>, String> {
        match self.status {
            LoanStatus::Current | LoanStatus::Settled => self.check_easing(checks),
            LoanStatus::Overdue => {
                self.check_dates(checks)?;
                self.check_days(checks)?;
                self.check_arrears(checks).map(|()| None)
            }
            // Its flag does not depend on the days overdue.
            LoanStatus::WrittenOff => {
                self.check_arrears(checks).map(|()| self.check_dates(checks).err())
            }
            _ => Ok(None),
        }
    }

    fn refuse(&self, cell: Option<&Cell<'_>>, why: &str) -> Result<(), String> {
        cell.map_or(Ok(()), |cell| Err(contradiction(self.basis, cell, why)))
    }

    fn check_easing(&self, checks: &Checks<'_>) -> Result<Option<String>, String> {
        let is_settled = self.status == LoanStatus::Settled;
        // A current loan may have any balance.
        if let Some((_, cause)) = checks.damaged.iter().find(|it| is_settled || it.0 != BALANCE) {
            return Err(cause.clone());
        }
        let has_current_days = self.has_current_days();
        let mut arrears = checks.all(OVERDUE_AMOUNT).chain(checks.all(ARREARS));
        let owed = arrears.find(|it| {
            self.shows_arrears(it)
                && !self.may_be_loan_age(it)
                && !(has_current_days && counts_days(it.title))
        });
        self.refuse(owed, "the loan is still in arrears")?;
        let balance = checks.all(BALANCE).find(|it| it.is_positive());
        self.refuse(balance.filter(|_| is_settled), "a repaid loan has no balance")?;
        // Beside a status, the date may be that of earlier arrears.
        let has_begun =
            |it: &&Cell<'_>| it.date(self.offset).is_some_and(|at| at.plus(DAY) < self.as_of);
        let since = checks.all(OVERDUE_SINCE).find(has_begun).filter(|_| self.rests_on_days());
        self.refuse(since, "the loan is still in arrears")?;
        let pending = checks.all(WRITTEN_OFF).find(|it| it.is_pending());
        self.refuse(pending, "the loan is about to be written off")?;
        // A negative amount is an overpayment in some ledgers, and a debt in others.
        let owed = checks.all(OWED).find(|it| it.is_positive());
        let owed = owed.or_else(|| checks.all(OVERDUE_AMOUNT).find(|it| it.is_negative()));
        let owed = owed.or_else(|| {
            checks
                .all(INTEREST)
                .find(|it| it.is_positive() && (is_settled || has_word(it.title, "未 欠")))
        });
        let mut warning =
            owed.map(|it| format!("{}: this is not zero, although nothing is overdue", it.title));
        if let Some(cell) =
            checks.all(REMARK).find(|it| !is_settled && has_word(&it.text, "催收中 委外中 电催中"))
        {
            warning = Some(format!(
                "{}: the loan is in collection, although nothing is overdue",
                cell.title
            ));
        }
        if let Some(age) =
            checks.all(ARREARS).find(|it| warning.is_none() && self.may_be_loan_age(it))
        {
            warning = Some(format!(
                "{}: this is read as the age of the loan, not of its arrears",
                age.title
            ));
        }
        if let Some(buyer) = checks.all(BUYER).find(|it| it.yes_or_no().is_none()) {
            warning =
                Some(format!("{}: the loan has a buyer, but is not reported as sold", buyer.title));
        }
        for cell in checks.all(CLASSIFICATION) {
            match grade(&cell.text) {
                // A repaid loan often keeps its last grade.
                Some(Grade::Impaired) if is_settled => {}
                Some(Grade::Impaired | Grade::Bad) => {
                    self.refuse(Some(cell), "the loan is not classified as performing")?;
                }
                Some(_) => {}
                None => warning = Some(format!("{cell} is not understood, so it was not checked")),
            }
        }
        let mut remarks = checks.all(REMARK).chain(checks.all(CLASSIFICATION));
        let is_owed = if is_settled { says_still_owed } else { says_still_overdue };
        self.refuse(checks.all(REMARK).find(|it| is_owed(&it.text)), "money is still owed")?;
        let remark =
            remarks.find(|it| says_disposed(&it.text)).or_else(|| checks.all(DISPOSED).next());
        self.refuse(remark, "a sale, write-off or payment by a guarantor is not a repayment")?;
        let is_past =
            |it: &&Cell<'_>| it.date(self.offset).is_some_and(|at| at.plus(SLACK) < self.as_of);
        let matured = checks
            .all(MATURES_AT)
            .find(is_past)
            .filter(|_| balance.is_some() && !self.is_extended(checks));
        self.refuse(matured, "the loan has matured, and still has a balance")?;
        Ok(warning)
    }

    fn check_arrears(&self, checks: &Checks<'_>) -> Result<(), String> {
        let mut remarks = checks.all(REMARK).chain(checks.all(ARREARS));
        self.refuse(checks.all(REMARK).find(|it| says_impersonated(&it.text)), IMPERSONATED)?;
        let ended = remarks.find(|it| says_repaid(&it.text));
        self.refuse(ended, "they disagree on whether the loan has been repaid")?;
        let is_written_off = self.status == LoanStatus::WrittenOff;
        let is_long = is_written_off || self.days.as_ref().is_some_and(|it| it.0 > MAX_NORMAL_DAYS);
        let normal = checks.all(CLASSIFICATION).find(|it| grade(&it.text) == Some(Grade::Normal));
        self.refuse(normal.filter(|_| is_long), "the loan is classified as normal")?;
        // A write-off takes the amounts off the books.
        if is_written_off {
            return Ok(());
        }
        let sums = checks.all(OVERDUE_AMOUNT).chain(checks.all(ARREARS));
        let is_denial = |it: &&Cell<'_>| {
            it.yes_or_no() == Some(false)
                && has_word(&folded(it.title), "是否逾期 逾期标志 逾期标识 isoverdue overdueflag")
        };
        self.refuse(sums.clone().find(is_denial), "the loan is marked as not overdue")?;
        if sums.clone().any(|it| it.amount().is_some_and(|sum| sum > 0) && is_sum(it)) {
            return Ok(());
        }
        let is_zero = |it: &&Cell<'_>| it.is_zero() && is_sum(it);
        let mut zeros = checks.all(ARREARS).filter(is_zero);
        let has_no_interest = zeros.clone().any(|it| is_of_interest(it.title));
        let principal = zeros.find(|it| has_word(&folded(it.title), "本金 欠本 principal"));
        // Interest can be owed after the principal has been repaid.
        let owes_interest =
            is_of_interest(self.basis.title) || checks.all(INTEREST).any(Cell::is_positive);
        let balance = checks.all(BALANCE).find(is_zero).filter(|_| !owes_interest);
        let nothing = checks.all(OVERDUE_AMOUNT).find(is_zero);
        self.refuse(
            nothing.or(principal.filter(|_| has_no_interest)).or(balance),
            "nothing is owed",
        )
    }

    /// Whether the loan runs beyond its original maturity date.
    fn is_extended(&self, checks: &Checks<'_>) -> bool {
        let ends = checks.all(EXTENDED).filter(|it| has_word(&folded(it.title), "到期 maturity"));
        if let Some(end) = ends.filter_map(|it| it.date(self.offset)).max() {
            return self.as_of <= end.plus(SLACK);
        }
        let has_happened = |it: &Cell<'_>| {
            it.has_happened(self.offset, self.as_of) == Some(true)
                || (it.title.contains("次数") && it.is_positive())
        };
        checks.all(EXTENDED).any(has_happened)
            || checks.all(REMARK).any(|it| states(&it.text, &["展期", "延期", "extended"]))
    }

    /// Whether the status follows from the days overdue alone.
    pub(super) fn rests_on_days(&self) -> bool {
        self.days.as_ref().is_some_and(|it| it.1.title == self.basis.title)
    }

    /// Whether a value such as `M12` may count the months since the loan was granted.
    fn may_be_loan_age(&self, cell: &Cell<'_>) -> bool {
        let is_ambiguous = has_word(cell.title, "账龄 帐龄") && !cell.title.contains("逾期");
        let Some(months) = bucket(&cell.text).filter(|it| *it > 0 && is_ambiguous) else {
            return false;
        };
        let start = self.as_of.minus(Span::from_days(months * BUCKET_DAYS + months / 2));
        !cell.text.ends_with('+')
            && self.granted_at.as_ref().map_or(months > LAST_BUCKET, |(at, _)| {
                start.minus(SLACK) <= *at && *at <= start.plus(SLACK)
            })
    }

    /// Beside "current days overdue", a plainer count is that of earlier arrears.
    fn has_current_days(&self) -> bool {
        self.days.as_ref().is_some_and(|(_, it)| has_word(&folded(it.title), "当前 current"))
    }

    /// Compares the days overdue with buckets and other counts, since they decide the severity.
    fn check_days(&self, checks: &Checks<'_>) -> Result<(), String> {
        let Some((days, cell)) = self.days else { return Ok(()) };
        let is_far_below = |one: u16, other: u16| one.saturating_add(BUCKET_DAYS + 1) < other;
        let disagrees = |it: &&Cell<'_>| {
            if let Some(months) = bucket(&it.text).filter(|_| !self.may_be_loan_age(it)) {
                let is_open = months >= FIRST_OPEN_BUCKET || it.text.ends_with('+');
                return is_far_below(*days, months.saturating_sub(1) * BUCKET_DAYS)
                    || (!is_open && is_far_below(months * BUCKET_DAYS, *days));
            }
            let other = it.days().filter(|_| counts_days(it.title) && !self.has_current_days());
            other.or_else(|| band_start(&it.text)).is_some_and(|other| is_far_below(*days, other))
        };
        match checks.all(ARREARS).chain(checks.all(CLASSIFICATION)).find(disagrees) {
            Some(other) => Err(contradiction(cell, other, "they disagree on the days overdue")),
            None => Ok(()),
        }
    }

    fn check_dates(&self, checks: &Checks<'_>) -> Result<(), String> {
        let Some((days, cell)) = self.days else { return Ok(()) };
        let began = self.as_of.minus(Span::from_days(*days));
        // A date without a time stands for its whole day, and some lenders count the first day too.
        if let Some((_, granted)) =
            self.granted_at.as_ref().filter(|it| began.plus(DAY).plus(DAY) <= it.0)
        {
            return Err(contradiction(cell, granted, "the arrears are older than the loan"));
        }
        let starts = checks.all(OVERDUE_SINCE).filter_map(|it| Some((it.date(self.offset)?, it)));
        match starts.min_by_key(|(at, _)| *at) {
            Some((at, since)) if began.plus(SLACK) < at && !is_of_interest(cell.title) => {
                Err(contradiction(cell, since, "the arrears began later than that"))
            }
            _ => Ok(()),
        }
    }

    /// Whether a sum, a count, a mark or a bucket such as `M2` or `31-60` is other than nothing.
    fn shows_arrears(&self, cell: &Cell<'_>) -> bool {
        cell.amount()
            .map(|sum| sum > 0)
            .or_else(|| cell.has_happened(self.offset, self.as_of.plus(DAY)))
            .or_else(|| grade(&cell.text).map(|it| matches!(it, Grade::Impaired | Grade::Bad)))
            .unwrap_or_else(|| cell.has_figure())
    }
}

/// Whether a cell holds money, and not days or instalments.
pub(super) fn is_sum(cell: &Cell<'_>) -> bool {
    !counts_days(cell.title) && !has_word(&folded(cell.title), "期数 月数 是否 period instal flag")
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Grade {
    Normal,
    /// It fits a loan with arrears and one without.
    Neutral,
    Impaired,
    /// Overdue, or given up.
    Bad,
}

fn grade(text: &str) -> Option<Grade> {
    const GRADES: [(Grade, &str); 4] = [
        (Grade::Bad, "逾期贷款 已回购 损失 呆账 呆滞 坏账 已出表 已理赔 已代偿 抵债 loss baddebt"),
        (Grade::Impaired, "次级 可疑 不良 substandard doubtful nonperforming"),
        (Grade::Neutral, "关注 specialmention watch"),
        (Grade::Normal, "正常 pass normal"),
    ];
    let usual = usual_meaning(text).map(|status| match status {
        Status::Current => Grade::Normal,
        Status::Overdue | Status::WrittenOff | Status::Sold => Grade::Bad,
        Status::Running | Status::Settled | Status::Skip | Status::ReportedInError => {
            Grade::Neutral
        }
    });
    usual.or_else(|| GRADES.iter().find(|(_, words)| has_word(&folded(text), words)).map(|it| it.0))
}

impl Fillers {
    pub(super) fn add(&mut self, checks: &Checks<'_>) {
        self.rows += 1;
        for cell in [OVERDUE_AMOUNT, BALANCE, ARREARS].into_iter().flat_map(|it| checks.all(it)) {
            match self.amounts.get_mut(cell.title) {
                Some((first, rows)) => *rows += u64::from(*first == cell.text),
                None if self.rows == 1
                    && is_sum(cell)
                    && cell.amount().is_some_and(|it| it > 0) =>
                {
                    self.amounts.insert(cell.title.to_owned(), (cell.text.clone(), 1));
                }
                None => {}
            }
        }
    }

    /// The titles of the fillers, if they may be why rows were refused.
    pub(super) fn titles(&self) -> Vec<String> {
        let matters = self.has_overdue_row && self.has_refused_row && self.rows >= MIN_FILLER_ROWS;
        let uniform = self.amounts.iter().filter(|(_, (_, rows))| matters && *rows == self.rows);
        uniform.map(|(title, _)| title.clone()).collect()
    }
}
