//! One form for every action: its choices, each with its effect, and a reason.

pub(super) mod answer;
mod caveat;
pub(super) mod change;
mod effect;
pub(crate) mod entry;
mod item;
mod reinstate;
mod request;
mod send;
mod task;

use askama::Template;
use axum::extract::{Path, Query};
use axum::http::StatusCode;
use axum::response::IntoResponse as _;
use axum::routing::get;
use axum::{Form, Router};
use interlock_client::term::from_wire;
use interlock_client::view::ErrorReason;
use interlock_client::{Borrower, Error, IdType, Time, identifier, v1};
use interlock_i18n::{Message, msg};
use interlock_record::{ActivityKind, Outcome, Span, StatementId, normalise_in};
use interlock_types::audit::MAX_WHY_BYTES;
use interlock_types::identifiers::refused_identifier;
use jiff::civil::Date;
use serde::Deserialize;

use self::change::RequestEffect;
use self::effect::Effect;
use self::item::Facts;
pub(crate) use self::item::{
    awaiting, disputed, disputed_activity, link_note, other_cases, requested,
};
use self::reinstate::{ANY_NOTICE, Reinstatement};
pub(crate) use self::request::Request;
use self::request::Terms;
pub(crate) use self::task::Task;
use self::task::{Choice, YES};
use super::borrower::answer::Answer;
use super::borrower::case::Case;
use super::borrower::flags::Flags;
use super::borrower::search::SearchForm;
use super::borrower::subject::{self, Subject};
use super::reports::instant;
use super::work::{Assignable, Ownership, Position};
use crate::layout::{CASE_ROLES, Section};
use crate::problem::{self, Page, Problem};
use crate::session::secret;
use crate::staff::Staff;
use crate::{filters, words};

/// The end date that the form suggests.
const SUGGESTED_PERIOD: Span = Span::from_days(30);
/// An end date that is further away than this must be confirmed.
const LONG_PERIOD: Span = Span::from_days(366);

pub(super) fn routes() -> Router {
    Router::new()
        .route("/borrower/{handle}/action/{name}", get(show).post(submit))
        .merge(entry::routes())
        .route("/approvals/{id}", get(change::show).post(change::submit))
}

#[derive(Deserialize)]
struct Target {
    #[serde(default)]
    item: String,
}

/// The form's fields.
#[derive(Default, Deserialize)]
struct Entries {
    #[serde(default)]
    choice: String,
    #[serde(default)]
    why: String,
    #[serde(default)]
    until: String,
    /// The type and value of a disputed phone, card or device.
    #[serde(default)]
    id_type: String,
    #[serde(default)]
    identifier: String,
    /// The notice of a reinstatement.
    #[serde(default)]
    notice_ref: String,
    /// The distant end date that the form has already questioned.
    #[serde(default)]
    questioned: String,
    /// The latest audit entry when the form was opened.
    seen: Option<u64>,
    /// The effect that an approver saw.
    effect: Option<String>,
    /// The idempotency key, so that a form that is sent twice acts once.
    key: String,
    /// Set by "submit and next".
    next: Option<String>,
}

/// A task on a person, read afresh for each request.
struct Work {
    staff: Staff,
    task: Task,
    subject: std::sync::Arc<Subject>,
    /// The path of the Borrower page.
    page: String,
    /// `None` if the roles allow no look-ups.
    case: Option<Case>,
    /// `None` if the item is no longer open.
    facts: Option<Facts>,
    /// Whether it is closed because an earlier submission waits for a second person.
    awaits_approval: bool,
    effect: Option<RequestEffect>,
    /// Set for the approval of a pending request.
    assignable: Option<Assignable>,
    /// The loan of a reinstatement.
    reinstatement: Option<Reinstatement>,
    position: Position,
}

#[derive(Template)]
#[template(path = "action/page.html")]
struct ActionPage<'a> {
    work: &'a Work,
    entries: &'a Entries,
    /// Each choice with its effect, or why the node would refuse it.
    choices: Vec<(Choice, Result<Effect, Message>)>,
    /// Whether all choices have the same effect, which is then shown once.
    has_one_effect: bool,
    /// Whether every choice needs a second person, which is then said once.
    needs_approval: bool,
    context: Option<Context<'a>>,
    /// The colleague who has this item open.
    claimed_by: Option<String>,
    ownership: Option<Ownership>,
    /// Other requests on this person that await approval.
    requests: Vec<Message>,
    error: Option<Message>,
    earliest_end: String,
}

/// The borrower's answer and flags, beside a form.
struct Context<'a> {
    answer: Answer<'a>,
    flags: Flags<'a>,
}

impl<'a> Context<'a> {
    fn new(staff: &Staff, subject: &'a Subject, case: &'a Case) -> Self {
        Self {
            answer: Answer::new(staff, subject, case),
            flags: Flags::new(staff, case, None),
        }
    }
}

