//! Answers for requests of which not everything is written.

use interlock_record::{Statement, StatementId, saturating_usize};

use crate::ledger::Result;
use crate::replica::evidence::index::target;
use crate::replica::publish::fan_out::FanOut;
use crate::replica::publish::no_effect::without_effect;
use crate::replica::publish::{SaltedStatement, reader};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::idempotency::remember;
use crate::replica::step::interface::{
    IdempotencyKey, PublishRefused, Published, Repeated, SaltedDraft, StatementOutcome,
};
use crate::replica::step::work::Work;

/// A statement of a request that is not written.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SkippedStatement {
    /// Its place in the request.
    pub index: usize,
    /// The statement of this member that the answer names in its place.
    pub about: AnswerTarget,
    pub outcome: StatementOutcome,
}

/// The quota's room for a request's flags.
#[derive(Debug, Clone, Copy)]
pub(crate) struct QuotaRoom {
    /// How many may be raised now.
    pub left: u64,
    /// How many flags of other requests are signed with them.
    pub pending: u64,
}

/// What is written of a request.
pub(crate) struct WrittenPart {
    pub statements: Vec<SaltedStatement>,
    /// How many of them are flags.
    pub flags: u64,
    pub skipped: Vec<SkippedStatement>,
}

impl WrittenPart {
    /// Leaves out what would have no effect, and what the breaker would hold where the caller does not want that.
    pub(crate) fn of(
        drafts: &[SaltedDraft],
        statements: Vec<SaltedStatement>,
        room: QuotaRoom,
        feeds: &Feeds,
        work: &Work<'_>,
    ) -> Result<Result<Self, PublishRefused>> {
        let mut skipped = without_effect(drafts, reader(feeds, work))?;
        let is_flag = |index: usize| matches!(drafts[index].statement, Statement::Flag(_));

        if drafts.iter().any(|draft| draft.terms.within_quota) {
            let is_written = |index: &usize| skipped.iter().all(|it| it.index != *index);
            let flags = (0..drafts.len())
                .filter(|index| is_flag(*index))
                .filter(is_written);
            let mut fitting: Vec<usize> = flags.collect();
            let fits = saturating_usize(room.left).min(fitting.len());
            let over = fitting.split_off(fits);

            // The flags that fit use up quota too, which delays the time at which the rest has room.
            let pending = room.pending + fits as u64;
            let room_for = |flags: u64| feeds.room_at(work.now, (pending, flags));
            if over.len() == drafts.len() {
                // If there is never room for all of them, part of them will be written.
                let room_at = room_for(over.len() as u64).or_else(|| room_for(1));
                return Ok(Err(PublishRefused::OverQuota { room_at }));
            }
            skipped.extend((1..).zip(over).map(|(flags, index)| SkippedStatement {
                index,
                about: AnswerTarget::Nothing,
                outcome: StatementOutcome::OverQuota {
                    room_at: room_for(flags),
                },
            }));
            skipped.sort_by_key(|it| it.index);
        }

        let mut places = skipped.iter().map(|it| it.index).peekable();
        let mut part = Self {
            statements: Vec::new(),
            flags: 0,
            skipped: Vec::new(),
        };
        for (index, statement) in statements.into_iter().enumerate() {
            if places.next_if_eq(&index).is_none() {
                part.flags += u64::from(is_flag(index));
                part.statements.push(statement);
            }
        }
        part.skipped = skipped;
        Ok(Ok(part))
    }

    /// Appends the statements that the written ones require on their borrowers' other tags.
    pub(crate) fn fan_out(
        &mut self,
        drafts: &[SaltedDraft],
        feeds: &Feeds,
        work: &mut Work<'_>,
    ) -> Result<()> {
        for (index, draft) in drafts.iter().enumerate() {
            let is_written = self
                .skipped
                .binary_search_by_key(&index, |it| it.index)
                .is_err();
            if !is_written {
                continue;
            }
            let Some(mut seed) = draft.seed.clone() else {
                continue;
            };

            let fan_out = FanOut::of(draft, reader(feeds, work))?;
            fan_out.store(work)?;
            for statement in fan_out.statements {
                let bytes = statement
                    .encode()
                    .expect("it has no text but the checked draft's");
                self.statements.push((seed.bytes(), bytes));
            }
        }
        Ok(())
    }
}

/// Answers a request of which nothing is written: with the record and time of what stands.
pub(crate) fn answer(
    skipped: &[SkippedStatement],
    request: Option<IdempotencyKey>,
    work: &mut Work<'_>,
) -> Result<Published> {
    let (statements, outcomes) = merged(Vec::new(), skipped);
    let mut time = work.now;
    let mut sequence = 0;
    for (id, outcome) in statements.iter().zip(&outcomes) {
        let id = match outcome {
            StatementOutcome::NoEffect {
                stands: Some(stands),
                ..
            } => stands,
            _ => id,
        };
        if let Some(target) = target(&work.draft, *id)?
            && target.position.sequence > sequence
        {
            time = target.position.time;
            sequence = target.position.sequence;
        }
    }

    let unknown = IdempotencyKey::unknown(request.as_ref());
    let published = Published {
        statements,
        outcomes,
        unknown,
        time,
        sequence,
        repeated: Repeated::No,
    };
    // As after a call that fails, the key stays free for the corrected request.
    if published.refusal_of_all().is_none() {
        remember(request, &published, &mut work.draft);
    }
    Ok(published)
}

/// The statements of a request in their order, those written and those skipped, and what became of each.
pub(crate) fn merged(
    written: Vec<(StatementId, StatementOutcome)>,
    skipped: &[SkippedStatement],
) -> (Vec<StatementId>, Vec<StatementOutcome>) {
    const NOTHING: StatementId = StatementId([0; 32]);
    let count = written.len() + skipped.len();
    let mut written = written.into_iter();
    let mut places = skipped.iter().peekable();
    let mut statements = Vec::with_capacity(count);
    let mut outcomes = Vec::with_capacity(count);
    for index in 0..count {
        let (id, outcome) = match places.next_if(|it| it.index == index) {
            Some(SkippedStatement {
                about: AnswerTarget::Statement(id),
                outcome,
                ..
            }) => (*id, *outcome),
            Some(SkippedStatement { outcome, .. }) => (NOTHING, *outcome),
            None => written
                .next()
                .unwrap_or((NOTHING, StatementOutcome::InEffect)),
        };
        statements.push(id);
        outcomes.push(outcome);
    }

    for SkippedStatement { index, about, .. } in skipped {
        if let AnswerTarget::Other(other) = about {
            statements[*index] = statements[*other];
            if let StatementOutcome::NoEffect { stands, .. } = &mut outcomes[*index] {
                *stands = Some(statements[*other]);
            }
        }
    }
    (statements, outcomes)
}

/// Which statement an answer names in the place of one that was not written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AnswerTarget {
    Nothing,
    Statement(StatementId),
    /// Another of the same request, by its place.
    Other(usize),
}
