//! This member's own applications and loans, found by their numbers.

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::{CheckRow, LoanCheckRow};
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::activities_of_case;
use interlock_record::{
    ActivityKind, Statement, StatementId, SubjectTag, Time, Withdraw, WithdrawCause,
};
use interlock_wire::{Violations, v1};

use super::drafts::{MAX_ACTIVITIES, optional_kind};
use crate::ReadContext;
use crate::borrower::{Borrower, Resolver, Usage, wipe_borrowers, wipe_identifiers};
use crate::requests::Draft;

/// One of this member's applications or loans, as a request names it.
#[derive(Clone)]
pub(super) struct OwnCase {
    pub borrower: Borrower,
    /// `None` means both kinds.
    pub kind: Option<ActivityKind>,
    pub case_ref: String,
}

impl OwnCase {
    /// Validates the cases of a request, and wipes their raw identifiers.
    pub(super) fn read_all(
        resolver: &Resolver,
        cases: &mut [v1::ActivityCase],
        violations: &mut Violations,
    ) -> Option<Vec<Self>> {
        if cases.is_empty() || cases.len() > MAX_ACTIVITIES {
            let message = format!("expected 1 to {MAX_ACTIVITIES}, got {}", cases.len());
            violations.add("activities", message);
            for case in cases {
                wipe_identifiers(&mut case.subject);
                wipe_borrowers(&mut case.borrower);
            }
            return None;
        }

        let read: Vec<Option<Self>> = (0..)
            .zip(cases)
            .map(|(index, case)| Self::read(resolver, index, case, violations))
            .collect();
        read.into_iter().collect()
    }

    pub(super) fn read(
        resolver: &Resolver,
        index: u32,
        case: &mut v1::ActivityCase,
        violations: &mut Violations,
    ) -> Option<Self> {
        let at = |name: &str| format!("activities[{index}]{name}");
        let fields = (case.subject.as_mut(), case.borrower.as_mut());
        let borrower = resolver.either(&at("."), fields, Usage::Read, violations);
        let kind = optional_kind(&at(".kind"), case.kind, violations);
        if case.case_ref.is_empty() {
            violations.add(at(".case_ref"), "required, but not given");
        }
        Some(Self {
            borrower: borrower?,
            kind: kind?,
            case_ref: case.case_ref.clone(),
        })
    }
}

/// Adds the other identifiers of the reported loan with this number, if it is this borrower's. A report
/// that adds a document may have moved the loan's activity to it. Blocks.
pub(super) fn add_loan_identifiers(
    node: &ReadContext,
    borrower: &mut Borrower,
    number: &str,
) -> Result<()> {
    let Some(loan) = node.stored_loan(number)? else {
        return Ok(());
    };
    let reported = loan.identifiers();
    let mut person = node.expand(borrower.clone())?;
    IdentifierTags::retain_personal(&mut person.identifiers);
    let is_same_person = person
        .tags()
        .any(|tag| reported.iter().any(|it| it.all.contains(&tag)));
    if !is_same_person {
        return Ok(());
    }

    let tags: Vec<_> = borrower.tags().collect();
    for mut identifier in reported {
        identifier.all.retain(|tag| !tags.contains(tag));
        if let Some(newest) = identifier.all.last() {
            identifier.current = *newest;
            borrower.identifiers.push(identifier);
        }
    }
    Ok(())
}

/// Applies [`add_loan_identifiers`] to each loan that is being recorded, so that none counts twice. Blocks.
pub(super) fn with_loan_identifiers(
    node: &ReadContext,
    mut drafts: Vec<Draft>,
) -> Result<Vec<Draft>> {
    for draft in &mut drafts {
        if let Statement::Activity(activity) = &draft.statement
            && activity.kind == ActivityKind::Granted
            && let Some(number) = &activity.case_ref
        {
            let mut borrower = Borrower::with(std::mem::take(&mut draft.borrower));
            add_loan_identifiers(node, &mut borrower, number)?;
            draft.borrower = borrower.identifiers;
        }
    }
    Ok(drafts)
}

/// The applications with this number whose stored checks a withdrawal may not delete: those that were never
/// recorded, and expired ones of which a loan keeps a summary.
pub(super) fn kept_applications(
    node: &ReadContext,
    case: &OwnCase,
) -> Result<Vec<(SubjectTag, StatementId, Time)>> {
    let tags: Vec<_> = node.expand(case.borrower.clone())?.tags().collect();
    let unrecorded = CheckRow::unrecorded_id(&case.case_ref);
    let mut found = Vec::new();
    for tag in &tags {
        let kept = LoanCheckRow::under(&node.store, &tag.0)?;
        let same = kept.iter().filter(|it| it.check.case_ref == case.case_ref);
        let ids = same.filter_map(|it| StatementId::from_slice(&it.check.application));
        found.extend(ids.map(|id| (*tag, id, Time::MAX)));
    }

    let checks = node.checks.read(&node.store, &tags, node.now())?;
    if checks.iter().any(|it| it.application == unrecorded.0) {
        found.extend(tags.into_iter().map(|tag| (tag, unrecorded, Time::MAX)));
    }
    Ok(found)
}

/// The drawdown checks that named the loan with this number.
pub(super) fn kept_drawdowns(
    node: &ReadContext,
    case: &OwnCase,
) -> Result<Vec<(SubjectTag, StatementId, Time)>> {
    let mut borrower = node.expand(case.borrower.clone())?;
    add_loan_identifiers(node, &mut borrower, &case.case_ref)?;
    let tags: Vec<_> = borrower.tags().collect();
    let mut checks = node.checks.read(&node.store, &tags, node.now())?;
    checks.retain(|it| it.is_drawdown() && it.case_ref == case.case_ref);

    let found = checks.iter().filter_map(|it| {
        let id = StatementId::from_slice(&it.application)?;
        Some((SubjectTag::from_slice(&it.subject)?, id, Time::MAX))
    });
    Ok(found.collect())
}

/// Appends the withdrawals of the applications and loans with this number that `cause` would close.
pub(super) fn add_withdrawals(
    node: &ReadContext,
    case: OwnCase,
    cause: WithdrawCause,
    drafts: &mut Vec<Draft>,
) -> Result<()> {
    let borrower = node.expand(case.borrower)?;

    for tag in borrower.tags() {
        let known = node.evidence_on(tag)?;
        let own = activities_of_case(&known, node.me, (tag, &case.case_ref)).into_iter();
        let open =
            own.filter(|it| it.is_closed_by(cause) && case.kind.is_none_or(|kind| kind == it.kind));
        for activity in open {
            let statement = Statement::Withdraw(Withdraw {
                statement: activity.id,
                cause,
            });
            drafts.push(Draft::new(
                drafts.len(),
                statement,
                borrower.identifiers.clone(),
            ));
        }
    }
    Ok(())
}
