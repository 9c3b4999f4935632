//! Extra statements that carry a write to a borrower's other tags.
//!
//! A cure goes to every tag with a matching flag. A case that ends up on two tags is linked, so that
//! calls that name only a statement id still reach both.

use interlock_record::{
    Cure, Dispute, Flag, Outcome, Reason, Resolve, Statement, StatementId, SubjectTag, Time,
    Withdraw, WithdrawCause,
};
use interlock_rules::evidence::{PositionedStatement, retracts};
use interlock_rules::timeline::{DisputeScope, DisputeState};

use crate::ledger::rows::{CaseLinkRow, CustomerRow, LocalRow};
use crate::ledger::{Result, customer_key, row};
use crate::local::IdentifierTags;
use crate::replica::evidence::index::{subject_of, target};
use crate::replica::evidence::known::{EvidenceReader, History, KnownFlag, TagHistory};
use crate::replica::publish::activity_cases::own_case_number;
use crate::replica::publish::loan_copies::{on_loan_copies, spare_real_borrower};
use crate::replica::step::interface::SaltedDraft;
use crate::replica::step::work::Work;

/// A tag, and the text that is signed for a case on it.
type SignedCase = (SubjectTag, Option<String>);

/// What has to be written beside a statement.
#[derive(Default)]
pub(crate) struct FanOut {
    pub statements: Vec<Statement>,
    links: Vec<[SignedCase; 2]>,
    /// An open dispute that must be repeated for the new flags, once they are signed.
    dispute: Option<Dispute>,
}

impl FanOut {
    pub(super) fn of(draft: &SaltedDraft, reader: EvidenceReader<'_>) -> Result<Self> {
        let mut fan_out = Self::default();
        match &draft.statement {
            Statement::Flag(flag) if flag.derived_from.is_empty() => {
                let loan = match flag.reason {
                    Reason::Overdue => flag.case_ref.as_deref(),
                    _ => None,
                };
                let documents = reader.loan_documents(loan, draft.tags())?;
                if draft.has_several_tags() || !documents.is_empty() {
                    let history = reader.history(draft.tags().chain(documents))?;
                    if let Some(number) = loan {
                        fan_out.extend_dispute(&history, number);
                    }
                    if let Some(on) = history.tag(flag.subject) {
                        fan_out.replace(flag, on, &history.own_flags(|it| it.is_replaced_by(flag)));
                    }
                }
            }
            Statement::Cure(cure) => {
                let mut history = reader.history(draft.tags())?;
                if let Some(case) = &cure.case_ref {
                    history.add_siblings(case, |_| true)?;
                    history.extend(reader.loan_documents(Some(case), draft.tags())?)?;
                } else {
                    fan_out.cure_other_documents(cure, &history)?;
                }

                let shared = reader.shared_tags(cure, &draft.borrower)?;
                let others = history.tags.iter().filter(|on| on.tag != cure.subject);
                for other in others.filter(|on| on.flags().any(|it| it.is_covered_by(cure))) {
                    let cases = if shared.contains(&other.tag) {
                        history
                            .attributable_cases(cure, other, &shared)?
                            .into_iter()
                            .map(Some)
                            .collect()
                    } else {
                        vec![cure.case_ref.clone()]
                    };
                    for case_ref in cases {
                        let here = history
                            .tag(cure.subject)
                            .map(|on| signed(on, cure.case_ref.as_deref()));
                        fan_out
                            .links
                            .extend(here.map(|here| [here, signed(other, case_ref.as_deref())]));

                        let copy = Cure {
                            subject: other.tag,
                            kind: cure.kind,
                            case_ref,
                        };
                        fan_out.statements.push(Statement::Cure(copy));
                    }
                }
            }
            Statement::Withdraw(Withdraw {
                statement: target, ..
            })
            | Statement::Dispute(Dispute { flag: target, .. })
            | Statement::Resolve(Resolve { flag: target, .. }) => {
                fan_out.statements =
                    on_all_copies(&draft.statement, *target, &draft.borrower, reader)?;
            }
            // Further pages follow in later steps.
            Statement::Recall(recall) => {
                fan_out.statements = reader.late_withdrawals(recall, reader.now, &[])?.0;
            }
            Statement::Erase(erase) => {
                fan_out.statements = on_loan_copies(&draft.statement, erase.statement, reader)?;
            }
            _ => {}
        }
        Ok(fan_out)
    }

