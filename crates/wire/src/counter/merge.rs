//! Merges two states of one entry, after the counter's database has lost one of them.

use prost::Message as _;
use sha2::{Digest as _, Sha256};

use super::{Copies, Entry, EntryCopy, EntryDispute, MAX_EARLIER_DISPUTES, Tombstone};
use crate::v1::{ActivityKind, Outcome, WithdrawCause};

impl EntryCopy {
    /// The entry, unless the copy is damaged.
    pub fn read(&self) -> Option<Entry> {
        Entry::decode(&self.entry[..]).ok()
    }

    /// The name of this state of the entry in a list of changes.
    pub fn digest(&self) -> u64 {
        Sha256::digest(&self.entry)
            .first_chunk()
            .copied()
            .map_or(0, u64::from_be_bytes)
    }
}

impl Copies {
    /// The entries of the copies that are not damaged.
    pub fn read_entries(&self) -> impl Iterator<Item = Entry> {
        self.entries.iter().filter_map(EntryCopy::read)
    }
}

impl Tombstone {
    /// Since when a loan without an entry is barred, given the tombstones of its ids. The latest decides.
    pub fn barred_since(tombstones: impl IntoIterator<Item = Self>) -> Option<i64> {
        tombstones
            .into_iter()
            .max_by_key(|it| it.at)
            .filter(|it| it.bars_loan)
            .map(|it| it.at)
    }

    /// Whether it replaces another tombstone of the same id.
    pub fn supersedes(&self, other: &Self) -> bool {
        let rank = |it: &Self| {
            (
                it.at,
                it.loan.map(|it| (it.closed_until, it.reported_at > 0)),
            )
        };
        rank(self) > rank(other)
    }

    /// Whether it applies to this entry. A case that is recorded again outlives its tombstone, and so
    /// does a link that is used again.
    pub fn deletes(&self, entry: &Entry) -> bool {
        let is_used_since = entry.is_link() && entry.observed_at > self.at;
        self.id == entry.id && entry.created_at <= self.at && !is_used_since
    }
}

impl Entry {
    /// The later of two states of one entry, with the disputes and applications of both, and the answer of `self`.
    /// Callers leave out a state that has expired, which only its row shows.
    #[must_use]
    pub fn merged(&self, other: &Self) -> Self {
        let answer = self.answer.clone();
        let (kept, dropped) = if other.outranks(self) {
            (other, self)
        } else {
            (self, other)
        };
        let changed_at = self.changed_at.max(other.changed_at);
        let mut merged = Self {
            answer,
            changed_at,
            ..kept.clone()
        };

        for id in &dropped.applications {
            if !kept.applications.contains(id) && !kept.unlinked.contains(id) {
                merged.applications.push(id.clone());
                merged.observed_at = merged.observed_at.max(dropped.observed_at);
            }
        }

        if kept.kind() == ActivityKind::Applied && dropped.changed_at > kept.changed_at {
            // This is all that the later check would have changed without the loss.
            if kept
                .documents
                .iter()
                .all(|it| dropped.documents.contains(it))
            {
                merged.documents.clone_from(&dropped.documents);
            }
            if dropped.senders == [0] {
                merged.senders = vec![0];
            }
        }

        if dropped.created_at < kept.created_at && !dropped.stands_for(kept.id_type()) {
            merged.add_disputes(&dropped.dispute_results().collect::<Vec<_>>(), None);
        } else {
            merged.add_disputes(&dropped.earlier_disputes, dropped.dispute.as_ref());
        }
        merged
    }

    /// Whether merging `other` into it changes nothing.
    pub fn covers(&self, other: &Self) -> bool {
        self.merged(other) == *self
    }

    fn outranks(&self, other: &Self) -> bool {
        if self.repeats(other) || other.repeats(self) {
            return other.repeats(self);
        }
        // A check may have changed an application whose close, or later recording, was lost.
        let is_same = self.kind() == ActivityKind::Applied && self.created_at == other.created_at;
        let rank = |it: &Self, rival: &Self| {
            let is_closed = self.recorded_at == other.recorded_at && it.closed_at.is_some();
            // A stolen identity's application can still be closed as a mistake, and then be recorded again.
            let is_revoked = it.is_disowned
                && rival.changed_at > it.changed_at
                && (rival.is_retracted()
                    || rival.earlier_disputes.len() > it.earlier_disputes.len());
            let is_upheld = it.cause() == WithdrawCause::DisputeUpheld && !is_revoked;
            (
                is_upheld,
                is_same.then_some((it.generation, is_closed)),
                it.changed_at,
            )
        };
        rank(self, other) > rank(other, self)
    }

