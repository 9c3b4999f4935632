//! What approving a request would do now.
//!
//! The engine counts about one batch of a recall or an undo, because these continue in the background.
//! A paged scan counts a larger one, without occupying the writer.

use interlock_engine::ledger::rows::{
    EffectLimit, EffectRow, ImportRow, MeasureChangeRow, PendingChangeRow,
};
use interlock_engine::local::ActionError;
use interlock_engine::replica::{Action, EffectSummary, Write, WriteMode};
use interlock_record::Statement;
use interlock_wire::v1;
use tonic::Status;

use crate::services::imports::undo;
use crate::services::responses::act_refused;
use crate::services::write::Previewed;
use crate::services::{WriteContext, read_store};

impl WriteContext {
    /// `None` if the request cannot be approved. `recall` is the scan of its recall, if it has one.
    pub(in crate::services) async fn effect_of_approval(
        &self,
        id: u64,
        recall: Option<&v1::RecallSummary>,
    ) -> Result<Option<EffectSummary>, Status> {
        // Without a token, so that the requester can see the effect too.
        let write = Write::Action { action: Action::Approve(id), token: None };
        let Previewed { result, mut effect, .. } = self.preview(write, WriteMode::Preview).await?;
        if effect.people.is_partial {
            self.complete_effect(id, &mut effect.people, recall).await?;
        }
        Ok(result.is_ok().then_some(effect))
    }

    /// Completes the partial effect of a request, unless scanning takes too long.
    pub(in crate::services) async fn complete_effect(
        &self,
        id: u64,
        effect: &mut EffectRow,
        recall: Option<&v1::RecallSummary>,
    ) -> Result<(), Status> {
        let Some((row, undone)) = self.background_request(id).await? else { return Ok(()) };
        let scanned = match undone {
            // The scan fails while the node cannot sign, and the request must still be listed.
            Some(import) => undo::preview(self, import, false)
                .await
                .ok()
                .filter(|it| !it.partial)
                .map(|it| it.measures),
            // The scan does not know which flags the request restores.
            None => recall
                .filter(|_| row.change.drafts.iter().all(|it| is_recall(&it.statement)))
                .map(|it| it.changes.clone()),
        };
        let Some(scanned) = scanned else { return Ok(()) };
        let row = |it: v1::MeasureChange| MeasureChangeRow {
            from: it.from,
            to: it.to,
            subjects: it.subjects,
        };
        let whole: EffectRow = scanned.into_iter().map(row).collect();
        // The engine checks its own count against the approval, and may have found local changes.
        let local = effect.measures.iter().filter(|_| !EffectLimit::of(&whole).covers(effect));
        let missing = local.map(|it| {
            let same =
                whole.measures.iter().find(|other| (other.from, other.to) == (it.from, it.to));
            MeasureChangeRow {
                subjects: it.subjects.saturating_sub(same.map_or(0, |it| it.subjects)),
                ..*it
            }
        });
        *effect = whole.measures.iter().copied().chain(missing).collect();
        Ok(())
    }

    /// Checks the whole effect of a recall or an undo against its approval, and returns it.
    pub(super) async fn check_large_effect(
        &self,
        id: u64,
        approved: &EffectRow,
    ) -> Result<Option<EffectSummary>, Status> {
        if self.background_request(id).await?.is_none() {
            return Ok(None);
        }
        let effect = self.effect_of_approval(id, self.pending_recall(id).await?.as_ref()).await?;
        if effect.as_ref().is_some_and(|it| !is_approved(&it.people, approved)) {
            return Err(act_refused(&ActionError::EffectChanged(id), self.now()));
        }
        Ok(effect)
    }

    /// The request if it is a recall or an undo, with the import to undo.
    async fn background_request(
        &self,
        id: u64,
    ) -> Result<Option<(PendingChangeRow, Option<ImportRow>)>, Status> {
        let (store, now) = (self.store.clone(), self.now());
        read_store(move || {
            let Some(row) = PendingChangeRow::find(&store, id, now)? else { return Ok(None) };
            let undone = row.change.undo.map_or(Ok(None), |it| ImportRow::find(&store, it))?;
            let recalls = row.change.drafts.first().is_some_and(|it| is_recall(&it.statement));
            Ok((recalls || undone.is_some()).then_some((row, undone)))
        })
        .await
    }
}

fn is_recall(statement: &[u8]) -> bool {
    matches!(Statement::reread(statement), Some(Statement::Recall(_)))
}

/// A lower bound cannot show that an exact number is kept.
fn is_approved(effect: &EffectRow, approved: &EffectRow) -> bool {
    EffectLimit::of(approved).covers(effect) && (approved.is_partial || !effect.is_partial)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_partial_count_needs_an_approval_of_a_partial_count() {
        let (exact, partial) =
            (EffectRow::default(), EffectRow { is_partial: true, ..EffectRow::default() });
        assert!(!is_approved(&partial, &exact));
        assert!(is_approved(&partial, &partial) && is_approved(&exact, &partial));
    }
}
