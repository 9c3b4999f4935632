//! A day of a small consortium. Every member raises flags, withdraws some, records applications and
//! loans, and erases its flags after their retention. The node under test does so through its replica;
//! the others are only signers.

use std::collections::BTreeMap;

use anyhow::{Context as _, bail};
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{
    CounterEntry, Effect, IdempotencyKey, Input, LoanBatch, LoanReport, LoanResult, RetentionRound,
    SaltedDraft, Seed, WriteOutcome,
};
use interlock_record::{
    Digest, Erase, EraseGround, FeedHead, FeedId, Flag, IdType, MAX_STATEMENTS, Measure, Seen,
    SeenHead, Severity, Span, Statement, StatementId, SubjectTag, Time, Withdraw, WithdrawCause,
    hex, statement_id,
};
use interlock_trials::consortium::{Consortium, Shape, feed};
use interlock_trials::dice::Dice;
use interlock_trials::network::START_MICROS;
use interlock_trials::random_statements::hard_flag;
use interlock_types::loans::{LoanState, LoanStatus};

use super::node::Node;
use crate::harness::population::sign;

const MEMBERS: u32 = 4;
const RETENTION_DAYS: u16 = 365;
/// Of flags after their end, and of the journal and idempotency keys.
pub(super) const RETENTION: Span = Span::from_days(RETENTION_DAYS);
/// The `max_life` of an OVERDUE flag in the sample policy.
const FLAG_DAYS: u16 = 180;
/// Every third flag is withdrawn after this many days.
const WITHDRAWN_AFTER_DAYS: u16 = 20;
/// Loans are repaid after this many days.
const LOAN_DAYS: u16 = 180;
const FLAGS_PER_LOAN: u64 = 2;
/// New borrowers per day, for each flag that a member raises per day.
const BORROWERS_PER_FLAG: u64 = 10;
/// A borrower is active for this many days.
const ACTIVE_DAYS: u64 = 60;

pub(super) fn consortium() -> Consortium {
    // The sample policy is a file of its own; in a charter, its tables are below `policy`.
    let policy = include_str!("../../../../../node-config/policy.toml")
        .lines()
        .map(|line| {
            let name = line.trim_start_matches('[');
            let brackets = &line[..line.len() - name.len()];
            if brackets.is_empty() {
                format!("{line}\n")
            } else {
                format!("{brackets}policy.{name}\n")
            }
        });
    let limits = format!("[limits]\nmin_keep = \"30d\"\nretention = \"{RETENTION_DAYS}d\"\n");
    let policy = format!("{limits}[policy]\n{}", policy.collect::<String>());
    Consortium::new(&Shape {
        members: MEMBERS,
        policy: &policy,
        ..Shape::default()
    })
}

pub(super) struct Load<'a> {
    consortium: &'a Consortium,
    flags: u64,
    dice: Dice,
    /// The heads of the other members' feeds.
    others: BTreeMap<FeedId, FeedHead>,
    /// What each member will say on a later day.
    planned: BTreeMap<(u16, FeedId), Vec<Statement>>,
    /// The repayments that the node under test will report.
    repayments: BTreeMap<u16, Vec<LoanReport>>,
    day: u16,
    /// Microseconds since the start of that day.
    micros: i64,
}

impl<'a> Load<'a> {
    pub(super) fn new(consortium: &'a Consortium, flags: u64) -> Self {
        Self {
            consortium,
            flags,
            dice: Dice::new(1),
            others: (1..MEMBERS)
                .map(|member| (feed(member, 1), FeedHead::empty()))
                .collect(),
            planned: BTreeMap::new(),
            repayments: BTreeMap::new(),
            day: 0,
            micros: 0,
        }
    }

    /// The borrowers who are active on a day.
    pub(super) fn borrowers(&self, day: u16) -> Vec<SubjectTag> {
        let per_day = self.flags * BORROWERS_PER_FLAG;
        (0..ACTIVE_DAYS * per_day)
            .map(|number| tag(u64::from(day) * per_day + number))
            .collect()
    }

    pub(super) fn run_day(&mut self, day: u16, node: &mut Node<'_>) -> anyhow::Result<()> {
        self.day = day;
        self.micros = 0;
        node.settle(self.now())?;
        self.erase_expired(node)?;
        self.publish(node)?;
        self.report_loans(node)?;
        let others: Vec<FeedId> = self.others.keys().copied().collect();
        for feed in &others {
            self.receive(*feed, node)?;
        }
        self.confirm(&others, node)?;
        node.settle(self.now())
    }

