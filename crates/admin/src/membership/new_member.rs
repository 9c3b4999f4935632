//! A new member: who it is, and the directory of its node, with keys and a configuration.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::PathBuf;

use crate::charter::{MemberLine, QuotaLine};
use crate::exit::Failure;
use crate::secret::{Secret, new_secret, write_public, write_secret};
use crate::{manual, public_key};
use clap::Args;
use interlock_import::loans::hourly_quota;
use interlock_node::Config;
use interlock_record::{Country, MemberId, PublicKey, SigningKey};
use interlock_rules::charter::{BORROWER_CONTACT_RULES, Charter};
use interlock_tables::MAX_ROWS;

use super::configuration::{SettingArgs, new_configuration, refusal};
use super::files::NodeFiles;
use super::new_files::NewFiles;
use super::owner::Owner;
use super::questions::answer;
use super::values;

/// The default address for metrics.
const METRICS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 7600);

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
    /// The country of identity numbers and phones that name none, such as CN, ID or KE.
    #[arg(long, value_name = "CODE")]
    country: Option<Country>,
    /// The time zone of times without an offset, and of dates shown to borrowers, such as
    /// Asia/Shanghai. Default: this machine's, unless that is UTC.
    #[arg(long, value_name = "ZONE", value_parser = values::time_zone)]
    time_zone: Option<String>,
    /// How many flags the member may raise per window; further flags are held until other members
    /// accept them.
    #[arg(long, value_name = "FLAGS/WINDOW", default_value_t = QuotaLine::DEFAULT)]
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
    /// For a real node: require --governance-key, --recovery-key and --borrower-contact.
    #[arg(long)]
    pub(super) production: bool,
    /// The directory to create for the node. Default: the member's id.
    #[arg(long, value_name = "DIR", conflicts_with = "service")]
    pub(super) dir: Option<PathBuf>,
    /// Use the packaged service's directories, /etc/interlock and /var/lib/interlock. When run as
    /// root, new files are owned by the service user.
    #[arg(long)]
    service: bool,
    #[command(flatten)]
    pub(super) settings: SettingArgs,
}

/// A new member of which nothing is written yet. All that can be checked has been.
pub(super) struct NewMember {
    pub line: MemberLine,
    pub files: NodeFiles,
    /// Where its new governance key goes; none: it was made elsewhere.
    pub governance: Option<PathBuf>,
    pub country: Country,
    /// The text of its `node.toml`.
    configuration: String,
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
    pub(super) fn prepare(mut self, charter: Option<&Charter>) -> anyhow::Result<NewMember> {
        if self.production {
            self.check_production()?;
            self.settings.metrics_listen.get_or_insert(METRICS);
        }
        self.check_metrics()?;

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
        let address = match self.address.take() {
            Some(address) => address,
            None => answer(
                "--address",
                "where the other members reach this node, such as node.acme.example:7100",
                values::address,
            )?,
        };
        let (country, time_zone) = self.locale()?;

        let files = files_of(id);
        let mut configuration = new_configuration(&files, id, country, &time_zone)?;
        self.settings.apply(&files, &mut configuration)?;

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
        if charter.is_none_or(|charter| charter.rules >= BORROWER_CONTACT_RULES) {
            line.borrower_contact = self.borrower_contact;
        } else if let Some(contact) = self.borrower_contact {
            configuration["borrower_contact"] = toml_edit::value(contact);
        }

        let flags = self
            .quota
            .flags
            .max(self.monthly_list.map_or(0, hourly_quota));
        line.set_quota(QuotaLine {
            flags,
            ..self.quota
        });

        Ok(NewMember {
            line,
            files,
            governance,
            country,
            configuration: configuration.to_string(),
            keys,
            owner,
        })
    }

