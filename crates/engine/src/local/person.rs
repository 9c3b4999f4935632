//! The author and the reason of an act. These short texts are stored for good, so they must not
//! contain a borrower's identifier.

use interlock_record::{Country, IdType};
use interlock_types::audit::{AuditRow, MAX_BY_BYTES, MAX_WHY_BYTES, NO_REASON};
use interlock_types::identifiers::refused_identifier;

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
        Self {
            by,
            why,
            uid,
            person: None,
            import: None,
        }
    }

    /// The node itself.
    pub fn node() -> Self {
        Self::account("(node)".to_owned(), None)
    }

    /// The author of an audit entry.
    pub(crate) fn of_entry(entry: AuditRow) -> Self {
        Self {
            person: entry.person,
            ..Self::from_stored(entry.by, entry.why, entry.uid)
        }
    }

    /// The same author with this reason.
    ///
    /// # Errors
    /// [`InvalidActor`].
    pub fn with_reason(self, home: Country, why: &str) -> Result<Self, InvalidActor> {
        check(home, why, MAX_WHY_BYTES).map(|()| Self {
            why: why.to_owned(),
            ..self
        })
    }

    /// Whether even routine writes are audited: a person's, and those with a reason. An import has one
    /// entry for all of its rows.
    pub fn is_always_audited(&self) -> bool {
        self.import.is_none() && (self.person.is_some() || self.gave_reason())
    }

    /// Whether a person has decided on each item of the write. Whoever starts an import has not.
    pub const fn decides_each_item(&self) -> bool {
        self.person.is_some() && self.import.is_none()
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
        return Err(InvalidActor::Length {
            most,
            got: text.len(),
        });
    }
    if text.chars().any(char::is_control) {
        return Err(InvalidActor::Control);
    }
    refused_identifier(home, text).map_or(Ok(()), |found| Err(InvalidActor::Identifier(found)))
}

#[cfg(test)]
mod tests {
    use interlock_types::identifiers::identifier_in;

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
        assert_eq!(
            ok(&"b".repeat(MAX_BY_BYTES), &"w".repeat(MAX_WHY_BYTES)),
            Ok(())
        );
        assert_eq!(ok(&"b".repeat(MAX_BY_BYTES + 1), "w"), Err("by"));
        assert_eq!(ok("li", &"w".repeat(MAX_WHY_BYTES + 1)), Err("why"));
        for empty in ["", " "] {
            assert_eq!(ok(empty, "w"), Err("by"));
            assert_eq!(ok("li", empty), Err("why"));
        }
        assert_eq!(ok("li\n", "w"), Err("by"));
        let (field, error) = Actor::new("li", "id 11010519491231002X", None).expect_err("refused");
        assert_eq!(
            (field, &error),
            ("why", &InvalidActor::Identifier(IdType::IdNumber))
        );
        assert!(
            !error.to_string().contains("110105"),
            "an error does not repeat it: {error}"
        );
    }
}
