//! Adds up the arrears of all subjects.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::{LedgerError, Row};
use interlock_record::{MemberId, Time};
use interlock_wire::{timestamp, v1};

use super::thresholds::FlagAgeThresholds;
use super::{ArrearsReader, arrears_flags};

/// Stale loans are counted up to this, which bounds the memory of a scan.
const MAX_STALE_COUNTED: usize = 100_000;

/// The totals of a scan so far.
pub(super) struct Summary {
    reader: ArrearsReader,
    stale: BTreeSet<String>,
    /// The earliest observation among the flags of the stale loans.
    oldest: Option<Time>,
    /// When each member last signed a flag for arrears.
    last_flag: BTreeMap<MemberId, Time>,
    /// For each member: the number of its old, unpaid flags, and when it signed the last of them.
    unpaid: BTreeMap<MemberId, (u64, Time)>,
    sharing: v1::SharingStatus,
}

impl Summary {
    pub(super) fn new(reader: ArrearsReader) -> Self {
        Self {
            reader,
            stale: BTreeSet::new(),
            oldest: None,
            last_flag: BTreeMap::new(),
            unpaid: BTreeMap::new(),
            sharing: v1::SharingStatus::default(),
        }
    }

    /// Adds the subject of an evidence row. Blocks.
    pub(super) fn add(&mut self, row: &Row) -> Result<(), LedgerError> {
        let Some(known) = self.reader.flagged_evidence(row)? else {
            return Ok(());
        };

        self.reader.count_held(&known, &mut self.sharing);
        for (_, flag) in arrears_flags(&known) {
            let last = self
                .last_flag
                .entry(flag.position.member)
                .or_insert(Time::MIN);
            *last = flag.position.time.max(*last);
        }

        for (id, flag) in self.reader.old_unpaid_flags(&known) {
            let (count, last) = self
                .unpaid
                .entry(flag.position.member)
                .or_insert((0, Time::MIN));
            *count += 1;
            *last = flag.position.time.max(*last);
            if self.stale.len() < MAX_STALE_COUNTED
                && let Some(stale) = self.reader.stale_loan(id, flag)?
            {
                self.stale.insert(stale.loan);
                self.oldest = Some(self.oldest.unwrap_or(Time::MAX).min(flag.observed_at));
            }
        }
        Ok(())
    }

    /// The result, once all rows have been added.
    pub(super) fn finish(self) -> v1::ReportingStatus {
        let ArrearsReader {
            context,
            now,
            thresholds,
            ..
        } = &self.reader;
        let silent = self
            .unpaid
            .iter()
            .filter_map(|(member, &(unpaid_flags, signed_at))| {
                let last = self.last_flag[member];
                let is_silent = *now >= thresholds.silent_at(last)
                    && !FlagAgeThresholds::was_dropped(signed_at, last);
                is_silent.then(|| v1::SilentMember {
                    member: member.to_string(),
                    last_flag_at: Some(timestamp(last)),
                    unpaid_flags,
                })
            });
        let (mut own, silent_members): (Vec<_>, Vec<_>) =
            silent.partition(|it| it.member == context.me.as_str());

        v1::ReportingStatus {
            checked_at: Some(timestamp(*now)),
            stale_loans: self.stale.len() as u64,
            first_decay_at: self.oldest.map(|at| timestamp(at.plus(thresholds.decay))),
            silent_members,
            own_silence: own.pop(),
            sharing: Some(self.sharing),
            ..Default::default()
        }
    }
}
