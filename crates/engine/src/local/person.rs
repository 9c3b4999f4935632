//! The author and the reason of an act. These short texts are stored for good, so they must not
//! contain a borrower's identifier.

use interlock_record::{Country, IdType, find_identifier_in, has_card_check_digit, normalise};

use crate::ledger::rows::AuditRow;

/// The longest name of a person, in bytes.
pub const MAX_BY_BYTES: usize = 64;
/// The longest reason for an act, in bytes.
pub const MAX_WHY_BYTES: usize = 512;

/// The reason recorded when the caller gave none.
const NO_REASON: &str = "(no reason given)";

/// The author of an act, and the reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Actor {
    by: String,
    why: String,
    uid: Option<u32>,
    /// The person whom the node has authenticated. `None` for backends, unmarked tokens and system users.
    pub person: Option<String>,
    /// The import that the write belongs to.
    pub import: Option<u64>,
}

/// Why a name or a reason is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidActor {
    /// It is empty or too long.
    #[error("expected 1 to {most} bytes, got {got}")]
    Length {
        /// How long it may be.
        most: usize,
        /// How long it is.
        got: usize,
    },
    /// It has a line break or another control character.
    #[error("expected text without control characters")]
    Control,
    /// It contains a borrower's identifier.
    #[error(
        "expected no identifier of a borrower, but its digits are a valid {0}: it would be stored permanently, so name the case instead"
    )]
    Identifier(IdType),
}

impl Actor {
    /// As [`Self::new_in`] China, where the most texts are refused.
    ///
    /// # Errors
    /// As [`Self::new_in`].
    pub fn new(
        by: &str,
        why: &str,
        uid: Option<u32>,
    ) -> Result<Self, (&'static str, InvalidActor)> {
        Self::new_in(Country::CHINA, by, why, uid)
    }

    /// Checks a name and a reason at a node in `home`. `uid` is the user id of the calling process.
    ///
    /// # Errors
    /// The name of the field that is wrong, and what is wrong with it.
    pub fn new_in(
        home: Country,
        by: &str,
        why: &str,
        uid: Option<u32>,
    ) -> Result<Self, (&'static str, InvalidActor)> {
        check(home, by, MAX_BY_BYTES).map_err(|error| ("by", error))?;
        check(home, why, MAX_WHY_BYTES).map_err(|error| ("why", error))?;
        Ok(Self::from_stored(by.to_owned(), why.to_owned(), uid))
    }

    /// The token or system user behind a request that names no person. An operator chose that name,
    /// so it is not checked.
    pub fn account(name: String, uid: Option<u32>) -> Self {
        Self::from_stored(name, NO_REASON.to_owned(), uid)
    }

    /// Restores a stored value.
    pub(crate) const fn from_stored(by: String, why: String, uid: Option<u32>) -> Self {
        Self { by, why, uid, person: None, import: None }
    }

    /// The node itself.
    pub fn node() -> Self {
        Self::account("(node)".to_owned(), None)
    }

    /// The author of an audit entry.
    pub(crate) fn of_entry(entry: AuditRow) -> Self {
        Self { person: entry.person, ..Self::from_stored(entry.by, entry.why, entry.uid) }
    }

    /// The same author with this reason.
    ///
    /// # Errors
    /// [`InvalidActor`].
    pub fn with_reason(self, home: Country, why: &str) -> Result<Self, InvalidActor> {
        check(home, why, MAX_WHY_BYTES).map(|()| Self { why: why.to_owned(), ..self })
    }

    /// Whether even routine writes are audited: a person's, and those with a reason. An import has one
    /// entry for all of its rows.
    pub fn is_always_audited(&self) -> bool {
        self.import.is_none() && (self.person.is_some() || self.gave_reason())
    }

    /// Whether the request gave a reason, as people do and backends do not.
    pub fn gave_reason(&self) -> bool {
        self.why != NO_REASON
    }

    /// Who.
    pub fn by(&self) -> &str {
        &self.by
    }

    /// Why.
    pub fn why(&self) -> &str {
        &self.why
    }

    /// The user id of the machine under which the call came.
    pub const fn uid(&self) -> Option<u32> {
        self.uid
    }
}

fn check(home: Country, text: &str, most: usize) -> Result<(), InvalidActor> {
    if text.trim().is_empty() || text.len() > most {
        return Err(InvalidActor::Length { most, got: text.trim().len().max(text.len()) });
    }
    if text.chars().any(char::is_control) {
        return Err(InvalidActor::Control);
    }
    refused_identifier(home, text).map_or(Ok(()), |found| Err(InvalidActor::Identifier(found)))
}

/// The kind of identifier for which a node in `home` refuses a name or a reason. Outside China, many local numbers and
/// amounts would match the wide patterns of [`identifier_in`].
pub fn refused_identifier(home: Country, text: &str) -> Option<IdType> {
    if home == Country::CHINA {
        return identifier_in(text);
    }
    let find = |text: &str| find_identifier_in(home, text);
    find(text).or_else(|| find_in_runs(text, find))
}

/// Finds an identifier in a text and returns its kind: an identity number, a bank card or a Chinese
/// mobile number, also with blanks or dashes inside, or in full-width digits.
///
/// One in ten runs of digits that are as long as a card number has a valid check digit by chance,
/// and is taken for one.
pub fn identifier_in(text: &str) -> Option<IdType> {
    find_in_runs(text, identifier_of)
}

