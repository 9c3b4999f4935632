//! docs/tutorial.md, line by line as somebody would type it.

use std::process::{Command, Stdio};

use interlock_torture::ports;

const TUTORIAL: &str = include_str!("../../docs/tutorial.md");
/// What runs the commands of a page.
const RUNNER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/run-page");

#[test]
fn every_line_of_the_tutorial_works() {
    let directory = tempfile::tempdir().expect("a directory of our own");
    let page = directory.path().join("tutorial.md");
    // The page has fixed ports, so it gets its own host, which a reserved port number makes unique.
    let [high, low] = ports::reserve().expect("a port is available").port().to_be_bytes();
    let host = format!("127.1.{high}.{low}");
    std::fs::write(&page, TUTORIAL.replace("127.0.0.1", &host)).expect("it is ours");
    let program = std::path::Path::new(env!("CARGO_BIN_EXE_interlock"));
    let path = std::env::var("PATH").expect("there is one");
    let folder = program.parent().expect("it is in one").display();
    let output = Command::new(RUNNER)
        .arg(page)
        .current_dir(directory.path())
        .env("PATH", format!("{folder}:{path}"))
        .env_remove("INTERLOCK_NODE")
        .env_remove("RUST_LOG")
        .stdin(Stdio::null())
        .output()
        .expect("bash starts");
    let [printed, errors] =
        [output.stdout, output.stderr].map(|text| String::from_utf8(text).expect("text"));
    assert!(output.status.success(), "{printed}\n{errors}");
    assert!(printed.contains("bolt is level with the other members"), "{printed}");
    let (before, restored) = printed.split_once("sha256").expect("the backup's");
    assert!(restored.contains("\nlost    "), "the alarm is cleared: {printed}");
    for part in [before, restored] {
        assert!(part.contains("LOCK   LOCK       LOCK"), "{printed}");
    }
}
