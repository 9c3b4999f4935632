//! Everything to state or to change before a start, as far as the files show it.

use std::path::Path;

use interlock_i18n::Language;
use interlock_node::Config;
use interlock_node::config::Inspection;

use super::finding::{Finding, State};
use super::site::Site;
use super::{access, counter, country, files};

/// What has to be stated or changed before a node starts.
pub struct StartCheck {
    /// The configuration, if its settings could be read.
    pub config: Option<Config>,
    /// What keeps the node from starting.
    pub faults: Vec<String>,
    /// What should be changed, although the node starts.
    pub warnings: Vec<String>,
    /// Notes on the settings that are left to their defaults.
    pub unstated: Vec<String>,
    /// Whether the node's keys are on this machine, so that its files were checked.
    pub has_keys: bool,
    /// Whether some faults are in those files.
    pub has_file_faults: bool,
}

impl StartCheck {
    /// Checks the configuration at `path`, and the files that it names.
    ///
    /// # Errors
    /// When the configuration cannot be read.
    pub fn of(path: &Path) -> anyhow::Result<Self> {
        let Inspection {
            config,
            mut faults,
            unstated,
        } = Inspection::of(path)?;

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

        Ok(Self {
            has_file_faults: has_keys && faults.len() > setting_faults,
            config,
            faults,
            warnings,
            unstated,
            has_keys,
        })
    }
}

fn check_files(path: &Path, config: &Config) -> Vec<Finding> {
    let site = Site::new(path, config, false);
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
