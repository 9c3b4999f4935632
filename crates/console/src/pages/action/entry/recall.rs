//! Recalls a batch of this member's flags.

use axum::Form;
use interlock_client::term::wire;
use interlock_client::v1::{self, Role};
use interlock_client::{Reason, RestoreOrder, timestamp};
use interlock_i18n::msg;
use interlock_record::WithdrawCause;

use super::super::request::Replaced;
use super::fields::{Field, Input, TEXT, Values, invalid};
use super::{Effect, EntryForm, Plan, Refusal, Request};
use crate::effect::EffectSummary;
use crate::pages::reports::{form_problem, instant};
use crate::problem::Page;
use crate::staff::Staff;
use crate::words;

pub(super) async fn show(staff: Staff) -> Page {
    staff.require(&[Role::Flag])?;
    Ok(form(&staff).open(Values::default()))
}

pub(super) async fn submit(staff: Staff, Form(values): Form<Values>) -> Page {
    staff.require(&[Role::Flag])?;
    let plan = plan(&staff, &values).await;
    Ok(form(&staff).submit(&values, plan).await)
}

fn form(staff: &Staff) -> EntryForm<'_> {
    let causes = [
        WithdrawCause::Error,
        WithdrawCause::SystemFault,
        WithdrawCause::Other,
    ];

    let replaced = ["RESTORE", "LEAVE"].map(|choice| (choice, msg!(ui_recall_replaced, choice)));
    let fields = vec![
        Field::required("from", Input::Typed("datetime-local")),
        Field::optional("to", Input::Typed("datetime-local")).hint(msg!(ui_recall_to_hint)),
        Field::optional("reason", Input::terms(Reason::ALL, words::reason))
            .hint(msg!(ui_recall_any_hint)),
        Field::optional("rule_version", TEXT).hint(msg!(ui_recall_any_hint)),
        Field::required(
            "cause",
            Input::terms(&causes, |cause| msg!(ui_choice_cause, cause)),
        ),
        Field::required("replaced", Input::Select(replaced.into())),
    ];
    EntryForm {
        staff,
        task: "RECALL",
        fields,
        person: None,
    }
}

async fn plan(staff: &Staff, values: &Values) -> Result<Plan, Refusal> {
    let time = |name| instant(staff, values.parse(name)?).ok_or_else(|| invalid(name));
    let from = time("from")?;
    // A fixed end spares the flags that are raised after the preview, or restored by this recall.
    let opened = values.opened().ok_or_else(|| invalid("to"))?;
    let to = if values.has("to") {
        time("to")?.min(opened)
    } else {
        opened
    };
    if to <= from {
        return Err(form_problem("PERIOD").into());
    }

    let replaced = match values.get("replaced") {
        "RESTORE" => Replaced::Restore,
        "LEAVE" => Replaced::Leave,
        _ => return Err(invalid("replaced").into()),
    };
    let mut request = v1::RecallRequest {
        from: Some(timestamp(from)),
        to: Some(timestamp(to)),
        rule_version: values.get("rule_version").to_owned(),
        reason: values.optional::<Reason>("reason")?.map_or(0, wire),
        cause: wire(values.parse::<WithdrawCause>("cause")?),
        idempotency_key: values.get("key").to_owned(),
        ..Default::default()
    };

    let client = &staff.client;
    let (preview, plan) = match replaced {
        Replaced::Restore => client
            .prepare_restore(&mut request)
            .await
            .map(|(preview, plan)| (preview, Some(plan)))?,
        Replaced::Leave => (client.preview_recall(&request).await?, None),
    };
    let restore = plan.is_some_and(|it| it.fits);
    let summary = preview.summary;
    if summary.flags == 0 && (summary.replaced == 0 || replaced == Replaced::Leave) {
        return Err(msg!(ui_recall_nothing).into());
    }

    let mut notes = vec![msg!(
        ui_recall_count,
        flags = summary.flags,
        subjects = summary.subjects
    )];
    if summary.replaced > 0 {
        notes.push(msg!(
            ui_recall_earlier,
            choice = values.get("replaced"),
            count = summary.replaced
        ));
        if plan.is_some_and(|it| it.order == RestoreOrder::AfterApproval) {
            notes.push(msg!(ui_recall_restore_later));
        } else if plan.is_some_and(|it| !it.fits) {
            notes.push(msg!(ui_recall_restore_uncounted));
        }
    }

    let recall = Some(v1::RecallRequest {
        restore,
        ..request.clone()
    });
    let whole = EffectSummary::preview(
        client,
        v1::PreviewActionRequest {
            recall,
            ..Default::default()
        },
        &staff.locale.zone,
    )
    .await;
    let effect = Effect {
        summary: Some(whole),
        notes,
        needs_approval: plan.map_or(summary.needs_approval, |it| it.needs_approval),
        ..Effect::default()
    };

    Ok(Plan {
        request: Request::Recall(request, replaced),
        effect,
        size: summary.flags,
    })
}
