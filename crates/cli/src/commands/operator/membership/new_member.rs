//! A new member: who it is, and the directory of its node, with keys and a configuration.

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::path::PathBuf;

use clap::Args;
use interlock_import::loans::hourly_quota;
use interlock_node::Config;
use interlock_record::{Country, MemberId, PublicKey, SigningKey};
use interlock_rules::charter::{BORROWER_CONTACT_RULES, Charter};
use interlock_tables::MAX_ROWS;

use super::configuration::Configuration;
use super::files::NodeFiles;
use super::new_files::NewFiles;
use super::owner::Owner;
use super::questions::answer;
use super::values;
use crate::commands::governance::charter::{MemberLine, QuotaLine};
use crate::commands::operator::production::{
    BRAKE_CUSTOMERS, METRICS, SETTINGS, SettingInputs, check_system, missing,
};
use crate::exit::{Failure, say};
use crate::manual;
use crate::public_key;
use crate::secret::{Secret, new_secret, write_public, write_secret};

/// Where the service's API is, and where every command looks for it.
const API_ADDRESS: &str = "127.0.0.1:7200";

/// Who the new member is, and where its files go.
#[derive(Debug, Args)]
pub(super) struct MemberArgs {
    /// The member's id: 1 to 32 letters, digits, dots, underscores or hyphens. It cannot be changed
    /// later.
    #[arg(long, value_name = "ID")]
    member: Option<MemberId>,
    /// The address at which other members reach this node.
    #[arg(long, value_name = "HOST:PORT", value_parser = values::address)]
    address: Option<String>,
    /// Affiliated companies form one group, which counts as one witness. Default: a group of its own.
    #[arg(long, value_parser = values::text)]
    group: Option<String>,
    /// The company's name.
    #[arg(long, value_parser = values::text)]
    name: Option<String>,
    /// Contact details for other members.
    #[arg(long, value_name = "TEXT", value_parser = values::text)]
    contact: Option<String>,
    /// Contact details for borrowers, such as a service hotline. Notices show them.
    #[arg(long, value_name = "TEXT", value_parser = values::text)]
    borrower_contact: Option<String>,
    /// The country of identity numbers and phones that name none, such as ID or KE. Default: CN.
    #[arg(long, value_name = "CODE")]
    pub(super) country: Option<Country>,
    /// How many flags the member may raise per window; further flags are held until other members
    /// accept them.
    #[arg(long, value_name = "FLAGS/WINDOW", default_value = "500/1h")]
    quota: QuotaLine,
    /// The number of loans in the member's monthly overdue list. Raises the default quota so that
    /// importing the list takes a day.
    #[arg(long, value_name = "LOANS", conflicts_with = "quota", value_parser = clap::value_parser!(u64).range(1..=MAX_ROWS))]
    monthly_list: Option<u64>,
    /// A public governance key generated elsewhere (`interlock key generate --governance`). Default:
    /// generate a key in the directory `governance`.
    #[arg(long, value_name = "FILE")]
    governance_key: Option<PathBuf>,
    /// A public recovery key, generated elsewhere in the same way. It can replace a lost governance key.
    #[arg(long, value_name = "FILE")]
    recovery_key: Option<PathBuf>,
    /// Write the production settings. Needs --governance-key, --recovery-key, --borrower-contact,
    /// --country and --time-zone.
    #[arg(long)]
    pub(super) production: bool,
    /// With --production: the time zone of dates shown to borrowers, such as Asia/Shanghai.
    #[arg(long, value_name = "ZONE", requires = "production", value_parser = values::time_zone)]
    time_zone: Option<String>,
    /// With --production: the loopback address for metrics. Default: 127.0.0.1:9100.
    #[arg(long, value_name = "IP:PORT", requires = "production", value_parser = values::loopback)]
    metrics_listen: Option<SocketAddr>,
    /// The directory to create for the node. Default: the member's id.
    #[arg(long, value_name = "DIR", conflicts_with = "service")]
    pub(super) dir: Option<PathBuf>,
    /// Use the packaged service's directories, /etc/interlock and /var/lib/interlock. When run as
    /// root, new files are owned by the service user.
    #[arg(long)]
    service: bool,
}

