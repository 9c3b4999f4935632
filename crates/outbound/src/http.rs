//! An HTTP/1.1 client. It follows no redirects, and callers set their deadlines with [`within`].

use std::error::Error as _;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use http_body_util::{BodyExt as _, Full, Limited};
use hyper::body::{Bytes, Incoming};
use hyper::header::{HeaderValue, USER_AGENT};
use hyper::{Request, Response, Uri};
use hyper_rustls::HttpsConnector;
use hyper_util::client::legacy;
use hyper_util::rt::TokioExecutor;
use tokio::time::{Instant, timeout};
use tower::Service as _;

pub use crate::connector::AddressCheck;
use crate::connector::Connector;
use crate::tls::{Verifier, client_config};
use crate::{Error, Proxy};

type Pool = legacy::Client<HttpsConnector<Connector>, Full<Bytes>>;

/// How a [`Client`] connects.
pub struct Options {
    /// Verifies `https://` servers, also through a proxy.
    pub verifier: Verifier,
    /// Carries the requests to `https://` URLs, and resolves their hosts.
    pub proxy: Option<Proxy>,
    /// Applies to each address that the client itself connects to: the server's, or the proxy's.
    pub address_check: Option<AddressCheck>,
    /// Sent with every request.
    pub user_agent: HeaderValue,
    /// Older connections are not reused: a firewall may have dropped them, or the host may have moved.
    pub max_connection_age: Duration,
}

/// Its clones share their connections.
#[derive(Debug, Clone)]
pub struct Client {
    connector: HttpsConnector<Connector>,
    user_agent: HeaderValue,
    max_connection_age: Duration,
    /// With the time of its creation.
    pool: Arc<Mutex<Option<(Pool, Instant)>>>,
}

impl Client {
    /// Makes no connection yet.
    pub fn new(options: Options) -> Self {
        let Options {
            verifier,
            proxy,
            address_check,
            user_agent,
            max_connection_age,
        } = options;
        let tls = client_config(Arc::new(verifier));
        let connector = HttpsConnector::from((
            Connector {
                proxy,
                address_check,
            },
            tls,
        ));
        Self {
            connector,
            user_agent,
            max_connection_age,
            pool: Arc::default(),
        }
    }

    /// Connects and verifies the server, but sends no request.
    ///
    /// # Errors
    /// [`Error::Request`].
    pub async fn check(&self, uri: Uri) -> Result<(), Error> {
        let connecting = self.connector.clone().call(uri);
        connecting
            .await
            .map(drop)
            .map_err(|error| Error::request(&*error))
    }

    /// Returns once the response's headers have arrived, whatever its status.
    ///
    /// # Errors
    /// [`Error::Request`].
    pub async fn send(&self, mut request: Request<Bytes>) -> Result<Response<Incoming>, Error> {
        request
            .headers_mut()
            .insert(USER_AGENT, self.user_agent.clone());
        let response = self.pool().request(request.map(Full::new));
        // The outermost message says only "client error".
        response
            .await
            .map_err(|error| Error::request(error.source().unwrap_or(&error)))
    }

    /// The pool limits only a connection's idle time, so it is replaced to limit the age.
    fn pool(&self) -> Pool {
        let create = || -> Pool {
            legacy::Client::builder(TokioExecutor::new()).build(self.connector.clone())
        };
        if self.max_connection_age.is_zero() {
            return create();
        }
        let mut current = self.pool.lock().unwrap_or_else(PoisonError::into_inner);
        current.take_if(|(_, created)| created.elapsed() >= self.max_connection_age);
        current
            .get_or_insert_with(|| (create(), Instant::now()))
            .0
            .clone()
    }
}

/// Reads a response's body, which frees its connection for another request.
///
/// # Errors
/// [`Error::Request`], also as soon as it exceeds `max_bytes`.
pub async fn read_body(body: Incoming, max_bytes: usize) -> Result<Bytes, Error> {
    let collected = Limited::new(body, max_bytes).collect().await;
    Ok(collected
        .map_err(|error| Error::request(&*error))?
        .to_bytes())
}

