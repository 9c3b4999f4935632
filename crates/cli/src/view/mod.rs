//! The client's views as text for a terminal or a pipe.

mod activity;
mod arithmetic;
mod attributes;
mod clock;
mod cluster;
mod decision;
mod drafts;
mod effect;
pub(crate) mod moves;
mod operator;
mod peers;
mod publish;
mod remarks;
mod review;
mod storage;

use std::fmt;

use interlock_admin::wording::or_dash;
use interlock_record::Time;
use serde::Serialize;

pub(crate) use activity::{ActivityTable, SharedTables};
pub(crate) use arithmetic::{Arithmetic, standing_name};
pub(crate) use effect::previewed;
pub(crate) use interlock_wire::timestamp;
pub(crate) use publish::warnings;
pub(crate) use remarks::{remark, remarks};
pub(crate) use storage::lost_data;

use interlock_admin::times::LocalTime;

/// `Display` for the client's views, whose text depends on the terminal.
pub(crate) trait Render: Sized {
    /// Writes the view as text.
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;

    /// The view as a value that can be formatted and serialised.
    fn shown(&self) -> Shown<'_, Self> {
        Shown(self)
    }
}

/// See [`Render::shown`].
#[derive(Debug, Serialize)]
#[serde(transparent)]
pub(crate) struct Shown<'a, T>(&'a T);

impl<T: Render> fmt::Display for Shown<'_, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.render(f)
    }
}

/// A time in the reader's time zone, or a dash.
pub(crate) fn time_or_dash(at: Option<Time>) -> String {
    or_dash(at.map(LocalTime))
}

/// Ends a page of a list with the option for the next page, if there is one.
pub(crate) fn write_next_page(f: &mut fmt::Formatter<'_>, page: &str) -> fmt::Result {
    if page.is_empty() {
        Ok(())
    } else {
        write!(f, "\nand more: --page {page}")
    }
}
