//! Everything that the node returns on one person, as typed views.

use std::collections::BTreeMap;

use interlock_client::view::{
    ActivityView, ExplanationView, FlagView, LastCheckView, LoanView, Notice, Term, views,
};
use interlock_client::{Error, Language, Reason, Severity, v1};
use interlock_i18n::{Message, msg};
use interlock_record::hex;
use interlock_report::history::{Dispute, FlagHistory};
use interlock_report::person::{Action, Activity, FollowUp};

use super::subject::Subject;
use crate::pages::action::Task;
use crate::staff::Staff;

pub(crate) struct Case {
    pub account: ExplanationView,
    pub notice: Notice,
    /// The attributes' windows of arrears, with the calendar months that `account` lacks.
    pub overdue: Vec<v1::OverdueWindow>,
    /// The rules on applications and loans that trigger the measure.
    pub activity_rules: Vec<ActivityView>,
    pub flags: Vec<FlagHistory>,
    pub disputes: Vec<Dispute>,
    pub follow_ups: Vec<FollowUp>,
    pub loans: Vec<LoanView>,
    pub activities: Vec<Activity>,
    pub actions: Vec<Action>,
    pub queued: Vec<v1::QueueItem>,
    pub approvals: Vec<v1::Approval>,
    /// How the reader's recent requests ended, unless they were approved.
    pub unapproved_requests: Vec<v1::AuditEntry>,
    pub audit_head: u64,
    pub truncated: bool,
    /// The identifier for a new flag.
    pub preferred_identifier: Option<v1::Identifier>,
    pub notice_required: bool,
    pub identity_check_helps: bool,
    /// The members that raised the flags, by id.
    pub issuers: BTreeMap<String, v1::Reporter>,
    pub disputable_activities: Vec<v1::DisputableActivity>,
    pub disputable_flags: Vec<String>,
    overdue_days: Vec<u32>,
}

impl Case {
    /// Looks the person up, which the node logs. `letter` is the language of the notice.
    pub(crate) async fn get(
        staff: &Staff,
        subject: &Subject,
        letter: Language,
    ) -> Result<Self, Error> {
        let request = v1::GetCaseRequest {
            borrower: Some(subject.borrower.clone()),
            purpose: subject.purpose.clone(),
            consent: subject.consent.clone(),
            notice_language: letter.code().to_owned(),
            loan: subject.loan.clone(),
        };
        let case = staff.client.call(&request).await?;
        // A default in place of a missing part would read as "no restriction".
        let (Some(mut explanation), Some(notice)) = (case.explanation, case.notice) else {
            return Err(Error::InvalidResponse(
                "the case has no decision".to_owned(),
            ));
        };

        // A first page has only the oldest flags, which do not explain today's points.
        if !explanation.next_page_token.is_empty() {
            let latest = case.flags.iter().filter(|it| !it.simulated);
            explanation.flags = latest.filter_map(|it| it.flag.clone()).collect();
        }
        let rules = explanation
            .borrower
            .as_ref()
            .map(|part| part.activities.clone());
        let attributes = explanation
            .decision
            .iter()
            .filter_map(|it| it.attributes.as_ref());

        Ok(Self {
            overdue: attributes
                .flat_map(|it| it.overdue.iter().copied())
                .collect(),
            account: explanation.into(),
            notice: notice.into(),
            activity_rules: views(rules.unwrap_or_default()),
            flags: views(case.flags),
            preferred_identifier: case.preferred_identifier,
            notice_required: case.notice_required,
            identity_check_helps: case.identity_check_helps,
            issuers: case.issuers,
            disputable_activities: case.disputable_activities,
            disputable_flags: case.disputable_flags.iter().map(|id| hex(id)).collect(),
            disputes: views(case.disputes),
            follow_ups: views(case.follow_ups),
            loans: views(case.loans),
            activities: views(case.activities),
            actions: views(case.actions),
            queued: case.queued,
            approvals: case.approvals,
            unapproved_requests: case.unapproved_requests,
            audit_head: case.audit_head,
            truncated: case.truncated,
            overdue_days: case.overdue_days,
        })
    }

    pub(crate) const fn last_check(&self) -> Option<&LastCheckView> {
        self.account.last_check.as_ref()
    }

    pub(crate) fn is_counter_unavailable(&self) -> bool {
        self.account
            .counter
            .as_ref()
            .is_some_and(|it| it.problem.is_some())
    }

    /// The flags that have not ended, with the most points first.
    pub(crate) fn open_flags(&self) -> Vec<&FlagHistory> {
        let mut flags: Vec<_> = self.flags.iter().filter(|it| !has_ended(it)).collect();
        flags.sort_by_key(|it| std::cmp::Reverse((it.flag.points, it.flag.time)));
        flags
    }

    pub(crate) fn flag(&self, id: &str) -> Option<&FlagHistory> {
        self.flags.iter().find(|it| it.flag.statement == id)
    }

    /// The flag that the borrower disputed, if `open` only extends that dispute to another document.
    pub(crate) fn original_of(&self, open: &v1::OpenDispute) -> Option<Vec<u8>> {
        let is_original = |it: &&Dispute| {
            it.own
                && it.closed_at.is_none()
                && it.case_ref == open.case_ref
                && it.reason == Some(Term::from_wire(open.reason))
        };
        if !open.forwarder_name.is_empty() {
            return None;
        }
        self.disputes
            .iter()
            .find(is_original)
            .map(|it| it.flag.clone())
    }

    /// The pending changes that name a flag.
    pub(crate) fn changes_of(&self, flag: &str) -> impl Iterator<Item = &v1::PendingChange> {
        self.approvals
            .iter()
            .filter_map(|it| it.change.as_ref())
            .filter(move |it| it.flags.iter().any(|id| hex(id) == flag))
    }

    /// Whether a request of this kind about one of our loans or cases waits for a second person.
    pub(crate) fn has_request(&self, act: &str, reference: &str) -> bool {
        self.approvals
            .iter()
            .filter_map(|it| it.change.as_ref())
            .any(|it| it.act == act && it.items.iter().any(|it| it.reference == reference))
    }

    /// Whether somebody has already done a task, and it waits for a second person.
    pub(crate) fn awaits_approval(&self, task: &Task) -> bool {
        let (flag, act) = match task {
            Task::Dispute(flag) => (flag, "DISPUTE"),
            Task::Answer(flag) => (flag, "RESOLVE"),
            Task::Withdraw(flag) => (flag, "WITHDRAW"),
            Task::Review(_) => return self.queued(task).is_some_and(|it| it.pending_answer != 0),
            _ => return false,
        };
        self.changes_of(flag).any(|it| it.act == act)
    }

    /// The queued measure that a task is the review of.
    pub(crate) fn queued(&self, task: &Task) -> Option<&v1::QueueItem> {
        self.queued.iter().find(|item| Task::review(item) == *task)
    }

    /// A flag's severity. For arrears it is a range of days, since flags do not carry the exact number.
    pub(crate) fn severity(&self, flag: &FlagView) -> Message {
        let index = Severity::ALL.iter().position(|it| flag.severity == *it);
        if flag.reason == Reason::Overdue
            && let Some(index) = index
            && let Some(from) = self.overdue_days.get(index)
        {
            let to = self
                .overdue_days
                .get(index + 1)
                .map(|next| next.saturating_sub(1));
            return msg!(ui_flag_days, from, to);
        }
        msg!(
            ui_flag_severity,
            severity = msg!(report_severity, severity = flag.severity)
        )
    }
}

pub(super) const fn has_ended(history: &FlagHistory) -> bool {
    history.taken_back_at.is_some() || history.flag.has_ended()
}
