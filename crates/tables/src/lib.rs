//! Reads tables as people save them: CSV, XLSX and XLS, in any usual encoding, separator and layout.
//!
//! A [`Table`] accounts for everything in a file. Each non-empty row is data, skipped or refused
//! ([`Entry`]), and each column is read or listed as unread ([`Summary`]). Nothing is guessed: what a
//! spreadsheet has damaged, or what could be read in two ways, is refused with its line and cause.
//!
//! What a row means is for the caller to decide.

mod cause;
mod cell;
mod classify;
mod country;
mod dated;
mod decode;
mod digits;
mod header;
mod identifiers;
mod layout;
mod limits;
mod list;
mod listed;
mod mask;
mod matcher;
mod mistakes;
mod moment;
mod names;
mod open;
mod outline;
mod owner;
mod rounded;
mod row;
mod source;
mod survey;
mod table;
mod terms;
mod text;
mod title;
mod workbook;
mod zone;

pub use cause::{Cause, CauseClass, Causes, Detail, Place};
pub use cell::{clean, composed, is_placeholder, plain_number, starts_formula, whole_number};
pub use classify::{Outcome, Skip};
pub use country::{has_foreign_number, qualified};
pub use dated::{WrittenDate, english_month, is_currency_sign, undated, wording, written_dates};
pub use decode::{BadText, decode};
pub use digits::{digit_count, has_digit, is_digits, is_digits_or, leading_digits};
pub use header::{Column, ColumnUsage, FileColumn};
pub use identifiers::{
    IdentifierCell, PASSPORT_COUNTRY_COLUMN, column_id_type, document_type, identifier_column,
    identifier_columns, is_masked,
};
pub use interlock_i18n::CauseKind;
#[doc(hidden)]
pub use interlock_i18n::msg;
pub use layout::{
    Checks, Format, HiddenRows, Layout, OpenError, OpenObstacle, Options, Remedy, SheetLayout,
};
pub use limits::{
    Limits, MAX_BYTES, MAX_CELL_BYTES, MAX_COLUMNS, MAX_ROW_BYTES, MAX_ROWS, MAX_UNPACKED_BYTES,
    MAX_WORKBOOK_CELLS,
};
pub use list::{List, ListOptions, ListRow, ListValue, read_list};
pub use listed::match_titles;
pub use mask::{mask, mask_identifiers};
pub use matcher::usual_name;
pub use mistakes::{FileErrors, Mistakes, TableError};
pub use moment::{
    MONTH_NAMES, Moment, MomentError, UtcOffset, is_moment, is_no_date, looks_like_date, moment,
    month,
};
pub use outline::{ColumnOutline, Outline, SheetOutline};
pub use owner::{names_borrower, names_party, names_staff};
pub use rounded::{RoundedNumbers, ends_in_zeros, is_rounded_id};
pub use row::Row;
pub use survey::{Concern, Summary, Unread, says_ended, states};
pub use table::{Entry, Table};
pub use terms::{ChineseTerms, term};
pub use title::{consists_of, folded, has_word};
pub use workbook::Formatted;
pub use zone::Zone;
