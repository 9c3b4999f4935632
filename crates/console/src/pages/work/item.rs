//! An item of the work list, and how each of the node's lists becomes such items.

use std::collections::BTreeSet;

use interlock_client::v1::preview_action_request::Action;
use interlock_client::v1::{self, Role};
use interlock_client::view::{DisputeView, EndingView, Term, time};
use interlock_client::{Measure, Reason, Time};
use interlock_i18n::{Message, msg};
use interlock_types::audit::NO_REASON;

use super::complaint::{self, Part};
use super::effect::{EffectSource, is_mild};
use super::{Assignable, Kind, Ownership, Position, Stage};
use crate::layout::Section;
use crate::pages::action::{self, Task};
use crate::pages::borrower::subject::{Subject, by_tag, masked};
use crate::pages::untold::{ResultGroup, Untold};
use crate::staff::Staff;
use crate::words;

/// The requests that can be routine, if their effect is mild.
const ROUTINE_ACTS: [&str; 5] = [
    "LOAN_REPORTED",
    "FLAG_RAISED",
    "CURE",
    "RECEIPT",
    "CUSTOMER_REGISTERED",
];

pub(crate) struct WorkItem {
    pub kind: Kind,
    pub(super) state: ItemState,
    /// `None` unless it is about one borrower, whom the person may know.
    pub(super) subject: Option<Subject>,
    pub(super) has_customer: bool,
    /// The measure that is proposed, or was wrongful.
    pub(super) measure: Option<Term<Measure>>,
    pub(super) what: Message,
    pub(super) details: Vec<Message>,
    /// When it entered its state.
    pub(super) since: Option<Time>,
    pub(super) deadline: Option<(Time, Expiry)>,
    pub(super) effect_source: EffectSource,
    /// The result of its preview, if the node listed that with it.
    pub(super) listed_effect: Option<v1::EffectSummary>,
    /// The form that it opens, if the person's roles allow that.
    pub(super) task: Option<Task>,
    /// The request that it is, or whose result it is; otherwise 0.
    pub(super) request: u64,
    pub(super) may_be_routine: bool,
    /// Whether it is a report about one borrower, and its latest known effect is mild.
    pub(super) is_minor: bool,
    /// Set if it is a dispute that this member must answer, or the request for such an answer.
    pub(super) part: Option<Part>,
    /// How many disputes or requests of one complaint it stands for; otherwise 1.
    pub count: usize,
    /// The disputes or requests that its owner has.
    pub(super) assignable: Vec<Assignable>,
    pub(super) ownership: Option<Ownership>,
}

pub(super) enum ItemState {
    Open,
    Braked,
    /// A dispute of a record that no longer counts.
    Moot,
    /// The person's own request waits for a colleague.
    Requested,
    /// The person's own import was approved, but they have not finished it.
    ToImport,
    /// Its answer waits for a second person.
    Answered,
    /// A dispute that another lender must answer.
    Elsewhere,
    /// A dispute that the person's roles do not let them answer.
    ForColleague,
    /// A loan that the person's roles do not let them report.
    ForReporter,
    /// A loan whose reinstatement waits for a second person.
    Reinstating,
    /// The person's own request was closed by the audit entry of this name.
    Decided(String),
    /// The person has withdrawn their own request.
    Withdrawn,
}

/// What happens at a deadline.
#[derive(Clone, Copy)]
pub(super) enum Expiry {
    RecordLapses,
    TakesEffect,
    RequestExpires,
    LoanEnds,
}

