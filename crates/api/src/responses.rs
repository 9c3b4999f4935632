//! Converts rows, decisions and errors of the engine to responses of the API.

pub(crate) mod effect;
pub(crate) mod outcomes;
mod values;

use std::sync::{Arc, LazyLock, PoisonError, RwLock};
use std::time::Duration;

use interlock_engine::ledger::rows::{
    ActRow, DecisionRow, LocalRow, ScopeRow, TransitionRow, measure,
};
use interlock_engine::local::{
    ActionError, Applied, AppliedReason, ApplyInputs, LocalSettings, Mode,
};
use interlock_engine::replica::{
    ClockState, ClockStatus, EndCause, Ending, PublishRefused, QuotaUse, SubjectEvidence,
};
use interlock_node::sentences::{AddCoded as _, sentence, sentence_and_code};
use interlock_node::writer::Freshness;
use interlock_record::{Measure, Statement, SubjectTag, Time};
use interlock_rules::charter::{Charters, UnreadableCharter};
use interlock_rules::policy::{Policy, Schedule};
use interlock_rules::timeline::{FlagScore, cured_at};
use interlock_wire::{
    Diagnose, ErrorReason, Violations, refusal, refusal_for_approval, refusal_for_now, timestamp,
    v1,
};
use tonic::Status;

pub(crate) use self::values::{
    id_bytes, id_type_number, instant, measure_change, measure_changes, person_or_account,
    saturated, start_of_day, stored_time, tag_identifier, tag_subject,
};
use crate::borrower::Timing;
use crate::diagnostics::{NotCounted, SubjectError, case_required};

/// How much a decision says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    /// Only what is needed to enforce it.
    Brief,
    /// Also `consortium` and `own`.
    Full,
}

/// The freshness of a brief answer. It has every sign of a fault, because JSON would show an omitted
/// list or count as empty.
pub(crate) fn brief_freshness(fresh: &Freshness, readiness: v1::Readiness) -> v1::Freshness {
    v1::Freshness {
        readiness: Some(readiness),
        as_of: None,
        frontier_digest: Vec::new(),
        members_unheard: fresh.unheard.iter().map(ToString::to_string).collect(),
        clock: (fresh.clock.state != ClockState::Good).then(|| clock_status(&fresh.clock)),
        unreadable_charter: fresh.unreadable_charter.as_ref().map(unreadable_charter),
        missing_statements: fresh.missing_statements,
    }
}

/// Adds what [`brief_freshness`] omits.
pub(crate) fn full_freshness(brief: v1::Freshness, fresh: &Freshness, now: Time) -> v1::Freshness {
    v1::Freshness {
        as_of: Some(timestamp(now)),
        frontier_digest: fresh.frontier.to_vec(),
        clock: brief.clock.or_else(|| Some(clock_status(&fresh.clock))),
        ..brief
    }
}

pub(crate) fn unreadable_charter(charter: &UnreadableCharter) -> v1::UnreadableCharter {
    v1::UnreadableCharter {
        version: charter.version,
        rules: charter.rules,
        issued_at: Some(timestamp(charter.issued_at)),
    }
}

pub(crate) fn clock_status(clock: &ClockStatus) -> v1::ClockStatus {
    let state = match clock.state {
        ClockState::Good => v1::ClockState::Good,
        ClockState::Uncertain => v1::ClockState::Uncertain,
        ClockState::Apart
        | ClockState::BehindRecords
        | ClockState::Unconfirmed
        | ClockState::Jumped => v1::ClockState::Wrong,
    };
    let (problem, problem_diagnostic) = sentence_and_code(clock.problem().as_ref());
    v1::ClockStatus {
        state: state.into(),
        ahead_micros: clock.ahead,
        problem,
        problem_diagnostic,
        unconfirmed_since: clock.jump.and_then(|jump| stored_time(jump.trusted)),
    }
}

pub(crate) fn measure_number(measure: Measure) -> i32 {
    v1::Measure::from(measure).into()
}

/// The member's own view of decisions.
pub(crate) struct OwnView {
    /// The policies with the member's own settings.
    pub policies: Schedule,
    /// Whether the member applies decisions or only simulates.
    pub mode: Mode,
}

/// Keeps the member's own view until the charters change, because every look-up needs it.
#[derive(Default)]
pub struct OwnViews(RwLock<Option<(Arc<Charters>, Arc<OwnView>)>>);

impl OwnViews {
    pub(crate) fn under(&self, charters: &Arc<Charters>, settings: &LocalSettings) -> Arc<OwnView> {
        let made = self.0.read().unwrap_or_else(PoisonError::into_inner);
        if let Some((under, view)) = &*made
            && Arc::ptr_eq(under, charters)
        {
            return view.clone();
        }
        drop(made);
        let policies = settings.policies(charters.policies());
        let view = Arc::new(OwnView {
            policies,
            mode: settings.mode,
        });
        let mut made = self.0.write().unwrap_or_else(PoisonError::into_inner);
        *made = Some((charters.clone(), view.clone()));
        view
    }
}

