//! A gRPC server in memory that answers from a script and records the calls.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::{Arc, Mutex};
use std::{future, io};

use hyper_util::rt::TokioIo;
use prost::Message;
use prost::bytes::{Buf as _, BufMut as _};
use tokio::time::Instant;
use tokio_stream::StreamExt as _;
use tonic::body::Body;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::codegen::http;
use tonic::server::Grpc;
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Request, Response, Status};
use tonic_health::pb::HealthCheckResponse;
use tonic_health::pb::health_check_response::ServingStatus;
use tower::service_fn;

use crate::token::Bearer;
use crate::{Client, NodeAddress, Options};

/// The answer to one call.
pub(super) enum Reply {
    Messages(Vec<Vec<u8>>),
    Error(Status),
    /// While this is next, health checks get no answer either.
    Silence,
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
}

impl Node {
    pub(super) fn start(script: impl IntoIterator<Item = Reply>) -> (Self, Client) {
        let ([node], client) = Self::cluster([script.into_iter().collect()]);
        (node, client)
    }

    /// One server for each script, and a client with all their addresses.
    pub(super) fn cluster<const N: usize>(scripts: [Vec<Reply>; N]) -> ([Self; N], Client) {
        let address: NodeAddress = ["unix:test"; N].join(",").parse().expect("an address");
        let served = scripts.map(Self::serve);
        let connections = address
            .nodes()
            .zip(served.iter().map(|it| it.1.clone()))
            .collect();
        let token = Bearer::new(&address, None).expect("no token is always valid");
        (
            served.map(|it| it.0),
            Client::new(&address, connections, token, Options::default()),
        )
    }

    /// Starts a server that accepts one connection.
    fn serve(script: Vec<Reply>) -> (Self, Channel) {
        let script = Arc::new(Mutex::new(script.into()));
        let node = Self {
            script,
            calls: Arc::default(),
        };
        let (near, far) = tokio::io::duplex(1 << 20);
        let served = node.clone();
        let service = service_fn(move |request: http::Request<Body>| {
            let (node, path) = (served.clone(), request.uri().path().to_owned());
            let method = service_fn(move |request| {
                let answer = node.clone().answer(path.clone(), request);
                async move {
                    let messages = answer.await?.into_iter().map(Ok::<_, Status>);
                    Ok::<_, Status>(Response::new(tokio_stream::iter(messages)))
                }
            });
            async move { Ok::<_, Infallible>(Grpc::new(Raw).server_streaming(method, request).await) }
        });
        let incoming = tokio_stream::once(io::Result::Ok(far)).chain(tokio_stream::pending());
        tokio::spawn(Server::builder().serve_with_incoming(service, incoming));
        let mut near = Some(TokioIo::new(near));
        let connector =
            service_fn(move |_| future::ready(near.take().ok_or("a second connection")));
        let channel =
            Endpoint::from_static("http://localhost").connect_with_connector_lazy(connector);
        (node, channel)
    }

    pub(super) fn calls(&self) -> Vec<Call> {
        self.calls.lock().expect("not poisoned").clone()
    }

    async fn answer(self, path: String, request: Request<Vec<u8>>) -> Result<Vec<Vec<u8>>, Status> {
        if path.starts_with("/grpc.health") {
            if matches!(
                self.script.lock().expect("not poisoned").front(),
                Some(Reply::Silence)
            ) {
                future::pending::<()>().await;
            }
            let status = ServingStatus::Serving.into();
            return Ok(vec![HealthCheckResponse { status }.encode_to_vec()]);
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
            Some(Reply::Messages(messages)) => Ok(messages),
            Some(Reply::Error(status)) => Err(status),
            Some(Reply::Silence) => future::pending().await,
            None => Err(Status::unimplemented("the script has ended")),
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
