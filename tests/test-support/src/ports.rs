//! Loopback addresses for the servers that tests start.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::net::{TcpSocket, TcpStream};

use crate::wait::eventually;

/// The host of every reserved address. It is not 127.0.0.1, so that a reservation cannot take a port which
/// another program has just found free there.
pub const HOST: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);

/// Reserves an address until this process exits.
///
/// The reservation is a socket that is bound with `SO_REUSEADDR` and never listens. Linux does not assign its
/// port to any other socket, in any process. A server that names the address can still listen there, also after
/// a restart, and connections are refused while none does.
///
/// # Errors
/// When the system is out of ports or file descriptors.
pub fn reserve() -> io::Result<SocketAddr> {
    reserve_at(HOST)
}

/// As [`reserve`], for a server that cannot listen at [`HOST`].
///
/// # Errors
/// As [`reserve`].
pub fn reserve_at(host: Ipv4Addr) -> io::Result<SocketAddr> {
    // A test run holds several hundred reservations, and the default limit is 1,024 open files.
    let maximum = getrlimit(Resource::Nofile).maximum;
    setrlimit(
        Resource::Nofile,
        Rlimit {
            current: maximum,
            maximum,
        },
    )?;
    let socket = TcpSocket::new_v4()?;
    socket.set_reuseaddr(true)?;
    socket.bind((host, 0).into())?;
    let address = socket.local_addr()?;
    std::mem::forget(socket);
    Ok(address)
}

/// Waits until nothing listens at an address. Call it before reusing the address of a listener in this process.
///
/// Dropping a listener does not always close it: a child process that another test is starting has a copy of
/// every socket until it executes its program.
///
/// # Panics
/// If the listener is still open after the deadline.
pub async fn closed(address: &str) {
    eventually("the listener closes", async || {
        match TcpStream::connect(address).await {
            Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => Ok(()),
            other => Err(format!("{other:?}")),
        }
    })
    .await;
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn a_reserved_port_is_not_assigned_again() -> io::Result<()> {
        let reserved = (0..500)
            .map(|_| reserve())
            .collect::<io::Result<BTreeSet<_>>>()?;
        assert_eq!(reserved.len(), 500);
        for _ in 0..500 {
            assert!(!reserved.contains(&TcpListener::bind((HOST, 0))?.local_addr()?));
        }
        Ok(())
    }

    #[tokio::test]
    async fn an_address_is_free_only_after_the_last_copy_of_its_listener_closes() -> io::Result<()>
    {
        let address = reserve()?;
        let copy = TcpListener::bind(address)?.try_clone()?;
        assert!(TcpListener::bind(address).is_err());
        std::thread::spawn(move || copy.accept().map(drop));
        closed(&address.to_string()).await;
        TcpListener::bind(address).map(drop)
    }

    #[test]
    fn a_reserved_address_refuses_connections_until_a_server_listens() -> io::Result<()> {
        let address = reserve()?;
        let refused = TcpStream::connect(address).expect_err("no server listens");
        assert_eq!(refused.kind(), io::ErrorKind::ConnectionRefused);
        let _server = TcpListener::bind(address)?;
        TcpStream::connect(address).map(drop)
    }
}
