//! `interlock sim run`: runs of one scenario.

use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf, absolute};

use anyhow::{Context as _, Result};
use clap::Args;
use indicatif::ProgressBar;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::quoted;
use interlock_i18n::{Language, msg};
use interlock_sim::cascade::output::Row;
use interlock_sim::cascade::scenario::{MAX_COMPARED, Setting};
use interlock_sim::cascade::{Logged, Run, RunError, Runs, Scenario};
use interlock_sim_report::{
    Inputs, Outcome, SimulationScope, all_assumptions, answer, headline, html,
};

use super::directory::{Directory, check_unused};
use super::manifest::{Make, Manifest};
use super::policy::{OWN, Replacement};
use super::source::{RunArgs, Source};
use super::summary::Report;
use crate::gain::{laid_out, paragraph};
use crate::output::Output;
use crate::private_file::PrivateFile;
use crate::progress;
use crate::{language, screen};

/// Run a scenario under one or more policies: what sharing gains over acting alone, and who is harmed.
///
/// The node's engine makes the decisions. Every policy meets the same borrowers and mistakes, and
/// the same seed gives identical results, regardless of --jobs. On a terminal, the output is a
/// short answer; otherwise it includes every figure, once per policy.
///
/// --out writes a directory with one row per run (rows.csv, rows.parquet), locks at the end of each
/// day (daily.csv), every lag (lags.csv), the first run's events (events.jsonl) and the inputs
/// (manifest.json). In scenarios with applicants, lent.csv replaces daily.csv and lags.csv. See
/// docs/reference/scenarios.md for scenarios and columns.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock sim run collective-lock
  interlock sim run account-takeover --policy automatic --policy reviewed --html report.html
  interlock sim run one-platform-fault --set policy.measure.LOCK.rule.0.issuers=1
  interlock sim run herding --set policy.peer_receipts=ignore --reps 100 --out herding-ignore
  interlock sim run stacking-ring --out evening && interlock sim plot evening")]
