//! Hostile members that withhold records.

use interlock_record::{FeedId, MemberId, SignedRecord, VerifiedRecord};
use interlock_types::claims::{HeadClaim, RequestedRange};

/// What a hostile member withholds. It serves its own feed correctly, and takes in all records.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Omission {
    /// It announces and serves its own feed only. What it had announced of others becomes stale.
    RelaysNothing,
    /// It neither announces nor serves this feed.
    Hides(FeedId),
    /// It announces all feeds and serves none but its own.
    DeliversNothing,
    /// It serves the records of others without their content.
    Strips,
}

impl Omission {
    /// The heads that such a member announces, of those that it knows.
    pub(super) fn announced(self, member: MemberId, mut heads: Vec<HeadClaim>) -> Vec<HeadClaim> {
        heads.retain(|claim| match self {
            Self::RelaysNothing => claim.feed.member == member,
            Self::Hides(feed) => claim.feed != feed,
            Self::DeliversNothing | Self::Strips => true,
        });
        heads
    }

    /// The ranges that it serves, of those that a peer pulls.
    pub(super) fn served(
        self,
        member: MemberId,
        mut ranges: Vec<RequestedRange>,
    ) -> Vec<RequestedRange> {
        ranges.retain(|RequestedRange { range, .. }| match self {
            Self::RelaysNothing | Self::DeliversNothing => range.feed.member == member,
            Self::Hides(feed) => range.feed != feed,
            Self::Strips => true,
        });
        ranges
    }
}

/// A record without its content, as after an erasure: its signature still holds.
///
/// # Panics
/// When it is no record.
pub fn stripped(record: &[u8]) -> Vec<u8> {
    let record = SignedRecord::decode(record).and_then(VerifiedRecord::from_trusted_store);
    let mut record = record.expect("a record");
    for index in 0..record.header().statements {
        record.erase(index);
    }
    record.signed().encode()
}
