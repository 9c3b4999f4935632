//! The Consortium page: the live cascade, the members, the quota and held records.

mod cascade;
mod held;
mod live;
mod map;
mod members;
mod reader;

use askama::Template;
use axum::Router;
use axum::extract::Query;
use axum::routing::get;
use interlock_client::v1::Role;
use interlock_i18n::msg;
use serde::Deserialize;

use crate::filters;
use crate::layout::Section;
use crate::problem::Page;
use crate::staff::Staff;
use held::Held;
use interlock_rules::charter::Charter;
use live::Live;
use members::Members;

#[derive(Template)]
#[template(path = "consortium/page.html")]
struct ConsortiumPage<'a> {
    staff: &'a Staff,
    charter: &'a Charter,
    /// Only the role `operate` may read the journal.
    live: Option<Live>,
    members: Members,
    held: Held,
}

#[derive(Deserialize)]
struct Paging {
    /// The page of held records.
    #[serde(default)]
    held: String,
}

pub(super) fn routes() -> Router {
    Router::new()
        .route("/consortium", get(page))
        .route("/consortium/cascade", get(cascade))
        .route("/consortium/members", get(members))
        .route(
            "/consortium/held/{member}/{feed}/{sequence}",
            get(held::confirm).post(held::accept),
        )
}

async fn page(staff: Staff, Query(paging): Query<Paging>) -> Page {
    staff.require(Section::Consortium.roles())?;
    let charters = staff.client.verified_charters().await?;
    let charter = charters.newest();
    let live = if staff.may(&[Role::Operate]) {
        Some(Live::load(&staff, Some(charter)).await?)
    } else {
        None
    };
    let (members, held) = tokio::try_join!(
        Members::load(&staff),
        Held::load(&staff, charter, paging.held)
    )?;
    let page = ConsortiumPage {
        staff: &staff,
        charter,
        live,
        members,
        held,
    };
    Ok(staff.section_page(Section::Consortium, &page))
}

async fn cascade(staff: Staff) -> Page {
    staff.require(&[Role::Operate])?;
    Ok(staff.fragment(&Live::load(&staff, None).await?))
}

async fn members(staff: Staff) -> Page {
    staff.require(Section::Consortium.roles())?;
    Ok(staff.fragment(&Members::load(&staff).await?))
}
