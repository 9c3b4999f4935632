//! `PreviewRecall`: computes the effect of a recall, one batch of subjects at a time.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::DraftSource;
use interlock_engine::replica::{
    Published, StatementOutcome, notice_ref, own_case_number, preview_recall, recall_statements,
};
use interlock_node::access::Caller;
use interlock_record::{Flag, Recall, Statement, StatementId};
use interlock_wire::{timestamp, v1};
use tokio_stream::{Stream, StreamExt as _};
use tonic::Result;

use super::PlatformService;
use crate::queries::journal_stream::{MAX_WAITING, MessageSender, Messages, send_message, stream};
use crate::requests::{self, Draft, invalid};
use crate::responses::{id_bytes, measure_change, tag_subject};
use crate::{ReadContext, read_for_stream, read_store, responses};

type Message = v1::PreviewRecallResponse;

/// The most flags that a recall restores in its own write.
const MAX_RESTORED: usize = 1_000;
/// Lets a client restore a flag that was raised before notices were required.
const NO_NOTICE: &str = "none (restored flag)";

/// The statements of a recall, and of its restore if that is asked for.
pub(crate) async fn drafts(
    context: &ReadContext,
    recall: Recall,
    restores: bool,
) -> Result<Vec<Draft>> {
    let asked = recall.clone();
    let statements = read_store(context, move |this| {
        recall_statements(
            &this.store,
            &this.charters.now(),
            (this.me, &asked),
            this.now(),
        )
    });
    let statements = statements.await?.into_iter().enumerate();
    let mut drafts: Vec<_> = statements
        .map(|(index, it)| Draft::new(index, it, Vec::new()))
        .collect();

    if restores {
        let flags = first_replaced(context, recall, MAX_RESTORED + 1).await?;
        if flags.len() > MAX_RESTORED {
            let why = format!(
                "expected at most {MAX_RESTORED} flags to restore: recall a shorter period"
            );
            return Err(invalid("restore", why));
        }
        for flag in restored(context, flags).await? {
            drafts.push(Draft {
                index: drafts.len(),
                ..flag
            });
        }
    }
    Ok(drafts)
}

/// The statements of a retried recall's first attempt, and how many of them precede the restored flags.
pub(super) async fn first_attempt(
    context: &ReadContext,
    recall: Statement,
    first: Published,
) -> Result<(Vec<Draft>, usize)> {
    use StatementOutcome::{NoEffect, OverQuota};
    read_store(context, move |this| {
        let charters = this.charters.now();
        let mut drafts = Vec::new();
        let mut restored = Vec::new();
        for (index, id) in first.statements.iter().enumerate() {
            let statement = this.evidence_reader(&charters).statement(*id)?;
            if matches!(statement, Some(Statement::Withdraw(_))) {
                break;
            }
            let flag = statement.filter(|it| matches!(it, Statement::Flag(_)));
            let is_skipped = matches!(
                first.outcomes.get(index),
                Some(NoEffect { .. } | OverQuota { .. })
            );
            if flag.is_some() || is_skipped {
                restored.push(index);
            }
            // The recall also stands in for a flag that was not written, because it names nobody.
            drafts.push(Draft::new(
                index,
                flag.unwrap_or_else(|| recall.clone()),
                Vec::new(),
            ));
        }

        // The statements that the engine has added come last.
        drafts.truncate(restored.last().map_or(usize::MAX, |last| last + 1));
        let recalls = restored.first().copied().unwrap_or(drafts.len());
        Ok((drafts, recalls))
    })
    .await
}

impl PlatformService {
    pub(super) async fn recall_preview(
        &self,
        request: &v1::RecallRequest,
    ) -> Result<impl Stream<Item = Result<Message>> + Send + use<>> {
        let recall = requests::recall(request, self.country)?;
        let draft = Draft::new(0, Statement::Recall(recall.clone()), Vec::new());
        let needs_approval = self.would_wait(&[draft]).await?;
        let mut restore_needs_approval = false;
        if request.restore && self.settings.four_eyes {
            let flags = first_replaced(self, recall.clone(), MAX_RESTORED).await?;
            restore_needs_approval = self.would_wait(&restored(self, flags).await?).await?;
        }
        let needs_notice = self.needs_notice;
        Ok(preview(self, &Caller::require()?, recall).map(move |part| {
            let mut part = part?;
            if let Some(summary) = &mut part.summary {
                summary.needs_approval = needs_approval;
                summary.restore_needs_approval = restore_needs_approval;
            }
            for flag in part
                .replaced
                .iter_mut()
                .filter(|it| needs_notice && it.notice_ref.is_empty())
            {
                flag.notice_ref.push_str(NO_NOTICE);
            }
            Ok(part)
        }))
    }

    async fn would_wait(&self, drafts: &[Draft]) -> Result<bool> {
        Ok(!drafts.is_empty()
            && self
                .write
                .needs_approval(self.write.statements(None, drafts)?)
                .await?)
    }
}

