//! What really happened, in terms of people and loans. The model knows no tags or statements, and shares
//! only the API's enums with the node.

mod account;
mod activity;
mod backup;
mod counter;
mod covering;
mod disputes;
mod drafts;
mod expected;
mod loans;
mod past;
pub(super) mod policy;
mod preconditions;
mod renewal;

use std::collections::{BTreeMap, BTreeSet};

use interlock_wire::v1::{Measure, Outcome};

pub(super) use self::account::{Account, Api, Facts, Report};
use self::backup::Backup;
pub(super) use self::counter::{LINK_LIFE, Sharing};
pub(super) use self::covering::{PACKED_RUN, RENEW_EVERY};
use self::disputes::Dispute;
use self::drafts::Draft;
use self::policy::{DAY, Thresholds};
use super::cast::{Group, Lender, Loan, Person, Spelling};
use super::history::{Excess, Op, Status};

/// The time between operations. Periods are whole days, so they end only while days pass.
const TICK: i64 = 60;
/// How long overrides and exemptions last.
pub(super) const ACTION_LIFE: i64 = 25 * DAY;
/// The shortest `[retention]` that a node accepts.
pub(super) const JOURNAL_RETENTION: i64 = 180 * DAY;
pub(super) const KEY_RETENTION: i64 = DAY;

/// What the node must say about a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Answer {
    Done,
    Repeated,
    /// Something more recent is known.
    Stale,
    /// A dispute keeps the flag from counting.
    Suppressed,
    /// No flag matched.
    Unmatched,
    Refused,
    /// This many activities were disputed.
    Disputed(u32),
}

/// What one lender has on one person, apart from loans. Each time is an expiry.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Relationship {
    pub(super) customer: Option<Group>,
    pub(super) overridden: Option<(Measure, i64)>,
    pub(super) exempted: Option<(Measure, i64)>,
    /// Whether one clerk set the override, or the exemption, under four eyes. It then gives way to FREEZE or more.
    pub(super) is_unapproved: [bool; 2],
    pub(super) applied: Option<i64>,
    /// The latest application whose dispute was rejected. It cannot be disputed again.
    pub(super) confirmed: Option<i64>,
    pub(super) protected: Option<i64>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Model {
    /// Seconds since the history began.
    pub(super) now: i64,
    pub(super) has_rules_3: bool,
    pub(super) thresholds: Thresholds,
    /// Each lender's latest draft, unless it was applied or withdrawn.
    pub(super) drafts: BTreeMap<Lender, Draft>,
    pub(super) sharing: Sharing,
    /// When the consortium got a counter, unless it was founded with one.
    pub(super) switched_at: Option<i64>,
    /// Who has applied where with the phone since it was last disputed, and when that expires.
    pub(super) phone_uses: BTreeMap<(Lender, Person), i64>,
    pub(super) rotations: u32,
    pub(super) rotated_at: i64,
    /// The lender with a short `[retention]`.
    pub(super) trimming: Option<Lender>,
    pub(super) accounts: BTreeMap<Loan, Account>,
    pub(super) disputes: Vec<Dispute>,
    /// A history flag that is signed during a dispute is disputed too, with a deadline of its own.
    pub(super) late_disputes: Vec<Dispute>,
    pub(super) phone_flagged: Option<i64>,
    /// The lender whose next loan report finds the quota used up.
    full_quota: Option<(Lender, Excess)>,
    /// Whether the last operation was that report.
    pub(super) excess: Option<Excess>,
    /// The lenders whose clerks use tokens.
    pub(super) with_clerks: BTreeSet<Lender>,
    without_four_eyes: BTreeSet<Lender>,
    /// The lenders whose `[loans] renew_every` covers several reports.
    pub(super) renewing: BTreeSet<Lender>,
    /// Whether a report was sent for which the node may or may not sign a flag. No history has one.
    is_unspecified: bool,
    pub(super) backup: Option<Backup>,
    /// The report that the last operation sent.
    pub(super) sent: Option<Report>,
    /// The reports of the last `Batch`, in request order, with their answers.
    pub(super) batch: Vec<(Loan, Report, Answer)>,
    /// People with statements from before a rotation, and from after it but before rules 3.
    pub(super) split: BTreeSet<Person>,
    /// When a dispute of all of a person's loans at a lender last lapsed or was upheld.
    all_cleared_at: BTreeMap<(Lender, Person), i64>,
    /// The value of `rotations` at the first statement about each person.
    first_written: BTreeMap<Person, u32>,
    relationships: [[Relationship; 2]; 3],
    apis: [Api; 3],
    spellings: [Spelling; 3],
}

