//! Describes a change that waits for a second person. One that is about no single borrower, such as
//! an import, is answered on a page of its own.

use askama::Template;
use axum::Form;
use axum::extract::{Path, Query};
use axum::http::StatusCode;
use axum::response::IntoResponse as _;
use interlock_client::v1;
use interlock_client::view::{ApprovedEffect, PendingChangeView, PendingItemView};
use interlock_i18n::{Message, msg};
use jiff::tz::TimeZone;
use serde::Deserialize;

use super::item::{self, Facts};
use super::reason;
use super::send::with_effect;
use super::task::{Task, YES};
use crate::effect::EffectSummary;
use crate::layout::{Section, Tone};
use crate::pages::borrower::subject::{masked, masked_list};
use crate::pages::import::history::ImportDetails;
use crate::pages::work::{Assignable, Owners, Ownership, Position};
use crate::problem::{self, Page, Problem};
use crate::session::secret;
use crate::staff::Staff;
use crate::{filters, words};

type Address = (Path<u64>, Query<Position>);

#[derive(Deserialize)]
pub(super) struct Answer {
    choice: String,
    why: String,
    effect: Option<String>,
    /// Approving an import changes no measure yet.
    #[serde(default)]
    admits_import: bool,
}

#[derive(Template)]
#[template(path = "action/change.html")]
struct ChangePage<'a> {
    task: Task,
    position: &'a Position,
    /// The colleague who has this request open.
    claimed_by: Option<String>,
    ownership: Option<Ownership>,
    facts: Facts,
    import: Option<ImportDetails>,
    effect: Option<RequestEffect>,
    admits_import: bool,
    is_own: bool,
    typed_reason: String,
    error: Option<Message>,
}

/// The effect of a request, and the form field that ties an approval to it.
#[derive(Template)]
#[template(path = "action/approval.html")]
pub(super) struct RequestEffect {
    /// `None` if the request can no longer be approved.
    summary: Option<EffectSummary>,
    approved: ApprovedEffect,
}

impl RequestEffect {
    pub(super) fn of(approval: &v1::Approval, zone: &TimeZone) -> Option<Self> {
        let approved = approval
            .effect
            .as_ref()
            .or(approval.requested_effect.as_ref())?;
        let summary = approval
            .effect
            .clone()
            .map(|it| EffectSummary::new(it, zone));
        Some(Self {
            summary,
            approved: approved.clone().into(),
        })
    }

    /// Reads the form field.
    pub(super) fn parse(field: Option<&str>) -> Result<Option<v1::EffectSummary>, Problem> {
        field
            .map(|it| it.parse::<ApprovedEffect>().map(Into::into))
            .transpose()
            .map_err(|_| Problem::bad_request())
    }
}

pub(crate) fn path(id: u64) -> String {
    format!("/approvals/{id}")
}

pub(super) async fn show(staff: Staff, address: Address) -> Page {
    form(&staff, &address, String::new(), None).await
}

async fn form(
    staff: &Staff,
    address: &Address,
    typed_reason: String,
    error: Option<Message>,
) -> Page {
    let (Path(id), Query(position)) = address;
    let Some(approval) = staff.client.find_approval(*id).await? else {
        return Ok(position.item_closed(staff));
    };

    let owners = Owners::read(staff).await?;
    let ownership = owners.of(staff, position, &[Assignable::request(&approval)]);
    let facts = item::approval(staff, &approval);
    let effect = RequestEffect::of(&approval, &staff.locale.zone);
    let change = approval.change.unwrap_or_default();
    let admits_import = change.act == "IMPORT";
    let mut import = None;
    if let Some(imported) = change.imported {
        let details = ImportDetails::read(staff, imported.into(), !admits_import).await?;
        import = Some(if effect.is_some() {
            details.without_effects()
        } else {
            details
        });
    }

    let status = if error.is_some() {
        StatusCode::CONFLICT
    } else {
        StatusCode::OK
    };
    let task = Task::Approval(*id);
    let is_own = approval.own;
    let claimed_by = if is_own { None } else { staff.claim(&task) };

    let page = ChangePage {
        task,
        position,
        claimed_by,
        ownership,
        facts,
        import,
        effect,
        admits_import,
        is_own,
        typed_reason,
        error,
    };
    Ok((
        status,
        staff.page(Section::Work, &msg!(ui_task, task = "APPROVAL"), &page),
    )
        .into_response())
}

pub(super) async fn submit(staff: Staff, address: Address, Form(answer): Form<Answer>) -> Page {
    let id = *address.0;
    let Query(position) = &address.1;
    let here = format!("{}?{}", path(id), position.query());

    let done = match reason(&staff, &answer.why) {
        Err(problem) => return Ok(staff.redirect(&here, Tone::Refused, problem)),
        Ok(why) if answer.choice == YES => {
            let request = v1::ApproveRequest {
                id,
                why,
                approved_effect: RequestEffect::parse(answer.effect.as_deref())?,
                idempotency_key: secret(),
                ..Default::default()
            };
            let done = staff
                .client
                .write(&request, request.idempotency_key.clone())
                .await;
            done.map(|response: v1::ActResponse| {
                let effect = if answer.admits_import {
                    None
                } else {
                    response.effect
                };
                with_effect(
                    (Tone::Done, msg!(ui_change_approved)),
                    effect,
                    &staff.locale.zone,
                )
            })
        }
        Ok(why) => staff
            .client
            .reject(v1::RejectRequest {
                id,
                why,
                ..Default::default()
            })
            .await
            .map(|_| (Tone::Done, msg!(ui_done_rejected))),
    };

    match done {
        Ok((tone, notice)) => Ok(staff.redirect(&position.path(), tone, notice)),
        Err(error) if error.exceeds_approved_effect() => {
            form(
                &staff,
                &address,
                answer.why,
                Some(problem::describe(&error)),
            )
            .await
        }
        Err(error) => Ok(staff.redirect(&here, Tone::Refused, problem::describe(&error))),
    }
}

