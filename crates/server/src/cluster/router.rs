//! Sends each API call to this node's own services or to the leader's.

use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use http_body_util::{BodyExt as _, BodyStream, Full, LengthLimitError, Limited, StreamBody};
use hyper::body::{Body as _, Bytes, Frame};
use hyper::header::{CONTENT_TYPE, HeaderValue, TE};
use hyper::http::request::Parts;
use hyper::{HeaderMap, Request, Response};
use interlock_engine::replica::is_replaying;
use interlock_node::access::{Caller, SystemUser};
use interlock_node::readiness::cluster::ClusterNode as _;
use interlock_node_api::warning;
use interlock_node_transport::connection::DialError;
use interlock_wire::methods::{Method, Placement};
use interlock_wire::v1::DiagnosticCode;
use interlock_wire::{ErrorReason, REASON_HEADER};
use tokio::time::{Instant, sleep};
use tokio_stream::StreamExt as _;
use tonic::body::Body;
use tonic::service::Routes;
use tonic::transport::Channel;
use tonic::{Result, Status};
use tonic_types::StatusExt as _;
use tower::ServiceExt as _;

use super::{Cluster, Leader, no_leader};

/// How long a call waits for an election.
const ELECTION_WAIT: Duration = Duration::from_secs(5);
/// How often a waiting call tries again.
const RETRY_AFTER: Duration = Duration::from_millis(20);
/// How long the answer of a leader may still arrive after its term has ended.
const LAST_ANSWER: Duration = Duration::from_millis(200);
/// How long a call that can also run locally waits for a leader that shows no progress.
const FALLBACK_WAIT: Duration = Duration::from_millis(250);
/// How long it waits for a busy leader on another node, which may be out of reach.
const MAX_FALLBACK_WAIT: Duration = Duration::from_millis(700);
/// The largest request with its frame header: the limit of the services.
const MAX_REQUEST_BYTES: usize = 4 * 1_024 * 1_024 + 5;
/// The header with which a node says that it does not lead and has not run a forwarded call.
const NOT_RUN: &str = "interlock-not-run";

/// A request that can be sent more than once.
struct Buffered {
    head: Parts,
    body: Bytes,
}

impl Buffered {
    async fn read(request: Request<Body>) -> Result<Self> {
        let (head, body) = request.into_parts();
        match Limited::new(body, MAX_REQUEST_BYTES).collect().await {
            Ok(body) => Ok(Self {
                head,
                body: body.to_bytes(),
            }),
            Err(error) if error.is::<LengthLimitError>() => Err(Status::out_of_range(
                "the request is larger than the limit of 4 MiB",
            )),
            Err(error) => Err(Status::from_error(error)),
        }
    }

    fn local(&self) -> Request<Body> {
        Request::from_parts(self.head.clone(), Body::new(Full::new(self.body.clone())))
    }

    /// The request for another node: who the caller is and their reason, but no other header.
    fn forwarded(&self, caller: &Caller) -> Request<Body> {
        let mut request = Request::new(Body::new(Full::new(self.body.clone())));
        *request.method_mut() = hyper::Method::POST;
        *request.uri_mut() = self.head.uri.clone();

        let headers = request.headers_mut();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
        headers.insert(TE, HeaderValue::from_static("trailers"));
        if let Some(reason) = self.head.headers.get(REASON_HEADER) {
            headers.insert(REASON_HEADER, reason.clone());
        }
        caller.forward(SystemUser::of(&self.head.extensions), headers);
        request
    }
}

/// Runs an admitted call. `local` are this node's own services.
pub(crate) async fn route(
    cluster: Arc<Cluster>,
    local: Routes,
    request: Request<Body>,
) -> Response<Body> {
    let run = async {
        // Health checks and reflection are not in the method table.
        let method = Method::from_path(request.uri().path());
        match method.map_or(Placement::Local, |it| it.spec().placement) {
            Placement::Local => {}
            Placement::Current => return read_here(&cluster, local, request).await,
            placement @ (Placement::CurrentOrWarned | Placement::LeaderOrWarned) => {
                return read_or_warn(&cluster, local, request, placement).await;
            }
            Placement::OnlyCurrent => cluster.require_current().await?,
            Placement::Leader => return at_leader(&cluster, &Buffered::read(request).await?).await,
            // With a counter, a check needs the leader only for an audit entry, or to send deferred writes.
            Placement::LeaderOrLocal
                if cluster.counter.as_ref().is_some_and(|it| it.is_active())
                    && Caller::require()?.person().is_none()
                    && !request.headers().contains_key(REASON_HEADER)
                    && matches!(is_replaying(&cluster.store), Ok(false)) =>
            {
                return read_here(&cluster, local, request).await;
            }
            Placement::LeaderOrLocal => {
                let request = Buffered::read(request).await?;
                return match try_leader(&cluster, &request).await {
                    Some(response) => Ok(response),
                    None => read_here(&cluster, local, request.local()).await,
                };
            }
        }
        run_here(&cluster, local, request).await
    };
    run.await.unwrap_or_else(Status::into_http)
}

async fn read_here(
    cluster: &Cluster,
    local: Routes,
    request: Request<Body>,
) -> Result<Response<Body>> {
    let _overdue = cluster.before_read().await;
    run_here(cluster, local, request).await
}

async fn read_or_warn(
    cluster: &Cluster,
    local: Routes,
    mut request: Request<Body>,
    placement: Placement,
) -> Result<Response<Body>> {
    let current = cluster.require_current().await;
    // A read may lack acknowledged writes without a leader too, if the database has lost commits.
    let is_doubtful = {
        let view = cluster.view();
        !view.has_log() || !view.awaited().is_empty()
    };
    if !is_doubtful {
        current?;
        if placement == Placement::LeaderOrWarned {
            Caller::check_revoked()?;
            let buffered = Buffered::read(request).await?;
            if let Some(response) = try_leader(cluster, &buffered).await {
                return Ok(response);
            }
            request = buffered.local();
        }
        return run_here(cluster, local, request).await;
    }
    let response = run_here(cluster, local, request).await?;
    warning::note_incomplete(DiagnosticCode::AnswerMayBeStale);
    Ok(response)
}

