//! `interlock review approvals`, `approve` and `reject`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, printable};
use interlock_client::view::{
    ActView, ApprovalView, ApprovedEffect, EffectView, PendingChangeView, PendingItemView,
    WithEffect,
};
use interlock_client::{Client, random_key};
use interlock_wire::v1;
use itertools::Itertools as _;
use serde::Serialize;

use crate::client::{NodeArgs, PageArgs, PersonArgs, Sent, send_each};
use crate::consent;
use crate::exit::say;
use crate::output::Output;
use crate::table::Table;
use crate::view::{Render, time_or_dash, write_next_page};

/// List the requests that wait for a second person, oldest first.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review approvals")]
pub(crate) struct Approvals {
    /// Only this request, with all of its items and the effect that it would have now.
    id: Option<u64>,
    #[command(flatten)]
    page: PageArgs,
    #[command(flatten)]
    node: NodeArgs,
}

/// Approve another person's request, which puts it in force.
///
/// The approval covers the effect that the request had when it was made. If more people would now
/// enter or leave FREEZE or a more severe measure, the command shows the new effect and asks again.
/// Without a terminal, it exits with code 5 and prints the --effect that approves it.
///
/// Several requests, such as the answers to one complaint, are checked and approved one by one. One
/// that is refused does not stop the others, and the command then exits with code 5.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review approve 17 --by wang.fang --why 'C-2041: checked the police report'")]
pub(crate) struct Approve {
    /// Approve this effect instead: the number of people for each change of measure, such as
    /// NONE:LOCK=40,LOCK:REVIEW=1, or none.
    #[arg(long, value_name = "CHANGES")]
    effect: Option<ApprovedEffect>,
    #[command(flatten)]
    answer: ApprovalAnswer,
}

/// Reject a request, or withdraw your own.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review reject 17 --by wang.fang --why 'C-2041: no evidence'")]
pub(crate) struct Reject {
    #[command(flatten)]
    answer: ApprovalAnswer,
}

#[derive(Debug, Args)]
struct ApprovalAnswer {
    /// One or more requests, as listed by `interlock review approvals`.
    #[arg(value_name = "ID", required = true)]
    ids: Vec<u64>,
    #[command(flatten)]
    person: PersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Serialize)]
struct Listed {
    approvals: Vec<Pending>,
    next_page: String,
    total: u64,
}

#[derive(Serialize)]
struct Pending {
    #[serde(flatten)]
    request: ApprovalView,
    #[serde(skip_serializing_if = "Option::is_none")]
    requested_effect: Option<EffectView>,
    #[serde(skip_serializing_if = "Option::is_none")]
    effect: Option<EffectView>,
}

impl Approvals {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let request = v1::ListApprovalsRequest {
            limit: self.page.limit,
            page: self.page.page,
            id: self.id.unwrap_or(0),
            borrower: None,
            with_effects: false,
        };
        let node = self.node.connect().await?;
        let listed = node.call(&request).await?;
        let mut page = Listed {
            approvals: listed.approvals.into_iter().map(Pending::new).collect(),
            next_page: listed.next_page,
            total: listed.total,
        };
        for change in page
            .approvals
            .iter_mut()
            .filter_map(|it| it.request.change.as_mut())
        {
            if change.act == "IMPORT_UNDONE"
                && let Some(import) = &change.import
            {
                change.undo = Some(
                    node.call(&v1::PreviewUndoRequest { id: import.id })
                        .await?
                        .into(),
                );
            }
        }

        output.result(&page)?;
        if !output.is_json() {
            output.flush()?;
            for pending in &page.approvals {
                let cannot_be_approved =
                    pending.requested_effect.is_some() && pending.effect.is_none();
                if request.id != 0 && cannot_be_approved {
                    say(&format!(
                        "{}: this request cannot be approved now: reject it, unless it only waits for the quota",
                        request.id
                    ));
                } else {
                    pending.say_effects();
                }
            }
        }
        Ok(Exit::Done)
    }
}

impl Pending {
    fn new(mut approval: v1::Approval) -> Self {
        Self {
            requested_effect: approval.requested_effect.take().map(Into::into),
            effect: approval.effect.take().map(Into::into),
            request: approval.into(),
        }
    }

    fn say_effects(&self) {
        // The node does not have an import's rows yet.
        let is_import = self
            .request
            .change
            .as_ref()
            .is_some_and(|it| it.act == "IMPORT");
        let now = if is_import {
            "in the importer's latest plan"
        } else {
            "now"
        };
        for (when, effect) in [
            ("when requested", &self.requested_effect),
            (now, &self.effect),
        ] {
            if let Some(effect) = effect {
                say(&format!(
                    "{}: effect {when}: {}",
                    self.request.id,
                    effect.shown()
                ));
            }
        }
    }
}

