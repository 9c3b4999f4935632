//! Checks before signing: a retried request is not executed again, and a statement that would be
//! inert is refused instead of published.

use std::borrow::Cow;

use interlock_record::{
    Flag, MemberId, Release, SealError, Span, Statement, StatementId, SubjectTag, Time,
};
use interlock_rules::timeline::{DisputeState, Disputes, dispute_of};

use crate::ledger::Result;
use crate::local::IdentifierTags;
use crate::replica::evidence::index::{TargetKind, subject_evidence, target};
use crate::replica::evidence::voided::is_request_voided;
use crate::replica::publish::trustee::as_repayment;
use crate::replica::publish::{Publisher, SaltedStatement};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::clock::MAX_SET_BACK;
use crate::replica::step::heads::record_at;
use crate::replica::step::idempotency::PriorRequest;
use crate::replica::step::interface::{
    IdempotencyKey, OBSERVED_WHEN_SIGNED, PublishRefused, Published, SaltedDraft,
};
use crate::replica::step::work::Work;

/// The outcome of the checks, where the request is valid.
pub(crate) enum CheckedRequest {
    /// These statements are to be signed.
    Sign(Vec<SaltedStatement>),
    /// The request was executed before, with this answer.
    Repeated(Published),
}

impl Publisher {
    /// Checks a request; returns the encoded statements to sign.
    pub(crate) fn check(
        &self,
        drafts: &[SaltedDraft],
        request: Option<&IdempotencyKey>,
        feeds: &Feeds,
        work: &Work<'_>,
    ) -> Result<Result<CheckedRequest, PublishRefused>> {
        match PriorRequest::of(request, &work.draft)? {
            PriorRequest::None => {}
            // The key belongs to a person's request that has not been approved.
            PriorRequest::Done(row) if row.unapproved.is_some() => {
                return Ok(Err(PublishRefused::KeyReused));
            }
            PriorRequest::Done(row) => {
                // A void record has no effect, so a retry of its request is executed again.
                let is_voided = is_request_voided(
                    &row,
                    feeds.own.member,
                    feeds.charters.newest(),
                    &work.draft,
                )?;
                if !is_voided {
                    return Ok(Ok(CheckedRequest::Repeated(Published::earlier(
                        &row, work.now,
                    ))));
                }
            }
            PriorRequest::KeyReused => return Ok(Err(PublishRefused::KeyReused)),
        }

        if let Some(why) = self.not_signing(feeds, work.now) {
            return Ok(Err(PublishRefused::NotSigning(Box::new(why))));
        }
        // An empty request with an idempotency key is accepted, so that a retry gets the same answer.
        if drafts.is_empty() && request.is_none() {
            return Ok(Err(SealError::StatementCount { got: 0 }.into()));
        }

        let ahead = feeds
            .charters
            .newest()
            .limits
            .max_clock_skew
            .max(MAX_SET_BACK);
        let mut statements = Vec::with_capacity(drafts.len());
        for (index, draft) in drafts.iter().enumerate() {
            let statement = observed_by(work.now, ahead, &draft.statement);
            if let Err(refused) = check_meaning(index, &statement, &draft.borrower, feeds, work)? {
                return Ok(Err(refused));
            }
            match encode_for_signing(index, &statement) {
                Ok(bytes) => statements.push((draft.salt, bytes)),
                Err(refused) => return Ok(Err(refused)),
            }
        }
        Ok(Ok(CheckedRequest::Sign(statements)))
    }
}

/// Encodes the statement at `index` of a request. Whatever the node signs passes through here, so that no
/// application or loan enters its feed.
pub(super) fn encode_for_signing(
    index: usize,
    statement: &Statement,
) -> Result<Vec<u8>, PublishRefused> {
    if matches!(statement, Statement::Activity(_)) {
        return Err(PublishRefused::Activity);
    }
    statement
        .encode()
        .map_err(|error| PublishRefused::Statement { index, error })
}

