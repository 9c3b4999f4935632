//! Acts of this member's people: confirmations, overrides, exemptions. Every act is one commit: its
//! state, its journal entry, its entry in the audit log.

mod approvals;
mod brake;
mod conflict;
mod coverage;

pub(crate) use approvals::{
    ApprovalExpiry, audit_answer, audit_bypass, check_approver, drop_outdated_requests, is_guarded,
    remember_unapproved, state,
};
pub(crate) use brake::answer_brake;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use interlock_record::{Measure, SubjectTag, Time};
use interlock_rules::policy::Schedule;
use interlock_types::audit::AuditFacts;

use self::coverage::{Coverage, LocalUpdates};
use crate::ledger::Result;
use crate::ledger::rows::{ActRow, LocalRow, RequestRow, ScopeRow};
use crate::local::{
    ActKind, ActTarget, ActionError, ActionOutcome, Actor, ApplyInputs, AuditDetail, MAX_OVERRIDE,
    ManualAction,
};
use crate::replica::decide::Decisions;
use crate::replica::replication::accept::Feeds;
use crate::replica::step::idempotency::{PriorRequest, remember};
use crate::replica::step::interface::{ActRequest, Action, IdempotencyKey, Published, Repeated};
use crate::replica::step::journal::{JournalEvent, LocalEvent};
use crate::replica::step::work::Work;

type Performed = Result<ActionOutcome, ActionError>;

