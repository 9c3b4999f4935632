//! Converts a change to the row that waits for approval, and back.

use interlock_record::{IdType, Statement, SubjectTag, Time};

use crate::ledger::rows::{
    AnswerRow, ChangeRow, DraftRow, LoanIdentifierRow, RegistrationRow, ReportRow, measure,
};
use crate::local::{ActKind, ActTarget, Actor, IdentifierTags, ManualAction, RegistrationKind};
use crate::replica::step::interface::{
    Action, CounterEntry, CustomerDraft, CustomerIdentifier, CustomersChange, LoanBatch,
    LoanReport, PublishOptions, PublishRefused, SaltedDraft, Seed, Write,
};

impl ChangeRow {
    /// Fixes the change's meaning as of `now`. `signed_until` follows all of this member's records.
    pub(super) fn of(
        change: &Write,
        now: Time,
        signed_until: Time,
    ) -> Result<Self, PublishRefused> {
        let mut row = Self::default();
        match change {
            Write::Statements { drafts, .. } => {
                for (index, draft) in drafts.iter().enumerate() {
                    let mut statement = draft.statement.clone();
                    match &mut statement {
                        Statement::Flag(flag) => flag.observed_at = flag.observed_at.min(now),
                        Statement::Recall(recall) => {
                            // The recall must not grow to cover flags that are signed while it waits.
                            recall.to = Some(recall.to.unwrap_or(Time::MAX).min(signed_until));
                        }
                        _ => {}
                    }

                    row.drafts.push(DraftRow {
                        statement: statement
                            .encode()
                            .map_err(|error| PublishRefused::Statement { index, error })?,
                        borrower: rows(&draft.borrower),
                        notice: draft.notice.clone(),
                        is_new: draft.terms.is_new,
                        within_quota: draft.terms.within_quota,
                        source: draft.terms.source.into(),
                    });
                }
            }
            Write::Loans(batch) => {
                row.is_backfill = batch.is_backfill;
                row.within_quota = batch.within_quota;
                row.reports
                    .extend(batch.reports.iter().cloned().map(report_row));
            }
            Write::Customers(CustomersChange::Add {
                customers, kind, ..
            }) => {
                row.customers
                    .extend(customers.iter().map(|it| RegistrationRow {
                        reference: it.reference.clone(),
                        customer: it.row(),
                        is_correction: *kind == RegistrationKind::Correction,
                    }));
            }
            Write::Customers(CustomersChange::Remove(references, _)) => {
                row.removed.clone_from(references);
            }
            Write::Action {
                action: Action::Take { target, act, .. },
                ..
            } => {
                // A measure in `answer` is read as a refusal.
                let confirms = matches!(act, ManualAction::Confirm { .. });
                let slot = if confirms {
                    &mut row.confirmation
                } else {
                    &mut row.answer
                };
                let answer = slot.insert(AnswerRow {
                    identifiers: rows(&target.identifiers),
                    customer: target.customer.clone(),
                    lifts_refusal: *act == ManualAction::Lift(ActKind::Refusal),
                    ..AnswerRow::default()
                });

                if let ManualAction::Refuse {
                    measure,
                    seen_since,
                }
                | ManualAction::Confirm {
                    measure,
                    seen_since,
                } = act
                {
                    answer.measure = Some(measure.number().into());
                    answer.seen_since = seen_since.map(Time::micros);
                }
            }
            Write::Counter(write) => row.counter = Some(write.clone()),
            Write::ConfirmAbsences(edition) => row.confirmed_list = Some(edition.clone()),
            Write::KeepBraked => row.keeps_braked = true,
            Write::AdmitImport(id) => row.import = Some(*id),
            Write::UndoImport(id) => row.undo = Some(*id),
            Write::Action {
                action: Action::Approve(_) | Action::Reject(_),
                ..
            }
            | Write::ReleaseBrake
            | Write::StartImport(_)
            | Write::FinishImport(_) => unreachable!("these never wait"),
        }
        Ok(row)
    }

    /// Replaces what the row says of the loans' entries with what the node has read for an approval.
    /// The stored state is for a leader of 0.6.0, and for the engine's retries if the signer fails.
    pub(super) fn set_entries(&mut self, entries: &[CounterEntry]) {
        for (index, report) in self.reports.iter_mut().enumerate() {
            let entry = entries.get(index).unwrap_or(&CounterEntry::Unknown);
            report.has_entry = entry.exists();
            report.lost_entry = entry.lost();
            report.recorded_grant = entry.recorded_grant();
        }
    }

