//! The words of a file that are neither titles nor codes, and what a map can say about them.

use interlock_tables::{composed, leading_digits, undated, wording};

use super::Map;
use super::named::named;

/// A caption that says nothing about its rows.
pub(crate) const NEUTRAL: &str = "NEUTRAL";
/// Begins the key of a sheet's name, which a file may lose by being saved as CSV.
pub(crate) const SHEET: &str = "sheet ";
/// A symbol that does not change its number.
pub(crate) const SAME_UNIT: &str = "SAME_UNIT";

named! {
    /// A kind of word that has its own table in a map. Its name is that of the table.
    pub TermKind {
        /// The name of a month.
        Month "months",
        /// The wording of a caption, a note, a heading or a sheet's name.
        Caption "captions",
        /// A currency sign or a word beside a number.
        Symbol "symbols",
    }
}

impl TermKind {
    /// What such a term can mean.
    pub const fn choices(self) -> &'static [&'static str] {
        match self {
            Self::Month => &[
                "1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12", "none",
            ],
            Self::Caption => &[NEUTRAL, "SETTLED", "WRITTEN_OFF", "OTHER_PERSON"],
            Self::Symbol => &[SAME_UNIT, "OTHER_UNIT"],
        }
    }

    /// The form in which a text is compared.
    pub(crate) fn key(self, text: &str) -> String {
        match self {
            Self::Caption => wording(text),
            Self::Month | Self::Symbol => composed(text).to_lowercase().replace(['.', ' '], ""),
        }
    }
}

impl Map {
    pub(crate) fn term(&self, kind: TermKind, key: &str) -> Option<&'static str> {
        self.terms.get(&(kind, key.to_owned())).copied()
    }

    /// The key of a caption, without the dates that the map's months explain.
    pub(crate) fn wording(&self, caption: &str) -> String {
        wording(&self.notation().with_numeric_months(caption))
    }

    /// The key of a sheet's name. It is empty for a default name, a date, and a sheet that the map chooses.
    pub(crate) fn sheet_wording(&self, name: &str) -> String {
        // Word by word, so that an abbreviation is not taken for a part of the date before it.
        let dated = self.notation().with_numeric_months(name);
        let words: Vec<_> = dated
            .split([' ', '-', '_'])
            .map(wording)
            .filter(|it| !it.is_empty())
            .collect();
        let words = self.without_months(&words.join(" ")).join(" ");
        let key = format!("{SHEET}{words}");
        let is_covered = ["", "sheet", "工作表"].contains(&&*words)
            || self.sheets.iter().any(|it| undated(it) == undated(name));
        if is_covered && self.term(TermKind::Caption, &key).is_none() {
            String::new()
        } else {
            key
        }
    }

    /// The keys of the captions that each file is expected to have.
    pub(crate) fn expected_captions(&self) -> impl Iterator<Item = &String> {
        self.terms_of(TermKind::Caption)
            .map(|it| it.0)
            .filter(|it| !it.starts_with(SHEET))
    }

    fn without_months<'a>(&self, wording: &'a str) -> Vec<&'a str> {
        let is_month = |word: &str| {
            self.term(TermKind::Month, word)
                .is_some_and(|it| it != "none")
        };
        wording.split(' ').filter(|it| !is_month(it)).collect()
    }

    /// The neutral caption from which this one differs only as printouts do: after a colon, in a month, or in
    /// the word before a date. The first line is the list's title, in which only a month may differ.
    pub(crate) fn similar_caption(&self, caption: &str, lines_above: usize) -> Option<&String> {
        let own = self.wording(caption);
        let text = caption.to_lowercase();
        let label = text
            .split_once(':')
            .filter(|it| !it.0.ends_with(char::is_numeric))
            .map(|it| wording(it.0));
        let precedes_day = |word: &str| {
            text.split_once(word).is_some_and(|(_, rest)| {
                let rest = rest.trim_start_matches([',', ' ']);
                (1..=2).contains(&leading_digits(rest))
            })
        };

        let own = self.without_months(&own);
        self.terms_of(TermKind::Caption)
            .filter(|it| it.1 == NEUTRAL)
            .map(|it| it.0)
            .find(|key| {
                let known = self.without_months(key);
                if lines_above == 0 {
                    return known == own;
                }
                label
                    .as_ref()
                    .is_some_and(|it| !it.is_empty() && key.starts_with(it))
                    || (known.len() == own.len()
                        && own
                            .iter()
                            .zip(&known)
                            .all(|(it, other)| it == other || precedes_day(it)))
            })
    }

    /// The keys and meanings of one table.
    pub(crate) fn terms_of(&self, kind: TermKind) -> impl Iterator<Item = (&String, &'static str)> {
        self.terms
            .iter()
            .filter(move |it| it.0.0 == kind)
            .map(|((_, key), it)| (key, *it))
    }
}
