//! Opens TCP connections, only to addresses that have been checked.

use std::future::ready;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use hyper::Uri;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::dns::Name;
use hyper_util::client::legacy::connect::proxy::Tunnel;
use hyper_util::rt::TokioIo;
use tokio::net::{TcpStream, lookup_host};
use tower::{Service, service_fn};

use crate::{Error, Proxy};

const CONNECT_TIMEOUT_PER_ADDRESS: Duration = Duration::from_secs(4);

/// Accepts an address, or says why it must not be connected to.
pub type AddressCheck = Arc<dyn Fn(IpAddr) -> Result<(), String> + Send + Sync>;

type Connecting = Pin<Box<dyn Future<Output = io::Result<TokioIo<TcpStream>>> + Send>>;

#[derive(Clone)]
pub(crate) struct Connector {
    pub(crate) proxy: Option<Proxy>,
    pub(crate) address_check: Option<AddressCheck>,
}

impl Service<Uri> for Connector {
    type Response = TokioIo<TcpStream>;
    type Error = io::Error;
    type Future = Connecting;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, uri: Uri) -> Connecting {
        let address_check = self.address_check.clone();
        // A proxy could read and change an unencrypted request.
        let is_encrypted = uri.scheme_str() == Some("https");
        let proxy = if is_encrypted {
            self.proxy.clone()
        } else {
            None
        };
        let Some(Proxy(proxy)) = proxy else {
            return Box::pin(async move {
                let addresses = resolve(&uri, address_check).await?;
                connect(uri, addresses).await
            });
        };
        let tunnel = Tunnel::new(
            proxy.clone(),
            Self {
                proxy: None,
                address_check,
            },
        )
        .call(uri);
        Box::pin(async move {
            tunnel.await.map_err(|error| {
                io::Error::other(format!("proxy {proxy}: {}", Error::request(&error)))
            })
        })
    }
}

/// The host's addresses, with port 0. One refused address refuses the host.
async fn resolve(uri: &Uri, check: Option<AddressCheck>) -> io::Result<Vec<SocketAddr>> {
    let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
    let addresses: Vec<SocketAddr> = lookup_host((host.to_owned(), 0_u16))
        .await
        .map_err(|error| io::Error::other(format!("cannot resolve {host}: {error}")))?
        .collect();
    if let Some(check) = check {
        for address in &addresses {
            check(address.ip()).map_err(io::Error::other)?;
        }
    }
    Ok(addresses)
}

/// Does not resolve the host again, because the answer could differ from the one that was checked.
fn connect(uri: Uri, addresses: Vec<SocketAddr>) -> Connecting {
    let timeout: Duration = addresses.iter().map(|_| CONNECT_TIMEOUT_PER_ADDRESS).sum();
    let addresses = addresses.into_iter();
    let resolver = service_fn(move |_: Name| ready(io::Result::Ok(addresses.clone())));
    let mut tcp = HttpConnector::new_with_resolver(resolver);
    tcp.enforce_http(false);
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(Some(timeout));
    let connecting = tcp.call(uri);
    Box::pin(async move { connecting.await.map_err(io::Error::other) })
}