    /// A time after all earlier ones.
    fn now(&mut self) -> Time {
        self.micros += 1_000_000;
        let start = Time::from_micros(START_MICROS + self.micros).expect("a time of this century");
        start.plus(Span::from_days(self.day))
    }

    fn bytes<const N: usize>(&mut self) -> [u8; N] {
        random_bytes(&mut self.dice)
    }

    fn borrower(&mut self) -> SubjectTag {
        let per_day = self.flags * BORROWERS_PER_FLAG;
        tag(u64::from(self.day) * per_day + self.dice.below(ACTIVE_DAYS * per_day))
    }

    /// A case number; another member's is a digest.
    fn case(&mut self, feed: FeedId) -> String {
        if feed == own() {
            format!("L-{:012}", self.dice.below(1 << 39))
        } else {
            hex(&self.bytes::<16>())
        }
    }

    /// A member's new flags.
    fn news(&mut self, feed: FeedId) -> Vec<Statement> {
        let now = self.now();
        let mut statements = Vec::new();
        for number in 0..self.flags {
            let severity = if number % 2 == 0 {
                Severity::High
            } else {
                Severity::Medium
            };
            let subject = self.borrower();
            let case_ref = Some(self.case(feed));
            statements.push(Statement::Flag(Flag {
                severity,
                case_ref,
                ..hard_flag(subject, now)
            }));
        }
        statements
    }

    /// Plans what follows from a flag. The node under test finds its erasures itself.
    fn follow_up(&mut self, feed: FeedId, statement: &Statement, id: StatementId) {
        if !matches!(statement, Statement::Flag(_)) {
            return;
        }

        let is_withdrawn = self.dice.below(3) == 0;
        let mut plan = |days: u16, statement| {
            self.planned
                .entry((self.day + days, feed))
                .or_default()
                .push(statement);
        };
        let mut life = FLAG_DAYS;
        if is_withdrawn {
            life = WITHDRAWN_AFTER_DAYS;
            let withdrawal = Withdraw {
                statement: id,
                cause: WithdrawCause::Repaid,
            };
            plan(life, Statement::Withdraw(withdrawal));
        }
        if feed != own() {
            plan(life + RETENTION_DAYS + 1, erase(id));
        }
    }

    /// The platform's calls at the node under test, each with an idempotency key.
    fn publish(&mut self, node: &mut Node<'_>) -> anyhow::Result<()> {
        let mut statements = self.news(own());
        statements.extend(self.planned.remove(&(self.day, own())).unwrap_or_default());
        let calls = (0..).zip(&statements).map(|(ticket, statement)| {
            let request = Some(IdempotencyKey::new(
                hex(&self.bytes::<16>()),
                Digest(self.bytes()),
            ));
            let statements = vec![SaltedDraft::new(self.bytes(), statement.clone())];
            Input::publish(ticket, statements, request)
        });
        let calls = calls.collect();
        for effect in node.step(self.now(), calls)? {
            if let Effect::Written { ticket, response } = effect
                && let Some(result) = response.published()
            {
                self.follow_up(
                    own(),
                    &statements[usize::try_from(ticket)?],
                    result?.statements[0],
                );
            }
        }
        Ok(())
    }

    fn report_loans(&mut self, node: &mut Node<'_>) -> anyhow::Result<()> {
        let now = self.now();
        let mut reports = self.repayments.remove(&self.day).unwrap_or_default();
        for report in &mut reports {
            report.state.as_of = now.micros();
            report.state.status = LoanStatus::Settled.into();
        }

        for _ in 0..self.flags / FLAGS_PER_LOAN {
            let tag = self.borrower();
            let report = LoanReport {
                loan: self.case(own()),
                borrower: vec![IdentifierTags {
                    id_type: Some(IdType::IdNumber),
                    current: tag,
                    all: vec![tag],
                }],
                epochs: vec![1],
                state: LoanState {
                    as_of: now.micros(),
                    status: LoanStatus::Current.into(),
                    applied_measure: Measure::None.number().into(),
                    ..LoanState::default()
                },
                correction: false,
                new_facts: false,
                granted_at: None,
                application: None,
                entry: CounterEntry::Unknown,
                reinstated_at: None,
                placeholders: Vec::new(),
                keep_private: true,
            };
            self.repayments
                .entry(self.day + LOAN_DAYS)
                .or_default()
                .push(report.clone());
            reports.push(report);
        }

        let seed = Seed::new(self.bytes());
        let batch = LoanBatch::new(reports, seed, interlock_engine::local::Actor::node());
        for effect in node.step(now, vec![Input::write(0, batch)])? {
            if let Effect::Written { response, .. } = effect
                && let WriteOutcome::Loans(reported) = response.result?
                && let Some(outcome) = reported
                    .outcomes
                    .iter()
                    .find(|it| it.result != LoanResult::Stored)
            {
                bail!("a loan report was not stored: {:?}", outcome.caveat);
            }
        }
        Ok(())
    }

