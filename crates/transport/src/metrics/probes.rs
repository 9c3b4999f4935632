//! The HTTP responses to the probes of load balancers and orchestrators.

use http_body_util::Full;
use hyper::body::Bytes;
use hyper::header::{CACHE_CONTROL, CONTENT_TYPE, HeaderValue};
use hyper::{Method, Response, StatusCode};
use serde_json::json;

/// Whether a probe passes, and the body of its response.
pub type Probe = (bool, serde_json::Value);

/// Answers `/healthz`, and the paths that `probe` knows.
pub fn answer_probe(
    method: &Method,
    path: &str,
    probe: impl FnOnce(&str) -> Option<Probe>,
) -> Option<Response<Full<Bytes>>> {
    let (passes, body) = match (method, path) {
        (&Method::GET | &Method::HEAD, "/healthz") => (true, json!({ "alive": true })),
        (&Method::GET | &Method::HEAD, path) => probe(path)?,
        _ => return None,
    };
    let body = if method == Method::HEAD {
        String::new()
    } else {
        format!("{body}\n")
    };
    let mut response = Response::new(Full::from(body));
    *response.status_mut() = if passes {
        StatusCode::OK
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    };
    response
        .headers_mut()
        .insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    response
        .headers_mut()
        .insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Some(response)
}
