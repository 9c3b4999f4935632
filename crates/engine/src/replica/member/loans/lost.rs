//! Lists the disputes that a loan has lost, from the evidence, the counter and the loan's row.
//! `standing` decides what they mean.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{
    ActivityKind, DisputeGround, Outcome, Reason, Statement, StatementId, SubjectTag, Time,
    Withdraw, WithdrawCause,
};
use interlock_rules::timeline::{FlagDispute, dispute_of};

use super::merge::time;
use crate::ledger::rows::{LoanRow, LostActivity, LostDispute};
use crate::ledger::{Feature, Result};
use crate::local::IdentifierTags;
use crate::replica::evidence::known::{EvidenceReader, History, KnownFlag, TagHistory};
use crate::replica::publish::{denies_loan, own_case_number};

/// Everything that a loan's standing depends on, apart from its reports.
#[derive(Debug, Clone, Default)]
pub(super) struct LoanDisputes {
    /// The disputes that block its flags, or once did.
    pub lost: Vec<LostDispute>,
    /// The dispute that keeps it from counting as running.
    pub uncounted: Option<LostActivity>,
    /// The id and the observation time of each of its flags. Empty unless it has been disputed.
    pub flags: Vec<(StatementId, i64)>,
    /// Whether one of them is live. A lost dispute of the loan's activity leaves them so.
    pub has_live_flag: bool,
}

/// A dispute that names the case of a flag, with that flag.
type NamedDispute<'a> = (KnownFlag<'a>, FlagDispute<'a>);