async fn run_here(
    cluster: &Cluster,
    local: Routes,
    request: Request<Body>,
) -> Result<Response<Body>> {
    // The steps that the call has waited for may have revoked its token.
    Caller::check_revoked()?;
    let Ok(response) = local.oneshot(request).await;
    let refusal = Status::from_header_map(response.headers());
    refusal
        .and_then(|status| cluster.correct_refusal(&status))
        .map_or(Ok(response), Err)
}

/// The leader's response, unless there is none soon.
async fn try_leader(cluster: &Cluster, request: &Buffered) -> Option<Response<Body>> {
    let gives_up = async {
        let latest = Instant::now() + MAX_FALLBACK_WAIT;
        sleep(FALLBACK_WAIT).await;
        while cluster.view().leader_seen_within(FALLBACK_WAIT)
            && (cluster.term().is_some() || Instant::now() < latest)
        {
            sleep(RETRY_AFTER).await;
        }
    };
    tokio::select! {
        biased;
        response = at_leader(cluster, request) => response.ok(),
        () = gives_up => None,
    }
}

/// Runs a call at the leader, at most once. The error says that there is no answer of the leader's.
async fn at_leader(cluster: &Cluster, request: &Buffered) -> Result<Response<Body>> {
    let caller = Caller::require()?;
    let deadline = Instant::now() + ELECTION_WAIT;
    let mut leaders = cluster.leader.subscribe();

    loop {
        let leader = leaders.borrow_and_update().clone();
        let response = match leader {
            Leader::None => None,
            Leader::Local(_) => in_term(cluster, request.local()).await,
            Leader::Remote { name, .. } => match cluster.channel_to(&name) {
                None => None,
                Some(channel) => tokio::select! {
                    response = forward(channel, request.forwarded(&caller)) => response?,
                    () = async {
                        let _ = leaders.changed().await;
                        sleep(LAST_ANSWER).await;
                    } => return Err(interrupted()),
                },
            },
        };
        match response {
            Some(response) if is_writer_gone(response.headers()) => return Err(interrupted()),
            Some(response) => return Ok(response),
            None => {}
        }

        let failure = cluster.view().no_leader_because();
        if let Some(failure) = failure {
            return Err(no_leader(format!("the call was not run: {failure}")));
        }
        if Instant::now() >= deadline {
            return Err(no_leader(
                "the call was not run: this node reaches no leader",
            ));
        }

        tokio::select! {
            _ = leaders.changed() => {}
            () = sleep(RETRY_AFTER) => {}
        }
    }
}

/// Runs a call in this node's term. `None`: it does not lead, and has not run the call.
async fn in_term(cluster: &Cluster, request: Request<Body>) -> Option<Response<Body>> {
    let term = cluster.term()?;
    let _running = term.calls.try_read().ok()?;
    let Ok(response) = term.routes.clone().oneshot(request).await;
    Some(response)
}

/// Runs a call that another node has forwarded.
pub(crate) async fn run_forwarded(cluster: &Cluster, request: Request<Body>) -> Response<Body> {
    in_term(cluster, request).await.unwrap_or_else(|| {
        let mut response = no_leader("the call was not run: the node no longer leads").into_http();
        response
            .headers_mut()
            .insert(NOT_RUN, HeaderValue::from_static("1"));
        response
    })
}

/// Sends a call to another node. `None`: it has certainly not been run.
async fn forward(channel: Channel, request: Request<Body>) -> Result<Option<Response<Body>>> {
    match channel.oneshot(request).await {
        Ok(response) if response.headers().contains_key(NOT_RUN) => Ok(None),
        Ok(response) => Ok(Some(response.map(ending_in_status))),
        Err(error) => {
            let first: &(dyn Error + 'static) = &error;
            let mut causes = std::iter::successors(Some(first), |cause| (*cause).source());
            if causes.any(<dyn Error>::is::<DialError>) {
                Ok(None)
            } else {
                Err(interrupted())
            }
        }
    }
}

/// The same body, but if it breaks off, the caller gets a status that invites a retry and not a reset.
fn ending_in_status(body: Body) -> Body {
    if body.is_end_stream() {
        return body;
    }
    let trailers = |_| {
        let mut trailers = HeaderMap::new();
        interrupted()
            .add_header(&mut trailers)
            .map(|()| Frame::trailers(trailers))
    };
    Body::new(StreamBody::new(
        BodyStream::new(body).map(move |frame| frame.or_else(trailers)),
    ))
}

/// Whether a response is `SHUTTING_DOWN`, which means that the leader's term ended during the call.
fn is_writer_gone(headers: &HeaderMap) -> bool {
    let info = Status::from_header_map(headers).and_then(|status| status.get_details_error_info());
    info.is_some_and(|info| info.reason == ErrorReason::ShuttingDown.name())
}

fn interrupted() -> Status {
    no_leader(
        "the leader was lost during the call, which may have taken effect: repeat it with the same idempotency key",
    )
}

/// A request that this node makes of the leader on its own behalf.
pub(crate) fn own_request<T>(message: T) -> tonic::Request<T> {
    let mut headers = HeaderMap::new();
    Caller::Owner.forward(None, &mut headers);
    let metadata = tonic::metadata::MetadataMap::from_headers(headers);
    tonic::Request::from_parts(metadata, tonic::Extensions::default(), message)
}
