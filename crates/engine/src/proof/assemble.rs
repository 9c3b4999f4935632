//! Exporting a bundle from a ledger. Every bundle is verified before it is returned, so that no
//! invalid file leaves the node.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{
    Digest, Entry, FeedId, Statement, SubjectTag, Time, VerifiedRecord, inclusion_proof,
    inclusion_proofs, leaf_hash, saturating_usize,
};
use interlock_rules::breaker;
use interlock_rules::charter::{Charters, SignedCharter};

use super::check;
use super::countersign;
use super::evaluate::claim_of;
use super::file;
use super::moment::{self, Snapshot};
use super::verdict::{VerifyError, verify};
use super::{OptionalContent, proto};
use crate::ledger::rows::{ForkRow, IndexRow};
use crate::ledger::{
    Column, Ledger, LedgerError, Result, decision_of, decode_all, evidence_of, fork_key, index_key,
    pages, row,
};
use crate::replica::{disputes_counted_before, record_at, verified_at};

/// Which decision on a subject to export.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DecisionSelector {
    /// The current one, as of this instant.
    AsOf(Time),
    /// The one that this journal entry is about.
    Entry(u64),
}

/// Why no bundle is exported. Nothing has changed.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    /// The ledger cannot be read.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// There is no evidence on the subject.
    #[error("nothing is known on this subject")]
    NothingKnown,
    /// The entry is not about a decision on the subject.
    #[error(
        "journal entry {entry} is not an ANNOUNCED, EFFECTIVE or REVISED entry of this subject"
    )]
    NoSuchEntry {
        /// The entry.
        entry: u64,
    },
    /// The entry is about this member's own decision.
    #[error(
        "journal entry {entry} records this member's own decision, but a bundle can prove only the consortium's"
    )]
    OwnDecision {
        /// The entry.
        entry: u64,
    },
    /// The entry lacks the number of records that had arrived.
    #[error(
        "journal entry {entry} is in an old format that does not say which records the node had: export the current decision instead"
    )]
    NotNoted {
        /// The entry.
        entry: u64,
    },
    /// The journal no longer has the entry, or those before it.
    #[error(
        "the journal begins at entry {first}, so the decision at entry {entry} cannot be reconstructed"
    )]
    JournalCut {
        /// The entry.
        entry: u64,
        /// The first entry that it has.
        first: u64,
    },
    /// This node has switched a forked feed to another branch since.
    #[error(
        "the node has switched to another branch of a forked feed since journal entry {entry}, so it cannot reconstruct that decision: export the current one instead"
    )]
    LineExchanged {
        /// The entry.
        entry: u64,
    },
    /// The ledger does not prove the decision: content was erased since, or a step is being
    /// written.
    #[error("this node's records do not prove the decision: {0}")]
    Unprovable(#[from] VerifyError),
}

/// What to include of a record.
#[derive(Debug, Default)]
struct SelectedRecord {
    statements: BTreeSet<u32>,
    concerned: bool,
}

type SelectedRecords = BTreeMap<FeedId, BTreeMap<u64, SelectedRecord>>;

/// Exports the bundle that proves a decision.
///
/// # Errors
/// [`ExportError`]. Where it is `Unprovable` and a writer was at work meanwhile, try again.
pub fn export(
    ledger: &dyn Ledger,
    charters: &Charters,
    subject: SubjectTag,
    wanted: DecisionSelector,
) -> Result<Vec<u8>, ExportError> {
    export_within(&OptionalContent::LIMITS, ledger, charters, subject, wanted)
}

