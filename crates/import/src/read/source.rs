//! A file that can be opened as a table more than once.

use std::fmt;
use std::fs::File;
use std::io::{Cursor, Read, Seek};
use std::sync::Arc;

use bytes::Bytes;
use interlock_i18n::msg;
use interlock_tables::{Checks, Column, Limits, Options, Outline, Remedy, Table, Zone};

use crate::{Error, Map, NodeContext};

/// The columns that a file of refused rows adds. Every import ignores them.
pub(crate) const ADDED_TITLES: [&str; 2] = ["refused_line", "refused_because"];

/// A table that can be read more than once. Clones share the content, and a file's position.
#[derive(Clone)]
pub struct Source {
    pub(crate) name: String,
    content: Content,
    limits: Limits,
    pub(crate) node: NodeContext,
}

#[derive(Clone)]
enum Content {
    File(Arc<File>),
    Bytes(Bytes),
}

pub(crate) trait Stream: Read + Seek + Send {}

impl<T: Read + Seek + Send> Stream for T {}

impl Source {
    /// A regular file, which is streamed; `name` is for messages.
    pub fn file(name: impl Into<String>, file: File, node: NodeContext) -> Self {
        Self {
            name: name.into(),
            content: Content::File(Arc::new(file)),
            limits: Limits::default(),
            node,
        }
    }

    /// The bytes of a file, such as an upload.
    pub fn bytes(name: impl Into<String>, bytes: Vec<u8>, node: NodeContext) -> Self {
        Self {
            name: name.into(),
            content: Content::Bytes(bytes.into()),
            limits: Limits::default(),
            node,
        }
    }

    /// The same table with other limits on its size.
    #[must_use]
    pub fn with_limits(self, limits: Limits) -> Self {
        Self { limits, ..self }
    }

    /// The zone of its times without an offset: the map's, or else the node's.
    pub fn zone<'a>(&'a self, map: &'a Map) -> &'a Zone {
        map.time_zone.as_ref().unwrap_or(&self.node.zone)
    }

    /// The map with the zone that applies. Rows are read with no other.
    pub(crate) fn localised(&self, map: &Map) -> Map {
        let mut localised = map.clone();
        localised.time_zone = Some(self.zone(map).clone());
        localised
    }

    pub(crate) fn open<'a>(
        &self,
        columns: &'a [Column],
        checks: Option<Checks>,
        map: &Map,
    ) -> Result<Table<'a>, Error> {
        let opened = Table::open(
            &self.name,
            self.stream()?,
            columns,
            &self.options(checks, map),
        );
        opened.map_err(|mut problem| {
            if problem.remedy == Some(Remedy::ChooseSheet) {
                problem.error.cause = problem.error.cause.advise(msg!(advice_map_sheets));
            }
            if map.is_confirmed() && problem.remedy.is_some() {
                return Error::MapOutdated(problem.into());
            }
            problem.error.into()
        })
    }

    pub(crate) fn outline<'a>(
        &self,
        columns: &'a [Column],
        checks: Option<Checks>,
        map: &Map,
    ) -> Result<Outline<'a>, Error> {
        Outline::open(
            &self.name,
            self.stream()?,
            columns,
            &self.options(checks, map),
        )
        .map_err(|problem| problem.error.into())
    }

    fn options(&self, checks: Option<Checks>, map: &Map) -> Options {
        let mut options = Options {
            limits: self.limits,
            country: self.node.country,
            checks,
            ..map.options()
        };
        options.ignored.extend(ADDED_TITLES.map(str::to_owned));
        options
    }

    pub(crate) fn stream(&self) -> Result<Box<dyn Stream>, Error> {
        Ok(match &self.content {
            Content::Bytes(bytes) => Box::new(Cursor::new(bytes.clone())),
            Content::File(file) => {
                let again = file.try_clone().and_then(|mut it| it.rewind().map(|()| it));
                Box::new(again.map_err(|error| self.unreadable(error))?)
            }
        })
    }

    pub(crate) fn unreadable(&self, error: std::io::Error) -> Error {
        Error::at(&self.name, 1, error.into())
    }
}

/// Omits the content, which has identifiers.
impl fmt::Debug for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Source")
            .field("name", &self.name)
            .finish_non_exhaustive()
    }
}