/// A new member of which nothing is written yet. All that can be checked has been.
pub(super) struct NewMember {
    pub line: MemberLine,
    pub files: NodeFiles,
    /// Where its new governance key goes; none: it was made elsewhere.
    pub governance: Option<PathBuf>,
    /// The contact for borrowers, if the charter's rules are too old to hold it.
    local_contact: Option<String>,
    pub country: Option<Country>,
    production: Option<SettingInputs>,
    keys: Vec<NewKey>,
    owner: Option<Owner>,
}

struct NewKey {
    directory: PathBuf,
    name: &'static str,
    seed: Secret,
}

impl MemberArgs {
    /// Where the node's files are, or will be; none: nobody has said it yet.
    pub(super) fn files(&self) -> Option<NodeFiles> {
        if self.service {
            return Some(NodeFiles::service());
        }
        let named = || self.member.map(|id| PathBuf::from(id.as_str()));
        self.dir.clone().or_else(named).map(NodeFiles::of)
    }

    /// Whether the options give the member's id and address, so that neither needs a prompt.
    pub(super) const fn is_named(&self) -> bool {
        self.member.is_some() && self.address.is_some()
    }

    /// Asks for what is missing, checks everything, and makes keys. `charter` is that of the consortium, if there
    /// is one.
    pub(super) fn prepare(self, charter: Option<&Charter>) -> anyhow::Result<NewMember> {
        self.check_production()?;

        let given = if self.service || self.dir.is_some() {
            self.files()
        } else {
            None
        };
        let is_service = given.as_ref().is_some_and(|files| files.is_service);
        let owner = if is_service {
            Owner::of_service()?
        } else {
            None
        };
        given.as_ref().map_or(Ok(()), is_free)?;
        let (governance_key, recovery_key) = self.public_keys()?;

        let files_of = |id: MemberId| {
            given
                .clone()
                .unwrap_or_else(|| NodeFiles::of(PathBuf::from(id.as_str())))
        };
        let new_id = |text: &str| {
            let id = values::new_id(text, charter)?;
            is_free(&files_of(id)).map_err(|error| error.to_string())?;
            Ok(id)
        };
        let id = match self.member {
            Some(id) => new_id(id.as_str())
                .map_err(|error| Failure::bad_input(format!("--member: {error}")))?,
            None => answer("--member", "the member's id, such as acme", new_id)?,
        };
        let address = match self.address {
            Some(address) => address,
            None => answer(
                "--address",
                "where the other members reach this node, such as node.acme.example:7100",
                values::address,
            )?,
        };

        let files = files_of(id);
        let feed = NewKey {
            directory: files.directory.clone(),
            name: "feed",
            seed: new_secret()?,
        };
        let mut line = MemberLine::new(id, address, feed.public());
        let mut keys = vec![feed];

        let governance = if governance_key.is_some() {
            None
        } else {
            Some(files.governance())
        };
        line.governance_key = governance_key;
        line.recovery_key = recovery_key;
        if let Some(directory) = governance.clone() {
            let key = NewKey {
                directory,
                name: "governance",
                seed: new_secret()?,
            };
            line.governance_key = Some(key.public());
            keys.push(key);
        }

        line.name = self.name;
        line.group = self.group;
        line.contact = self.contact;
        let mut local_contact = self.borrower_contact;
        if charter.is_none_or(|charter| charter.rules >= BORROWER_CONTACT_RULES) {
            line.borrower_contact = local_contact.take();
        }

        let flags = self
            .quota
            .flags
            .max(self.monthly_list.map_or(0, hourly_quota));
        line.set_quota(QuotaLine {
            flags,
            ..self.quota
        });

        let country = self.country;
        let metrics = self.metrics_listen.unwrap_or(METRICS);
        let state = files.relative(&files.state);
        let chosen = if self.production {
            country.zip(self.time_zone)
        } else {
            None
        };
        let production = chosen.map(|(country, time_zone)| SettingInputs {
            state,
            country,
            time_zone,
            metrics,
        });

        Ok(NewMember {
            line,
            files,
            governance,
            local_contact,
            country,
            production,
            keys,
            owner,
        })
    }

