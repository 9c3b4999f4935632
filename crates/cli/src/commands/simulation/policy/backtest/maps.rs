//! Reads lenders' lists with their maps, which are drafted and confirmed as in `loan import`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::read_bytes;
use interlock_import::loans::{LoanList, Options, Sharing};
use interlock_import::{Draft, Error, Guesses, Kind, Map, NodeContext, Source};
use interlock_record::{Measure, MemberId, Time};
use interlock_tables::{Zone, moment};

use crate::consent::Consent;
use crate::exit::say;
use crate::import::map_file::{self, Destination};
use crate::import::progress_bar;
use crate::import::{confirmation, failure};
use crate::screen;

#[derive(Debug, Args)]
pub(super) struct MapArgs {
    /// The map for a lender's lists, as for `loan import`. With a date, it applies to the lists from
    /// that date on.
    #[arg(long = "map", value_name = "LENDER[@DATE]=FILE")]
    maps: Vec<String>,
    /// Write the map for a lender's lists to this file. Unless you confirm it, it is a draft, with its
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
    pub minimum: u64,
    date: &'a str,
}

pub(super) struct ListReader {
    /// By lender and first date, each with the file that `--map` names.
    maps: BTreeMap<(MemberId, Option<Time>), (Map, Option<PathBuf>)>,
    /// The files of `--write-map`.
    targets: BTreeMap<MemberId, PathBuf>,
    /// The lenders of the lists so far, each with the guesses about its first list.
    lenders: BTreeMap<MemberId, Option<Guesses>>,
    /// Whether a list was left out for lack of a map. The others are still read, for their drafts.
    lacks_map: bool,
    /// Whether a person is asked about a list that has no confirmed map, or differs from it.
    is_asked: bool,
    node: NodeContext,
    applied_measure: Option<Measure>,
}

impl MapArgs {
    pub(super) const fn is_empty(&self) -> bool {
        self.maps.is_empty() && self.targets.is_empty() && !self.confirm_map
    }

    pub(super) fn reader(
        &self,
        node: NodeContext,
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
                Some((lender, date)) => (lender, Some(moment(date, &node.zone).ok()?.at)),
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
            lacks_map: false,
            // A script that captures the result may run in a terminal, and expects no prompt.
            is_asked: self.confirm_map || (self.consent.is_asked() && screen::is_for_people()),
            node,
            applied_measure,
        })
    }
}

impl<'a> ListFile<'a> {
    pub(super) fn parse(argument: &'a str, zone: &Zone) -> Result<Self, Failure> {
        let usage =
            |what: &dyn std::fmt::Display| Failure::usage(format!("--evidence {argument}: {what}"));
        let parts = argument
            .split_once('=')
            .and_then(|(name, file)| Some((name.split_once('@')?, file)));
        let ((lender, date), file) = parts.ok_or_else(|| {
            usage(&"expected one evidence file, or LENDER@DATE=FILE for each list")
        })?;
        let lender = lender.parse::<MemberId>().map_err(|error| usage(&error))?;
        let at = moment(date, zone).map_err(|error| usage(&error))?.at;
        Ok(Self {
            lender,
            file,
            at,
            minimum: 0,
            date,
        })
    }
}

impl ListReader {
    /// Reads a list, and returns it with its date, unless it lacks a map. Each lender's lists must come in
    /// order of time.
    pub(super) fn read(&mut self, list: &ListFile<'_>) -> anyhow::Result<Option<(LoanList, Time)>> {
        let ListFile {
            lender, file, at, ..
        } = *list;
        let source = Source::bytes(file, read_bytes(Path::new(file))?, self.node.clone());
        let latest = self
            .maps
            .range((lender, None)..=(lender, Some(at)))
            .next_back();
        let (mut map, origin) = latest.map_or_default(|(_, it)| it.clone());

        let mut result = self.read_with(list, &source, &map);
        let is_outdated = matches!(result, Err(Error::MapOutdated(_)));
        if self.is_asked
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
            && (is_outdated || self.adds_to_draft(lender, guesses(&result)))
        {
            map_file::write_draft(path, &format!("{lender}="), &source, Kind::Loans, &map, &[])?;
        }

        let first = self.lenders.entry(lender);
        first.or_insert_with(|| guesses(&result).cloned());
        match result {
            Err(error) if error.asks_for_map() => {
                error.to_string().lines().for_each(say);
                self.lacks_map = true;
                Ok(None)
            }
            result => result.map(Some).map_err(failure),
        }
    }

    /// Fails if a list lacks a map, or an option names a lender of whom no list was read.
    pub(super) fn finish(self) -> Result<(), Failure> {
        if self.lacks_map {
            let advice = confirmation::advice(&[], "--write-map LENDER=FILE");
            return Err(Failure::new(
                Exit::BadInput,
                format!("nothing was tested: {advice}"),
            ));
        }
        let maps = self.maps.keys().map(|(lender, _)| ("--map", lender));
        let mut named = maps.chain(self.targets.keys().map(|lender| ("--write-map", lender)));
        match named.find(|(_, lender)| !self.lenders.contains_key(*lender)) {
            Some((option, lender)) => {
                Err(Failure::usage(format!("{option}: {lender} has no list")))
            }
            None => Ok(()),
        }
    }

    /// Whether a list is its lender's first, or has the same header, and so may have further codes.
    fn adds_to_draft(&self, lender: MemberId, next: Option<&Guesses>) -> bool {
        let Some(first) = self.lenders.get(&lender) else {
            return true;
        };
        first.as_ref().zip(next).is_some_and(|(first, next)| {
            (&first.columns, &first.unread) == (&next.columns, &next.unread)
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
        let as_of = moment(list.date, source.zone(map))
            .map_err(|it| Error::InvalidDate(it.to_string()))?
            .at;
        let options = Options {
            as_of,
            applied_measure: self.applied_measure,
            sharing: Some(Sharing::Private),
            complete_list: None,
            is_unattended: false,
            correction: false,
            backfill: false,
            // A back-test changes nothing, so a caption with another date is only a warning.
            trust_as_of: true,
            rule_version: String::new(),
        };
        let mut loans = LoanList::read(source.clone(), map, options, &progress_bar())?;
        loans.accept_remainders(list.minimum);
        Ok((loans, as_of))
    }
}

/// What a list that was refused for lack of a map leaves to be guessed.
const fn guesses<T>(result: &Result<T, Error>) -> Option<&Guesses> {
    match result {
        Err(Error::MapRequired { guesses, .. }) => Some(guesses),
        _ => None,
    }
}
