//! The system's network: TCP that sends at once what is written.
//!
//! A name may stand for several addresses, above all for one of IPv4 and one of IPv6. A node listens
//! at all of them. It connects to the first that answers, as RFC 8305 ("Happy Eyeballs") says: where
//! one family does not work, that costs a quarter of a second and not the whole time-out.

use std::io;
use std::net::SocketAddr;
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream, lookup_host};
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::{Listener, Network};

/// How long an address may take before the next one is tried beside it: what RFC 8305 recommends.
pub const NEXT_ADDRESS_AFTER: Duration = Duration::from_millis(250);

/// The system's network.
#[derive(Debug, Clone, Copy, Default)]
pub struct Tcp;

impl Network for Tcp {
    type Stream = TcpStream;
    type Listener = TcpListeners;

    async fn resolve(&self, address: &str) -> io::Result<Vec<SocketAddr>> {
        Ok(lookup_host(address).await?.collect())
    }

    async fn listen(&self, address: &str) -> io::Result<TcpListeners> {
        TcpListeners::bind(self.resolve(address).await?).await
    }

    async fn connect(&self, address: &str) -> io::Result<TcpStream> {
        let stream = connect_to_first(self.resolve(address).await?).await?;
        stream.set_nodelay(true)?;
        Ok(stream)
    }
}

/// The listeners at all addresses of a name.
#[derive(Debug)]
pub struct TcpListeners {
    listeners: Vec<TcpListener>,
    /// Which is asked first for the next connection, so that none waits behind a busy one.
    next: usize,
}

impl TcpListeners {
    /// Listens at each of these addresses that it can, on one port.
    ///
    /// # Errors
    /// Why it can listen at none of them.
    async fn bind(addresses: Vec<SocketAddr>) -> io::Result<Self> {
        let mut listeners: Vec<TcpListener> = Vec::new();
        let mut failed = io::Error::new(io::ErrorKind::NotFound, "the name has no address");
        for mut address in addresses {
            // Port 0 stands for any that is free: the first listener finds it.
            if let (0, Some(first)) = (address.port(), listeners.first()) {
                address.set_port(first.local_addr()?.port());
            }
            match TcpListener::bind(address).await {
                Ok(listener) => listeners.push(listener),
                Err(error) => {
                    tracing::debug!(%address, %error, "cannot listen at one address of a name");
                    failed = error;
                }
            }
        }
        if listeners.is_empty() {
            Err(failed)
        } else {
            Ok(Self { listeners, next: 0 })
        }
    }
}

impl Listener for TcpListeners {
    type Stream = TcpStream;

    fn poll_accept(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<(TcpStream, SocketAddr)>> {
        let count = self.listeners.len();
        for turn in 0..count {
            let index = (self.next + turn) % count;
            if let Poll::Ready(accepted) = self.listeners[index].poll_accept(cx) {
                self.next = index + 1;
                let (stream, remote) = accepted?;
                stream.set_nodelay(true)?;
                return Poll::Ready(Ok((stream, remote)));
            }
        }
        Poll::Pending
    }

    fn local_addrs(&self) -> io::Result<Vec<SocketAddr>> {
        self.listeners.iter().map(TcpListener::local_addr).collect()
    }
}

/// Connects to the first of these addresses that answers. The next one is tried once an earlier one
/// has failed, or has not answered for [`NEXT_ADDRESS_AFTER`].
async fn connect_to_first(addresses: Vec<SocketAddr>) -> io::Result<TcpStream> {
    let mut untried = alternate_families(addresses).into_iter();
    let mut attempts = JoinSet::new();
    let mut failures: Vec<(SocketAddr, io::Error)> = Vec::new();
    loop {
        if let Some(address) = untried.next() {
            attempts.spawn(async move { (address, TcpStream::connect(address).await) });
        } else if attempts.is_empty() {
            return Err(all_failed(failures));
        }
        tokio::select! {
            Some(Ok((address, connected))) = attempts.join_next() => match connected {
                // The other attempts are broken off.
                Ok(stream) => return Ok(stream),
                Err(error) => failures.push((address, error)),
            },
            () = sleep(NEXT_ADDRESS_AFTER), if untried.len() > 0 => {}
        }
    }
}

/// The system's order, except that the two families take turns: if one of them does not work at all,
/// its addresses do not delay those of the other.
fn alternate_families(addresses: Vec<SocketAddr>) -> Vec<SocketAddr> {
    let Some(first) = addresses.first().map(SocketAddr::is_ipv4) else {
        return addresses;
    };
    let (preferred, others): (Vec<_>, Vec<_>) = addresses
        .into_iter()
        .partition(|address| address.is_ipv4() == first);
    itertools::interleave(preferred, others).collect()
}

/// One error for all addresses. Where there are several it names each.
fn all_failed(mut failures: Vec<(SocketAddr, io::Error)>) -> io::Error {
    match failures.len() {
        0 => io::Error::new(io::ErrorKind::NotFound, "the name has no address"),
        1 => failures.remove(0).1,
        _ => {
            let each: Vec<String> = failures
                .iter()
                .map(|(address, error)| format!("{address}: {error}"))
                .collect();
            io::Error::new(failures[0].1.kind(), each.join(", "))
        }
    }
}

#[cfg(test)]
mod tests;
