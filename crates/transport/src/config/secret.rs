//! Reads a key file that a setting names.

use std::path::Path;

use anyhow::{Context as _, bail};
use interlock_files::SecretAccess;
use interlock_record::unhex;
use zeroize::{Zeroize as _, Zeroizing};

/// The 32 bytes of a secret file.
///
/// # Errors
/// When it cannot be read, has a wider mode than `access`, or is not 64 hexadecimal digits.
pub fn secret(path: &Path, access: SecretAccess) -> anyhow::Result<Zeroizing<[u8; 32]>> {
    let what = || format!("cannot read the secret {}", path.display());
    access.check(path).with_context(what)?;
    let text = Zeroizing::new(interlock_files::read_to_string(path).with_context(what)?);
    let mut bytes = unhex(text.trim()).unwrap_or_default();
    let secret = <[u8; 32]>::try_from(bytes.as_slice());
    bytes.zeroize();
    let Ok(secret) = secret else {
        bail!("{}: expected 64 hexadecimal digits", path.display());
    };
    Ok(Zeroizing::new(secret))
}