/// A flag whose caller gave no time is observed when it is signed. So is one that seems to have been observed a little
/// later, by a clock that is `ahead` of this one, or before this one was set back.
fn observed_by(now: Time, ahead: Span, statement: &Statement) -> Cow<'_, Statement> {
    let is_now = |observed_at: Time| {
        observed_at == OBSERVED_WHEN_SIGNED || (observed_at > now && observed_at <= now.plus(ahead))
    };
    match statement {
        Statement::Flag(flag) if is_now(flag.observed_at) => Cow::Owned(Statement::Flag(Flag {
            observed_at: now,
            ..flag.clone()
        })),
        _ => Cow::Borrowed(statement),
    }
}

/// Refuses a statement that would be inert.
fn check_meaning(
    index: usize,
    statement: &Statement,
    borrower: &[IdentifierTags],
    feeds: &Feeds,
    work: &Work<'_>,
) -> Result<Result<(), PublishRefused>> {
    let not_entitled = |why| Ok(Err(PublishRefused::NotEntitled { index, why }));
    if !feeds.charters.may_issue(feeds.own, statement) {
        return not_entitled(if as_repayment(statement).is_some() {
            "a trustee reports a repayment by withdrawing the flags that it covers, and this one covers no live flag"
        } else {
            "a trustee only withdraws, recalls and resolves"
        });
    }

    let needs = statement.since_rules();
    let has = feeds.charters.rules_at(work.now);
    if needs > has {
        return Ok(Err(PublishRefused::NeedsRules { index, needs, has }));
    }

    if let Statement::Flag(flag) = statement
        && flag.observed_at > work.now
    {
        let ahead = flag.observed_at.since(work.now);
        return Ok(Err(PublishRefused::ObservedLater { index, ahead }));
    }

    if let Statement::Release(release) = statement {
        return check_release(index, release, feeds, work);
    }
    let (target_id, disputed) = match statement {
        Statement::Erase(erase) => {
            let named = target(&work.draft, erase.statement)?;
            return Ok(match named.and_then(|it| it.subject.map(|_| it.kind)) {
                Some(TargetKind::Activity) => {
                    return not_entitled(
                        "an application or a loan is not erased: withdraw it, and its content goes with age",
                    );
                }
                Some(_) => Ok(()),
                None => Err(PublishRefused::UnknownTarget {
                    index,
                    target: erase.statement,
                }),
            });
        }
        Statement::Withdraw(withdraw) => (withdraw.statement, false),
        Statement::Dispute(dispute) => (dispute.flag, true),
        Statement::Resolve(resolve) => (resolve.flag, true),
        _ => return Ok(Ok(())),
    };

    let target = target(&work.draft, target_id)?;
    let Some((target, subject)) = target.and_then(|it| it.subject.map(|tag| (it, tag))) else {
        return Ok(Err(PublishRefused::UnknownTarget {
            index,
            target: target_id,
        }));
    };
    if disputed && target.kind == TargetKind::Cure {
        return not_entitled("expected a flag, this is a cure");
    }

    let issuer = target.position.member;
    let own = issuer == feeds.own.member;
    let own_group =
        is_own_group(feeds, issuer) && !feeds.charters.policies().at(work.now).own_disputes();
    match statement {
        Statement::Dispute(_) if own_group => {
            not_entitled("a flag of this member's own group cannot be disputed by it")
        }
        Statement::Withdraw(_) if !own => not_entitled("only its issuer withdraws a statement"),
        Statement::Resolve(_) if !own => {
            not_entitled("only its issuer resolves a dispute of a flag")
        }
        _ => check_dispute(
            index,
            statement,
            (target_id, subject),
            borrower,
            feeds,
            work,
        ),
    }
}

fn is_own_group(feeds: &Feeds, member: MemberId) -> bool {
    let charter = feeds.charters.newest();
    charter.group_of(member) == charter.group_of(feeds.own.member)
}

