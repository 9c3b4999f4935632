//! Whether the feed key can be used. A running node reports that itself.

use interlock_i18n::{Message, msg};

use super::files::source;
use super::finding::{Finding, see};
use super::site::Site;
use crate::manual;

/// Checks the signer of a stopped node. A signer may serve only one connection, so it is not asked
/// while the node is running.
pub(super) fn check_stopped(site: &Site<'_>) -> Option<Finding> {
    if site.config.signer.as_ref()?.command.is_some() {
        return Some(Finding::skipped(
            "SIGNER_COMMAND",
            msg!(doctor_signer_not_started),
        ));
    }
    Some(match site.config.probe_signer()? {
        Ok(()) => Finding::good("SIGNER", msg!(doctor_signer_answers)),
        Err(error) => Finding::wrong(
            "SIGNER",
            msg!(doctor_signer_unusable),
            msg!(doctor_not_signing_why),
            fix(site),
        )
        .saying(&error),
    })
}

pub(super) fn fix(site: &Site<'_>) -> Message {
    msg!(
        doctor_signer_unusable_fix,
        config = source(site.path),
        see = see(manual::SIGNER)
    )
}

#[cfg(test)]
mod tests {
    use super::super::site::with_site;
    use super::*;

    #[test]
    fn a_signers_command_is_not_started() {
        with_site("signer.command = ['false']", |site| {
            assert!(check_stopped(site).is_some_and(|it| it.is_skipped));
        });
    }
}
