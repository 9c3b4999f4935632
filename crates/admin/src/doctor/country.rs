//! Whether `country` still fits the stored data.

use interlock_i18n::msg;
use interlock_record::Country;

use super::finding::Finding;
use super::site::Site;
use crate::wording::quoted;

pub(super) fn changed(site: &Site<'_>) -> Option<Finding> {
    let config = site.config;
    let unmarked = config.has_store().then_some(Country::CHINA);
    let stored = config.marked_country().ok()?.or(unmarked)?;
    if stored == config.country {
        return None;
    }

    let stored = stored.code();
    let country = config.country.code();
    let command = format!("echo {country} > {}", quoted(&config.country_marker()));
    Some(Finding::warning(
        "COUNTRY_CHANGED",
        msg!(doctor_country_changed, stored, country),
        msg!(doctor_country_changed_why),
        msg!(doctor_country_changed_fix, command),
    ))
}