impl WorkItem {
    pub(super) fn review(staff: &Staff, item: &v1::QueueItem) -> Self {
        let customers: Vec<_> = item
            .customers
            .iter()
            .map(|it| it.reference.clone())
            .collect();
        let subject = Subject::of_tag(staff, &item.subject, &customers, &msg!(ui_purpose_review));

        let reasons: BTreeSet<_> = item
            .flags
            .iter()
            .map(|it| Term::<Reason>::from_wire(it.reason))
            .collect();
        let reasons = reasons.iter().map(words::reason);
        let what = Message::list(reasons, msg!(separator_semicolon))
            .unwrap_or_else(|| words::reason("MULTI_PLATFORM_BORROWING"));
        let lenders: BTreeSet<_> = item
            .flags
            .iter()
            .map(|it| staff.member_name(&it.issuer))
            .collect();

        let confirm = Action::Confirm(v1::ConfirmRequest {
            subject: item.subject.clone(),
            measure: item.measure,
            since: item.since,
            ..Default::default()
        });
        let review = Self {
            state: if item.braked {
                ItemState::Braked
            } else {
                ItemState::Open
            },
            measure: Some(Term::from_wire(item.measure)),
            details: lenders.into_iter().map(Message::verbatim).collect(),
            since: time(item.since),
            effect_source: EffectSource::Preview(Box::new(confirm)),
            task: Some(Task::review(item)),
            ..Self::new(Kind::Reviews, Some(subject), &customers, what)
        };
        review.answered_by(item.pending_answer)
    }

    pub(super) fn dispute(staff: &Staff, open: &v1::OpenDispute) -> Self {
        let subject = Subject::of_tag(
            staff,
            &open.subject,
            &open.customers,
            &msg!(ui_purpose_dispute),
        );

        let view = DisputeView::from(open.clone());
        let details = [
            (!view.own).then(|| Message::verbatim(staff.member_name(&view.issuer))),
            (!view.case_ref.is_empty())
                .then(|| msg!(report_case_note, case = masked(&view.case_ref))),
            view.ground.map(|ground| msg!(report_ground, ground)),
        ];

        let may_answer = view.own && staff.may(&[Role::Dispute]);
        let uphold = Action::ResolveDispute(v1::ResolveDisputeRequest {
            flag: open.flag.clone(),
            outcome: v1::Outcome::Upheld.into(),
            ..Default::default()
        });
        let dispute = Self {
            state: match (view.moot, view.own) {
                (true, _) => ItemState::Moot,
                (false, true) if may_answer => ItemState::Open,
                (false, true) => ItemState::ForColleague,
                (false, false) => ItemState::Elsewhere,
            },
            details: details.into_iter().flatten().collect(),
            since: view.since,
            deadline: match view.deadline {
                Some(at) if !view.moot => Some((at, Expiry::RecordLapses)),
                _ => None,
            },
            effect_source: if may_answer {
                EffectSource::Preview(Box::new(uphold))
            } else {
                EffectSource::Note(msg!(ui_work_effect_for_respondent))
            },
            task: may_answer.then(|| Task::Answer(view.flag.clone())),
            part: view.own.then(|| Part::of(open)),
            assignable: Assignable::dispute(open).into_iter().collect(),
            ..Self::new(
                Kind::Disputes,
                Some(subject),
                &open.customers,
                action::disputed(&view),
            )
        };
        dispute.answered_by(open.pending_answer)
    }

    /// `lapse` is the deadline of the dispute that the request answers.
    pub(super) fn pending(staff: &Staff, approval: &v1::Approval, lapse: Option<Time>) -> Self {
        let id = approval.id;
        let change = approval.change.as_ref();
        let expiry = if change.is_some_and(|it| it.takes_effect) {
            Expiry::TakesEffect
        } else {
            Expiry::RequestExpires
        };
        let is_report = change.is_some_and(|it| ROUTINE_ACTS.contains(&it.act.as_str()));
        let effect = approval
            .effect
            .as_ref()
            .or(approval.requested_effect.as_ref());
        let expires_at = time(approval.expires_at);

        let mut item = Self {
            state: if approval.own {
                ItemState::Requested
            } else {
                ItemState::Open
            },
            deadline: match lapse {
                Some(at) if Some(at) <= expires_at => Some((at, Expiry::RecordLapses)),
                _ => expires_at.map(|at| (at, expiry)),
            },
            is_minor: is_report
                && approval.borrower.is_some()
                && effect.is_some_and(|it| is_mild(&it.clone().into())),
            listed_effect: approval.effect.clone(),
            task: staff.may(&[Role::Review]).then_some(Task::Approval(id)),
            assignable: vec![Assignable::request(approval)],
            ..Self::of_request(staff, approval)
        };

        // Counting the effect of an import or a recall can take seconds, so only its own page does.
        if item.task.is_some() && item.subject.is_some() {
            let approve = Action::Approve(v1::ApproveRequest {
                id,
                ..Default::default()
            });
            item.effect_source = EffectSource::Preview(Box::new(approve));
            item.may_be_routine = !approval.own && is_report;
        }
        item
    }

