//! What other services need of this member's entries at the counter: writes that name an entry by its id,
//! its details in the queue of disputes, whether a loan is running, and what an import's undo removes.
//! An entry is an application, a loan, or a link, which is one use of a phone, card or device.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::{CounterWrite, CounterWriteItem, ImportRow, QueuedWrite};
use interlock_engine::ledger::{Column, Ledger as _, LedgerError};
use interlock_engine::local::Mode;
use interlock_engine::replica::{IdempotencyKey, activities_of_case, deferred_items};
use interlock_node::counter::plan::{CaseIds, Planner};
use interlock_node::counter::{SIMULATED, UnsealedEntry, decode_update, unavailable, undo_of};
use interlock_record::{ActivityKind, Outcome, Statement, SubjectTag};
use interlock_wire::counter::list::Of;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Entry, Undo, Update, time};
use interlock_wire::{ErrorReason, refusal, timestamp, v1};
use prost::Message as _;
use tokio::time::{Instant, timeout};
use tonic::Result;

use super::erased::feed_copies;
use crate::queries::disputes::ground_number;
use crate::{ReadContext, WriteContext, read_store};

/// A write that only adds an audit entry, for a call that goes to the counter directly.
pub(super) fn only_audited(act: &str, subject: SubjectTag, detail: String) -> CounterWrite {
    let item = CounterWriteItem {
        subject: subject.to_vec(),
        detail,
        ..CounterWriteItem::default()
    };
    CounterWrite {
        items: vec![item],
        act: act.to_owned(),
        ..CounterWrite::default()
    }
}

impl WriteContext {
    /// Converts a statement whose target is an entry at the counter to the write that changes that entry.
    /// Returns `None` for any other statement, and if this member has no counter.
    pub(crate) async fn counter_write(
        &self,
        statement: &Statement,
        request: Option<&IdempotencyKey>,
    ) -> Result<Option<CounterWrite>> {
        let Some(id) = statement.target().filter(|it| it.is_of_counter()) else {
            return Ok(None);
        };
        let Some(counter) = self.counter()? else {
            return Ok(None);
        };

        let mut write = CounterWrite {
            act: statement.kind().to_ascii_uppercase(),
            closes: matches!(statement, Statement::Withdraw(_) | Statement::Erase(_)),
            ..CounterWrite::default()
        };
        if self.is_retry(request) {
            return Ok(Some(write));
        }
        if self.settings.mode == Mode::Simulated {
            return Err(unavailable(SIMULATED));
        }

        let case = CaseIds {
            number: String::new(),
            ids: vec![id.to_vec()],
        };
        let planner = counter
            .planner(&self.counter_context, vec![case.clone()])
            .await?;
        let (entry, found) = find_entry(&planner, &case, &write).ok_or_else(|| {
            refusal(
                ErrorReason::UnknownStatement,
                format!("this member has no entry {id} at the counter"),
            )
        })?;

        if let Statement::Withdraw(withdraw) = statement {
            write.items = planner.close(&case, &found, withdraw.cause);
            return Ok(Some(write));
        }
        let (action, detail) = self.choose_action(&entry, statement, &mut write).await?;
        let mut item = planner.change(&entry, action, &detail);

        // An erasure also withdraws the same activity from this member's feeds, which needs a signature.
        if matches!(statement, Statement::Erase(_)) {
            let key = counter.key.clone();
            item.feed_copies =
                read_store(self, move |node| feed_copies(&node, &key, &entry)).await?;
        }
        if !item.feed_copies.is_empty() {
            self.check_can_sign()?;
        }

        write.items.push(item);
        Ok(Some(write))
    }

    /// The counter's action for an erasure, a dispute or its resolution, and the text of its audit entry.
    /// For a resolution, it also notes the dispute's ground and deadline in `write`, and for an erasure its ground.
    async fn choose_action(
        &self,
        entry: &Entry,
        statement: &Statement,
        write: &mut CounterWrite,
    ) -> Result<(Action, String)> {
        let is_answered = self.has_answer_from_feeds(entry, statement).await?;
        let is_loan = entry.kind() == v1::ActivityKind::Granted;

        match statement {
            Statement::Erase(erase) => {
                write.erase_ground = Some(erase.ground.number().into());
                Ok((Action::Erase(!is_loan), format!("ground {}", erase.ground)))
            }
            Statement::Resolve(resolve) => {
                let outcome = resolve.outcome;
                if !is_answered {
                    let open = entry.open_dispute(self.now().micros()).ok_or_else(|| {
                        refusal(
                            ErrorReason::NoSuchDispute,
                            "no dispute of this entry is open",
                        )
                    })?;
                    write.upholds_until =
                        (is_loan && outcome == Outcome::Upheld).then_some(open.deadline);
                    write.upheld_ground = open.ground.try_into().ok();
                }
                Ok((
                    Action::Resolve(outcome.number().into()),
                    outcome.to_string(),
                ))
            }
            Statement::Dispute(dispute) if entry.dispute.is_none() && entry.closed_at.is_none() => {
                let ground = ground_number(dispute.ground);
                Ok((Action::Dispute(ground), "at the counter".to_owned()))
            }
            _ => Err(refusal(
                ErrorReason::NoSuchDispute,
                "the entry is closed, or has been disputed before",
            )),
        }
    }

