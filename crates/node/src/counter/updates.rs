//! Turns the items of the outbox into calls to the counter. It only reads the ledger; `outbox` sends them.
//!
//! A loan's item holds no state: the state is read from the loan's row when the item is sent. It says
//! whether the loan runs and whether it has defaulted, but has no days overdue and no amount. Tags become
//! pseudonyms here, and the loan's number goes only into keyed ids and an encrypted field.

use interlock_counter_core::validate;
use interlock_engine::ledger::rows::{
    FeedActivityRef, ImportRow, LoanRow, OutboxItem, OutboxRow, PackedLoanRow, QueuedItem,
    QueuedLoan, QueuedUpdate, QueuedWrite, loss_awaiting_replay,
};
use interlock_engine::ledger::{Column, Ledger, LedgerError, Result, row};
use interlock_engine::replica::{CountedLoan, EvidenceReader, deferred_updates, outbox_barrier};
use interlock_record::{ActivityKind, SubjectTag, Time};
use interlock_rules::evidence::is_mistake;
use interlock_types::loss::LossRow;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{
    Draft, EntryDispute, Loan, LoanVersion, LostPeriod, MAX_BATCH, OutboxPosition, Put, Undo,
    Update,
};
use interlock_wire::v1;
use prost::Message as _;

use super::applied::ExpectedEntry;
use super::buffer::CopyBuffer;
use super::keys::{CounterKey, sender_of, tags, undo_of};

/// The calls for some consecutive items of the outbox.
#[derive(Default)]
pub(super) struct Batch {
    pub puts: Vec<Put>,
    /// The undo of an import, which ends the batch and is sent after `puts`.
    pub undo: Option<Undo>,
    /// The numbers of the items that are damaged, or refer to a damaged row.
    pub unreadable: Vec<u64>,
    /// The entries that the counter should have afterwards, for loans whose repeats `renew_every` leaves out.
    pub expected: Vec<ExpectedEntry>,
}

/// Builds the calls from the ledger, the counter key, and the copies of entries that are not stored yet.
pub(super) struct OutboxReader<'a> {
    pub evidence: EvidenceReader<'a>,
    pub key: &'a CounterKey,
    pub buffer: &'a CopyBuffer,
}

