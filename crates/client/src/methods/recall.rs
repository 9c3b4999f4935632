//! Previewing a recall, and restoring the flags that the recalled ones had replaced.

use interlock_wire::v1;

use super::MAX_SUBJECTS;
use super::policy::broken;
use super::write::ensure_key;
use crate::rpc::PreviewRecall;
use crate::view::{EffectView, PublishView, RecallView, StatementEffect};
use crate::{Client, Error};

/// How many timeouts a call with `restore` gets, because the node first searches all recalled flags.
const RESTORE_TIMEOUTS: u32 = 30;

/// What a recall would do; see [`Client::preview_recall`].
#[derive(Debug, Clone)]
pub struct RecallPreview {
    /// The flags and subjects affected.
    pub summary: RecallView,
    /// The earlier flags that the recalled ones had replaced.
    pub replaced: Vec<v1::FlagDraft>,
}

/// How to recall flags and restore the replaced ones; see [`Client::prepare_restore`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct RestorePlan {
    /// What to send.
    pub order: RestoreOrder,
    /// Whether any of that would wait for a second person.
    pub needs_approval: bool,
    /// Whether the restore fits in one write and in the quota, so that a preview can include it.
    pub fits: bool,
}

/// When replaced flags are restored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum RestoreOrder {
    /// Call [`Client::send_recall`], which does both in one write.
    WithRecall,
    /// Send the recall, and then call [`Client::restore`].
    AfterRecall,
    /// Send the recall, and start again once it is approved.
    AfterApproval,
    /// Only call [`Client::restore`], because the flags have already been recalled.
    WithoutRecall,
}

/// The result of [`Client::send_recall`].
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct RecallResult {
    /// The recall itself.
    pub recall: PublishView,
    /// The flags that the same write has restored, if any.
    pub restored: Option<PublishView>,
    /// Their totals.
    pub counts: RestoreCounts,
    /// The effect of both, for a person's call.
    pub effect: Option<EffectView>,
}

impl From<v1::PublishResponse> for RecallResult {
    fn from(mut response: v1::PublishResponse) -> Self {
        let effect = response.effect.take().map(Into::into);
        let count = response.restored as usize;
        let mut recall = PublishView::from(response);
        let mut counts = RestoreCounts::default();
        let statements = recall
            .statements
            .split_off(recall.statements.len().saturating_sub(count));
        let outcomes = recall
            .outcomes
            .split_off(recall.outcomes.len().saturating_sub(count));
        let restored = PublishView {
            statements,
            outcomes,
            ..recall.clone()
        };
        counts.add(&restored);
        Self {
            recall,
            restored: (count > 0).then_some(restored),
            counts,
            effect,
        }
    }
}

/// Raises replaced flags again in batches; see [`Client::restore`].
#[derive(Debug)]
pub struct Restore<'a> {
    client: &'a Client,
    flags: &'a [v1::FlagDraft],
    key: &'a str,
    batch: usize,
    counts: RestoreCounts,
}

/// The outcome of restoring replaced flags.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RestoreCounts {
    /// Flags raised again.
    pub raised: usize,
    /// Flags that would no longer count.
    pub settled: usize,
    /// Flags for which the quota has no room yet.
    pub refused: usize,
}

