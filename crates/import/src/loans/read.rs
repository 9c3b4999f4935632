//! Turns each row of a list of loans into a loan state, or into the cause of its refusal.

use std::collections::BTreeMap;

use interlock_i18n::msg;
use interlock_record::{Measure, Span, Time};
use interlock_tables::{Cause, CauseKind, cause};
use interlock_wire::v1::LoanStatus;

use super::agreement::{Claim, NegativeAmounts};
use super::days::days_overdue;
use super::details::{Amounts, application, buyer, why_left_out};
use super::relief::unreadable_extras;
use super::remainders::{without_due_instalment, without_remainder, without_waived_arrears};
use super::write_offs::{after_recovery, unused_sum, with_advice};
use super::{Options, Sharing};
use crate::map::Field;
use crate::read::{
    Cell, Fields, IdentifierUse, ImportDate, LONGEST_DAY, Reader, RowId, Stated, Text, Unusable,
    Usable, agreed_status, contradiction, quoted, sort_by_preference,
};
use crate::{Error, Kind, Map, Status};

pub(super) const MONTH: Span = Span::from_days(31);

/// The loan state in a row. Its strings, such as the loan number, are in the item's [`Text`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Loan {
    /// The import's date, or the row's own day if that is the day before.
    pub as_of: Time,
    pub status: LoanStatus,
    pub days_overdue: u16,
    /// Set if the loan is in arrears.
    pub applied_measure: Option<Measure>,
    /// Set if the activity is to be recorded.
    pub granted_at: Option<Time>,
    /// The loan date, even if the activity is not recorded.
    pub stated_grant: Option<Time>,
    pub amounts: Amounts,
    /// Whether [`Text::buyer`] is sent.
    pub has_buyer: bool,
    /// Whether [`Text::application`] is sent.
    pub has_application: bool,
}

/// Reads the rows, and collects the facts for the checks that need the whole file.
pub(super) struct LoanReader<'a> {
    pub options: &'a Options,
    /// It has the time zone that applies.
    pub map: &'a Map,
    /// The date of the current row.
    pub as_of: Time,
    /// The last instant before a day has passed since the list's date.
    pub end_of_day: Time,
    /// The current and repaid loans that still show an amount, each with that contradiction.
    pub remainders: BTreeMap<RowId, Cause>,
    /// The numbers and rows of those whose status says that they are not loans.
    pub skipped: Vec<(String, RowId)>,
    pub negatives: NegativeAmounts,
}

/// A row's status, its days overdue, and any warning.
type State = (LoanStatus, u16, Option<Cause>);

impl Loan {
    /// The same state without its amounts and its buyer.
    pub(super) fn without_details(self) -> Self {
        Self {
            amounts: Amounts::default(),
            has_buyer: false,
            ..self
        }
    }

    pub(super) const fn is_in_arrears(self) -> bool {
        self.applied_measure.is_some()
    }
}