type Address = (Path<(String, String)>, Query<Target>, Query<Position>);

async fn show(staff: Staff, address: Address) -> Page {
    let work = Work::open(staff, address).await?;
    // A requester who looks at their request must not keep it from the approvers.
    let claimed_by = if work.is_own_request() {
        None
    } else {
        work.staff.claim(&work.task)
    };
    work.form(&work.blank(), None, claimed_by).await
}

async fn submit(staff: Staff, address: Address, Form(entries): Form<Entries>) -> Page {
    let turn = staff.take_turn().await;
    let work = Work::open(staff.clone(), address).await?;
    let refuse = async |status: StatusCode, error| {
        Ok((status, work.form(&entries, Some(error), None).await?).into_response())
    };

    if work.facts.is_none() {
        return refuse(StatusCode::CONFLICT, msg!(ui_action_not_sent)).await;
    }
    let choices = work.task.choices();
    let Some(choice) = choices.iter().find(|choice| choice.value == entries.choice) else {
        return refuse(
            StatusCode::UNPROCESSABLE_ENTITY,
            msg!(ui_action_needs_choice),
        )
        .await;
    };

    let read = (
        work.borrower(&entries),
        reason(&work.staff, &entries.why),
        work.end(&entries.until),
    );
    let (borrower, why, until) = match read {
        (Ok(borrower), Ok(why), Ok(until)) => (borrower, why, until),
        (Err(error), ..) | (_, Err(error), _) | (.., Err(error)) => {
            return refuse(StatusCode::UNPROCESSABLE_ENTITY, error).await;
        }
    };

    if let Some(end) = until.filter(|end| *end > work.staff.source.as_of.plus(LONG_PERIOD))
        && entries.questioned != entries.until
    {
        let question = msg!(ui_action_distant_end, date = work.staff.locale.date(end));
        let entries = Entries {
            questioned: entries.until.clone(),
            ..entries
        };
        return work.form(&entries, Some(question), None).await;
    }

    let notice_ref = entries.notice_ref.trim();
    if let Some(loan) = &work.reinstatement
        && let Err(error) = loan.preview(&work.staff, notice_ref).await
    {
        return refuse(StatusCode::UNPROCESSABLE_ENTITY, error).await;
    }

    let terms = Terms {
        borrower: &borrower,
        notice_ref,
        seen: entries.seen,
        effect: RequestEffect::parse(entries.effect.as_deref())?,
        why: &why,
        key: &entries.key,
        ..work.terms(until)
    };
    let sent = Request::new(&work.task, choice, &terms)
        .send(&work.staff, &why)
        .await;
    drop(turn);

    let (tone, result) = match sent {
        Ok(done) => done,
        // The new form shows the colleague's action or the new effect, and needs a new choice.
        Err(error) if error.reason() == Some(&ErrorReason::ActionConflict) => {
            let entries = Entries {
                why: entries.why.clone(),
                ..work.blank()
            };
            let form = work
                .form(&entries, Some(problem::describe(&error)), None)
                .await?;
            return Ok((StatusCode::CONFLICT, form).into_response());
        }
        Err(error) => return refuse(StatusCode::CONFLICT, problem::describe(&error)).await,
    };

    let path = entries
        .next
        .and(work.position.next_path())
        .unwrap_or_else(|| work.back());
    let notice = msg!(ui_done, subject = work.subject.label, result);
    Ok(work.staff.redirect(&path, tone, notice))
}

/// How the lenders in the dispute of a record exchange documents. `task` is a [`Task::code`].
pub(crate) fn evidence(record: &[u8], task: &str) -> Message {
    let is_at_counter = StatementId::from_slice(record).is_some_and(StatementId::is_of_counter);
    let task = if is_at_counter {
        "ANSWER_AT_COUNTER"
    } else {
        task
    };
    msg!(ui_dispute_evidence, task)
}

/// A reason as one line. The node checks it too, but answers only in English.
pub(crate) fn reason(staff: &Staff, text: &str) -> Result<String, Message> {
    let why = text.split_whitespace().collect::<Vec<_>>().join(" ");
    if why.is_empty() {
        Err(msg!(ui_action_needs_reason))
    } else if why.len() > MAX_WHY_BYTES {
        Err(msg!(ui_action_reason_too_long))
    } else if refused_identifier(staff.country, &why).is_some() {
        Err(msg!(ui_action_reason_has_identifier))
    } else {
        Ok(why)
    }
}

