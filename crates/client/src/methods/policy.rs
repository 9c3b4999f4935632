//! Previewing a policy on a node's evidence.

use interlock_wire::v1;

use crate::view::PolicyPreviewView;
use crate::{Client, Error};

impl Client {
    /// Reports how measures would change if the policy in this TOML text took effect. `progress` gets
    /// the number of subjects evaluated so far.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn preview_policy(
        &self,
        policy: String,
        mut progress: impl FnMut(u64),
    ) -> Result<PolicyPreviewView, Error> {
        let mut stream = self.call(&v1::PreviewPolicyRequest { policy }).await?;
        let broken = |status| Error::IncompletePreview(Some(Box::new(status)));
        while let Some(part) = stream.message().await.map_err(broken)? {
            progress(part.subjects);
            if part.at.is_some() {
                return Ok(part.into());
            }
        }
        Err(Error::IncompletePreview(None))
    }
}
