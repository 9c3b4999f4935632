//! Saying what the play says, each statement through the node of the platform that says it.

use std::collections::BTreeMap;

use interlock_admin::exit::{Exit, Failure};
use interlock_admin::times::{LocalTime, time};
use interlock_client::term::{from_wire, wire};
use interlock_client::view::ErrorReason;
use interlock_client::{Client, Error};
use interlock_record::{Measure, Statement, StatementId, SubjectTag, Time, hex};
use interlock_sim::cascade::{Answer, Line, Scenario, tag};
use interlock_wire::timestamp;
use interlock_wire::v1::subject::By;
use interlock_wire::v1::{self, KnownRecord, PublishResponse};
use tonic::Status;

use super::nodes::Nodes;
use crate::nodes::step;

/// Every node signs in its member's first feed.
const FEED: u32 = 1;
/// The purpose, consent and notice of everything in a play.
const REFERENCE: &str = "simulation";
/// The reasons for which a node takes no answer: what was to be answered does not wait there.
const NOTHING_WAITS: [ErrorReason; 2] = [ErrorReason::NotProposed, ErrorReason::AnotherProposal];

/// What was said, by the ids of the plan.
#[derive(Debug, Default)]
pub(super) struct Published {
    ids: BTreeMap<StatementId, Spoken>,
    /// How many statements the nodes did not say, since they would have meant nothing.
    pub idle: u64,
    /// What people were to answer, and nothing waited for them.
    pub unasked: Vec<Answer>,
}

/// A statement as a node made it.
#[derive(Debug, Clone)]
struct Spoken {
    id: Vec<u8>,
    /// The record that it is in.
    sequence: u64,
}

/// The nodes and what they were told.
pub(super) struct Stage<'a> {
    scenario: &'a Scenario,
    nodes: &'a Nodes,
    pub said: Published,
    /// What was said last: all must know it before time goes on.
    last: Option<KnownRecord>,
}

impl Published {
    /// The id of a statement, as the nodes have it.
    pub(super) fn id(&self, planned: &StatementId) -> Vec<u8> {
        self.ids
            .get(planned)
            .map_or_default(|spoken| spoken.id.clone())
    }

    fn all(&self, planned: &[StatementId]) -> Vec<Vec<u8>> {
        planned.iter().map(|id| self.id(id)).collect()
    }
}

impl<'a> Stage<'a> {
    pub(super) fn new(scenario: &'a Scenario, nodes: &'a Nodes) -> Self {
        Self {
            scenario,
            nodes,
            said: Published::default(),
            last: None,
        }
    }

    /// Moves the clocks of all nodes on, once each knows what was said last.
    ///
    /// # Errors
    /// [`Failure`] when a node is gone, or does not get what was said.
    pub(super) async fn step(&mut self, to: Time) -> Result<(), Failure> {
        Ok(step(self.nodes.all(), to, self.last.take()).await?)
    }

    /// The measure that each node answers for a borrower now.
    ///
    /// # Errors
    /// [`Failure`] when a node is gone.
    pub(super) async fn look_up(&self, borrower: u32) -> Result<Vec<Measure>, Failure> {
        let request = v1::LookupRequest {
            subjects: vec![subject(tag(borrower))],
            purpose: REFERENCE.to_owned(),
            consent: REFERENCE.to_owned(),
            ..Default::default()
        };
        let mut measures = Vec::new();
        for node in self.nodes.all() {
            let decisions = node.call(&request).await?.decisions;
            measures.extend(
                decisions
                    .first()
                    .and_then(|it| from_wire::<Measure>(it.apply)),
            );
        }
        Ok(measures)
    }

    /// Has a person answer at the time of the answer. That nothing waits for it is noted.
    ///
    /// # Errors
    /// [`Failure`] when the node refuses for any other reason, or is gone.
    pub(super) async fn answer(&mut self, answer: &Answer) -> Result<(), Failure> {
        self.step(answer.at).await?;
        let node = self.nodes.of(answer.platform);
        match answered(node, answer).await {
            Err(error) if error.reason().is_some_and(|it| NOTHING_WAITS.contains(it)) => {
                self.said.unasked.push(*answer);
                Ok(())
            }
            answered => Ok(answered?),
        }
    }

    /// Says one thing at its time.
    ///
    /// # Errors
    /// [`Failure`] when the node refuses, or says it at another time.
    pub(super) async fn say(&mut self, line: &Line) -> Result<(), Failure> {
        self.step(line.at).await?;
        let node = self.nodes.of(line.platform);
        let published = match publish(node, line, &self.said).await {
            Ok(published) => published,
            // A node does not say what would mean nothing: a second dispute, or an answer to none.
            Err(error) if error.reason() == Some(&ErrorReason::NoSuchDispute) => {
                self.said.idle += 1;
                return Ok(());
            }
            Err(error) => return Err(error.into()),
        };
        let member = self.scenario.member(line.platform).to_string();
        let at = time(published.time);
        if at != Some(LocalTime(line.at)) {
            let at = interlock_admin::wording::or_dash(at.as_ref());
            let planned = LocalTime(line.at);
            let message = format!(
                "expected {member} to sign the statement at {planned}, but it did so at {at}"
            );
            return Err(Failure::new(Exit::Failed, message));
        }
        let sequence = published.sequence;
        if let Some(id) = published.statements.into_iter().next() {
            self.said.ids.insert(line.id, Spoken { id, sequence });
        }
        self.last = Some(KnownRecord {
            member,
            feed: FEED,
            sequence,
        });
        Ok(())
    }
}

