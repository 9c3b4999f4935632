//! `interlock node run --check`.

use std::path::Path;

use interlock_admin::doctor::StartCheck;
use interlock_admin::exit::{Exit, bad_input};
use interlock_admin::wording::quoted;
use interlock_node_transport::config::Environment;

use crate::exit::{say, say_as_program};
use crate::output::Output;

pub(super) fn check_start(path: &Path, output: &mut Output) -> anyhow::Result<Exit> {
    let check = StartCheck::of(path).map_err(bad_input)?;

    for fault in &check.faults {
        say_as_program(fault);
    }
    for warning in check.warnings {
        say(&format!("warning: {warning}"));
    }
    for note in check.unstated {
        say(&format!("note: {note}"));
    }

    let config = if check.faults.is_empty() {
        check.config
    } else {
        None
    };
    let Some(config) = config else {
        // The doctor has remedies for the files that the configuration names.
        if check.has_file_faults {
            say_as_program(&format!(
                "what to do: interlock node doctor --config {}",
                quoted(path)
            ));
        }
        return Ok(Exit::BadInput);
    };

    let name = Environment::of_process().describe(path);
    if !check.has_keys {
        output.line(format!(
            "{name} is in order. The node's keys are not here, and were not checked"
        ))?;
        return Ok(Exit::Done);
    }

    output.line(format!(
        "{name} is in order, and so are the files that it names"
    ))?;
    if config.signer.is_some() {
        say_as_program("the signer was not checked: see `interlock node doctor`");
    } else if config.lacks_passphrase() {
        say_as_program("the feed key's passphrase was not checked");
    }
    Ok(Exit::Done)
}
