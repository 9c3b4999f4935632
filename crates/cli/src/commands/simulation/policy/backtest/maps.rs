//! Reads lenders' lists with their maps, which are drafted and confirmed as in `loan import`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use clap::Args;
use interlock_import::loans::{LoanList, Options};
use interlock_import::{Draft, Error, Guesses, Input, Kind, Map, Source};
use interlock_record::{Country, Measure, MemberId, Time};
use interlock_tables::{UtcOffset, moment};

use crate::commands::platform::import::map_file::{self, Destination};
use crate::commands::platform::import::{confirmation, failure};
use crate::consent::Consent;
use crate::exit::{Failure, say};
use crate::file::read_bytes;
use crate::screen;

const ADVICE: &str = "run the command in a terminal with --confirm-map and without --yes, or edit the draft from --write-map LENDER=FILE";

#[derive(Debug, Args)]
pub(super) struct MapArgs {
    /// The map for a lender's lists, as for `loan import`. With a date, it applies to the lists from
    /// that date on.
    #[arg(long = "map", value_name = "LENDER[@DATE]=FILE")]
    maps: Vec<String>,
    /// Write the map for a lender's lists to this file. Without --confirm-map it is a draft, with its
    /// open questions as comments.
    #[arg(long = "write-map", value_name = "LENDER=FILE")]
    targets: Vec<String>,
    /// Draft a map for each list that lacks a confirmed one, and show it for confirmation. Needs a terminal.
    #[arg(long, conflicts_with = "yes")]
    confirm_map: bool,
    #[command(flatten)]
    consent: Consent,
}

/// A value of `--evidence`.
pub(super) struct ListFile<'a> {
    pub lender: MemberId,
    pub file: &'a str,
    /// The date in the zone of `--utc-offset`. It selects the map, which may have another zone.
    pub at: Time,
    /// The lender's `min_overdue_amount`.
    pub minimum: Option<u64>,
    date: &'a str,
}

pub(super) struct ListReader {
    /// By lender and first date, each with the file that `--map` names.
    maps: BTreeMap<(MemberId, Option<Time>), (Map, Option<PathBuf>)>,
    /// The files of `--write-map`.
    targets: BTreeMap<MemberId, PathBuf>,
    /// The lenders of the lists so far, each with the guesses about its first list.
    lenders: BTreeMap<MemberId, Option<Guesses>>,
    /// A lender's lists mostly have the same warning, which is given once.
    warnings: BTreeSet<String>,
    /// Whether a person is asked about a list without a confirmed map.
    confirms_drafts: bool,
    /// The same for a list that differs from its confirmed map.
    confirms_changes: bool,
    offset: UtcOffset,
    applied_measure: Option<Measure>,
}

impl MapArgs {
    pub(super) const fn is_empty(&self) -> bool {
        self.maps.is_empty() && self.targets.is_empty() && !self.confirm_map
    }

    pub(super) fn reader(
        &self,
        offset: UtcOffset,
        applied_measure: Option<Measure>,
    ) -> anyhow::Result<ListReader> {
        if self.confirm_map {
            confirmation::require_terminal()?;
        }

        let mut maps = BTreeMap::new();
        let mut targets = BTreeMap::new();
        let parse = |argument: &str| {
            let (name, file) = argument.split_once('=')?;
            let (lender, since) = match name.split_once('@') {
                Some((lender, date)) => (lender, Some(moment(date, offset).ok()?.at)),
                None => (name, None),
            };
            Some((lender.parse::<MemberId>().ok()?, since, PathBuf::from(file)))
        };

        for argument in &self.maps {
            let (lender, since, path) = parse(argument).ok_or_else(|| {
                Failure::usage(format!(
                    "--map {argument}: expected LENDER=FILE or LENDER@DATE=FILE"
                ))
            })?;
            maps.insert((lender, since), (map_file::read(&path)?, Some(path)));
        }
        for argument in &self.targets {
            let Some((lender, None, path)) = parse(argument) else {
                let text = format!("--write-map {argument}: expected LENDER=FILE");
                return Err(Failure::usage(text).into());
            };
            map_file::check_target(&path)?;
            targets.insert(lender, path);
        }

        Ok(ListReader {
            maps,
            targets,
            lenders: BTreeMap::new(),
            warnings: BTreeSet::new(),
            confirms_drafts: self.confirm_map,
            // A script that captures the result may run in a terminal, and expects no prompt.
            confirms_changes: self.consent.is_asked() && screen::is_for_people(),
            offset,
            applied_measure,
        })
    }
}

impl<'a> ListFile<'a> {
    pub(super) fn parse(argument: &'a str, offset: UtcOffset) -> Result<Self, Failure> {
        let usage =
            |what: &dyn std::fmt::Display| Failure::usage(format!("--evidence {argument}: {what}"));
        let parts = argument
            .split_once('=')
            .and_then(|(name, file)| Some((name.split_once('@')?, file)));
        let ((lender, date), file) = parts.ok_or_else(|| {
            usage(&"expected one evidence file, or LENDER@DATE=FILE for each list")
        })?;
        let lender = lender.parse::<MemberId>().map_err(|error| usage(&error))?;
        let at = moment(date, offset).map_err(|error| usage(&error))?.at;
        Ok(Self {
            lender,
            file,
            at,
            minimum: None,
            date,
        })
    }
}