    /// Whether a statement repeats the resolution of an entry that is also in the feeds. The queue lists both
    /// disputes, so a caller may resolve both, although resolving the one in the feeds settles the entry too.
    async fn has_answer_from_feeds(&self, entry: &Entry, statement: &Statement) -> Result<bool> {
        let Statement::Resolve(answer) = statement else {
            return Ok(false);
        };
        let outcome = i32::from(answer.outcome.number());
        if entry
            .dispute
            .as_ref()
            .is_none_or(|it| it.outcome != outcome)
        {
            return Ok(false);
        }
        let Some(owned) = self.unseal(entry) else {
            return Ok(false);
        };

        read_store(self, move |node| {
            let known = node.evidence_on(owned.subject)?;
            let case = (owned.subject, owned.case_ref.as_str());
            Ok(!activities_of_case(&known, node.me, case).is_empty())
        })
        .await
    }

    /// Whether the request's idempotency key is known, so that the replica will repeat its earlier answer.
    pub(super) fn is_retry(&self, request: Option<&IdempotencyKey>) -> bool {
        let mut keys = request.into_iter().flat_map(|it| &it.key_digests);
        keys.any(|key| {
            matches!(
                self.store.get(Column::Requests, key.as_bytes()),
                Ok(Some(_))
            )
        })
    }
}

/// Finds the entry that `write` changes, and the case's entries at the counter. A close may also target an
/// entry that a deferred write has yet to add; entries that are already closed are then left out.
fn find_entry(
    planner: &Planner<'_>,
    case: &CaseIds,
    write: &CounterWrite,
) -> Option<(Entry, Vec<Entry>)> {
    let mut found = planner.found(&case.ids);
    let unsent = if write.closes {
        planner.may_be_added(case, &[]).pop()
    } else {
        None
    };
    if unsent.is_some() {
        found.retain(|it| it.closed_at.is_none());
    }

    let entry = found.first().cloned().or(unsent)?;
    Some((entry, found))
}

/// Completes an item in the queue of open disputes from the stored copy of its entry.
pub(crate) fn describe_entry(node: &ReadContext, encoded: &[u8], listed: &mut v1::OpenDispute) {
    let entry = Entry::decode(encoded).unwrap_or_default();
    listed.case_ref = node.unseal(&entry).map_or_default(|it| it.case_ref);
    listed.shared_id_type = if entry.is_link() { entry.id_type } else { 0 };
    listed.activity_kind = entry.kind;
    listed.activity_at = Some(timestamp(time(entry.observed_at)));

    let dispute = entry.dispute.unwrap_or_default();
    let forwarder = dispute
        .member
        .parse()
        .map_or_default(|it| node.reporter(it));
    listed.forwarder_name = forwarder.name;
    listed.forwarder_contact = forwarder.contact;
    listed.disputed = entry.id;
    listed.ground = dispute.ground;
}

impl ReadContext {
    /// The subject and the number in one of this member's entries.
    pub(crate) fn unseal(&self, entry: &Entry) -> Option<UnsealedEntry> {
        let counter = self.counter_context.configured.as_ref()?;
        counter.key.open(self.me, entry)
    }
}

/// This member's entries whose ids begin with `prefix`.
pub(crate) async fn entries_with(node: &ReadContext, prefix: Vec<u8>) -> Result<Vec<Entry>> {
    let Some(counter) = node.counter()? else {
        return Ok(Vec::new());
    };

    let listed = counter
        .list(&node.counter_context, Of::Prefix(prefix), Vec::new(), 1)
        .await?;
    Ok(listed.entries)
}

/// Every tag of the borrower of this member's loan. Blocks.
pub(crate) fn tags_of_loan(
    node: &ReadContext,
    number: &str,
) -> Result<Vec<SubjectTag>, LedgerError> {
    let identifiers = node.loan_identifiers(number)?;
    Ok(identifiers.into_iter().flat_map(|it| it.all).collect())
}