impl OutboxReader<'_> {
    /// The number of the last item in the next batch, and that batch unless the outbox is empty.
    pub(super) fn next_batch(&self) -> Result<(u64, Option<Batch>)> {
        let ledger = self.evidence.ledger;
        let outbox = OutboxRow::read(ledger)?;
        let mut last = outbox.sent;
        let mut batch = Batch::default();
        let mut updates = Vec::new();
        let mut position = None;

        while last < outbox.last && updates.len() < MAX_BATCH {
            last += 1;
            let key = OutboxItem::key(last);
            let Some(item) = QueuedItem::read(ledger, &key)? else {
                // The item is damaged, unless it is gone because an earlier attempt has set it aside.
                if ledger.get(Column::Meta, &key)?.is_some() {
                    batch.unreadable.push(last);
                }
                continue;
            };

            if let QueuedWrite::Undo { import, .. } = item.write
                && let Some(import) = ImportRow::find(ledger, import)?
            {
                batch.undo = Some(undo_of(&import, ledger)?);
                break;
            }

            match self.updates(last, &item, &mut batch.expected) {
                Err(LedgerError::Corrupt { .. }) => batch.unreadable.push(last),
                read => updates.extend(read?),
            }
            position = Some(OutboxPosition {
                number: last,
                queued_at: item.queued_at,
            });
        }

        batch.puts = self.buffer.puts(ledger, &updates)?;
        if let Some(put) = batch.puts.last_mut() {
            put.position = position;
        }
        Ok((last, (last > outbox.sent).then_some(batch)))
    }

    /// The updates for the outbox's item with this number.
    fn updates(
        &self,
        number: u64,
        item: &QueuedItem,
        expected: &mut Vec<ExpectedEntry>,
    ) -> Result<Vec<Update>> {
        let ledger = self.evidence.ledger;
        Ok(match &item.write {
            QueuedWrite::Update(queued) => {
                Vec::from_iter(update_to_send(queued, item.queued_at, ledger)?)
            }
            QueuedWrite::Loan(queued) => {
                let Some(PackedLoanRow(row)) = row::<PackedLoanRow>(ledger, &queued.key)? else {
                    return Ok(Vec::new());
                };

                let mut state = self.loan(&row, queued);
                self.move_back(&row, queued, &mut state)?;
                state.has_run |=
                    queued.overrules && self.close_needs_entry(number, &row, &state)?;

                if row.counted.is_some_and(|it| it.sent.is_some()) {
                    expected.extend(ExpectedEntry::of(&queued.key, &state, self.evidence.now));
                }
                vec![update(Vec::new(), Action::Loan(state))]
            }
            QueuedWrite::Disown { number, tags } => self.disown(number, tags),
            QueuedWrite::Follow(activity) => self.follow(activity, item.queued_at)?,
            QueuedWrite::Undo { .. } | QueuedWrite::Barrier { .. } | QueuedWrite::Placeholder => {
                Vec::new()
            }
        })
    }

    /// Whether the loan must get an entry although a call has closed it. After this node has lost commits,
    /// that close is deferred, and may follow the item with this number while the counter has no entry to close.
    fn close_needs_entry(&self, number: u64, row: &LoanRow, state: &Loan) -> Result<bool> {
        let ledger = self.evidence.ledger;
        let Some(Draft { ids, subject, .. }) = &state.draft else {
            return Ok(false);
        };
        if state.has_run || state.last_run.is_none() || subject.is_empty() {
            return Ok(false);
        }

        let mut pending = deferred_updates(ledger, &ids[0])?;
        if let Some(released) = outbox_barrier(ledger, row.number(), &ids[..1])?
            && released > number
        {
            pending.extend(QueuedItem::read(ledger, &OutboxItem::key(released))?);
        }
        let is_close = |item: &QueuedItem| {
            let QueuedWrite::Update(queued) = &item.write else {
                return false;
            };
            let action = decode_update(queued).ok().and_then(|it| it.action);
            matches!(action, Some(Action::Close(cause)) if !closes_as_mistake(cause))
        };
        // A deferred close is sent only once the operator has acknowledged the loss.
        if !pending.last().is_some_and(is_close) || loss_awaiting_replay(ledger)?.is_some() {
            return Ok(false);
        }

        let held = self.buffer.held(ledger, &ids.iter().cloned().collect())?;
        Ok(!held.read_entries().any(|it| ids.contains(&it.id)))
    }

    /// The updates that end a case which this member has agreed is not the borrower's.
    fn disown(&self, number: &str, tags: &[Vec<u8>]) -> Vec<Update> {
        let ids = |kind| {
            self.key
                .ids(self.evidence.member, kind, number, stored(tags))
        };

        let mut updates = Vec::new();
        for id in ActivityKind::ALL.iter().copied().flat_map(ids) {
            updates.push(update(
                id,
                Action::Close(v1::WithdrawCause::DisputeUpheld.into()),
            ));
        }

        // After that close, this only gives its ground: a stolen identity. The counter then keeps counting
        // the application as a use of the thief's device.
        for id in ids(ActivityKind::Applied) {
            updates.push(update(
                id,
                Action::Dispute(v1::DisputeGround::NotMine.into()),
            ));
        }
        updates
    }

    /// For an activity that has moved from the feeds to the counter: the updates that give its entry the
    /// dispute and the end that it has in the feeds.
    fn follow(&self, named: &FeedActivityRef, queued_at: i64) -> Result<Vec<Update>> {
        let Some(state) = self.evidence.feed_activity(named)? else {
            return Ok(Vec::new());
        };

        let dispute = state
            .dispute
            .map(|(dispute, opener, ground)| match dispute.answer {
                Some((_, outcome)) => Action::Resolve(outcome.number().into()),
                None => Action::Carry(EntryDispute {
                    member: opener.to_string(),
                    ground: ground.map_or(0, |it| it.number().into()),
                    since: dispute.since.micros(),
                    deadline: dispute.deadline.micros(),
                    ..EntryDispute::default()
                }),
            });
        let close = state
            .end
            .map(|it| Action::Close(v1::WithdrawCause::from(it).into()));

        let mut updates = Vec::new();
        for id in self.key.moved_draft(self.evidence.member, &state).ids {
            let actions = dispute.iter().chain(&close).cloned();
            updates.extend(actions.map(|it| Update {
                queued_at,
                ..update(id.clone(), it)
            }));
        }
        Ok(updates)
    }

    /// The loan's current state. Its draft has only ids, unless a report has asked to share the loan.
    fn loan(&self, row: &LoanRow, item: &QueuedLoan) -> Loan {
        let member = self.evidence.member;
        let counted = row.counted();
        let state = state_of(&counted);
        let shared = self.key.loan_draft(member, row, &counted);

        let mut current: Vec<_> = tags(&counted.borrower).collect();
        let mut former: Vec<_> = stored(&item.former).collect();
        if current.is_empty() {
            current.extend(stored(&item.tags));
        } else {
            // The item's tags are from before an undo that left the loan without a borrower. A later report
            // has named one since, so those that differ are former tags.
            former.extend(stored(&item.tags).filter(|tag| !current.contains(tag)));
        }

        Loan {
            draft: Some(shared.unwrap_or_else(|| Draft {
                ids: self.key.loan_ids(member, row.number(), &current),
                ..Draft::default()
            })),
            former_ids: self.key.loan_ids(member, row.number(), &former),
            overrules: item.overrules,
            is_correction: item.is_correction,
            lost: item
                .loss
                .map(lost_period)
                .filter(|it| state.as_of <= it.until),
            ..state
        }
    }
}

