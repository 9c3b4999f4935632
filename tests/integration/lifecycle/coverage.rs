//! The states worth testing. The shorter tiers run the model alone to choose seeds that reach them all.

use std::cmp::Ordering;
use std::ops::Range;

use interlock_wire::v1::{Measure, Outcome};

use super::cast::Person::Ann;
use super::cast::{Group, LENDERS, Spelling};
use super::history::{Change, Excess, Op, Status};
use super::model::{Account, Answer, Api, Model, Sharing};

pub(super) struct Step {
    before: Model,
    op: Op,
    answer: Answer,
    after: Model,
}

impl Step {
    /// The operation's loan, as it was before.
    fn account(&self) -> Account {
        self.op
            .loan()
            .map_or_default(|loan| self.before.account(loan))
    }

    fn was(&self, status: Status) -> bool {
        self.account()
            .delivered
            .last()
            .is_some_and(|it| it.status == status)
    }

    fn sends(&self, api: Api) -> bool {
        self.after.sent.is_some_and(|it| it.api == api)
    }

    fn had_flags(&self) -> bool {
        self.before.flags(Ann).count() > 0
    }

    fn ends_flag(&self) -> bool {
        self.after.flags(Ann).count() < self.before.flags(Ann).count()
    }

    fn adds_flag(&self) -> bool {
        self.after.flags(Ann).count() > self.before.flags(Ann).count()
    }

    fn ends_running_loan(&self) -> bool {
        self.after.counts(Ann).1 < self.before.counts(Ann).1
    }

    fn adds_history(&self) -> bool {
        self.op
            .loan()
            .is_some_and(|it| self.after.account(it).past.len() > self.account().past.len())
    }

    /// How the loan's new flag compares with the one that it replaces.
    fn trend(&self) -> Option<Ordering> {
        let (old, new) = (
            self.account().flag?,
            self.after.account(self.op.loan()?).flag?,
        );
        (old != new).then(|| new.severity.cmp(&old.severity))
    }

    fn has_flagged_sibling(&self) -> bool {
        let Some(loan) = self.op.loan() else {
            return false;
        };
        self.before
            .flags(loan.1)
            .any(|(other, _)| other.0 == loan.0 && other != loan)
    }
}

