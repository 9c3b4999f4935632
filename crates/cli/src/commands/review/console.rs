//! `interlock console`: the web console, in a process of its own.

use std::net::SocketAddr;
use std::path::PathBuf;

use anyhow::{Context as _, Result};
use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::read_text;
use interlock_client::NodeAddress;
use interlock_console::{Config, Error, Transport};
use interlock_i18n::Language;
use interlock_node_server::runtime::service_manager;
use interlock_oidc::{Provider, RelyingParty};
use interlock_outbound::Proxy;
use interlock_record::Span;
use serde::Serialize;

use crate::client::{NODE_OPTION, connect_anonymously, duration};
use crate::language;
use crate::logging::{LogArgs, log_to_stderr};
use crate::output::Output;
use crate::process::{harden, stop_signal};

/// Serve the web console for staff, until SIGTERM or Ctrl-C.
///
/// People sign in with their company accounts (--sso-issuer) or their own API tokens. The console
/// has no token and stores no data, and it starts even if the node is unavailable.
/// Off loopback, it needs TLS or --behind-proxy.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock console
  interlock console --listen 0.0.0.0:8443 --public-url https://risk.acme.example:8443 \\
      --tls-certificate console.crt --tls-key console.key
  interlock console --behind-proxy --public-url https://risk.acme.example

JSON: {\"url\",\"node\"}")]
pub(crate) struct Console {
    #[arg(long = NODE_OPTION, value_name = "ADDR", help = NODE_HELP)]
    node: Option<NodeAddress>,
    /// The address to listen on; port 0 picks a free port.
    #[arg(long, value_name = "ADDR", default_value = "127.0.0.1:7300")]
    listen: SocketAddr,
    /// The URL that people open. Requests for any other host are refused. Default: from --listen.
    #[arg(long, value_name = "URL")]
    public_url: Option<String>,
    /// Serve HTTPS with this certificate chain, in PEM format.
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_certificate: Option<PathBuf>,
    /// The certificate's private key, in PEM format.
    #[arg(long, value_name = "FILE", requires = "tls_certificate")]
    tls_key: Option<PathBuf>,
    /// Serve plain HTTP to a reverse proxy that terminates TLS for --public-url.
    #[arg(long, requires = "public_url", conflicts_with = "tls_certificate")]
    behind_proxy: bool,
    /// Sign people out after this long without activity.
    #[arg(long, value_name = "DURATION", default_value = "15m", value_parser = idle_timeout)]
    idle_timeout: Span,
    /// The language until a person chooses one. Default: the browser's.
    #[arg(long, value_parser = language::parser())]
    lang: Option<Language>,
    #[command(flatten)]
    sso: Sso,
    #[command(flatten)]
    log: LogArgs,
}

#[derive(Debug, Args)]
struct Sso {
    /// Offer single sign-on with this OIDC provider. Register the public URL followed by
    /// /sso/callback as the redirect URI.
    #[arg(long = "sso-issuer", value_name = "URL", requires = "client_id")]
    issuer: Option<String>,
    /// The console's client id at the provider.
    #[arg(long = "sso-client-id", value_name = "ID", requires = "issuer")]
    client_id: Option<String>,
    /// A file with the client secret. Omit it for a public client.
    #[arg(long = "sso-secret-file", value_name = "FILE", requires = "issuer")]
    secret_file: Option<PathBuf>,
    /// The scopes to request besides openid, separated by commas.
    #[arg(long = "sso-scopes", default_value = "profile", requires = "issuer")]
    scopes: String,
    /// Add a parameter to the authorisation request. Repeat it for several.
    #[arg(long = "sso-parameter", value_name = "NAME=VALUE", value_parser = parameter, requires = "issuer")]
    parameters: Vec<(String, String)>,
    /// What the provider must ask for at each sign-in, separated by commas. If empty, it may sign
    /// people in without asking.
    #[arg(
        long = "sso-prompt",
        value_name = "PROMPTS",
        default_value = "login",
        requires = "issuer"
    )]
    prompt: String,
    /// The certificates that verify the provider's TLS, in PEM format. Default: the system's.
    #[arg(long = "sso-ca-file", value_name = "FILE", requires = "issuer")]
    ca_file: Option<PathBuf>,
    /// An HTTP proxy for requests to the provider. Default: none, whatever the environment says.
    #[arg(long = "sso-proxy", value_name = "URL", requires = "issuer")]
    proxy: Option<String>,
}

