//! What the values of a coded column can mean.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::fmt;

use interlock_record::{ActivityKind, IdType, Measure};
use interlock_tables::{clean, composed};
use itertools::Itertools as _;

use super::named::named;
use crate::map::field::Field;

/// The code of an empty status or role.
pub const BLANK: &str = "(blank)";
/// The meaning of a value whose rows are refused.
pub(crate) const REFUSE: &str = "REFUSE";
const ROLES: [(Role, &str); 3] = [
    (Role::Borrower, "BORROWER"),
    (Role::Other, "OTHER_PERSON"),
    (Role::Company, "COMPANY"),
];
const MARKS: [(bool, &str); 2] = [(true, "YES"), (false, "NO")];
const CURRENCIES: [(bool, &str); 2] = [(false, "SAME_UNIT"), (true, "OTHER_UNIT")];
const PENDING: &str = "PENDING";

/// What a map says that a value means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CodeMeaning {
    /// One of the column's possible meanings.
    pub code: &'static str,
    /// The least number of days overdue that a status stands for.
    pub days: Option<u16>,
}

/// The meanings of one column's values.
pub(crate) type Codes = BTreeMap<String, CodeMeaning>;

/// Everything that a value says, according to the map or else to a guess.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct CellReading {
    /// Set if it comes from the map. The text is then no number or date, whatever it looks like.
    pub meaning: Option<CodeMeaning>,
    pub status: Option<Status>,
    /// Yes or no.
    pub mark: Option<bool>,
    pub grade: Option<Grade>,
    pub role: Option<Role>,
    pub measure: Option<Measure>,
    pub kind: Option<ActivityKind>,
    pub document: Option<IdType>,
    /// A bit for each [`Fact`].
    pub facts: u16,
}

named! {
    /// The meaning of a value in the status column.
    pub Status {
        /// In arrears.
        Overdue "OVERDUE",
        /// Running, with nothing overdue.
        Current "CURRENT",
        /// Not repaid yet; the days overdue tell the rest.
        Running "RUNNING",
        /// Repaid in full.
        Settled "SETTLED",
        /// Written off.
        WrittenOff "WRITTEN_OFF",
        /// Sold to another creditor.
        Sold "SOLD",
        /// It should never have been reported.
        ReportedInError "REPORTED_IN_ERROR",
        /// Not a loan, such as a declined application: the row is skipped.
        Skip "SKIP",
    }
}

/// What a remark or a mark states.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Fact {
    /// The event of its column is still to come.
    Pending,
    /// Nothing has happened to the loan.
    Normal,
    Repaid,
    /// The loan is sold, written off or paid by somebody else.
    Disposed,
    StillOwed,
    StillOverdue,
    InCollection,
    Extended,
    Impersonated,
    /// The document identifies no borrower.
    Unsupported,
}

named! {
    pub(crate) Grade {
        Normal "NORMAL",
        /// It fits a loan with arrears and one without.
        Neutral "NEUTRAL",
        Impaired "IMPAIRED",
        /// Overdue, or given up.
        Bad "LOSS",
    }
}

/// Whom a row is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Borrower,
    Other,
    Company,
    /// The value may be something else than a role, such as a type of customer.
    Unstated,
}

impl Field {
    /// The meanings of all fields' values.
    pub(crate) fn all_codes() -> Vec<&'static str> {
        Self::ALL
            .into_iter()
            .flat_map(Self::codes)
            .sorted()
            .dedup()
            .collect()
    }

    /// The meanings that its values can have; none unless it is coded.
    pub(crate) fn codes(self) -> Vec<&'static str> {
        let mut codes = match self {
            Self::Status => Status::NAMES.to_vec(),
            Self::ClosedAt => vec![Status::Running.name()],
            Self::Classification => [Grade::NAMES, Status::NAMES].concat(),
            Self::Role => names(&ROLES),
            Self::Measure => Measure::ALL.iter().map(|it| it.name()).collect(),
            Self::Kind => ActivityKind::ALL.iter().map(|it| it.name()).collect(),
            Self::DocumentType => IdType::ALL
                .iter()
                .filter(|it| it.is_document())
                .map(|it| it.name())
                .collect(),
            Self::Sold | Self::WrittenOff => [names(&MARKS), vec![PENDING]].concat(),
            Self::Remark => [
                Status::Settled,
                Status::Overdue,
                Status::WrittenOff,
                Status::Sold,
            ]
            .map(Status::name)
            .to_vec(),
            Self::Settled
            | Self::Recovered
            | Self::Buyer
            | Self::Arrears
            | Self::Extended
            | Self::NotGranted
            | Self::PaidByOther
            | Self::Enforced
            | Self::Impersonated => names(&MARKS),
            Self::Currency => names(&CURRENCIES),
            _ => return Vec::new(),
        };
        codes.push(REFUSE);
        codes
    }
}

