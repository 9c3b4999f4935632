//! What explanations, cases, notices and reports show of the counter: this member's own entries and
//! disputes, and its stored checks, which it also has without a counter. None of them asks
//! about other lenders.

use std::collections::BTreeMap;

use interlock_engine::ledger::rows::CheckRow;
use interlock_engine::local::{IdentifierTags, Mode};
use interlock_node::checks::{findings_of, reasons};
use interlock_node::counter::{Counter, UnsealedEntry, unavailable};
use interlock_record::{SubjectTag, Time};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::list::Of;
use interlock_wire::counter::{CallResponse, DisputeTotal, Entry, EntryDispute, time};
use interlock_wire::{timestamp, v1};
use prost_types::Timestamp;
use tonic::{Result, Status};

use crate::borrower::Borrower;
use crate::responses::instant;
use crate::{ReadContext, read_store};

/// How many pages of this member's disputes are read.
const MAX_DISPUTE_PAGES: usize = 1_024;

/// What this member may see about a person at the counter. A member without a counter has only `checks`.
#[derive(Debug, Default)]
pub(crate) struct CountedPerson {
    /// Why the counter's part is unknown.
    pub error: Option<Status>,
    uses_counter: bool,
    /// The stored checks, the oldest first.
    pub checks: Vec<CheckRow>,
    /// The counter's copy of the last answer, under the current settings. This node may not have stored it.
    last_answer: Option<v1::LastCheck>,
    pub activities: Vec<v1::RecordedActivity>,
    pub disputes: Vec<v1::DisputeHistory>,
    /// The numbers of the running loans.
    pub running: Option<Vec<String>>,
    reinstated: Vec<ReinstatedLoan>,
}

/// A loan of this member that runs again after it lost a dispute.
#[derive(Debug)]
struct ReinstatedLoan {
    number: String,
    dispute: EntryDispute,
    /// The date of its last report at the counter.
    reported_at: Timestamp,
}

impl ReinstatedLoan {
    /// Whether a listed dispute includes the lost one. Those that this member opened name no loan.
    fn is_covered_by(&self, listed: &v1::DisputeHistory) -> bool {
        listed.since == Some(timestamp(time(self.dispute.since)))
            && listed.outcome == self.dispute.outcome
            && (listed.case_ref.is_empty() || listed.case_ref == self.number)
    }
}

impl ReadContext {
    pub(crate) async fn counted_person(&self, borrower: &Borrower) -> CountedPerson {
        let borrower = borrower.clone();
        let mut checks = Vec::new();
        let read = async {
            let stored = read_store(self, move |node| {
                let mut borrower = node.expand(borrower)?;
                IdentifierTags::retain_personal(&mut borrower.identifiers);
                let tags: Vec<_> = borrower.tags().collect();
                Ok((borrower, node.checks.read(&node.store, &tags, node.now())?))
            });
            let (borrower, rows) = stored.await?;
            checks = rows;

            let counter = match self.counter()? {
                Some(counter) if self.settings.mode != Mode::Simulated => counter,
                _ => return Ok(CountedPerson::default()),
            };
            let response = counter
                .call(
                    &self.counter_context,
                    Operation::Read(counter.key.person(&borrower.identifiers)),
                )
                .await?;
            Ok(own_view_of(
                self,
                counter,
                borrower.preferred().current,
                response,
            ))
        };

        let counted = Box::pin(read).await.unwrap_or_else(|error| CountedPerson {
            error: Some(error),
            ..CountedPerson::default()
        });
        CountedPerson {
            checks,
            uses_counter: self.uses_counter(),
            ..counted
        }
    }
}

/// The disputes that this member has opened at the counter, by the borrower's pseudonym.
pub(crate) async fn opened_disputes(
    node: &ReadContext,
) -> Result<BTreeMap<Vec<u8>, Vec<v1::DisputeHistory>>> {
    let mut opened = BTreeMap::<_, Vec<_>>::new();
    let listed = all_disputes(node).await?;
    for total in listed.disputes.into_iter().filter(|it| it.shared == 0) {
        let subject = total
            .dispute
            .as_ref()
            .map_or_default(|it| it.subject.clone());
        opened
            .entry(subject)
            .or_default()
            .push(history(total, listed.at));
    }
    Ok(opened)
}