impl Work {
    async fn open(staff: Staff, (path, target, position): Address) -> Result<Self, Problem> {
        let Path((handle, name)) = path;
        let task = Task::parse(&name, &target.item).ok_or(Problem::NotFound)?;
        if matches!(task, Task::Told(_)) {
            staff.require(CASE_ROLES)?;
        } else {
            staff.require(&[task.role()])?;
        }

        let subject = Subject::find(&staff, &handle)?;
        let case = if staff.may(Section::Borrower.roles()) {
            Some(Case::get(&staff, &subject, staff.locale.language).await?)
        } else {
            None
        };
        // A case omits a request's current effect, and its items if it has several.
        let pending = match task {
            Task::Approval(id)
                if case
                    .iter()
                    .flat_map(|it| &it.approvals)
                    .any(|it| it.id == id) =>
            {
                staff.client.find_approval(id).await?
            }
            _ => None,
        };

        let reinstatement = Reinstatement::find(&staff, &task, case.as_ref()).await?;
        let (facts, awaits_approval) = match &reinstatement {
            Some(loan) => (Some(loan.facts(&staff)), loan.awaits_approval),
            None => (
                item::facts(&staff, &task, case.as_ref(), pending.as_ref()).await?,
                item::awaits_approval(&staff, &task, case.as_ref()).await?,
            ),
        };
        let effect = pending
            .as_ref()
            .and_then(|it| RequestEffect::of(it, &staff.locale.zone));
        Ok(Self {
            staff,
            task,
            subject,
            page: subject::path(&handle),
            case,
            facts: if awaits_approval { None } else { facts },
            awaits_approval,
            effect,
            assignable: pending.as_ref().map(Assignable::request),
            reinstatement,
            position: position.0,
        })
    }

    fn blank(&self) -> Entries {
        Entries {
            until: self.day(SUGGESTED_PERIOD),
            seen: self.case.as_ref().map(|case| case.audit_head),
            key: secret(),
            ..Entries::default()
        }
    }

    async fn form(
        &self,
        entries: &Entries,
        error: Option<Message>,
        claimed_by: Option<String>,
    ) -> Page {
        let choices = if self.facts.is_some() {
            self.previews().await?
        } else {
            Vec::new()
        };

        let has_one_effect = choices.len() == 1
            || (self.task.is_dispute() && choices.windows(2).all(|pair| pair[0].1 == pair[1].1));
        let needs_approval = !choices.is_empty()
            && choices
                .iter()
                .all(|(_, effect)| effect.as_ref().is_ok_and(|it| it.needs_approval));

        let requests = self
            .case
            .iter()
            .flat_map(|case| &case.approvals)
            .filter(|it| self.task != Task::Approval(it.id));
        let page = ActionPage {
            work: self,
            entries,
            has_one_effect,
            needs_approval,
            choices,
            context: self
                .case
                .as_ref()
                .map(|case| Context::new(&self.staff, &self.subject, case)),
            claimed_by,
            ownership: item::ownership(self).await?,
            requests: requests
                .map(|approval| awaiting(&self.staff, approval))
                .collect(),
            error,
            earliest_end: self.day(Span::from_days(1)),
        };

        let section = if self.position.list_path().is_some() {
            Section::Work
        } else {
            Section::Borrower
        };
        Ok(self
            .staff
            .page(section, &msg!(ui_task, task = self.task.code()), &page))
    }

    async fn previews(&self) -> Result<Vec<(Choice, Result<Effect, Message>)>, Error> {
        let terms = self.terms(Some(self.staff.source.as_of.plus(SUGGESTED_PERIOD)));
        let mut choices = Vec::new();
        for mut choice in self.task.choices() {
            if self.task.is_dispute() && choice.value == YES && !choices.is_empty() {
                continue;
            }
            if choice.value == Outcome::Corrected.name() && self.is_uncorrected() {
                choices.push((choice, Err(msg!(ui_choice_not_corrected))));
                continue;
            }
            if self.is_own_request() {
                if choice.value == YES {
                    let refusal = msg!(
                        ui_error_refused,
                        reason = ErrorReason::OwnRequest.to_string(),
                        detail = ""
                    );
                    choices.push((choice, Err(refusal)));
                    continue;
                }
                choice.label = msg!(ui_choice_withdraw_request);
            }
            if let Some(loan) = &self.reinstatement {
                choices.push((choice, loan.preview(&self.staff, ANY_NOTICE).await));
                continue;
            }
            let request = Request::new(&self.task, &choice, &terms);
            match request.preview(&self.staff, &self.subject).await {
                Err(error) if error.is_unavailable() => return Err(error),
                // The charter is too old for this option, such as a dispute's ground.
                Err(error)
                    if choice.value != YES && error.reason() == Some(&ErrorReason::NeedsRules) => {}
                effect => choices.push((choice, effect.map_err(|error| problem::describe(&error)))),
            }
        }

        if let Some(dispute) = item::answered(&self.staff, &self.task).await? {
            for (choice, effect) in &mut choices {
                if let (Ok(outcome), Ok(effect)) = (choice.value.parse(), effect) {
                    let warning;
                    (choice.label, warning) = answer::wording(&dispute, outcome);
                    effect.notes.extend(warning);
                }
            }
        }
        Ok(choices)
    }