/// The update that an item holds, or `None` if there is nothing to send.
///
/// A recording whose import was undone while it waited must create no entry. But if an import that this node
/// has lost created one, the recording takes that entry over, so that the deferred undo removes it.
pub(super) fn update_to_send(
    queued: &QueuedUpdate,
    queued_at: i64,
    ledger: &dyn Ledger,
) -> Result<Option<Update>> {
    let mut update = decode_update(queued)?;
    if let Some(undone) = queued.import
        && let Some(Action::Record(draft)) = &mut update.action
    {
        if draft.lost_senders.is_empty() {
            return Ok(None);
        }
        let Some(undone) = ImportRow::find(ledger, undone)? else {
            return Ok(None);
        };
        draft.update_only = true;
        draft.sender = sender_of(&undone);
    }

    Ok(Some(Update {
        queued_at,
        ..update
    }))
}

/// Decodes an item's update. It also validates it, because the counter would refuse a whole batch for one
/// invalid update.
///
/// # Errors
/// If the update is malformed or invalid.
pub fn decode_update(queued: &QueuedUpdate) -> Result<Update> {
    let corrupt = |what| LedgerError::Corrupt {
        column: Column::Meta.name(),
        what,
    };
    let update = Update::decode(&queued.update[..]).map_err(|it| corrupt(it.to_string()))?;
    validate::update(&update).map_err(|it| corrupt(it.to_string()))?;
    Ok(update)
}

pub(super) const fn update(id: Vec<u8>, action: Action) -> Update {
    Update {
        id,
        action: Some(action),
        queued_at: 0,
    }
}

/// A loan's state in the counter's protocol, without its ids.
pub(super) fn state_of(counted: &CountedLoan) -> Loan {
    Loan {
        as_of: counted.as_of,
        end: counted.end.map_or_default(v1::WithdrawCause::from).into(),
        has_run: counted.has_run,
        last_run: counted.last_run,
        ended_until: counted.ended_until,
        has_defaulted: counted.has_defaulted,
        defaulted_at: counted.defaulted_at.map(Time::micros),
        reinstated_at: counted.reinstated_at,
        version: Some(LoanVersion {
            closed_until: counted.closed_until,
            reported_at: counted.reported_at,
        }),
        ..Loan::default()
    }
}

pub(super) fn lost_period(loss: LossRow) -> LostPeriod {
    LostPeriod {
        since: loss.since.unwrap_or(0),
        until: loss.found_at,
    }
}

pub(super) fn closes_as_mistake(cause: i32) -> bool {
    v1::WithdrawCause::try_from(cause).is_ok_and(|it| it.try_into().is_ok_and(is_mistake))
}

fn stored(tags: &[Vec<u8>]) -> impl Iterator<Item = SubjectTag> {
    tags.iter().filter_map(|it| SubjectTag::from_slice(it))
}
