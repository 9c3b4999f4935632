//! Sharing through a counter. Checks and disputes call it directly. Other writes first read the member's
//! entries from it, and then go through the replica's outbox.
//!
//! Activity from before the member switched to the counter is still in the feeds. It is closed and disputed
//! there too, but never counted together with the counter's entries.

mod check;
mod drawdown;
mod entries;
mod erased;
mod person;
mod switch;

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{CounterWrite, CounterWriteItem, ImportRow};
use interlock_engine::local::{Actor, Mode};
use interlock_engine::replica::{
    ActivityChange, IdempotencyKey, OBSERVED_WHEN_SIGNED, Published, Repeated, Write,
};
use interlock_node::counter::plan::CaseIds;
use interlock_node::counter::{Counter, UnsealedEntry, sender_of};
use interlock_record::{
    Activity, ActivityKind, Statement, SubjectTag, Time, WithdrawCause, hex, unhex,
};
use interlock_rules::charter::day_of;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::list::Of;
use interlock_wire::counter::{self, CallResponse, Entry, time};
use interlock_wire::{ErrorReason, refusal, timestamp, v1};
use sha2::{Digest as _, Sha256};
use tonic::Result;

use self::entries::undo_at_counter;
pub(crate) use self::entries::{
    ask_if_running, describe_entry, entries_with, tags_of_loan, undone_entries,
};
pub(crate) use self::person::{CountedPerson, counted_disputes, opened_disputes};
use super::own::OwnCase;
use super::{ActivityDispute, in_effect};
use crate::borrower::Borrower;
use crate::queries::disputes::ground_number;
use crate::requests::person::Origin;
use crate::requests::{Draft, checked};
use crate::responses::tag_subject;
use crate::write::Submission;
use crate::{ReadContext, Reply, WriteContext, random_bytes, read_store};

/// How many of the counter's pages make one page of `ListActivity`.
const PAGES_LISTED: usize = 16;

/// Implements the service for a member that uses a counter.
pub(super) struct CounterSharing<'a> {
    pub node: &'a WriteContext,
    pub counter: &'a Counter,
}

