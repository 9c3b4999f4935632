//! The rows that a batch has read, with its changes on top.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_record::{MemberId, Span, saturating_i64};
use interlock_rules::charter::Charters;
use interlock_rules::policy::Policy;
use interlock_wire::counter::{Changes, Entry, Recovery, SubjectRow, time};
use prost::{DecodeError, Message as _};

use crate::changes::Touched;
use crate::links::Links;
use crate::store::{
    ChangeRows, Commit, History, HistoryQuery, IndexRows, Pseudonym, Query, RECOVERY_KEY, Range,
    Snapshot, StampClock,
};
use crate::{index, retention};

/// The stored settings, verified.
#[derive(Debug)]
pub struct Consortium {
    /// The version of the tables. An instance migrates schema 1 before it runs a call.
    pub schema: u8,
    /// The revision of the stored settings.
    pub revision: i64,
    /// When the counter was first set up, in microseconds.
    pub created_at: i64,
    /// The known charter versions.
    pub charters: Charters,
    /// The file that `charters` was read from.
    pub file: String,
    /// The recovery from the last loss.
    pub recovery: Recovery,
}

/// The rows that a batch of calls has read and changed.
pub struct Transaction {
    /// The time of the last read, in microseconds.
    pub now: i64,
    /// The settings that the transaction started with.
    pub consortium: Arc<Consortium>,
    pub(crate) usage: BTreeMap<String, (i64, i64)>,
    pub(crate) commit: Commit,
    /// The recovery, with this transaction's changes.
    pub recovery: Recovery,
    pub(crate) histories: BTreeMap<HistoryQuery, History>,
    pub(crate) touched: Touched,
    /// Whether entries keep their stamps and leave no tombstones, because nothing will be committed.
    pub(crate) is_dry_run: bool,
    /// How many entries each member's copies have added or changed.
    pub restored: BTreeMap<MemberId, u64>,
    /// The source of stamps, which all transactions of an instance share.
    pub stamps: StampClock,
    pub(crate) links: Links,
    pub(crate) ranges: ReadRanges,
    changes: BTreeMap<String, Changes>,
    subjects: BTreeMap<Pseudonym, Subject>,
}

/// The index rows that the store has returned for each range.
#[derive(Default)]
pub(crate) struct ReadRanges(pub BTreeMap<Range, IndexRows>);

impl ReadRanges {
    pub(crate) fn contains(&self, range: &Range) -> bool {
        self.0.contains_key(range)
    }

    /// Whether the store may have rows beyond the range's limit.
    pub(crate) fn is_cut(&self, range: &Range) -> bool {
        self.0
            .get(range)
            .is_some_and(|rows| rows.len() == range.limit)
    }
}

#[derive(Default)]
struct Subject {
    version: i64,
    row: SubjectRow,
    /// Set once the row has changed.
    due_at: Option<i64>,
}

impl Transaction {
    /// A transaction that has read nothing yet.
    pub fn new(consortium: Arc<Consortium>) -> Self {
        let recovery = consortium.recovery.clone();
        Self {
            now: 0,
            consortium,
            usage: BTreeMap::new(),
            commit: Commit::default(),
            recovery,
            histories: BTreeMap::new(),
            touched: Touched::default(),
            is_dry_run: false,
            restored: BTreeMap::new(),
            stamps: StampClock::default(),
            links: Links::default(),
            changes: BTreeMap::new(),
            subjects: BTreeMap::new(),
            ranges: ReadRanges::default(),
        }
    }

    /// Adds what the store has returned for a query.
    ///
    /// # Errors
    /// If a row is damaged.
    pub fn load(&mut self, query: Query, snapshot: Snapshot) -> Result<(), DecodeError> {
        self.now = snapshot.now;
        self.usage = snapshot.usage;

        for (subject, (version, value)) in snapshot.subjects {
            let row = SubjectRow::decode(&value[..])?;
            self.subjects.entry(subject).or_insert(Subject {
                version,
                row,
                due_at: None,
            });
        }
        self.add_empty_rows(query.subjects);

        for (range, rows) in query.ranges.into_iter().zip(snapshot.ranges) {
            self.links.load(&range, &rows);
            self.ranges.0.insert(range, rows);
        }
        self.histories
            .extend(query.histories.into_iter().zip(snapshot.histories));
        Ok(())
    }

    /// Notes that these subjects have no row, unless one has been read.
    pub(crate) fn add_empty_rows(&mut self, subjects: impl IntoIterator<Item = Pseudonym>) {
        for subject in subjects {
            self.subjects.entry(subject).or_default();
        }
    }

    /// Removes from a query what has been read.
    pub fn skip_loaded(&self, query: &mut Query) {
        query.subjects.retain(|it| !self.subjects.contains_key(it));
        query.ranges.retain(|it| !self.ranges.contains(it));
        query
            .histories
            .retain(|it| !self.histories.contains_key(it));
    }

    /// The pseudonyms whose rows have been read.
    pub fn subjects(&self) -> Vec<Pseudonym> {
        self.subjects.keys().cloned().collect()
    }

    /// A subject's row, if it has been read.
    pub fn row(&self, subject: &[u8]) -> Option<&SubjectRow> {
        self.subjects.get(subject).map(|it| &it.row)
    }

    pub(crate) fn entry(&self, member: &str, subject: &[u8], id: &[u8]) -> Option<&Entry> {
        self.row(subject)?
            .entries
            .iter()
            .find(|it| it.id == id && it.member == member)
    }

