//! What the text around a table says about its date, its unit and its rows.

use interlock_record::Time;
use interlock_tables::{Cause, Outcome, Row, Skip, cause, clean, mask_identifiers, written_dates};

use super::terms::whole_digits;
use crate::Map;
use crate::map::{DateOrder, Field, Notation, Setting, TermKind, is_grouped_number};
use crate::read::prose::caption::{subject, unit_note};
use crate::read::prose::list_date::{self, OtherDate, SLACK, dates_in, has_label, other_date};
use crate::read::status::{DAY, LONGEST_DAY};

/// How many different captions, headings and notes are compared with a map.
pub(super) const MAX_CAPTIONS: usize = 1_000;

/// The date given for an import, with which the file's own dates are compared.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ImportDate {
    pub as_of: Time,
    /// Whether it is right even if a caption gives another.
    pub is_trusted: bool,
}

/// The captions and notes so far.
#[derive(Debug, Default)]
pub(crate) struct Captions {
    /// The first few, with identifiers masked.
    pub samples: Vec<String>,
    /// A caption that gives the amounts in thousands or more, such as 单位:万元.
    pub unit_note: Option<String>,
    /// The dates above the headers.
    pub dates: Vec<CaptionDate>,
    /// Each different wording of each sheet.
    pub all: Vec<Caption>,
    /// The line of the first heading or note beyond [`MAX_CAPTIONS`].
    pub(super) overflow: Option<u64>,
}

/// A caption, a note, a heading or a sheet's name.
#[derive(Debug)]
pub(crate) struct Caption {
    /// It may contain identifiers.
    pub text: String,
    /// Its key in a map.
    pub wording: String,
    /// The key of the map's caption that it stands for, although it differs.
    pub similar: Option<String>,
    pub position: CaptionPosition,
    pub sheet: Option<String>,
    pub line: u64,
    /// What its words suggest that all of its rows are.
    pub subject: Option<Field>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CaptionPosition {
    SheetName,
    AboveHeader,
    Heading,
    Note,
}

/// A date above a header.
#[derive(Debug)]
pub(crate) struct CaptionDate {
    /// Its row, with identifiers masked.
    pub text: String,
    /// Its position among the dates of its sheet, from 1.
    pub number: usize,
    /// Whether a usual label marks it as the date of the list.
    pub is_labelled: bool,
    /// Whether no known word says what it is.
    pub is_unexplained: bool,
    /// Whether the map has its caption.
    pub is_in_map: bool,
    sheet: Option<String>,
    line: u64,
    /// Its first and last day, if the day comes first and if the month does.
    readings: [(Time, Time); 2],
    /// Its month and day, as in `-12-30`, if it is like `Dec-30` and so may have no year.
    yearless: Option<String>,
}

impl Captions {
    /// Takes note of a row, and returns whether it is a caption or a note.
    pub(crate) fn add(&mut self, row: &Row<'_>, outcome: &Outcome, map: &Map) -> bool {
        const MAX_SAMPLES: usize = 3;
        let filled = || row.cells().filter(|cell| !cell.trim().is_empty());
        let position = match outcome {
            Outcome::Skipped(Skip::AboveHeader) => CaptionPosition::AboveHeader,
            Outcome::Skipped(Skip::Note) => CaptionPosition::Note,
            // A footer without a usual label passes for data.
            Outcome::Data | Outcome::Refused(_)
                if filled().nth(1).is_none() && row.cells().any(|it| !it.is_ascii()) =>
            {
                CaptionPosition::Note
            }
            _ => return false,
        };

        let text = text_of(row);
        let is_above = position == CaptionPosition::AboveHeader;
        let subject = if is_above {
            filled().next().and_then(subject)
        } else {
            None
        };
        self.record(&text, subject, position, (row.sheet, row.line), map);
        if !map.is_confirmed() {
            self.add_unit(row.cells());
        }
        if self.samples.len() < MAX_SAMPLES {
            self.samples.push(mask_caption(&text));
        }

        if is_above {
            self.add_dates(row, &text, map);
        }
        true
    }

    pub(super) fn add_sheet(&mut self, name: &str, map: &Map) {
        self.record(
            name,
            subject(name),
            CaptionPosition::SheetName,
            (Some(name), 1),
            map,
        );
        self.add_unit((!map.is_confirmed()).then_some(name));
    }

