//! Drafts the settings that a file proves, and leaves the others open.

use super::profile::Profiles;
use super::survey::{mask_cell, mask_figure};
use crate::map::{Field, fingerprint};
use crate::read::{Column, Mapping};
use crate::{Kind, NodeContext, Setting};

/// In hundredths. A list without any such amount may well be in thousands or more.
const LARGE_AMOUNT: u64 = 100_000;
/// How much of a file's name goes into the name of its list.
const MAX_STEM_BYTES: usize = 30;

/// A setting that matters for a file.
#[derive(Debug, Clone)]
pub(crate) struct DraftSetting {
    /// The setting.
    pub setting: Setting,
    /// Its value; `None` if a person has to choose it.
    pub value: Option<String>,
    /// The usual values that fit the file.
    pub choices: Vec<String>,
    /// Cells that show what is at stake. For the caption's date, one for each numbered choice.
    pub samples: Vec<String>,
    /// Whether the file does not fit what the confirmed map says.
    pub is_new: bool,
}

/// A guess if there is a safe one, and the cells that it rests on.
type Finding = (Option<&'static str>, Vec<String>);

impl DraftSetting {
    /// The question for a new map whose import has no applied measure.
    pub(super) fn open_measure() -> Self {
        let setting = Setting::AppliedMeasure;
        Self {
            setting,
            value: None,
            choices: setting.choices().iter().map(ToString::to_string).collect(),
            samples: Vec::new(),
            is_new: false,
        }
    }
}

/// A name for the complete list that a new map reads: the letters of the file's name, and a suffix
/// that tells it from other lists with such a file name.
pub(super) fn list_name(path: &str, rows: u64) -> String {
    let file = path.rsplit(['/', '\\']).next().unwrap_or(path);
    let stem = file.rsplit_once('.').map_or(file, |it| it.0);
    let words = stem.split(|it: char| !it.is_alphabetic());
    let words: Vec<_> = words.filter(|it| !it.is_empty()).collect();
    let letters = words.join("-");
    let letters = &letters[..letters.floor_char_boundary(MAX_STEM_BYTES)];
    let suffix = fingerprint(path, &rows.to_string());
    format!(
        "{}-{suffix}",
        if letters.is_empty() { "list" } else { letters }
    )
}

/// `new_list` is the name that the map's list gets if it is complete.
pub(super) fn find(
    mapping: &Mapping,
    profiles: &Profiles,
    node: &NodeContext,
    new_list: &str,
) -> Vec<DraftSetting> {
    let is_confirmed = mapping.map.is_confirmed();
    let needs_no_map =
        !is_confirmed && mapping.guesses().is_none() && mapping.captions.samples.is_empty();

    let draft = |setting: Setting| {
        let (guess, samples) = finding(setting, mapping, profiles)?;
        // Our own titles have these meanings by definition.
        let own = [(Setting::AmountUnit, "1"), (Setting::DaysApplyTo, "all")];
        let guess = guess.or(own
            .into_iter()
            .find(|it| needs_no_map && it.0 == setting)
            .map(|it| it.1));

        let stated = mapping.map.setting(setting);
        let is_open = mapping.needs(setting) && (stated.is_some() || is_confirmed);
        let value = if is_open {
            None
        } else {
            stated.or(guess).map(str::to_owned)
        };

        // The choices for `caption_date` are the numbers of the dates in the captions.
        let date_count = if setting == Setting::CaptionDate {
            samples.len()
        } else {
            0
        };
        let usual = match (setting, mapping.dates.proven()) {
            (Setting::DateFormat, Some(order)) => &setting.choices()[order..=order],
            (Setting::DateFormat, None) if mapping.dates.separated().next().is_some() => {
                &setting.choices()[..2]
            }
            _ => setting.choices(),
        };
        let masked = |sample: &String| match setting {
            Setting::CaptionDate
            | Setting::DaysApplyTo
            | Setting::DaysSince
            | Setting::ZeroDays => mask_cell(sample),
            _ => mask_figure(sample),
        };

        let list = mapping.map.complete_list().unwrap_or(new_list);
        let name = (setting == Setting::CompleteList).then(|| list.to_owned());

        Some(DraftSetting {
            setting,
            is_new: is_confirmed && value.is_none(),
            value,
            choices: (1..=date_count)
                .map(|it| it.to_string())
                .chain(usual.iter().map(ToString::to_string))
                .chain(name)
                .collect(),
            samples: samples.iter().map(masked).collect(),
        })
    };
    Setting::ALL
        .into_iter()
        .filter(|it| node.has_counter || *it != Setting::RunningLoans)
        .filter(|it| node.keeps_lists || *it != Setting::CompleteList)
        .filter_map(draft)
        .collect()
}

/// Nothing if the setting does not matter.
fn finding(setting: Setting, mapping: &Mapping, profiles: &Profiles) -> Option<Finding> {
    let Mapping {
        dates,
        numbers,
        captions,
        ..
    } = mapping;
    let (evidence, usual, has_column) = match setting {
        Setting::DateFormat => {
            let mut columns = mapping
                .columns()
                .filter(|it| it.field().is_some_and(Field::is_date));
            let is_empty = columns
                .clone()
                .all(|it| !it.has_own_title() && !profiles.of(it).is_ever_set);
            let has_column = columns.next().is_some();
            if has_column && is_empty && dates.all().next().is_none() {
                let is_shown =
                    !mapping.map.is_confirmed() || mapping.map.setting(setting).is_some();
                return is_shown.then(Finding::default);
            }
            (dates, "YMD", has_column)
        }
        Setting::DecimalMark => (numbers, ".", mapping.columns().any(Column::is_sum)),
        Setting::AmountUnit => {
            return mapping
                .has_sums_without_unit()
                .then(|| unit(mapping, profiles));
        }
        Setting::DaysApplyTo => {
            let has_any = |fields: &[Field]| fields.iter().any(|it| mapping.has(*it));
            let matters = has_any(&[Field::Days, Field::OtherDays])
                && has_any(&[Field::Status, Field::Settled, Field::ClosedAt]);
            let days = mapping.days_after_repayment.clone();
            return matters.then(|| (days.is_none().then_some("all"), days.into_iter().collect()));
        }
        Setting::DaysSince => return days_since(mapping, profiles),
        Setting::ZeroDays => {
            let samples = Vec::from_iter(mapping.due_instalment.clone());
            let matters = !samples.is_empty() || mapping.map.setting(setting).is_some();
            // Only a new map has to answer this.
            let guess = mapping.guesses().is_none().then_some("refuse");
            return (matters && mapping.kind == Kind::Loans).then_some((guess, samples));
        }
        Setting::RunningLoans | Setting::CompleteList => {
            // Only a new map has to answer this.
            let guess = if mapping.guesses().is_none() {
                setting.choices().last().copied()
            } else {
                None
            };
            return (mapping.kind == Kind::Loans).then(|| (guess, Vec::new()));
        }
        Setting::AppliedMeasure => return mapping.map.setting(setting).map(|_| Finding::default()),
        Setting::CaptionDate => {
            if mapping.kind != Kind::Loans {
                return None;
            }
            let first = captions.dates.first()?;
            let own = (1..)
                .zip(&captions.dates)
                .take_while(|(number, it)| it.number == *number);
            let texts: Vec<_> = own.map(|(_, it)| it.text.clone()).collect();
            return Some((
                (texts.len() == 1 && first.is_labelled).then_some("1"),
                texts,
            ));
        }
    };

    let samples: Vec<_> = evidence.all().map(|it| it.text.clone()).collect();
    let guess = if samples.is_empty() {
        Some(usual)
    } else {
        evidence.proven().map(|it| setting.choices()[it])
    };
    (has_column || !samples.is_empty()).then_some((guess, samples))
}

/// Only a person knows whether the dates from which the days are counted are due dates.
fn days_since(mapping: &Mapping, profiles: &Profiles) -> Option<Finding> {
    if mapping.has(Field::Days) || mapping.has(Field::OtherDays) {
        return None;
    }

    let column = mapping
        .columns()
        .find(|it| it.field() == Some(Field::OverdueSince))?;
    let has_default = mapping.map.is_confirmed() || column.has_own_title();
    Some((
        has_default.then_some("first_day"),
        profiles.of(column).samples.clone(),
    ))
}

/// Any caption, and any title that is not understood, may give a unit in words that are not known.
fn unit(mapping: &Mapping, profiles: &Profiles) -> Finding {
    let sums = || mapping.columns().filter(|it| it.is_sum());
    // Written-off sums are often all zero, so they are the evidence only if there is no other.
    let has_others = mapping.has(Field::OverdueAmount) || mapping.has(Field::Balance);
    let is_sent = |it: Field| it.is_sent_amount() || (it == Field::WrittenOff && !has_others);
    let sent = sums().filter(|it| it.unit.is_none() && it.field().is_some_and(is_sent));
    let is_plain = mapping.captions.samples.is_empty()
        && mapping.captions.unit_note.is_none()
        && sums().all(|it| it.unit.is_none())
        && sent
            .clone()
            .all(|it| it.place.named_by.is_none() && profiles.of(it).largest >= LARGE_AMOUNT);
    let amounts = sent.take(1).flat_map(|it| &profiles.of(it).samples);
    (
        is_plain.then_some("1"),
        mapping
            .captions
            .samples
            .iter()
            .chain(amounts)
            .cloned()
            .collect(),
    )
}