impl History<'_> {
    /// Reads the disputes of one loan number. `entry` is the one that its entry at the counter has lost.
    pub(super) fn disputes_of_number(
        &self,
        (number, row): (&str, &LoanRow),
        borrower: &[IdentifierTags],
        entry: Option<LostActivity>,
    ) -> Result<LoanDisputes> {
        let mut marker = self.upheld_entry(number)?;
        if marker.is_none() && entry.is_none() && !row.remembers_dispute() && !self.has_disputes() {
            return Ok(LoanDisputes::default());
        }

        let is_borrower = |tag: SubjectTag| borrower.iter().any(|it| it.all.contains(&tag));
        let mut flags = self.own_flags(|it| is_borrower(it.on.tag) && it.is_of_loan(number));
        let disputes = loan_flag_disputes(&flags);
        flags.retain(is_arrears);

        let tags = self.tags.iter().filter(|on| is_borrower(on.tag));
        let in_feeds = self.lost_activities(tags.clone(), ActivityKind::Granted, number);
        let mut activities: Vec<_> = in_feeds.into_iter().map(|(_, it)| it).collect();

        // The marker and the entry date the same answer by different clocks. Only the entry
        // outlasts a restore of the node.
        let unmarked = entry.filter(|it| marker.is_none_or(|known| known.closed_at < it.opened_at));
        // A stored marker may say "denial" for other grounds too. The entry has the true ground.
        if unmarked.is_none()
            && let Some(entry) = entry.filter(|it| it.is_upheld)
            && let Some(marker) = &mut marker
        {
            marker.is_denial = entry.is_denial;
        }
        let upheld = activities.iter().chain(&unmarked).filter(|it| it.is_upheld);
        let of_activity = upheld.map(|it| LostDispute {
            closed_at: it.closed_at,
            is_denial: it.is_denial,
            ..LostDispute::default()
        });

        let mut lost = self.lost_flag_disputes(&flags, &disputes);
        lost.extend(of_activity.chain(marker));
        // The evidence may know more than the row, which may lack the ground.
        let mut remembered = row.remembered_disputes();
        remembered.retain(|it| lost.iter().all(|known| known.closed_at != it.closed_at));
        lost.extend(remembered);
        for dispute in lost.iter_mut().filter(|it| it.disputed_at.is_none()) {
            dispute.disputed_at = last_observed(&flags, time(dispute.closed_at));
        }

        // A correction during the dispute may have replaced the activity by one that still counts,
        // except at a counter, which the loan reaches as upheld.
        let mut recorded = tags.flat_map(|on| self.grants_on(on, number));
        if recorded.any(|(_, it)| it.withdrawn_at.is_none() && !self.is_disproved(it))
            && !Feature::Counter.is_used_by(self.reader.ledger)?
        {
            activities.retain(|it| it.is_permanent);
        }
        // Activity that is lost in the feeds cannot be recorded there again.
        for activity in &mut activities {
            activity.is_permanent = true;
        }
        activities.extend(entry);
        if row.grant.is_some() {
            activities.extend(disowned(&disputes));
        }
        flags.retain(|it| !row.undone.contains(&LoanRow::id_prefix(it.placed.id)));
        Ok(LoanDisputes {
            lost,
            uncounted: LostActivity::deciding(activities),
            has_live_flag: flags.iter().any(KnownFlag::is_live),
            flags: flags
                .iter()
                .map(|it| (it.placed.id, it.flag.observed_at.micros()))
                .collect(),
        })
    }

    /// When the case with these flags lost the dispute that blocks a new flag for `reason`, µs. A flag that
    /// followed the dispute ends the block for its reason, and so does a live one that was never disputed.
    /// `of_loan` is the block of the loan with the case's number.
    pub(crate) fn case_lost_at(
        &self,
        flags: &[KnownFlag<'_>],
        reason: Reason,
        of_loan: Option<LostDispute>,
    ) -> Option<i64> {
        let mut losses = BTreeMap::new();
        if self.has_disputes() {
            for reason in flags
                .iter()
                .map(|it| it.flag.reason)
                .collect::<BTreeSet<_>>()
            {
                let mut flags = flags.to_vec();
                flags.retain(|it| it.flag.reason == reason);
                let lost = self.lost_flag_disputes(&flags, &named_disputes(&flags));
                losses.extend(lost.last().map(|it| (reason, it.closed_at)));
            }
        }
        losses.extend(of_loan.map(|it| (Reason::Overdue, it.closed_at)));

        let is_flagged = |reason: Reason| {
            let own_loss = losses.get(&reason);
            let loss = own_loss.or_else(|| losses.values().max());
            flags.iter().any(|it| {
                let follows = Some(&it.placed.position.time.micros()) > loss;
                it.flag.reason == reason
                    && it.flag.derived_from.is_empty()
                    && (follows || (own_loss.is_none() && it.is_live()))
                    && it.is_valid()
            })
        };
        let in_force = losses.iter().filter(|(reason, _)| !is_flagged(**reason));
        let lost_at = in_force.map(|(_, at)| *at).max()?;
        (!is_flagged(reason)).then_some(lost_at)
    }

    /// Whether anything on these tags was ever disputed or conceded.
    pub(super) fn has_disputes(&self) -> bool {
        self.disputed().next().is_some()
    }

    /// The statements on these tags that were ever disputed or conceded.
    fn disputed(&self) -> impl Iterator<Item = StatementId> {
        let statements = self.tags.iter().flat_map(|on| &on.known.statements);
        statements.filter_map(|placed| match &placed.statement {
            Statement::Dispute(it) => Some(it.flag),
            other => conceded(other),
        })
    }

    /// The case number of each of this member's statements that was ever disputed or conceded.
    pub(super) fn disputed_numbers(&self) -> Result<BTreeSet<Option<String>>> {
        let disputed: BTreeSet<_> = self.disputed().collect();

        self.own_statements()
            .filter(|it| disputed.contains(&it.id))
            .map(|it| own_case_number(self.reader.ledger, it.id))
            .collect()
    }

    /// The disputes of a loan's flags that were upheld, conceded by a withdrawal, or left unanswered.
    fn lost_flag_disputes(
        &self,
        flags: &[KnownFlag<'_>],
        disputes: &[NamedDispute<'_>],
    ) -> Vec<LostDispute> {
        let mut losses = Vec::new();
        for (flag, dispute) in disputes {
            let closed_at = dispute.closes_at();
            if closed_at > flag.on.at {
                continue;
            }
            match dispute.outcome() {
                Some(Outcome::Upheld) => losses.push((closed_at, false)),
                // A moot dispute needed no answer.
                None if !flag.has_moot_dispute(closed_at.just_before()) => {
                    losses.push((closed_at, true));
                }
                _ => {}
            }
        }
        for placed in self.own_statements() {
            if let Some(id) = conceded(&placed.statement)
                && flags.iter().any(|it| it.placed.id == id)
            {
                losses.push((placed.position.time, false));
            }
        }
        losses.sort_unstable();
        losses.dedup();

        let describe = |(closed_at, is_lapse): (Time, bool)| {
            // One complaint has a dispute under each document, and one of the history.
            let open = disputes
                .iter()
                .filter(|(_, it)| it.since() <= closed_at && closed_at <= it.closes_at());
            let opened_at = open.clone().map(|(_, it)| it.since()).min();
            let grounds: Vec<_> = open.flat_map(|(flag, it)| flag.grounds_in(it)).collect();
            LostDispute {
                closed_at: closed_at.micros(),
                disputed_at: last_observed(flags, opened_at.unwrap_or(closed_at)),
                is_lapse,
                is_denial: grounds.is_empty() || grounds.contains(&DisputeGround::NotMine),
            }
        };
        losses.into_iter().map(describe).collect()
    }

    /// This member's activities of a case that a dispute has ended, unless a reinstatement has
    /// recorded the case again.
    pub(super) fn lost_activities<'a>(
        &'a self,
        tags: impl Iterator<Item = &'a TagHistory<'a>>,
        kind: ActivityKind,
        number: &str,
    ) -> Vec<(StatementId, LostActivity)> {
        let own: Vec<_> = tags
            .flat_map(|on| self.own_activities(on, kind, number))
            .collect();
        let last_recorded = own.iter().map(|(_, it)| it.position.time).max();

        let mut lost = Vec::new();
        for (id, activity) in own {
            let mut withdrawals = self.withdrawals(id);
            let concession = withdrawals.find(|(_, cause)| *cause == WithdrawCause::DisputeUpheld);
            let conceded_at = concession.map(|(placed, _)| placed.position.time);
            let Some(closed_at) = self.disproved_at(activity).or(conceded_at) else {
                continue;
            };

            let dispute = dispute_of(self.reader.charters.policies(), activity);
            let answer = dispute.as_ref().and_then(|it| it.answer);
            let is_upheld = matches!(answer, Some((_, Outcome::Upheld)));
            let is_denial = denies_loan(self.dispute_ground(id));
            let is_permanent = conceded_at.is_some() || (is_upheld && is_denial);

            if is_permanent || kind != ActivityKind::Granted || last_recorded <= Some(closed_at) {
                let activity = LostActivity {
                    opened_at: dispute.map_or(closed_at, |it| it.since).micros(),
                    closed_at: closed_at.micros(),
                    is_upheld,
                    is_denial,
                    is_permanent,
                };
                lost.push((id, activity));
            }
        }
        lost
    }
}

impl EvidenceReader<'_> {
    /// The numbers of this member's cases under these tags that were ever disputed or conceded in
    /// the feeds. `None` if one of the numbers is unknown.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn disputed_cases(self, tags: &[SubjectTag]) -> Result<Option<BTreeSet<String>>> {
        let numbers = self.history(tags.iter().copied())?.disputed_numbers()?;
        Ok(numbers.into_iter().collect())
    }
}