    pub(super) fn record(
        &mut self,
        text: &str,
        subject: Option<Field>,
        position: CaptionPosition,
        (sheet, line): (Option<&str>, u64),
        map: &Map,
    ) {
        let is_limited = matches!(position, CaptionPosition::Heading | CaptionPosition::Note);
        if is_limited && self.overflow.is_some() {
            return;
        }

        let mut wording = map.wording(text);
        if position == CaptionPosition::SheetName
            && subject.is_none()
            && unit_note(text).is_none()
            && map.term(TermKind::Caption, &wording).is_none()
        {
            wording = map.sheet_wording(text);
        }

        let is_same = |it: &Caption| {
            (&it.wording, it.position, it.sheet.as_deref()) == (&wording, position, sheet)
        };
        if position == CaptionPosition::AboveHeader || !self.all.iter().any(is_same) {
            if is_limited && self.all.len() >= MAX_CAPTIONS {
                self.overflow = Some(line);
                return;
            }

            let text = text.to_owned();
            let sheet = sheet.map(str::to_owned);
            let above = self
                .all
                .iter()
                .filter(|it| it.position == CaptionPosition::AboveHeader && it.sheet == sheet);
            let similar = map
                .similar_caption(
                    &text,
                    above.count() + usize::from(position == CaptionPosition::Note),
                )
                .cloned();
            self.all.push(Caption {
                text,
                wording,
                similar,
                position,
                sheet,
                line,
                subject,
            });
        }
    }

    pub(crate) fn add_unit<'a>(&mut self, texts: impl IntoIterator<Item = &'a str>) {
        self.unit_note = self
            .unit_note
            .take()
            .or_else(|| texts.into_iter().find_map(unit_note));
    }

    fn add_dates(&mut self, row: &Row<'_>, text: &str, map: &Map) {
        const MAX_PER_SHEET: usize = 20;
        let notation = map.notation();
        let wording = map.wording(text);
        let Notation { zone, order, .. } = &notation;
        let is_in_map = wording.is_empty()
            || map.term(TermKind::Caption, &wording).is_some()
            || self.all.last().is_some_and(|it| it.similar.is_some());
        // An added caption must not change which date the map's number names.
        let is_numbered = map.is_confirmed() && map.setting(Setting::CaptionDate).is_some();
        if is_numbered && !is_in_map && map.expected_captions().next().is_some() {
            return;
        }

        let [one, other] = DateOrder::ALL
            .map(|it| with_years_first(&notation.with_numeric_months(text), order.unwrap_or(it)));
        let before = self
            .dates
            .iter()
            .rev()
            .take_while(|it| it.sheet.as_deref() == row.sheet)
            .count();
        let dates = dates_in(&one, zone).into_iter().zip(dates_in(&other, zone));
        for (number, readings) in (before + 1..=MAX_PER_SHEET).zip(dates) {
            // `other_date` returns only dates that do not fit, so it is asked about a time beyond all slack.
            let later = readings.0.1.plus(SLACK).plus(SLACK);
            let known = other_date(row, later, zone);
            let yearless = written_dates(text).into_iter().find_map(|it| {
                let year = it.year;
                let month = notation.month(&it)?;
                let is_this = readings
                    .0
                    .0
                    .plus(DAY)
                    .to_string()
                    .starts_with(&format!("{year}-{month:02}"));
                let day = format!("-{}", year % 100);
                (is_this && it.day.is_none() && text[it.range].ends_with(&day))
                    .then(|| format!("-{month:02}{day}"))
            });
            self.dates.push(CaptionDate {
                // Masking takes a date with its year last for a number.
                text: if mask_identifiers(&one) == one {
                    text.to_owned()
                } else {
                    mask_identifiers(&one)
                },
                yearless,
                number,
                is_unexplained: known.is_none() && (one != other || !has_label(text)),
                is_in_map,
                is_labelled: known.is_some_and(|it| it.is_certain),
                sheet: row.sheet.map(str::to_owned),
                line: row.line,
                readings: readings.into(),
            });
        }
    }

