//! `interlock node run --check`: everything to state or to change before a start, as far as the files show it.

use std::path::Path;

use interlock_admin::exit::Exit;
use interlock_admin::wording::quoted;
use interlock_i18n::Language;
use interlock_node::Config;
use interlock_node::config::Inspection;
use interlock_node_transport::config::Environment;

use super::finding::{Finding, State};
use super::site::Site;
use super::users::Users;
use super::{access, counter, country, files};
use crate::commands::operator::node::bad_input;
use crate::exit::{say, say_as_program};
use crate::output::Output;

pub(in crate::commands::operator) fn check_start(
    path: &Path,
    output: &mut Output,
) -> anyhow::Result<Exit> {
    let Inspection {
        config,
        mut faults,
        unstated,
    } = Inspection::of(path).map_err(|error| bad_input(&error))?;

    let setting_faults = faults.len();
    let has_keys = config.as_ref().is_some_and(files::has_keys);
    let mut warnings = Vec::new();
    if let Some(config) = &config {
        warnings.extend(config.retired_keys.warning());
        if has_keys {
            for finding in check_files(path, config) {
                let line = finding.line(Language::English);
                match finding.state {
                    State::Wrong => faults.push(line),
                    State::Warning => warnings.push(line),
                    State::Good => {}
                }
            }
        } else {
            let problems = config.problems().into_iter();
            let problems = problems.filter(|problem| !problem.is_missing_file());
            faults.extend(problems.map(|problem| format!("{:#}", problem.error)));
        }
    }

    for fault in &faults {
        say_as_program(fault);
    }
    for warning in warnings {
        say(&format!("warning: {warning}"));
    }
    for note in unstated {
        say(&format!("note: {note}"));
    }

    match config {
        Some(config) if faults.is_empty() => {
            confirm(path, &config, has_keys, output)?;
            Ok(Exit::Done)
        }
        _ => {
            // The doctor has remedies for the files that the configuration names.
            if has_keys && faults.len() > setting_faults {
                say_as_program(&format!(
                    "what to do: interlock node doctor --config {}",
                    quoted(path)
                ));
            }
            Ok(Exit::BadInput)
        }
    }
}

fn check_files(path: &Path, config: &Config) -> Vec<Finding> {
    let site = Site {
        path,
        config,
        users: Users::of(config, false),
    };
    if !site.users.see_all() {
        return vec![files::other_user(path, Some(&site.users))];
    }
    let mut findings = Vec::new();
    access::check(&site, &mut findings);
    files::check(&site, &[], &mut findings);
    counter::check_activity_rules(&site, &mut findings);
    findings.extend(country::changed(&site));
    findings
}

/// Says that nothing is wrong, and what was not checked.
fn confirm(
    path: &Path,
    config: &Config,
    has_keys: bool,
    output: &mut Output,
) -> anyhow::Result<()> {
    let name = Environment::of_process().describe(path);
    if !has_keys {
        output.line(format!(
            "{name} is in order. The node's keys are not here, and were not checked"
        ))?;
        return Ok(());
    }

    output.line(format!(
        "{name} is in order, and so are the files that it names"
    ))?;
    if config.signer.is_some() {
        say_as_program("the signer was not checked: see `interlock node doctor`");
    } else if config.lacks_passphrase() {
        say_as_program("the feed key's passphrase was not checked");
    }
    Ok(())
}
