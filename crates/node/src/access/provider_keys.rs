//! The identity provider's signing keys, which are reloaded in the background. A failed reload keeps
//! the previous keys.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use interlock_oidc::{KeySet, Provider};
use tokio::sync::{Notify, watch};
use tokio::time::{sleep, timeout};

use super::sso_config::SsoConfig;

const RELOAD_INTERVAL: Duration = Duration::from_secs(60);
/// Tokens with unknown keys cannot cause reloads more often than this.
const MIN_RELOAD_INTERVAL: Duration = Duration::from_secs(1);
/// How long a call with an unknown key waits for a reload.
const MAX_RELOAD_WAIT: Duration = Duration::from_secs(3);
const NO_USABLE_KEY: &str = "the key set has no RS256 or ES256 signing key";

#[derive(Debug)]
pub(super) struct ProviderKeys {
    source: Source,
    keys: watch::Sender<KeySet>,
    wanted: Notify,
}

#[derive(Debug)]
enum Source {
    File(PathBuf),
    Provider {
        provider: Box<Provider>,
        url: Option<String>,
    },
}

impl ProviderKeys {
    /// Reads the configured files, and makes no request.
    pub(super) fn new(config: &SsoConfig) -> Result<Self> {
        let (source, keys) = if let Some(file) = &config.keys_file {
            let keys = read(file)?;
            ensure!(!keys.is_empty(), "sso.keys_file: {NO_USABLE_KEY}");
            (Source::File(file.clone()), keys)
        } else {
            let provider =
                Provider::new(&config.issuer, config.ca_file.as_deref(), config.proxy()?);
            let provider = Box::new(provider.context("sso.ca_file")?);
            (
                Source::Provider {
                    provider,
                    url: config.keys_url.clone(),
                },
                KeySet::default(),
            )
        };
        Ok(Self {
            source,
            keys: watch::Sender::new(keys),
            wanted: Notify::new(),
        })
    }

    pub(super) fn current(&self) -> watch::Ref<'_, KeySet> {
        self.keys.borrow()
    }

    /// Asks for an early reload, and waits a short time for it.
    pub(super) fn reloaded(&self) -> impl Future<Output = ()> + use<> {
        let mut keys = self.keys.subscribe();
        self.wanted.notify_one();
        async move { drop(timeout(MAX_RELOAD_WAIT, keys.changed()).await) }
    }

    /// Runs until it is dropped. It logs only when the outcome changes.
    pub(super) async fn keep_current(&self) {
        let mut logged = None;
        loop {
            let outcome = self.reload().await.map_err(|error| format!("{error:#}"));
            if logged.as_ref() != Some(&outcome) {
                match logged.insert(outcome) {
                    Ok(()) => tracing::info!("loaded the identity provider's keys"),
                    Err(error) => {
                        tracing::warn!(%error, "cannot load the identity provider's keys");
                    }
                }
            }
            sleep(MIN_RELOAD_INTERVAL).await;
            let _ = timeout(RELOAD_INTERVAL, self.wanted.notified()).await;
        }
    }

    pub(super) async fn reload(&self) -> Result<()> {
        let keys = match &self.source {
            Source::File(file) => {
                let file = file.clone();
                tokio::task::spawn_blocking(move || read(&file)).await??
            }
            Source::Provider { provider, url } => provider.keys(url.as_deref()).await?,
        };
        // An empty set applies too: the provider may have withdrawn a leaked key.
        self.keys.send_replace(keys);
        ensure!(!self.current().is_empty(), NO_USABLE_KEY);
        Ok(())
    }
}

fn read(file: &Path) -> Result<KeySet> {
    let context = || format!("sso.keys_file: {}", file.display());
    KeySet::parse(&interlock_files::read(file).with_context(context)?).with_context(context)
}
