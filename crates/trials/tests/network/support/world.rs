//! Helpers of these tests: short ways to say things.

use interlock_engine::ledger::{Column, MemoryLedger, MetaKey};
use interlock_engine::replica::{Effect, Input, Replica, SaltedDraft, SigningPrecondition, Step};
use interlock_record::{
    FeedId, Flag, MemberId, Span, Statement, StatementId, SubjectTag, Time, VerifiedRecord,
    Withdraw, WithdrawCause, statement_id,
};
use interlock_trials::consortium::Consortium;
use interlock_trials::feed_activity;
use interlock_trials::random_statements::{hard_flag, subject};
pub(crate) use interlock_trials::raw_signer::RawSigner;
use interlock_types::claims::{CharterClaim, FrontierCompleteness, HeadClaim};

/// 2026-01-01T00:00:00Z and so many milliseconds.
pub(crate) fn at(ms: i64) -> Time {
    Time::from_micros(interlock_trials::network::START_MICROS + ms * 1_000).expect("in range")
}

pub(crate) fn secs(secs: u32) -> Span {
    Span::from_secs(secs)
}

/// A hard flag on a subject, observed at its time.
pub(crate) fn flag(number: u8, time: Time) -> Statement {
    Statement::Flag(hard_flag(subject(number), time))
}

/// The same on one of many subjects.
pub(crate) fn flag_on(number: u32, time: Time) -> Statement {
    let mut tag = [0; 32];
    tag[..4].copy_from_slice(&number.to_be_bytes());
    flag_of(|flag| flag.subject = SubjectTag(tag), 0, time)
}

pub(crate) fn flag_of(change: impl FnOnce(&mut Flag), number: u8, time: Time) -> Statement {
    let mut flag = hard_flag(subject(number), time);
    change(&mut flag);
    Statement::Flag(flag)
}

pub(crate) fn withdraw(statement: StatementId) -> Statement {
    Statement::Withdraw(Withdraw {
        statement,
        cause: WithdrawCause::Error,
    })
}

pub(crate) fn id(record: &VerifiedRecord, index: u32) -> StatementId {
    statement_id(&record.id(), index)
}

/// One replica by itself.
pub(crate) struct Lone {
    pub(crate) consortium: Consortium,
    pub(crate) feed: FeedId,
    pub(crate) replica: Replica,
    pub(crate) ledger: MemoryLedger,
    /// When the last step was.
    pub(crate) now: Time,
}

impl Lone {
    /// A replica that may sign: all others have told it that they know nothing.
    pub(crate) fn new(consortium: Consortium, feed: FeedId) -> Self {
        let ledger = MemoryLedger::default();
        let replica = open(
            &consortium,
            &ledger,
            feed,
            SigningPrecondition::Careful { last_signed: None },
        );
        let mut lone = Self {
            consortium,
            feed,
            replica,
            ledger,
            now: at(0),
        };
        lone.asked();
        lone
    }

    pub(crate) fn reopen(&mut self) {
        self.reopen_unasked(SigningPrecondition::Careful { last_signed: None });
        self.asked();
    }

    /// Gives its feed a record with applications or loans, as 0.6.0 signed it, and opens it again.
    pub(crate) fn sign_activity(
        &mut self,
        now: Time,
        statements: impl AsRef<[Statement]>,
    ) -> Vec<StatementId> {
        // The record is dated just before the step that accepts it.
        self.now = Time::from_micros(now.micros() + 1).expect("in range");
        let start = || SigningPrecondition::Careful { last_signed: None };
        let opening = self.consortium.opening(self.feed, start());
        let commit = MemoryLedger::commit;
        let ids = feed_activity::append(
            &mut self.ledger,
            commit,
            opening,
            self.now,
            statements.as_ref(),
        );
        self.reopen_unasked(start());
        self.answered();
        ids
    }

    /// Opens it again; nobody has answered it yet.
    pub(crate) fn reopen_unasked(&mut self, start: SigningPrecondition) {
        self.replica = open(&self.consortium, &self.ledger, self.feed, start);
    }

    fn asked(&mut self) {
        // A ledger's first step sets its format.
        let format = (Column::Meta, MetaKey::Format.bytes());
        let changes = self.answered().changes;
        assert!(
            changes
                .iter()
                .all(|(column, key, _)| (column, key) == format),
            "nothing has happened"
        );
    }

    /// All others tell it that they know nothing, so that it may sign.
    pub(crate) fn answered(&mut self) -> Step {
        let others = self.consortium.members().into_iter();
        let answers = others
            .filter(|member| *member != self.feed.member)
            .map(|member| self.knows_nothing(member));
        let answers = answers.collect();
        self.step(self.now, answers)
    }

    /// A peer tells that it knows no record at all.
    pub(crate) fn knows_nothing(&self, from: MemberId) -> Input {
        frontier(
            &self.replica,
            from,
            Vec::new(),
            FrontierCompleteness::Complete,
        )
    }

    pub(crate) fn step(&mut self, now: Time, inputs: Vec<Input>) -> Step {
        // Time passes, or the clock is set back.
        self.replica.note_elapsed(now.since(self.now));
        self.now = now;
        let step = self
            .replica
            .step(&self.ledger, now, inputs)
            .expect("memory does not fail");
        self.ledger.commit(&step.changes);
        step
    }

    pub(crate) fn take(&mut self, now: Time, records: &[&VerifiedRecord]) -> Step {
        let inputs = records.iter().map(|record| {
            let from = record.header().feed.member;
            Input::Records {
                from,
                records: vec![(*record).clone()],
            }
        });
        self.step(now, inputs.collect())
    }

    pub(crate) fn tick(&mut self, now: Time) -> Step {
        self.step(now, vec![Input::Tick])
    }
}

fn open(
    consortium: &Consortium,
    ledger: &MemoryLedger,
    feed: FeedId,
    start: SigningPrecondition,
) -> Replica {
    Replica::open(ledger, consortium.opening(feed, start)).expect("opens")
}

/// A peer with the same charters as `to` announces heads, without signatures.
pub(crate) fn frontier(
    to: &Replica,
    from: MemberId,
    heads: Vec<HeadClaim>,
    extent: FrontierCompleteness,
) -> Input {
    Input::Frontier {
        from,
        heads,
        charters: CharterClaim::of(to.charters()),
        extent,
        signed: Vec::new(),
    }
}

pub(crate) fn drafts(statements: Vec<Statement>) -> Vec<SaltedDraft> {
    statements
        .into_iter()
        .map(|statement| SaltedDraft::new([9; 16], statement))
        .collect()
}

pub(crate) fn pulls(step: &Step) -> usize {
    step.effects
        .iter()
        .filter(|effect| matches!(effect, Effect::Pull { .. }))
        .count()
}
