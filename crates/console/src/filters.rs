//! Template filters. A module with templates imports them with `use crate::filters`.

#![allow(
    clippy::inline_always,
    clippy::needless_pass_by_value,
    clippy::unnecessary_wraps,
    clippy::unused_self,
    unreachable_pub,
    reason = "askama prescribes the signatures and generates the rest"
)]

use std::fmt::Display;

use askama::filters::Safe;
use askama::{Result, Values, filter_fn, get_value};
use interlock_client::Time;
use interlock_i18n::{Message, msg};

use crate::locale::{LOCALE, Locale};

fn locale(values: &dyn Values) -> Result<&Locale> {
    get_value(values, LOCALE)
}

/// A message in the reader's language.
#[filter_fn]
pub fn t<T: AsRef<Message>>(message: T, values: &dyn Values) -> Result<String> {
    Ok(message.as_ref().text(locale(values)?.language))
}

/// A time that may be missing.
pub trait MaybeTime {
    fn get(&self) -> Option<Time>;
}

impl MaybeTime for Time {
    fn get(&self) -> Option<Time> {
        Some(*self)
    }
}

impl<T: MaybeTime> MaybeTime for Option<T> {
    fn get(&self) -> Option<Time> {
        self.as_ref()?.get()
    }
}

impl<T: MaybeTime> MaybeTime for &T {
    fn get(&self) -> Option<Time> {
        T::get(self)
    }
}

/// The day in the member's time zone, or a dash.
#[filter_fn]
pub fn date<T: MaybeTime>(at: T, values: &dyn Values) -> Result<String> {
    let locale = locale(values)?;
    Ok(at
        .get()
        .map_or_else(|| "–".to_owned(), |at| locale.date(at)))
}

/// The day and minute in the member's time zone, or a dash.
#[filter_fn]
pub fn time<T: MaybeTime>(at: T, values: &dyn Values) -> Result<String> {
    let locale = locale(values)?;
    Ok(at
        .get()
        .map_or_else(|| "–".to_owned(), |at| locale.time(at)))
}

/// A whole number with thousands separators.
#[filter_fn]
pub fn number<T: Display>(number: T, _: &dyn Values) -> Result<String> {
    Ok(crate::words::number(number))
}

/// A measure's name in its colour. The input is a `Measure` or a `Term<Measure>`.
#[filter_fn]
pub fn pill<T: Display>(measure: T, values: &dyn Values) -> Result<Safe<String>> {
    let name = msg!(ui_measure, measure).text(locale(values)?.language);
    let [class, name] = [measure.to_string(), name]
        .map(|text| askama::filters::escape(text, askama::filters::Html));
    Ok(Safe(format!(
        r#"<span class="pill m-{}">{}</span>"#,
        class?, name?
    )))
}
