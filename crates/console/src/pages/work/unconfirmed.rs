//! Confirms that the loans which have left a complete list at once are no longer outstanding.

use askama::Template;
use axum::Form;
use interlock_client::timestamp;
use interlock_client::v1::{self, Role};
use interlock_client::view::ListView;
use interlock_i18n::msg;
use serde::Deserialize;

use super::PATH;
use crate::filters;
use crate::layout::{Section, Tone, see};
use crate::pages::action::{self, Request};
use crate::pages::standing::LIST_ROLES;
use crate::problem::{Page, Problem};
use crate::staff::Staff;

#[derive(Template)]
#[template(path = "work/lists.html")]
struct ListsPage {
    /// Each with its date.
    lists: Vec<(ListView, String)>,
    may_confirm: bool,
}

#[derive(Deserialize)]
pub(super) struct Confirmation {
    name: String,
    /// The date of the list that the form showed. A later one stays unconfirmed.
    as_of: String,
    why: String,
}

pub(super) async fn show(staff: Staff) -> Page {
    staff.require(LIST_ROLES)?;
    let listed = staff.client.call(&v1::ListDisputedLoansRequest {}).await?;
    if listed.unconfirmed_lists.is_empty() {
        return Ok(see(PATH));
    }

    let lists = listed.unconfirmed_lists.into_iter().map(ListView::from);
    let dated = lists.map(|list| {
        let date = staff.locale.date(list.as_of);
        (list, date)
    });
    let page = ListsPage {
        lists: dated.collect(),
        may_confirm: staff.may(&[Role::Flag]),
    };
    Ok(staff.section_page(Section::Work, &page))
}

pub(super) async fn confirm(staff: Staff, Form(form): Form<Confirmation>) -> Page {
    staff.require(&[Role::Flag])?;
    let why = match action::reason(&staff, &form.why) {
        Ok(why) => why,
        Err(error) => return Ok(staff.redirect(PATH, Tone::Refused, error)),
    };

    let as_of = form.as_of.parse().or(Err(Problem::NotFound))?;
    let list = v1::CompleteList {
        name: form.name,
        as_of: Some(timestamp(as_of)),
        confirm: true,
        ..Default::default()
    };
    let (tone, notice) = Request::ConfirmList(list).send(&staff, &why).await?;
    Ok(staff.redirect(PATH, tone, notice))
}