/// The decision on a subject at `at`.
pub(crate) fn subject_decision(
    view: &OwnView,
    subject: SubjectTag,
    row: Option<&DecisionRow>,
    local: Option<&LocalRow>,
    at: Time,
) -> v1::SubjectDecision {
    decision_as(
        (Timing::InForce, Detail::Full),
        view,
        subject,
        (row, local),
        at,
    )
}

/// The same with any timing and detail.
pub(crate) fn decision_as(
    (timing, detail): (Timing, Detail),
    view: &OwnView,
    subject: SubjectTag,
    (row, local): (Option<&DecisionRow>, Option<&LocalRow>),
    at: Time,
) -> v1::SubjectDecision {
    static EMPTY: LazyLock<(ScopeRow, LocalRow)> = LazyLock::new(Default::default);
    let (nothing, nobody) = &*EMPTY;
    let consortium = row
        .and_then(|row| row.consortium.as_ref())
        .unwrap_or(nothing);
    let own = row.and_then(|row| row.own.as_ref()).unwrap_or(consortium);
    let local = local.unwrap_or(nobody);

    let ground = ApplyInputs {
        scope: own,
        policies: &view.policies,
        local,
    };
    let apply = |ground: &ApplyInputs<'_>| match timing {
        Timing::InForce => ground.apply(at),
        Timing::Announced => ground.apply_at_once(at),
    };
    let real = apply(&ground);
    let would = match &local.simulated {
        Some(scope) => apply(&ApplyInputs { scope, ..ground }).measure,
        None => real.measure,
    };

    let simulated = view.mode == Mode::Simulated;
    let applied = if simulated {
        Applied {
            measure: Measure::None,
            because: AppliedReason::Simulated,
        }
    } else {
        real
    };

    v1::SubjectDecision {
        subject: subject.to_vec(),
        consortium: (detail == Detail::Full).then(|| decision(consortium, at)),
        own: (detail == Detail::Full).then(|| decision(own, at)),
        apply: measure_number(applied.measure),
        simulated,
        verify_identity: !simulated && row.is_some_and(|row| row.is_protected(at)),
        would_apply: measure_number(would),
        applied_because: because(applied.because).into(),
        apply_until: if simulated {
            None
        } else {
            ground.until(at).map(timestamp)
        },
        ..Default::default()
    }
}

/// The answer for an identifier that is nobody's; without a tag it is malformed.
pub(crate) fn nobody(
    view: &OwnView,
    tag: Option<SubjectTag>,
    problem: Option<&SubjectError>,
    detail: Detail,
    at: Time,
) -> v1::SubjectDecision {
    let form = (Timing::InForce, detail);
    let nothing = decision_as(
        form,
        view,
        tag.unwrap_or(SubjectTag([0; 32])),
        (None, None),
        at,
    );
    let subject = tag.map_or_default(SubjectTag::to_vec);
    let (problem, problem_diagnostic) = sentence_and_code(problem);
    v1::SubjectDecision {
        subject,
        problem,
        problem_diagnostic,
        ..nothing
    }
}

/// What holds for somebody with these identifiers.
pub(crate) fn applicant_decision(identifiers: Vec<v1::SubjectDecision>) -> v1::ApplicantDecision {
    let apply = identifiers
        .iter()
        .map(|decision| decision.apply)
        .max()
        .unwrap_or_default();
    let decided_by = identifiers
        .iter()
        .position(|decision| decision.apply == apply && apply > 0);
    v1::ApplicantDecision {
        apply,
        verify_identity: identifiers.iter().any(|decision| decision.verify_identity),
        decided_by: decided_by.and_then(|index| u32::try_from(index).ok()),
        complete: identifiers
            .iter()
            .all(|decision| !decision.subject.is_empty() && decision.warning.is_empty())
            && identifiers
                .iter()
                .any(|decision| decision.problem.is_empty()),
        identifiers,
        attributes: None,
    }
}

/// Why a measure ended; the caller adds which, and when.
pub(crate) fn ending(Ending { cause, flag, since }: Ending) -> v1::Ending {
    v1::Ending {
        because: ended_because(cause).into(),
        flag: flag.map_or_default(|flag| flag.0.to_vec()),
        since: since.map(timestamp),
        ..Default::default()
    }
}