    /// Repeats a cure without a case under the other documents of each reported loan that it covers.
    fn cure_other_documents(&mut self, cure: &Cure, named: &History<'_>) -> Result<()> {
        let reader = named.reader;
        for flag in named.own_flags(|it| it.is_covered_by(cure)) {
            let number = own_case_number(reader.ledger, flag.placed.id)?;
            let documents = reader.loan_documents(number.as_deref(), [flag.on.tag].into_iter())?;
            let others = documents
                .into_iter()
                .filter(|tag| named.tag(*tag).is_none());
            for other in &reader.history(others)?.tags {
                let copy = Cure {
                    subject: other.tag,
                    kind: cure.kind,
                    case_ref: number.clone(),
                };
                if other.flags().any(|it| it.is_covered_by(&copy)) {
                    self.links
                        .push([(cure.subject, None), signed(other, number.as_deref())]);
                    self.statements.push(Statement::Cure(copy));
                }
            }
        }
        Ok(())
    }

    /// Notes a loan's open dispute. Its scope may lack the tag or the case of a new flag.
    pub(crate) fn extend_dispute(&mut self, history: &History<'_>, number: &str) {
        let own = history.own_flags(|it| it.flag.reason == Reason::Overdue);
        self.dispute = own.iter().find_map(|it| {
            let dispute = it.open_dispute().filter(|dispute| {
                dispute.scope == DisputeScope::Identity || it.is_of_loan(number)
            })?;
            Some(Dispute {
                flag: it.placed.id,
                ground: dispute.opened_by.ground,
            })
        });
    }

    /// Handles the flags on other tags that `flag`, raised on `on`, cannot replace. One that overstates the
    /// case is withdrawn. Any other stays, because it may corroborate other members' flags there.
    pub(crate) fn replace(&mut self, flag: &Flag, on: &TagHistory<'_>, earlier: &[KnownFlag<'_>]) {
        for old in earlier
            .iter()
            .filter(|it| it.on.tag != on.tag && it.is_live())
        {
            if is_at_most(old.flag, flag) && flag.expires_at.is_none() {
                let new = signed(on, flag.case_ref.as_deref());
                self.links
                    .push([new, (old.on.tag, old.flag.case_ref.clone())]);
            } else {
                self.statements
                    .push(withdrawal(old.placed.id, WithdrawCause::ExpiredEarly));
            }
        }
    }

    /// Notes that a case is flagged on both tags.
    pub(crate) fn link(
        &mut self,
        one: &TagHistory<'_>,
        other: &TagHistory<'_>,
        case: Option<&str>,
    ) {
        self.links.push([signed(one, case), signed(other, case)]);
    }

    /// Stores the links, and queues the dispute.
    pub(crate) fn store(&self, work: &mut Work<'_>) -> Result<()> {
        work.disputes.extend(self.dispute.clone());
        let draft = &mut work.draft;
        let pairs = self
            .links
            .iter()
            .flat_map(|[one, other]| [(one, other), (other, one)]);
        for ((tag, case), (other, other_case)) in pairs {
            let link = CaseLinkRow {
                case: case.clone(),
                other: other.0.to_vec(),
                other_case: other_case.clone(),
            };
            let mut local = draft.row::<LocalRow>(tag.as_bytes())?.unwrap_or_default();
            if !local.case_links.contains(&link) {
                local.case_links.push(link);
                draft.put(tag.0, &local);
            }
        }
        Ok(())
    }
}

pub(crate) const fn withdrawal(statement: StatementId, cause: WithdrawCause) -> Statement {
    Statement::Withdraw(Withdraw { statement, cause })
}

