//! One issuer's events, in their order, through its node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use interlock_client::term::wire;
use interlock_client::{Client, Error, Rpc, identifier};
use interlock_record::{CureKind, IdType, Reason, Time, WithdrawCause};
use interlock_sim::events::{Event, Op};
use interlock_wire::timestamp;
use interlock_wire::v1::{self, StatementEffect};
use serde::Serialize;
use tokio::task::JoinSet;
use tokio::time::Instant;
use tonic::{Code, Status};

use super::speed::Pace;
use super::{Progress, REFERENCE};

/// The most flags of one call: one record takes as many.
const MAX_FLAGS_A_CALL: usize = 256;
/// The most withdrawals or cures under way at once.
const MAX_CALLS_AT_ONCE: usize = 64;
/// How long a node may be away before its issuer gives up.
const OUTAGE_LIMIT: Duration = Duration::from_secs(30);
/// The wait between two attempts while it is away.
const OUTAGE_RETRY: Duration = Duration::from_millis(500);

/// When a flag's ground is said to have been observed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ObservedAt {
    /// The time of sending: all events are treated as current.
    Now,
    /// The event's own time; flags from years ago will have decayed accordingly.
    Event,
}

/// What all players of one run share.
pub(super) struct RunSettings {
    /// The file's name, for errors.
    pub file: String,
    /// What makes this run's idempotency keys its own.
    pub run: String,
    pub id_type: IdType,
    pub observed_at: ObservedAt,
    /// Why flags are withdrawn.
    pub cause: WithdrawCause,
    pub pace: Pace,
    pub progress: Progress,
}

/// What was sent. The fields are part of the JSON report.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Sent {
    /// Flags, whatever their effect.
    pub flags: u64,
    /// Withdrawals of flags.
    pub withdrawals: u64,
    /// Repayments.
    pub cures: u64,
    /// Withdrawals that found no flag.
    pub ignored: u64,
    /// Flags that the breaker holds.
    pub held: u64,
    /// Flags that were not written, or count for nothing.
    pub without_effect: u64,
}

impl Sent {
    /// Adds what somebody else sent.
    pub(super) fn add(&mut self, other: Self) {
        self.flags += other.flags;
        self.withdrawals += other.withdrawals;
        self.cures += other.cures;
        self.ignored += other.ignored;
        self.held += other.held;
        self.without_effect += other.without_effect;
    }
}

/// One issuer on its way through its events.
pub(super) struct Player {
    settings: Arc<RunSettings>,
    node: Client,
    /// Whether every flag of the node's member is this issuer's.
    is_alone: bool,
    /// The flags that the issuer has raised on each subject, by reason.
    flags: BTreeMap<String, BTreeMap<Reason, Vec<u8>>>,
    sent: Sent,
}

impl Player {
    pub(super) fn new(settings: Arc<RunSettings>, node: Client, is_alone: bool) -> Self {
        Self {
            settings,
            node,
            is_alone,
            flags: BTreeMap::new(),
            sent: Sent::default(),
        }
    }

    /// Plays the events: a batch goes out when the one before it is acknowledged.
    ///
    /// # Errors
    /// With the line of the first event of the batch that the node refused.
    pub(super) async fn play(mut self, events: Vec<Event>) -> anyhow::Result<Sent> {
        let mut rest = &events[..];
        while let Some(first) = rest.first() {
            self.settings.pace.wait_for(first.at).await;
            let (batch, later) = rest.split_at(batch_len(rest, self.settings.pace.due()));
            let line = first.line;
            let done = match first.op {
                Op::Add => self.raise(batch).await,
                Op::Del => self.withdraw(batch).await,
                Op::Repay => self.cure(batch).await,
            };
            done.map_err(|error| {
                let file = &self.settings.file;
                anyhow::Error::from(error).context(format!(
                    "{file}:{line}: this batch failed, and the issuer's later events were not sent"
                ))
            })?;
            (self.settings.progress)(batch.len() as u64);
            rest = later;
        }
        Ok(self.sent)
    }

    async fn raise(&mut self, batch: &[Event]) -> Result<(), Error> {
        let flags: Vec<v1::FlagDraft> = batch.iter().map(|event| self.draft(event)).collect();
        let idempotency_key = self.key(batch[0].line, "");
        let request = v1::RaiseFlagsRequest {
            flags,
            idempotency_key,
            ..Default::default()
        };
        let response = send(&self.node, &request).await?;
        if response.statements.len() != batch.len() {
            return Err(self.internal("the numbers of acknowledged and sent flags differ"));
        }
        for outcome in &response.outcomes {
            match outcome.effect() {
                StatementEffect::Unspecified | StatementEffect::InEffect => {}
                StatementEffect::Held => self.sent.held += 1,
                _ => self.sent.without_effect += 1,
            }
        }
        for (event, statement) in batch.iter().zip(response.statements) {
            let of_subject = self.flags.entry(event.subject.clone()).or_default();
            of_subject.insert(event.said.reason, statement);
        }
        self.sent.flags += batch.len() as u64;
        Ok(())
    }

    async fn withdraw(&mut self, batch: &[Event]) -> Result<(), Error> {
        let mut requests = Vec::new();
        for event in batch {
            let flags = match self.flags.remove(&event.subject) {
                Some(flags) => flags.into_values().collect(),
                None if self.is_alone => self.earlier_flags(event).await?,
                None => Vec::new(),
            };
            self.sent.ignored += u64::from(flags.is_empty());
            for (number, statement) in flags.into_iter().enumerate() {
                requests.push(v1::WithdrawRequest {
                    statement,
                    cause: wire(self.settings.cause),
                    idempotency_key: self.key(event.line, &number.to_string()),
                    ..Default::default()
                });
            }
        }
        self.sent.withdrawals += requests.len() as u64;
        self.send_all(requests).await
    }

