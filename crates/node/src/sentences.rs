//! The node's English sentences for diagnostics. They come from the catalogue, and have times in UTC.

use std::cell::RefCell;
use std::collections::BTreeMap;

use interlock_i18n::Language;
use interlock_wire::v1::Diagnostic;
use interlock_wire::{Diagnose, Violations};
use jiff::tz::TimeZone;

const SEPARATOR: &str = "; also, ";
/// The maximum number of sentences that a thread caches.
const MAX_CACHED: usize = 1_024;

/// The code and the arguments of a diagnostic.
type CacheKey = (i32, BTreeMap<String, String>);

thread_local! {
    /// Every item of a large call may have the same warning, and rendering is slow.
    static CACHE: RefCell<BTreeMap<CacheKey, String>> = RefCell::default();
}

/// The sentence for a diagnostic.
pub fn sentence(diagnostic: &Diagnostic) -> String {
    CACHE.with_borrow_mut(|cache| {
        if cache.len() >= MAX_CACHED {
            cache.clear();
        }
        let cached = cache.entry((diagnostic.code, diagnostic.args.clone()));
        cached.or_insert_with(|| render(diagnostic)).clone()
    })
}

fn render(diagnostic: &Diagnostic) -> String {
    let message = interlock_i18n::diagnostic(diagnostic.code, &diagnostic.args, &TimeZone::UTC);
    let Some(message) = message else {
        // The write may be committed already, so its call must not fail.
        let code = diagnostic.code().name();
        tracing::error!(
            code,
            "bug: a diagnostic has a missing or malformed argument"
        );
        return code.to_owned();
    };
    message.text_with_advice(Language::English)
}

/// The values of a sentence field and of its `_diagnostic` field. Both are empty for `None`.
pub fn sentence_and_code(value: Option<&impl Diagnose>) -> (String, Option<Diagnostic>) {
    let diagnostic = value.map(Diagnose::diagnostic);
    let text = diagnostic.as_ref().map_or_default(sentence);
    (text, diagnostic)
}

/// The fields `why` and `why_diagnostic` of an outcome that has these diagnostics.
pub fn why(diagnostics: &[Diagnostic]) -> (String, Option<Diagnostic>) {
    let sentences: Vec<String> = diagnostics.iter().map(sentence).collect();
    (sentences.join(SEPARATOR), diagnostics.first().cloned())
}

/// Notes invalid fields whose problem has a code.
pub trait AddCoded {
    /// Notes that `field` has this problem.
    fn add_coded(&mut self, field: impl Into<String>, problem: &impl Diagnose);
}

impl AddCoded for Violations {
    fn add_coded(&mut self, field: impl Into<String>, problem: &impl Diagnose) {
        let diagnostic = problem.diagnostic();
        let description = sentence(&diagnostic);
        self.add_diagnostic(field, diagnostic, description);
    }
}

#[cfg(test)]
mod tests;