/// Whether `flag` is in no respect more severe than `other`.
pub(super) fn is_at_most(flag: &Flag, other: &Flag) -> bool {
    flag.severity <= other.severity
        && flag.confidence <= other.confidence
        && flag.applied_measure <= other.applied_measure
}

fn signed(on: &TagHistory<'_>, case: Option<&str>) -> SignedCase {
    (on.tag, case.map(|case| on.signed_case(case)))
}

/// The disputes that extend an open one of this member's flag to the case's other tags.
pub(super) fn copies_of_dispute(
    dispute: &Dispute,
    reader: EvidenceReader<'_>,
) -> Result<Vec<Statement>> {
    let own = target(reader.ledger, dispute.flag)?.filter(|it| it.position.member == reader.member);
    let Some(tag) = own.and_then(|it| it.subject) else {
        return Ok(Vec::new());
    };
    if !reader.policy().own_disputes() {
        return Ok(Vec::new());
    }

    let is_open = |it: KnownFlag<'_>| {
        it.placed.id == dispute.flag && matches!(it.dispute(), DisputeState::Open { .. })
    };
    let copies = on_all_copies(
        &Statement::Dispute(dispute.clone()),
        dispute.flag,
        &[],
        reader,
    )?;
    Ok(
        if !copies.is_empty() && reader.tag(tag)?.flags().any(is_open) {
            copies
        } else {
            Vec::new()
        },
    )
}

/// Repeats a withdrawal, dispute or answer for the copies of its target, once for each.
fn on_all_copies(
    statement: &Statement,
    target: StatementId,
    borrower: &[IdentifierTags],
    reader: EvidenceReader<'_>,
) -> Result<Vec<Statement>> {
    let mut statements = on_loan_copies(statement, target, reader)?;
    let mut linked = on_linked_tags(statement, target, borrower, reader)?;
    linked.retain(|it| statements.iter().all(|other| other.target() != it.target()));
    statements.append(&mut linked);
    statements.extend(reader.disowned_by_answer(statement)?);
    spare_real_borrower(statements, target, reader)
}

