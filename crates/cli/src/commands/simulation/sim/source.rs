//! Where a scenario comes from, and the options of all commands that run one.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use clap::Args;
use interlock_admin::exit::Failure;
use interlock_admin::file::{read_text_within, read_toml_text};
use interlock_rules::text::FileError;
use interlock_sim::cascade::scenario::Setting;
use interlock_sim::cascade::{SHIPPED, Scenario, Shipped};
use itertools::Itertools as _;

use super::policy::Replacement;

/// The name of a scenario's file in its directory.
const SCENARIO_FILE: &str = "scenario.toml";

/// The options of all commands that run scenarios.
#[derive(Debug, Args)]
pub(super) struct RunArgs {
    /// The name of a built-in scenario (`interlock sim list`), a scenario file, or a directory
    /// containing one.
    #[arg(value_name = "SCENARIO")]
    pub scenario: String,
    /// The seed of the first run; the other seeds are derived from it.
    #[arg(long, default_value_t = 1)]
    pub seed: u64,
    /// Number of runs. Default: the scenario's `runs`, or 1.
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    reps: Option<u32>,
    /// Number of threads; does not affect results. Default: one per core.
    #[arg(long, value_name = "N")]
    jobs: Option<NonZeroUsize>,
}

impl RunArgs {
    /// How many runs.
    pub(super) fn reps(&self, scenario: &Scenario) -> u32 {
        self.reps.unwrap_or(scenario.runs)
    }

    /// How many threads.
    pub(super) fn jobs(&self) -> NonZeroUsize {
        self.jobs.unwrap_or_else(cores)
    }
}

/// How many threads this machine runs at once.
pub(super) fn cores() -> NonZeroUsize {
    std::thread::available_parallelism().unwrap_or(NonZeroUsize::MIN)
}

/// A scenario that is shipped or in a file.
#[derive(Debug, Clone)]
pub(super) enum Source {
    /// Shipped.
    Shipped(&'static Shipped),
    /// In a file.
    File {
        /// The file.
        path: PathBuf,
        /// Its text.
        text: String,
    },
}

impl Source {
    /// Finds a scenario.
    ///
    /// # Errors
    /// Where there is none.
    pub(super) fn find(name: &str) -> anyhow::Result<Self> {
        let path = Path::new(name);
        let is_path = name.contains(std::path::MAIN_SEPARATOR)
            || path
                .extension()
                .is_some_and(|extension| extension == "toml")
            || name == "-";
        if !is_path && let Some(shipped) = Shipped::named(name) {
            return Ok(Self::Shipped(shipped));
        }
        if is_path || path.exists() {
            let path = if path.is_dir() {
                path.join(SCENARIO_FILE)
            } else {
                path.to_owned()
            };
            let text = read_toml_text(&path)?;
            return Ok(Self::File { path, text });
        }
        let names = SHIPPED.iter().map(|shipped| shipped.name).join(", ");
        let message =
            format!("{name}: expected a scenario file or one of the shipped scenarios {names}");
        Err(Failure::bad_input(message).into())
    }

    /// Reads the scenario, with settings. Files that it names stand beside it; a shipped scenario has
    /// its own, and what it does not have is looked for where the program runs.
    /// `policy` replaces the scenario's own.
    pub(super) fn read_under(
        &self,
        policy: Option<&Replacement>,
        settings: &[Setting],
    ) -> Result<Scenario, FileError> {
        let policy = policy.map(|it| (it.name.as_str(), it.text.as_str()));
        match self {
            Self::Shipped(shipped) => {
                let load = |name: &str, limit: usize| match shipped.file(name) {
                    Some(text) => Ok(text.to_owned()),
                    None => read_beside(Path::new(""), name, limit),
                };
                let file = format!("{}/{SCENARIO_FILE}", shipped.name);
                let text = shipped.file(SCENARIO_FILE).unwrap_or_default();
                Scenario::parse_under(policy, (&file, text), settings, &load)
            }
            Self::File { path, text } => {
                let beside = path.parent().unwrap_or(Path::new(""));
                let load = |name: &str, limit: usize| read_beside(beside, name, limit);
                Scenario::parse_under(policy, (&path.display().to_string(), text), settings, &load)
            }
        }
    }
}

fn read_beside(directory: &Path, name: &str, limit: usize) -> Result<String, String> {
    read_text_within(&directory.join(name), limit).map_err(|error| format!("{error:#}"))
}
