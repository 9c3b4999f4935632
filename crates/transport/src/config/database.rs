//! The PostgreSQL settings that a cluster and a counter have in common.

use std::path::PathBuf;

use anyhow::{Context as _, ensure};
use interlock_cluster::{Database, Settings};
use interlock_files::SecretAccess;
use zeroize::Zeroizing;

/// A database's URL and files. The files are read for each new connection.
#[derive(Clone)]
pub struct DatabaseConfig {
    /// What precedes the names of these settings in messages, such as `cluster.`.
    pub prefix: &'static str,
    /// The URL, which may name several hosts.
    pub url: String,
    /// The file with the password.
    pub password_file: Option<PathBuf>,
    /// The certificates to trust, in PEM.
    pub ca_file: Option<PathBuf>,
}

impl DatabaseConfig {
    /// How to reach the database.
    ///
    /// # Errors
    /// When the password or the certificates cannot be read.
    pub fn settings(&self, access: SecretAccess) -> anyhow::Result<Settings> {
        let password = self.password_file.as_deref().map(|path| {
            let what = || {
                format!(
                    "cannot read {}password_file {}",
                    self.prefix,
                    path.display()
                )
            };
            access.check(path).with_context(what)?;
            let text = Zeroizing::new(interlock_files::read_to_string(path).with_context(what)?);
            let password = text
                .trim_start_matches('\u{feff}')
                .trim_end_matches(['\r', '\n']);
            ensure!(!password.is_empty(), "{}: it is empty", what());
            Ok(Zeroizing::new(password.to_owned()))
        });
        let ca_pem = self.ca_file.as_deref().map(|path| {
            interlock_files::read(path)
                .with_context(|| format!("cannot read {}ca_file {}", self.prefix, path.display()))
        });
        let password = password.transpose()?;
        let ca_pem = ca_pem.transpose()?;
        Ok(Settings {
            url: self.url.clone(),
            password,
            ca_pem,
        })
    }

    /// The database, which is connected to with its first use. Needs a runtime.
    ///
    /// # Errors
    /// As [`Self::settings`], or when the URL is invalid.
    pub fn connect(&self, access: SecretAccess) -> anyhow::Result<Database> {
        let config = self.clone();
        let reload = move || {
            config
                .settings(access)
                .map_err(|error| format!("{error:#}"))
        };
        Database::with_reload(&self.settings(access)?, reload)
            .with_context(|| format!("{}database", self.prefix))
    }
}