    /// One item for each decided request, but one for all answers to a complaint that were decided together.
    pub(super) fn all_decided(
        staff: &Staff,
        all: &[v1::DecidedRequest],
        imports: &[v1::Import],
    ) -> Vec<Self> {
        let answer = |it: &v1::DecidedRequest| {
            let request = it.request.as_ref()?;
            let decision = [&it.outcome, &it.by, &it.why, &request.why].map(String::clone);
            (request.change.as_ref()?.act == "RESOLVE")
                .then(|| (request.borrower.clone(), decision))
        };
        let groups = all.chunk_by(|a, b| answer(a).is_some() && answer(a) == answer(b));
        let item = |group: &[v1::DecidedRequest]| {
            let mut item = Self::decided(staff, group[0].clone(), imports);
            if group.len() > 1 {
                item.what = msg!(ui_complaint_answers, count = group.len());
            }
            item
        };
        groups.map(item).collect()
    }

    fn decided(staff: &Staff, decided: v1::DecidedRequest, imports: &[v1::Import]) -> Self {
        let mut item = Self {
            state: if decided.withdrawn {
                ItemState::Withdrawn
            } else {
                ItemState::Decided(decided.outcome)
            },
            since: time(decided.at),
            ..Self::of_request(staff, &decided.request.unwrap_or_default())
        };
        // The reader knows their own reason, which is the last detail.
        item.details.pop();
        // The audit log names only a request's first borrower, so the request's number is the label.
        if let Some(subject) = &item.subject {
            item.details
                .push(msg!(ui_work_includes, subject = subject.label));
        }
        if imports
            .iter()
            .any(|it| it.approval == item.request && it.state() == v1::ImportState::Open)
        {
            item.state = ItemState::ToImport;
        }
        item.details
            .extend((decided.why != NO_REASON).then(|| quote(&decided.by, &decided.why)));
        item
    }

    pub(super) fn remedy(staff: &Staff, measure: &v1::WrongfulMeasure) -> Self {
        // By tag, since the customer may have been removed.
        let borrower = by_tag(&measure.subject);
        let customers = &measure.customers;
        let subject = Subject::listed(staff, borrower, customers, &msg!(ui_purpose_remedy));
        let ending = EndingView::from(measure.ending.clone().unwrap_or_default());
        let date = staff.locale.date(ending.at);
        let cause = msg!(explain_end_cause, cause = ending.because);
        Self {
            measure: Some(ending.measure),
            since: ending.at,
            task: Some(Task::Remedy(measure.id)),
            ..Self::new(
                Kind::Remedies,
                Some(subject),
                customers,
                msg!(ui_work_ended, date, cause),
            )
        }
    }

    pub(super) fn untold(staff: &Staff, group: &ResultGroup) -> Self {
        let untold = &group.latest;
        let subject = Subject::of_tag(
            staff,
            &untold.subject,
            &untold.customers,
            &msg!(ui_purpose_told),
        );
        let Untold {
            result,
            at,
            details,
            ..
        } = Untold::new(staff, group);
        Self {
            details,
            since: at,
            task: Some(Task::Told(untold.id)),
            request: untold.approval.as_ref().map_or(0, |it| it.approval),
            may_be_routine: true,
            ..Self::new(Kind::Tell, Some(subject), &untold.customers, result)
        }
    }

    pub(super) fn new(
        kind: Kind,
        subject: Option<Subject>,
        customers: &[String],
        what: Message,
    ) -> Self {
        Self {
            kind,
            state: ItemState::Open,
            subject,
            has_customer: !customers.is_empty(),
            measure: None,
            what,
            details: Vec::new(),
            since: None,
            deadline: None,
            effect_source: EffectSource::Note(msg!(ui_work_effect_of_record)),
            listed_effect: None,
            task: None,
            request: 0,
            may_be_routine: false,
            is_minor: false,
            part: None,
            count: 1,
            assignable: Vec::new(),
            ownership: None,
        }
    }