    /// The live flags that the node's member has on the event's subject, from before this run.
    async fn earlier_flags(&self, event: &Event) -> Result<Vec<Vec<u8>>, Error> {
        let request = v1::ListFlagsRequest {
            subject: Some(identifier(self.settings.id_type, event.subject.clone())),
            live_only: true,
            ..Default::default()
        };
        let listed = send(&self.node, &request);
        Ok(listed
            .await?
            .flags
            .into_iter()
            .map(|flag| flag.statement)
            .collect())
    }

    async fn cure(&mut self, batch: &[Event]) -> Result<(), Error> {
        let request = |event: &Event| v1::RaiseCureRequest {
            subject: Some(identifier(self.settings.id_type, event.subject.clone())),
            kind: wire(CureKind::Repaid),
            idempotency_key: self.key(event.line, ""),
            all_cases: true,
            ..Default::default()
        };
        let requests: Vec<v1::RaiseCureRequest> = batch.iter().map(request).collect();
        self.sent.cures += requests.len() as u64;
        self.send_all(requests).await
    }

    /// Sends statements that do not depend on each other's order, all at once.
    async fn send_all(&self, requests: Vec<impl Rpc + 'static>) -> Result<(), Error> {
        let mut calls = JoinSet::new();
        for request in requests {
            let node = self.node.clone();
            calls.spawn(async move { send(&node, &request).await });
        }
        while let Some(done) = calls.join_next().await {
            done.map_err(|error| self.internal(&error.to_string()))??;
        }
        Ok(())
    }

    fn internal(&self, message: &str) -> Error {
        Error::from_status(self.node.address(), &Status::internal(message))
    }

    fn draft(&self, event: &Event) -> v1::FlagDraft {
        let RunSettings {
            id_type,
            observed_at,
            ..
        } = *self.settings;
        v1::FlagDraft {
            subject: Some(identifier(id_type, event.subject.clone())),
            id_type: wire(id_type),
            reason: wire(event.said.reason),
            severity: wire(event.said.severity),
            confidence: event.said.confidence.into(),
            applied_measure: Some(wire(event.said.measure)),
            case_ref: REFERENCE.to_owned(),
            notice_ref: REFERENCE.to_owned(),
            observed_at: (observed_at == ObservedAt::Event).then(|| timestamp(event.at)),
            ..Default::default()
        }
    }

    /// The same for the same line of the same run, so that trying again cannot write twice.
    fn key(&self, line: u64, which: &str) -> String {
        format!("replay-{}-{line}-{which}", self.settings.run)
    }
}

/// How many of the events go out together: of one kind, due, and not too many.
fn batch_len(events: &[Event], due: Time) -> usize {
    let Some(first) = events.first() else {
        return 0;
    };
    let most = if first.op == Op::Add {
        MAX_FLAGS_A_CALL
    } else {
        MAX_CALLS_AT_ONCE
    };
    let together = |event: &&Event| event.op == first.op && event.at <= due.max(first.at);
    events.iter().take(most).take_while(together).count()
}

/// Makes a call; waits for a node that is away or busy, up to [`OUTAGE_LIMIT`].
async fn send<Q: Rpc>(node: &Client, request: &Q) -> Result<Q::Response, Error> {
    let give_up = Instant::now() + OUTAGE_LIMIT;
    loop {
        match node.call(request).await {
            Err(error) if waits(&error) && Instant::now() < give_up => {
                tokio::time::sleep(OUTAGE_RETRY).await;
            }
            done => return done,
        }
    }
}

fn waits(error: &Error) -> bool {
    error.is_unavailable() || error.code() == Some(Code::ResourceExhausted)
}

#[cfg(test)]
mod tests {
    use interlock_record::{Measure, Severity};

    use super::*;
    use interlock_sim::events::FlagContent;

    fn event(second: i64, op: Op) -> Event {
        let said = FlagContent {
            reason: Reason::Overdue,
            severity: Severity::Low,
            confidence: 1,
            measure: Measure::None,
        };
        let at = Time::from_micros(second * 1_000_000).expect("a time");
        Event {
            line: 2,
            at,
            op,
            subject: "s".to_owned(),
            said,
            batch: 1,
        }
    }

    #[test]
    fn a_batch_is_of_one_kind_due_and_not_too_long() {
        let mut events = vec![
            event(1, Op::Add),
            event(2, Op::Add),
            event(3, Op::Add),
            event(4, Op::Del),
        ];
        assert_eq!(batch_len(&events, Time::MAX), 3);
        assert_eq!(batch_len(&events, events[1].at), 2);
        assert_eq!(
            batch_len(&events, Time::MIN),
            1,
            "what was waited for is due"
        );
        assert_eq!(batch_len(&events[3..], Time::MAX), 1);
        events = vec![event(1, Op::Add); 300];
        assert_eq!(batch_len(&events, Time::MAX), MAX_FLAGS_A_CALL);
        assert_eq!(
            batch_len(&vec![event(1, Op::Repay); 300], Time::MAX),
            MAX_CALLS_AT_ONCE
        );
    }
}
