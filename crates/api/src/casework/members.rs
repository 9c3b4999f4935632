//! Counts each member's flags and what became of them. Applications and loans are never counted:
//! their issuers are confidential. An erased flag counts as raised, but what became of it does not.

use std::collections::{BTreeMap, VecDeque};

use interlock_engine::ledger::Result;
use interlock_engine::replica::{
    EntryFilter, JournalEntry, JournalEvent, SubjectEvidence, journal_floor, read_retained_journal,
};
use interlock_record::{
    Entry, FeedId, MemberId, Outcome, Position, Span, Statement, StatementId, SubjectTag, Time,
    WithdrawCause,
};
use interlock_rules::timeline::Disputes;
use interlock_store::Store;
use interlock_wire::{timestamp, v1};
use jiff::civil::Date;
use tonic::Status;

use super::follower::{JournalCursor, Progress, Summary, WINDOW, date_of};
use crate::queries::journal_stream::last_recorded_before;
use crate::queries::records::verified_record;
use crate::{CaseworkService, ReadContext, read_store};

/// A flag can be journaled before its own time if its issuer's clock is ahead.
const CLOCK_ALLOWANCE: Span = Span::from_days(1);
/// The most statements whose erasure is followed. Erasing any other changes the counts only at a restart.
const MAX_REACTIONS: usize = 400_000;

#[derive(Debug, Default)]
pub(super) struct MemberTally {
    cursor: JournalCursor,
    /// By the day on which this node accepted the statement.
    counts: BTreeMap<(Date, MemberId), Counts>,
    /// The main cursor waits for these, so there are at most as many as one step reads.
    recalls: VecDeque<RecallScan>,
    reactions: BTreeMap<SubjectTag, Vec<Reaction>>,
    /// The subjects of the reactions and their flags, which the journal omits from an erasure.
    subjects: BTreeMap<StatementId, SubjectTag>,
    /// The day on which old reactions were last dropped.
    pruned: Option<Date>,
}

#[derive(Debug, Clone, Copy, Default)]
struct Counts {
    flags: u64,
    mistakes: u64,
    disputes: u64,
    upheld: u64,
}

impl Counts {
    const fn add(&mut self, other: Self) {
        self.mistakes += other.mistakes;
        self.disputes += other.disputes;
        self.upheld += other.upheld;
    }

    const fn subtract(&mut self, other: Self) {
        self.mistakes = self.mistakes.saturating_sub(other.mistakes);
        self.disputes = self.disputes.saturating_sub(other.disputes);
        self.upheld = self.upheld.saturating_sub(other.upheld);
    }
}

/// Something that happened to a flag, and what it added to the counts of the flag's issuer.
#[derive(Debug)]
struct Reaction {
    cause: Cause,
    day: Date,
    member: MemberId,
    counts: Counts,
}

#[derive(Debug, Clone, Copy)]
enum Cause {
    /// A withdrawal, dispute or answer.
    Statement(StatementId),
    /// A recall of mistakes that may have covered this flag.
    Recall { flag: StatementId, time: Time },
}

impl Cause {
    const fn statement(self) -> StatementId {
        match self {
            Self::Statement(id) | Self::Recall { flag: id, .. } => id,
        }
    }

    /// The index of the flag in the evidence, what the cause adds to the counts of its issuer, and the
    /// position of the dispute that it opens or answers.
    fn effect(
        self,
        context: &ReadContext,
        known: &SubjectEvidence,
    ) -> Option<(usize, Counts, Option<Position>)> {
        let index = |flag| known.ids.flags.iter().position(|it| *it == flag);
        let is_mistake = |flag: usize, at| {
            context.taken_back(known)[flag] == Some((at, v1::EndedBecause::Mistake))
        };
        let mistake = Counts {
            mistakes: 1,
            ..Counts::default()
        };

        let id = match self {
            Self::Statement(id) => id,
            Self::Recall { flag, time } => {
                let flag = index(flag).filter(|flag| is_mistake(*flag, time))?;
                return Some((flag, mistake, None));
            }
        };

        let placed = known.statements.iter().find(|it| it.id == id)?;
        let flag = index(placed.statement.target()?)?;
        let position = placed.position;
        if matches!(placed.statement, Statement::Withdraw(_)) {
            return is_mistake(flag, position.time).then_some((flag, mistake, None));
        }

        let disputes = Disputes::new(context.charters.now().policies(), &known.evidence);
        let effect = disputes.all().find_map(|dispute| {
            let opened_by = dispute.opened_by.position;
            let answer = dispute.answer.filter(|it| it.position == position);
            let counts = Counts {
                disputes: u64::from(opened_by == position),
                upheld: u64::from(answer.is_some_and(|it| it.outcome != Outcome::Rejected)),
                ..Counts::default()
            };
            (opened_by == position || answer.is_some()).then_some((flag, counts, Some(opened_by)))
        });
        effect.or(Some((flag, Counts::default(), None)))
    }
}