    /// Whether the disputed flag still stands as it was. The node would accept "corrected" all the same.
    fn is_uncorrected(&self) -> bool {
        let (Task::Answer(id), Some(case)) = (&self.task, &self.case) else {
            return false;
        };
        let mut open = case.open_flags().into_iter().map(|history| &history.flag);
        open.any(|flag| {
            flag.statement == *id && flag.cured == 100 && flag.time <= flag.disputed_since
        })
    }

    fn is_own_request(&self) -> bool {
        self.case
            .iter()
            .flat_map(|case| &case.approvals)
            .any(|it| it.own && self.task == Task::Approval(it.id))
    }

    /// The person as the request names them. The dispute of an identifier has a document and the typed
    /// identifier only, because the node would dispute any other phone, card or device too.
    fn borrower(&self, entries: &Entries) -> Result<v1::Borrower, Message> {
        if self.task != Task::DisputeIdentifier {
            return Ok(self.subject.borrower.clone());
        }
        let preferred = self.case.iter().flat_map(|case| &case.preferred_identifier);
        let mut known = self.subject.borrower.identifiers.iter().chain(preferred);
        let document = known
            .find(|it| from_wire(it.id_type).is_some_and(IdType::is_document))
            .ok_or_else(|| msg!(ui_dispute_needs_document))?;
        let value = entries.identifier.trim();
        let id_type = SearchForm::TYPES
            .into_iter()
            .find(|it| {
                it.name() == entries.id_type
                    && normalise_in(self.staff.country, *it, value, u32::MAX).is_ok()
            })
            .ok_or_else(|| msg!(ui_search_not_of_type, id_type = entries.id_type))?;
        let mut borrower: v1::Borrower = Borrower::from(identifier(id_type, value)).into();
        borrower.identifiers.insert(0, document.clone());
        Ok(borrower)
    }

    fn terms(&self, until: Option<Time>) -> Terms<'_> {
        Terms {
            borrower: &self.subject.borrower,
            queued: self.case.as_ref().and_then(|case| case.queued(&self.task)),
            until,
            loan: self.reinstatement.as_ref().map_or("", |it| &it.loan.loan),
            notice_ref: "",
            seen: None,
            effect: None,
            why: "",
            key: "",
        }
    }

    /// The member's calendar day after this period, as a date field has it.
    fn day(&self, period: Span) -> String {
        let at = self
            .staff
            .locale
            .zoned(self.staff.source.as_of.plus(period));
        at.map_or_default(|at| at.date().to_string())
    }

    /// The start of the chosen day in the member's time zone, if the task has an end.
    fn end(&self, day: &str) -> Result<Option<Time>, Message> {
        if !self.task.has_end_date() {
            return Ok(None);
        }
        let end = day
            .parse::<Date>()
            .ok()
            .and_then(|day| instant(&self.staff, day.into()));
        end.filter(|end| *end > self.staff.source.as_of)
            .map(Some)
            .ok_or_else(|| msg!(ui_action_needs_end))
    }

    /// Where the form leads when it is sent or cancelled.
    fn back(&self) -> String {
        self.position
            .list_path()
            .unwrap_or_else(|| match (&self.task, &self.case) {
                (Task::Remedy(_) | Task::Told(_), _) | (_, None) => "/".to_owned(),
                _ => self.page.clone(),
            })
    }
}

impl ActionPage<'_> {
    /// How the lenders in a dispute exchange documents.
    fn evidence(&self) -> Message {
        let task = &self.work.task;
        evidence(&task.flag(), task.code())
    }

    /// Links that narrow a dispute to applications or to loans, if the person may have both.
    fn scopes(&self) -> Vec<(Message, String)> {
        let Work {
            staff,
            task: Task::DisputeActivity(chosen),
            case,
            page,
            ..
        } = self.work
        else {
            return Vec::new();
        };
        let has_both = staff.uses_counter
            || case
                .as_ref()
                .is_some_and(|it| it.disputable_activities.len() > 1);
        if !has_both {
            return Vec::new();
        }

        let kinds = ActivityKind::ALL.iter().copied().map(Some).chain([None]);
        let links = kinds.filter(|kind| kind != chosen).map(|kind| {
            let label = msg!(
                ui_dispute_scope,
                kind = kind.map_or("BOTH", ActivityKind::name)
            );
            (label, Task::DisputeActivity(kind).path(page))
        });
        links.collect()
    }
}
