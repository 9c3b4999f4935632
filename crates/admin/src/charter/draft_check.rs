//! The check that `publish`, `review` and `sign` run on a draft.

use interlock_rules::charter::Charter;

use super::new_policy::check_next_policy;
use super::warnings::warn_of_other_versions;
use crate::chain::{Chain, CharterFile};
use crate::exit::Failure;
use crate::public_key::check_new_keys;
use crate::wording::Say;

/// Refuses a draft that no signatures would make the next version, or that contains a private key.
/// Warns of its side effects.
///
/// # Errors
/// When the draft is refused.
pub fn check_draft(chain: &Chain, draft: &Charter, say: Say) -> Result<(), Failure> {
    let version = draft.version;
    if chain.version(draft.id()).is_some() {
        return Err(Failure::bad_input(format!(
            "version {version} has already been applied"
        )));
    }
    chain.charters.with_draft(draft.clone()).map_err(|error| {
        Failure::bad_input(format!("version {version} would be refused: {error}"))
    })?;
    check_new_keys(draft, Some(chain.charters.newest()))?;
    warn_of_other_versions(&CharterFile::Chain(chain.clone()), draft, say);
    Ok(())
}

/// As [`check_draft`], for a voter. What `publish` refuses in a policy is only a warning here: the
/// draft may come from an earlier release, and other members may have signed it.
///
/// # Errors
/// As [`check_draft`].
pub fn check_received_draft(chain: &Chain, draft: &Charter, say: Say) -> Result<(), Failure> {
    check_draft(chain, draft, say)?;
    if let Err(fault) = check_next_policy(&CharterFile::Chain(chain.clone()), draft) {
        say(&format!("warning: {fault}"));
    }
    Ok(())
}
