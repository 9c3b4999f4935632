//! One node process for each lender, with stepped clocks, and the operators' work on them.

mod charters;
mod counter;
mod keys;
mod siblings;
mod target;

use std::collections::BTreeMap;

use interlock_rules::charter::COUNTER_RULES;
use interlock_test_support::program::{found, write_secret};
use interlock_wire::v1;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::stepping_client::SteppingClient;
use prost_types::Timestamp;
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use tempfile::TempDir;
use tonic::transport::Channel;

pub(super) use self::charters::Proposal;
use self::counter::LocalCounter;
use self::siblings::Siblings;
pub(super) use self::target::Target;
use super::cast::{LENDERS, Lender};
use super::history::{Machine, Op};
use super::model::{JOURNAL_RETENTION, KEY_RETENTION, policy};
use crate::soon;
use crate::support::governed::word;
use crate::support::node::{Node, program_at};
use crate::support::process::reserve_address;

/// 2100-01-01. The command line compares times with the system clock, so histories lie in the future.
pub(super) const START: i64 = 4_102_444_800;

/// Every feed's quota. Its window is shorter than the time between two operations.
pub(super) const QUOTA: u8 = 100;
pub(super) const QUOTA_WINDOW: i64 = 30;

/// Shorter than the time between two operations, so that every report signs a flag.
pub(super) const RENEW_ALWAYS: &str = "loans.renew_every = '1s'\n";

/// A time of the model, for a request.
pub(super) fn timestamp(time: i64) -> Timestamp {
    Timestamp {
        seconds: START + time,
        nanos: 0,
    }
}

pub(super) struct Cluster<'a> {
    pub(super) target: &'a Target,
    nodes: [Node; 3],
    siblings: Option<Siblings>,
    counter: Option<LocalCounter>,
    channels: [Option<Channel>; 3],
    now: i64,
    newest_epoch: u32,
    charter_version: u32,
    undialable: Option<Lender>,
    trimming: Option<Lender>,
    /// Further lines of each lender's configuration.
    settings: BTreeMap<Lender, String>,
    /// The tokens of each lender's clerks, by name.
    clerks: BTreeMap<Lender, BTreeMap<&'static str, String>>,
    seed: u64,
    dir: TempDir,
}

impl<'a> Cluster<'a> {
    /// Founds the consortium as a history's first operation asks.
    pub(super) async fn start(target: &'a Target, seed: u64, first: Op, now: i64) -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let (mut addresses, mut siblings) = (target.addresses.clone(), None);
        if target.has_siblings {
            // The previous history's balancer may still be listening.
            addresses[Lender::Acme as usize] = reserve_address();
            siblings = Some(Siblings::new(dir.path(), &addresses[Lender::Acme as usize]).await);
        }
        let nodes = LENDERS.map(|it| {
            Node::new(
                it.name(),
                dir.path().join(it.name()),
                addresses[it as usize].clone(),
            )
        });
        let mut this = Self {
            target,
            nodes,
            siblings,
            counter: None,
            channels: Default::default(),
            now,
            newest_epoch: 1,
            charter_version: 1,
            undialable: None,
            trimming: None,
            settings: BTreeMap::new(),
            clerks: BTreeMap::new(),
            seed,
            dir,
        };
        this.found(match first {
            Op::UseCounter => COUNTER_RULES,
            Op::Rules3 => 3,
            _ => 2,
        });
        if first == Op::UseCounter {
            this.add_counter().await;
        }
        this.launch(&LENDERS, 1).await;
        this
    }

    fn found(&self, rules: u32) {
        let (dir, has_counter) = (self.dir.path(), rules == COUNTER_RULES);
        let counter_key = dir.join("counter.key");
        self.write_secret("counter.key", &counter::SECRET);
        let mut options = vec!["--name", "test"];
        if has_counter {
            options.extend(["--counter-key", word(&counter_key)]);
        }

        let terms = format!("governance,quota={QUOTA}/{QUOTA_WINDOW}s");
        let members = self
            .nodes
            .iter()
            .map(|it| format!("{}={},{terms}", it.name, it.address));
        self.write_pepper("pepper.key");
        found(
            &self.target.program,
            dir,
            &policy::text(rules.min(3), policy::Thresholds::Usual, has_counter),
            &options,
            members,
        )
        .expect("the charter is valid");
        std::fs::rename(dir.join("pepper.key"), dir.join("pepper.1")).expect("the pepper exists");
        let charter = std::fs::read_to_string(dir.join("charter.toml"));
        let mut charter: toml_edit::DocumentMut = charter
            .expect("the charter was written")
            .parse()
            .expect("the charter is TOML");
        charter["rules"] = toml_edit::value(i64::from(rules));
        charter["limits"]["min_keep"] = toml_edit::value("1ms");
        self.write("charter.toml", charter.to_string());
    }

