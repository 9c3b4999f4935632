//! Holes: a record may arrive with the content of some statements left out. Peers are asked for it
//! until an erasure explains it; otherwise a member that relays records could quietly drop content.

use interlock_record::{
    Entry, FeedId, Header, MemberId, Span, Statement, StatementId, Time, VerifiedRecord,
    WithdrawCause, statement_id,
};

use crate::charter::Charters;
use crate::finality::needed;
use crate::ledger::rows::{AwaitedRow, ErasureRow, MissingContentRow, StoredRow};
use crate::ledger::{Column, EXPIRIES, Ledger, LedgerError, hole_key, hole_of_key, index_key};
use crate::replica::erasure::aged::may_be_aged;
use crate::replica::index::{Eligibility, put_target};
use crate::replica::interface::{Effect, PullRange};
use crate::replica::work::Work;

/// Back-off before a peer is asked for the same missing content again.
const HOLE_BACKOFF: Span = Span::from_secs(10);
/// The most holes that one tick looks at: a restored node lacks the content of all applications and loans.
const MAX_HOLES_A_TICK: usize = 4_096;

/// Stores which content of an accepted record is missing; returns how much is.
fn note_holes(arrival: u64, record: &VerifiedRecord, work: &mut Work<'_>) -> u64 {
    let header = record.header();
    let mut missing = 0;
    for (index, entry) in (0..).zip(&record.signed().body) {
        if matches!(entry, Entry::Kept { .. }) {
            continue;
        }
        let key = hole_key(header.feed, header.sequence, index);
        work.draft.put(key, &MissingContentRow { asked_at: i64::MIN, missed_by: Vec::new() });
        let id = statement_id(&record.id(), index);
        put_target(id, (arrival, index), None, work);
        missing += 1;
    }
    missing
}

/// The keys of a record's holes.
pub(crate) fn holes_of(
    feed: FeedId,
    sequence: u64,
    ledger: &dyn Ledger,
) -> Result<Vec<Vec<u8>>, LedgerError> {
    let rows = ledger.prefix(Column::Holes, &index_key(feed, sequence))?;
    Ok(rows.into_iter().map(|(key, _)| key).collect())
}

/// Asks for one hole after the other, and then for the first again: what nobody has any more keeps nothing else waiting.
#[derive(Debug, Default)]
pub(crate) struct HoleSearch {
    /// From which key on it goes on.
    next: Vec<u8>,
    /// How many holes there are. Few are counted anew each time; of many it may miss some that an erasure has closed.
    count: u64,
}

impl HoleSearch {
    /// Begins with the first, and counts them all.
    pub(crate) fn open(ledger: &dyn Ledger) -> Result<Self, LedgerError> {
        let mut count = 0;
        let mut next = Vec::new();
        loop {
            let page = ledger.range(Column::Holes, &next, EXPIRIES, MAX_HOLES_A_TICK)?;
            count += page.len() as u64;
            match page.last() {
                Some((last, _)) if page.len() == MAX_HOLES_A_TICK => next = after(last),
                _ => return Ok(Self { next: Vec::new(), count }),
            }
        }
    }

    /// How many statements lack their content here.
    pub(crate) const fn count(&self) -> u64 {
        self.count
    }

    /// Notes missing content of an accepted record; returns whether there is any.
    pub(crate) fn note(
        &mut self,
        arrival: u64,
        record: &VerifiedRecord,
        work: &mut Work<'_>,
    ) -> bool {
        let missing = note_holes(arrival, record, work);
        self.count += missing;
        missing > 0
    }

    /// The content of a statement has arrived.
    pub(crate) fn close(&mut self, key: Vec<u8>, work: &mut Work<'_>) {
        self.count = self.count.saturating_sub(1);
        work.draft.remove(Column::Holes, key);
    }

