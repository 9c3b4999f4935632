//! Answers the selected disputes of a complaint, or decides on the selected answers. Each is its own
//! call and audit entry.

use std::collections::BTreeMap;

use axum::Form;
use axum::extract::{Path, Query};
use axum::response::Response;
use interlock_client::term::wire;
use interlock_client::v1::preview_action_request::Action;
use interlock_client::v1::{self, Role};
use interlock_client::view::ApprovedEffect;
use interlock_i18n::{Message, msg};

use super::super::Position;
use super::{abridged, field, listed, outcomes, path, record};
use crate::layout::Tone;
use crate::pages::action::{self, Request};
use crate::problem::{self, Page, Problem};
use crate::session::secret;
use crate::staff::Staff;
use crate::words;

type Address = (Path<String>, Query<Position>);
/// `choice`, `why`, and a field for each selected row.
type Fields = Form<BTreeMap<String, String>>;

/// A form that is being carried out.
struct Submission<'a> {
    staff: &'a Staff,
    why: String,
    choice: String,
    /// The selected rows that have not been found among the open ones yet.
    selected: BTreeMap<String, String>,
    /// Each distinct result, with the records that had it. A failure is an `Err`.
    results: Vec<(Result<Message, Message>, Vec<Message>)>,
    has_warning: bool,
    is_node_unavailable: bool,
}

pub(super) async fn answer(staff: Staff, address: Address, Form(fields): Fields) -> Page {
    staff.require(&[Role::Dispute])?;
    let mut form = match Submission::read(&staff, fields) {
        Ok(form) => form,
        Err(problem) => return Ok(staff.redirect(&here(&address), Tone::Refused, problem)),
    };

    let turn = staff.take_turn().await;
    let Some(complaint) = staff.client.complaint(&address.0).await? else {
        return Ok(address.1.item_closed(&staff));
    };
    let outcome = outcomes(&complaint)
        .into_iter()
        .find(|it| it.name() == form.choice)
        .ok_or_else(Problem::bad_request)?;

    let mut is_finished = true;
    for dispute in &complaint.disputes {
        if form.selected.remove(&field(dispute)).is_none() {
            is_finished &= dispute.pending_answer != 0;
        } else if dispute.pending_answer != 0 {
            form.has_warning = true;
            form.note(dispute, Ok(msg!(ui_complaint_already_pending)));
        } else {
            let answer = Action::ResolveDispute(v1::ResolveDisputeRequest {
                flag: dispute.flag.clone(),
                outcome: wire(outcome),
                why: form.why.clone(),
                idempotency_key: secret(),
                ..Default::default()
            });
            form.send(dispute, Request::Action(Box::new(answer))).await;
        }
    }
    drop(turn);

    let next = if is_finished {
        address.1.path()
    } else {
        here(&address)
    };
    Ok(form.finish(&next, &address))
}

/// A selected row's value is the effect that the person saw, which the node checks.
pub(super) async fn decide(staff: Staff, address: Address, Form(fields): Fields) -> Page {
    staff.require(&[Role::Review])?;
    let mut form = match Submission::read(&staff, fields) {
        Ok(form) => form,
        Err(problem) => return Ok(staff.redirect(&here(&address), Tone::Refused, problem)),
    };
    let Some(complaint) = staff.client.complaint(&address.0).await? else {
        return Ok(address.1.item_closed(&staff));
    };

    // All fields are checked before the first write.
    let mut requests = Vec::new();
    for dispute in complaint
        .disputes
        .iter()
        .filter(|it| it.pending_answer != 0)
    {
        if let Some(shown) = form.selected.remove(&dispute.pending_answer.to_string()) {
            requests.push((dispute, form.decision(dispute.pending_answer, &shown)?));
        }
    }

    let is_finished = requests.len() == complaint.disputes.len();
    for (dispute, request) in requests {
        form.send(dispute, request).await;
    }
    let next = if is_finished {
        address.1.path()
    } else {
        here(&address)
    };
    Ok(form.finish(&next, &address))
}

fn here((Path(reference), Query(position)): &Address) -> String {
    // The path is decoded, so it may have characters that a header cannot.
    let digits: String = reference.chars().filter(char::is_ascii_hexdigit).collect();
    path(&digits, position)
}

impl<'a> Submission<'a> {
    fn read(staff: &'a Staff, mut fields: BTreeMap<String, String>) -> Result<Self, Message> {
        let choice = fields.remove("choice").unwrap_or_default();
        let why = fields.remove("why").unwrap_or_default();
        if fields.is_empty() {
            return Err(msg!(ui_together_needs_items));
        }
        Ok(Self {
            staff,
            why: action::reason(staff, &why)?,
            choice,
            selected: fields,
            results: Vec::new(),
            has_warning: false,
            is_node_unavailable: false,
        })
    }

    fn decision(&self, id: u64, shown: &str) -> Result<Request, Problem> {
        let why = self.why.clone();
        let idempotency_key = secret();
        match (self.choice.as_str(), shown.parse::<ApprovedEffect>()) {
            ("YES", Ok(effect)) => Ok(Request::ApproveOne(v1::ApproveRequest {
                id,
                why,
                idempotency_key,
                approved_effect: Some(effect.into()),
                ..Default::default()
            })),
            ("NO", _) => Ok(Request::Reject(v1::RejectRequest {
                id,
                why,
                idempotency_key,
                ..Default::default()
            })),
            _ => Err(Problem::bad_request()),
        }
    }

    /// A refusal does not stop the other requests, but an outage does.
    async fn send(&mut self, dispute: &v1::OpenDispute, request: Request) {
        if self.is_node_unavailable {
            return self.note(dispute, Err(msg!(ui_complaint_not_sent)));
        }
        match request.send(self.staff, &self.why).await {
            Ok((tone, result)) => {
                self.has_warning |= matches!(tone, Tone::Warning);
                self.note(dispute, Ok(result));
            }
            Err(error) => {
                self.is_node_unavailable = error.is_unavailable();
                self.note(dispute, Err(problem::describe(&error)));
            }
        }
    }

    fn note(&mut self, dispute: &v1::OpenDispute, result: Result<Message, Message>) {
        match self.results.iter_mut().find(|(known, _)| *known == result) {
            Some((_, records)) => records.push(record(dispute)),
            None => self.results.push((result, vec![record(dispute)])),
        }
    }

    /// Tells the results on the page `next`, or on the complaint's page if anything has failed.
    fn finish(mut self, next: &str, address: &Address) -> Response {
        self.results.sort_by_key(|(result, _)| result.is_ok());
        let total: usize = self.results.iter().map(|(_, records)| records.len()).sum();
        let count: usize = self
            .results
            .iter()
            .filter(|(result, _)| result.is_err())
            .map(|(_, records)| records.len())
            .sum();
        let closed = self.selected.len();

        let mut sentences = Vec::new();
        sentences.extend((count > 0).then(|| msg!(ui_complaint_failed, count, total)));
        sentences.extend(
            self.results
                .into_iter()
                .map(|(result, records)| match result {
                    Ok(result) => msg!(ui_done, subject = abridged(records), result),
                    Err(result) => msg!(ui_done, subject = listed(records), result),
                }),
        );
        sentences.extend((closed > 0).then(|| msg!(ui_together_closed, count = closed)));
        let notice = words::sentences(sentences).expect("a row was selected");

        if count > 0 {
            return self.staff.redirect(&here(address), Tone::Refused, notice);
        }
        let tone = if self.has_warning || closed > 0 {
            Tone::Warning
        } else {
            Tone::Done
        };
        self.staff.redirect(next, tone, notice)
    }
}
