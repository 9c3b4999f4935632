//! The answer that comes first: which measure, since when, until when and why.

use std::collections::BTreeSet;

use askama::Template;
use interlock_client::explanation::{activity_reason, check_notes};
use interlock_client::view::{AppliedBecause, EndedBecause, LastCheckView, Term, member_list};
use interlock_client::{Measure, Remarks, Time};
use interlock_i18n::{Message, msg};

use super::case::Case;
use super::check::LastCheck;
use super::search::translated_purpose;
use super::subject::{Subject, masked};
use crate::filters;
use crate::staff::Staff;
use crate::words;

#[derive(Template)]
#[template(path = "borrower/answer.html")]
pub(crate) struct Answer<'a> {
    subject: &'a Subject,
    purpose: String,
    /// The customers whom the search found, if it was not for one.
    customers: Option<Message>,
    measure: Term<Measure>,
    meaning: Message,
    pub(super) check: Option<LastCheck>,
    since: Option<Time>,
    until: Option<(Message, Option<Message>)>,
    /// Each reason, and who reported it.
    reasons: Vec<(Message, Option<Message>)>,
    /// How the measure came about, and what could change it.
    notes: Vec<Message>,
    /// What the clerk must not overlook, with a path to follow.
    warnings: Vec<(Message, Option<String>)>,
}

impl<'a> Answer<'a> {
    pub(crate) fn new(staff: &Staff, subject: &'a Subject, case: &Case) -> Self {
        let own = case.account.borrower.reported_measure.as_ref();
        let mut measure = case.account.decision.result();
        let is_restricted = measure != Measure::None;

        let references = case
            .account
            .decision
            .customers
            .iter()
            .map(|it| masked(&it.reference));
        let references = words::items(references.map(Message::verbatim));
        let customers = references.map(|reference| msg!(ui_subject_customer, reference));
        let text = |message: &Message| message.text(staff.locale.language);

        let mut warnings = warnings(staff, subject, case);
        let now = staff.source.as_of;
        let mut meaning = msg!(ui_answer_meaning, measure);
        // Without a counter, the account's measure already reflects today's applications and loans.
        if case.account.counter.is_some()
            && let Some(check) = case.last_check()
            && check.measure_at(now) > measure
        {
            let date = staff.locale.date(check.at);
            if is_restricted || !case.account.local.is_empty() {
                let measure = words::measure(check.measure_at(now));
                let warning = if check.drawdown {
                    msg!(ui_drawdown_differs, date, measure)
                } else {
                    msg!(ui_check_differs, date, measure)
                };
                warnings.push((warning, None));
            } else {
                // "No restriction" would contradict what the applicant was told.
                measure = check.measure_at(now);
                meaning = if check.drawdown {
                    msg!(ui_drawdown_verdict, date)
                } else {
                    msg!(ui_check_verdict, date)
                };
            }
        }

        Self {
            subject,
            purpose: translated_purpose(subject.purpose.clone(), staff.locale.language),
            customers: customers.filter(|it| {
                subject.borrower.customer.is_empty()
                    && !text(&subject.label)
                        .to_lowercase()
                        .contains(&text(it).to_lowercase())
            }),
            measure,
            meaning,
            check: case
                .last_check()
                .filter(|check| check.seen.is_some())
                .cloned()
                .map(|check| LastCheck { check, now }),
            since: if is_restricted && own.is_none() {
                case.account.borrower.since
            } else {
                None
            },
            until: is_restricted.then(|| until(staff, case)),
            reasons: if is_restricted {
                reasons(&staff.source.member, case)
            } else {
                Vec::new()
            },
            notes: notes(staff, subject, case),
            warnings,
        }
    }
}

