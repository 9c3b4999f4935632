//! The keys of rows. Numbers are big-endian, so that keys sort like the numbers in them.

use interlock_record::{
    Digest, FeedId, MemberId, Position, RecordId, StatementId, SubjectTag, Time,
};
use interlock_rules::charter::{DAY_MICROS, day_of};
use prost::encoding::{decode_varint, encode_varint};

/// The length of a store's random id.
pub const STORE_ID_BYTES: usize = 8;

stored_names! {
    /// The keys of the column `meta`.
    #[derive(Debug, Clone, Copy, PartialEq, Eq)]
    pub enum MetaKey {
        /// Records accepted, entries journaled and the like: one row of counters.
        Counters = "counters",
        /// How many subjects have which announced measure.
        MeasureCounts = "standing",
        /// The store's random id.
        StoreId = "store-id",
        /// The version of the format on disk.
        Format = "format",
        /// The consortium whose records these are.
        Consortium = "consortium",
        /// The progress of re-evaluating all subjects.
        Revisit = "revisit",
        /// The last entry of the audit log.
        AuditHead = "audit-head",
        /// The digest of the member's settings under which all subjects were decided.
        LocalSettings = "local-settings",
        /// The progress of rebuilding a restored ledger.
        Restore = "restore",
        /// The last destruction that is pending.
        Destroying = "destroying",
        /// Commits that the ledger has lost, until an operator acknowledges it.
        Loss = "loss",
        /// Which of this node's own records came back from other members.
        Returned = "returned",
        /// Which member has shown a record of this node's own feed that was missing here.
        ShownHead = "shown-head",
        /// How many customers this member has.
        Customers = "customers",
        /// The state of the brake.
        Brake = "brake",
        /// An unconfirmed jump of the clock.
        Clock = "clock",
        /// Where a trimmed journal begins.
        JournalFloor = "journal-floor",
        /// The progress of the sweep for rows that are left of erased borrowers.
        SubjectSweep = "subject-sweep",
        /// The progress of the sweep for expired idempotency keys.
        RequestSweep = "request-sweep",
        /// How far this copy has followed the log that it is replicated from.
        Position = "position",
        /// What the copies share beside the ledger: the hashes of API tokens.
        Tokens = "tokens",
        /// What the copies share beside the ledger: the secret for salts.
        SaltSecret = "salt-secret",
    }
}

impl MetaKey {
    /// The key of these bytes.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        Self::ALL.iter().copied().find(|key| key.bytes() == bytes)
    }

    /// The key's bytes.
    pub const fn bytes(self) -> &'static [u8] {
        self.name().as_bytes()
    }
}

/// The key of an arrival number or a journal number.
pub fn number_key(number: u64) -> Vec<u8> {
    number.to_be_bytes().to_vec()
}

/// The number of such a key.
pub fn number_of_key(key: &[u8]) -> Option<u64> {
    key.try_into().ok().map(u64::from_be_bytes)
}

/// A feed.
pub fn feed_key(feed: FeedId) -> Vec<u8> {
    of_feed(feed, &[])
}

/// The key of something that belongs to a feed.
fn of_feed(feed: FeedId, rest: &[u8]) -> Vec<u8> {
    [
        feed.member.padded().as_slice(),
        &feed.number.0.to_be_bytes(),
        rest,
    ]
    .concat()
}

/// The feed with which a key begins.
pub fn feed_of_key(key: &[u8]) -> Option<FeedId> {
    let (member, rest) = key.split_at_checked(MemberId::MAX_LEN)?;
    let end = member
        .iter()
        .position(|byte| *byte == 0)
        .unwrap_or(member.len());
    let member = std::str::from_utf8(&member[..end]).ok()?.parse().ok()?;
    let number = rest.get(..4)?.try_into().ok()?;
    Some(FeedId::new(member, u32::from_be_bytes(number)))
}