impl CounterSharing<'_> {
    pub(super) async fn record(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        drafts: Vec<Draft>,
    ) -> Reply<v1::PublishResponse> {
        let Self { node, counter } = self;
        refuse_trustee(node)?;

        let import = origin.account().import;
        let import = read_store(&self.node.store, move |store| {
            import.map_or(Ok(None), |id| ImportRow::find(&store, id))
        })
        .await?;
        let sender = import.as_ref().map_or(0, sender_of);

        let token = hex(&token(request.as_ref())?);
        let mut unnumbered = UnnumberedLoans::default();
        let mut entries = Vec::new();
        for Draft {
            index,
            statement,
            borrower,
            ..
        } in &drafts
        {
            let Statement::Activity(activity) = statement else {
                continue;
            };
            let unique = match activity.kind {
                ActivityKind::Applied => format!("\0{token}/{index}"),
                ActivityKind::Granted => unnumbered.identify(activity, node.now()),
            };
            let draft = counter.key.draft(node.me, activity, borrower, &unique);
            entries.push((activity, counter::Draft { sender, ..draft }));
        }

        let cases = entries.iter().map(|(activity, draft)| CaseIds {
            number: activity.case_ref.clone().unwrap_or_default(),
            ids: draft.ids.clone(),
        });
        let cases = cases.collect();
        let planner = counter.planner(&node.counter_context, cases).await?;
        let barred = self.barred(&drafts).await?;
        let mut items = Vec::new();
        let mut ids = BTreeSet::new();
        for ((activity, draft), barred) in entries.into_iter().zip(barred) {
            let item = barred.unwrap_or_else(|| planner.record(activity, draft, &ids));
            ids.insert(item.id.clone());
            items.push(item);
        }

        let write = CounterWrite {
            items,
            act: "ACTIVITY".to_owned(),
            ..CounterWrite::default()
        };
        let published = self.commit(origin, write, None, request).await?;
        node.publish_response(drafts, published, std::sync::Arc::default())
            .await
    }

    pub(super) async fn close(
        &self,
        origin: &Origin,
        mut request: Option<IdempotencyKey>,
        cases: Vec<OwnCase>,
        cause: WithdrawCause,
    ) -> Result<v1::CloseActivityResponse> {
        let requested = self.case_ids(cases.clone()).await?;
        let planner = self
            .counter
            .planner(&self.node.counter_context, requested.clone())
            .await?;

        // Close what is still in the feeds first. A retry has already done that.
        let is_retry = self.node.is_retry(request.as_ref());
        let public = self
            .node
            .close_in_feeds(
                origin,
                None,
                if is_retry { Vec::new() } else { cases },
                cause,
            )
            .await?;

        let mut items = Vec::new();
        let mut unknown = Vec::new();
        let mut seen = BTreeSet::new();
        for (index, mut case) in (0..).zip(requested) {
            planner.follow_deferred_move(&mut case.ids);
            let mut entries = planner.found(&case.ids);
            entries.retain(|it| it.is_closed_by(cause.into()));
            let closes = planner.close(&case, &entries, cause);
            if closes.is_empty() && public.unknown.contains(&index) {
                unknown.push(index);
            } else if closes.is_empty() {
                // Only the feeds or a stored check had this case. An item without effect counts it
                // as closed, so that a retry reports the same number.
                items.push(CounterWriteItem {
                    is_repeat: true,
                    ..CounterWriteItem::default()
                });
            }
            items.extend(closes.into_iter().filter(|it| seen.insert(it.id.clone())));
        }

        if let Some(request) = &mut request {
            request.unknown.clone_from(&unknown);
        }
        let write = CounterWrite {
            items,
            act: "WITHDRAW".to_owned(),
            is_audited: cause == WithdrawCause::Error,
            closes: true,
            ..CounterWrite::default()
        };
        let done = self.commit(origin, write, None, request).await?;
        Ok(v1::CloseActivityResponse {
            closed: in_effect(&done),
            unknown: if done.repeated == Repeated::Yes {
                done.unknown
            } else {
                unknown
            },
        })
    }

    pub(super) async fn dispute(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        dispute: ActivityDispute,
        person: Actor,
    ) -> Result<v1::DisputeActivityResponse> {
        let Self { node, counter } = self;
        let subject = dispute.borrower.preferred().current;

        // The audit entry is written before the dispute is sent. Call the counter once before that, so
        // that an outage fails the request without leaving an entry.
        self.call(Operation::Get(counter::Ids::default())).await?;
        counter.flush_briefly(&node.counter_context).await;

        let token = token(request.as_ref())?;
        let is_shared = !dispute.shared.is_empty();
        let detail = if is_shared {
            "of a phone, card or device"
        } else {
            "of applications and loans"
        };
        let write = entries::only_audited("DISPUTE", subject, format!("{detail}, at the counter"));
        self.commit(origin, write, Some(person.clone()), request)
            .await?;

        let operation = Operation::Dispute(counter::Dispute {
            person: Some(counter.key.person(&dispute.borrower.identifiers)),
            kind: dispute.kind.map_or_default(v1::ActivityKind::from).into(),
            ground: ground_number(dispute.ground),
            shared: dispute.shared.clone(),
            token: token.to_vec(),
        });
        let answer = self.call(operation).await?;

        // Also dispute what is still in the feeds.
        let public = node.dispute_in_feeds(origin, None, dispute, person).await?;

        let deadline = answer
            .disputes
            .iter()
            .filter_map(|it| Some(it.dispute.as_ref()?.deadline))
            .max();
        Ok(v1::DisputeActivityResponse {
            disputed: public.disputed.max(
                answer
                    .disputes
                    .iter()
                    .map(|it| it.entries)
                    .fold(answer.over_limit, u32::saturating_add),
            ),
            over_limit: public.over_limit.max(answer.over_limit),
            deadline: deadline.map(|it| timestamp(time(it))).or(public.deadline),
            ..public
        })
    }

    pub(super) async fn preview(
        &self,
        changes: Vec<(Borrower, ActivityChange)>,
        undo: Option<ImportRow>,
    ) -> Result<v1::PreviewActivityResponse> {
        let cases = changes
            .iter()
            .cloned()
            .map(|(borrower, change)| match change {
                ActivityChange::Record(it) => OwnCase {
                    borrower,
                    kind: Some(it.kind),
                    case_ref: it.case_ref.unwrap_or_default(),
                },
                ActivityChange::Close(kind, case_ref, _) => OwnCase {
                    borrower,
                    kind,
                    case_ref,
                },
            });
        let cases: Vec<_> = cases.collect();
        let requested = self.case_ids(cases).await?;
        let planner = self
            .counter
            .planner(&self.node.counter_context, requested.clone())
            .await?;

        let mut found = Vec::new();
        let mut loans = Vec::new();
        for ((borrower, change), mut case) in changes.iter().zip(requested) {
            match change {
                ActivityChange::Record(_) => planner.follow_move(&mut case.ids),
                ActivityChange::Close(..) => planner.follow_deferred_move(&mut case.ids),
            }
            found.push(match change {
                _ if undo.is_some() => planner.after_deferred(&case),
                ActivityChange::Record(_) => planner.found(&case.ids),
                ActivityChange::Close(..) => {
                    [planner.found(&case.ids), planner.may_be_added(&case, &[])].concat()
                }
            });
            loans.push(match change {
                ActivityChange::Record(it) if undo.is_none() => {
                    erased::named_loan(it, borrower.tags().collect())
                }
                _ => None,
            });
        }
        let found: Vec<_> = found
            .into_iter()
            .zip(self.are_erased(loans).await?)
            .collect();

        let undone = match undo.clone() {
            Some(import) => Some(undo_at_counter(self.node, import).await?),
            None => None,
        };
        let public = self
            .node
            .preview_in_feeds(changes.clone(), undo)
            .await?
            .previews;

        let previews = changes.iter().zip(found).zip(public).map(
            |(((_, change), (same, is_erased)), public)| {
                let open = same.iter().find(|it| it.closed_at.is_none());
                let closed = same.iter().find(|it| it.closed_at.is_some());
                match change {
                    _ if is_erased => erased::preview(),
                    ActivityChange::Record(it) => {
                        let known = same
                            .iter()
                            .find(|entry| entry.stands_for(it.id_type.into()));
                        preview_of(known.or(closed), undone.as_ref())
                    }
                    ActivityChange::Close(..) if same.is_empty() => public,
                    ActivityChange::Close(..) => preview_of(open.or(closed), undone.as_ref()),
                }
            },
        );

        // Showing measures would let a lender use previews as checks that are neither logged nor charged.
        Ok(v1::PreviewActivityResponse {
            previews: previews.collect(),
            measures_hidden: true,
            effect: None,
        })
    }

    pub(super) async fn list(&self, page_token: &str) -> Result<v1::ListActivityResponse> {
        let Self { node, counter } = self;
        let from = unhex(page_token).filter(|it| [0, 33].contains(&it.len()));
        let from = checked(
            "page_token",
            from.ok_or("expected a token from the previous page"),
        )?;
        if node.settings.mode == Mode::Simulated {
            return Ok(v1::ListActivityResponse::default());
        }

        counter.flush(&node.counter_context).await?;
        let page = counter
            .list(
                &node.counter_context,
                Of::Prefix(Vec::new()),
                from,
                PAGES_LISTED,
            )
            .await?;

        let activities = page
            .entries
            .iter()
            .filter(|it| !it.is_link())
            .filter_map(|entry| {
                let UnsealedEntry { subject, case_ref } =
                    node.unseal(entry).filter(|it| !it.case_ref.is_empty())?;
                Some(v1::ActivityCase {
                    subject: Some(tag_subject(subject)),
                    kind: entry.kind,
                    case_ref,
                    borrower: None,
                })
            });
        Ok(v1::ListActivityResponse {
            activities: activities.collect(),
            next_page_token: hex(&page.next),
        })
    }

    /// Makes one call to the counter.
    async fn call(&self, operation: Operation) -> Result<CallResponse> {
        let context = &self.node.counter_context;
        self.counter.call(context, operation).await
    }

    /// Commits a write, once for each idempotency key.
    async fn commit(
        &self,
        origin: &Origin,
        write: CounterWrite,
        person: Option<Actor>,
        key: Option<IdempotencyKey>,
    ) -> Result<Published> {
        let submission = Submission::new(Write::Counter(write), person, key);
        Ok(self.node.commit(origin, submission).await?.0)
    }

    /// For each case, the ids that its entries may have under all of the borrower's tags.
    async fn case_ids(&self, cases: Vec<OwnCase>) -> Result<Vec<CaseIds>> {
        let key = self.counter.key.clone();
        read_store(self.node, move |node| {
            let ids = |OwnCase {
                           borrower,
                           kind,
                           case_ref,
                       }| {
                let borrower = node.expand(borrower)?;
                let kinds = ActivityKind::ALL
                    .iter()
                    .filter(|it| kind.is_none_or(|kind| kind == **it));
                let ids =
                    kinds.flat_map(|kind| key.ids(node.me, *kind, &case_ref, borrower.tags()));
                let ids = ids.collect();
                Ok(CaseIds {
                    number: case_ref,
                    ids,
                })
            };
            cases.into_iter().map(ids).collect()
        })
        .await
    }
}