    fn write_pepper(&self, file: &str) {
        let pepper = Sha256::digest(format!("{} {}", self.seed, self.newest_epoch));
        self.write_secret(file, &pepper);
    }

    fn write_secret(&self, file: &str, secret: &[u8]) {
        write_secret(&self.dir.path().join(file), &interlock_record::hex(secret));
    }

    pub(super) fn write(&self, file: &str, text: String) {
        std::fs::write(self.dir.path().join(file), text).expect("the directory is writable");
    }

    /// Runs the program in the cluster's directory, against a lender's node.
    fn run(&self, lender: Lender, token: Option<&str>, arguments: &str) -> tonic::Result<String> {
        let mut command = program_at(&self.target.program);
        command.envs(token.map(|it| ("INTERLOCK_TOKEN", it)));
        let api = self.siblings_of(lender).and_then(Siblings::api);
        let api = api.unwrap_or_else(|| self.nodes[lender as usize].api());
        command.current_dir(&self.dir).env("INTERLOCK_NODE", api);
        command.args(shlex::split(arguments).expect("quotes are balanced"));
        let output = command.output().expect("the program starts");
        if !output.status.success() {
            return Err(tonic::Status::unknown(format!(
                "interlock {arguments}: {output:?}"
            )));
        }
        Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
    }

    fn operate(&self, arguments: &str) -> String {
        self.run(Lender::Acme, None, arguments)
            .expect("an operator's command succeeds")
    }

    pub(super) fn cli(&self, lender: Lender, arguments: &str) -> tonic::Result<Value> {
        let output = self.run(lender, None, &format!("-o json {arguments}"))?;
        Ok(serde_json::from_str(&output).expect("the output is JSON"))
    }

    pub(super) fn cli_as(&self, lender: Lender, clerk: &str, arguments: &str) -> tonic::Result<()> {
        self.run(lender, Some(self.token(lender, clerk)), arguments)
            .map(drop)
    }

    pub(super) fn token(&self, lender: Lender, clerk: &str) -> &str {
        &self.clerks[&lender][clerk]
    }

    /// Gives two people tokens with every role, unless they have them. They begin as backends' tokens, so their
    /// writes wait only if marking them works.
    pub(super) fn hire_clerks(&mut self, lender: Lender) {
        if self.clerks.contains_key(&lender) {
            return;
        }
        let roles = "lookup,watch,flag,apply,dispute,review,govern";
        let create = |name| {
            let create = format!("token create --name {name} --backend --role {roles}");
            let token = self.run(lender, None, &create).expect("the name is free");
            self.run(lender, None, &format!("token mark {name} --person {name}"))
                .expect("the token exists");
            token
        };
        let tokens = ["clerk", "checker"].map(|name| (name, create(name)));
        self.clerks.insert(lender, tokens.into());
    }

    pub(super) fn channel(&self, lender: Lender) -> Channel {
        let channel = self.siblings_of(lender).map(Siblings::channel);
        channel
            .or_else(|| self.channels[lender as usize].clone())
            .expect("the node is running")
    }

    /// Kills nodes, and starts them with the peppers from `oldest_epoch` on.
    pub(super) async fn restart(&mut self, lenders: &[Lender], oldest_epoch: u32) {
        for lender in lenders {
            self.kill(*lender);
        }
        self.launch(lenders, oldest_epoch).await;
    }

    /// Moves the firewall to this lender's node.
    pub(super) async fn make_undialable(&mut self, lender: Lender) {
        let previous = self.undialable.replace(lender).filter(|it| *it != lender);
        let lenders: Vec<_> = previous.into_iter().chain([lender]).collect();
        self.restart(&lenders, 1).await;
    }

    pub(super) async fn shorten_retention(&mut self, lender: Lender) {
        self.trimming = Some(lender);
        self.restart(&[lender], 1).await;
    }

    pub(super) async fn restart_with(&mut self, lender: Lender, settings: String) {
        self.settings.insert(lender, settings);
        self.restart(&[lender], 1).await;
    }

    /// Kills all nodes and starts one.
    pub(super) async fn start_alone(&mut self, lender: Lender) {
        for lender in LENDERS {
            self.kill(lender);
        }
        self.start_nodes(&[lender], 1).await;
    }

    /// Replaces a node's store with a backup, and starts the node again.
    pub(super) async fn restore(&mut self, lender: Lender, backup: &str, machine: Machine) {
        let node = &mut self.nodes[lender as usize];
        node.kill();
        std::fs::remove_dir_all(node.path("data")).expect("the store exists");
        for file in std::fs::read_dir(&node.home)
            .expect("the directory exists")
            .flatten()
        {
            let name = file.file_name();
            if machine == Machine::New && name.to_string_lossy().starts_with("last-signed") {
                std::fs::remove_file(file.path()).expect("the directory is writable");
            }
        }
        self.operate(&format!(
            "store restore --backup {backup} --data {}/data",
            lender.name()
        ));
        self.launch(&[lender], 1).await;
    }

