//! Nodes of the program that `INTERLOCK` names.

use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;

use interlock_client::{
    Borrower, Client, Error, IdType, Measure, Options, Time, identifier, timestamp, v1,
};
use interlock_test_support::process::run;
use interlock_test_support::program;
use tempfile::TempDir;

use crate::process::Process;
use crate::{Measures, eventually, reserve_address, write_secret};

const POLICY: &str = include_str!("../../../../node-config/policy.toml");

pub(crate) struct Node {
    pub process: Process,
    pub backend: Backend,
    pub address: SocketAddr,
    /// A token with the role `watch` only.
    pub token: String,
    home: PathBuf,
    _consortium: Arc<TempDir>,
}

/// A lender's backend. Each customer has one device, named after their reference.
#[derive(Clone)]
pub(crate) struct Backend(Client);

impl Node {
    pub(crate) async fn alone() -> Self {
        let [node] = Self::consortium(["acme"]).await;
        node
    }

    pub(crate) async fn consortium<const N: usize>(members: [&str; N]) -> [Self; N] {
        let directory = Arc::new(tempfile::tempdir().expect("a directory"));
        let entries = members.map(|member| format!("{member}={},governance", reserve_address()));
        program::found(
            &interlock(),
            directory.path(),
            POLICY,
            &["--name", "test"],
            entries,
        )
        .expect("the charter is valid");
        let mut nodes = members.map(|member| Self::start(&directory, member));
        for node in &mut nodes {
            eventually("the node signs", async || {
                let status = node.backend.0.status().await?;
                anyhow::ensure!(status.not_signing.is_none(), "{:?}", status.not_signing);
                anyhow::ensure!(status.readiness.ready, "it is degraded");
                Ok(())
            })
            .await;
            let roles = vec![v1::Role::Watch.into()];
            let request = v1::CreateTokenRequest {
                name: "forward".into(),
                roles,
                backend: true,
                ..Default::default()
            };
            node.token = node.backend.0.call(&request).await.expect("a token").text;
        }
        nodes
    }

    fn start(consortium: &Arc<TempDir>, member: &str) -> Self {
        let (home, address) = (consortium.path().join(member), reserve_address());
        let config = format!(
            "charter = '../charter.toml'\nmember = '{member}'\nfeed = 1\nfeed_key = 'feed.key'\n\
             pepper = '../pepper.key'\ndata = 'data'\ncountry = 'CN'\ntime_zone = 'UTC'\n\
             [api]\nsocket = 'api.sock'\nlisten = '{address}'\n"
        );
        write_secret(&home.join("node.toml"), &config);
        let command = program::node(&interlock(), &home.join("node.toml"));
        let mut process = Process::new(command, home.join("node.log"));
        process.start();
        let socket = format!("unix:{}/api.sock", home.display())
            .parse()
            .expect("an address");
        let backend = Backend(Client::connect_lazy(&socket, Options::default()).expect("a client"));
        let token = String::new();
        Self {
            process,
            backend,
            address,
            token,
            home,
            _consortium: consortium.clone(),
        }
    }

    /// Runs a command against this node, and returns its output.
    pub(crate) fn run(&self, arguments: &str) -> String {
        let mut command = program::command(&interlock());
        command
            .current_dir(&self.home)
            .args(arguments.split(' '))
            .env("INTERLOCK_NODE", "unix:api.sock");
        run(&mut command)
            .expect("the command succeeds")
            .trim()
            .to_owned()
    }

    /// Restarts the node on a restored backup, or else on an empty store. Both reject all cursors.
    pub(crate) async fn replace_store(&mut self, backup: Option<&str>) {
        self.process.kill();
        fs::remove_dir_all(self.home.join("data")).expect("the store exists");
        if let Some(backup) = backup {
            self.run(&format!("store restore --backup {backup} --data data"));
        }
        self.process.start();
        eventually("the node answers", async || self.backend.0.status().await).await;
    }

    /// Each customer's measure, from calls that the forwarder does not use.
    pub(crate) async fn measures(&self) -> Result<Measures, Error> {
        let mut measures = Measures::new();
        let request = v1::ListCustomersRequest::default();
        let customers = self.backend.0.all(request, |page| page.customers).await?;
        for v1::KnownCustomer { reference, .. } in customers {
            let account = self
                .backend
                .0
                .explain(Borrower::customer(&reference), None)
                .await?;
            measures.insert(reference, account.decision.apply.to_string());
        }
        Ok(measures)
    }

    /// Registers customers under a measure.
    pub(crate) async fn register(&self, references: &[&str], measure: Measure) {
        for reference in references {
            self.backend
                .add(reference, reference)
                .await
                .expect("the node accepts the customer");
            if measure != Measure::None {
                self.set(reference, measure).await;
            }
        }
    }

    pub(crate) async fn set(&self, reference: &str, measure: Measure) {
        self.backend
            .impose(reference, measure, 3_600)
            .await
            .expect("the node accepts the override");
    }

    pub(crate) async fn remove(&self, reference: &str) {
        self.backend
            .remove(reference)
            .await
            .expect("the node removes the customer");
    }
}

impl Backend {
    pub(crate) async fn add(&self, reference: &str, device_of: &str) -> Result<(), Error> {
        let identifiers = vec![identifier(IdType::Device, device(device_of))];
        let customer = v1::Customer {
            reference: reference.into(),
            identifiers,
            group: "retail".into(),
        };
        let request = v1::AddCustomersRequest {
            customers: vec![customer],
            ..Default::default()
        };
        self.0.call(&request).await.map(drop)
    }

    pub(crate) async fn remove(&self, reference: &str) -> Result<(), Error> {
        let request = v1::RemoveCustomersRequest {
            references: vec![reference.into()],
        };
        self.0.call(&request).await.map(drop)
    }

    pub(crate) async fn impose(
        &self,
        reference: &str,
        measure: Measure,
        seconds: i64,
    ) -> Result<(), Error> {
        let until =
            Time::from_micros(jiff::Timestamp::now().as_microsecond() + seconds * 1_000_000);
        let request = v1::OverrideRequest {
            borrower: Some(Borrower::customer(reference).into()),
            measure: measure.number().into(),
            until: until.map(timestamp),
            by: "li".into(),
            why: "a test".into(),
            ..Default::default()
        };
        self.0.override_measure(request).await.map(drop)
    }
}

pub(crate) fn device(reference: &str) -> String {
    format!("device-{}", interlock_record::hex(reference.as_bytes()))
}

fn interlock() -> PathBuf {
    std::env::var_os("INTERLOCK")
        .expect("crates/forward/test sets INTERLOCK")
        .into()
}
