//! What happened on a network, step by step: as a digest always, as text where that is asked for.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use interlock_engine::ledger::Changes;
use interlock_engine::replica::{Effect, Input, JournalEntry};
use interlock_record::{MemberId, Time};

/// What happened so far. Two runs that did the same have the same digest, on every machine; it is no
/// proof against anybody who wants two runs to have the same.
#[derive(Debug, Clone)]
pub struct Trace {
    lanes: [u64; 2],
    steps: u64,
    text: Option<String>,
}

impl Default for Trace {
    fn default() -> Self {
        Self {
            lanes: [0x243f_6a88_85a3_08d3, 0x1319_8a2e_0370_7344],
            steps: 0,
            text: None,
        }
    }
}

impl Trace {
    /// A trace that is written down as text, too: a line a step, and the journals.
    pub fn in_words() -> Self {
        Self {
            text: Some(String::new()),
            ..Self::default()
        }
    }

    /// A digest of every step: when, where, what it changed and how much it had done.
    pub const fn digest(&self) -> u128 {
        (self.lanes[0] as u128) << 64 | self.lanes[1] as u128
    }

    /// How many steps there were.
    pub const fn steps(&self) -> u64 {
        self.steps
    }

    /// The text, where it is written.
    pub fn text(&self) -> Option<&str> {
        self.text.as_deref()
    }

    /// Notes something that was done to the network.
    pub fn note(&mut self, at: Time, what: &str) {
        self.fold(at.micros().cast_unsigned());
        self.fold_bytes(what.as_bytes());
        if let Some(text) = &mut self.text {
            let _ = writeln!(text, "{at} {what}");
        }
    }

    /// What a step is given, in words, if anybody wants to know.
    pub(super) fn words(&self, inputs: &[Input]) -> Option<String> {
        self.text.as_ref()?;
        let mut words = String::new();
        for input in inputs {
            let _ = match input {
                Input::Records { from, records } => {
                    write!(words, " {} records of {from}", records.len())
                }
                Input::Frontier {
                    from,
                    heads,
                    extent,
                    ..
                } => {
                    write!(words, " {} heads of {from} ({extent:?})", heads.len())
                }
                Input::Write { request, .. } => {
                    write!(words, " {} to publish", request.write.items())
                }
                Input::Forks { from, forks } => write!(words, " {} forks of {from}", forks.len()),
                Input::ApplyCharter { .. } | Input::Charters { .. } => write!(words, " charters"),
                other => write!(words, " {other:?}"),
            };
        }
        Some(words)
    }

    pub(super) fn step(
        &mut self,
        at: Time,
        member: MemberId,
        words: Option<&str>,
        (changes, effects): (&Changes, &[Effect]),
    ) {
        self.steps += 1;
        self.fold(at.micros().cast_unsigned());
        self.fold_bytes(member.as_str().as_bytes());
        self.fold(effects.len() as u64);
        for (column, key, value) in changes.iter() {
            self.fold(column as u64);
            self.fold_bytes(key);
            self.fold_bytes(value.unwrap_or_default());
        }
        let (Some(text), Some(words)) = (&mut self.text, words) else {
            return;
        };
        let mut rows: BTreeMap<&str, u32> = BTreeMap::new();
        for (column, ..) in changes.iter() {
            *rows.entry(column.name()).or_default() += 1;
        }
        let rows: Vec<String> = rows
            .into_iter()
            .map(|(column, count)| format!("{count} {column}"))
            .collect();
        let _ = writeln!(text, "{at} {member}:{words} -> {}", rows.join(", "));
    }

    /// Adds a member's journal to the text, if there is one.
    pub(super) fn journal(&mut self, member: MemberId, events: &[JournalEntry]) {
        let Some(text) = &mut self.text else { return };
        for JournalEntry {
            number,
            recorded_at,
            event,
            ..
        } in events
        {
            let _ = writeln!(
                text,
                "journal of {member} {number}: {recorded_at} {event:?}"
            );
        }
    }

    fn fold(&mut self, word: u64) {
        // Two multiplicative hashes of odd constants, each turned so that high bits come down.
        let [a, b] = self.lanes;
        self.lanes = [
            (a ^ word)
                .wrapping_mul(0x9e37_79b9_7f4a_7c15)
                .rotate_left(29),
            (b.rotate_left(17) ^ word).wrapping_mul(0xd6e8_feb8_6659_fd93),
        ];
    }

    fn fold_bytes(&mut self, bytes: &[u8]) {
        self.fold(bytes.len() as u64);
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.fold(u64::from_le_bytes(word));
        }
    }
}