/// Has a person at a platform answer a measure that waits.
async fn answered(node: &Client, answer: &Answer) -> Result<(), Error> {
    let Answer {
        at,
        platform,
        borrower,
        measure,
        since,
        confirms,
    } = *answer;
    let subject = tag(borrower).0.to_vec();
    let measure = wire(measure);
    let since = Some(timestamp(since));
    let by = "a reviewer".to_owned();
    let why = "as the scenario has it".to_owned();
    let idempotency_key = format!("{platform}/{borrower}/{at}");

    if confirms {
        let request = v1::ConfirmRequest {
            subject,
            measure,
            since,
            by,
            why,
            idempotency_key,
            ..Default::default()
        };
        node.call(&request).await.map(drop)
    } else {
        let request = v1::RefuseRequest {
            subject,
            measure,
            since,
            by,
            why,
            idempotency_key,
            ..Default::default()
        };
        node.call(&request).await.map(drop)
    }
}

/// Has a node publish a statement, through the call that a platform's backend uses.
async fn publish(node: &Client, line: &Line, said: &Published) -> Result<PublishResponse, Error> {
    // Whoever tries again says the same thing.
    let idempotency_key = hex(&line.id.0);
    match &line.statement {
        Statement::Flag(flag) => {
            let draft = v1::FlagDraft {
                subject: Some(subject(flag.subject)),
                id_type: wire(flag.id_type),
                reason: wire(flag.reason),
                severity: wire(flag.severity),
                confidence: flag.confidence.into(),
                applied_measure: Some(wire(flag.applied_measure)),
                notice_ref: REFERENCE.to_owned(),
                observed_at: Some(timestamp(flag.observed_at)),
                expires_at: flag.expires_at.map(timestamp),
                rule_version: flag.rule_version.clone().unwrap_or_default(),
                // Without a case number, a node refuses a flag that lowers an earlier one.
                case_ref: flag.case_ref.as_deref().unwrap_or(REFERENCE).to_owned(),
                derived_from: said.all(&flag.derived_from),
                ..v1::FlagDraft::default()
            };
            let request = v1::RaiseFlagsRequest {
                flags: vec![draft],
                idempotency_key,
                ..Default::default()
            };
            node.call(&request).await
        }
        Statement::Withdraw(withdraw) => {
            let request = v1::WithdrawRequest {
                statement: said.id(&withdraw.statement),
                cause: wire(withdraw.cause),
                idempotency_key,
                ..v1::WithdrawRequest::default()
            };
            node.call(&request).await
        }
        Statement::Recall(recall) => {
            let request = v1::RecallRequest {
                rule_version: recall.rule_version.clone().unwrap_or_default(),
                cause: wire(recall.cause),
                idempotency_key,
                ..v1::RecallRequest::default()
            };
            node.call(&request).await
        }
        Statement::Dispute(dispute) => {
            let flag = said.id(&dispute.flag);
            let request = v1::OpenDisputeRequest {
                ground: dispute.ground.map_or(0, wire),
                flag,
                idempotency_key,
                ..v1::OpenDisputeRequest::default()
            };
            node.call(&request).await
        }
        Statement::Resolve(resolve) => {
            let request = v1::ResolveDisputeRequest {
                flag: said.id(&resolve.flag),
                outcome: wire(resolve.outcome),
                idempotency_key,
                ..v1::ResolveDisputeRequest::default()
            };
            node.call(&request).await
        }
        Statement::Cure(cure) => {
            let subject = Some(subject(cure.subject));
            let request = v1::RaiseCureRequest {
                subject,
                kind: wire(cure.kind),
                idempotency_key,
                case_ref: cure.case_ref.clone().unwrap_or_default(),
                all_cases: cure.case_ref.is_none(),
                borrower: None,
            };
            node.call(&request).await
        }
        Statement::Receipt(receipt) => {
            let request = v1::ReportReceiptRequest {
                subject: Some(subject(receipt.subject)),
                measure: wire(receipt.measure),
                caused_by: said.all(&receipt.caused_by),
                idempotency_key,
            };
            node.call(&request).await
        }
        Statement::Release(release) => {
            let held = line.releases.and_then(|id| said.ids.get(&id));
            let request = v1::ReleaseRequest {
                member: release.feed.member.to_string(),
                feed: FEED,
                sequence: held.map_or(0, |held| held.sequence),
                idempotency_key,
            };
            node.call(&request).await
        }
        Statement::Seen(_) | Statement::Erase(_) | Statement::Activity(_) => {
            let status = Status::internal(format!("a play has no {}", line.statement.kind()));
            Err(Error::from_status(node.address(), &status))
        }
    }
}

fn subject(tag: SubjectTag) -> v1::Subject {
    v1::Subject {
        by: Some(By::Tag(tag.to_vec())),
    }
}
