//! The TLS handshakes of the API's connections.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use interlock_node_transport::connection::{HANDSHAKE_TIMEOUT, MAX_HANDSHAKES};
use interlock_node_transport::system::open_files::OpenFiles;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;
use tokio_stream::Stream;

/// The shortest interval between warnings about client certificates.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// The connections of a listener whose handshakes succeed.
pub(super) struct TlsIncoming<I, S> {
    incoming: I,
    acceptor: TlsAcceptor,
    handshakes: JoinSet<io::Result<TlsStream<S>>>,
    max_handshakes: usize,
    next_warning: Instant,
}

impl<I, S: 'static> TlsIncoming<I, S> {
    pub(super) fn new(incoming: I, acceptor: TlsAcceptor) -> Self {
        let max_handshakes = OpenFiles::of_this_process().handshakes(MAX_HANDSHAKES);
        Self {
            incoming,
            acceptor,
            handshakes: JoinSet::new(),
            max_handshakes,
            next_warning: Instant::now(),
        }
    }

    /// Warns of a rejected certificate, since the client is told little. Other failures are mostly probes.
    fn log_failure(&mut self, error: &io::Error) {
        let cause = error
            .get_ref()
            .and_then(|cause| cause.downcast_ref::<rustls::Error>());
        let is_rejected = matches!(
            cause,
            Some(rustls::Error::InvalidCertificate(_) | rustls::Error::NoCertificatesPresented)
        );
        if is_rejected && Instant::now() >= self.next_warning {
            self.next_warning = Instant::now() + WARNING_INTERVAL;
            tracing::warn!(
                %error,
                "rejected an API client: it needs a valid X.509 v3 certificate, issued by a CA in api.client_certificates (with OpenSSL, add extendedKeyUsage=clientAuth)"
            );
        } else {
            tracing::debug!(%error, "a TLS handshake with the API failed");
        }
    }
}

impl<I, S> Stream for TlsIncoming<I, S>
where
    I: Stream<Item = io::Result<S>> + Unpin,
    S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
{
    type Item = io::Result<TlsStream<S>>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let this = &mut *self;
        loop {
            match this.handshakes.poll_join_next(cx) {
                Poll::Ready(Some(Ok(Ok(stream)))) => return Poll::Ready(Some(Ok(stream))),
                Poll::Ready(Some(Ok(Err(error)))) => {
                    this.log_failure(&error);
                    continue;
                }
                Poll::Ready(Some(Err(_))) => continue,
                Poll::Ready(None) | Poll::Pending => {}
            }
            if this.handshakes.len() >= this.max_handshakes {
                return Poll::Pending;
            }
            let Some(stream) = ready!(Pin::new(&mut this.incoming).poll_next(cx)?) else {
                return Poll::Ready(None);
            };
            let handshake = this.acceptor.accept(stream);
            this.handshakes
                .spawn(async move { timeout(HANDSHAKE_TIMEOUT, handshake).await? });
        }
    }
}
