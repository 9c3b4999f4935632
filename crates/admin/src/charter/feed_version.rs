//! Charter versions that add or retire a single feed.

use interlock_record::{FeedId, RecordId};
use interlock_rules::charter::{Charter, Feed, LastHead, Quota};
use interlock_wire::v1;
use toml_edit::value;

use super::edit::{NextDocument, last_item, quota_item};
use super::member::QuotaLine;
use super::schedule::earliest_after;
use crate::clock::now;
use crate::times::Moment;

/// The version after `previous` that retires a feed if `feed.last` is set, and otherwise adds it.
///
/// # Errors
/// When nodes would refuse the version.
pub fn with_feed(
    previous: &Charter,
    id: FeedId,
    feed: &Feed,
    effective_from: Moment,
) -> anyhow::Result<Charter> {
    let mut next = NextDocument::after(previous)?;
    let issued_at = now();
    let wanted = effective_from.from(issued_at);
    next.set_dates(issued_at, wanted.max(earliest_after(previous)));

    if let Some(last) = feed.last {
        next.set_feed(id, "last", Some(last_item(last)?))?;
    } else {
        let mut keys = vec![("key", value(feed.key.to_string()))];
        if let Some(Quota { flags, window }) = feed.quota {
            keys.push(("quota", quota_item(&QuotaLine { flags, window })?));
        }
        keys.extend(
            feed.trustee
                .map(|trustee| ("trustee", value(trustee.as_str()))),
        );
        next.add_feed(id, &keys)?;
    }

    Ok(next.parse()?)
}

/// The last record of a feed among the heads that a node knows.
pub fn last_head(heads: &[v1::FeedHead], feed: FeedId) -> LastHead {
    let head = heads
        .iter()
        .find(|it| it.member == feed.member.as_str() && it.feed == feed.number.0);
    LastHead {
        sequence: head.map_or(0, |it| it.sequence),
        id: head.and_then(|it| RecordId::from_slice(&it.head)),
    }
}
