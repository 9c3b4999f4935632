//! The pages. All of them need a session.

mod action;
mod audit;
mod borrower;
mod consortium;
mod download;
mod import;
mod log_filter;
mod policy;
mod reports;
mod standing;
mod today;
mod untold;
mod work;

use axum::Router;
use axum::routing::get;

pub(crate) use self::work::Claims;
use crate::layout::Status;
use crate::problem::Problem;
use crate::staff::Staff;

pub(crate) fn routes() -> Router {
    Router::new()
        .route("/", get(today::show))
        .route(
            "/status",
            get(async |staff: Staff| staff.fragment(&Status { staff: &staff })),
        )
        .merge(borrower::routes())
        .merge(action::routes())
        .merge(work::routes())
        .merge(consortium::routes())
        .merge(policy::routes())
        .merge(import::routes())
        .merge(reports::routes())
        .merge(audit::routes())
        .fallback(async || Problem::NotFound)
}
