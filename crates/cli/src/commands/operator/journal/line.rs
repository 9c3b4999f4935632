//! One journal entry as text: what people look for first stands first.

use interlock_admin::times::{LocalTime, time, with_local_times};
use interlock_admin::wording::{counted, or_dash, printable, short};
use interlock_client::view::Scope;
use interlock_wire::v1;
use itertools::Itertools as _;
use serde::Serialize;
use serde_json::{Map, Value};
use unicode_width::UnicodeWidthStr as _;

use crate::table::wrapped;

/// How many columns most names of kinds take.
const KIND_WIDTH: usize = 18;
/// How far the second line of an entry is set in.
const INDENT: &str = "    ";

/// An entry; its fields are those of the JSON.
#[derive(Debug, Serialize)]
pub(super) struct Line {
    number: u64,
    recorded_at: Option<LocalTime>,
    kind: String,
    detail: Value,
    cursor: String,
}

impl From<v1::WatchJournalResponse> for Line {
    fn from(entry: v1::WatchJournalResponse) -> Self {
        Self {
            number: entry.number,
            recorded_at: time(entry.recorded_at),
            kind: entry.kind,
            detail: serde_json::from_str(&entry.detail).unwrap_or_default(),
            cursor: entry.cursor,
        }
    }
}

impl Line {
    /// When, what kind, about whom; then from what to what and why, as far as it fits. An ellipsis stands for the rest.
    pub(super) fn text(&self, columns: Option<usize>) -> String {
        let Value::Object(detail) = &self.detail else {
            return self.head("");
        };
        let mut text = self.head(&about(detail));
        let mut phrases = phrases(detail).into_iter().peekable();
        let Some(first) = phrases.next() else {
            return text;
        };
        let columns = columns.unwrap_or(usize::MAX);
        let is_short = text.width() + "  ".len() + first.width() <= columns;
        text.push_str(if is_short { "  " } else { "\n" });
        // What comes next is measured on the last line.
        let mut last = if is_short {
            std::mem::take(&mut text)
        } else {
            INDENT.to_owned()
        };
        last.push_str(&first);
        while let Some(phrase) = phrases.next() {
            let more = if phrases.peek().is_some() { " …" } else { "" };
            if last.width() + ", ".len() + phrase.width() + more.width() > columns {
                last.push_str(" …");
                break;
            }
            last = format!("{last}, {phrase}");
        }
        text + &last
    }

    /// The same with all there is, on as many lines as it takes.
    pub(super) fn with_details(&self, columns: Option<usize>) -> String {
        let text = self.head("");
        let Value::Object(detail) = &self.detail else {
            return text;
        };
        let all = detail.iter().filter(|(_, value)| !is_nothing(value));
        let mut all = all.map(|(key, value)| {
            let text = match value {
                Value::Array(values) => values.iter().map(plain).join(" "),
                value => plain(value),
            };
            format!("{key} {}", printable(&text))
        });
        match columns {
            None => format!("{text}  {}", all.join("  ")),
            Some(columns) => {
                let lines = all.flat_map(|one| wrapped(&one, columns.saturating_sub(INDENT.len())));
                let lines = lines.map(|line| format!("\n{INDENT}{line}")).join("");
                format!("{text}  entry {}{lines}", self.number)
            }
        }
    }

    fn head(&self, about: &str) -> String {
        let at = or_dash(self.recorded_at);
        let width = LocalTime::columns();
        let text = format!("{at:<width$}  {:<KIND_WIDTH$}  {about}", self.kind);
        text.trim_end().to_owned()
    }
}

/// Whether a value says nothing.
fn is_nothing(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Array(values) => values.is_empty(),
        Value::String(text) => text.is_empty(),
        _ => false,
    }
}

/// Whom it is about, or which record or statement.
fn about(detail: &Map<String, Value>) -> String {
    let text = |key| detail.get(key).filter(|value| !is_nothing(value)).map(word);
    match (text("subject"), text("feed"), text("sequence")) {
        (Some(subject), ..) => subject,
        (None, Some(feed), Some(sequence)) => format!("{feed} #{sequence}"),
        (None, Some(feed), None) => feed,
        (None, None, _) => text("statement").unwrap_or_default(),
    }
}

/// What became of it, and why: what matters most comes first.
fn phrases(detail: &Map<String, Value>) -> Vec<String> {
    const ORDER: [&str; 25] = [
        "measure",
        "customer",
        "version",
        "end",
        "code",
        "reason",
        "issuer",
        "until",
        "deadline",
        "because",
        "scope",
        "corrects",
        "flags",
        "entries",
        "records",
        "rivals",
        "backup",
        "made_at",
        "committed_at",
        "erased",
        "given_up",
        "time",
        "before",
        "audit",
        "kind",
    ];

    let measures = match (detail.get("from"), detail.get("to")) {
        (Some(from), Some(to)) => Some(format!("{} -> {}", word(from), word(to))),
        (Some(from), None) => Some(format!("from record {} on", word(from))),
        _ => None,
    };
    let others = ORDER.iter().filter_map(|key| {
        let value = detail.get(*key).filter(|value| !is_nothing(value))?;
        // The entry's own kind says it.
        let is_told = *key == "kind" && detail.contains_key("statement");
        if is_told { None } else { phrase(key, value) }
    });
    measures.into_iter().chain(others).collect()
}