impl Reader for LoanReader<'_> {
    type Data = Loan;
    const KIND: Kind = Kind::Loans;

    fn key(&self, row: &Fields<'_>) -> Option<String> {
        row.number(Field::Loan).ok()
    }

    fn is_complete_list(&self) -> bool {
        self.options.complete_list.is_some()
    }

    fn reset(&mut self) {
        self.negatives = NegativeAmounts::default();
        self.remainders.clear();
        self.skipped.clear();
    }

    fn date(&self) -> Option<ImportDate> {
        Some(ImportDate {
            as_of: self.options.as_of,
            is_trusted: self.options.trust_as_of,
        })
    }

    fn read(&mut self, id: RowId, row: &mut Fields<'_>) -> Result<Usable<Loan>, Unusable> {
        let application = application(row);
        let key = row.number(Field::Loan)?;
        let status = row.stated_status()?;
        let other_date = self.check_date(row)?;
        self.as_of = self.date_of(row);
        let as_of = self.as_of;

        let grant = row.date(Field::GrantedAt);
        let unread_grant = match &grant {
            Ok(date) => date
                .is_some_and(|it| it.0 > self.end_of_day)
                .then(|| cause!(FutureGrant).under("granted_at")),
            Err(_) => Some(cause!(UnreadGrant).under("granted_at")),
        };
        let granted_at = grant.as_ref().ok().copied().flatten();

        let (status, days_overdue, warning) = self
            .final_state(id, row, status, granted_at)
            .inspect_err(|it| {
                if matches!(it, Unusable::Skipped(_)) {
                    self.skipped.push((key.clone(), id));
                }
            })?;
        self.negatives.add(id, row, status);

        let is_in_arrears = matches!(status, LoanStatus::Overdue | LoanStatus::WrittenOff);
        let applied_measure = is_in_arrears.then(|| self.measure(row)).transpose()?;

        let stated_grant = granted_at
            .map(|it| it.0)
            .filter(|at| *at <= self.end_of_day)
            .map(|at| at.min(as_of));
        let granted_at = match status {
            _ if self.options.sharing != Some(Sharing::Shared) => None,
            // Without a date, the node accepts only a current loan that it already knows.
            LoanStatus::Current => stated_grant,
            _ if is_in_arrears => {
                let (at, _) = grant?.ok_or_else(|| cause!(NoLoanDate).under("granted_at"))?;
                stated_grant.or(Some(at))
            }
            _ => None,
        };

        let usage = if is_in_arrears {
            IdentifierUse::Record
        } else {
            IdentifierUse::Relief
        };
        let (mut identifiers, mut warnings) = row.identifiers(usage)?;
        if identifiers.is_empty() {
            return Err(cause!(NoIdentifier).into());
        }
        sort_by_preference(&mut identifiers);
        warnings.extend(warning.into_iter().chain(other_date).chain(unread_grant));

        let amounts = Self::amounts(row, status, &mut warnings);
        let buyer = buyer(row, status);
        warnings.extend(
            application
                .is_none()
                .then(|| cause!(BadApplication).under("application")),
        );
        let application = application.unwrap_or_default();
        let has_buyer = !buyer.is_empty();
        let has_application = !application.is_empty();

        let note = if is_in_arrears {
            row.value(Field::Notice)?.unwrap_or_default()
        } else {
            // Refusing this row for an unreadable notice could leave a flag in force.
            warnings.extend(unreadable_extras(row, status));
            row.value(Field::Notice).ok().flatten().unwrap_or_default()
        };

        let text = Text {
            key,
            note,
            buyer,
            application,
            identifiers,
        };
        let data = Loan {
            as_of,
            status,
            days_overdue,
            applied_measure,
            granted_at,
            stated_grant,
            amounts,
            has_buyer,
            has_application,
        };
        Ok(Usable {
            text,
            data,
            warnings,
        })
    }
}