/// A record, by issuer and sequence.
pub fn index_key(feed: FeedId, sequence: u64) -> Vec<u8> {
    of_feed(feed, &sequence.to_be_bytes())
}

/// A release, by the record that it names and its own position.
pub fn release_key(feed: FeedId, sequence: u64, position: Position) -> Vec<u8> {
    [index_key(feed, sequence), position_bytes(position)].concat()
}

/// A recall, by issuer and position.
pub fn recall_key(position: Position) -> Vec<u8> {
    [&position.member.padded()[..], &position_bytes(position)].concat()
}

/// What the keys of a member's customers begin with. In the column `local` they sort after every subject.
pub const CUSTOMERS: &[u8] = &{
    let mut prefix = [0xff; size_of::<SubjectTag>() + 1];
    prefix[size_of::<SubjectTag>()] = 1;
    prefix
};

/// A customer, by the platform's own reference.
pub fn customer_key(reference: &str) -> Vec<u8> {
    [CUSTOMERS, reference.as_bytes()].concat()
}

/// The reference in such a key.
pub fn reference_of_key(key: &[u8]) -> Option<&str> {
    std::str::from_utf8(key.strip_prefix(CUSTOMERS)?).ok()
}

/// What the keys of subjects begin with that wait because of the brake. In the column `local` they sort after the
/// customers.
pub const BRAKED: &[u8] = &{
    let mut prefix = [0xff; size_of::<SubjectTag>() + 1];
    prefix[size_of::<SubjectTag>()] = 2;
    prefix
};

/// A subject that waits because of the brake.
pub fn braked_key(subject: SubjectTag) -> Vec<u8> {
    [BRAKED, subject.as_bytes()].concat()
}

/// The key prefix of the brake's window in the column `meta`.
pub const BRAKE_WINDOW: &[u8] = b"brake/";

/// The customers that the brake counted at one time.
pub fn brake_window_key(at: Time) -> Vec<u8> {
    [BRAKE_WINDOW, &ordered(at)].concat()
}

/// The key prefix of requests for approval in the column `meta`.
pub const APPROVALS: &[u8] = b"approval/";

/// A request for approval, by its id.
pub fn approval_key(id: u64) -> Vec<u8> {
    [APPROVALS, &id.to_be_bytes()].concat()
}

/// The key prefix of loan rows. In the column `retention` they sort after every feed.
pub const LOANS: &[u8] = &[0xff, 1];
/// The key prefix of the purge queue in the column `retention`.
pub const PURGES: &[u8] = &[0xff, 3];
/// The key prefix of application checks in the column `retention`.
pub const CHECKS: &[u8] = &[0xff, 5];
/// The key prefix of the summaries of checks that loans keep, in the column `retention`.
pub const LOAN_CHECKS: &[u8] = &[0xff, 8, 0x10];
/// The keys of checks and of the copies of entries at the counter. Backups have only [`LOAN_CHECKS`].
pub const APPLICANT_ROWS: std::ops::Range<&[u8]> = CHECKS..[0xff, 9].as_slice();

/// The key prefix of a feed's statements that retention has yet to erase, in the column `retention`.
pub(crate) fn retained_prefix(feed: FeedId) -> Vec<u8> {
    [&[0xff, 4], feed_key(feed).as_slice()].concat()
}

/// Such a statement, by the time from which its retention period is counted, its sequence number and its index.
pub(crate) fn retained_key(feed: FeedId, from: Time, (sequence, index): (u64, u32)) -> Vec<u8> {
    [
        &retained_prefix(feed)[..],
        &ordered(from),
        &sequence.to_be_bytes(),
        &index.to_be_bytes(),
    ]
    .concat()
}

/// The sequence number and index in such a key.
pub(crate) fn place_of_retained(key: &[u8]) -> Option<(u64, u32)> {
    let (rest, index) = key.split_last_chunk()?;
    Some((
        u64::from_be_bytes(*rest.last_chunk()?),
        u32::from_be_bytes(*index),
    ))
}

