//! From the statements that concern a subject to the engine's evidence.

use std::collections::BTreeMap;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, MemberId, Recall, Statement, StatementId, Time};

use super::{
    Activity, Cure, Dispute, Evidence, Flag, Hold, Ids, Origin, Receipt, ReceiptBasis, Resolve,
    Withdrawal, recalls,
};
use crate::evidence::PositionedStatement;

/// The statements that say something about others.
#[derive(Default)]
struct References<'a> {
    withdrawals: BTreeMap<StatementId, Vec<&'a PositionedStatement>>,
    /// In the order of statements.
    recalls: Vec<(&'a Recall, &'a PositionedStatement)>,
    /// By the record that they release.
    releases: BTreeMap<(FeedId, u64), Vec<&'a PositionedStatement>>,
}

/// What a statement's id leads to, as index into the evidence.
#[derive(Clone, Copy)]
enum Target {
    Flag(usize),
    Activity(usize),
}

/// The evidence that statements make, and the ids of its flags and activities. `statements` are those that
/// concern one subject, in their order; what their issuer may not say means nothing.
pub fn assemble(statements: &[PositionedStatement]) -> (Evidence, Ids<StatementId>) {
    let mut evidence = Evidence::default();
    let mut ids = Ids {
        flags: Vec::with_capacity(statements.len()),
        activities: Vec::new(),
    };
    // Most subjects have only flags.
    let others: Vec<&PositionedStatement> = statements
        .iter()
        .filter(|placed| !matches!(placed.statement, Statement::Flag(_)))
        .collect();
    let references = References::among(&others);

    evidence.flags.reserve(statements.len() - others.len());
    for placed in statements {
        if let Statement::Flag(flag) = &placed.statement {
            ids.flags.push(placed.id);
            let Withdrawal {
                withdrawn_at,
                retracted_at,
                repaid_at,
            } = references.taken_back(placed, Some(flag));
            evidence.flags.push(Flag {
                position: placed.position,
                id_type: flag.id_type,
                reason: flag.reason,
                case: flag.case_ref.clone(),
                severity: flag.severity,
                confidence: flag.confidence,
                applied_measure: flag.applied_measure,
                observed_at: flag.observed_at,
                expires_at: flag.expires_at,
                origin: if flag.derived_from.is_empty() || mutated(Mutant::EchoCounted) {
                    Origin::FirstHand
                } else {
                    Origin::Echo
                },
                hold: if placed.held && !mutated(Mutant::HeldCounts) {
                    Hold::Held(references.releases(placed))
                } else {
                    Hold::Free
                },
                withdrawn_at,
                retracted_at,
                repaid_at,
            });
        }
    }

    if !others.is_empty() {
        let mut places: BTreeMap<StatementId, Target> = (0..)
            .zip(&ids.flags)
            .map(|(index, id)| (*id, Target::Flag(index)))
            .collect();
        for placed in &others {
            if let Statement::Activity(activity) = &placed.statement {
                places.insert(placed.id, Target::Activity(ids.activities.len()));
                ids.activities.push(placed.id);
                let Withdrawal {
                    withdrawn_at,
                    retracted_at,
                    ..
                } = references.taken_back(placed, None);
                evidence.activities.push(Activity {
                    position: placed.position,
                    id_type: activity.id_type,
                    kind: activity.kind,
                    observed_at: activity.observed_at,
                    journey: activity.journey.clone(),
                    withdrawn_at,
                    retracted_at,
                    disputes: Vec::new(),
                    answers: Vec::new(),
                });
            }
        }

        // Disputes, answers and receipts refer to their targets by index, so they are added last.
        for placed in &others {
            add(&mut evidence, placed, &references, &places);
        }
    }
    (evidence, ids)
}