fn phrase(key: &str, value: &Value) -> Option<String> {
    let text = word(value);
    let number = value.as_u64().unwrap_or_default();
    let several = value.as_array().map(Vec::len);
    Some(match (key, several) {
        ("because", Some(flags)) => counted(flags, "flag"),
        ("rivals", Some(rivals)) => counted(rivals, "rival"),
        ("scope", _) if text != Scope::Own.name() => return None,
        ("scope", _) => "own".to_owned(),
        ("corrects", _) if number == 0 => return None,
        ("corrects", _) => format!("corrects entry {number}"),
        ("customer" | "version" | "backup" | "until" | "audit", _) => format!("{key} {text}"),
        ("issuer", _) => format!("of {text}"),
        ("deadline", _) => format!("to be answered until {text}"),
        ("flags", _) => counted(number, "flag"),
        ("entries", _) => counted(number, "journal entry"),
        ("records", _) => counted(number, "record"),
        ("erased", _) => format!("{number} erased"),
        ("made_at" | "time", _) => format!("made at {text}"),
        ("committed_at", _) => format!("committed until {text}"),
        ("before", _) => format!("after version {text}"),
        ("given_up", _) => "gives up records that it has signed".to_owned(),
        _ => text,
    })
}

/// A value without quotes. A time is in the reader's time zone.
fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => with_local_times(text),
        value => value.to_string(),
    }
}

/// A value without quotes, times as they are shown there; of an id the first digits.
fn word(value: &Value) -> String {
    let text = plain(value);
    let is_id = text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_id {
        short(&text)
    } else {
        printable(&text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(kind: &str, detail: Value) -> Line {
        let recorded_at = "2026-01-01T00:00:00Z".parse().ok().map(LocalTime);
        let kind = kind.to_owned();
        Line {
            number: 7,
            recorded_at,
            kind,
            detail,
            cursor: "c.7".to_owned(),
        }
    }

    fn decided() -> Line {
        let detail = serde_json::json!({
            "arrivals": 6, "at": "2026-01-01T00:00:00Z", "because": ["cd".repeat(32), "ef".repeat(32)], "corrects": 0,
            "from": "REVIEW", "frontier_digest": "12".repeat(32), "scope": "CONSORTIUM", "subject": "ab".repeat(32),
            "to": "FREEZE",
        });
        line("DECISION_EFFECTIVE", detail)
    }

    #[test]
    fn an_entry_says_when_whom_from_what_to_what_and_why() {
        let text = decided().text(None);
        let expected = "2026-01-01T00:00:00Z         DECISION_EFFECTIVE  abababababab  REVIEW -> FREEZE, 2 flags";
        assert_eq!(text, expected);
        let cases = [
            (
                "DISPUTE_OPENED",
                serde_json::json!({"subject": "ab".repeat(32), "issuer": "acme", "reason": "OVERDUE", "since": "x", "deadline": "2026-02-01T00:00:00Z"}),
                "abababababab  OVERDUE, of acme, to be answered until 2026-02-01T00:00:00Z",
            ),
            (
                "FEED_VOID",
                serde_json::json!({"feed": "mallory/1", "from": 3}),
                "mallory/1  from record 3 on",
            ),
            (
                "COMMITS_LOST",
                serde_json::json!({"entries": 1, "records": 2, "committed_at": null}),
                "  1 journal entry, 2 records",
            ),
            (
                "FLAG_ACCEPTED",
                serde_json::json!({"kind": "flag", "statement": "1", "subject": null, "feed": "acme/1", "sequence": 4}),
                "acme/1 #4",
            ),
        ];
        for (kind, detail, expected) in cases {
            let text = line(kind, detail).text(None);
            assert!(text.ends_with(expected), "{text}");
        }
    }

    #[test]
    fn an_entry_keeps_to_the_line_and_details_show_the_rest() {
        let text = decided().text(Some(80));
        assert!(
            text.ends_with("REVIEW -> FREEZE …") && text.lines().count() == 1,
            "{text}"
        );
        let narrow = decided().text(Some(70));
        assert!(
            narrow.ends_with("\n    REVIEW -> FREEZE, 2 flags"),
            "{narrow}"
        );
        let details = decided().with_details(Some(80));
        assert!(
            details.contains(&format!("\n    subject {}\n", "ab".repeat(32))),
            "{details}"
        );
        assert!(details.lines().all(|line| line.len() <= 80), "{details}");
    }
}
