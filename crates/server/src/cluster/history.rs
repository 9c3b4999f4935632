//! Where a node's history parted from that of a database which has lost commits, and what the node
//! holds since then.
//!
//! Step numbers cannot tell, because both sides count on from the same number. Entries of the journal
//! and the audit log can, and so can loans and changes of customers, which may write neither: each has
//! its time. A node whose commits the log lacks finds the last entry that both sides have, and adds its
//! time to the reason of the halt, where the other nodes read it.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context as _, Result};
use interlock_cluster::{Database, Head, Keys, Position};
use interlock_engine::ledger::rows::{
    CountersRow, JournalRow, PackedLoanRow, SealedRow, StoredRow,
};
use interlock_engine::ledger::{
    CUSTOMER_CHANGES, Column, LOANS, Ledger as _, MetaKey, PURGES, Row, number_key,
};
use interlock_node_transport::system::threads::run_blocking;
use interlock_record::Time;
use interlock_store::Store;
use interlock_types::audit::{AuditHeadRow, AuditRow};
use interlock_wire::sibling::Step;
use prost::Message;

use super::step::ungroup;

/// How many of the latest entries of the journal, of the audit log and of the loans are looked at.
const MAX_TAIL: usize = 50_000;
/// How the reason of a halt for lost commits begins. The database stores it, so it must not change.
const LOST_COMMITS: &str = "the database has lost commits";
/// What precedes the time at the end of that reason.
const PARTED_AFTER: &str = ", and their histories parted after ";

/// Where two histories parted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Parting {
    /// Before the oldest step in the log, or no node has found out.
    Unknown,
    /// After this time.
    After(Time),
}

impl Parting {
    /// The reason for halting a log that lacks commits of `node`.
    pub(super) fn reason(self, node: &str) -> String {
        let time = self
            .time()
            .map_or_default(|at| format!("{PARTED_AFTER}{at}"));
        format!("{LOST_COMMITS} that node {node} has applied{time}")
    }

    /// `None` if the log was halted for something else than lost commits.
    fn of_reason(reason: &str) -> Option<Self> {
        let time = reason.strip_prefix(LOST_COMMITS)?.split_once(PARTED_AFTER);
        Some(
            time.and_then(|(_, time)| time.parse().ok())
                .map_or(Self::Unknown, Self::After),
        )
    }

    /// Whether this should replace `recorded` in the reason of the halt. Each replacement moves the
    /// time back, so the nodes cannot take turns for ever.
    fn refines(self, recorded: Self) -> bool {
        self != Self::Unknown && (recorded == Self::Unknown || self < recorded)
    }

    pub(super) const fn time(self) -> Option<Time> {
        match self {
            Self::Unknown => None,
            Self::After(time) => Some(time),
        }
    }
}

/// A node's store beside the log.
pub(super) struct History<'a> {
    pub database: &'a Database,
    pub keys: &'a Keys,
    pub store: &'a Store,
    pub position: Position,
    pub node: &'a str,
}

impl History<'_> {
    /// The earliest parting that this node or another one has found, which is then in the reason of
    /// the halt. `None` if no commit is known to be lost.
    pub(super) async fn parting(&self) -> Result<Option<Parting>> {
        let head = self.database.exists().await?;
        let Some(head) = head.filter(|head| head.position.cluster == self.position.cluster) else {
            return Ok(None);
        };
        let recorded = head.halted.as_deref().and_then(Parting::of_reason);
        if !self.is_missing_from(&head).await? {
            return Ok(recorded);
        }
        let own = self.last_common_entry(&head).await?;
        match (recorded, &head.halted) {
            (Some(earlier @ Parting::After(_)), _) if earlier <= own => return Ok(recorded),
            (Some(recorded), Some(reason)) if own.refines(recorded) => {
                self.database
                    .amend_halt(self.position.cluster, reason, &own.reason(self.node))
                    .await?;
            }
            _ => {}
        }
        Ok(Some(own))
    }

    async fn is_missing_from(&self, head: &Head) -> Result<bool> {
        if self.position.step >= head.position.step {
            return Ok(self.position != head.position);
        }
        let steps = self
            .database
            .steps_before(self.position.step + 1, self.keys)
            .await?;
        Ok(steps
            .first()
            .is_some_and(|step| step.position != self.position))
    }

    /// Reads the log backwards, from the last step that the store can share with it.
    async fn last_common_entry(&self, head: &Head) -> Result<Parting> {
        let mut end = head.position.step.min(self.position.step) + 1;
        while end > 1 {
            let steps = self.database.steps_before(end, self.keys).await?;
            let Some(oldest) = steps.last() else {
                return Ok(Parting::Unknown);
            };
            end = oldest.position.step;
            let store = self.store.clone();
            if let Some(time) = run_blocking(move || latest_shared(&store, &steps)).await?? {
                return Ok(Parting::After(time));
            }
        }
        // They share no entry that was made since the cluster was created.
        Ok(self
            .database
            .log_started_at()
            .await?
            .map_or(Parting::Unknown, Parting::After))
    }
}

/// The time of the latest entry in these steps that the store has too. Blocks.
fn latest_shared(store: &Store, steps: &[interlock_cluster::Step]) -> Result<Option<Time>> {
    let mut latest = None;
    for step in steps {
        for (column, key, value) in ungroup(&Step::decode(step.payload.as_slice())?.changes)? {
            if let Some(time) = value.and_then(|value| entry_time(column, key, value))
                && stored_time(store, column, key)? == Some(time)
            {
                latest = latest.max(Some(time));
            }
        }
    }
    Ok(latest)
}

