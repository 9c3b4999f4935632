//! Lists the review queue.

use interlock_engine::ledger::rows::{DecisionRow, LocalRow, QueueRow, ScopeRow, measure};
use interlock_engine::ledger::{Column, KEYS_END, Result, row, timer_key, timer_of_key};
use interlock_engine::replica::subject_evidence;
use interlock_record::{Measure, SubjectTag, Time};
use interlock_rules::timeline::{EvaluationContext, explain};
use interlock_store::Store;
use interlock_wire::{Violations, timestamp, v1};
use tonic::Status;

use super::pages::{QUEUE_PAGE, filtered_page, page, weightiest};
use crate::approvals::PendingReviews;
use crate::borrower::Borrower;
use crate::{ReadContext, ReviewService, decode_row, read_store, requests, responses};

impl ReviewService {
    pub(super) async fn queue(
        &self,
        request: &v1::ListQueueRequest,
    ) -> Result<v1::ListQueueResponse, Status> {
        let (limit, from) = page(request.limit, &request.page, QUEUE_PAGE)?;
        let mut violations = Violations::default();
        let only = request
            .measure
            .and_then(|it| requests::measure("measure", it, &mut violations));
        violations.finish(Some(()))?;

        let customers_only = request.customers_only;
        let answered_only = request.answered_only;
        read_store(self, move |this| {
            let at = this.now();
            let reviews = PendingReviews::read(&this, at)?;
            let select = |key: &[u8], value: &[u8]| {
                let Some((since, subject)) = timer_of_key(key) else {
                    return Ok(None);
                };
                let measure = measure(decode_row::<QueueRow>(value)?.measure);
                let matches = only.is_none_or(|only| only == measure)
                    && !(customers_only && this.references(subject)?.is_empty());
                if answered_only && reviews.answer_to(&this, subject)? == 0 {
                    return Ok(None);
                }
                Ok((matches && !is_listed_earlier(&this, subject, at)?)
                    .then_some((subject, measure, since)))
            };
            let (rows, next_page) = if answered_only && reviews.is_empty() {
                (Vec::new(), String::new())
            } else {
                filtered_page(
                    &this.store,
                    (Column::Queue, &from, &KEYS_END),
                    limit,
                    select,
                )?
            };

            let mut items = Vec::with_capacity(rows.len());
            for (subject, measure, since) in rows {
                let Some(item) = queue_item(&this, subject, measure, since, at)? else {
                    continue;
                };
                items.push(v1::QueueItem {
                    pending_answer: reviews.answer_to(&this, subject)?,
                    ..item
                });
            }

            let as_of = Some(timestamp(at));
            Ok(v1::ListQueueResponse {
                items,
                next_page,
                as_of,
                knows_filters: true,
            })
        })
        .await
    }
}

impl ReadContext {
    /// A subject's item in the queue, if it has one, without its `pending_answer`. Blocks.
    pub(crate) fn queue_item_of(
        &self,
        subject: SubjectTag,
        at: Time,
    ) -> Result<Option<v1::QueueItem>> {
        let local = self.local_row(subject)?;
        let Some((since, measure)) = queued(&self.store, subject, &local)? else {
            return Ok(None);
        };
        queue_item(self, subject, measure, since, at)
    }
}

/// Since when a subject is in the queue, and for which measure.
fn queued(store: &Store, subject: SubjectTag, local: &LocalRow) -> Result<Option<(Time, Measure)>> {
    let Some(since) = local.queued.and_then(Time::from_micros) else {
        return Ok(None);
    };
    let stored = row::<QueueRow>(store, &timer_key(since, subject))?;
    Ok(stored.map(|it| (since, measure(it.measure))))
}

/// Another document of the same customer that is ahead of this one in the queue, for the same
/// measure. A loan is flagged under each document, but one answer for the customer covers them all.
pub(super) fn document_queued_earlier(
    context: &ReadContext,
    subject: SubjectTag,
    local: &LocalRow,
) -> Result<Option<SubjectTag>> {
    let [only] = &local.customers[..] else {
        return Ok(None);
    };
    let customer = context.customer(&only.reference)?.unwrap_or_default();
    let tags: Vec<_> = customer.documents().collect();
    if tags.len() < 2 || !tags.contains(&subject) {
        return Ok(None);
    }
    let Some((since, measure)) = queued(&context.store, subject, local)? else {
        return Ok(None);
    };

    for tag in tags.into_iter().filter(|tag| *tag != subject) {
        let other = context.local_row(tag)?;
        if queued(&context.store, tag, &other)?
            .is_some_and(|(at, it)| it == measure && (at, tag) < (since, subject))
        {
            return Ok(Some(tag));
        }
    }
    Ok(None)
}

fn is_listed_earlier(context: &ReadContext, subject: SubjectTag, at: Time) -> Result<bool> {
    let local = context.local_row(subject)?;
    let Some(other) = document_queued_earlier(context, subject, &local)? else {
        return Ok(false);
    };
    Ok(context.queue_item_of(other, at)?.is_some())
}

/// `None` if manual actions have settled the measure for every customer with this tag.
fn queue_item(
    context: &ReadContext,
    subject: SubjectTag,
    measure: Measure,
    since: Time,
    at: Time,
) -> Result<Option<v1::QueueItem>> {
    let charters = context.charters.now();
    let known = subject_evidence(&context.store, &charters, subject)?;
    let decided = context.row::<DecisionRow>(subject)?.unwrap_or_default();
    let local = context.local_row(subject)?;
    let scope: ScopeRow = decided.own.or(decided.consortium).unwrap_or_default();

    let view = context.own_view();
    let setting = EvaluationContext::member(context.me, &view.policies, &charters);
    let explanation = explain(&setting, &known.evidence, at);
    let mut flags = responses::flag_accounts(&known, &explanation.flags, view.policies.at(at), at);
    context.show_cases(subject, &mut flags)?;
    let (flags, flag_count) = weightiest(flags, measure);

    let mut people: Vec<Borrower> = local
        .customers
        .iter()
        .map(|it| Borrower::of_customer(&it.reference))
        .collect();
    if people.is_empty() {
        people.push(Borrower::of_tag(subject));
    }

    let mut customers = Vec::new();
    let mut apply = 0;
    let mut waits = local.stranger_waits || local.customers.is_empty();
    for borrower in &people {
        let profile = context.profile(borrower)?;
        let person = context.decide(borrower, &profile, at);
        waits |= person.waiting().any(|tag| tag.rows.tag == subject);
        apply = apply.max(person.apply());
        customers.extend(
            borrower
                .customer
                .as_ref()
                .map(|it| person.of_customer(it, &context.required_peppers())),
        );
    }

    Ok(waits.then(|| v1::QueueItem {
        subject: subject.to_vec(),
        measure: responses::measure_number(measure),
        since: Some(timestamp(since)),
        effective: responses::measure_number(scope.in_force(at)),
        apply,
        flags,
        flag_count,
        customers,
        braked: local.braked.is_some(),
        pending_answer: 0,
    }))
}