fn add(
    evidence: &mut Evidence,
    placed: &PositionedStatement,
    references: &References<'_>,
    places: &BTreeMap<StatementId, Target>,
) {
    let position = placed.position;
    match &placed.statement {
        Statement::Cure(cure) => {
            let withdrawn_at = references.taken_back(placed, None).withdrawn_at;
            let case = cure.case_ref.clone();
            evidence.cures.push(Cure {
                position,
                kind: cure.kind,
                case,
                withdrawn_at,
            });
        }
        Statement::Dispute(dispute) => match places.get(&dispute.flag) {
            Some(Target::Flag(index)) => {
                evidence.disputes.push(Dispute {
                    position,
                    flag: *index,
                    ground: dispute.ground,
                });
            }
            Some(Target::Activity(index)) => evidence.activities[*index].disputes.push(position),
            None => {}
        },
        Statement::Resolve(resolve) => match places.get(&resolve.flag) {
            Some(Target::Flag(index)) => {
                let flag = &evidence.flags[*index];
                if flag.position.member == position.member {
                    let resolve = Resolve {
                        position,
                        flag: *index,
                        outcome: resolve.outcome,
                    };
                    evidence.resolves.push(resolve);
                }
            }
            Some(Target::Activity(index)) => {
                let activity = &mut evidence.activities[*index];
                if activity.position.member == position.member {
                    activity.answers.push((position, resolve.outcome));
                }
            }
            None => {}
        },
        Statement::Receipt(receipt) => {
            let ground = if receipt.caused_by.is_empty() {
                ReceiptBasis::Unnamed
            } else {
                let known = receipt
                    .caused_by
                    .iter()
                    .filter_map(|id| match places.get(id) {
                        Some(Target::Flag(index)) => Some(*index),
                        Some(Target::Activity(_)) | None => None,
                    });
                ReceiptBasis::Flags(known.collect())
            };
            evidence.receipts.push(Receipt {
                position,
                measure: receipt.measure,
                ground,
            });
        }
        Statement::Flag(_)
        | Statement::Withdraw(_)
        | Statement::Recall(_)
        | Statement::Seen(_)
        | Statement::Release(_)
        | Statement::Erase(_)
        | Statement::Activity(_) => {}
    }
}

impl<'a> References<'a> {
    fn among(others: &[&'a PositionedStatement]) -> Self {
        let mut references = Self::default();
        for placed in others {
            match &placed.statement {
                Statement::Withdraw(withdraw) => {
                    references
                        .withdrawals
                        .entry(withdraw.statement)
                        .or_default()
                        .push(placed);
                }
                Statement::Recall(recall) => references.recalls.push((recall, placed)),
                Statement::Release(release) => {
                    let record = (release.feed, release.sequence);
                    references.releases.entry(record).or_default().push(placed);
                }
                _ => {}
            }
        }
        references
            .recalls
            .sort_by_key(|(_, placed)| placed.position);
        references
    }

    /// When its issuer first withdrew the statement or, where it is a flag, recalled it.
    fn taken_back(
        &self,
        target: &PositionedStatement,
        flag: Option<&interlock_record::Flag>,
    ) -> Withdrawal {
        let at = target.position;
        let by_issuer = |placed: &&&PositionedStatement| {
            placed.position.member == at.member
                && (placed.position.feed == at.feed
                    || !mutated(Mutant::WithdrawalOfOtherFeedIgnored))
        };

        let mut found = Withdrawal::default();
        for placed in self
            .withdrawals
            .get(&target.id)
            .into_iter()
            .flatten()
            .filter(by_issuer)
        {
            if let Statement::Withdraw(withdraw) = &placed.statement {
                found.add(placed.position.time, Some(withdraw.cause));
            }
        }

        let recalled = flag.and_then(|flag| {
            let version = flag.rule_version.as_deref();
            let later = self
                .recalls
                .partition_point(|(_, placed)| placed.position <= at);
            // The first that names it is the earliest.
            let first = self.recalls[later..].iter().find(|(recall, placed)| {
                by_issuer(&placed) && recalls(recall, at.time, flag.reason, version)
            });
            first.map(|(_, placed)| placed.position.time)
        });
        if let Some(at) = recalled {
            found.add(at, None);
        }
        found
    }

    /// Who released the flag's record, and when.
    fn releases(&self, target: &PositionedStatement) -> Vec<(Time, MemberId)> {
        let at = target.position;
        let record = (at.feed_id(), at.sequence);
        let releases = self.releases.get(&record).into_iter().flatten();
        releases
            .map(|placed| (placed.position.time, placed.position.member))
            .collect()
    }
}