    /// The change that request `id` stands for; `None` if a later release has stored a new kind.
    pub fn change(&self, id: u64, author: Actor, mut seed: Seed) -> Option<Write> {
        Some(if !self.drafts.is_empty() {
            let drafts = self.drafts.iter().map(|it| {
                Some(SaltedDraft {
                    salt: seed.bytes(),
                    statement: Statement::reread(&it.statement)?,
                    terms: PublishOptions {
                        is_new: it.is_new,
                        within_quota: it.within_quota,
                        source: it.source(),
                        ..PublishOptions::default()
                    },
                    notice: it.notice.clone(),
                    borrower: identifiers(&it.borrower),
                    seed: Some(seed.split()),
                })
            });
            Write::Statements {
                drafts: drafts.collect::<Option<_>>()?,
                is_audited: true,
            }
        } else if !self.reports.is_empty() {
            let reports = self.reports.iter().cloned().map(loan_report);
            let batch = LoanBatch::new(reports.collect(), seed, author);
            Write::Loans(LoanBatch {
                is_backfill: self.is_backfill,
                within_quota: self.within_quota,
                ..batch
            })
        } else if let Some(first) = self.customers.first() {
            let kind = if first.is_correction {
                RegistrationKind::Correction
            } else {
                RegistrationKind::Update
            };
            let customers = self.customers.iter().map(customer).collect();
            Write::Customers(CustomersChange::Add {
                customers,
                kind,
                person: author,
            })
        } else if !self.removed.is_empty() {
            Write::Customers(CustomersChange::Remove(self.removed.clone(), author))
        } else if let Some(answer) = self.answer.as_ref().or(self.confirmation.as_ref()) {
            let seen_since = answer.seen_since.and_then(Time::from_micros);
            let act = match answer.measure.map(measure) {
                Some(measure) if self.confirmation.is_some() => ManualAction::Confirm {
                    measure,
                    seen_since,
                },
                Some(measure) => ManualAction::Refuse {
                    measure,
                    seen_since,
                },
                None if answer.lifts_refusal => ManualAction::Lift(ActKind::Refusal),
                None => ManualAction::Lift(ActKind::Confirmation),
            };
            let target = ActTarget {
                identifiers: identifiers(&answer.identifiers),
                customer: answer.customer.clone(),
            };
            Write::Action {
                action: Action::Take {
                    target,
                    act,
                    // The request's id is its audit number, so any later action on the person conflicts.
                    unchanged_since: Some(id),
                },
                token: None,
                entries: Vec::new(),
            }
        } else if let Some(write) = &self.counter {
            Write::Counter(write.clone())
        } else if let Some(edition) = &self.confirmed_list {
            Write::ConfirmAbsences(edition.clone())
        } else if self.keeps_braked {
            Write::KeepBraked
        } else {
            self.import
                .map(Write::AdmitImport)
                .or(self.undo.map(Write::UndoImport))?
        })
    }
}

fn rows(identifiers: &[IdentifierTags]) -> Vec<LoanIdentifierRow> {
    identifiers.iter().map(Into::into).collect()
}

fn identifiers(rows: &[LoanIdentifierRow]) -> Vec<IdentifierTags> {
    rows.iter()
        .filter_map(LoanIdentifierRow::identifier)
        .collect()
}

fn customer(
    RegistrationRow {
        reference,
        customer,
        ..
    }: &RegistrationRow,
) -> CustomerDraft {
    let tag = |index: &u32| SubjectTag::from_slice(customer.tags.get(*index as usize)?);
    let identifiers = customer.identifiers.iter().map(|it| CustomerIdentifier {
        id_type: IdType::from_number(it.id_type),
        tags: it
            .epochs
            .iter()
            .copied()
            .zip(it.tags.iter().filter_map(tag))
            .collect(),
    });
    CustomerDraft {
        reference: reference.clone(),
        group: customer.group.clone(),
        identifiers: identifiers.collect(),
        epoch: customer.epoch,
        peppers: customer.peppers.clone(),
        placeholders: Vec::new(),
    }
}

fn report_row(report: LoanReport) -> ReportRow {
    let LoanReport {
        loan,
        borrower,
        epochs,
        state,
        correction,
        new_facts,
        granted_at,
        application,
        keep_private,
        reinstated_at,
        entry,
        // The loan's next report removes them.
        placeholders: _,
    } = report;
    let borrower = rows(&borrower);
    ReportRow {
        loan,
        borrower,
        epochs,
        state,
        correction,
        new_facts,
        granted_at,
        application,
        reinstated_at,
        keep_private,
        lost_entry: entry.lost(),
        has_entry: entry.exists(),
        recorded_grant: entry.recorded_grant(),
    }
}

fn loan_report(row: ReportRow) -> LoanReport {
    let ReportRow {
        loan,
        borrower,
        epochs,
        state,
        correction,
        new_facts,
        granted_at,
        application,
        lost_entry,
        keep_private,
        has_entry,
        recorded_grant,
        reinstated_at,
    } = row;
    let borrower = identifiers(&borrower);
    let entry = match (lost_entry, recorded_grant) {
        (Some(dispute), _) => CounterEntry::Lost(dispute),
        (_, Some(granted_at)) => CounterEntry::Recorded(granted_at),
        // A running entry would only add to the outcome's list of statements, which no approval returns.
        _ if has_entry => CounterEntry::Ended,
        _ => CounterEntry::Unknown,
    };
    LoanReport {
        loan,
        borrower,
        epochs,
        state,
        correction,
        new_facts,
        keep_private,
        granted_at,
        application,
        entry,
        reinstated_at,
        placeholders: Vec::new(),
    }
}
