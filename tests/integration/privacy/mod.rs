//! What must not leak, and the logs of who saw or did what.

mod audit_log;
mod canaries;
mod lender_names;
mod lookup_log;
mod stored_references;

use crate::support::commands::CONSENT;

/// A command line with the consent or the notice that it needs, unless it has its own.
pub(crate) fn documented(line: &str) -> String {
    let is_one_of = |commands: [&str; 2]| commands.iter().any(|it| line.starts_with(it));
    if is_one_of(["lookup", "activity check"]) && !line.contains("--purpose") {
        format!("{line} {CONSENT}")
    } else if is_one_of(["flag raise", "loan report"]) && !line.contains("--notice-ref") {
        format!("{line} --notice-ref N-1")
    } else {
        line.to_owned()
    }
}