/// [`export`] with these limits.
pub(super) fn export_within(
    room: &OptionalContent,
    ledger: &dyn Ledger,
    charters: &Charters,
    subject: SubjectTag,
    wanted: DecisionSelector,
) -> Result<Vec<u8>, ExportError> {
    let snapshot = match wanted {
        DecisionSelector::AsOf(at) => moment::current(ledger, charters, at)?,
        DecisionSelector::Entry(entry) => moment::at_entry(ledger, charters, subject, entry)?,
    };
    let evidence = evidence_of(ledger, subject)?.ok_or(ExportError::NothingKnown)?;

    let mut selected = SelectedRecords::new();
    let mut concerned: BTreeMap<FeedId, (u64, u64)> = BTreeMap::new();
    for row in &evidence.statements {
        let feed = row.feed_id();
        let sequence = row.position.sequence;
        if row.erased || !snapshot.had(feed, sequence) {
            continue;
        }
        let selection = selected
            .entry(feed)
            .or_default()
            .entry(sequence)
            .or_default();
        selection.statements.insert(row.position.index);
        selection.concerned = true;
        let (low, high) = concerned.entry(feed).or_insert((sequence, sequence));
        *low = sequence.min(*low);
        *high = sequence.max(*high);
    }

    for seen in countersign::select_seen(room, ledger, &snapshot, &concerned)? {
        let selection = selected
            .entry(seen.source)
            .or_default()
            .entry(seen.sequence)
            .or_default();
        selection.statements.insert(seen.index);
        for (feed, sequence) in seen.names {
            selected
                .entry(feed)
                .or_default()
                .entry(sequence)
                .or_default();
        }
    }
    show_ends(ledger, &snapshot, &concerned, &mut selected)?;
    show_windows(room, ledger, &snapshot, &mut selected)?;

    let mut feeds = Vec::with_capacity(selected.len());
    for (feed, selected) in &selected {
        feeds.push(feed_of(room, ledger, &snapshot, *feed, selected)?);
    }
    let mut bundle = proto::Bundle {
        version: file::BUNDLE_VERSION,
        consortium: charters.consortium().to_vec(),
        subject: subject.to_vec(),
        charters: snapshot.signed.iter().map(charter).collect(),
        forks: forks_of(ledger, &snapshot, &concerned)?,
        feeds,
        claim: None,
        moment: Some(snapshot.moment),
    };

    let checked = check::check(&bundle, None)?;
    bundle.claim = Some(claim_of(&checked.decided, checked.verdict.taken.at));
    if let DecisionSelector::AsOf(at) = wanted {
        check_against_stored(ledger, subject, at, &bundle)?;
    }

    let bytes = file::seal(&bundle);
    if bytes.len() > room.bundle_bytes && room.seen_bytes > 0 {
        // The charters leave too little room to show finality, but the decision can still be proven.
        let smaller = OptionalContent {
            seen_bytes: 0,
            ..*room
        };
        return export_within(&smaller, ledger, charters, subject, wanted);
    }

    verify(&bytes, Some(charters.consortium()))?;
    Ok(bytes)
}

/// Checks that the decision is the one that the node has stored.
fn check_against_stored(
    ledger: &dyn Ledger,
    subject: SubjectTag,
    at: Time,
    bundle: &proto::Bundle,
) -> Result<(), ExportError> {
    let stored = decision_of(ledger, subject)?
        .and_then(|row| row.consortium)
        .unwrap_or_default();
    if bundle.claim == Some(claim_of(&stored, at)) {
        return Ok(());
    }
    let why = "the stored decision differs from the one that the evidence gives: try again, in case an update is in progress. If the error persists, run `interlock audit recompute`";
    Err(VerifyError::at("claim", why).into())
}

/// Adds the last counted record of ended feeds: the charter has its id.
fn show_ends(
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    concerned: &BTreeMap<FeedId, (u64, u64)>,
    selected: &mut SelectedRecords,
) -> Result<()> {
    for (feed, (low, _)) in concerned {
        let last = snapshot.charters.feed(*feed).and_then(|feed| feed.last);
        let Some(last) = last.filter(|last| last.sequence >= *low) else {
            continue;
        };
        if snapshot.had(*feed, last.sequence)
            && moment::index(ledger, *feed, last.sequence)?.is_some()
        {
            selected
                .entry(*feed)
                .or_default()
                .entry(last.sequence)
                .or_default();
        }
    }
    Ok(())
}

/// Adds the headers that prove whether the breaker held a record, if they are few.
fn show_windows(
    room: &OptionalContent,
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    selected: &mut SelectedRecords,
) -> Result<()> {
    let mut left = room.run_bytes;
    for (feed, records) in selected.iter_mut() {
        let concerned: Vec<u64> = records
            .iter()
            .filter(|(_, selection)| selection.concerned)
            .map(|(at, _)| *at)
            .collect();
        for sequence in concerned {
            let Some(record) = verified_at(ledger, *feed, sequence)? else {
                continue;
            };
            let header = record.header();
            let Some((quota, allowance)) = snapshot.charters.quota_at(*feed, header.time) else {
                continue;
            };
            let start = header
                .time
                .minus(breaker::reach(&quota, allowance.as_ref()));

            let mut run = Vec::new();
            let mut bytes = 0;
            let mut whole = sequence == 1;
            for below in (1..sequence).rev().take(saturating_usize(room.run)) {
                let Some(earlier) = verified_at(ledger, *feed, below)? else {
                    break;
                };
                if !records.contains_key(&below) {
                    bytes += earlier.signed().header.len() + 8;
                }
                run.push(below);
                if earlier.header().time <= start || below == 1 {
                    whole = true;
                    break;
                }
            }

            if whole && bytes <= left {
                left -= bytes;
                for below in run {
                    records.entry(below).or_default();
                }
            }
        }
    }
    Ok(())
}

