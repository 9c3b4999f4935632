//! Finds the version that `charter apply` names, and the signatures that the node has for it.

use anyhow::Context as _;
use interlock_client::{Client, Error};
use interlock_rules::charter::{Charter, CharterSignature};
use itertools::Itertools as _;

use super::draft_name::{DraftName, HashPrefix};
use super::open_drafts::{OpenDraft, OpenDrafts};
use crate::chain::Chain;
use crate::exit::Failure;
use crate::wording::Say;

/// A version with all its available signatures, which may be too few.
#[derive(Debug)]
pub struct SignedDraft {
    /// The version.
    pub charter: Charter,
    /// The signatures from files and from the node.
    pub signatures: Vec<CharterSignature>,
    /// The member that collects the votes; none if it is not an open draft.
    pub proposer: Option<String>,
}

impl SignedDraft {
    /// Adds the node's signatures to those from files.
    ///
    /// # Errors
    /// When the node is unavailable, does not know the draft, or lacks its signatures.
    pub async fn collect(
        node: &Client,
        chain: &Chain,
        name: DraftName,
        from_files: Vec<CharterSignature>,
        say: Say,
    ) -> anyhow::Result<Self> {
        match name {
            DraftName::Hash(prefix) => {
                let open = OpenDrafts::fetch(node).await?;
                if !open.drafts.iter().any(|it| prefix.matches(&it.hash))
                    && let Some(applied) = Self::already_applied(chain, &prefix)
                {
                    return Ok(applied);
                }
                Self::published(open.find(&prefix)?, from_files)
            }
            DraftName::File(charter) => {
                let listed = OpenDrafts::fetch(node).await;
                match drafts_if_needed(listed, from_files.len(), say)?.with_document(&charter.text)
                {
                    Some(draft) => Self::published(draft, from_files),
                    None => Ok(Self {
                        charter: *charter,
                        signatures: from_files,
                        proposer: None,
                    }),
                }
            }
        }
    }

    fn published(draft: &OpenDraft, mut signatures: Vec<CharterSignature>) -> anyhow::Result<Self> {
        if !draft.own && signatures.is_empty() {
            return Err(Failure::bad_input(format!(
                "only {}, which published this draft, has its signatures: apply it at that node",
                draft.proposer
            ))
            .into());
        }
        for collected in &draft.signatures {
            let collected = CharterSignature::try_from(collected)
                .context("the node returned a malformed signature")?;
            if !signatures.contains(&collected) {
                signatures.push(collected);
            }
        }
        Ok(Self {
            charter: draft.charter()?,
            signatures,
            proposer: Some(draft.proposer.clone()),
        })
    }

    /// An applied draft is no longer listed, but the command must be safe to repeat.
    fn already_applied(chain: &Chain, prefix: &HashPrefix) -> Option<Self> {
        let matching = chain
            .charters
            .known()
            .filter(|it| prefix.matches(&it.id().to_string()));
        let charter = matching.exactly_one().ok()?;

        let signed = chain.signed.iter().find(|it| it.document == charter.text)?;

        Some(Self {
            charter: Charter::clone(charter),
            signatures: signed.signatures.clone(),
            proposer: None,
        })
    }
}

/// Signature files must work even if the node cannot list its drafts.
fn drafts_if_needed(
    listed: Result<OpenDrafts, Error>,
    signature_files: usize,
    say: Say,
) -> Result<OpenDrafts, Failure> {
    match listed {
        Err(error) if signature_files > 0 => {
            say(&format!(
                "warning: cannot add any votes to the signature files: {error}"
            ));
            Ok(OpenDrafts::default())
        }
        listed => Ok(listed?),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_listing_is_an_error_unless_there_are_signature_files() {
        assert!(drafts_if_needed(Err(Error::InvalidToken), 0, |_| ()).is_err());
        assert!(drafts_if_needed(Err(Error::InvalidToken), 1, |_| ()).is_ok());
        assert!(drafts_if_needed(Ok(OpenDrafts::default()), 0, |_| ()).is_ok());
    }
}
