//! Whether the feed key can be used. A running node reports that itself.

use interlock_i18n::{Message, msg};
use interlock_wire::v1;

use super::files::source;
use super::finding::{Finding, see};
use super::site::Site;
use crate::manual;

/// Checks the signer of a stopped node. A signer may serve only one connection, so it is not asked
/// while the node is running.
pub(super) fn check_stopped(site: &Site<'_>) -> Option<Finding> {
    if site.config.signer.as_ref()?.command.is_some() {
        return Some(Finding::skipped("SIGNER_COMMAND", msg!(doctor_signer_not_started)));
    }
    Some(match site.config.probe_signer()? {
        Ok(()) => Finding::good("SIGNER", msg!(doctor_signer_answers)),
        Err(error) => {
            let (what, why) = (msg!(doctor_signer_unusable), msg!(doctor_not_signing_why));
            Finding::wrong("SIGNER", what, why, fix(site)).saying(&error)
        }
    })
}

/// The finding for a node that reports no obstacle to signing.
pub(super) fn signing(site: &Site<'_>, status: &v1::GetStatusResponse) -> Finding {
    // Nodes up to release 0.3.0 do not poll their signer.
    if site.config.signer.is_some() && status.version != env!("CARGO_PKG_VERSION") {
        return Finding::skipped("SIGNING", msg!(doctor_signer_other_version));
    }
    Finding::good("SIGNING", msg!(doctor_signing))
}

pub(super) fn fix(site: &Site<'_>) -> Message {
    msg!(doctor_signer_unusable_fix, config = source(site.path), see = see(manual::SIGNER))
}