    /// Whether a check has recorded it only because the database had lost `earlier`.
    fn repeats(&self, earlier: &Self) -> bool {
        let is_recorded_twice = if self.created_at == earlier.created_at {
            // An entry that was stored without a generation has 0.
            self.generation > 0
                && self.generation == earlier.generation
                && self.recorded_at > earlier.recorded_at
        } else {
            self.created_at > earlier.created_at
        };
        let adds_nothing = if self.is_link() {
            self.applications
                .iter()
                .all(|id| earlier.applications.contains(id))
        } else {
            self.kind() == ActivityKind::Applied && earlier.stands_for(self.id_type())
        };
        is_recorded_twice && adds_nothing && self.closed_at.is_none()
    }

    fn add_disputes(&mut self, earlier: &[EntryDispute], current: Option<&EntryDispute>) {
        for (index, dispute) in earlier.iter().chain(current).enumerate() {
            let is_same =
                |it: &EntryDispute| it.member == dispute.member && it.since == dispute.since;
            // Under a stepped clock, a member can open several at one instant.
            let repeats = earlier[..index].iter().filter(|it| is_same(it)).count();
            let is_earlier = index < earlier.len();
            let count = self.earlier_disputes.len();
            let is_forgotten =
                count >= MAX_EARLIER_DISPUTES && dispute.since <= self.earlier_disputes[0].since;
            let all = self.earlier_disputes.iter_mut().chain(&mut self.dispute);
            let known = all.enumerate().filter(|(_, it)| is_same(it)).nth(repeats);
            match known {
                Some((position, known)) => {
                    known.complete_from(dispute);
                    if is_earlier && position == count {
                        self.earlier_disputes.extend(self.dispute.take());
                    }
                }
                None if is_forgotten => {}
                None if is_earlier => self.earlier_disputes.push(dispute.clone()),
                None => self.add_current_dispute(dispute),
            }
        }
        self.earlier_disputes.sort_by_key(|it| it.since);
        let surplus = self
            .earlier_disputes
            .len()
            .saturating_sub(MAX_EARLIER_DISPUTES);
        self.earlier_disputes.drain(..surplus);
    }

    /// Drops an unanswered dispute that could be opened only because the counter had lost a close or
    /// another dispute. The owner could not answer it.
    fn add_current_dispute(&mut self, dispute: &EntryDispute) {
        if dispute.answered_at.is_none() && self.closed_at.is_some_and(|at| at < dispute.since) {
            return;
        }
        let mut both: Vec<_> = self
            .dispute
            .take()
            .into_iter()
            .chain([dispute.clone()])
            .collect();
        both.sort_by_key(|it| {
            (
                it.outcome() == Outcome::Rejected,
                it.answered_at.is_none(),
                it.since,
            )
        });
        self.dispute = Some(both.remove(0));
        self.earlier_disputes
            .extend(both.into_iter().filter(|it| it.answered_at.is_some()));
    }
}

