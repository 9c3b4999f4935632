//! Opening and finding disputes.

use interlock_record::StatementId;
use interlock_wire::v1;

use super::write::ensure_key;
use crate::view::{DisputeView, PublishView};
use crate::{Client, Error};

impl Client {
    /// Disputes a flag on a borrower's behalf. An empty `idempotency_key` is replaced by a random one.
    ///
    /// # Errors
    /// [`Error::Refused`], or [`Error::Unconfirmed`] when the outcome is unknown.
    pub async fn open_dispute(
        &self,
        mut request: v1::OpenDisputeRequest,
    ) -> Result<PublishView, Error> {
        let key = ensure_key(&mut request.idempotency_key)?;
        self.write(&request, key).await
    }

    /// Disputes a borrower's applications or loans, or with `identifiers_of` the latest 128 uses of their
    /// phones, cards and devices.
    ///
    /// # Errors
    /// As [`Self::open_dispute`].
    pub async fn dispute_activity(
        &self,
        mut request: v1::DisputeActivityRequest,
    ) -> Result<v1::DisputeActivityResponse, Error> {
        let key = ensure_key(&mut request.idempotency_key)?;
        self.write(&request, key).await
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
}