/// How many loans without a number a request has had so far, by borrower and time.
#[derive(Default)]
struct UnnumberedLoans(BTreeMap<(SubjectTag, i64), u32>);

impl UnnumberedLoans {
    /// What stands in for a loan's number: the time of its grant, or else today's date, and its place among the
    /// request's loans of that borrower and time. So a loan that is sent again is recognised.
    fn identify(&mut self, loan: &Activity, now: Time) -> String {
        let when = if loan.observed_at == OBSERVED_WHEN_SIGNED {
            day_of(now)
        } else {
            loan.observed_at.micros()
        };
        let count = self.0.entry((loan.subject, when)).or_default();
        *count += u32::from(loan.case_ref.is_none());
        format!("\0granted/{when}/{count}")
    }
}

fn refuse_trustee(node: &ReadContext) -> Result<()> {
    if node.charters.now().is_trustee_feed(node.feed) {
        let why = "a trustee can only close activity and resolve disputes";
        return Err(refusal(ErrorReason::NotEntitled, why));
    }
    Ok(())
}

/// Describes the existing entry that a change names, and whether the undo `undone` would keep it.
fn preview_of(entry: Option<&Entry>, undone: Option<&counter::Undo>) -> v1::ActivityPreview {
    let state = match entry {
        None => v1::ActivityState::Unknown,
        Some(it) if it.closed_at.is_none() => v1::ActivityState::Open,
        Some(it) if it.stands_for(it.id_type()) => v1::ActivityState::Ended,
        Some(_) => v1::ActivityState::Withdrawn,
    };
    v1::ActivityPreview {
        state: state.into(),
        recorded_at: entry.map(|it| timestamp(time(it.recorded_at))),
        history: entry.is_some_and(|it| it.closed_at.is_some() && !it.is_retracted()),
        kept: entry
            .zip(undone)
            .is_some_and(|(it, undo)| !it.is_undone_by(undo)),
        ..Default::default()
    }
}

/// A value that is the same for all attempts of a request with an idempotency key, and otherwise random.
fn token(request: Option<&IdempotencyKey>) -> Result<[u8; 16]> {
    match request.and_then(|it| it.key_digests.first()) {
        Some(key) => Ok(*Sha256::digest(key)
            .first_chunk()
            .expect("a digest has 32 bytes")),
        None => random_bytes(),
    }
}
