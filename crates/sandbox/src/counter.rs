//! A counter in this process's memory, for the nodes of the sandbox and the demo.

use std::path::Path;
use std::sync::Arc;

use anyhow::Context as _;
use interlock_admin::secret::{new_secret, read_secret, write_secret};
use interlock_counter::{Counter, Limits, Memory, Options, Store};
use interlock_node::CounterKey;
use interlock_node_transport::system::clock::Clock;
use interlock_record::{SigningKey, Time};
use interlock_rules::charter::CounterTerms;

/// High enough for a backend's load test.
const DAILY_BUDGET: u64 = 1_000_000_000;

const KEY_FILE: &str = "counter.key";

/// A running counter. Dropping it stops it and discards its entries.
pub(crate) struct LocalCounter {
    _running: Counter,
    /// The `[counter]` table, to put at the end of each member's `node.toml`.
    pub settings: String,
}

impl LocalCounter {
    /// Creates the lenders' counter key in `directory`, and returns the terms for their first charter.
    ///
    /// # Errors
    /// When the key cannot be written.
    pub(crate) fn create_key(directory: &Path, from: Time) -> anyhow::Result<CounterTerms> {
        let key = new_secret()?;
        write_secret(&directory.join(KEY_FILE), &key)?;
        Ok(CounterTerms {
            key_check: CounterKey::new(&key).check(),
            from,
        })
    }

    /// Starts the counter of the consortium that [`found`](crate::founding::found) has created in
    /// `directory`, and keeps its key there. After a restart, the nodes send their entries again.
    ///
    /// # Errors
    /// When the charter or a key cannot be read, or no loopback port is free.
    pub(crate) async fn start(directory: &Path, clock: Clock) -> anyhow::Result<Self> {
        let signing_key = directory.join("counter-signing.key");
        let is_restart = signing_key.exists();
        if !is_restart {
            write_secret(&signing_key, &new_secret()?)?;
        }
        let signer = SigningKey::from_seed(*read_secret(&signing_key)?);
        let secret = read_secret(&directory.join(KEY_FILE))?;
        let public_key = signer.public();
        let options = Options {
            charter: interlock_files::read_to_string(&directory.join("charter.toml"))
                .context("cannot read the charter")?,
            key_check: CounterKey::new(&secret).check(),
            signer: Arc::new(signer),
            store: Store::Memory(Memory::default()),
            limits: Limits {
                daily_budget: DAILY_BUDGET,
                ..Limits::default()
            },
            clock,
        };
        if is_restart {
            options.initialise_after_loss().await?;
        } else {
            options.initialise().await?;
        }
        let running = Box::pin(Counter::start(options, "127.0.0.1:0")).await?;
        // The default timeout is too short for a busy development machine.
        let settings = format!(
            "\n[counter]\naddresses = [\"{}\"]\npublic_key = \"{public_key}\"\n\
             key = \"../{KEY_FILE}\"\ntimeout = \"30s\"\n",
            running.addresses[0]
        );
        Ok(Self {
            _running: running,
            settings,
        })
    }
}