/// A search for the flags that a recall took back as mistakes. The journal does not list them.
#[derive(Debug)]
struct RecallScan {
    cursor: JournalCursor,
    /// The recall's journal number.
    end: u64,
    day: Date,
    member: MemberId,
    time: Time,
}

impl Summary for MemberTally {
    fn step(&mut self, context: &ReadContext) -> Result<Progress> {
        if let Some(recall) = self.recalls.pop_front() {
            self.scan_recall(context, recall)?;
            return Ok(Progress::Behind);
        }
        let (entries, progress) = self.cursor.next(context, EntryFilter::All)?;
        for entry in &entries {
            self.read(context, entry)?;
        }
        self.prune(context);
        Ok(if self.recalls.is_empty() {
            progress
        } else {
            Progress::Behind
        })
    }
}

impl MemberTally {
    fn of(&mut self, day: Date, member: MemberId) -> &mut Counts {
        self.counts.entry((day, member)).or_default()
    }

    fn read(&mut self, context: &ReadContext, entry: &JournalEntry) -> Result<()> {
        if let JournalEvent::Erased { id, .. } = entry.event {
            return self.recount(context, id);
        }
        let JournalEvent::Statement {
            kind,
            id,
            subject,
            feed,
            sequence,
            place,
        } = entry.event
        else {
            return Ok(());
        };

        let day = date_of(context, entry.recorded_at);
        match kind {
            "flag" => self.of(day, feed.member).flags += 1,
            "withdraw" | "dispute" | "resolve" => {
                let known = evidence_around(context, id, subject)?;
                self.count(context, &known, Cause::Statement(id), day)?;
            }
            "recall" => {
                let place = (feed, sequence, place.index);
                let Some((from, time)) = recall_of_mistakes(&context.store, place)? else {
                    return Ok(());
                };
                let before = last_recorded_before(&context.store, from, entry.number)?;
                let cursor = JournalCursor::after(before);
                let end = entry.number;
                self.recalls.push_back(RecallScan {
                    cursor,
                    end,
                    day,
                    member: feed.member,
                    time,
                });
            }
            _ => {}
        }
        Ok(())
    }

    /// Counts a reaction for the issuer of its flag, and keeps it until that flag is erased.
    fn count(
        &mut self,
        context: &ReadContext,
        known: &SubjectEvidence,
        cause: Cause,
        day: Date,
    ) -> Result<()> {
        let Some((flag, mut counts, dispute)) = cause.effect(context, known) else {
            return Ok(());
        };

        let id = known.ids.flags[flag];
        let member = known.evidence.flags[flag].position.member;
        let placed = known.statements.iter().find(|it| it.id == id);
        let subject = placed.and_then(|it| it.statement.subject());
        if let Some((subject, opened_by)) = subject.zip(dispute)
            && context
                .evidence_reader(&context.charters.now())
                .dispute_role(subject, opened_by)?
                .is_copy
        {
            counts = Counts::default();
        }
        self.of(day, member).add(counts);

        let Some(subject) = subject else {
            return Ok(());
        };
        if self.subjects.len() >= MAX_REACTIONS {
            return Ok(());
        }
        self.subjects
            .extend([id, cause.statement()].map(|id| (id, subject)));
        self.reactions.entry(subject).or_default().push(Reaction {
            cause,
            day,
            member,
            counts,
        });
        Ok(())
    }

    /// Counts the reactions on a subject again, without a statement that was erased.
    fn recount(&mut self, context: &ReadContext, erased: StatementId) -> Result<()> {
        let Some(subject) = self.subjects.remove(&erased) else {
            return Ok(());
        };
        let known = evidence_around(context, erased, Some(subject))?;
        for Reaction {
            cause,
            day,
            member,
            counts,
        } in self.reactions.remove(&subject).unwrap_or_default()
        {
            self.of(day, member).subtract(counts);
            self.subjects.remove(&cause.statement());
            self.count(context, &known, cause, day)?;
        }
        Ok(())
    }

