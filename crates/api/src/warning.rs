//! The response headers that warn when a call did not cover all of a person's tags, had input that is
//! probably wrong, or has an answer that may be incomplete.
//!
//! The code that finds the problem notes it, so no method has to carry it into its response.

use std::cell::RefCell;
use std::sync::Once;

use hyper::header::{HeaderMap, HeaderValue};
use interlock_node::sentences::sentence;
use interlock_wire::v1::{Diagnostic, DiagnosticCode};
use interlock_wire::{Diagnose as _, WARNING_CODE_HEADER, WARNING_CODES_HEADER, WARNING_HEADER};

use crate::diagnostics::{Gap, Tolerated};

/// The warnings about a call.
#[derive(Default)]
struct Noted {
    gap: Option<Gap>,
    inputs: Vec<Tolerated>,
    incomplete: Option<DiagnosticCode>,
}

tokio::task_local! {
    static NOTED: RefCell<Noted>;
}

/// Runs a call, and also returns the headers to add to its response.
///
/// # Panics
/// If the catalogue's sentence for a warning has a control character.
pub async fn collect<F: Future>(call: F) -> (F::Output, HeaderMap) {
    let (output, noted) = NOTED
        .scope(RefCell::default(), async {
            (call.await, NOTED.with(RefCell::take))
        })
        .await;
    let mut warnings = Vec::new();
    warnings.extend(noted.gap.map(|it| it.diagnostic()));
    warnings.extend(noted.inputs.iter().map(Tolerated::diagnostic));
    warnings.extend(noted.incomplete.map(Diagnostic::from));
    let (sentences, codes): (Vec<_>, Vec<_>) = warnings
        .iter()
        .map(|it| (sentence(it), it.code().as_str_name()))
        .unzip();

    // Clients read only one value of each header.
    let mut headers = HeaderMap::new();
    if let Some(first) = codes.first() {
        let joined = |text: String| HeaderValue::try_from(text).expect("warnings are printable");
        headers.insert(WARNING_HEADER, joined(sentences.join("; ")));
        headers.insert(WARNING_CODE_HEADER, HeaderValue::from_static(first));
        headers.insert(WARNING_CODES_HEADER, joined(codes.join(",")));
    }
    (output, headers)
}

/// Runs part of a call on another thread, and also returns the gap to [`note`] on the call's task.
pub(crate) fn collect_blocking<T>(work: impl FnOnce() -> T) -> (T, Option<Gap>) {
    NOTED.sync_scope(RefCell::default(), || {
        (work(), NOTED.with(RefCell::take).gap)
    })
}

/// Notes a gap for the current call, unless it has one already, and passes it through.
pub(crate) fn note(gap: Option<Gap>) -> Option<Gap> {
    update(|noted| noted.gap = noted.gap.or(gap));
    gap
}

/// Notes tolerated input for the current call. A client may ignore the headers, so the first case of
/// each kind is also logged.
pub(crate) fn note_input(input: Tolerated) {
    static IDENTIFIER: Once = Once::new();
    static MISREAD_LABEL: Once = Once::new();
    static PLACEHOLDER_DEVICE: Once = Once::new();
    let logged = match input {
        Tolerated::Identifier(_) => &IDENTIFIER,
        Tolerated::MisreadLabel => &MISREAD_LABEL,
        Tolerated::PlaceholderDevice => &PLACEHOLDER_DEVICE,
    };
    logged.call_once(|| {
        tracing::warn!("{} (logged once)", sentence(&input.diagnostic()));
    });
    update(|noted| {
        if !noted.inputs.contains(&input) {
            noted.inputs.push(input);
        }
    });
}

/// Notes why the current call's answer may be incomplete, if it has no other way to say so.
pub fn note_incomplete(why: DiagnosticCode) {
    update(|noted| noted.incomplete = Some(why));
}

fn update(change: impl FnOnce(&mut Noted)) {
    // A running stream is outside the scope: its headers have been sent.
    _ = NOTED.try_with(|noted| change(&mut noted.borrow_mut()));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_headers_have_every_warning() {
        let stale = DiagnosticCode::AnswerMayBeStale;
        let gap = Gap::OldPepper(1);
        let label = Tolerated::MisreadLabel;
        let device = Tolerated::PlaceholderDevice;
        let ((), headers) = collect(async {
            note_incomplete(stale);
            note(Some(gap));
            for input in [label, device, label] {
                note_input(input);
            }
        })
        .await;

        let warnings = [
            gap.diagnostic(),
            label.diagnostic(),
            device.diagnostic(),
            stale.into(),
        ];
        let sentences = warnings.each_ref().map(sentence);
        assert_eq!(headers[WARNING_HEADER], sentences.join("; "));
        assert_eq!(
            headers[WARNING_CODE_HEADER],
            "DIAGNOSTIC_CODE_OLD_PEPPER_MISSING"
        );
        assert_eq!(
            headers[WARNING_CODES_HEADER],
            "DIAGNOSTIC_CODE_OLD_PEPPER_MISSING,DIAGNOSTIC_CODE_IDENTIFIER_COUNTRY,\
             DIAGNOSTIC_CODE_DEVICE_NOT_COUNTED,DIAGNOSTIC_CODE_ANSWER_MAY_BE_STALE"
        );
    }
}
