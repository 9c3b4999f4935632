//! `interlock node run --check`.

use std::path::Path;

use interlock_admin::doctor::StartCheck;
use interlock_admin::exit::Exit;
use interlock_admin::wording::quoted;
use interlock_node::Config;
use interlock_node_transport::config::Environment;

use super::node::bad_input;
use crate::exit::{say, say_as_program};
use crate::output::Output;

pub(super) fn check_start(path: &Path, output: &mut Output) -> anyhow::Result<Exit> {
    let StartCheck {
        config,
        faults,
        warnings,
        unstated,
        has_keys,
        has_file_faults,
    } = StartCheck::of(path).map_err(|error| bad_input(&error))?;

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
            if has_file_faults {
                say_as_program(&format!(
                    "what to do: interlock node doctor --config {}",
                    quoted(path)
                ));
            }
            Ok(Exit::BadInput)
        }
    }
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
