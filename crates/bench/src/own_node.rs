//! A node whose API is also at an address, with TLS and for holders of a token.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use clap::Args;
use interlock_wire::v1::access_client::AccessClient;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::{CreateTokenRequest, GetStatusRequest, Role};
use rcgen::{CertificateParams, KeyPair};
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint};

use crate::api::connect;
use crate::heal::Process;

/// How long the node may take until it signs.
const PATIENCE: Duration = Duration::from_secs(120);

/// The node that a benchmark starts.
#[derive(Debug, Args)]
pub(crate) struct OwnNodeArgs {
    /// The node's configuration; the node must not be running.
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// The program.
    #[arg(long, value_name = "FILE")]
    pub interlock: PathBuf,
    /// A free loopback port, at which the node listens with TLS.
    #[arg(long)]
    port: u16,
}

pub(crate) struct OwnNode {
    /// Its Unix socket.
    pub socket: PathBuf,
    address: String,
    certificate: String,
    /// What the holder of a token sends.
    pub token: MetadataValue<Ascii>,
    _process: Process,
}

impl OwnNode {
    /// Starts the node, and creates a token with `role`.
    pub(crate) async fn start(args: &OwnNodeArgs, role: Role) -> anyhow::Result<Self> {
        let OwnNodeArgs { config, interlock, port } = args;
        let home = config.parent().context("expected a configuration in a directory")?;
        let key = KeyPair::generate()?;
        let certificate = CertificateParams::new(vec!["127.0.0.1".to_owned()])?;
        let certificate = certificate.self_signed(&key)?.pem();
        std::fs::write(home.join("api.crt"), &certificate)?;
        std::fs::write(home.join("api.key"), key.serialize_pem())?;
        let api = format!(
            "\nlisten = \"127.0.0.1:{port}\"\ntokens = \"tokens.toml\"\ncertificate = \"api.crt\"\nkey = \"api.key\"\nsocket = "
        );
        let text = std::fs::read_to_string(config)?;
        ensure!(text.contains("\nsocket = "), "expected a node with a socket");
        let with_tls = home.join("with-tls.toml");
        std::fs::write(&with_tls, text.replacen("\nsocket = ", &api, 1))?;

        let process = Process::start(interlock, &with_tls)?;
        let socket = home.join("interlock.sock");
        let begun = Instant::now();
        let token = loop {
            match new_token(&socket, role).await {
                Ok(token) => break token,
                Err(error) if begun.elapsed() > PATIENCE => {
                    let log = std::fs::read_to_string(with_tls.with_extension("log"))?;
                    return Err(error.context(format!("the node does not start:\n{log}")));
                }
                Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
            }
        };
        let address = format!("https://127.0.0.1:{port}");
        Ok(Self { socket, address, certificate, token, _process: process })
    }

    /// The socket as clients name it.
    pub(crate) fn url(&self) -> String {
        format!("unix:{}", self.socket.display())
    }

    /// A connection with TLS.
    pub(crate) async fn encrypted(&self) -> anyhow::Result<Channel> {
        let trusted = Certificate::from_pem(&self.certificate);
        let tls = ClientTlsConfig::new().ca_certificate(trusted);
        Ok(Endpoint::from_shared(self.address.clone())?.tls_config(tls)?.connect().await?)
    }
}

/// A token with one role, once the node signs.
async fn new_token(socket: &Path, role: Role) -> anyhow::Result<MetadataValue<Ascii>> {
    let channel = connect(&format!("unix:{}", socket.display())).await?;
    let status = OperatorClient::new(channel.clone()).get_status(GetStatusRequest {}).await?;
    let why = status.into_inner().not_signing;
    ensure!(why.is_empty(), "the node does not sign: {why}");
    let asked = CreateTokenRequest {
        name: "bench".to_owned(),
        roles: vec![role.into()],
        ..Default::default()
    };
    let created = AccessClient::new(channel).create_token(asked).await?.into_inner();
    Ok(format!("Bearer {}", created.text).parse()?)
}
