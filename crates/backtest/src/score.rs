//! Decides on each loan with what was known at its application, and sums up.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::replica::ReplayError;
use interlock_record::{CureKind, Measure, MemberId, Reason, Time};
use interlock_report::{ComparedMeasures, LoanGain};
use interlock_rules::evidence::{Evidence, Flag};
use interlock_rules::policy::Schedule;
use interlock_rules::timeline::{Coverage, EvaluationContext, Perspective, attributes, timeline};
use interlock_tables::clean;
use serde::Serialize;

use crate::ranking::{Tally, ratio};
use crate::replay::{ReplayedChunk, chunks};
use crate::{ListWarnings, Loans, MemberGain, Money, MonthlyLists, Ranking, rows};

/// A back-test in progress.
#[derive(Debug)]
pub struct Backtest<'a> {
    pub(crate) loans: &'a Loans,
    pub(crate) policy: EvaluationContext<'a>,
    pub(crate) compared: Option<EvaluationContext<'a>>,
    /// The lender whose own evidence is compared with all of it.
    member: Option<MemberId>,
    /// Whether its lists cover fewer months than the others.
    has_shorter_lists: bool,
    /// The indices of the loans, by subject.
    by_subject: Vec<usize>,
    pub(crate) scores: Vec<Score>,
    /// If rows are wanted: when the evidence begins, and each loan's attributes as cells.
    pub(crate) attributes: Option<(Coverage, Vec<Box<str>>)>,
}

/// What was known about one loan's borrower.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Score {
    pub measure: Measure,
    pub compared: Measure,
    /// The member's measures alone and with sharing.
    member: [Measure; 2],
    listing: Listing,
}

/// What a plain blacklist would have said.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Listing {
    /// The evidence never names the borrower.
    Unknown,
    /// It names them only in other letter case.
    OtherCase,
    Unflagged,
    Repaid,
    Flagged,
}

/// The result of a back-test.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Summary {
    /// All loans.
    pub loans: u64,
    /// The bad ones.
    pub bad: u64,
    /// Their share.
    pub bad_rate: f64,
    /// The loans whose borrower the evidence names at any time.
    pub loans_with_evidence: u64,
    /// The policy's measures.
    #[serde(flatten)]
    pub policy: Ranking,
    /// A list of everyone with a flag that was not retracted.
    pub blacklist_ever_flagged: Ranking,
    /// A list of everyone with a flag that was neither withdrawn nor repaid.
    pub blacklist_uncured_flag: Ranking,
    /// The second policy's measures.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compare: Option<Ranking>,
    /// The loans on which the two policies differ.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub moves: Vec<Move>,
    /// What sharing would have added for one lender.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member: Option<MemberGain>,
}

/// The loans that get one measure from the first policy, and another from the second.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Move {
    /// The first policy's measure.
    pub from: Measure,
    /// The second policy's.
    pub to: Measure,
    /// The loans.
    pub loans: u64,
    /// The bad ones.
    pub bad: u64,
    /// Their amount.
    pub bad_amount: Money,
    /// The amount of the good ones.
    pub good_amount: Money,
}

impl<'a> Backtest<'a> {
    /// Begins with no evidence on anybody.
    pub fn new(
        loans: &'a Loans,
        members: &'a BTreeSet<MemberId>,
        policy: &'a Schedule,
        compared: Option<&'a Schedule>,
    ) -> Self {
        let setting = |policies| EvaluationContext {
            policies,
            members,
            view: Perspective::Consortium,
        };
        let mut by_subject: Vec<usize> = (0..loans.all.len()).collect();
        by_subject.sort_unstable_by(|a, b| {
            cmp_ignoring_case(&loans.all[*a].subject, &loans.all[*b].subject)
        });
        let unknown = Score {
            measure: Measure::None,
            compared: Measure::None,
            member: [Measure::None; 2],
            listing: Listing::Unknown,
        };
        Self {
            loans,
            policy: setting(policy),
            compared: compared.map(setting),
            member: None,
            has_shorter_lists: false,
            by_subject,
            scores: vec![unknown; loans.all.len()],
            attributes: None,
        }
    }

    /// Also computes attributes for [`Self::write_rows`]. Call it before adding evidence.
    pub fn keep_attributes(&mut self, coverage: Coverage) {
        self.attributes = Some((coverage, vec![Box::default(); self.scores.len()]));
    }