/// When the measure ends, and what follows.
fn until(staff: &Staff, case: &Case) -> (Message, Option<Message>) {
    let part = &case.account.borrower;
    if part.reported_measure.is_some() {
        return (msg!(ui_answer_own_until), Some(msg!(ui_answer_own_how)));
    }
    let Some(end) = part.until else {
        return (msg!(ui_answer_no_end), None);
    };
    let next = part
        .next_measure
        .map(|it| msg!(ui_answer_then, measure = words::measure(it)));
    // Only a manual action has a fixed end.
    if case.account.decision.because == AppliedBecause::Overridden {
        return (Message::verbatim(staff.locale.time(end)), next);
    }
    (
        Message::verbatim(staff.locale.date(end)),
        Some(msg!(ui_answer_if_unchanged, next)),
    )
}

fn reasons(member: &str, case: &Case) -> Vec<(Message, Option<Message>)> {
    let account = &case.account;
    if let Some(own) = &account.borrower.reported_measure {
        let flags = case.open_flags().into_iter().map(|it| &it.flag);
        let ours = flags.filter(|it| it.issuer == member && it.applied_measure == own.measure);
        // Without a flag, the measure comes from a blocked loan or a receipt.
        let reasons: BTreeSet<_> = ours.map(|it| it.reason).collect();
        let reasons = words::items(reasons.iter().map(words::reason));
        return vec![(msg!(ui_own_measure), reasons)];
    }
    if account.decision.because == AppliedBecause::Overridden {
        return vec![(
            msg!(report_because, because = account.decision.because),
            None,
        )];
    }
    let reported = case.notice.view.reasons.iter().map(|principal| {
        let names = principal
            .reporters
            .iter()
            .map(|it| Message::verbatim(&it.name));
        (words::reason(principal.reason), words::items(names))
    });
    let borrowing = case.activity_rules.iter().map(|rule| {
        (
            words::reason("MULTI_PLATFORM_BORROWING"),
            Some(activity_reason(rule)),
        )
    });
    reported.chain(borrowing).collect()
}

fn notes(staff: &Staff, subject: &Subject, case: &Case) -> Vec<Message> {
    let decision = &case.account.decision;
    let part = &case.account.borrower;

    let mut notes = Vec::new();

    let own = part.reported_measure.as_ref();
    if let Some(own) = own {
        let date = staff.locale.date(own.reported_at);
        notes.push(msg!(
            ui_answer_own,
            date,
            measure = words::measure(decision.apply)
        ));
    } else if let Some(measure) = part.own_measure
        && part.next_measure.is_some_and(|next| next < measure)
    {
        notes.push(msg!(ui_answer_own_stays, measure = words::measure(measure)));
    }

    let is_unrestricted = decision.apply == Measure::None
        && decision
            .customers
            .iter()
            .all(|it| it.apply == Measure::None);
    if case.flags.is_empty() && is_unrestricted && subject.shared_type().is_none() {
        notes.push(msg!(ui_answer_no_flags));
    }
    if case.account.counter.is_some()
        && !case.is_counter_unavailable()
        && case.last_check().is_none()
        && subject.shared_type().is_none()
    {
        notes.push(msg!(ui_check_none));
    }
    notes.extend(case.last_check().and_then(|it| past_check(staff, it)));

    notes.extend(case.account.local.iter().map(|action| {
        let until = action.until.map(|at| staff.locale.time(at));
        let action_text = words::manual_action(action.kind, action.measure);
        msg!(
            ui_answer_manual,
            action = action_text,
            until,
            by = action.by,
            why = action.why
        )
    }));
    let yields = case.account.local.iter().any(|action| action.yields);
    notes.extend(yields.then(|| msg!(ui_answer_yields)));

    if decision.consortium.effective != decision.apply {
        let cause = msg!(ui_answer_differs_because, because = decision.because);
        notes.push(msg!(
            ui_answer_differs,
            measure = words::measure(decision.consortium.effective),
            cause
        ));
    }
    if decision.own.announced > decision.own.effective
        && let Some(at) = decision.own.effective_until
    {
        let measure = words::measure(decision.own.announced);
        let time = staff.locale.time(at);
        notes.push(msg!(ui_answer_announced, measure, time));
    }

    let is_disputed = part
        .disputes
        .iter()
        .any(|dispute| dispute.closed_at.is_none());
    let ended = part
        .ended
        .as_ref()
        .filter(|it| is_disputed || it.because != EndedBecause::Disputed)
        .filter(|it| own.is_none_or(|own| own.measure < it.measure));
    notes.extend(ended.and_then(|ended| {
        let cause = msg!(explain_end_cause, cause = ended.because);
        let date = staff.locale.date(ended.at?);
        Some(msg!(
            ui_answer_ended,
            measure = words::measure(ended.measure),
            date,
            cause
        ))
    }));
    notes.extend(is_disputed.then(|| match part.until {
        Some(_) if own.is_none() => msg!(ui_answer_disputed),
        _ => msg!(ui_answer_dispute_open),
    }));

    notes.extend(
        case.notice
            .view
            .repayment_helps
            .then(|| msg!(ui_answer_repayment_helps)),
    );
    notes.extend(unheard(staff, &case.account.freshness.members_unheard));
    notes
}

