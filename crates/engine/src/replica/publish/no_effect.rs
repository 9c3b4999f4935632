//! Which statements would change nothing or only do harm, so that they are not written.

use std::collections::BTreeMap;

use interlock_record::{
    Flag, Outcome, Reason, Recall, Statement, StatementId, SubjectTag, Withdraw,
};
use interlock_rules::evidence::retracts;
use interlock_rules::timeline::FlagStatus;

use crate::ledger::Result;
use crate::ledger::rows::LoanRow;
use crate::local::Profile;
use crate::replica::evidence::index::subject_of;
use crate::replica::evidence::known::{EvidenceReader, History};
use crate::replica::publish::blocked::is_blocked;
use crate::replica::publish::fan_out::is_at_most;
use crate::replica::publish::omissions::refused_flags;
use crate::replica::publish::preview::restores;
use crate::replica::publish::skip::{AnswerTarget, SkippedStatement};
use crate::replica::step::interface::{
    NoEffect, OBSERVED_WHEN_SIGNED, SaltedDraft, StatementOutcome,
};

/// A request's statements that are refused or would have no effect, by their place.
pub(crate) fn without_effect(
    drafts: &[SaltedDraft],
    reader: EvidenceReader<'_>,
) -> Result<Vec<SkippedStatement>> {
    let mut skipped = refused_flags(drafts, reader, |draft| reader.history(draft.tags()))?;
    // A recall may be followed by the flags that it restores.
    let recalls = drafts.iter().map_while(|it| match &it.statement {
        Statement::Recall(recall) => Some(recall),
        _ => None,
    });
    let recalls: Vec<_> = recalls.collect();
    let has_cases = reader.policy().has_cases();

    // Of flags with one identity, the last one counts. If the policy distinguishes cases, the flag of each
    // case that was observed last counts.
    let mut order: Vec<_> = drafts.iter().enumerate().collect();
    order.retain(|(index, _)| skipped.binary_search_by_key(index, |it| it.index).is_err());
    order.sort_by_key(|(_, draft)| match &draft.statement {
        Statement::Flag(flag) if has_cases && flag.case_ref.is_some() => flag.observed_at,
        _ => OBSERVED_WHEN_SIGNED,
    });

    let mut last: BTreeMap<(SubjectTag, Reason, Option<&str>), usize> = BTreeMap::new();
    for (index, draft) in order.into_iter().rev() {
        let found = match &draft.statement {
            // An echo replaces nothing.
            Statement::Flag(flag) if flag.derived_from.is_empty() => {
                let case = if has_cases {
                    flag.case_ref.as_deref()
                } else {
                    None
                };
                let identity = (flag.subject, flag.reason, case);
                if let Some(other) = last.get(&identity) {
                    Some((AnswerTarget::Other(*other), NoEffect::Repeated, None))
                } else {
                    let found = flag_in_vain(flag, draft, &recalls, reader)?
                        .or(outdated_restore(flag, draft, &recalls, reader)?);
                    // A flag that is skipped itself must not displace another one of the request.
                    if found.is_none() {
                        last.insert(identity, index);
                    }
                    found
                }
            }
            Statement::Flag(_) if is_blocked(draft, reader)? => {
                Some((AnswerTarget::Nothing, NoEffect::Blocked, None))
            }
            Statement::Flag(echo) => outdated_restore(echo, draft, &recalls, reader)?,
            Statement::Withdraw(withdraw) => withdrawn_in_vain(withdraw, reader)?,
            _ => None,
        };

        skipped.extend(found.map(|(about, why, stands)| SkippedStatement {
            index,
            about,
            outcome: StatementOutcome::NoEffect { why, stands },
        }));
    }

    skipped.sort_by_key(|it| it.index);
    Ok(skipped)
}

pub(super) type InVain = Option<(AnswerTarget, NoEffect, Option<StatementId>)>;

/// A flag to restore that was superseded or ended after it was selected.
fn outdated_restore(
    flag: &Flag,
    draft: &SaltedDraft,
    recalls: &[&Recall],
    reader: EvidenceReader<'_>,
) -> Result<InVain> {
    let recall = recalls
        .iter()
        .find(|it| it.reason.is_none_or(|it| it == flag.reason));
    let Some(recall) = recall else {
        return Ok(None);
    };
    if restores(recall, flag, draft.tags(), reader)? {
        return Ok(None);
    }
    let history = reader.history(draft.tags())?;
    let newer = history
        .own_flags(|it| it.is_replaced_by(flag) && it.is_live() && !it.is_recalled_by(recall));
    Ok(Some(match newer.last().map(|it| it.placed.id) {
        Some(id) => (AnswerTarget::Statement(id), NoEffect::Older, Some(id)),
        None if flag.expires_at.is_some_and(|end| end <= reader.now) => {
            (AnswerTarget::Nothing, NoEffect::Expired, None)
        }
        None => (AnswerTarget::Nothing, NoEffect::TakenBack, None),
    }))
}

/// Why a first-hand flag is not written, if it is not.
pub(super) fn flag_in_vain(
    flag: &Flag,
    draft: &SaltedDraft,
    recalls: &[&Recall],
    reader: EvidenceReader<'_>,
) -> Result<InVain> {
    let outdated = outdated_flag(flag, draft, recalls, reader)?;
    if outdated.is_none() && is_blocked(draft, reader)? {
        return Ok(Some((AnswerTarget::Nothing, NoEffect::Blocked, None)));
    }
    Ok(outdated)
}