pub(crate) const fn ended_because(cause: EndCause) -> v1::EndedBecause {
    match cause {
        EndCause::RanOut => v1::EndedBecause::RanOut,
        EndCause::Replaced => v1::EndedBecause::Replaced,
        EndCause::Cured => v1::EndedBecause::Cured,
        EndCause::Repaid => v1::EndedBecause::Repaid,
        EndCause::Withdrawn => v1::EndedBecause::Withdrawn,
        EndCause::Disputed => v1::EndedBecause::Disputed,
        EndCause::Unanswered => v1::EndedBecause::Unanswered,
        EndCause::Recalled => v1::EndedBecause::Recalled,
        EndCause::Mistake => v1::EndedBecause::Mistake,
        EndCause::Upheld => v1::EndedBecause::Upheld,
    }
}

pub(crate) fn because(because: AppliedReason) -> v1::AppliedBecause {
    match because {
        AppliedReason::Decided => v1::AppliedBecause::Decided,
        AppliedReason::Confirmed => v1::AppliedBecause::Confirmed,
        AppliedReason::Waits => v1::AppliedBecause::Waits,
        AppliedReason::Refused => v1::AppliedBecause::Refused,
        AppliedReason::Exempted => v1::AppliedBecause::Exempted,
        AppliedReason::Overridden => v1::AppliedBecause::Overridden,
        AppliedReason::Simulated => v1::AppliedBecause::Simulated,
        AppliedReason::Group => v1::AppliedBecause::Group,
    }
}

fn decision(scope: &ScopeRow, at: Time) -> v1::Decision {
    let latest = scope.latest(at);
    v1::Decision {
        announced: measure_number(scope.announced(at)),
        effective: measure_number(scope.in_force(at)),
        since: latest.and_then(|step| stored_time(step.at)),
        until: scope.until(at).map(timestamp),
        effective_until: scope.effective_until(at).map(timestamp),
        because: latest.map_or_default(|step| step.because.clone()),
        activities: latest.map_or(0, |step| saturated(step.activities.len())),
    }
}

pub(crate) fn transition(step: &TransitionRow) -> v1::Transition {
    v1::Transition {
        at: stored_time(step.at),
        from: measure_number(measure(step.from)),
        to: measure_number(measure(step.to)),
        because: step.because.clone(),
        activities: saturated(step.activities.len()),
    }
}

/// The account of every flag on a subject, in the order of the statements.
pub(crate) fn flag_accounts(
    known: &SubjectEvidence,
    accounts: &[FlagScore],
    policy: &Policy,
    at: Time,
) -> Vec<v1::FlagAccount> {
    let mut accounts = accounts.iter().zip(&known.evidence.flags);
    known
        .statements
        .iter()
        .filter_map(|placed| {
            let Statement::Flag(flag) = &placed.statement else {
                return None;
            };
            let (account, scored) = accounts.next()?;
            Some(v1::FlagAccount {
                statement: placed.id.to_vec(),
                issuer: placed.position.member.to_string(),
                subject: flag.subject.to_vec(),
                id_type: v1::IdType::from(flag.id_type).into(),
                reason: v1::Reason::from(flag.reason).into(),
                severity: v1::Severity::from(flag.severity).into(),
                confidence: flag.confidence.into(),
                applied_measure: measure_number(flag.applied_measure),
                time: Some(timestamp(placed.position.time)),
                observed_at: Some(timestamp(flag.observed_at)),
                expires_at: flag.expires_at.map(timestamp),
                standing: v1::Standing::from(account.standing).into(),
                base: account.factors.base,
                trust: saturated(account.factors.trust),
                decay: saturated(account.factors.decay),
                cured: saturated(account.factors.cured),
                cured_at: cured_at(policy, &known.evidence.cures, scored, at).map(timestamp),
                points: account.points,
                supports: measure_number(account.supports),
                case_ref: flag.case_ref.clone().unwrap_or_default(),
                disputed_since: account.dispute.map(|(since, _)| timestamp(since)),
                dispute_deadline: account.dispute.map(|(_, deadline)| timestamp(deadline)),
                notice_ref: String::new(),
            })
        })
        .collect()
}

/// The manual actions that are stored for a subject.
pub(crate) fn local_part(subject: SubjectTag, local: &LocalRow) -> v1::LocalPart {
    let stored = [
        (v1::ActKind::Override, local.overriding.as_slice()),
        (v1::ActKind::Exemption, local.exemption.as_slice()),
        (v1::ActKind::Confirmation, local.confirmations.as_slice()),
        (v1::ActKind::Refusal, local.refusal.as_slice()),
    ];
    let acts = stored.into_iter().flat_map(|(kind, rows)| {
        let running = rows.iter().filter(|row| !row.ended);
        running.map(move |row| local_act(kind, row))
    });
    v1::LocalPart {
        subject: subject.to_vec(),
        acts: acts.collect(),
        customers: local
            .customers
            .iter()
            .map(|it| it.reference.clone())
            .collect(),
    }
}