    /// A copy of a record from another member lacks the same content. Closes the hole once enough
    /// groups other than that of `own` lack it; returns whether it did.
    pub(crate) fn still_missing(
        &mut self,
        (record, index): (&VerifiedRecord, u32),
        from: MemberId,
        (charters, own): (&Charters, FeedId),
        work: &mut Work<'_>,
    ) -> Result<bool, LedgerError> {
        let (header, charter) = (record.header(), charters.newest());
        let key = hole_key(header.feed, header.sequence, index);
        let id = statement_id(&record.id(), index);
        let own_group = charter.group_of(own.member);
        let other = charter.group_of(from).filter(|group| Some(*group) != own_group);
        let Some(group) = other else { return Ok(false) };
        let Some(witnesses) = witnesses_needed(id, header, charters, work)? else {
            return Ok(false);
        };
        let Some(mut row) = work.draft.row::<MissingContentRow>(&key)? else { return Ok(false) };
        if !row.missed_by.iter().any(|known| known == group) {
            row.missed_by.push(group.to_owned());
        }
        let lacks = |group: &str| row.missed_by.iter().any(|known| known == group);
        let is_gone = match witnesses {
            Witnesses::Majority => row.missed_by.len() >= needed(charter, own),
            Witnesses::All => {
                charter.groups().into_iter().all(|group| Some(group) == own_group || lacks(group))
            }
        };
        if is_gone {
            self.close(key, work);
            // Nothing will ever give a meaning to what refers to it.
            work.draft.remove(Column::Awaited, id.0.to_vec());
        } else {
            work.draft.put(key, &row);
        }
        Ok(is_gone)
    }

    /// Pulls records for missing content, if there is any and a peer is free.
    pub(crate) fn ask(
        &mut self,
        free_peer: impl FnOnce() -> Option<MemberId>,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerError> {
        // Otherwise every tick would read the tombstones of closed holes.
        if self.count == 0 {
            return Ok(());
        }
        let holes = work.draft.range(Column::Holes, &self.next, EXPIRIES, MAX_HOLES_A_TICK)?;
        let next = match holes.last() {
            Some((last, _)) if holes.len() == MAX_HOLES_A_TICK => after(last),
            _ => Vec::new(),
        };
        if self.next.is_empty() && next.is_empty() {
            self.count = holes.len() as u64;
        }
        let mut asked = Vec::new();
        let mut ranges: Vec<PullRange> = Vec::new();
        for (key, value) in holes {
            let row = MissingContentRow::decode(&value)?;
            let retry_due = Time::from_micros(row.asked_at)
                .is_none_or(|at| work.now.since(at).max(at.since(work.now)) >= HOLE_BACKOFF);
            let Some((feed, sequence, _)) = hole_of_key(&key).filter(|_| retry_due) else {
                continue;
            };
            match ranges.last_mut() {
                Some(range) if range.feed == feed && sequence <= range.last + 1 => {
                    range.last = sequence;
                }
                _ => ranges.push(PullRange { feed, first: sequence, last: sequence, head: None }),
            }
            asked.push((key, MissingContentRow { asked_at: work.now.micros(), ..row }));
        }
        if !ranges.is_empty() {
            let Some(from) = free_peer() else { return Ok(()) };
            for (key, row) in asked {
                work.draft.put(key, &row);
            }
            work.effects.push(Effect::Pull { from, ranges });
        }
        self.next = next;
        Ok(())
    }
}

/// How many of the other groups must lack a statement's content before it counts as destroyed.
enum Witnesses {
    Majority,
    All,
}

/// Which witnesses close a hole that no erasure provably explains; none if it must stay open.
///
/// Old content may have been an activity, which is destroyed everywhere with age. And an issuer may
/// erase a mistake at once, but without the content this node cannot tell whether a recall covered it.
fn witnesses_needed(
    id: StatementId,
    header: &Header,
    charters: &Charters,
    work: &Work<'_>,
) -> Result<Option<Witnesses>, LedgerError> {
    if may_be_aged(header.time, work.horizon()) {
        return Ok(Some(Witnesses::Majority));
    }
    let Some(erasure) = work.draft.row::<ErasureRow>(id.as_bytes())? else { return Ok(None) };
    let references = work.draft.row::<AwaitedRow>(id.as_bytes())?.unwrap_or_default().by;
    let (mut is_erased, mut is_withdrawn) = (false, false);
    let mut eligibility = Eligibility::new(&work.draft, charters);
    let rows = erasure.erases.iter().chain(&references);
    for row in rows.filter(|row| row.position.member == header.feed.member) {
        let (placed, None) = eligibility.check(row)? else { continue };
        match placed.statement {
            Statement::Erase(_) => is_erased |= charters.rules_at(placed.position.time) >= 2,
            Statement::Withdraw(it) => is_withdrawn |= it.cause == WithdrawCause::Error,
            _ => {}
        }
    }
    Ok(is_erased.then_some(if is_withdrawn { Witnesses::Majority } else { Witnesses::All }))
}

/// The first key after this one.
fn after(key: &[u8]) -> Vec<u8> {
    [key, &[0]].concat()
}
