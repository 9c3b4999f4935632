//! The style sheet, script and icon, which are compiled into the program.

use axum::Router;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::routing::get;

const STYLE: &str = concat!(
    include_str!("../assets/console.css"),
    include_str!("../assets/borrower.css"),
    include_str!("../assets/files.css"),
    include_str!("../assets/network.css"),
);
const SCRIPT: &str = concat!(
    include_str!("../assets/console.js"),
    include_str!("../assets/forms.js"),
);
const ICON: &str = include_str!("../assets/icon.svg");

/// Changes with the assets. Their URLs contain it, so browsers may cache them for ever.
pub(crate) fn version() -> u32 {
    [STYLE, SCRIPT, ICON]
        .iter()
        .fold(0, |sum, text| crc32c::crc32c_append(sum, text.as_bytes()))
}

pub(crate) fn routes() -> Router {
    let asset = |kind: &'static str, text: &'static str| {
        let headers = [
            (CONTENT_TYPE, kind),
            (CACHE_CONTROL, "max-age=31536000, immutable"),
        ];
        get(move || async move { (headers, text) })
    };
    Router::new()
        .route(
            "/assets/console.css",
            asset("text/css; charset=utf-8", STYLE),
        )
        .route(
            "/assets/console.js",
            asset("text/javascript; charset=utf-8", SCRIPT),
        )
        .route("/assets/icon.svg", asset("image/svg+xml", ICON))
}