impl ListReader {
    /// Reads a list, and returns it with its date. Each lender's lists must come in order of time.
    pub(super) fn read(
        &mut self,
        list: &ListFile<'_>,
        country: Country,
    ) -> anyhow::Result<(LoanList, Time)> {
        let ListFile {
            lender, file, at, ..
        } = *list;
        let source = Source::bytes(file, read_bytes(Path::new(file))?).in_country(country);
        let latest = self
            .maps
            .range((lender, None)..=(lender, Some(at)))
            .next_back();
        let (mut map, origin) = latest.map(|(_, it)| it.clone()).unwrap_or_default();
        map.assume_zone(self.offset, country);

        let mut result = self.read_with(list, &source, &map);
        let is_outdated = matches!(result, Err(Error::MapOutdated(_)));
        if (self.confirms_drafts || (self.confirms_changes && map.is_confirmed()))
            && !confirmation::is_certain(result.as_ref().map(|(it, _)| &it.input))
            && let Ok(draft) = Draft::read(&source, Kind::Loans, &map)
            && !draft.is_settled()
        {
            // It installs no signal handlers, so that Ctrl-C still ends the back-test afterwards.
            let runtime = tokio::runtime::Builder::new_current_thread().build()?;
            map = runtime.block_on(self.confirm(list, &source, draft, origin.as_deref()))?;
            result = self.read_with(list, &source, &map);
            self.maps.insert((lender, Some(at)), (map, None));
        } else if let Some(path) = self.targets.get(&lender)
            && (is_outdated
                || self.adds_to_draft(lender, result.as_ref().ok().map(|it| &it.0.input)))
        {
            map_file::write_draft(path, &format!("{lender}="), &source, Kind::Loans, &map, &[])?;
        }

        if matches!(result, Err(Error::MapOutdated(_))) {
            say(&format!("{file} differs from its map: {ADVICE}"));
        }
        let (loans, as_of) = result.map_err(failure)?;
        let advise = |_: &Error| say(&format!("{file} needs a map: {ADVICE}"));
        loans
            .input
            .check_columns()
            .inspect_err(advise)
            .map_err(failure)?;

        self.lenders
            .entry(lender)
            .or_insert_with(|| loans.input.guesses().cloned());
        if let Some(guesses) = loans.input.guesses() {
            let warning = format!("warning: {lender}: {guesses}. To confirm a map, {ADVICE}");
            if self.warnings.insert(warning.clone()) {
                say(&warning);
            }
        }
        Ok((loans, as_of))
    }

    /// Fails if an option names a lender of whom no list was read.
    pub(super) fn finish(self) -> Result<(), Failure> {
        let maps = self.maps.keys().map(|(lender, _)| ("--map", lender));
        let mut named = maps.chain(self.targets.keys().map(|lender| ("--write-map", lender)));
        match named.find(|(_, lender)| !self.lenders.contains_key(*lender)) {
            Some((option, lender)) => {
                Err(Failure::usage(format!("{option}: {lender} has no list")))
            }
            None => Ok(()),
        }
    }

    /// Whether a list is its lender's first, or has the same header and further codes.
    fn adds_to_draft(&self, lender: MemberId, input: Option<&Input>) -> bool {
        let Some(first) = self.lenders.get(&lender) else {
            return true;
        };
        first
            .as_ref()
            .zip(input.and_then(Input::guesses))
            .is_some_and(|(first, next)| {
                let has_new_codes = next.codes.iter().any(|it| !first.codes.contains(it));
                (&first.columns, &first.unread) == (&next.columns, &next.unread)
                    && (has_new_codes || input.is_some_and(Input::has_questions))
            })
    }

    async fn confirm(
        &self,
        list: &ListFile<'_>,
        source: &Source,
        draft: Draft,
        origin: Option<&Path>,
    ) -> anyhow::Result<Map> {
        let ListFile {
            lender, file, date, ..
        } = *list;
        let preview = async |map: &Map| {
            Ok(self
                .read_with(list, source, map)
                .map_err(failure)?
                .0
                .examples())
        };

        // The map that this list differs from is still needed for other lists.
        let is_first = !self.lenders.contains_key(&lender);
        let is_revision = draft.map.is_confirmed();
        let shown = confirmation::List {
            name: file,
            source,
            kind: Kind::Loans,
            as_of: Some(date),
        };
        let map = confirmation::confirm(shown, draft, preview).await?;

        let is_first_map = is_first && !is_revision;
        let name = if is_first_map {
            lender.to_string()
        } else {
            format!("{lender}@{date}")
        };
        let chosen = if is_first {
            self.targets.get(&lender).map(PathBuf::as_path)
        } else {
            None
        };
        let destination = Destination {
            chosen,
            origin: if is_first_map { origin } else { None },
            suggested: &format!("{}-map.toml", name.replace(['@', '/', ' '], "-")),
            prefix: &format!("{name}="),
        };
        destination.save(&map).await?;
        Ok(map)
    }

    fn read_with(
        &self,
        list: &ListFile<'_>,
        source: &Source,
        map: &Map,
    ) -> Result<(LoanList, Time), Error> {
        let as_of = moment(list.date, map.offset())
            .map_err(|it| Error::InvalidDate(it.to_string()))?
            .at;
        let options = Options {
            as_of,
            applied_measure: self.applied_measure,
            record_activity: false,
            correction: false,
            backfill: false,
            // A back-test changes nothing, so a caption with another date is only a warning.
            trust_as_of: true,
            rule_version: String::new(),
        };
        let mut loans = LoanList::read(source.clone(), map, options, &|_| ())?;
        loans.accept_remainders(list.minimum);
        Ok((loans, as_of))
    }
}
