//! Repeats a statement about one of a loan's flags for the others: those under the borrower's other
//! documents, and the history flags. Only the issuer can do that, because only it knows the loan
//! number.

use std::collections::BTreeMap;

use interlock_record::{
    Dispute, Erase, Outcome, Resolve, Statement, StatementId, SubjectTag, Time, WithdrawCause,
};
use interlock_rules::evidence::retracts;
use interlock_rules::timeline::{DisputeScope, DisputeState};

use crate::ledger::rows::CustomerRow;
use crate::ledger::{Result, customer_key, row};
use crate::local::IdentifierTags;
use crate::replica::evidence::index::{subject_of, target};
use crate::replica::evidence::known::{EvidenceReader, History, KnownFlag};
use crate::replica::publish::activities::activities_of_case;
use crate::replica::publish::activity_cases::own_case_number;
use crate::replica::publish::fan_out::withdrawal;
use crate::replica::replication::erasure::flags_revived_by;

/// The evidence on all tags under which a loan may be flagged.
pub(super) struct LoanFlags<'a> {
    number: String,
    history: History<'a>,
}

/// A document that a correction took off a loan, because it is not the borrower's.
pub(super) struct RemovedDocument {
    pub at: Time,
    /// The tags of the loan's real borrower.
    borrower: Vec<SubjectTag>,
}

impl<'a> EvidenceReader<'a> {
    /// `None` unless this member's flag was a mistake, and is on a tag that its loan no longer has.
    pub(super) fn removed_document(self, flag: StatementId) -> Result<Option<RemovedDocument>> {
        let number = own_case_number(self.ledger, flag)?;
        let loan = number
            .map_or(Ok(None), |number| self.loan_row(&number))?
            .unwrap_or_default();
        let borrower = loan.borrower_tags();
        let tag = subject_of(self.ledger, flag)?;
        let Some(tag) = tag.filter(|it| !borrower.is_empty() && !borrower.contains(it)) else {
            return Ok(None);
        };
        let at = self
            .tag(tag)?
            .flags()
            .find(|it| it.placed.id == flag)
            .and_then(|it| it.retracted_at());
        Ok(at.map(|at| RemovedDocument { at, borrower }))
    }

    /// Whether the loan of this member's flag has a new current flag that waits for the quota.
    pub(crate) fn has_waiting_successor(self, flag: StatementId) -> Result<bool> {
        let Some(number) = own_case_number(self.ledger, flag)? else {
            return Ok(false);
        };
        Ok(self
            .loan_row(&number)?
            .is_some_and(|it| it.has_waiting_flag()))
    }

    /// The tags of a reported loan's documents, if one of `named` is its borrower's.
    pub(super) fn loan_documents(
        self,
        number: Option<&str>,
        mut named: impl Iterator<Item = SubjectTag>,
    ) -> Result<Vec<SubjectTag>> {
        let loan = number
            .map_or(Ok(None), |number| self.loan_row(number))?
            .unwrap_or_default();
        let identifiers = loan.borrower().into_iter();
        let tags: Vec<_> = identifiers
            .filter(IdentifierTags::is_document)
            .flat_map(|it| it.all)
            .collect();
        Ok(if named.any(|tag| tags.contains(&tag)) {
            tags
        } else {
            Vec::new()
        })
    }

    /// The tags under which the loan of this member's flag may be flagged.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn loan_tags(self, flag: StatementId) -> Result<Vec<SubjectTag>> {
        let loan = self.loan_flags(flag)?;
        Ok(loan
            .iter()
            .flat_map(|it| &it.history.tags)
            .map(|on| on.tag)
            .collect())
    }

    /// The tags that may have the activity of the loan whose flag is on `tag`.
    pub(crate) fn activity_tags(
        self,
        flag: StatementId,
        tag: SubjectTag,
    ) -> Result<Vec<SubjectTag>> {
        self.loan_flags(flag)?
            .map_or(Ok(Vec::new()), |loan| loan.activity_tags(tag))
    }

    /// `None` unless `flag` is this member's and has a case number.
    fn loan_flags(self, flag: StatementId) -> Result<Option<LoanFlags<'a>>> {
        let own = target(self.ledger, flag)?.filter(|it| it.position.member == self.member);
        let Some(tag) = own.and_then(|it| it.subject) else {
            return Ok(None);
        };
        let Some(number) = own_case_number(self.ledger, flag)? else {
            return Ok(None);
        };
        self.loan_on(tag, number).map(Some)
    }

    /// The loan with this number, as found from one of its borrower's tags.
    pub(super) fn loan_on(self, tag: SubjectTag, number: String) -> Result<LoanFlags<'a>> {
        let mut history = self.history([tag])?;
        history.extend(self.loan_documents(Some(&number), [tag].into_iter())?)?;

        // Links outlast the loan's row, and a correction of its borrower.
        let mut next = 0;
        while let Some(on) = history.tags.get(next) {
            let case = Some(on.signed_case(&number));
            let links = self.local(on.tag)?.case_links;
            let linked = links.iter().filter(|it| it.case == case);
            history.extend(linked.filter_map(|it| SubjectTag::from_slice(&it.other)))?;
            next += 1;
        }
        Ok(LoanFlags { number, history })
    }
}

