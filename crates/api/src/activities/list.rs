//! Lists the case numbers of this member's applications and loans, from the records of the node's feed.

use interlock_engine::replica::numbered_activities;
use interlock_wire::v1;
use tonic::Result;

use crate::queries::records::verified_record;
use crate::requests::checked;
use crate::responses::tag_subject;
use crate::{ReadContext, read_store};

/// A page ends once this many statements have been read.
pub(super) const STATEMENTS_PER_PAGE: u64 = 10_000;

/// The page token is the sequence number of the last record that was read.
pub(super) async fn list_own_activity(
    node: &ReadContext,
    page_token: &str,
) -> Result<v1::ListActivityResponse> {
    let after = if page_token.is_empty() {
        Ok(0)
    } else {
        page_token.parse::<u64>()
    };
    let after = after.map_err(|_| "expected a token from the previous page");
    let after = checked("page_token", after)?;

    read_store(node, move |node| {
        let mut page = v1::ListActivityResponse::default();
        let mut read = 0;
        for sequence in after.saturating_add(1)..u64::MAX {
            let Some(record) = verified_record(&node.store, node.feed, sequence)? else {
                break;
            };

            for (activity, case_ref) in numbered_activities(&node.store, &record)? {
                page.activities.push(v1::ActivityCase {
                    subject: Some(tag_subject(activity.subject)),
                    kind: v1::ActivityKind::from(activity.kind).into(),
                    case_ref,
                    borrower: None,
                });
            }

            read += u64::from(record.header().statements).max(1);
            if read >= STATEMENTS_PER_PAGE {
                page.next_page_token = sequence.to_string();
                break;
            }
        }
        Ok(page)
    })
    .await
}
