//! A row as typed fields. This is all that the readers and their checks see of a file.

use interlock_record::{Country, Time, find_identifier};
use interlock_tables::{Cause, Row, cause, clean};

use super::cell::{Cell, Label, Stated, Title, due_instalment};
use super::column::Column;
use crate::map::{DateOrder, Field, LOAN_CHECKS, Qualifier, REFUSE};
use crate::read::borrower::{IdentifierUse, check_rounding, identifiers};
use crate::read::items::Identifier;
use crate::read::status::{in_quotes, is_harmless};

/// The filled cells of a row.
#[derive(Clone)]
pub(crate) struct Fields<'a> {
    pub(super) cells: Vec<Cell<'a>>,
    /// The cells that cannot be read, and why.
    pub(super) damaged: Vec<(Field, &'a Cause)>,
    pub(super) columns: &'a [Column],
    pub(super) row: Row<'a>,
    pub(super) has_rounded_ids: bool,
    /// The day that a caption gives the list.
    pub caption_day: Option<Time>,
}

impl<'a> Fields<'a> {
    /// The cells of a field that a table may have several times.
    pub(crate) fn all(&self, field: Field) -> impl Iterator<Item = &Cell<'a>> + Clone {
        self.cells.iter().filter(move |it| it.field() == field)
    }

    /// The cells of several fields, one field after the other.
    pub(crate) fn all_of<const N: usize>(
        &self,
        fields: [Field; N],
    ) -> impl Iterator<Item = &Cell<'a>> + Clone {
        fields.into_iter().flat_map(|it| self.all(it))
    }

    /// The first cell of a field that says yes.
    pub(crate) fn marked(&self, field: Field) -> Option<&Cell<'a>> {
        self.all(field).find(|it| it.reading.mark == Some(true))
    }

    /// The cell of a field, or why it cannot be read.
    pub(crate) fn get(&self, field: Field) -> Result<Option<Cell<'a>>, Cause> {
        match self.damaged.iter().find(|it| it.0 == field) {
            Some((_, cause)) => Err((*cause).clone()),
            None => Ok(self.all(field).next().copied()),
        }
    }

    pub(crate) fn value(&self, field: Field) -> Result<Option<String>, Cause> {
        Ok(self.get(field)?.map(|it| it.text.to_owned()))
    }

    /// The number in this field, or else that of the contract.
    pub(crate) fn number(&self, field: Field) -> Result<String, Cause> {
        match self.value(field)? {
            Some(number) => Ok(number),
            None => self.value(Field::Contract)?.ok_or_else(|| cause!(NoNumber)),
        }
    }

    pub(crate) fn date(&self, field: Field) -> Result<Stated<'a, Time>, Cause> {
        let Some(cell) = self.get(field)? else {
            return Ok(None);
        };

        let name = field.name();
        let cause = match cell.moment() {
            Ok(date) => return Ok(date.map(|it| (it, cell))),
            // The usual message repeats the value.
            Err(_) if find_identifier(cell.text).is_some() => cause!(HasIdentifier),
            Err(error) => {
                let cause = match cell.label.notation.order {
                    None => return Err(Cause::from(&error).under(name)),
                    Some(DateOrder::DayFirst) => cause!(BadDayFirstDate),
                    Some(DateOrder::MonthFirst) => cause!(BadMonthFirstDate),
                };
                cause.got(in_quotes(&super::mask_caption(cell.text)))
            }
        };
        Err(cause.under(name))
    }

    /// The borrower's identifiers, and a warning for each cell that is left out.
    pub(crate) fn identifiers(
        &self,
        usage: IdentifierUse,
    ) -> Result<(Vec<Identifier>, Vec<Cause>), Cause> {
        let mut row = self.row;
        let coded = self
            .all(Field::DocumentType)
            .find(|it| it.reading.meaning.is_some());
        row.document_type = coded.and_then(|it| it.reading.document);
        let doubt = if self.has_rounded_ids {
            check_rounding(&row, usage)?
        } else {
            None
        };
        let (identifiers, mut warnings) = identifiers(&row, usage)?;
        warnings.extend(doubt);
        Ok((identifiers, warnings))
    }

    /// A cell for each column of the overdue amount; `None` where it is empty or damaged. The dash
    /// of an accounting format is given as 0.
    pub(crate) fn overdue_amounts(&self) -> impl Iterator<Item = Option<Cell<'a>>> {
        self.columns
            .iter()
            .zip(self.row.cells())
            .filter_map(|(column, raw)| {
                let label = column
                    .label
                    .as_ref()
                    .filter(|it| it.field == Field::OverdueAmount)?;
                let is_dash = clean(raw)
                    .strip_suffix(['-', '–', '—'])
                    .is_some_and(|currency| {
                        !currency.contains(|it: char| it == '-' || it.is_numeric())
                    });
                let text = if is_dash { "0" } else { &column.value.text };
                Some((!text.is_empty()).then_some(Cell {
                    text,
                    reading: &column.value.reading,
                    label,
                }))
            })
    }

    /// An overdue amount of zero, if every such column states one.
    pub(crate) fn nothing_overdue(&self) -> Option<Cell<'a>> {
        let is_zero = |cell: Cell<'_>| cell.amount() == Some(0) && !cell.is_negative();
        let first = self.overdue_amounts().next()??;
        self.overdue_amounts()
            .all(|it| it.is_some_and(is_zero))
            .then_some(first)
    }

    /// The title of the column from whose dates the days overdue may be counted.
    pub(crate) fn start_of_arrears(&self) -> Option<&'a str> {
        self.columns
            .iter()
            .find(|it| it.dates_arrears())
            .map(|it| it.place.title.as_str())
    }

    /// The fields that are damaged or cannot be read.
    pub(crate) fn unreadable(
        &self,
        is_checked: impl Fn(Field) -> bool + Copy,
    ) -> impl Iterator<Item = Field> {
        let cells = self
            .cells
            .iter()
            .filter(move |it| is_checked(it.field()) && !it.is_readable());
        let damaged = self
            .damaged
            .iter()
            .map(|it| it.0)
            .filter(move |it| is_checked(*it));
        damaged.chain(cells.map(Cell::field))
    }

    /// The checks whose cells cannot be read, and why.
    pub(crate) fn damaged_checks(&self) -> impl Iterator<Item = (Field, &'a Cause)> {
        self.damaged
            .iter()
            .copied()
            .filter(|it| LOAN_CHECKS.contains(&it.0.name()))
    }

    /// Refuses a row in which one of these fields is filled but cannot be read.
    pub(crate) fn check_readable(&self, is_checked: impl Fn(Field) -> bool) -> Result<(), Cause> {
        if let Some((_, cause)) = self.damaged.iter().copied().find(|it| is_checked(it.0)) {
            return Err(cause.clone());
        }
        let unreadable = self
            .cells
            .iter()
            .find(|it| is_checked(it.field()) && !it.is_readable());
        unreadable.map_or(Ok(()), |cell| Err(cell.blame(cause!(UnreadableCheck))))
    }

    /// Whether a number such as `1.000` may be a thousand. Lenders in China never group digits with a point.
    pub(crate) fn may_be_grouped(&self, cell: &Cell<'_>) -> bool {
        self.row.country != Country::CHINA
            && cell.label.notation.decimal_mark.is_none()
            && cell.is_ambiguous()
    }

    /// Refuses a row with a code to which the map gives no meaning.
    pub(crate) fn check_codes(&self) -> Result<(), Cause> {
        match self
            .cells
            .iter()
            .find(|it| it.reading.meaning.is_some_and(|it| it.code == REFUSE))
        {
            Some(cell) if is_harmless(cell.text) => Err(cell.blame(cause!(RefusedCode))),
            Some(cell) => Err(cell.blame(cause!(NotACode))),
            None => Ok(()),
        }
    }

    /// Whether it shows an amount as overdue with 0 days, as some systems do on an instalment's due date.
    pub(crate) fn shows_due_instalment(&self) -> bool {
        due_instalment(self.cells.iter().copied()).is_some()
    }

    /// The country of the node.
    pub(crate) const fn country(&self) -> Country {
        self.row.country
    }

    /// Keeps a field's unreadable cells from counting against the row. Returns whether there were any.
    pub(crate) fn omit_damaged(&mut self, field: Field) -> bool {
        self.damaged.extract_if(.., |it| it.0 == field).count() > 0
    }

    pub(crate) fn omit(&mut self, is_omitted: impl Fn(&Cell<'a>) -> bool) {
        self.cells.retain(|it| !is_omitted(it));
    }

    /// Whether the table has a column for a field.
    pub(crate) fn has(&self, field: Field) -> bool {
        self.label(field).is_some()
    }

    pub(crate) fn has_qualified(&self, field: Field, qualifier: Qualifier) -> bool {
        self.label(field)
            .is_some_and(|it| it.qualifiers.has(qualifier))
    }

    pub(crate) fn title(&self, field: Field) -> Option<&'a Title> {
        self.label(field).map(|it| &it.title)
    }

    fn label(&self, field: Field) -> Option<&'a Label> {
        self.columns
            .iter()
            .filter_map(|it| it.label.as_ref())
            .find(|it| it.field == field)
    }
}
