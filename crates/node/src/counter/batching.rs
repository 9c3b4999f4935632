//! The connection to one instance of the counter. Under load, checks share a gRPC call, because the call
//! costs more CPU time than the check.

use std::sync::Arc;
use std::time::Duration;

use interlock_node_transport::system::Mutex;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::counter_client::CounterClient;
use interlock_wire::counter::{
    CallRequest, CallResponse, CheckBatchRequest, MAX_BATCH, MAX_MESSAGE_BYTES,
};
use prost::Message as _;
use tokio::sync::{Semaphore, oneshot};
use tokio::time::sleep;
use tonic::transport::Channel;
use tonic::{Result, Status};

/// Up to this many simultaneous checks are sent at once, each in its own call.
const MAX_UNBATCHED: usize = 8;
/// How long a further check waits for others.
const LINGER: Duration = Duration::from_millis(1);
/// A larger check is sent alone, so that a batch and its response fit in a message.
const MAX_CHECK_BYTES: usize = 2_048;

type Reply = oneshot::Sender<Result<CallResponse>>;

pub(super) struct InstanceClient {
    client: CounterClient<Channel>,
    unbatched: Semaphore,
    waiting: Mutex<Vec<(CallRequest, Reply)>>,
    /// Held while charter versions are offered to it.
    pub offering: Arc<tokio::sync::Mutex<()>>,
}

impl InstanceClient {
    pub(super) fn new(channel: Channel) -> Arc<Self> {
        Arc::new(Self {
            client: CounterClient::new(channel).max_decoding_message_size(MAX_MESSAGE_BYTES),
            unbatched: Semaphore::new(MAX_UNBATCHED),
            waiting: Mutex::default(),
            offering: Arc::default(),
        })
    }

    pub(super) async fn call(self: &Arc<Self>, mut request: CallRequest) -> Result<CallResponse> {
        let is_check = request.operation.as_ref().is_some_and(Operation::is_check);
        let permit = self.unbatched.try_acquire();
        if is_check
            && permit.is_err()
            && request.encoded_len() <= MAX_CHECK_BYTES
            && let Some(reply) = self.enqueue(&mut request)
        {
            return reply
                .await
                .unwrap_or_else(|_| Err(Status::unavailable("its batch has no result")));
        }

        let response = Box::pin(self.client.clone().call(request)).await?;
        Ok(response.into_inner())
    }

    /// Moves a check into the next batch, unless that is full.
    fn enqueue(
        self: &Arc<Self>,
        check: &mut CallRequest,
    ) -> Option<oneshot::Receiver<Result<CallResponse>>> {
        let (reply, receiver) = oneshot::channel();
        let mut waiting = self.waiting.lock();
        match waiting.len() {
            0 => drop(tokio::spawn(self.clone().send_batch())),
            MAX_BATCH => return None,
            _ => {}
        }
        waiting.push((std::mem::take(check), reply));
        Some(receiver)
    }

    async fn send_batch(self: Arc<Self>) {
        sleep(LINGER).await;
        let waiting = std::mem::take(&mut *self.waiting.lock());
        let (checks, mut replies): (Vec<_>, Vec<_>) = waiting
            .into_iter()
            .filter(|(_, reply)| !reply.is_closed())
            .unzip();

        let abandoned = async {
            for reply in &mut replies {
                reply.closed().await;
            }
        };
        let mut client = self.client.clone();
        let answered = tokio::select! {
            biased;
            () = abandoned => return,
            answered = client.check_batch(CheckBatchRequest { checks }) => answered,
        };

        match answered {
            Ok(response) => {
                for (reply, result) in replies.into_iter().zip(response.into_inner().results) {
                    let _ = reply.send(result.into());
                }
            }
            Err(error) => {
                for reply in replies {
                    let _ = reply.send(Err(error.clone()));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use interlock_wire::counter::counter_server::{Counter, CounterServer};
    use interlock_wire::counter::{Check, CheckBatchResponse, Drawdown, Ids};
    use tokio::task::JoinSet;
    use tonic::transport::server::TcpIncoming;
    use tonic::transport::{Endpoint, Server};
    use tonic::{Request, Response};

    use super::*;

    /// Echoes each check's `charter`, and sets `known` if the check came in a batch.
    struct Echo;

    #[tonic::async_trait]
    impl Counter for Echo {
        async fn call(
            &self,
            request: Request<CallRequest>,
        ) -> Result<Response<CallResponse>, Status> {
            Ok(Response::new(CallResponse {
                id: request.into_inner().charter,
                ..Default::default()
            }))
        }

        async fn check_batch(
            &self,
            request: Request<CheckBatchRequest>,
        ) -> Result<Response<CheckBatchResponse>, Status> {
            let checks = request.into_inner().checks;
            if checks.len() > MAX_BATCH {
                return Err(Status::invalid_argument("too many checks"));
            }
            let echo = |it: CallRequest| CallResponse {
                id: it.charter,
                known: true,
                ..Default::default()
            };
            let results = checks.into_iter().map(|it| Ok(echo(it)).into()).collect();
            Ok(Response::new(CheckBatchResponse { results }))
        }
    }

    fn connect() -> Arc<InstanceClient> {
        let incoming = TcpIncoming::bind(([127, 0, 0, 1], 0).into()).expect("a free port");
        let url = format!("http://{}", incoming.local_addr().expect("it is bound"));
        tokio::spawn(Server::builder().serve_with_incoming(CounterServer::new(Echo), incoming));
        InstanceClient::new(Endpoint::from_shared(url).expect("a URL").connect_lazy())
    }

    async fn is_batched(client: Arc<InstanceClient>, size: usize) -> Option<bool> {
        let operation = Some(Operation::Check(Check::default()));
        let request = CallRequest {
            charter: vec![1; size],
            operation,
            ..Default::default()
        };
        let response = client.call(request).await.ok()?;
        assert_eq!(response.id.len(), size, "each caller gets its own response");
        Some(response.known)
    }

    #[tokio::test]
    async fn only_small_checks_under_load_are_batched() {
        let client = connect();
        assert_eq!(is_batched(client.clone(), 1).await, Some(false));
        client.unbatched.forget_permits(MAX_UNBATCHED);
        assert_eq!(
            is_batched(client.clone(), MAX_CHECK_BYTES).await,
            Some(false)
        );
        let checks: JoinSet<_> = (0..MAX_BATCH + 9)
            .map(|it| is_batched(client.clone(), it))
            .collect();
        let batched = checks
            .join_all()
            .await
            .into_iter()
            .filter(|it| it.expect("it is answered"));
        assert!(batched.count() >= MAX_BATCH);
    }

    #[tokio::test]
    async fn drawdown_checks_are_batched_and_other_calls_are_not() {
        let client = connect();
        client.unbatched.forget_permits(MAX_UNBATCHED);
        for (operation, expected) in [
            (Operation::Drawdown(Drawdown::default()), true),
            (Operation::Get(Ids::default()), false),
        ] {
            let request = CallRequest {
                operation: Some(operation),
                ..Default::default()
            };
            let response = client.call(request).await.expect("it is answered");
            assert_eq!(response.known, expected);
        }
    }
}