/// A note on a check whose measure no longer applies.
fn past_check(staff: &Staff, check: &LastCheckView) -> Option<Message> {
    let end = staff.locale.date(check.ended_by(staff.source.as_of)?);
    let date = staff.locale.date(check.at?);
    let measure = words::measure(check.measure);
    Some(if check.drawdown {
        msg!(ui_drawdown_past, date, measure, end)
    } else {
        msg!(ui_check_past, date, measure, end)
    })
}

/// A note on the members whose latest reports may be missing. A degraded node has a banner instead.
pub(crate) fn unheard(staff: &Staff, members: &[String]) -> Option<Message> {
    let names = member_list(members.iter().map(|it| staff.member_name(it)))?;
    staff
        .source
        .readiness
        .ready
        .then(|| msg!(ui_members_out_of_contact, names))
}

fn warnings(staff: &Staff, subject: &Subject, case: &Case) -> Vec<(Message, Option<String>)> {
    let decision = &case.account.decision;
    let mut warnings = Vec::new();
    let problems = [
        (&decision.problem, &decision.problem_diagnostic),
        (&decision.warning, &decision.warning_diagnostic),
    ];
    for (text, code) in problems {
        for problem in Remarks::single(text, code.as_ref()).messages(&staff.locale.zone) {
            warnings.push((msg!(explain_note_incomplete, problem), None));
        }
    }

    warnings.extend(
        case.is_counter_unavailable()
            .then(|| (msg!(ui_check_unavailable), None)),
    );
    let notes = check_notes(&case.account).into_iter();
    warnings.extend(notes.map(|note| (msg!(ui_check_partial, note), None)));
    warnings.extend(
        decision
            .verify_identity
            .then(|| (msg!(ui_answer_verify_identity), None)),
    );
    warnings.extend(subject.shared_type().map(|id_type| {
        (
            msg!(
                ui_answer_only_identifier,
                identifier = msg!(notice_identifier, id_type)
            ),
            None,
        )
    }));

    // One identifier does not cover a customer's others, which may have a more severe measure.
    for customer in decision
        .customers
        .iter()
        .filter(|it| it.result != decision.result)
    {
        let reference = masked(&customer.reference);
        let whole = subject.customer(&customer.reference);
        let measure = words::measure(customer.result.unwrap_or(customer.apply));
        warnings.push((
            msg!(ui_answer_customer_differs, reference, measure),
            Some(whole.remember(staff)),
        ));
    }

    let shared = case
        .notice
        .view
        .reasons
        .iter()
        .flat_map(|it| &it.shared_id_types)
        .next();
    if let Some(id_type) = shared
        && decision.apply != Measure::None
        && subject.shared_type().is_none()
    {
        let identifier = msg!(notice_identifier, id_type);
        warnings.push((msg!(ui_answer_shared, identifier), None));
    }
    warnings
}
