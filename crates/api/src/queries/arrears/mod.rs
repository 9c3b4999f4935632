//! Finds unpaid arrears that nobody reports any more, and reports that are repeated needlessly.
//!
//! This file reads the OVERDUE flags of one subject, `summary.rs` adds them up, and `monitor.rs` decides when
//! to scan the store. The same scan counts held flags, and this member's own loans (`book.rs`). Other members'
//! applications and running loans are never counted, because their issuers are confidential.

mod book;
mod former_members;
mod held;
mod monitor;
mod summary;
mod thresholds;

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_engine::ledger::rows::{EvidenceRow, StatementRow};
use interlock_engine::ledger::{Column, LedgerError, Row};
use interlock_engine::replica::{SubjectEvidence, own_case_number, subject_evidence};
use interlock_record::{MemberId, Reason, Statement, StatementId, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::{Flag, Origin};
use interlock_rules::timeline::{EvaluationContext, FlagStatus, explain};
use interlock_wire::{timestamp, v1};

pub use self::monitor::ArrearsMonitor;
use self::thresholds::FlagAgeThresholds;
use crate::{ReadContext, SubjectScan};

/// The evidence rows that one step of a scan reads. A row has up to 128 KiB.
const ROWS_PER_STEP: usize = 128;

/// Reads arrears as of one time.
pub(crate) struct ArrearsReader {
    context: ReadContext,
    charters: Arc<Charters>,
    now: Time,
    thresholds: FlagAgeThresholds,
}

impl ArrearsReader {
    /// `None` if the policy in force does not support loan reports.
    pub(crate) fn new(context: &ReadContext) -> Option<Self> {
        let charters = context.charters.now();
        let now = context.now();
        let thresholds = FlagAgeThresholds::of(charters.policy_at(now))?;
        Some(Self {
            context: context.clone(),
            charters,
            now,
            thresholds,
        })
    }

    /// The rows that the other methods read.
    pub(crate) fn scan(&self) -> SubjectScan {
        SubjectScan::new(&self.context.store, Column::Evidence, ROWS_PER_STEP)
    }

    /// This member's stale loans in these rows. A loan appears once for each flagged document. Blocks.
    pub(crate) fn stale_loans(&self, rows: &[Row]) -> Result<Vec<v1::StaleLoan>, LedgerError> {
        let mut loans = Vec::new();
        for row in rows {
            let Some(known) = self.flagged_evidence(row)? else {
                continue;
            };
            for (id, flag) in self.old_unpaid_flags(&known) {
                loans.extend(self.stale_loan(id, flag)?);
            }
        }
        Ok(loans)
    }

    /// The evidence on a row's subject, unless the row shows that it has no flags.
    fn flagged_evidence(&self, (key, value): &Row) -> Result<Option<SubjectEvidence>, LedgerError> {
        let Some(subject) = SubjectTag::from_slice(key) else {
            return Ok(None);
        };
        let is_flag = |it: &StatementRow| {
            matches!(Statement::reread(&it.statement), Some(Statement::Flag(_)))
        };
        // Evidence that is divided into several rows does not decode here, and is read in full below.
        let row = EvidenceRow::from_bytes(subject, value);
        if row.is_ok_and(|row| !row.statements.iter().any(is_flag)) {
            return Ok(None);
        }
        subject_evidence(&self.context.store, &self.charters, subject).map(Some)
    }

    /// The latest flag of each unpaid case of an active member, if it is old enough for a warning.
    fn old_unpaid_flags<'a>(&self, known: &'a SubjectEvidence) -> Vec<(StatementId, &'a Flag)> {
        let is_old = |flag: &Flag| {
            self.thresholds.is_old(flag.observed_at, self.now)
                && self.is_active(flag.position.member)
        };
        if !arrears_flags(known).any(|(_, flag)| is_old(flag)) {
            return Vec::new();
        }
        let setting = EvaluationContext::consortium(&self.charters);
        let scores = explain(&setting, &known.evidence, self.now).flags;
        let mut latest = BTreeMap::new();
        // A held flag does not replace the one that counts.
        for standing in [FlagStatus::Held, FlagStatus::Counts] {
            for (index, flag) in arrears_flags(known) {
                if (scores[index].standing, scores[index].factors.cured) == (standing, 100) {
                    latest.insert((flag.position.member, &flag.case), (index, flag));
                }
            }
        }
        let unpaid = latest.into_values().filter(|(_, flag)| is_old(flag));
        unpaid
            .map(|(index, flag)| (known.ids.flags[index], flag))
            .collect()
    }

    /// Whether a member can still report. The trustee of a member that has left cannot.
    fn is_active(&self, member: MemberId) -> bool {
        self.charters
            .newest()
            .members
            .get(&member)
            .is_some_and(|member| {
                member
                    .feeds
                    .values()
                    .any(|feed| feed.last.is_none() && feed.trustee.is_none())
            })
    }

    /// The loan of an old, unpaid flag, if this member should report it now.
    fn stale_loan(
        &self,
        id: StatementId,
        flag: &Flag,
    ) -> Result<Option<v1::StaleLoan>, LedgerError> {
        let is_due =
            |reported_at| self.now >= self.thresholds.warn_at(flag.observed_at, reported_at);
        if flag.position.member != self.context.me || !is_due(flag.position.time) {
            return Ok(None);
        }
        let Some(loan) = own_case_number(&self.context.store, id)? else {
            return Ok(None);
        };

        // A flag from `RaiseFlags`, or one that peers returned after a restore, has no stored report.
        let stored = self.context.evidence_reader(&self.charters).loan(&loan)?;
        let mut as_of = flag.observed_at;
        if let Some(row) = stored
            .map(|it| it.row)
            .filter(|row| row.latest.as_of >= as_of.micros())
        {
            // Under `renew_every`, a monthly lender's last report may have signed nothing. A lender
            // that has reported twice since the flag is not a monthly one, and is warned sooner.
            let is_frequent = row
                .previous
                .as_ref()
                .is_some_and(|it| it.as_of > as_of.micros());
            as_of = Time::from_micros(row.latest.as_of).unwrap_or(as_of);
            let is_late = is_frequent || Time::from_micros(row.reported_at).is_none_or(is_due);
            if !row.latest.status().is_in_arrears()
                || row.has_ended_as_absent()
                || !is_late
                || self.thresholds.is_recent(as_of, self.now)
            {
                return Ok(None);
            }
        }

        let stale = v1::StaleLoan {
            loan,
            as_of: Some(timestamp(as_of)),
            ..Default::default()
        };
        Ok(Some(self.with_dates(stale, flag.observed_at)))
    }

    /// Adds the dates of a flag that was observed at this time.
    pub(crate) fn with_dates(&self, loan: v1::StaleLoan, observed_at: Time) -> v1::StaleLoan {
        v1::StaleLoan {
            decays_at: Some(timestamp(observed_at.plus(self.thresholds.decay))),
            expires_at: Some(timestamp(observed_at.plus(self.thresholds.max_life))),
            ..loan
        }
    }
}

/// The flags that report current arrears, with their indexes. A flag with its own expiry is meant to end.
fn arrears_flags(known: &SubjectEvidence) -> impl Iterator<Item = (usize, &Flag)> {
    known.evidence.flags.iter().enumerate().filter(|(_, flag)| {
        flag.reason == Reason::Overdue
            && flag.origin == Origin::FirstHand
            && flag.expires_at.is_none()
    })
}
