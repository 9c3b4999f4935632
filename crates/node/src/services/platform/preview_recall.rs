//! `PreviewRecall`: what a recall would come to, some subjects at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;

use interlock_engine::ledger::LedgerError;
use interlock_engine::replica::{
    RecallPreview, own_case_number, preview_recall, recall_statements,
};
use interlock_record::{Flag, Measure, Recall, StatementId};
use interlock_wire::{Violations, timestamp, v1};
use tokio_stream::{Stream, StreamExt as _};
use tonic::Status;

use super::super::borrower::Names;
use super::super::journal_stream::{MAX_WAITING, MessageSender, stream};
use super::super::requests::{self, Draft, FlagRules};
use super::super::{ReadContext, read_for_stream, read_store, responses};
use crate::access::Caller;

type Message = v1::PreviewRecallResponse;

/// The most flags that a recall restores in its own write.
const MAX_RESTORED: usize = 1_000;

/// The statements of a recall, and of its restore if that is asked for.
pub(in crate::services) async fn drafts(
    context: &ReadContext,
    recall: Recall,
    restores: bool,
) -> Result<Vec<Draft>, Status> {
    let (this, asked) = (context.clone(), recall.clone());
    let statements = read_store(move || {
        recall_statements(&this.store, &this.charters.now(), (this.me, &asked), this.now())
    });
    let statements = statements.await?.into_iter().enumerate();
    let mut drafts: Vec<_> =
        statements.map(|(index, it)| Draft::new(index, it, Vec::new())).collect();
    if restores {
        for flag in restored(context, recall).await? {
            drafts.push(Draft { index: drafts.len(), ..flag });
        }
    }
    Ok(drafts)
}

/// The flags to raise again with a recall.
async fn restored(context: &ReadContext, recall: Recall) -> Result<Vec<Draft>, Status> {
    let (mut parts, mut flags) = (pin!(preview(context, &Caller::require()?, recall)), Vec::new());
    while let Some(part) = parts.next().await {
        flags.extend(part?.replaced);
        if flags.len() > MAX_RESTORED {
            let mut violations = Violations::default();
            violations.add(
                "restore",
                format!(
                    "expected at most {MAX_RESTORED} flags to restore: recall a shorter period"
                ),
            );
            return violations.finish(None);
        }
    }
    if flags.is_empty() {
        return Ok(Vec::new());
    }
    let resolver = context
        .resolver(Names::default().subjects(flags.iter().filter_map(|it| it.subject.as_ref())))
        .await?;
    // Held flags would count for nothing. The borrowers had their notices when the flags were first raised.
    let mut request = v1::RaiseFlagsRequest {
        flags,
        over_quota: v1::OverQuota::Refuse.into(),
        ..Default::default()
    };
    let rules = FlagRules { latest: context.latest_observation(), needs_notice: false };
    Ok(requests::flags(&resolver, &mut request, rules)?.statements)
}

/// The messages for a client.
pub(in crate::services) fn preview(
    context: &ReadContext,
    caller: &Caller,
    recall: Recall,
) -> impl Stream<Item = Result<Message, Status>> + Send + use<> {
    let (context, shows_measures) = (context.clone(), caller.may_look_up());
    stream(MAX_WAITING, async move |sender| {
        send(&context, (recall, shows_measures), &sender).await.err()
    })
}

async fn send(
    context: &ReadContext,
    (recall, shows_measures): (Recall, bool),
    sender: &MessageSender<Message>,
) -> Result<(), Status> {
    let (mut summary, mut changes) = (v1::RecallSummary::default(), BTreeMap::new());
    let (mut from, mut seen) = (Vec::new(), BTreeSet::new());
    loop {
        let (this, recall) = (context.clone(), recall.clone());
        let part;
        (part, seen) = read_for_stream(move || {
            let charters = this.charters.now();
            let by = (this.me, &recall);
            let found = preview_recall(&this.store, &charters, by, (&from, &mut seen), this.now())?;
            let replaced = found.replaced.iter().map(|(id, flag)| this.again(*id, flag));
            let replaced = replaced.collect::<Result<Vec<_>, LedgerError>>()?;
            Ok(((found, replaced), seen))
        })
        .await?;
        let (RecallPreview { flags, subjects, changes: more, next, .. }, replaced) = part;
        summary.flags += flags;
        summary.subjects += subjects;
        summary.replaced += replaced.len() as u64;
        for (change, subjects) in more {
            *changes.entry(change).or_insert(0) += subjects;
        }
        if !replaced.is_empty()
            && sender.send(Ok(Message { replaced, summary: None })).await.is_err()
        {
            return Ok(());
        }
        let Some(next) = next else { break };
        from = next;
    }
    let change = |((from, to), subjects): ((Measure, Measure), u64)| v1::MeasureChange {
        from: responses::measure_number(from),
        to: responses::measure_number(to),
        subjects,
    };
    // A request is applied whole, and the recall must not wait for room in the quota.
    let room = context.quota().await?.map_or(u64::MAX, |it| it.flags.saturating_sub(it.used));
    summary.can_restore = summary.replaced <= room.min(MAX_RESTORED as u64);
    if shows_measures {
        summary.changes = changes.into_iter().map(change).collect();
    }
    let _ = sender.send(Ok(Message { replaced: Vec::new(), summary: Some(summary) })).await;
    Ok(())
}

impl ReadContext {
    /// What raises a flag again.
    fn again(&self, id: StatementId, flag: &Flag) -> Result<v1::FlagDraft, LedgerError> {
        let signed = flag.case_ref.clone().unwrap_or_default();
        let case = own_case_number(&self.store, id)?;
        Ok(v1::FlagDraft {
            subject: Some(v1::Subject { by: Some(v1::subject::By::Tag(flag.subject.0.to_vec())) }),
            id_type: v1::IdType::from(flag.id_type).into(),
            reason: v1::Reason::from(flag.reason).into(),
            severity: v1::Severity::from(flag.severity).into(),
            confidence: flag.confidence.into(),
            applied_measure: responses::measure_number(flag.applied_measure),
            observed_at: Some(timestamp(flag.observed_at)),
            expires_at: flag.expires_at.map(timestamp),
            evidence_digest: flag.evidence_digest.map(|it| it.0.to_vec()).unwrap_or_default(),
            rule_version: flag.rule_version.clone().unwrap_or_default(),
            case_ref: case.unwrap_or(signed),
            derived_from: flag.derived_from.iter().map(|id| id.0.to_vec()).collect(),
            is_new: false,
            notice_ref: String::new(),
        })
    }
}
