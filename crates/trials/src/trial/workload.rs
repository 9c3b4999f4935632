//! The workload of a trial: what the members' backends publish, as small stories about borrowers. It is drawn
//! beforehand, so that it is the same whatever goes wrong.

use interlock_record::{ActivityKind, MemberId, Outcome, Reason, Severity};

use super::TrialShape;
use super::shape::{ConsortiumKind, QUOTA};
use crate::consortium::member;
use crate::dice::Dice;

/// Something that a member publishes, once.
#[derive(Debug, Clone)]
pub(super) struct Operation {
    pub at_ms: u64,
    pub member: MemberId,
    pub gateway: Gateway,
    pub action: Action,
}

/// In which of its feeds a member publishes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Gateway {
    /// Its node's.
    Node,
    /// A feed of its own that another machine of the member signs.
    Second,
}

/// What is published. Other operations are named by their index.
#[derive(Debug, Clone)]
pub(super) enum Action {
    /// Flags on these subjects, in one request.
    Flag {
        subjects: Vec<u32>,
        reason: Reason,
        severity: Severity,
        rule: Option<usize>,
    },
    /// The same flag again, derived from another's.
    Echo {
        of: usize,
    },
    /// The member has seen this subject apply for credit, or has lent to it.
    Activity {
        subject: u32,
        kind: ActivityKind,
    },
    Withdraw(usize),
    /// Takes back all that a rule has flagged.
    Recall(usize),
    Dispute(usize),
    Resolve(usize, Outcome),
    /// The subject of that flag has repaid.
    Cure(usize),
    /// What the member did about the subject of that flag.
    Receipt(usize),
    /// Ends the hold of the record with that flag.
    Release(usize),
}

/// The operations of a seed.
pub(super) fn draw(shape: &TrialShape, kind: ConsortiumKind, seed: u64) -> Vec<Operation> {
    let hours_milli = shape.lasts.micros() / 3_600_000;
    let wanted = u64::from(shape.members) * u64::from(shape.statements);
    let wanted = wanted * u64::try_from(hours_milli).unwrap_or(0) / 1_000;
    let dice = Dice::new(seed ^ 0x5461_6c6b);
    let mut generator = Generator {
        shape: *shape,
        kind,
        dice,
        operations: Vec::new(),
        subjects: 0,
    };
    while (generator.operations.len() as u64) < wanted {
        generator.story();
    }
    generator.operations
}

struct Generator {
    shape: TrialShape,
    kind: ConsortiumKind,
    dice: Dice,
    operations: Vec<Operation>,
    subjects: u32,
}

impl Generator {
    fn story(&mut self) {
        let start = self.dice.below(self.shape.busy_ms());
        let stories = if self.kind.policy_version == 1 {
            20
        } else {
            24
        };
        match self.dice.below(stories) {
            0..=5 => {
                let witnesses = 1 + self.dice.below(4);
                self.flags(start, witnesses, 300_000);
            }
            6..=8 => self.mistake(start, 300_000, 600_000),
            9 => self.mistake(start, 500, 1_500),
            10..=12 => self.dispute(start),
            13 => self.echoes(start),
            14 => {
                let more = self.dice.below(3);
                self.bad_rule(start, 2 + more);
            }
            15 => {
                let more = self.dice.below(6);
                self.bad_rule(start, QUOTA + 1 + more);
            }
            16 | 17 => self.repaid(start),
            18 => self.affiliates(start),
            20.. => self.applications(start),
            _ => {
                let flags = self.flags(start, 2, 60_000);
                self.respond(flags[0], 120_000, Action::Receipt(flags[0]));
            }
        }
    }

    fn any_member(&mut self) -> MemberId {
        member(u32::try_from(self.dice.below(u64::from(self.shape.members))).unwrap_or(0))
    }

    fn subject(&mut self) -> u32 {
        self.subjects += 1;
        self.subjects
    }

    fn push(&mut self, at_ms: u64, member: MemberId, action: Action) -> usize {
        // What is about something earlier may go through the member's second feed, and overtake it.
        let second = self.dice.permille(100);
        // Only a node of an earlier release signs activity, and the second machine stands in for it.
        let gateway = if second || matches!(action, Action::Activity { .. }) {
            Gateway::Second
        } else {
            Gateway::Node
        };
        let at_ms = at_ms.min(self.shape.busy_ms());
        self.operations.push(Operation {
            at_ms,
            member,
            gateway,
            action,
        });
        self.operations.len() - 1
    }

    /// The member of an earlier operation publishes something about it.
    fn follow_up(&mut self, operation: usize, within_ms: u64, action: Action) -> usize {
        let at = self.operations[operation].at_ms;
        let member = self.operations[operation].member;
        let at = at + 1 + self.dice.below(within_ms);
        self.push(at, member, action)
    }

    /// Another member publishes something about an earlier operation.
    fn respond(&mut self, operation: usize, within_ms: u64, action: Action) -> usize {
        let by = self.operations[operation].member;
        let other = loop {
            let member = self.any_member();
            if member != by || self.shape.members == 1 {
                break member;
            }
        };
        let at = self.operations[operation].at_ms + 1 + self.dice.below(within_ms);
        self.push(at, other, action)
    }