fn check_release(
    index: usize,
    release: &Release,
    feeds: &Feeds,
    work: &Work<'_>,
) -> Result<Result<(), PublishRefused>> {
    let not_entitled = |why| Ok(Err(PublishRefused::NotEntitled { index, why }));
    if is_own_group(feeds, release.feed.member) {
        return not_entitled("a record of this member's own group is released by others");
    }
    match record_at(&work.draft, release.feed, release.sequence)? {
        None => not_entitled("expected a record that is known here"),
        Some(row) if !row.held => not_entitled("expected a record that the breaker holds"),
        Some(_) => Ok(Ok(())),
    }
}

/// Refuses a dispute that would not open, and a `Resolve` where no dispute is open.
fn check_dispute(
    index: usize,
    statement: &Statement,
    (flag, subject): (StatementId, SubjectTag),
    borrower: &[IdentifierTags],
    feeds: &Feeds,
    work: &Work<'_>,
) -> Result<Result<(), PublishRefused>> {
    if !matches!(statement, Statement::Dispute(_) | Statement::Resolve(_)) {
        return Ok(Ok(()));
    }

    let known = subject_evidence(&work.draft, &feeds.charters, subject)?;
    if let Some(place) = known.ids.activities.iter().position(|id| *id == flag) {
        let dispute = dispute_of(feeds.charters.policies(), &known.evidence.activities[place]);
        let why = match (statement, dispute) {
            (Statement::Dispute(_), None) => return Ok(Ok(())),
            (Statement::Dispute(_), Some(_)) => {
                "it was disputed before, and cannot be disputed again"
            }
            (_, Some(dispute)) if dispute.answer.is_none() && work.now < dispute.deadline => {
                return Ok(Ok(()));
            }
            _ => "no dispute of it is open: it was answered, has lapsed, or never opened",
        };
        return Ok(Err(PublishRefused::NoSuchDispute {
            index,
            why: why.to_owned(),
        }));
    }

    let Some(index_of_flag) = known.ids.flags.iter().position(|id| *id == flag) else {
        return Ok(Ok(()));
    };
    let disputed = &known.evidence.flags[index_of_flag];
    let policies = feeds.charters.policies();
    let disputes = Disputes::new(policies, &known.evidence);

    // The new record follows this feed's earlier ones, which can be dated slightly ahead of the clock.
    let mut positions = known.statements.iter().map(|placed| placed.position);
    let last = positions.rfind(|it| (it.member, it.feed) == (feeds.own.member, feeds.own.number));
    let at = last.map_or(work.now, |last| last.time.max(work.now));
    let is_open = disputes.open_for(disputed, at).is_some();
    let refused = |why| Ok(Err(PublishRefused::NoSuchDispute { index, why }));
    let mut state = disputes.blocking(policies, disputed, at);

    // A rejection also holds for the identifier's tags under other peppers.
    let identifier = borrower
        .iter()
        .filter(|identifier| identifier.all.contains(&subject));
    for tag in identifier
        .flat_map(|it| &it.all)
        .filter(|tag| **tag != subject)
    {
        let other = subject_evidence(&work.draft, &feeds.charters, *tag)?.evidence;
        let there = Disputes::new(policies, &other).blocking(policies, disputed, at);
        if matches!(there, DisputeState::Resting { .. }) {
            state = there;
        }
    }

    match (statement, state) {
        _ if is_open => Ok(Ok(())),
        (Statement::Dispute(_), DisputeState::Resting { until }) => refused(format!(
            "a dispute of it was rejected, and further ones rest until {until}"
        )),
        (Statement::Dispute(_), DisputeState::Open { deadline, .. }) => refused(format!(
            "the dispute of another case must close first, by {deadline}"
        )),
        (Statement::Resolve(_), _) => refused(
            "no dispute of it is open: it was answered, has lapsed, or never opened".to_owned(),
        ),
        _ => Ok(Ok(())),
    }
}
