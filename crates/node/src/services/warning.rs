//! The response headers that warn when a call did not cover all of a person's tags.
//!
//! Resolving a borrower notes the gap, so no method has to carry it into its response.

use std::cell::Cell;

use hyper::header::{HeaderMap, HeaderValue};
use interlock_wire::{Diagnose as _, WARNING_CODE_HEADER, WARNING_HEADER};

use super::diagnostics::Gap;

tokio::task_local! {
    static GAP: Cell<Option<Gap>>;
}

/// Runs a call, and also returns the headers to add to its response.
pub(crate) async fn collect<F: Future>(call: F) -> (F::Output, HeaderMap) {
    let (output, gap) =
        GAP.scope(Cell::new(None), async { (call.await, GAP.with(Cell::get)) }).await;
    let mut headers = HeaderMap::new();
    if let Some(gap) = gap {
        let sentence = HeaderValue::try_from(gap.to_string()).expect("gaps are described in ASCII");
        headers.insert(WARNING_HEADER, sentence);
        headers.insert(
            WARNING_CODE_HEADER,
            HeaderValue::from_static(gap.diagnostic().code().as_str_name()),
        );
    }
    (output, headers)
}

/// Runs part of a call on another thread, and also returns the gap to [`note`] on the call's task.
pub(super) fn collect_blocking<T>(work: impl FnOnce() -> T) -> (T, Option<Gap>) {
    GAP.sync_scope(Cell::new(None), || (work(), GAP.with(Cell::get)))
}

/// Notes a gap for the current call, unless it has one already, and passes it through.
pub(super) fn note(gap: Option<Gap>) -> Option<Gap> {
    // A running stream is outside the scope: its headers have been sent.
    _ = GAP.try_with(|noted| noted.set(noted.get().or(gap)));
    gap
}
