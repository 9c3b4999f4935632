//! The results of disputes and approvals that nobody has told the borrower yet.
//!
//! The audit log says where to look: it has this member's disputes, the decided approvals and the marks.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::{Column, Ledger as _, Result, number_key};
use interlock_engine::replica::subject_evidence;
use interlock_node::access::Caller;
use interlock_record::{Digest, Outcome, Span, SubjectTag, Time, hex};
use interlock_rules::timeline::Disputes;
use interlock_wire::v1;
use interlock_wire::v1::Role;
use tonic::Status;

use super::follower::{Progress, Summary, WINDOW, next_audit_entries};
use crate::activities::opened_disputes;
use crate::approvals::is_requester;
use crate::requests::checked;
use crate::requests::person::{self, Origin};
use crate::responses::instant;
use crate::review::audit_entry;
use crate::write::{AuditEntry, AuditedChange};
use crate::{CaseworkService, ReadContext, read_store};

/// The audit log's name for `MarkTold`.
const BORROWER_TOLD: &str = "BORROWER_TOLD";
/// The audit entries that end a request for approval.
const DECIDED: [&str; 4] = [
    "APPROVAL_GRANTED",
    "APPROVAL_REJECTED",
    "APPROVAL_EXPIRED",
    "APPROVAL_DROPPED",
];
/// The most results in a response.
const MAX_LISTED: usize = 50;
/// The most cases that are followed. Beyond that, the oldest are dropped.
const MAX_CASES: usize = 100_000;

#[derive(Debug, Default)]
pub(super) struct Untold {
    /// The number of the last audit entry read.
    last: u64,
    /// The cases that have or may get an untold result, by their audit entry.
    cases: BTreeMap<u64, (SubjectTag, Kind)>,
    /// When each result was marked, by its id.
    told: BTreeMap<u64, Time>,
    is_truncated: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Dispute,
    Approval,
}

/// A result, and its description in the audit entry that marks it.
type Described = (v1::UntoldResult, String);

/// The disputes at the counter, by pseudonym. They are unknown during its outage.
type Opened = BTreeMap<Vec<u8>, Vec<v1::DisputeHistory>>;

impl Summary for Untold {
    fn step(&mut self, context: &ReadContext) -> Result<Progress> {
        let (entries, progress) = next_audit_entries(context, &mut self.last)?;
        // A dispute opens well before its result.
        let start = context.now().minus(WINDOW).minus(WINDOW);

        for entry in &entries {
            let at = instant(entry.at).filter(|at| *at >= start);
            let Some((subject, at)) = SubjectTag::from_slice(&entry.subject).zip(at) else {
                continue;
            };

            match entry.act.as_str() {
                BORROWER_TOLD => _ = self.told.insert(id(subject, &entry.detail), at),
                "DISPUTE" => _ = self.cases.insert(entry.number, (subject, Kind::Dispute)),
                act if DECIDED.contains(&act) && concerns_borrower(entry) => {
                    self.cases.insert(entry.number, (subject, Kind::Approval));
                }
                _ => {}
            }
            if self.cases.len() > MAX_CASES {
                self.cases.pop_first();
                self.is_truncated = true;
            }
        }

        if !entries.is_empty() {
            self.told.retain(|_, at| *at >= start);
        }
        Ok(progress)
    }
}

impl Untold {
    /// Collects the caller's untold results until they exceed `most`, and forgets finished cases. Blocks.
    fn collect(
        &mut self,
        context: &ReadContext,
        caller: &Caller,
        opened: Option<&Opened>,
        most: usize,
    ) -> Result<Vec<Described>> {
        let mut found = Vec::new();
        let mut seen = BTreeSet::new();
        let mut finished = Vec::new();
        let start = context.now().minus(WINDOW);

        for (&number, &(subject, kind)) in &self.cases {
            let results = match kind {
                Kind::Dispute => disputes(context, subject, opened)?,
                Kind::Approval
                    if caller.has_any(&[Role::Review])
                        || is_requester(context, caller, &context.audit_entry(number)?)? =>
                {
                    approval(context, number)?
                }
                Kind::Approval => continue,
            };

            // A dispute is audited before it reaches the counter.
            let mut is_finished = kind == Kind::Approval
                || (opened.is_some() && !(context.uses_counter() && is_recent(context, number)?));
            for (closed_at, (result, detail)) in results {
                let id = id(subject, &detail);
                if closed_at.is_some_and(|at| at < start) || self.told.contains_key(&id) {
                    continue;
                }
                is_finished = false;
                if closed_at.is_some() && seen.insert(id) {
                    let customers = context.references(subject)?;
                    let result = v1::UntoldResult {
                        id,
                        subject: subject.to_vec(),
                        customers,
                        ..result
                    };
                    found.push((result, detail));
                }
            }

            finished.extend(is_finished.then_some(number));
            if found.len() > most {
                break;
            }
        }

        for number in finished {
            self.cases.remove(&number);
        }
        Ok(found)
    }
}

/// Whether the decision on a request is a result for the borrower.
fn concerns_borrower(decision: &v1::AuditEntry) -> bool {
    match decision.requested.as_str() {
        // No borrower has asked for a flag or a receipt, and a fraud suspect must not be warned. An answer
        // is told as the result of its dispute, by the member that opened it.
        "FLAG_RAISED" | "RECEIPT" | "RESOLVE" => false,
        // A dispute that opens has its own result later.
        "DISPUTE" => decision.act != "APPROVAL_GRANTED",
        // Nothing has changed for a borrower whose loan stays blocked.
        "LOAN_REINSTATED" => decision.act == "APPROVAL_GRANTED",
        _ => true,
    }
}

