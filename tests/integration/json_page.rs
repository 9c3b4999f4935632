//! The examples of docs/guides/json.md do what the page says.

use std::fs::File;
use std::path::Path;
use std::process::Command;

use crate::eventually;
use crate::process::Process;
use crate::tokens::{create, guarded};

const PAGE: &str = "../../docs/guides/json.md";

/// A command of the page, and what it shows of the output.
struct Example {
    command: String,
    output: String,
}

/// The examples in the blocks of the page: a command begins with `$ ` and ends with the first line without a `\` or
/// an open quote.
fn examples(page: &str) -> Vec<Example> {
    let blocks = page.split("```\n").skip(1).step_by(2);
    let example = |block: &str| {
        let mut lines = block.strip_prefix("$ ").expect("a command").lines();
        let mut command = String::new();
        for line in lines.by_ref() {
            command.push_str(line);
            command.push('\n');
            let is_quoted = command.matches('\'').count() % 2 == 1;
            if !is_quoted && !line.ends_with('\\') {
                break;
            }
        }
        Example { command, output: lines.collect::<Vec<_>>().join("\n") }
    };
    blocks.map(example).collect()
}

/// Whether a text is as shown, where `…` stands for anything.
fn is_as_shown(text: &str, shown: &str) -> bool {
    let mut parts = shown.split('…');
    let Some(mut rest) = parts.next().and_then(|first| text.strip_prefix(first)) else {
        return false;
    };
    for part in parts {
        let Some((_, after)) = rest.split_once(part) else { return false };
        rest = after;
    }
    true
}

#[tokio::test]
async fn every_example_does_what_it_shows() {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join(PAGE);
    let page = std::fs::read_to_string(page).expect("it is there");
    let (consortium, api) = guarded().await;
    let acme = &consortium.nodes[0];
    let token = create(acme, "loans", &["--role", "lookup"]);
    let socket = acme.path("interlock.sock").display().to_string();
    let examples = examples(&page);
    assert_eq!(examples.len(), page.matches("$ curl").count());
    for Example { command, output } in examples {
        let command = command.replace("/run/interlock/interlock.sock", &socket);
        let command = command.replace("http://127.0.0.1:7200", &api);
        let written = acme.path("output");
        let file = File::create(&written).expect("its home is ours");
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("exec {command}")]).env("TOKEN", &token);
        let _curl = Process::spawn(shell.stdout(file), acme.path("curl.log"));
        // One of them does not end.
        eventually(&command, async || {
            let text = std::fs::read_to_string(&written).expect("it is there");
            if is_as_shown(&text, &output) {
                Ok(())
            } else {
                Err(format!("{text}\nand not\n{output}"))
            }
        })
        .await;
    }
}
