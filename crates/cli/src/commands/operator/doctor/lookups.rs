//! Whether look-ups are logged, and the log is kept long enough.

use interlock_i18n::msg;
use interlock_record::Span;

use super::finding::Finding;
use super::site::Site;
use crate::output::quoted;

/// Any six consecutive months (People's Bank of China decree 3 of 2025, article 30).
const MIN_KEEP: Span = Span::from_days(184);

pub(super) fn check(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let config = quoted(site.path);
    let (what, why, fix) = match site.config.lookups.as_ref().map(|lookups| lookups.keep) {
        None => {
            // The service can write only beside its store.
            let directory = site.config.data.with_file_name("lookups");
            let directory = std::path::absolute(&directory).unwrap_or(directory);
            let directory = toml::Value::from(directory.display().to_string()).to_string();
            (
                msg!(doctor_lookups_off),
                msg!(doctor_lookups_off_why),
                msg!(doctor_lookups_off_fix, directory, config),
            )
        }
        Some(Some(keep)) if keep < MIN_KEEP => (
            msg!(doctor_lookups_brief, keep),
            msg!(doctor_lookups_brief_why),
            msg!(doctor_lookups_brief_fix, config),
        ),
        Some(_) => return,
    };
    findings.push(Finding::warning("LOOKUP_LOG", what, why, fix));
}
