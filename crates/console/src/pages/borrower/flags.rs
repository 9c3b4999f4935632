//! A table of flags, with what staff can do about each.

use askama::Template;
use interlock_client::Reason;
use interlock_client::v1::Role;
use interlock_client::view::{FlagView, group_copies};
use interlock_i18n::{Message, msg};
use interlock_report::history::FlagHistory;

use super::case::{Case, has_ended};
use crate::pages::action::Task;
use crate::pages::borrower::subject::masked;
use crate::staff::Staff;
use crate::{filters, words};

#[derive(Template)]
#[template(path = "borrower/flags.html")]
pub(crate) struct Flags<'a> {
    rows: Vec<Row<'a>>,
    has_actions: bool,
}

struct Row<'a> {
    history: &'a FlagHistory,
    /// `None` for a victim marker, whose weight is not held against the person.
    severity: Option<Message>,
    reference: String,
    /// This member's loan number or other reference, if the flag is its own.
    own_case: Option<String>,
    documents: Option<Message>,
    /// The requests on it that wait for a second person.
    requests: Vec<Message>,
    actions: Vec<(Message, String)>,
}

impl<'a> Flags<'a> {
    /// The flags that have not ended. With `page`, the path of the Borrower page, rows link to their actions.
    pub(crate) fn new(staff: &Staff, case: &'a Case, page: Option<&str>) -> Self {
        Self::of(staff, case, case.open_flags(), page)
    }

    /// The arrears that have ended but can be disputed, because they count as history.
    pub(super) fn past(staff: &Staff, case: &'a Case, page: &str) -> Option<Self> {
        let disputable = case.disputable_flags.iter().filter_map(|id| case.flag(id));
        // The dispute of a loan's current flag covers its history too.
        let loan = |it: &FlagHistory| Some((it.flag.reason, own_case(staff, &it.flag)?));
        let current: Vec<_> = case.open_flags().into_iter().filter_map(loan).collect();
        let flags: Vec<_> = disputable
            .filter(|it| has_ended(it) && loan(it).is_none_or(|loan| !current.contains(&loan)))
            .collect();
        (!flags.is_empty()).then(|| Self::of(staff, case, flags, Some(page)))
    }

    fn of(staff: &Staff, case: &Case, flags: Vec<&'a FlagHistory>, page: Option<&str>) -> Self {
        let row = |copies: &Vec<&'a FlagHistory>| {
            let history = copies[0];
            Row {
                history,
                documents: documents(case, copies),
                severity: (history.flag.reason != Reason::IdentityTheftVictim)
                    .then(|| case.severity(&history.flag)),
                reference: words::record_reference(&history.flag.statement),
                own_case: own_case(staff, &history.flag),
                requests: case
                    .changes_of(&history.flag.statement)
                    .map(|it| msg!(ui_waiting_flag, action = msg!(ui_change_act, act = it.act)))
                    .collect(),
                actions: page.map_or_default(|page| actions(staff, case, history, page)),
            }
        };
        let rows: Vec<_> = group_copies(flags, |it| &it.flag).iter().map(row).collect();
        Self {
            has_actions: rows.iter().any(|row| !row.actions.is_empty()),
            rows,
        }
    }
}

/// What a flag and its copies are filed under, if the person has flags under several identifiers.
pub(super) fn documents(case: &Case, copies: &[&FlagHistory]) -> Option<Message> {
    let has_types = case
        .flags
        .windows(2)
        .any(|it| it[0].flag.id_type != it[1].flag.id_type);
    if !has_types && copies.len() <= 1 {
        return None;
    }

    let names = copies
        .iter()
        .map(|it| msg!(report_id_type, id_type = it.flag.id_type));
    words::items(names)
}

/// The reference of this member's own flag.
pub(crate) fn own_case(staff: &Staff, flag: &FlagView) -> Option<String> {
    if flag.issuer != staff.source.member {
        return None;
    }
    flag.case_number().map(masked)
}

fn actions(
    staff: &Staff,
    case: &Case,
    history: &FlagHistory,
    page: &str,
) -> Vec<(Message, String)> {
    let flag = &history.flag;
    let id = || flag.statement.clone();
    let is_own = flag.issuer == staff.source.member;
    let may_dispute = staff.may(&[Role::Dispute]);
    let tasks = [
        (may_dispute && case.disputable_flags.contains(&flag.statement))
            .then(|| (msg!(ui_flag_dispute), Task::Dispute(id()))),
        (may_dispute && is_own && flag.disputed_since.is_some())
            .then(|| (msg!(ui_flag_answer), Task::Answer(id()))),
        (staff.may(&[Role::Flag])
            && is_own
            && !has_ended(history)
            && flag.reason != Reason::IdentityTheftVictim)
            .then(|| (msg!(ui_flag_withdraw), Task::Withdraw(id()))),
    ];
    tasks
        .into_iter()
        .flatten()
        .filter(|(_, task)| !case.awaits_approval(task))
        .map(|(label, task)| (label, task.path(page)))
        .collect()
}
