//! Recomputing every decision from the whole log, and comparing the results with the ledger. Every
//! record is verified again, like one from an unknown peer. No bundle can prove this much.
//!
//! The recomputed rows go to a scratch ledger, and both ledgers are read page by page, so memory does
//! not grow with the log. If the node keeps writing meanwhile, the new records are included too.

use std::collections::BTreeSet;

use interlock_record::{FeedHead, FeedId, SignedRecord, SubjectTag, Time, VerifiedRecord};
use interlock_rules::charter::{Charter, Charters};
use interlock_types::proof::Difference;

use crate::ledger::rows::{
    EvidenceRow, ForkRow, HeadRow, LogRow, ScopeRow, StatementRow, StoredRow, measure,
};
use crate::ledger::{
    Column, KEYS_END, Ledger, MemoryLedger, Result, RowChange, decision_of, evidence_of,
    feed_of_key, number_key, number_of_key, pages,
};
use crate::replica::{Input, Replica, corrupt_charter, signed_charters};

/// How many records one step accepts.
const MAX_RECORDS_A_STEP: usize = 64;
/// How often the log is read again for feeds that switch to another branch: a branch may be needed
/// only after its records were read.
const MAX_PASSES: usize = 4;
/// How often to include what the node has written meanwhile.
const MAX_ROUNDS: usize = 8;
/// The most differences that are listed.
pub(super) const MAX_DIFFERENCES: usize = 1_000;
/// How many rows are read at once.
pub(super) const MAX_ROWS_AT_ONCE: usize = 1_024;

/// The result.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Recomputed {
    /// How many records the log has.
    pub records: u64,
    /// How many subjects were compared.
    pub subjects: u64,
    /// What differs.
    pub differences: Vec<Difference>,
    /// The number of all differences, also of those that are not listed.
    pub differ: u64,
}

impl Recomputed {
    pub(super) fn differs(&mut self, difference: Difference) {
        self.differ += 1;
        if self.differences.len() < MAX_DIFFERENCES {
            self.differences.push(difference);
        }
    }
}

/// Where [`recompute`] keeps the rows that it derives from the log.
pub trait Scratch: Ledger {
    /// Writes rows. They need not be durable.
    ///
    /// # Errors
    /// [`LedgerError::Storage`](crate::ledger::LedgerError::Storage), which ends the recomputation.
    fn write(&mut self, rows: &mut dyn Iterator<Item = RowChange<'_>>) -> Result<()>;
}

impl Scratch for MemoryLedger {
    fn write(&mut self, rows: &mut dyn Iterator<Item = RowChange<'_>>) -> Result<()> {
        self.apply(rows);
        Ok(())
    }
}

/// Recomputes the decisions on all subjects from the log of `ledger` and compares them with the
/// stored ones. `fresh` must be empty. `first` is the consortium's first charter. `now` must not be
/// earlier than the records' times.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn recompute(
    ledger: &dyn Ledger,
    fresh: &mut dyn Scratch,
    first: Charter,
    now: Time,
) -> Result<Recomputed> {
    let feed = first.members.iter().find_map(|(member, state)| {
        let number = state.feeds.keys().next()?;
        Some(FeedId {
            member: *member,
            number: *number,
        })
    });
    // Any member's view will do. Without a feed there are no records.
    let Some(feed) = feed else {
        return Ok(Recomputed::default());
    };

    let replica = Replica::reader(&*fresh, Charters::first(first), feed)?;
    let mut recomputation = Recomputation {
        ledger,
        replica,
        fresh,
        now,
        read_through: 0,
        damaged: Recomputed::default(),
    };
    recomputation.begin()?;

    let mut result = Recomputed::default();
    for _ in 0..MAX_ROUNDS {
        recomputation.catch_up()?;
        let read_through = recomputation.read_through;
        result = recomputation.compare()?;
        if result.differ == 0 || recomputation.last_arrival(read_through)? == read_through {
            break;
        }
    }
    Ok(result)
}

/// A fresh replica that accepts the whole log recomputation.
struct Recomputation<'a> {
    ledger: &'a dyn Ledger,
    replica: Replica,
    fresh: &'a mut dyn Scratch,
    now: Time,
    /// The arrival number of the last record read.
    read_through: u64,
    /// The invalid records among those.
    damaged: Recomputed,
}