impl LoanRow {
    /// Whether the row keeps a dispute that the loan has lost.
    pub const fn remembers_dispute(&self) -> bool {
        self.upheld_at.is_some() || !self.lost_disputes.is_empty()
    }

    /// The disputes that the row keeps, because retention erases them from the evidence.
    fn remembered_disputes(&self) -> Vec<LostDispute> {
        let mut disputes = self.lost_disputes.clone();
        if let Some(closed_at) = self.upheld_at
            && disputes.iter().all(|it| it.closed_at != closed_at)
        {
            disputes.push(LostDispute {
                closed_at,
                is_denial: self.upheld_as_repaid_at != self.upheld_at,
                ..LostDispute::default()
            });
        }
        disputes
    }

    /// Keeps these disputes, and summarises the upheld ones in `upheld_at` and `upheld_as_repaid_at`.
    pub(super) fn remember_disputes(&mut self, disputes: Vec<LostDispute>) {
        let upheld = || disputes.iter().filter(|it| !it.is_lapse);
        self.upheld_at = upheld().map(|it| it.closed_at).max();
        let is_denied = upheld().any(|it| it.is_denial);
        self.upheld_as_repaid_at = if is_denied { None } else { self.upheld_at };
        self.lost_disputes = disputes;
    }
}

pub(super) fn is_arrears(flag: &KnownFlag<'_>) -> bool {
    flag.flag.reason == Reason::Overdue && flag.flag.derived_from.is_empty()
}

/// The statement that this one withdraws, if it does so to concede a dispute.
pub(super) const fn conceded(statement: &Statement) -> Option<StatementId> {
    match statement {
        Statement::Withdraw(Withdraw {
            statement,
            cause: WithdrawCause::DisputeUpheld,
        }) => Some(*statement),
        _ => None,
    }
}

/// The disputes of a loan's arrears, whether open or closed. The borrower may also have denied the
/// loan by disputing a flag with another reason.
fn loan_flag_disputes<'a>(flags: &[KnownFlag<'a>]) -> Vec<NamedDispute<'a>> {
    let mut disputes = named_disputes(flags);
    disputes.retain(|(flag, dispute)| {
        is_arrears(flag) || (flag.flag.id_type.is_document() && flag.is_disowned_by(dispute))
    });
    disputes
}

/// The disputes that name the case of one of these flags, whether open or closed.
fn named_disputes<'a>(flags: &[KnownFlag<'a>]) -> Vec<NamedDispute<'a>> {
    let mut scopes = Vec::new();
    let mut disputes = Vec::new();
    for flag in flags {
        // A loan can have hundreds of flags, and those of one scope have the same disputes.
        let scope = (flag.on.tag, flag.flag.reason, &flag.flag.case_ref);
        if scopes.contains(&scope) {
            continue;
        }
        scopes.push(scope);

        let named = flag
            .disputes()
            .into_iter()
            .filter(|it| flag.is_named_by(it));
        disputes.extend(named.map(|it| (*flag, it)));
    }
    disputes
}

/// The end of the loan's count, if this member has agreed that a flag is somebody else's.
fn disowned(disputes: &[NamedDispute<'_>]) -> Option<LostActivity> {
    let (_, dispute) = disputes.iter().find(|(flag, it)| flag.is_disowned_by(it))?;
    Some(LostActivity {
        opened_at: dispute.since().micros(),
        closed_at: dispute.closes_at().micros(),
        is_upheld: true,
        is_denial: true,
        is_permanent: true,
    })
}

/// The latest observation among the flags that were signed by `until`.
fn last_observed(flags: &[KnownFlag<'_>], until: Time) -> Option<i64> {
    let signed = flags.iter().filter(|it| it.placed.position.time <= until);
    signed.map(|it| it.flag.observed_at.micros()).max()
}
