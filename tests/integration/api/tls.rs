//! The API over TLS: for backends on other machines, with a certificate that is renewed while the node runs.

use std::path::Path;
use std::process::{Command, Output};

use interlock_test_support::ports::HOST;
use interlock_wire::v1::LookupRequest;
use interlock_wire::v1::platform_client::PlatformClient;
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair, date_time_ymd};
use rustix::process::Signal;
use tonic::transport::{Certificate, ClientTlsConfig, Endpoint, Identity};

use crate::support::calls::lookup_request;
use crate::support::commands::CONSENT;
use crate::support::consortium::Consortium;
use crate::support::metrics::metric;
use crate::support::node::{Node, program};
use crate::support::process::reserve_address;
use crate::support::tokens::{create, with_token};

/// An authority, whose certificate is in a file.
pub(crate) struct Authority(Issuer<'static, KeyPair>);

impl Authority {
    pub(crate) fn new(file: &Path) -> Self {
        let mut params = CertificateParams::new(Vec::new()).expect("no names");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().expect("a key");
        let certificate = params.self_signed(&key).expect("a certificate");
        std::fs::write(file, certificate.pem()).expect("it is ours");
        Self(Issuer::new(params, key))
    }

    /// A certificate and its key for a name, in PEM.
    pub(crate) fn certify(&self, name: &str) -> (String, String) {
        self.certify_until(2040, name)
    }

    /// As [`Self::certify`], with a certificate that ends as this year begins.
    fn certify_until(&self, year: i32, name: &str) -> (String, String) {
        let mut params = CertificateParams::new(vec![name.to_owned()]).expect("a name");
        params.not_after = date_time_ymd(year, 1, 1);
        // OpenSSL takes a certificate for self-signed that has its authority's name.
        params.distinguished_name.push(DnType::CommonName, name);
        let key = KeyPair::generate().expect("a key");
        let certificate = params.signed_by(&key, &self.0).expect("a certificate");
        (certificate.pem(), key.serialize_pem())
    }
}

/// Replaces the node's certificate as tools do that renew them.
pub(crate) fn install(node: &Node, (certificate, key): (String, String)) {
    for (name, text) in [("api.key", key), ("api.crt", certificate)] {
        std::fs::write(node.path("new"), text).expect("its home is ours");
        std::fs::rename(node.path("new"), node.path(name)).expect("its home is ours");
    }
}

fn look_up(address: &str, trusted: Option<&Path>, token: &str) -> Output {
    let mut command = program();
    command
        .args(["lookup", "--device", "d-1", "--node", address])
        .args(CONSENT.split(' '))
        .env("INTERLOCK_TOKEN", token);
    command
        .env_remove("INTERLOCK_CA")
        .envs(trusted.map(|file| ("INTERLOCK_CA", file)));
    command.output().expect("the program starts")
}

#[tokio::test]
async fn backends_elsewhere_reach_the_api_over_tls() {
    let mut consortium = Consortium::found(&["acme"]);
    let host = HOST.to_string();
    let listen = reserve_address();
    let metrics = reserve_address();
    let acme = &mut consortium.nodes[0];
    let (first, second) = (acme.path("first.crt"), acme.path("second.crt"));
    install(acme, Authority::new(&first).certify(&host));
    let api =
        format!("listen = \"{listen}\"\ncertificate = \"api.crt\"\nkey = \"api.key\"\nsocket =");
    acme.edit("node.toml", "socket =", &api);
    acme.edit(
        "node.toml",
        "[api]",
        &format!("[metrics]\nlisten = \"{metrics}\"\n[api]"),
    );
    acme.forced = true;
    acme.start();
    acme.answers().await;
    let token = create(acme, "loans", &["--role", "lookup"]);

    let address = format!("https://{listen}");
    let done = look_up(&address, Some(&first), &token);
    assert!(done.status.success(), "{done:?}");
    for (address, trusted) in [
        (address.as_str(), None),
        (&format!("http://{listen}"), Some(&*first)),
    ] {
        let refused = look_up(address, trusted, &token);
        assert_eq!(refused.status.code(), Some(4), "{address}: {refused:?}");
    }

    // A frozen node accepts the connection, and never answers the handshake.
    acme.signal(Signal::STOP);
    let frozen = Command::new("timeout")
        .arg(crate::DEADLINE.as_secs().to_string())
        .arg(program().get_program())
        .args(["node", "status", "--timeout", "200ms", "--node", &address])
        .env("INTERLOCK_CA", &first)
        .output();
    acme.signal(Signal::CONT);
    assert_eq!(frozen.expect("it starts").status.code(), Some(4));

    let end = async || metric(&metrics, "interlock_api_certificate_end_timestamp_seconds").await;
    assert_eq!(end().await.as_deref(), Some("2208988800"), "2040");
    // A new certificate, of another authority even, needs no new start.
    install(acme, Authority::new(&second).certify_until(2041, &host));
    assert_eq!(
        end().await.as_deref(),
        Some("2240611200"),
        "2041, before anybody connects"
    );
    let done = look_up(&address, Some(&second), &token);
    assert!(done.status.success(), "{done:?}");
    assert_eq!(
        look_up(&address, Some(&first), &token).status.code(),
        Some(4)
    );
    // Nor does a broken one end it.
    std::fs::write(acme.path("api.crt"), "no certificate").expect("its home is ours");
    let done = look_up(&address, Some(&second), &token);
    assert!(done.status.success(), "{done:?}");
    // A repair that keeps the modification times, as chown does, is noticed too.
    let files = ["api.crt", "api.key"].map(|name| acme.path(name));
    let times = files
        .each_ref()
        .map(|file| file.metadata().and_then(|it| it.modified()));
    install(acme, Authority::new(&second).certify_until(2040, &host));
    for (file, time) in files.iter().zip(times) {
        std::fs::File::open(file)
            .and_then(|file| file.set_modified(time?))
            .expect("file exists");
    }
    assert_eq!(end().await.as_deref(), Some("2208988800"));
}

#[tokio::test]
async fn clients_may_need_a_certificate() {
    let mut consortium = Consortium::found(&["acme"]);
    let host = HOST.to_string();
    let listen = reserve_address();
    let acme = &mut consortium.nodes[0];
    let authority = Authority::new(&acme.path("ca.crt"));
    install(acme, authority.certify(&host));
    let api = format!(
        "listen = \"{listen}\"\ncertificate = \"api.crt\"\nkey = \"api.key\"\nclient_certificates = \"ca.crt\"\nsocket ="
    );
    acme.edit("node.toml", "socket =", &api);
    acme.forced = true;
    acme.start();
    acme.answers().await;
    let token = create(acme, "loans", &["--role", "lookup"]);
    let refused = look_up(
        &format!("https://{listen}"),
        Some(&acme.path("ca.crt")),
        &token,
    );
    assert_eq!(refused.status.code(), Some(4), "{refused:?}");
    crate::eventually("the operator is warned", async || {
        acme.log()
            .find("rejected an API client")
            .ok_or_else(|| acme.log())
    })
    .await;

    let trusted = std::fs::read(acme.path("ca.crt")).expect("it is there");
    let (certificate, key) = authority.certify("loans.example");
    let tls = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(trusted));
    let tls = tls.identity(Identity::from_pem(certificate, key));
    let endpoint = Endpoint::from_shared(format!("https://{listen}")).expect("an address");
    let channel = endpoint
        .tls_config(tls)
        .expect("good files")
        .connect()
        .await;
    let mut client = PlatformClient::new(channel.expect("it has a certificate"));
    let subjects = vec![crate::support::calls::subject(crate::support::calls::tag(
        1,
    ))];
    let request = LookupRequest {
        subjects,
        ..lookup_request()
    };
    client
        .lookup(with_token(request, &token))
        .await
        .expect("it may");
}