const NODE_HELP: &str = "The node's API, or a comma-separated list of a cluster's nodes. \
     Default: INTERLOCK_NODE if set, otherwise http://127.0.0.1:7200";

/// Printed once the console listens.
#[derive(Debug, Serialize)]
struct Listening<'a> {
    url: &'a str,
    node: String,
}

impl Console {
    pub(super) fn run(self, output: &mut Output) -> Result<Exit> {
        self.log.select_format()?;
        log_to_stderr("info");
        harden(false)?;
        tokio::runtime::Runtime::new()
            .context("cannot start the console's threads")?
            .block_on(self.serve(output))
    }

    async fn serve(self, output: &mut Output) -> Result<Exit> {
        let signals = stop_signal().context("cannot wait for signals")?;
        let client = connect_anonymously(self.node.clone())?;
        let node = client.address().to_string();
        let console = interlock_console::Console::bind(client, self.config()?).await;
        let console = console.map_err(|error| start_failure(&error))?;
        let url = console.url();
        let text = format!("The console is at {url}, for the node at {node}.");
        output.result_as(&Listening { url, node }, text)?;
        output.flush()?;
        service_manager::ready().await;
        let stop = async {
            signals.await;
            service_manager::stopping().await;
        };
        console.serve(stop).await?;
        Ok(Exit::Done)
    }

    fn config(self) -> Result<Config> {
        let transport = match self.tls_certificate.zip(self.tls_key) {
            Some((certificate, key)) => Transport::Tls { certificate, key },
            None if self.behind_proxy => Transport::Proxy,
            None => Transport::Plain,
        };
        Ok(Config {
            listen: self.listen,
            public_url: self.public_url,
            transport,
            idle_timeout: duration(self.idle_timeout),
            language: self.lang,
            sso: self.sso.relying_party()?,
        })
    }
}

impl Sso {
    fn relying_party(self) -> Result<Option<RelyingParty>> {
        let Some((issuer, client_id)) = self.issuer.zip(self.client_id) else {
            return Ok(None);
        };
        let proxy = self.proxy.as_deref().map(str::parse::<Proxy>).transpose();
        let proxy = proxy.map_err(|error| Failure::bad_input(format!("--sso-proxy: {error}")))?;
        let provider = Provider::new(&issuer, self.ca_file.as_deref(), proxy)
            .map_err(|error| Failure::bad_input(format!("single sign-on: {error}")))?;
        let secret = self.secret_file.as_deref().map(read_text).transpose()?;
        let client_secret = secret.map(|text| text.trim().to_owned());
        if client_secret.as_deref() == Some("") {
            return Err(Failure::bad_input("--sso-secret-file: the file is empty").into());
        }
        let list = |text: &str| {
            text.split([',', ' '])
                .filter(|it| !it.is_empty())
                .map(str::to_owned)
                .collect()
        };
        let scopes = list(&self.scopes);
        let prompt = list(&self.prompt);
        let parameters = self.parameters;
        let party = RelyingParty {
            provider,
            client_id,
            client_secret,
            scopes,
            prompt,
            parameters,
        };
        party
            .check_parameters()
            .map_err(|error| Failure::usage(format!("--sso-parameter: {error}")))?;
        Ok(Some(party))
    }
}

fn parameter(text: &str) -> Result<(String, String), &'static str> {
    let pair = text.split_once('=').filter(|(name, _)| !name.is_empty());
    pair.map(|(name, value)| (name.to_owned(), value.to_owned()))
        .ok_or("expected NAME=VALUE")
}

fn idle_timeout(text: &str) -> Result<Span, String> {
    let span = text.parse::<Span>().map_err(|error| error.to_string())?;
    if span < Span::from_secs(1) {
        Err("expected at least 1s".to_owned())
    } else {
        Ok(span)
    }
}

fn start_failure(error: &Error) -> anyhow::Error {
    let (exit, advice) = match error {
        Error::Unencrypted(_) => (
            Exit::Usage,
            ": use --tls-certificate and --tls-key, or --behind-proxy",
        ),
        Error::NoPublicUrl => (Exit::Usage, ": use --public-url"),
        Error::InvalidPublicUrl { .. } => (Exit::Usage, ""),
        Error::Certificate(_) => (Exit::BadInput, ""),
        Error::Listen(..) => (Exit::Failed, ""),
    };
    Failure::new(exit, format!("{error}{advice}")).into()
}
