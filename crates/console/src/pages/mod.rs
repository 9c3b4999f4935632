//! The pages. All of them need a session.

mod audit;
mod download;
mod import;
mod reports;
mod action;
mod borrower;
mod queues;
mod today;
mod consortium;
mod policy;

use axum::{Extension, Router};
use axum::routing::get;

use crate::layout::Status;
use crate::problem::Problem;
use crate::staff::Staff;

pub(crate) fn routes() -> Router {
    Router::new()
        .route("/", get(today::show))
        .route("/status", get(async |staff: Staff| staff.fragment(&Status { staff: &staff })))
        .merge(borrower::routes())
        .merge(action::routes())
        .merge(queues::routes())
        .merge(consortium::routes())
        .merge(policy::routes())
        .merge(import::routes())
        .merge(reports::routes())
        .merge(audit::routes())
        .fallback(async || Problem::NotFound)
        .layer(Extension(queues::Claims::default()))
}
