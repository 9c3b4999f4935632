//! Reads the public keys that go into a charter, and refuses private keys in their place.
//!
//! Both kinds are 64 hexadecimal digits, and one in 16 random secrets is also a valid public key.
//! [`crate::secret::new_secret`] generates no such secret. One from elsewhere is recognised by its
//! file's name or mode, or by its own public key, in the charter or in a `.pub` file beside it.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use interlock_files::directory_of;
use interlock_record::{BadKey, Pepper, PublicKey, SigningKey};
use interlock_rules::charter::{Charter, Member};

use crate::exit::Failure;
use crate::file::read_text;

/// The permissions of the group and of others.
const SHARED_MODE: u32 = 0o077;

const EXPECTED: &str = "expected a public key (.pub)";

/// Parses a public key as `interlock key generate` prints it. Errors do not quote the text, which
/// may be a secret.
///
/// # Errors
/// When it is not a valid public key.
pub fn parse(text: &str) -> Result<PublicKey, String> {
    text.parse().map_err(|error| match error {
        BadKey::Length => error.to_string(),
        BadKey::NotCanonical | BadKey::Weak => {
            format!("{EXPECTED}, got a private key or a damaged public key")
        }
    })
}

/// Reads a file with a public key.
///
/// # Errors
/// When the file cannot be read, or may hold a private key.
pub fn read(file: &Path) -> anyhow::Result<PublicKey> {
    let refuse = |why: &str| Failure::bad_input(format!("{}: {why}", file.display()));
    let target = fs::canonicalize(file).unwrap_or_else(|_| file.to_owned());
    if has_extension(file, "key") || has_extension(&target, "key") {
        return Err(refuse(&format!("{EXPECTED}, got a private key's file name")).into());
    }

    let key = parse(read_text(file)?.trim()).map_err(|why| refuse(&why))?;

    // A strict umask gives a `.pub` file the mode of a private key too.
    let is_owner_only = fs::metadata(file)
        .is_ok_and(|it| it.is_file() && it.permissions().mode() & SHARED_MODE == 0);
    if is_owner_only && !has_extension(file, "pub") {
        let why = format!("{EXPECTED}, got a file with a private key's mode");
        return Err(refuse(&why).into());
    }

    if keys_in(directory_of(&target)).contains(&public_half(key)) {
        return Err(refuse(&format!("{EXPECTED}, got a private key")).into());
    }
    Ok(key)
}

/// Refuses a charter version that would publish a private key or the pepper, or that adds a key whose
/// private half `previous` has. Keys that `previous` has are accepted, so that a version can replace them.
///
/// # Errors
/// When a new key is such a secret.
pub fn check_new_keys(next: &Charter, previous: Option<&Charter>) -> Result<(), Failure> {
    let published: BTreeSet<PublicKey> = previous.into_iter().flat_map(keys_of).collect();
    for (id, member) in &next.members {
        for key in keys_of_member(member).filter(|key| !published.contains(key)) {
            if published.iter().any(|it| public_half(*it) == key) {
                return Err(Failure::bad_input(format!(
                    "a key of {id}: the charter has published its private half, so generate a new key"
                )));
            }
            for charter in previous.into_iter().chain([next]) {
                check_key(key, charter)
                    .map_err(|why| Failure::bad_input(format!("a key of {id}: {why}")))?;
            }
        }
    }
    Ok(())
}

/// Refuses the private half of one of a charter's keys, and its pepper.
///
/// # Errors
/// When `key` is one of these.
pub fn check_key(key: PublicKey, charter: &Charter) -> Result<(), String> {
    let public = public_half(key);
    if keys_of(charter).any(|it| it == public) {
        return Err(format!("{EXPECTED}, got a private key"));
    }
    if Pepper::from_bytes(*key.as_bytes()).check() == charter.pepper_check {
        return Err(format!("{EXPECTED}, got the pepper"));
    }
    Ok(())
}

/// The public key that these bytes would have if they were a private key.
fn public_half(key: PublicKey) -> PublicKey {
    SigningKey::from_seed(*key.as_bytes()).public()
}

fn keys_of(charter: &Charter) -> impl Iterator<Item = PublicKey> {
    charter.members.values().flat_map(keys_of_member)
}

fn keys_of_member(member: &Member) -> impl Iterator<Item = PublicKey> {
    let feed_keys = member.feeds.values().map(|feed| feed.key);
    feed_keys
        .chain(member.governance_key)
        .chain(member.recovery_key)
}

/// The keys in a directory's `.pub` files. Skips whatever cannot be read.
fn keys_in(directory: &Path) -> BTreeSet<PublicKey> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries
        .map(|entry| entry.path())
        .filter(|path| has_extension(path, "pub") && path.is_file())
        .filter_map(|path| read_text(&path).ok()?.trim().parse().ok())
        .collect()
}

fn has_extension(file: &Path, extension: &str) -> bool {
    file.extension().is_some_and(|it| it == extension)
}
