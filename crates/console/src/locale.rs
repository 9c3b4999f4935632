//! The reader's language and the member's time zone.

use std::any::Any;

use askama::Template;
use axum::http::HeaderMap;
use axum::http::header::ACCEPT_LANGUAGE;
use interlock_client::Time;
use interlock_client::explanation::local_time;
use interlock_i18n::{Language, Message, msg};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};

use crate::guard;
use crate::server::App;

/// Holds the language that the person chose.
pub(crate) const LANGUAGE_COOKIE: &str = "interlock_language";
/// The name under which templates' filters find the locale.
pub(crate) const LOCALE: &str = "locale";

/// How text and times are written for one request.
#[derive(Debug, Clone)]
pub(crate) struct Locale {
    pub language: Language,
    pub zone: TimeZone,
}

impl Locale {
    /// Renders a template whose filters use this locale.
    pub(crate) fn render(&self, template: &impl Template) -> String {
        template
            .render_with_values(&(LOCALE, self as &dyn Any))
            .expect("filters fail only without a locale")
    }

    /// `None` on the last day of the year 9999, which is out of the time library's range.
    pub(crate) fn zoned(&self, at: Time) -> Option<ZonedDateTime> {
        Some(
            Timestamp::from_microsecond(at.micros())
                .ok()?
                .to_zoned_datetime(self.zone.clone()),
        )
    }

    /// The day, such as "3 Mar 2027". A missing time is empty.
    pub(crate) fn date(&self, at: impl Into<Option<Time>>) -> String {
        self.format(at, &msg!(ui_format_date))
    }

    /// The day and the minute. A missing time is empty.
    pub(crate) fn time(&self, at: impl Into<Option<Time>>) -> String {
        self.format(at, &msg!(ui_format_time))
    }

    /// A time in a `strftime` format from the catalogue.
    pub(crate) fn format(&self, at: impl Into<Option<Time>>, format: &Message) -> String {
        at.into()
            .map_or_default(|at| local_time(at, &self.zone, &format.text(self.language)))
    }
}

/// The person's choice, or else the configured language, or else the browser's.
pub(crate) fn language(app: &App, headers: &HeaderMap) -> Language {
    let chosen = guard::cookie(headers, LANGUAGE_COOKIE).and_then(|code| code.parse().ok());
    let mut accepted = guard::header(headers, ACCEPT_LANGUAGE)
        .unwrap_or_default()
        .split(',')
        .filter_map(|tag| tag.trim().split(['-', ';']).next()?.parse().ok());
    chosen
        .or(app.config.language)
        .or_else(|| accepted.next())
        .unwrap_or(Language::English)
}