impl Recomputation<'_> {
    fn step(&mut self, mut inputs: Vec<Input>) -> Result<()> {
        loop {
            let step = self
                .replica
                .step(&*self.fresh, self.now, std::mem::take(&mut inputs))?;
            let is_needed = |column| !matches!(column, Column::Journal | Column::Timers);
            self.fresh.write(
                &mut step
                    .changes
                    .iter()
                    .filter(|(column, ..)| is_needed(*column)),
            )?;
            if !self.replica.is_revisiting() {
                return Ok(());
            }
        }
    }

    /// Applies charters and proofs of forks first: their effect does not depend on when they
    /// arrive.
    fn begin(&mut self) -> Result<()> {
        let charters = signed_charters(self.ledger, 0)?;
        // As if from a peer, because an operator's conflicting versions are refused.
        let from = *self
            .replica
            .charters()
            .member_ids()
            .first()
            .expect("a charter has members");
        for charter in charters {
            self.step(vec![Input::Charters {
                from,
                charters: vec![charter.clone()],
            }])?;
            // The step skips a version that does not verify. This finds out why, and is free otherwise.
            self.replica
                .charters()
                .with("charter", &charter)
                .map_err(|it| corrupt_charter(&it))?;
        }

        let consortium = self.replica.charters().consortium();
        for (_, value) in self.ledger.all(Column::Forks)? {
            let proof = interlock_record::ForkProof::decode(&ForkRow::decode(&value)?.proof);
            let Ok(proof) = proof else { continue };
            if let Ok(feed) = proof.feed()
                && let Some(named) = self.replica.charters().feed(feed)
                && let Ok(fork) = proof.verify(&consortium, &named.key)
            {
                let from = fork.feed().member;
                self.step(vec![Input::Forks {
                    from,
                    forks: vec![fork],
                }])?;
            }
        }
        Ok(())
    }

    /// Accepts the records of the log that are new; then, if a feed follows another branch than the
    /// ledger's, the whole log once more.
    fn catch_up(&mut self) -> Result<()> {
        self.accept_from(self.read_through)?;
        for _ in 1..MAX_PASSES {
            if self.heads_differ()?.is_empty() {
                return Ok(());
            }
            self.accept_from(0)?;
        }
        Ok(())
    }

    fn accept_from(&mut self, after: u64) -> Result<()> {
        for page in pages(
            self.ledger,
            Column::Log,
            number_key(after + 1),
            KEYS_END.to_vec(),
            MAX_RECORDS_A_STEP,
        ) {
            let rows = page?;

            let mut inputs = Vec::with_capacity(rows.len());
            for (key, value) in &rows {
                let arrival = number_of_key(key).unwrap_or(0);
                match self.verified(&LogRow::decode(value)?) {
                    Ok(record) => {
                        self.now = self.now.max(record.header().time);
                        inputs.push(Input::Records {
                            from: record.header().feed.member,
                            records: vec![record],
                        });
                    }
                    Err(why) if arrival > self.read_through => {
                        self.damaged.differs(Difference::Record { arrival, why });
                    }
                    // An earlier pass has counted it.
                    Err(_) => {}
                }
                self.read_through = self.read_through.max(arrival);
            }

            self.step(inputs)?;
        }
        Ok(())
    }

    fn verified(&self, row: &LogRow) -> Result<VerifiedRecord, String> {
        let signed = SignedRecord::decode(&row.record).map_err(|error| error.to_string())?;
        let header = interlock_record::peek_header(&signed).map_err(|error| error.to_string())?;
        let charters = self.replica.charters();
        let named = charters
            .feed(header.feed)
            .ok_or("the charter names no such feed")?;
        interlock_record::verify(signed, &charters.consortium(), &named.key)
            .map_err(|error| error.to_string())
    }

    fn last_arrival(&self, after: u64) -> Result<u64> {
        let rows = self
            .ledger
            .range_from(Column::Log, &number_key(after + 1), 1)?;
        Ok(rows
            .first()
            .and_then(|(key, _)| number_of_key(key))
            .unwrap_or(after))
    }

    fn heads_differ(&self) -> Result<Vec<Difference>> {
        let mut differ = Vec::new();
        for (key, value) in self.ledger.all(Column::Heads)? {
            let Some(feed) = feed_of_key(&key) else {
                continue;
            };
            let head = FeedHead::from_bytes(&HeadRow::decode(&value)?.head);
            let kept = head.ok().unwrap_or_default();
            let recomputed = self.replica.heads().get(&feed).cloned().unwrap_or_default();
            if kept != recomputed {
                differ.push(Difference::Head {
                    feed,
                    kept: kept.sequence,
                    recomputed: recomputed.sequence,
                });
            }
        }
        Ok(differ)
    }

    fn compare(&mut self) -> Result<Recomputed> {
        let mut result = Recomputed {
            records: self.read_through,
            ..self.damaged.clone()
        };
        for difference in self.heads_differ()? {
            result.differs(difference);
        }
        let mut from = Vec::new();
        loop {
            let keys = self.subject_keys(&from)?;
            let Some(last) = keys.last() else {
                return Ok(result);
            };
            from = [last.as_slice(), &[0]].concat();
            for subject in keys.iter().filter_map(|key| SubjectTag::from_slice(key)) {
                result.subjects += 1;
                let mut differences = self.subject_differs(subject)?;
                if !differences.is_empty() {
                    // A running node may have received a record on this subject since the last read.
                    self.accept_from(self.read_through)?;
                    differences = self.subject_differs(subject)?;
                }
                for difference in differences {
                    result.differs(difference);
                }
            }
        }
    }

    /// The next page of the keys under which either ledger has a decision or evidence.
    fn subject_keys(&self, from: &[u8]) -> Result<Vec<Vec<u8>>> {
        let mut keys = BTreeSet::new();
        for ledger in [self.ledger, &*self.fresh] {
            for column in [Column::Decisions, Column::Evidence] {
                let rows = ledger.range_from(column, from, MAX_ROWS_AT_ONCE)?;
                keys.extend(rows.into_iter().map(|(key, _)| key));
            }
        }
        // Beyond these, one of the columns may have keys that were not read.
        Ok(keys.into_iter().take(MAX_ROWS_AT_ONCE).collect())
    }

    fn subject_differs(&self, subject: SubjectTag) -> Result<Vec<Difference>> {
        let mut differ = Vec::new();
        if evidence(self.ledger, subject)? != evidence(&*self.fresh, subject)? {
            differ.push(Difference::Evidence { subject });
        }
        let kept = decision(self.ledger, subject)?;
        let recomputed = decision(&*self.fresh, subject)?;
        if kept != recomputed {
            let kept = describe(&kept);
            let recomputed = describe(&recomputed);
            differ.push(Difference::Decision {
                subject,
                kept,
                recomputed,
            });
        }
        Ok(differ)
    }
}

