//! Where the sandbox lives: the consortium's files, and a directory for each member's node.

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use interlock_node::system::clock::Clock;
use interlock_record::Country;
use tempfile::TempDir;
use tokio::net::TcpSocket;
use toml_edit::DocumentMut;

use super::super::local_counter::LocalCounter;
use super::identifiers::{COUNTER_IDENTIFIERS, Cause, DEFAULTER, IDENTIFIERS, Identifiers};
use crate::commands::operator::production;
use crate::commands::simulation::policy::show::Sample;
use crate::exit::{Exit, Failure};
use crate::file::within_toml_limits;
use crate::founding::{configure, found};
use crate::secret::{new_secret, write_secret};

/// The member whose node the developer calls.
pub(super) const OWN_MEMBER: &str = "you";
/// The simulated ones.
const LENDERS: [&str; 4] = ["lender-1", "lender-2", "lender-3", "lender-4"];

/// Where commands look for a node by themselves.
const DEFAULT_LISTEN: SocketAddr =
    SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 7200);

/// The consortium's policy.
const POLICY: &str = include_str!("policy.toml");
/// How far apart the clocks of members may be: all of them have the same.
const MAX_CLOCK_SKEW: &str = "1ms";
/// How many flags the developer's node may raise before the breaker holds them.
const QUOTA: &str = "500/10s";

/// The policy and settings that a sandbox is founded with.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    /// The sandbox's own policy, and a node's defaults.
    Lenient,
    /// The policy `fast`, the production settings, and a counter that the charter names.
    Production,
}

/// A directory with a whole consortium.
pub(super) struct Home {
    directory: PathBuf,
    /// Removed when this is dropped.
    temporary: Option<TempDir>,
    /// Where the developer's node listens.
    pub listen: SocketAddr,
    /// Whether the consortium was founded just now.
    pub is_new: bool,
    pub country: Country,
    pub mode: Mode,
    counter: Option<LocalCounter>,
}

impl Home {
    /// Opens a directory, or founds a consortium in a new one.
    ///
    /// # Errors
    /// When it cannot be written or holds something else, or the address is in use.
    pub(super) async fn open(
        directory: Option<PathBuf>,
        listen: Option<SocketAddr>,
        country: Option<Country>,
        mode: Mode,
    ) -> anyhow::Result<Self> {
        if let Some(listen) = listen.filter(|listen| !listen.ip().is_loopback()) {
            let message = format!(
                "--listen: expected a loopback address such as {DEFAULT_LISTEN}, got {listen}: the sandbox does not encrypt"
            );
            return Err(Failure::usage(message).into());
        }

        let temporary = directory
            .is_none()
            .then(|| tempfile::Builder::new().prefix("interlock-dev-").tempdir());
        let temporary = temporary
            .transpose()
            .context("cannot make a directory for the sandbox")?;
        let own = temporary.as_ref().map(|made| made.path().to_owned());
        let directory = directory.or(own).unwrap_or_default();
        let unusable = || format!("cannot use the directory {}", directory.display());
        std::fs::create_dir_all(&directory).with_context(unusable)?;
        let directory = directory.canonicalize().with_context(unusable)?;

        let mut home = Self {
            directory,
            temporary,
            listen: DEFAULT_LISTEN,
            is_new: false,
            country: country.unwrap_or_default(),
            mode,
            counter: None,
        };

        if home.config(OWN_MEMBER).exists() {
            let config = interlock_node::Config::load_file(&home.config(OWN_MEMBER));
            let config = config.map_err(|error| Failure::bad_input(format!("{error:#}")))?;
            home.country = config.country();
            if country.is_some_and(|country| country != home.country) {
                let message = format!(
                    "--country: this sandbox is in {}: name a new directory",
                    home.country
                );
                return Err(Failure::usage(message).into());
            }

            if home.charter()?.contains_key("counter") {
                home.mode = Mode::Production;
            } else if mode == Mode::Production {
                let message =
                    "--production: this sandbox was created without it: name a new directory";
                return Err(Failure::usage(message).into());
            }

            home.listen = available(listen.or(config.api.listen).unwrap_or(DEFAULT_LISTEN))?;
            return Ok(home);
        }

        if std::fs::read_dir(&home.directory)
            .with_context(unusable)?
            .next()
            .is_some()
        {
            let message = format!(
                "{} is neither empty nor a complete sandbox: name a new directory, or remove this one",
                home.directory.display()
            );
            return Err(Failure::bad_input(message).into());
        }

        home.listen = available(listen.unwrap_or(DEFAULT_LISTEN))?;
        home.found().await?;
        home.is_new = true;
        Ok(home)
    }

