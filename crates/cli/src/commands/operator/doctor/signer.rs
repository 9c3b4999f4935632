//! Whether the feed key can be used. A running node reports that itself.

use interlock_i18n::{Message, msg};
use interlock_wire::v1;

use super::files::source;
use super::finding::{Finding, see};
use super::site::Site;
use crate::manual;

/// Nodes that know these charter rules also poll their signer. Earlier ones do not.
const POLLING_SINCE_RULES: u32 = 4;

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
    if site.config.signer.is_some() && status.newest_rules < POLLING_SINCE_RULES {
        return Finding::skipped("SIGNING", msg!(doctor_signer_old_node));
    }
    Finding::good("SIGNING", msg!(doctor_signing))
}

pub(super) fn fix(site: &Site<'_>) -> Message {
    msg!(doctor_signer_unusable_fix, config = source(site.path), see = see(manual::SIGNER))
}

#[cfg(test)]
mod tests {
    use interlock_engine::charter::NEWEST_CHARTER_RULES;
    use interlock_node::Config;

    use super::super::users::Users;
    use super::*;

    #[test]
    fn a_node_that_does_not_poll_its_signer_is_not_believed() {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("node.toml");
        let text = "charter = 'c'\nmember = 'acme'\npepper = 'p'\ndata = 'd'\nsigner.socket = 'k'\napi.socket = 's'\n";
        std::fs::write(&path, text).expect("a writable directory");
        let config = Config::load(&path).expect("a valid configuration");
        let site = Site { path: &path, config: &config, users: Users::of(&config, false) };
        for (newest_rules, is_skipped) in [(3, true), (NEWEST_CHARTER_RULES, false)] {
            let status = v1::GetStatusResponse { newest_rules, ..Default::default() };
            assert_eq!(signing(&site, &status).is_skipped, is_skipped);
        }
    }
}
