//! Remembers when the loan flags that had to wait were reported, because a recall means that time.
//!
//! Other nodes match a recall against the time of signing, so the issuer withdraws the flags that it
//! signed after the recall's period. The index names statements, and no loan or borrower.

use interlock_record::{
    MemberId, Position, Reason, Recall, Statement, StatementId, Time, Withdraw, WithdrawCause,
};
use interlock_rules::evidence::recalls;
use interlock_types::loans::LoanState;
use prost::Message;

use super::{EvidenceReader, KnownFlag};
use crate::ledger::rows::StatementRow;
use crate::ledger::{
    Column, Draft, Ledger as _, LedgerError, Result, Row, end_of_prefix, recall_key,
};
use crate::replica::evidence::index::{Eligibility, subject_of};

/// The key prefix of the delays by time, in the column `meta`.
pub(crate) const DELAYS: &[u8] = b"loan-delay/time/";
/// The key prefix of the same rows by flag.
const BY_FLAG: &[u8] = b"loan-delay/flag/";
/// The key prefix of the recalls that may have late flags left to withdraw. A value says where to continue.
pub(crate) const LATE_RECALLS: &[u8] = b"loan-delay/recall/";
/// How many delays one page reads.
const PAGE: usize = 256;

/// Some results, and the key from which the search continues.
type Page<T> = (Vec<T>, Option<Vec<u8>>);

/// A report whose flag had to wait.
#[derive(Clone, PartialEq, Eq, Message)]
pub(crate) struct DelayedReport {
    /// When its flag would have been signed, in µs.
    #[prost(sint64, tag = "1")]
    pub since: i64,
    /// The id of the flag that was signed late or, with `eased_as_of`, of the one that was withdrawn for it.
    #[prost(bytes = "vec", tag = "2")]
    pub flag: Vec<u8>,
    /// The report's `as_of`, if it has eased `flag`.
    #[prost(sint64, optional, tag = "3")]
    pub eased_as_of: Option<i64>,
    /// The report's rule version.
    #[prost(string, optional, tag = "4")]
    pub rule_version: Option<String>,
    /// See [`DelayedReport::facts`]. Set with `eased_as_of`.
    #[prost(uint32, repeated, tag = "5")]
    pub facts: Vec<u32>,
}

impl DelayedReport {
    /// What decides a report's flag. It shows whether the report has been corrected since.
    pub(crate) fn facts(state: &LoanState) -> Vec<u32> {
        vec![
            state.status.cast_unsigned(),
            state.days_overdue,
            state.applied_measure,
        ]
    }

    pub(crate) fn store(&self, draft: &mut Draft<'_>) {
        for key in self.keys() {
            draft.put_bytes(Column::Meta, key, self.encode_to_vec());
        }
    }

    /// Removes one page of the delays that began before `end`.
    pub(crate) fn remove_before(end: Time, draft: &mut Draft<'_>) -> Result<()> {
        Self::remove(
            draft.range(Column::Meta, DELAYS, &time_key(end.micros()), PAGE)?,
            draft,
        )
    }

    /// Removes the delays of an erased flag.
    pub(crate) fn remove_of(flag: StatementId, draft: &mut Draft<'_>) -> Result<()> {
        Self::remove(
            draft.prefix(Column::Meta, &[BY_FLAG, &flag.0].concat())?,
            draft,
        )
    }

    fn remove(rows: Vec<Row>, draft: &mut Draft<'_>) -> Result<()> {
        for (_, value) in rows {
            for key in Self::read(&value)?.keys() {
                draft.remove(Column::Meta, key);
            }
        }
        Ok(())
    }

    pub(crate) fn id(&self) -> Option<StatementId> {
        self.flag.first_chunk().copied().map(StatementId)
    }

    pub(crate) fn matches(&self, recall: &Recall) -> bool {
        recalls(
            recall,
            self.time(),
            Reason::Overdue,
            self.rule_version.as_deref(),
        )
    }

    fn time(&self) -> Time {
        Time::from_micros(self.since).unwrap_or(Time::MIN)
    }

    fn keys(&self) -> [Vec<u8>; 2] {
        [
            [time_key(self.since).as_slice(), self.flag.as_slice()].concat(),
            [
                BY_FLAG,
                self.flag.as_slice(),
                self.since.to_be_bytes().as_slice(),
            ]
            .concat(),
        ]
    }

    fn read(bytes: &[u8]) -> Result<Self> {
        Self::decode(bytes).map_err(|why| LedgerError::corrupt(Column::Meta, why))
    }
}

