//! Enforces or refuses all measures that the brake holds.

use askama::Template;
use axum::Form;
use interlock_client::v1::{self, Role};
use interlock_i18n::msg;
use serde::Deserialize;

use super::PATH;
use super::list::pending_requests;
use crate::effect::EffectSummary;
use crate::filters;
use crate::layout::{Section, Tone, see};
use crate::pages::action::{self, Request};
use crate::problem::{Page, Problem};
use crate::session::secret;
use crate::staff::Staff;

#[derive(Template)]
#[template(path = "work/brake.html")]
struct BrakePage {
    count: u64,
    choices: [(&'static str, EffectSummary); 2],
    key: String,
}

#[derive(Deserialize)]
pub(super) struct BrakeAnswer {
    choice: String,
    why: String,
    key: String,
    /// How many measures the form said that the brake holds.
    count: u64,
}

pub(super) async fn show(staff: Staff) -> Page {
    staff.require(&[Role::Review])?;
    let count = staff.client.call(&v1::GetOverviewRequest {}).await?.braked;
    if count == 0 {
        return Ok(see(PATH));
    }
    if refusal_waits(&staff).await? {
        return Ok(staff.redirect(PATH, Tone::Warning, msg!(ui_waiting_closed)));
    }
    let effect = |let_through| {
        let answer_brake = Some(v1::AnswerBrakeRequest {
            let_through,
            ..Default::default()
        });
        let action = v1::PreviewActionRequest {
            answer_brake,
            ..Default::default()
        };
        EffectSummary::preview(&staff.client, action, &staff.locale.zone)
    };
    let (enforced, refused) = tokio::join!(effect(true), effect(false));
    let page = BrakePage {
        count,
        choices: [("YES", enforced), ("NO", refused)],
        key: secret(),
    };
    Ok(staff.page(Section::Work, &msg!(ui_brake, count), &page))
}

pub(super) async fn answer(staff: Staff, Form(answer): Form<BrakeAnswer>) -> Page {
    staff.require(&[Role::Review])?;
    let back = |tone, notice| Ok(staff.redirect(PATH, tone, notice));
    let why = match action::reason(&staff, &answer.why) {
        Ok(why) => why,
        Err(error) => return back(Tone::Refused, error),
    };
    let let_through = match answer.choice.as_str() {
        "YES" => true,
        "NO" => false,
        _ => return back(Tone::Refused, msg!(ui_action_needs_choice)),
    };
    let _turn = staff.take_turn().await;
    if refusal_waits(&staff).await? {
        return back(Tone::Warning, msg!(ui_waiting_closed));
    }
    if staff.client.call(&v1::GetOverviewRequest {}).await?.braked != answer.count {
        return back(Tone::Refused, msg!(ui_brake_changed));
    }
    let request = v1::AnswerBrakeRequest {
        let_through,
        idempotency_key: answer.key,
        ..Default::default()
    };
    let (tone, notice) = Request::Brake(request).send(&staff, &why).await?;
    back(tone, notice)
}

/// Whether a refusal of all these measures already waits for a second person.
async fn refusal_waits(staff: &Staff) -> Result<bool, Problem> {
    let requests = pending_requests(staff, v1::ListApprovalsRequest::default()).await?;
    Ok(requests
        .iter()
        .filter_map(|it| it.change.as_ref())
        .any(|it| it.act == "BRAKE_KEPT_BACK"))
}
