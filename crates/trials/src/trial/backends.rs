//! The members' backends: each publishes its operations, and retries each until it is acknowledged.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::replica::{
    IdempotencyKey, Input, PublishRefused, Repeated, StatementOutcome,
};
use interlock_record::{
    Activity, Cure, CureKind, Digest, Dispute, FeedId, FeedNumber, Flag, IdType, Measure, MemberId,
    Recall, Receipt, Release, Resolve, Statement, StatementId, SubjectTag, Time, VerifiedRecord,
    Withdraw, WithdrawCause, statement_id,
};

use super::tally::{State, Tally};
use super::workload::{Action, Gateway, Operation};
use crate::dice::Dice;
use crate::network::{Delivery, FIRST_FEED, Network};
use crate::random_statements::hard_flag;
use crate::raw_signer::RawSigner;

/// How long a backend waits before it retries, ms.
const RETRY_MS: u64 = 4_000;
/// The number of a member's second feed.
pub(super) const SECOND_FEED: FeedNumber = FeedNumber(2);

/// A write that was acknowledged.
#[derive(Debug, Clone)]
pub(super) struct Acknowledged {
    pub feed: FeedId,
    pub sequence: u64,
    pub statements: Vec<StatementId>,
    /// The last that is in that record. None is there if all of them would have changed nothing.
    pub last_written: Option<StatementId>,
}

#[derive(Debug, Clone)]
enum Progress {
    Waits,
    /// The node was asked, under this ticket.
    Asked(u64),
    /// The second feed has signed it; it is not in the member's node yet.
    Signed(Acknowledged),
    Acknowledged(Acknowledged),
    /// The node has refused it for good.
    Refused,
}

/// A second machine of a member, which signs a feed of its own.
#[derive(Debug)]
struct Second {
    signer: RawSigner,
    records: Vec<VerifiedRecord>,
}

/// The backends of all members.
#[derive(Debug)]
pub(super) struct Backends {
    operations: Vec<Operation>,
    progress: Vec<Progress>,
    /// When each unfinished operation is tried next, ms.
    due: BTreeSet<(u64, usize)>,
    seconds: BTreeMap<MemberId, Second>,
    dice: Dice,
}

/// The tag of a made-up borrower.
pub(super) fn subject(number: u32) -> SubjectTag {
    let mut tag = [0x5a; 32];
    tag[..4].copy_from_slice(&number.to_be_bytes());
    SubjectTag(tag)
}

impl Backends {
    pub(super) fn new(operations: Vec<Operation>, seed: u64) -> Self {
        let due = operations
            .iter()
            .enumerate()
            .map(|(index, operation)| (operation.at_ms, index))
            .collect();
        let progress = vec![Progress::Waits; operations.len()];
        Self {
            operations,
            progress,
            due,
            seconds: BTreeMap::new(),
            dice: Dice::new(seed),
        }
    }

    /// Gives a member's node old applications in its second feed, whose content has aged out.
    pub(super) fn add_history(
        &mut self,
        member: MemberId,
        applications: u64,
        network: &mut Network,
    ) {
        let mut signer = RawSigner::new(
            network.consortium(),
            FeedId {
                member,
                number: SECOND_FEED,
            },
        );
        let records = super::history::sign(&mut signer, applications, network.now());
        network.inject(
            member,
            vec![Input::Records {
                from: member,
                records: records.clone(),
            }],
        );
        self.seconds.insert(member, Second { signer, records });
    }

    /// When the next operation is due, ms.
    pub(super) fn next(&self) -> Option<u64> {
        self.due.first().map(|(at, _)| *at)
    }

    /// Tries every operation that is due.
    pub(super) fn publish_due(&mut self, now_ms: u64, network: &mut Network, tally: &mut Tally) {
        while let Some((at, index)) = self.due.first().copied().filter(|(at, _)| *at <= now_ms) {
            self.due.remove(&(at, index));
            match self.operations[index].gateway {
                Gateway::Node => self.ask(index, network, tally),
                Gateway::Second => self.sign(index, network),
            }
            if !matches!(
                self.progress[index],
                Progress::Acknowledged(_) | Progress::Refused
            ) {
                self.due.insert((now_ms + RETRY_MS, index));
            }
        }
    }