pub(crate) struct SimRun {
    #[command(flatten)]
    args: RunArgs,
    /// Run under this policy instead of all the scenario's: a sample (`interlock policy show`), a
    /// file, or "scenario" for its own. Repeat it to compare up to 8. Default: the scenario's
    /// `compare`, or else its own.
    #[arg(long = "policy", value_name = "NAME|FILE")]
    policies: Vec<String>,
    /// Override a scenario setting, or a setting of every policy if the key starts with "policy.";
    /// may be repeated. List entries are selected by index or name.
    #[arg(long = "set", value_name = "KEY=VALUE")]
    settings: Vec<Setting>,
    /// Show every figure and assumption on a terminal too.
    #[arg(long)]
    all: bool,
    /// Also vary how often proof stops a loss, how soon lenders notice, how often they err together,
    /// and how many borrowers depend on new credit. Implied by --html if the scenario has `[effects]`.
    #[arg(long)]
    sensitivity: bool,
    /// Write a self-contained report that draws the cascade to this new file.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    /// The language of the short answer and the report. Default: that of the environment.
    #[arg(long, value_parser = language::parser())]
    lang: Option<Language>,
    /// Output directory; must not already contain results. Several policies get a subdirectory each.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

/// A policy's name in the results, and what replaces the scenario's own.
type NamedPolicy = (Option<String>, Option<Replacement>);

/// The scenario under one policy.
struct Variant {
    /// The value of `--policy`, or the name of a policy that the scenario compares.
    name: Option<String>,
    /// Without the settings.
    plain: Scenario,
    scenario: Scenario,
    out: Option<PathBuf>,
}

impl SimRun {
    pub(super) fn run(self, output: &mut Output) -> Result<Exit> {
        if let Some(path) = self.html.as_ref().filter(|it| it.exists()) {
            return Err(Failure::bad_input(format!("{} already exists", path.display())).into());
        }

        let variants = self.variants()?;
        // Before the runs, which may take long.
        if let (Some(out), Some(page)) = (&self.out, &self.html)
            && absolute(page)?.parent() == Some(&absolute(out)?)
        {
            fs::create_dir_all(out).with_context(|| format!("cannot create {}", out.display()))?;
        }
        let page = self.html.as_deref().map(PrivateFile::create).transpose()?;

        let scenario = &variants[0].scenario;
        let reps = self.args.reps(scenario);
        let scope = self.scope(scenario);
        let has_effects = scenario.effects.is_some();
        let is_story = self.policies.is_empty() && variants[0].name.is_some();
        let per_seed: u64 = variants
            .iter()
            .map(|it| scope.runs_per_seed(&it.scenario))
            .sum();
        let bar = progress::bar(u64::from(reps) * per_seed, 0, "runs");
        let results = variants
            .into_iter()
            .map(|variant| self.simulate(variant, &bar));
        let (reports, outcomes): (Vec<_>, Vec<_>) = results.collect::<Result<_>>()?;
        bar.finish_and_clear();

        let language = self.lang.unwrap_or_else(language::of_environment);
        if let Some(page) = page {
            let inputs = Inputs {
                seed: self.args.seed,
                command: &self.command(reps),
            };
            let text = html(&outcomes, inputs, language).map_err(|error| Stopped::from(error).0)?;
            page.file()
                .write_all(text.as_bytes())
                .context(page.failure())?;
            page.finish()?;
        }

        let shows_all = self.all || !screen::is_for_people();
        if !output.is_json() {
            let mut report = if is_story && !shows_all && !self.sensitivity {
                headline(&outcomes)
            } else {
                answer(&outcomes)
            };
            if shows_all {
                report.assumptions = all_assumptions(&outcomes);
            }
            output.line(laid_out(&report, language))?;

            let hints = [
                (self.policies.is_empty() && !has_effects).then(|| msg!(sim_note_compare)),
                (scope != SimulationScope::Sensitivity).then(|| msg!(sim_note_sensitivity)),
                self.html.is_none().then(|| msg!(sim_note_more)),
            ];
            if shows_all || hints.iter().any(Option::is_some) {
                output.line("")?;
            }
            if !shows_all {
                for hint in hints.iter().flatten() {
                    output.line(paragraph(&hint.text(language)))?;
                }
            }
        }

        if shows_all {
            reports
                .iter()
                .try_for_each(|report| output.result(report))?;
        }
        Ok(Exit::Done)
    }

    /// The least that the requested output needs.
    fn scope(&self, scenario: &Scenario) -> SimulationScope {
        let has_effects = scenario.effects.is_some();
        if self.sensitivity || (has_effects && self.html.is_some()) {
            SimulationScope::Sensitivity
        } else {
            SimulationScope::Comparison
        }
    }

    /// Reads every input, so that no mistake shows only after some runs.
    fn variants(&self) -> Result<Vec<Variant>> {
        let count = self.policies.len();
        if count > MAX_COMPARED {
            return Err(Failure::usage(format!(
                "--policy: expected at most {MAX_COMPARED}, got {count}"
            ))
            .into());
        }
        if count > 0 && self.policies.iter().all(|it| it != OWN) {
            Replacement::check_settings(&self.settings)?;
        }

        let source = Source::find(&self.args.scenario)?;
        let policies = self.policies(&source)?;

        // An earlier comparison has its results in subdirectories.
        if policies[0].0.is_some()
            && let Some(out) = &self.out
            && let Ok(earlier) = fs::read_dir(out)
        {
            for entry in earlier.flatten() {
                if entry.file_name().to_string_lossy().starts_with("1-") {
                    check_unused(&entry.path())?;
                }
            }
        }

        let is_comparison = policies.len() > 1;
        let variant = |(number, (name, policy)): (usize, &NamedPolicy)| {
            let stem = if is_comparison {
                name.as_ref().and_then(|it| Path::new(it).file_stem())
            } else {
                None
            };
            let below = |out: &PathBuf| {
                stem.map_or_else(
                    || out.clone(),
                    |it| out.join(format!("{number}-{}", it.display())),
                )
            };
            let out = self.out.as_ref().map(below);
            self.out
                .iter()
                .chain(&out)
                .try_for_each(|it| check_unused(it))?;

            let plain = source.read_under(policy.as_ref(), &[])?;
            let scenario = source.read_under(policy.as_ref(), &self.settings)?;
            Ok(Variant {
                name: name.clone(),
                plain,
                scenario,
                out,
            })
        };
        (1..).zip(&policies).map(variant).collect()
    }