impl Model {
    pub(super) fn api(&self, lender: Lender) -> Api {
        self.apis[lender as usize]
    }

    pub(super) fn has_four_eyes(&self, lender: Lender) -> bool {
        !self.without_four_eyes.contains(&lender)
    }

    pub(super) fn spelling(&self, lender: Lender) -> Spelling {
        self.spellings[lender as usize]
    }

    pub(super) fn between(&self, lender: Lender, person: Person) -> Relationship {
        self.relationships[lender as usize][person as usize]
    }

    pub(super) fn account(&self, loan: Loan) -> Account {
        self.accounts.get(&loan).cloned().unwrap_or_default()
    }

    pub(super) fn borrower(&self, loan: Loan) -> Person {
        self.account(loan)
            .truth
            .map_or(loan.1, |report| report.borrower)
    }

    pub(super) fn dispute_covering(&self, loan: Loan) -> Option<&Dispute> {
        self.disputes
            .iter()
            .find(|dispute| dispute.covers(loan, self.borrower(loan)))
    }

    pub(super) fn apply(&mut self, op: Op) -> Answer {
        self.now += TICK;
        (self.sent, self.excess) = (None, None);
        if let Op::NextDay(_) = op {
            self.advance_to(self.now + DAY);
        }
        let answer = self.perform(op);
        if op.adds_charter_version() {
            self.overtake_drafts();
        }
        self.update_backup(op, answer);
        answer
    }