impl CodeMeaning {
    pub(crate) const fn of(code: &'static str) -> Self {
        Self { code, days: None }
    }

    /// Whether a loan with this status can be overdue by its days.
    pub(crate) fn is_valid(self) -> bool {
        use Status::{Overdue, Running, Sold, WrittenOff};
        matches!(
            (Status::named(self.code), self.days),
            (_, None) | (Some(Overdue), Some(1..)) | (Some(Running | WrittenOff | Sold), _)
        )
    }
}

impl CellReading {
    pub(crate) fn of(meaning: CodeMeaning) -> Self {
        let code = meaning.code;
        let status = Status::named(code);
        let reading = Self {
            meaning: Some(meaning),
            status,
            mark: by_name(&MARKS, code).or(by_name(&CURRENCIES, code)),
            grade: Grade::named(code).or(status.map(Grade::of)),
            role: by_name(&ROLES, code),
            measure: code.parse().ok(),
            kind: code.parse().ok(),
            document: code.parse().ok(),
            ..Self::default()
        };
        reading.with([(Fact::Pending, code == PENDING)])
    }

    /// A remark or a heading that gives its loans this status.
    pub(crate) fn of_remark(code: &'static str) -> Self {
        let status = Status::named(code);
        Self {
            meaning: Some(CodeMeaning::of(code)),
            ..Self::default()
        }
        .with([
            (Fact::Repaid, status == Some(Status::Settled)),
            (Fact::StillOwed, status == Some(Status::Overdue)),
            (Fact::StillOverdue, status == Some(Status::Overdue)),
            (
                Fact::Disposed,
                matches!(status, Some(Status::WrittenOff | Status::Sold)),
            ),
        ])
    }

    /// Adds the facts that hold.
    pub(crate) fn with<const N: usize>(self, facts: [(Fact, bool); N]) -> Self {
        let add = |all, (fact, holds)| all | (u16::from(holds) << fact as u16);
        Self {
            facts: facts.into_iter().fold(self.facts, add),
            ..self
        }
    }

    pub(crate) const fn says(&self, fact: Fact) -> bool {
        self.facts & (1 << fact as u16) != 0
    }

    /// The days overdue that the map gives a status.
    pub(crate) fn days(&self) -> Option<u16> {
        self.meaning?.days
    }

    /// Whether it is a status that needs a column of days overdue.
    pub(crate) fn lacks_days(&self) -> bool {
        matches!(self.status, Some(Status::Running | Status::Overdue)) && self.days().is_none()
    }

    /// How a map would say it, for a column of this field.
    pub(crate) fn in_map(&self, field: Field) -> Option<CodeMeaning> {
        let mark = self.mark.or(self.says(Fact::Normal).then_some(false));
        let code = match field {
            _ if self.meaning.is_some() => return self.meaning,
            Field::Status => self.status?.name(),
            Field::ClosedAt => matches!(self.status?, Status::Running | Status::Current)
                .then_some(Status::Running.name())?,
            Field::Classification => match self.status {
                None if self.says(Fact::Disposed) => Grade::Bad.name(),
                None | Some(Status::Current) => self.grade?.name(),
                Some(status) => status.name(),
            },
            Field::Role => name_of(&ROLES, &self.role?)?,
            Field::Measure => self.measure?.name(),
            Field::Kind => self.kind?.name(),
            Field::DocumentType if self.says(Fact::Unsupported) => REFUSE,
            Field::DocumentType => self.document?.name(),
            Field::Currency => name_of(&CURRENCIES, &mark?)?,
            Field::Sold | Field::WrittenOff if self.says(Fact::Pending) => PENDING,
            Field::Arrears => name_of(&MARKS, &mark.or(self.grade.map(Grade::is_bad))?)?,
            _ => name_of(&MARKS, &mark?)?,
        };
        Some(CodeMeaning::of(code))
    }
}

