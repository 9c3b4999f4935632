//! Authenticates what members keep for the counter, so that they can return it but not forge it.

use hmac::{Hmac, KeyInit as _, Mac as _};
use interlock_record::{ConsortiumId, Domain, Signer, saturating_u32};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{CallResponse, EntryCopy, Mark, Put};
use sha2::Sha256;

const PROOF_BYTES: usize = 16;

/// The key of the proofs. All instances derive the same one from the signing key.
pub struct ProofKey {
    mac: Hmac<Sha256>,
}

impl ProofKey {
    /// The key is a signature that is never published. Ed25519 is deterministic, and a counter signs
    /// nothing else in this domain.
    ///
    /// # Errors
    /// If the signer fails.
    #[expect(clippy::missing_panics_doc, reason = "HMAC takes keys of any length")]
    pub fn new(signer: &dyn Signer, consortium: ConsortiumId) -> anyhow::Result<Self> {
        let payload = [&b"interlock/counter-proof/v1"[..], &consortium.0].concat();
        let signature = signer.sign(Domain::Hello, &payload)?;
        Ok(Self {
            mac: Hmac::new_from_slice(&signature.0).expect("HMAC takes keys of any length"),
        })
    }

    /// Adds the proofs to a response's copies and marks.
    pub fn prove(&self, member: &str, response: &mut CallResponse) {
        let proof = |mac: Hmac<Sha256>| mac.finalize().into_bytes()[..PROOF_BYTES].to_vec();
        for copy in response.copies.iter_mut().flat_map(|it| &mut it.entries) {
            copy.proof = proof(self.of_copy(member, copy));
        }
        let cursor = response.synced.as_mut().and_then(|it| it.cursor.as_mut());
        for mark in response.mark.iter_mut().chain(cursor) {
            mark.proof = proof(self.of_mark(member, mark));
        }
    }

    /// Removes the copies with a wrong proof, and returns their number.
    pub fn reject_copies(&self, member: &str, operation: &mut Operation) -> u32 {
        let (Operation::Resend(copies)
        | Operation::Put(Put {
            held: Some(copies), ..
        })) = operation
        else {
            return 0;
        };
        let sent = copies.entries.len();
        copies
            .entries
            .retain(|it| is_right(self.of_copy(member, it), &it.proof));
        saturating_u32(sent - copies.entries.len())
    }

    /// Dates the marks with a wrong proof before any recovery, so that they start none.
    pub fn backdate_unproven_marks(&self, member: &str, operation: &mut Operation) {
        let Operation::Sync(sync) = operation else {
            return;
        };
        for mark in sync.cursor.iter_mut().chain(&mut sync.marks) {
            if !is_right(self.of_mark(member, mark), &mark.proof) {
                mark.at = i64::MIN;
            }
        }
    }

    fn of_copy(&self, member: &str, copy: &EntryCopy) -> Hmac<Sha256> {
        self.begin("copy", member)
            .chain_update(&copy.subject)
            .chain_update(&copy.entry)
    }

    fn of_mark(&self, member: &str, mark: &Mark) -> Hmac<Sha256> {
        let fields = [
            mark.number.to_be_bytes(),
            mark.token.to_be_bytes(),
            mark.at.to_be_bytes(),
        ];
        self.begin("mark", member)
            .chain_update(fields.as_flattened())
    }

    fn begin(&self, domain: &str, member: &str) -> Hmac<Sha256> {
        self.mac
            .clone()
            .chain_update(domain)
            .chain_update(member)
            .chain_update("\0")
    }
}

fn is_right(mac: Hmac<Sha256>, proof: &[u8]) -> bool {
    proof.len() == PROOF_BYTES && mac.verify_truncated_left(proof).is_ok()
}
