//! What explanations, cases, notices and reports show of the counter: this member's own entries and
//! disputes, and the answer that it last received. None of them asks about other lenders.

use std::collections::BTreeMap;

use interlock_engine::local::{IdentifierTags, Mode};
use interlock_record::{Measure, SubjectTag, Time};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::list::Of;
use interlock_wire::counter::{Answer, CallResponse, DisputeTotal, Entry, time};
use interlock_wire::{timestamp, v1};
use tonic::Status;

use crate::counter::{Counter, UnsealedEntry, unavailable};
use crate::services::ReadContext;
use crate::services::borrower::Borrower;
use crate::services::responses::measure_number;

/// How many pages of this member's disputes are read.
const MAX_DISPUTE_PAGES: usize = 1_024;

/// The default is what a member without a counter has.
#[derive(Debug, Default)]
pub(in crate::services) struct CountedPerson {
    /// Why the rest is unknown.
    pub error: Option<Status>,
    pub last_check: Option<v1::LastCheck>,
    pub activities: Vec<v1::RecordedActivity>,
    pub disputes: Vec<v1::DisputeHistory>,
    /// The numbers of the loans that run.
    pub running: Option<Vec<String>>,
}

impl ReadContext {
    pub(in crate::services) async fn counted_person(&self, borrower: &Borrower) -> CountedPerson {
        let read = async {
            let Some(counter) = self.counter()?.filter(|_| self.settings.mode != Mode::Simulated)
            else {
                return Ok(CountedPerson::default());
            };
            let mut borrower = self.with_customer(borrower.clone()).await?;
            // Beside a document, what is stored under a phone, card or device may be a stranger's.
            if borrower.identifiers.iter().any(IdentifierTags::is_document) {
                borrower.identifiers.retain(|it| it.is_document() || it.id_type.is_none());
            }
            let response = counter
                .call(self, Operation::Read(counter.key.person(&borrower.identifiers)))
                .await?;
            Ok(self.own_view_of(counter, borrower.preferred().current, response))
        };
        Box::pin(read).await.unwrap_or_else(|error| CountedPerson {
            error: Some(error),
            ..CountedPerson::default()
        })
    }

    /// The disputes that this member has opened at the counter, by the borrower's pseudonym.
    pub(in crate::services) async fn opened_disputes(
        &self,
    ) -> Result<BTreeMap<Vec<u8>, Vec<v1::DisputeHistory>>, Status> {
        let mut opened = BTreeMap::<_, Vec<_>>::new();
        let listed = self.all_disputes().await?;
        for total in listed.disputes.into_iter().filter(|it| it.shared == 0) {
            let subject = total.dispute.as_ref().map(|it| it.subject.clone()).unwrap_or_default();
            opened.entry(subject).or_default().push(history(total, listed.at));
        }
        Ok(opened)
    }

    /// The disputes that this member has opened or received at the counter. Only the latter have a subject.
    pub(in crate::services) async fn counted_disputes(
        &self,
    ) -> Result<Vec<v1::DisputeHistory>, Status> {
        let CallResponse { at, entries, disputes, .. } = self.all_disputes().await?;
        let received = entries.iter().flat_map(|it| self.received_disputes(it, at));
        Ok(received.chain(disputes.into_iter().map(|it| history(it, at))).collect())
    }

    async fn all_disputes(&self) -> Result<CallResponse, Status> {
        let Some(counter) = self.counter()?.filter(|_| self.settings.mode != Mode::Simulated)
        else {
            return Ok(CallResponse::default());
        };
        let listed = counter.list(self, Of::Opened(true), Vec::new(), MAX_DISPUTE_PAGES).await?;
        if listed.next.is_empty() {
            Ok(listed)
        } else {
            Err(unavailable("this member has too many disputes at the counter to list"))
        }
    }

    /// Other members' disputes of an entry. This member's own are among the totals.
    fn received_disputes(
        &self,
        entry: &Entry,
        now: i64,
    ) -> impl Iterator<Item = v1::DisputeHistory> {
        let shared = if entry.is_link() { entry.id_type } else { 0 };
        let received = entry.dispute_results().filter(|it| it.member != self.me.as_str());
        received.filter_map(move |dispute| {
            let UnsealedEntry { subject, case_ref } =
                self.configured_counter.as_ref()?.key.open(self.me, entry)?;
            Some(v1::DisputeHistory {
                subject: subject.0.to_vec(),
                own: true,
                opened_here: false,
                issuer_name: self.reporter(self.me).name,
                case_ref,
                ..history(DisputeTotal { dispute: Some(dispute), entries: 1, shared }, now)
            })
        })
    }