/// The statements that are not erased, and do not only refer to erased ones: each node destroys
/// content at its own time.
fn evidence(ledger: &dyn Ledger, subject: SubjectTag) -> Result<EvidenceRow> {
    let mut row = evidence_of(ledger, subject)?.unwrap_or_default();
    row.statements.retain(|statement| !statement.erased);
    let placed = row
        .statements
        .iter()
        .map(StatementRow::placed)
        .collect::<Result<Vec<_>, _>>()?;
    let orphans: BTreeSet<_> = interlock_rules::evidence::orphans(&placed)
        .map(|it| it.id)
        .collect();
    row.statements
        .retain(|statement| !orphans.contains(&statement.id));
    Ok(row)
}

/// The consortium's decision, without the fields about its journaling.
fn decision(ledger: &dyn Ledger, subject: SubjectTag) -> Result<ScopeRow> {
    let row = decision_of(ledger, subject)?;
    let mut scope = row.and_then(|row| row.consortium).unwrap_or_default();
    scope.journaled_measure = 0;
    scope.journaled_through = 0;
    for step in &mut scope.transitions {
        step.number = 0;
    }
    Ok(scope)
}

fn describe(scope: &ScopeRow) -> String {
    let time = |micros| Time::from_micros(micros).unwrap_or(Time::MAX);
    let steps = scope.transitions.iter();
    let steps: Vec<String> = steps
        .map(|step| format!("{} from {}", measure(step.to), time(step.at)))
        .collect();
    if steps.is_empty() {
        "NONE always".to_owned()
    } else {
        steps.join(", ")
    }
}
