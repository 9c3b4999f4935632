//! The pages. All of them need a session.

use axum::Router;
use axum::routing::get;

use crate::layout::{Section, Status};
use crate::problem::Problem;
use crate::staff::Staff;

pub(crate) fn routes() -> Router {
    Router::new()
        .route("/", get(async |staff: Staff| staff.page(Section::Today, &Section::Today.title(), &Status { staff: &staff })))
        .route("/status", get(async |staff: Staff| staff.fragment(&Status { staff: &staff })))
        .fallback(async || Problem::NotFound)
}
