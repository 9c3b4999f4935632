//! A blacklist in CrowdSec's local API: a decision per borrower, in SQLite.
//!
//! It runs without its agent, hub and central API, so it connects to nothing.

use std::net::SocketAddr;
use std::ops::Range;
use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, ensure};
use hyper::Request;
use hyper::header::{AUTHORIZATION, USER_AGENT};
use interlock_test_support::process::Process;
use serde_json::{Value, json};

use super::{Connection, Server, listening, spawn};
use crate::harness::borrowers::Borrower;
use crate::harness::cpu::Processes;
use crate::harness::http::HttpClient;
use crate::harness::own_node::reserve_address;

/// CrowdSec expects a name and a version.
const AGENT: &str = "bench/1";
/// It needs one profile. This one matches no alert, so that alerts keep their own decisions.
const PROFILES: &str = "name: none\nfilters:\n  - \"false\"\n";

pub(super) struct CrowdSec {
    address: SocketAddr,
    /// The writer's password and the reader's API key.
    secret: String,
    /// The writer's `Authorization` header, which is valid for an hour.
    authorization: String,
    process: Process,
}

impl CrowdSec {
    pub(super) async fn start(directory: &Path) -> anyhow::Result<Self> {
        std::fs::create_dir_all(directory)?;
        let address = reserve_address()?;
        std::fs::write(directory.join("profiles.yaml"), PROFILES)?;
        std::fs::write(
            directory.join("config.yaml"),
            configuration(directory, address),
        )?;

        let secret =
            interlock_record::hex(&interlock_node_transport::system::clock::random::<16>()?);
        for arguments in [
            &[
                "machines",
                "add",
                "bench",
                "--password",
                &secret,
                "--file",
                "machine.yaml",
            ][..],
            &["bouncers", "add", "bench", "--key", &secret],
        ] {
            let mut cscli = Command::new("cscli");
            cscli
                .args(["--config", "config.yaml"])
                .args(arguments)
                .current_dir(directory);
            let ended = cscli.output().context("cannot run cscli")?;
            ensure!(
                ended.status.success(),
                "cscli: {}",
                String::from_utf8_lossy(&ended.stderr)
            );
        }

        let mut command = Command::new("crowdsec");
        command.args(["-c", "config.yaml", "-no-cs", "-no-capi"]);
        let process = spawn(&mut command, directory)?;
        let mut this = Self {
            address,
            secret,
            authorization: String::new(),
            process,
        };
        listening(&this, directory).await?;
        this.authorization = this.log_in().await?;
        Ok(this)
    }

    async fn log_in(&self) -> anyhow::Result<String> {
        let request = Request::post("/v1/watchers/login").header(USER_AGENT, AGENT);
        let body = json!({"machine_id": "bench", "password": self.secret}).to_string();
        let answer = HttpClient::tcp(self.address)
            .await?
            .json(request, body)
            .await?;
        let answer: Value = serde_json::from_str(&answer)?;
        Ok(format!(
            "Bearer {}",
            answer["token"].as_str().context("expected a token")?
        ))
    }
}

/// The write-ahead log is what Debian's package enables. With more than one connection to SQLite,
/// concurrent writes fail with "database is locked". JSON is valid YAML.
fn configuration(directory: &Path, address: SocketAddr) -> String {
    json!({
        "common": {"log_media": "stdout", "log_level": "error"},
        "config_paths": {"config_dir": directory, "data_dir": directory},
        "db_config": {
            "type": "sqlite", "db_path": directory.join("crowdsec.db"), "use_wal": true,
            "max_open_conns": 1,
        },
        "api": {"server": {
            "listen_uri": address, "log_level": "error", "profiles_path": directory.join("profiles.yaml"),
        }},
        "prometheus": {"enabled": false},
    })
    .to_string()
}

impl Server for CrowdSec {
    type Connection = LocalApi;

    async fn connect(&self) -> anyhow::Result<LocalApi> {
        Ok(LocalApi {
            client: HttpClient::tcp(self.address).await?,
            key: self.secret.clone(),
            authorization: self.authorization.clone(),
        })
    }

    fn processes(&self) -> Processes {
        Processes::one(self.process.id())
    }
}

pub(super) struct LocalApi {
    client: HttpClient,
    key: String,
    authorization: String,
}

impl Connection for LocalApi {
    async fn look_up(&mut self, borrowers: &[Borrower]) -> anyhow::Result<u64> {
        let mut listed = 0;
        for (place, borrower) in borrowers.iter().enumerate() {
            let number = borrower.id_number();
            let request = Request::get(format!("/v1/decisions?scope=borrower&value={number}"));
            let request = request
                .header(USER_AGENT, AGENT)
                .header("x-api-key", &self.key);
            let answer = self.client.json(request, String::new()).await?;
            listed |= u64::from(answer.contains(&number)) << place;
        }
        Ok(listed)
    }

    /// One alert with a decision per borrower, as `cscli decisions import` sends it.
    async fn add(&mut self, borrowers: Range<u64>) -> anyhow::Result<()> {
        let decisions = borrowers.map(Borrower).map(|borrower| {
            json!({
                "origin": "cscli", "type": "review", "scope": "borrower", "duration": "876000h",
                "value": borrower.id_number(), "scenario": borrower.case_ref(),
            })
        });
        let alerts = json!([{
            "scenario": "overdue", "scenario_hash": "", "scenario_version": "", "message": "overdue",
            "start_at": "2026-01-01T00:00:00Z", "stop_at": "2026-01-01T00:00:00Z",
            "events": [], "events_count": 1, "capacity": 0, "leakspeed": "0", "simulated": false,
            "source": {"scope": "list", "value": "overdue"},
            "decisions": decisions.collect::<Value>(),
        }]);
        let request = Request::post("/v1/alerts").header(USER_AGENT, AGENT);
        let request = request.header(AUTHORIZATION, &self.authorization);
        let ids = self.client.json(request, alerts.to_string()).await?;
        ensure!(
            serde_json::from_str::<Vec<String>>(&ids)?.len() == 1,
            "expected an alert's id"
        );
        Ok(())
    }
}
