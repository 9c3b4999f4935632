//! The value of `--policy`: a policy under which a scenario runs.

use std::path::Path;

use clap::ValueEnum as _;
use interlock_admin::exit::Failure;
use interlock_admin::file::read_policy_text;
use interlock_sim::cascade::scenario::Setting;
use itertools::Itertools as _;

use crate::commands::simulation::policy::show::Sample;

/// The name of the scenario's own policy.
pub(super) const OWN: &str = "scenario";

/// A policy that replaces the scenario's.
#[derive(Debug)]
pub(super) struct Replacement {
    pub name: String,
    pub text: String,
}

impl Replacement {
    /// Refuses a setting that names a policy file, which a replacement would override.
    pub(super) fn check_settings(settings: &[Setting]) -> Result<(), Failure> {
        match settings
            .iter()
            .find(|it| it.key == "policy" || it.key.starts_with("later_policy"))
        {
            Some(Setting { key, .. }) => Err(Failure::usage(format!(
                "--set {key} has no effect, because --policy replaces that policy"
            ))),
            None => Ok(()),
        }
    }

    /// The sample or file of this name, or none for [`OWN`].
    ///
    /// # Errors
    /// If there is neither, or the file cannot be read.
    pub(super) fn find(name: &str) -> anyhow::Result<Option<Self>> {
        let text = match Sample::from_str(name, false) {
            _ if name == OWN => return Ok(None),
            Ok(sample) => sample.text().to_owned(),
            Err(_) if name.contains(['.', '/']) || Path::new(name).exists() => {
                read_policy_text(Path::new(name))?
            }
            Err(_) => {
                let samples = Sample::value_variants()
                    .iter()
                    .filter_map(Sample::to_possible_value);
                let samples = samples.map(|it| it.get_name().to_owned()).join(", ");
                let expected = format!("expected {OWN}, {samples} or a policy file");
                return Err(Failure::bad_input(format!("--policy {name}: {expected}")).into());
            }
        };
        Ok(Some(Self {
            name: name.to_owned(),
            text,
        }))
    }
}
