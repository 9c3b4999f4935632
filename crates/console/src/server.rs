//! Binds the listener and runs the HTTP server.

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::middleware::from_fn_with_state;
use axum::response::IntoResponse;
use axum::routing::get;
use axum_server::Handle;
use axum_server::tls_rustls::RustlsConfig;
use hyper_util::rt::{TokioExecutor, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use interlock_client::Client;
use tokio::sync::{Mutex, watch};

use crate::config::Site;
use crate::pages::Claims;
use crate::session::Sessions;
use crate::sign_in::{Attempts, Links};
use crate::{Config, Transport, assets, guard, pages, sign_in, staff};

/// The largest form. Uploads have their own limits.
const MAX_FORM_BYTES: usize = 64 * 1024;
/// How long a client may take to send a request's headers.
const HEADER_TIMEOUT: Duration = Duration::from_secs(30);
/// How long running requests may take after a stop, and then the revocation of refresh tokens.
const STOP_TIMEOUT: Duration = Duration::from_secs(5);
/// How often expired sessions are dropped and the certificate is read again.
const MAINTENANCE_INTERVAL: Duration = Duration::from_secs(60);

/// Why the console cannot start or continue.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The address is not on loopback, and nothing encrypts connections to it.
    #[error("{0} is not a loopback address, so it needs TLS or a declared proxy")]
    Unencrypted(SocketAddr),
    /// The console cannot know under which name people reach it.
    #[error("a public URL is required behind a proxy and off loopback")]
    NoPublicUrl,
    /// The public URL is not an origin with the transport's scheme.
    #[error("expected a public URL like {scheme}://HOST or {scheme}://HOST:PORT, got {url:?}")]
    InvalidPublicUrl {
        /// The configured URL.
        url: String,
        /// The transport's scheme.
        scheme: &'static str,
    },
    /// The certificate or its key is unreadable or invalid.
    #[error("cannot load the TLS certificate and key: {0}")]
    Certificate(io::Error),
    /// The address cannot be bound, or the listener failed.
    #[error("cannot listen on {0}: {1}")]
    Listen(SocketAddr, io::Error),
}

/// What all requests share.
pub(crate) struct App {
    /// Has no token, and is only used to derive the sessions' clients.
    pub node: Client,
    pub config: Config,
    pub site: Site,
    pub sessions: Sessions,
    /// Each grant that has yet to be revoked holds a receiver.
    pub grants: watch::Sender<()>,
    pub attempts: Attempts,
    /// Counted separately, so that wrong tokens do not lock an office out of single sign-on.
    pub sso_attempts: Attempts,
    pub links: Links,
    pub claims: Claims,
    /// See [`Staff::take_turn`](staff::Staff::take_turn).
    pub submit_lock: Mutex<()>,
}

/// A console that is bound to its address.
pub struct Console {
    app: Arc<App>,
    listener: TcpListener,
    tls: Option<RustlsConfig>,
}

impl Console {
    /// Checks the configuration and binds its address. The node need not be running.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn bind(node: Client, config: Config) -> Result<Self, Error> {
        // An unsafe configuration is refused before any socket is opened.
        config.site(config.listen.port())?;
        let tls = match &config.transport {
            Transport::Tls { certificate, key } => Some(
                load_tls(certificate, key)
                    .await
                    .map_err(Error::Certificate)?,
            ),
            Transport::Plain | Transport::Proxy => None,
        };
        let failed = |error| Error::Listen(config.listen, error);
        let listener = TcpListener::bind(config.listen).map_err(failed)?;
        listener.set_nonblocking(true).map_err(failed)?;
        let app = App {
            node,
            site: config.site(listener.local_addr().map_err(failed)?.port())?,
            sessions: Sessions::new(config.idle_timeout),
            attempts: Attempts::default(),
            sso_attempts: Attempts::default(),
            links: Links::default(),
            claims: Claims::default(),
            submit_lock: Mutex::default(),
            grants: watch::Sender::new(()),
            config,
        };
        Ok(Self {
            app: Arc::new(app),
            listener,
            tls,
        })
    }

    /// The URL that people open.
    pub fn url(&self) -> &str {
        &self.app.site.url
    }

    /// A URL that signs its visitor in with `token` for as long as the console runs. For sandboxes only.
    pub fn sign_in_link(&self, token: &str) -> String {
        format!("{}/sign-in/{}", self.url(), self.app.links.add(token))
    }

    /// Serves until `shutdown` completes.
    ///
    /// # Errors
    /// [`Error::Listen`].
    pub async fn serve(
        self,
        shutdown: impl Future<Output = ()> + Send + 'static,
    ) -> Result<(), Error> {
        let Self { app, listener, tls } = self;
        let failed = |error| Error::Listen(app.config.listen, error);
        let service = router(&app).into_make_service_with_connect_info::<SocketAddr>();
        let handle = Handle::new();
        let mut server = axum_server::from_tcp(listener)
            .map_err(failed)?
            .handle(handle.clone());
        limit_slow_clients(server.http_builder());

        let serving = async {
            match tls.clone() {
                Some(tls) => {
                    let acceptor = axum_server::tls_rustls::RustlsAcceptor::new(tls);
                    server.acceptor(acceptor).serve(service).await
                }
                None => server.serve(service).await,
            }
        };
        let background = async {
            tokio::select! {
                () = shutdown => handle.graceful_shutdown(Some(STOP_TIMEOUT)),
                () = maintain(&app, tls.as_ref()) => {}
            }
            std::future::pending().await
        };
        let served = tokio::select! {
            served = serving => served.map_err(failed),
            never = background => never,
        };

        app.sessions.end_all();
        if tokio::time::timeout(STOP_TIMEOUT, app.grants.closed())
            .await
            .is_err()
        {
            tracing::warn!("stopping before all refresh tokens were revoked");
        }
        served
    }
}

fn router(app: &Arc<App>) -> Router {
    pages::routes()
        .layer(from_fn_with_state(app.clone(), staff::admit))
        .merge(sign_in::routes().with_state(app.clone()))
        .merge(assets::routes())
        .layer(DefaultBodyLimit::max(MAX_FORM_BYTES))
        .layer(from_fn_with_state(app.clone(), guard::check))
        // Outside the guard, because a probe names the pod's own address as the host.
        .route("/healthz", get(health))
}

/// Asks neither the node nor the identity provider: restarting the console would not help them.
async fn health() -> impl IntoResponse {
    (
        [
            (CONTENT_TYPE, "application/json"),
            (CACHE_CONTROL, "no-store"),
        ],
        "{\"alive\":true}\n",
    )
}

fn limit_slow_clients(builder: &mut Builder<TokioExecutor>) {
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(HEADER_TIMEOUT);
    builder
        .http2()
        .timer(TokioTimer::new())
        .keep_alive_interval(HEADER_TIMEOUT);
}

async fn maintain(app: &App, tls: Option<&RustlsConfig>) {
    loop {
        tokio::time::sleep(MAINTENANCE_INTERVAL).await;
        app.sessions.drop_expired();
        if let (Some(tls), Transport::Tls { certificate, key }) = (tls, &app.config.transport) {
            match load_tls(certificate, key).await {
                Ok(loaded) => tls.reload_from_config(loaded.get_inner()),
                Err(error) => {
                    tracing::warn!(%error, "cannot reload the TLS certificate; keeping the previous one");
                }
            }
        }
    }
}

async fn load_tls(certificate: &Path, key: &Path) -> io::Result<RustlsConfig> {
    let read = |path: &Path| {
        interlock_files::read(path)
            .map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", path.display())))
    };
    RustlsConfig::from_pem(read(certificate)?, read(key)?).await
}
