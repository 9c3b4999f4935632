//! Idempotency keys, and the digests that tell requests with the same key apart.

use interlock_engine::replica::IdempotencyKey;
use interlock_node::custody::peppers::Peppers;
use interlock_record::{Digest, hex};
use interlock_wire::Violations;
use prost::Message;

/// The longest idempotency key, in bytes.
const MAX_KEY_BYTES: usize = 128;

/// What makes a repeated request the same write: its idempotency key, and a digest that tells it
/// from another request with that key. `None` without a key. Identifiers in the request must have
/// been replaced by tags.
pub(crate) fn idempotency(
    peppers: &Peppers,
    method: &str,
    key: String,
    request: &impl Message,
) -> Option<IdempotencyKey> {
    (!key.is_empty()).then(|| {
        // 128 bits rule out collisions, and take no more room than a generated key.
        let digests = peppers
            .all()
            .map(|(_, pepper)| hex(&pepper.key_digest(&key).0[..16]));
        IdempotencyKey {
            key_digests: digests.collect(),
            ..IdempotencyKey::new(key, digest(method, request))
        }
    })
}

pub(super) fn digest(method: &str, request: &impl Message) -> Digest {
    digest_of_bytes(method, &request.encode_to_vec())
}

pub(crate) fn digest_of_bytes(method: &str, encoded: &[u8]) -> Digest {
    Digest::of(&[b"interlock/request/v1\0", method.as_bytes(), &[0], encoded])
}

/// Checks a key's length. A request that names someone uses `Resolver::check_key`.
pub(crate) fn idempotency_key(key: &str, violations: &mut Violations) {
    if key.len() > MAX_KEY_BYTES {
        violations.add(
            "idempotency_key",
            format!("expected at most {MAX_KEY_BYTES} bytes"),
        );
    }
}
