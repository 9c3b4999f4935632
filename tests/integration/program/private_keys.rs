//! A private key in the place of a public one is refused, and reaches no charter.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::Path;

use interlock_record::{PublicKey, SigningKey, hex};
use interlock_test_support::program::complete_policy;
use tempfile::TempDir;

use crate::program::founding::FLAGS_ONLY;
use crate::program::{ProgramExit, command};

const INIT: &str =
    "init --consortium north --member acme --address 127.0.0.31:7111 --country CN --time-zone UTC";
const REFUSAL: &str = "expected a public key (.pub), got";

fn run_in(at: &Path, line: &str) -> ProgramExit {
    let words: Vec<&str> = line.split(' ').collect();
    let output = command(&words).current_dir(at).output();
    output.expect("the program starts").into()
}

fn write(file: &Path, key: &str, mode: u32) {
    fs::create_dir_all(file.parent().expect("it is in a directory")).expect("a new directory");
    fs::write(file, format!("{key}\n")).expect("a new file");
    fs::set_permissions(file, Permissions::from_mode(mode)).expect("the file exists");
}

/// A private key that is also a valid public key, and its own public key.
fn ambiguous_key() -> (String, String) {
    let seed = (0..=u8::MAX)
        .map(|byte| [byte; 32])
        .find(|seed| PublicKey::from_bytes(seed).is_ok())
        .expect("one in 16 is valid");
    (hex(&seed), SigningKey::from_seed(seed).public().to_string())
}

/// A directory with the files of [`ambiguous_key`] in `safe`.
fn directory_with_key() -> TempDir {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let (private, public) = ambiguous_key();
    write(&dir.path().join("safe/governance.key"), &private, 0o600);
    write(&dir.path().join("safe/governance.pub"), &public, 0o600);
    dir
}

#[test]
fn init_and_join_refuse_a_private_key_file_under_any_name() {
    let dir = directory_with_key();
    let at = dir.path();
    let (private, _) = ambiguous_key();
    write(&at.join("safe/copy.pub"), &private, 0o644);
    symlink("safe/governance.key", at.join("link.pub")).expect("a new link");

    for option in ["--governance-key", "--recovery-key"] {
        for file in ["safe/governance.key", "safe/copy.pub", "link.pub"] {
            run_in(at, &format!("{INIT} {option} {file}")).failed(3, REFUSAL);
            assert!(!at.join("acme").exists(), "{option} {file}");
        }
    }

    run_in(at, &format!("{INIT} --governance-key safe/governance.pub")).warned(FLAGS_ONLY);
    let join = "join acme/charter.json --member bolt --address 127.0.0.31:7112 --country CN --time-zone UTC";
    run_in(at, &format!("{join} --governance-key safe/copy.pub")).failed(3, REFUSAL);
    assert!(!at.join("bolt").exists());
}

#[test]
fn a_private_key_without_its_public_key_is_recognised_by_its_mode() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    write(&dir.path().join("gov"), &ambiguous_key().0, 0o600);
    run_in(dir.path(), &format!("{INIT} --governance-key gov")).failed(3, REFUSAL);
}

#[test]
fn charter_commands_refuse_the_private_half_of_a_key_in_the_charter() {
    let dir = directory_with_key();
    let at = dir.path();
    let (private, public) = ambiguous_key();
    run_in(at, &format!("{INIT} --governance-key safe/governance.pub")).warned(FLAGS_ONLY);
    fs::write(at.join("policy.toml"), complete_policy("version = 3\n")).expect("a new file");

    let found = "charter init --name north --policy policy.toml --pepper acme/pepper.key --out out";
    let propose = "charter propose --base acme/charter.json --out out";
    for line in [
        format!("{found} --member bolt=h:1={public},governance={private}"),
        format!("{propose} --add-member bolt=h:1={private}"),
        format!("{propose} --add-feed acme/2={private}"),
        format!("{propose} --governance-key acme={private}"),
        format!("{propose} --recovery-key acme={private}"),
    ] {
        run_in(at, &line).failed(3, REFUSAL);
        assert!(!at.join("out").exists(), "{line}");
    }
}

#[test]
fn a_pepper_is_refused_as_a_public_key() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let at = dir.path();
    let (pepper, _) = ambiguous_key();
    write(&at.join("pepper"), &pepper, 0o600);
    fs::write(at.join("policy.toml"), complete_policy("version = 3\n")).expect("a new file");
    let found = "charter init --name north --policy policy.toml --pepper pepper --out out";
    run_in(at, &format!("{found} --member acme=h:1={pepper}")).failed(3, "got the pepper");
}

#[test]
fn a_published_private_key_is_not_replaced_by_its_public_half() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let at = dir.path();
    let (private, public) = ambiguous_key();
    write(&at.join("disguised.pub"), &private, 0o644);
    run_in(at, &format!("{INIT} --governance-key disguised.pub")).warned(FLAGS_ONLY);

    let propose = "charter propose --base acme/charter.json --out out";
    run_in(at, &format!("{propose} --governance-key acme={public}"))
        .failed(3, "generate a new key");
}
