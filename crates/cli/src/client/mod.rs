//! The way to a node: its address, the connection, calls that are tried again where that is safe.

mod access;
mod act;
mod address;
mod charters;
mod columns;
mod follow;
mod own_flag;
mod person;
mod platform;
mod purpose;
mod refusal;
mod refused_cell;
mod subjects;
mod usual;
mod write;

use std::future::Future;
use std::time::Duration;

use clap::Args;
use interlock_record::Span;
use interlock_wire::retry_delay;
use tonic::{Request, Response, Status, Streaming};

pub(crate) use access::Channel;
pub(crate) use act::{ActArgs, ActFields, tag_of};
pub(crate) use address::NodeAddress;
pub(crate) use charters::KnownRules;
pub(crate) use columns::{PASSPORT_COUNTRY_COLUMN, identifier_columns, row_identifiers};
pub(crate) use follow::{Follower, Start, decisions_from};
pub(crate) use own_flag::own_flag;
pub(crate) use person::{OptionalPersonArgs, PersonArgs};
pub(crate) use platform::{
    access, activities, backup, customers, governance, operator, platform, proof, review, stepping,
};
pub(crate) use purpose::PurposeArgs;
pub(crate) use refusal::{explain, is_transient, refusal};
pub(crate) use refused_cell::refused_cell;
pub(crate) use subjects::{MAX_SUBJECTS, Named, SubjectArgs, identifier};
pub(crate) use usual::{ask_by_default, is_found_unnamed};
pub(crate) use write::{WriteArgs, fill_random, id_bytes, random_key};

use crate::exit::{Exit, Failure};
use crate::manual;

/// How long connecting may take.
const CONNECT_LIMIT: Duration = Duration::from_secs(3);
/// How often a call is made, the first time included.
const MAX_ATTEMPTS: u32 = 4;
/// The wait before the second attempt; it doubles with each.
const FIRST_RETRY: Duration = Duration::from_millis(100);
/// The longest wait that is worth it: a node that is busy asks for less.
const MAX_RETRY: Duration = Duration::from_secs(10);
/// The largest answer, in bytes. A subject's whole history comes as one.
const MAX_ANSWER_BYTES: usize = 64 * 1024 * 1024;

/// The option that names a node.
pub(crate) const NODE_OPTION: &str = "node";

/// What the option's help says.
const NODE_HELP: &str = "The node: http://HOST:PORT or unix:PATH. Default: INTERLOCK_NODE if set, then the local service \
     (unix:/run/interlock/interlock.sock), then http://127.0.0.1:7200";

/// Which part of a long list.
#[derive(Debug, Clone, Args)]
pub(crate) struct PageArgs {
    /// Maximum number of results.
    #[arg(long, value_name = "1..1000", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub(crate) limit: u32,
    /// Continue from this page token.
    #[arg(long, value_name = "PAGE", default_value = "")]
    pub(crate) page: String,
}

/// Which node to ask.
#[derive(Debug, Clone, Args)]
pub(crate) struct NodeArgs {
    /// Where it is, if the command says it.
    #[arg(long = NODE_OPTION, value_name = "ADDR", help_heading = "Node", help = NODE_HELP)]
    address: Option<NodeAddress>,
    /// Timeout for each call.
    #[arg(long, value_name = "DURATION", default_value = "10s", help_heading = "Node")]
    pub(crate) timeout: Span,
}

/// A node that was reached.
#[derive(Debug, Clone)]
pub(crate) struct Node {
    /// Where it is.
    pub address: NodeAddress,
    /// The connection; it comes back by itself where it breaks.
    pub channel: Channel,
    timeout: Duration,
}

impl NodeArgs {
    /// Reaches the node.
    ///
    /// # Errors
    /// [`Failure`] when nobody answers there.
    pub(crate) async fn connect(&self) -> Result<Node, Failure> {
        let timeout = duration(self.timeout);
        match self.address.clone().map_or_else(usual::named, |address| Ok(Some(address)))? {
            Some(address) => Node::connect(&address, timeout).await,
            None => usual::connect(timeout).await,
        }
    }
}

