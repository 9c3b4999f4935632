//! The sentences of an explanation: what applies, for how long, why, and with which caveats.

use std::collections::BTreeSet;

use interlock_i18n::{Message, msg};
use interlock_record::{ActivityKind, Measure, Reason, Time};

use super::{Lists, Writer, check_notes, duration, local_time, name};
use crate::Remarks;
use crate::view::{
    ActivityView, AppliedBecause, DecisionView, EndingView, ExplanationView, Hint,
    ReportedMeasureView, Term, member_list,
};

/// The headline names the explained instant if it is further than this from the present.
const PRESENT_MICROS: u64 = 60_000_000;

impl Writer<'_> {
    pub(super) fn headline(&self) -> Message {
        let ExplanationView {
            at,
            decision,
            freshness,
            ..
        } = self.account;
        let times = at
            .zip(freshness.as_of)
            .filter(|(at, now)| at.micros().abs_diff(now.micros()) > PRESENT_MICROS);
        let own = self.overruling_measure();
        let measure = own.map_or(decision.apply, |it| it.measure);
        let how = match decision.because {
            _ if own.is_some() => Some(msg!(explain_how_own, measure = name(decision.apply))),
            AppliedBecause::Decided | AppliedBecause::Unspecified => None,
            because => Some(msg!(
                explain_how,
                because,
                decided = name(decision.own.effective)
            )),
        };
        msg!(
            explain_headline,
            measure = name(measure),
            meaning = msg!(explain_meaning, measure),
            time = times.map(|(at, _)| self.minute(at)),
            how,
        )
    }

    pub(super) fn summary(&self) -> Vec<Message> {
        // The period and the reasons are those of the node's measure.
        let mut lines = Vec::new();
        if self.overruling_measure().is_none() {
            lines.extend([self.period(), self.reasons()]);
        }
        lines.extend([
            Some(self.consortium()),
            self.earlier(),
            self.check_summary(),
        ]);
        lines.into_iter().flatten().collect()
    }

    fn period(&self) -> Option<Message> {
        let ExplanationView {
            decision,
            borrower,
            transitions,
            local,
            ..
        } = self.account;
        let since = borrower.since.map(|since| self.minute(since));
        let Some(end) = decision.apply_until else {
            return (decision.apply != Measure::None).then(|| msg!(explain_period_open, since));
        };
        let until = self.minute(end);
        let change = transitions.iter().find(|change| change.at == Some(end));
        Some(
            match change.filter(|change| change.from == decision.apply) {
                Some(change) if change.to == Measure::None => {
                    msg!(explain_period_lifted, since, until)
                }
                Some(change) => msg!(
                    explain_period_followed,
                    since,
                    until,
                    next = name(change.to)
                ),
                None if local.iter().any(|action| action.until == Some(end)) => {
                    msg!(explain_period_expires, since, until)
                }
                None => msg!(explain_period_changes, since, until),
            },
        )
    }

    fn reasons(&self) -> Option<Message> {
        let ExplanationView {
            decision,
            borrower,
            activities,
            ..
        } = self.account;
        if decision.apply == Measure::None {
            return None;
        }
        let reported = borrower
            .reasons
            .iter()
            .map(|principal| self.reported(principal.reason));
        // Only rules that would trigger the measure on their own.
        let met = activities
            .iter()
            .filter(|it| it.until.is_some() && it.measure >= decision.apply);
        because_of(reported.chain(met.map(activity_reason)).collect())
    }

    /// A reason and its reporters. There are none if only this member's own decision counts it.
    fn reported(&self, reason: Term<Reason>) -> Message {
        let apply = self.account.decision.apply;
        let flags = self
            .account
            .flags
            .iter()
            .filter(|flag| flag.reason == reason && flag.points > 0 && flag.supports >= apply);
        let issuers: BTreeSet<&str> = flags.map(|flag| flag.issuer.as_str()).collect();
        let lenders = Message::list(
            issuers.into_iter().map(Message::verbatim),
            msg!(separator_comma),
        );
        msg!(
            explain_reason_reported,
            reason = msg!(reason, reason),
            lenders
        )
    }

    fn consortium(&self) -> Message {
        let DecisionView {
            announced,
            effective,
            since,
            effective_until,
            ..
        } = self.account.decision.consortium;
        let measure = name(announced);
        if announced == effective {
            return msg!(
                explain_consortium,
                measure,
                since = since.map(|at| self.minute(at))
            );
        }
        let until = effective_until.map(|until| self.minute(until));
        msg!(
            explain_consortium_pending,
            measure,
            effective = name(effective),
            until
        )
    }

    fn earlier(&self) -> Option<Message> {
        let EndingView {
            measure,
            because,
            since,
            at,
            ..
        } = *self.account.borrower.ended.as_ref()?;
        let since = since.map(|since| self.minute(since));
        let until = self.minute(at?);
        let cause = msg!(explain_end_cause, cause = because);
        Some(msg!(
            explain_earlier,
            measure = name(measure),
            since,
            until,
            cause
        ))
    }

    pub(super) fn notes(&self) -> Vec<Message> {
        let ExplanationView {
            decision,
            borrower,
            hints,
            ..
        } = self.account;
        let is_suspected = decision.apply != Measure::None
            && borrower
                .reasons
                .iter()
                .any(|principal| principal.reason == Reason::FraudSuspected);
        let caution = is_suspected.then(|| msg!(explain_note_suspicion));
        let caution = caution.filter(|caution| !caution.text(self.language).is_empty());
        let hints = hints
            .iter()
            .filter_map(|hint| self.hint(hint))
            .chain(self.counter_problem())
            .chain(check_notes(self.account));
        caution
            .into_iter()
            .chain(self.own_restriction())
            .chain(hints)
            .map(|note| msg!(explain_note, note))
            .collect()
    }

    /// The lender's own measure, if it restricts the borrower more than the node's.
    fn overruling_measure(&self) -> Option<&ReportedMeasureView> {
        self.account
            .borrower
            .reported_measure
            .as_ref()
            .filter(|it| it.measure != Measure::Observe)
    }

    fn own_restriction(&self) -> Option<Message> {
        let own = self.overruling_measure()?;
        Some(msg!(
            explain_note_own_measure,
            measure = name(own.measure),
            time = self.minute(own.reported_at?)
        ))
    }

    /// `None` if the headline or the summary already says it.
    fn hint(&self, hint: &Hint) -> Option<Message> {
        Some(match hint {
            Hint::NotYetInForce { .. }
            | Hint::Waits { .. }
            | Hint::Refused { .. }
            | Hint::Exempted { .. }
            | Hint::Overridden { .. } => return None,
            Hint::OwnDecision {
                announced,
                effective,
            } => {
                let effective = (announced != effective).then(|| name(*effective));
                msg!(
                    explain_note_own_decision,
                    measure = name(*announced),
                    effective
                )
            }
            Hint::VerifyIdentity => msg!(explain_note_verify_identity),
            Hint::SplitEvidence => msg!(explain_note_split_evidence),
            Hint::Simulated => msg!(explain_note_simulated),
            Hint::WouldApply { measure } => {
                msg!(explain_note_would_apply, measure = name(*measure))
            }
            Hint::Disputed {
                flag,
                issuer,
                deadline,
            } => {
                let disputed = (1u32..)
                    .zip(&self.account.flags)
                    .find(|(number, _)| number == flag);
                let row = disputed.and_then(|(_, it)| self.number_of(|other| other == it));
                let flag = row.unwrap_or(*flag);
                msg!(
                    explain_note_disputed,
                    flag,
                    issuer,
                    deadline = self.minute(*deadline)
                )
            }
            Hint::CountOnce {
                issuer,
                reason,
                flags,
            } => {
                msg!(
                    explain_note_count_once,
                    issuer,
                    count = flags,
                    reason = msg!(reason, reason)
                )
            }
            Hint::Held { flags } => msg!(explain_note_held, count = *flags),
            Hint::Degraded(verdict) => verdict.warning()?,
            Hint::Unheard { members } if self.lists == Lists::Full => {
                let members = members.iter().map(Message::verbatim);
                msg!(
                    explain_note_stale,
                    members = Message::list(members, msg!(separator_items))?
                )
            }
            Hint::Unheard { members } => msg!(explain_note_stale, members = member_list(members)?),
            Hint::UnreadableCharter(charter) => {
                msg!(explain_note_upgrade, version = charter.version)
            }
            Hint::MissingStatements { count } => msg!(explain_note_catching_up, count = *count),
        })
    }

    pub(super) fn as_of(&self) -> Message {
        let zone_name = |at: Time| {
            self.zone
                .iana_name()
                .map_or_else(|| local_time(at, self.zone, "UTC%:z"), str::to_owned)
        };
        let time = self.minute_or_dash(self.account.freshness.as_of);
        msg!(explain_as_of, time, zone = self.account.at.map(zone_name))
    }

    pub(super) fn missing_tags(&self) -> Option<Message> {
        let decision = &self.account.decision;
        let warning = Remarks::single(&decision.warning, decision.warning_diagnostic.as_ref());
        let problem = warning.messages(self.zone).pop()?;
        Some(msg!(explain_note_incomplete, problem))
    }

    pub(super) fn clock_warning(&self) -> Option<Message> {
        let clock = self.account.freshness.clock.as_ref()?;
        let problem = Remarks::single(clock.problem.as_ref()?, clock.problem_diagnostic.as_ref());
        let problem = problem.messages(self.zone).pop()?;
        Some(msg!(explain_clock_warning, state = clock.state, problem))
    }
}

/// A rule on applications or loans that is met, as a reason.
pub fn activity_reason(rule: &ActivityView) -> Message {
    let period = duration(rule.within);
    let lenders = msg!(lenders, count = rule.counted);
    if rule.kind == ActivityKind::Granted {
        msg!(explain_reason_loans, period, lenders)
    } else {
        msg!(explain_reason_applications, period, lenders)
    }
}

/// `None` if there are no reasons.
pub(super) fn because_of(mut reasons: Vec<Message>) -> Option<Message> {
    let last = reasons.pop()?;
    Some(msg!(
        explain_reasons,
        others = Message::list(reasons, msg!(separator_reasons)),
        last
    ))
}
