//! Recalls, carried out over several steps: a recall may concern every subject that its member ever
//! flagged.
//!
//! A task searches the member's records for the flags that the recall names, adds the recall to the
//! evidence of each subject that it finds, and has it evaluated. The tasks are stored in the column
//! `revisits`, so a restart goes on where the last step ended. Until a subject is found, its flags
//! count as if the recall arrived late.

use interlock_record::{Position, Statement};
use interlock_rules::charter::Charters;

use crate::ledger::rows::{ErasureRow, RecallTaskRow, StatementRow, StoredRow as _};
use crate::ledger::{
    Column, Ledger, RECALL_TASKS, Result, end_of_prefix, evidence_of, recall_key, recall_of_task,
    recall_task_key,
};
use crate::replica::evidence::index::{SearchLimits, add_evidence, recalled_subjects};
use crate::replica::evidence::known::{DELAYS, LATE_RECALLS};
use crate::replica::replication::erasure::update_erased;
use crate::replica::step::work::Work;

/// The most that one step reads and finds for recalls, but for the last record.
const A_STEP: SearchLimits = SearchLimits {
    statements: 4_096,
    subjects: 256,
};

/// Begins to carry out the recall at this position, or begins anew: it has become void or valid again.
pub(crate) fn begin_recall(at: Position, work: &mut Work<'_>) -> Result<()> {
    let key = recall_task_key(work.counters.arrivals, at);
    work.draft.put(key, &RecallTaskRow::default());
    work.revisits = true;
    if work.member == Some(at.member)
        && !work
            .draft
            .range(Column::Meta, DELAYS, &end_of_prefix(DELAYS), 1)?
            .is_empty()
    {
        work.draft.put_key(
            Column::Meta,
            [LATE_RECALLS, recall_key(at).as_slice()].concat(),
        );
    }
    Ok(())
}

/// Goes on with the recalls that were begun first; returns whether there is more to do.
pub(crate) fn continue_recalls(charters: &Charters, work: &mut Work<'_>) -> Result<bool> {
    let mut limits = A_STEP;
    loop {
        let first = work
            .draft
            .range_from(Column::Revisits, RECALL_TASKS, 1)?
            .pop();
        let Some((key, value)) = first else {
            return Ok(false);
        };
        if limits.are_reached() {
            return Ok(true);
        }
        let from = RecallTaskRow::decode(&value)?.next;
        match run_recall(&key, &from, &mut limits, charters, work)? {
            Some(next) => work.draft.put(key, &RecallTaskRow { next }),
            None => work.draft.remove(Column::Revisits, key),
        }
    }
}

/// Whether a ledger has recalls that are not carried out completely.
pub(crate) fn has_unfinished_recalls(ledger: &dyn Ledger) -> Result<bool> {
    Ok(!ledger
        .range_from(Column::Revisits, RECALL_TASKS, 1)?
        .is_empty())
}

/// Carries out the recall of one task as far as `limits` allow, and returns where to resume.
pub(crate) fn run_recall(
    task: &[u8],
    from: &[u8],
    limits: &mut SearchLimits,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<Option<Vec<u8>>> {
    // Without the row, the recall was retracted meanwhile.
    let Some(bytes) = work.draft.get(Column::Recalls, recall_of_task(task))? else {
        return Ok(None);
    };
    let row = StatementRow::from_bytes(Column::Recalls, &bytes)?;
    let Statement::Recall(recall) = row.placed()?.statement else {
        return Ok(None);
    };

    let found = recalled_subjects((&recall, row.position), from, limits, charters, &work.draft)?;
    for subject in found.subjects {
        add_evidence(subject, &row, work)?;
        work.touched.insert(subject);

        let evidence = evidence_of(&work.draft, subject)?.unwrap_or_default();
        for flag in evidence.statements {
            let is_own = flag.position.member == row.position.member;
            if is_own && work.draft.row::<ErasureRow>(flag.id.as_bytes())?.is_some() {
                // What was wrong may be erased at once.
                update_erased(flag.id, charters, work)?;
            }
        }
    }
    Ok(found.next)
}
