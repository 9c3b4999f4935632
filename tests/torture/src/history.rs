//! What callers asked for, and what they were answered.

use std::io::Write as _;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use interlock_record::{StatementId, hex};
use interlock_trials::dice::Dice;
use interlock_wire::v1::{self, subject::By};
use serde::Serialize;
use sha2::{Digest as _, Sha256};

use crate::consent::NOTICE;
use crate::figures::{Figure, Figures};

/// A flag as a caller asks for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Flag {
    /// The number of the subject.
    pub subject: u64,
    /// [`v1::Reason`].
    pub reason: i32,
    /// [`v1::Severity`].
    pub severity: i32,
    /// Percent.
    pub confidence: u32,
}

/// What a call writes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub enum Write {
    /// Raises flags, all or none.
    Flags(Vec<Flag>),
    /// Withdraws a flag that was acknowledged.
    Withdrawal(StatementId),
}

/// What the caller knows of its write.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub enum Outcome {
    /// It is written: these statements.
    Acknowledged(Vec<StatementId>),
    /// It is not written, for this reason.
    Refused(String),
    /// It may be written: the node was gone before it answered.
    Unknown,
}

/// One call, with all its tries.
#[derive(Debug, Clone, Serialize)]
pub struct Call {
    /// The index of the node.
    pub node: usize,
    /// What it writes.
    pub write: Write,
    /// How often it was tried, each time with the same idempotency key.
    pub tries: u32,
    /// How many of these got no answer.
    pub unanswered: u32,
    /// When it began.
    #[serde(skip)]
    pub begun: Instant,
    /// How long it took with all its tries.
    pub took: Duration,
    /// What came of it.
    pub outcome: Outcome,
    /// How often it was sent again after it was acknowledged.
    pub repeats: u32,
}

/// All calls, by their numbers, and what callers saw that must not be.
#[derive(Debug, Default)]
pub struct History {
    calls: Mutex<Vec<Call>>,
    wrong: Mutex<Vec<String>>,
    figures: Mutex<Figures>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl History {
    /// A call begins; its number.
    pub fn begin(&self, node: usize, write: Write) -> usize {
        let mut calls = lock(&self.calls);
        let outcome = Outcome::Unknown;
        let begun = Instant::now();
        let took = Duration::ZERO;
        calls.push(Call {
            node,
            write,
            tries: 0,
            unanswered: 0,
            begun,
            took,
            outcome,
            repeats: 0,
        });
        calls.len() - 1
    }

    /// A call has ended.
    pub fn end(&self, number: usize, (tries, unanswered): (u32, u32), outcome: Outcome) {
        let call = &mut lock(&self.calls)[number];
        call.tries = tries;
        call.unanswered = unanswered;
        call.outcome = outcome;
        call.took = call.begun.elapsed();
    }

    /// An acknowledged call was sent again.
    pub fn repeat(&self, number: usize) {
        lock(&self.calls)[number].repeats += 1;
    }

    /// Any earlier call to a node that was acknowledged, with its number.
    pub fn any_acknowledged(&self, node: usize, dice: &mut Dice) -> Option<(usize, Call)> {
        let calls = lock(&self.calls);
        let start = usize::try_from(dice.below(calls.len() as u64)).ok()?;
        let numbered = (start..calls.len()).map(|number| (number, &calls[number]));
        let found = |(_, call): &(usize, &Call)| {
            call.node == node && matches!(call.outcome, Outcome::Acknowledged(_))
        };
        numbered
            .into_iter()
            .find(found)
            .map(|(number, call)| (number, call.clone()))
    }

    /// Notes something that must not be.
    pub fn wrong(&self, what: String) {
        lock(&self.wrong).push(what);
    }

    /// Adds to a count.
    pub fn add(&self, figure: Figure, count: u64) {
        lock(&self.figures).add(figure, count);
    }

    /// Counts something that a caller has done, and keeps the longest time that it took.
    pub fn count(&self, count: Figure, longest: Figure, took: Duration) {
        let mut figures = lock(&self.figures);
        figures.add(count, 1);
        figures.at_least(longest, took.as_millis());
    }

    /// What callers have counted.
    pub fn figures(&self) -> Figures {
        lock(&self.figures).clone()
    }

    /// All that must not be.
    pub fn all_wrong(&self) -> Vec<String> {
        lock(&self.wrong).clone()
    }

    /// All calls so far.
    pub fn calls(&self) -> Vec<Call> {
        lock(&self.calls).clone()
    }

    /// Writes all calls into a file, a line of JSON each.
    ///
    /// # Errors
    /// When it cannot be written.
    pub fn save(&self, path: &Path) -> anyhow::Result<()> {
        let mut file = std::io::BufWriter::new(std::fs::File::create(path)?);
        for call in lock(&self.calls).iter() {
            serde_json::to_writer(&mut file, call)?;
            file.write_all(b"\n")?;
        }
        Ok(file.flush()?)
    }
}

/// The subject of a number.
pub fn subject(number: u64) -> v1::Subject {
    let mut tag = vec![0xab; 32];
    tag[..8].copy_from_slice(&number.to_be_bytes());
    v1::Subject {
        by: Some(By::Tag(tag)),
    }
}

/// What a flag has in `case_ref`: which call raised it, and its place there.
pub fn case_ref(call: usize, index: usize) -> String {
    format!("call-{call}-{index}")
}

/// What the nodes of other members have in its place, as docs/reference/formats.md says.
pub fn case_digest(member: &str, subject: &v1::Subject, case: &str) -> String {
    let Some(By::Tag(tag)) = &subject.by else {
        return String::new();
    };
    let mut hash = Sha256::new();
    for part in [
        &b"interlock/case/v1\0"[..],
        member.as_bytes(),
        b"\0",
        tag,
        case.as_bytes(),
    ] {
        hash.update(part);
    }
    format!("sha256:{}", hex(&hash.finalize()))
}

/// The call and the place that a `case_ref` names.
pub fn named_call(case_ref: &str) -> Option<(usize, usize)> {
    let (call, index) = case_ref.strip_prefix("call-")?.split_once('-')?;
    Some((call.parse().ok()?, index.parse().ok()?))
}

/// The request that raises a call's flags.
pub fn raising(call: usize, flags: &[Flag]) -> v1::RaiseFlagsRequest {
    let draft = |(index, flag): (usize, &Flag)| v1::FlagDraft {
        subject: Some(subject(flag.subject)),
        id_type: v1::IdType::IdNumber.into(),
        reason: flag.reason,
        severity: flag.severity,
        confidence: flag.confidence,
        applied_measure: Some(v1::Measure::Lock.into()),
        notice_ref: NOTICE.to_owned(),
        case_ref: case_ref(call, index),
        ..v1::FlagDraft::default()
    };
    v1::RaiseFlagsRequest {
        flags: flags.iter().enumerate().map(draft).collect(),
        idempotency_key: format!("key-{call}"),
        ..Default::default()
    }
}

/// The request that withdraws a flag.
pub fn withdrawing(call: usize, flag: StatementId) -> v1::WithdrawRequest {
    v1::WithdrawRequest {
        statement: flag.0.to_vec(),
        cause: v1::WithdrawCause::Error.into(),
        idempotency_key: format!("key-{call}"),
        ..v1::WithdrawRequest::default()
    }
}
