//! Checks a peer's hello, on a stream in either direction.

use interlock_record::{Digest, MemberId};
use interlock_types::claims::CharterClaim;
use interlock_wire::peer::Hello;

use super::verify_frames::FrameRefused;
use super::{Links, PeerCapabilities};

/// The charter rules that a peer must know, even if the charter has earlier ones.
const MIN_PEER_RULES: u32 = 4;
/// The reason for refusing a peer that does not.
pub(super) const PROGRAM_TOO_OLD: &str = "PROGRAM_TOO_OLD";

impl Links {
    /// Notes a peer's capabilities, and returns the charter versions that it names.
    ///
    /// # Errors
    /// When its program is too old, or the hello is malformed.
    pub(super) fn greeted(
        &self,
        peer: MemberId,
        hello: &Hello,
    ) -> Result<CharterClaim, FrameRefused> {
        let theirs = PeerCapabilities {
            newest_rules: hello.newest_rules,
            uses_counter: hello.uses_counter,
            has_uncounted_activity: hello.has_uncounted_activity,
        };
        let has_changed = self.set_capabilities(peer, theirs);

        if hello.newest_rules < MIN_PEER_RULES {
            let detail = format!(
                "a node of {peer} does not know charter rules {MIN_PEER_RULES}: {peer} must upgrade all its nodes"
            );
            // Both nodes keep dialling, so the cause is logged only when it is new.
            if has_changed {
                tracing::warn!(%peer, code = PROGRAM_TOO_OLD, detail, "refused a peer");
            }
            return Err(FrameRefused::new(PROGRAM_TOO_OLD, &detail));
        }

        let known = Digest::from_slice(&hello.charters).ok_or_else(|| {
            FrameRefused::new("BAD_FRAME", &"expected a digest of 32 bytes in the hello")
        })?;
        Ok(CharterClaim {
            version: hello.charter_version,
            known,
        })
    }
}
