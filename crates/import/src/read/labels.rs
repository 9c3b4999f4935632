//! Recognises totals, notes and headings by their shape, where the table reader knows no word for them.

use interlock_tables::{Outcome, Row, Skip, clean, is_placeholder};

use super::captions::{CaptionPosition, MAX_CAPTIONS, text_of};
use super::{Column, Mapping, mask_caption};
use crate::map::{Field, NEUTRAL, look_up};
use crate::read::prose::caption::subject;
use crate::{Kind, TermKind};

impl Mapping {
    /// What a row is, by its shape and the map.
    pub(crate) fn classify(&mut self, row: &Row<'_>, outcome: Outcome) -> Outcome {
        let skip = match outcome {
            Outcome::Skipped(skip) => (skip == Skip::Heading).then_some(skip),
            _ => self.label(row, &outcome),
        };
        let Some(skip) = skip else { return outcome };
        let text = text_of(row);
        self.labels.retain(|it| it.2 != text);
        if text.contains(char::is_alphabetic) {
            if self.labels.len() < MAX_CAPTIONS {
                self.labels
                    .push((row.sheet.map(str::to_owned), row.line, text, skip));
            } else {
                self.captions.overflow.get_or_insert(row.line);
            }
        }
        Outcome::Skipped(skip)
    }

    /// A label above a row of data is a heading. Returns whether this row begins a section.
    pub(super) fn take_headings(&mut self, row: &Row<'_>) -> bool {
        self.labels.retain(|it| it.0.as_deref() == row.sheet);
        if self.labels.is_empty() {
            return false;
        }
        let mut new = Vec::new();
        for (_, line, text, skip) in self.labels.drain(..) {
            self.captions.record(
                &text,
                subject(&text),
                CaptionPosition::Heading,
                (row.sheet, line),
                &self.map,
            );
            let is_subtotal = skip == Skip::Total
                && self.map.term(TermKind::Caption, &self.map.wording(&text)) == Some(NEUTRAL);
            new.extend((!is_subtotal).then_some(text));
        }
        // A subheading leaves the headings above it in force.
        self.headings
            .truncate(self.headings.len().saturating_sub(new.len()));
        self.headings.extend(new);
        true
    }

    /// Why a row without an identifier, a loan number and a state is skipped.
    fn label(&self, row: &Row<'_>, outcome: &Outcome) -> Option<Skip> {
        let (_, columns) = self.sheets.iter().find(|it| it.0.as_deref() == row.sheet)?;
        let has_digit = |text: &str| text.contains(char::is_numeric);
        let is_value = |text: &str| {
            has_digit(text) && (!text.trim().contains(' ') || mask_caption(text) != text)
        };
        let cells = || columns.iter().zip(row.cells());
        if !columns.iter().any(|it| it.is_identifier)
            || cells().any(|it| it.0.is_identifier && is_value(it.1))
        {
            return None;
        }

        let filled = || cells().filter(|it| !is_placeholder(&clean(it.1)));
        let is_data = |(index, (column, text)): (usize, (&Column, &str))| match column.field() {
            None => false,
            Some(Field::Status | Field::Days | Field::ClosedAt) if index > 0 => true,
            Some(Field::Status) => look_up(&column.codes, text).is_some(),
            // As in "LN 1002".
            Some(field)
                if field.is_loan_number()
                    && text
                        .trim()
                        .split_once(' ')
                        .is_some_and(|it| it.1.parse::<u32>().is_ok()) =>
            {
                true
            }
            Some(_) => !column.is_sum() && is_value(text),
        };

        // In a text file, a note may lack its separators.
        let is_whole = *outcome == Outcome::Data
            || (row.cells().count() < columns.len() && !row.cells().any(has_digit));
        let is_label =
            is_whole && self.kind != Kind::Customers && !filled().enumerate().any(is_data);
        let is_listed = || {
            self.map
                .term(TermKind::Caption, &self.map.wording(&text_of(row)))
                .is_some()
        };
        let has_sum = filled().any(|it| it.0.is_sum() && has_digit(it.1));
        (is_label || is_listed()).then_some(if has_sum { Skip::Total } else { Skip::Note })
    }
}
