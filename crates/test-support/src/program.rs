//! Runs any version of the `interlock` program.

use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::process::run;

/// `scripts/devnet` and the browser tests run it too. It is embedded, because a benchmark may outlive its checkout.
const FOUND: &str = include_str!("../../../scripts/found");

/// The program, without stdin and without the developer's own node in its environment.
pub fn command(program: &Path) -> Command {
    let mut command = Command::new(program);
    command.env_remove("INTERLOCK_NODE").stdin(Stdio::null());
    command
}

/// The command that runs a node.
pub fn node(program: &Path, config: &Path) -> Command {
    let mut command = command(program);
    command
        .args(["node", "run", "--config"])
        .arg(config)
        .stdout(Stdio::null());
    command
}

/// Founds a consortium in `dir` with this policy. `scripts/found` describes the files that it creates, and the
/// format of a member. `options` are passed to `charter init`.
///
/// # Errors
/// When the program refuses.
pub fn found(
    program: &Path,
    dir: &Path,
    policy: &str,
    options: &[&str],
    members: impl IntoIterator<Item = String>,
) -> io::Result<()> {
    let script_file = dir.join("found.sh");
    let policy_file = dir.join("policy.toml");
    std::fs::write(&script_file, FOUND)?;
    std::fs::write(&policy_file, policy)?;
    let mut script = command(Path::new("bash"));
    script
        .args([&script_file, program, dir])
        .arg("--policy")
        .arg(policy_file)
        .args(options);
    run(script.args(
        members
            .into_iter()
            .map(|member| format!("--member={member}")),
    ))
    .map(drop)
}

/// Copies the charter and the pepper that [`found`] created into a member's directory.
///
/// # Errors
/// When they cannot be copied.
pub fn distribute(dir: &Path, member: &str) -> io::Result<()> {
    for file in ["charter.toml", "pepper.key"] {
        std::fs::copy(dir.join(file), dir.join(member).join(file))?;
    }
    Ok(())
}

/// A configuration for the files of [`found`] and [`distribute`], with `more` lines at the top level. It ends
/// within the table `[api]`.
pub fn node_config(member: &str, data: &str, more: &str) -> String {
    format!(
        "charter = \"charter.toml\"\nmember = \"{member}\"\nfeed_key = \"feed.key\"\n\
         pepper = \"pepper.key\"\ndata = \"{data}\"\n{more}[api]\nsocket = \"interlock.sock\"\n"
    )
}

/// Writes a file that only its owner can read, as the program requires of secrets.
///
/// # Panics
/// When it cannot be written.
pub fn write_secret(path: &Path, text: &str) {
    std::fs::write(path, text).expect("the directory is writable");
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o600)).expect("it exists");
}
