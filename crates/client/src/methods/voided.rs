//! Finding the records that the retirement of a feed voids.

use interlock_record::FeedId;
use interlock_types::loss::MAX_VOIDED_RECORDS;
use interlock_wire::v1;
use tonic::Code;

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
        let page = match self.call(&request).await {
            Err(Error::Refused { refusal, .. }) if refusal.code == Code::Unimplemented => {
                self.records_up_to_head(&request).await?
            }
            page => page?,
        };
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

    /// An older node reports only the head, so every record up to it may matter.
    async fn records_up_to_head(
        &self,
        request: &v1::ListVoidedRecordsRequest,
    ) -> Result<v1::ListVoidedRecordsResponse, Error> {
        let heads = self.call(&v1::GetStatusRequest {}).await?.frontier;
        let head = heads
            .iter()
            .find(|it| it.member == request.member && it.feed == request.feed);
        let mut later = (request.after_sequence..head.map_or(0, |it| it.sequence)).map(|before| {
            v1::VoidedRecord {
                sequence: before + 1,
                ..Default::default()
            }
        });
        let records = later.by_ref().take(MAX_VOIDED_RECORDS).collect();
        Ok(v1::ListVoidedRecordsResponse {
            records,
            more: later.next().is_some(),
            effect: None,
        })
    }
}