/// The statements that `statement`, which names `target`, requires on the loan's other flags and
/// its activity.
pub(super) fn on_loan_copies(
    statement: &Statement,
    target: StatementId,
    reader: EvidenceReader<'_>,
) -> Result<Vec<Statement>> {
    let Some(loan) = reader.loan_flags(target)? else {
        return Ok(Vec::new());
    };
    let flags = loan.history.own_flags(|it| it.placed.id == target);
    let Some(named) = flags.first() else {
        return Ok(Vec::new());
    };

    let covered = match statement {
        Statement::Dispute(_) | Statement::Resolve(_) => loans_in_scope(named, reader)?,
        _ => Vec::new(),
    };
    let mut others = loan.flags();
    others.extend(covered.iter().flat_map(LoanFlags::flags));
    others.retain(|it| it.placed.id != target && named.is_document_arrears());

    let related = RelatedFlags {
        loan: &loan,
        named: *named,
        others,
        reader,
    };
    match statement {
        Statement::Withdraw(withdraw) => Ok(related.withdraw(withdraw.cause)),
        Statement::Erase(erase) => related.erase(erase),
        Statement::Dispute(dispute) => Ok(related.dispute(dispute)),
        Statement::Resolve(resolve) => related.resolve(resolve.outcome),
        _ => Ok(Vec::new()),
    }
}

/// The flag that a statement names, and the flags for which it may have to be repeated.
struct RelatedFlags<'a> {
    loan: &'a LoanFlags<'a>,
    named: KnownFlag<'a>,
    /// The loan's other flags, and those of any further loans that a dispute of `named` covers.
    others: Vec<KnownFlag<'a>>,
    reader: EvidenceReader<'a>,
}

impl<'a> RelatedFlags<'a> {
    /// The flags that say the same as the named one, under another tag or case.
    fn copies(&self) -> impl Iterator<Item = &KnownFlag<'a>> {
        let named = self.named;
        self.others.iter().filter(move |other| {
            other.flag.observed_at == named.flag.observed_at
                && other.flag.severity == named.flag.severity
                && (other.on.tag, &other.flag.case_ref) != (named.on.tag, &named.flag.case_ref)
        })
    }

    /// Withdraws the copies. A mistake also takes back those that have already ended.
    fn withdraw(&self, cause: WithdrawCause) -> Vec<Statement> {
        let is_mistake = retracts(cause);
        self.copies()
            .filter(|copy| {
                if is_mistake {
                    copy.is_valid()
                } else {
                    copy.is_live()
                }
            })
            .map(|copy| withdrawal(copy.placed.id, cause))
            .collect()
    }

    /// Erases the copies, and withdraws the earlier flags that their erasure would revive.
    fn erase(&self, erase: &Erase) -> Result<Vec<Statement>> {
        let EvidenceReader {
            ledger,
            charters,
            member,
            now,
        } = self.reader;
        let mut statements = Vec::new();
        // A correction may have replaced the flag with a true one of the same date and severity.
        for copy in self
            .copies()
            .filter(|it| it.is_valid() == self.named.is_valid())
        {
            let erase = Erase {
                statement: copy.placed.id,
                ..*erase
            };
            for id in flags_revived_by(ledger, charters, &erase, member, now)? {
                statements.push(withdrawal(id, WithdrawCause::ExpiredEarly));
            }
            statements.push(Statement::Erase(erase));
        }
        Ok(statements)
    }

    /// Opens the same dispute in each other scope that has a valid flag and no dispute yet.
    fn dispute(&self, dispute: &Dispute) -> Vec<Statement> {
        let mut statements = Vec::new();
        for mut scope in other_scopes(&self.named, &self.others, self.reader) {
            scope.retain(KnownFlag::is_valid);
            let latest = scope.iter().max_by_key(|flag| {
                (
                    flag.is_of_loan(&self.loan.number),
                    flag.is_live(),
                    flag.placed.position,
                )
            });
            if let Some(latest) = latest
                && latest.dispute() == DisputeState::Quiet
            {
                statements.push(Statement::Dispute(Dispute {
                    flag: latest.placed.id,
                    ..*dispute
                }));
            }
        }
        statements
    }

    /// Gives the same answer in each other scope. Upholding also withdraws the flags in scopes without
    /// an open dispute, and ends the activity of a loan that is not the borrower's.
    fn resolve(&self, outcome: Outcome) -> Result<Vec<Statement>> {
        let named = &self.named;
        let is_upheld = outcome == Outcome::Upheld;
        let mut statements = Vec::new();
        for scope in other_scopes(named, &self.others, self.reader) {
            if let Some(disputed) = scope.iter().rfind(|it| it.open_dispute().is_some()) {
                statements.push(Statement::Resolve(Resolve {
                    flag: disputed.placed.id,
                    outcome,
                }));
            } else if is_upheld {
                let valid = scope.iter().filter(|it| it.is_valid());
                statements
                    .extend(valid.map(|it| withdrawal(it.placed.id, WithdrawCause::DisputeUpheld)));
            }
        }

        if is_upheld
            && named
                .open_dispute()
                .is_some_and(|it| named.is_denied_by(&it))
        {
            statements.extend(self.loan.end_activity(named.on.tag)?);
        }
        Ok(statements)
    }
}