/// Abandons `call` after `limit`.
///
/// # Errors
/// That of `call`, or [`Error::Request`].
pub async fn within<T>(
    limit: Duration,
    call: impl Future<Output = Result<T, Error>>,
) -> Result<T, Error> {
    timeout(limit, call)
        .await
        .map_err(|_| Error::Request(format!("no answer within {limit:?}")))?
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use hyper::server::conn::http1;
    use hyper::service::service_fn;
    use hyper_util::rt::TokioIo;
    use tokio::net::TcpListener;

    use super::*;

    /// Answers with the connection's number and the request's target. Returns its port.
    async fn serve() -> u16 {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let port = listener.local_addr().expect("it is bound").port();
        tokio::spawn(async move {
            for number in 1..100 {
                let (stream, _) = listener.accept().await.expect("a connection");
                let service = service_fn(move |request: Request<Incoming>| {
                    let body = format!("{number} {}", request.uri());
                    std::future::ready(Response::builder().status(404).body(body))
                });
                tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service));
            }
        });
        port
    }

    fn options() -> Options {
        Options {
            verifier: Verifier::system(),
            proxy: None,
            address_check: None,
            user_agent: HeaderValue::from_static("test"),
            max_connection_age: Duration::MAX,
        }
    }

    /// The body, or the error.
    async fn get(client: &Client, url: &str) -> String {
        let request = Request::get(url).body(Bytes::new()).expect("a valid URL");
        let body = async { read_body(client.send(request).await?.into_body(), 16).await };
        body.await.map_or_else(
            |it| it.to_string(),
            |it| String::from_utf8_lossy(&it).into_owned(),
        )
    }

    #[tokio::test]
    async fn only_young_connections_are_reused() {
        for (max_connection_age, second) in [
            (Duration::MAX, "1 /?a"),
            (Duration::from_nanos(1), "2 /?a"),
            (Duration::ZERO, "2 /?a"),
        ] {
            let url = format!("http://127.0.0.1:{}?a", serve().await);
            let client = Client::new(Options {
                max_connection_age,
                ..options()
            });
            assert_eq!(get(&client, &url).await, "1 /?a");
            assert_eq!(get(&client, &url).await, second);
        }
    }

    #[tokio::test]
    async fn a_long_body_is_an_error() {
        let url = format!("http://localhost:{}/a-path-of-over-16-bytes", serve().await);
        assert_eq!(
            get(&Client::new(options()), &url).await,
            "length limit exceeded"
        );
    }

    #[tokio::test]
    async fn a_refused_address_gets_no_connection_as_a_server_or_as_a_proxy() {
        let port = serve().await;
        let url = format!("http://127.0.0.1:{port}");
        let refuse: AddressCheck = Arc::new(|_: IpAddr| Err("not allowed".to_owned()));
        let (proxy, address_check) = (url.parse().ok(), Some(refuse));
        let client = Client::new(Options {
            proxy,
            address_check,
            ..options()
        });
        for server in ["http://127.0.0.1", "http://localhost", "https://localhost"] {
            let error = get(&client, &format!("{server}:{port}")).await;
            assert!(error.ends_with("not allowed"), "{error}");
        }
        assert_eq!(get(&Client::new(options()), &url).await, "1 /");
    }

    #[tokio::test]
    async fn only_https_uses_the_proxy_and_its_refusal_is_final() {
        let (proxy, port) = (
            format!("http://127.0.0.1:{}/", serve().await),
            serve().await,
        );
        let client = Client::new(Options {
            proxy: proxy.parse().ok(),
            ..options()
        });
        let error = get(&client, &format!("https://127.0.0.1:{port}")).await;
        assert_eq!(error, format!("proxy {proxy}: tunnel error: unsuccessful"));
        assert_eq!(
            get(&client, &format!("http://127.0.0.1:{port}")).await,
            "1 /"
        );
    }
}
