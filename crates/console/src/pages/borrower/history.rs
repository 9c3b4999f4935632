//! One history of everything that happened to a person, the latest first.

use askama::Template;
use interlock_client::view::{Term, group_copies, group_periods};
use interlock_client::{Measure, Time};
use interlock_i18n::{Message, msg};
use interlock_report::history::{DisputeResult, FlagHistory};
use interlock_types::audit::NO_REASON;

use super::case::Case;
use super::flags::{documents, own_case};
use crate::pages::borrower::subject::masked;
use crate::staff::Staff;
use crate::{filters, words};

/// Older events are folded away.
const OPEN_EVENTS: usize = 8;

#[derive(Template)]
#[template(path = "borrower/history.html")]
pub(super) struct History {
    recent: Vec<Event>,
    older: Vec<Event>,
    truncated: bool,
}

#[derive(PartialEq)]
struct Event {
    at: Option<Time>,
    /// The class of its marker.
    kind: &'static str,
    title: Message,
    measure: Option<Term<Measure>>,
    detail: Option<Message>,
}

impl History {
    pub(super) fn new(staff: &Staff, case: &Case) -> Self {
        let mut events = flags(staff, case);
        events.extend(
            disputes(case)
                .chain(reports(case))
                .chain(actions(staff, case)),
        );
        events.extend(case.last_check().map(|check| Event {
            measure: Some(check.measure).filter(|it| *it != Measure::None),
            ..Event::new(check.at, "decision", super::check::title(check), [])
        }));
        // Pushed last, so that a decision is listed above the statement that caused it.
        let decided = case
            .account
            .transitions
            .iter()
            .filter(|it| it.at <= case.account.at);
        events.extend(decided.map(|change| Event {
            measure: Some(change.to),
            ..Event::new(change.at, "decision", msg!(report_consortium), [])
        }));
        events.sort_by_key(|event| event.at);
        // Statements that are signed together, such as a cure under each document, can read alike.
        events.dedup();
        events.reverse();
        let older = events.split_off(events.len().min(OPEN_EVENTS));
        Self {
            recent: events,
            older,
            truncated: case.truncated,
        }
    }
}

impl Event {
    fn new(
        at: Option<Time>,
        kind: &'static str,
        title: Message,
        details: impl IntoIterator<Item = Option<Message>>,
    ) -> Self {
        Self {
            at,
            kind,
            title,
            measure: None,
            detail: words::details(details),
        }
    }
}

fn lender(name: &str) -> Message {
    if name.is_empty() {
        msg!(report_unnamed_lender)
    } else {
        Message::verbatim(name)
    }
}

fn reference(text: &str) -> Option<Message> {
    (!text.is_empty()).then(|| msg!(report_case_note, case = masked(text)))
}

fn flags(staff: &Staff, case: &Case) -> Vec<Event> {
    let mut events = Vec::new();
    let reports = group_copies(&case.flags, |it| &it.flag);
    for period in group_periods(&reports, |copies| &copies[0].flag) {
        let histories: Vec<_> = period.iter().map(|copies| copies[0]).collect();
        let history = histories[0];
        let flag = &history.flag;
        let name = lender(&history.issuer_name);
        let reason = words::reason(flag.reason);
        let own = own_case(staff, flag).as_deref().and_then(reference);
        let title = match flag.observed_at {
            Some(at) if flag.is_history() => {
                msg!(ui_history_past_arrears, date = staff.locale.date(at))
            }
            _ => msg!(ui_history_flagged, reason),
        };
        let details = [
            Some(name.clone()),
            Some(case.severity(flag)),
            own.clone(),
            documents(case, period[0]),
            repeats(staff, &histories),
        ];
        events.push(Event::new(flag.time, "flag", title, details));
        events.extend(histories.iter().filter_map(|it| {
            let because = it.taken_back_because?;
            let details = [Some(name.clone()), Some(reason.clone()), own.clone()];
            Some(Event::new(
                it.taken_back_at,
                "relief",
                msg!(report_taken_back, because),
                details,
            ))
        }));
    }
    events
}

/// How many reports a period has, and their dates. `None` for a single flag.
fn repeats(staff: &Staff, period: &[&FlagHistory]) -> Option<Message> {
    let times = || period.iter().filter_map(|it| it.flag.observed_at);
    let [from, to] = [times().min()?, times().max()?].map(|at| staff.locale.date(at));
    (period.len() > 1).then(|| msg!(ui_history_period, count = period.len(), from, to))
}

fn disputes(case: &Case) -> impl Iterator<Item = Event> {
    case.disputes.iter().flat_map(|dispute| {
        let name = match dispute.issuer_name.as_str() {
            // A counter's totals may include this member's own entries.
            "" if case.account.counter.is_some() => msg!(report_lenders_concerned),
            name => lender(name),
        };
        let name = Some(name);
        let about = Some(dispute.about());
        let ground = dispute.ground.map(|ground| msg!(report_ground, ground));
        let details = [
            name.clone(),
            about.clone(),
            reference(&dispute.case_ref),
            words::record_note(&dispute.flag),
            ground,
        ];
        let opened = Event::new(dispute.since, "dispute", msg!(ui_history_disputed), details);
        let closed = (dispute.result != DisputeResult::Open).then(|| {
            let result = dispute.state();
            Event::new(
                dispute.closed_at,
                "dispute",
                msg!(ui_history_answered, result),
                [name, about],
            )
        });
        [opened].into_iter().chain(closed)
    })
}

/// Repayments, verifications, receipts, and this member's applications and loans.
fn reports(case: &Case) -> impl Iterator<Item = Event> {
    let follow_ups = case.follow_ups.iter().flat_map(|it| {
        let name = Some(lender(&it.issuer_name));
        let Some(kind) = it.cure else {
            let event = Event::new(it.at, "other", msg!(ui_history_receipt), [name]);
            return vec![Event {
                measure: it.receipt,
                ..event
            }];
        };
        let cure = msg!(report_cure, kind);
        let withdrawn = it.withdrawn_at.map(|at| {
            Event::new(
                Some(at),
                "flag",
                msg!(ui_history_cure_withdrawn, cure),
                [name.clone()],
            )
        });
        [Event::new(it.at, "relief", cure, [name])]
            .into_iter()
            .chain(withdrawn)
            .collect()
    });
    let activities = case.activities.iter().map(|it| {
        let details = [Some(msg!(ui_own_member)), reference(&it.case_ref)];
        Event::new(
            it.observed_at,
            "other",
            msg!(report_activity, kind = it.kind),
            details,
        )
    });
    follow_ups.chain(activities)
}

fn actions(staff: &Staff, case: &Case) -> impl Iterator<Item = Event> {
    case.actions.iter().map(|action| {
        let entry = &action.entry;
        let details = [
            Some(Message::verbatim(&entry.by)),
            action
                .until
                .map(|at| msg!(report_until, date = staff.locale.time(at))),
            (entry.why != NO_REASON).then(|| msg!(ui_quote, text = entry.why)),
        ];
        let event = Event::new(
            entry.at,
            "staff",
            words::act(&entry.act, entry.withdrawn),
            details,
        );
        Event {
            measure: action.measure,
            ..event
        }
    })
}