impl EvidenceReader<'_> {
    /// One page of the delays that a recall matches.
    pub(crate) fn recalled_delays(
        self,
        recall: &Recall,
        from: &[u8],
    ) -> Result<Page<DelayedReport>> {
        let start = time_key(recall.from.map_or(0, Time::micros));
        let end = time_key(recall.to.map_or(i64::MAX, Time::micros));
        let from = from.max(start.as_slice());
        if from >= end.as_slice() || recall.reason.is_some_and(|it| it != Reason::Overdue) {
            return Ok((Vec::new(), None));
        }
        let rows = self.ledger.range(Column::Meta, from, &end, PAGE + 1)?;
        let mut delays = rows
            .iter()
            .take(PAGE)
            .map(|(_, it)| DelayedReport::read(it))
            .collect::<Result<Vec<_>, _>>()?;
        delays.retain(|it| it.matches(recall));
        Ok((delays, rows.get(PAGE).map(|(key, _)| key.clone())))
    }

    /// One page of the withdrawals that a recall, made at `at`, still needs.
    pub(crate) fn late_withdrawals(
        self,
        recall: &Recall,
        at: Time,
        from: &[u8],
    ) -> Result<Page<Statement>> {
        if recall.to.is_none_or(|to| to > at) {
            return Ok((Vec::new(), None));
        }

        let (delays, next) = self.recalled_delays(recall, from)?;
        let mut withdrawals = Vec::new();
        let is_left =
            |it: &KnownFlag<'_>| !it.is_recalled_by(recall) && it.retracted_at().is_none();
        for statement in delays
            .iter()
            .filter(|it| it.eased_as_of.is_none())
            .filter_map(DelayedReport::id)
        {
            let Some(tag) = subject_of(self.ledger, statement)? else {
                continue;
            };
            let is_needed = self
                .tag(tag)?
                .flags()
                .any(|it| it.placed.id == statement && is_left(&it));
            if is_needed {
                withdrawals.push(late_withdrawal(statement, recall));
            }
        }
        Ok((withdrawals, next))
    }

    /// The delay of a flag that was signed late.
    pub(crate) fn delay(self, flag: StatementId) -> Result<Option<DelayedReport>> {
        Ok(self
            .delays(flag)?
            .into_iter()
            .find(|it| it.eased_as_of.is_none()))
    }

    /// The reports that have waited to take the place of a withdrawn flag, the oldest first.
    pub(crate) fn easings(self, flag: StatementId) -> Result<Vec<DelayedReport>> {
        Ok(self
            .delays(flag)?
            .into_iter()
            .filter(|it| it.eased_as_of.is_some())
            .collect())
    }

    /// Whether a flag was signed late, and a signed recall or one of `planned` matches its report.
    pub(crate) fn is_late_and_recalled(
        self,
        flag: StatementId,
        planned: &[&Recall],
    ) -> Result<bool> {
        let Some(delay) = self.delay(flag)? else {
            return Ok(false);
        };
        Ok(planned.iter().any(|it| delay.matches(it)) || self.has_recalled(&delay)?)
    }

    pub(crate) fn has_recalled(self, delay: &DelayedReport) -> Result<bool> {
        Ok(self
            .recalls_since(delay.time())?
            .iter()
            .any(|(_, it)| delay.matches(it)))
    }

    /// This member's valid recalls from a time on, each with its time.
    pub(crate) fn recalls_since(self, since: Time) -> Result<Vec<(Time, Recall)>> {
        let from = recall_key(Position::last(self.member, since.just_before()));
        let to = end_of_prefix(&from[..MemberId::MAX_LEN]);
        let mut found = Vec::new();
        for (_, value) in self.ledger.range(Column::Recalls, &from, &to, usize::MAX)? {
            found.extend(
                self.valid_recall(&value)?
                    .map(|(at, recall)| (at.time, recall)),
            );
        }
        Ok(found)
    }

    /// The recall in a row, unless it does not count.
    pub(crate) fn valid_recall(self, row: &[u8]) -> Result<Option<(Position, Recall)>> {
        let row = StatementRow::from_bytes(Column::Recalls, row)?;
        let (placed, ineligible) = Eligibility::new(self.ledger, self.charters).check(&row)?;
        Ok(match (placed.statement, ineligible) {
            (Statement::Recall(recall), None) => Some((placed.position, recall)),
            _ => None,
        })
    }

    fn delays(self, flag: StatementId) -> Result<Vec<DelayedReport>> {
        let rows = self
            .ledger
            .prefix(Column::Meta, &[BY_FLAG, flag.0.as_slice()].concat())?;
        rows.iter().map(|(_, it)| DelayedReport::read(it)).collect()
    }
}

/// A recall retracts flags whatever its cause, but a withdrawal only as a mistake.
pub(crate) fn late_withdrawal(flag: StatementId, recall: &Recall) -> Statement {
    let is_error = recall.cause == WithdrawCause::Error;
    let cause = if is_error {
        recall.cause
    } else {
        WithdrawCause::SystemFault
    };
    Statement::Withdraw(Withdraw {
        statement: flag,
        cause,
    })
}

fn time_key(micros: i64) -> Vec<u8> {
    [DELAYS, micros.max(0).to_be_bytes().as_slice()].concat()
}