    /// The node's country and time zone. Asks for what is missing.
    fn locale(&self) -> anyhow::Result<(Country, String)> {
        let country = match self.country {
            Some(country) => country,
            None => answer(
                "--country",
                "the country in which you lend, such as CN, ID or KE",
                |text| text.parse().map_err(|error| format!("{error}")),
            )?,
        };
        let time_zone = match self.time_zone.clone().or_else(values::local_time_zone) {
            Some(time_zone) => time_zone,
            None => answer(
                "--time-zone",
                "the time zone in which you lend, such as Asia/Shanghai",
                |text| values::time_zone(text).map_err(str::to_owned),
            )?,
        };
        Ok((country, time_zone))
    }

    fn check_production(&self) -> Result<(), Failure> {
        check_system(std::env::consts::OS)?;

        let absent = [
            self.governance_key
                .is_none()
                .then_some("--governance-key FILE"),
            self.recovery_key.is_none().then_some("--recovery-key FILE"),
            self.borrower_contact
                .is_none()
                .then_some("--borrower-contact TEXT"),
        ];
        let absent = absent.into_iter().flatten().collect::<Vec<_>>().join(", ");
        if !absent.is_empty() {
            let guide = manual::PRODUCTION;
            return Err(Failure::usage(format!(
                "--production also needs {absent}: see {guide}"
            )));
        }
        Ok(())
    }

    /// Refuses an address for metrics that is taken, as by another node on this machine.
    fn check_metrics(&self) -> Result<(), Failure> {
        let Some(metrics) = self.settings.metrics_listen else {
            return Ok(());
        };
        let is_own = self.address == Some(metrics.to_string())
            || self.settings.api_address(self.service) == Some(metrics);
        if is_own
            || TcpListener::bind(metrics).is_err_and(|it| it.kind() == io::ErrorKind::AddrInUse)
        {
            return Err(Failure::usage(format!(
                "{metrics} is in use: choose another address for metrics with --metrics-listen"
            )));
        }
        Ok(())
    }

    /// Applies the settings to an existing node, and refuses options that it would silently ignore.
    pub(super) fn update(&self, files: &NodeFiles) -> anyhow::Result<()> {
        let path = files.config();
        let config =
            Config::load(&path).map_err(|error| Failure::bad_input(format!("{error:#}")))?;
        let only_new = |option: &str, step: &str| {
            Err(Failure::usage(format!("{option} applies only to a new node: {step}")).into())
        };

        let path = path.display();
        if let Some(country) = self.country
            && country != config.country
        {
            return only_new(
                "--country",
                &format!("set country = \"{country}\" in {path}"),
            );
        }
        if let Some(zone) = &self.time_zone
            && config.time_zone.iana_name() != Some(zone)
        {
            return only_new(
                "--time-zone",
                &format!("set time_zone = \"{zone}\" in {path}"),
            );
        }
        if self.recovery_key.is_some() {
            return only_new(
                "--recovery-key",
                "run `interlock charter propose --recovery-key`",
            );
        }
        self.settings.update(files)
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
                write_public(path, &self.configuration)
            })?;
            Config::load_file(&self.files.config()).map_err(|error| refusal(&error))?;
            anyhow::Ok(())
        };

        write(&mut new).and_then(|()| new.keep()).map_err(|error| {
            let cause = error
                .chain()
                .find_map(|cause| cause.downcast_ref::<io::Error>());
            match cause.map(io::Error::kind) {
                Some(kind) => self.files.explain(kind, &format!("{error:#}")).into(),
                None => error,
            }
        })
    }
}

/// Refuses `--production` on macOS, where the store is built without `F_FULLFSYNC`.
pub(in crate::commands::operator) fn check_system(os: &str) -> Result<(), Failure> {
    if os == "macos" {
        return Err(Failure::usage(
            "--production needs Linux: on macOS, a power cut can lose acknowledged writes. To evaluate Interlock, run: interlock dev",
        ));
    }
    Ok(())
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
    fn macos_is_for_evaluation_only() {
        assert!(check_system("linux").is_ok());
        assert!(check_system("macos").is_err());
    }
}
