//! What a new member asks the others to put into the charter.

use std::path::Path;

use anyhow::Result;
use interlock_record::{ConsortiumId, hex};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::new_member::NewMember;
use super::step::Step;
use crate::chain::{Chain, write_charters};
use crate::charter::{MemberLine, must_sign_beside, with_member};
use crate::exit::Failure;
use crate::file::read_toml_text;
use crate::secret::write_public;

/// A file that a new member gives to the others.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct JoinRequest {
    /// The consortium's id.
    pub consortium: ConsortiumId,
    /// The new member.
    pub member: MemberLine,
}

impl NewMember {
    /// Creates the node's directory, with the charter and a request to join its consortium.
    ///
    /// # Errors
    /// When the members would have to refuse the request, or a file cannot be written. Nothing is left then.
    pub fn request_to_join(&self, chain: &Chain) -> Result<Step> {
        let member = self.line.id;
        let next = with_member(chain.charters.newest(), &self.line)?;
        let request = JoinRequest {
            consortium: chain.charters.consortium(),
            member: self.line.clone(),
        };

        let path = self.files.request(member.as_str());
        let text = request.text()?;
        self.write(|new| {
            new.file(&self.files.charters(), |path| {
                write_charters(path, &chain.signed)
            })?;
            new.file(&path, |path| write_public(path, &text))
        })?;

        Ok(Step::Requested {
            member: member.to_string(),
            request: path,
            fingerprint: request.fingerprint()?,
            directory: self.files.directory.clone(),
            signs_beside: must_sign_beside(&next, member),
            files: self.files.clone(),
        })
    }
}

impl JoinRequest {
    /// Reads a request for this consortium.
    ///
    /// # Errors
    /// When it is no request, or one for another consortium.
    pub fn read(file: &Path, consortium: Option<ConsortiumId>) -> Result<Self> {
        let name = file.display();
        let text = read_toml_text(file)?;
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
    fn text(&self) -> Result<String> {
        let id = self.member.id;
        Ok(format!(
            "# {id} asks to join a consortium. A member proposes it:\n#   interlock charter propose --join {id}.join --publish\n\n{}",
            toml::to_string(self)?
        ))
    }

    /// A short digest for two people to compare, for example by telephone.
    ///
    /// # Errors
    /// When the request cannot be written as TOML.
    pub fn fingerprint(&self) -> Result<String> {
        let digest = hex(&Sha256::digest(toml::to_string(self)?)[..8]);
        let groups: Vec<&str> = (0..4).map(|at| &digest[at * 4..at * 4 + 4]).collect();
        Ok(groups.join(" "))
    }
}
