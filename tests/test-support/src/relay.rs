//! A TCP relay on loopback: a network link that can be cut or observed.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;

/// What a link does with traffic.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Link {
    /// It passes traffic on.
    Open,
    /// It resets open and new connections.
    Resetting,
    /// It passes nothing on, and neither side is told. As with TCP's retransmissions, what was sent
    /// meanwhile arrives once the link is open again.
    Dropping,
    /// It passes on what clients send, and drops the answers.
    OneWay,
}

/// Is shown all bytes that a relay passes on, in either direction.
type Observer = Arc<dyn Fn(&[u8]) + Send + Sync>;

/// A listening relay. Dropping it closes its connections.
#[derive(Debug)]
pub struct Relay {
    link: watch::Sender<Link>,
    _task: JoinSet<()>,
}

impl Relay {
    /// Relays connections from `address` to the first of `targets` that accepts them.
    ///
    /// # Errors
    /// When it cannot listen.
    pub async fn start(address: SocketAddr, targets: &[SocketAddr]) -> io::Result<Self> {
        Self::observed(address, targets, |_| {}).await
    }

    /// As [`Self::start`], and shows `observer` all bytes that pass.
    ///
    /// # Errors
    /// When it cannot listen.
    pub async fn observed(
        address: SocketAddr,
        targets: &[SocketAddr],
        observer: impl Fn(&[u8]) + Send + Sync + 'static,
    ) -> io::Result<Self> {
        let listener = TcpListener::bind(address).await?;
        let (link, state) = watch::channel(Link::Open);
        let mut task = JoinSet::new();
        task.spawn(serve(listener, targets.into(), state, Arc::new(observer)));
        Ok(Self { link, _task: task })
    }

    /// Cuts or restores the link.
    pub fn set(&self, link: Link) {
        self.link.send_replace(link);
    }
}

async fn serve(
    listener: TcpListener,
    targets: Arc<[SocketAddr]>,
    link: watch::Receiver<Link>,
    observer: Observer,
) {
    let mut connections = JoinSet::new();
    loop {
        if let Ok((client, _)) = listener.accept().await {
            connections.spawn(relay(
                client,
                targets.clone(),
                link.clone(),
                observer.clone(),
            ));
        }
        while connections.try_join_next().is_some() {}
    }
}

async fn relay(
    mut client: TcpStream,
    targets: Arc<[SocketAddr]>,
    mut link: watch::Receiver<Link>,
    observer: Observer,
) -> io::Result<()> {
    client.set_nodelay(true)?;
    let mut requests = link.clone();
    let answers = link.clone();
    let passes_requests = |link: &Link| matches!(link, Link::Open | Link::OneWay);
    let copying = async {
        requests
            .wait_for(passes_requests)
            .await
            .map_err(io::Error::other)?;
        let mut server = TcpStream::connect(&*targets).await?;
        server.set_nodelay(true)?;
        let (from_client, to_client) = client.split();
        let (from_server, to_server) = server.split();
        tokio::try_join!(
            copy(from_client, to_server, requests, passes_requests, &observer),
            copy(
                from_server,
                to_client,
                answers,
                |link| *link == Link::Open,
                &observer
            ),
        )
    };
    tokio::select! {
        biased;
        _ = link.wait_for(|link| *link == Link::Resetting) => {}
        copied = copying => if copied.is_ok() {
            return Ok(());
        },
    }
    client.set_zero_linger()
}

/// Copies one direction. Data, its end and errors are held back until the link `passes`.
async fn copy(
    mut from: ReadHalf<'_>,
    mut to: WriteHalf<'_>,
    mut link: watch::Receiver<Link>,
    passes: fn(&Link) -> bool,
    observer: &Observer,
) -> io::Result<()> {
    let mut buffer = vec![0; 64 << 10];
    loop {
        let read = from.read(&mut buffer).await;
        link.wait_for(passes).await.map_err(io::Error::other)?;
        match read? {
            0 => return to.shutdown().await,
            length => {
                observer(&buffer[..length]);
                to.write_all(&buffer[..length]).await?;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ports::reserve;

    #[tokio::test]
    async fn a_dropping_link_delivers_late_and_a_resetting_one_never() -> io::Result<()> {
        let (address, closed, open) = (reserve()?, reserve()?, reserve()?);
        let listener = TcpListener::bind(open).await?;
        let relay = Relay::start(address, &[closed, open]).await?;
        let mut client = TcpStream::connect(address).await?;
        let (mut server, _) = listener.accept().await?;

        relay.set(Link::Dropping);
        client.write_u8(7).await?;
        for _ in 0..100 {
            tokio::task::yield_now().await;
        }
        let error = server.try_read(&mut [0]).expect_err("nothing has arrived");
        assert_eq!(error.kind(), io::ErrorKind::WouldBlock);
        relay.set(Link::Open);
        assert_eq!(server.read_u8().await?, 7);

        relay.set(Link::Resetting);
        let error = client.read_u8().await.expect_err("the connection is reset");
        assert_eq!(error.kind(), io::ErrorKind::ConnectionReset);
        Ok(())
    }
}