/// Sets each loan's `running` from its entry at the counter. While the counter is unavailable, the loans
/// keep the value from their reports.
pub(crate) async fn ask_if_running(node: &ReadContext, loans: &mut [v1::Loan]) -> Result<()> {
    let Ok(Some(counter)) = node.counter() else {
        return Ok(());
    };

    let key = counter.key.clone();
    let numbers: Vec<_> = loans.iter().map(|it| it.loan.clone()).collect();
    let ids: Vec<Vec<_>> = read_store(node, move |node| {
        let ids = |number: &String| {
            let tags = tags_of_loan(&node, number)?.into_iter();
            Ok(key.ids(node.me, ActivityKind::Granted, number, tags))
        };
        numbers.iter().map(ids).collect()
    })
    .await?;

    if let Ok(Ok(mut entries)) = timeout(
        counter.config.timeout(),
        counter.get(&node.counter_context, &ids.concat()),
    )
    .await
    {
        entries.retain(|it| it.is_running(node.now().micros()));
        for (loan, ids) in loans.iter_mut().zip(ids) {
            loan.running = entries.iter().any(|it| ids.contains(&it.id));
        }
    }
    Ok(())
}

pub(super) async fn undo_at_counter(node: &ReadContext, import: ImportRow) -> Result<Undo> {
    read_store(&node.store, move |store| undo_of(&import, &store)).await
}

/// How many entries the undo of an import removes, and whether all were counted by the deadline.
pub(crate) async fn undone_entries(
    node: &ReadContext,
    import: &ImportRow,
    deadline: Instant,
) -> Result<(u64, bool)> {
    let Some(counter) = node.counter()? else {
        return Ok((0, true));
    };
    if !import.is_at_counter {
        return Ok((0, true));
    }

    counter.flush(&node.counter_context).await?;
    let undo = undo_at_counter(node, import.clone()).await?;
    let removed = |planner: Planner<'_>, cases: &[CaseIds]| {
        let entries = cases.iter().flat_map(|it| planner.after_deferred(it));
        entries.filter(|it| it.is_undone_by(&undo)).count() as u64
    };

    // First count the entries that the import's deferred writes record.
    let mut count = 0;
    let mut deferred = BTreeSet::new();
    let mut next = import.can_undo().then(Vec::new);
    while next.is_some() {
        let (mut cases, following) = deferred_cases(node, import.id, next).await?;
        cases.retain(|it| deferred.insert(it.ids[0].clone()));
        count += removed(
            counter
                .planner(&node.counter_context, cases.clone())
                .await?,
            &cases,
        );
        next = following;
        if next.is_some() && Instant::now() >= deadline {
            return Ok((count, false));
        }
    }

    // Then count its entries at the counter, without those that were counted above.
    let mut from = Vec::new();
    loop {
        let mut page = counter
            .list(&node.counter_context, Of::Sender(undo.sender), from, 1)
            .await?;
        page.entries.retain(|it| !deferred.contains(&it.id));
        let cases: Vec<_> = page
            .entries
            .iter()
            .filter_map(|it| case_of(node, it))
            .collect();
        let planner = counter
            .planner_with(&node.counter_context, &cases, page.entries)
            .await?;
        count += removed(planner, &cases);
        from = page.next;
        if from.is_empty() || Instant::now() >= deadline {
            return Ok((count, from.is_empty()));
        }
    }
}

/// Reads one page of the deferred writes. Returns the cases that `import` records in it, and where the next
/// page begins.
async fn deferred_cases(
    node: &ReadContext,
    import: u64,
    mut from: Option<Vec<u8>>,
) -> Result<(Vec<CaseIds>, Option<Vec<u8>>)> {
    let (items, next) = read_store(&node.store, move |store| {
        Ok((deferred_items(&store, &mut from)?, from))
    })
    .await?;

    let mut cases = Vec::new();
    for item in items {
        if let QueuedWrite::Update(queued) = item.write
            && queued.import == Some(import)
            && let Ok(Update {
                action: Some(Action::Record(draft)),
                ..
            }) = decode_update(&queued)
        {
            let entry = Entry {
                id: queued.entry,
                sealed: draft.sealed,
                ..Entry::default()
            };
            cases.extend(case_of(node, &entry));
        }
    }
    Ok((cases, next))
}

fn case_of(node: &ReadContext, entry: &Entry) -> Option<CaseIds> {
    let number = node.unseal(entry)?.case_ref;
    Some(CaseIds {
        number,
        ids: vec![entry.id.clone()],
    })
}
