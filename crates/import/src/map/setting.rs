//! The settings of a map that say how cells are written, and what an import would otherwise be told each time.

use interlock_record::Measure;
use interlock_types::loans::is_list_name;

use super::named::named;
use super::{Map, TermKind};
use crate::map::notation::{DateOrder, Notation, Unit};

/// In place of a list's name, says that the list is not complete.
pub(crate) const NOT_COMPLETE: &str = "no";

named! {
    /// A setting that a file cannot always settle by itself.
    pub Setting {
        /// The order of year, month and day. Dates with the year first are always read.
        DateFormat "date_format",
        /// A point or a comma.
        DecimalMark "decimal_mark",
        /// How much of the node's currency an amount of 1 is.
        AmountUnit "amount_unit",
        /// Whether loans that have ended keep a count of days that no longer applies.
        DaysApplyTo "days_apply_to",
        /// Which of the dates above the header is that of the list.
        CaptionDate "caption_date",
        /// Which date the days overdue are counted from, if no column counts them.
        DaysSince "days_since",
        /// What an overdue amount means on a loan that is 0 days overdue.
        ZeroDays "zero_days",
        /// Whether other members count the running loans, unless the import says so itself.
        RunningLoans "running_loans",
        /// The name of a list that has every outstanding loan of its kind.
        CompleteList "complete_list",
        /// The applied measure of the loans in arrears whose rows give none.
        AppliedMeasure "applied_measure",
    }
}

/// Whether other members count a lender's running loans.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sharing {
    /// They do, through the counter. This needs the loan dates.
    Shared,
    /// They learn only of arrears.
    Private,
}

impl Setting {
    /// Its usual values.
    pub const fn choices(self) -> &'static [&'static str] {
        match self {
            Self::DateFormat => &["DMY", "MDY", "YMD"],
            Self::DecimalMark => &[".", ","],
            Self::AmountUnit => &[
                "1", "1000", "10000", "100000", "1000000", "10000000", "0.01", "unknown",
            ],
            Self::DaysApplyTo => &["running", "all"],
            Self::CaptionDate => &["none"],
            Self::DaysSince => &["due_date", "first_day"],
            Self::ZeroDays => &["refuse", "due_today"],
            Self::RunningLoans => &["shared", "private", "per_import"],
            Self::CompleteList => &[NOT_COMPLETE],
            Self::AppliedMeasure => &[
                "NONE",
                "OBSERVE",
                "REVIEW",
                "REDUCE_LIMIT",
                "ZERO_LIMIT",
                "FREEZE",
                "LOCK",
                "CLOSE",
            ],
        }
    }

    /// Checks a value.
    ///
    /// # Errors
    /// What was expected instead.
    pub fn check(self, value: &str) -> Result<(), String> {
        let expected = match self {
            _ if self.choices().contains(&value) => return Ok(()),
            Self::AmountUnit | Self::CaptionDate if value.parse().is_ok_and(|it: u32| it > 0) => {
                return Ok(());
            }
            Self::CompleteList if is_list_name(value) && !is_answer(value) => return Ok(()),
            Self::CompleteList => {
                "a name of its own, such as \"consumer-loans\", or \"no\"".to_owned()
            }
            Self::AmountUnit => "a whole number above 0, 0.01 for cents, or \"unknown\"".to_owned(),
            Self::CaptionDate => "a whole number above 0, or \"none\"".to_owned(),
            _ => format!("one of {:?}", self.choices()),
        };
        Err(format!(
            "{}: expected {expected}, got {value:?}",
            self.name()
        ))
    }
}

/// Two lists that were both called "yes" would make each other's loans absent.
fn is_answer(text: &str) -> bool {
    ["yes", "no", "true", "false", "none"]
        .iter()
        .any(|it| it.eq_ignore_ascii_case(text))
}

impl Map {
    /// The applied measure of the loans in arrears whose rows give none.
    pub fn applied_measure(&self) -> Option<Measure> {
        self.setting(Setting::AppliedMeasure)?.parse().ok()
    }

    /// Remembers that measure.
    pub fn set_applied_measure(&mut self, measure: Measure) {
        self.set(Setting::AppliedMeasure, measure.name());
    }

    /// The name of its list, if that is complete.
    pub fn complete_list(&self) -> Option<&str> {
        self.setting(Setting::CompleteList)
            .filter(|it| *it != NOT_COMPLETE)
    }

    pub(crate) fn setting(&self, setting: Setting) -> Option<&str> {
        self.settings.get(&setting).map(String::as_str)
    }

    pub(crate) fn notation(&self) -> Notation {
        let order = match self.setting(Setting::DateFormat) {
            Some("DMY") => Some(DateOrder::DayFirst),
            Some("MDY") => Some(DateOrder::MonthFirst),
            _ => None,
        };
        let decimal_mark = self
            .setting(Setting::DecimalMark)
            .and_then(|it| it.parse().ok());
        let table = |kind| {
            self.terms_of(kind)
                .map(|(key, it)| (key.clone(), it))
                .collect()
        };
        Notation {
            zone: self.zone().clone(),
            order,
            has_year_first: self.setting(Setting::DateFormat) == Some("YMD"),
            decimal_mark,
            months: table(TermKind::Month),
            symbols: table(TermKind::Symbol),
        }
    }

    pub(crate) fn sharing(&self) -> Option<Sharing> {
        match self.setting(Setting::RunningLoans)? {
            "shared" => Some(Sharing::Shared),
            "private" => Some(Sharing::Private),
            _ => None,
        }
    }

    pub(crate) fn amount_unit(&self) -> Option<Unit> {
        Unit::parse(self.setting(Setting::AmountUnit)?)
    }

    /// Whether amounts are taken as they are written.
    pub(crate) fn has_plain_amounts(&self) -> bool {
        matches!(self.amount_unit(), None | Some(Unit::Times(1)))
    }

    /// Gives a setting a value that [`Setting::check`] has accepted.
    pub(crate) fn set(&mut self, setting: Setting, value: &str) {
        self.settings.insert(setting, value.to_owned());
    }

    /// Removes a setting, so that it is asked for again.
    pub(crate) fn reopen(&mut self, setting: Setting) {
        self.settings.remove(&setting);
    }

    /// Whether the days overdue apply only to running loans, and are ignored for those that have ended.
    pub(crate) fn has_days_of_running_loans(&self) -> bool {
        self.setting(Setting::DaysApplyTo) == Some("running")
    }

    /// Whether an instalment is shown as overdue on its due date, with 0 days.
    pub(crate) fn has_due_instalments(&self) -> bool {
        self.setting(Setting::ZeroDays) == Some("due_today")
    }

    /// Whether `overdue_since` is the oldest unpaid due date, which may be in the future.
    pub(crate) fn has_due_dates(&self) -> bool {
        self.setting(Setting::DaysSince) == Some("due_date")
    }
}