    /// So many members flag somebody, within so long.
    fn flags(&mut self, start: u64, witnesses: u64, within_ms: u64) -> Vec<usize> {
        let subject = self.subject();
        let reason = self
            .dice
            .weighted(&[(Reason::Overdue, 3), (Reason::FraudSuspected, 1)]);
        (0..witnesses)
            .map(|_| {
                let severities = [
                    (Severity::High, 5),
                    (Severity::Critical, 2),
                    (Severity::Low, 1),
                ];
                let severity = self.dice.weighted(&severities);
                let at = start + self.dice.below(within_ms);
                let member = self.any_member();
                let subjects = vec![subject];
                self.push(
                    at,
                    member,
                    Action::Flag {
                        subjects,
                        reason,
                        severity,
                        rule: None,
                    },
                )
            })
            .collect()
    }

    /// Everybody who flags somebody takes it back.
    fn mistake(&mut self, start: u64, within_ms: u64, regret_ms: u64) {
        let witnesses = u64::from(self.kind.witnesses) + self.dice.below(2);
        for flag in self.flags(start, witnesses, within_ms) {
            self.follow_up(flag, regret_ms, Action::Withdraw(flag));
        }
    }

    fn dispute(&mut self, start: u64) {
        let witnesses = u64::from(self.kind.witnesses);
        let flags = self.flags(start, witnesses, 60_000);
        let dispute = self.respond(flags[0], 300_000, Action::Dispute(flags[0]));
        if self.dice.permille(700) {
            let outcome = self
                .dice
                .weighted(&[(Outcome::Upheld, 1), (Outcome::Rejected, 1)]);
            let after = self.operations[dispute].at_ms + self.dice.below(400_000);
            let issuer = self.operations[flags[0]].member;
            self.push(after, issuer, Action::Resolve(flags[0], outcome));
        }
    }

    /// One member's flag, repeated by others that have seen nothing themselves.
    fn echoes(&mut self, start: u64) {
        let flags = self.flags(start, 1, 1);
        for _ in 0..3 {
            self.respond(flags[0], 120_000, Action::Echo { of: flags[0] });
        }
    }

    /// A rule of one member flags people who did nothing, and is recalled. Some of them were flagged by
    /// others too; where it flagged too many at once, others believe it at first.
    fn bad_rule(&mut self, start: u64, flagged: u64) {
        let subjects: Vec<u32> = (0..flagged).map(|_| self.subject()).collect();
        let member = self.any_member();
        let rule = Some(self.operations.len());
        let reason = Reason::Overdue;
        let severity = Severity::High;
        let also = subjects[0];
        let flag = self.push(
            start,
            member,
            Action::Flag {
                subjects,
                reason,
                severity,
                rule,
            },
        );
        for _ in 1..self.kind.witnesses {
            let action = Action::Flag {
                subjects: vec![also],
                reason,
                severity,
                rule: None,
            };
            self.respond(flag, 60_000, action);
        }
        if flagged > QUOTA {
            for _ in 0..3 {
                self.respond(flag, 200_000, Action::Release(flag));
            }
        }
        let recalled = start + 200_000 + self.dice.below(400_000);
        self.push(recalled, member, Action::Recall(flag));
    }

    fn repaid(&mut self, start: u64) {
        let witnesses = u64::from(self.kind.witnesses);
        let flags = self.flags(start, witnesses, 60_000);
        self.follow_up(flags[0], 600_000, Action::Cure(flags[0]));
    }

    /// Somebody asks several lenders for money, and some of them lend. One application was a mistake, and the borrower
    /// objects to another.
    fn applications(&mut self, start: u64) {
        let subject = self.subject();
        let lenders = 2 + self.dice.below(4);
        let mut applied = Vec::new();
        for _ in 0..lenders {
            let at = start + self.dice.below(200_000);
            let member = self.any_member();
            let kind = ActivityKind::Applied;
            applied.push(self.push(at, member, Action::Activity { subject, kind }));
            if self.dice.permille(400) {
                let kind = ActivityKind::Granted;
                self.push(at + 1_000, member, Action::Activity { subject, kind });
            }
        }
        self.follow_up(applied[0], 300_000, Action::Withdraw(applied[0]));
        self.respond(applied[1], 200_000, Action::Dispute(applied[1]));
        if self.dice.permille(600) {
            let outcome = self
                .dice
                .weighted(&[(Outcome::Upheld, 1), (Outcome::Rejected, 1)]);
            self.follow_up(applied[1], 600_000, Action::Resolve(applied[1], outcome));
        }
    }

    /// All members of a group flag somebody, and nobody else does.
    fn affiliates(&mut self, start: u64) {
        let subjects = vec![self.subject()];
        let groups = u64::from(self.shape.members / self.kind.group).max(1);
        let first = u32::try_from(self.dice.below(groups)).unwrap_or(0) * self.kind.group;
        for number in first..first + self.kind.group {
            let at = start + self.dice.below(60_000);
            let reason = Reason::Overdue;
            let severity = Severity::Critical;
            let action = Action::Flag {
                subjects: subjects.clone(),
                reason,
                severity,
                rule: None,
            };
            self.push(at, member(number), action);
        }
    }
}