    /// A round of retention, as the node's task runs it.
    fn erase_expired(&mut self, node: &mut Node<'_>) -> anyhow::Result<()> {
        let charters = node.replica.charters().clone();
        let mut round = RetentionRound::begin(&node.store, &charters, own(), self.now())?;
        loop {
            let found = round.scan(&node.store, &charters, MAX_STATEMENTS)?;
            self.publish_own(found.expired.into_iter().map(erase).collect(), node)?;
            node.step(
                self.now(),
                found.mark.map(Input::Retained).into_iter().collect(),
            )?;
            if !found.more {
                return Ok(());
            }
        }
    }

    fn publish_own(
        &mut self,
        statements: Vec<Statement>,
        node: &mut Node<'_>,
    ) -> anyhow::Result<()> {
        if statements.is_empty() {
            return Ok(());
        }
        let statements = statements
            .into_iter()
            .map(|it| SaltedDraft::new(self.bytes(), it))
            .collect();
        for effect in node.step(self.now(), vec![Input::publish(0, statements, None)])? {
            if let Effect::Written { response, .. } = effect {
                response.result?;
            }
        }
        Ok(())
    }

    /// Another member's day: a record for each new statement, and batches for what it had planned.
    fn receive(&mut self, feed: FeedId, node: &mut Node<'_>) -> anyhow::Result<()> {
        let news = self.news(feed);
        let planned = self.planned.remove(&(self.day, feed)).unwrap_or_default();
        self.deliver(
            feed,
            news.chunks(1).chain(planned.chunks(MAX_STATEMENTS)),
            node,
        )
    }

    fn deliver<'b>(
        &mut self,
        feed: FeedId,
        bodies: impl Iterator<Item = &'b [Statement]>,
        node: &mut Node<'_>,
    ) -> anyhow::Result<()> {
        let mut records = Vec::new();
        for body in bodies {
            let now = self.now();
            let head = self
                .others
                .get_mut(&feed)
                .context("expected another member")?;
            let record = sign(self.consortium, feed, head, (now, &mut self.dice), body)?;
            for (index, statement) in (0..).zip(body) {
                self.follow_up(feed, statement, statement_id(&record.id(), index));
            }
            records.push(record);
        }
        node.step(
            self.now(),
            vec![Input::Records {
                from: feed.member,
                records,
            }],
        )
        .map(drop)
    }

    /// Every member names the heads of all others, which makes the day's records final.
    fn confirm(&mut self, others: &[FeedId], node: &mut Node<'_>) -> anyhow::Result<()> {
        let seen = node.replica.seen_due(self.now(), Span::default());
        self.publish_own(seen, node)?;
        for by in others {
            let heads = node.replica.heads().iter().filter(|(feed, _)| *feed != by);
            let heads = heads.filter_map(|(feed, head)| {
                Some(SeenHead {
                    feed: *feed,
                    sequence: head.sequence,
                    id: head.id?,
                })
            });
            let seen = [Statement::Seen(Seen {
                heads: heads.collect(),
            })];
            self.deliver(*by, seen.chunks(1), node)?;
        }
        Ok(())
    }
}

fn own() -> FeedId {
    feed(0, 1)
}

fn erase(statement: StatementId) -> Statement {
    Statement::Erase(Erase {
        statement,
        ground: EraseGround::Retention,
    })
}

fn tag(borrower: u64) -> SubjectTag {
    SubjectTag(random_bytes(&mut Dice::new(borrower)))
}

fn random_bytes<const N: usize>(dice: &mut Dice) -> [u8; N] {
    std::array::from_fn(|_| dice.next().to_be_bytes()[0])
}