    /// Checks that `--production` has the values for which there is no safe default.
    fn check_production(&self) -> Result<(), Failure> {
        if !self.production {
            return Ok(());
        }
        check_system(std::env::consts::OS)?;

        let absent = [
            self.governance_key
                .is_none()
                .then_some("--governance-key FILE"),
            self.recovery_key.is_none().then_some("--recovery-key FILE"),
            self.borrower_contact
                .is_none()
                .then_some("--borrower-contact TEXT"),
            self.country.is_none().then_some("--country CODE"),
            self.time_zone.is_none().then_some("--time-zone ZONE"),
        ];
        let absent = absent.into_iter().flatten().collect::<Vec<_>>().join(", ");
        if !absent.is_empty() {
            let guide = manual::PRODUCTION;
            return Err(Failure::usage(format!(
                "--production also needs {absent}: see {guide}"
            )));
        }

        // Prometheus' node exporter has the same default port.
        let metrics = self.metrics_listen.unwrap_or(METRICS);
        let own = [self.address.as_deref(), self.service.then_some(API_ADDRESS)];
        let is_own = own
            .into_iter()
            .flatten()
            .any(|it| it.parse::<SocketAddr>() == Ok(metrics));
        if is_own
            || TcpListener::bind(metrics).is_err_and(|it| it.kind() == io::ErrorKind::AddrInUse)
        {
            return Err(Failure::usage(format!(
                "{metrics} is in use: choose another address for metrics with --metrics-listen"
            )));
        }
        Ok(())
    }

    /// Refuses production options that an existing node would silently ignore.
    pub(super) fn check_existing(&self, files: &NodeFiles) -> Result<(), Failure> {
        if self.production {
            check_system(std::env::consts::OS)?;
        }
        let lacks_settings = || {
            Config::load(&files.config())
                .is_ok_and(|config| missing(&config).iter().any(|it| it.is_required()))
        };
        let ignored = [
            (self.production && lacks_settings()).then_some("--production"),
            self.recovery_key.is_some().then_some("--recovery-key"),
            self.time_zone.is_some().then_some("--time-zone"),
            self.metrics_listen.is_some().then_some("--metrics-listen"),
        ];
        let Some(option) = ignored.into_iter().flatten().next() else {
            return Ok(());
        };
        Err(Failure::usage(format!(
            "{option} applies only to a new node, so leave it out. To see what this node lacks, run: {} --production",
            files.doctor_command()
        )))
    }

    /// Reads the governance key and the recovery key.
    fn public_keys(&self) -> anyhow::Result<(Option<PublicKey>, Option<PublicKey>)> {
        let governance = self.governance_key.as_deref();
        let recovery = self.recovery_key.as_deref();
        let governance = governance.map(public_key::read).transpose()?;
        let recovery = recovery.map(public_key::read).transpose()?;
        if recovery.is_some() && recovery == governance {
            let why = "--recovery-key: expected a second key, got the governance key";
            return Err(Failure::bad_input(why).into());
        }
        Ok((governance, recovery))
    }
}

impl NewKey {
    fn public(&self) -> PublicKey {
        SigningKey::from_seed(*self.seed).public()
    }

    fn write(&self, new: &mut NewFiles) -> anyhow::Result<()> {
        let Self {
            directory,
            name,
            seed,
        } = self;
        new.directory(directory)?;
        new.file(&directory.join(format!("{name}.key")), |path| {
            write_secret(path, seed)
        })?;
        let public = format!("{}\n", self.public());
        new.file(&directory.join(format!("{name}.pub")), |path| {
            write_public(path, &public)
        })
    }
}