    fn perform(&mut self, op: Op) -> Answer {
        if let Some(loan) = op.loan() {
            let answer = self.apply_to_loan(loan, op);
            let is_backends = !matches!(op, Op::NewFacts(_)) && answer != Answer::Refused;
            if self.sent.is_some_and(|it| it.api == Api::Reports) && is_backends {
                self.excess = self.full_quota.take_if(|it| it.0 == loan.0).map(|it| it.1);
            }
            return answer;
        }
        let now = self.now;
        match op {
            Op::Apply(at, who) if self.uses_counter() => {
                self.edit(at, who).applied = Some(now + policy::APPLICATION_WINDOW);
                self.phone_uses.insert((at, who), now + LINK_LIFE);
            }
            Op::DisputePhone(..) => self.phone_uses.clear(),
            Op::DisputeApplications(_, who, outcome) => {
                self.phone_uses
                    .retain(|it, _| it.1 != who || outcome == Outcome::Rejected);
                for it in self
                    .relationships
                    .iter_mut()
                    .map(|it| &mut it[who as usize])
                {
                    if outcome == Outcome::Rejected {
                        it.confirmed = it.applied;
                    }
                    it.applied = it.confirmed.filter(|until| now < *until);
                }
            }
            Op::Recall(lender) => {
                let own = self
                    .accounts
                    .iter_mut()
                    .filter(|(loan, _)| loan.0 == lender);
                for (_, account) in own {
                    account.end_flag();
                    account.past.clear();
                }
            }
            Op::FillQuota(lender, excess) => self.full_quota = Some((lender, excess)),
            Op::UseClerks(lender) => self.with_clerks.extend([lender]),
            Op::OptOutOfFourEyes(lender) => self.without_four_eyes.extend([lender]),
            Op::RenewEvery(lender) => self.renewing.extend([lender]),
            Op::RenewAlways(lender) => _ = self.renewing.remove(&lender),
            Op::ImportGuessed(_) => return Answer::Refused,
            Op::Batch(lender, order) => self.send_batch(lender, order),
            Op::DisputeActivity(at, who) => {
                let opened = self
                    .accounts
                    .values_mut()
                    .map(|it| it.dispute_activity(at, who, now));
                return Answer::Disputed(opened.map(u32::from).sum());
            }
            Op::FlagPhone(_) => self.phone_flagged = Some(now + policy::FLAG_LIFE),
            Op::Protect(at, who) => self.edit(at, who).protected = Some(now + policy::FLAG_LIFE),
            Op::Unprotect(at, who) => self.edit(at, who).protected = None,
            Op::Register(at, who, group) => self.edit(at, who).customer = Some(group),
            Op::Override(at, who, to) => {
                self.edit(at, who).is_unapproved[0] = self.acts_alone(at, who, to);
                self.edit(at, who).overridden = Some((to, now + ACTION_LIFE));
            }
            Op::Exempt(at, who, to) => {
                self.edit(at, who).is_unapproved[1] = self.acts_alone(at, who, to);
                self.edit(at, who).exempted = Some((to, now + ACTION_LIFE));
            }
            Op::LiftOverride(at, who) => self.edit(at, who).overridden = None,
            Op::LiftExemption(at, who) => self.edit(at, who).exempted = None,
            Op::Respell(lender, spelling) => self.spellings[lender as usize] = spelling,
            Op::UseReports(lender) => self.apis[lender as usize] = Api::Reports,
            Op::WaitDays(days) => self.advance_to(now + days * DAY),
            Op::RotatePepper => (self.rotations, self.rotated_at) = (self.rotations + 1, now),
            Op::ShortenRetention(lender) => self.trimming = Some(lender),
            Op::Draft(proposer, step) => return self.take_draft_step(proposer, step),
            Op::RepayTrustee(loan) => self.repay_trustee(loan),
            Op::Rules3 => self.has_rules_3 = true,
            Op::UseCounter => (self.has_rules_3, self.sharing) = (true, Sharing::Counter),
            Op::SwitchToCounter => self.switch_to_counter(),
            Op::StopCounter => self.sharing = Sharing::CounterDown,
            Op::StartCounter => self.sharing = Sharing::Counter,
            _ => {}
        }
        Answer::Done
    }

    fn edit(&mut self, lender: Lender, person: Person) -> &mut Relationship {
        &mut self.relationships[lender as usize][person as usize]
    }

    fn note_statement(&mut self, person: Person) {
        let first = *self.first_written.entry(person).or_insert(self.rotations);
        if first != self.rotations && !self.has_rules_3 {
            self.split.insert(person);
        }
    }

    pub(super) fn advance_to(&mut self, now: i64) {
        self.now = now;
        let ended: Vec<Dispute> = self.disputes.extract_if(.., |it| it.until <= now).collect();
        for lapsed in ended.into_iter().filter(|it| it.is_open) {
            self.lapse(lapsed);
        }
        self.late_disputes.retain(|it| it.until > now);
        for account in self.accounts.values_mut() {
            account.flag.take_if(|flag| !flag.counts_at(now));
            account.expire_activity(now);
        }
        self.phone_uses.retain(|_, until| now < *until);
        self.phone_flagged.take_if(|until| *until <= now);
        for it in self.relationships.as_flattened_mut() {
            it.overridden.take_if(|(_, until)| *until <= now);
            it.exempted.take_if(|(_, until)| *until <= now);
            it.applied.take_if(|until| *until <= now);
            it.protected.take_if(|until| *until <= now);
        }
    }
}

pub(super) fn ends_loan(status: Status) -> bool {
    matches!(status, Status::Settled | Status::InError) || status.is_sale()
}