    /// Also compares this member's own evidence with all of it. Call it before adding evidence.
    pub const fn compare_member(&mut self, member: MemberId) {
        self.member = Some(member);
    }

    /// Scores a subject's loans. Its evidence may go on after their applications.
    pub fn add(&mut self, subject: &str, evidence: &Evidence) {
        let own = self.member.map_or_default(|it| evidence.alone(it));
        self.score(subject, (evidence, &[]), evidence, &own);
    }

    /// Scores the loans of everyone in the lists.
    ///
    /// # Errors
    /// When the engine cannot apply a list. The scores are then incomplete.
    pub fn add_lists(&mut self, lists: &MonthlyLists) -> Result<ListWarnings, ReplayError> {
        let mut warnings = ListWarnings::default();
        self.has_shorter_lists = self.member.is_some_and(|it| lists.are_shorter_for(it));
        // The member's lists are replayed apart, because alone it keeps its flag on a loan that it has sold.
        let members: BTreeSet<_> = self.member.into_iter().collect();
        let alone = self.member.map(|_| EvaluationContext {
            members: &members,
            ..self.policy
        });
        for chunk in chunks(lists, |subject| {
            self.loans_like(&clean(subject)).next().is_some()
        }) {
            let first = chunk.replay(&self.policy, &mut warnings)?;
            // Policies grade arrears differently, so each has its own evidence.
            let replay = |context: &EvaluationContext<'_>| {
                chunk.replay(context, &mut ListWarnings::default())
            };
            let second = self.compared.as_ref().map(replay).transpose()?;
            let own = alone.as_ref().map(replay).transpose()?;
            for (subject, identifier) in chunk.subjects {
                let (evidence, over_at) = first.evidence(identifier)?;
                let read = |it: &ReplayedChunk<'_>| it.evidence(identifier);
                let (compared, _) = second.as_ref().map(read).transpose()?.unwrap_or_default();
                let (own, _) = own.as_ref().map(read).transpose()?.unwrap_or_default();
                self.score(subject, (&evidence, &over_at), &compared, &own);
            }
        }
        Ok(warnings)
    }

    /// The indices of the loans with this subject, in any letter case.
    fn loans_like(&self, subject: &str) -> impl Iterator<Item = usize> {
        let order =
            move |index: &usize| cmp_ignoring_case(&self.loans.all[*index].subject, subject);
        let rest = &self.by_subject[self.by_subject.partition_point(|it| order(it).is_lt())..];
        rest.iter().copied().take_while(move |it| order(it).is_eq())
    }

    /// `over_at` has the end of each flag's arrears according to lists, and is empty without lists.
    fn score(
        &mut self,
        subject: &str,
        (evidence, over_at): (&Evidence, &[Option<Time>]),
        for_compared: &Evidence,
        own: &Evidence,
    ) {
        // The table's cells have been cleaned in the same way.
        let subject = clean(subject);
        let (indices, others): (Vec<_>, Vec<_>) = self
            .loans_like(&subject)
            .partition(|it| *self.loans.all[*it].subject == *subject);
        for index in others {
            let listing = &mut self.scores[index].listing;
            *listing = Listing::OtherCase.max(*listing);
        }
        if indices.is_empty() {
            return;
        }

        let first = timeline(&self.policy, evidence);
        let second = self
            .compared
            .as_ref()
            .map_or_default(|it| timeline(it, for_compared));
        let of_member = self.member.map(|member| {
            let context = EvaluationContext {
                view: Perspective::Member(member),
                ..self.policy
            };
            [own, evidence].map(|it| timeline(&context, it))
        });
        let of_member = of_member.unwrap_or_default();

        for index in indices {
            let at = self.loans.all[index].applied_at;
            let listings = evidence.flags.iter().enumerate().map(|(place, flag)| {
                listing(evidence, flag, over_at.get(place).copied().flatten(), at)
            });
            let listing = listings.max().unwrap_or(Listing::Unflagged);
            self.scores[index] = Score {
                measure: first.announced(at),
                compared: second.announced(at),
                member: of_member.each_ref().map(|it| it.announced(at)),
                listing,
            };
            if let Some((coverage, cells)) = &mut self.attributes {
                cells[index] =
                    rows::cells(&attributes(&self.policy, &[evidence], *coverage, at)).into();
            }
        }
    }

    /// How many loans have no evidence, although a subject differs from theirs only in letter case.
    pub fn near_misses(&self) -> usize {
        self.scores
            .iter()
            .filter(|it| it.listing == Listing::OtherCase)
            .count()
    }

    /// The result so far.
    pub fn summary(&self) -> Summary {
        let by_measure = |measure: fn(&Score) -> Measure| {
            let tallies = self
                .tally(measure)
                .into_iter()
                .map(|(measure, it)| (measure.name(), it));
            Ranking::of(&tallies.collect::<Vec<_>>())
        };
        let blacklist = |from: Listing| {
            let tallies = self.tally(|it| it.listing >= from).into_iter();
            let named =
                tallies.map(|(is_listed, it)| (if is_listed { "LISTED" } else { "NONE" }, it));
            Ranking::of(&named.collect::<Vec<_>>())
        };

        let pairs = self.tally(|it| (it.measure, it.compared)).into_iter();
        let moves = pairs.filter(|((from, to), _)| self.compared.is_some() && from != to);
        let all = self.tally(|_| ()).remove(&()).unwrap_or_default();

        Summary {
            loans: all.loans(),
            bad: all.bad,
            bad_rate: ratio(all.bad.into(), all.loans().into()).unwrap_or_default(),
            loans_with_evidence: self
                .scores
                .iter()
                .filter(|it| it.listing >= Listing::Unflagged)
                .count() as u64,
            policy: by_measure(|it| it.measure),
            blacklist_ever_flagged: blacklist(Listing::Repaid),
            blacklist_uncured_flag: blacklist(Listing::Flagged),
            compare: self
                .compared
                .is_some()
                .then(|| by_measure(|it| it.compared)),
            moves: moves
                .map(|((from, to), tally)| Move {
                    from,
                    to,
                    loans: tally.loans(),
                    bad: tally.bad,
                    bad_amount: tally.bad_amount,
                    good_amount: tally.good_amount,
                })
                .collect(),
            member: self.member.map(|it| self.member_gain(it)),
        }
    }

    fn member_gain(&self, member: MemberId) -> MemberGain {
        let mut gain = LoanGain::default();
        for ([alone, sharing], loans) in self.tally(|it| it.member) {
            gain.add(
                ComparedMeasures {
                    alone: alone.into(),
                    sharing: sharing.into(),
                },
                loans.bad,
                loans.good,
            );
        }
        MemberGain {
            name: member.to_string(),
            lenders: self.policy.members.len(),
            has_shorter_lists: self.has_shorter_lists,
            gain,
        }
    }

    fn tally<K: Ord>(&self, class: impl Fn(&Score) -> K) -> BTreeMap<K, Tally> {
        let mut tallies = BTreeMap::<K, Tally>::new();
        for (loan, score) in self.loans.all.iter().zip(&self.scores) {
            tallies
                .entry(class(score))
                .or_default()
                .add(loan.is_bad, loan.amount);
        }
        tallies
    }
}

