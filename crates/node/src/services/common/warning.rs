//! The response headers that warn when a call did not cover all of a person's tags, or had input that
//! is probably wrong.
//!
//! The code that finds the problem notes it, so no method has to carry it into its response.

use std::cell::Cell;
use std::sync::Once;

use hyper::header::{HeaderMap, HeaderValue};
use interlock_wire::{Diagnose as _, WARNING_CODE_HEADER, WARNING_HEADER};

use super::diagnostics::{Gap, Tolerated};

/// Operators' log filters may name this target.
const LOG_TARGET: &str = "interlock_node::services::warning";

/// The first warning of each kind in a call.
#[derive(Clone, Copy, Default)]
struct Noted {
    gap: Option<Gap>,
    input: Option<Tolerated>,
}

tokio::task_local! {
    static NOTED: Cell<Noted>;
}

/// Runs a call, and also returns the headers to add to its response.
pub(crate) async fn collect<F: Future>(call: F) -> (F::Output, HeaderMap) {
    let (output, Noted { gap, input }) = NOTED
        .scope(Cell::default(), async {
            (call.await, NOTED.with(Cell::get))
        })
        .await;
    let gap = gap.map(|it| (it.to_string(), it.diagnostic().code()));
    let input = input.map(|it| (it.to_string(), it.diagnostic().code()));
    let (sentences, codes): (Vec<_>, Vec<_>) = gap.into_iter().chain(input).unzip();
    let mut headers = HeaderMap::new();
    if let Some(code) = codes.first() {
        let sentence = HeaderValue::try_from(sentences.join("; ")).expect("warnings are ASCII");
        headers.insert(WARNING_HEADER, sentence);
        headers.insert(
            WARNING_CODE_HEADER,
            HeaderValue::from_static(code.as_str_name()),
        );
    }
    (output, headers)
}

/// Runs part of a call on another thread, and also returns the gap to [`note`] on the call's task.
pub(in crate::services) fn collect_blocking<T>(work: impl FnOnce() -> T) -> (T, Option<Gap>) {
    NOTED.sync_scope(Cell::default(), || (work(), NOTED.with(Cell::get).gap))
}

/// Notes a gap for the current call, unless it has one already, and passes it through.
pub(in crate::services) fn note(gap: Option<Gap>) -> Option<Gap> {
    update(|noted| Noted {
        gap: noted.gap.or(gap),
        ..noted
    });
    gap
}

/// Notes tolerated input for the current call. A client may ignore the headers, so the first case of
/// each kind is also logged.
pub(in crate::services) fn note_input(input: Tolerated) {
    static IDENTIFIER: Once = Once::new();
    static MISREAD_LABEL: Once = Once::new();
    static HASHED_PLACEHOLDER: Once = Once::new();
    let logged = match input {
        Tolerated::Identifier(_) => &IDENTIFIER,
        Tolerated::MisreadLabel => &MISREAD_LABEL,
        Tolerated::HashedPlaceholder => &HASHED_PLACEHOLDER,
    };
    logged.call_once(|| tracing::warn!(target: LOG_TARGET, "{input} (logged once)"));
    update(|noted| Noted {
        input: noted.input.or(Some(input)),
        ..noted
    });
}

fn update(change: impl FnOnce(Noted) -> Noted) {
    // A running stream is outside the scope: its headers have been sent.
    _ = NOTED.try_with(|noted| noted.set(change(noted.get())));
}
