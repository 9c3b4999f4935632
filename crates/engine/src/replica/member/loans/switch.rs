//! This member's applications and loans from before it used a counter. An operator moves them there, and
//! their entries then follow the disputes, answers and withdrawals in the feeds.

use std::collections::BTreeMap;

use interlock_record::{
    Activity, ActivityKind, DisputeGround, MemberId, Statement, StatementId, SubjectTag, Time,
    VerifiedRecord, WithdrawCause, statement_id,
};
use interlock_rules::timeline::{ActivityDispute, dispute_of};

use super::counter::reassess;
use crate::ledger::rows::{FeedActivityRef, LoanRow, MovedActivity, PackedLoanRow, QueuedWrite};
use crate::ledger::{Result, loan_key};
use crate::local::{IdentifierTags, Profile};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::member::outbox::enqueue;
use crate::replica::publish::{numbered_activities, own_case_number, reader};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::work::Work;

/// The current state of an application or loan in this member's feeds.
#[derive(Debug)]
pub struct FeedActivity {
    /// The statement's id.
    pub id: StatementId,
    /// The statement, with its case number in place of the digest.
    pub activity: Activity,
    /// The borrower's known tags, the statement's first.
    pub tags: Vec<SubjectTag>,
    /// The loan's row, if it was reported for this borrower.
    pub loan: Option<LoanRow>,
    /// Whether it was withdrawn as untrue.
    pub is_retracted: bool,
    /// Why a dispute or another call has ended it. An end by a report is left out, because it
    /// reaches the counter with the loan's row.
    pub end: Option<WithdrawCause>,
    /// Its dispute until the deadline, unless it was withdrawn first, with who opened it and why.
    pub dispute: Option<(ActivityDispute, MemberId, Option<DisputeGround>)>,
}

impl FeedActivity {
    /// Whether a dispute awaits this member's answer.
    pub fn is_disputed(&self) -> bool {
        self.dispute
            .as_ref()
            .is_some_and(|(it, ..)| it.answer.is_none())
    }

    /// The key of its loan's row, if a dispute or a call has ended it.
    fn closed_loan(&self) -> Option<Vec<u8>> {
        let number = self.activity.case_ref.as_deref()?;
        (self.end.is_some() && self.loan.is_some()).then(|| loan_key(number))
    }
}

impl EvidenceReader<'_> {
    /// The applications and loans in one of this member's records, each with its index.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn activities_in(self, record: &VerifiedRecord) -> Result<Vec<(u32, FeedActivityRef)>> {
        let numbered = numbered_activities(self.ledger, record)?.into_iter();
        let numbers: BTreeMap<_, _> = numbered.map(|(it, number)| (it.case_ref, number)).collect();
        let mut found = Vec::new();
        for (index, entry) in (0..).zip(&record.signed().body) {
            if let Some(Statement::Activity(it)) = entry.statement().and_then(Statement::reread) {
                let named = FeedActivityRef {
                    id: statement_id(&record.id(), index).0.to_vec(),
                    subject: it.subject.to_vec(),
                    number: numbers.get(&it.case_ref).cloned(),
                };
                found.push((index, named));
            }
        }
        Ok(found)
    }

    /// Whether an activity is open and was signed with a case number that a restore has lost.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn has_lost_number(self, named: &FeedActivityRef) -> Result<bool> {
        let (None, Some(tag)) = (&named.number, SubjectTag::from_slice(&named.subject)) else {
            return Ok(false);
        };
        let history = self.history([tag])?;
        let signed = history.own_statements().find(|it| named.id == it.id.0);
        Ok(signed.is_some_and(|placed| {
            matches!(&placed.statement, Statement::Activity(it) if it.case_ref.is_some())
                && history.withdrawals(placed.id).next().is_none()
        }))
    }

    /// The current state of one activity. `None` if it is erased or void, a later statement of its
    /// case replaces it, or its number is lost.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn feed_activity(self, named: &FeedActivityRef) -> Result<Option<FeedActivity>> {
        let Some(id) = StatementId::from_slice(&named.id) else {
            return Ok(None);
        };
        let Some(tag) = SubjectTag::from_slice(&named.subject) else {
            return Ok(None);
        };

        let mut history = self.history([tag])?;
        let signed = history
            .own_statements()
            .find(|it| it.id == id)
            .map(|it| it.statement.clone());
        let Some(Statement::Activity(signed)) = signed else {
            return Ok(None);
        };

        let number = named.number.as_deref();
        let loan = match (signed.kind, number) {
            (_, None) if signed.case_ref.is_some() => return Ok(None),
            (ActivityKind::Granted, Some(number)) => self.loan_row(number)?,
            _ => None,
        };

        let names_tag = |row: &LoanRow| row.has_tag(&tag.0);
        let is_reported = |end: StatementId, cause: WithdrawCause| {
            loan.as_ref().is_some_and(|row| {
                row.has_derived(end) && (names_tag(row) || cause == WithdrawCause::Error)
            })
        };
        let closes = history
            .withdrawals(id)
            .filter(|(end, cause)| !is_reported(end.id, *cause));
        let closed = closes.last().map(|(_, cause)| cause);
        let loan = loan.filter(names_tag);

        // A later statement of the case may be under any of the borrower's tags.
        let given = [IdentifierTags::of_tag(tag, Some(signed.id_type))];
        let profile = Profile::read(
            self.ledger,
            &given,
            None,
            self.charters.at(self.now).pepper_epoch,
        )?;
        let borrower = loan
            .iter()
            .flat_map(LoanRow::borrower)
            .chain(profile.identifiers);
        history.extend(borrower.flat_map(|it| it.all))?;

        let known = &history.tags[0].known;
        let Some(index) = known.ids.activities.iter().position(|it| *it == id) else {
            return Ok(None);
        };
        let state = &known.evidence.activities[index];
        let is_replaced = number.is_some_and(|number| {
            let mut same = history
                .tags
                .iter()
                .flat_map(|on| history.own_activities(on, signed.kind, number));
            same.any(|(_, it)| {
                it.position > state.position
                    && (it.retracted_at.is_none() || state.retracted_at.is_some())
            })
        });
        if is_replaced {
            return Ok(None);
        }

        let dispute = dispute_of(self.charters.policies(), state).filter(|it| {
            self.now < it.deadline && (it.answer.is_some() || state.withdrawn_at.is_none())
        });
        let dispute = dispute.and_then(|dispute| {
            let mut opened = known
                .statements
                .iter()
                .filter(|it| it.position.time == dispute.since);
            opened.find_map(|placed| match &placed.statement {
                Statement::Dispute(it) if it.flag == id => {
                    Some((dispute, placed.position.member, it.ground))
                }
                _ => None,
            })
        });

        let lost = history
            .is_disproved(state)
            .then_some(WithdrawCause::DisputeUpheld);
        Ok(Some(FeedActivity {
            id,
            activity: Activity {
                case_ref: named.number.clone(),
                ..signed
            },
            tags: history.tags.iter().map(|on| on.tag).collect(),
            loan,
            is_retracted: state.retracted_at.is_some(),
            end: lost.or(closed),
            dispute,
        }))
    }
}