impl EntryDispute {
    /// Takes the earlier answer, and the fields that a copy lacks.
    fn complete_from(&mut self, other: &Self) {
        if other
            .answered_at
            .is_some_and(|at| self.answered_at.is_none_or(|own| at < own))
        {
            self.answered_at = other.answered_at;
            self.outcome = other.outcome;
        }
        if self.subject.is_empty() {
            self.subject.clone_from(&other.subject);
            self.token.clone_from(&other.token);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn application(at: i64) -> Entry {
        Entry {
            kind: ActivityKind::Applied.into(),
            recorded_at: at,
            observed_at: at,
            created_at: at,
            changed_at: at,
            ..Entry::default()
        }
    }

    fn disputed(entry: &Entry, since: i64) -> Entry {
        let dispute = EntryDispute {
            since,
            deadline: since + 100,
            ..EntryDispute::default()
        };
        Entry {
            dispute: Some(dispute),
            ..entry.clone()
        }
    }

    fn answered(entry: &Entry, outcome: Outcome, at: i64) -> Entry {
        let answer = |it| EntryDispute {
            answered_at: Some(at),
            outcome: outcome.into(),
            ..it
        };
        Entry {
            dispute: entry.dispute.clone().map(answer),
            ..entry.clone()
        }
    }

    fn closed(entry: &Entry, cause: WithdrawCause, at: i64) -> Entry {
        Entry {
            closed_at: Some(at),
            cause: cause.into(),
            changed_at: at,
            ..entry.clone()
        }
    }

    fn resumed(entry: &Entry, changed_at: i64) -> Entry {
        let mut all: Vec<_> = entry.dispute_results().collect();
        let earlier_disputes = all.split_off(all.len().saturating_sub(MAX_EARLIER_DISPUTES));
        let generation = entry.generation + 1;
        Entry {
            earlier_disputes,
            generation,
            changed_at,
            ..application(entry.created_at)
        }
    }

    #[track_caller]
    fn assert_merges(a: &Entry, b: &Entry, expected: &Entry) {
        assert_eq!([&a.merged(b), &b.merged(a)], [expected; 2]);
        assert!(expected.covers(a) && expected.covers(b));
    }

    #[test]
    fn every_state_covers_the_earlier_ones() {
        for seed in 0..8 {
            let mut states = vec![application(1)];
            for step in 2..60_u8 {
                let (last, at) = (&states[states.len() - 1], i64::from(step));
                let next = match Sha256::digest([seed, step])[0] % 3 {
                    _ if last.closed_at.is_some() => resumed(last, at),
                    0 | 1 if last.dispute.is_none() => disputed(last, at),
                    0 if last.open_dispute(at).is_some() => answered(last, Outcome::Rejected, at),
                    _ => closed(last, WithdrawCause::Repaid, at),
                };
                states.push(next.clone());
                for earlier in &states {
                    assert_merges(earlier, &next, &next);
                }
            }
        }
    }

    #[test]
    fn a_link_keeps_a_lost_application_but_not_a_removed_one() {
        let link = |ids: &[u8], at| Entry {
            applications: ids.iter().map(|it| vec![*it]).collect(),
            observed_at: at,
            changed_at: at,
            ..Entry::default()
        };
        assert_merges(&link(&[1, 2], 2), &link(&[1, 3], 3), &link(&[1, 3, 2], 3));
        let corrected = Entry {
            unlinked: vec![vec![2]],
            ..link(&[1], 3)
        };
        assert_merges(&link(&[1, 2], 2), &corrected, &corrected);
        let tombstone = Tombstone {
            id: Vec::new(),
            at: 2,
            ..Tombstone::default()
        };
        assert!(tombstone.deletes(&link(&[1], 2)) && !tombstone.deletes(&link(&[1, 3], 3)));
    }

    #[test]
    fn two_disputes_at_one_instant_stay_apart() {
        let first = disputed(&application(1), 2);
        let second = disputed(&resumed(&closed(&first, WithdrawCause::Repaid, 2), 3), 2);
        assert_merges(&first, &second, &second);
    }

    #[test]
    fn a_change_to_a_stale_entry_undoes_no_close() {
        let stale = application(1);
        let repaid = closed(&stale, WithdrawCause::Repaid, 2);
        assert_merges(&repaid, &disputed(&stale, 3), &repaid);
        let upheld = closed(&stale, WithdrawCause::DisputeUpheld, 2);
        assert_merges(
            &upheld,
            &resumed(&stale, 3),
            &Entry {
                changed_at: 3,
                ..upheld.clone()
            },
        );
    }

    #[test]
    fn a_check_of_a_stale_application_only_adds_its_documents_and_sender() {
        let stale = Entry {
            senders: vec![7],
            ..application(1)
        };
        let checked = |it: &Entry| Entry {
            documents: vec![vec![9]],
            senders: vec![0],
            changed_at: 5,
            ..it.clone()
        };
        let again = |at| Entry {
            created_at: 1,
            generation: 1,
            ..application(at)
        };
        for (lost, found) in [
            (closed(&stale, WithdrawCause::Repaid, 2), stale.clone()),
            (again(3), stale.clone()),
            (again(3), again(5)),
            (stale.clone(), application(5)),
        ] {
            assert_merges(&lost, &checked(&found), &checked(&lost));
        }
    }

    #[test]
    fn a_mistake_replaces_a_conceded_theft() {
        let upheld = closed(
            &disputed(&application(1), 2),
            WithdrawCause::DisputeUpheld,
            3,
        );
        let mistake = Entry {
            cause: WithdrawCause::Error.into(),
            changed_at: 4,
            ..upheld.clone()
        };
        let stolen = Entry {
            is_disowned: true,
            ..upheld
        };
        for later in [resumed(&mistake, 5), mistake] {
            assert_merges(&stolen, &later, &later);
        }
    }

    #[test]
    fn of_two_disputes_the_better_one_for_the_borrower_stays_current() {
        let [first, second] = [2, 4].map(|since| disputed(&application(1), since));
        assert_merges(&first, &second, &first);
        let upheld = answered(&second, Outcome::Upheld, 5);
        assert_merges(&first, &upheld, &upheld);
        assert_merges(&answered(&second, Outcome::Rejected, 6), &upheld, &upheld);
        let rejected = answered(&first, Outcome::Rejected, 3);
        let earlier_disputes = rejected.dispute_results().collect();
        assert_merges(
            &rejected,
            &second,
            &Entry {
                earlier_disputes,
                ..second.clone()
            },
        );
    }

    #[test]
    fn a_repeated_application_keeps_its_date_unless_it_had_ended() {
        let (first, second) = (disputed(&application(1), 2), application(5));
        assert_merges(
            &first,
            &second,
            &Entry {
                changed_at: 5,
                ..first.clone()
            },
        );
        let mistake = closed(&first, WithdrawCause::Error, 3);
        let earlier_disputes = mistake.dispute_results().collect();
        assert_merges(
            &mistake,
            &second,
            &Entry {
                earlier_disputes,
                ..second.clone()
            },
        );
        let tombstone = Tombstone {
            id: Vec::new(),
            at: 1,
            ..Tombstone::default()
        };
        assert!(tombstone.deletes(&first) && !tombstone.deletes(&second));
    }
}