/// Removes from `copies` the statements that would reach a loan's real borrower, if `target` is a
/// flag that a correction has taken off a stranger's document. Only answers that close a copied
/// dispute stay.
pub(super) fn spare_real_borrower(
    copies: Vec<Statement>,
    target: StatementId,
    reader: EvidenceReader<'_>,
) -> Result<Vec<Statement>> {
    let removal = if copies.is_empty() {
        None
    } else {
        reader.removed_document(target)?
    };
    let Some(RemovedDocument { at, borrower }) = removal else {
        return Ok(copies);
    };

    let history = reader.history(borrower)?;
    let mut kept = Vec::new();
    for copy in copies {
        let Some(id) = copy
            .target()
            .filter(|id| history.own_statements().any(|it| it.id == *id))
        else {
            kept.push(copy);
            continue;
        };

        // A dispute that was opened after the correction is the real borrower's own.
        let flag = history.own_flags(|it| it.placed.id == id).pop();
        let is_copy = flag
            .and_then(|it| it.open_dispute())
            .is_some_and(|it| it.since() <= at);
        if let Statement::Resolve(Resolve { flag, outcome }) = copy
            && is_copy
        {
            let outcome = if outcome == Outcome::Upheld {
                Outcome::Corrected
            } else {
                outcome
            };
            kept.push(Statement::Resolve(Resolve { flag, outcome }));
        }
    }
    Ok(kept)
}

impl LoanFlags<'_> {
    /// The loan's OVERDUE flags under documents.
    fn flags(&self) -> Vec<KnownFlag<'_>> {
        self.history
            .own_flags(|it| it.is_document_arrears() && it.is_of_loan(&self.number))
    }

    /// The tags that may have the loan's activity: its own, and those of the customer with this tag.
    pub(super) fn activity_tags(&self, tag: SubjectTag) -> Result<Vec<SubjectTag>> {
        let ledger = self.history.reader.ledger;
        let mut tags = self
            .history
            .tags
            .iter()
            .map(|on| on.tag)
            .collect::<Vec<_>>();
        for customer in self.history.reader.local(tag)?.customers {
            let customer = row::<CustomerRow>(ledger, &customer_key(&customer.reference))?;
            tags.extend(customer.iter().flat_map(CustomerRow::subjects));
        }
        Ok(tags)
    }

    /// Withdraws the loan's activity.
    fn end_activity(&self, tag: SubjectTag) -> Result<Vec<Statement>> {
        let reader = self.history.reader;
        let history = reader.history(self.activity_tags(tag)?)?;
        let own = history
            .tags
            .iter()
            .flat_map(|on| activities_of_case(&on.known, reader.member, (on.tag, &self.number)));
        let running = own.filter(|it| history.withdrawals(it.id).next().is_none());
        Ok(running
            .map(|it| withdrawal(it.id, WithdrawCause::DisputeUpheld))
            .collect())
    }
}

/// The other loans that a dispute of `named` covers, as it does before policy version 3.
fn loans_in_scope<'a>(
    named: &KnownFlag<'_>,
    reader: EvidenceReader<'a>,
) -> Result<Vec<LoanFlags<'a>>> {
    let is_wide = named
        .open_dispute()
        .map_or(!reader.policy().has_case_disputes(), |it| {
            it.scope == DisputeScope::Identity
        });
    let others = named
        .on
        .flags()
        .filter(|it| is_wide && it.is_own() && it.flag.case_ref != named.flag.case_ref);
    let by_case: BTreeMap<_, _> = others.map(|it| (&it.flag.case_ref, it.placed.id)).collect();
    by_case
        .into_values()
        .filter_map(|id| reader.loan_flags(id).transpose())
        .collect()
}

/// Groups the flags that a dispute of `named` does not cover by the dispute that would.
fn other_scopes<'a>(
    named: &KnownFlag<'a>,
    flags: &[KnownFlag<'a>],
    reader: EvidenceReader<'_>,
) -> Vec<Vec<KnownFlag<'a>>> {
    let scope = |it: &KnownFlag<'a>| {
        let by_case = it
            .open_dispute()
            .map_or(reader.policy().has_case_disputes(), |it| {
                it.scope != DisputeScope::Identity
            });
        let case = if by_case {
            it.flag.case_ref.as_deref()
        } else {
            None
        };
        (it.on.tag, case)
    };
    let mut scopes: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for it in flags.iter().filter(|it| scope(it) != scope(named)) {
        scopes.entry(scope(it)).or_default().push(*it);
    }
    scopes.into_values().collect()
}