    fn own_view_of(
        &self,
        counter: &Counter,
        tag: SubjectTag,
        response: CallResponse,
    ) -> CountedPerson {
        let CallResponse { at, answer, entries, disputes, .. } = response;
        let about = |total| v1::DisputeHistory { subject: tag.0.to_vec(), ..history(total, at) };
        let mut disputes: Vec<_> = disputes.into_iter().map(about).collect();
        let (mut activities, mut running) = (Vec::new(), Vec::new());
        for entry in entries.iter().filter(|it| !it.is_link()) {
            let Some(UnsealedEntry { subject, case_ref }) = counter.key.open(self.me, entry) else {
                continue;
            };
            disputes.extend(self.received_disputes(entry, at));
            running.extend(
                (entry.kind() == v1::ActivityKind::Granted && entry.is_running(at))
                    .then(|| case_ref.clone()),
            );
            activities.push(v1::RecordedActivity {
                subject: subject.0.to_vec(),
                kind: entry.kind,
                case_ref,
                observed_at: Some(timestamp(time(entry.observed_at))),
                closed_at: entry.closed_at.map(|at| timestamp(time(at))),
            });
        }
        let last_check = answer.map(|it| last_check(counter, it));
        CountedPerson { error: None, last_check, activities, disputes, running: Some(running) }
    }
}

impl CountedPerson {
    /// Adds what had happened by `at`, if that is in the past.
    pub(in crate::services) fn explain(
        &self,
        explanation: &mut v1::ExplainResponse,
        at: Option<Time>,
    ) {
        let is_known = |it: &v1::LastCheck| {
            at.is_none_or(|at| it.at.and_then(|it| interlock_wire::time(&it).ok()) <= Some(at))
        };
        let Some(part) = &mut explanation.counter else { return };
        part.problem = self.error.as_ref().map(|it| it.message().to_owned()).unwrap_or_default();
        part.last_check = self.last_check.clone().filter(is_known);
        if let Some(borrower) = &mut explanation.borrower {
            borrower.last_check = part.last_check.as_ref().and_then(reasons);
            if at.is_none() {
                self.tell(borrower);
            }
        }
    }

    /// Adds what the borrower may see: the reasons, but not how many others have used an identifier.
    pub(in crate::services) fn tell(&self, part: &mut v1::BorrowerPart) {
        part.last_check = self.last_check.as_ref().and_then(reasons);
        if !self.activities.is_empty() {
            part.scored_history.get_or_insert_default().has_activity = true;
        }
        part.disputes.extend(self.disputes.iter().map(|it| v1::BorrowerDispute {
            since: it.since,
            deadline: it.deadline,
            closed_at: it.closed_at,
            outcome: it.outcome,
            activities: it.activities,
            shared_id_type: it.shared_id_type,
            ..Default::default()
        }));
    }
}

fn last_check(counter: &Counter, mut answer: Answer) -> v1::LastCheck {
    let measure = counter.measures(&mut answer).into_iter().map(|(_, measure, _)| measure).max();
    v1::LastCheck {
        at: Some(timestamp(time(answer.at))),
        measure: measure_number(measure.unwrap_or(Measure::None)),
        counts: answer.counts,
        activities: answer.rules.into_iter().filter_map(|it| it.account).collect(),
        shared_identifiers: answer
            .shared
            .into_iter()
            .map(|it| v1::SharedIdentifier { index: 0, ..it })
            .collect(),
    }
}

fn reasons(check: &v1::LastCheck) -> Option<v1::CheckReasons> {
    let mut shared_id_types: Vec<_> =
        check.shared_identifiers.iter().filter(|it| it.review).map(|it| it.id_type).collect();
    shared_id_types.sort_unstable();
    shared_id_types.dedup();
    (check.measure() != v1::Measure::None).then(|| v1::CheckReasons {
        at: check.at,
        activities: check
            .activities
            .iter()
            .filter(|it| it.measure == check.measure)
            .copied()
            .collect(),
        shared_id_types,
    })
}

fn history(
    DisputeTotal { dispute, entries, shared }: DisputeTotal,
    now: i64,
) -> v1::DisputeHistory {
    let dispute = dispute.unwrap_or_default();
    let closed_at = dispute.answered_at.or((dispute.deadline <= now).then_some(dispute.deadline));
    v1::DisputeHistory {
        opened_here: true,
        activities: entries,
        shared_id_type: shared,
        ground: dispute.ground,
        since: Some(timestamp(time(dispute.since))),
        deadline: Some(timestamp(time(dispute.deadline))),
        closed_at: closed_at.map(|at| timestamp(time(at))),
        outcome: dispute.outcome,
        ..Default::default()
    }
}
