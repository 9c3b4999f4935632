//! The configuration, and the files that it names.

use std::fmt::Write as _;
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use interlock_i18n::{Message, msg};
use interlock_node::Config;
use interlock_node::config::{FileUse, PepperFiles, Problem, Requirement};
use interlock_node::custody::SecretAccess;
use interlock_node::custody::peppers::MissingPepper;
use interlock_node_transport::config::Environment;
use itertools::Itertools as _;

use super::finding::{Finding, see};
use super::signer;
use super::site::{Site, paths};
use super::users::{ROOT, Users, as_user};
use crate::chain::CharterFile;
use crate::wording::quoted;
use crate::{manual, service};

/// Reads the configuration; none: there is none to go on with.
pub(super) fn load(path: &Path, findings: &mut Vec<Finding>) -> Option<Config> {
    let error = match Config::load(path) {
        Ok(config) => return Some(config),
        Err(error) => error,
    };
    let kind = error
        .chain()
        .find_map(|cause| cause.downcast_ref::<std::io::Error>());
    findings.push(match kind.map(std::io::Error::kind) {
        Some(ErrorKind::PermissionDenied) => other_user(path, None),
        Some(ErrorKind::NotFound) => not_found(path),
        _ => {
            let name = source(path);
            Finding::wrong(
                "CONFIGURATION",
                msg!(doctor_config_invalid, config = name),
                msg!(doctor_config_invalid_why),
                msg!(doctor_config_invalid_fix, see = see(manual::CONFIGURATION)),
            )
            .saying(&format!("{error:#}"))
        }
    });
    None
}

/// The configuration file, and the variables if any are set.
pub(super) fn source(path: &Path) -> String {
    let environment = Environment::of_process();
    if environment.is_empty() {
        quoted(path)
    } else {
        environment.describe(path)
    }
}

/// Another user than the node's sees neither its keys nor its state.
pub(super) fn other_user(config: &Path, users: Option<&Users>) -> Finding {
    let own = rustix::process::geteuid().as_raw();
    let owner = users
        .map(|users| users.node.clone())
        .or_else(|| Users::owner_of(config));
    let mut command = "interlock node doctor".to_owned();
    if config != Path::new(service::CONFIG) {
        let _ = write!(command, " --config {}", quoted(config));
    }
    let command = owner.map_or_else(
        || format!("sudo {command}"),
        |owner| as_user(&owner, own, &command),
    );
    Finding::wrong(
        "USER",
        msg!(doctor_other_user),
        msg!(doctor_other_user_why),
        Message::verbatim(command),
    )
}

fn not_found(missing: &Path) -> Finding {
    let name = quoted(missing);
    let others = ["."].into_iter().map(PathBuf::from).chain(directories());
    let other = others
        .map(|directory| directory.join("node.toml"))
        .find(|file| file.exists());
    let fix = match other {
        Some(other) => {
            let other = other.strip_prefix(".").unwrap_or(&other);
            Message::verbatim(format!("interlock node doctor --config {}", quoted(other)))
        }
        None => msg!(doctor_config_missing_fix),
    };
    Finding::wrong(
        "CONFIGURATION",
        msg!(doctor_config_missing, config = name),
        msg!(doctor_config_missing_why),
        fix,
    )
}

/// The directories beside the one that this command runs in.
fn directories() -> Vec<PathBuf> {
    let entries = std::fs::read_dir(".").into_iter().flatten().flatten();
    entries
        .map(|entry| PathBuf::from(entry.file_name()))
        .sorted()
        .collect()
}

/// Whether this machine has any of the node's keys: where a configuration is only kept, there are none.
pub(super) fn has_keys(config: &Config) -> bool {
    let files = config.files();
    let mut secrets = files.iter().filter(|file| file.usage == FileUse::Secret);
    secrets.any(|file| file.path.symlink_metadata().is_ok())
}

