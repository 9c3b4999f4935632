//! Finding the records that the retirement of a feed voids.

use interlock_record::FeedId;
use interlock_wire::v1;

use crate::view::{VoidedPage, VoidedRecordView, time};
use crate::{Client, Error};

impl Client {
    /// Lists one page of the records that are void if `feed` ends at `after_sequence`.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn list_voided(
        &self,
        feed: FeedId,
        after_sequence: u64,
    ) -> Result<VoidedPage, Error> {
        let member = feed.member.to_string();
        let request = v1::ListVoidedRecordsRequest {
            member,
            feed: feed.number.0,
            after_sequence,
            with_effect: false,
        };
        let page = self.call(&request).await?;
        let records = page.records.into_iter().map(|record| VoidedRecordView {
            feed: feed.to_string(),
            sequence: record.sequence,
            time: time(record.time),
            statements: record.statements.into_iter().collect(),
        });
        Ok(VoidedPage {
            records: records.collect(),
            more: page.more,
        })
    }
}