type State = (&'static str, fn(&Step) -> bool);

pub(super) const COMMON: &[State] = &[
    ("a lock", |it| {
        *it.after.decided(Ann).start() == Measure::Lock
    }),
    ("a flag from a loan report", |it| {
        it.adds_flag() && it.sends(Api::Reports)
    }),
    ("a flag from RaiseFlags", |it| {
        it.adds_flag() && it.sends(Api::Statements)
    }),
    ("a report that ends a flag", |it| {
        it.ends_flag() && it.after.sent.is_some()
    }),
    ("a stale report", |it| {
        it.answer == Answer::Stale && it.after.sent.is_some()
    }),
    ("a rotation with live flags", |it| {
        it.op == Op::RotatePepper && it.had_flags()
    }),
    ("an answered dispute", |it| matches!(it.op, Op::Resolve(..))),
    ("a flagged customer", |it| {
        it.had_flags()
            && LENDERS
                .iter()
                .any(|at| it.after.between(*at, Ann).customer.is_some())
    }),
];

pub(super) const RARE: &[State] = &[
    ("everything repaid", |it| {
        it.ends_flag() && it.after.has_repaid(Ann)
    }),
    ("a bounced payment", |it| {
        it.adds_flag() && it.was(Status::Settled)
    }),
    ("a flag reported in error", |it| {
        it.ends_flag() && matches!(it.op, Op::Report(_, Status::InError))
    }),
    ("a corrected borrower", |it| {
        it.ends_flag() && matches!(it.op, Op::CorrectBorrower(_))
    }),
    ("a correction of a flagged status", |it| {
        it.ends_flag() && matches!(it.op, Op::Correct(_, Change::To(_)))
    }),
    ("a correction of a flagged borrower", |it| {
        it.ends_flag() && matches!(it.op, Op::Correct(_, Change::OtherBorrower))
    }),
    ("a conflicting report", |it| {
        matches!(it.op, Op::Contradict(..))
    }),
    ("a batch that supersedes a report", |it| {
        [Answer::Done, Answer::Stale, Answer::Repeated]
            .iter()
            .all(|answer| it.after.batch.iter().any(|item| item.2 == *answer))
    }),
    ("a lifted exemption", |it| {
        matches!(it.op, Op::LiftExemption(_, Ann)) && it.had_flags()
    }),
    ("a recall", |it| {
        it.ends_flag() && matches!(it.op, Op::Recall(_))
    }),
    ("a lapse", |it| {
        it.before
            .disputes
            .iter()
            .any(|dispute| dispute.is_open && dispute.until <= it.after.now)
    }),
    ("one of two loans upheld under rules 3", |it| {
        matches!(it.op, Op::Resolve(_, Outcome::Upheld))
            && it.before.has_rules_3
            && it.has_flagged_sibling()
    }),
    ("a refused dispute", |it| {
        matches!(it.op, Op::Dispute(..)) && it.answer == Answer::Refused
    }),
    ("a repaid flag withdrawn as an error", |it| {
        matches!(it.op, Op::RepaidThenError(_))
    }),
    ("an unmatched cure", |it| it.answer == Answer::Unmatched),
    ("a retry across a rotation", |it| {
        it.answer == Answer::Repeated
            && it
                .after
                .sent
                .is_some_and(|sent| sent.as_of < it.after.rotated_at)
    }),
    ("a switch of rules with live flags", |it| {
        it.op == Op::Rules3 && it.had_flags()
    }),
    ("a missing pepper with live flags", |it| {
        matches!(it.op, Op::OmitPepper(_)) && it.had_flags()
    }),
    ("a lone start with live flags", |it| {
        matches!(it.op, Op::StartAlone(_)) && it.had_flags()
    }),
    ("a firewall", |it| matches!(it.op, Op::Firewall(_))),
    ("a good customer's phone flagged", |it| {
        let is_good = |at| it.after.between(at, Ann).customer == Some(Group::Good);
        it.after.phone_flagged.is_some() && LENDERS.into_iter().any(is_good)
    }),
    ("an override of a flagged person", |it| {
        matches!(it.op, Op::Override(_, Ann, _)) && it.had_flags()
    }),
    ("a new passport under a manual action", |it| {
        matches!(it.op, Op::Reregister(..))
    }),
    ("an ended victim marker", |it| {
        matches!(it.op, Op::Unprotect(..))
    }),
    ("a proof after a rotation", |it| {
        matches!(it.op, Op::Prove(..)) && it.after.rotations > 0
    }),
    (
        "a mistyped phone",
        |it| matches!(it.op, Op::Apply(at, _) if it.after.spelling(at) == Spelling::Mistyped),
    ),
    ("arrears that arrive after the sale", |it| {
        it.adds_flag() && it.was(Status::Sold) && it.sends(Api::Reports)
    }),
    ("an adopted flag", |it| {
        it.ends_flag() && it.sends(Api::Reports) && it.account().stored().is_none()
    }),
    ("a report suppressed by a dispute", |it| {
        it.answer == Answer::Suppressed
    }),
    ("a late report that joins the history", |it| {
        matches!(it.op, Op::Deliver(..)) && it.answer == Answer::Stale && it.adds_history()
    }),
    ("a back-fill beside a flag", |it| {
        matches!(it.op, Op::Backfill(..)) && it.adds_history() && it.account().flag.is_some()
    }),
    ("a past correction", |it| {
        matches!(it.op, Op::CorrectPast(..))
    }),
    ("a sale to a member", |it| {
        it.ends_flag() && matches!(it.op, Op::Report(_, Status::SoldToMember))
    }),
    ("a new passport of a flagged loan", |it| {
        matches!(it.op, Op::AddPassport(_)) && it.account().flag.is_some()
    }),
    ("an erased flag", |it| {
        it.ends_flag() && matches!(it.op, Op::Erase(_))
    }),
    ("a held flag", |it| {
        it.adds_flag() && it.after.excess == Some(Excess::Held)
    }),
    ("a flag that waits for room", |it| {
        it.adds_flag() && it.after.excess == Some(Excess::Refused)
    }),
    (
        "a clerk's manual action",
        |it| matches!(it.op, Op::Override(at, ..) | Op::Exempt(at, ..) if it.after.with_clerks.contains(&at)),
    ),
    (
        "a manual action without four eyes",
        |it| matches!(it.op, Op::Override(at, ..) | Op::Exempt(at, ..) if !it.after.has_four_eyes(at)),
    ),
    ("new arrears after an upheld repayment", |it| {
        it.adds_flag() && it.account().repaid_flag_at.is_some()
    }),
    ("new facts", |it| {
        it.adds_flag() && matches!(it.op, Op::NewFacts(_))
    }),
    ("a switch of rules during a dispute", |it| {
        it.op == Op::Rules3 && !it.before.disputes.is_empty()
    }),
    (
        "a daily report that signs nothing",
        |it| matches!(it.op, Op::NextDay(loan) if it.after.account(loan).covered.contains_key(&it.after.now)),
    ),
    (
        "packed loans that renew at every report",
        |it| matches!(it.op, Op::RenewAlways(at) if it.before.packed_run(at).is_some()),
    ),
    ("an import without a confirmed map", |it| {
        matches!(it.op, Op::ImportGuessed(_))
    }),
    ("a renewal over the quota", |it| {
        it.after.excess.is_some() && it.trend() == Some(Ordering::Equal)
    }),
    ("an easing over the quota", |it| {
        it.after.excess.is_some() && it.trend() == Some(Ordering::Less)
    }),
    ("a stray row", |it| {
        matches!(it.op, Op::Stray(..)) && !it.account().past.is_empty()
    }),
    ("a report by phone alone", |it| {
        matches!(it.op, Op::ByPhone(..))
    }),
    ("a correction by date", |it| {
        matches!(it.op, Op::CorrectByDate(..))
    }),
    ("a resent report on a cleared loan", |it| {
        let mut lost = it.before.backup.iter().flat_map(|backup| &backup.lost);
        matches!(it.op, Op::Restore(..))
            && lost.any(|(loan, report)| {
                !report.status.is_paid() && it.after.account(*loan).flag.is_none()
            })
    }),
];

pub(super) const COMMON_WITH_COUNTER: &[State] = &[
    ("a measure that only a check shows", |it| {
        LENDERS
            .iter()
            .any(|at| it.after.checked(*at, Ann, false).end() > it.after.applied(*at, Ann).end())
    }),
    ("a report that ends a running loan", |it| {
        it.ends_running_loan() && it.sends(Api::Reports)
    }),
    ("a count that changes during an outage", |it| {
        it.after.sharing == Sharing::CounterDown
            && it.after.counts(Ann).1 != it.before.counts(Ann).1
    }),
    ("an answered dispute of activity", |it| {
        matches!(it.op, Op::ResolveActivity(..) | Op::DisputeApplications(..))
    }),
];

pub(super) const RARE_WITH_COUNTER: &[State] = &[
    ("a switch with a running loan", |it| {
        it.op == Op::SwitchToCounter && it.after.counts(Ann).1 > 0
    }),
    ("a disputed phone", |it| {
        matches!(it.op, Op::DisputePhone(_, _, Outcome::Upheld))
    }),
    ("a closed loan", |it| {
        it.ends_running_loan() && it.sends(Api::Statements)
    }),
    ("a corrected borrower", |it| {
        it.ends_running_loan() && matches!(it.op, Op::CorrectBorrower(_))
    }),
    ("a disowned loan", |it| {
        it.ends_running_loan() && matches!(it.op, Op::Resolve(..))
    }),
    ("a lapsed dispute", |it| {
        it.ends_running_loan() && matches!(it.op, Op::WaitDays(_))
    }),
    ("an upheld dispute", |it| {
        matches!(it.op, Op::ResolveActivity(_, Outcome::Upheld))
    }),
    ("an upheld dispute of applications", |it| {
        matches!(it.op, Op::DisputeApplications(_, _, Outcome::Upheld))
    }),
    ("a rotation with a running loan", |it| {
        it.op == Op::RotatePepper && it.after.counts(Ann).1 > 0
    }),
    ("a new feed key", |it| matches!(it.op, Op::RetireFeed(_))),
    ("a restore with a running loan", |it| {
        matches!(it.op, Op::Restore(..)) && it.after.counts(Ann).1 > 0
    }),
];

/// A bit for each state that a history reaches.
fn reached(ops: Vec<Op>, states: &[State]) -> u128 {
    let (mut model, mut reached) = (Model::default(), 0);
    for op in ops {
        let (before, answer) = (model.clone(), model.apply(op));
        let step = Step {
            before,
            op,
            answer,
            after: model.clone(),
        };
        for (index, (_, is_reached)) in states.iter().enumerate() {
            reached |= u128::from(is_reached(&step)) << index;
        }
    }
    reached
}

/// A few seeds of the pool that reach all the states, together with those that run `elsewhere`. Panics if there are none.
pub(super) fn seeds_reaching(
    states: &[State],
    pool: Range<u64>,
    elsewhere: &[u64],
    history: impl Fn(u64, fn(Op) -> bool) -> Vec<Op>,
) -> Vec<u64> {
    let of_seed = |seed| reached(history(seed, |_| true), states);
    let pool: Vec<_> = pool.map(|seed| (seed, of_seed(seed))).collect();
    let all = (1 << states.len()) - 1;
    let needed = elsewhere
        .iter()
        .fold(all, |needed, seed| needed & !of_seed(*seed));
    let complete = |&(first, reached): &(u64, u128)| {
        let (mut seeds, mut missing) = (vec![first], needed & !reached);
        while missing != 0 {
            let useful = pool.iter().filter(|(_, reached)| reached & missing != 0);
            let Some((seed, reached)) = useful.max_by_key(|(_, it)| (it & missing).count_ones())
            else {
                panic!(
                    "no seed reaches {}",
                    states[missing.trailing_zeros() as usize].0
                );
            };
            seeds.push(*seed);
            missing &= !reached;
        }
        seeds
    };
    // The length of a greedy choice depends on where it starts.
    pool.iter()
        .map(complete)
        .min_by_key(Vec::len)
        .expect("the pool is not empty")
}
