//! A consortium's charter versions as a file or a node gives them, each checked against the one
//! before it.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::Result;
use interlock_client::Client;
use interlock_record::{ConsortiumId, Digest};
use interlock_rules::charter::{Charter, Charters, SignedCharter, Signers, file};

use crate::draft_file::DraftFile;
use crate::exit::Failure;
use crate::file::read_text;
use crate::secret::write_public;

/// Every version that is known, verified from the first to the last.
#[derive(Debug, Clone)]
pub struct Chain {
    /// What holds.
    pub charters: Charters,
    /// The versions as they are passed around, the first one, which nobody signs, first.
    pub signed: Vec<SignedCharter>,
}

/// What a charter file is.
#[derive(Debug, Clone)]
#[expect(clippy::large_enum_variant, reason = "a command reads one or two")]
pub enum CharterFile {
    /// One version's document; who signed it is not in it.
    Document(Box<Charter>),
    /// The chain of versions.
    Chain(Chain),
}

impl Chain {
    /// Fetches and verifies every charter version that a node knows.
    ///
    /// # Errors
    /// When the node is unavailable, or its charters do not verify.
    pub async fn fetch(node: &Client) -> Result<Self> {
        let name = format!("the charters of the node at {}", node.address());
        Self::verify(&name, node.charters().await?)
    }

    /// Reads and verifies the text of a chain file.
    ///
    /// # Errors
    /// When it is malformed, or as [`Self::verify`].
    pub fn parse(name: &str, text: &str) -> Result<Self> {
        let (first, later) = file::read(name, text)?;
        let first = SignedCharter {
            document: first.text,
            signatures: Vec::new(),
        };
        Self::verify(name, std::iter::once(first).chain(later).collect())
    }

    /// Checks the versions; `name` is where they come from, for errors.
    ///
    /// # Errors
    /// When there is none, or one does not follow from those before it.
    pub fn verify(name: &str, signed: Vec<SignedCharter>) -> Result<Self> {
        let first = signed
            .first()
            .ok_or_else(|| Failure::bad_input(format!("{name}: expected at least one charter")))?;
        let first = Charters::first(Charter::parse(name, &first.document)?);
        let charters = first.with_all(name, &signed[1..]).map_err(|error| {
            Failure::bad_input(format!(
                "{name}: a charter version does not verify: {error}"
            ))
        })?;
        Ok(Self { charters, signed })
    }

    /// A version by its hash.
    pub fn version(&self, id: Digest) -> Option<&Charter> {
        self.charters
            .known()
            .find(|charter| charter.id() == id)
            .map(AsRef::as_ref)
    }

    /// Whether a version holds, and has not been displaced.
    pub fn holds(&self, id: Digest) -> bool {
        self.charters.chain().iter().any(|held| held.id() == id)
    }

    /// The groups that have signed a version, of those of the version before it and of its own.
    pub fn signed_by(&self, charter: &Charter) -> Option<[BTreeSet<String>; 2]> {
        let previous = self.version(charter.previous?)?;
        let signed = self
            .signed
            .iter()
            .find(|signed| signed.document == charter.text)?;
        Some(Signers::of(previous, charter, &signed.signatures).map(|it| it.signed))
    }
}

/// Writes charter versions into a new file that a node's configuration may name.
///
/// # Errors
/// When there is a file of that name already, or it cannot be written.
pub fn write_charters(path: &Path, charters: &[SignedCharter]) -> Result<()> {
    let text = serde_json::to_string_pretty(&file::ChainFile::of(charters))?;
    write_public(path, &format!("{text}\n"))
}

impl CharterFile {
    /// Reads a charter's document, a saved draft or a chain; - is stdin.
    ///
    /// # Errors
    /// When it cannot be read, is none of these, or does not verify.
    pub fn read(path: &Path) -> Result<Self> {
        let name = path.display().to_string();
        let text = read_text(path)?;
        if !text.trim_start().starts_with('{') || DraftFile::has_chain(&text) {
            return Ok(Self::Document(Box::new(
                DraftFile::parse(&name, &text)?.draft,
            )));
        }
        Ok(Self::Chain(Chain::parse(&name, &text)?))
    }

    /// All versions, unless it is a single document.
    pub const fn charters(&self) -> Option<&Charters> {
        match self {
            Self::Chain(chain) => Some(&chain.charters),
            Self::Document(_) => None,
        }
    }

    /// The consortium; a later version's document alone does not tell it.
    pub fn consortium(&self) -> Option<ConsortiumId> {
        match self {
            Self::Chain(chain) => Some(chain.charters.consortium()),
            Self::Document(charter) => (charter.version == 1).then(|| ConsortiumId(charter.id().0)),
        }
    }

    /// The version that holds, or the document itself.
    pub fn newest(&self) -> &Charter {
        match self {
            Self::Document(charter) => charter,
            Self::Chain(chain) => chain.charters.newest(),
        }
    }
}
