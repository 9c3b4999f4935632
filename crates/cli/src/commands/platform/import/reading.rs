//! Reads an import's table. A person at a terminal confirms its map, and a script is told what is open.

use interlock_client::Client;
use interlock_import::loans::required_fields;
use interlock_import::{
    Draft, Error, Example, Input, Kind, Map, Measures, Question, Questions, Source,
};
use interlock_record::Country;
use interlock_tables::UtcOffset;
use serde::Serialize;

use super::map_file::{self, Destination};
use super::view::Outcome;
use super::{ImportArgs, MAP_ADVICE, Summary, confirmation, failure, replace};
use crate::client::NodeArgs;
use crate::clock::now;
use crate::exit::{Exit, Failure, say};
use crate::output::Output;
use crate::screen;

/// How one command reads a table.
pub(in crate::commands::platform) struct Reading<R, T, C> {
    pub kind: Kind,
    /// The value of `--as-of`, if the command has it.
    pub as_of: Option<String>,
    pub read: R,
    pub input: fn(&T) -> &Input,
    /// Whether the command line gives no applied measure, although loans may need one.
    pub lacks_measure: bool,
    /// Whether other members are to count the loans of a loan list.
    pub shares_loans: bool,
    /// Whether the table was imported before, and is now read to undo that.
    pub is_undo: bool,
    /// The command's part of the JSON if a missing column refuses every row.
    pub no_changes: C,
}

impl ImportArgs {
    /// Connects to the node, and reads the table. `preview` asks the node about its rows, if a person
    /// has to confirm the map.
    pub(in crate::commands::platform) async fn read<T>(
        &self,
        output: &mut Output,
        node: &NodeArgs,
        (source, mut map): (Source, Map),
        reading: Reading<impl Fn(Source, &Map) -> Result<T, Error>, T, impl Serialize>,
        preview: impl AsyncFn(T, &Client) -> anyhow::Result<Vec<Example>>,
    ) -> anyhow::Result<(T, Client)> {
        // A script learns what is wrong with its file even if the node is unreachable.
        let (source, node) = match self.connect(node).await {
            Ok((node, country)) => {
                if country != Country::CHINA && map.time_zone.is_none() && !map.is_confirmed() {
                    map.assume_zone(local_offset()?, country);
                }
                (source.in_country(country), Ok(node))
            }
            Err(error) => (source, Err(error)),
        };

        let kind = reading.kind;
        let read = |map: &Map| (reading.read)(source.clone(), map);
        let result = read(&map);
        let input = result.as_ref().map(reading.input);
        let is_clear = input.is_ok_and(|it| !it.has_questions());

        // If no map can help, reading has failed for the same cause.
        let open = (!is_clear && !matches!(input, Err(Error::MapOutdated(_))))
            .then(|| Questions::find(&source, kind, &map).ok());
        let open = open.flatten().unwrap_or_default();
        let is_stopped = open
            .list
            .iter()
            .any(|it| it.is_required && !it.choices.is_empty());

        // A dry run or an undo prompts only where it could not go on without an answer.
        let may_guess = (self.dry_run || reading.is_undo) && !map.is_confirmed() && !is_stopped;
        let may_draft = self.consent.is_asked() || self.write_map.is_some();
        let required = match &node {
            Ok(node) if kind == Kind::Loans && may_draft && !map.is_confirmed() => {
                required_fields(node, reading.shares_loans).await
            }
            _ => Vec::new(),
        };
        let write_draft = |path| map_file::write_draft(path, "", &source, kind, &map, &required);
        if self.consent.is_asked()
            && (self.confirm_map || !(may_guess || confirmation::is_certain(input)))
            && let Ok(mut draft) = Draft::read(&source, kind, &map)
            && (self.confirm_map || !draft.is_settled())
        {
            drop(result);
            draft.require(&required);
            if reading.lacks_measure {
                draft.require(&["applied_measure"]);
            }

            let node = node?;
            let name = self.file.display().to_string();
            // This is only a warning, because a list that changes nothing needs no reason.
            if !self.dry_run && !reading.is_undo && self.reason.is_missing(&node).await {
                say("warning: you can confirm the map, but importing needs a reason: add --why");
            }

            let examples = async |map: &Map| preview(read(map).map_err(failure)?, &node).await;
            let as_of = reading.as_of.as_deref();
            let list = confirmation::List {
                name: &name,
                source: &source,
                kind,
                as_of,
            };
            let confirmed = Box::pin(confirmation::confirm(list, draft, examples)).await;
            if confirmed.is_err() && is_stopped && !self.confirm_map {
                // An unanswered question has the same exit code as without a terminal.
                if let Some(path) = self.write_map.as_deref() {
                    write_draft(path)?;
                }
                return Ok((
                    self.list_questions(output, &open, read(&map), &reading)?,
                    node,
                ));
            }

            let confirmed = confirmed?;
            self.destination(kind, &map).save(&confirmed).await?;
            return Ok((read(&confirmed).map_err(failure)?, node));
        }

        if let Some(path) = self.write_map.as_deref() {
            write_draft(path)?;
            if node.is_err() {
                say("warning: the node did not answer, so the draft assumes that it is in China");
            }
        }

        if let Err(Error::MapOutdated(changes)) = &result {
            changes.to_string().lines().for_each(say);
            return Err(self.unanswered(Exit::BadInput));
        }
        Ok((self.list_questions(output, &open, result, &reading)?, node?))
    }

