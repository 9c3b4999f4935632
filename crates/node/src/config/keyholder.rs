//! What signs with the feed's key: the node itself, or a signer outside of it.

use std::os::unix::fs::FileTypeExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context as _, Result, bail, ensure};
use interlock_record::{FeedId, PublicKey, Signer, SigningKey};
use serde::Deserialize;

use super::Config;
use crate::custody::external::{ExternalSigner, SignerAddress};
use crate::custody::key_file::KeyFile;
use crate::custody::passphrase::PassphraseSource;
use crate::custody::pending_request::PendingRequestFile;

/// What signs with the feed's key, outside the node. One of the two.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SignerConfig {
    /// A program and its arguments, which reads requests on its standard input.
    pub command: Option<Vec<String>>,
    /// A Unix socket.
    pub socket: Option<PathBuf>,
}

/// Where the key is.
pub(super) enum Keyholder {
    File(PathBuf),
    Signer(SignerAddress),
}

/// A feed's signer, and the same one as an external signer if it is one.
type FeedSigner = (Arc<dyn Signer>, Option<Arc<ExternalSigner>>);

impl Config {
    /// Where the key is.
    pub(super) fn keyholder(&self) -> Result<Keyholder> {
        let Some(signer) = &self.signer else {
            let Some(file) = &self.feed_key else {
                bail!("expected feed_key or signer, got neither")
            };
            return Ok(Keyholder::File(file.clone()));
        };
        ensure!(
            self.feed_key.is_none(),
            "expected feed_key or signer, got both"
        );
        match (&signer.command, &signer.socket) {
            (Some(words), None) if words.is_empty() => bail!("signer.command: expected a program"),
            (Some(words), None) => Ok(Keyholder::Signer(SignerAddress::Command(words.clone()))),
            (None, Some(socket)) => Ok(Keyholder::Signer(SignerAddress::Socket(socket.clone()))),
            (Some(_), Some(_)) => bail!("signer: expected command or socket, got both"),
            (None, None) => bail!("signer: expected command or socket, got neither"),
        }
    }

    /// Where it is kept what a signer is asked for: beside what was signed last.
    pub(super) fn asked_for(&self) -> PathBuf {
        self.last_signed.with_added_extension("asked-for")
    }

    /// What signs with the feed's key, which is sure to be the charter's.
    pub(super) fn signer_of(&self, feed: FeedId, named: PublicKey) -> Result<FeedSigner> {
        let path = match self.keyholder()? {
            Keyholder::Signer(way) => {
                if let SignerAddress::Socket(socket) = &way {
                    check_socket(socket)?;
                }
                let path = self.asked_for();
                let asked = PendingRequestFile::open(&path)
                    .with_context(|| format!("cannot open {}", path.display()))?;
                let external =
                    Arc::new(ExternalSigner::connect_if_up(way, named)?.saving_requests(asked));
                return Ok((external.clone(), Some(external)));
            }
            Keyholder::File(path) => path,
        };
        let other = || {
            let path = path.display();
            format!("the key in {path} is not the one that the charter names for feed {feed}")
        };
        let key = KeyFile::read(&path, self.secret_access())?;
        if let KeyFile::Encrypted(key) = &key {
            // Before anybody is asked for the passphrase.
            ensure!(key.public() == named, other());
        }
        let key = self.open_key(&path, key)?;
        ensure!(key.public() == named, other());
        Ok((Arc::new(key), None))
    }

    pub(super) fn open_key(&self, path: &Path, key: KeyFile) -> Result<SigningKey> {
        let seed = match key {
            KeyFile::Plain(seed) => seed,
            KeyFile::Encrypted(key) => {
                let passphrase = PassphraseSource::try_from(self.passphrase.clone())?
                    .get(self.secret_access())?;
                key.open(&passphrase)
                    .with_context(|| path.display().to_string())?
            }
        };
        Ok(SigningKey::from_seed(*seed))
    }

    /// What signs with the feed's key, which no charter needs to name yet.
    ///
    /// # Errors
    /// When the key cannot be read, or the signer does not answer.
    pub fn joining_signer(&self) -> Result<Arc<dyn Signer>> {
        Ok(match self.keyholder()? {
            Keyholder::File(path) => {
                Arc::new(self.open_key(&path, KeyFile::read(&path, self.secret_access())?)?)
            }
            Keyholder::Signer(way) => Arc::new(ExternalSigner::connect_unnamed(way)?),
        })
    }
}

/// Refuses a path at which no signer can ever listen. A missing socket is only an outage.
pub(super) fn check_socket(path: &Path) -> Result<()> {
    let is_other = std::fs::metadata(path).is_ok_and(|found| !found.file_type().is_socket());
    ensure!(
        !is_other,
        "signer.socket: expected a socket or nothing at {}",
        path.display()
    );
    Ok(())
}
