//! Turns the lines of an evidence file into evidence, one subject at a time.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{MemberId, Position, Recall, Time};

use super::lines::{ActivityLine, FlagLine, Kind, Line};
use super::{EvidenceFile, SubjectEvidence};
use crate::evidence::{
    Activity, Cure, Dispute, Flag, Hold, Receipt, ReceiptBasis, Resolve, Withdrawal, recalls,
};

/// Yields each subject of a file with its evidence. Lines are named by their indices.
pub(super) struct Assembly<'a> {
    file: &'a EvidenceFile,
    members: &'a BTreeSet<MemberId>,
    /// The remaining lines about a subject, by subject and then in the order of statements.
    lines: std::iter::Peekable<std::vec::IntoIter<(&'a str, usize)>>,
    withdrawals: BTreeMap<usize, Withdrawal>,
    releases: BTreeMap<usize, BTreeMap<Position, (Time, MemberId)>>,
    recalls: Vec<(Position, &'a Recall)>,
}

impl<'a> Assembly<'a> {
    pub(super) fn new(file: &'a EvidenceFile, members: &'a BTreeSet<MemberId>) -> Self {
        // Lines of non-members name subjects too: nothing is known of them, and that is an answer.
        let subjects = file.lines.iter().map(|line| subject_of(file, line));
        let mut lines: Vec<_> = subjects
            .enumerate()
            .filter_map(|(index, subject)| Some((subject?, index)))
            .collect();
        lines.sort_unstable_by(|one, other| {
            let position = |index: usize| file.lines[index].position();
            one.0
                .cmp(other.0)
                .then_with(|| position(one.1).cmp(&position(other.1)))
        });
        let mut this = Self {
            file,
            members,
            lines: lines.into_iter().peekable(),
            withdrawals: BTreeMap::new(),
            releases: BTreeMap::new(),
            recalls: Vec::new(),
        };
        for line in file
            .lines
            .iter()
            .filter(|line| members.contains(&line.issuer))
        {
            this.add_reference(line);
        }
        this
    }

    fn add_reference(&mut self, line: &'a Line) {
        match &line.kind {
            Kind::Withdraw { target, cause } => {
                let is_own = |index: &usize| self.file.lines[*index].issuer == line.issuer;
                if let Some(target) = self.file.index_of(target).filter(is_own) {
                    self.withdrawals
                        .entry(target)
                        .or_default()
                        .add(line.time, Some(*cause));
                }
            }
            Kind::Recall(recall) => self.recalls.push((line.position(), recall)),
            Kind::Release { flag } => {
                if let Some(target) = self.file.index_of(flag) {
                    let releases = self.releases.entry(target).or_default();
                    releases.insert(line.position(), (line.time, line.issuer));
                }
            }
            _ => {}
        }
    }

    fn assemble(&self, indices: &[usize]) -> SubjectEvidence {
        let mut subject = SubjectEvidence::default();
        let SubjectEvidence { evidence, ids } = &mut subject;
        let mut flags = BTreeMap::new();
        let mut activities = BTreeMap::new();
        let lines = || {
            indices
                .iter()
                .map(|index| (*index, &self.file.lines[*index]))
        };

        for (index, line) in lines() {
            match &line.kind {
                Kind::Flag(flag) => {
                    flags.insert(&flag.id, ids.flags.len());
                    ids.flags.push(flag.id.clone());
                    evidence.flags.push(self.flag(index, line.position(), flag));
                }
                Kind::Activity(activity) => {
                    activities.insert(&activity.id, ids.activities.len());
                    ids.activities.push(activity.id.clone());
                    evidence
                        .activities
                        .push(self.activity(index, line.position(), activity));
                }
                _ => {}
            }
        }

        // A second pass, because disputes, answers and receipts need the indices of their targets.
        for (index, line) in lines() {
            let position = line.position();
            match &line.kind {
                Kind::Dispute { flag, ground, .. } => {
                    if let Some(place) = activities.get(flag) {
                        evidence.activities[*place].disputes.push(position);
                    } else if let Some(place) = flags.get(flag) {
                        evidence.disputes.push(Dispute {
                            position,
                            flag: *place,
                            ground: *ground,
                        });
                    }
                }
                Kind::Resolve { flag, outcome } => {
                    let target = self.file.index_of(flag).map(|it| &self.file.lines[it]);
                    if target.is_none_or(|target| target.issuer != line.issuer) {
                        continue;
                    }
                    if let Some(place) = activities.get(flag) {
                        evidence.activities[*place]
                            .answers
                            .push((position, *outcome));
                    } else if let Some(place) = flags.get(flag) {
                        evidence.resolves.push(Resolve {
                            position,
                            flag: *place,
                            outcome: *outcome,
                        });
                    }
                }
                Kind::Cure { kind, case, .. } => {
                    let withdrawn_at = self.withdrawal(index).withdrawn_at;
                    let cure = Cure {
                        position,
                        kind: *kind,
                        case: case.clone(),
                        withdrawn_at,
                    };
                    evidence.cures.push(cure);
                }
                Kind::Receipt {
                    measure, caused_by, ..
                } => {
                    let known = caused_by.iter().filter_map(|id| flags.get(id).copied());
                    let ground = if caused_by.is_empty() {
                        ReceiptBasis::Unnamed
                    } else {
                        ReceiptBasis::Flags(known.collect())
                    };
                    evidence.receipts.push(Receipt {
                        position,
                        measure: *measure,
                        ground,
                    });
                }
                _ => {}
            }
        }
        subject
    }

    fn withdrawal(&self, index: usize) -> Withdrawal {
        self.withdrawals.get(&index).copied().unwrap_or_default()
    }

    fn flag(&self, index: usize, position: Position, flag: &FlagLine) -> Flag {
        let mut withdrawal = self.withdrawal(index);
        for (at, recall) in &self.recalls {
            if at.member == position.member
                && *at > position
                && recalls(
                    recall,
                    position.time,
                    flag.reason,
                    flag.rule_version.as_deref(),
                )
            {
                withdrawal.add(at.time, None);
            }
        }

        let releases = self
            .releases
            .get(&index)
            .into_iter()
            .flat_map(BTreeMap::values);
        Flag {
            position,
            id_type: flag.id_type,
            reason: flag.reason,
            case: flag.case.clone(),
            severity: flag.severity,
            confidence: flag.confidence,
            applied_measure: flag.applied_measure,
            observed_at: flag.observed_at,
            expires_at: flag.expires_at,
            origin: flag.origin,
            hold: if flag.held {
                Hold::Held(releases.copied().collect())
            } else {
                Hold::Free
            },
            withdrawn_at: withdrawal.withdrawn_at,
            retracted_at: withdrawal.retracted_at,
            repaid_at: withdrawal.repaid_at,
        }
    }

    /// The activity, without its disputes and answers.
    fn activity(&self, index: usize, position: Position, activity: &ActivityLine) -> Activity {
        let Withdrawal {
            withdrawn_at,
            retracted_at,
            ..
        } = self.withdrawal(index);
        Activity {
            position,
            id_type: activity.id_type,
            kind: activity.kind,
            observed_at: activity.observed_at,
            journey: activity.journey.clone(),
            withdrawn_at,
            retracted_at,
            disputes: Vec::new(),
            answers: Vec::new(),
        }
    }
}

impl<'a> Iterator for Assembly<'a> {
    type Item = (&'a str, SubjectEvidence);

    fn next(&mut self) -> Option<Self::Item> {
        let (subject, _) = *self.lines.peek()?;
        let lines = std::iter::from_fn(|| self.lines.next_if(|(other, _)| *other == subject));
        let of_members =
            lines.filter(|(_, it)| self.members.contains(&self.file.lines[*it].issuer));
        let indices: Vec<usize> = of_members.map(|(_, index)| index).collect();
        Some((subject, self.assemble(&indices)))
    }
}

/// The subject in whose evidence a line belongs. Withdrawals, recalls and releases change other lines.
fn subject_of<'a>(file: &'a EvidenceFile, line: &'a Line) -> Option<&'a str> {
    match &line.kind {
        Kind::Flag(FlagLine { subject, .. })
        | Kind::Activity(ActivityLine { subject, .. })
        | Kind::Cure { subject, .. }
        | Kind::Receipt { subject, .. } => Some(subject),
        Kind::Dispute { flag, .. } | Kind::Resolve { flag, .. } => {
            subject_of(file, &file.lines[file.index_of(flag)?])
        }
        Kind::Withdraw { .. } | Kind::Recall(_) | Kind::Release { .. } => None,
    }
}
