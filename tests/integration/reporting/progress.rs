//! Commands that read the whole store show that they are working, but only on a terminal.

use std::process::Command;

use super::found;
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
