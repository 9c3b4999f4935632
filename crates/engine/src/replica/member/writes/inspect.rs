//! Examines a change without applying it: whom it concerns, and what it rests on.

use std::collections::BTreeSet;

use interlock_record::{Flag, Reason, Statement, SubjectTag};
use prost::Message as _;
use sha2::{Digest as _, Sha256};

use super::WriteExecutor;
use crate::ledger::rows::{LoanRow, PackedLoanRow};
use crate::ledger::{LedgerError, Result, loan_key};
use crate::local::AuditDetail;
use crate::replica::evidence::index::subject_of;
use crate::replica::member::outbox::counter_disputes;
use crate::replica::publish::{audit_name, recall_detail, with_copies};
use crate::replica::step::interface::{Action, CustomersChange, Write};

/// The length of the day on which summer time ends.
const LONGEST_DAY_MICROS: u64 = 25 * 3_600_000_000;

impl Write {
    /// Whether it is a recall that is followed by the flags to restore.
    pub(super) fn restores_flags(&self) -> bool {
        let Self::Statements { drafts, .. } = self else {
            return false;
        };
        let ends = [drafts.first(), drafts.last()].map(|it| it.map(|it| &it.statement));
        matches!(ends, [Some(Statement::Recall(_)), Some(Statement::Flag(_))])
    }

    /// A stable name.
    pub fn name(&self) -> String {
        let name = match self {
            Self::Statements { drafts, .. } => {
                return drafts
                    .first()
                    .map_or_default(|it| audit_name(&it.statement));
            }
            Self::Counter(write) => &write.act,
            Self::Loans(batch) => match &batch.reports[..] {
                [only] if only.reinstated_at.is_some() && !only.correction => "LOAN_REINSTATED",
                _ => "LOAN_REPORTED",
            },
            Self::ConfirmAbsences(_) => "ABSENCES_CONFIRMED",
            Self::Customers(CustomersChange::Add { .. }) => "CUSTOMER_REGISTERED",
            Self::Customers(CustomersChange::Remove(..)) => "CUSTOMER_REMOVED",
            Self::Action {
                action: Action::Take { act, .. },
                ..
            } => act.name(),
            Self::Action {
                action: Action::Approve(_),
                ..
            } => "APPROVAL_GRANTED",
            Self::Action {
                action: Action::Reject(_),
                ..
            } => "APPROVAL_REJECTED",
            Self::ReleaseBrake => "BRAKE_LET_THROUGH",
            Self::KeepBraked => "BRAKE_KEPT_BACK",
            Self::StartImport(_) | Self::AdmitImport(_) | Self::FinishImport(_) => "IMPORT",
            Self::UndoImport(_) => "IMPORT_UNDONE",
        };
        name.to_owned()
    }
}

impl WriteExecutor<'_, '_> {
    /// The subject and the detail of an audit entry about a change that has no entry of its own yet.
    pub(super) fn describe(&self, change: &Write) -> Result<(Option<SubjectTag>, AuditDetail)> {
        let name = change.name();
        let (text, import) = match change {
            Write::AdmitImport(id) | Write::UndoImport(id) => (format!("{name} {id}"), Some(*id)),
            Write::Statements { drafts, .. } if name == "RECALL" => {
                let detail = recall_detail(drafts, self.reader())?;
                (format!("RECALL {detail}"), None)
            }
            _ => (name.clone(), None),
        };
        // The audit log is permanent, so it never names a borrower who is erased. A recall names nobody.
        let subject = match name.as_str() {
            "ERASE" | "RECALL" => None,
            _ => self.subjects(change)?.first().copied(),
        };
        let mut detail = AuditDetail::from(text);
        detail.facts.import = import;
        detail.facts.requested = name;
        Ok((subject, detail))
    }