/// Queues activity for the counter. Its state is read again, because a call may just have closed it.
pub(crate) fn move_activity(
    moved: Vec<MovedActivity>,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<()> {
    for MovedActivity { named, update } in moved {
        let Some(state) = reader(feeds, work).feed_activity(&named)? else {
            continue;
        };
        if let Some(update) = update {
            enqueue(QueuedWrite::update(update), work)?;
        }

        let closed_loan = state.closed_loan();
        let is_followed = state.end.is_some() || state.is_disputed();
        if let Some(row) = state.loan.filter(|it| it.grant.is_some() || it.has_ended()) {
            let row = LoanRow {
                number: named.number.clone(),
                ..row
            };
            // Its end may have been sent before there was an entry to close.
            if row.counted.is_some() {
                enqueue(QueuedWrite::loan(loan_key(row.number())), work)?;
            }
            reassess(&[row], feeds, work)?;
        }

        if is_followed {
            note_close(closed_loan, work)?;
            enqueue(QueuedWrite::Follow(named), work)?;
        }
    }
    Ok(())
}

/// Passes a withdrawal, dispute or answer that names this member's activity on to the counter. The
/// member's own statements from before `since` have returned after a restore, and were passed on
/// when they were signed.
pub(super) fn follow_activity(
    (id, tag): (StatementId, SubjectTag),
    since: Time,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<()> {
    let reader = reader(feeds, work);
    let number = own_case_number(reader.ledger, id)?;
    let named = FeedActivityRef {
        id: id.to_vec(),
        subject: tag.to_vec(),
        number,
    };
    let Some(state) = reader.feed_activity(&named)? else {
        return Ok(());
    };

    let known = reader.tag(tag)?.known;
    let statements = &known.statements;
    let last = statements
        .iter()
        .rfind(|it| it.statement.target() == Some(id));
    let is_new =
        last.is_some_and(|it| it.position.member == reader.member && it.position.time >= since);
    if state.is_disputed() || (is_new && (state.end.is_some() || state.dispute.is_some())) {
        enqueue(QueuedWrite::Follow(named), work)?;
        let closed_loan = state.closed_loan();
        if let Some(row) = state.loan.filter(|it| it.counted.is_some()) {
            reassess(&[row], feeds, work)?;
        }
        note_close(closed_loan, work)?;
    }
    Ok(())
}

/// Notes a close in the row with this key. The counter lets a correction reverse a close only if
/// the row shows that this node knows of it.
fn note_close(loan: Option<Vec<u8>>, work: &mut Work<'_>) -> Result<()> {
    if let Some(key) = loan
        && let Some(PackedLoanRow(mut row)) = work.draft.row::<PackedLoanRow>(&key)?
        && let Some(counted) = &mut row.counted
    {
        let until = work.now.micros().max(row.latest.as_of);
        counted.closed_until = counted.closed_until.max(Some(until));
        counted.sent = None;
        work.draft.put(key, &row);
    }
    Ok(())
}