    fn of_request(staff: &Staff, approval: &v1::Approval) -> Self {
        let customers = &approval.customers;
        let purpose = msg!(ui_purpose_approval);
        let subject = approval
            .borrower
            .clone()
            .map(|it| Subject::listed(staff, it, customers, &purpose));
        let details = [
            approval
                .change
                .as_ref()
                .and_then(|it| action::change::summary(staff, it)),
            Some(quote(&approval.requested_by, &approval.why)),
        ];
        let mut parts = approval.change.iter().flat_map(|it| &it.items);
        Self {
            has_customer: !customers.is_empty() || parts.any(|it| !it.customers.is_empty()),
            details: details.into_iter().flatten().collect(),
            since: time(approval.requested_at),
            effect_source: approval.requested_effect.clone().map_or_else(
                || EffectSource::Note(msg!(ui_effect_unknown)),
                EffectSource::Requested,
            ),
            request: approval.id,
            ..Self::new(
                Kind::Approvals,
                subject,
                customers,
                action::requested(staff, approval),
            )
        }
    }

    /// `id` is the request for its answer, or 0.
    fn answered_by(self, id: u64) -> Self {
        if id == 0 {
            return self;
        }
        let effect_source = EffectSource::Note(msg!(ui_work_effect_of_request, id));
        Self {
            state: ItemState::Answered,
            effect_source,
            task: None,
            ..self
        }
    }

    pub(crate) const fn stage(&self) -> Stage {
        match self.state {
            ItemState::Open | ItemState::Braked | ItemState::ToImport => Stage::Open,
            ItemState::Requested
            | ItemState::Answered
            | ItemState::Elsewhere
            | ItemState::ForColleague
            | ItemState::ForReporter
            | ItemState::Reinstating => Stage::Waiting,
            ItemState::Moot | ItemState::Decided(_) | ItemState::Withdrawn => Stage::Closed,
        }
    }

    pub(crate) const fn is_own_request(&self) -> bool {
        matches!(
            self.state,
            ItemState::Requested
                | ItemState::ToImport
                | ItemState::Decided(_)
                | ItemState::Withdrawn
        )
    }

    pub(super) fn is_declined(&self) -> bool {
        let applied = ["APPROVAL_GRANTED", "APPROVAL_TIMED_OUT"];
        matches!(&self.state, ItemState::Decided(outcome) if !applied.contains(&outcome.as_str()))
    }

    /// The task, if the person can decide it now.
    pub(super) fn open_task(&self) -> Option<&Task> {
        if self.stage() != Stage::Open {
            return None;
        }
        self.task.as_ref()
    }

    /// The open task, unless "next" leaves it to its owner.
    pub(super) fn next_task(&self) -> Option<&Task> {
        match &self.ownership {
            Some(it) if !it.is_mine && !it.is_unassigned => None,
            _ => self.open_task(),
        }
    }

    pub(super) fn label(&self) -> Message {
        match &self.subject {
            Some(subject) if !matches!(self.state, ItemState::Decided(_)) => subject.label.clone(),
            None if self.kind == Kind::Loans => Message::verbatim("–"),
            _ => msg!(ui_work_request, id = self.request),
        }
    }

    /// The complaint's page, the task's form, or else the Borrower page.
    pub(super) fn path(&self, staff: &Staff, position: &Position) -> Option<String> {
        if self.count > 1
            && let Some(part) = &self.part
        {
            return Some(complaint::path(&part.complaint, position));
        }

        let page = self.subject.clone().map(|it| it.remember(staff));
        let query = position.query();
        match (&self.task, page) {
            _ if matches!(self.state, ItemState::ToImport) => {
                Some(Section::Import.path().to_owned())
            }
            (Some(task), Some(page)) => Some(format!("{}&{query}", task.path(&page))),
            (Some(_), None) => Some(format!("{}?{query}", action::change::path(self.request))),
            (None, page) if staff.may(Section::Borrower.roles()) => page,
            (None, _) => None,
        }
    }
}

pub(super) fn quote(by: &str, why: &str) -> Message {
    if why == NO_REASON {
        Message::verbatim(by)
    } else {
        msg!(ui_approval_detail, by, why)
    }
}
