//! Requests about subjects that are used once, so that a later write cannot change what an answer must say.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use interlock_wire::v1::{self, subject::By};

use crate::callers::SUBJECTS;
use crate::consent::{check_request, lookup_request};
use crate::history::{Flag, raising, subject};

/// The measure that overrides set.
pub const OVERRIDDEN: v1::Measure = v1::Measure::Review;
/// How long overrides last: longer than any run.
const OVERRIDE_LIFE: Duration = Duration::from_secs(86_400);

/// A subject that no other write concerns.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fresh(u64);

impl Fresh {
    /// The next one.
    pub fn next() -> Self {
        // Callers look up a few subjects beyond theirs.
        static NEXT: AtomicU64 = AtomicU64::new(2 * SUBJECTS);
        Self(NEXT.fetch_add(1, Ordering::Relaxed))
    }

    /// Its idempotency key, case number, customer reference or token name.
    pub fn name(self) -> String {
        format!("fresh-{}", self.0)
    }

    /// Its tag.
    pub fn tag(self) -> Vec<u8> {
        match subject(self.0).by {
            Some(By::Tag(tag)) => tag,
            _ => Vec::new(),
        }
    }

    /// Raises a flag that triggers no measure.
    pub fn flag(self) -> v1::RaiseFlagsRequest {
        let flag = Flag {
            subject: self.0,
            reason: v1::Reason::IdentityStale.into(),
            severity: v1::Severity::Low.into(),
            confidence: 100,
        };
        v1::RaiseFlagsRequest {
            idempotency_key: self.name(),
            ..raising(0, &[flag])
        }
    }

    /// Withdraws that flag.
    pub fn withdrawal(self, statement: Vec<u8>) -> v1::WithdrawRequest {
        v1::WithdrawRequest {
            statement,
            cause: v1::WithdrawCause::Error.into(),
            idempotency_key: format!("withdraw-{}", self.0),
            ..Default::default()
        }
    }

    /// Overrides its measure.
    pub fn overriding(self) -> v1::OverrideRequest {
        let until = prost_types::Timestamp::from(SystemTime::now() + OVERRIDE_LIFE);
        v1::OverrideRequest {
            subject: self.tag(),
            measure: OVERRIDDEN.into(),
            until: Some(prost_types::Timestamp { nanos: 0, ..until }),
            by: "torture".to_owned(),
            why: self.name(),
            idempotency_key: self.name(),
            ..Default::default()
        }
    }

    /// Registers it as a customer.
    pub fn customer(self) -> v1::AddCustomersRequest {
        let identifiers = vec![subject(self.0)];
        let customer = v1::Customer {
            reference: self.name(),
            identifiers,
            group: String::new(),
        };
        v1::AddCustomersRequest {
            customers: vec![customer],
            ..Default::default()
        }
    }

    /// Checks its application.
    pub fn application(self) -> v1::CheckApplicationRequest {
        v1::CheckApplicationRequest {
            id_type: v1::IdType::IdNumber.into(),
            ..check_request(vec![subject(self.0)], self.name())
        }
    }

    /// Looks it up.
    pub fn lookup(self) -> v1::LookupRequest {
        lookup_request(vec![subject(self.0)])
    }

    /// Looks it up by its customer reference.
    pub fn customer_lookup(self) -> v1::LookupRequest {
        let applicant = v1::Applicant {
            customer: self.name(),
            ..Default::default()
        };
        v1::LookupRequest {
            applicants: vec![applicant],
            ..lookup_request(Vec::new())
        }
    }

    /// Asks for its flags and its last check.
    pub fn explain(self) -> v1::ExplainRequest {
        v1::ExplainRequest {
            subject: Some(subject(self.0)),
            ..Default::default()
        }
    }
}
