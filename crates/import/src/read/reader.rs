//! What each kind of list makes of a row.

use interlock_tables::{Cause, cause};

use crate::read::items::Text;
use crate::read::rows::RowId;
use crate::read::{Fields, ImportDate};
use crate::{Error, Kind};

/// One kind of table.
pub(crate) trait Reader {
    /// What a row says besides its [`Text`].
    type Data;
    const KIND: Kind;

    /// The customer reference or loan number, even of a row that is otherwise unusable.
    fn key(&self, row: &Fields<'_>) -> Option<String>;
    fn read(&mut self, id: RowId, row: &mut Fields<'_>) -> Result<Usable<Self::Data>, Unusable>;

    /// Forgets the rows so far, before the table is read again.
    fn reset(&mut self) {}

    /// Whether the table has every outstanding loan of its kind.
    fn is_complete_list(&self) -> bool {
        false
    }

    /// The date that captions are compared with, if the list has one.
    fn date(&self) -> Option<ImportDate> {
        None
    }
}

/// A row that is imported.
pub(crate) struct Usable<T> {
    pub text: Text,
    pub data: T,
    pub warnings: Vec<Cause>,
}

/// Why a row is not imported.
pub(crate) enum Unusable {
    Skipped(Cause),
    Refused(Cause),
    /// The whole import cannot go on.
    Stop(Error),
}

impl Unusable {
    pub(crate) fn not_a_loan() -> Self {
        Self::Skipped(cause!(NotALoan))
    }
}

impl From<Cause> for Unusable {
    fn from(cause: Cause) -> Self {
        Self::Refused(cause)
    }
}
