//! Where the sandbox lives: the consortium's files, and a directory for each member's node.

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use interlock_admin::charter::FirstCharter;
use interlock_admin::clock::now;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::within_toml_limits;
use interlock_admin::membership::recommended_tables;
use interlock_admin::samples;
use interlock_node_transport::system::clock::Clock;
use interlock_record::{Country, Span};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use tempfile::TempDir;
use tokio::net::TcpSocket;
use toml_edit::DocumentMut;

use super::identifiers::{Cause, Identifiers};
use crate::counter::LocalCounter;
use crate::founding::{configure, found};

/// The member whose node the developer calls.
pub(super) const OWN_MEMBER: &str = "you";
/// The simulated ones.
pub(super) const LENDERS: [&str; 4] = ["lender-1", "lender-2", "lender-3", "lender-4"];

/// Where commands look for a node by themselves.
const DEFAULT_LISTEN: SocketAddr =
    SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 7200);

/// How far apart the clocks of members may be: all of them have the same.
const MAX_CLOCK_SKEW: Span = Span::from_millis(1);
/// How many flags the developer's node may raise before the breaker holds them.
const QUOTA: &str = "500/10s";
/// Above the 720 flags an hour that lock `dev-opens` again and again.
const LENDER_QUOTA: &str = "5000/1h";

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
    pub time_zone: String,
    /// False only for a sandbox that 0.6.0 or earlier created without `--production`.
    pub has_counter: bool,
}

impl Home {
    /// Opens a directory, or founds a consortium in a new one.
    ///
    /// # Errors
    /// When it cannot be written or holds something else, or the address is in use.
    pub(super) fn open(
        directory: Option<PathBuf>,
        listen: Option<SocketAddr>,
        country: Option<Country>,
    ) -> Result<Self> {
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
            country: country.unwrap_or(Country::CHINA),
            time_zone: zone_name(&TimeZone::system()),
            has_counter: true,
        };

        if home.config(OWN_MEMBER).exists() {
            let charter: toml::Table = read_toml(&home.path("charter.toml"))?.parse()?;
            home.has_counter = charter.contains_key("counter");
            home.add_required_keys()?;
            let config = interlock_node::Config::load_file(&home.config(OWN_MEMBER));
            let config = config.map_err(|error| Failure::bad_input(format!("{error:#}")))?;
            home.country = config.country;
            home.time_zone = zone_name(&config.time_zone);
            if country.is_some_and(|country| country != home.country) {
                let message = format!(
                    "--country: this sandbox is in {}: name a new directory",
                    home.country
                );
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
        home.found()?;
        home.is_new = true;
        Ok(home)
    }

    /// Starts a counter and adds it to every node's configuration.
    ///
    /// # Errors
    /// When the counter does not start, or a configuration cannot be written.
    pub(super) async fn start_counter(&self) -> Result<LocalCounter> {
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
        Ok(counter)
    }

    /// A file of the consortium's.
    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.join(name)
    }

    /// The simulated lenders. A sandbox without a counter may have fewer.
    pub(super) fn lenders(&self) -> impl Iterator<Item = &'static str> {
        LENDERS
            .into_iter()
            .filter(|lender| self.config(lender).exists())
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

    /// Adds the country and the time zone where 0.6.0 or earlier left them out.
    fn add_required_keys(&self) -> Result<()> {
        for member in self.lenders().chain([OWN_MEMBER]) {
            let path = self.config(member);
            let mut config: DocumentMut = read_toml(&path)?.parse()?;
            for (key, text) in [("country", "CN"), ("time_zone", &self.time_zone)] {
                config.entry(key).or_insert(toml_edit::value(text));
            }
            std::fs::write(path, config.to_string())?;
        }
        Ok(())
    }

    /// Makes keys, pepper, charter and configurations. That of the developer's node is the last file.
    fn found(&self) -> Result<()> {
        let terms =
            format!(",name=Sandbox Lender,borrower_contact=service@lender.example,quota={QUOTA}");
        let mut members = LENDERS
            .map(|lender| (lender, format!(",quota={LENDER_QUOTA}")))
            .to_vec();
        members.push((OWN_MEMBER, terms));
        let first = FirstCharter {
            counter: Some(LocalCounter::create_key(&self.directory, now())?),
            max_clock_skew: Some(MAX_CLOCK_SKEW),
            ..FirstCharter::named("sandbox")
        };
        found(&self.directory, None, first, samples::CAUTIOUS, &members)?;
        std::fs::write(self.path("placeholders.txt"), placeholders(self.country))?;

        let configure = |member, settings: &str| {
            configure(
                &self.directory,
                member,
                self.country,
                &self.time_zone,
                settings,
            )
        };
        let api = "\n[api]\nsocket = \"api.sock\"\n";
        for lender in LENDERS {
            configure(lender, api)?;
        }
        let settings = format!(
            "placeholders = \"../placeholders.txt\"\n{api}listen = \"{}\"\n{}",
            self.listen,
            recommended_tables()
        );
        configure(OWN_MEMBER, &settings)
    }
}

/// A time zone's name. One without a name, such as `TZ=CST-8`, gets that of its current offset in whole hours.
fn zone_name(zone: &TimeZone) -> String {
    if let Some(name) = zone.iana_name() {
        return name.to_owned();
    }
    match zone.to_offset(Timestamp::now()).seconds() / 3_600 {
        0 => "UTC".to_owned(),
        // These names have the opposite sign.
        hours => format!("Etc/GMT{:+}", -hours),
    }
}

/// The address, with a free port in the place of 0, if nobody listens there.
///
/// On Linux, a socket that never listens reserves it until this process exits. The node can still
/// listen there, but the port is not assigned to another program while the sandbox starts.
fn available(listen: SocketAddr) -> Result<SocketAddr> {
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
    let rows = Identifiers::all(country);
    let lines = rows
        .iter()
        .filter(|row| row.cause == Cause::Placeholder)
        .flat_map(Identifiers::each)
        .map(|(id_type, text)| format!("{id_type} {text}"));
    lines.collect::<Vec<_>>().join("\n")
}

fn read_toml(path: &Path) -> Result<String> {
    within_toml_limits(path, interlock_files::read_to_string(path)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg(target_os = "linux")]
    fn the_chosen_port_stays_reserved_for_the_node() -> Result<()> {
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