/// Reads all that the configuration names, as the node does at its start. `old_epochs` are those
/// whose peppers the node is running without.
pub(super) fn check(site: &Site<'_>, old_epochs: &[u32], findings: &mut Vec<Finding>) {
    let Config {
        feed_key,
        passphrase,
        api,
        ..
    } = site.config;

    let files = site
        .config
        .files()
        .into_iter()
        .filter(|file| file.usage == FileUse::Secret);
    // The node reads the key of the API's certificate whatever its mode.
    let secrets = files
        .map(|file| file.path)
        .filter(|file| api.key.as_ref() != Some(file));
    let state = [api.tokens.clone(), site.config.content_keys()];
    let open = open_to_others(secrets.chain(state), site.config.secret_access());

    if !open.is_empty() {
        let is_group_only = open
            .iter()
            .all(|file| SecretAccess::Group.check(file).is_ok());
        let why = if is_group_only {
            msg!(doctor_secret_group_why)
        } else {
            msg!(doctor_secret_mode_why)
        };
        findings.push(secret_mode(site, &open, why));
    }

    let is_named = |problem: &Problem| match problem.with {
        Requirement::FeedKey => feed_key
            .iter()
            .chain(&passphrase.file)
            .any(|file| open.contains(file)),
        Requirement::Pepper => peppers(site.config).iter().any(|file| open.contains(file)),
        Requirement::Counter => site.config.counter.iter().any(|it| open.contains(&it.key)),
        Requirement::Tokens => open.contains(&api.tokens),
        Requirement::Settings => {
            let password = site
                .config
                .cluster
                .as_ref()
                .and_then(|it| it.password_file.as_ref());
            password.is_some_and(|file| open.contains(file))
        }
        _ => false,
    };

    let mut problems = site.config.problems();
    // The node starts from its stored charter, which can be newer than the file.
    problems.retain(|problem| {
        problem
            .error
            .downcast_ref::<MissingPepper>()
            .is_none_or(|it| !old_epochs.contains(&it.epoch))
    });
    for problem in &problems {
        // Files that cannot be used are named with their owner.
        let has_owner_named = problem.is_forbidden() && has_wrong_owner(findings);
        if !has_owner_named && !is_named(problem) {
            findings.push(finding(site, problem));
        }
    }

    if problems.is_empty() && open.is_empty() {
        let name = source(site.path);
        findings.push(Finding::good(
            "CONFIGURATION",
            msg!(doctor_config_valid, config = name),
        ));
    }
    if site.config.lacks_passphrase() {
        findings.push(Finding::skipped(
            "PASSPHRASE",
            msg!(doctor_passphrase_skipped),
        ));
    }
}

/// The files whose mode allows more than `access`.
fn open_to_others(files: impl IntoIterator<Item = PathBuf>, access: SecretAccess) -> Vec<PathBuf> {
    files
        .into_iter()
        .filter(|file| file.exists() && access.check(file).is_err())
        .collect()
}

fn secret_mode(site: &Site<'_>, open: &[PathBuf], why: Message) -> Finding {
    let users = &site.users;
    let list = paths(open);
    // The node's user could not read what belongs to another one and is for its owner only.
    let is_own = |file: &PathBuf| {
        users.node.uid == ROOT
            || std::fs::metadata(file).is_ok_and(|found| found.uid() == users.node.uid)
    };
    let mode = if open.iter().any(|path| path.is_dir()) {
        "go="
    } else {
        "600"
    };
    let chmod = format!("chmod {mode} {list}");
    let fix = if open.iter().all(is_own) {
        users.as_node(&chmod)
    } else {
        let chown = format!("chown {} {list}", users.node.as_owner());
        format!("{}\n{}", users.as_root(&chown), users.as_root(&chmod))
    };
    Finding::wrong(
        "SECRET_MODE",
        msg!(doctor_secret_mode, files = list),
        why,
        Message::verbatim(fix),
    )
}

/// Whether files that the node's user cannot use are named.
pub(super) fn has_wrong_owner(findings: &[Finding]) -> bool {
    findings.iter().any(|finding| finding.check == "FILE_OWNER")
}

fn peppers(config: &Config) -> Vec<PathBuf> {
    match &config.pepper {
        PepperFiles::One(file) => vec![file.clone()],
        PepperFiles::Epochs(files) => files.values().cloned().collect(),
    }
}

