//! Runs any version of the `interlock` program.

use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::process::run;

/// `scripts/devnet` and the browser tests run it too. It is embedded, because a benchmark may outlive its checkout.
const FOUND: &str = include_str!("../../../scripts/found");

/// A policy that is complete, as that of a new charter must be.
const COMPLETE_POLICY: &str = include_str!("../../../node-config/policy-cautious.toml");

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
/// The policy is written into the finished charter, so it may be any that an existing consortium can have.
///
/// # Errors
/// When the program refuses, or the policy is not TOML.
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
    std::fs::write(&policy_file, without_activity_rules(COMPLETE_POLICY))?;

    let mut script = command(Path::new("bash"));
    script
        .args([&script_file, program, dir])
        .arg("--policy")
        .arg(&policy_file)
        .args(options);
    run(script.args(
        members
            .into_iter()
            .map(|member| format!("--member={member}")),
    ))?;

    std::fs::write(policy_file, policy)?;
    replace_policy(&dir.join("charter.toml"), policy)
}

/// A policy of version 2 or later with the ceilings and reasons that a new one must state. Those that are added
/// change no decision.
pub fn complete_policy(policy: &str) -> String {
    let without_points = "points = { LOW = 0, MEDIUM = 0, HIGH = 0, CRITICAL = 0 }\nmax_life = \"1d\"\nceiling = \"NONE\"";
    let has_victims = policy.contains("version = 3");
    let tables = COMPLETE_POLICY
        .lines()
        .filter_map(|line| line.split_once(']')?.0.strip_prefix('['))
        .filter(|table| has_victims || *table != "reason.IDENTITY_THEFT_VICTIM")
        .filter(|table| !policy.contains(&format!("[{table}]")));
    let additions = tables.filter_map(|table| match table.split('.').collect::<Vec<_>>()[..] {
        ["id_type", _] => Some(format!("\n[{table}]\nceiling = \"LOCK\"\n")),
        ["reason", _] => Some(format!("\n[{table}]\n{without_points}\n")),
        _ => None,
    });
    additions.fold(policy.to_owned(), |text, table| text + &table)
}

/// A policy for a consortium without a counter.
pub fn without_activity_rules(policy: &str) -> String {
    without_section(policy, "[[activity]]")
}

/// A TOML text without the sections that have this header.
pub fn without_section(text: &str, header: &str) -> String {
    let mut is_inside = false;
    let kept = text.split_inclusive('\n').filter(|line| {
        is_inside = line.starts_with(header) || (is_inside && !line.starts_with('['));
        !is_inside
    });
    kept.collect()
}

/// The policy is the last table of a first charter.
fn replace_policy(charter_file: &Path, policy: &str) -> io::Result<()> {
    let charter = std::fs::read_to_string(charter_file)?;
    let (terms, _) = charter
        .split_once("[policy]\n")
        .ok_or_else(|| io::Error::other("the charter has no policy"))?;
    let policy: toml::Table = policy.parse().map_err(io::Error::other)?;
    let policy = toml::Table::from_iter([("policy".to_owned(), policy.into())]);
    std::fs::write(charter_file, format!("{terms}{policy}"))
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

/// A configuration for the files of [`found`] and [`distribute`]: the required keys, and `more` lines at the top
/// level, which may state another `country` or `time_zone`. It ends within the table `[api]`, because 0.6.0
/// requires a socket.
pub fn node_config(member: &str, data: &str, more: &str) -> String {
    let place = [("country", "CN"), ("time_zone", "UTC")];
    let place = place
        .iter()
        .filter(|(key, _)| !more.lines().any(|line| line.starts_with(key)))
        .map(|(key, value)| format!("{key} = \"{value}\"\n"))
        .collect::<Vec<_>>()
        .concat();
    format!(
        "charter = \"charter.toml\"\nmember = \"{member}\"\nfeed_key = \"feed.key\"\n\
         pepper = \"pepper.key\"\ndata = \"{data}\"\n{place}{more}[api]\nsocket = \"interlock.sock\"\n"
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