    /// Those of `--policy`, or else those that the scenario compares, or else its own.
    fn policies(&self, source: &Source) -> Result<Vec<NamedPolicy>> {
        if !self.policies.is_empty() {
            let find = |name: &String| Ok((Some(name.clone()), Replacement::find(name)?));
            return self.policies.iter().map(find).collect();
        }

        let compared = source.read_under(None, &self.settings)?.compared;
        let sets_own_policy = Replacement::check_settings(&self.settings).is_err();
        if compared.is_empty() || sets_own_policy {
            return Ok(vec![(None, None)]);
        }
        let named = |(name, text): (String, String)| {
            let title = name.trim_end_matches(".toml").to_owned();
            (Some(title), Some(Replacement { name, text }))
        };
        Ok(compared.into_iter().map(named).collect())
    }

    fn simulate(&self, variant: Variant, bar: &ProgressBar) -> Result<(Report, Outcome)> {
        let Variant {
            name,
            plain,
            scenario,
            out,
        } = variant;
        let keys: Vec<&str> = self
            .settings
            .iter()
            .map(|setting| setting.key.as_str())
            .collect();
        let mut directory = out
            .as_deref()
            .map(|path| Directory::create(path, &scenario, &keys))
            .transpose()?;

        let seed = self.args.seed;
        let reps = self.args.reps(&scenario);
        let logged = if directory.is_some() {
            Logged::First
        } else {
            Logged::None
        };
        let runs = Runs {
            seed,
            reps,
            jobs: self.args.jobs(),
            logged,
        };
        let mut manifest = Manifest::here(Make::of(&plain, &self.settings, seed, reps));
        let mut outcome = Outcome::new(
            name.clone().filter(|it| it != OWN),
            scenario.clone(),
            &self.settings,
        );

        let mut rows = Vec::new();
        runs.run(&scenario, |run: Run| {
            let row = Row::of(&scenario, &self.settings, &run);
            if let Some(directory) = &mut directory {
                directory.take(&scenario, &run, &row)?;
            }
            if let Some(log) = &run.log {
                manifest.events_left_out = log.left_out;
            }
            outcome.add(&run);
            rows.push(row);
            bar.inc(1);
            Ok::<_, Stopped>(())
        })
        .map_err(|Stopped(error)| error)?;

        if let (Some(directory), Some(path)) = (directory, &out) {
            directory.finish(&keys, &rows)?;
            manifest.write(path)?;
        }

        outcome
            .analyse(self.scope(&scenario), runs, &|| bar.inc(1))
            .map_err(|error| Stopped::from(error).0)?;
        let report = Report::of(name, &scenario, &runs, &rows, &outcome);
        Ok((report, outcome))
    }

    /// The command that gives the same results.
    fn command(&self, reps: u32) -> String {
        let option = |name: &str, value: &str| format!(" --{name} {}", quoted(Path::new(value)));
        let policies = self.policies.iter().map(|it| option("policy", it));
        let settings = self
            .settings
            .iter()
            .map(|it| option("set", &it.to_string()));
        let sensitivity = self.sensitivity.then(|| " --sensitivity".to_owned());
        let RunArgs { scenario, seed, .. } = &self.args;
        let options = policies
            .chain(settings)
            .chain(sensitivity)
            .collect::<String>();
        format!(
            "interlock sim run {}{options} --seed {seed} --reps {reps}",
            quoted(Path::new(scenario))
        )
    }
}

/// Why runs were stopped.
pub(super) struct Stopped(pub anyhow::Error);

impl From<RunError> for Stopped {
    fn from(error: RunError) -> Self {
        Self(Failure::bad_input(error.to_string()).into())
    }
}

impl From<anyhow::Error> for Stopped {
    fn from(error: anyhow::Error) -> Self {
        Self(error)
    }
}