    /// Starts a counter and adds it to every node's configuration.
    ///
    /// # Errors
    /// When the counter does not start, or a configuration cannot be written.
    pub(super) async fn start_counter(&mut self) -> anyhow::Result<()> {
        let counter = LocalCounter::start(&self.directory, Clock::system()).await?;
        let settings: DocumentMut = counter.settings.parse()?;
        for member in LENDERS.into_iter().chain([OWN_MEMBER]) {
            let path = self.config(member);
            let mut config: DocumentMut = read_toml(&path)?.parse()?;
            // Only the address changes after a restart, and the developer's own settings stay.
            let table = config
                .entry("counter")
                .or_insert(settings["counter"].clone());
            table["addresses"] = settings["counter"]["addresses"].clone();
            std::fs::write(path, config.to_string())?;
        }
        self.counter = Some(counter);
        Ok(())
    }

    pub(super) const fn has_counter(&self) -> bool {
        self.counter.is_some()
    }

    /// A file of the consortium's.
    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.join(name)
    }

    /// The simulated lenders. A stored sandbox may have fewer.
    pub(super) fn lenders(&self) -> Vec<&'static str> {
        LENDERS
            .into_iter()
            .filter(|lender| self.config(lender).exists())
            .collect()
    }

    /// The identifiers that its charter and its lenders know.
    ///
    /// # Errors
    /// When the charter cannot be read.
    pub(super) fn identifiers(&self) -> anyhow::Result<Vec<Identifiers>> {
        if self.has_counter() {
            let rows = IDENTIFIERS.into_iter().map(Identifiers::with_counter);
            let mut rows: Vec<_> = rows.chain(COUNTER_IDENTIFIERS).collect();
            if self.mode == Mode::Production {
                rows = rows
                    .into_iter()
                    .map(Identifiers::under_fast_policy)
                    .collect();
                rows.push(DEFAULTER);
            }
            return Ok(rows
                .into_iter()
                .map(|row| row.in_country(self.country))
                .collect());
        }
        let charter = self.charter()?;
        let rules = charter
            .get("rules")
            .and_then(toml::Value::as_integer)
            .unwrap_or_default();
        let rules = u32::try_from(rules).unwrap_or_default();
        let lenders = self.lenders().len();
        let rows = IDENTIFIERS.iter().filter(|row| row.is_brought_by(lenders));
        Ok(rows
            .map(|row| row.under(rules).in_country(self.country))
            .collect())
    }

    /// The configuration of a member's node.
    pub(super) fn config(&self, member: &str) -> PathBuf {
        self.directory.join(member).join("node.toml")
    }

    /// A node's socket, as `--node` takes it.
    pub(super) fn address(&self, member: &str) -> String {
        format!(
            "unix:{}",
            self.directory.join(member).join("api.sock").display()
        )
    }

    /// The API of the developer's node.
    pub(super) fn url(&self) -> String {
        format!("http://{}", self.listen)
    }

    /// Whether it is there again at the next start.
    pub(super) const fn is_kept(&self) -> bool {
        self.temporary.is_none()
    }

    fn charter(&self) -> anyhow::Result<toml::Table> {
        Ok(read_toml(&self.path("charter.toml"))?.parse()?)
    }

    /// Makes keys, pepper, charter and configurations. That of the developer's node is the last file.
    async fn found(&self) -> anyhow::Result<()> {
        let terms =
            format!(",name=Sandbox Lender,borrower_contact=service@lender.example,quota={QUOTA}");
        let mut members = LENDERS.map(|lender| (lender, String::new())).to_vec();
        members.push((OWN_MEMBER, terms));
        let mut options = vec!["--name", "sandbox", "--max-clock-skew", MAX_CLOCK_SKEW];
        let counter_key = self.path("counter.key").display().to_string();
        let policy = match self.mode {
            Mode::Lenient => POLICY,
            Mode::Production => {
                write_secret(counter_key.as_ref(), &new_secret()?)?;
                options.extend(["--counter-key", &counter_key]);
                Sample::Fast.text()
            }
        };
        found(&self.directory, policy, &options, &members).await?;
        std::fs::write(self.path("placeholders.txt"), placeholders(self.country))?;
        let country = match self.country {
            Country::CHINA => String::new(),
            other => format!("country = \"{other}\"\n"),
        };
        let api = format!("{country}\n[api]\nsocket = \"api.sock\"\n");
        for lender in LENDERS {
            configure(&self.directory, lender, &api)?;
        }
        let settings = format!(
            "placeholders = \"../placeholders.txt\"\n{api}listen = \"{}\"\ntokens = \"tokens.toml\"\n",
            self.listen
        );
        let mut settings: DocumentMut = settings.parse()?;
        if self.mode == Mode::Production {
            production::apply_to_sandbox(&mut settings, self.country);
        }
        configure(&self.directory, OWN_MEMBER, &settings.to_string())
    }
}