impl Grade {
    pub(crate) const fn of(status: Status) -> Self {
        match status {
            Status::Current => Self::Normal,
            Status::Overdue | Status::WrittenOff | Status::Sold => Self::Bad,
            Status::Running | Status::Settled | Status::Skip | Status::ReportedInError => {
                Self::Neutral
            }
        }
    }

    pub(crate) const fn is_bad(self) -> bool {
        matches!(self, Self::Impaired | Self::Bad)
    }
}

/// The meaning of a value. It may be saved differently from its entry, unless that fits two meanings.
pub(crate) fn look_up(codes: &Codes, text: &str) -> Option<CodeMeaning> {
    codes.get(text).copied().or_else(|| {
        let key = plain(text);
        let alike = codes.iter().filter(|(it, _)| plain(it) == key);
        alike.map(|(_, it)| *it).all_equal_value().ok()
    })
}

/// What the phrases in a remark say. One that is part of another does not count, as "paid" in "not paid".
pub(crate) fn look_up_phrases(codes: &Codes, remark: &str) -> Option<CellReading> {
    let remark = LazyCell::new(|| composed(remark).to_lowercase());
    // Chinese has no spaces between its words.
    let is_letter = |it: char| it.is_alphabetic() && it.len_utf8() <= 2;
    let has = |text: &str, phrase: &str| {
        text.match_indices(phrase).any(|(at, _)| {
            !((phrase.starts_with(is_letter) && text[..at].ends_with(is_letter))
                || (phrase.ends_with(is_letter)
                    && text[at + phrase.len()..].starts_with(is_letter)))
        })
    };

    // A longer word for a debt may be inflected, whereas a prefix may deny a repayment.
    let is_found = |(phrase, code): &(String, &str)| {
        if phrase.len() > 4 && *code != Status::Settled.name() {
            remark.contains(phrase)
        } else {
            has(&remark, phrase)
        }
    };

    let found: Vec<_> = codes
        .iter()
        .map(|it| (it.0.to_lowercase(), it.1.code))
        .filter(is_found)
        .collect();

    let whole = found.iter().filter(|it| {
        !found
            .iter()
            .any(|other| other.0 != it.0 && has(&other.0, &it.0))
    });
    let facts = whole
        .clone()
        .fold(0, |all, it| all | CellReading::of_remark(it.1).facts);
    whole.max_by_key(|it| it.1 == REFUSE).map(|it| CellReading {
        facts,
        ..CellReading::of_remark(it.1)
    })
}

/// A code without case, spaces, hyphens between words, and the zeros that spreadsheets add and
/// drop. Signs stay, and so does the hyphen of a range.
fn plain(code: &str) -> String {
    let code = composed(&clean(code)).to_lowercase().replace('−', "-");
    let code = code.replace(|it: char| it.is_whitespace() || it == '_', "");
    if code.bytes().all(|it| it == b'-') {
        return String::new();
    }
    let whole = [".0", ".00", ",0", ",00"]
        .iter()
        .find_map(|it| code.strip_suffix(it));
    if let Ok(number) = whole.unwrap_or(&code).parse::<i64>() {
        return number.to_string();
    }
    let joins_words = |at: usize| {
        let sides = code[..at]
            .chars()
            .next_back()
            .zip(code[at + 1..].chars().next());
        sides.is_some_and(|(left, right)| !(left.is_numeric() && right.is_numeric()))
    };
    code.char_indices()
        .filter(|(at, it)| *it != '-' || !joins_words(*at))
        .map(|it| it.1)
        .collect()
}

fn names<T>(table: &[(T, &'static str)]) -> Vec<&'static str> {
    table.iter().map(|it| it.1).collect()
}

fn by_name<T: Copy>(table: &[(T, &str)], name: &str) -> Option<T> {
    table.iter().find(|it| it.1 == name).map(|it| it.0)
}

fn name_of<T: PartialEq>(table: &[(T, &'static str)], value: &T) -> Option<&'static str> {
    table.iter().find(|it| it.0 == *value).map(|it| it.1)
}

impl fmt::Display for CodeMeaning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code)?;
        self.days.map_or(Ok(()), |days| write!(f, ", {days} days"))
    }
}
