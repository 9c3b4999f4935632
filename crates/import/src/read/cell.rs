//! A cell with its field: what it says, and how a message names it.

use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

use interlock_i18n::Message;
use interlock_record::Time;
use interlock_tables::{
    Cause, Detail, MomentError, Place, cause, has_digit, is_digits, is_no_date, mask_identifiers,
    moment, month, whole_number,
};

use crate::map::{
    CellReading, Fact, Field, Notation, Qualifier, Qualifiers, Symbol, Unit, band_start, bucket,
};
use crate::read::prose::list_date::dates_in;
use crate::read::status::in_quotes;

/// The most characters of a cell that a message repeats.
const MAX_QUOTED_CHARS: usize = 30;

/// A column's title. It can be quoted in a message, but offers no way to inspect it.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Title(pub(super) Arc<str>);

/// What the cells of a column have in common.
#[derive(Debug, Clone)]
pub(crate) struct Label {
    pub field: Field,
    pub qualifiers: Qualifiers,
    pub(super) unit: Option<Unit>,
    pub(super) notation: Notation,
    pub(super) title: Title,
}

/// A cell that is not empty.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Cell<'a> {
    pub text: &'a str,
    pub reading: &'a CellReading,
    pub(super) label: &'a Label,
}

/// A value, and the cell that gives it.
pub(crate) type Stated<'a, T> = Option<(T, Cell<'a>)>;

/// The cause for refusing a row whose cells disagree.
pub(crate) fn contradiction(one: &Cell<'_>, other: &Cell<'_>, why: &Message) -> Cause {
    cause!(Contradiction, why = *why)
        .at(Place::Pair(one.title().into(), other.title().into()))
        .with(Detail::Cells(
            one.to_string().into(),
            other.to_string().into(),
        ))
}

/// The overdue amount among a row's cells, if it is more than a remainder, and all counts of days are 0.
pub(crate) fn due_instalment<'a>(cells: impl Iterator<Item = Cell<'a>>) -> Option<Cell<'a>> {
    const ONE_UNIT: u64 = 100;
    let mut has_count = false;
    let mut amount = None;
    for cell in cells {
        match cell.field() {
            field if field.is_days() && cell.days() != Some(0) => return None,
            field if field.is_days() => has_count = true,
            Field::OverdueAmount if cell.amount() >= Some(ONE_UNIT) => amount = Some(cell),
            _ => {}
        }
    }
    amount.filter(|_| has_count)
}

impl<'a> Cell<'a> {
    pub(crate) const fn field(&self) -> Field {
        self.label.field
    }

