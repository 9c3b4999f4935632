//! Reads an import's table. A person at a terminal confirms its map, and a script is told how to.

use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::read_bytes;
use interlock_client::{Client, Measure};
use interlock_import::loans::{Sharing, required_fields};
use interlock_import::{Draft, Error, Example, Input, Kind, Map, NodeContext, Source};

use super::map_file::{self, Destination};
use super::{ImportArgs, confirmation, failure, streamable};
use crate::client::NodeArgs;
use crate::exit::say;

/// How one command reads a table.
pub(crate) struct Reading<R, T> {
    pub kind: Kind,
    /// The value of `--as-of`, if the command has it.
    pub as_of: Option<String>,
    pub read: R,
    pub input: fn(&T) -> &Input,
    /// The applied measure that the command line gives for a loan list. A new map remembers it.
    pub applied_measure: Option<Measure>,
    /// What the command line says about the running loans of a loan list.
    pub sharing: Option<Sharing>,
    /// Whether the table was imported before, and is now read to undo that.
    pub is_undo: bool,
}

impl ImportArgs {
    /// Connects to the node, and reads the table. `preview` asks the node about its rows, if a person
    /// has to confirm the map.
    pub(crate) async fn read<T>(
        &self,
        node: &NodeArgs,
        mut map: Map,
        reading: Reading<impl Fn(Source, &Map) -> Result<T, Error>, T>,
        preview: impl AsyncFn(T, &Client) -> anyhow::Result<Vec<Example>>,
    ) -> anyhow::Result<(T, Client)> {
        let (source, node) = self.connect(node).await?;
        let kind = reading.kind;
        if let Some(measure) = reading.applied_measure
            && (self.confirm_map || !map.is_confirmed())
        {
            map.set_applied_measure(measure);
        }
        let read = |map: &Map| (reading.read)(source.clone(), map);
        let result = read(&map);
        let is_certain = confirmation::is_certain(result.as_ref().map(reading.input));

        let may_draft = self.consent.is_asked() || self.write_map.is_some();
        let mut required = if kind == Kind::Loans && may_draft && !map.is_confirmed() {
            required_fields(&node, reading.sharing).await
        } else {
            Vec::new()
        };

        let only_drafts = self.dry_run && self.write_map.is_some() && !map.is_confirmed();
        if self.consent.is_asked()
            && (self.confirm_map || !(only_drafts || is_certain))
            && let Ok(mut draft) = Draft::read(&source, kind, &map)
            && (self.confirm_map || !draft.is_settled())
        {
            drop(result);
            let lacks_measure = kind == Kind::Loans && map.applied_measure().is_none();
            required.extend(lacks_measure.then_some("applied_measure"));
            draft.require(&required);

            // This is only a warning, because a list that changes nothing needs no reason.
            if !self.dry_run && !reading.is_undo && self.reason.is_missing(&node).await {
                say("warning: you can confirm the map, but importing needs a reason: add --why");
            }

            let examples = async |map: &Map| preview(read(map).map_err(failure)?, &node).await;
            let list = confirmation::List {
                name: &self.file.display().to_string(),
                source: &source,
                as_of: reading.as_of.as_deref(),
            };
            let confirmed = Box::pin(confirmation::confirm(list, draft, examples)).await?;
            self.destination(kind, &map).save(&confirmed).await?;
            return Ok((read(&confirmed).map_err(failure)?, node));
        }

        if let Some(path) = self.write_map.as_deref() {
            map_file::write_draft(path, "", &source, kind, &map, &required)?;
        }
        match result {
            Err(error) if error.asks_for_map() => {
                Err(self.unconfirmed(&error, reading.is_undo).into())
            }
            result => Ok((result.map_err(failure)?, node)),
        }
    }

    /// The table with what the node says about reading it, and the node.
    async fn connect(&self, node: &NodeArgs) -> anyhow::Result<(Source, Client)> {
        let name = self.file.display().to_string();
        let content = match streamable(&self.file) {
            Some(file) => Ok(file),
            None => Err(read_bytes(&self.file)?),
        };
        let node = self.reason.attach(&node.connect().await?);
        let context = NodeContext::of(&node).await?;
        let source = match content {
            Ok(file) => Source::file(name, file, context),
            Err(bytes) => Source::bytes(name, bytes, context),
        };
        Ok((source, node))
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

    /// Says why the table does not fit its map, and how to confirm one that does.
    fn unconfirmed(&self, error: &Error, is_undo: bool) -> Failure {
        error.to_string().lines().for_each(say);
        if is_undo {
            say(
                "an undo by number needs no map: see `interlock imports list`, and run `interlock imports undo ID`",
            );
        }
        let advice = match &self.write_map {
            Some(path) => format!(
                "answer the questions in {0}, and add --map {0}",
                path.display()
            ),
            None => Self::map_advice(),
        };
        let exit = match error {
            Error::MapRequired { .. } => Exit::Refused,
            _ => Exit::BadInput,
        };
        Failure::new(exit, format!("nothing was imported: {advice}"))
    }

    pub(super) fn map_advice() -> String {
        confirmation::advice(&["--dry-run"], "--write-map FILE")
    }
}
