//! The English of the questions about a file.

use std::fmt::Write as _;

use interlock_tables::mask_identifiers;

use super::{ColumnDoubt, DraftColumn};
use crate::map::IGNORE;
use crate::{Setting, TermKind};

/// The most characters of a sample value that are shown.
const MAX_SAMPLE_CHARS: usize = 20;

/// A column's title and its first values.
pub(super) fn described(column: &DraftColumn) -> String {
    let short = |value: &String| {
        value
            .chars()
            .take(MAX_SAMPLE_CHARS)
            .collect::<String>()
            .replace(['\r', '\n'], " ")
    };
    let samples: Vec<_> = column.samples.iter().map(short).collect();
    let title = quoted(&mask_identifiers(&column.title));
    if samples.is_empty() {
        title
    } else {
        format!("{title} ({})", samples.join(", "))
    }
}

/// What the field with this name holds, in English.
pub fn describe_field(name: &str) -> &str {
    match name {
        IGNORE => "something else: do not read it",
        "loan" | "case_ref" => "the loan number",
        "reference" => "the customer reference",
        "days_overdue" => "the days overdue",
        "status" => "the loan's status",
        "closed_at" => "the date on which the loan was repaid in full",
        "id_number" => "the borrower's identity number",
        "phone" => "the borrower's phone",
        "bank_card" => "the borrower's bank card",
        "classification" => "a risk grade or a second status, to check the row against",
        "settled" => "whether the loan is repaid in full (yes or no)",
        "remark" => "a remark, to check the row against",
        "contract_no" => "the contract number",
        "application_no" => "the application number",
        "application" => "the number under which the application was checked",
        "granted_at" | "observed_at" => "the date of the loan",
        "other_days_overdue" => "another count of days overdue",
        "overdue_amount" => "the amount in arrears",
        "balance" => "the outstanding balance",
        "arrears" => "a sign of arrears: zero or empty for a current loan",
        "sold" => "whether or when the loan was sold",
        "written_off" => "whether or when the loan was written off",
        "recovered" => "whether, when or how much of a write-off was recovered",
        "role" => "whether the row is about the borrower",
        "owed" => "a sum that may be in arrears",
        "interest" => "unpaid interest",
        "remaining" => "another sum that a repaid loan does not have",
        "unpaid_since" => "the oldest unpaid due date",
        "overdue_since" => "the date on which the arrears began",
        "matures_at" => "the maturity date",
        "list_day" => "the day of the list",
        "list_month" => "the month of the list",
        "report_date" => "a date near the list's, such as that of the export",
        "applied_measure" => "the measure that you applied",
        "notice_ref" => "the reference of your notice to the borrower",
        "document_type" => "the type of the identity document",
        "buyer" => "who bought the loan",
        "extended" => "whether the loan was extended",
        "not_granted" => "whether the payout failed",
        "paid_by_other" => "whether a guarantor or insurer has paid",
        "enforced" => "whether a lawsuit is under way",
        "impersonated" => "whether the borrower's identity was stolen",
        "instalment" => "the number of an instalment",
        "currency" => "the currency or unit of the row's amounts",
        "as_of" => "the date of the list",
        name => name,
    }
}

/// A TOML string on one line.
pub(super) fn quoted(text: &str) -> String {
    let mut quoted = String::from('"');
    for letter in text.chars() {
        let _ = match letter {
            '"' | '\\' => write!(quoted, "\\{letter}"),
            _ if letter.is_control() => write!(quoted, "\\u{:04x}", u32::from(letter)),
            _ => write!(quoted, "{letter}"),
        };
    }
    quoted + "\""
}

/// Why a column is asked about.
pub(super) fn reason(column: &DraftColumn) -> String {
    match &column.doubt {
        Some(ColumnDoubt::Owner(by)) => {
            let held = column.concern.map_or("identifiers".to_owned(), |it| it.to_string());
            format!("It has {held}, but {} suggests that they are not the borrower's.", quoted(by))
        }
        Some(ColumnDoubt::LooksLike(concern)) => format!("It looks like {concern}."),
        Some(ColumnDoubt::Misspelt) => "Its title may be misspelt.".to_owned(),
        Some(ColumnDoubt::Key) => "The loan number must differ between all of your loans, and it is not clear which column does.".to_owned(),
        Some(ColumnDoubt::Contradicts) => "It looks like a debt, but current or repaid loans have it too. If it is read, those rows are refused, except for remainders below your minimum.".to_owned(),
        Some(ColumnDoubt::UnclearCheck) => "It may show that a loan is unpaid, written off or sold.".to_owned(),
        Some(ColumnDoubt::New) | None => "The map does not have it.".to_owned(),
    }
}

pub(super) const fn setting_question(setting: Setting) -> &'static str {
    match setting {
        Setting::DateFormat => "Do dates begin with the day or the month?",
        Setting::DecimalMark => "Is the decimal mark a point or a comma?",
        Setting::AmountUnit => "What unit are the amounts in?",
        Setting::DaysApplyTo => {
            "Some repaid loans have days overdue. To which loans do the days apply?"
        }
        Setting::DaysSince => "The days overdue are counted from a date. Which date is it?",
        Setting::RunningLoans => {
            "Should other lenders count the running loans? That needs each borrower's consent."
        }
        Setting::CaptionDate => {
            "Which date above the header, counted from 1, is the date of the list?"
        }
    }
}

pub(super) fn setting_choice(value: &str) -> &str {
    match value {
        "DMY" => "the day first",
        "MDY" => "the month first",
        "YMD" => "the year first",
        "." => "a point, as in 1,250.50",
        "," => "a comma, as in 1.250,50",
        "1" => "as written",
        "1000" => "in thousands",
        "1000000" => "in millions",
        "10000" => "in ten thousands",
        "100000" => "in lakhs (100,000)",
        "10000000" => "in crores (10,000,000)",
        "0.01" => "in cents",
        "unknown" => "unknown: check the amounts, but do not send them",
        "running" => "running loans only: the others keep an old count",
        "all" => "all loans: refuse these rows",
        "due_date" => "the oldest unpaid due date: until it has passed, nothing is overdue",
        "first_day" => "the first day of the arrears: refuse a date in the future",
        "shared" => "shared, so the counter counts them",
        "private" => "private, so only arrears reach other lenders",
        "per_import" => "each import says so, with --record-activity or --keep-private",
        value => value,
    }
}

impl TermKind {
    /// One of its choices, in English.
    pub fn describe(self, meaning: &str) -> &str {
        match (self, meaning) {
            (Self::Month, "none") => "not a month",
            (Self::Caption, "NEUTRAL") => "nothing about the rows",
            (Self::Caption, "SETTLED") => "the loans are repaid",
            (Self::Caption, "WRITTEN_OFF") => "the loans are written off, sold or paid by others",
            (Self::Caption, "OTHER_PERSON") => "the rows are not about borrowers",
            (Self::Symbol, "SAME_UNIT") => "the list's usual currency, or days",
            (Self::Symbol, "OTHER_UNIT") => "another unit: do not send such numbers",
            _ => meaning,
        }
    }

    pub(super) fn question(self, text: &str) -> String {
        match self {
            Self::Month => format!("Which month is {text}?"),
            Self::Caption => format!("What does the caption {text} say?"),
            Self::Symbol => format!("What does {text} beside a number mean?"),
        }
    }
}
