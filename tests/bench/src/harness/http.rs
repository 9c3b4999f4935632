//! A client for HTTP/1.1, on one connection that stays open.

use std::net::SocketAddr;
use std::path::Path;

use anyhow::ensure;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Bytes;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::header::{CONTENT_TYPE, HOST};
use hyper::http::request::Builder;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, UnixStream};

pub(crate) struct HttpClient(SendRequest<Full<Bytes>>);

impl HttpClient {
    pub(crate) async fn unix(socket: &Path) -> anyhow::Result<Self> {
        Self::over(UnixStream::connect(socket).await?).await
    }

    pub(crate) async fn tcp(address: SocketAddr) -> anyhow::Result<Self> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        Self::over(stream).await
    }

    async fn over(
        stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    ) -> anyhow::Result<Self> {
        let (sender, connection) = handshake(TokioIo::new(stream)).await?;
        tokio::spawn(connection);
        Ok(Self(sender))
    }

    /// Sends a request, and reads the whole response.
    pub(crate) async fn send(
        &mut self,
        request: Request<Full<Bytes>>,
    ) -> anyhow::Result<Response<String>> {
        self.0.ready().await?;
        let (head, body) = self.0.send_request(request).await?.into_parts();
        let body = String::from_utf8(body.collect().await?.to_bytes().into())?;
        Ok(Response::from_parts(head, body))
    }

    /// Calls a JSON API, and returns the body of a successful response.
    pub(crate) async fn json(&mut self, request: Builder, body: String) -> anyhow::Result<String> {
        let request = request
            .header(HOST, "localhost")
            .header(CONTENT_TYPE, "application/json");
        let response = self.send(request.body(Full::from(body))?).await?;
        ensure!(
            response.status().is_success(),
            "{}: {}",
            response.status(),
            response.body()
        );
        Ok(response.into_body())
    }
}
