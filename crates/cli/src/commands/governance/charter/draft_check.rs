//! The check that `publish`, `review` and `sign` run on a draft.

use interlock_rules::charter::Charter;

use super::warnings::warn_of_other_versions;
use crate::chain::{Chain, CharterFile};
use crate::exit::Failure;

/// Refuses a draft that no signatures would make the next version, and warns of its side effects.
pub(super) fn check_draft(chain: &Chain, draft: &Charter) -> Result<(), Failure> {
    let version = draft.version;
    if chain.version(draft.id()).is_some() {
        return Err(Failure::bad_input(format!(
            "version {version} has already been applied"
        )));
    }
    chain.charters.with_draft(draft.clone()).map_err(|error| {
        Failure::bad_input(format!("version {version} would be refused: {error}"))
    })?;
    warn_of_other_versions(&CharterFile::Chain(chain.clone()), draft);
    Ok(())
}