fn feed_of(
    room: &OptionalContent,
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    feed: FeedId,
    selected: &BTreeMap<u64, SelectedRecord>,
) -> Result<proto::Feed> {
    let last = selected
        .last_key_value()
        .map_or(0, |(sequence, _)| *sequence);
    let provable = last <= room.proven_feed;
    let mut paths = if provable {
        feed_paths(ledger, feed, last, selected)?
    } else {
        BTreeMap::new()
    };

    let mut records = Vec::with_capacity(selected.len());
    let mut above = 0;
    for (sequence, selection) in selected.iter().rev() {
        let Some(row) = record_at(ledger, feed, *sequence)? else {
            continue;
        };
        let record = row.verified()?;
        let linked = above == sequence + 1;
        let signed = !selection.statements.is_empty() || *sequence == last;
        let feed_path = paths.remove(sequence).unwrap_or_default();
        if !signed && !linked && !provable {
            // Its place cannot be proven, and it has no statements to include.
            continue;
        }

        let signature = if signed {
            record.signed().signature.to_vec()
        } else {
            Vec::new()
        };
        above = *sequence;
        let concerned = selection.concerned;
        records.push(proto::Record {
            header: record.signed().header.clone(),
            signature,
            feed_path: feed_path.iter().map(|hash| hash.to_vec()).collect(),
            held: concerned && row.held,
            day_before: if concerned { row.day_before } else { 0 },
            statements: statements_of(ledger, snapshot, &record, &selection.statements)?,
        });
    }
    records.reverse();

    Ok(proto::Feed {
        member: feed.member.to_string(),
        feed: feed.number.0,
        records,
        void_from: snapshot.voids.get(&feed).copied().unwrap_or(0),
    })
}

/// The inclusion paths from records to the feed root of the last record, for records without a
/// successor in the bundle.
fn feed_paths(
    ledger: &dyn Ledger,
    feed: FeedId,
    last: u64,
    selected: &BTreeMap<u64, SelectedRecord>,
) -> Result<BTreeMap<u64, Vec<Digest>>> {
    let wanted: Vec<u64> = selected
        .keys()
        .copied()
        .filter(|sequence| *sequence < last && !selected.contains_key(&(sequence + 1)))
        .collect();
    if wanted.is_empty() {
        return Ok(BTreeMap::new());
    }
    let mut leaves = Vec::new();
    for page in pages(
        ledger,
        Column::Index,
        index_key(feed, 1),
        index_key(feed, last),
        4_096,
    ) {
        for row in decode_all::<IndexRow>(&page?)? {
            leaves.push(leaf_hash(&row.id));
        }
    }
    let indices: Vec<u64> = wanted.iter().map(|sequence| sequence - 1).collect();
    let paths = inclusion_proofs(&leaves, &indices).unwrap_or_default();
    Ok(wanted.into_iter().zip(paths).collect())
}

fn statements_of(
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    record: &VerifiedRecord,
    indices: &BTreeSet<u32>,
) -> Result<Vec<proto::Statement>> {
    let body = &record.signed().body;
    let leaves: Vec<Digest> = body.iter().map(Entry::leaf).collect();
    let header = record.header();

    let mut statements = Vec::with_capacity(indices.len());
    for index in indices {
        let Some(Entry::Kept { salt, statement }) = body.get(*index as usize) else {
            continue;
        };

        let path = inclusion_proof(&leaves, u64::from(*index)).unwrap_or_default();
        let rules = snapshot.charters.rules_at(header.time);
        let disputes_before = match Statement::decode(statement, rules, header.time) {
            Ok(Statement::Dispute(_)) => {
                disputes_counted_before(ledger, &snapshot.charters, record.position(*index))?
            }
            _ => 0,
        };

        statements.push(proto::Statement {
            index: *index,
            salt: salt.to_vec(),
            statement: statement.clone(),
            path: path.iter().map(|hash| hash.to_vec()).collect(),
            disputes_before,
        });
    }
    Ok(statements)
}

/// The proofs of forks in the feeds concerned, up to the highest record concerned, and up to where
/// the feed is void.
fn forks_of(
    ledger: &dyn Ledger,
    snapshot: &Snapshot,
    concerned: &BTreeMap<FeedId, (u64, u64)>,
) -> Result<Vec<Vec<u8>>> {
    let mut proofs = Vec::new();
    for (feed, (_, high)) in concerned {
        let Some(selected) = snapshot.forks.get(feed) else {
            continue;
        };
        let high = snapshot
            .voids
            .get(feed)
            .map_or(*high, |void| *void.max(high));
        for selection in selected.proven_up_to(high) {
            if let Some(row) = row::<ForkRow>(ledger, &fork_key(*feed, selection))? {
                proofs.push(row.proof);
            }
        }
    }
    Ok(proofs)
}

fn charter(signed: &SignedCharter) -> proto::Charter {
    let signatures = signed
        .signatures
        .iter()
        .map(|signature| proto::CharterSignature {
            member: signature.member.to_string(),
            role: signature.role.name().to_owned(),
            key: signature.key.as_bytes().to_vec(),
            signature: signature.signature.to_vec(),
        });
    proto::Charter {
        document: signed.document.clone(),
        signatures: signatures.collect(),
    }
}