/// Does so for the same case on other tags.
fn on_linked_tags(
    statement: &Statement,
    target: StatementId,
    borrower: &[IdentifierTags],
    reader: EvidenceReader<'_>,
) -> Result<Vec<Statement>> {
    let Some(tag) = subject_of(reader.ledger, target)? else {
        return Ok(Vec::new());
    };
    let local = reader.local(tag)?;
    let mut links = local.case_links;

    // A withdrawal names one flag, but a dispute is about the loan under all its identifiers.
    let is_withdrawal = matches!(statement, Statement::Withdraw(_));
    if !is_withdrawal && let Some(number) = own_case_number(reader.ledger, target)? {
        let case = Some(reader.tag(tag)?.signed_case(&number));
        let mut siblings = reader.siblings(target, &number)?;
        siblings.extend(
            reader
                .history([tag])?
                .siblings(&number, |id| id != target)?,
        );

        // The case may also have been flagged separately, under any identifier known to go with this one.
        let mut related: Vec<_> = borrower
            .iter()
            .flat_map(|it| it.all.iter().copied())
            .collect();
        for customer in &local.customers {
            let customer = row::<CustomerRow>(reader.ledger, &customer_key(&customer.reference))?;
            related.extend(customer.iter().flat_map(CustomerRow::subjects));
        }
        let related = reader.history(related.into_iter().filter(|other| *other != tag))?;
        let separate = related.own_flags(|it| it.has_case(Some(&number)));
        siblings.extend(separate.iter().map(|it| it.flag.clone()));

        links.extend(siblings.into_iter().map(|flag| CaseLinkRow {
            case: case.clone(),
            other: flag.subject.to_vec(),
            other_case: flag.case_ref,
        }));
    }

    let linked = links
        .iter()
        .filter_map(|link| SubjectTag::from_slice(&link.other));
    let named = borrower
        .iter()
        .filter(|it| it.all.contains(&tag))
        .flat_map(|it| it.all.iter().copied());
    let others = reader.history(linked.chain(named).filter(|other| *other != tag))?;
    if others.tags.is_empty() {
        return Ok(Vec::new());
    }

    let here = reader.tag(tag)?;
    let Some(target) = here.known.statements.iter().find(|it| it.id == target) else {
        return Ok(Vec::new());
    };

    let is_linked = |case: &Option<String>, other: SubjectTag, other_case: &Option<String>| {
        links
            .iter()
            .any(|it| it.case == *case && it.other == other.0 && it.other_case == *other_case)
    };
    Ok(match (&target.statement, statement) {
        (Statement::Cure(cure), Statement::Withdraw(withdraw)) => {
            let copies = others.own_statements().filter(|placed| {
                placed.position.time == target.position.time
                    && matches!(&placed.statement, Statement::Cure(copy) if copy.kind == cure.kind
                        && is_linked(&cure.case_ref, copy.subject, &copy.case_ref))
            });
            copies.map(|it| withdrawal(it.id, withdraw.cause)).collect()
        }
        (Statement::Flag(flag), statement) => {
            // Before policy version 3, a dispute covers all of the issuer's cases for that reason.
            let binds_all_cases = !is_withdrawal && !reader.policy().has_case_disputes();
            let is_copy = |other: &KnownFlag<'_>| {
                let is_same_issuer_and_reason = other.placed.position.member
                    == target.position.member
                    && other.flag.reason == flag.reason;
                let is_same_type = other.flag.id_type == flag.id_type;
                let is_caseless = flag.case_ref.is_none() && other.flag.case_ref.is_none();
                let needs_no_link = is_same_type && (binds_all_cases || is_caseless);
                let may_follow_link = is_same_type || !(is_withdrawal || is_caseless);
                is_same_issuer_and_reason
                    && (needs_no_link
                        || (may_follow_link
                            && is_linked(&flag.case_ref, other.on.tag, &other.flag.case_ref)))
            };

            let copies = others
                .tags
                .iter()
                .map(|on| on.flags().filter(is_copy).collect::<Vec<_>>());
            let closed_at = here
                .flags()
                .find(|it| it.placed.id == target.id)
                .and_then(|it| it.closed_at());
            copies
                .flat_map(|copies| on_copies(statement, (target, closed_at), &copies))
                .collect()
        }
        _ => Vec::new(),
    })
}

/// What `statement` about the flag `target` means for that flag's copies on one tag.
fn on_copies(
    statement: &Statement,
    (target, closed_at): (&PositionedStatement, Option<Time>),
    copies: &[KnownFlag<'_>],
) -> Vec<Statement> {
    let mut live = copies.iter().rev().filter(|it| it.is_live());
    match statement {
        Statement::Withdraw(withdraw) => {
            // The copies that were closed together with the target are as untrue as it is.
            let closed_at = if retracts(withdraw.cause) {
                closed_at
            } else {
                None
            };
            let closed = copies
                .iter()
                .filter(|it| closed_at.is_some() && it.closed_at() == closed_at);
            let replaced = live
                .filter(|it| it.placed.position < target.position)
                .chain(closed);
            replaced
                .map(|it| withdrawal(it.placed.id, withdraw.cause))
                .collect()
        }
        Statement::Dispute(dispute) => {
            let copy = live
                .find(|it| it.dispute() == DisputeState::Quiet)
                .into_iter();
            copy.map(|known| {
                Statement::Dispute(Dispute {
                    flag: known.placed.id,
                    ..*dispute
                })
            })
            .collect()
        }
        Statement::Resolve(Resolve { outcome, .. }) => {
            let disputed = copies
                .iter()
                .rfind(|it| matches!(it.dispute(), DisputeState::Open { .. }));
            match disputed {
                Some(known) => {
                    vec![Statement::Resolve(Resolve {
                        flag: known.placed.id,
                        outcome: *outcome,
                    })]
                }
                // This tag has no open dispute that the answer could close, so its copies are withdrawn.
                None if *outcome == Outcome::Upheld => live
                    .map(|it| withdrawal(it.placed.id, WithdrawCause::ExpiredEarly))
                    .collect(),
                None => Vec::new(),
            }
        }
        _ => Vec::new(),
    }
}
