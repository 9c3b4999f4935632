//! How many calls came to the API, by method, token and outcome, and how long they took.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use interlock_node_transport::system::Mutex;
use interlock_record::Time;
use interlock_wire::methods::Method;
use interlock_wire::v1::Role;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};
use tokio::time::Instant;
use tonic::Code;

use super::failures::{Outcome, RecentCalls};

/// The name under which calls are listed whose token was missing or not valid. No token can have it.
const NO_VALID_TOKEN: &str = "(no valid token)";
/// The name under which calls are listed that needed no token.
const NO_TOKEN_NEEDED: &str = "(socket or open API)";

/// The method, the token's name (empty: none was needed), and the code with which the call ended.
type Kind = (&'static str, String, &'static str);

/// The calls that have ended since the node's start.
#[derive(Debug, Default)]
pub struct CallCounts {
    ended: Mutex<EndedCalls>,
    /// How long they took.
    pub durations: CallDurations,
}

/// How many seconds the calls of each method took. Streams are left out. All clones share it.
#[derive(Debug, Clone)]
pub struct CallDurations(pub Family<[(&'static str, &'static str); 1], Histogram>);

impl Default for CallDurations {
    fn default() -> Self {
        // From 0.25 ms to 16 s.
        let buckets = || Histogram::new(exponential_buckets(0.000_25, 2.0, 17));
        Self(Family::new_with_constructor(buckets))
    }
}

impl CallDurations {
    /// Records how long a call took.
    pub fn observe(&self, method: &'static str, took: Duration) {
        let histogram = self.0.get_or_create(&[("method", method)]);
        histogram.observe(took.as_secs_f64());
    }
}

#[derive(Debug, Default)]
struct EndedCalls {
    counts: BTreeMap<Kind, u64>,
    recent: RecentCalls,
}

impl CallCounts {
    /// A call to the method at `path` begins; `None`: there is no such method. Public ones have no `method`.
    pub(super) fn begin(
        self: &Arc<Self>,
        method: Option<Method>,
        path: Option<&'static str>,
        now: Time,
    ) -> CountedCall {
        CountedCall {
            counts: self.clone(),
            method: path
                .and_then(|path| path.rsplit('/').next())
                .unwrap_or("unknown"),
            began: now,
            timer: method.is_some_and(|it| !it.is_stream()).then(Instant::now),
            is_watched: method.is_some_and(is_for_lending),
            token: String::new(),
            code: Code::Cancelled,
        }
    }

    /// All counts.
    pub fn all(&self) -> Vec<(Kind, u64)> {
        self.ended.lock().counts.clone().into_iter().collect()
    }

    /// The programs most of whose recent calls have failed, each with the time when that began.
    pub fn failing_callers(&self, now: Time) -> Vec<(String, Time)> {
        self.ended.lock().recent.failing(now)
    }
}

/// Calls for operators and probes are left out, so that looking at a node does not change the result.
fn is_for_lending(method: Method) -> bool {
    let mut roles = method.spec().callers.role_sets().flatten().peekable();
    roles.peek().is_some() && roles.all(|role| *role != Role::Operate)
}

/// A call; it is counted when it is dropped.
#[derive(Debug)]
pub(crate) struct CountedCall {
    counts: Arc<CallCounts>,
    method: &'static str,
    began: Time,
    /// `None` for a stream.
    timer: Option<Instant>,
    /// Whether its outcome has yet to be added to its caller's recent calls.
    pub is_watched: bool,
    pub token: String,
    /// How it ends; the caller goes away unless something else is known.
    pub code: Code,
}

impl CountedCall {
    /// The response has begun without an error. A stream has then succeeded, however it ends.
    pub(super) fn note_response(&mut self) {
        if self.timer.is_none() && std::mem::take(&mut self.is_watched) {
            let recent = &mut self.counts.ended.lock().recent;
            recent.add(self.caller(), self.began, Outcome::Success);
        }
    }

    fn outcome(&self) -> Outcome {
        match self.code {
            Code::Ok => Outcome::Success,
            // A program that gets a valid token calls under that name from then on.
            _ if self.token.is_empty() => Outcome::Failure,
            Code::Unavailable
            | Code::ResourceExhausted
            | Code::Cancelled
            | Code::DeadlineExceeded => Outcome::Failure,
            _ => Outcome::LastingFailure,
        }
    }

    fn caller(&self) -> &str {
        match self.token.as_str() {
            "" if self.code == Code::Unauthenticated => NO_VALID_TOKEN,
            "" => NO_TOKEN_NEEDED,
            name => name,
        }
    }
}

impl Drop for CountedCall {
    fn drop(&mut self) {
        if let Some(timer) = self.timer {
            self.counts.durations.observe(self.method, timer.elapsed());
        }

        let mut ended = self.counts.ended.lock();
        if self.is_watched {
            ended.recent.add(self.caller(), self.began, self.outcome());
        }

        let token = std::mem::take(&mut self.token);
        let kind = (self.method, token, name(self.code));
        *ended.counts.entry(kind).or_default() += 1;
    }
}

/// As gRPC spells it.
const fn name(code: Code) -> &'static str {
    match code {
        Code::Ok => "OK",
        Code::Cancelled => "CANCELLED",
        Code::Unknown => "UNKNOWN",
        Code::InvalidArgument => "INVALID_ARGUMENT",
        Code::DeadlineExceeded => "DEADLINE_EXCEEDED",
        Code::NotFound => "NOT_FOUND",
        Code::AlreadyExists => "ALREADY_EXISTS",
        Code::PermissionDenied => "PERMISSION_DENIED",
        Code::ResourceExhausted => "RESOURCE_EXHAUSTED",
        Code::FailedPrecondition => "FAILED_PRECONDITION",
        Code::Aborted => "ABORTED",
        Code::OutOfRange => "OUT_OF_RANGE",
        Code::Unimplemented => "UNIMPLEMENTED",
        Code::Internal => "INTERNAL",
        Code::Unavailable => "UNAVAILABLE",
        Code::DataLoss => "DATA_LOSS",
        Code::Unauthenticated => "UNAUTHENTICATED",
    }
}