impl Approve {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let ApprovalAnswer { ids, person, node } = self.answer;
        if self.effect.is_some() && ids.len() > 1 {
            return Err(
                Failure::usage("--effect is about one request: approve that one alone").into(),
            );
        }
        let (by, why) = person.fields(&node).await?;
        let node = node.connect().await?;
        let request = |id| v1::ApproveRequest {
            id,
            by: by.clone(),
            why: why.clone(),
            approved_effect: self.effect.clone().map(Into::into),
            ..Default::default()
        };

        let [id] = ids[..] else {
            let send = async |it: &RequestId| {
                let (_, effect) = approve(&node, request(it.id)).await?;
                Ok(Sent::Done(effect.unwrap_or_default()))
            };
            return send_each(output, &RequestId::all(ids), send).await;
        };

        let (done, effect) = approve(&node, request(id)).await?;
        output.result(&done.shown())?;
        if let Some(effect) = effect {
            output.note(&effect)?;
        }
        Ok(Exit::Done)
    }
}

/// Approves a request, by default with the effect that it had when it was made. Also returns a line
/// on the effect that it had now.
async fn approve(
    node: &Client,
    mut request: v1::ApproveRequest,
) -> Result<(WithEffect<ActView>, Option<String>), Failure> {
    let id = request.id;
    // If the request is not pending, the node's refusal says why.
    let pending = node.find_approval(id).await?.unwrap_or_default();
    request.approved_effect = request.approved_effect.or(pending.requested_effect);

    let done: WithEffect<ActView> = loop {
        request.idempotency_key = random_key()?;
        match node.write(&request, request.idempotency_key.clone()).await {
            Err(error) if error.exceeds_approved_effect() => {
                let current = node
                    .find_approval(id)
                    .await?
                    .and_then(|it| it.effect)
                    .ok_or(error)?;
                let effect = effect_to_offer(current, request.approved_effect.as_ref());
                ask_again(id, &effect).await?;
                request.approved_effect = Some(effect);
            }
            result => break result?,
        }
    };

    let when = if pending.change.is_some_and(|it| it.act == "IMPORT") {
        " once the requester runs the import again"
    } else {
        ""
    };
    let effect = done.effect.as_ref();
    let effect = effect.map(|it| format!("effect{when}: {}", it.shown()));
    Ok((done, effect))
}

/// If the node has refused the very numbers that it lists, it has run out of time to confirm them.
fn effect_to_offer(
    mut current: v1::EffectSummary,
    refused: Option<&v1::EffectSummary>,
) -> v1::EffectSummary {
    current.partial |= refused.is_some_and(|it| it.measures == current.measures);
    current
}

/// Shows a request's new effect, and fails unless a person at a terminal approves it.
async fn ask_again(id: u64, effect: &v1::EffectSummary) -> Result<(), Failure> {
    say(&format!(
        "the effect of request {id} is now: {}",
        EffectView::from(effect.clone()).shown()
    ));
    if consent::is_interactive() {
        return consent::confirm("This is more than you approved. Approve the new effect?").await;
    }
    let option = ApprovedEffect::from(effect.clone());
    let text = format!(
        "request {id} is still pending: to approve its new effect, add --effect {option} [ACTION_CONFLICT]"
    );
    Err(Failure::new(Exit::Refused, text))
}

impl Reject {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let ApprovalAnswer { ids, person, node } = self.answer;
        let (by, why) = person.fields(&node).await?;
        let node = node.connect().await?;
        let request = |id| v1::RejectRequest {
            id,
            by: by.clone(),
            why: why.clone(),
            ..Default::default()
        };

        let [id] = ids[..] else {
            let send = async |it: &RequestId| {
                node.reject(request(it.id)).await?;
                Ok(Sent::Done(String::new()))
            };
            return send_each(output, &RequestId::all(ids), send).await;
        };
        output.finish(&node.reject(request(id)).await?.shown())
    }
}

/// One of several requests that a command decides.
#[derive(Serialize)]
struct RequestId {
    id: u64,
}

impl RequestId {
    fn all(ids: Vec<u64>) -> Vec<Self> {
        ids.into_iter().map(|id| Self { id }).collect()
    }
}

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "request {}", self.id)
    }
}

impl fmt::Display for Listed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.approvals.is_empty() {
            return write!(f, "no requests are pending");
        }

        let mut table = Table::new(&["ID", "ACTION", "UNTIL", "BORROWER", "BY", "EXPIRES", "WHY"])
            .right(&["ID"]);
        for Pending { request, .. } in &self.approvals {
            let borrower = match &request.customers[..] {
                [] => request.subjects.first().cloned().unwrap_or_default(),
                customers => customers.join(", "),
            };
            let action = if let Some(change) = &request.change {
                change.act.clone()
            } else {
                let lift = if request.lift { "lift " } else { "" };
                format!("{lift}{} {}", request.kind, request.measure)
            };
            table.add(&[
                &request.id,
                &action,
                &time_or_dash(request.until),
                &borrower,
                &request.requested_by,
                &time_or_dash(request.expires_at),
                &request.why,
            ]);
        }
        write!(f, "{table}")?;

        for Pending { request, .. } in &self.approvals {
            if let Some(change) = &request.change {
                write_change(f, request.id, change)?;
            }
        }

        write_next_page(f, &self.next_page)
    }
}

