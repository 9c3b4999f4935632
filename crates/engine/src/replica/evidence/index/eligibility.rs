//! Which well-formed statements count. One does not where its feed has ended or is void, where a
//! daily limit is used up, where its feed may not make such statements, or where it was erased.
//!
//! Checked whenever a subject is evaluated, not when a record is accepted: a later charter, proof
//! or `Seen` statement may change the result, at every node alike.

use std::collections::BTreeMap;

use interlock_record::{FeedId, Position, Statement};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::PositionedStatement;

use crate::ledger::rows::{DisputeDayRow, HeadRow, StatementRow, StoredRow as _};
use crate::ledger::{Column, Ledger, Result, dispute_day, dispute_day_key, feed_key, row};

/// Why a well-formed statement does not count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ineligible {
    /// It is after the last counted record of its feed.
    FeedEnded,
    /// It is in a void part of a forked feed.
    Void,
    /// Its feed had used up the daily limit of statements.
    TooManyStatements,
    /// Its member had used up the daily limit of disputes.
    TooManyDisputes,
    /// A trustee's feed may not make such statements.
    NotATrustees,
    /// It was erased.
    Erased,
}

impl Ineligible {
    /// A stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::FeedEnded => "FEED_ENDED",
            Self::Void => "VOID",
            Self::TooManyStatements => "TOO_MANY_STATEMENTS",
            Self::TooManyDisputes => "TOO_MANY_DISPUTES",
            Self::NotATrustees => "NOT_A_TRUSTEES",
            Self::Erased => "ERASED",
        }
    }
}

/// Decodes statements, and returns with each why it does not count, if so.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub(crate) fn check_eligibility(
    ledger: &dyn Ledger,
    charters: &Charters,
    rows: &[StatementRow],
) -> Result<Vec<(PositionedStatement, Option<Ineligible>)>> {
    let mut eligibility = Eligibility::new(ledger, charters);
    rows.iter().map(|row| eligibility.check(row)).collect()
}

/// How many of the member's disputes of that day count before the position `at`.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub(crate) fn disputes_counted_before(
    ledger: &dyn Ledger,
    charters: &Charters,
    at: Position,
) -> Result<u64> {
    Eligibility::new(ledger, charters).disputes_before(at)
}

/// From where on feeds are void, as far as it was read. Valid until the next record is accepted.
pub(crate) type Voids = BTreeMap<FeedId, Option<u64>>;

/// Checks whether statements count.
pub(crate) struct Eligibility<'a> {
    ledger: &'a dyn Ledger,
    charters: &'a Charters,
    pub(crate) voids: Voids,
}

impl<'a> Eligibility<'a> {
    pub(crate) const fn new(ledger: &'a dyn Ledger, charters: &'a Charters) -> Self {
        Self {
            ledger,
            charters,
            voids: Voids::new(),
        }
    }

    /// Decodes a statement, and returns with it why it does not count, if so.
    pub(crate) fn check(
        &mut self,
        row: &StatementRow,
    ) -> Result<(PositionedStatement, Option<Ineligible>)> {
        let placed = row.placed()?;
        let why = match self.check_place(row)? {
            None if !self.charters.may_issue(row.feed_id(), &placed.statement) => {
                Some(Ineligible::NotATrustees)
            }
            None if matches!(placed.statement, Statement::Activity(_)) => {
                let limits = self.charters.limits_at(row.position.time);
                (row.of_day > limits.activities_a_day()).then_some(Ineligible::TooManyStatements)
            }
            None if matches!(placed.statement, Statement::Dispute(_)) => {
                self.check_dispute(placed.position)?
            }
            why => why,
        };
        Ok((placed, why))
    }

    /// Why no statement at this place counts, whatever its content.
    fn check_place(&mut self, row: &StatementRow) -> Result<Option<Ineligible>> {
        if row.erased {
            return Ok(Some(Ineligible::Erased));
        }
        let feed = row.feed_id();
        // After a charter fork, the version that added the feed may no longer be in force.
        let last = self.charters.feed(feed).map(|feed| feed.last);
        if last.is_none_or(|last| last.is_some_and(|last| row.position.sequence > last.sequence)) {
            return Ok(Some(Ineligible::FeedEnded));
        }
        if self
            .void_from(feed)?
            .is_some_and(|from| row.position.sequence >= from)
        {
            return Ok(Some(Ineligible::Void));
        }
        let most = self.charters.limits_at(row.position.time).statements_a_day;
        Ok((row.of_day > most).then_some(Ineligible::TooManyStatements))
    }

    fn void_from(&mut self, feed: FeedId) -> Result<Option<u64>> {
        if let Some(known) = self.voids.get(&feed) {
            return Ok(*known);
        }
        let head = row::<HeadRow>(self.ledger, &feed_key(feed))?;
        let from = head.and_then(|head| head.void_from);
        self.voids.insert(feed, from);
        Ok(from)
    }

    /// Checks the daily limit of the dispute's member.
    fn check_dispute(&mut self, at: Position) -> Result<Option<Ineligible>> {
        let most = self.charters.limits_at(at.time).disputes_a_day;
        // Counting the rows is much cheaper than checking each, and gives an upper bound.
        let (from, _) = dispute_day(at.member, at.time);
        if self
            .ledger
            .count(Column::DisputeDays, &from, &dispute_day_key(at))?
            < most
        {
            return Ok(None);
        }
        Ok((self.disputes_before(at)? >= most).then_some(Ineligible::TooManyDisputes))
    }

    fn disputes_before(&mut self, at: Position) -> Result<u64> {
        let (from, _) = dispute_day(at.member, at.time);
        let mut before = 0;
        for (_, value) in
            self.ledger
                .range(Column::DisputeDays, &from, &dispute_day_key(at), usize::MAX)?
        {
            let dispute = DisputeDayRow::decode(&value)?.dispute;
            before += u64::from(self.check_place(&dispute)?.is_none());
        }
        Ok(before)
    }
}
