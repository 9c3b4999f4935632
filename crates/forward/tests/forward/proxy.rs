//! An HTTP proxy that tunnels to one server.

use std::io;
use std::net::SocketAddr;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};

/// Starts a proxy that answers `CONNECT requested` with a tunnel to `server`, and closes any other
/// connection. Returns its URL. It ends with the runtime.
pub(crate) async fn start(requested: SocketAddr, server: SocketAddr) -> io::Result<String> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let url = format!("http://{}", listener.local_addr()?);
    let expected = format!("CONNECT {requested} HTTP/1.1\r\n");
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(tunnel(client, expected.clone(), server));
        }
    });
    Ok(url)
}

async fn tunnel(mut client: TcpStream, expected: String, server: SocketAddr) -> io::Result<()> {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        head.push(client.read_u8().await?);
    }
    if head.starts_with(expected.as_bytes()) {
        let mut server = TcpStream::connect(server).await?;
        client.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
        copy_bidirectional(&mut client, &mut server).await?;
    }
    Ok(())
}