/// A span as the clock of this machine counts it.
pub(crate) fn duration(span: Span) -> Duration {
    Duration::from_micros(u64::try_from(span.micros()).unwrap_or(0))
}

impl Node {
    /// Reaches the node at `address`; calls may take `timeout`.
    ///
    /// # Errors
    /// [`Failure`] when nobody answers there.
    pub(crate) async fn connect(address: &NodeAddress, timeout: Duration) -> Result<Self, Failure> {
        Self::reach(address, timeout).await?.map_err(|cause| {
            let authority = format!(
                "the node's certificate is that of an authority: see {}",
                manual::WHO_MAY_CALL
            );
            let advice = if cause.contains("CaUsedAsEndEntity") {
                authority.as_str()
            } else if cause.contains("not valid for name") {
                "use a name or address that the node's certificate has"
            } else if cause.contains("certificate") {
                "INTERLOCK_CA names a file with the certificates to trust"
            } else {
                "start it, or name another with --node"
            };
            Failure::new(Exit::Unreachable, format!("no node at {address} ({cause}): {advice}"))
        })
    }

    /// Reaches the node, or says why nobody answers there.
    async fn reach(
        address: &NodeAddress,
        timeout: Duration,
    ) -> Result<Result<Self, String>, Failure> {
        let endpoint = address.endpoint()?.connect_timeout(CONNECT_LIMIT);
        let token = access::Bearer::of_environment(address)?;
        let reached = endpoint.connect().await.map(|channel| {
            let channel = Channel::new(channel, token);
            Self { address: address.clone(), channel, timeout }
        });
        Ok(reached.map_err(|error| refusal::root_cause(&error)))
    }

    /// Makes a call; one that does not get through, or comes to a node that is busy, is made again.
    /// All calls are safe to repeat: reads, and writes with their idempotency key.
    ///
    /// # Errors
    /// [`Failure`] when the node refuses or cannot be reached.
    pub(crate) async fn call<Q, A, F>(
        &self,
        request: &Q,
        rpc: impl Fn(Channel, Request<Q>) -> F,
    ) -> Result<A, Failure>
    where
        Q: Clone,
        F: Future<Output = Result<Response<A>, Status>>,
    {
        self.try_call(request, rpc).await.map_err(|status| refusal(&self.address, &status))
    }

    /// As [`Node::call`], with the status as it came.
    ///
    /// # Errors
    /// When the node refuses or cannot be reached.
    pub(crate) async fn try_call<Q, A, F>(
        &self,
        request: &Q,
        rpc: impl Fn(Channel, Request<Q>) -> F,
    ) -> Result<A, Status>
    where
        Q: Clone,
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let mut wait = FIRST_RETRY;
        for attempt in 1.. {
            let call = rpc(self.channel.clone(), Request::new(request.clone()));
            match tokio::time::timeout(self.timeout, call).await {
                Ok(Ok(response)) => return Ok(response.into_inner()),
                Ok(Err(status)) => {
                    let told = retry_delay(&status);
                    let delay = told.or_else(|| is_transient(&status).then_some(wait));
                    let worth_it = |delay: &Duration| attempt < MAX_ATTEMPTS && *delay <= MAX_RETRY;
                    let Some(delay) = delay.filter(worth_it) else {
                        return Err(status);
                    };
                    tokio::time::sleep(delay).await;
                    wait *= 2;
                }
                Err(_) => {
                    let message = format!("no answer within {:?}", self.timeout);
                    return Err(Status::deadline_exceeded(message));
                }
            }
        }
        unreachable!("the last attempt returns")
    }

    /// The next message of a stream that ends; each may take as long as a call.
    ///
    /// # Errors
    /// [`Failure`] when the stream breaks off.
    pub(crate) async fn message<T>(&self, stream: &mut Streaming<T>) -> Result<Option<T>, Failure> {
        let message = tokio::time::timeout(self.timeout, stream.message()).await;
        let late =
            |_| Err(Status::deadline_exceeded(format!("no answer within {:?}", self.timeout)));
        message.unwrap_or_else(late).map_err(|status| refusal(&self.address, &status))
    }
}
