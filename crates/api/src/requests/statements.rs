//! Converts the requests that make one statement each.

use interlock_engine::ledger::rows::DraftSource;
use interlock_engine::replica::PublishOptions;
use interlock_record::{
    Country, Cure, Dispute, Erase, FeedId, Recall, Receipt, Release, Resolve, Statement,
    StatementId, Withdraw,
};
use interlock_wire::{Violations, v1};

use super::fields::{free_text, measure, non_empty, optional_time, statement_id};
use super::{Draft, Validated, idempotency_key};
use crate::borrower::{Borrower, Resolver, Usage};

pub(crate) fn withdraw(request: &v1::WithdrawRequest) -> Validated<Statement> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let statement = statement_id("statement", &request.statement, &mut violations);
    let cause = violations.check("cause", request.cause().try_into());
    let both = statement.zip(cause);
    violations
        .finish(both.map(|(statement, cause)| Statement::Withdraw(Withdraw { statement, cause })))
}

pub(crate) fn recall(request: &v1::RecallRequest, country: Country) -> Validated<Recall> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let from = optional_time("from", request.from.as_ref(), &mut violations);
    let to = optional_time("to", request.to.as_ref(), &mut violations);
    // A reason that this version does not know must not count as none, which would recall more.
    let reason = match v1::Reason::try_from(request.reason) {
        Ok(v1::Reason::Unspecified) => Some(None),
        Ok(reason) => violations.check("reason", reason.try_into()).map(Some),
        Err(_) => violations.check("reason", Err("expected a reason")),
    };
    let cause = violations.check("cause", request.cause().try_into());
    free_text(
        country,
        "rule_version",
        &request.rule_version,
        &mut violations,
    );
    let version = non_empty(&request.rule_version);

    if from == Some(None) && to == Some(None) && reason == Some(None) && version.is_none() {
        violations.add(
            "from",
            "expected at least one of from, to, rule_version and reason",
        );
    }

    let recall = (|| {
        let recall = Recall {
            from: from?,
            to: to?,
            rule_version: version,
            reason: reason?,
            cause: cause?,
        };
        violations.check("recall", Statement::Recall(recall.clone()).encode())?;
        Some(recall)
    })();
    violations.finish(recall)
}

pub(crate) fn dispute(
    resolver: &Resolver,
    request: &mut v1::OpenDisputeRequest,
) -> Validated<(Statement, Option<Borrower>)> {
    let mut violations = Violations::default();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let ground = crate::queries::disputes::ground(request.ground, &mut violations);
    let flag = statement_id("flag", &request.flag, &mut violations);
    let borrower = request
        .borrower
        .as_mut()
        .and_then(|given| resolver.borrower("borrower", Some(given), Usage::Read, &mut violations));
    violations.finish(flag.map(|flag| (Statement::Dispute(Dispute { flag, ground }), borrower)))
}

pub(crate) fn resolve(request: &v1::ResolveDisputeRequest) -> Validated<Statement> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let flag = statement_id("flag", &request.flag, &mut violations);
    let outcome = violations.check("outcome", request.outcome().try_into());
    let both = flag.zip(outcome);
    violations.finish(both.map(|(flag, outcome)| Statement::Resolve(Resolve { flag, outcome })))
}

pub(crate) fn release(request: &v1::ReleaseRequest) -> Validated<Statement> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let member = violations.check("member", request.member.parse());
    if request.feed == 0 {
        violations.add("feed", "expected the number of a feed, from 1");
    }
    if request.sequence == 0 {
        violations.add("sequence", "expected a sequence number from 1");
    }
    violations.finish(member.map(|member| {
        let feed = FeedId::new(member, request.feed);
        Statement::Release(Release {
            feed,
            sequence: request.sequence,
        })
    }))
}

pub(crate) fn erase(request: &v1::EraseRequest) -> Validated<Erase> {
    let mut violations = Violations::default();
    idempotency_key(&request.idempotency_key, &mut violations);
    let statement = statement_id("statement", &request.statement, &mut violations);
    let ground = violations.check("ground", request.ground().try_into());
    let both = statement.zip(ground);
    violations.finish(both.map(|(statement, ground)| Erase { statement, ground }))
}

pub(crate) fn cure(
    resolver: &Resolver,
    request: &mut v1::RaiseCureRequest,
) -> Validated<(Statement, Borrower)> {
    let mut violations = Violations::default();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let fields = (request.subject.as_mut(), request.borrower.as_mut());
    let borrower = resolver.either("", fields, Usage::Write, &mut violations);
    let kind = violations.check("kind", request.kind().try_into());
    resolver.check_existing_case(
        "case_ref",
        &request.case_ref,
        borrower.as_ref(),
        &mut violations,
    );
    let cure = borrower.zip(kind).and_then(|(borrower, kind)| {
        let subject = borrower.preferred().current;
        let case_ref = non_empty(&request.case_ref);
        let statement = Statement::Cure(Cure {
            subject,
            kind,
            case_ref,
        });
        violations.check("case_ref", statement.encode())?;
        Some((statement, borrower))
    });
    violations.finish(cure)
}

/// The terms on which a request's cure is written.
pub(crate) fn cure_terms(request: &v1::RaiseCureRequest) -> PublishOptions {
    let source = if request.all_cases {
        DraftSource::Node
    } else {
        DraftSource::Caller
    };
    PublishOptions {
        source,
        ..PublishOptions::default()
    }
}

pub(crate) fn receipt(
    resolver: &Resolver,
    request: &mut v1::ReportReceiptRequest,
) -> Validated<Draft> {
    let mut violations = Violations::default();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let borrower = resolver.subject(
        "subject",
        request.subject.as_mut(),
        Usage::Write,
        &mut violations,
    );
    let measure = measure("measure", request.measure, &mut violations);
    let caused_by: Option<Vec<StatementId>> = request
        .caused_by
        .iter()
        .enumerate()
        .map(|(index, id)| statement_id(format!("caused_by[{index}]"), id, &mut violations))
        .collect();

    let receipt = (|| {
        let borrower = borrower?;
        let subject = borrower.preferred().current;
        let receipt = Receipt {
            subject,
            measure: measure?,
            caused_by: caused_by?,
        };
        let statement = Statement::Receipt(receipt);
        violations.check("caused_by", statement.encode())?;
        Some(Draft::new(0, statement, borrower.identifiers))
    })();
    violations.finish(receipt)
}
