//! The months, captions and symbols of a file, and whether its map explains them.

use std::collections::BTreeMap;

use interlock_tables::{digit_count, written_dates};

use super::captions::{Caption, CaptionPosition};
use super::{Cell, Mapping, mask_caption};
use crate::map::{
    Fact, Field, NEUTRAL, Notation, Qualifier, SAME_UNIT, SHEET, Unit, has_foreign_month,
};
use crate::read::prose::caption::{is_borrowers, multiple, unit_note};
use crate::read::prose::remarks;
use crate::{Kind, TermKind};

/// How many different months and symbols are listed.
const MAX_TERMS: usize = 100;
/// What a caption can say about its rows, and how a map writes that.
pub(super) const SUBJECTS: [(Field, &str); 3] = [
    (Field::RepaidList, "SETTLED"),
    (Field::DisposedList, "WRITTEN_OFF"),
    (Field::OthersList, "OTHER_PERSON"),
];

/// A term in a file.
#[derive(Debug, Clone)]
pub(crate) struct FileTerm {
    pub kind: TermKind,
    pub key: String,
    /// Its first cell or caption, with identifiers masked.
    pub sample: String,
    pub line: u64,
    pub guess: Option<&'static str>,
    /// Whether the import stops unless a confirmed map has it.
    pub is_needed: bool,
}

/// What the dates and numbers of the rows so far have shown.
#[derive(Debug, Default)]
pub(crate) struct CellTerms {
    found: BTreeMap<(TermKind, String), FileTerm>,
    /// For the overdue amount and the balance: whether one was without a symbol, and one with.
    forms: [[bool; 2]; 2],
    /// Whether a signed count of days was above zero, and one below.
    pub(super) day_signs: [bool; 2],
    /// How many digits the largest overdue amount has before its decimals.
    pub amount_digits: Option<u8>,
}

impl CellTerms {
    pub(super) fn add_date(&mut self, cell: &Cell<'_>, line: u64) {
        if has_foreign_month(cell.text) {
            months(cell.text, line, &cell.label.notation).for_each(|it| self.insert(it));
        }
    }

    pub(super) fn add_number(&mut self, cell: &Cell<'_>, line: u64) {
        /// These are read without a map.
        const USUAL: [&str; 6] = ["¥", "cny", "rmb", "天", "day", "days"];
        let field = cell.field();
        let symbol = cell.symbol();
        if field.is_sent_amount() && cell.has_figure() {
            self.forms[usize::from(field == Field::Balance)][usize::from(symbol.is_some())] = true;
            if field == Field::OverdueAmount {
                self.amount_digits = self.amount_digits.max(whole_digits(cell.text));
            }
        }
        if cell.is(Qualifier::Signed) && cell.has_figure() {
            self.day_signs[usize::from(cell.text.starts_with('-'))] = true;
        }
        let matters = field.is_sent_amount() || field.is_days();
        if let Some(symbol) = symbol.filter(|it| matters && !USUAL.contains(&&*it.key)) {
            let key = (TermKind::Symbol, symbol.key);
            if !self.found.contains_key(&key) {
                let guess = (symbol.is_currency && !field.is_days()).then_some(SAME_UNIT);
                self.insert(FileTerm {
                    kind: key.0,
                    key: key.1,
                    sample: mask_caption(cell.text),
                    line,
                    guess,
                    is_needed: true,
                });
            }
        }
    }

    fn insert(&mut self, term: FileTerm) {
        if self.found.len() < MAX_TERMS {
            self.found
                .entry((term.kind, term.key.clone()))
                .or_insert(term);
        }
    }
}

impl Mapping {
    /// The terms that belong in the file's map.
    pub(crate) fn terms(&self) -> Vec<FileTerm> {
        let mut terms: Vec<_> = self.cell_terms.found.values().cloned().collect();
        // One sign on all amounts is the currency to which `amount_unit` refers.
        let is_uniform = terms.iter().filter(|it| it.guess.is_some()).count() == 1
            && !self.cell_terms.forms.contains(&[true; 2]);
        let is_first = self.map.terms_of(TermKind::Symbol).next().is_none();
        for term in &mut terms {
            if !is_uniform {
                term.guess = None;
            }
            term.is_needed = term.guess.is_none()
                || !is_first
                || self.has_other_magnitude(CaptionPosition::Note);
        }

        let notation = self.map.notation();
        let has_lost = self.lost_captions().next().is_some();
        let captions: &[Caption] = match self.kind {
            Kind::Customers => &[],
            _ => &self.captions.all,
        };
        for caption in captions {
            let found: Vec<_> = if self.is_above_loans(caption) {
                months(&caption.text, caption.line, &notation).collect()
            } else {
                Vec::new()
            };
            // Its wording depends on whether these words are months.
            if found.iter().all(|it| notation.months.contains_key(&it.key)) {
                let replaces = has_lost
                    && caption.similar.is_none()
                    && caption.position != CaptionPosition::SheetName;
                terms.extend(self.caption_term(caption).map(|it| FileTerm {
                    is_needed: it.is_needed || replaces,
                    ..it
                }));
            }
            terms.extend(found);
        }

        terms.sort_by_key(|it| (it.kind, it.key.clone(), !it.is_needed));
        terms.dedup_by_key(|it| (it.kind, it.key.clone()));
        terms
    }

