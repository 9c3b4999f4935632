//! Embeds the commit that the program is built from as `INTERLOCK_COMMIT`.

use std::path::Path;
use std::process::Command;

const VARIABLE: &str = "INTERLOCK_COMMIT";
/// The workspace root; build scripts run in their crate's directory.
const ROOT: &str = "../..";
/// What the program is built from. Uncommitted changes to these make the build `-dirty`.
const SOURCES: [&str; 5] = ["Cargo.toml", "Cargo.lock", "crates", "node-config", "proto"];

fn main() {
    // A build from a source archive has no checkout, and may name the commit itself.
    println!("cargo:rerun-if-env-changed={VARIABLE}");
    let named = std::env::var(VARIABLE)
        .ok()
        .filter(|commit| !commit.is_empty());
    let commit = named.or_else(checked_out_commit);
    println!(
        "cargo:rustc-env={VARIABLE}={}",
        commit.as_deref().unwrap_or("unknown")
    );
}

fn checked_out_commit() -> Option<String> {
    // Otherwise git could find a repository that merely contains these sources.
    if !Path::new(ROOT).join(".git").exists() {
        return None;
    }
    let heads = git(&["rev-parse", "--git-path", "HEAD", "--git-path", "logs/HEAD"])?;
    let watched = heads
        .lines()
        .chain(SOURCES)
        .map(|path| Path::new(ROOT).join(path));
    // Cargo treats a missing file as always changed.
    for path in watched.filter(|path| path.exists()) {
        println!("cargo:rerun-if-changed={}", path.display());
    }
    let commit = git(&["rev-parse", "--short", "HEAD"])?;
    let changes = git(&[&["status", "--porcelain", "--"][..], &SOURCES].concat())?;
    Some(if changes.is_empty() {
        commit
    } else {
        format!("{commit}-dirty")
    })
}

fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git")
        .args(["--no-optional-locks", "-C", ROOT])
        .args(arguments)
        .output();
    let output = output.ok().filter(|output| output.status.success())?;
    Some(String::from_utf8(output.stdout).ok()?.trim().to_owned())
}