    async fn connect(&self, node: &NodeArgs) -> anyhow::Result<(Client, Country)> {
        let node = self.reason.attach(&node.connect().await?);
        let country = node.country().await?;
        Ok((node, country))
    }

    fn destination(&self, kind: Kind, before: &Map) -> Destination<'_> {
        let origin = self.map.as_deref();
        let confirmed_origin = if before.is_confirmed() { origin } else { None };
        Destination {
            chosen: self.write_map.as_deref().or(confirmed_origin),
            origin,
            suggested: match kind {
                Kind::Loans => "loans-map.toml",
                Kind::Customers => "customers-map.toml",
                Kind::Activity => "activity-map.toml",
            },
            prefix: "",
        }
    }

    /// Passes the result on, unless a question stops the import. Then it lists all of them.
    fn list_questions<R, T>(
        &self,
        output: &mut Output,
        open: &Questions,
        result: Result<T, Error>,
        reading: &Reading<R, T, impl Serialize>,
    ) -> anyhow::Result<T> {
        if !open.list.iter().any(|question| question.is_required) {
            if result.is_err() {
                open.list.iter().for_each(|question| say(&listed(question)));
            }
            return result.map_err(failure);
        }

        let mut lines: Vec<String> = open.list.iter().map(listed).collect();
        // Scripts know this as the case in which every row is refused.
        let exit = match result.as_ref().map(reading.input) {
            Ok(input) if input.only_lacks_columns() => {
                self.refuse_all(output, input, &reading.no_changes)?
            }
            _ => Exit::BadInput,
        };
        match result {
            // The questions say the same.
            Err(error) if error.asks_for_map() => {}
            Err(Error::MeasureNeeded) | Ok(_) => {}
            Err(error) => lines.push(failure(error).to_string()),
        }
        if reading.lacks_measure && !open.has_measures {
            lines.push(
                "Which measure did you apply to overdue loans? Add --applied-measure MEASURE."
                    .to_owned(),
            );
        }

        for line in &lines {
            say(&format!("{}: {line}", self.file.display()));
        }
        Err(self.unanswered(exit))
    }

    fn unanswered(&self, exit: Exit) -> anyhow::Error {
        let advice = match &self.write_map {
            Some(path) => format!(
                "answer the questions in {0}, and add --map {0}",
                path.display()
            ),
            None => MAP_ADVICE.to_owned(),
        };
        Failure::new(exit, format!("nothing was imported: {advice}")).into()
    }

    /// Writes the JSON and the refused rows of a table that lacks a column. The node is not asked.
    fn refuse_all(
        &self,
        output: &mut Output,
        input: &Input,
        changes: impl Serialize,
    ) -> anyhow::Result<Exit> {
        if output.is_json() {
            let measures = Measures::default();
            let summary = Summary {
                input,
                measures: Some(&measures),
                changes,
            };
            output.json(&Outcome::of(&summary, self.dry_run))?;
            output.flush()?;
        }
        if let Some(path) = &self.refused {
            replace(path, |out| input.write_refused(out).map_err(failure))?;
        }
        Ok(Exit::Refused)
    }
}

/// The offset of this machine's time zone.
pub(in crate::commands) fn local_offset() -> anyhow::Result<UtcOffset> {
    let zone = screen::zone().map_err(Failure::usage)?;
    let offset = zone
        .to_offset(jiff::Timestamp::from_microsecond(now().micros())?)
        .to_string();
    offset
        .parse()
        .map_err(|_| Failure::usage(format!("TZ: unsupported offset {offset}")).into())
}

/// One line for a question that nobody is there to answer.
fn listed(Question { text, entry, .. }: &Question) -> String {
    let table = if entry.table.is_empty() {
        String::new()
    } else {
        format!(" under [{}]", entry.table)
    };
    format!(
        "{text} In a map, write {}{table}, and {}.",
        entry.line, entry.hint
    )
}
