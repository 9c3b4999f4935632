//! Words the policy parser's messages for staff. The parser has only English text, so they are
//! recognised by their phrases. Any other message gets a general sentence.

use interlock_i18n::{Message, msg};

/// How a message begins after its setting, and its variant in the catalogue. The first match counts.
const PHRASES: [(&str, &str); 14] = [
    ("required, but not given", "MISSING"),
    ("unknown key", "UNKNOWN"),
    ("expected a whole number from", "RANGE"),
    ("expected true or false", "BOOLEAN"),
    ("expected a text in quotes", "TEXT"),
    ("expected a list", "LIST"),
    ("expected a duration", "DURATION"),
    ("expected at most", "TOO_MUCH"),
    ("expected each", "REPEATED"),
    ("expected version", "VERSION"),
    ("expected more than the previous", "DAYS"),
    ("expected `", "STEPS"),
    ("expected points, issuers", "EMPTY_RULE"),
    ("expected OBSERVE, REVIEW or", "TOO_MUCH"),
];

pub(super) fn describe(original: &str) -> Message {
    let (setting, rest) = original.split_once(": ").unwrap_or_default();
    let known = PHRASES.iter().find_map(|(start, kind)| Some((*kind, rest.strip_prefix(start)?)));
    let (kind, rest) =
        if setting == "expected TOML" { ("SYNTAX", "") } else { known.unwrap_or_default() };
    let range = rest.split(',').next().unwrap_or_default().trim().replace(" to ", "–");
    msg!(ui_policy_mistake, kind, setting, range)
}
