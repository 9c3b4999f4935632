//! A draft of a charter version as a file: either its document, or the document together with the
//! versions before it, which lets an offline machine work out what the draft changes.

use std::path::Path;

use interlock_rules::charter::{Charter, file::ChainFile};
use serde::{Deserialize, Serialize};

use crate::chain::Chain;
use crate::exit::Failure;
use crate::file::read_text;

const KIND: &str = "interlock charter draft 1";

/// The contents of a draft's file.
#[derive(Debug)]
pub struct DraftFile {
    /// The proposed version.
    pub draft: Charter,
    /// The verified versions that were saved with it, if any.
    pub chain: Option<Chain>,
}

/// JSON, so that the document's bytes survive a change of the file's encoding or line endings.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct DraftWithChain {
    kind: String,
    /// Detects accidental changes to `draft`.
    hash: String,
    draft: String,
    chain: ChainFile,
}

impl DraftFile {
    /// Reads either form; - is stdin.
    ///
    /// # Errors
    /// When the file cannot be read or is not a draft, or its chain does not verify.
    pub fn read(path: &Path) -> anyhow::Result<Self> {
        Self::parse(&path.display().to_string(), &read_text(path)?)
    }

    /// As [`Self::read`], given the file's name and text.
    ///
    /// # Errors
    /// When it is not a draft, or its chain does not verify.
    pub fn parse(name: &str, text: &str) -> anyhow::Result<Self> {
        let invalid = |cause: String| {
            Failure::bad_input(format!(
                "{name}: expected a draft from `charter propose` or `charter review`: {cause}"
            ))
        };
        if !text.trim_start().starts_with('{') {
            return match Charter::parse(name, text) {
                Err(_) if text.contains(KIND) => {
                    Err(invalid("remove the text before its first {".to_owned()).into())
                }
                draft => Ok(Self {
                    draft: draft?,
                    chain: None,
                }),
            };
        }
        let saved: DraftWithChain =
            serde_json::from_str(text).map_err(|error| invalid(error.to_string()))?;
        if saved.kind != KIND {
            return Err(invalid(format!("unknown kind {:?}", saved.kind)).into());
        }
        let chain = Chain::parse(name, &serde_json::to_string(&saved.chain)?)?;
        let draft = Charter::parse(name, &saved.draft)?;
        if draft.id().to_string() != saved.hash {
            return Err(invalid("its text has changed since it was saved".to_owned()).into());
        }
        Ok(Self {
            draft,
            chain: Some(chain),
        })
    }

    /// Whether a file's text is a draft with its chain.
    pub fn has_chain(text: &str) -> bool {
        serde_json::from_str::<serde_json::Value>(text).is_ok_and(|json| json["kind"] == KIND)
    }

    /// The text of a file that has a draft and its chain.
    ///
    /// # Errors
    /// When it cannot be written as JSON.
    pub fn encode(draft: &Charter, chain: &Chain) -> serde_json::Result<String> {
        let saved = DraftWithChain {
            kind: KIND.to_owned(),
            hash: draft.id().to_string(),
            draft: draft.text.clone(),
            chain: ChainFile::of(&chain.signed),
        };
        Ok(serde_json::to_string_pretty(&saved)? + "\n")
    }
}
