//! Whether a backup has been made recently.

use std::time::Duration;

use interlock_client::{Client, Error};
use interlock_i18n::{Message, msg};
use interlock_record::{Span, Time};
use interlock_wire::v1;

use super::finding::Finding;
use super::site::Site;
use crate::clock::now;
use crate::times::LocalTime;
use crate::view::{time, timestamp};

/// The maximum age of the latest backup.
const BACKUP_WITHIN: Span = Span::from_days(2);
/// How long the journal is searched.
const SEARCH_LIMIT: Duration = Duration::from_secs(3);

/// What the journal says about backups.
#[derive(Clone, Copy)]
enum LatestBackup {
    MadeAt(LocalTime),
    Overdue,
    /// The node is too new to need one.
    NotDue,
    /// The search failed or timed out.
    Unknown,
}

pub(super) async fn check(node: &Client, site: &Site<'_>) -> Option<Finding> {
    let found = tokio::time::timeout(SEARCH_LIMIT, search(node, now().minus(BACKUP_WITHIN))).await;
    finding(
        site,
        found
            .ok()
            .and_then(Result::ok)
            .unwrap_or(LatestBackup::Unknown),
    )
}

async fn search(node: &Client, since: Time) -> Result<LatestBackup, Error> {
    let all = v1::WatchJournalRequest {
        until_now: true,
        ..Default::default()
    };
    let recent = v1::WatchJournalRequest {
        since: Some(timestamp(since)),
        kinds: vec!["BACKUP_MADE".to_owned()],
        ..all.clone()
    };
    let mut backups = node.stream(&recent).await?;
    let mut latest = None;
    while let Some(entry) = backups.next().await? {
        latest = time(entry.recorded_at);
    }
    if let Some(at) = latest {
        return Ok(LatestBackup::MadeAt(at));
    }
    let first = node
        .stream(&all)
        .await?
        .next()
        .await?
        .and_then(|entry| time(entry.recorded_at));
    Ok(if first.is_some_and(|at| at.0 < since) {
        LatestBackup::Overdue
    } else {
        LatestBackup::NotDue
    })
}

fn finding(site: &Site<'_>, latest: LatestBackup) -> Option<Finding> {
    Some(match latest {
        LatestBackup::NotDue => return None,
        LatestBackup::Unknown => Finding::skipped("BACKUP", msg!(doctor_backup_skipped)),
        LatestBackup::MadeAt(at) => Finding::good("BACKUP", msg!(doctor_last_backup, time = at)),
        LatestBackup::Overdue => {
            let file = format!("{}-$(date +%F).interlock", site.config.member);
            Finding::warning(
                "BACKUP",
                msg!(doctor_no_backup),
                msg!(doctor_no_backup_why),
                Message::verbatim(site.ask(&format!("store backup --out /backup/{file}"))),
            )
        }
    })
}

#[cfg(test)]
mod tests {
    use super::super::site::with_site;
    use super::*;

    #[test]
    fn a_failed_search_for_backups_is_reported() {
        with_site("feed_key = 'f'", |site| {
            assert!(finding(site, LatestBackup::Unknown).is_some_and(|it| it.is_skipped));
            assert!(finding(site, LatestBackup::NotDue).is_none());
        });
    }
}
