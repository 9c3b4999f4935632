//! The file of a bundle: magic bytes, the canonical encoding of the bundle, and a digest over both.

use interlock_types::proof::MAX_BUNDLE_BYTES;
use prost::Message as _;
use sha2::{Digest as _, Sha256};

use super::VerifyError;
use super::proto::Bundle;

/// The first bytes of the file.
pub const MAGIC: &[u8; 20] = b"interlock/proof/v1\r\n";
/// The length of the digest at its end.
pub const DIGEST_BYTES: usize = 32;
/// The version of the bundle's message.
pub(super) const BUNDLE_VERSION: u32 = 1;

/// Encodes a bundle as a file.
pub(super) fn seal(bundle: &Bundle) -> Vec<u8> {
    let mut bytes = MAGIC.to_vec();
    bytes.extend(bundle.encode_to_vec());
    let digest = Sha256::digest(&bytes);
    bytes.extend(digest);
    bytes
}

/// Decodes the bundle in a file.
///
/// # Errors
/// [`VerifyError::Unreadable`] for what is no bundle, else what is wrong with it.
pub(super) fn open(bytes: &[u8]) -> Result<Bundle, VerifyError> {
    let unreadable = |what| VerifyError::Unreadable { what };
    if bytes.len() > MAX_BUNDLE_BYTES {
        return Err(unreadable("a file that is larger than any bundle"));
    }
    let Some(rest) = bytes.strip_prefix(MAGIC.as_slice()) else {
        return Err(unreadable("a file without a bundle's header"));
    };
    let Some((message, digest)) = rest.split_last_chunk::<DIGEST_BYTES>() else {
        return Err(unreadable("a file that ends too early"));
    };
    let signed = &bytes[..bytes.len() - DIGEST_BYTES];
    if Sha256::digest(signed).as_slice() != digest {
        return Err(VerifyError::Damaged);
    }
    let bundle = Bundle::decode(message).map_err(|_| unreadable("malformed data"))?;
    if bundle.version != BUNDLE_VERSION {
        return Err(unreadable("a bundle of another version"));
    }
    if bundle.encode_to_vec() != message {
        return Err(VerifyError::NotCanonical);
    }
    Ok(bundle)
}