/// The disputes that this member has opened or received at the counter. Only the latter have a subject.
pub(crate) async fn counted_disputes(node: &ReadContext) -> Result<Vec<v1::DisputeHistory>> {
    let CallResponse {
        at,
        entries,
        disputes,
        ..
    } = all_disputes(node).await?;
    let received = entries
        .iter()
        .flat_map(|it| received_disputes(node, it, at));
    Ok(received
        .chain(disputes.into_iter().map(|it| history(it, at)))
        .collect())
}

async fn all_disputes(node: &ReadContext) -> Result<CallResponse> {
    let counter = match node.counter()? {
        Some(counter) if node.settings.mode != Mode::Simulated => counter,
        _ => return Ok(CallResponse::default()),
    };

    let listed = counter
        .list(
            &node.counter_context,
            Of::Opened(true),
            Vec::new(),
            MAX_DISPUTE_PAGES,
        )
        .await?;
    if listed.next.is_empty() {
        Ok(listed)
    } else {
        Err(unavailable(
            "this member has too many disputes at the counter to list",
        ))
    }
}

/// Other members' disputes of an entry. This member's own are in the response's `disputes` instead.
fn received_disputes(
    node: &ReadContext,
    entry: &Entry,
    now: i64,
) -> impl Iterator<Item = v1::DisputeHistory> {
    let shared = if entry.is_link() { entry.id_type } else { 0 };
    let received = entry
        .dispute_results()
        .filter(|it| it.member != node.me.as_str());
    received.filter_map(move |dispute| {
        let UnsealedEntry { subject, case_ref } = node.unseal(entry)?;
        Some(v1::DisputeHistory {
            subject: subject.to_vec(),
            own: true,
            opened_here: false,
            issuer_name: node.reporter(node.me).name,
            case_ref,
            ..history(
                DisputeTotal {
                    dispute: Some(dispute),
                    entries: 1,
                    shared,
                },
                now,
            )
        })
    })
}

fn own_view_of(
    node: &ReadContext,
    counter: &Counter,
    tag: SubjectTag,
    response: CallResponse,
) -> CountedPerson {
    let CallResponse {
        at,
        answer,
        entries,
        disputes,
        ..
    } = response;
    let about = |total| v1::DisputeHistory {
        subject: tag.to_vec(),
        ..history(total, at)
    };
    let mut disputes: Vec<_> = disputes.into_iter().map(about).collect();

    let mut activities = Vec::new();
    let mut running = Vec::new();
    let mut reinstated = Vec::new();
    for entry in entries.iter().filter(|it| !it.is_link()) {
        let Some(UnsealedEntry { subject, case_ref }) = node.unseal(entry) else {
            continue;
        };
        disputes.extend(received_disputes(node, entry, at));
        if entry.kind() == v1::ActivityKind::Granted && entry.is_running(at) {
            running.push(case_ref.clone());

            let earlier = entry.earlier_disputes.iter();
            let lost = earlier
                .filter(|it| it.answered_at.is_none() || it.outcome() == v1::Outcome::Upheld);
            reinstated.extend(lost.map(|dispute| ReinstatedLoan {
                number: case_ref.clone(),
                dispute: dispute.clone(),
                reported_at: timestamp(time(entry.as_of)),
            }));
        }
        activities.push(v1::RecordedActivity {
            subject: subject.to_vec(),
            kind: entry.kind,
            case_ref,
            observed_at: Some(timestamp(time(entry.observed_at))),
            closed_at: entry.closed_at.map(|at| timestamp(time(at))),
        });
    }

    let last_answer = answer.map(|it| counter.findings(it));
    let running = Some(running);
    CountedPerson {
        last_answer,
        activities,
        disputes,
        running,
        reinstated,
        ..CountedPerson::default()
    }
}

impl CountedPerson {
    /// Adds this to an explanation. With `at`, it adds only the last check up to that time.
    pub(crate) fn explain(&self, explanation: &mut v1::ExplainResponse, at: Option<Time>) {
        explanation.last_check = self.last_check(at);
        if let Some(part) = &mut explanation.counter {
            part.problem = self
                .error
                .as_ref()
                .map_or_default(|it| it.message().to_owned());
            part.last_check.clone_from(&explanation.last_check);
        }
        match &mut explanation.borrower {
            Some(borrower) if at.is_none() => self.tell(borrower),
            Some(borrower) => borrower.last_check = self.check_reasons(borrower, at),
            None => {}
        }
    }

