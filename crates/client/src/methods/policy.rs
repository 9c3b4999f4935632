//! Previewing a policy or a draft of the charter on a node's evidence.

use interlock_wire::v1;
use tonic::Status;

use crate::view::{CharterReviewView, PolicyEffectView};
use crate::{Client, Error};

impl Client {
    /// Reports how measures would change if the policy in this TOML text took effect. `progress` gets
    /// the number of subjects evaluated so far.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn policy_effect(
        &self,
        policy: String,
        mut progress: impl FnMut(u64),
    ) -> Result<PolicyEffectView, Error> {
        let mut stream = self.call(&v1::PreviewPolicyRequest { policy }).await?;
        while let Some(part) = stream.message().await.map_err(broken)? {
            progress(part.subjects);
            if part.at.is_some() {
                return Ok(part.into());
            }
        }
        Err(Error::IncompletePreview(None))
    }

    /// Reports what the draft in this TOML text would do to this member's customers. `progress` gets
    /// the number of batches of work that are done.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn review_charter(
        &self,
        document: String,
        mut progress: impl FnMut(u64),
    ) -> Result<CharterReviewView, Error> {
        let request = v1::ReviewCharterRequest {
            document: document.into_bytes(),
        };
        let mut stream = self.call(&request).await?;
        while let Some(part) = stream.message().await.map_err(|it| self.review_error(it))? {
            progress(part.progress);
            if let Some(review) = part.review {
                return Ok(review.into());
            }
        }
        Err(Error::IncompletePreview(None))
    }

    /// A node can refuse a review after it has begun, and a retry does not help then.
    fn review_error(&self, status: Status) -> Error {
        let error = Error::from_status(self.address(), &status);
        if error.reason().is_some() {
            error
        } else {
            broken(status)
        }
    }
}

pub(super) fn broken(status: Status) -> Error {
    Error::IncompletePreview(Some(Box::new(status)))
}

#[cfg(test)]
mod tests {
    use interlock_wire::{ErrorReason, refusal};

    use super::*;
    use crate::Options;

    #[tokio::test]
    async fn a_refusal_during_a_review_is_not_an_outage() {
        let address = "unix:unused.sock".parse().expect("an address");
        let client = Client::connect_lazy(&address, Options::default()).expect("valid options");
        let refused = client.review_error(refusal(ErrorReason::TooMany, "too large"));
        assert_eq!(
            (refused.reason(), refused.is_unavailable()),
            (Some(&ErrorReason::TooMany), false)
        );
        assert!(
            client
                .review_error(Status::internal("reset"))
                .is_unavailable()
        );
    }
}
