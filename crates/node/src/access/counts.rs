//! How many calls came to the API, by method, token and outcome.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use interlock_record::Time;
use tonic::Code;

/// The method, the token's name (empty: none was needed), and the code with which the call ended.
type Kind = (&'static str, String, &'static str);

/// The calls that have ended since the node's start.
#[derive(Debug, Default)]
pub(crate) struct CallCounts(Mutex<BTreeMap<Kind, EndedCalls>>);

/// Calls of one kind that have ended.
#[derive(Debug, Default)]
struct EndedCalls {
    count: u64,
    /// When the latest of them began.
    last_began: Option<Time>,
}

impl CallCounts {
    /// A call to the method at `path` begins; `None`: there is no such method.
    pub(super) fn begin(self: &Arc<Self>, path: Option<&'static str>, now: Time) -> CountedCall {
        let method = path
            .and_then(|path| path.rsplit('/').next())
            .unwrap_or("unknown");
        let token = String::new();
        let code = Code::Cancelled;
        CountedCall {
            counts: self.clone(),
            method,
            began: now,
            token,
            code,
        }
    }

    /// All counts.
    pub(crate) fn all(&self) -> Vec<(Kind, u64)> {
        let counts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        counts
            .iter()
            .map(|(kind, ended)| (kind.clone(), ended.count))
            .collect()
    }

    /// When the latest call of this method began that has succeeded.
    pub(crate) fn last_success(&self, method: &str) -> Option<Time> {
        let counts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let succeeded = counts
            .iter()
            .filter(|((of, _, code), _)| *of == method && *code == name(Code::Ok));
        succeeded.filter_map(|(_, ended)| ended.last_began).max()
    }
}

/// A call; it is counted when it is dropped.
#[derive(Debug)]
pub(crate) struct CountedCall {
    counts: Arc<CallCounts>,
    method: &'static str,
    began: Time,
    pub token: String,
    /// How it ends; the caller goes away unless something else is known.
    pub code: Code,
}

impl Drop for CountedCall {
    fn drop(&mut self) {
        let kind = (
            self.method,
            std::mem::take(&mut self.token),
            name(self.code),
        );
        let mut counts = self.counts.0.lock().unwrap_or_else(PoisonError::into_inner);
        let ended = counts.entry(kind).or_default();
        ended.count += 1;
        ended.last_began = ended.last_began.max(Some(self.began));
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