fn finding(site: &Site<'_>, problem: &Problem) -> Finding {
    let name = source(site.path);
    let is_missing = problem.is_missing_file();
    let (check, what, fix) = match problem.with {
        Requirement::Charter if is_missing => (
            "CHARTER",
            msg!(doctor_charter_missing),
            msg!(
                doctor_charter_missing_fix,
                file = quoted(&site.config.charter)
            ),
        ),
        Requirement::Charter => (
            "CHARTER",
            msg!(doctor_charter_mismatch),
            other_charter(site),
        ),
        Requirement::FeedKey if is_missing => {
            ("FEED_KEY", msg!(doctor_feed_key_missing), lost_key(site))
        }
        Requirement::FeedKey => (
            "FEED_KEY",
            msg!(doctor_feed_key_unusable),
            msg!(doctor_feed_key_unusable_fix, config = name),
        ),
        Requirement::Signer => ("SIGNER", msg!(doctor_signer_unusable), signer::fix(site)),
        Requirement::Pepper => (
            "PEPPER",
            if is_missing {
                msg!(doctor_pepper_missing)
            } else {
                msg!(doctor_pepper_unusable)
            },
            lost_pepper(site, is_missing),
        ),
        Requirement::Counter if site.config.counter.is_none() => (
            "COUNTER",
            msg!(doctor_counter_missing),
            see(manual::COUNTER_UNUSABLE),
        ),
        Requirement::Counter => (
            "COUNTER_KEY",
            msg!(doctor_counter_key),
            msg!(doctor_counter_key_fix),
        ),
        Requirement::Certificate => (
            "API_CERTIFICATE",
            msg!(doctor_certificate_unusable),
            see(manual::WHO_MAY_CALL),
        ),
        Requirement::Tokens => (
            "TOKEN",
            msg!(doctor_tokens_unreadable),
            msg!(doctor_tokens_unreadable_fix, config = name),
        ),
        Requirement::Settings => (
            "CONFIGURATION",
            msg!(doctor_setting_invalid),
            msg!(doctor_setting_invalid_fix, config = name),
        ),
    };

    Finding::wrong(check, what, msg!(doctor_cannot_start_why), fix)
        .saying(&format!("{:#}", problem.error))
}

/// The charter does not name this node's feed, or is none.
fn other_charter(site: &Site<'_>) -> Message {
    let request = site
        .path
        .with_file_name(format!("{}.join", site.config.member));
    if let Some(join) = site.join()
        && request.exists()
    {
        return msg!(doctor_join_unfinished_fix, command = join);
    }
    let name = quoted(site.path);
    let charter = quoted(&site.config.charter);
    let fix = msg!(doctor_charter_mismatch_fix, config = name, charter);
    let Ok(file) = CharterFile::read(&site.config.charter) else {
        return fix;
    };
    let members = file.newest().members.keys().join(", ");
    msg!(doctor_charter_members_fix, fix, members)
}

/// A key cannot be made again: the member goes on in a new feed.
fn lost_key(site: &Site<'_>) -> Message {
    let Config { member, feed, .. } = site.config;
    let next = feed + 1;
    let directory = site.path.with_file_name("new");
    let make = site.interlock(&format!("key generate --out {}", quoted(&directory)));
    let public = quoted(&directory.join("feed.pub"));
    let propose = format!(
        "interlock charter propose --retire {member}/{feed} --add-feed {member}/{next}=$(cat {public}) --publish"
    );
    msg!(
        doctor_feed_key_missing_fix,
        keygen = make,
        propose,
        see = see(manual::LOST_FEED_KEY)
    )
}

/// The other members' nodes give it to a member.
fn lost_pepper(site: &Site<'_>, is_missing: bool) -> Message {
    let by_hand = || msg!(doctor_pepper_fix);
    let PepperFiles::One(file) = &site.config.pepper else {
        return by_hand();
    };
    let has_others = matches!(
        CharterFile::read(&site.config.charter),
        Ok(CharterFile::Chain(chain)) if chain.charters.newest().members.len() > 1
    );
    if !has_others {
        return by_hand();
    }
    let Some(join) = site.join() else {
        return by_hand();
    };
    if is_missing {
        return Message::verbatim(join);
    }
    let old = quoted(&file.with_extension("wrong"));
    let file = quoted(file);
    Message::verbatim(format!(
        "{}\n{join}",
        site.users.as_node(&format!("mv {file} {old}"))
    ))
}

/// Keys for charters that are beside a node's configuration, as `interlock init` leaves them.
fn governance_keys(config: &Path) -> Vec<PathBuf> {
    let places = ["governance/governance.key", "governance.key"];
    places
        .map(|place| config.with_file_name(place))
        .into_iter()
        .filter(|key| key.exists())
        .collect()
}

/// Looks at keys with which the node can start, and which are in danger all the same.
pub(super) fn check_other_keys(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let keys = governance_keys(site.path);
    let files = keys.iter().chain(&site.config.api.key).cloned();
    let open = open_to_others(files, site.config.secret_access());
    if !open.is_empty() {
        let why = msg!(doctor_key_exposed_why);
        findings.push(secret_mode(site, &open, why));
    }
    if keys.is_empty() {
        return;
    }
    let list = paths(&keys);
    findings.push(Finding::warning(
        "GOVERNANCE_KEY",
        msg!(doctor_governance_key, files = list),
        msg!(doctor_governance_key_why),
        msg!(doctor_governance_key_fix, files = list),
    ));
}