/// Performs one request, once for each idempotency key.
pub(crate) fn perform(
    request: ActRequest,
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<Performed> {
    let ActRequest {
        action,
        person,
        token,
        request,
    } = request;
    match PriorRequest::of(request.as_ref(), &work.draft)? {
        PriorRequest::None => {}
        PriorRequest::Done(RequestRow {
            unapproved: Some(unapproved),
            ..
        }) => {
            return Ok(Err(approvals::state(&unapproved, work)?));
        }
        PriorRequest::Done(RequestRow {
            sequence: audit, ..
        }) => {
            let subject = work.read_audit(audit)?.and_then(|entry| entry.subject());
            let applied = subject.map_or(Ok(Measure::None), |it| work.applied_to(it))?;
            return Ok(Ok(ActionOutcome {
                audit,
                applied,
                repeated: Repeated::Yes,
            }));
        }
        PriorRequest::KeyReused => return Ok(Err(ActionError::KeyReused)),
    }

    let performed = match action {
        Action::Take {
            target,
            act,
            unchanged_since,
        } => {
            let coverage = Coverage::read(&target, &act, &feeds.charters, work)?;
            if let Some(seen) = unchanged_since
                && let Some(refused) = conflict::since(seen, &coverage.profile, work)?
            {
                return Ok(Err(refused));
            }
            let mut checked =
                match Checked::of((target, act, person), coverage, decisions, feeds, work)? {
                    Ok(checked) => checked,
                    Err(refused) => return Ok(Err(refused)),
                };

            let four_eyes = decisions.settings.four_eyes;
            let needs_approval = four_eyes && approvals::is_needed(&checked, work)?;
            if needs_approval && let Some(token) = token {
                return Ok(Err(approvals::request(&checked, token, request, work)?));
            }
            if four_eyes && !needs_approval {
                checked.yield_to_locks(work.next_audit()?);
            }

            let done = checked.apply(decisions, feeds, work)?;
            // A caller without a token is an exception, which is audited.
            if needs_approval {
                audit_bypass(&checked.person, Some(checked.subject()), done.audit, work)?;
            }
            Ok(done)
        }
        Action::Approve(id) => {
            approvals::approve(id, (&person, token.as_deref()), decisions, feeds, work)?
        }
        Action::Reject(id) => approvals::reject(id, &person, work)?,
    };

    if let Ok(ActionOutcome { audit, .. }) = performed {
        remember_audited(request, audit, work);
    }
    Ok(performed)
}

/// Stores under a request's idempotency key that this audit entry records its result.
pub(crate) fn remember_audited(request: Option<IdempotencyKey>, audit: u64, work: &mut Work<'_>) {
    let done = Published {
        statements: Vec::new(),
        outcomes: Vec::new(),
        unknown: Vec::new(),
        time: work.now,
        sequence: audit,
        repeated: Repeated::No,
    };
    remember(request, &done, &mut work.draft);
}

/// A valid action that has not been applied. Its rows carry the next audit number, so nothing may be
/// audited in between.
struct Checked {
    target: ActTarget,
    act: ManualAction,
    person: Actor,
    coverage: Coverage,
    terms: ActTerms,
    changes: LocalUpdates,
}

impl Checked {
    fn of(
        (target, act, person): (ActTarget, ManualAction, Actor),
        coverage: Coverage,
        decisions: &mut Decisions,
        feeds: &Feeds,
        work: &Work<'_>,
    ) -> Result<Result<Self, ActionError>> {
        let policies = decisions.own_policies(&feeds.charters);
        let planned = plan(&act, &authored(&person, work)?, &coverage, &policies, work)?;
        Ok(planned.map(|(terms, changes)| Self {
            target,
            act,
            person,
            coverage,
            terms,
            changes,
        }))
    }

    /// The changed tag that the audit log and the journal name. A document goes before the other
    /// identifiers that were not named first, because those may be shared with someone else.
    fn subject(&self) -> SubjectTag {
        let named = &self.target.identifiers[0];
        let rank = |tag: &SubjectTag| {
            let is_document = self
                .coverage
                .profile
                .documents()
                .any(|rows| rows.tag == *tag);
            (*tag == named.current, named.all.contains(tag), is_document)
        };
        let best = self
            .changes
            .keys()
            .copied()
            .min_by_key(|tag| Reverse(rank(tag)));
        best.unwrap_or(named.current)
    }

    /// The person's tags, and any others that the action changes.
    fn subjects(&self) -> BTreeSet<SubjectTag> {
        self.coverage
            .profile
            .subjects()
            .into_iter()
            .chain(self.changes.keys().copied())
            .collect()
    }

    /// Makes the exemption or override with this audit number give way to a lock that arrives later. Otherwise
    /// one person could prevent the lock in advance.
    fn yield_to_locks(&mut self, audit: u64) {
        for local in self.changes.values_mut() {
            let acts = local.exemption.iter_mut().chain(&mut local.overriding);
            acts.filter(|act| act.audit == audit)
                .for_each(|act| act.yields = true);
        }
    }

    fn apply(
        &self,
        decisions: &mut Decisions,
        feeds: &Feeds,
        work: &mut Work<'_>,
    ) -> Result<ActionOutcome> {
        let act = self.act.name();
        let subject = self.subject();
        let detail = detail(&self.act, self.terms);
        let audit = work.append_audit(&self.person, act, Some(subject), detail)?;

        for (tag, local) in &self.changes {
            work.store_local(*tag, local);
        }
        approvals::supersede(&self.subjects(), audit, work)?;

        let ActTerms { measure, until, .. } = self.terms;
        work.events.push(JournalEvent::Local(LocalEvent::Acted {
            act,
            subject,
            measure,
            until,
            audit,
        }));
        work.write_events();

        for tag in self.changes.keys() {
            decisions.redecide(*tag, &feeds.charters, &feeds.heads, work)?;
        }
        Ok(ActionOutcome {
            audit,
            applied: work.applied_to(subject)?,
            repeated: Repeated::No,
        })
    }
}

/// A row with the author, the time and the next audit number.
fn authored(person: &Actor, work: &Work<'_>) -> Result<ActRow> {
    Ok(ActRow {
        at: work.now.micros(),
        by: person.by().to_owned(),
        why: person.why().to_owned(),
        audit: work.next_audit()?,
        ..ActRow::default()
    })
}

/// An action's terms and the rows that it changes, or why it is refused.
type Planned = Result<(ActTerms, LocalUpdates), ActionError>;

/// Checks an action. `row` has its author, time and audit number.
fn plan(
    act: &ManualAction,
    row: &ActRow,
    coverage: &Coverage,
    policies: &Schedule,
    work: &Work<'_>,
) -> Result<Planned> {
    let now = work.now;
    let (kind, measure, until) = match *act {
        ManualAction::Override { measure, .. } if measure > MAX_OVERRIDE => {
            return Ok(Err(ActionError::OverrideTooGrave));
        }
        ManualAction::Override { measure, until } => (ActKind::Override, measure, until),
        ManualAction::Exempt { greatest, until } => (ActKind::Exemption, greatest, until),
        ManualAction::Lift(kind @ (ActKind::Exemption | ActKind::Override)) => {
            let lifted = coverage.lift(kind, row.audit, work)?;
            return Ok(lifted.map(|(measure, changes)| {
                (
                    ActTerms {
                        measure,
                        until: None,
                        announced_since: None,
                    },
                    changes,
                )
            }));
        }
        ManualAction::Lift(kind) => {
            return Ok(on_each_tag(act, row, coverage, |_, local| {
                check_lift(local, kind, now)
            }));
        }
        ManualAction::Confirm {
            measure,
            seen_since,
        }
        | ManualAction::Refuse {
            measure,
            seen_since,
        } => {
            let refuses = matches!(act, ManualAction::Refuse { .. });
            let answer = |seen: Option<Time>| {
                on_each_tag(act, row, coverage, |scope, local| {
                    let seen = seen.map(|seen| coverage.exact_since(seen, scope, now));
                    check_answer(
                        &ApplyInputs {
                            scope,
                            policies,
                            local,
                        },
                        measure,
                        seen,
                        refuses,
                        now,
                    )
                })
            };
            // The reviewer saw the proposal under one tag, and answers it under all.
            return Ok(answer(seen_since).and_then(|_| answer(None)));
        }
    };

    if until <= now {
        return Ok(Err(ActionError::UntilPast { until, now }));
    }
    let terms = ActTerms {
        measure,
        until: Some(until),
        announced_since: None,
    };
    Ok(Ok((terms, coverage.set(kind, terms.fill(row), work)?)))
}

/// Applies an action to each of the person's tags that passes `check`. It is refused if none does.
fn on_each_tag(
    act: &ManualAction,
    row: &ActRow,
    coverage: &Coverage,
    check: impl Fn(&ScopeRow, &LocalRow) -> Result<ActTerms, ActionError>,
) -> Planned {
    let mut changes = LocalUpdates::new();
    let results = coverage.profile.tags.iter().map(|rows| {
        let mut local = rows.local.as_deref().cloned().unwrap_or_default();
        let terms = check(rows.scope(), &local)?;
        act.keep(terms.fill(row), &mut local);
        changes.insert(rows.tag, local);
        Ok(terms)
    });
    let most_relevant = results.max_by_key(|result| match result {
        Err(ActionError::NotProposed { announced, .. }) => (0, *announced),
        Err(_) => (1, Measure::None),
        Ok(ActTerms { measure, .. }) => (2, *measure),
    });
    most_relevant
        .expect("a target has at least one tag")
        .map(|terms| (terms, changes))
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
    ground: &ApplyInputs<'_>,
    measure: Measure,
    seen_since: Option<Time>,
    refuses: bool,
    now: Time,
) -> Result<ActTerms, ActionError> {
    let announced = ground.scope.announced(now);
    let not_proposed = ActionError::NotProposed { measure, announced };
    let latest = ground
        .scope
        .latest(now)
        .and_then(|step| Time::from_micros(step.at));
    let since = match latest {
        Some(since) if ground.answerable(measure, now).is_some() => since,
        _ => return Err(not_proposed),
    };

    // A person may confirm a milder measure than the announced one, but refuse only the announced
    // one.
    if refuses && measure != announced {
        return Err(not_proposed);
    }
    if let Some(seen) = seen_since.filter(|seen| *seen != since) {
        return Err(ActionError::AnotherProposal {
            measure,
            since,
            seen,
        });
    }
    Ok(ActTerms {
        measure,
        until: None,
        announced_since: Some(since),
    })
}

/// Checks that an act of this kind is in force, so that it can be lifted.
fn check_lift(local: &LocalRow, kind: ActKind, now: Time) -> Result<ActTerms, ActionError> {
    let act = match kind {
        ActKind::Exemption => local.exemption.as_ref(),
        ActKind::Override => local.overriding.as_ref(),
        ActKind::Confirmation => local.confirmations.iter().rfind(|act| !act.ended),
        ActKind::Refusal => local.refusal.as_ref().filter(|act| !act.ended),
    };
    let act = act.filter(|act| act.ends_at().is_none_or(|end| end > now));
    let act = act.ok_or(ActionError::NothingToLift(kind))?;
    Ok(ActTerms {
        measure: act.measure(),
        until: None,
        announced_since: None,
    })
}

fn detail(act: &ManualAction, terms: ActTerms) -> AuditDetail {
    let ActTerms {
        measure,
        until,
        announced_since,
    } = terms;
    let facts = AuditFacts {
        measure: Some(measure.number().into()),
        until: until.map(Time::micros),
        ..AuditFacts::default()
    };
    let until = until.map_or_default(|until| format!(" until {until}"));
    let since = announced_since.map_or_default(|at| format!(", announced since {at}"));
    let text = match act {
        ManualAction::Exempt { .. } => format!("at most {measure}{until}"),
        ManualAction::Override { .. } => format!("{measure}{until}"),
        ManualAction::Confirm { .. } | ManualAction::Refuse { .. } => format!("{measure}{since}"),
        ManualAction::Lift(kind) => format!("{} of {measure}", kind.name()),
    };
    AuditDetail { text, facts }
}
