//! Finds a header whose titles the caller has all listed. What the titles say plays no part.

use std::cell::LazyCell;

use interlock_record::IdType;
use itertools::Itertools as _;

use crate::cause;
use crate::cell::clean;
use crate::dated::{is_currency_sign, undated};
use crate::header::{Column, Found, Header, NoHeader, anchored, column_named};
use crate::layout::{OpenObstacle, Options};
use crate::source::Record;
use crate::title::{Title, folded, stacked};

/// For each title, the index of its name. Case, punctuation and dates may differ, as long as only one
/// title and one name fit each other.
pub fn match_titles(titles: &[&str], names: &[&str]) -> Vec<Option<usize>> {
    let mut matches = vec![None; titles.len()];
    let keys = |key: fn(&str) -> String| {
        [titles, names].map(|all| all.iter().map(|it| key(it)).collect::<Vec<_>>())
    };
    let dateless = keys(|it| undated(it) + &symbols(it));
    for [titles, names] in [
        &keys(str::to_owned),
        &keys(str::to_lowercase),
        &keys(|it| folded(it) + &symbols(it)),
        &dateless,
    ] {
        for (place, key) in titles.iter().enumerate() {
            if matches[place].is_none() && !key.is_empty() {
                matches[place] = only(names, key)
                    .filter(|it| only(titles, key).is_some() && !matches.contains(&Some(*it)));
            }
        }
    }

    // When October and November become November and December, November has changed its meaning.
    let [titles, names] = &dateless;
    let has_shifted = |key: &String| {
        titles
            .iter()
            .zip(&matches)
            .any(|(it, found)| found.is_none() && it == key)
            && names
                .iter()
                .enumerate()
                .any(|(at, it)| it == key && !matches.contains(&Some(at)))
    };
    titles
        .iter()
        .zip(&matches)
        .map(|(key, found)| match found {
            Some(_) if has_shifted(key) => None,
            _ => *found,
        })
        .collect()
}

/// The signs that change what a title means.
fn symbols(title: &str) -> String {
    clean(title)
        .chars()
        .filter(|it| "#%‰<>≤≥".contains(*it) || is_currency_sign(*it))
        .collect()
}

fn only(keys: &[String], key: &str) -> Option<usize> {
    keys.iter().positions(|it| it == key).exactly_one().ok()
}

/// The row, or pair of rows, that has the most of the listed titles.
pub(crate) fn find(head: &[Record], columns: &[Column], options: &Options) -> Found {
    let mut best = Header::default();
    let mut above: Option<(u64, Vec<Title>)> = None;
    // With the wrong separator, every row has one cell.
    for record in head.iter().filter(|it| it.cells.len() > 1) {
        let titles: Vec<Title> = record.cells.iter().map(Title::new).collect();
        let pair = above.map(|(line, upper)| (line, stacked(&upper, &titles)));
        for (first, titles) in [(record.line, titles.clone())].into_iter().chain(pair) {
            let found = header((first, record.line), &titles, columns, options);
            if found.known() > 0 && found.named_by.len() > best.named_by.len() {
                best = found;
            }
        }

        if record.has_identifier() && best.known() > 0 {
            break;
        }
        above = Some((record.line, titles));
    }

    let line = best.lines.1.max(1);
    let known = best.known();
    let mut read = columns.iter().zip(&best.places);
    // A map may name the columns of an old and a renewed passport.
    let may_repeat =
        |column: &Column| column.is_repeatable() || column.id_type() == Some(IdType::Passport);
    let repeated = read.find(|(column, places)| places.len() > 1 && !may_repeat(column));
    let obstacle = repeated.map(|it| OpenObstacle::RivalTitles(it.0.name));
    let message = match repeated {
        Some((column, places)) => {
            let names: Vec<_> = places.iter().map(|it| best.name(*it)).collect();
            column.duplicated(&names, None)
        }
        None if known > 0 => return Ok(best),
        None => cause!(NoMappedHeader),
    };
    Err(NoHeader {
        line,
        known,
        cause: Box::new(message),
        obstacle,
    })
}

fn header(lines: (u64, u64), titles: &[Title], columns: &[Column], options: &Options) -> Header {
    let mut header = Header::new(lines, titles);

    let names = options
        .titles
        .iter()
        .map(|it| &it.0)
        .chain(&options.ignored);
    let names: Vec<_> = names.map(String::as_str).collect();
    let dateless = LazyCell::new(|| names.iter().map(|it| undated(it)).collect::<Vec<_>>());
    let is_listed = |name: &String| dateless.contains(&undated(name));
    let name = |place| {
        anchored(&header.titles, place)
            .filter(is_listed)
            .unwrap_or_else(|| header.name(place))
    };
    let own: Vec<_> = (0..header.titles.len()).map(name).collect();
    let own: Vec<_> = own.iter().map(String::as_str).collect();

    let mut places = vec![Vec::new(); columns.len()];
    for (place, index) in match_titles(&own, &names).into_iter().enumerate() {
        let Some(index) = index else { continue };
        header.named_by.insert(place, names[index].to_owned());
        let Some((_, name)) = options.titles.get(index) else {
            header.ignored.push(place);
            continue;
        };
        if let Some(column) = column_named(columns, name) {
            places[column].push(place);
        }
        let mut checks = options.checks.iter().flat_map(|it| it.names);
        header
            .checks
            .extend(checks.find(|it| *it == name).map(|it| (place, *it)));
    }

    header.with_places(places, columns)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn titles_match_despite_case_and_dates_unless_that_is_ambiguous() {
        for (titles, names, expected) in [
            (["SALDO ", "#"], ["#", "Saldo"], [Some(1), Some(0)]),
            (["Rate", "Rate %"], ["Rate %", "Rate"], [Some(1), Some(0)]),
            (
                ["DPD Dec-26", "Saldo 31 Des 2026"],
                ["DPD Nov-26", "Saldo 31 Okt 2026"],
                [Some(0), Some(1)],
            ),
            (
                ["# Vencido", "Saldo al 31 de enero de 2027"],
                ["Vencido", "Saldo al 31 de diciembre de 2026"],
                [None, Some(1)],
            ),
            (
                ["Di\u{301}as", "Saldo Bunga 2026"],
                ["Días", "Saldo Pokok 2026"],
                [Some(0), None],
            ),
            (
                ["Due x1000", "Paid %"],
                ["Due x100000", "Paid"],
                [None, None],
            ),
            (
                ["Due 61-90", "Phone 2"],
                ["Due 31-60", "Phone 1"],
                [None, None],
            ),
            (
                ["11月余额", "12月余额"],
                ["10月余额", "11月余额"],
                [None, None],
            ),
        ] {
            assert_eq!(match_titles(&titles, &names), expected, "{titles:?}");
        }
    }
}
