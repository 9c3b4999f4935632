//! The work list: everything that waits for staff, and "submit and next".

mod assign;
mod brake;
mod claims;
mod complaint;
mod effect;
mod item;
mod list;
mod loans;
mod owners;
mod position;
mod rank;
mod restrictions;
mod table;
mod together;
mod unconfirmed;

use std::sync::Mutex;

use askama::Template;
use axum::Router;
use axum::extract::Query;
use axum::routing::{get, post};
use interlock_client::v1::Role;
use interlock_client::{Measure, Reason};
use interlock_i18n::msg;
use serde::Deserialize;

pub(crate) use self::claims::Claims;
use self::item::WorkItem;
pub(crate) use self::list::WorkList;
pub(crate) use self::owners::{Assignable, Owners, Ownership, handover_reason};
pub(crate) use self::position::{Kind, Position, Stage, Whose};
use self::restrictions::Tab;
pub(crate) use self::table::WorkTable;
use super::action::Task;
use crate::filters;
use crate::layout::{CASE_ROLES, Section, see};
use crate::problem::Page;
use crate::session::lock;
use crate::staff::Staff;

const PATH: &str = Section::Work.path();
const PAGE_SIZE: usize = 25;
/// A session remembers this many skipped items.
const MAX_SKIPPED: usize = 500;

pub(super) fn routes() -> Router {
    let list = |kind| get(move |staff, position| show(staff, kind, position));
    let tab = |tab| get(move |staff, selection| restrictions::show(staff, tab, selection));
    let pages = Router::new()
        .route("/", list(Kind::All))
        .route("/disputes", list(Kind::Disputes))
        .route("/approvals", list(Kind::Approvals))
        .route("/manual", tab(Tab::Manual))
        .route("/restricted", tab(Tab::Restricted))
        .route("/next", get(next))
        .route("/decide", post(together::decide))
        .route("/owner/{key}", get(assign::show).post(assign::submit))
        .nest("/complaint/{reference}", complaint::routes())
        .route("/lists", get(unconfirmed::show).post(unconfirmed::confirm))
        .route("/brake", get(brake::show).post(brake::answer));
    Router::new().nest(PATH, pages)
}

/// The items that "next" has passed on the session's request, until it opens the list again.
#[derive(Default)]
struct Skipped(Mutex<Vec<Task>>);

#[derive(Deserialize)]
struct Skip {
    /// The keys of tasks, separated by commas.
    skip: Option<String>,
}

#[derive(Template)]
#[template(path = "work/page.html")]
struct WorkPage {
    may_review: bool,
    position: Position,
    table: WorkTable,
    /// The decisions that the page's routine items allow.
    choices: Vec<&'static str>,
    /// Its items have moved to `table`.
    list: WorkList,
    whose_options: Vec<Whose>,
    start: Option<String>,
    first_page: Option<String>,
    next_page: Option<String>,
}

async fn show(staff: Staff, kind: Kind, Query(position): Query<Position>) -> Page {
    staff.require(Section::Work.roles())?;
    lock(&staff.session.state::<Skipped>().0).clear();

    let position = position.or_kind(kind);
    let path = |page| {
        Position {
            page,
            ..position.clone()
        }
        .path()
    };
    let earlier = usize::from(position.page) * PAGE_SIZE;
    let mut list = WorkList::read(&staff, &position, earlier + PAGE_SIZE + 1, &|_| true).await?;
    let items = std::mem::take(&mut list.items);
    if earlier > 0 && items.len() <= earlier {
        return Ok(see(&path(0)));
    }

    let has_open_task = items.iter().any(|it| it.next_task().is_some());
    let start = if has_open_task {
        position.next_path()
    } else {
        None
    };
    let first_page = (earlier > 0).then(|| path(0));
    let next_page = (items.len() > earlier + PAGE_SIZE).then(|| path(position.page + 1));

    let items = items.into_iter().skip(earlier).take(PAGE_SIZE).collect();
    let mut table = WorkTable::new(&staff, &position, items).await;
    let choices = [
        (Kind::Approvals, "YES"),
        (Kind::Approvals, "NO"),
        (Kind::Tell, "TOLD"),
    ];
    let choices: Vec<_> = choices
        .into_iter()
        .filter(|(kind, _)| table.has_routine(*kind))
        .map(|(_, choice)| choice)
        .collect();
    table.is_selectable = !choices.is_empty();

    let mut whose_options = Whose::OPTIONS.to_vec();
    whose_options
        .retain(|it| list.owners.are_known() || !it.is_by_owner() || *it == position.whose);

    let page = WorkPage {
        whose_options,
        may_review: staff.may(&[Role::Review]),
        position,
        table,
        choices,
        list,
        start,
        first_page,
        next_page,
    };
    Ok(staff.section_page(Section::Work, &page))
}

/// Goes to the most urgent item that the person can decide, has not skipped, and no colleague owns or has open.
async fn next(
    staff: Staff,
    Query(position): Query<Position>,
    Query(Skip { skip }): Query<Skip>,
) -> Page {
    staff.require(Section::Work.roles())?;
    let skipped = staff.session.state::<Skipped>();
    let tasks = skip
        .iter()
        .flat_map(|text| text.split(','))
        .filter_map(Task::from_key);
    let room = MAX_SKIPPED.saturating_sub(lock(&skipped.0).len());
    lock(&skipped.0).extend(tasks.take(room));

    let position = Position {
        page: 0,
        ..position.or_kind(Kind::All)
    };
    let is_free = |item: &WorkItem| {
        item.next_task()
            .is_some_and(|task| !lock(&skipped.0).contains(task) && staff.holder(task).is_none())
    };
    let list = WorkList::read(&staff, &position, 1, &is_free).await?;
    let path = list.items.first().and_then(|it| it.path(&staff, &position));
    Ok(see(&path.unwrap_or_else(|| position.path())))
}

impl WorkPage {
    fn is_filtered_by_owner_only(&self) -> bool {
        let whose = self.position.whose;
        let only = Position {
            whose,
            ..Position::start(Kind::All)
        };
        whose.is_by_owner()
            && !self.list.owners.listed.incomplete
            && self.position.query() == only.query()
    }

    fn is_filtered(&self) -> bool {
        self.position.query() != Position::start(Kind::All).query()
    }
}
