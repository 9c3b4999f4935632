//! What a node knew at a moment: now, or when it wrote a certain journal entry. Arrival numbers
//! tell which records it had; the journal tells which charter was in force, and which feeds were
//! forked or void.

use std::collections::BTreeMap;

use interlock_record::{Digest, FeedId, RecordId, SubjectTag, Time};
use interlock_rules::charter::{Charter, Charters, SignedCharter};

use super::assemble::ExportError;
use super::proto;
use crate::ledger::rows::{
    CharterRow, CountersRow, HeadRow, IndexRow, JournalFloorRow, JournalRow, JournaledStateRow,
    StoredRow as _,
};
use crate::ledger::{
    Column, Ledger, LedgerError, MetaKey, Result, charter_key, feed_of_key, index_key, number_key,
    row,
};
use crate::replica::{
    ForkPoints, JournalEntry, JournalEvent, corrupt_charter, frontier_digest, journal_floor,
    journal_row,
};

/// How many journal entries are read at once.
const MAX_ENTRIES_AT_ONCE: usize = 1_024;

/// The state of a node at a moment.
#[derive(Debug)]
pub(super) struct Snapshot {
    pub moment: proto::Moment,
    pub heads: BTreeMap<FeedId, (u64, RecordId)>,
    pub charters: Charters,
    pub signed: Vec<SignedCharter>,
    pub forks: BTreeMap<FeedId, ForkPoints>,
    pub voids: BTreeMap<FeedId, u64>,
}

pub(super) fn current(
    ledger: &dyn Ledger,
    charters: &Charters,
    at: Time,
) -> Result<Snapshot, ExportError> {
    let arrivals = CountersRow::read(ledger)?.arrivals;
    Ok(Snapshot {
        moment: proto::Moment {
            at: at.micros(),
            arrivals,
            ..proto::Moment::default()
        },
        heads: heads_at(ledger, arrivals)?,
        forks: ForkPoints::read(ledger, |_, _| true)?,
        voids: voids(ledger)?,
        signed: signed(ledger, charters)?,
        charters: charters.clone(),
    }
    .with_frontier())
}

pub(super) fn at_entry(
    ledger: &dyn Ledger,
    charters: &Charters,
    subject: SubjectTag,
    entry: u64,
) -> Result<Snapshot, ExportError> {
    let row = journal_row(ledger, entry)?;
    check_retained(ledger, entry)?;
    let row = row
        .filter(|row| row.subject == subject.0 && row.is_whole())
        .ok_or(ExportError::NoSuchEntry { entry })?;

    let JournalEntry {
        recorded_at, event, ..
    } = JournalEntry::from_row(entry, &row)?;
    let (JournalEvent::Announced(decided)
    | JournalEvent::Effective(decided)
    | JournalEvent::Revised { decided, .. }) = &event
    else {
        return Err(ExportError::NoSuchEntry { entry });
    };
    if decided.own {
        return Err(ExportError::OwnDecision { entry });
    }
    if decided.arrivals == 0 {
        return Err(ExportError::NotNoted { entry });
    }

    let past = journaled_state(ledger, charters, entry)?;
    let charters = chain_up_to(charters, past.charter.unwrap_or(1))?;
    let moment = proto::Moment {
        entry,
        at: recorded_at.micros(),
        arrivals: decided.arrivals,
        kind: row.kind,
        from: row.from,
        to: row.to,
        changed_at: row.at,
        ..proto::Moment::default()
    };
    let snapshot = Snapshot {
        moment,
        heads: heads_at(ledger, decided.arrivals)?,
        signed: signed(ledger, &charters)?,
        charters,
        forks: ForkPoints::read(ledger, |feed, place| past.has_fork(feed, place))?,
        voids: past.void_feeds().collect(),
    }
    .with_frontier();

    // The same step computed both. They differ if this node has switched a feed to another branch
    // since.
    if Digest::from_slice(&snapshot.moment.frontier) != Some(decided.frontier) {
        return Err(ExportError::LineExchanged { entry });
    }
    Ok(snapshot)
}

impl Snapshot {
    fn with_frontier(mut self) -> Self {
        let heads = self
            .heads
            .iter()
            .map(|(feed, (sequence, id))| (*feed, *sequence, Some(*id)));
        self.moment.frontier = frontier_digest(heads).0.to_vec();
        self.moment.heads = self
            .heads
            .iter()
            .map(|(feed, (sequence, id))| proto::Head {
                member: feed.member.to_string(),
                feed: feed.number.0,
                sequence: *sequence,
                id: id.to_vec(),
            })
            .collect();
        self
    }

    /// Whether the node had a record.
    pub(super) fn had(&self, feed: FeedId, sequence: u64) -> bool {
        self.heads
            .get(&feed)
            .is_some_and(|(head, _)| sequence <= *head)
    }
}

/// The arrival number and id of an accepted record.
pub(super) fn index(
    ledger: &dyn Ledger,
    feed: FeedId,
    sequence: u64,
) -> Result<Option<(u64, RecordId)>> {
    let index: Option<IndexRow> = row(ledger, &index_key(feed, sequence))?;
    Ok(index.and_then(|index| Some((index.arrival, RecordId::from_slice(&index.id)?))))
}

