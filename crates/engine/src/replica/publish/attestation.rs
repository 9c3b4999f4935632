//! Audit entries for statements that a person has published.

use std::collections::BTreeSet;

use interlock_record::{Position, Reason, Recall, Statement, SubjectTag, Time};
use interlock_types::audit::AuditFacts;

use crate::ledger::Result;
use crate::local::{Actor, AuditDetail, AuditEntry, append_audit};
use crate::replica::evidence::index::{SearchLimits, recalled_subjects, subject_of};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::publish::Publisher;
use crate::replica::publish::pack::Caller;
use crate::replica::step::interface::{Repeated, SaltedDraft, StatementOutcome};
use crate::replica::step::work::Work;

/// How far the flags of a recall are counted. The writer waits meanwhile.
const RECALL_COUNT: SearchLimits = SearchLimits {
    statements: 65_536,
    subjects: 4_096,
};

/// A person's request to publish, for the audit log: it is written there once the statements are
/// signed.
#[derive(Debug)]
pub(crate) struct Attestation {
    pub(crate) number: u64,
    /// The statement's place in the request.
    pub(crate) index: u32,
    pub(crate) person: Actor,
    pub(crate) act: String,
    pub(crate) subject: Option<SubjectTag>,
    pub(crate) detail: String,
}

impl Publisher {
    /// Keeps who requests these statements, and why, until they are signed.
    pub(crate) fn note_attestation(
        &mut self,
        number: u64,
        statements: &[SaltedDraft],
        person: &Actor,
        reader: EvidenceReader<'_>,
    ) -> Result<()> {
        // A person answers for each borrower. Other callers get one entry for the call.
        let most = if person.person.is_some() {
            statements.len()
        } else {
            1
        };

        let mut subjects = BTreeSet::new();
        for (index, SaltedDraft { statement, .. }) in (0..).zip(statements).take(most) {
            let subject = match statement.target() {
                Some(target) if !matches!(statement, Statement::Erase(_)) => {
                    subject_of(reader.ledger, target)?
                }
                _ => statement.subject(),
            };

            // Which of a subject's flags a recall restores is not known yet.
            let is_restored =
                subject.is_some() && matches!(statements[0].statement, Statement::Recall(_));
            if subjects.insert(subject) || is_restored {
                let act = audit_name(statement);
                let detail = match statement {
                    Statement::Recall(_) => recall_detail(statements, reader)?,
                    other => detail(other),
                };
                self.attestations.push(Attestation {
                    number,
                    index,
                    person: person.clone(),
                    act,
                    subject,
                    detail,
                });
            }
        }
        Ok(())
    }

    /// Writes an audit entry for every person's request that was published in this step.
    pub(crate) fn audit_attestations(&mut self, work: &mut Work<'_>) -> Result<()> {
        let mut recall = None;
        let mut restored = BTreeSet::new();
        for attestation in std::mem::take(&mut self.attestations) {
            let Attestation {
                number,
                index,
                person,
                act,
                subject,
                detail,
            } = attestation;

            let published = work.published.get(&number).and_then(|it| it.as_ref().ok());
            let written = published.filter(|it| it.repeated == Repeated::No);
            let Some(&id) = written.and_then(|it| it.statements.get(index as usize)) else {
                continue;
            };

            let outcome = written.and_then(|it| it.outcomes.get(index as usize));
            if outcome.is_some_and(|it| it.flag_refusal().is_some()) {
                continue;
            }
            // A recall is followed by the flags that it restores. Only now is it known which were written,
            // so this is where they are reduced to one entry per subject.
            if act == "RECALL" {
                recall = Some(number);
            } else if recall == Some(number) {
                let is_skipped = matches!(
                    outcome,
                    Some(StatementOutcome::NoEffect { .. } | StatementOutcome::OverQuota { .. })
                );
                if is_skipped || !restored.insert((number, subject)) {
                    continue;
                }
            }

            let facts = AuditFacts {
                statement: id.to_vec(),
                ..AuditFacts::default()
            };
            let detail = AuditDetail {
                text: format!("{detail}, statement {id}"),
                facts,
            };
            let entry = AuditEntry {
                person: &person,
                act: &act,
                subject,
                detail,
            };
            append_audit(&mut work.draft, work.now, entry)?;
        }
        Ok(())
    }

    /// Removes and returns the attestations of these callers.
    pub(super) fn take_attestations_of(&mut self, callers: &[Caller]) -> Vec<Attestation> {
        let is_of_caller = |number: u64| callers.iter().any(|caller| caller.number == number);
        let all = std::mem::take(&mut self.attestations);
        let (theirs, others) = all
            .into_iter()
            .partition(|attestation| is_of_caller(attestation.number));
        self.attestations = others;
        theirs
    }
}

/// The name of the action in the audit log. FLAG has always meant a victim marker there.
pub(crate) fn audit_name(statement: &Statement) -> String {
    match statement {
        Statement::Flag(flag) if flag.reason != Reason::IdentityTheftVictim => {
            "FLAG_RAISED".to_owned()
        }
        other => other.kind().to_ascii_uppercase(),
    }
}

/// A short description of a statement. It has no text from the caller, because the audit log is permanent.
fn detail(statement: &Statement) -> String {
    match statement {
        Statement::Withdraw(withdraw) => {
            format!("of {}, cause {}", withdraw.statement, withdraw.cause)
        }
        Statement::Dispute(dispute) => format!("of {}", dispute.flag),
        Statement::Resolve(resolve) => format!("of {}, {}", resolve.flag, resolve.outcome),
        Statement::Erase(erase) => format!("of {}, ground {}", erase.statement, erase.ground),
        Statement::Release(release) => format!("of {} #{}", release.feed, release.sequence),
        other => other.kind().to_owned(),
    }
}

/// What the recalls among these statements select, and how many live flags that is. A recall without a
/// reason is written as one recall for each reason.
pub(crate) fn recall_detail(
    statements: &[SaltedDraft],
    reader: EvidenceReader<'_>,
) -> Result<String> {
    let recalls = statements.iter().filter_map(|it| match &it.statement {
        Statement::Recall(recall) => Some(recall),
        _ => None,
    });
    let recalls: Vec<_> = recalls.collect();
    let Some(&first) = recalls.first() else {
        return Ok(String::new());
    };
    let whole = Recall {
        reason: first.reason.filter(|_| recalls.len() == 1),
        ..first.clone()
    };

    let end = Position::last(reader.member, Time::MAX);
    let mut limits = RECALL_COUNT;
    let found = recalled_subjects(
        (&whole, end),
        &[],
        &mut limits,
        reader.charters,
        reader.ledger,
    )?;
    let mut count = 0;
    for tag in found.subjects {
        let history = reader.tag(tag)?;
        let live = history.flags().filter(|it| it.is_own() && it.is_live());
        count += live
            .filter(|flag| recalls.iter().any(|it| flag.is_recalled_by(it)))
            .count();
    }

    let more = if found.next.is_some() { " or more" } else { "" };
    let from = whole.from.map_or_default(|at| format!(" from {at}"));
    let to = whole.to.map_or_default(|at| format!(" to {at}"));
    let reason = whole.reason.map_or_default(|it| format!(" {it}"));
    let version = whole
        .rule_version
        .map_or_default(|it| format!(", rule version {it}"));
    Ok(format!(
        "of flags{from}{to}{reason}{version}, cause {}, live flags {count}{more}",
        whole.cause
    ))
}
