//! Checking the records of a bundle, feed by feed: headers, signatures, links and inclusion.
//! Statements are not decoded here.

use std::collections::BTreeMap;

use interlock_record::{
    ConsortiumId, Digest, Entry, FeedId, Header, RecordId, Signature, leaf_hash, record_id,
    verify_header, verify_inclusion,
};
use interlock_rules::charter::Charters;

use super::VerifyError;
use super::proto;

/// A record with a valid header.
#[derive(Debug)]
pub(super) struct CheckedRecord<'a> {
    pub id: RecordId,
    pub header: Header,
    /// Whether it is proven to precede the feed's last record in the bundle.
    pub linked: bool,
    /// Whether the bundle has its own signature.
    pub signed: bool,
    pub record: &'a proto::Record,
}

/// The records of one feed.
#[derive(Debug)]
pub(super) struct FeedRecords<'a> {
    pub feed: FeedId,
    pub records: BTreeMap<u64, CheckedRecord<'a>>,
    pub void_from: Option<u64>,
}

/// The id of a feed from the fields of a message.
pub(super) fn feed_id(member: &str, number: u32) -> Option<FeedId> {
    Some(FeedId::new(member.parse().ok()?, number))
}

/// The hashes of an audit path.
pub(super) fn digests(path: &[Vec<u8>]) -> Option<Vec<Digest>> {
    path.iter().map(|hash| Digest::from_slice(hash)).collect()
}

/// Checks the records of one feed; adds the number of checked signatures to `signatures`.
pub(super) fn check_feed<'a>(
    feed: &'a proto::Feed,
    consortium: &ConsortiumId,
    charters: &Charters,
    signatures: &mut u32,
) -> Result<FeedRecords<'a>, VerifyError> {
    let id = feed_id(&feed.member, feed.feed)
        .ok_or_else(|| VerifyError::at("feeds", "a feed has an invalid id"))?;
    let Some(named) = charters.feed(id) else {
        return Err(VerifyError::at(id, "the charter names no such feed"));
    };

    let mut records: BTreeMap<u64, CheckedRecord<'a>> = BTreeMap::new();
    for record in &feed.records {
        let checked_record = checked_record(record, id, consortium, &named.key)?;
        *signatures += u32::from(checked_record.signed);
        let sequence = checked_record.header.sequence;
        let place = format!("{id} #{sequence}");

        if checked_record.header.charter_version > charters.newest().version {
            return Err(VerifyError::at(
                place,
                "the bundle lacks this record's charter version",
            ));
        }
        if let Some((last, before)) = records.last_key_value() {
            if *last >= sequence {
                return Err(VerifyError::at(place, "records are out of order"));
            }
            if before.header.time >= checked_record.header.time {
                return Err(VerifyError::at(
                    place,
                    "it is not later than a record before it",
                ));
            }
        }
        records.insert(sequence, checked_record);
    }

    link(id, &mut records)?;
    let void_from = (feed.void_from > 0).then_some(feed.void_from);
    Ok(FeedRecords {
        feed: id,
        records,
        void_from,
    })
}

fn checked_record<'a>(
    record: &'a proto::Record,
    feed: FeedId,
    consortium: &ConsortiumId,
    key: &interlock_record::PublicKey,
) -> Result<CheckedRecord<'a>, VerifyError> {
    let refuse = |why: &dyn std::fmt::Display| VerifyError::at(feed, why);
    let signed = !record.signature.is_empty();
    let header = if signed {
        let signature = Signature::from_slice(&record.signature)
            .ok_or_else(|| refuse(&"a signature of the wrong length"))?;
        verify_header(&record.header, &signature, consortium, key)
    } else {
        Header::decode(&record.header)
    };
    let header = header.map_err(|error| refuse(&error))?;

    if header.feed != feed || header.consortium != *consortium {
        return Err(refuse(&"a header of another feed or consortium"));
    }
    if !signed && !record.statements.is_empty() {
        return Err(refuse(&"statements of a record without its signature"));
    }

    let checked_record = CheckedRecord {
        id: record_id(&record.header),
        header,
        linked: false,
        signed,
        record,
    };
    included(&checked_record)?;
    Ok(checked_record)
}

/// Whether the statements are in the record's body.
fn included(checked_record: &CheckedRecord<'_>) -> Result<(), VerifyError> {
    let CheckedRecord { header, record, .. } = checked_record;
    let mut next = 0;
    for statement in &record.statements {
        let place = format!("{} #{}[{}]", header.feed, header.sequence, statement.index);
        if statement.index < next {
            return Err(VerifyError::at(place, "statements are out of order"));
        }
        next = statement.index.saturating_add(1);
        let salt = statement.salt.as_slice().try_into();
        let salt = salt.map_err(|_| VerifyError::at(&place, "a salt of the wrong length"))?;
        let leaf = Entry::Kept {
            salt,
            statement: statement.statement.clone(),
        }
        .leaf();
        let path = digests(&statement.path);
        let index = u64::from(statement.index);
        let size = u64::from(header.statements);
        let shown =
            path.is_some_and(|path| verify_inclusion(&header.body_root, &leaf, index, size, &path));
        if !shown {
            return Err(VerifyError::at(place, "it is not in the record's body"));
        }
    }
    Ok(())
}

/// Sees which records are on the line of the last: those before it by name, and those in its tree.
fn link(feed: FeedId, records: &mut BTreeMap<u64, CheckedRecord<'_>>) -> Result<(), VerifyError> {
    let Some((last, anchor)) = records.last_key_value() else {
        return Err(VerifyError::at(feed, "a feed without records"));
    };
    if !anchor.signed || !anchor.record.feed_path.is_empty() {
        return Err(VerifyError::at(
            feed,
            "its last record must be signed, without a Merkle path",
        ));
    }

    let last = *last;
    let root = anchor.header.feed_root;
    let mut next: Option<(u64, Option<RecordId>, bool)> = None;
    for (sequence, checked_record) in records.iter_mut().rev() {
        let place = format!("{feed} #{sequence}");
        let mut linked = *sequence == last;
        if let Some((_, previous, next_linked)) = next.filter(|(next, ..)| *next - 1 == *sequence) {
            if previous != Some(checked_record.id) {
                return Err(VerifyError::at(
                    place,
                    "the next record has a different predecessor",
                ));
            }
            linked |= next_linked;
        }

        if !checked_record.record.feed_path.is_empty() {
            let leaf = leaf_hash(checked_record.id.as_bytes());
            let path = digests(&checked_record.record.feed_path);
            let shown = path
                .is_some_and(|path| verify_inclusion(&root, &leaf, sequence - 1, last - 1, &path));
            if !shown {
                return Err(VerifyError::at(place, "its Merkle path does not verify"));
            }
            linked = true;
        }

        if !linked && !checked_record.signed {
            return Err(VerifyError::at(
                place,
                "neither signed nor named by a later record",
            ));
        }
        checked_record.linked = linked;
        next = Some((*sequence, checked_record.header.previous, linked));
    }
    Ok(())
}
