//! What a new member asks the others to put into the charter.

use std::path::Path;

use crate::charter::MemberLine;
use crate::exit::Failure;
use crate::file::{read_text, within_toml_limits};
use interlock_record::{ConsortiumId, hex};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

/// A file that a new member gives to the others.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::commands) struct JoinRequest {
    /// The consortium's id.
    pub consortium: ConsortiumId,
    /// The new member.
    pub member: MemberLine,
}

impl JoinRequest {
    /// Reads a request for this consortium.
    ///
    /// # Errors
    /// When it is no request, or one for another consortium.
    pub(in crate::commands) fn read(
        file: &Path,
        consortium: Option<ConsortiumId>,
    ) -> anyhow::Result<Self> {
        let name = file.display();
        let text = within_toml_limits(file, read_text(file)?)?;
        let request: Self = toml::from_str(&text).map_err(|error| {
            Failure::bad_input(format!(
                "{name}: expected what `interlock join` wrote: {error}"
            ))
        })?;
        if consortium.is_some_and(|id| id != request.consortium) {
            return Err(Failure::bad_input(format!(
                "{name}: {} wants to join another consortium, {}",
                request.member.id, request.consortium
            ))
            .into());
        }
        Ok(request)
    }

    /// The text of the file.
    pub(super) fn text(&self) -> anyhow::Result<String> {
        let id = self.member.id;
        Ok(format!(
            "# {id} asks to join a consortium. A member proposes it:\n#   interlock charter propose --join {id}.join --publish\n\n{}",
            toml::to_string(self)?
        ))
    }

    /// A short digest for two people to compare, for example by telephone.
    pub(in crate::commands) fn fingerprint(&self) -> anyhow::Result<String> {
        let digest = hex(&Sha256::digest(toml::to_string(self)?)[..8]);
        let groups: Vec<&str> = (0..4).map(|at| &digest[at * 4..at * 4 + 4]).collect();
        Ok(groups.join(" "))
    }
}