    /// Every acknowledged write, with the index of its operation.
    pub(super) fn acknowledged(&self) -> impl Iterator<Item = (usize, &Acknowledged)> {
        self.progress
            .iter()
            .enumerate()
            .filter_map(|(index, progress)| match progress {
                Progress::Acknowledged(write) => Some((index, write)),
                _ => None,
            })
    }

    /// Takes in answers that came after the last retry.
    pub(super) fn collect_answers(&mut self, network: &Network, tally: &mut Tally) {
        for index in 0..self.operations.len() {
            self.answer(index, network, tally);
        }
    }

    /// Asks the member's node, unless it has answered meanwhile.
    fn ask(&mut self, index: usize, network: &mut Network, tally: &mut Tally) {
        self.answer(index, network, tally);
        let member = self.operations[index].member;
        if matches!(
            self.progress[index],
            Progress::Acknowledged(_) | Progress::Refused
        ) || !network.is_up(member)
        {
            return;
        }
        let Some(statements) = self.statements(index, network.clock(member)) else {
            return;
        };
        let number = u64::try_from(index).unwrap_or(0);
        let mut digest = [0; 32];
        digest[..8].copy_from_slice(&number.to_be_bytes());
        let request = IdempotencyKey::new(format!("line-{index}"), Digest(digest));
        self.progress[index] = Progress::Asked(network.publish(member, statements, Some(request)));
        self.answer(index, network, tally);
    }

    fn answer(&mut self, index: usize, network: &Network, tally: &mut Tally) {
        let Progress::Asked(ticket) = self.progress[index] else {
            return;
        };
        let Some(answer) = network.answer(ticket) else {
            return;
        };
        self.progress[index] = match answer {
            Ok(done) => {
                tally.add(
                    State::AnsweredAgain,
                    u64::from(done.repeated == Repeated::Yes),
                );
                let is_written = |at: usize| {
                    let outcome = done.outcomes.get(at);
                    outcome.is_none_or(|it| !matches!(it, StatementOutcome::NoEffect { .. }))
                };
                let last = (0..done.statements.len()).rev().find(|at| is_written(*at));
                Progress::Acknowledged(Acknowledged {
                    feed: FeedId {
                        member: self.operations[index].member,
                        number: FIRST_FEED,
                    },
                    sequence: done.sequence,
                    statements: done.statements.clone(),
                    last_written: last.map(|at| done.statements[at]),
                })
            }
            Err(PublishRefused::NotSigning(_) | PublishRefused::NotReady(_)) => {
                tally.add(State::NotSigning, 1);
                Progress::Waits
            }
            // What it is about may still be on its way.
            Err(PublishRefused::UnknownTarget { .. }) => Progress::Waits,
            Err(_) if matches!(self.operations[index].action, Action::Resolve(..)) => {
                Progress::Waits
            }
            Err(_) => Progress::Refused,
        };
    }

    /// Signs it in the member's second feed, shows it to some, and brings it to the member's node.
    fn sign(&mut self, index: usize, network: &mut Network) {
        let member = self.operations[index].member;
        let feed = FeedId {
            member,
            number: SECOND_FEED,
        };

        if matches!(self.progress[index], Progress::Waits) {
            let clock = network.clock(member);
            let Some(statements) = self.statements(index, clock) else {
                return;
            };
            let second = self.seconds.entry(member).or_insert_with(|| Second {
                signer: RawSigner::new(network.consortium(), feed),
                records: Vec::new(),
            });
            let record = second
                .signer
                .sign(second.signer.earliest(clock), &statements);
            let ids = (0..record.header().statements).map(|at| statement_id(&record.id(), at));
            let ids: Vec<StatementId> = ids.collect();
            self.progress[index] = Progress::Signed(Acknowledged {
                feed,
                sequence: record.header().sequence,
                last_written: ids.last().copied(),
                statements: ids,
            });

            let bytes = record.signed().encode();
            second.records.push(record);
            let members = network.members();
            for _ in 0..2 {
                let peer = members[pick(&mut self.dice, members.len())];
                if peer != member {
                    network.deliver(member, peer, Delivery::Records(vec![bytes.clone()]));
                }
            }
        }

        let Progress::Signed(write) = &self.progress[index] else {
            return;
        };
        let head = |network: &Network| {
            network
                .replica(member)
                .heads()
                .get(&feed)
                .map_or(0, |head| head.sequence)
        };
        if network.is_up(member) && head(network) < write.sequence {
            let known = usize::try_from(head(network)).unwrap_or(usize::MAX);
            let records = self.seconds[&member].records[known..].to_vec();
            network.inject(
                member,
                vec![Input::Records {
                    from: member,
                    records,
                }],
            );
        }

        if network.is_up(member) && network.is_at_rest(member) && head(network) >= write.sequence {
            self.progress[index] = Progress::Acknowledged(write.clone());
        }
    }