impl LoanReader<'_> {
    /// Reads a row's amounts. Adds a warning for each that is changed or left out.
    fn amounts(row: &Fields<'_>, status: LoanStatus, warnings: &mut Vec<Cause>) -> Amounts {
        let (amounts, mut doubt) = Amounts::of(row, status);
        if status == LoanStatus::WrittenOff {
            doubt = unused_sum(row).or(doubt);
        }

        if matches!(status, LoanStatus::Overdue | LoanStatus::WrittenOff) {
            // A doubtful unit concerns the balance too, so the balance needs no warning of its own.
            let covers_both = doubt
                .as_ref()
                .is_some_and(|it| it.kind() == CauseKind::DoubtfulUnit);
            if doubt.is_none() && amounts.overdue.is_none() {
                warnings.extend(why_left_out(row, Field::OverdueAmount));
            }
            warnings.extend(doubt);
            if covers_both {
                return amounts;
            }
        }

        if amounts.balance.is_none() {
            warnings.extend(why_left_out(row, Field::Balance));
        }
        amounts
    }

    /// Refuses a row whose own date is too far from `as_of`. It only warns with `trust_as_of`, or
    /// if the column may hold another day, such as that of the export. The column `as_of` must
    /// always fit.
    fn check_date(&self, row: &Fields<'_>) -> Result<Option<Cause>, Cause> {
        let Options {
            as_of, trust_as_of, ..
        } = *self.options;
        let is_too_far =
            |first: Time, last: Time, slack| last.plus(slack) < as_of || as_of.plus(slack) < first;

        if let Some((date, cell)) = row.date(Field::AsOf)?
            && is_too_far(date, date, LONGEST_DAY)
            && !self.is_day_before(date)
        {
            return Err(cell.blame(cause!(OtherDate)));
        }
        row.check_readable(|it| matches!(it, Field::ListDay | Field::ListMonth))?;

        let mut warning = None;
        for cell in row.all_of([Field::ListDay, Field::ListMonth, Field::ReportDate]) {
            let Some((first, last)) = cell.period() else {
                continue;
            };
            let (last, slack) = match cell.field() {
                Field::ListDay => (last, LONGEST_DAY),
                // A spreadsheet stores a month as its first day.
                Field::ListMonth => (first.plus(MONTH), MONTH),
                _ => (last, MONTH),
            };

            if is_too_far(first, last, slack) {
                let cause = if slack == LONGEST_DAY {
                    cause!(OtherDate)
                } else {
                    cause!(OtherMonth)
                };
                if cell.field() != Field::ReportDate && !trust_as_of {
                    return Err(cell.blame(cause));
                }
                warning = Some(cause.under(cell.title()));
            }
        }
        Ok(warning)
    }

    /// The day that the row or its caption states, if that is the day before the import's. Under the
    /// import's date, the row would overrule what has happened since.
    fn date_of(&self, row: &Fields<'_>) -> Time {
        let as_of = self.options.as_of;
        let mut cells = row.all_of([Field::AsOf, Field::ListDay]);
        let stated = cells.find_map(|it| it.date().or_else(|| Some(it.period()?.0)));
        let own = stated
            .or(row.caption_day)
            .filter(|it| self.is_day_before(*it));
        own.filter(|_| !self.options.trust_as_of).unwrap_or(as_of)
    }

    fn is_day_before(&self, at: Time) -> bool {
        let zone = self.map.zone();
        zone.day_number(at) + 1 == zone.day_number(self.options.as_of)
    }

    /// The row's state, allowing for what ledgers show of a loan that is not late: a recovered write-off,
    /// waived arrears, an instalment on its due date, or a remainder for the node to judge.
    fn final_state<'a>(
        &mut self,
        id: RowId,
        row: &mut Fields<'a>,
        status: Stated<'a, Status>,
        granted_at: Stated<'a, Time>,
    ) -> Result<State, Unusable> {
        let until = self.end_of_day;
        let status = after_recovery(row, status, until)?;
        let refusal = match self.state(row, status, granted_at) {
            Err(Unusable::Refused(cause)) if cause.kind() == CauseKind::Contradiction => cause,
            result => return result,
        };

        if let Some((mut rest, waived)) = without_waived_arrears(row)
            && let Ok((LoanStatus::Settled, ..)) = self.state(&mut rest, status, granted_at)
        {
            *row = rest;
            let warning = cause!(StaleArrears).under(waived.title());
            return Ok((LoanStatus::Settled, 0, Some(warning)));
        }

        let mut refusal = with_advice(refusal, row, &status, until);
        if let Some((mut rest, status)) = without_due_instalment(row, status)
            && let Ok(state @ (LoanStatus::Current, ..)) = self.state(&mut rest, status, granted_at)
        {
            if self.map.has_due_instalments() {
                *row = rest;
                return Ok(state);
            }
            refusal = refusal.advise(msg!(advice_due_today));
        }

        for paid in [LoanStatus::Settled, LoanStatus::Current] {
            if let Some(mut rest) = without_remainder(row, paid)
                && let Ok(state) = self.state(&mut rest, status, granted_at)
                && state.0 == paid
            {
                self.remainders.insert(id, refusal);
                return Ok(state);
            }
        }
        Err(refusal.into())
    }

    /// The state on which all of the row's cells agree.
    fn state<'a>(
        &self,
        row: &mut Fields<'a>,
        status: Stated<'a, Status>,
        granted_at: Stated<'a, Time>,
    ) -> Result<State, Unusable> {
        let until = self.end_of_day;
        let marked = row.status(status, until)?;
        let is_settled = matches!(marked, Some((Status::Settled, _)));
        let closed_at = match row.closed_at() {
            Err(_) if is_settled => None,
            date => date?,
        };

        // A mistyped loan date must not count against a repayment.
        let is_mistyped = closed_at.is_some() && granted_at.is_some_and(|it| it.0 > until);
        let trusted_grant = if is_settled || is_mistyped {
            None
        } else {
            granted_at
        };
        let ended = agreed_status(marked, trusted_grant, closed_at, until)?;

        let has_ended = !matches!(
            ended,
            None | Some((Status::Running | Status::Current | Status::Overdue, _))
        );
        if has_ended && self.map.has_days_of_running_loans() {
            row.omit(Cell::counts_days);
            row.omit_damaged(Field::Days);
            row.omit_damaged(Field::OtherDays);
        }
        let days = days_overdue(row, status, ended.map(|it| it.0), self.as_of, self.map)?;
        let (status, basis) = reported(&ended, &days)?;

        if ended.is_none() {
            check_name(row, status, basis)?;
        }
        let meaning = if status == LoanStatus::Current {
            Some(Status::Current)
        } else {
            ended.map(|it| it.0)
        };
        row.check_end(meaning, basis)?;

        let claim = Claim {
            status,
            basis,
            days,
            granted_at,
            as_of: self.as_of,
        };
        let warning = claim.check(row)?.or(claim.check_signs(row)?);
        Ok((status, days.map_or(0, |it| it.0), warning))
    }

    /// The measure applied to a loan in arrears: that of its row, or else that of the options.
    fn measure(&self, row: &Fields<'_>) -> Result<Measure, Unusable> {
        let cell = row.get(Field::Measure)?;
        if let Some(measure) = cell.and_then(|it| it.reading.measure) {
            return Ok(measure);
        }

        match (cell.map(|it| it.text), self.options.applied_measure) {
            (Some(text), _) => Err(cause!(BadMeasure)
                .under("applied_measure")
                .got(quoted(text))
                .into()),
            (None, Some(measure)) => Ok(measure),
            (None, None) if row.has(Field::Measure) => {
                Err(cause!(NoMeasure).under("applied_measure").into())
            }
            (None, None) => Err(Unusable::Stop(Error::MeasureNeeded)),
        }
    }
}

