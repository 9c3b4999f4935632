//! Chooses the output language from `--lang` or the environment.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use interlock_i18n::Language;

use crate::screen;

/// Parses `--lang`.
pub(crate) fn parser() -> impl TypedValueParser<Value = Language> {
    let value =
        |language: Language| PossibleValue::new(language.code()).help(format!("{language:?}"));
    PossibleValuesParser::new(Language::ALL.map(value)).try_map(|code| code.parse::<Language>())
}

/// The locale's language if it has a catalogue, otherwise English.
pub(crate) fn of_environment() -> Language {
    // The first variable that is set takes precedence, as in POSIX.
    let names = ["LC_ALL", "LC_MESSAGES", "LANG"];
    let mut set = names.iter().filter_map(|name| std::env::var(name).ok());
    let locale = set.find(|locale| !locale.is_empty()).unwrap_or_default();
    let found = Language::ALL
        .into_iter()
        .find(|language| locale.starts_with(language.code()));
    found.unwrap_or(Language::English)
}

/// The locale's language on a terminal. Piped output is always English, because scripts rely on it.
pub(crate) fn of_reader() -> Language {
    if screen::is_for_people() {
        of_environment()
    } else {
        Language::English
    }
}
