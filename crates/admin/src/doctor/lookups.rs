//! Whether the look-up log is kept long enough.

use interlock_i18n::msg;
use interlock_record::Span;

use super::finding::Finding;
use super::site::Site;
use crate::wording::quoted;

/// Any six consecutive months (People's Bank of China decree 3 of 2025, article 30).
const MIN_KEEP: Span = Span::from_days(184);

pub(super) fn check(site: &Site<'_>, findings: &mut Vec<Finding>) {
    if let Some(keep) = site.config.lookups.keep
        && keep < MIN_KEEP
    {
        findings.push(Finding::warning(
            "LOOKUP_LOG",
            msg!(doctor_lookups_brief, keep),
            msg!(doctor_lookups_brief_why),
            msg!(doctor_lookups_brief_fix, config = quoted(site.path)),
        ));
    }
}
