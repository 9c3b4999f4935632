//! Acts of this member's people: confirmations, overrides, exemptions. Every act is one commit: its
//! state, its journal entry, its entry in the audit log.

mod brake;

pub(crate) use brake::{BrakeAnswerRequest, answer_brake};

use interlock_record::{Measure, SubjectTag, Time};

use crate::charter::Charters;
use crate::ledger::rows::{ActRow, DecisionRow, LocalRow};
use crate::ledger::{Draft, LedgerFault, MetaKey};
use crate::local::{
    Act, ActKind, AuditEntry, Ground, LocalDone, LocalRefused, MAX_OVERRIDE, Person, append_audit,
};
use crate::replica::accept::Feeds;
use crate::replica::decide::Decisions;
use crate::replica::idempotency::{PriorRequest, remember};
use crate::replica::interface::{Effect, Published, Repeated, Request};
use crate::replica::journal::{JournalEvent, LocalEvent};
use crate::replica::work::Work;

/// A person's request to act on a subject.
pub(crate) struct ActRequest {
    pub ticket: u64,
    pub subject: SubjectTag,
    pub act: Act,
    pub person: Person,
    pub request: Option<Request>,
}

/// Performs the requested acts, in order.
pub(crate) fn perform_all(
    acts: Vec<ActRequest>,
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<(), LedgerFault> {
    for act in acts {
        let ticket = act.ticket;
        let result = perform(act, decisions, feeds, work)?;
        work.effects.push(Effect::LocalDone { ticket, result });
    }
    Ok(())
}

fn perform(
    request: ActRequest,
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<Result<LocalDone, LocalRefused>, LedgerFault> {
    let ActRequest { subject, act, person, request, .. } = request;
    match PriorRequest::of(request.as_ref(), &work.draft)? {
        PriorRequest::None => {}
        PriorRequest::Done(done) => {
            let applied = applied_to(&work.draft, subject)?;
            let repeated = Repeated::Yes;
            return Ok(Ok(LocalDone { audit: done.sequence, applied, repeated }));
        }
        PriorRequest::KeyReused => return Ok(Err(LocalRefused::KeyReused)),
    }
    let key = subject.0.to_vec();
    let mut local = work.draft.row::<LocalRow>(&key)?.unwrap_or_default();
    let audit = audit_after(&work.draft)?;
    let terms = match check_act(&act, (subject, &local), decisions, &feeds.charters, work)? {
        Ok(terms) => terms,
        Err(refused) => return Ok(Err(refused)),
    };
    let ActTerms { measure, until, announced_since } = terms;
    let row = ActRow {
        measure: u32::from(measure.number()),
        at: work.now.micros(),
        until: until.map(Time::micros),
        announced_since: announced_since.map(Time::micros),
        by: person.by().to_owned(),
        why: person.why().to_owned(),
        audit,
        ..ActRow::default()
    };
    act.keep(row, &mut local);
    let detail = detail(&act, terms);
    let entry = AuditEntry { person: &person, act: act.name(), subject: Some(subject), detail };
    append_audit(&mut work.draft, work.now, entry)?;
    work.draft.put(key, &local);
    work.events.push(JournalEvent::Local(LocalEvent::Acted {
        act: act.name(),
        subject,
        measure,
        until,
        audit,
    }));
    let done = Published {
        statements: Vec::new(),
        outcomes: Vec::new(),
        unknown: Vec::new(),
        time: work.now,
        sequence: audit,
        repeated: Repeated::No,
    };
    remember(request, &done, &mut work.draft);
    work.write_events();
    decisions.redecide(subject, &feeds.charters, &feeds.heads, work)?;
    let applied = applied_to(&work.draft, subject)?;
    Ok(Ok(LocalDone { audit, applied, repeated: Repeated::No }))
}

/// Checks whether an act can be done, and returns its terms.
fn check_act(
    act: &Act,
    (subject, local): (SubjectTag, &LocalRow),
    decisions: &mut Decisions,
    charters: &Charters,
    work: &Work<'_>,
) -> Result<Result<ActTerms, LocalRefused>, LedgerFault> {
    let now = work.now;
    let later = |until: Time| {
        if until > now { Ok(()) } else { Err(LocalRefused::UntilPast { until, now }) }
    };
    let for_a_while = |measure, until| {
        later(until).map(|()| ActTerms { measure, until: Some(until), announced_since: None })
    };
    Ok(match *act {
        Act::Exempt { greatest, until } => for_a_while(greatest, until),
        Act::Override { measure, .. } if measure > MAX_OVERRIDE => {
            Err(LocalRefused::OverrideTooGrave)
        }
        Act::Override { measure, until } => for_a_while(measure, until),
        Act::Lift(kind) => check_lift(local, kind, now),
        Act::Confirm { measure, seen_since } | Act::Refuse { measure, seen_since } => {
            let decided = work.draft.row::<DecisionRow>(subject.as_bytes())?;
            let decided = decided.unwrap_or_default();
            let scope = decided.own.or(decided.consortium).unwrap_or_default();
            let policies = decisions.own_policies(charters);
            let ground = Ground { scope: &scope, policies: &policies, local };
            let refuses = matches!(act, Act::Refuse { .. });
            check_answer(&ground, measure, seen_since, refuses, now)
        }
    })
}

/// The terms of an act: what it sets, and for how long.
#[derive(Clone, Copy)]
struct ActTerms {
    measure: Measure,
    until: Option<Time>,
    announced_since: Option<Time>,
}

/// Checks a confirmation or a refusal: the measure must be announced, and the policy must require a
/// person for it.
fn check_answer(
    ground: &Ground<'_>,
    measure: Measure,
    seen_since: Option<Time>,
    refuses: bool,
    now: Time,
) -> Result<ActTerms, LocalRefused> {
    let announced = ground.scope.announced(now);
    let not_proposed = LocalRefused::NotProposed { measure, announced };
    let latest = ground.scope.latest(now).and_then(|step| Time::from_micros(step.at));
    let Some(since) = latest.filter(|_| ground.answerable(measure, now).is_some()) else {
        return Err(not_proposed);
    };
    // A person may confirm a milder measure than the announced one, but refuse only the announced
    // one.
    if refuses && measure != announced {
        return Err(not_proposed);
    }
    if let Some(seen) = seen_since.filter(|seen| *seen != since) {
        return Err(LocalRefused::AnotherProposal { measure, since, seen });
    }
    Ok(ActTerms { measure, until: None, announced_since: Some(since) })
}

/// Checks that an act of this kind is in force, so that it can be lifted.
fn check_lift(local: &LocalRow, kind: ActKind, now: Time) -> Result<ActTerms, LocalRefused> {
    let act = match kind {
        ActKind::Exemption => local.exemption.as_ref(),
        ActKind::Override => local.overriding.as_ref(),
        ActKind::Confirmation => local.confirmations.last(),
        ActKind::Refusal => local.refusal.as_ref(),
    };
    let act = act.filter(|act| act.ends_at().is_none_or(|end| end > now));
    let act = act.ok_or(LocalRefused::NothingToLift(kind))?;
    Ok(ActTerms { measure: act.measure(), until: None, announced_since: None })
}

fn detail(act: &Act, terms: ActTerms) -> String {
    let ActTerms { measure, until, announced_since } = terms;
    let until = until.map(|until| format!(" until {until}")).unwrap_or_default();
    let since = announced_since.map(|at| format!(", announced since {at}")).unwrap_or_default();
    match act {
        Act::Exempt { .. } => format!("at most {measure}{until}"),
        Act::Override { .. } => format!("{measure}{until}"),
        Act::Confirm { .. } | Act::Refuse { .. } => format!("{measure}{since}"),
        Act::Lift(kind) => format!("{} of {measure}", kind.name()),
    }
}

/// The number that the next entry of the audit log gets.
fn audit_after(draft: &Draft<'_>) -> Result<u64, LedgerFault> {
    let head = draft.row(MetaKey::AuditHead.bytes())?;
    Ok(crate::local::AuditHead::of_row(head.as_ref()).number + 1)
}

fn applied_to(draft: &Draft<'_>, subject: SubjectTag) -> Result<Measure, LedgerFault> {
    let row = draft.row::<DecisionRow>(subject.as_bytes())?;
    Ok(row.map_or(Measure::None, |row| crate::ledger::rows::measure(row.applied)))
}
