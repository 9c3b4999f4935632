//! What the rows of a loan book or a list of applications mean.

use interlock_record::{ActivityKind, NEWEST_RULES, Time, WithdrawCause, normalise};
use interlock_tables::{Cause, cause};

use crate::map::{Field, Qualifier};
use crate::read::{
    Fields, Identifier, IdentifierUse, Reader, RowId, Text, Unusable, Usable, agreed_status,
    quoted, sort_by_preference,
};
use crate::{Error, Kind, Status};

/// What a row says.
#[derive(Debug, Clone, Copy)]
pub(super) struct Activity {
    pub kind: ActivityKind,
    /// [`Time::MIN`] if the row has no date; an `Option` would double the size of every row.
    pub observed_at: Time,
    /// Why it has ended; `None` while it runs.
    pub end: Option<WithdrawCause>,
    /// Whether the node has never recorded it for this borrower. Planning finds that out.
    pub is_unknown: bool,
}

pub(super) struct ActivityReader {
    pub kind: Option<ActivityKind>,
    pub now: Time,
}

impl Reader for ActivityReader {
    type Data = Activity;
    const KIND: Kind = Kind::Activity;

    fn key(&self, row: &Fields<'_>) -> Option<String> {
        number(row, self.kind(row).unwrap_or(ActivityKind::Granted)).ok()
    }

    fn read(&mut self, _: RowId, row: &mut Fields<'_>) -> Result<Usable<Activity>, Unusable> {
        let kind = self.kind(row)?;
        let key = number(row, kind)?;
        let date = match kind {
            ActivityKind::Applied if row.has(Field::AppliedAt) => Field::AppliedAt,
            _ if row.has(Field::ObservedAt) => Field::ObservedAt,
            _ => Field::AppliedAt,
        };
        let granted_at = row.date(date)?;
        let closed_at = row.closed_at()?;

        // An application counts whatever became of it.
        let status = match kind {
            ActivityKind::Applied => None,
            ActivityKind::Granted => row.status(row.stated_status()?, self.now)?,
        };
        let status = agreed_status(status, granted_at, closed_at, self.now)?;

        if kind == ActivityKind::Granted {
            let granted = granted_at.as_ref().map(|it| &it.1);
            if let Some(basis) = status.as_ref().map(|it| &it.1).or(granted) {
                row.check_end(status.map(|it| it.0), basis)?;
            }
        }

        let end = match status.map(|it| it.0) {
            Some(Status::Skip) => return Err(Unusable::not_a_loan()),
            Some(Status::Settled) => Some(WithdrawCause::Repaid),
            Some(Status::Sold) => Some(WithdrawCause::Other),
            Some(Status::ReportedInError) => Some(WithdrawCause::Error),
            Some(Status::Running | Status::Current | Status::Overdue | Status::WrittenOff)
            | None => None,
        };

        // Only one identifier is recorded, so a cell that is left out is no loss.
        let identifiers = recorded_under(row.identifiers(IdentifierUse::Record)?.0)?;
        let observed_at = granted_at.map_or(Time::MIN, |it| it.0);
        Ok(Usable {
            text: Text {
                key,
                identifiers,
                ..Text::default()
            },
            data: Activity {
                kind,
                observed_at,
                end,
                is_unknown: false,
            },
            warnings: Vec::new(),
        })
    }
}

impl ActivityReader {
    fn kind(&self, row: &Fields<'_>) -> Result<ActivityKind, Unusable> {
        if let Some(cell) = row.get(Field::Kind)? {
            let unknown = || cause!(BadKind).under("kind").got(quoted(cell.text));
            return Ok(cell.reading.kind.ok_or_else(unknown)?);
        }
        if let Some(kind) = self.kind {
            return Ok(kind);
        }
        let is_of_loans = |field| row.has_qualified(field, Qualifier::OfLoan);
        match row
            .title(Field::Application)
            .or(row.title(Field::AppliedAt))
        {
            Some(title)
                if !(is_of_loans(Field::CaseRef)
                    || is_of_loans(Field::ObservedAt)
                    || row.has(Field::ClosedAt)) =>
            {
                Err(Unusable::Stop(Error::KindNeeded(title.to_string())))
            }
            _ => Ok(ActivityKind::Granted),
        }
    }
}

fn number(row: &Fields<'_>, kind: ActivityKind) -> Result<String, Cause> {
    let column = match kind {
        ActivityKind::Applied if row.has(Field::Application) => Field::Application,
        _ if row.has(Field::CaseRef) => Field::CaseRef,
        _ => Field::Application,
    };
    row.number(column)
}

/// All valid identity documents, since the loan may be recorded under any of them; else the preferred identifier.
fn recorded_under(mut identifiers: Vec<Identifier>) -> Result<Vec<Identifier>, Cause> {
    sort_by_preference(&mut identifiers);
    let is_valid_document = |(id_type, value): &Identifier| {
        id_type.is_document() && normalise(*id_type, value, NEWEST_RULES).is_ok()
    };
    match &identifiers[..] {
        [] => {
            return Err(cause!(NoIdentifier));
        }
        [first, second, ..] if second.0.is_document() && is_valid_document(first) => {
            identifiers.retain(is_valid_document);
        }
        // A mistyped preferred identifier is sent alone, so that the node refuses the row.
        _ => identifiers.truncate(1),
    }
    Ok(identifiers)
}
