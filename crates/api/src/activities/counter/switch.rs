//! Moves the applications and loans in this member's feeds to the counter, a page at a time.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{FeedActivityRef, MovedActivity};
use interlock_engine::ledger::{Column, Ledger as _, Result, index_key};
use interlock_engine::replica::{FeedActivity, Input};
use interlock_node::counter::plan::encoded;
use interlock_node::counter::{Counter, erased_at, unavailable};
use interlock_record::{ActivityKind, Statement, Withdraw, WithdrawCause};
use interlock_rules::limits::activity_kept;
use interlock_store::Store;
use interlock_wire::counter::Entry;
use interlock_wire::counter::update::Action;
use interlock_wire::v1;
use tonic::Status;

use super::refuse_trustee;
use crate::activities::feeds::NEEDS_COUNTER;
use crate::activities::list::STATEMENTS_PER_PAGE;
use crate::queries::records::verified_record;
use crate::requests::person::Origin;
use crate::requests::{Draft, checked};
use crate::responses::saturated;
use crate::write::AuditedChange;
use crate::{ReadContext, WriteContext, read_store};

/// A page is one step of the writer, and must reach the counter before the next call times out.
const ACTIVITIES_PER_PAGE: usize = 512;

/// A feed's number, a sequence number, and the index of a statement in that record.
type Position = (u32, u64, u32);

impl WriteContext {
    /// Handles `MoveActivity`: moves one page, and notes in the store when the last one is done.
    pub(crate) async fn move_activity(
        &self,
        origin: &Origin,
        page_token: &str,
    ) -> Result<v1::MoveActivityResponse, Status> {
        let from = position(page_token).ok_or("expected a token from the previous page");
        let from = checked("page_token", from)?;

        refuse_trustee(self)?;
        let counter = self.counter()?.ok_or_else(|| unavailable(NEEDS_COUNTER))?;
        // The node needs the tombstones of all deleted entries, or it would record an erased one again.
        if !self.reconcile(counter).await? {
            return Err(unavailable(
                "the counter keeps no history: its operator must upgrade it",
            ));
        }

        let (activities, mut page) =
            read_store(self, move |node| feed_activities(&node, from)).await?;
        Box::pin(self.move_page(origin, counter, activities, &mut page)).await?;

        if page.next_page_token.is_empty() && self.counter_context.awaits_activity_move() {
            let entry = origin.entry("ACTIVITY", "finished moving to the counter".to_owned());
            self.submit(origin, AuditedChange(entry, Some(Input::ActivityMoved)))
                .await?;
        }
        Ok(page)
    }

    /// Sends what the counter lacks. A stored erasure may have reached only the counter, so this also
    /// withdraws erased activity from the feeds.
    async fn move_page(
        &self,
        origin: &Origin,
        counter: &Counter,
        activities: Vec<(FeedActivityRef, FeedActivity)>,
        page: &mut v1::MoveActivityResponse,
    ) -> Result<(), Status> {
        let drafts: Vec<_> = activities
            .iter()
            .map(|(_, it)| counter.key.moved_draft(self.me, it))
            .collect();
        let ids: Vec<_> = drafts.iter().flat_map(|it| it.ids.clone()).collect();
        let found = counter.get(&self.counter_context, &ids).await?;
        let found: BTreeMap<_, _> = found.iter().map(|it| (&it.id, it)).collect();
        let tombstones = counter.held(&self.counter_context, &ids).await?.tombstones;
        let deleted: BTreeSet<_> = tombstones.into_iter().map(|it| it.id).collect();
        let erased = read_store(self, move |node| erased_among(&node.store, ids)).await?;

        let mut moved = Vec::new();
        let mut withdrawals = Vec::new();
        for ((named, state), draft) in activities.into_iter().zip(drafts) {
            let entries: Vec<_> = draft
                .ids
                .iter()
                .filter_map(|id| found.get(id).copied())
                .collect();
            let is_erased = entries.is_empty() && draft.ids.iter().any(|id| erased.contains(id));
            if is_erased && !state.is_retracted {
                let withdraw = Withdraw {
                    statement: state.id,
                    cause: WithdrawCause::Error,
                };
                let index = withdrawals.len();
                withdrawals.push(Draft::new(index, Statement::Withdraw(withdraw), Vec::new()));
            }

            let is_new = entries.is_empty()
                && !is_erased
                && !draft.ids.iter().any(|id| deleted.contains(id))
                && needs_entry(&state);
            if !is_new && !entries.iter().any(|it| lacks_dispute(it, &state)) {
                page.skipped += 1;
                continue;
            }

            page.disputes += u32::from(!is_new || state.is_disputed());
            match state.activity.kind {
                ActivityKind::Applied => page.applications += u32::from(is_new),
                ActivityKind::Granted => page.loans += u32::from(is_new),
            }
            let is_reported = state.loan.is_some_and(|it| it.counted().has_run);
            let update =
                (is_new && !is_reported).then(|| encoded(Vec::new(), Action::Record(draft)));
            moved.push(MovedActivity { named, update });
        }

        if !moved.is_empty() {
            let entry = origin.entry(
                "ACTIVITY",
                format!("{} moved from the feeds to the counter", moved.len()),
            );
            self.submit(
                origin,
                AuditedChange(entry, Some(Input::MoveActivity(moved))),
            )
            .await?;
        }
        self.publish_some(origin, None, withdrawals, Some(origin.account()))
            .await?;
        counter.flush(&self.counter_context).await
    }
}

