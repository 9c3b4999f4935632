//! Removes what differs between any two runs of one program: keys, salts, and the ids that are derived from them.
//!
//! A flag's id is replaced by a description of the flag, so naming the wrong flag is still a difference. Any other id
//! is kept if both runs have it, as with tags and the digests of files, and is otherwise replaced by `<random>`.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use interlock_record::hex;
use serde_json::{Value, json};

use super::compare::matches;
use super::runner::Exchange;

/// The lengths of ids and their abbreviations, in hexadecimal digits.
const ID_DIGITS: [usize; 5] = [8, 12, 16, 32, 64];

/// Values of which only the presence is compared: the field, and a pattern for the call.
const VOLATILE: &[(&str, &str)] = &[
    ("text", "* CreateToken *"),
    ("version", "* GetStatus *"),
    ("newestRules", "* GetStatus *"),
    ("disk", "* GetStatus *"),
    // An encoded audit entry, which contains ids. The decoded fields are beside it.
    ("entry", "*"),
    // After a step of the clocks, a peer's heartbeat races with the next call.
    ("membersUnheard", "*"),
    ("members_unheard", "*"),
    // Derived from a statement's id.
    ("id", "* ListUntold *"),
    // The command estimates these by the system clock.
    ("next_at", "* loan import *"),
    ("done_at", "* loan import *"),
];

/// Lists that are sorted by random ids.
const UNORDERED: &[&str] = &["because", "disputableFlags", "disputable_flags"];

pub(super) fn both(mut transcripts: [Vec<Exchange>; 2]) -> [Vec<Exchange>; 2] {
    let ids = transcripts.each_ref().map(|transcript| {
        let mut ids = Ids::default();
        for exchange in transcript {
            ids.collect(&exchange.answer);
        }
        ids
    });
    for (side, transcript) in transcripts.iter_mut().enumerate() {
        let name = |id: &str| ids[side].name(id, &ids[1 - side]);
        for exchange in transcript {
            rewrite(&exchange.call, &mut exchange.answer, &name);
        }
    }
    transcripts
}

/// An id as commands write it, given as the JSON API writes it.
pub(super) fn id_in_hex(text: &str) -> Option<String> {
    (text.len() == 44 && text.ends_with('='))
        .then(|| STANDARD.decode(text).ok())?
        .map(|it| hex(&it))
}

/// The ids in one transcript.
#[derive(Default)]
struct Ids {
    all: BTreeSet<String>,
    /// The description of each flag, by its id in hexadecimal.
    flags: BTreeMap<String, String>,
}

impl Ids {
    fn collect(&mut self, value: &Value) {
        match value {
            Value::String(text) => self.all.extend(ids_in(text).map(str::to_owned)),
            Value::Array(items) => items.iter().for_each(|it| self.collect(it)),
            Value::Object(fields) => {
                if let Some((id, description)) = flag(value) {
                    self.flags.entry(id).or_insert(description);
                }
                fields.values().for_each(|it| self.collect(it));
            }
            _ => {}
        }
    }

    /// What replaces an id. It includes the length, so that a change of the encoding is a difference.
    fn name(&self, id: &str, other: &Self) -> String {
        if other.all.contains(id) {
            return id.to_owned();
        }
        let digits = id_in_hex(id).unwrap_or_else(|| id.to_owned());
        let flag = self.flags.iter().find(|(id, _)| id.starts_with(&digits));
        format!(
            "<{}/{}>",
            flag.map_or("random", |(_, description)| description),
            id.len()
        )
    }
}

/// The id and the description of a `FlagAccount`.
fn flag(account: &Value) -> Option<(String, String)> {
    let text = |name| account.get(name)?.as_str();
    let (id, subject) = (id_in_hex(text("statement")?)?, text("subject")?);
    Some((
        id,
        format!(
            "flag {} {} on {subject:.4}",
            text("time")?,
            text("caseRef")?
        ),
    ))
}

fn ids_in(text: &str) -> impl Iterator<Item = &str> {
    let words =
        (text.len() >= ID_DIGITS[0]).then(|| text.split(|it: char| !it.is_ascii_alphanumeric()));
    let is_id = |word: &&str| {
        ID_DIGITS.contains(&word.len()) && word.bytes().all(|it| it.is_ascii_hexdigit())
    };
    id_in_hex(text)
        .map(|_| text)
        .into_iter()
        .chain(words.into_iter().flatten().filter(is_id))
}

fn rewrite(call: &str, value: &mut Value, name: &dyn Fn(&str) -> String) {
    match value {
        // The details of journal entries are JSON in a string.
        Value::String(text) if text.starts_with("{\"") && text.ends_with('}') => {
            *value =
                json!({ "embedded": serde_json::from_str::<Value>(text).expect("it is JSON") });
            rewrite(call, value, name);
        }
        // The text form of `next_at` and `done_at`.
        Value::String(text) if text.contains("More will fit by") => {
            *text = text
                .split_inclusive(' ')
                .filter(|word| !word.contains('Z'))
                .collect();
        }
        Value::String(text) => {
            *text = ids_in(text).fold(text.clone(), |text, id| text.replacen(id, &name(id), 1));
        }
        Value::Array(items) => items.iter_mut().for_each(|it| rewrite(call, it, name)),
        Value::Object(fields) => {
            // An error's detail encodes a map in random order. `debug` has the same content.
            if fields.contains_key("debug") {
                fields
                    .entry("value")
                    .and_modify(|it| *it = json!("<volatile>"));
            }
            for (key, field) in fields {
                if VOLATILE
                    .iter()
                    .any(|(name, calls)| name == key && matches(calls, call))
                {
                    *field = json!("<volatile>");
                }
                rewrite(call, field, name);
                if let Value::Array(items) = field
                    && UNORDERED.contains(&key.as_str())
                {
                    items.sort_by_cached_key(Value::to_string);
                }
            }
        }
        _ => {}
    }
}

#[test]
fn random_ids_are_equal_unless_they_name_different_flags() {
    let transcript = |first: u8, withdrawn: u8| {
        let flag = |id: u8, case: &str| json!({ "statement": STANDARD.encode([id; 32]), "subject": "tag", "time": "now", "caseRef": case });
        let line = format!(
            "withdrew {} in {}",
            hex(&[withdrawn; 32]),
            hex(&[first + 2; 32])
        );
        let answer = json!([flag(first, "A"), flag(first + 1, "B"), line]);
        vec![Exchange {
            place: String::new(),
            call: String::new(),
            answer,
        }]
    };
    let [released, today] = both([transcript(10, 10), transcript(20, 20)]);
    assert_eq!(released[0].answer, today[0].answer);
    let [released, today] = both([transcript(10, 10), transcript(20, 21)]);
    assert_ne!(released[0].answer, today[0].answer);
}
