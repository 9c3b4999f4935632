//! Whether `country` is set, and still fits the stored data.

use interlock_i18n::msg;

use super::finding::Finding;
use super::site::Site;
use crate::output::quoted;

pub(super) fn changed(site: &Site<'_>) -> Option<Finding> {
    let config = site.config;
    let stored = config
        .marked_country()
        .ok()?
        .filter(|stored| *stored != config.country())?;
    let stored = stored.code();
    let country = config.country().code();
    let command = format!("echo {country} > {}", quoted(&config.country_marker()));
    Some(Finding::warning(
        "COUNTRY_CHANGED",
        msg!(doctor_country_changed, stored, country),
        msg!(doctor_country_changed_why),
        msg!(doctor_country_changed_fix, command),
    ))
}

pub(super) fn unset(site: &Site<'_>) -> Option<Finding> {
    site.config.may_lack_country().then(|| {
        let why = msg!(doctor_country_unset_why);
        let fix = msg!(doctor_country_unset_fix);
        Finding::note("COUNTRY_UNSET", msg!(doctor_country_unset), why, fix)
    })
}