fn local_act(kind: v1::ActKind, row: &ActRow) -> v1::LocalAct {
    v1::LocalAct {
        kind: kind.into(),
        measure: measure_number(row.measure()),
        at: stored_time(row.at),
        until: row.ends_at().map(timestamp),
        by: row.by.clone(),
        why: row.why.clone(),
        audit: row.audit,
        yields: row.yields,
    }
}

pub(crate) fn quota_use(quota: QuotaUse) -> v1::QuotaUse {
    let window_micros = u64::try_from(quota.window.micros()).unwrap_or_default();
    v1::QuotaUse {
        flags: quota.flags,
        window_micros,
        used: quota.used,
    }
}

/// The status for statements that were refused at `now`.
pub(crate) fn publish_refused(refused: &PublishRefused, now: Time) -> Status {
    let reason = match refused {
        PublishRefused::OverQuota {
            room_at: Some(room_at),
        } => {
            let micros = room_at.since(now).micros().unsigned_abs();
            return refusal_for_now(
                ErrorReason::OverQuota,
                refused,
                Duration::from_micros(micros),
            );
        }
        PublishRefused::NotSigning(why) => {
            let message = format!("{refused}: {}", sentence(&why.diagnostic()));
            return refusal(ErrorReason::NotSigning, message);
        }
        PublishRefused::SeveralCases(cases) => {
            return invalid_coded("case_ref", &case_required(cases));
        }
        PublishRefused::Flags(why) => return invalid_coded("flags", &NotCounted::Refused(*why)),
        PublishRefused::OverQuota { room_at: None } => ErrorReason::OverQuota,
        PublishRefused::Statement { .. } => ErrorReason::BadStatement,
        PublishRefused::ObservedLater { .. } => ErrorReason::ObservedInFuture,
        PublishRefused::UnknownTarget { .. } => ErrorReason::UnknownStatement,
        PublishRefused::NotEntitled { .. } => ErrorReason::NotEntitled,
        PublishRefused::NeedsRules { .. } => ErrorReason::NeedsRules,
        PublishRefused::NoSuchDispute { .. } => ErrorReason::NoSuchDispute,
        PublishRefused::TooManyFlags { .. } => ErrorReason::TooManyFlags,
        PublishRefused::Activity => ErrorReason::NoCounter,
        PublishRefused::SimulatedApart { .. } => ErrorReason::SimulatedApart,
        PublishRefused::KeyReused => ErrorReason::IdempotencyKeyReused,
        PublishRefused::NotReady(_) => ErrorReason::NotSigning,
        PublishRefused::SignerFailed(_) => ErrorReason::SignerFailed,
        PublishRefused::Seal(_) => ErrorReason::CannotSeal,
    };
    refusal(reason, refused)
}

fn invalid_coded(field: &str, problem: &impl Diagnose) -> Status {
    let mut violations = Violations::default();
    violations.add_coded(field, problem);
    violations.into_status()
}

/// The status for a manual action that was refused.
pub(crate) fn act_refused(refused: &ActionError, now: Time) -> Status {
    let reason = match refused {
        ActionError::Publish(refused) => return publish_refused(refused, now),
        ActionError::NotAPerson(_) => ErrorReason::NotAPerson,
        ActionError::Incomplete => ErrorReason::ItemsRefused,
        ActionError::Import(..) => ErrorReason::ImportRefused,
        ActionError::NotProposed { .. } => ErrorReason::NotProposed,
        ActionError::AnotherProposal { .. } => ErrorReason::AnotherProposal,
        ActionError::NothingToLift(_) | ActionError::HolderNotNamed(_) => {
            ErrorReason::NothingToLift
        }
        ActionError::UntilPast { .. } => ErrorReason::UntilPast,
        ActionError::OverrideTooGrave => ErrorReason::OverrideTooGrave,
        ActionError::NotBraked => ErrorReason::NotBraked,
        ActionError::KeyReused => ErrorReason::IdempotencyKeyReused,
        ActionError::Pending(id) => {
            return refusal_for_approval(ErrorReason::ApprovalPending, refused, *id);
        }
        ActionError::Rejected(id) => {
            return refusal_for_approval(ErrorReason::ApprovalRejected, refused, *id);
        }
        ActionError::Expired(id) => {
            return refusal_for_approval(ErrorReason::ApprovalExpired, refused, *id);
        }
        ActionError::EffectChanged(id) => {
            return refusal_for_approval(ErrorReason::ActionConflict, refused, *id);
        }
        ActionError::NotPending(_) => ErrorReason::NotPending,
        ActionError::OwnRequest(_) => ErrorReason::OwnRequest,
        ActionError::TooManyPending => ErrorReason::TooManyApprovals,
        ActionError::Conflict { .. } | ActionError::Outdated(_) => ErrorReason::ActionConflict,
    };
    refusal(reason, refused)
}