fn find_in_runs(text: &str, find: impl Fn(&str) -> Option<IdType>) -> Option<IdType> {
    let narrow: Vec<char> = text.chars().map(narrowed).collect();
    [Gaps::End, Gaps::Bridge]
        .into_iter()
        .flat_map(|gaps| runs(&narrow, gaps))
        .find_map(|run| find(&run))
}

/// Whether a blank or a dash between digits ends a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Gaps {
    End,
    Bridge,
}

/// The ordinary form of a full-width digit, letter or blank.
fn narrowed(c: char) -> char {
    match c {
        '\u{ff10}'..='\u{ff19}' | '\u{ff38}' | '\u{ff58}' | '\u{ff0d}' => {
            char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c)
        }
        '\u{3000}' => ' ',
        _ => c,
    }
}

/// Every run of digits, with a following `X` if there is one.
fn runs(text: &[char], gaps: Gaps) -> Vec<String> {
    let mut runs = Vec::new();
    let mut run = String::new();
    for (at, c) in text.iter().enumerate() {
        let next_is_digit = text.get(at + 1).is_some_and(char::is_ascii_digit);
        if c.is_ascii_digit() {
            run.push(*c);
        } else if matches!(c, 'x' | 'X') && !run.is_empty() {
            run.push('X');
            runs.push(std::mem::take(&mut run));
        } else if !(gaps == Gaps::Bridge && matches!(c, ' ' | '-') && next_is_digit) {
            runs.push(std::mem::take(&mut run));
        }
    }
    runs.push(run);
    runs.retain(|run| !run.is_empty());
    runs
}

fn identifier_of(run: &str) -> Option<IdType> {
    let valid = |id_type, text: &str| {
        normalise(id_type, text, id_type.since_rules()).is_ok().then_some(id_type)
    };
    let windows = |length: usize| {
        (0..=run.len().saturating_sub(length)).filter_map(move |from| run.get(from..from + length))
    };
    windows(18)
        .chain(windows(15))
        .find_map(|window| valid(IdType::IdNumber, window))
        .or_else(|| {
            let digits = run.trim_end_matches('X');
            has_card_check_digit(digits).then(|| valid(IdType::BankCard, digits)).flatten()
        })
        .or_else(|| {
            // With or without the prefix 86; other lengths are no mobile number.
            let is_mobile = matches!(run.len(), 11 | 13) && !run.starts_with('0');
            is_mobile.then(|| valid(IdType::Phone, run)).flatten()
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_outside_china_may_contain_local_numbers_but_no_card() {
        let is_accepted = |home, why| Actor::new_in(home, "li", why, None).is_ok();
        for why in ["limit Rp 15000000000", "not 9901011503020001"] {
            assert!(is_accepted(Country::INDONESIA, why) && !is_accepted(Country::CHINA, why));
        }
        assert!(!is_accepted(Country::INDONESIA, "card 5555 5555 5555 4444"));
    }

    #[test]
    fn identifiers_are_found_however_they_are_written() {
        // Made up; the check digits are right.
        for (text, expected) in [
            ("11010519491231002X", IdType::IdNumber),
            ("his id is 11010519491231002x, seen", IdType::IdNumber),
            ("id11010519491231002X!", IdType::IdNumber),
            ("110105 19491231 002X", IdType::IdNumber),
            ("１１０１０５１９４９１２３１００２Ｘ", IdType::IdNumber),
            ("7711010519491231002X", IdType::IdNumber),
            ("old form 110105491231002", IdType::IdNumber),
            ("card 4539 1488 0343 6467", IdType::BankCard),
            ("card 4539-1488-0343-6467.", IdType::BankCard),
            ("3 4539148803436467", IdType::BankCard),
            ("called 13800138000 twice", IdType::Phone),
            ("called 138-0013-8000 twice", IdType::Phone),
            ("called 8613800138000", IdType::Phone),
        ] {
            assert_eq!(identifier_in(text), Some(expected), "{text}");
        }
        for text in [
            "",
            "case 2041 of 2026-03-01",
            "ticket 4539148803436468",
            "11010519491331002X has no such month",
            "call 10086 or 400-123-4567",
            "张三的案子 C-2041",
        ] {
            assert_eq!(identifier_in(text), None, "{text}");
        }
    }

    #[test]
    fn names_and_grounds_have_a_length() {
        let ok = |by: &str, why: &str| Actor::new(by, why, None).map(|_| ()).map_err(|(f, _)| f);
        assert_eq!(ok("li", "w"), Ok(()));
        assert_eq!(ok(&"b".repeat(MAX_BY_BYTES), &"w".repeat(MAX_WHY_BYTES)), Ok(()));
        assert_eq!(ok(&"b".repeat(MAX_BY_BYTES + 1), "w"), Err("by"));
        assert_eq!(ok("li", &"w".repeat(MAX_WHY_BYTES + 1)), Err("why"));
        for empty in ["", " "] {
            assert_eq!(ok(empty, "w"), Err("by"));
            assert_eq!(ok("li", empty), Err("why"));
        }
        assert_eq!(ok("li\n", "w"), Err("by"));
        let (field, error) = Actor::new("li", "id 11010519491231002X", None).expect_err("refused");
        assert_eq!((field, &error), ("why", &InvalidActor::Identifier(IdType::IdNumber)));
        assert!(!error.to_string().contains("110105"), "an error does not repeat it: {error}");
    }
}