fn write_change(f: &mut fmt::Formatter<'_>, id: u64, change: &PendingChangeView) -> fmt::Result {
    match (&change.import, &change.undo) {
        (Some(import), Some(undo)) => {
            let name = printable(&import.file.name);
            let at_least = if undo.partial { "at least " } else { "" };
            write!(
                f,
                "\n{id}: undoes import {} ({name}) by removing ",
                import.id
            )?;
            write!(
                f,
                "{at_least}{}{}",
                counted(undo.items, "loan state"),
                undo.shown()
            )?;
        }
        (Some(import), None) => write!(f, "\n{id}: {}", import.shown())?,
        _ => {}
    }

    // The items that follow a recall are the flags that it restores.
    let restored = if change.act == "RECALL" {
        change.item_count.saturating_sub(1)
    } else {
        0
    };
    for (index, item) in change.items.iter().enumerate() {
        let label = if restored > 0 && index > 0 {
            "restores "
        } else {
            ""
        };
        write!(f, "\n{id}: {label}{}", printable(&describe(item)))?;
    }

    if change.items.len() < change.item_count as usize {
        write!(
            f,
            "\n{id}: `interlock review approvals {id}` shows all {} items",
            change.item_count
        )?;
    }

    if restored > 0 {
        let recalled = change
            .recall
            .as_ref()
            .map_or_else(|| "flags".to_owned(), |it| counted(it.flags, "flag"));
        write!(
            f,
            "\n{id}: recalls {recalled} and restores up to {}",
            counted(restored, "earlier flag")
        )?;
    } else if let Some(recall) = &change.recall {
        write!(f, "\n{id}: {}", recall.shown())?;
    } else if change.act == "RECALL" {
        write!(
            f,
            "\n{id}: `interlock review approvals {id}` shows its effect, unless it is very large"
        )?;
    }

    if change.takes_effect {
        write!(
            f,
            "\n{id}: unless it is answered, this dispute takes effect when the request expires"
        )?;
    }
    Ok(())
}

/// The fields that an item has, each after its label.
fn describe(it: &PendingItemView) -> String {
    fn text(value: Option<impl ToString>) -> String {
        value.map_or_default(|it| it.to_string())
    }

    let loan = it.loan.as_ref();
    let fields = [
        (
            "",
            if it.customers.is_empty() {
                it.subject.chars().take(8).collect()
            } else {
                it.customers.join(" ")
            },
        ),
        ("", it.term.clone()),
        ("", it.reference.clone()),
        ("reported by ", it.issuer.clone()),
        ("", text(it.reason)),
        ("", text(it.severity)),
        ("", text(loan.map(|it| it.status))),
        (
            "days overdue ",
            text(loan.map(|it| it.days_overdue).filter(|days| *days > 0)),
        ),
        (
            "amount overdue ",
            text(loan.and_then(|it| it.overdue_amount.as_ref())),
        ),
        ("buyer ", text(loan.and_then(|it| it.buyer.as_ref()))),
        ("as of ", text(loan.and_then(|it| it.as_of).map(LocalTime))),
        ("measure ", text(it.measure)),
        ("confidence ", text(it.confidence)),
        ("from ", text(it.from.map(LocalTime))),
        ("until ", text(it.until.map(LocalTime))),
        (
            "group ",
            text(it.group.as_ref().map(|it| format!("{it:?}"))),
        ),
        ("", text(it.new_facts.then_some("new facts"))),
        ("notice ", text(it.notice_ref.as_ref())),
        ("newly names ", it.added_identifiers.iter().join(" and ")),
        (
            "no longer names ",
            it.former_subject.chars().take(8).collect(),
        ),
    ];

    let given = fields.iter().filter(|(_, value)| !value.is_empty());
    given
        .map(|(label, value)| format!("{label}{value}"))
        .join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_effect_is_never_offered_again() {
        let effect = |text: &str| {
            v1::EffectSummary::from(text.parse::<ApprovedEffect>().expect("it is valid"))
        };
        let offer = |current| effect_to_offer(effect(current), Some(&effect("LOCK:NONE=9")));
        assert_eq!(offer("LOCK:NONE=9"), effect("LOCK:NONE=9,partial"));
        assert_eq!(offer("LOCK:NONE=10"), effect("LOCK:NONE=10"));
    }
}
