//! Adds up the arrears of all subjects.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::{Column, LOANS, Ledger as _, LedgerError, Row, end_of_prefix};
use interlock_record::{MemberId, Span, Time};
use interlock_rules::charter::Quota;
use interlock_rules::evidence::Flag;
use interlock_wire::{timestamp, v1};

use super::thresholds::FlagAgeThresholds;
use super::{ArrearsReader, arrears_flags};

/// Stale loans are counted up to this, which bounds the memory of a scan.
const MAX_STALE_COUNTED: usize = 100_000;
/// How far back the use of the quota is examined.
const QUOTA_HISTORY: Span = Span::from_days(7);
/// Flags are counted in buckets of this fraction of the quota's window.
const BUCKETS_PER_WINDOW: i64 = 60;
/// From this share on, the quota counts as used up. Imports stop there.
const USED_UP_PERCENT: u64 = 80;

/// The totals of a scan so far.
pub(super) struct Summary {
    reader: ArrearsReader,
    quota: Option<Quota>,
    stale: BTreeSet<String>,
    /// The earliest observation among the flags of the stale loans.
    oldest: Option<Time>,
    /// When each member last signed a flag for arrears.
    last_flag: BTreeMap<MemberId, Time>,
    /// For each member: the number of its old, unpaid flags, and when it signed the last of them.
    unpaid: BTreeMap<MemberId, (u64, Time)>,
    buckets: BTreeMap<i64, Bucket>,
    sharing: v1::SharingStatus,
}

/// The flags that this node signed in a part of the quota's window.
#[derive(Default)]
struct Bucket {
    flags: u64,
    repeats: u64,
}

impl Summary {
    pub(super) fn new(reader: ArrearsReader) -> Self {
        let quota = reader.charters.quota_at(reader.context.feed, reader.now);
        Self {
            quota: quota.map(|(quota, _)| quota),
            reader,
            stale: BTreeSet::new(),
            oldest: None,
            last_flag: BTreeMap::new(),
            unpaid: BTreeMap::new(),
            buckets: BTreeMap::new(),
            sharing: v1::SharingStatus::default(),
        }
    }

    /// Adds the subject of an evidence row. Blocks.
    pub(super) fn add(&mut self, row: &Row) -> Result<(), LedgerError> {
        let Some(known) = self.reader.flagged_evidence(row)? else {
            return Ok(());
        };

        self.reader.count_held(&known, &mut self.sharing);
        for flag in &known.evidence.flags {
            if let Some(bucket) = self.bucket_of(flag) {
                bucket.flags += 1;
            }
        }

        let mut previous = BTreeMap::new();
        for (_, flag) in arrears_flags(&known) {
            let last = self
                .last_flag
                .entry(flag.position.member)
                .or_insert(Time::MIN);
            *last = flag.position.time.max(*last);
            let earlier = previous.insert((flag.position.member, &flag.case), flag);
            if earlier.is_some_and(|earlier| self.is_repeat(earlier, flag))
                && let Some(bucket) = self.bucket_of(flag)
            {
                bucket.repeats += 1;
            }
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

    /// The result, once all rows have been added. Blocks.
    pub(super) fn finish(self) -> Result<v1::ReportingStatus, LedgerError> {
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

        // `renew_every` does nothing for a member that only raises flags itself.
        let loans = context
            .store
            .range(Column::Retention, LOANS, &end_of_prefix(LOANS), 1)?;
        Ok(v1::ReportingStatus {
            checked_at: Some(timestamp(*now)),
            stale_loans: self.stale.len() as u64,
            first_decay_at: self.oldest.map(|at| timestamp(at.plus(thresholds.decay))),
            silent_members,
            own_silence: own.pop(),
            repeated_flags: if loans.is_empty() {
                0
            } else {
                self.most_repeats()
            },
            sharing: Some(self.sharing),
            ..Default::default()
        })
    }

    /// Whether `renew_every` could have saved a flag.
    fn is_repeat(&self, earlier: &Flag, flag: &Flag) -> bool {
        (earlier.severity, earlier.applied_measure) == (flag.severity, flag.applied_measure)
            && earlier.withdrawn_at.is_none()
            && flag.observed_at.since(earlier.observed_at) < self.reader.thresholds.max_renewal
    }

    /// `None` unless the flag has recently counted against this node's quota.
    fn bucket_of(&mut self, flag: &Flag) -> Option<&mut Bucket> {
        let own = self.reader.context.feed;
        let at = flag.position;
        let width = (self.quota?.window.micros() / BUCKETS_PER_WINDOW).max(1);
        let is_counted = (at.member, at.feed) == (own.member, own.number)
            && at.time > self.reader.now.minus(QUOTA_HISTORY);
        is_counted.then(|| self.buckets.entry(at.time.micros() / width).or_default())
    }

    /// The most repeats in any window in which the quota was used up.
    fn most_repeats(&self) -> u64 {
        let Some(quota) = self.quota else { return 0 };
        let used_up = quota.flags.saturating_mul(USED_UP_PERCENT) / 100;
        let repeats = self.buckets.keys().filter_map(|&start| {
            let window = || {
                self.buckets
                    .range(start..start + BUCKETS_PER_WINDOW)
                    .map(|(_, it)| it)
            };
            let flags: u64 = window().map(|it| it.flags).sum();
            (flags >= used_up).then(|| window().map(|it| it.repeats).sum::<u64>())
        });
        repeats.max().unwrap_or(0)
    }
}
