//! Finds the columns and sheets that a user has named, also in next month's file.

use itertools::Itertools as _;

use crate::cell::column_letters;
use crate::dated::{DATE_MARK, undated};
use crate::header::anchored;
use crate::owner::{Owner, owner};
use crate::title::{Title, folded};

/// Why a user has named a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Read,
    Ignore,
}

/// Whether a folded name is a folded title, or the letters of its place.
pub(crate) fn is_named(place: usize, title: &str, name: &str) -> bool {
    let by_letters = format!("column{}", column_letters(place).to_lowercase());
    (name == title && !name.is_empty())
        || name
            .strip_suffix(&by_letters)
            .is_some_and(|rest| rest.is_empty() || rest == title)
}

/// The places with this title; else with this title below a group heading; else the one whose
/// title differs only in a date.
pub(crate) fn places_named(titles: &[Title], name: &str, purpose: Purpose) -> Vec<usize> {
    let places = |is_it: &dyn Fn(usize, &Title) -> bool| -> Vec<usize> {
        (0..titles.len())
            .filter(|place| is_it(*place, &titles[*place]))
            .collect()
    };
    let text = name;
    let name = folded(name);
    // A title such as "#" has nothing left once it is folded.
    let whole = places(&|place, title| {
        is_named(place, title.whole(), &name) || (!text.is_empty() && title.text == text)
    });
    if !whole.is_empty() {
        return whole;
    }
    if text.contains(" (after ") {
        let texts: Vec<_> = titles.iter().map(|it| it.text.clone()).collect();
        return places(&|place, _| anchored(&texts, place).is_some_and(|it| it == text));
    }
    let mut grouped = places(&|place, title| is_named(place, &title.own, &name));
    match purpose {
        Purpose::Read => grouped.retain(|place| owner(titles, *place) != Owner::Other),
        Purpose::Ignore if grouped.len() > 1 => {
            grouped.retain(|place| owner(titles, *place) != Owner::Borrower);
        }
        Purpose::Ignore => {}
    }
    let plain = undated(text);
    if !grouped.is_empty() || !plain.contains(DATE_MARK) {
        return grouped;
    }
    let alike = places(&|_, title| undated(&title.text) == plain);
    if alike.len() == 1 { alike } else { Vec::new() }
}

/// The sheet with this name, or else the only one whose name differs from it in a date.
pub(crate) fn sheet_named<'a>(sheets: &[&'a str], name: &str) -> Option<&'a str> {
    let alike = sheets
        .iter()
        .filter(|sheet| undated(sheet) == undated(name));
    let same = sheets.iter().find(|sheet| **sheet == name);
    same.or(alike.exactly_one().ok()).copied()
}
