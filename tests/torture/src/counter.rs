//! A counter that the first charter names, for this program or the last release.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::Context as _;
use interlock_test_support::process::run;
use interlock_test_support::{ports, program};

use crate::node::Node;

/// The lenders' counter key, in the consortium's directory and in each node's.
const KEY_FILE: &str = "counter.key";

/// Creates the counter key in a consortium's directory. Returns its path, for `charter init --counter-key`.
///
/// # Errors
/// When the program refuses, or the path is not UTF-8.
pub fn create_key(program: &Path, dir: &Path) -> anyhow::Result<String> {
    let file = dir.join(KEY_FILE);
    let file = file.to_str().context("expected a UTF-8 path")?;
    run(program::command(program).args(["counter", "key", "--out", file]))?;
    Ok(file.to_owned())
}

/// Creates the counter's tables in the empty database at `url`, and configures the nodes to use it. `dir` has
/// the charter and the key. Returns the command that runs the counter.
///
/// # Errors
/// When the program refuses, or a file cannot be written.
pub fn set_up(program: &Path, dir: &Path, url: &str, nodes: &[Node]) -> anyhow::Result<Command> {
    let config = dir.join("counter.toml");
    let address = ports::reserve()?;
    let settings = format!(
        "charter = 'charter.toml'\nsigning_key = 'signing.key'\nlisten = '{address}'\n\
         database = '{url}'\ndaily_budget = 1_000_000_000\n"
    );
    fs::write(&config, settings)?;

    let [mut init, run_counter] = ["init", "run"].map(|verb| {
        let mut command = program::command(program);
        command.args(["counter", verb, "--config"]).arg(&config);
        command
    });
    let table = run(&mut init)?;

    for node in nodes {
        fs::copy(dir.join(KEY_FILE), node.home.join(KEY_FILE))?;
        let file = node.home.join("node.toml");
        let config = fs::read_to_string(&file)?;
        // A busy machine must not time out.
        fs::write(file, format!("{config}\n{table}\ntimeout = '30s'\n"))?;
    }
    Ok(run_counter)
}
