//! What the layout says, in each language.

mod chinese;
mod english;

use std::fmt;

use interlock_client::view::{ActivityView, Hint, SeenView, Term};
use interlock_i18n::Language;
use interlock_record::{Measure, Span, Time};
use jiff::tz::TimeZone;

use crate::times::LocalTime;

/// The words of one language. Names of measures, reasons and so on are those that views have; one that only a newer
/// node knows stays as it is.
pub(super) trait Words: fmt::Debug + Sync {
    fn titles(&self) -> &'static Titles;

    fn measure<'a>(&self, name: &'a str) -> &'a str;
    fn reason<'a>(&self, name: &'a str) -> &'a str;
    fn severity<'a>(&self, name: &'a str) -> &'a str;

    /// Which measure applies here; `how` says who or what has changed it.
    fn applies(&self, measure: &str, at: Option<String>, how: Option<String>) -> String;
    /// Who or what has changed what applies, where `decided` is this member's own decision; none: nobody has.
    fn because(&self, because: &str, decided: &str) -> Option<String>;
    /// Since when a measure applies, and until when.
    fn period(&self, since: Option<String>, until: Option<(String, Next)>) -> String;
    /// A reason, and who has reported it.
    fn reported(&self, reason: &str, issuers: &[&str]) -> String;
    /// Applications or loans that were counted.
    fn borrowing(&self, rule: &ActivityView) -> String;
    fn reasons(&self, reasons: &[String]) -> String;
    /// What a reason does not mean, where its name may be misread.
    fn caution(&self, reason: &str) -> Option<&'static str>;
    /// What the members have decided together; `in_force` is what holds until that comes into force, and until when.
    fn consortium(
        &self,
        announced: &str,
        since: Option<String>,
        in_force: Option<(&str, Option<String>)>,
    ) -> String;
    /// The measure before, and why it ended.
    fn earlier(&self, measure: &str, since: Option<String>, until: &str, because: &str) -> String;
    /// None: the answer itself says it.
    fn hint(&self, hint: &Hint, zone: &TimeZone) -> Option<String>;
    fn note(&self, text: &str) -> String;

    /// How points come about from the base and from percentages that are not 100.
    fn product(&self, base: u64, percentages: [u32; 4]) -> String;
    /// Why a flag does not count; none: it does.
    fn uncounted(&self, standing: &str) -> Option<String>;
    /// Whether a rule is met, and what is missing: points, lenders, and a share of the peers.
    fn result(&self, missing: Option<(u64, u64, Option<String>)>, is_kept: bool) -> String;
    fn seen(&self, seen: &SeenView) -> String;
    fn activity<'a>(&self, kind: &'a str) -> &'a str;
    fn span(&self, span: Span) -> String;
    fn flag(&self, number: usize) -> String;
    /// What a change rests on.
    fn grounds(&self, flags: Vec<String>, activities: u32) -> String;

    /// What somebody at this member did, until when it holds, and where that is logged.
    fn act(&self, act: &Act<'_>) -> String;
    /// As of when an answer is, and in which time zone its times are.
    fn as_of(&self, at: &str, zone: Option<String>) -> String;
    fn wrong_clock(&self, clock: &str) -> String;
}

/// What becomes of a measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Next {
    /// Nothing applies then.
    Lifted,
    /// Another measure follows.
    To(Term<Measure>),
    /// What a person has set for a time ends.
    RunsOut,
    /// It is not known what follows.
    Changes,
}

/// What somebody at this member did.
#[derive(Debug)]
pub(super) struct Act<'a> {
    pub kind: &'a str,
    pub measure: &'a str,
    pub until: Option<String>,
    pub by: &'a str,
    pub why: &'a str,
    pub audit: u64,
}

/// Titles of parts and of columns.
#[derive(Debug)]
pub(super) struct Titles {
    pub flags: &'static str,
    pub no_flags: &'static str,
    pub flag_columns: [&'static str; 5],
    pub case: &'static str,
    pub points: &'static str,
    pub point_columns: [&'static str; 4],
    pub rules: &'static str,
    pub rule_columns: [&'static str; 5],
    pub peers: &'static str,
    pub activity_columns: [&'static str; 6],
    pub changes: &'static str,
    pub no_changes: &'static str,
    pub change_columns: [&'static str; 5],
    pub planned: &'static str,
    pub local: &'static str,
    pub ids: &'static str,
    pub borrower: &'static str,
}

/// Those of a language.
pub(super) const fn of(language: Language) -> &'static dyn Words {
    match language {
        Language::Chinese => &chinese::Chinese,
        Language::English => &english::English,
    }
}

/// To the minute; nobody needs more here.
pub(super) fn minute(at: Time, zone: &TimeZone) -> String {
    LocalTime(at).formatted("%Y-%m-%d %H:%M", zone)
}

/// A length of time as a number and the protocol's unit, the largest that divides it.
fn number_and_unit(span: Span) -> (String, String) {
    let text = span.to_string();
    let digits = text.trim_end_matches(|c: char| !c.is_ascii_digit()).len();
    let (number, unit) = text.split_at(digits);
    (number.to_owned(), unit.to_owned())
}
