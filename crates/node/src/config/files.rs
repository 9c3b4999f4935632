//! The files and directories that a node uses, and how.

use std::path::{Path, PathBuf};

use super::{Config, PepperFiles};
use crate::access::Access;
use crate::custody::SecretAccess;

/// How a node uses a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FileUse {
    /// It reads a secret, which others must not be able to read.
    Secret,
    /// It reads it.
    Read,
    /// It reads, writes and makes it.
    Write,
    /// It does all that with every file in a directory.
    Directory,
}

/// A file or a directory that a node uses.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UsedFile {
    /// Where.
    pub path: PathBuf,
    /// How.
    pub usage: FileUse,
}

impl Config {
    /// Who may use the keys, peppers, passwords, tokens and content keys.
    pub const fn secret_access(&self) -> SecretAccess {
        if self.allow_group_secrets {
            SecretAccess::Group
        } else {
            SecretAccess::Owner
        }
    }

    /// Reads the API's tokens.
    ///
    /// # Errors
    /// If a file cannot be read, or is invalid.
    pub fn open_access(&self) -> anyhow::Result<Access> {
        Access::open(&self.api.tokens, self.secret_access())
    }

    /// Every file and directory that the configuration names, itself not among them.
    pub fn files(&self) -> Vec<UsedFile> {
        let mut files = Vec::new();
        let mut add = |usage, path: Option<&Path>| {
            files.extend(path.map(|path| UsedFile {
                path: path.to_owned(),
                usage,
            }));
        };

        add(FileUse::Read, Some(&self.charter));
        add(FileUse::Secret, self.feed_key.as_deref());
        match &self.pepper {
            PepperFiles::One(file) => add(FileUse::Secret, Some(file)),
            PepperFiles::Epochs(files) => {
                for file in files.values() {
                    add(FileUse::Secret, Some(file));
                }
            }
        }
        if self.passphrase.env.is_none() {
            add(FileUse::Secret, self.passphrase.file.as_deref());
        }
        if let Some(counter) = &self.counter {
            add(FileUse::Secret, Some(&counter.key));
            add(FileUse::Write, Some(&self.counter_marker()));
        }

        add(FileUse::Secret, self.api.key.as_deref());
        add(FileUse::Read, self.api.certificate.as_deref());
        add(FileUse::Read, self.api.client_certificates.as_deref());
        add(FileUse::Read, self.placeholders.as_deref());
        add(FileUse::Read, self.local.overlay.as_deref());

        add(FileUse::Directory, Some(&self.data));
        add(FileUse::Directory, Some(&self.content_keys()));
        add(FileUse::Directory, Some(&self.lookups.log));
        add(FileUse::Write, Some(&self.last_signed));
        add(FileUse::Write, Some(&self.last_commit()));
        if self.signer.is_some() {
            add(FileUse::Write, Some(&self.asked_for()));
        }
        add(FileUse::Write, Some(&self.api.tokens));
        add(FileUse::Write, Some(&self.api.socket));

        if let Some(sso) = &self.sso {
            add(FileUse::Read, sso.keys_file.as_deref());
            add(FileUse::Read, sso.ca_file.as_deref());
        }
        if let Some(cluster) = &self.cluster {
            add(FileUse::Secret, cluster.password_file.as_deref());
            add(FileUse::Read, cluster.ca_file.as_deref());
            add(FileUse::Write, Some(&cluster.keys));
        }
        files
    }
}
