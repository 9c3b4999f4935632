//! Notices a changed `country`, after which the same local number has another tag.

use std::io::{ErrorKind, Write as _};
use std::path::PathBuf;

use anyhow::Context as _;
use interlock_engine::ledger::MetaKey;
use interlock_record::{Country, Time};
use interlock_store::Store;

use super::Config;

impl Config {
    /// The file that names the country of the stored data. A node that has only run in China has none.
    pub fn country_marker(&self) -> PathBuf {
        self.last_signed
            .with_file_name(format!("{}.country", self.member))
    }

    /// The country in [`Self::country_marker`].
    ///
    /// # Errors
    /// When the file exists, and cannot be read or names no country.
    pub fn marked_country(&self) -> anyhow::Result<Option<Country>> {
        let marker = self.country_marker();
        let unreadable = || format!("cannot read {}", marker.display());
        match std::fs::read_to_string(&marker) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            text => text
                .with_context(unreadable)?
                .trim()
                .parse()
                .map(Some)
                .with_context(unreadable),
        }
    }

    /// Records the country of an unused store, or warns until an operator confirms the change.
    ///
    /// # Errors
    /// If the country cannot be read or recorded.
    pub fn keep_country(&self, store: &Store, now: Time) -> anyhow::Result<()> {
        let marked = self.marked_country()?;
        if marked.unwrap_or(Country::CHINA) == self.country {
            return Ok(());
        }

        let last = store.last_commit(now)?;
        let is_used =
            last.records > 0 || last.entries > 0 || store.meta(MetaKey::Customers)?.is_some();
        let is_restored = store.meta(MetaKey::Restore)?.is_some();
        let stored = if is_restored && marked.is_none() {
            tracing::warn!(
                "a backup does not name its country: check that this one was made with country = {}",
                self.country
            );
            self.country
        } else if is_restored || is_used {
            marked.unwrap_or(Country::CHINA)
        } else {
            self.country
        };

        let marker = self.country_marker();
        if marked != Some(stored) {
            interlock_files::replace(&marker, 0o600, |file| writeln!(file, "{stored}"))
                .with_context(|| format!("cannot write {}", marker.display()))?;
        }
        if stored != self.country {
            tracing::warn!(
                "country has changed from {stored} to {country} on a used store: numbers and phones without a country no longer find their earlier flags, loans and customers. Change it back, or confirm it by writing {country} to {}",
                marker.display(),
                country = self.country
            );
        }
        Ok(())
    }
}
