//! The scenario file: what stands at its top, and the policies that it names.

use std::cell::RefCell;

use interlock_record::{Measure, Span, Time};
use interlock_rules::limits::MAX_POLICY_BYTES;
use interlock_rules::policy::{Policy, Schedule};
use interlock_rules::text::{FileError, Item, Table, parse_toml};

use super::applicants::{applicants, asked_platforms, everybody, regulars};
use super::borrowers::borrowers;
use super::cut_off::cut_off;
use super::delays::delays;
use super::effects::effects;
use super::read_cause::{cause, statements};
use super::read_parts::{platforms, review, small};
use super::{
    Cause, EvidenceScope, MAX_CAUSES, MAX_COMPARED, MAX_STATEMENTS, Scenario, Setting, Topic,
    settings,
};

pub(super) type Read<T> = Result<T, FileError>;

/// Gives the text of a file that a scenario names, or says why it cannot.
/// The number is the most bytes that its format allows, so that a larger file need not be read.
pub type Load<'a> = dyn Fn(&str, usize) -> Result<String, String> + 'a;

const FORMAT: u64 = 1;
const DEFAULT_START: &str = "2026-01-01T00:00:00Z";
const DEFAULT_COLLECTIVE_PERMILLE: u64 = 900;
/// The most runs that a scenario can ask for.
const MAX_RUNS: u64 = 1_000_000;
/// The most policies that follow the first.
const MAX_LATER_POLICIES: usize = 16;
/// Settings of the policy file begin so.
const POLICY_PREFIX: &str = "policy.";

/// What is needed to read the files that a scenario names.
pub(super) struct Files<'a> {
    load: &'a Load<'a>,
    settings: &'a [Setting],
    /// The name and text of a policy that replaces all of the scenario's.
    replacement: Option<(&'a str, &'a str)>,
    texts: RefCell<Vec<(String, String)>>,
}

impl Scenario {
    /// Reads a scenario. `file` is its name, for errors only; `load` gives the files that it names;
    /// `settings` replace values in it, and in the policy file where their key begins with `policy.`.
    ///
    /// # Errors
    /// [`FileError`] with line and what was expected, for anything that is not understood.
    pub fn parse(file: &str, text: &str, settings: &[Setting], load: &Load<'_>) -> Read<Self> {
        Self::parse_under(None, (file, text), settings, load)
    }

    /// As [`Self::parse`]. The name and text in `replacement` are of a policy that holds for the whole time,
    /// instead of the scenario's first and later ones.
    ///
    /// # Errors
    /// [`FileError`].
    pub fn parse_under(
        replacement: Option<(&str, &str)>,
        (file, text): (&str, &str),
        settings: &[Setting],
        load: &Load<'_>,
    ) -> Read<Self> {
        let mut policy = Vec::new();
        let mut own = Vec::new();
        for setting in settings {
            match setting.key.strip_prefix(POLICY_PREFIX) {
                Some(key) => policy.push(Setting {
                    key: key.to_owned(),
                    value: setting.value.clone(),
                }),
                None => own.push(setting.clone()),
            }
        }
        let text = settings::apply(file, text, &own)?;
        let files = Files {
            load,
            settings: &policy,
            replacement,
            texts: RefCell::new(vec![(file.to_owned(), text.clone())]),
        };
        parse_toml(file, &text, |table| scenario(table, &files))
    }
}

impl Files<'_> {
    /// The text of the file that `item` names, with `settings` in it.
    pub(super) fn text(
        &self,
        item: &Item<'_>,
        limit: usize,
        settings: &[Setting],
    ) -> Read<(String, String)> {
        let name = item.text()?;
        let text = (self.load)(name, limit).map_err(|why| item.error(why))?;
        self.note((name, &text), settings)
    }

    fn note(&self, (name, text): (&str, &str), settings: &[Setting]) -> Read<(String, String)> {
        let text = settings::apply(name, text, settings)?;
        self.texts
            .borrow_mut()
            .push((name.to_owned(), text.clone()));
        Ok((name.to_owned(), text))
    }

    fn compared(&self, list: &Item<'_>) -> Read<Vec<(String, String)>> {
        let files = list.list(MAX_COMPARED)?;
        let text = |item| self.text(item, MAX_POLICY_BYTES, &[]);
        files.iter().map(text).collect()
    }

    fn policy(&self, item: &Item<'_>) -> Read<Policy> {
        let (name, text) = match self.replacement {
            Some(file) => self.note(file, self.settings)?,
            None => self.text(item, MAX_POLICY_BYTES, self.settings)?,
        };
        Policy::from_toml(&name, &text)
    }
}