    /// The keys and values in a range, in order. Rows that this batch has added may exceed its limit.
    pub fn range(&self, range: &Range) -> Vec<(&[u8], &[u8])> {
        let changes = &self.commit.index;
        let stored = self
            .ranges
            .0
            .get(range)
            .into_iter()
            .flatten()
            .map(|(key, value)| (key, value))
            .filter(|(key, _)| !changes.contains_key(*key));
        let added = changes
            .range(range.start()..range.end())
            .filter_map(|(key, value)| Some((key, value.as_ref()?)));
        let mut rows: Vec<_> = stored
            .chain(added)
            .map(|(key, value)| (&key[..], &value[..]))
            .collect();
        rows.sort_unstable();
        rows
    }

    /// The subjects that the index rows in a range name.
    pub(crate) fn subjects_in(&self, range: &Range) -> impl Iterator<Item = Pseudonym> + use<'_> {
        let rows = self.range(range).into_iter();
        rows.map(|(_, value)| index::split(value).0.to_vec())
    }

    /// The last key that was read of a range, if the store may have more.
    pub(crate) fn cut_at(&self, range: &Range) -> Option<&[u8]> {
        if !self.ranges.is_cut(range) {
            return None;
        }
        let rows = self.ranges.0.get(range)?;
        rows.iter().map(|(key, _)| &key[..]).max()
    }

    /// Changes a row that has been read, and its index rows. Unlike `update`, it tells no owner.
    ///
    /// # Panics
    /// If the row has not been read.
    pub fn rewrite(&mut self, subject: &[u8], change: impl FnOnce(&mut SubjectRow)) {
        let Subject { row, due_at, .. } = self
            .subjects
            .get_mut(subject)
            .expect("the operation has asked for the row");
        let mut old = index::derive(subject, row);
        *due_at = Some(retention::apply(row, self.now, change));
        // Set afterwards, because the change may replace the whole row.
        row.layout = index::RING_LAYOUT;

        for (key, value) in index::derive(subject, row) {
            if old.remove(&key).as_ref() != Some(&value) {
                self.links.set(&key, Some(&value));
                self.commit.index.insert(key, Some(value));
            }
        }
        for key in old.into_keys() {
            self.links.set(&key, None);
            self.commit.index.insert(key, None);
        }
    }

    /// Changes only the answers in a row. They affect neither its index rows nor its retention, and are in
    /// no copy, so no owner needs to be told.
    pub(crate) fn change_answers(&mut self, subject: &[u8], change: impl FnOnce(&mut SubjectRow)) {
        match self.subjects.get_mut(subject) {
            Some(Subject {
                row,
                due_at: Some(_),
                ..
            }) => change(row),
            _ => self.rewrite(subject, change),
        }
    }

    /// The current time, made later than every earlier stamp and than the last detected loss.
    pub(crate) fn stamp(&self) -> i64 {
        self.stamps
            .next(self.now.max(self.recovery.detected_at + 1))
    }

    /// The row that the commit adds to a member's list of changes. Even an empty one gets a mark.
    pub(crate) fn changes_of(&mut self, member: &str) -> &mut Changes {
        self.changes.entry(member.to_owned()).or_default()
    }

    /// The policy in force.
    pub fn policy(&self) -> &Policy {
        self.consortium.charters.policy_at(time(self.now))
    }

    /// The number of the current day in UTC.
    pub(crate) const fn day(&self) -> i64 {
        self.now / Span::from_days(1).micros()
    }

    /// What an account has used today.
    pub fn used(&self, account: &str) -> i64 {
        let stored = self
            .usage
            .get(account)
            .filter(|(day, _)| *day >= self.day());
        stored.map_or(0, |(_, used)| *used)
            + self
                .commit
                .charges
                .get(account)
                .map_or(0, |(amount, _)| *amount)
    }

    /// Charges an account, unless that would exceed its daily limit.
    pub(crate) fn charge(&mut self, account: &str, amount: usize, limit: u64) -> bool {
        let [amount, limit] = [amount as u64, limit].map(saturating_i64);
        let fits = self.used(account) + amount <= limit;
        if fits {
            let charge = self.commit.charges.entry(account.to_owned()).or_default();
            *charge = (charge.0 + amount, limit);
        }
        fits
    }

    /// The commit, or `None` if nothing has changed. `random_token` tells it apart from a lost commit.
    pub fn finish(self, random_token: impl FnOnce() -> u64) -> Option<Commit> {
        let changes = ChangeRows {
            token: random_token(),
            at: self.stamp(),
            by_member: self
                .changes
                .iter()
                .map(|(member, it)| (member.clone(), it.encode_to_vec()))
                .collect(),
        };
        let mut commit = Commit {
            day: self.day(),
            revision: self.consortium.revision,
            changes: Some(changes),
            ..self.commit
        };
        if self.recovery != self.consortium.recovery {
            commit
                .index
                .insert(RECOVERY_KEY.to_vec(), Some(self.recovery.encode_to_vec()));
        }

        for (
            subject,
            Subject {
                version,
                row,
                due_at,
            },
        ) in self.subjects
        {
            if let Some(due_at) = due_at {
                let is_empty =
                    row.entries.is_empty() && row.disputes.is_empty() && row.defaults.is_empty();
                commit.subjects.push((
                    subject.clone(),
                    (!is_empty).then(|| row.encode_to_vec()),
                    due_at,
                ));
            }
            commit.read.push((subject, version));
        }

        let changes_nothing = commit.subjects.is_empty()
            && commit.index.is_empty()
            && commit.questions.is_empty()
            && commit.charters.is_none();
        if changes_nothing {
            // A batch that only needs marks must not conflict with every check of the people that it has read.
            commit.read.clear();
            return (!self.changes.is_empty()).then_some(commit);
        }
        Some(commit)
    }
}
