//! Acts of this member's people: confirmations, overrides, exemptions. Every act is one commit: its
//! state, its journal entry, its entry in the audit log.

mod brake;
mod coverage;

pub(crate) use brake::{BrakeAnswerRequest, answer_brake};

use interlock_record::{Measure, SubjectTag, Time};

use self::coverage::{Changes, Coverage};
use crate::ledger::rows::{ActRow, DecisionRow, LocalRow, ScopeRow};
use crate::ledger::{Column, Draft, LedgerFault, MetaKey};
use crate::local::{
    Act, ActKind, ActTarget, AuditEntry, Ground, LocalDone, LocalRefused, MAX_OVERRIDE, Person,
    append_audit,
};
use crate::policy::Schedule;
use crate::replica::accept::Feeds;
use crate::replica::decide::Decisions;
use crate::replica::idempotency::{PriorRequest, remember};
use crate::replica::interface::{Effect, Published, Repeated, Request};
use crate::replica::journal::{JournalEvent, LocalEvent};
use crate::replica::work::Work;

/// A person's request to act on a subject.
pub(crate) struct ActRequest {
    pub ticket: u64,
    pub target: ActTarget,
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
    let ActRequest { target, act, person, request, .. } = request;
    let subject = target.identifiers[0].current;
    match PriorRequest::of(request.as_ref(), &work.draft)? {
        PriorRequest::None => {}
        PriorRequest::Done(done) => {
            let applied = applied_to(&work.draft, subject)?;
            let repeated = Repeated::Yes;
            return Ok(Ok(LocalDone { audit: done.sequence, applied, repeated }));
        }
        PriorRequest::KeyReused => return Ok(Err(LocalRefused::KeyReused)),
    }
    let audit = audit_after(&work.draft)?;
    let row = ActRow {
        at: work.now.micros(),
        by: person.by().to_owned(),
        why: person.why().to_owned(),
        audit,
        ..ActRow::default()
    };
    let policies = decisions.own_policies(&feeds.charters);
    let coverage = Coverage::read(&target, &act, &feeds.charters, work)?;
    let (terms, changes) = match plan(&act, &row, &coverage, &policies, work)? {
        Ok(planned) => planned,
        Err(refused) => return Ok(Err(refused)),
    };
    let ActTerms { measure, until, .. } = terms;
    let subject = changes.keys().copied().min_by_key(|tag| *tag != subject).unwrap_or(subject);
    let detail = detail(&act, terms);
    let entry = AuditEntry { person: &person, act: act.name(), subject: Some(subject), detail };
    append_audit(&mut work.draft, work.now, entry)?;
    for (tag, local) in &changes {
        if *local == LocalRow::default() {
            work.draft.remove(Column::Local, tag.0.to_vec());
        } else {
            work.draft.put(tag.0.to_vec(), local);
        }
    }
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
    for tag in changes.into_keys() {
        decisions.redecide(tag, &feeds.charters, &feeds.heads, work)?;
    }
    let applied = applied_to(&work.draft, subject)?;
    Ok(Ok(LocalDone { audit, applied, repeated: Repeated::No }))
}

/// An action's terms and the rows that it changes, or why it is refused.
type Planned = Result<(ActTerms, Changes), LocalRefused>;

/// Checks an action. `row` has its author, time and audit number.
fn plan(
    act: &Act,
    row: &ActRow,
    coverage: &Coverage,
    policies: &Schedule,
    work: &Work<'_>,
) -> Result<Planned, LedgerFault> {
    let now = work.now;
    let (kind, measure, until) = match *act {
        Act::Override { measure, .. } if measure > MAX_OVERRIDE => {
            return Ok(Err(LocalRefused::OverrideTooGrave));
        }
        Act::Override { measure, until } => (ActKind::Override, measure, until),
        Act::Exempt { greatest, until } => (ActKind::Exemption, greatest, until),
        Act::Lift(kind @ (ActKind::Exemption | ActKind::Override)) => {
            let lifted = coverage.lift(kind, row.audit, work)?;
            return Ok(lifted.map(|(measure, changes)| {
                (ActTerms { measure, until: None, announced_since: None }, changes)
            }));
        }
        Act::Lift(kind) => {
            return Ok(on_each_tag(act, row, coverage, |_, local| check_lift(local, kind, now)));
        }
        Act::Confirm { measure, seen_since } | Act::Refuse { measure, seen_since } => {
            let refuses = matches!(act, Act::Refuse { .. });
            let answer = |seen: Option<Time>| {
                on_each_tag(act, row, coverage, |scope, local| {
                    let seen = seen.map(|seen| coverage.exact_since(seen, scope, now));
                    check_answer(&Ground { scope, policies, local }, measure, seen, refuses, now)
                })
            };
            // The reviewer saw the proposal under one tag, and answers it under all.
            return Ok(answer(seen_since).and_then(|_| answer(None)));
        }
    };
    if until <= now {
        return Ok(Err(LocalRefused::UntilPast { until, now }));
    }
    let terms = ActTerms { measure, until: Some(until), announced_since: None };
    Ok(Ok((terms, coverage.set(kind, terms.fill(row), work)?)))
}

/// Applies an action to each of the person's tags that passes `check`. It is refused if none does.
fn on_each_tag(
    act: &Act,
    row: &ActRow,
    coverage: &Coverage,
    check: impl Fn(&ScopeRow, &LocalRow) -> Result<ActTerms, LocalRefused>,
) -> Planned {
    let mut changes = Changes::new();
    let results = coverage.profile.tags.iter().map(|rows| {
        let mut local = rows.local.as_deref().cloned().unwrap_or_default();
        let terms = check(rows.scope(), &local)?;
        act.keep(terms.fill(row), &mut local);
        changes.insert(rows.tag, local);
        Ok(terms)
    });
    let most_relevant = results.max_by_key(|result| match result {
        Err(LocalRefused::NotProposed { announced, .. }) => (0, *announced),
        Err(_) => (1, Measure::None),
        Ok(ActTerms { measure, .. }) => (2, *measure),
    });
    most_relevant.expect("a target has at least one tag").map(|terms| (terms, changes))
}

/// The terms of an act: what it sets, and for how long.
#[derive(Clone, Copy)]
struct ActTerms {
    measure: Measure,
    until: Option<Time>,
    announced_since: Option<Time>,
}

impl ActTerms {
    fn fill(self, row: &ActRow) -> ActRow {
        ActRow {
            measure: self.measure.number().into(),
            until: self.until.map(Time::micros),
            announced_since: self.announced_since.map(Time::micros),
            ..row.clone()
        }
    }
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
        ActKind::Confirmation => local.confirmations.iter().rfind(|act| !act.ended),
        ActKind::Refusal => local.refusal.as_ref().filter(|act| !act.ended),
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
