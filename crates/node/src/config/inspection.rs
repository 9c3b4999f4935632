//! Loads a node's configuration as far as possible, and lists everything to state or to change in it.

use std::path::Path;

use interlock_node_transport::config::{ConfigFile, Environment, Settings};

use super::Config;

/// The keys that are required whatever holds the feed's key, and what to write.
const REQUIRED: [(&str, &str); 6] = [
    ("charter", "name the consortium's charter file"),
    ("member", "name the member whose node this is"),
    ("pepper", "name the file with the consortium's pepper"),
    ("data", "name the directory of the store"),
    (
        "country",
        "add the country of identity numbers and phones at the top of the file. A node that has never had it needs country = \"CN\", because its stored tags depend on it",
    ),
    (
        "time_zone",
        "add the lender's zone at the top of the file, such as time_zone = \"Asia/Shanghai\". A node that has run without it has used this machine's zone",
    ),
];

/// Values with which the remaining checks can run, if these keys are missing or invalid.
const STAND_INS: [(&str, &str); 2] = [("country", "CN"), ("time_zone", "UTC")];

/// What was found in a configuration.
#[derive(Debug)]
pub struct Inspection {
    /// Its valid settings, if they make up a configuration. With faults, it serves only further checks.
    pub config: Option<Config>,
    /// What keeps it from loading.
    pub faults: Vec<String>,
    /// The defaults that it leaves unstated and that could refuse an existing backend, each with its step.
    pub unstated: Vec<String>,
}

impl Inspection {
    /// Inspects a configuration file with the `INTERLOCK__*` variables over it. Changes nothing.
    ///
    /// # Errors
    /// When the file cannot be read, or is not TOML.
    pub fn of(path: &Path) -> anyhow::Result<Self> {
        let (config, settings) = read(path, &Environment::of_process())?;
        let unstated = match &config {
            Some(config) if has_older_store(config, &settings) => unstated(config, &settings),
            _ => Vec::new(),
        };
        Ok(Self {
            config,
            faults: settings.faults,
            unstated,
        })
    }
}

/// The configuration is `None` only if the settings have faults.
pub(super) fn read(
    path: &Path,
    environment: &Environment,
) -> anyhow::Result<(Option<Config>, Settings)> {
    let source = environment.describe(path);
    let mut settings = environment.read::<Config>(ConfigFile::Node, path)?;
    let states_country = settings.states("country");
    for (key, step) in REQUIRED {
        if !settings.states(key) && settings.invalid.insert(key.to_owned()) {
            let fault = format!("{source}: missing field `{key}`: {step}");
            settings.faults.push(fault);
        }
    }
    for (key, value) in STAND_INS {
        settings.table.entry(key).or_insert_with(|| value.into());
    }

    let Some(mut config) = settings.build::<Config>(&source) else {
        return Ok((None, settings));
    };
    config.retired_keys = settings.retired.clone();
    config.variables = environment.names().collect();
    config.resolve(path.parent().unwrap_or(Path::new(".")));
    if !states_country && let Ok(Some(stored)) = config.marked_country() {
        config.country = stored;
        let fault = format!(
            "{source}: the stored data needs country = \"{}\"",
            stored.code()
        );
        settings.faults.push(fault);
    }
    let faults = config.faults().map(|error| format!("{source}: {error:#}"));
    settings.faults.extend(faults);
    Ok((Some(config), settings))
}

/// Whether the node has data, and may have run with other defaults. It has run with these if its
/// look-up log exists although the configuration names none.
fn has_older_store(config: &Config, settings: &Settings) -> bool {
    let has_default_log = !settings.states("lookups.log") && config.lookups.log.exists();
    config.has_store() && !has_default_log
}

fn unstated(config: &Config, settings: &Settings) -> Vec<String> {
    let mut notes = Vec::new();
    if config.api.listen.is_some() && !settings.states("api.tokens") {
        notes.push(format!(
            "api.tokens: every caller on api.listen needs a token. Create one for each backend with `interlock token create --backend`, on the socket {}",
            config.api.socket.display()
        ));
    }
    if !settings.states("lookups.require") {
        notes.push(
            "lookups.require: look-ups and checks without a purpose and a consent are refused. Send both, or set require = [] under [lookups]".to_owned(),
        );
    }
    if !settings.states("local.require_notice") {
        notes.push(
            "local.require_notice: flags and arrears without a notice_ref are refused. Send it, or set require_notice = false under [local]".to_owned(),
        );
    }
    let is_strict = settings.value("local.strict_four_eyes") == Some(&true.into());
    if config.local.four_eyes() && !is_strict {
        notes.push(four_eyes_note(config));
    }
    if !settings.states("brake.customers") {
        notes.push(
            "brake.customers: once 200 customers have come to FREEZE or more within an hour, further ones wait for a person. Set customers under [brake] to suit your book, or to \"none\"".to_owned(),
        );
    }

    // A file that has dropped the retired keys since its upgrade has stated these.
    if !notes.is_empty() || settings.retired.warning().is_some() {
        notes.extend(settings.retired.unstated());
    }

    // The minimum refuses no call, so a configuration that states all the rest gets no note.
    if !notes.is_empty() && config.loans.min_overdue_amount.is_none() {
        notes.push(
            "loans.min_overdue_amount: arrears below 1 raise no flag. Set min_overdue_amount under [loans] to your own minimum, or to 0".to_owned(),
        );
    }
    notes
}

fn four_eyes_note(config: &Config) -> String {
    // Tokens that cannot be read are among the configuration's problems.
    let tokens = config.open_access().map(|it| it.tokens().list());
    let unmarked: Vec<_> = tokens
        .unwrap_or_default()
        .into_iter()
        .filter(|it| !it.backend && it.person.is_empty())
        .map(|it| it.name)
        .collect();
    let names = if unmarked.is_empty() {
        String::new()
    } else {
        format!(" (unmarked: {})", unmarked.join(", "))
    };
    format!(
        "local.strict_four_eyes: a person's write that can impose or lift FREEZE or more waits for a second person, and an unmarked token's writes are refused{names}. Mark each token with `interlock token mark` and give two people the role review, or set strict_four_eyes = false under [local], without four_eyes"
    )
}