impl NewMember {
    /// Writes all of it, or nothing: keys, what `others` writes, and the configuration.
    pub(super) fn write(
        &self,
        others: impl FnOnce(&mut NewFiles) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        let mut new = NewFiles::of(self.owner);
        let write = |new: &mut NewFiles| {
            new.directory(&self.files.state)?;
            self.keys.iter().try_for_each(|key| key.write(new))?;
            others(new)?;
            // The last one: where it is, there is a node.
            new.file(&self.files.config(), |path| {
                write_public(path, &self.configuration())
            })
        };

        write(&mut new).and_then(|()| new.keep()).map_err(|error| {
            let cause = error
                .chain()
                .find_map(|cause| cause.downcast_ref::<io::Error>());
            match cause.map(io::Error::kind) {
                Some(kind) => self.files.explain(kind, &format!("{error:#}")).into(),
                None => error,
            }
        })?;

        if let Some(SettingInputs { metrics, .. }) = &self.production {
            say(&format!(
                "wrote the production settings, with metrics on {metrics}"
            ));
            say(&format!(
                "adjust [brake] to your portfolio: it engages after {BRAKE_CUSTOMERS} customers an hour"
            ));
            let doctor = self.files.doctor_command();
            say(&format!(
                "once the node runs, create tokens, and check it: {doctor} --production"
            ));
        }
        Ok(())
    }

    fn configuration(&self) -> String {
        let files = &self.files;
        let mut text = Configuration::sample();
        text.set("", "member", self.line.id.as_str());
        if let Some(contact) = &self.local_contact {
            text.set("", "borrower_contact", contact.as_str());
        }
        if let Some(country) = self.country {
            text.set("", "country", country.code());
        }

        for (key, path) in [
            ("charter", files.charters()),
            ("feed_key", files.directory.join("feed.key")),
            ("pepper", files.pepper()),
            ("data", files.state.join("data")),
            ("last_signed", files.state.join("last-signed")),
            ("content_keys", files.state.join("content-keys")),
        ] {
            text.set_path("", key, &files.relative(&path));
        }

        text.set_path("api", "socket", &files.relative(&files.socket));
        text.set("api", "restrict_lender_names", true);
        text.set("api", "strict_input", true);
        text.set_path(
            "lookups",
            "log",
            &files.relative(&files.state.join("lookups")),
        );

        if files.is_service {
            // Only the service's user can use its socket: others call the address, with a token.
            text.set("api", "listen", API_ADDRESS);
            text.set_path("api", "tokens", &files.state.join("tokens.toml"));
        }
        if let Some(values) = &self.production {
            for setting in SETTINGS {
                text.enable(setting.table);
                text.set(setting.table, setting.key, (setting.value)(values));
            }
        }
        text.text()
    }
}

fn is_free(files: &NodeFiles) -> Result<(), Failure> {
    if !files.exist()? {
        return Ok(());
    }
    Err(Failure::bad_input(format!(
        "{} is there already: a node has one directory, and nothing is overwritten",
        files.config().display()
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_production_service_writes_only_to_its_state_directory() {
        let (files, country) = (NodeFiles::service(), Country::default());
        let (state, time_zone) = (files.relative(&files.state), "UTC".to_owned());
        let (id, key) = (
            "acme".parse().expect("a valid id"),
            SigningKey::from_seed([1; 32]),
        );
        let member = NewMember {
            line: MemberLine::new(id, "acme.example:7100".to_owned(), key.public()),
            files,
            governance: None,
            local_contact: None,
            country: Some(country),
            production: Some(SettingInputs {
                state,
                country,
                time_zone,
                metrics: METRICS,
            }),
            keys: Vec::new(),
            owner: None,
        };
        let config: Config = toml::from_str(&member.configuration()).expect("it is valid");
        assert!(missing(&config).is_empty());
        assert_eq!(config.api.listen, API_ADDRESS.parse().ok());
        for path in [config.api.tokens, config.lookups.map(|it| it.log)] {
            assert!(path.is_some_and(|it| it.starts_with(crate::service::STATE)));
        }
    }
}