    /// A digest of what a change would overwrite regardless of its date. If that differs at the time of
    /// the approval, the change would undo a later write that its requester never saw.
    pub(super) fn basis(&self, change: &Write) -> Result<Vec<u8>> {
        let reader = self.reader();
        let mut hash = Sha256::new();
        let mut references = Vec::new();

        match change {
            // Restored flags are checked when they are signed. Stored requests have this digest.
            Write::Statements { .. } if change.restores_flags() => hash.update("restore"),
            Write::Statements { drafts, .. } => {
                for statement in with_copies(drafts, reader)? {
                    if let Statement::Flag(Flag {
                        reason: Reason::Overdue,
                        case_ref: Some(number),
                        observed_at,
                        ..
                    }) = &statement
                    {
                        hash.update(loan_basis(
                            &reader.loan_row(number)?.unwrap_or_default(),
                            observed_at.micros(),
                        ));
                        hash.update([u8::from(reader.have_arrears_ended(number, *observed_at)?)]);
                    }

                    let Statement::Cure(cure) = statement else {
                        continue;
                    };
                    let history = reader.tag(cure.subject)?;
                    history
                        .flags()
                        .filter(|it| it.is_covered_by(&cure))
                        .for_each(|it| hash.update(it.placed.id.0));
                }
            }
            Write::Loans(batch) => {
                for report in &batch.reports {
                    let row = reader.loan_row(&report.loan)?.unwrap_or_default();
                    hash.update(loan_basis(&row, report.state.as_of));

                    // Without an exact match, a correction may replace another report of its date.
                    if report.correction && row.state_at(report.state.as_of).is_none() {
                        let stored = row.history.iter().map(|it| it.state.as_of);
                        for as_of in
                            stored.filter(|it| it.abs_diff(report.state.as_of) < LONGEST_DAY_MICROS)
                        {
                            hash.update(loan_basis(&row, as_of));
                        }
                    }

                    // The report could take the loan from a document that it does not name.
                    let named = || {
                        report
                            .borrower
                            .iter()
                            .flat_map(|it| &it.all)
                            .copied()
                            .map(LoanRow::tag_prefix)
                    };
                    for document in row
                        .documents
                        .iter()
                        .filter(|it| named().all(|tag| tag != it.tag))
                    {
                        hash.update(document.tag.to_be_bytes());
                    }
                }
            }
            Write::Customers(CustomersChange::Add { customers, .. }) => {
                references.extend(customers.iter().map(|it| &it.reference));
            }
            Write::Customers(CustomersChange::Remove(removed, _)) => references.extend(removed),
            Write::Counter(write) => {
                let open = counter_disputes(reader.ledger)?;
                let is_open = open
                    .values()
                    .any(|row| write.items.iter().any(|it| it.id == row.flag));
                hash.update([u8::from(
                    is_open && Some(reader.now.micros()) < write.upholds_until,
                )]);
            }
            Write::KeepBraked => hash.update(self.decisions.brake.row.engaged_at().to_be_bytes()),
            _ => {}
        }

        for reference in references {
            let row = self.work.customer(reference)?.unwrap_or_default();
            hash.update([row.group.as_bytes(), &[0], &row.tags.concat()].concat());
        }
        Ok(hash.finalize().to_vec())
    }

    /// The tags that a change names, each once, beginning with the first borrower's preferred one.
    pub(super) fn subjects(&self, change: &Write) -> Result<Vec<SubjectTag>> {
        let draft = &self.work.draft;
        let mut tags = Vec::new();
        let registered = |reference: &str| {
            Ok::<_, LedgerError>(self.work.customer(reference)?.and_then(|it| it.preferred()))
        };

        match change {
            Write::Statements { drafts, .. } => {
                for salted in drafts {
                    let target = salted
                        .statement
                        .target()
                        .map(|id| subject_of(draft, id))
                        .transpose()?;
                    tags.extend(target.flatten().into_iter().chain(salted.tags()));
                }
            }
            Write::Loans(batch) => {
                for report in &batch.reports {
                    let stored = draft
                        .row::<PackedLoanRow>(&loan_key(&report.loan))?
                        .unwrap_or_default()
                        .0
                        .borrower();
                    tags.extend(
                        report
                            .borrower
                            .first()
                            .into_iter()
                            .chain(stored.first())
                            .map(|it| it.current),
                    );
                }
            }
            Write::Customers(CustomersChange::Add { customers, .. }) => {
                for customer in customers {
                    tags.extend(
                        customer
                            .row()
                            .preferred()
                            .into_iter()
                            .chain(registered(&customer.reference)?),
                    );
                }
            }
            Write::Customers(CustomersChange::Remove(references, _)) => {
                for reference in references {
                    tags.extend(registered(reference)?);
                }
            }
            Write::Counter(write) => {
                tags.extend(
                    write
                        .items
                        .iter()
                        .filter_map(|it| SubjectTag::from_slice(&it.subject)),
                );
            }
            Write::Action {
                action: Action::Take { target, .. },
                ..
            } => {
                tags.extend(target.identifiers.iter().map(|it| it.current));
            }
            _ => {}
        }

        let mut seen = BTreeSet::new();
        tags.retain(|tag| seen.insert(*tag));
        Ok(tags)
    }
}

/// A loan's state at one time, and how far corrections have voided its reports.
fn loan_basis(row: &LoanRow, as_of: i64) -> Vec<u8> {
    let previous = row.state_at(as_of).map(|it| it.state.clone());
    let LoanRow {
        voided_at,
        corrected_until,
        ..
    } = *row;
    LoanRow {
        previous,
        voided_at,
        corrected_until,
        ..LoanRow::default()
    }
    .encode_to_vec()
}