/// The disputes that this member opened on a subject, each with the time at which it closed.
fn disputes(
    context: &ReadContext,
    subject: SubjectTag,
    opened: Option<&Opened>,
) -> Result<Vec<(Option<Time>, Described)>> {
    let charters = context.charters.now();
    let known = subject_evidence(&context.store, &charters, subject)?;
    let counted = context
        .counter_context
        .configured
        .as_ref()
        .and_then(|it| opened?.get(&it.key.pseudonym(subject)));

    // Describing a dispute reads its flag's record, and an open one has no result yet.
    let of_flags = Disputes::new(charters.policies(), &known.evidence);
    let now = context.now();
    if counted.is_none()
        && known
            .evidence
            .activities
            .iter()
            .all(|activity| activity.disputes.is_empty())
        && of_flags.all().all(|it| it.is_open(now))
    {
        // A placeholder without a closing time keeps the case from being forgotten.
        return Ok(of_flags.all().map(|_| Default::default()).collect());
    }

    let role = |opened_by| {
        context
            .evidence_reader(&charters)
            .dispute_role(subject, opened_by)
    };
    let all = context
        .dispute_histories(subject, &known, role)?
        .into_iter();
    let all = all
        .map(|(_, it)| it)
        .chain(counted.into_iter().flatten().cloned());
    let results = all.filter(|it| it.opened_here).map(|mut dispute| {
        dispute.subject = subject.to_vec();
        let closed_at = instant(dispute.closed_at);
        let about = if dispute.flag.is_empty() {
            // The role `dispute` may not list this member's applications.
            dispute.case_ref.clear();
            "applications or loans".to_owned()
        } else {
            format!("flag {}", hex(&dispute.flag))
        };
        let end = closed_at.map(|at| match Outcome::try_from(dispute.outcome()).ok() {
            Some(outcome) => format!(", {outcome} at {at}"),
            None => format!(", lapsed at {at}"),
        });
        let detail = format!("dispute of {about}{}", end.unwrap_or_default());

        let result = v1::UntoldResult {
            dispute: Some(dispute),
            ..Default::default()
        };
        (closed_at, (result, detail))
    });
    Ok(results.collect())
}

fn is_recent(context: &ReadContext, number: u64) -> Result<bool> {
    let at = instant(context.audit_entry(number)?.at);
    Ok(at > Some(context.now().minus(Span::from_days(1))))
}

fn approval(context: &ReadContext, number: u64) -> Result<Vec<(Option<Time>, Described)>> {
    let key = number_key(number);
    let Some(row) = context.store.get(Column::Audit, &key)? else {
        return Ok(Vec::new());
    };

    let entry = audit_entry(&key, &row);
    let at = instant(entry.at);
    let result = v1::UntoldResult {
        approval: Some(entry),
        ..Default::default()
    };
    Ok(vec![(at, (result, format!("entry {number}")))])
}

/// A mark is matched to its result by the description, so rewording one lists told results again.
fn id(subject: SubjectTag, description: &str) -> u64 {
    let digest = Digest::of(&[&subject.0, description.as_bytes()]);
    u64::from_be_bytes(*digest.0.first_chunk().expect("a digest has 32 bytes"))
}

impl CaseworkService {
    pub(super) async fn untold_results(&self) -> Result<v1::ListUntoldResponse, Status> {
        let (mut untold, progress) = self.summaries.untold.read(self).await?;
        // Without all marks, the list would have results that were already told.
        if progress == Progress::Behind {
            return Ok(v1::ListUntoldResponse {
                results: Vec::new(),
                more: true,
            });
        }
        let caller = Caller::require()?;
        let opened = opened_disputes(self).await.ok();
        read_store(self, move |this| {
            let found = untold.collect(&this, &caller, opened.as_ref(), MAX_LISTED)?;
            Ok(v1::ListUntoldResponse {
                more: found.len() > MAX_LISTED || untold.is_truncated || opened.is_none(),
                results: found
                    .into_iter()
                    .take(MAX_LISTED)
                    .map(|(result, _)| result)
                    .collect(),
            })
        })
        .await
    }

    pub(super) async fn record_told(
        &self,
        request: &v1::MarkToldRequest,
        origin: Origin,
    ) -> Result<(), Status> {
        let person = person::named(&request.by, &request.why, &origin)?;
        let id = request.id;

        let _marking = self.summaries.marking.lock().await;
        let (mut untold, progress) = self.summaries.untold.read(self).await?;
        progress.require_caught_up()?;
        if untold.told.contains_key(&id) {
            return Ok(());
        }

        let caller = Caller::require()?;
        let opened = opened_disputes(self).await.ok();

        // Newer results may have pushed it out of the list since the caller read that.
        let listed = read_store(self, move |this| {
            untold.collect(&this, &caller, opened.as_ref(), 4 * MAX_LISTED)
        });
        let found = listed
            .await?
            .into_iter()
            .find(|(result, _)| result.id == id);

        let (result, detail) = checked("id", found.ok_or("expected the id of a listed result"))?;
        let subject = SubjectTag::from_slice(&result.subject);
        let entry = AuditEntry {
            person,
            subject,
            ..origin.entry(BORROWER_TOLD, detail)
        };
        self.write.submit(&origin, AuditedChange(entry, None)).await
    }
}
