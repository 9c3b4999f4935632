//! The review queue, disputes and the audit log.

use interlock_record::{Digest, StatementId, hex};
use interlock_types::audit::{AuditBroken, AuditChain, AuditHead};
use interlock_wire::v1;
use prost_types::Timestamp;

use super::write::ensure_key;
use crate::view::{ActView, AuditVerdict, DisputeView};
use crate::{Client, Error, Messages};

/// The page size when searching the review queue.
const QUEUE_PAGE: u32 = 100;
/// How many entries are asked for at once.
const CHUNK: u32 = 1_000;

impl Client {
    /// The pending request with this id, with all of its items and its current effect.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn find_approval(&self, id: u64) -> Result<Option<v1::Approval>, Error> {
        let found = self
            .call(&v1::ListApprovalsRequest {
                id,
                ..Default::default()
            })
            .await?;
        Ok(found.approvals.into_iter().find(|it| it.id == id))
    }

    /// The open dispute that covers a live flag, application or loan of this member.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn own_dispute(&self, id: StatementId) -> Result<Option<DisputeView>, Error> {
        let covers = |it: &v1::OpenDispute| {
            it.flag == id.0 || it.other_cases.iter().any(|case| case.flag == id.0)
        };
        let mut pages = self.pages(v1::ListDisputesRequest {
            own_only: true,
            ..Default::default()
        });
        while let Some(page) = pages.next().await? {
            if let Some(found) = page.disputes.into_iter().find(covers) {
                return Ok(Some(found.into()));
            }
        }
        Ok(None)
    }

    /// Reads the look-up log.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn list_lookups(
        &self,
        request: v1::ListLookupsRequest,
    ) -> Result<Messages<v1::ListLookupsResponse>, Error> {
        self.stream(&request).await
    }

    /// Approves a measure in the review queue. `since` may be truncated to the second.
    ///
    /// # Errors
    /// When the node refuses or is unavailable; [`Error::Unconfirmed`] if the outcome is unknown.
    pub async fn confirm(&self, mut request: v1::ConfirmRequest) -> Result<ActView, Error> {
        request.since = self.exact_since(&request.subject, request.since).await?;
        let key = ensure_key(&mut request.idempotency_key)?;
        self.write(&request, key).await
    }

    /// Refuses a measure in the review queue. `since` may be truncated to the second.
    ///
    /// # Errors
    /// When the node refuses or is unavailable; [`Error::Unconfirmed`] if the outcome is unknown.
    pub async fn refuse(&self, mut request: v1::RefuseRequest) -> Result<ActView, Error> {
        request.since = self.exact_since(&request.subject, request.since).await?;
        let key = ensure_key(&mut request.idempotency_key)?;
        self.write(&request, key).await
    }

    /// Verifies the audit log's hash chain up to its current head.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn verify_audit(&self) -> Result<AuditVerdict, Error> {
        let mut chain = AuditChain::default();
        let page = |from| v1::ListAuditRequest { from, limit: CHUNK };
        let first = self.call(&page(1)).await?;
        let head = AuditHead {
            number: first.head_number,
            hash: Digest::from_slice(&first.head_hash).unwrap_or(AuditHead::EMPTY.hash),
        };
        let mut entries = first.entries;
        let broken = loop {
            if let Err(broken) = follow(&mut chain, &entries, head) {
                break Some(broken);
            }
            if chain.number() >= head.number || entries.is_empty() {
                break chain.finish(head).err();
            }
            entries = self.call(&page(chain.number() + 1)).await?.entries;
        };
        Ok(AuditVerdict {
            verified: broken.is_none(),
            entries: chain.number(),
            head_hash: hex(&head.hash.0),
            broken: broken.map(|broken| broken.to_string()),
        })
    }

    /// Restores the microseconds of a time that was shown to the second: the node compares them too.
    async fn exact_since(
        &self,
        subject: &[u8],
        seen: Option<Timestamp>,
    ) -> Result<Option<Timestamp>, Error> {
        if subject.is_empty() {
            return Ok(seen);
        }
        let Some(Timestamp { seconds, nanos: 0 }) = seen else {
            return Ok(seen);
        };

        let mut pages = self.pages(v1::ListQueueRequest {
            limit: QUEUE_PAGE,
            ..Default::default()
        });
        while let Some(page) = pages.next().await? {
            if let Some(item) = page.items.into_iter().find(|item| item.subject == subject) {
                return Ok(item.since.filter(|since| since.seconds == seconds).or(seen));
            }
        }
        Ok(seen)
    }
}

fn follow(
    chain: &mut AuditChain,
    entries: &[v1::AuditEntry],
    head: AuditHead,
) -> Result<(), AuditBroken> {
    // Behind the head there may be what was written since it was asked for.
    for entry in entries.iter().filter(|entry| entry.number <= head.number) {
        chain.next(entry.number, &entry.hash, &entry.entry)?;
    }
    Ok(())
}
