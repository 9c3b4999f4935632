//! Charter versions that add or retire a single feed.

use interlock_record::FeedId;
use interlock_rules::charter::{Charter, Feed, Quota};
use toml_edit::value;

use super::edit::{NextDocument, last_item, quota_item};
use super::member::QuotaLine;
use super::schedule::earliest_after;
use crate::clock::now;
use crate::exit::Failure;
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
    next.set("issued_at", value(issued_at.to_string()));
    next.set(
        "effective_from",
        value(wanted.max(earliest_after(previous)).to_string()),
    );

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

    Charter::parse("the draft", &next.text()).map_err(|error| {
        Failure::bad_input(format!("the version would be refused: {}", error.message)).into()
    })
}