/// The address, with a free port in the place of 0, if nobody listens there.
///
/// On Linux, a socket that never listens reserves it until this process exits. The node can still
/// listen there, but the port is not assigned to another program while the sandbox starts.
fn available(listen: SocketAddr) -> anyhow::Result<SocketAddr> {
    let socket = if listen.is_ipv4() {
        TcpSocket::new_v4()
    } else {
        TcpSocket::new_v6()
    };
    let bound = socket.and_then(|socket| {
        socket.set_reuseaddr(true)?;
        socket.bind(listen)?;
        let address = socket.local_addr();
        if cfg!(target_os = "linux") {
            std::mem::forget(socket);
        }
        address
    });
    bound.map_err(|error| {
        let message = if error.kind() == ErrorKind::AddrInUse {
            format!("{listen} is in use, perhaps by another sandbox or node: stop that, or name another address with --listen, such as 127.0.0.1:0 for any free port")
        } else {
            format!("cannot listen at {listen}: {error}")
        };
        Failure::new(Exit::Failed, message).into()
    })
}

/// The list of identifiers that the developer's node takes for nobody's.
fn placeholders(country: Country) -> String {
    let rows = IDENTIFIERS
        .iter()
        .filter(|row| row.cause == Cause::Placeholder);
    let lines = rows
        .flat_map(|row| row.in_country(country).each())
        .map(|(id_type, text)| format!("{id_type} {text}"));
    lines.collect::<Vec<_>>().join("\n")
}

fn read_toml(path: &Path) -> anyhow::Result<String> {
    within_toml_limits(path, interlock_files::read_to_string(path)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg(target_os = "linux")]
    fn the_chosen_port_stays_reserved_for_the_node() -> anyhow::Result<()> {
        let address = available("127.0.0.1:0".parse()?)?;
        assert!(
            TcpSocket::new_v4()?.bind(address).is_err(),
            "the port is not reserved"
        );
        let _node = std::net::TcpListener::bind(address)?;
        assert!(
            available(address).is_err(),
            "a second sandbox gets the same port"
        );
        Ok(())
    }
}