async fn first_replaced(
    context: &ReadContext,
    recall: Recall,
    limit: usize,
) -> Result<Vec<v1::FlagDraft>> {
    let mut parts = preview(context, &Caller::require()?, recall);
    let mut flags = Vec::new();
    while flags.len() < limit
        && let Some(part) = parts.next().await
    {
        flags.extend(part?.replaced);
    }
    flags.truncate(limit);
    Ok(flags)
}

/// The statements that raise replaced flags again.
async fn restored(context: &ReadContext, flags: Vec<v1::FlagDraft>) -> Result<Vec<Draft>> {
    if flags.is_empty() {
        return Ok(Vec::new());
    }

    // Held flags would count for nothing. The borrowers had their notices when the flags were first raised.
    let mut request = v1::RaiseFlagsRequest {
        flags,
        over_quota: v1::OverQuota::Refuse.into(),
        ..Default::default()
    };
    let (_, flags) = context.read_flags(&mut request, false).await?;
    let mut drafts = flags.statements;
    for draft in &mut drafts {
        draft.terms.source = DraftSource::Node;
    }
    Ok(drafts)
}

/// The messages for a client.
pub(crate) fn preview(context: &ReadContext, caller: &Caller, recall: Recall) -> Messages<Message> {
    let context = context.clone();
    let shows_measures = caller.may_look_up();
    stream(MAX_WAITING, async move |sender| {
        send(&context, recall, shows_measures, &sender).await.err()
    })
}

async fn send(
    context: &ReadContext,
    recall: Recall,
    shows_measures: bool,
    sender: &MessageSender<Message>,
) -> Result<()> {
    let mut summary = v1::RecallSummary::default();
    let mut changes = BTreeMap::new();
    let mut from = Vec::new();
    let mut seen = BTreeSet::new();
    let mut has_simulated = false;

    loop {
        let this = context.clone();
        let recall = recall.clone();
        let found;
        let replaced;
        (found, replaced, seen) = read_for_stream(move || {
            let charters = this.charters.now();
            let by = (this.me, &recall);
            let found = preview_recall(&this.store, &charters, by, (&from, &mut seen), this.now())?;
            let replaced = found
                .replaced
                .iter()
                .map(|(id, flag)| again(&this, *id, flag));
            let replaced = replaced.collect::<Result<Vec<_>, LedgerError>>()?;
            Ok((found, replaced, seen))
        })
        .await?;

        has_simulated |= found
            .replaced
            .iter()
            .any(|(_, it)| context.settings.simulates(it.reason));

        *summary.already_recalled.get_or_insert(true) &= !found.changes_evidence;
        summary.flags += found.flags;
        summary.subjects += found.subjects;
        summary.replaced += replaced.len() as u64;
        for (change, subjects) in found.changes {
            *changes.entry(change).or_insert(0) += subjects;
        }

        if !replaced.is_empty() {
            let part = Message {
                replaced,
                summary: None,
            };
            send_message(sender, part).await?;
        }
        let Some(next) = found.next else { break };
        from = next;
    }

    // A request is applied whole, and the recall must not wait for room in the quota.
    let room = context
        .quota()
        .await?
        .map_or(u64::MAX, |it| it.flags.saturating_sub(it.used));
    summary.can_restore = !has_simulated && summary.replaced <= room.min(MAX_RESTORED as u64);
    if shows_measures {
        summary.changes = changes.into_iter().map(measure_change).collect();
    }
    let last = Message {
        replaced: Vec::new(),
        summary: Some(summary),
    };
    send_message(sender, last).await
}

/// What raises a flag again.
fn again(
    context: &ReadContext,
    id: StatementId,
    flag: &Flag,
) -> Result<v1::FlagDraft, LedgerError> {
    let signed = flag.case_ref.clone().unwrap_or_default();
    let case = own_case_number(&context.store, id)?;
    let local = context.local_row(flag.subject)?;
    Ok(v1::FlagDraft {
        subject: Some(tag_subject(flag.subject)),
        id_type: v1::IdType::from(flag.id_type).into(),
        reason: v1::Reason::from(flag.reason).into(),
        severity: v1::Severity::from(flag.severity).into(),
        confidence: flag.confidence.into(),
        applied_measure: Some(responses::measure_number(flag.applied_measure)),
        observed_at: Some(timestamp(flag.observed_at)),
        expires_at: flag.expires_at.map(timestamp),
        evidence_digest: flag.evidence_digest.map_or_default(|it| it.0.to_vec()),
        rule_version: flag.rule_version.clone().unwrap_or_default(),
        case_ref: case.unwrap_or(signed),
        derived_from: id_bytes(&flag.derived_from),
        is_new: false,
        notice_ref: notice_ref(&context.store, &local, id)?.unwrap_or_default(),
    })
}
