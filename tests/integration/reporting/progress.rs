//! Commands that read the whole store show that they are working, but only on a terminal.

use std::io::{self, BufReader, Write as _};
use std::process::Command;

use rustix::process::Signal;

use super::found;
use crate::program::terminal::{terminal, wait_until_shown};
use crate::support::node::program;

#[tokio::test]
async fn long_commands_show_progress_on_a_terminal_and_nowhere_else() {
    let consortium = found(&["acme"]).run(1).await;
    let node = &consortium.nodes[0];
    let run = |command: &mut Command| {
        let output = command
            .current_dir(&node.home)
            .envs([("INTERLOCK_NODE", node.api().as_str()), ("TERM", "xterm")])
            .output()
            .expect("it starts");
        assert!(output.status.success(), "{output:?}");
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
    };

    for (line, progress) in [
        ("export flags --out FILE.csv", "exporting"),
        ("report results --out FILE.html", "counting"),
        ("store backup --out FILE.backup", "backing up"),
        ("audit recompute", "recomputing"),
        (
            "node support-bundle --config node.toml --out FILE.tar.gz",
            "collecting",
        ),
        (
            "report person --device d-1 --purpose access --consent K-1 --out FILE.htm",
            "searching",
        ),
        ("audit --verify", "verifying"),
        ("issuers", "reading flags"),
        ("flag recall --cause ERROR --since 1d --dry-run", "planning"),
    ] {
        let piped = run(program().args(line.replace("FILE", "piped").split(' ')));
        assert!(!piped.contains(progress), "{line}: {piped}");

        let typed = format!("'{}' {line}", program().get_program().display());
        let options = ["--quiet", "--return", "--command", &typed, "/dev/null"];
        let shown = run(Command::new("script").args(options));
        assert!(shown.contains(progress), "{line}: {shown}");
    }
}

#[tokio::test]
async fn a_recomputation_outlasts_the_timeout() {
    let consortium = found(&["acme"]).run(1).await;
    let node = &consortium.nodes[0];
    node.signal(Signal::STOP);
    let mut running = terminal(&["audit", "recompute", "--timeout", "500ms"])
        .envs([("INTERLOCK_NODE", node.api().as_str()), ("TERM", "xterm")])
        .spawn()
        .expect("it starts");
    let mut screen = BufReader::new(running.stdout.take().expect("it is piped"));
    // The spinner turns five times a second.
    for _ in 0..6 {
        wait_until_shown(&mut screen, "recomputing");
    }

    node.signal(Signal::CONT);
    let rest = io::read_to_string(screen).expect("it is text");
    assert!(running.wait().expect("it is our child").success(), "{rest}");
}

#[tokio::test]
async fn watch_shows_progress_until_it_has_caught_up() {
    let consortium = found(&["acme"]).run(1).await;
    let node = &consortium.nodes[0];
    let mut running = terminal(&["watch"])
        .envs([("INTERLOCK_NODE", node.api().as_str()), ("TERM", "xterm")])
        .spawn()
        .expect("it starts");
    let mut screen = BufReader::new(running.stdout.take().expect("it is piped"));
    wait_until_shown(&mut screen, "catching up");
    wait_until_shown(&mut screen, "-- caught up");

    let keyboard = running.stdin.as_mut().expect("it is piped");
    keyboard.write_all(b"\x03").expect("it reads");
    let rest = io::read_to_string(screen).expect("it is text");
    assert!(!rest.contains("catching up"), "{rest:?}");
    assert_eq!(running.wait().expect("it is our child").code(), Some(6));
}
