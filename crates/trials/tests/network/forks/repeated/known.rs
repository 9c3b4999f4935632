//! What a replica knows of forked feeds, as far as it means anything.

use std::collections::BTreeMap;

use interlock_engine::ledger::rows::{
    DecisionRow, EvidenceRow, HeadRow, IndexRow, StatementRow, StoredRow,
};
use interlock_engine::ledger::{Column, Ledger as _, MemoryLedger, feed_of_key, sequence_of_key};
use interlock_record::{FeedId, RecordId, SubjectTag};

/// What a ledger knows that means anything, and what it has decided.
#[derive(Debug, PartialEq)]
pub(super) struct Known {
    pub(super) voids: BTreeMap<String, u64>,
    pub(super) lines: BTreeMap<String, Vec<RecordId>>,
    pub(super) evidence: BTreeMap<Vec<u8>, Vec<StatementRow>>,
    pub(super) plans: BTreeMap<Vec<u8>, Vec<(i64, u32)>>,
}

impl Known {
    pub(super) fn of(ledger: &MemoryLedger) -> Self {
        let all = |column| ledger.all(column).expect("memory");
        let void_from: BTreeMap<FeedId, u64> = all(Column::Heads)
            .into_iter()
            .filter_map(|(key, row)| {
                let from = HeadRow::decode(&row).expect("a row").void_from?;
                Some((feed_of_key(&key)?, from))
            })
            .collect();
        let is_void =
            |feed: FeedId, sequence| void_from.get(&feed).is_some_and(|at| *at <= sequence);
        let mut lines: BTreeMap<String, Vec<RecordId>> = BTreeMap::new();
        for (key, row) in all(Column::Index) {
            let feed = feed_of_key(&key).expect("a feed");
            if !is_void(feed, sequence_of_key(&key).expect("a place")) {
                let id = IndexRow::decode(&row).expect("a row").id;
                let line = lines.entry(feed.to_string()).or_default();
                line.push(RecordId::from_slice(&id).expect("an id"));
            }
        }
        let mut evidence = BTreeMap::new();
        for (subject, row) in all(Column::Evidence) {
            let tag = SubjectTag::from_slice(&subject).expect("a tag");
            let mut said = EvidenceRow::from_bytes(tag, &row)
                .expect("a row")
                .statements;
            said.retain(|row| !is_void(row.feed_id(), row.position.sequence));
            if !said.is_empty() {
                evidence.insert(subject, said);
            }
        }
        let mut plans = BTreeMap::new();
        for (subject, row) in all(Column::Decisions) {
            let scope = DecisionRow::decode(&row)
                .expect("a row")
                .consortium
                .unwrap_or_default();
            let plan: Vec<_> = scope
                .transitions
                .iter()
                .map(|step| (step.at, step.to))
                .collect();
            if !plan.is_empty() {
                plans.insert(subject, plan);
            }
        }
        // A void place that a member has not reached yet says nothing of what it knows.
        let voids = void_from
            .into_iter()
            .map(|(feed, from)| (feed.to_string(), from))
            .collect();
        Self {
            voids,
            lines,
            evidence,
            plans,
        }
    }
}
