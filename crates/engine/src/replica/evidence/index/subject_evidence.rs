//! The evidence on one subject: the statements that concern it and count.

use interlock_record::{StatementId, SubjectTag};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::{Evidence, Ids, PositionedStatement, assemble};

use crate::ledger::rows::StatementRow;
use crate::ledger::{EvidenceSize, Ledger, Result, evidence_of};
use crate::replica::evidence::index::Eligibility;
use crate::replica::step::work::Work;

/// The evidence on a subject, read from the ledger.
#[derive(Debug, Clone, Default)]
pub struct SubjectEvidence {
    /// The statements that count, in order.
    pub statements: Vec<PositionedStatement>,
    /// The evidence.
    pub evidence: Evidence,
    /// The ids of the evidence's flags and activities.
    pub ids: Ids<StatementId>,
}

impl SubjectEvidence {
    /// Assembles the evidence from eligible statements, which are in the order of their positions.
    pub(crate) fn of(statements: Vec<PositionedStatement>) -> Self {
        let (evidence, ids) = assemble(&statements);
        Self {
            statements,
            evidence,
            ids,
        }
    }
}

/// Reads the evidence on a subject: the statements that concern it and count.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn subject_evidence(
    ledger: &dyn Ledger,
    charters: &Charters,
    subject: SubjectTag,
) -> Result<SubjectEvidence> {
    subject_evidence_by(&mut Eligibility::new(ledger, charters), ledger, subject)
}

pub(crate) fn subject_evidence_by(
    eligibility: &mut Eligibility<'_>,
    ledger: &dyn Ledger,
    subject: SubjectTag,
) -> Result<SubjectEvidence> {
    let Some(rows) = evidence_of(ledger, subject)? else {
        return Ok(SubjectEvidence::default());
    };
    let mut statements = Vec::with_capacity(rows.statements.len());
    for row in &rows.statements {
        if let (placed, None) = eligibility.check(row)? {
            statements.push(placed);
        }
    }
    Ok(SubjectEvidence::of(statements))
}

/// Adds a statement to the evidence on a subject, which is decided anew in this step.
pub(crate) fn add_evidence(
    subject: SubjectTag,
    row: &StatementRow,
    work: &mut Work<'_>,
) -> Result<()> {
    match work.draft.insert_evidence(subject, row)? {
        None => {}
        Some(EvidenceSize::Small) => _ = work.touched.insert(subject),
        Some(EvidenceSize::Large) => work.grown.entry(subject).or_default().push(row.clone()),
    }
    Ok(())
}
