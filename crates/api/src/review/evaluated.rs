//! Keeps what was found out about each open dispute, so that lists and counts need not read its records again.
//!
//! The open disputes themselves always come from the store. An evaluation is used only while the charter, the
//! evidence and local state on every tag that it has read, and the void parts of their feeds are the same.

use std::cell::RefCell;
use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::{Arc, Mutex};

use interlock_engine::ledger::rows::{DisputeRow, HeadRow, StoredRow as _};
use interlock_engine::ledger::{Column, Ledger, Result, Row, is_divided, row};
use interlock_engine::replica::{DisputeRole, EvidenceReader};
use interlock_record::{Digest, Span, StatementId, SubjectTag, Time};
use interlock_store::Store;
use interlock_wire::v1;

use crate::queries::disputes::{listed_dispute, seconds_left};
use crate::{ReadContext, lock};

/// How long evaluations are kept. Time alone can make a dispute moot, when its flags expire.
const KEPT_FOR: Span = Span::from_secs(3_600);
/// The most evaluations that are kept. Further disputes are evaluated for each request.
const MAX_KEPT: usize = 10_000;

/// A node's recent evaluations of open disputes.
#[derive(Default)]
pub struct EvaluatedDisputes(Mutex<Cache>);

#[derive(Default)]
struct Cache {
    /// The newest charter and the one in force, and the time, when the cache was last emptied.
    since: Option<([Digest; 2], Time)>,
    /// By the bytes of the dispute's row.
    evaluations: HashMap<Vec<u8>, Arc<Evaluation>>,
}

/// What is known about one open dispute.
pub(super) struct Evaluation {
    pub role: DisputeRole,
    listed: v1::OpenDispute,
    deadline: i64,
    /// What was read, each with its fingerprint.
    inputs: Vec<(Input, Option<u64>)>,
}

/// Something in the store on which an evaluation depends.
#[derive(PartialEq, Eq)]
enum Input {
    Tag(SubjectTag),
    /// The key of a feed's head.
    Feed(Vec<u8>),
}

impl Evaluation {
    /// Its entry in the list of open disputes.
    pub(super) fn listed(&self, at: Time) -> v1::OpenDispute {
        v1::OpenDispute {
            left_seconds: seconds_left(self.deadline, at),
            ..self.listed.clone()
        }
    }

    fn is_current(&self, store: &Store) -> Result<bool> {
        for (input, known) in &self.inputs {
            if known.is_none() || input.fingerprint(store)? != *known {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

impl ReadContext {
    /// Empties the cache if it is too old, or was filled under another charter.
    pub(super) fn expire_evaluations(&self) {
        let charters = self.charters.now();
        let now = self.now();
        let ids = [charters.newest().id(), charters.at(now).id()];

        let mut cache = lock(&self.disputes.0);
        let is_usable = |(known, at): ([Digest; 2], Time)| {
            known == ids && now.since(at).max(at.since(now)) < KEPT_FOR
        };
        if !cache.since.is_some_and(is_usable) {
            cache.since = Some((ids, now));
            cache.evaluations.clear();
        }
    }

    /// Evaluates an open dispute, unless an earlier evaluation still holds. Blocks.
    pub(super) fn evaluate_dispute(&self, row: DisputeRow) -> Result<Arc<Evaluation>> {
        self.expire_evaluations();
        let key = row.encode();
        let known = lock(&self.disputes.0).evaluations.get(&key).cloned();
        if let Some(known) = known
            && known.is_current(&self.store)?
        {
            return Ok(known);
        }

        let ledger = TrackingLedger {
            store: &self.store,
            inputs: RefCell::default(),
        };
        let charters = self.charters.now();
        let reader = EvidenceReader {
            ledger: &ledger,
            ..self.evidence_reader(&charters)
        };
        let subject = SubjectTag::from_slice(&row.subject);
        if let Some(subject) = subject {
            // A dispute at the counter has no evidence, but its borrower may be a customer.
            ledger.note(Input::Tag(subject))?;
        }
        let named = subject.zip(StatementId::from_slice(&row.flag));
        let role = named.map(|(subject, flag)| reader.open_dispute_role(subject, flag));
        let role = role.transpose()?.unwrap_or_default();
        let evaluation = Arc::new(Evaluation {
            role,
            deadline: row.deadline,
            listed: listed_dispute(self, row, role, reader.now)?,
            inputs: ledger.inputs.take(),
        });

        let mut cache = lock(&self.disputes.0);
        if cache.evaluations.len() < MAX_KEPT {
            cache.evaluations.insert(key, evaluation.clone());
        }
        Ok(evaluation)
    }
}

impl Input {
    /// For a tag, a hash of the evidence and the local state, which changes when a dispute lapses; `None` if
    /// the evidence is too large for one row. For a feed, a hash of where it is void from.
    fn fingerprint(&self, store: &Store) -> Result<Option<u64>> {
        let mut hasher = DefaultHasher::new();
        match self {
            Self::Tag(tag) => {
                let evidence = store.get(Column::Evidence, &tag.0)?.unwrap_or_default();
                if is_divided(&evidence) {
                    return Ok(None);
                }
                (evidence, store.get(Column::Local, &tag.0)?).hash(&mut hasher);
            }
            Self::Feed(key) => {
                let void_from = row::<HeadRow>(store, key)?.and_then(|it| it.void_from);
                void_from.hash(&mut hasher);
            }
        }
        Ok(Some(hasher.finish()))
    }
}

/// Reads the store, and notes each [`Input`] before its read, so a write in between makes the evaluation
/// outdated.
struct TrackingLedger<'a> {
    store: &'a Store,
    inputs: RefCell<Vec<(Input, Option<u64>)>>,
}

impl TrackingLedger<'_> {
    fn note(&self, input: Input) -> Result<()> {
        let mut inputs = self.inputs.borrow_mut();
        if inputs.iter().all(|(known, _)| *known != input) {
            let fingerprint = input.fingerprint(self.store)?;
            inputs.push((input, fingerprint));
        }
        Ok(())
    }
}

impl Ledger for TrackingLedger<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match (column, SubjectTag::from_slice(key)) {
            (Column::Evidence, Some(tag)) => self.note(Input::Tag(tag))?,
            (Column::Heads, _) => self.note(Input::Feed(key.to_vec()))?,
            _ => {}
        }
        self.store.get(column, key)
    }

    fn range(&self, column: Column, from: &[u8], to: &[u8], most: usize) -> Result<Vec<Row>> {
        self.store.range(column, from, to, most)
    }

    fn count(&self, column: Column, from: &[u8], to: &[u8]) -> Result<u64> {
        self.store.count(column, from, to)
    }
}
