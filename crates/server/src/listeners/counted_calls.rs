//! The services of the API for one connection, with a count of the calls that run on it.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use hyper::{Request, Response};
use interlock_node::access::{Access, CallBody, Caller};
use interlock_node_api::warning;
use interlock_node_transport::system::clock::Clock;
use tonic::Status;
use tonic::body::Body;
use tonic::service::Routes;
use tower::Service;
use tower::util::Either;

use super::connections::Connection;
use crate::cluster::{Cluster, router};

type Answer = Pin<Box<dyn Future<Output = Result<Response<Body>, Infallible>> + Send>>;

/// Lets calls of one listener in.
#[derive(Clone)]
pub(super) struct Gate {
    pub access: Access,
    pub clock: Clock,
    pub cluster: Option<Arc<Cluster>>,
    /// Whether it is the Unix socket, which only the node's own system user reaches.
    pub at_socket: bool,
}

/// Serves the calls of one connection.
#[derive(Clone)]
pub(super) struct CountedCalls {
    answers: Answers,
    connection: Arc<Connection>,
}

#[derive(Clone)]
enum Answers {
    Served(Routes, Gate),
    /// Every call gets this error, and the connection ends.
    Refused(Status),
}

impl CountedCalls {
    /// Serves calls by `routes`, if `gate` lets them in.
    pub(super) const fn new(routes: Routes, gate: Gate, connection: Arc<Connection>) -> Self {
        Self {
            answers: Answers::Served(routes, gate),
            connection,
        }
    }

    /// Answers every call with `status`.
    pub(super) const fn refusing(status: Status, connection: Arc<Connection>) -> Self {
        Self {
            answers: Answers::Refused(status),
            connection,
        }
    }
}

impl Service<Request<Body>> for CountedCalls {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = Answer;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        if let Answers::Served(_, gate) = &self.answers
            && let Some(reload) = gate.access.key_reload(request.headers())
        {
            let mut this = self.clone();
            return Box::pin(async move {
                reload.await;
                this.answer(request).await
            });
        }

        // Another node of the cluster may have made the token a moment ago.
        if let Answers::Served(
            _,
            Gate {
                cluster: Some(cluster),
                access,
                ..
            },
        ) = &self.answers
            && access.has_unknown_token(request.headers())
        {
            let cluster = cluster.clone();
            let mut this = self.clone();
            return Box::pin(async move {
                match cluster.require_current().await {
                    Ok(()) => this.answer(request).await,
                    Err(status) => Ok(status.into_http()),
                }
            });
        }

        self.answer(request)
    }
}

impl CountedCalls {
    fn answer(&mut self, request: Request<Body>) -> Answer {
        let (routes, gate) = match &mut self.answers {
            Answers::Served(routes, gate) => (routes, gate),
            Answers::Refused(status) => {
                self.connection.close();
                let response = status.clone().into_http();
                return Box::pin(std::future::ready(Ok(response)));
            }
        };

        let caller = (gate.at_socket, gate.clock.now());
        let admitted = match gate
            .access
            .admit(request.uri().path(), request.headers(), caller)
        {
            Ok(admitted) => admitted,
            Err(status) => return Box::pin(std::future::ready(Ok(status.into_http()))),
        };
        // A guest's call does not protect its connection from eviction.
        let is_guest = matches!(admitted.caller, Caller::Guest);
        let running = (!is_guest).then(|| self.connection.begin_call());

        let clock = gate.clock.clone();
        let answer = match gate.cluster.clone() {
            None => Either::Left(routes.call(request)),
            Some(cluster) => {
                Either::Right(Box::pin(router::route(cluster, routes.clone(), request)))
            }
        };
        let answer = admitted.caller.clone().scope(async {
            match answer {
                Either::Left(local) => local.await,
                Either::Right(routed) => Ok(routed.await),
            }
        });

        Box::pin(async move {
            let (answer, warnings) = warning::collect(answer).await;
            // The call runs until the last byte of its answer has left, or the client has gone.
            let (mut head, body) = answer?.into_parts();
            head.headers.extend(warnings);
            let body = CallBody::new((body, &head.headers), admitted, clock, running);
            Ok(Response::from_parts(head, Body::new(body)))
        })
    }
}