    /// The captions and names of sheets that a confirmed map lacks.
    pub(crate) fn new_captions(&self) -> impl Iterator<Item = FileTerm> {
        self.terms().into_iter().filter(|it| {
            self.map.is_confirmed()
                && it.kind == TermKind::Caption
                && self.map.term(it.kind, &it.key).is_none()
        })
    }

    /// Those that take the place of one in the map. A file also gains a title or a sheet's name by being saved differently.
    pub(crate) fn reworded_captions(&self) -> impl Iterator<Item = FileTerm> {
        self.new_captions().filter(|new| {
            self.map.terms_of(TermKind::Caption).any(|(key, _)| {
                key.starts_with(SHEET) == new.key.starts_with(SHEET)
                    && self.captions.all.iter().all(|it| it.wording != *key)
            })
        })
    }

    /// The map's captions that the file lacks.
    pub(crate) fn lost_captions(&self) -> impl Iterator<Item = &String> {
        let is_there = |key: &String| {
            self.captions
                .all
                .iter()
                .any(|it| it.wording == *key || it.similar.as_ref() == Some(key))
        };
        let keys = self.map.expected_captions();
        keys.filter(move |it| self.is_read && !self.is_refused_rows() && !is_there(it))
    }

    fn is_above_loans(&self, caption: &Caption) -> bool {
        self.kind == Kind::Loans && caption.position == CaptionPosition::AboveHeader
    }

    /// Notes may name people, so a map gets only those that may matter.
    fn caption_term(&self, caption: &Caption) -> Option<FileTerm> {
        let Caption {
            text,
            wording,
            position,
            line,
            ..
        } = caption;
        let remark = (*position == CaptionPosition::Heading).then(|| remarks::reading(text));
        let says = |fact, subject| remark.filter(|it| it.says(fact)).and(Some(subject));
        let subject = caption
            .subject
            .or(says(Fact::Repaid, Field::RepaidList))
            .or(says(Fact::Disposed, Field::DisposedList));

        let is_other_unit =
            |note: String| multiple(&note).map(Unit::Times) != self.map.amount_unit();
        let may_give_unit = self.has_sums_without_unit()
            && (unit_note(text).is_some_and(is_other_unit) || self.has_other_magnitude(*position));
        let is_needed = subject.is_some() || may_give_unit || *position == CaptionPosition::Heading;
        let names_borrower = || self.columns().any(|it| is_borrowers(&it.place.title));
        let subject = subject.filter(|it| *it != Field::OthersList || !names_borrower());

        let differs_in_month =
            self.map.is_confirmed() && self.map.similar_caption(text, 0).is_some();
        let is_listed = is_needed
            || (self.kind == Kind::Loans
                && *position != CaptionPosition::Note
                && !differs_in_month)
            || self.map.term(TermKind::Caption, wording).is_some();

        (is_listed && !wording.is_empty()).then(|| FileTerm {
            kind: TermKind::Caption,
            key: wording.clone(),
            sample: mask_caption(text),
            line: *line,
            guess: Some(
                SUBJECTS
                    .iter()
                    .find(|it| Some(it.0) == subject)
                    .map_or(NEUTRAL, |it| it.1),
            ),
            is_needed,
        })
    }

    /// Whether the size of the overdue amounts suggests that a text in this position gives another unit.
    pub(super) fn has_other_magnitude(&self, position: CaptionPosition) -> bool {
        /// A list without any such amount may well be in thousands or more.
        const USUAL_DIGITS: u8 = 4;
        match (self.cell_terms.amount_digits, self.map.amount_digits) {
            _ if !self.is_read || position == CaptionPosition::SheetName => false,
            (Some(digits), Some(usual)) => digits.abs_diff(usual) > 1,
            (Some(digits), None) => {
                position == CaptionPosition::AboveHeader
                    && self.map.has_plain_amounts()
                    && digits < USUAL_DIGITS
            }
            (None, _) => false,
        }
    }
}

/// The months in a text that only a map can explain.
fn months(text: &str, line: u64, notation: &Notation) -> impl Iterator<Item = FileTerm> {
    written_dates(text).into_iter().filter_map(move |date| {
        let key = TermKind::Month.key(date.month);
        (notation.months.contains_key(&key) || notation.month(&date).is_none()).then(|| FileTerm {
            kind: TermKind::Month,
            key,
            sample: text[date.range].to_owned(),
            line,
            guess: None,
            is_needed: true,
        })
    })
}

/// The decimal mark may not be known yet, so three digits after the last mark count as a group.
pub(super) fn whole_digits(amount: &str) -> Option<u8> {
    let digits = amount.trim_matches(|it: char| !it.is_ascii_digit());
    let whole = digits
        .rsplit_once(['.', ','])
        .filter(|it| it.1.len() != 3)
        .map_or(digits, |it| it.0);
    digit_count(whole).try_into().ok()
}