    pub(crate) const fn title(&self) -> &'a Title {
        &self.label.title
    }

    /// Says that a cause is about this cell.
    pub(crate) fn blame(&self, cause: Cause) -> Cause {
        cause
            .at(Place::Cell(self.title().into()))
            .with(Detail::Cell(self.to_string().into()))
    }

    pub(crate) const fn is(&self, qualifier: Qualifier) -> bool {
        self.label.qualifiers.has(qualifier)
    }

    pub(crate) const fn says(&self, fact: Fact) -> bool {
        self.reading.says(fact)
    }

    pub(crate) const fn is_sum(&self) -> bool {
        self.field().is_sum(self.label.qualifiers)
    }

    pub(crate) const fn counts_days(&self) -> bool {
        self.field().is_days() || self.is(Qualifier::Days)
    }

    /// The unit of its column, if anything states it.
    pub(crate) const fn unit(&self) -> Option<Unit> {
        self.label.unit
    }

    pub(crate) const fn multiple(&self) -> u64 {
        if let Some(Unit::Times(times)) = self.unit() {
            times
        } else {
            1
        }
    }

    /// Its text, unless that is a code of the map.
    fn literal(&self) -> Option<&'a str> {
        self.reading.meaning.is_none().then(|| self.figure())
    }

    /// Its text without a dash that stands for no cents, as in `500/-`.
    fn figure(&self) -> &'a str {
        let text = self
            .text
            .strip_suffix(['-', '='])
            .map(|it| it.trim_end_matches('-'));
        text.and_then(|it| it.strip_suffix(['/', ',', '.']))
            .unwrap_or(self.text)
    }

    pub(super) fn symbol(&self) -> Option<Symbol<'a>> {
        Symbol::of(self.literal()?)
    }

    /// Whether it holds what its field does. The other methods take a cell that does not for an empty one.
    pub(super) fn is_readable(&self) -> bool {
        match self.field() {
            _ if self.reading.meaning.is_some() => true,
            Field::ListDay | Field::ListMonth | Field::ReportDate => {
                self.moment().is_ok() || self.period().is_some()
            }
            field if field.is_date() => self.moment().is_ok(),
            Field::Arrears
                if self.bucket().or_else(|| self.least_days()).is_some()
                    || self.date().is_some() =>
            {
                true
            }
            // Accounting formats show zero as `$ -`.
            _ if self.is_sum() => {
                self.amount().is_some()
                    || self.is_negative()
                    || self.symbol().is_some()
                    || (self.text.ends_with('-') && !has_digit(self.text))
            }
            Field::Owed => has_digit(self.text) || self.is(Qualifier::Mark),
            _ => true,
        }
    }

    /// A sum in hundredths of the currency, such as `¥8,200.00` or `3.5万`. A credit counts as zero.
    pub(crate) fn amount(&self) -> Option<u64> {
        let amount = self.multiplied_hundredths()?;
        Some(if self.unit() == Some(Unit::Cents) {
            amount.div_ceil(100)
        } else {
            amount
        })
    }

    fn multiplied_hundredths(&self) -> Option<u64> {
        const MICROS_PER_HUNDREDTH: u64 = 10_000;
        if let Some(hundredths) = self.plain_hundredths() {
            return hundredths.checked_mul(self.multiple());
        }

        let text = self.label.notation.without_symbol(self.literal()?);
        let text = self
            .label
            .notation
            .number(&text)
            .replace([' ', '¥', '￥', '元'], "");
        let text = text.trim_start_matches("CNY").trim_start_matches("RMB");
        // Databases write a decimal zero as 0E-8.
        let text = if text.starts_with("0E") { "0" } else { text };
        let unit = if text.ends_with('万') {
            10_000
        } else {
            self.multiple()
        };

        let number = text.trim_end_matches('万');
        let digits = number.trim_start_matches(['-', '(']).trim_end_matches(')');
        let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
        if !is_digits(fraction) {
            return None;
        }
        let whole = if whole.is_empty() && !fraction.is_empty() {
            0
        } else {
            whole_number(whole)?
        };
        let fraction: u64 = format!("{fraction:0<6.6}").parse().ok()?;

        let micros = whole
            .checked_mul(1_000_000)?
            .checked_add(fraction)?
            .checked_mul(unit)?;
        let rounded = micros.checked_add(MICROS_PER_HUNDREDTH / 2)? / MICROS_PER_HUNDREDTH;
        Some(if digits.len() < number.len() {
            0
        } else {
            rounded
        })
    }

    /// Most amounts are like `8200` or `8200.50`, and are read several times.
    fn plain_hundredths(&self) -> Option<u64> {
        let text = self.literal()?;
        let (whole, cents) = text
            .split_once(self.label.notation.decimal_mark.unwrap_or('.'))
            .unwrap_or((text, "00"));
        let is_plain = cents.len() == 2 && !text.contains('+');
        is_plain.then_some(
            u64::from(whole.parse::<u32>().ok()?) * 100 + u64::from(cents.parse::<u8>().ok()?),
        )
    }

    /// Whether it is a sum above zero, even in a notation that [`Self::amount`] does not read.
    pub(crate) fn is_positive(&self) -> bool {
        // In `KES-42000` and `Rp 42.000 -`, the dash may be punctuation.
        let is_loose = |(before, _): (&str, &str)| before.contains(char::is_alphabetic);
        if self
            .literal()
            .and_then(|it| it.split_once('-'))
            .is_some_and(is_loose)
            && self.symbol().is_some()
        {
            return self.has_figure();
        }
        self.amount()
            .map_or_else(|| self.has_figure() && !self.is_negative(), |sum| sum > 0)
    }

    /// Whether it is a sum below zero. Some ledgers write the sign last.
    pub(crate) fn is_negative(&self) -> bool {
        let has_sign_last = || {
            self.figure()
                .strip_suffix('-')
                .is_some_and(|text| Self { text, ..*self }.amount().is_some())
        };
        self.figure().contains(['-', '('])
            && self.has_figure()
            && (self.amount() == Some(0) || has_sign_last())
    }

    /// Whether it has a digit other than 0.
    pub(crate) fn has_figure(&self) -> bool {
        self.text.contains(|it| ('1'..='9').contains(&it))
    }

    /// Whether its decimal mark may separate thousands, as in `1.200`.
    pub(crate) fn is_ambiguous(&self) -> bool {
        let is_grouped = |(whole, rest): (&str, &str)| {
            whole.len() <= 3 && !whole.starts_with('0') && rest.len() == 3
        };
        let mark = self.label.notation.decimal_mark.unwrap_or('.');
        self.multiple() == 1
            && self
                .label
                .notation
                .without_symbol(self.figure())
                .split_once(mark)
                .is_some_and(is_grouped)
    }

    /// Whether it says that nothing is owed. Some ledgers show debts as negative, and small ones
    /// round to 0.00万, which a workbook gives as 0.
    pub(crate) fn is_zero(&self) -> bool {
        let may_be_rounded = self.text.contains('.') || self.label.notation.decimal_mark.is_some();
        !(self.has_figure() || (may_be_rounded && self.multiple() > 1)) && self.amount() == Some(0)
    }

    pub(crate) fn days(&self) -> Option<u16> {
        let notation = &self.label.notation;
        let listed = self
            .symbol()
            .filter(|it| notation.symbols.contains_key(&it.key));
        let text = if listed.is_some() {
            notation.without_symbol(self.text)
        } else {
            self.literal()?.into()
        };
        let text = notation.number(&text);
        if self.is(Qualifier::Signed)
            && let Some(ahead) = text.strip_prefix('-')
        {
            return whole_number(ahead).and(Some(0));
        }
        if ["未逾期", "未欠息", "无欠息"].contains(&&*text) {
            return Some(0);
        }
        let number = ["天", "days", "day"]
            .iter()
            .find_map(|unit| text.strip_suffix(unit));
        u16::try_from(whole_number(number.unwrap_or(&text).trim_end())?).ok()
    }

    /// The months in arrears of a value such as `M2`.
    pub(crate) fn bucket(&self) -> Option<u16> {
        bucket(self.literal()?)
    }

    /// The first day of a band of days overdue.
    pub(crate) fn least_days(&self) -> Option<u16> {
        self.reading.days().or_else(|| band_start(self.literal()?))
    }

    /// A date, unless it is one that stands for "no date".
    pub(crate) fn date(&self) -> Option<Time> {
        self.moment().ok()?
    }

    /// The calendar days from its date to `until`, in the map's time zone.
    pub(crate) fn days_until(&self, until: Time) -> Option<i64> {
        let zone = &self.label.notation.zone;
        Some(zone.day_number(until) - zone.day_number(self.date()?))
    }

    pub(super) fn moment(&self) -> Result<Option<Time>, MomentError> {
        let notation = &self.label.notation;
        let text = self
            .literal()
            .map(|it| {
                let compact = self.field().is_date().then(|| notation.compact_date(it));
                compact
                    .flatten()
                    .map_or_else(|| notation.date(it), Cow::Owned)
            })
            .filter(|it| !is_no_date(it));
        text.map(|it| Ok(moment(&it, &notation.zone)?.at))
            .transpose()
    }

    /// A day or a month, as its first and last day.
    pub(crate) fn period(&self) -> Option<(Time, Time)> {
        let notation = &self.label.notation;
        let text = notation.date(self.text);
        let found = dates_in(&text, &notation.zone).first().copied();
        if found.is_some() {
            return found;
        }
        // A spreadsheet may give a day as a number, and a month as `Jun-26`.
        self.date().or_else(|| month(&text)).map(|it| (it, it))
    }

    /// Whether the event of its column had happened by `until`, given as a mark, a sum or a date.
    pub(crate) fn has_happened(&self, until: Time) -> Option<bool> {
        if self.is(Qualifier::Amount) && self.literal().is_some() {
            return self.amount().map(|it| it > 0);
        }
        let by_date = || match self.moment().ok()? {
            // A sum such as 50000 or 1052050 would pass for a date in the future.
            Some(at) if at > until && self.text.parse::<f64>().is_ok() => None,
            date => Some(date.is_some_and(|at| at <= until)),
        };
        self.reading
            .mark
            .or_else(by_date)
            .or(self.says(Fact::Normal).then_some(false))
    }
}

impl From<&Title> for Arc<str> {
    fn from(title: &Title) -> Self {
        title.0.clone()
    }
}

impl fmt::Display for Title {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Display for Cell<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // This is how a workbook gives a date.
        let text = mask_identifiers(self.text.trim_end_matches("T00:00:00.000"));
        let text: String = text.chars().take(MAX_QUOTED_CHARS).collect();
        write!(f, "{} {}", self.title(), in_quotes(&text))
    }
}