impl Client {
    /// Reports what a recall would do. Writes nothing.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn preview_recall(
        &self,
        request: &v1::RecallRequest,
    ) -> Result<RecallPreview, Error> {
        let (summary, replaced) = self.read_recall_preview(request).await?;
        Ok(RecallPreview {
            summary: summary.into(),
            replaced,
        })
    }

    /// Previews a recall whose replaced flags are to be restored, and sets `request.restore` if
    /// the order is [`RestoreOrder::WithRecall`].
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn prepare_restore(
        &self,
        request: &mut v1::RecallRequest,
    ) -> Result<(RecallPreview, RestorePlan), Error> {
        let asked = v1::RecallRequest {
            restore: true,
            ..request.clone()
        };
        let (summary, replaced) = self.read_recall_preview(&asked).await?;

        let is_recalled = summary.already_recalled() && !replaced.is_empty();
        let needs_approval =
            summary.restore_needs_approval || (summary.needs_approval && !is_recalled);
        let order = if is_recalled {
            RestoreOrder::WithoutRecall
        } else if summary.can_restore {
            RestoreOrder::WithRecall
        } else if summary.needs_approval {
            RestoreOrder::AfterApproval
        } else {
            RestoreOrder::AfterRecall
        };

        request.restore = order == RestoreOrder::WithRecall;
        let plan = RestorePlan {
            order,
            needs_approval,
            fits: summary.can_restore,
        };
        Ok((
            RecallPreview {
                summary: summary.into(),
                replaced,
            },
            plan,
        ))
    }

    /// What an action would do to people.
    ///
    /// # Errors
    /// When the node would refuse the action, or is unavailable.
    pub async fn effect_of(&self, action: &v1::PreviewActionRequest) -> Result<EffectView, Error> {
        let patient = action.recall.as_ref().map(|it| self.for_recall(it));
        let response = patient.as_ref().unwrap_or(self).call(action).await?;
        let effect = response.effect.ok_or_else(|| {
            Error::InvalidResponse("the preview has no effect summary".to_owned())
        })?;
        Ok(effect.into())
    }

    fn for_recall(&self, request: &v1::RecallRequest) -> Self {
        let timeouts = if request.restore { RESTORE_TIMEOUTS } else { 1 };
        self.with_timeout(self.timeout().saturating_mul(timeouts))
    }

    async fn read_recall_preview(
        &self,
        request: &v1::RecallRequest,
    ) -> Result<(v1::RecallSummary, Vec<v1::FlagDraft>), Error> {
        let mut stream = self
            .for_recall(request)
            .call(&PreviewRecall(request.clone()))
            .await?;

        let mut replaced = Vec::new();
        // No timeout: the node may scan many flags between two messages.
        while let Some(part) = stream.message().await.map_err(broken)? {
            replaced.extend(part.replaced);
            if let Some(summary) = part.summary {
                return Ok((summary, replaced));
            }
        }
        Err(Error::IncompletePreview(None))
    }

    /// As [`Self::recall`], but separates the recall from the flags that `request.restore` adds.
    ///
    /// # Errors
    /// As [`Self::recall`].
    pub async fn send_recall(&self, mut request: v1::RecallRequest) -> Result<RecallResult, Error> {
        let key = ensure_key(&mut request.idempotency_key)?;
        self.for_recall(&request).write(&request, key).await
    }

    /// Recalls flags and raises the flags that they had replaced, in one write if they fit. To ask
    /// for confirmation or show progress, start with [`Self::prepare_restore`] instead.
    ///
    /// # Errors
    /// When a write fails. Call it again with a new or empty key to finish.
    pub async fn recall_and_restore(
        &self,
        mut request: v1::RecallRequest,
    ) -> Result<(PublishView, RestoreCounts), Error> {
        let key = ensure_key(&mut request.idempotency_key)?;
        let (preview, plan) = self.prepare_restore(&mut request).await?;
        let RecallResult { recall, counts, .. } = self.send_recall(request).await?;
        if plan.order == RestoreOrder::WithRecall {
            return Ok((recall, counts));
        }
        let mut restore = self.restore(&preview, &key);
        while restore.next().await?.is_some() {}
        Ok((recall, restore.counts()))
    }

    /// Restores the preview's replaced flags, after the recall with idempotency key `key`.
    #[must_use = "nothing is written until `next` is called"]
    pub fn restore<'a>(&'a self, preview: &'a RecallPreview, key: &'a str) -> Restore<'a> {
        Restore {
            client: self,
            flags: &preview.replaced,
            key,
            batch: 0,
            counts: RestoreCounts::default(),
        }
    }
}

impl Restore<'_> {
    /// Writes the next batch, or returns `None` after the last.
    ///
    /// # Errors
    /// As [`Client::raise_flags`]. The next call repeats the batch with the same key.
    pub async fn next(&mut self) -> Result<Option<PublishView>, Error> {
        let Some(flags) = self.flags.chunks(MAX_SUBJECTS).nth(self.batch) else {
            return Ok(None);
        };
        let request = v1::RaiseFlagsRequest {
            flags: flags.to_vec(),
            idempotency_key: format!("{}-{}", self.key, self.batch),
            // Held flags would count for nothing, and could not be restored later.
            over_quota: v1::OverQuota::Refuse.into(),
            ..Default::default()
        };
        let written = self.client.raise_flags(request).await?;
        self.batch += 1;
        self.counts.add(&written);
        Ok(Some(written))
    }

    /// The totals of the batches written so far.
    pub const fn counts(&self) -> RestoreCounts {
        self.counts
    }
}

impl RestoreCounts {
    fn add(&mut self, written: &PublishView) {
        self.refused += written.count(StatementEffect::Refused);
        self.settled +=
            written.count(StatementEffect::NoEffect) + written.count(StatementEffect::Inert);
        self.raised +=
            written.count(StatementEffect::InEffect) + written.count(StatementEffect::Held);
    }
}
