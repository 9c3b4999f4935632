//! The files that a key rotation writes. Each is replaced atomically, so that the node can start
//! wherever the command is interrupted.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use interlock_client::Client;
use interlock_node::Config;
use interlock_node::custody::key_file::{EncryptedKey, KeyFile};
use interlock_node::custody::passphrase::PassphraseSource;
use interlock_record::{FeedId, PublicKey};
use serde::{Deserialize, Serialize};
use toml_edit::DocumentMut;

use crate::chain::{Chain, CharterFile, write_charters};
use crate::config_edit::{relative_to, replace, set};
use crate::connection::node_of;
use crate::exit::{Exit, Failure, bad_input};
use crate::file::read_toml_text;
use crate::secret::{
    fill_random, new_secret, read_public_half, write_encrypted, write_public, write_secret,
};

/// The rotation in progress.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Plan {
    pub old_feed: u32,
    pub public_key: PublicKey,
    /// The value for `feed_key`; `None` if the key is held elsewhere.
    pub key_file: Option<String>,
}

/// A node's configuration, and the files beside it.
pub struct Files {
    pub(super) path: PathBuf,
    pub(super) config: Config,
}

impl Files {
    /// Reads the configuration at `path`.
    ///
    /// # Errors
    /// When it is invalid.
    pub fn load(path: PathBuf) -> Result<Self> {
        let config = Config::load(&path).map_err(bad_input)?;
        Ok(Self { path, config })
    }

    /// Connects to the node at its socket.
    ///
    /// # Errors
    /// When it does not answer.
    pub async fn node(&self) -> Result<Client> {
        node_of(&self.config).await?.ok_or_else(|| {
            let path = self.path.display();
            let message = format!("the node of {path} does not answer: start it, or use --node");
            Failure::new(Exit::Unreachable, message).into()
        })
    }

    pub(super) fn draft(&self, version: u32) -> PathBuf {
        self.path
            .with_file_name(format!("key-rotation.v{version}.toml"))
    }

    fn plan(&self) -> PathBuf {
        self.path.with_file_name("key-rotation.toml")
    }

    pub(super) fn read_plan(&self) -> Result<Option<Plan>> {
        if !self.plan().try_exists()? {
            return Ok(None);
        }
        let plan = toml::from_str(&read_toml_text(&self.plan())?);
        plan.map(Some)
            .map_err(|error| self.conflict(error.message()))
    }

    pub(super) fn write_plan(&self, plan: &Plan) -> Result<()> {
        self.write_text(&self.plan(), &toml::to_string(plan)?)
    }

    /// The error for a plan that cannot be continued.
    pub(super) fn conflict(&self, why: &str) -> anyhow::Error {
        Failure::bad_input(format!(
            "{why}: to start over, delete {}",
            self.plan().display()
        ))
        .into()
    }

    pub(super) fn write_text(&self, path: &Path, text: &str) -> Result<()> {
        replace(path, &self.path, |new| write_public(new, text))
    }

    /// Generates a key beside the old one, unless an interrupted run has. Returns the plan's fields.
    pub(super) fn generate_key(&self, feed: u32) -> Result<(PublicKey, Option<String>)> {
        let old = self.config.feed_key.as_deref().ok_or_else(|| {
            Failure::usage(
                "a signer holds the key: generate the new one there, and pass --public-key",
            )
        })?;
        let access = self.config.secret_access();

        let path = old.with_file_name(format!("feed.{feed}.key"));
        if !path.try_exists()? {
            let seed = new_secret()?;
            replace(&path, old, |new| {
                match KeyFile::read(old, access).map_err(bad_input)? {
                    KeyFile::Plain(_) => write_secret(new, &seed),
                    KeyFile::Encrypted(key) => {
                        let source = PassphraseSource::try_from(self.config.passphrase.clone())?;
                        let passphrase = source.get(access).map_err(bad_input)?;
                        // A mistyped passphrase would make the new key unusable.
                        key.open(&passphrase)
                            .with_context(|| old.display().to_string())?;

                        let mut random = [0; 40];
                        fill_random(&mut random)?;
                        write_encrypted(
                            new,
                            &EncryptedKey::seal(&seed, &passphrase, key.cost(), random)?,
                        )
                    }
                }
            })?;
        }

        let public_key = read_public_half(&path, access)?;
        Ok((public_key, Some(self.relative(&path))))
    }

    /// Prepares the configuration for a feed, and with a `key_file` switches to it. Leaves it
    /// unchanged if the node would not start.
    pub(super) fn switch(&self, chain: &Chain, feed: FeedId, key_file: Option<&str>) -> Result<()> {
        let mut document: DocumentMut = read_toml_text(&self.path)?.parse()?;
        set(
            &mut document,
            "charter",
            self.relative(&self.export(chain)?),
        );
        // The default depends on the feed, but `last-signed.commit` beside it belongs to the store.
        set(
            &mut document,
            "last_signed",
            self.relative(&self.config.last_signed),
        );
        if let Some(key_file) = key_file {
            set(&mut document, "feed", i64::from(feed.number.0));
            set(&mut document, "feed_key", key_file);
        }

        replace(&self.path, &self.path, |new| {
            write_public(new, &document.to_string())?;
            let config = Config::load(new)?;
            if key_file.is_some() && config.feed != feed.number.0 {
                return Err(Failure::bad_input(
                    "the environment overrides `feed`: change it there",
                )
                .into());
            }
            match config.problems().into_iter().next() {
                Some(it) => Err(bad_input(it.error.context("the node would not start"))),
                None => Ok(()),
            }
        })
    }

    pub(super) fn finish(&self, chain: &Chain) -> Result<()> {
        self.export(chain)?;
        Ok(fs::remove_file(self.plan())?)
    }

    /// Updates the chain file, which a reinstalled node and joining members need. A founding
    /// document is kept, and the chain goes beside the configuration.
    fn export(&self, chain: &Chain) -> Result<PathBuf> {
        let path = match CharterFile::read(&self.config.charter)? {
            CharterFile::Chain(_) => self.config.charter.clone(),
            CharterFile::Document(_) => self.path.with_file_name("charter-chain.json"),
        };
        replace(&path, &self.config.charter, |new| {
            write_charters(new, &chain.signed)
        })?;
        Ok(path)
    }

    pub(super) fn charter_file(&self) -> String {
        self.relative(&self.config.charter)
    }

    fn relative(&self, path: &Path) -> String {
        relative_to(&self.path, path)
    }
}