/// The key prefix of pending erasures in the column `meta`. The
/// statement's id follows.
pub const PENDING_ERASURES: &[u8] = b"erasure/";

/// The key prefix, in the column `meta`, of the time at which a cluster's customers last changed in one
/// leader's term. The time of that term's first change follows. Both are µs, in 8 bytes, big-endian.
pub const CUSTOMER_CHANGES: &[u8] = b"customer-changes/";

/// A loan, by a digest of its number.
pub fn loan_key(loan: &str) -> Vec<u8> {
    let digest = Digest::of(&[b"interlock/loan/v1\0", loan.as_bytes()]);
    [LOANS, &digest.0[..]].concat()
}

/// The key of a marker, which is a small row about one borrower's loan. It is a hash, so the marker
/// is found only with both the tag and the loan number.
pub(crate) fn marker_key(domain: &str, number: &str, tag: SubjectTag) -> Vec<u8> {
    Digest::of(&[domain.as_bytes(), &tag.0, number.as_bytes()]).to_vec()
}

/// What the keys of recalls that are being carried out begin with. In the column `revisits` they sort
/// after every subject.
pub const RECALL_TASKS: &[u8] = &[0xff; size_of::<SubjectTag>() + 1];

/// A recall that is being carried out, by the number of records that had arrived when it began.
pub fn recall_task_key(arrivals: u64, recall: Position) -> Vec<u8> {
    [RECALL_TASKS, &arrivals.to_be_bytes(), &recall_key(recall)].concat()
}

/// The key in the column `recalls` of the recall that such a key names.
pub fn recall_of_task(key: &[u8]) -> &[u8] {
    key.get(RECALL_TASKS.len() + size_of::<u64>()..)
        .unwrap_or_default()
}

/// A proof of equivocation.
pub fn fork_key(feed: FeedId, sequence: u64) -> Vec<u8> {
    index_key(feed, sequence)
}

/// The sequence number in the key of a record, a proof or a branch's record.
pub fn sequence_of_key(key: &[u8]) -> Option<u64> {
    let sequence = key.get(MemberId::MAX_LEN + 4..MemberId::MAX_LEN + 12)?;
    Some(u64::from_be_bytes(sequence.try_into().ok()?))
}

/// A record of another branch.
pub fn branch_key(feed: FeedId, sequence: u64, id: RecordId) -> Vec<u8> {
    let mut key = index_key(feed, sequence);
    key.extend(id.0);
    key
}

/// A charter version.
pub fn charter_key(version: u32, id: Digest) -> Vec<u8> {
    [&version.to_be_bytes()[..], &id.0].concat()
}

/// The heads of a feed that a member has named.
pub fn seen_key(feed: FeedId, by: MemberId) -> Vec<u8> {
    of_feed(feed, by.padded())
}

/// A dispute, by the member that opened it and its position.
pub fn dispute_day_key(position: Position) -> Vec<u8> {
    recall_key(position)
}

/// The keys of a member's disputes from the start of the day of `at` on, and up to its end.
pub fn dispute_day(member: MemberId, at: Time) -> (Vec<u8>, Vec<u8>) {
    let key = |day: i64| {
        let start = Time::from_micros(day * DAY_MICROS).unwrap_or(Time::MAX);
        [&member.padded()[..], &ordered(start)].concat()
    };
    (key(day_of(at)), key(day_of(at) + 1))
}

/// A statement whose content is missing.
pub fn hole_key(feed: FeedId, sequence: u64, index: u32) -> Vec<u8> {
    let mut key = index_key(feed, sequence);
    key.extend(index.to_be_bytes());
    key
}

/// What the keys of records begin with that have activities to destroy. In the column `holes` they sort after every
/// feed.
pub const EXPIRIES: &[u8] = &[0xff];

/// A record with activities that go after this day, by its arrival number.
pub fn expiry_key(last_day: i64, arrival: u64) -> Vec<u8> {
    let day = (last_day.cast_unsigned() ^ (1 << 63)).to_be_bytes();
    [EXPIRIES, &day, &arrival.to_be_bytes()].concat()
}