    /// The day of a sheet's list, if the map or a usual label selects one of its dates, and that is clear.
    pub(super) fn day_of(&self, sheet: Option<&str>, map: &Map) -> Option<Time> {
        let stated = map.setting(Setting::CaptionDate);
        let is_selected = |it: &&CaptionDate| {
            stated.map_or(it.is_labelled, |number| number.parse() == Ok(it.number))
        };
        let own = self.dates.iter().filter(|it| it.sheet.as_deref() == sheet);
        // Of a range, the end counts.
        let [(first, last), other] = own.rev().find(is_selected)?.readings;
        (first == last && (first, last) == other).then_some(first)
    }

    /// Compares a caption's date with the import's, and may warn. An error stops the import.
    pub(crate) fn check(
        &self,
        row: &Row<'_>,
        map: &Map,
        date: ImportDate,
    ) -> Result<Option<Cause>, Cause> {
        let own = self
            .dates
            .iter()
            .filter(|it| it.line == row.line && it.sheet.as_deref() == row.sheet);
        let has_dates = own.clone().next().is_some();
        let stated = if has_dates {
            map.setting(Setting::CaptionDate)
        } else {
            None
        };

        let mut others = own.filter(|it| !it.fits(date.as_of));
        let found = match (
            stated.map(str::parse),
            other_date(row, date.as_of, map.zone()),
        ) {
            (Some(Ok::<usize, _>(number)), _) => {
                others.find(|it| it.number == number).map(|it| OtherDate {
                    text: it.text.clone(),
                    is_certain: true,
                })
            }
            (Some(Err(_)), labelled) => labelled.map(|it| OtherDate {
                is_certain: false,
                ..it
            }),
            (None, labelled) => {
                let is_old =
                    |it: &CaptionDate| it.readings.iter().all(|it| it.1.plus(SLACK) < date.as_of);
                let unexplained =
                    others.find(|it| is_old(it) && it.is_unexplained && !has_label(&it.text));
                labelled.or(unexplained.map(|it| OtherDate {
                    text: it.text.clone(),
                    is_certain: false,
                }))
            }
        };

        match found {
            Some(OtherDate {
                text,
                is_certain: true,
            }) if !date.is_trusted => Err(cause!(ListDate, caption = format!("{text:?}"))),
            other => Ok(other.map(|it| list_date::warning(&it.text))),
        }
    }
}

impl CaptionDate {
    fn fits(&self, as_of: Time) -> bool {
        let is_near = |day: &str| {
            [as_of.minus(DAY), as_of, as_of.plus(DAY)]
                .iter()
                .any(|it| it.to_string().contains(day))
        };
        self.yearless.as_deref().is_some_and(is_near)
            || self.readings.iter().any(|&(first, last)| {
                let (slack, after) = if first == last {
                    (LONGEST_DAY, DAY)
                } else {
                    (SLACK, SLACK)
                };
                // The import may have a time of day.
                first.minus(slack) <= as_of && as_of < last.plus(after).plus(DAY)
            })
    }
}

/// A caption with identifiers masked. One whose only long numbers are dates stays as it is, and so does
/// an amount.
pub(crate) fn mask_caption(text: &str) -> String {
    /// A longer number may be a phone that a spreadsheet has grouped.
    const MAX_AMOUNT_DIGITS: u8 = 8;
    let dated = with_years_first(text, DateOrder::DayFirst);
    let is_amount =
        is_grouped_number(text) && whole_digits(text).is_some_and(|it| it <= MAX_AMOUNT_DIGITS);
    if is_amount || mask_identifiers(&dated) == dated {
        text.to_owned()
    } else {
        mask_identifiers(text)
    }
}

/// Rewrites the dates in a text whose year comes last, in this order where they allow it.
fn with_years_first(text: &str, order: DateOrder) -> String {
    let parts = text.split_inclusive(|it: char| !it.is_ascii_digit() && !"/-.".contains(it));
    let rewritten = |part| {
        [order]
            .into_iter()
            .chain(DateOrder::ALL)
            .find_map(|it| it.rewrite(part))
    };
    parts
        .map(|part| rewritten(part).unwrap_or_else(|| part.to_owned()))
        .collect()
}

/// The filled cells of a row as one text.
pub(super) fn text_of(row: &Row<'_>) -> String {
    let cells: Vec<_> = row.cells().map(clean).filter(|it| !it.is_empty()).collect();
    // This is how a workbook gives a date.
    cells.join(" ").replace("T00:00:00.000", "")
}