/// Refuses a status that follows from the days overdue alone, if the name or a caption of the list
/// contradicts it: a current loan among written-off ones, or an overdue loan among repaid ones.
fn check_name(row: &Fields<'_>, status: LoanStatus, days: &Cell<'_>) -> Result<(), Cause> {
    let (subject, why) = if status == LoanStatus::Current {
        (Field::DisposedList, msg!(contradiction_disposed))
    } else {
        (Field::RepaidList, msg!(contradiction_repaid))
    };
    row.all(subject)
        .next()
        .map_or(Ok(()), |name| Err(contradiction(days, name, &why)))
}

/// The status to report, and the cell from which it follows. A row with neither a status nor days
/// overdue is refused, so that empty cells never count as a repayment.
fn reported<'r, 'a>(
    status: &'r Stated<'a, Status>,
    days: &'r Stated<'a, u16>,
) -> Result<(LoanStatus, &'r Cell<'a>), Unusable> {
    Ok(match (status, days) {
        (Some((Status::Skip, _)), _) => return Err(Unusable::not_a_loan()),
        (None | Some((Status::Running | Status::Overdue, _)), Some((1.., cell))) => {
            (LoanStatus::Overdue, cell)
        }
        (None | Some((Status::Running, _)), Some((0, cell)))
        | (Some((Status::Current, cell)), None | Some((0, _))) => (LoanStatus::Current, cell),
        (None | Some((Status::Running | Status::Overdue, _)), None) => {
            return Err(cause!(NoDays).into());
        }
        (Some((Status::Overdue, status)), Some((0, days))) => {
            let why = msg!(contradiction_overdue_without_days);
            return Err(contradiction(status, days, &why).into());
        }
        (Some((Status::Current | Status::Settled, status)), Some((1.., days))) => {
            let why = msg!(contradiction_current_with_days);
            return Err(contradiction(status, days, &why).into());
        }
        (Some((Status::Settled, cell)), _) => (LoanStatus::Settled, cell),
        (Some((Status::WrittenOff, cell)), _) => (LoanStatus::WrittenOff, cell),
        (Some((Status::Sold, cell)), _) => (LoanStatus::Sold, cell),
        (Some((Status::ReportedInError, cell)), _) => (LoanStatus::ReportedInError, cell),
    })
}
