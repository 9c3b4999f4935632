//! The options and questions about a new member, which `init` and `join` share.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::PathBuf;

use anyhow::Result;
use clap::Args;
use interlock_admin::charter::QuotaLine;
use interlock_admin::exit::{Failure, bad_input};
use interlock_admin::membership::{MemberDetails, NewMember, NodeFiles, Settings};
use interlock_admin::service::check_system;
use interlock_admin::{manual, public_key};
use interlock_import::loans::hourly_quota;
use interlock_node::Config;
use interlock_node::config::Amount;
use interlock_record::{Country, MemberId, PublicKey};
use interlock_rules::charter::Charter;
use interlock_tables::MAX_ROWS;
use itertools::Itertools as _;

use super::questions::answer;
use super::values;
use crate::exit::say;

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
    #[arg(long, conflicts_with = "service")]
    pub(super) dir: Option<PathBuf>,
    /// Use the packaged service's directories, /etc/interlock and /var/lib/interlock. When run as
    /// root, new files are owned by the service user.
    #[arg(long)]
    service: bool,
    #[command(flatten)]
    pub(super) settings: SettingArgs,
}

/// Settings that may not be known yet when a node is created.
#[derive(Debug, Default, Args)]
#[command(next_help_heading = "Settings (`join` also applies them to an existing node)")]
pub(super) struct SettingArgs {
    /// The address of the API, for your backend. Other than loopback, it needs a certificate.
    /// Default: only a socket, and with --service 127.0.0.1:7200.
    #[arg(long, value_name = "IP:PORT")]
    api_listen: Option<SocketAddr>,
    /// The API's TLS certificate chain, in PEM. The node reads it from this place.
    #[arg(long, value_name = "FILE", requires = "api_key")]
    api_certificate: Option<PathBuf>,
    /// That certificate's private key, in PEM.
    #[arg(long, value_name = "FILE", requires = "api_certificate")]
    api_key: Option<PathBuf>,
    /// The table that `interlock counter init` printed for the members.
    #[arg(long, value_name = "FILE")]
    pub counter_table: Option<PathBuf>,
    /// Arrears below this amount, in your currency, raise no flag. Default: 1.
    #[arg(long, value_name = "AMOUNT")]
    min_overdue_amount: Option<Amount>,
    /// The loopback address for metrics. Default: none, and with --production 127.0.0.1:7600.
    #[arg(long, value_name = "IP:PORT", value_parser = values::loopback)]
    metrics_listen: Option<SocketAddr>,
}

impl SettingArgs {
    fn values(&self) -> Settings {
        Settings {
            api_listen: self.api_listen,
            api_certificate: self.api_certificate.clone(),
            api_key: self.api_key.clone(),
            counter_table: self.counter_table.clone(),
            min_overdue_amount: self.min_overdue_amount,
            metrics_listen: self.metrics_listen,
        }
    }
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
    pub(super) fn prepare(mut self, charter: Option<&Charter>) -> Result<NewMember> {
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
        given.as_ref().map_or(Ok(()), NodeFiles::check_free)?;
        let (governance_key, recovery_key) = self.public_keys()?;

        let files_of = |id: MemberId| {
            given
                .clone()
                .unwrap_or_else(|| NodeFiles::of(PathBuf::from(id.as_str())))
        };
        let new_id = |text: &str| {
            let id = values::new_id(text, charter)?;
            files_of(id)
                .check_free()
                .map_err(|error| error.to_string())?;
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

        let flags = self
            .quota
            .flags
            .max(self.monthly_list.map_or(0, hourly_quota));
        let details = MemberDetails {
            id,
            address,
            group: self.group,
            name: self.name,
            contact: self.contact,
            borrower_contact: self.borrower_contact,
            country,
            time_zone,
            quota: QuotaLine {
                flags,
                ..self.quota
            },
            governance_key,
            recovery_key,
        };
        NewMember::prepare(details, files_of(id), &self.settings.values(), charter)
    }

    /// The node's country and time zone. Asks for what is missing.
    fn locale(&self) -> Result<(Country, String)> {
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
        let absent = absent.iter().flatten().join(", ");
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
            || self.settings.values().api_address(self.service) == Some(metrics);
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
    pub(super) fn update(&self, files: &NodeFiles) -> Result<()> {
        let path = files.config();
        let config = Config::load(&path).map_err(bad_input)?;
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
        if self.settings.values().update(files)? {
            say(&format!(
                "updated {path}, which the node reads when it starts"
            ));
        }
        Ok(())
    }

    /// Reads the governance key and the recovery key.
    fn public_keys(&self) -> Result<(Option<PublicKey>, Option<PublicKey>)> {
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