/// The last record of each feed among the first `arrivals` records. Records of one feed arrive in
/// order, so a binary search finds it.
fn heads_at(ledger: &dyn Ledger, arrivals: u64) -> Result<BTreeMap<FeedId, (u64, RecordId)>> {
    let mut heads = BTreeMap::new();
    for (key, value) in ledger.all(Column::Heads)? {
        let Some(feed) = feed_of_key(&key) else {
            continue;
        };
        let head = interlock_record::FeedHead::from_bytes(&HeadRow::decode(&value)?.head)
            .map_or(0, |head| head.sequence);

        // The records up to `arrived` had arrived, those from `later` on had not.
        let mut arrived = 0;
        let mut later = head + 1;
        let mut id = None;
        while arrived + 1 < later {
            let middle = if later == head + 1 && arrived == 0 {
                head
            } else {
                arrived + (later - arrived) / 2
            };
            match index(ledger, feed, middle)? {
                Some((arrival, middle_id)) if arrival <= arrivals => {
                    arrived = middle;
                    id = Some(middle_id);
                }
                _ => later = middle,
            }
        }

        if let Some(id) = id {
            heads.insert(feed, (arrived, id));
        }
    }
    Ok(heads)
}

fn voids(ledger: &dyn Ledger) -> Result<BTreeMap<FeedId, u64>> {
    let mut voids = BTreeMap::new();
    for (key, value) in ledger.all(Column::Heads)? {
        if let (Some(feed), Some(from)) = (feed_of_key(&key), HeadRow::decode(&value)?.void_from) {
            voids.insert(feed, from);
        }
    }
    Ok(voids)
}

fn check_retained(ledger: &dyn Ledger, entry: u64) -> Result<(), ExportError> {
    let first = journal_floor(ledger)?.through + 1;
    if entry < first {
        Err(ExportError::JournalCut { entry, first })
    } else {
        Ok(())
    }
}

/// The charter version, forks and void feeds as of a journal entry, replayed from the journal's floor.
fn journaled_state(
    ledger: &dyn Ledger,
    charters: &Charters,
    entry: u64,
) -> Result<JournaledStateRow, ExportError> {
    let forked = !ledger.range_from(Column::Forks, &[], 1)?.is_empty();
    if charters.known().count() == 1 && !forked && voids(ledger)?.is_empty() {
        return Ok(JournaledStateRow::default());
    }

    let mut state = JournaledStateRow::default();
    let mut through = 0;
    while through < entry {
        let from = number_key(through + 1);
        let end = number_key(entry + 1);
        let rows = ledger.range(Column::Journal, &from, &end, MAX_ENTRIES_AT_ONCE)?;
        // After the rows, since the writer may have trimmed while they were read.
        let floor: Option<JournalFloorRow> = row(ledger, MetaKey::JournalFloor.bytes())?;
        if let Some(floor) = floor.filter(|floor| floor.through > through) {
            state = floor.state;
            through = floor.through;
            continue;
        }

        if rows.is_empty() {
            break;
        }
        for (key, value) in &rows {
            let number = crate::ledger::number_of_key(key).unwrap_or(entry);
            let row = JournalRow::decode(value)?;
            let first = row.first(number);
            if through == 0 && first > 1 {
                return Err(ExportError::JournalCut { entry, first });
            }
            state.apply(number, &row);
            through = number;
        }
    }

    check_retained(ledger, entry)?;
    Ok(state)
}

/// The chain of charters when `version` was the newest.
fn chain_up_to(charters: &Charters, version: u32) -> Result<Charters> {
    let first = Charter::clone(&charters.chain()[0]);
    let later: Vec<_> = charters.chain()[1..]
        .iter()
        .take_while(|it| it.version <= version)
        .map(|it| SignedCharter {
            document: it.text.clone(),
            signatures: Vec::new(),
        })
        .collect();
    Charters::first(first)
        .with_stored("charter", &later)
        .map_err(|it| corrupt_charter(&it))
}

/// The chain's documents and signatures; the first version has no signatures.
fn signed(ledger: &dyn Ledger, charters: &Charters) -> Result<Vec<SignedCharter>> {
    let mut all = Vec::with_capacity(charters.chain().len());
    for (index, charter) in charters.chain().iter().enumerate() {
        if index == 0 {
            all.push(SignedCharter {
                document: charter.text.clone(),
                signatures: Vec::new(),
            });
            continue;
        }
        let row: Option<CharterRow> = row(ledger, &charter_key(charter.version, charter.id()))?;
        let row = row.ok_or_else(|| {
            LedgerError::corrupt(
                Column::Charters,
                format!("version {} is not there", charter.version),
            )
        })?;
        let mut signed = row.signed()?;
        signed
            .signatures
            .retain(|signature| signature.is_valid(&signed.document));
        all.push(signed);
    }
    Ok(all)
}
