//! Previews the undo of an import, with the code that would carry it out.

use std::sync::Arc;
use std::time::Duration;

use interlock_engine::ledger::rows::ImportRow;
use interlock_engine::local::{ActionError, Actor};
use interlock_engine::replica::{LoanBatch, LoansReported, UndoPage, Write, WriteMode};
use interlock_record::Statement;
use interlock_wire::v1;
use tokio::time::Instant;
use tonic::Result;

use crate::activities::undone_entries;
use crate::responses::act_refused;
use crate::{WriteContext, random_seed, read_store};

/// How long a preview counts items. Counting people takes about as long, and clients wait 10 s.
const MAX_COLLECTING: Duration = Duration::from_secs(3);

pub(super) async fn preview(
    node: &WriteContext,
    import: ImportRow,
    measures_hidden: bool,
) -> Result<v1::PreviewUndoResponse> {
    let undo = Some(import.id);
    let import = Arc::new(import);
    let deadline = Instant::now() + MAX_COLLECTING;
    let mut place = Some(Vec::new());
    let mut restored_flags = 0;
    let mut items = 0;

    // History flags have an expiry, and change no measure.
    let is_current = |it: &&Statement| matches!(it, Statement::Flag(flag) if flag.expires_at != Some(flag.observed_at));
    while Instant::now() < deadline
        && let Some(from) = place.take()
    {
        let import = import.clone();
        let page = read_store(node, move |this| {
            this.evidence_reader(&this.charters.now())
                .undo_page(&import, &from)
        });
        let UndoPage {
            loans,
            withdrawals,
            next,
        } = page.await?;
        place = next;
        items += (loans.len() + withdrawals.len()) as u64;

        if !loans.is_empty() {
            let batch = LoanBatch {
                undo,
                ..LoanBatch::new(loans, random_seed()?, Actor::node())
            };
            let preview = node
                .preview(Write::Loans(batch), WriteMode::PreviewWithoutQuota)
                .await?;
            let planned: LoansReported = node.outcome(preview.result)?;
            let statements = planned.outcomes.iter().flat_map(|it| &it.statements);
            restored_flags += statements.filter(is_current).count() as u64;
        }
    }

    let (at_counter, is_complete) = undone_entries(node, &import, deadline).await?;
    let measures_hidden = measures_hidden || import.is_at_counter;
    let preview = node
        .preview(Write::UndoImport(import.id), WriteMode::PreviewWithoutQuota)
        .await?;
    if import.is_trustee_list
        && let Err(refused @ ActionError::Import(..)) = &preview.result
    {
        return Err(act_refused(refused, node.now()));
    }

    let mut effect = node.effect(&preview.effect, measures_hidden);
    let items = items + at_counter;
    let partial = place.is_some() || !is_complete;
    if import.is_at_counter {
        // The engine only queues such an undo.
        effect.partial = partial;
        effect.no_effect = items == 0 && !partial;
    }

    let measures = effect.measures.iter().map(|it| v1::MeasureChange {
        from: it.from,
        to: it.to,
        subjects: it.people,
    });
    Ok(v1::PreviewUndoResponse {
        items,
        restored_flags,
        measures: measures.collect(),
        measures_hidden,
        partial: partial || (effect.partial && !measures_hidden),
        kept: if !partial && import.can_undo() {
            import.applied.saturating_sub(items)
        } else {
            0
        },
        over_quota: 0,
        effect: Some(effect),
    })
}
