//! What the text around a table says about its date and its unit.

use interlock_record::Time;
use interlock_tables::{MONTH_NAMES, Outcome, Row, Skip, clean, mask_identifiers};

use crate::Map;
use crate::loans::Options;
use crate::map::Setting;
use crate::notation::{DateOrder, Notation};
use crate::status::DAY;
use crate::vocabulary::caption::unit_note;
use crate::vocabulary::list_date::{self, OtherDate, SLACK, dates_in, has_label, other_date};

/// The captions and notes so far.
#[derive(Debug, Default)]
pub(crate) struct Captions {
    /// The first few, with identifiers masked.
    pub samples: Vec<String>,
    /// A caption that gives the amounts in thousands or more, such as 单位:万元.
    pub unit_note: Option<String>,
    /// A caption that consists of words in brackets.
    pub bracketed: Option<String>,
    /// The dates above the headers.
    pub dates: Vec<CaptionDate>,
}

/// A date above a header.
#[derive(Debug)]
pub(crate) struct CaptionDate {
    /// Its row, with identifiers masked.
    pub text: String,
    /// Its position among the dates of its sheet, from 1.
    pub number: usize,
    /// Whether the vocabulary takes it for the date of the list.
    pub is_labelled: bool,
    /// Whether the vocabulary knows nothing about it.
    pub is_unexplained: bool,
    sheet: Option<String>,
    line: u64,
    /// Its first and last day, if the day comes first and if the month does.
    readings: [(Time, Time); 2],
}

impl Captions {
    /// Takes note of a row, and returns whether it is a caption or a note.
    pub(crate) fn add(&mut self, row: &Row<'_>, outcome: &Outcome, map: &Map) -> bool {
        const MAX_SAMPLES: usize = 3;
        let filled = || row.cells().filter(|cell| !cell.trim().is_empty());
        let is_caption = match outcome {
            Outcome::Skipped(skip) => matches!(skip, Skip::AboveHeader | Skip::Note),
            // A footer without a usual label passes for data.
            _ => filled().nth(1).is_none() && row.cells().any(|it| !it.is_ascii()),
        };
        if !is_caption {
            return false;
        }
        self.add_unit(row.cells());
        let text = filled().map(clean).collect::<Vec<_>>().join(" ").replace("T00:00:00.000", "");
        if self.samples.len() < MAX_SAMPLES {
            self.samples.push(mask_caption(&text));
        }
        // The vocabulary knows the Chinese units.
        let may_be_unit = text.is_ascii() && *outcome == Outcome::Skipped(Skip::AboveHeader);
        if may_be_unit
            && text.starts_with('(')
            && text.ends_with(')')
            && !text.contains(char::is_numeric)
        {
            self.bracketed.get_or_insert_with(|| text.clone());
        }
        if *outcome == Outcome::Skipped(Skip::AboveHeader) {
            self.add_dates(row, &text, map.notation());
        }
        true
    }

