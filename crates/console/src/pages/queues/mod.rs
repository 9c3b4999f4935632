//! The queues of reviews, disputes and approvals, and "submit and next".

mod brake;
mod claims;
mod list;
mod position;

use std::sync::Mutex;

use askama::Template;
use axum::extract::Query;
use axum::response::{IntoResponse as _, Redirect};
use axum::routing::get;
use axum::{Extension, Router};
use interlock_client::v1::{self, Role};
use interlock_client::{Measure, Reason};
use interlock_i18n::{Message, msg};
use serde::Deserialize;

pub(crate) use self::claims::Claims;
pub(crate) use self::list::List;
pub(crate) use self::position::{Position, Queue};
use super::action::Task;
use crate::filters;
use crate::layout::Section;
use crate::problem::{Page, Problem};
use crate::session::lock;
use crate::staff::Staff;

const PAGE_SIZE: u32 = 25;
/// How many pages "next" searches for an item that is free.
const MAX_PAGES_SEARCHED: usize = 20;
/// "Next" never searches further than this anyway.
const MAX_SKIPPED: usize = MAX_PAGES_SEARCHED * PAGE_SIZE as usize;

pub(super) fn routes() -> Router {
    let list = |queue| get(move |staff, position| show(staff, queue, position));
    Queue::ALL
        .into_iter()
        .fold(Router::new(), |router, queue| router.route(queue.path(), list(queue)))
        .route("/queues/next", get(next))
        .route("/queues/brake", get(brake::show).post(brake::answer))
}

/// The items that "next" has passed on the session's request, until it opens a list again.
#[derive(Default)]
struct Skipped(Mutex<Vec<Task>>);

#[derive(Deserialize)]
struct Skip {
    /// The name and the item of a task, separated by a colon.
    skip: Option<String>,
}

#[derive(Template)]
#[template(path = "queues/page.html")]
struct QueuesPage {
    tabs: Vec<(Queue, Option<u64>)>,
    position: Position,
    /// The values of the filter `only`, and their names.
    terms: Vec<(&'static str, Message)>,
    list: List,
    braked: u64,
}

async fn show(staff: Staff, queue: Queue, Query(position): Query<Position>) -> Page {
    staff.require(Section::Queues.roles())?;
    let may_review = staff.may(&[Role::Review]);
    if queue != Queue::Disputes && !may_review {
        return Ok(Redirect::to(Queue::Disputes.path()).into_response());
    }
    lock(&staff.session.state::<Skipped>().0).clear();
    let position = Position { queue: Some(queue), ..position };
    let (list, overview, approvals) = tokio::try_join!(
        List::read(&staff, &position, PAGE_SIZE),
        async { Ok(staff.client.call(&v1::GetOverviewRequest {}).await?) },
        pending_approvals(&staff),
    )?;
    let tabs = [
        may_review.then_some((Queue::Reviews, Some(overview.queued))),
        Some((Queue::Disputes, Some(overview.own_disputes))),
        approvals.map(|count| (Queue::Approvals, Some(count))),
        may_review.then_some((Queue::Manual, None)),
        may_review.then_some((Queue::Restricted, None)),
    ];
    let terms = match queue {
        Queue::Reviews => {
            let name = |measure: &Measure| (measure.name(), msg!(ui_measure, measure));
            Measure::ALL.iter().skip(1).rev().map(name).collect()
        }
        Queue::Disputes => {
            Reason::ALL.iter().map(|reason| (reason.name(), msg!(report_reason, reason))).collect()
        }
        Queue::Restricted => {
            let restrictions = Measure::ALL.iter().filter(|it| **it >= Measure::Review);
            restrictions.rev().map(|measure| (measure.name(), msg!(ui_measure, measure))).collect()
        }
        Queue::Approvals | Queue::Manual => Vec::new(),
    };
    let braked = if queue == Queue::Reviews { overview.braked } else { 0 };
    let tabs = tabs.into_iter().flatten().collect();
    let page = QueuesPage { tabs, position, terms, list, braked };
    Ok(staff.page(Section::Queues, &msg!(ui_queue, queue = queue.code()), &page))
}

/// How many requests wait for a second person; `None` if the person has nothing to do with them.
pub(super) async fn pending_approvals(staff: &Staff) -> Result<Option<u64>, Problem> {
    if !staff.may(&[Role::Review]) {
        return Ok(None);
    }
    let request = v1::ListApprovalsRequest { limit: 1, ..Default::default() };
    let total = staff.client.call(&request).await?.total;
    Ok((staff.four_eyes || total > 0).then_some(total))
}

/// Goes to the first item that was not skipped and that no colleague has open.
async fn next(
    staff: Staff,
    Query(start): Query<Position>,
    Query(Skip { skip }): Query<Skip>,
    Extension(claims): Extension<Claims>,
) -> Page {
    staff.require(Section::Queues.roles())?;
    let skipped = staff.session.state::<Skipped>();
    let skip =
        skip.and_then(|text| text.split_once(':').and_then(|(name, item)| Task::parse(name, item)));
    let has_room = lock(&skipped.0).len() < MAX_SKIPPED;
    lock(&skipped.0).extend(skip.filter(|_| has_room));
    let mut position = start.clone();
    for _ in 0..MAX_PAGES_SEARCHED {
        let list = List::read(&staff, &position, PAGE_SIZE).await?;
        let is_free =
            |task: &Task| !lock(&skipped.0).contains(task) && claims.holder(&staff, task).is_none();
        let free = list.rows.into_iter().find(|row| row.task.as_ref().is_some_and(is_free));
        match (free.and_then(|row| row.path), list.next) {
            (Some(path), _) => return Ok(Redirect::to(&path).into_response()),
            (None, Some(next)) => position = next,
            (None, None) => break,
        }
    }
    let list = start.first_page().list_path().ok_or(Problem::NotFound)?;
    Ok(Redirect::to(&list).into_response())
}

impl QueuesPage {
    fn has_work(&self) -> bool {
        self.list.rows.iter().any(|row| row.task.is_some())
    }
}