    /// The last stored check up to `at` that had counts.
    fn last_row(&self, at: Option<Time>) -> Option<&CheckRow> {
        let until = at.unwrap_or(Time::MAX).micros();
        self.checks
            .iter()
            .rfind(|it| it.findings.is_some() && it.summary.at <= until)
    }

    /// The findings of the last application check up to `at`, and of the drawdown checks since, the oldest first.
    fn since_last_application(&self, at: Option<Time>) -> Vec<v1::LastCheck> {
        let is_past = |it: &v1::LastCheck| checked_at(it) <= at.or(Some(Time::MAX));
        let stored = self.checks.iter().filter_map(findings_of);
        let mut checks: Vec<_> = self
            .last_answer
            .iter()
            .cloned()
            .chain(stored)
            .filter(is_past)
            .collect();
        // The sort is stable, so a stored check supersedes the counter's copy of it.
        checks.sort_by_key(checked_at);
        let application = checks.iter().rposition(|it| !it.drawdown);
        checks.split_off(application.unwrap_or(0))
    }

    /// The check to explain. That is the last one, unless it is a drawdown check with at most OBSERVE. Such
    /// a check supersedes the activity rules that earlier checks met, but not their REVIEW for a type of
    /// shared identifier that it did not count.
    fn last_check(&self, at: Option<Time>) -> Option<v1::LastCheck> {
        let mut checks = self.since_last_application(at);
        let last = checks.pop()?;
        let is_mild = matches!(last.measure(), v1::Measure::None | v1::Measure::Observe);
        if !is_mild || checked_at(&last) == at {
            return Some(last);
        }

        let mut counted: Vec<_> = last
            .shared_identifiers
            .iter()
            .map(|it| it.id_type)
            .collect();
        for mut earlier in checks.into_iter().rev() {
            earlier
                .shared_identifiers
                .retain(|it| !counted.contains(&it.id_type));
            if earlier.shared_identifiers.iter().any(|it| it.review) {
                earlier.activities.clear();
                earlier.set_measure(v1::Measure::Review);
                return Some(earlier);
            }
            counted.extend(earlier.shared_identifiers.iter().map(|it| it.id_type));
        }
        Some(last)
    }

    fn check_reasons(&self, part: &v1::BorrowerPart, at: Option<Time>) -> Option<v1::CheckReasons> {
        let reasons = reasons(&self.last_check(at)?)?;

        // Activity in the feeds also restricts the account, so the letter to the borrower may already
        // give the same reason.
        let facts = |it: &v1::ActivityAccount| (it.kind, it.within, it.counted);
        let is_told = reasons
            .activities
            .iter()
            .all(|it| part.activities.iter().any(|told| facts(told) == facts(it)));
        // An exemption or simulated mode may have left the applicant without any measure.
        let had_effect = self.last_row(at).and_then(|it| it.summary.measure) > Some(0);
        (self.uses_counter || reasons.degraded || (had_effect && !is_told)).then_some(reasons)
    }

    /// Adds what the borrower may see: the reasons, but not how many others have used an identifier.
    pub(crate) fn tell(&self, part: &mut v1::BorrowerPart) {
        part.last_check = self.check_reasons(part, None);
        if !self.activities.is_empty() {
            part.scored_history.get_or_insert_default().has_activity = true;
        }

        let reported_again_at = |listed| {
            let loan = self.reinstated.iter().find(|it| it.is_covered_by(listed))?;
            Some(loan.reported_at)
        };
        part.disputes
            .extend(self.disputes.iter().map(|it| v1::BorrowerDispute {
                since: it.since,
                deadline: it.deadline,
                closed_at: it.closed_at,
                outcome: it.outcome,
                activities: it.activities,
                shared_id_type: it.shared_id_type,
                reported_again_at: reported_again_at(it),
                ..Default::default()
            }));
    }
}

fn checked_at(check: &v1::LastCheck) -> Option<Time> {
    instant(check.at)
}

fn history(
    DisputeTotal {
        dispute,
        entries,
        shared,
    }: DisputeTotal,
    now: i64,
) -> v1::DisputeHistory {
    let dispute = dispute.unwrap_or_default();
    let closed_at = dispute
        .answered_at
        .or((dispute.deadline <= now).then_some(dispute.deadline));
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
