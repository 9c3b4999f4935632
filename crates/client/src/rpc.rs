//! Maps each request type to its gRPC method, and to the retry class in the method table.

use std::any::Any;

use interlock_wire::methods::{Method, MethodRequest, Retry};
use interlock_wire::v1;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::platform_client::PlatformClient;
use tonic::{Response, Status, Streaming};

use crate::failover::is_locally_degraded;
use crate::token::Channel;

/// The largest answer, in bytes. A subject's whole history comes as one.
pub(crate) const MAX_ANSWER_BYTES: usize = 64 * 1024 * 1024;

/// A request that [`Client::call`](crate::Client::call) can send.
pub trait Rpc: Clone + Send + Sync {
    /// The method's response.
    type Response: Send;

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

    /// Whether the request names its people in a way that older nodes do not know.
    #[doc(hidden)]
    fn names_borrower(&self) -> bool {
        false
    }

    /// The request, if it may go over the shared stream of look-ups.
    #[doc(hidden)]
    fn as_lookup(&self) -> Option<&v1::LookupRequest> {
        None
    }

    /// The response to such a request.
    #[doc(hidden)]
    fn from_lookup(_response: v1::LookupResponse) -> Option<Self::Response> {
        None
    }

    #[doc(hidden)]
    fn send(
        self,
        channel: Channel,
    ) -> impl Future<Output = Result<Response<Self::Response>, Status>> + Send;
}

/// The constants of [`Rpc`] for a method.
macro_rules! retry_class {
    ($method:expr) => {
        const RETRIED: bool = !matches!($method.spec().retry, Retry::Never);
        const HEDGED: bool = matches!($method.spec().retry, Retry::Hedged);
    };
}

/// The methods of [`Rpc`] that only `Lookup` has.
macro_rules! streamable {
    (LookupRequest) => {
        fn as_lookup(&self) -> Option<&Self> {
            Some(self)
        }

        fn from_lookup(response: v1::LookupResponse) -> Option<Self::Response> {
            Some(response)
        }
    };
    ($other:ident) => {};
}

macro_rules! rpcs {
    ($($module:ident::$client:ident.$method:ident($request:ident) -> $response:ty
        $(, key = $key:ident)? $(, freshness = $freshness:ident)?;)+) => {$(
        impl Rpc for v1::$request {
            type Response = $response;
            retry_class!(Self::METHOD);
            streamable!($request);

            $(fn is_degraded(response: &Self::Response) -> bool {
                is_locally_degraded(response.$freshness.as_ref().and_then(|it| it.readiness.as_ref()))
            })?

            $(fn lacks_key(&self) -> bool {
                self.$key.is_empty()
            })?

            fn names_borrower(&self) -> bool {
                names_borrower(self)
            }

            async fn send(self, channel: Channel) -> Result<Response<$response>, Status> {
                let client = v1::$module::$client::new(channel);
                client.max_decoding_message_size(MAX_ANSWER_BYTES).$method(self).await
            }
        }
    )+};
}

interlock_wire::for_each_rpc!(rpcs);

/// See [`Rpc::names_borrower`]. Only requests that are older than the `Borrower` message can.
fn names_borrower(request: &dyn Any) -> bool {
    macro_rules! by_type {
        ($($($type:ident),+ => $names:expr;)+) => {
            $($(request.downcast_ref::<v1::$type>().is_some_and($names))||+)||+
        };
    }
    by_type! {
        CheckApplicationRequest => |it| it.applicant.as_ref().is_some_and(is_customer);
        RecordActivityRequest, CloseActivityRequest => |it| it.activities.iter().all(|item| item.borrower.is_some());
        DisputeActivityRequest, RaiseCureRequest, ExplainRequest, GetNoticeRequest, ExportDecisionRequest,
        ConfirmRequest, RefuseRequest, ExemptRequest, OverrideRequest, LiftRequest => |it| it.borrower.is_some();
        LookupRequest => |it| it.subjects.is_empty() && it.applicants.iter().all(is_customer);
        GetFlagsRequest => |it| it.borrower.is_some() && it.statements.is_empty();
    }
}

const fn is_customer(applicant: &v1::Applicant) -> bool {
    applicant.identifiers.is_empty() && !applicant.customer.is_empty()
}

/// `PreviewRecall` shares its request type with `Recall`.
#[derive(Debug, Clone)]
pub(crate) struct PreviewRecall(pub(crate) v1::RecallRequest);

impl Rpc for PreviewRecall {
    type Response = Streaming<v1::PreviewRecallResponse>;
    retry_class!(Method::PreviewRecall);

    async fn send(self, channel: Channel) -> Result<Response<Self::Response>, Status> {
        let mut client = PlatformClient::new(channel).max_decoding_message_size(MAX_ANSWER_BYTES);
        client.preview_recall(self.0).await
    }
}

/// A request for `PreviewLoans`, which shares its message type with `ReportLoans`.
#[derive(Debug, Clone)]
pub struct PreviewLoans(pub v1::ReportLoansRequest);

impl Rpc for PreviewLoans {
    type Response = v1::ReportLoansResponse;
    retry_class!(Method::PreviewLoans);

    async fn send(self, channel: Channel) -> Result<Response<Self::Response>, Status> {
        let mut client = LoansClient::new(channel).max_decoding_message_size(MAX_ANSWER_BYTES);
        client.preview_loans(self.0).await
    }
}
