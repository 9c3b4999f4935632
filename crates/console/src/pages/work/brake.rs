//! Enforces or refuses all measures that the brake holds.

use askama::Template;
use axum::Form;
use axum::response::{IntoResponse as _, Redirect};
use interlock_client::v1::{self, Role};
use interlock_i18n::msg;
use serde::Deserialize;

use super::PATH;
use crate::effect::EffectSummary;
use crate::filters;
use crate::layout::{Section, Tone};
use crate::pages::action::{self, Request};
use crate::problem::Page;
use crate::session::secret;
use crate::staff::Staff;

#[derive(Template)]
#[template(path = "work/brake.html")]
struct BrakePage {
    count: u64,
    choices: [(&'static str, Option<EffectSummary>); 2],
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
        return Ok(Redirect::to(PATH).into_response());
    }
    let effect = |let_through| {
        let answer_brake = Some(v1::AnswerBrakeRequest { let_through, ..Default::default() });
        let action = v1::PreviewActionRequest { answer_brake, ..Default::default() };
        EffectSummary::preview(&staff.client, action)
    };
    let (enforced, refused) = tokio::join!(effect(true), effect(false));
    let page = BrakePage { count, choices: [("YES", enforced), ("NO", refused)], key: secret() };
    Ok(staff.page(Section::Work, &msg!(ui_brake, count), &page))
}

pub(super) async fn answer(staff: Staff, Form(answer): Form<BrakeAnswer>) -> Page {
    staff.require(&[Role::Review])?;
    let back = |tone, notice| Ok(staff.redirect(PATH, tone, notice));
    let why = match action::reason(&staff, &answer.why) {
        Ok(why) => why,
        Err(error) => return back(Tone::Warning, error),
    };
    let let_through = match answer.choice.as_str() {
        "YES" => true,
        "NO" => false,
        _ => return back(Tone::Warning, msg!(ui_action_needs_choice)),
    };
    if staff.client.call(&v1::GetOverviewRequest {}).await?.braked != answer.count {
        return back(Tone::Warning, msg!(ui_brake_changed));
    }
    let request =
        v1::AnswerBrakeRequest { let_through, idempotency_key: answer.key, ..Default::default() };
    let (tone, notice) = Request::Brake(request).send(&staff, &why).await?;
    back(tone, notice)
}