    /// The first statement of a operation, once it was acknowledged.
    fn first(&self, operation: usize) -> Option<(&Acknowledged, StatementId)> {
        match &self.progress[operation] {
            Progress::Acknowledged(write) => Some((write, *write.statements.first()?)),
            _ => None,
        }
    }

    /// The borrower of a operation that flags somebody.
    fn subject_of(&self, operation: usize) -> Option<SubjectTag> {
        match &self.operations[operation].action {
            Action::Flag { subjects, .. } => subjects.first().copied().map(subject),
            Action::Echo { of } => self.subject_of(*of),
            _ => None,
        }
    }

    /// What an operation says, if all that it is about was acknowledged.
    fn statements(&self, index: usize, now: Time) -> Option<Vec<Statement>> {
        let one = match &self.operations[index].action {
            Action::Flag {
                subjects,
                reason,
                severity,
                rule,
            } => {
                let flag = |number: &u32| Flag {
                    reason: *reason,
                    severity: *severity,
                    rule_version: rule.map(rule_name),
                    case_ref: Some(format!("{index}")),
                    ..hard_flag(subject(*number), now)
                };
                return Some(subjects.iter().map(flag).map(Statement::Flag).collect());
            }
            Action::Echo { of } => Statement::Flag(Flag {
                derived_from: vec![self.first(*of)?.1],
                case_ref: Some(format!("{index}")),
                ..hard_flag(self.subject_of(*of)?, now)
            }),
            Action::Activity {
                subject: number,
                kind,
            } => Statement::Activity(Activity {
                subject: subject(*number),
                id_type: IdType::IdNumber,
                kind: *kind,
                observed_at: now,
                case_ref: Some(format!("{index}")),
                journey: None,
            }),
            Action::Withdraw(of) => {
                let statement = self.first(*of)?.1;
                Statement::Withdraw(Withdraw {
                    statement,
                    cause: WithdrawCause::Error,
                })
            }
            Action::Recall(of) => {
                self.first(*of)?;
                let Action::Flag { rule, .. } = &self.operations[*of].action else {
                    return None;
                };
                Statement::Recall(Recall {
                    from: None,
                    to: None,
                    rule_version: rule.map(rule_name),
                    reason: None,
                    cause: WithdrawCause::SystemFault,
                })
            }
            Action::Dispute(of) => Statement::Dispute(Dispute {
                flag: self.first(*of)?.1,
                ground: None,
            }),
            Action::Resolve(of, outcome) => Statement::Resolve(Resolve {
                flag: self.first(*of)?.1,
                outcome: *outcome,
            }),
            Action::Cure(of) => {
                self.first(*of)?;
                Statement::Cure(Cure {
                    subject: self.subject_of(*of)?,
                    kind: CureKind::Repaid,
                    case_ref: None,
                })
            }
            Action::Receipt(of) => Statement::Receipt(Receipt {
                subject: self.subject_of(*of)?,
                measure: Measure::Lock,
                caused_by: vec![self.first(*of)?.1],
            }),
            Action::Release(of) => {
                let (write, _) = self.first(*of)?;
                Statement::Release(Release {
                    feed: write.feed,
                    sequence: write.sequence,
                })
            }
        };
        Some(vec![one])
    }
}

fn rule_name(operation: usize) -> String {
    format!("rule-{operation}")
}

pub(super) fn pick(dice: &mut Dice, among: usize) -> usize {
    usize::try_from(dice.below(among as u64)).unwrap_or(0)
}
