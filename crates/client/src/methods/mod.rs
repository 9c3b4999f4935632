//! The client's named methods, by topic.

mod loans;
mod operator;
mod platform;
mod policy;
mod read;
mod recall;
mod review;
mod write;

use interlock_record::IdType;
use interlock_wire::v1::{self, subject::By};

pub use operator::KnownRules;
pub use recall::{RecallPreview, RecallResult, Restore, RestoreCounts, RestoreOrder, RestorePlan};
pub use write::random_key;

use crate::term::wire;

/// The most subjects that one call takes.
pub const MAX_SUBJECTS: usize = 1_000;

/// A subject by raw identifier. An identity number may begin with its country, as in `KEN 999000001`. Otherwise it
/// belongs to the node's [country](crate::Client::country), as does a phone without `+`.
pub fn identifier(id_type: IdType, value: impl Into<String>) -> v1::Subject {
    let identifier = v1::RawIdentifier {
        id_type: wire(id_type),
        value: value.into(),
    };
    v1::Subject {
        by: Some(By::Identifier(identifier)),
    }
}
