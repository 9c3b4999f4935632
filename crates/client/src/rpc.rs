//! Maps each request type to its gRPC method, and to the retry class in the method table.

use interlock_wire::methods::{Method, MethodRequest, Retry};
use interlock_wire::v1;
use interlock_wire::v1::platform_client::PlatformClient;
use tonic::Streaming;

use crate::erased::{GrpcCall, erase};
use crate::failover::is_locally_degraded;
use crate::token::Channel;
use crate::unary;

/// The largest answer, in bytes. A subject's whole history comes as one.
pub(crate) const MAX_ANSWER_BYTES: usize = 64 * 1024 * 1024;

/// A request that [`Client::call`](crate::Client::call) can send.
pub trait Rpc: Clone + Send + Sync {
    /// The method's response.
    type Response: Send + 'static;

    /// Whether the client repeats the call after a transient failure.
    const RETRIED: bool = true;

    /// Whether the call is cheap and safe enough to run on several nodes at once.
    #[doc(hidden)]
    const HEDGED: bool = false;

    /// Whether another node might give a better response.
    #[doc(hidden)]
    fn is_degraded(_response: &Self::Response) -> bool {
        false
    }

    /// Whether this is a write whose idempotency key is empty.
    #[doc(hidden)]
    fn lacks_key(&self) -> bool {
        false
    }

    /// The request, if it may go over the shared stream of look-ups. Its response must then be a
    /// [`v1::LookupResponse`].
    #[doc(hidden)]
    fn as_lookup(&self) -> Option<&v1::LookupRequest> {
        None
    }

    /// The gRPC call, whose response must be a [`Self::Response`].
    #[doc(hidden)]
    fn send(&self, channel: Channel) -> GrpcCall;
}

/// The constants of [`Rpc`] for a method.
macro_rules! retry_class {
    ($method:expr) => {
        const RETRIED: bool = !matches!($method.spec().retry, Retry::Never);
        const HEDGED: bool = matches!($method.spec().retry, Retry::Hedged);
    };
}

/// The method of [`Rpc`] that only `Lookup` has.
macro_rules! streamable {
    (LookupRequest) => {
        fn as_lookup(&self) -> Option<&Self> {
            Some(self)
        }
    };
    ($other:ident) => {};
}

/// [`Rpc::send`] for a response that is a `v1` message, or else a `tonic` stream.
macro_rules! send {
    (v1, $($generated:tt)+) => {
        fn send(&self, channel: Channel) -> GrpcCall {
            unary::call::<Self::Response>(channel, Self::METHOD, self)
        }
    };
    (tonic, $module:ident::$client:ident.$method:ident) => {
        fn send(&self, channel: Channel) -> GrpcCall {
            let request = Clone::clone(self);
            Box::pin(async move {
                let client = v1::$module::$client::new(channel);
                let mut client = client.max_decoding_message_size(MAX_ANSWER_BYTES);
                Ok(client.$method(request).await?.map(erase))
            })
        }
    };
}

macro_rules! rpcs {
    ($($module:ident::$client:ident.$method:ident($request:ident)
        -> $origin:ident::$response:ident $(<$item:ty>)?
        $(, key = $key:ident)? $(, freshness = $freshness:ident)?;)+) => {$(
        impl Rpc for v1::$request {
            type Response = $origin::$response $(<$item>)?;
            retry_class!(Self::METHOD);
            streamable!($request);
            send!($origin, $module::$client.$method);

            $(fn is_degraded(response: &Self::Response) -> bool {
                is_locally_degraded(response.$freshness.as_ref().and_then(|it| it.readiness.as_ref()))
            })?

            $(fn lacks_key(&self) -> bool {
                self.$key.is_empty()
            })?
        }
    )+};
}

interlock_wire::for_each_rpc!(rpcs);

/// `PreviewRecall` shares its request type with `Recall`.
#[derive(Debug, Clone)]
pub(crate) struct PreviewRecall(pub(crate) v1::RecallRequest);

impl Rpc for PreviewRecall {
    type Response = Streaming<v1::PreviewRecallResponse>;
    retry_class!(Method::PreviewRecall);

    fn send(&self, channel: Channel) -> GrpcCall {
        let request = self.0.clone();
        let mut client = PlatformClient::new(channel).max_decoding_message_size(MAX_ANSWER_BYTES);
        Box::pin(async move { Ok(client.preview_recall(request).await?.map(erase)) })
    }
}

/// A request for `PreviewLoans`, which shares its message type with `ReportLoans`.
#[derive(Debug, Clone)]
pub struct PreviewLoans(pub v1::ReportLoansRequest);

impl Rpc for PreviewLoans {
    type Response = v1::ReportLoansResponse;
    retry_class!(Method::PreviewLoans);

    fn send(&self, channel: Channel) -> GrpcCall {
        unary::call::<Self::Response>(channel, Method::PreviewLoans, &self.0)
    }
}
