//! `interlock counter key`, for a lender, and `interlock counter init`, for the operator.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use interlock_admin::exit::{Exit, Failure, bad_input};
use interlock_admin::secret::{new_secret, write_secret};
use interlock_admin::wording::quoted;
use interlock_counter::{Config, Options};
use interlock_node::CounterKey;
use interlock_node::custody::SecretAccess;
use interlock_node_transport::config::{DEFAULT_COUNTER_PATH, secret};
use interlock_record::{Digest, PublicKey};
use serde::Serialize;

use super::CounterArgs;
use crate::exit::say;
use crate::output::Output;

/// Generate the lenders' counter key, or show its check value.
///
/// One lender generates the key. Once the charter names it, the others get it with
/// `interlock key fetch-counter-key`. The counter's operator gets only the check value that this
/// command prints, and must never get the file. The key cannot be rotated.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("file").args(["out", "check"]).required(true)),
    after_help = "\
Example:
  interlock counter key --out counter.key
  interlock counter key --check counter.key"
)]
pub(crate) struct Key {
    /// Output file for a new key; must not exist.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Print the check value of this existing key.
    #[arg(long, value_name = "FILE")]
    check: Option<PathBuf>,
}

#[derive(Serialize)]
struct KeyView {
    key_file: PathBuf,
    key_check: Digest,
}

impl Key {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        if let Some(file) = &self.out {
            write_secret(file, &new_secret()?)?;
        }
        let key_file = self
            .out
            .clone()
            .or(self.check)
            .expect("clap requires one of them");
        let key = secret(&key_file, SecretAccess::Group).map_err(bad_input)?;
        let key_check = CounterKey::new(&key).check();
        output.result_as(
            &KeyView {
                key_file,
                key_check,
            },
            key_check,
        )?;
        if let Some(file) = &self.out {
            output.hint(&format!(
                "pass --counter-key {} to `interlock charter init` or `charter propose`. Never give the file to the counter's operator",
                quoted(file)
            ))?;
        }
        Ok(Exit::Done)
    }
}

/// Create a counter's signing key and tables, and print the members' settings.
///
/// Run it as the counter's user on one instance, and copy the signing key to the others. Running it
/// again changes nothing, except with `--recover`.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo -u interlock interlock counter init
  interlock counter init --config counter.toml")]
pub(crate) struct Init {
    #[command(flatten)]
    counter: CounterArgs,
    /// For an empty or restored database: mark answers as incomplete until the members have confirmed their entries.
    #[arg(long)]
    recover: bool,
}

/// The `[counter]` table of a member's `node.toml`.
#[derive(Serialize)]
struct MemberSettings {
    addresses: Vec<String>,
    public_key: PublicKey,
}

impl Init {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let config = self.counter.load()?;
        // Only the old key can verify the members' copies.
        let options = match config.signing_key.try_exists() {
            Ok(false) if !self.recover => create_key(&config).await?,
            _ => config.options().map_err(bad_input)?,
        };

        if self.recover {
            options.initialise_after_loss().await?;
        } else {
            options.initialise().await?;
        }

        let address = match config.listen.parse::<SocketAddr>() {
            Ok(any) if any.ip().is_unspecified() => format!("HOST:{}", any.port()),
            _ => config.listen,
        };
        say("The database is ready. Give the members this table, with every instance's address:");
        let addresses = vec![address];
        let public_key = options.signer.public();
        let table = format!(
            "[counter]\naddresses = {addresses:?}\npublic_key = \"{public_key}\"\nkey = \"counter.key\""
        );
        output.result_as(
            &MemberSettings {
                addresses,
                public_key,
            },
            table,
        )?;

        let start = if self.counter.config == Path::new(DEFAULT_COUNTER_PATH) {
            "sudo systemctl enable --now interlock-counter".to_owned()
        } else {
            format!(
                "interlock counter run --config {}",
                quoted(&self.counter.config)
            )
        };
        output.next_step(&start)?;
        Ok(Exit::Done)
    }
}

/// Nodes know one public key, so a second instance must not get a key of its own.
async fn create_key(config: &Config) -> anyhow::Result<Options> {
    let seed = new_secret()?;
    let file = config.signing_key.display();
    let options = config.options_with(&seed).map_err(bad_input)?;
    if options.is_initialised().await? {
        let why = format!(
            "{file} is missing, but the database already holds this counter: copy the key from another instance"
        );
        return Err(Failure::bad_input(why).into());
    }
    write_secret(&config.signing_key, &seed)?;
    say(&format!(
        "Created {file}. Back it up, and copy it to the other instances."
    ));
    Ok(options)
}
