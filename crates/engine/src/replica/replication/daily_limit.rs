//! How often this node may flag one subject in a day. A program that repeats itself would otherwise
//! fill the stores of all members. Only the issuer's own node refuses: whatever is signed counts at
//! every node, however much it is.

use std::collections::BTreeMap;

use interlock_record::{FeedId, Statement, SubjectTag, Time};
use interlock_rules::charter::day_of;

use crate::ledger::{Ledger, Result, evidence_of};
use crate::replica::step::interface::{MAX_FLAGS_ON_SUBJECT_A_DAY, PublishRefused, SaltedDraft};

/// From so many statements on a subject on, the number of flags among them is remembered and not counted
/// again.
const REMEMBERED_FROM: usize = 16;

/// How many flags a feed has raised today on the subjects of which much is known.
#[derive(Debug, Clone, Default)]
pub(crate) struct FlagsToday {
    /// Whether there is no limit.
    pub is_unlimited: bool,
    day: i64,
    counts: BTreeMap<SubjectTag, u64>,
}

/// Flags that are checked but not signed yet, by subject.
pub(crate) type PendingFlags = BTreeMap<SubjectTag, u64>;

impl FlagsToday {
    /// Notes a flag that the feed has raised.
    pub(crate) fn raised(&mut self, subject: SubjectTag, at: Time) {
        if day_of(at) == self.day
            && let Some(count) = self.counts.get_mut(&subject)
        {
            *count += 1;
        }
    }

    /// Adds a request's flags to `pending`; refuses all of them if one is over the limit.
    pub(crate) fn check(
        &mut self,
        drafts: &[SaltedDraft],
        pending: &mut PendingFlags,
        (feed, now): (FeedId, Time),
        ledger: &dyn Ledger,
    ) -> Result<Result<(), PublishRefused>> {
        // A recall must not fail because the flags that it recalls have used up the limit.
        let is_restore = drafts
            .first()
            .is_some_and(|it| matches!(it.statement, Statement::Recall(_)));
        if self.is_unlimited || is_restore {
            return Ok(Ok(()));
        }

        let mut requested = PendingFlags::new();
        for (index, draft) in drafts.iter().enumerate() {
            let Statement::Flag(flag) = &draft.statement else {
                continue;
            };
            let subject = flag.subject;
            let more = requested.entry(subject).or_default();
            let before = self.count(subject, (feed, now), ledger)? + *more;
            if before + pending.get(&subject).unwrap_or(&0) >= MAX_FLAGS_ON_SUBJECT_A_DAY {
                return Ok(Err(PublishRefused::TooManyFlags { index }));
            }
            *more += 1;
        }

        for (subject, more) in requested {
            *pending.entry(subject).or_default() += more;
        }
        Ok(Ok(()))
    }

    fn count(
        &mut self,
        subject: SubjectTag,
        (feed, now): (FeedId, Time),
        ledger: &dyn Ledger,
    ) -> Result<u64> {
        let day = day_of(now);
        if day != self.day {
            self.day = day;
            self.counts = BTreeMap::new();
        }
        if let Some(count) = self.counts.get(&subject) {
            return Ok(*count);
        }
        let mut count = 0;
        let statements = evidence_of(ledger, subject)?.unwrap_or_default().statements;
        for row in &statements {
            if row.feed_id() == feed && day_of(row.position.time) == day {
                count += u64::from(matches!(row.placed()?.statement, Statement::Flag(_)));
            }
        }
        if statements.len() >= REMEMBERED_FROM {
            self.counts.insert(subject, count);
        }
        Ok(count)
    }
}