/// When an entry of the journal or the audit log was made, a loan was last reported, or customers last
/// changed in a term. With its key, that identifies it.
pub(super) fn entry_time(column: Column, key: &[u8], value: &[u8]) -> Option<Time> {
    Time::from_micros(match column {
        Column::Journal => <JournalRow as StoredRow>::decode(value).ok()?.recorded_at,
        Column::Audit => audit_row(value)?.at,
        Column::Retention if key.starts_with(LOANS) => {
            PackedLoanRow::decode(value).ok()?.0.reported_at
        }
        Column::Meta if key.starts_with(CUSTOMER_CHANGES) => {
            i64::from_be_bytes(value.try_into().ok()?)
        }
        _ => return None,
    })
}

/// How many entries a row of the journal covers.
pub(super) fn journal_entries(value: &[u8]) -> u64 {
    <JournalRow as StoredRow>::decode(value).map_or(1, |row| row.entries())
}

/// The time of the store's entry at `key`.
pub(super) fn stored_time(store: &Store, column: Column, key: &[u8]) -> Result<Option<Time>> {
    Ok(store
        .get(column, key)?
        .and_then(|value| entry_time(column, key, &value)))
}

fn audit_row(value: &[u8]) -> Option<AuditRow> {
    Message::decode(SealedRow::decode(value).ok()?.entry.as_slice()).ok()
}

/// The latest entries of the journal and of the audit log, each oldest first. Blocks.
pub(super) fn tails(store: &Store) -> Result<[Vec<Row>; 2]> {
    let meta = |key| store.meta(key).map(Option::unwrap_or_default);
    let journal = <CountersRow as StoredRow>::decode(&meta(MetaKey::Counters)?)?.journal;
    let audit = <AuditHeadRow as StoredRow>::decode(&meta(MetaKey::AuditHead)?)?.number;
    let tail = |column, last: u64| {
        let first = (last + 1).saturating_sub(MAX_TAIL as u64);
        store
            .range_from(column, &number_key(first), MAX_TAIL)
            .context("cannot read the store")
    };
    Ok([tail(Column::Journal, journal)?, tail(Column::Audit, audit)?])
}

/// When the most recently reported loans were reported, and their keys. Blocks.
pub(super) fn latest_loans(store: &Store) -> Result<BTreeSet<(Time, Vec<u8>)>> {
    let mut latest = BTreeSet::new();
    store.scan(Column::Retention, |key, value| {
        latest.extend(entry_time(Column::Retention, key, value).map(|time| (time, key.to_vec())));
        if latest.len() > MAX_TAIL {
            latest.pop_first();
        }
        key < PURGES
    })?;
    Ok(latest)
}

/// A sentence on what a node has that is later than the parting. Blocks.
pub(super) fn holdings(store: &Store, node: &str, parting: Parting) -> Result<String> {
    let [journal, audit] = tails(store)?;
    let is_later = |time: Option<Time>| time > parting.time();
    let later = journal
        .iter()
        .filter(|(key, value)| is_later(entry_time(Column::Journal, key, value)));
    let entries: u64 = later.map(|(_, value)| journal_entries(value)).sum();

    let loans = latest_loans(store)?
        .iter()
        .filter(|(time, _)| is_later(Some(*time)))
        .count();
    let changes = store.prefix(Column::Meta, CUSTOMER_CHANGES)?;
    let customers = changes
        .iter()
        .any(|(key, value)| is_later(entry_time(Column::Meta, key, value)));

    let mut acts = BTreeMap::<String, usize>::new();
    for row in audit.iter().filter_map(|(_, value)| audit_row(value)) {
        if is_later(Time::from_micros(row.at)) {
            *acts.entry(row.act).or_default() += 1;
        }
    }

    let is_cut = entries >= MAX_TAIL as u64 || [loans, acts.values().sum()].contains(&MAX_TAIL);
    let acts: Vec<_> = acts
        .iter()
        .map(|(act, count)| format!("{count} {act}"))
        .collect();
    Ok(format!(
        "{}, node {node} holds {}{entries} journal {}{}{} and {}",
        if parting == Parting::Unknown {
            "Where they parted is not known. In all"
        } else {
            "Since then"
        },
        if is_cut { "at least " } else { "" },
        if entries == 1 { "entry" } else { "entries" },
        match loans {
            0 => String::new(),
            1 => ", reports on 1 loan".to_owned(),
            _ => format!(", reports on {loans} loans"),
        },
        if customers {
            ", changes of customers"
        } else {
            ""
        },
        if acts.is_empty() {
            "no audit entry".to_owned()
        } else {
            format!("these audit entries: {}", acts.join(", "))
        },
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reason_of_a_halt_carries_the_parting() {
        let time = Time::from_micros(1_700_000_000_123_456).expect("in range");
        for parting in [Parting::Unknown, Parting::After(time)] {
            assert_eq!(Parting::of_reason(&parting.reason("a")), Some(parting));
        }
        let without_time = "the database has lost commits: it is at step 1, and node a has applied step 4 of another history";
        assert_eq!(Parting::of_reason(without_time), Some(Parting::Unknown));
        assert_eq!(Parting::of_reason("node a was detached with --force"), None);
    }

    #[test]
    fn only_an_earlier_time_replaces_the_parting_in_the_reason() {
        let (early, late) = (Parting::After(Time::MIN), Parting::After(Time::MAX));
        assert!(early.refines(late) && late.refines(Parting::Unknown));
        assert!(!late.refines(early) && !early.refines(early));
        assert!(!Parting::Unknown.refines(late) && !Parting::Unknown.refines(Parting::Unknown));
    }
}
