//! The `interlock` program: parses the command line, runs one command, and turns what comes of it into
//! an exit code and, where it failed, one line on stderr.

mod cli;
mod exit;
mod language;
mod logging;
mod output;

mod client;
mod commands;

mod consent;
mod event_file;
mod gain;
mod import;
mod passphrase;
mod private_file;
mod process;
mod progress;
mod screen;
mod table;
mod term;
mod times;
mod version;
mod view;

use std::process::ExitCode;

use cli::Cli;
use interlock_admin::refusal::with_advice;

/// A step makes many small things, and so does a trial: the C library's allocator takes a sixth of a trial's time.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    // Identifiers on their way to a node are in this process, too. A system that cannot forbid
    // dumps is no reason not to work.
    let _ = interlock_node_transport::system::hardening::forbid_core_dumps();
    let exit = match Cli::read(std::env::args_os()) {
        Ok(cli) => cli
            .run()
            .unwrap_or_else(|error| exit::report(&with_advice(error))),
        Err(error) => exit::report_usage(&error),
    };
    exit.into()
}