/// A change in one line: its import, its only item, or the number of its items.
pub(crate) fn summary(staff: &Staff, change: &v1::PendingChange) -> Option<Message> {
    if let Some(import) = &change.imported {
        return Some(msg!(ui_imports_one, id = import.id));
    }
    if change.item_count > 1 {
        return Some(msg!(ui_change_items, count = change.item_count));
    }
    let PendingChangeView { act, items, .. } = change.clone().into();
    items.first().map(|it| describe(staff, &act, it))
}

/// One line for each item, after any notes on the change as a whole.
pub(super) fn facts(staff: &Staff, change: PendingChangeView) -> Facts {
    let PendingChangeView {
        act,
        items,
        takes_effect,
        recall,
        import,
        ..
    } = change;
    let label = |it: &PendingItemView| match (&it.customers[..], it.subject.as_str()) {
        ([], "") => msg!(ui_audit_details),
        ([], tag) => unregistered(tag),
        (customers, _) => masked_list(customers),
    };

    // The items that follow a recall are the flags that it restores.
    let restored = if act == "RECALL" {
        items.len().saturating_sub(1)
    } else {
        0
    };
    let lines = items.iter().enumerate().map(|(index, it)| {
        let text = if restored > 0 && index > 0 {
            msg!(
                ui_approval_restored,
                flag = describe(staff, "FLAG_RAISED", it)
            )
        } else {
            describe(staff, &act, it)
        };
        (label(it), text)
    });

    let import = if act == "IMPORT" { import } else { None };
    let notes = [
        import.map(|it| {
            if it.answered.is_some() || it.applied > 0 {
                msg!(ui_approval_import_again)
            } else {
                msg!(ui_approval_import)
            }
        }),
        takes_effect.then(|| msg!(ui_change_takes_effect)),
        recall.map(|it| msg!(ui_recall_count, flags = it.flags, subjects = it.subjects)),
        (restored > 0).then(|| msg!(ui_approval_restores, count = restored)),
    ];

    let note = words::sentences(notes.into_iter().flatten());
    note.map(|it| (msg!(ui_dispute_note), it))
        .into_iter()
        .chain(lines)
        .collect()
}

fn describe(staff: &Staff, act: &str, it: &PendingItemView) -> Message {
    let given = |text: &str| Some(text.to_owned()).filter(|it| !it.is_empty());
    let field = |field: &str, value: String| msg!(ui_change_field, field, value);
    let loan = it.loan.as_ref();
    let term = given(&it.term).map(|term| match act {
        "DISPUTE" => msg!(
            ui_approval_claim,
            ground = msg!(ui_choice_ground, ground = term)
        ),
        "RESOLVE" => msg!(ui_choice_outcome, outcome = term),
        "WITHDRAW" | "RECALL" => msg!(ui_choice_cause, cause = term),
        "CURE" => msg!(report_cure, kind = term),
        _ => msg!(ui_change_term, term),
    });

    let parts = [
        term,
        given(staff.member_name(&it.issuer)).map(Message::verbatim),
        given(&it.reference).map(|it| Message::verbatim(masked(&it))),
        it.reason.map(words::reason),
        it.severity
            .map(|severity| msg!(ui_flag_severity, severity = words::severity(severity))),
        loan.map(|it| msg!(report_loan_status, status = it.status)),
        loan.filter(|it| it.days_overdue > 0)
            .map(|it| msg!(days, count = it.days_overdue)),
        loan.and_then(|it| it.overdue_amount.clone())
            .map(|it| field("AMOUNT", it)),
        loan.and_then(|it| it.buyer.as_deref())
            .map(|it| field("BUYER", staff.member_name(it).to_owned())),
        loan.and_then(|it| it.as_of)
            .map(|at| field("AS_OF", staff.locale.date(at))),
        it.measure.map(|measure| match act {
            "CONFIRMED" | "REFUSED" => {
                msg!(
                    ui_change_field,
                    field = "MEASURE",
                    value = words::measure(measure)
                )
            }
            _ => msg!(ui_approval_applied, measure = words::measure(measure)),
        }),
        it.confidence
            .map(|percent| msg!(explain_factor_confidence, percent)),
        it.from.map(|at| field("FROM", staff.locale.time(at))),
        it.until.map(|at| field("UNTIL", staff.locale.time(at))),
        it.group
            .clone()
            .map(|it| field(if it.is_empty() { "NO_GROUP" } else { "GROUP" }, it)),
        it.new_facts
            .then(|| msg!(ui_change_term, term = "NEW_FACTS")),
        it.notice_ref.clone().map(|it| field("NOTICE", it)),
        words::items(
            it.added_identifiers
                .iter()
                .map(|id_type| msg!(report_id_type, id_type)),
        )
        .map(|value| msg!(ui_change_field, field = "ADDED", value)),
        given(&it.former_subject)
            .map(|it| msg!(ui_change_field, field = "FORMER", value = unregistered(&it))),
    ];
    words::details(parts).unwrap_or_else(|| Message::verbatim("–"))
}

fn unregistered(tag: &str) -> Message {
    msg!(
        ui_subject_unknown,
        code = tag.get(..6).unwrap_or(tag).to_uppercase()
    )
}