/// A flag that would end a live one without taking its place, or that reports again what is settled.
fn outdated_flag(
    flag: &Flag,
    draft: &SaltedDraft,
    recalls: &[&Recall],
    reader: EvidenceReader<'_>,
) -> Result<InVain> {
    let has_expired = flag.expires_at.is_some_and(|end| end <= reader.now);
    if flag.observed_at == OBSERVED_WHEN_SIGNED && !has_expired {
        return Ok(None);
    }

    let mut history = reader.history(draft.tags())?;
    let is_new = draft.terms.is_new;
    let case = flag.case_ref.as_deref();
    let replaced = history.own_flags(|it| it.is_replaced_by(flag) && it.is_live());
    let live = replaced
        .iter()
        .rfind(|it| !recalls.iter().any(|by| it.is_recalled_by(by)));
    if let Some(live) = live {
        let is_over = has_expired
            || reader
                .policy()
                .outlived(flag.reason, flag.observed_at, reader.now);
        // Without a case number, a more severe observation may be about another loan.
        let is_older = !is_new
            && flag.observed_at < live.flag.observed_at
            && ((case.is_some() && live.has_case(case)) || is_at_most(flag, live.flag));
        // A late flag that a recall matches is going to be withdrawn, so it blocks no other flag.
        if (is_over || is_older) && !reader.is_late_and_recalled(live.placed.id, recalls)? {
            let why = if is_over {
                NoEffect::Expired
            } else {
                NoEffect::Older
            };
            return Ok(Some((
                AnswerTarget::Statement(live.placed.id),
                why,
                Some(live.placed.id),
            )));
        }
    }

    // `is_new` cannot override an upheld dispute: the consortium's rules use `observed_at`, so the caller
    // must give a later time.
    let upheld = upheld_later(flag, &history);
    if upheld.is_some() || is_new {
        return Ok(upheld);
    }

    if case.is_some() {
        // A cure that found no flag is only under the document that it named.
        let epoch = reader.charters.at(reader.now).pepper_epoch;
        let person = Profile::read(reader.ledger, &draft.borrower, None, epoch)?;
        let documents = person.identifiers.iter().filter(|it| it.is_document());
        history.extend(documents.flat_map(|it| it.all.iter().copied()))?;
    }
    repaid_later(flag, &history)
}

fn upheld_later(flag: &Flag, history: &History<'_>) -> InVain {
    let closed = history
        .tags
        .iter()
        .flat_map(|on| on.disputes_binding(flag).1);
    let upheld = closed
        .filter(|it| it.outcome == Some(Outcome::Upheld))
        .map(|it| it.at);
    let at = upheld.max().filter(|at| *at >= flag.observed_at)?;
    history
        .own_statements()
        .find_map(|placed| match &placed.statement {
            Statement::Resolve(it) if placed.position.time == at => Some((
                AnswerTarget::Statement(it.flag),
                NoEffect::Upheld,
                Some(placed.id),
            )),
            _ => None,
        })
}

fn repaid_later(flag: &Flag, history: &History<'_>) -> Result<InVain> {
    let case = flag.case_ref.as_deref();
    let loan = if flag.reason == Reason::Overdue {
        case
    } else {
        None
    };
    let row = loan.map_or(Ok(None), |number| history.reader.loan_row(number))?;

    // A loan report dates its cure, and needs none if the loan was never flagged.
    let is_reported = row
        .as_ref()
        .and_then(LoanRow::payment)
        .is_some_and(|state| state.status().is_paid() && state.as_of >= flag.observed_at.micros());
    let repaid = history.repayment(flag.reason, case).filter(|repayment| {
        let is_derived = row
            .as_ref()
            .is_some_and(|row| row.has_derived(repayment.id));
        is_reported || (repayment.position.time >= flag.observed_at && !is_derived)
    });

    let Some(repaid) = repaid else {
        let is_erased =
            loan.map_or(Ok(None), |it| history.erased_repayment(it))? >= Some(flag.observed_at);
        return Ok((is_reported || is_erased).then_some((
            AnswerTarget::Nothing,
            NoEffect::Repaid,
            None,
        )));
    };

    let earlier = history.own_flags(|it| {
        it.flag.reason == flag.reason && it.has_case(case) && it.placed.position < repaid.position
    });
    let about = earlier.last().map_or(repaid.id, |it| it.placed.id);
    Ok(Some((
        AnswerTarget::Statement(about),
        NoEffect::Repaid,
        Some(repaid.id),
    )))
}

/// A withdrawal of what has ended permanently. A replaced or repaid flag is still history, until it
/// is withdrawn as untrue.
fn withdrawn_in_vain(withdraw: &Withdraw, reader: EvidenceReader<'_>) -> Result<InVain> {
    let id = withdraw.statement;
    let Some(subject) = subject_of(reader.ledger, id)? else {
        return Ok(None);
    };
    let on = reader.tag(subject)?;
    let Some(flag) = on.flags().find(|it| it.placed.id == id) else {
        return Ok(None);
    };
    let why = match flag.account().standing {
        FlagStatus::Replaced if !retracts(withdraw.cause) => NoEffect::Replaced,
        FlagStatus::TakenBack if retracts(withdraw.cause) && flag.closed_at().is_some() => {
            return Ok(None);
        }
        // The withdrawal cancels the easing that has taken the flag back.
        FlagStatus::TakenBack if reader.has_waiting_successor(id)? => return Ok(None),
        FlagStatus::TakenBack | FlagStatus::Settled => NoEffect::TakenBack,
        _ => return Ok(None),
    };
    Ok(Some((
        AnswerTarget::Statement(id),
        why,
        reader.successor(&flag)?,
    )))
}
