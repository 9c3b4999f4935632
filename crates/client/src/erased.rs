//! Requests and responses without their types.
//!
//! Generic code is compiled for each request type, and an `async fn` in each crate that awaits it.
//! So [`Client::call`](crate::Client::call) erases both types at once, and the functions that it
//! calls return boxed futures. Retries, failover and hedging are then compiled only once.

use std::any::Any;
use std::pin::Pin;

use interlock_wire::v1;
use tonic::{Response, Result};

use crate::Rpc;
use crate::token::Channel;

pub(crate) type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// The [`Rpc::Response`] of some request.
pub struct AnyResponse(Box<dyn Any + Send + Sync>);

/// One gRPC call, which has not started yet.
pub(crate) type GrpcCall = BoxFuture<'static, Result<Response<AnyResponse>>>;

/// [`Rpc`] as a trait object.
pub(crate) trait AnyRequest: Sync {
    fn is_retried(&self) -> bool;
    fn is_hedged(&self) -> bool;
    fn is_degraded(&self, response: &AnyResponse) -> bool;
    fn lacks_key(&self) -> bool;
    fn as_lookup(&self) -> Option<&v1::LookupRequest>;
    fn send(&self, channel: Channel) -> GrpcCall;
}

impl<Q: Rpc> AnyRequest for Q {
    fn is_retried(&self) -> bool {
        Q::RETRIED
    }

    fn is_hedged(&self) -> bool {
        Q::HEDGED
    }

    fn is_degraded(&self, response: &AnyResponse) -> bool {
        response
            .0
            .downcast_ref()
            .is_some_and(<Q as Rpc>::is_degraded)
    }

    fn lacks_key(&self) -> bool {
        Rpc::lacks_key(self)
    }

    fn as_lookup(&self) -> Option<&v1::LookupRequest> {
        Rpc::as_lookup(self)
    }

    fn send(&self, channel: Channel) -> GrpcCall {
        Rpc::send(self, channel)
    }
}

pub(crate) fn erase(response: impl Any + Send + Sync) -> AnyResponse {
    AnyResponse(Box::new(response))
}

/// Restores the type of the response to a request of type `Q`.
pub(crate) fn downcast<Q: Rpc>(response: AnyResponse) -> Q::Response {
    *response
        .0
        .downcast()
        .expect("Rpc::send returns the request's own response type")
}
