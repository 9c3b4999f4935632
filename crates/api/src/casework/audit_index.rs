//! Finds audit entries by subject, and knows who owns what and which wrongful measures are remedied.

use std::collections::{BTreeSet, VecDeque};

use interlock_engine::ledger::Result;
use interlock_engine::local::AuditDetail;
use interlock_record::{Measure, SubjectTag, Time};
use interlock_types::audit::AuditFacts;

use super::colleagues::SsoUsers;
use super::follower::{Progress, Summary, WINDOW, next_audit_entries};
use super::own_requests::DecidedRequests;
use super::owners::Owners;
use crate::ReadContext;
use crate::responses::instant;

/// The audit log's name for `MarkRemedied`.
pub(super) const REMEDIED: &str = "REMEDIED";
/// The most entries that are indexed, at 16 bytes each. Older ones are dropped.
const MAX_INDEXED: usize = 1 << 20;

#[derive(Debug, Default)]
pub(super) struct AuditIndex {
    /// The number of the last entry read.
    last: u64,
    /// The subject's prefix and the number of each entry that has a subject, oldest first.
    entries: VecDeque<(u64, u64)>,
    /// The names of the actions that occur.
    pub acts: BTreeSet<String>,
    pub decisions: DecidedRequests,
    pub owners: Owners,
    pub sso_users: SsoUsers,
    /// Whether entries were dropped.
    pub is_truncated: bool,
    /// The end and subject of each remedied measure. Unlike journal numbers, they survive a restore.
    remedied: BTreeSet<(Time, SubjectTag)>,
}

impl AuditIndex {
    /// The numbers of the entries that may be about these tags, latest first.
    pub(super) fn candidates(&self, tags: &BTreeSet<SubjectTag>) -> impl Iterator<Item = u64> {
        let prefixes: Vec<u64> = tags.iter().copied().map(prefix).collect();
        let entries = self.entries.iter().rev();
        entries
            .filter(move |(it, _)| prefixes.contains(it))
            .map(|(_, number)| *number)
    }

    pub(super) fn is_remedied(&self, subject: SubjectTag, ended: Time) -> bool {
        self.remedied.contains(&(ended, subject))
    }
}

/// The detail of a [`REMEDIED`] entry.
pub(super) fn remedy_detail(measure: Measure, ended: Time) -> AuditDetail {
    let facts = AuditFacts {
        measure: Some(measure.number().into()),
        ended_at: Some(ended.micros()),
        ..AuditFacts::default()
    };
    AuditDetail {
        text: format!("{measure} that ended at {ended}"),
        facts,
    }
}

impl Summary for AuditIndex {
    fn step(&mut self, context: &ReadContext) -> Result<Progress> {
        let (entries, progress) = next_audit_entries(context, &mut self.last)?;
        for entry in entries {
            if entry.at.is_some() {
                self.acts.insert(entry.act.clone());
            }
            self.decisions.add(&entry, context)?;
            self.owners.add(&entry);
            self.sso_users.add(&entry);

            let Some(subject) = SubjectTag::from_slice(&entry.subject) else {
                continue;
            };
            if self.entries.len() == MAX_INDEXED {
                self.entries.pop_front();
                self.is_truncated = true;
            }
            self.entries.push_back((prefix(subject), entry.number));
            if entry.act == REMEDIED {
                let ended = instant(entry.ended_at);
                self.remedied.extend(ended.map(|ended| (ended, subject)));
            }
        }

        self.owners.trim(context)?;
        let start = context.now().minus(WINDOW);
        self.sso_users.forget_before(start);
        while self
            .remedied
            .first()
            .is_some_and(|(ended, _)| *ended < start)
        {
            self.remedied.pop_first();
        }

        Ok(progress)
    }
}

fn prefix(tag: SubjectTag) -> u64 {
    u64::from_be_bytes(*tag.0.first_chunk().expect("a tag has 32 bytes"))
}