fn scenario(table: &mut Table<'_>, files: &Files<'_>) -> Read<Scenario> {
    table.require("version")?.whole(FORMAT..=FORMAT)?;
    let name = table.require("name")?.text()?.to_owned();
    let about = table
        .optional("about", Item::text)?
        .unwrap_or("")
        .to_owned();
    let start: Time = match table.take("start") {
        Some(item) => item.parse()?,
        None => DEFAULT_START.parse().map_err(|error| table.error(error))?,
    };
    let horizon = span(&table.require("horizon")?, Span::from_secs(1))?;

    let applicants_item = table.take("applicants");
    let topic = if applicants_item.is_some() {
        Topic::Loans
    } else {
        Topic::Locks
    };
    let (collective_permille, watch) = match topic {
        Topic::Locks => (
            table.optional("collective_permille", |item| item.whole(1..=1_000))?,
            table.optional("watch", watch)?,
        ),
        Topic::Loans => (None, None),
    };

    let mut policies = Schedule::constant(files.policy(&table.require("policy")?)?);
    // The key is taken even if it is ignored, so that it is not reported as unknown.
    if let Some(item) = table.take("later_policy")
        && files.replacement.is_none()
    {
        for item in item.list(MAX_LATER_POLICIES)? {
            policies = later(&item, policies, start, files)?;
        }
    }

    let effects = table.optional("effects", |item| item.table(effects))?;
    let platforms = table.require("platforms")?.table(|table| match topic {
        Topic::Locks => platforms(table, files),
        Topic::Loans => asked_platforms(table, files, effects),
    })?;
    if let Some(breaker) = &platforms.breaker {
        let release_k = breaker.release_k;
        policies = policies.map(|policy| Policy {
            release_k,
            ..policy.clone()
        });
    }

    let (borrowers, applicants) = match applicants_item {
        None => {
            let read = |table: &mut Table<'_>| borrowers(table, platforms.count, files);
            (table.require("borrowers")?.table(read)?, Vec::new())
        }
        Some(item) => {
            if let Some(other) = table.take("borrowers").or_else(|| table.take("cause")) {
                return Err(other.key_error("expected none of these beside applicants"));
            }
            let mut groups = applicants(&item, platforms.count, horizon)?;
            groups.extend(table.optional("regulars", |item| {
                item.table(|table| regulars(table, platforms.count, horizon))
            })?);
            (everybody(&item, &groups)?, groups)
        }
    };

    let delays = table
        .optional("delays", |item| {
            item.table(|table| delays(table, platforms.count, topic))
        })?
        .unwrap_or_default();
    let review = table
        .optional("review", |item| item.table(review))?
        .unwrap_or_default();
    let cut_off = table.optional("cut_off", |item| item.table(cut_off))?;
    let arrears = cut_off.as_ref().map(|it| &it.arrears);
    let causes = match topic {
        Topic::Locks => causes(
            table,
            arrears,
            platforms.count,
            borrowers.most_lenders(),
            horizon,
        )?,
        Topic::Loans => Vec::new(),
    };
    let compared = table.optional("compare", |item| files.compared(item))?;

    let texts = files.texts.borrow().clone();
    Ok(Scenario {
        name,
        about,
        start,
        horizon,
        runs: table
            .optional("runs", |item| small(item, 1..=MAX_RUNS))?
            .unwrap_or(1),
        scope: EvidenceScope::Shared,
        effects,
        cut_off,
        compared: compared.unwrap_or_default(),
        watch: watch.unwrap_or(Measure::Lock),
        collective_permille: collective_permille.unwrap_or(DEFAULT_COLLECTIVE_PERMILLE),
        policies,
        platforms,
        borrowers,
        delays,
        review,
        causes,
        applicants,
        texts,
    })
}

fn watch(item: &Item<'_>) -> Read<Measure> {
    match item.parse()? {
        Measure::None => Err(item.error("expected a measure above NONE")),
        measure => Ok(measure),
    }
}

fn later(item: &Item<'_>, policies: Schedule, start: Time, files: &Files<'_>) -> Read<Schedule> {
    item.table(|table| {
        let after = table.require("after")?;
        let from = start.plus(after.parse()?);
        let policy = files.policy(&table.require("policy")?)?;
        policies
            .then(from, policy)
            .map_err(|error| after.error(error))
    })
}

fn causes(
    table: &mut Table<'_>,
    arrears: Option<&Cause>,
    platforms: u32,
    most_lenders: u64,
    horizon: Span,
) -> Read<Vec<Cause>> {
    let mut causes: Vec<Cause> = Vec::new();
    let item = table.require("cause")?;
    for entry in item.list(MAX_CAUSES)? {
        let read = entry.table(|table| cause(table, platforms))?;
        if causes.iter().any(|earlier| earlier.name == read.name) {
            return Err(entry.error(format!(
                "expected causes with different names, {:?} is there twice",
                read.name
            )));
        }
        causes.push(read);
    }
    let most: u64 = causes
        .iter()
        .chain(arrears)
        .map(|it| statements(it, platforms, most_lenders, horizon))
        .sum();
    if most > MAX_STATEMENTS {
        return Err(table.error(format!(
            "expected causes that lead to at most {MAX_STATEMENTS} statements about one borrower, got {most}"
        )));
    }
    Ok(causes)
}

/// A duration of at least `least`.
pub(super) fn span(item: &Item<'_>, least: Span) -> Read<Span> {
    let span: Span = item.parse()?;
    if span < least {
        return Err(item.error(format!(
            "expected a duration of at least {least}, got {span}"
        )));
    }
    Ok(span)
}
