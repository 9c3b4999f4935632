//! A webhook receiver that follows the guide. It verifies signatures with the Standard Webhooks library.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard};

use bytes::Bytes;
use http_body_util::{BodyExt as _, Empty};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use serde_json::Value;
use standardwebhooks::Webhook;
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

use crate::certificates::Authority;
use crate::forwarder::Section;
use crate::{Measures, reserve_address};

/// The forwarder has both secrets, as during a rotation.
const SECRETS: [&str; 2] = [
    "whsec_b2xkIHNlY3JldCBvbGQgc2VjcmV0IG9sZA==",
    "whsec_bmV3IHNlY3JldCBuZXcgc2VjcmV0IG5ldw==",
];
const TARGET: &str = "/hooks?key=hunter2";

#[derive(Clone)]
pub(crate) struct Receiver {
    pub address: SocketAddr,
    ca_pem: String,
    state: Arc<Mutex<State>>,
}

/// How the receiver answers.
#[derive(Clone, Copy, Default)]
pub(crate) enum Mode {
    #[default]
    Accept,
    /// Answers with this status, and a `Location` on the same server.
    Reject(u16),
    /// Applies the event, and never answers.
    Hang,
    /// Fails every fifth request, after applying it.
    Flaky,
}

#[derive(Default)]
struct State {
    mode: Mode,
    requests: u64,
    /// Requests that a correct forwarder never sends.
    violations: Vec<String>,
    accepted: Vec<Value>,
    /// The last sequence number and measure. A removed customer has no measure.
    customers: BTreeMap<String, (String, Option<String>)>,
}

impl Receiver {
    pub(crate) async fn start() -> Self {
        let authority = Authority::new();
        let (certificate, key) = authority.certify();
        Self::with_certificate(&certificate, &key, authority.pem).await
    }

    pub(crate) async fn with_certificate(certificate: &str, key: &str, ca_pem: String) -> Self {
        let address = reserve_address();
        let certificate = CertificateDer::from_pem_slice(certificate.as_bytes()).expect("PEM");
        let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).expect("PEM");
        let config =
            rustls::ServerConfig::builder_with_provider(interlock_outbound::tls::crypto_provider())
                .with_safe_default_protocol_versions()
                .expect("ring has them")
                .with_no_client_auth();
        let config = config
            .with_single_cert(vec![certificate], key)
            .expect("the key matches");
        let tls = TlsAcceptor::from(Arc::new(config));
        let listener = TcpListener::bind(address)
            .await
            .expect("the address is reserved");
        let receiver = Self {
            address,
            ca_pem,
            state: Arc::default(),
        };
        let server = receiver.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let (server, tls) = (server.clone(), tls.clone());
                tokio::spawn(async move {
                    let stream = TokioIo::new(tls.accept(stream).await.ok()?);
                    let service = service_fn(|request| server.answer(request));
                    http1::Builder::new()
                        .serve_connection(stream, service)
                        .await
                        .ok()
                });
            }
        });
        receiver
    }

    pub(crate) fn section(&self) -> Section {
        let text = format!(
            "[webhook]\nurl = 'https://{}{TARGET}'\nsecret_file = 'secret'\nca_file = 'ca.crt'\n\
             state_directory = 'state'\nallow_private_addresses = true\n",
            self.address
        );
        Section {
            text,
            files: vec![
                ("secret", SECRETS.join("\n")),
                ("ca.crt", self.ca_pem.clone()),
            ],
        }
    }

    pub(crate) fn set_mode(&self, mode: Mode) {
        self.state().mode = mode;
    }

    pub(crate) fn requests(&self) -> u64 {
        self.state().requests
    }

    pub(crate) fn measures(&self) -> Measures {
        let state = self.state();
        assert_eq!(state.violations, [""; 0]);
        let customers = state.customers.iter();
        customers
            .filter_map(|(key, (_, measure))| Some((key.clone(), measure.clone()?)))
            .collect()
    }

    /// A customer's accepted events, in the order of arrival.
    pub(crate) fn events(&self, reference: &str) -> Vec<Value> {
        self.state()
            .accepted
            .iter()
            .filter(|it| it["subject"] == reference)
            .cloned()
            .collect()
    }

    /// Their measures, without repetitions.
    pub(crate) fn history(&self, reference: &str) -> Vec<String> {
        let events = self.events(reference);
        let mut measures: Vec<_> = events
            .iter()
            .map(|it| text(&it["data"]["measure"]))
            .collect();
        measures.dedup();
        measures
    }

    async fn answer(&self, request: Request<Incoming>) -> anyhow::Result<Response<Empty<Bytes>>> {
        let (head, body) = request.into_parts();
        let body = body.collect().await?.to_bytes();
        let status = self.state().handle(&head, &body);
        let Some(status) = status else {
            return std::future::pending().await;
        };
        Ok(Response::builder()
            .status(status)
            .header("location", "/moved")
            .body(Empty::new())?)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state
            .lock()
            .unwrap_or_else(std::sync::PoisonError::into_inner)
    }
}

impl State {
    fn handle(&mut self, head: &hyper::http::request::Parts, body: &[u8]) -> Option<u16> {
        self.requests += 1;
        let verifies = |secret| Webhook::new(secret).and_then(|it| it.verify(body, &head.headers));
        let event: Value = serde_json::from_slice(body).unwrap_or_default();
        let is_valid = SECRETS.into_iter().all(|secret| verifies(secret).is_ok())
            && head.uri == TARGET
            && head.headers["content-type"] == "application/cloudevents+json; charset=utf-8"
            && head.headers["webhook-id"] == text(&event["id"]);
        if !is_valid {
            self.violations.push(format!("{head:?} {event}"));
            return Some(400);
        }
        let status = match self.mode {
            Mode::Reject(status) => return Some(status),
            Mode::Hang => None,
            Mode::Flaky if self.requests.is_multiple_of(5) => Some(503),
            Mode::Accept | Mode::Flaky => Some(204),
        };
        self.apply(&event);
        self.accepted.push(event);
        status
    }

    fn apply(&mut self, event: &Value) {
        let sequence = text(&event["sequence"]);
        if event["type"] == "interlock.reset.v1" {
            self.customers.retain(|_, (last, _)| *last > sequence);
            return;
        }
        let (last, measure) = self.customers.entry(text(&event["subject"])).or_default();
        if sequence > *last {
            *last = sequence;
            *measure = (event["data"]["removed"] == false).then(|| text(&event["data"]["measure"]));
        }
    }
}

pub(crate) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}
