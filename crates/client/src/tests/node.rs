//! A gRPC server in memory that answers from a script and records the calls.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::pin::Pin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::{future, io};

use hyper_util::rt::TokioIo;
use prost::Message;
use prost::bytes::{Buf as _, BufMut as _};
use tokio::time::Instant;
use tokio_stream::{Stream, StreamExt as _};
use tonic::body::Body;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::codegen::http;
use tonic::server::Grpc;
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Request, Response, Status};
use tonic_health::pb::HealthCheckResponse;
use tonic_health::pb::health_check_response::ServingStatus;
use tower::service_fn;

use crate::nodes::Connection;
use crate::token::Bearer;
use crate::{Client, NodeAddress, Options};

/// The answer to one call.
pub(super) enum Reply {
    Messages(Vec<Vec<u8>>),
    Error(Status),
    /// While this is next, health checks get no answer either.
    Silence,
    /// These messages, and then nothing on a stream that stays open.
    Stalled(Vec<Vec<u8>>),
    /// A proxy's own response. The call is not recorded.
    Http(http::Response<String>),
}

pub(super) fn reply(message: &impl Message) -> Reply {
    Reply::Messages(vec![message.encode_to_vec()])
}

#[derive(Clone)]
pub(super) struct Call {
    pub path: String,
    pub authorization: Option<String>,
    /// On Tokio's paused clock.
    pub at: Instant,
    body: Vec<u8>,
}

impl Call {
    pub(super) fn request<Q: Message + Default>(&self) -> Q {
        Q::decode(&self.body[..]).expect("a request of this type")
    }
}

#[derive(Clone)]
pub(super) struct Node {
    script: Arc<Mutex<VecDeque<Reply>>>,
    calls: Arc<Mutex<Vec<Call>>>,
    connections: Arc<AtomicUsize>,
}

type Messages = Pin<Box<dyn Stream<Item = Result<Vec<u8>, Status>> + Send>>;

impl Node {
    pub(super) fn start(script: impl IntoIterator<Item = Reply>) -> (Self, Client) {
        let ([node], client) = Self::cluster([script.into_iter().collect()]);
        (node, client)
    }

    /// One server for each script, and a client with all their addresses.
    pub(super) fn cluster<const N: usize>(scripts: [Vec<Reply>; N]) -> ([Self; N], Client) {
        let address: NodeAddress = ["unix:test"; N].join(",").parse().expect("an address");
        let nodes = scripts.map(|script| Self {
            script: Arc::new(Mutex::new(script.into())),
            calls: Arc::default(),
            connections: Arc::default(),
        });
        let connections = address
            .nodes()
            .zip(nodes.clone())
            .map(|(address, node)| Connection::new(address, node.serve(), move || node.serve()))
            .collect();
        let token = Bearer::new(&address, None).expect("no token is always valid");
        let client = Client::new(&address, connections, token, Options::default());
        (nodes, client)
    }

    /// Starts a server that accepts one connection.
    fn serve(&self) -> Channel {
        self.connections.fetch_add(1, Ordering::Relaxed);
        let (near, far) = tokio::io::duplex(1 << 20);
        let node = self.clone();
        let service = service_fn(move |request| node.clone().respond(request));
        let incoming = tokio_stream::once(io::Result::Ok(far)).chain(tokio_stream::pending());
        tokio::spawn(Server::builder().serve_with_incoming(service, incoming));
        let mut near = Some(TokioIo::new(near));
        let connector =
            service_fn(move |_| future::ready(near.take().ok_or("a second connection")));
        Endpoint::from_static("http://localhost").connect_with_connector_lazy(connector)
    }

    pub(super) fn connections(&self) -> usize {
        self.connections.load(Ordering::Relaxed)
    }

    pub(super) fn calls(&self) -> Vec<Call> {
        self.calls.lock().expect("not poisoned").clone()
    }

    async fn respond(
        self,
        request: http::Request<Body>,
    ) -> Result<http::Response<Body>, Infallible> {
        if let Some(response) = self.next_http_reply() {
            return Ok(response.map(Body::new));
        }

        let path = request.uri().path().to_owned();
        let method = service_fn(move |request| {
            let answer = self.clone().answer(path.clone(), request);
            async move { answer.await.map(Response::new) }
        });
        Ok(Grpc::new(Raw).server_streaming(method, request).await)
    }

    fn next_http_reply(&self) -> Option<http::Response<String>> {
        let mut script = self.script.lock().expect("not poisoned");
        let Reply::Http(response) = script.front()? else {
            return None;
        };
        let response = response.clone();
        script.pop_front();
        Some(response)
    }

    async fn answer(self, path: String, request: Request<Vec<u8>>) -> Result<Messages, Status> {
        let sent = |messages: Vec<Vec<u8>>| tokio_stream::iter(messages).map(Ok);
        if path.starts_with("/grpc.health") {
            if matches!(
                self.script.lock().expect("not poisoned").front(),
                Some(Reply::Silence)
            ) {
                future::pending::<()>().await;
            }
            let status = ServingStatus::Serving.into();
            let health = HealthCheckResponse { status }.encode_to_vec();
            return Ok(Box::pin(sent(vec![health])));
        }
        let header = request.metadata().get("authorization");
        let authorization = header.map(|value| value.to_str().expect("ASCII").to_owned());
        let call = Call {
            path,
            authorization,
            at: Instant::now(),
            body: request.into_inner(),
        };
        self.calls.lock().expect("not poisoned").push(call);
        let reply = self.script.lock().expect("not poisoned").pop_front();
        match reply {
            Some(Reply::Messages(messages)) => Ok(Box::pin(sent(messages))),
            Some(Reply::Stalled(messages)) => {
                Ok(Box::pin(sent(messages).chain(tokio_stream::pending())))
            }
            Some(Reply::Error(status)) => Err(status),
            Some(Reply::Silence) => future::pending().await,
            Some(Reply::Http(_)) | None => Err(Status::unimplemented("the script has ended")),
        }
    }
}

/// Passes encoded messages through.
struct Raw;

impl Codec for Raw {
    type Encode = Vec<u8>;
    type Decode = Vec<u8>;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for Raw {
    type Item = Vec<u8>;
    type Error = Status;

    fn encode(&mut self, item: Vec<u8>, to: &mut EncodeBuf<'_>) -> Result<(), Status> {
        to.put_slice(&item);
        Ok(())
    }
}

impl Decoder for Raw {
    type Item = Vec<u8>;
    type Error = Status;

    fn decode(&mut self, from: &mut DecodeBuf<'_>) -> Result<Option<Vec<u8>>, Status> {
        Ok(Some(from.copy_to_bytes(from.remaining()).to_vec()))
    }
}
