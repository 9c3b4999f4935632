//! Files that only their owner may read: 32 secret bytes as 64 hexadecimal digits in one line, or a
//! feed's key under a passphrase.

use std::fs::{File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use interlock_files::{directory_of, sync_parent};
use interlock_node::custody::SecretAccess;
use interlock_node::custody::key_file::{EncryptedKey, KdfCost, KeyFile};
use interlock_node::custody::passphrase::{PassphraseConfig, PassphraseSource};
use interlock_record::{PublicKey, SigningKey, hex, unhex};
use zeroize::{Zeroize as _, Zeroizing};

use crate::exit::{Exit, Failure, bad_input};
use crate::file::read_text;

/// Who may read a secret: its owner.
const SECRET_MODE: u32 = 0o600;
/// Who may read anything else.
const PUBLIC_MODE: u32 = 0o644;

/// 32 secret bytes; wiped from memory when dropped.
pub type Secret = Zeroizing<[u8; 32]>;

/// Who may use the secret files of a command that reads no configuration.
pub fn access_from_environment() -> SecretAccess {
    match std::env::var("INTERLOCK__ALLOW_GROUP_SECRETS").as_deref() {
        Ok("true") => SecretAccess::Group,
        _ => SecretAccess::Owner,
    }
}

/// The seed of a key file, encrypted or not.
///
/// # Errors
/// When the file or the passphrase is not what it should be.
pub fn read_seed(
    path: &Path,
    passphrase: PassphraseConfig,
    access: SecretAccess,
) -> Result<Secret> {
    let read = || match KeyFile::read(path, access)? {
        KeyFile::Plain(seed) => Ok(seed),
        KeyFile::Encrypted(key) => {
            let passphrase = PassphraseSource::try_from(passphrase)?.get(access)?;
            key.open(&passphrase)
                .with_context(|| path.display().to_string())
        }
    };
    read().map_err(bad_input)
}

/// Encrypts a seed under a new passphrase, from a file or asked for.
///
/// # Errors
/// When there is no good passphrase, or the system has no randomness.
pub fn encrypt(
    seed: &Secret,
    passphrase: Option<PathBuf>,
    access: SecretAccess,
) -> Result<EncryptedKey> {
    let source = passphrase.map_or(PassphraseSource::Terminal, PassphraseSource::File);
    let passphrase = source.get_new(access).map_err(bad_input)?;
    let mut randomness = [0; 40];
    fill_random(&mut randomness)?;
    Ok(EncryptedKey::seal(
        seed,
        &passphrase,
        KdfCost::RECOMMENDED,
        randomness,
    )?)
}

/// Writes a new file of an encrypted key; on disk when this returns.
///
/// # Errors
/// When there is a file of that name already, or it cannot be written.
pub fn write_encrypted(path: &Path, key: &EncryptedKey) -> Result<()> {
    write_new(path, key.to_text().as_bytes(), SECRET_MODE)
}

/// New secret bytes from the system's randomness. They are never a valid public key, so that no
/// charter can take them for one. That excludes one value in 16, or 0.1 bits of entropy.
///
/// # Errors
/// When the system has none.
pub fn new_secret() -> Result<Secret, Failure> {
    let mut secret = Zeroizing::new([0; 32]);
    loop {
        fill_random(secret.as_mut())?;
        if PublicKey::from_bytes(secret.as_ref()).is_err() {
            return Ok(secret);
        }
    }
}

/// Writes a new file for its owner's eyes only; on disk when this returns.
///
/// # Errors
/// When there is a file of that name already, or it cannot be written.
pub fn write_secret(path: &Path, secret: &Secret) -> Result<()> {
    let mut line = Zeroizing::new(hex(secret.as_ref()));
    line.push('\n');
    write_new(path, line.as_bytes(), SECRET_MODE)
}

/// Writes a new file that anyone may read; on disk when this returns.
///
/// # Errors
/// When there is a file of that name already, or it cannot be written.
pub fn write_public(path: &Path, text: &str) -> Result<()> {
    write_new(path, text.as_bytes(), PUBLIC_MODE)
}

/// Makes a new file for its owner's eyes only.
///
/// # Errors
/// When there is a file of that name already, or it cannot be made.
pub fn create_private_file(path: &Path) -> Result<File> {
    create_new(path, SECRET_MODE)
}

fn create_new(path: &Path, mode: u32) -> Result<File> {
    let name = path.display();
    OpenOptions::new().write(true).create_new(true).mode(mode).open(path).map_err(|error| {
        match error.kind() {
            io::ErrorKind::AlreadyExists => anyhow::Error::from(Failure::bad_input(format!(
                "{name} is there already and is not overwritten: move it away, or choose another name"
            ))),
            _ => anyhow::Error::from(error).context(format!("cannot write {name}")),
        }
    })
}

fn write_new(path: &Path, bytes: &[u8], mode: u32) -> Result<()> {
    let name = path.display();
    let mut file = create_new(path, mode)?;
    let written = file.write_all(bytes).and_then(|()| file.sync_all());
    if written.is_err() {
        // Half of it would be in the way of another try.
        let _ = std::fs::remove_file(path);
    }
    written.with_context(|| format!("cannot write {name}"))?;
    sync_parent(path).with_context(|| format!("cannot write {}", directory_of(path).display()))
}

/// Reads a secret that others cannot read.
///
/// # Errors
/// When it cannot be read, others may read it, or it is not 64 hexadecimal digits.
pub fn read_secret(path: &Path) -> Result<Secret> {
    let name = path.display();
    let mut text = Zeroizing::new(read_text(path)?);
    access_from_environment()
        .check(path)
        .map_err(|error| Failure::bad_input(format!("{name}: {error}")))?;
    let bytes = unhex(text.trim()).map(Zeroizing::new);
    text.zeroize();
    let bytes = bytes.and_then(|bytes| bytes.as_slice().try_into().ok());
    let secret: [u8; 32] = bytes.ok_or_else(|| {
        // The line is not repeated: it is a secret all the same.
        Failure::bad_input(format!(
            "{name}:1: expected 64 hexadecimal digits in one line"
        ))
    })?;
    Ok(Zeroizing::new(secret))
}

/// Fills `bytes` from the system's randomness.
///
/// # Errors
/// [`Failure`] when the system has none.
pub fn fill_random(bytes: &mut [u8]) -> Result<(), Failure> {
    getrandom::fill(bytes)
        .map_err(|error| Failure::new(Exit::Failed, format!("cannot get random bytes: {error}")))
}

/// The public half of the key in a file. It needs no passphrase.
pub(crate) fn read_public_half(path: &Path, access: SecretAccess) -> Result<PublicKey> {
    Ok(match KeyFile::read(path, access).map_err(bad_input)? {
        KeyFile::Plain(seed) => SigningKey::from_seed(*seed).public(),
        KeyFile::Encrypted(key) => key.public(),
    })
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn a_new_secret_is_never_a_valid_public_key() {
        for _ in 0..400 {
            let secret = new_secret().expect("randomness");
            assert!(PublicKey::from_bytes(secret.as_ref()).is_err());
        }
    }

    #[test]
    fn a_secret_is_read_as_written_and_never_overwritten() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("feed.key");
        let secret = new_secret().expect("randomness");
        write_secret(&path, &secret).expect("a new file");
        assert_eq!(read_secret(&path).expect("it is there"), secret);
        let mode = path.metadata().expect("it is there").permissions().mode();
        assert_eq!(mode & 0o777, SECRET_MODE);
        let again = write_secret(&path, &new_secret().expect("randomness"));
        assert!(
            again
                .expect_err("not overwritten")
                .to_string()
                .contains("is there already")
        );
        assert_eq!(read_secret(&path).expect("it is there"), secret);
    }

    #[test]
    fn a_secret_that_others_may_read_is_refused() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("pepper");
        write_public(&path, &"ab".repeat(32)).expect("a new file");
        let error = read_secret(&path)
            .expect_err("others may read it")
            .to_string();
        assert!(error.contains("chmod 600"), "{error}");
    }

    #[test]
    fn no_error_repeats_a_secret() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("pepper");
        fs::write(&path, "5ec2e7\n").expect("it can be written");
        fs::set_permissions(&path, fs::Permissions::from_mode(SECRET_MODE)).expect("ours");
        let error = read_secret(&path).expect_err("too short").to_string();
        assert!(
            error.contains("expected 64") && !error.contains("5ec2e7"),
            "{error}"
        );
    }
}