    /// Drops what is too old, once a day.
    fn prune(&mut self, context: &ReadContext) {
        let first_day = date_of(context, context.now().minus(WINDOW));
        while self
            .counts
            .first_key_value()
            .is_some_and(|((day, _), _)| *day < first_day)
        {
            self.counts.pop_first();
        }
        if self.pruned.replace(first_day) != Some(first_day) {
            self.reactions.retain(|_, all| {
                all.retain(|it| it.day >= first_day);
                !all.is_empty()
            });
            self.subjects
                .retain(|_, subject| self.reactions.contains_key(subject));
        }
    }

    fn scan_recall(&mut self, context: &ReadContext, mut scan: RecallScan) -> Result<()> {
        let (entries, progress) = scan.cursor.next(context, EntryFilter::All)?;
        for entry in entries.iter().filter(|entry| entry.number < scan.end) {
            if let JournalEvent::Statement {
                kind: "flag",
                id,
                subject,
                feed,
                ..
            } = entry.event
                && feed.member == scan.member
            {
                let known = evidence_around(context, id, subject)?;
                let cause = Cause::Recall {
                    flag: id,
                    time: scan.time,
                };
                self.count(context, &known, cause, scan.day)?;
            }
        }

        if progress == Progress::Behind && entries.last().is_some_and(|it| it.number < scan.end) {
            self.recalls.push_front(scan);
        }
        Ok(())
    }
}

impl CaseworkService {
    pub(super) async fn member_records(&self) -> Result<v1::ListMembersResponse, Status> {
        let start = read_store(&self.store, move |store| {
            let first = read_retained_journal(&store, 1, 1, EntryFilter::All)?
                .entries
                .pop();
            Ok(journal_floor(&store)?
                .complete_after
                .or(first.map(|it| it.recorded_at)))
        });
        let start = start.await?;
        let now = self.now();
        let since = start.unwrap_or(now).max(now.minus(WINDOW));

        let charters = self.charters.now();
        let records = charters.newest().members.iter().map(|(id, member)| {
            let record = v1::MemberRecord {
                member: id.to_string(),
                name: member.name.clone(),
                group: member.group.clone(),
                ..Default::default()
            };
            (*id, record)
        });
        let mut records: BTreeMap<_, _> = records.collect();

        let (tally, progress) = self.summaries.members.read(self).await?;
        for ((_, member), counts) in &tally.counts {
            let Some(record) = records.get_mut(member) else {
                continue;
            };
            record.flags += counts.flags;
            record.mistakes += counts.mistakes;
            record.disputes += counts.disputes;
            record.upheld += counts.upheld;
        }

        Ok(v1::ListMembersResponse {
            members: records.into_values().collect(),
            since: Some(timestamp(since)),
            counting: progress == Progress::Behind,
        })
    }
}

/// The evidence on a statement's subject; empty if that is unknown.
fn evidence_around(
    context: &ReadContext,
    id: StatementId,
    subject: Option<SubjectTag>,
) -> Result<SubjectEvidence> {
    match subject {
        Some(subject) => context.evidence_on(subject),
        None => context.evidence_with(id),
    }
}

/// For a recall of mistakes: the time of the earliest flag that is searched, and its own time.
fn recall_of_mistakes(
    store: &Store,
    (feed, sequence, index): (FeedId, u64, u32),
) -> Result<Option<(Time, Time)>> {
    let Some(record) = verified_record(store, feed, sequence)? else {
        return Ok(None);
    };

    let bytes = record
        .signed()
        .body
        .get(index as usize)
        .and_then(Entry::statement);
    let Some(Statement::Recall(recall)) = bytes.and_then(Statement::reread) else {
        return Ok(None);
    };
    let time = record.header().time;
    let from = recall.from.unwrap_or(Time::MIN).max(time.minus(WINDOW));
    let is_mistake = matches!(
        recall.cause,
        WithdrawCause::Error | WithdrawCause::SystemFault
    );
    Ok(is_mistake.then_some((from.minus(CLOCK_ALLOWANCE), time)))
}