fn cmp_ignoring_case(a: &str, b: &str) -> Ordering {
    a.bytes()
        .map(|it| it.to_ascii_lowercase())
        .cmp(b.bytes().map(|it| it.to_ascii_lowercase()))
}

/// A blacklist knows no policy: no ageing, trust, disputes or breaker.
fn listing(evidence: &Evidence, flag: &Flag, over_at: Option<Time>, at: Time) -> Listing {
    let has_come = |time: Option<Time>| time.is_some_and(|it| it <= at);
    if at < flag.position.time
        || has_come(flag.retracted_at)
        || flag.reason == Reason::IdentityTheftVictim
    {
        return Listing::Unflagged;
    }
    let is_repaid = evidence.cures.iter().any(|cure| {
        (cure.kind, cure.position.member, flag.reason)
            == (CureKind::Repaid, flag.position.member, Reason::Overdue)
            && (cure.case.is_none() || cure.case == flag.case)
            && flag.position < cure.position
            && cure.position.time <= at
            && !has_come(cure.withdrawn_at)
    });
    // Withdrawing a case's latest flag ends the earlier ones, which it had replaced.
    let is_withdrawn = evidence.flags.iter().any(|it| {
        (it.position.member, it.reason, &it.case) == (flag.position.member, flag.reason, &flag.case)
            && it.position >= flag.position
            && has_come(it.withdrawn_at)
    });
    if has_come(over_at) || is_repaid || is_withdrawn {
        Listing::Repaid
    } else {
        Listing::Flagged
    }
}