    pub(crate) fn add_unit<'a>(&mut self, texts: impl IntoIterator<Item = &'a str>) {
        self.unit_note = self.unit_note.take().or_else(|| texts.into_iter().find_map(unit_note));
    }

    fn add_dates(&mut self, row: &Row<'_>, text: &str, Notation { offset, order, .. }: Notation) {
        const MAX_PER_SHEET: usize = 20;
        let [one, other] = DateOrder::ALL
            .map(|it| with_years_first(&with_english_months(text), order.unwrap_or(it)));
        let before =
            self.dates.iter().rev().take_while(|it| it.sheet.as_deref() == row.sheet).count();
        let dates = dates_in(&one, offset).into_iter().zip(dates_in(&other, offset));
        for (number, readings) in (before + 1..=MAX_PER_SHEET).zip(dates) {
            let later = readings.0.1.plus(SLACK).plus(SLACK);
            let known = other_date(row, later, offset);
            self.dates.push(CaptionDate {
                // Masking takes a date with its year last for a number.
                text: mask_identifiers(&one),
                number,
                is_unexplained: known.is_none() && (one != other || !has_label(text)),
                is_labelled: known.is_some_and(|it| it.is_certain),
                sheet: row.sheet.map(str::to_owned),
                line: row.line,
                readings: readings.into(),
            });
        }
    }

    /// Compares a caption's date with the import's, and may warn. An error stops the import.
    pub(crate) fn check(
        &self,
        row: &Row<'_>,
        map: &Map,
        options: &Options,
    ) -> Result<Option<String>, String> {
        let own =
            self.dates.iter().filter(|it| it.line == row.line && it.sheet.as_deref() == row.sheet);
        let stated = map.setting(Setting::CaptionDate).filter(|_| own.clone().next().is_some());
        let mut others = own.filter(|it| !it.fits(options.as_of));
        let found = match (stated.map(str::parse), other_date(row, options.as_of, map.offset())) {
            (Some(Ok::<usize, _>(number)), _) => others
                .find(|it| it.number == number)
                .map(|it| OtherDate { text: it.text.clone(), is_certain: true }),
            (Some(Err(_)), labelled) => labelled.map(|it| OtherDate { is_certain: false, ..it }),
            (None, labelled) => {
                let is_old = |it: &CaptionDate| {
                    it.readings.iter().all(|it| it.1.plus(SLACK) < options.as_of)
                };
                let unexplained =
                    others.find(|it| is_old(it) && it.is_unexplained && !has_label(&it.text));
                labelled
                    .or(unexplained
                        .map(|it| OtherDate { text: it.text.clone(), is_certain: false }))
            }
        };
        match found {
            Some(OtherDate { text, is_certain: true }) if !options.trust_as_of => Err(format!(
                "{text:?} is not the date given for this import: use the list's own date, or add --trust-as-of if the caption is wrong"
            )),
            other => Ok(other.map(|it| list_date::warning(&it.text))),
        }
    }
}

impl CaptionDate {
    fn fits(&self, as_of: Time) -> bool {
        self.readings.iter().any(|&(first, last)| {
            let slack = if first == last { DAY } else { SLACK };
            // The import may have a time of day.
            first.minus(slack) <= as_of && as_of < last.plus(slack).plus(DAY)
        })
    }
}

/// A caption with identifiers masked. One whose only long numbers are dates stays as it is.
pub(crate) fn mask_caption(text: &str) -> String {
    let dated = with_years_first(text, DateOrder::DayFirst);
    if mask_identifiers(&dated) == dated { text.to_owned() } else { mask_identifiers(text) }
}

/// Rewrites the dates in a text whose year comes last, in this order where they allow it.
fn with_years_first(text: &str, order: DateOrder) -> String {
    let parts = text.split_inclusive(|it: char| !it.is_ascii_digit() && !"/-.".contains(it));
    let rewritten =
        |part| [order].into_iter().chain(DateOrder::ALL).find_map(|it| it.rewrite(part));
    parts.map(|part| rewritten(part).unwrap_or_else(|| part.to_owned())).collect()
}

/// Rewrites `06/2026`, and a month between a day and a year that begins like its English name, as in
/// `30 de junio de 2026`.
fn with_english_months(text: &str) -> String {
    let is_year = |word: &str| {
        word.trim_end_matches([',', '.', ')'])
            .parse()
            .is_ok_and(|it: u16| (2000..2100).contains(&it))
    };
    let is_link = |word: &str| word.len() <= 2 && word.chars().all(char::is_alphabetic);
    let mut words: Vec<_> = text.split(' ').map(str::to_owned).collect();
    for day in (0..words.len()).rev() {
        let mut next = (day + 1..words.len()).filter(|it| !is_link(&words[*it]));
        if let Some((month, year)) =
            words[day].split_once('/').filter(|it| it.0.parse::<u8>().is_ok() && is_year(it.1))
        {
            words[day] = format!("{}-{month}", &year[..4]);
        } else if words[day].parse::<u8>().is_ok()
            && let Some((month, year)) =
                next.next().zip(next.next()).filter(|it| is_year(&words[it.1]))
            && let Some(name) =
                MONTH_NAMES.iter().find(|it| words[month].to_lowercase().starts_with(&it[..3]))
        {
            words.splice(day + 1..year, [(*name).to_owned()]);
        }
    }
    words.join(" ")
}