    pub(super) fn kill(&mut self, lender: Lender) {
        self.nodes[lender as usize].kill();
        if let (Lender::Acme, Some(siblings)) = (lender, &mut self.siblings) {
            siblings.kill();
        }
    }

    /// Starts a killed node once the others have the same records. Does not wait for it to connect.
    pub(super) async fn revive(&mut self, lender: Lender) {
        let others: Vec<_> = self
            .nodes
            .iter()
            .filter(|node| node.name != lender.name())
            .collect();
        crate::support::governed::alike(&others).await;
        self.start_nodes(&[lender], 1).await;
    }

    pub(super) async fn launch(&mut self, lenders: &[Lender], oldest_epoch: u32) {
        self.start_nodes(lenders, oldest_epoch).await;
        self.connected().await;
    }

    async fn start_nodes(&mut self, lenders: &[Lender], oldest_epoch: u32) {
        let peppers =
            (oldest_epoch..=self.newest_epoch).map(|it| format!("{it} = '../pepper.{it}'"));
        let (peppers, now) = (peppers.collect::<Vec<_>>().join(", "), timestamp(self.now));
        let counter = self.counter.as_ref().map_or_default(LocalCounter::setting);
        for lender in lenders {
            let (name, keys) = (lender.name(), self.key_settings(*lender));
            let has_siblings = self.siblings_of(*lender).is_some();
            let listen = if self.undialable == Some(*lender) && !has_siblings {
                format!("listen = '{}'\n", self.target.hidden_address)
            } else {
                String::new()
            };
            let retention = if self.trimming == Some(*lender) {
                format!(
                    "retention = {{ journal = '{JOURNAL_RETENTION}s', idempotency_keys = '{KEY_RETENTION}s' }}\n"
                )
            } else {
                String::new()
            };
            let settings = self
                .settings
                .get(lender)
                .map_or(RENEW_ALWAYS, String::as_str);
            let config = format!(
                "{keys}{listen}{retention}{settings}{counter}member = '{name}'\n\
                 pepper = {{ {peppers} }}\ndata = 'data'\ncountry = 'CN'\ntime_zone = 'UTC'\n\
                 seen_every = '36500d'\nretention_every = '36500d'\nlocal.groups.good = 'OBSERVE'\n\
                 clock.stands_at = '{now}'\napi.socket = 'interlock.sock'\napi.tokens = 'tokens.toml'\n"
            );
            if has_siblings {
                self.start_siblings(&config).await;
                continue;
            }
            self.write(&format!("{name}/node.toml"), config);
            self.nodes[*lender as usize].start_program(&self.target.program);
        }
        for lender in lenders {
            let node = &self.nodes[*lender as usize];
            node.answers().await;
            self.channels[*lender as usize] = Some(node.channel().await.expect("the node listens"));
        }
    }

    pub(super) async fn connected(&self) {
        self.elected().await;
        for node in &self.nodes {
            node.connected_to(|_| true).await;
        }
    }

    pub(super) async fn status(&self, lender: Lender) -> tonic::Result<v1::GetStatusResponse> {
        let mut operator = OperatorClient::new(self.channel(lender));
        Ok(operator
            .get_status(v1::GetStatusRequest {})
            .await?
            .into_inner())
    }

    /// Waits until every node has every record, then sets the clocks.
    pub(super) async fn settle(&mut self, to: i64) -> tonic::Result<()> {
        let mut heads = Vec::new();
        for lender in LENDERS {
            let frontier = self.status(lender).await?.frontier.into_iter();
            let own = frontier.filter(|head| head.member == lender.name() && head.sequence > 0);
            heads.extend(own.map(
                |v1::FeedHead {
                     member,
                     feed,
                     sequence,
                     ..
                 }| v1::KnownRecord {
                    member,
                    feed,
                    sequence,
                },
            ));
        }
        self.step(to, &heads).await?;
        self.outboxes_sent().await;
        Ok(())
    }

    pub(super) async fn step(&mut self, to: i64, after: &[v1::KnownRecord]) -> tonic::Result<()> {
        self.now = to;
        self.set_clocks(timestamp(to), after).await
    }

    /// Sets the clocks a millisecond after this time, which is after all records that were signed at it.
    pub(super) async fn step_past(&mut self, time: i64) -> tonic::Result<()> {
        self.now = time;
        self.set_clocks(
            Timestamp {
                nanos: 1_000_000,
                ..timestamp(time)
            },
            &[],
        )
        .await
    }

    async fn set_clocks(&self, to: Timestamp, after: &[v1::KnownRecord]) -> tonic::Result<()> {
        if let Some(counter) = &self.counter {
            counter.set_clock(to);
        }
        for lender in LENDERS {
            let request = v1::StepRequest {
                to: Some(to),
                after: after.to_vec(),
            };
            soon(
                "the clock moves",
                SteppingClient::new(self.channel(lender)).step(request),
            )
            .await?;
        }
        Ok(())
    }
}