/// Those of these entries that were erased. Blocks.
fn erased_among(store: &Store, ids: Vec<Vec<u8>>) -> Result<BTreeSet<Vec<u8>>> {
    let mut erased = BTreeSet::new();
    for id in ids {
        if erased_at(store, &id)?.is_some() {
            erased.insert(id);
        }
    }
    Ok(erased)
}

/// Reads a page of activities that are not too old to keep. The response has the numbers of skipped and
/// lost ones, and the next page's token. Blocks.
fn feed_activities(
    node: &ReadContext,
    from: Position,
) -> Result<(
    Vec<(FeedActivityRef, FeedActivity)>,
    v1::MoveActivityResponse,
)> {
    let charters = node.charters.now();
    let mut page = v1::MoveActivityResponse::default();
    let reader = node.evidence_reader(&charters);
    let mut found = Vec::new();
    let mut read = 0;
    let is_kept = |state: &FeedActivity| {
        let activity = &state.activity;
        reader.now < activity.observed_at.plus(activity_kept(activity.kind))
    };

    for feed in charters
        .newest()
        .feeds()
        .filter(|it| it.member == node.me && it.number.0 >= from.0)
    {
        let (number, first, mut done) = from.max((feed.number.0, 1, 0));
        for sequence in first..u64::MAX {
            if read >= STATEMENTS_PER_PAGE {
                page.next_page_token = format!("{number}/{sequence}/0");
                return Ok((found, page));
            }
            let Some(record) = verified_record(&node.store, feed, sequence)? else {
                break;
            };

            for (index, named) in reader.activities_in(&record)? {
                if index < done {
                    continue;
                }
                if found.len() == ACTIVITIES_PER_PAGE {
                    page.next_page_token = format!("{number}/{sequence}/{index}");
                    return Ok((found, page));
                }
                if let Some(state) = reader.feed_activity(&named)?.filter(is_kept) {
                    found.push((named, state));
                } else {
                    page.skipped += 1;
                    page.lost += u32::from(reader.has_lost_number(&named)?);
                }
            }
            // Backups omit activity, so these are applications and loans that no peer has returned.
            let missing = node
                .store
                .prefix(Column::Holes, &index_key(feed, sequence))?;
            page.lost += saturated(missing.len());
            read += u64::from(record.header().statements).max(1);
            done = 0;
        }
    }
    Ok((found, page))
}

fn position(token: &str) -> Option<Position> {
    match token.split('/').collect::<Vec<_>>()[..] {
        [""] => Some((0, 0, 0)),
        [feed, sequence, index] => Some((
            feed.parse().ok()?,
            sequence.parse().ok()?,
            index.parse().ok()?,
        )),
        _ => None,
    }
}

/// Whether to record an activity at the counter. A shared loan that was reported after the switch has
/// already been sent, and retracted or disproved activity must not return.
fn needs_entry(state: &FeedActivity) -> bool {
    let was_sent = state
        .loan
        .as_ref()
        .is_some_and(|it| it.counted.is_some() && it.counted().has_run);
    !was_sent && !state.is_retracted && state.end != Some(WithdrawCause::DisputeUpheld)
}

/// Whether the feeds have an open or lost dispute that an entry does not reflect.
fn lacks_dispute(entry: &Entry, state: &FeedActivity) -> bool {
    if state.is_disputed() {
        entry.closed_at.is_none() && entry.dispute_results().next().is_none()
    } else {
        state.end == Some(WithdrawCause::DisputeUpheld) && !entry.is_retracted()
    }
}
