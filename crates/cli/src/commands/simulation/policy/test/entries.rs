//! The evidence of a case, as lines for the engine's reader. What is reported again and again is written once.

use std::collections::BTreeSet;

use interlock_record::{MemberId, Span};
use interlock_rules::evidence::jsonl::{EvidenceFile, InertLine, time_with_offset};
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Map, Value};

use super::source::{Mistake, Source};

/// How often an entry is repeated at most.
const MAX_TIMES: u32 = 1_000;
const REPEAT: &str = "repeat";

/// The evidence that was read, and on which line of the file each of its own lines is.
pub(super) struct Entries {
    pub evidence: EvidenceFile,
    lines: Vec<u32>,
}

/// An entry that stands for several.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Repeat {
    every: Span,
    times: u32,
}

impl Entries {
    /// Reads the evidence of the case that begins on line `case`.
    pub(super) fn read(source: &Source, case: u32, entries: &[&RawValue]) -> Result<Self, Mistake> {
        if entries.is_empty() {
            return Err((case, "\"evidence\": expected at least one entry".to_owned()));
        }
        let mut text = String::new();
        let mut lines = Vec::new();
        for entry in entries {
            let line = source.line_of(entry);
            for one in each(entry.get()).map_err(|message| (line, message))? {
                // What people spread over several lines is one line to the engine.
                text.extend(
                    one.chars()
                        .map(|c| if c == '\n' || c == '\r' { ' ' } else { c }),
                );
                text.push('\n');
                lines.push(line);
            }
        }
        let evidence = EvidenceFile::parse("", &text)
            .map_err(|error| (lines[error.line as usize - 1], error.message))?;
        Ok(Self { evidence, lines })
    }

    /// The entries that mean nothing among these members, and why.
    pub(super) fn inert(&self, members: &BTreeSet<MemberId>) -> Vec<Mistake> {
        let mut inert: Vec<Mistake> = self
            .evidence
            .inert_lines(members)
            .into_iter()
            .map(|InertLine { number, why }| (self.lines[number as usize - 1], why))
            .collect();
        inert.dedup();
        inert
    }
}

/// The lines that an entry stands for: itself or, with "repeat", as many as that says.
fn each(entry: &str) -> Result<Vec<String>, String> {
    let object = serde_json::from_str::<Map<String, Value>>(entry).ok();
    let Some(mut object) = object.filter(|object| object.contains_key(REPEAT)) else {
        return Ok(vec![entry.to_owned()]);
    };
    let repeat = object.remove(REPEAT).unwrap_or_default();
    let Repeat { every, times } = serde_json::from_value(repeat).map_err(|error| {
        format!("{REPEAT:?}: {error}, as in {{\"every\": \"30d\", \"times\": 12}}")
    })?;
    if !(2..=MAX_TIMES).contains(&times) || every == Span::ZERO {
        let expected = format!("expected a span above 0 and 2 to {MAX_TIMES} times");
        return Err(format!("{REPEAT:?}: {expected}, got {every} and {times}"));
    }
    let mut lines = Vec::new();
    for number in 1..=times {
        lines.push(Value::Object(object.clone()).to_string());
        if let Some(Value::String(id)) = object.get_mut("id") {
            let first = id.strip_suffix(&format!("/{number}")).unwrap_or(id);
            *id = format!("{first}/{}", number + 1);
        }
        for key in ["time", "observed_at", "expires_at"] {
            if let Some(Value::String(time)) = object.get_mut(key)
                // What is no time is refused by the engine's reader.
                && let Ok(at) = time_with_offset(time)
            {
                *time = at.plus(every).to_string();
            }
        }
    }
    Ok(lines)
}
