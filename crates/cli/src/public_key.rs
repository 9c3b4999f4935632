//! Reads the public keys that go into a charter, and refuses private keys in their place.
//!
//! Both kinds are 64 hexadecimal digits, and one in 16 random secrets is also a valid public key.
//! [`crate::secret::new_secret`] generates no such secret. One from elsewhere is recognised by its
//! file's name or mode, or by its own public key, in the charter or in a `.pub` file nearby.

use std::collections::{BTreeSet, VecDeque};
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use interlock_record::{BadKey, Pepper, PublicKey, SigningKey};
use interlock_rules::charter::{Charter, Member};

use crate::exit::Failure;
use crate::file::{directory_of, read_text};

/// How many levels of subdirectories are searched for `.pub` files.
const MAX_DEPTH: usize = 2;
/// How many directory entries one search visits.
const MAX_ENTRIES: usize = 2_000;
/// The size of a `.pub` file with a CRLF line ending.
const MAX_PUBLIC_FILE_BYTES: u64 = 66;
/// The permissions of the group and of others.
const SHARED_MODE: u32 = 0o077;

const EXPECTED: &str = "expected a public key (.pub)";

/// Parses a public key as `interlock key generate` prints it. Errors do not quote the text, which
/// may be a secret.
pub(crate) fn parse(text: &str) -> Result<PublicKey, String> {
    text.parse().map_err(|error| match error {
        BadKey::Length => error.to_string(),
        BadKey::NotCanonical | BadKey::Weak => {
            format!("{EXPECTED}, got a private key or a damaged public key")
        }
    })
}

/// Reads a file with a public key.
pub(crate) fn read(file: &Path) -> anyhow::Result<PublicKey> {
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

    let mut known = keys_below(directory_of(&target));
    known.extend(keys_below(Path::new(".")));
    if known.contains(&public_half(key)) {
        return Err(refuse(&format!("{EXPECTED}, got a private key")).into());
    }
    Ok(key)
}

/// Refuses a charter version that would publish a private key or the pepper. Keys that `previous`
/// has already are accepted, so that a version can replace them.
pub(crate) fn check_new_keys(next: &Charter, previous: Option<&Charter>) -> Result<(), Failure> {
    let published: BTreeSet<PublicKey> = previous.into_iter().flat_map(keys_of).collect();
    let new_keys = next.members.iter().flat_map(|(id, member)| {
        keys_of_member(member)
            .filter(|key| !published.contains(key))
            .map(move |key| (format!("a key of {id}"), key))
    });
    let charters: Vec<&Charter> = previous.into_iter().chain([next]).collect();
    check_keys(&new_keys.collect::<Vec<_>>(), &charters)
}

/// Refuses each named key that is a secret of one of these charters, or the private half of a `.pub`
/// file below the working directory.
pub(crate) fn check_keys(
    keys: &[(String, PublicKey)],
    charters: &[&Charter],
) -> Result<(), Failure> {
    if keys.is_empty() {
        return Ok(());
    }
    let mut known = keys_below(Path::new("."));
    known.extend(charters.iter().copied().flat_map(keys_of));

    for (name, key) in keys {
        let pepper_check = Pepper::from_bytes(*key.as_bytes()).check();
        let secret = if known.contains(&public_half(*key)) {
            "a private key"
        } else if charters.iter().any(|it| it.pepper_check == pepper_check) {
            "the pepper"
        } else {
            continue;
        };
        return Err(Failure::bad_input(format!(
            "{name}: {EXPECTED}, got {secret}"
        )));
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

/// The keys in the `.pub` files of a directory and its subdirectories, nearest first. Skips links,
/// hidden directories and whatever cannot be read.
fn keys_below(directory: &Path) -> BTreeSet<PublicKey> {
    let mut keys = BTreeSet::new();
    let mut pending = VecDeque::from([(directory.to_owned(), 0)]);
    let mut entries_left = MAX_ENTRIES;
    while entries_left > 0
        && let Some((directory, depth)) = pending.pop_front()
    {
        let entries = fs::read_dir(directory).into_iter().flatten().flatten();
        for entry in entries.take(entries_left) {
            entries_left -= 1;
            let Ok(kind) = entry.file_type() else {
                continue;
            };
            let path = entry.path();
            let is_hidden = entry.file_name().as_encoded_bytes().starts_with(b".");
            if kind.is_dir() && !is_hidden && depth < MAX_DEPTH {
                pending.push_back((path, depth + 1));
            } else if kind.is_file() && has_extension(&path, "pub") {
                keys.extend(key_in(&path));
            }
        }
    }
    keys
}

fn key_in(file: &Path) -> Option<PublicKey> {
    if fs::metadata(file).ok()?.len() > MAX_PUBLIC_FILE_BYTES {
        return None;
    }
    read_text(file).ok()?.trim().parse().ok()
}

fn has_extension(file: &Path, extension: &str) -> bool {
    file.extension().is_some_and(|it| it == extension)
}
