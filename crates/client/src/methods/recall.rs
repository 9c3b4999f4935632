//! Previewing a recall, and restoring the flags that the recalled ones had replaced.

use interlock_wire::v1;

use super::MAX_SUBJECTS;
use super::write::ensure_key;
use crate::rpc::PreviewRecall;
use crate::view::{EffectView, PublishView, RecallView, StatementEffect};
use crate::{Client, Error};

/// What a recall would do; see [`Client::preview_recall`].
#[derive(Debug, Clone)]
pub struct RecallPreview {
    /// The flags and subjects affected.
    pub summary: RecallView,
    /// The earlier flags that the recalled ones had replaced.
    pub replaced: Vec<v1::FlagDraft>,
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
        Ok(RecallPreview { summary: summary.into(), replaced })
    }

    /// Previews a recall whose replaced flags are to be restored. If it needs approval and one
    /// request can cover both steps, this sets `request.restore`. Otherwise, call [`Self::restore`]
    /// after the recall.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn prepare_restore(
        &self,
        request: &mut v1::RecallRequest,
    ) -> Result<RecallPreview, Error> {
        let (summary, replaced) = self.read_recall_preview(request).await?;
        request.restore = summary.needs_approval && summary.can_restore && summary.flags > 0;
        Ok(RecallPreview { summary: summary.into(), replaced })
    }

    /// What an action would do to people. `None` if the node cannot tell, because it is too old or
    /// would refuse the action, which then fails with the cause.
    pub async fn effect_of(&self, action: &v1::PreviewActionRequest) -> Option<EffectView> {
        self.call(action).await.ok()?.effect.map(Into::into)
    }

    async fn read_recall_preview(
        &self,
        request: &v1::RecallRequest,
    ) -> Result<(v1::RecallSummary, Vec<v1::FlagDraft>), Error> {
        let mut stream = self.call(&PreviewRecall(request.clone())).await?;
        let broken = |status| Error::IncompletePreview(Some(Box::new(status)));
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

    /// Recalls flags, then raises the flags that they had replaced. To ask for confirmation or show
    /// progress, use [`Self::preview_recall`], [`Self::recall`] and [`Self::restore`] instead.
    ///
    /// # Errors
    /// When a step fails. The steps are not atomic: call it again with a new or empty key to finish.
    pub async fn recall_and_restore(
        &self,
        mut request: v1::RecallRequest,
    ) -> Result<(PublishView, RestoreCounts), Error> {
        let key = ensure_key(&mut request.idempotency_key)?;
        let preview = self.preview_recall(&request).await?;
        let recalled = self.recall(request).await?;
        let mut restore = self.restore(&preview, &key);
        while restore.next().await?.is_some() {}
        Ok((recalled, restore.counts()))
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
        let Some(flags) = self.flags.chunks(MAX_SUBJECTS).nth(self.batch) else { return Ok(None) };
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