/// The arrival number in such a key.
pub fn record_of_expiry(key: &[u8]) -> Option<u64> {
    number_of_key(key.strip_prefix(EXPIRIES)?.get(size_of::<i64>()..)?)
}

/// Feed, sequence and index of such a key.
pub fn hole_of_key(key: &[u8]) -> Option<(FeedId, u64, u32)> {
    let index = key.get(MemberId::MAX_LEN + 12..)?;
    Some((
        feed_of_key(key)?,
        sequence_of_key(key)?,
        u32::from_be_bytes(index.try_into().ok()?),
    ))
}

/// How many bytes of a statement's id its key begins with. The full id is compared in the record,
/// so that two ids with the same prefix only cost another read.
const TARGET_BYTES: usize = 8;

/// A statement by its id: the arrival number of its record, and its index there.
pub fn target_key(id: StatementId, arrival: u64, index: u32) -> Vec<u8> {
    let mut key = id.0[..TARGET_BYTES].to_vec();
    encode_varint(arrival, &mut key);
    encode_varint(index.into(), &mut key);
    key
}

/// The prefix of a statement's key; other ids may share it.
pub fn target_prefix(id: &StatementId) -> &[u8] {
    &id.0[..TARGET_BYTES]
}

/// The arrival number and index in such a key.
pub fn place_of_target(key: &[u8]) -> Option<(u64, u32)> {
    let mut place = key.get(TARGET_BYTES..)?;
    let arrival = decode_varint(&mut place).ok()?;
    Some((arrival, decode_varint(&mut place).ok()?.try_into().ok()?))
}

fn position_bytes(position: Position) -> Vec<u8> {
    [
        &ordered(position.time)[..],
        position.member.padded(),
        &position.feed.0.to_be_bytes(),
        &position.sequence.to_be_bytes(),
        &position.index.to_be_bytes(),
    ]
    .concat()
}

/// A time with its sign bit flipped, so that earlier times sort first.
pub(super) fn ordered(time: Time) -> [u8; 8] {
    (time.micros().cast_unsigned() ^ (1 << 63)).to_be_bytes()
}

/// A timer: when to decide on a subject again.
pub fn timer_key(due: Time, subject: SubjectTag) -> Vec<u8> {
    [&ordered(due)[..], &subject.0].concat()
}

/// The end of the range of timers that are due at `now`.
pub fn timers_through(now: Time) -> Vec<u8> {
    // The end is exclusive, so it lies just after the greatest tag.
    [timer_key(now, SubjectTag([0xff; 32])), vec![0]].concat()
}

/// Time and subject of a key from [`timer_key`].
pub fn timer_of_key(key: &[u8]) -> Option<(Time, SubjectTag)> {
    Some((
        super::timer_due(key)?,
        SubjectTag::from_slice(&key[size_of::<i64>()..])?,
    ))
}

/// An open dispute. Disputes that this node's member must answer sort first, then the earliest
/// deadline.
pub fn dispute_key(
    whose: DisputeOf,
    deadline: Time,
    subject: SubjectTag,
    issuer: MemberId,
    reason: u32,
) -> Vec<u8> {
    let mut key = vec![whose as u8];
    key.extend(timer_key(deadline, subject));
    key.extend(issuer.padded());
    key.push(u8::try_from(reason).unwrap_or(u8::MAX));
    key
}

/// Who must answer a dispute.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum DisputeOf {
    /// This node's own member.
    Own = 0,
    /// Another member.
    Others = 1,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_due_timers_end_after_the_greatest_tag() {
        let [now, next] = [1, 2].map(|micros| Time::from_micros(micros).expect("it is in range"));
        assert!(timer_key(now, SubjectTag([0xff; 32])) < timers_through(now));
        assert!(timers_through(now) < timer_key(next, SubjectTag([0; 32])));
    }
}
