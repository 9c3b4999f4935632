//! Rust code that was written for a client since 0.3.0 must still compile and work. If `backend` or `enums` fails, change
//! the client and not them.

mod backend;
mod enums;

use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;

use serde_json::Value;

use crate::soon;
use crate::support::node::program;
use crate::support::process::{Process, reserve_address};

/// The public structs and enums of the 0.5.0 client that lack `#[non_exhaustive]`.
const RELEASED_TYPES: &str = include_str!("released_types.txt");

#[tokio::test]
async fn a_backend_for_the_released_client_works() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let (address, stdout) = (reserve_address(), dir.path().join("stdout"));
    let mut command = program();
    command
        .args(["dev", "-o", "json", "--listen", &address])
        .env("TMPDIR", dir.path());
    command.stdout(File::create(&stdout).expect("the directory is writable"));
    let sandbox = Process::spawn(&mut command, dir.path().join("stderr"));
    let printed = || serde_json::from_slice::<Value>(&std::fs::read(&stdout).ok()?).ok();
    let printed = sandbox.wait_for("the sandbox is ready", printed).await;

    let token = printed["token"]
        .as_str()
        .expect("the sandbox prints its token");
    let address = format!("http://{address}");
    let lines = soon(
        "the backend finishes",
        Box::pin(backend::run(&address, token)),
    )
    .await;
    assert_eq!(
        lines.expect("its calls succeed"),
        [
            "dev-locked: no credit",
            "dev-review: a person decides",
            "dev-7: decide as usual",
            "dev-error: no answer",
            "flag: IN_EFFECT",
            "enforce REVIEW",
            "OVERDUE from you: 50 risk points",
            "application: NONE, Some(0) running loans",
            "loan preview: Applied",
            "refused: flags",
        ]
    );
}

#[test]
fn only_released_types_are_exhaustive() {
    let source = read_sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../client/src"));
    let released: BTreeSet<&str> = RELEASED_TYPES.split_whitespace().collect();
    let types = public_types(&source);
    let exhaustive: BTreeSet<&str> = types
        .iter()
        .filter(|it| !it.is_marked)
        .map(|it| it.name)
        .collect();
    let lost: Vec<_> = released.difference(&exhaustive).collect();
    assert!(
        lost.is_empty(),
        "released types must stay, without #[non_exhaustive]: {lost:?}"
    );
    let new = types
        .iter()
        .filter(|it| !it.is_marked && !it.is_opaque && !released.contains(it.name));
    let new: Vec<_> = new.map(|it| it.name).collect();
    assert!(
        new.is_empty(),
        "new public types need #[non_exhaustive]: {new:?}"
    );
}

#[test]
fn types_and_their_attributes_are_found() {
    let source = "
        #[non_exhaustive]
        #[derive(Debug)]
        pub enum Marked {}
        pub struct View<T> {
            /// A field.
            pub field: T,
        }
        pub struct Handle {
            field: u8,
        }
        pub(crate) enum Private {}
        api_enum! {
            /// From a macro.
            Generated {
            }
        }";
    let found: Vec<_> = public_types(source)
        .iter()
        .map(|it| (it.name, it.is_marked, it.is_opaque))
        .collect();
    assert_eq!(
        found,
        [
            ("Marked", true, false),
            ("View", false, false),
            ("Handle", false, true),
            ("Generated", false, false)
        ]
    );
}

struct PublicType<'a> {
    name: &'a str,
    /// Whether it has `#[non_exhaustive]`.
    is_marked: bool,
    /// Whether it is a struct without public fields, which needs no attribute.
    is_opaque: bool,
}

/// Relies on rustfmt's layout. It includes the enums that macros such as `api_enum!` declare.
fn public_types(source: &str) -> Vec<PublicType<'_>> {
    let (mut types, mut is_marked, mut is_in_macro) = (Vec::new(), false, false);
    let mut lines = source
        .lines()
        .map(str::trim)
        .filter(|line| !line.starts_with("//"));
    while let Some(line) = lines.next() {
        if line.starts_with("#[") {
            is_marked |= line == "#[non_exhaustive]";
            continue;
        }
        let a_struct = line.strip_prefix("pub struct ");
        let declared = a_struct
            .or(line.strip_prefix("pub enum "))
            .or(is_in_macro.then_some(line));
        let name = declared.and_then(|it| it.split(|it: char| !it.is_alphanumeric()).next());
        if let Some(name) = name.filter(|name| !name.is_empty()) {
            let mut body = lines
                .clone()
                .take_while(|it| line.ends_with('{') && *it != "}");
            let is_opaque = a_struct.is_some_and(|rest| !rest.contains("pub "))
                && !body.any(|field| field.starts_with("pub "));
            types.push(PublicType {
                name,
                is_marked,
                is_opaque,
            });
        }
        (is_marked, is_in_macro) = (false, line.ends_with("_enum! {"));
    }
    types
}

fn read_sources(path: &Path) -> String {
    match std::fs::read_dir(path) {
        Ok(entries) => entries
            .map(|it| read_sources(&it.expect("it is readable").path()))
            .collect(),
        Err(_) => std::fs::read_to_string(path).expect("the source is text"),
    }
}
