//! `Protect`: raising and ending the marker of a victim of identity theft.

use interlock_engine::ledger::LedgerFault;
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{OBSERVED_WHEN_SIGNED, subject_evidence};
use interlock_engine::timeline::{Setting, View, over_at};
use interlock_record::{Flag, Measure, Reason, Severity, Statement, Withdraw, WithdrawCause};
use interlock_wire::{Violations, refusal, timestamp, v1};
use tonic::{Code, Response, Status};

use super::super::borrower::{Borrower, Names, Resolver, Usage};
use super::super::requests::Draft;
use super::super::{Reply, Services, person, read_store};

const VICTIM: Reason = Reason::IdentityTheftVictim;

impl Services {
    pub(super) async fn set_protection(
        &self,
        mut request: v1::ProtectRequest,
        origin: &person::Origin,
    ) -> Reply<v1::PublishResponse> {
        let resolver = self.resolver(Names::of(None, request.borrower.as_ref())).await?;
        let mut violations = Violations::default();
        resolver.check_key(&request.idempotency_key, &mut violations);
        let usage = if request.end { Usage::Write } else { Usage::Record };
        let borrower =
            resolver.borrower("borrower", request.borrower.as_mut(), usage, &mut violations);
        let borrower = self.with_customer(violations.finish(borrower).map_err(|e| *e)?).await?;
        let person = person::optional(&request.by, &request.why, origin).map_err(|e| *e)?;
        let drafts = if request.end {
            let this = self.clone();
            read_store(move || this.marker_withdrawals(&borrower)).await?
        } else {
            self.require_markers(&resolver)?;
            markers(borrower.identifiers)
        };
        let key = std::mem::take(&mut request.idempotency_key);
        let request = resolver.idempotency("Protect", key, &request);
        if !drafts.is_empty() {
            return self.publish_drafts(request, drafts, person).await;
        }
        // A retry finds nothing left to withdraw, and gets the statements of the first call.
        let earlier = self.publish_some(request, drafts, person).await?;
        if let Some(earlier) = earlier.filter(|it| !it.statements.is_empty()) {
            let withdrawn = v1::StatementOutcome {
                effect: v1::StatementEffect::InEffect.into(),
                ..Default::default()
            };
            return Ok(Response::new(v1::PublishResponse {
                statements: earlier.statements.iter().map(|id| id.0.to_vec()).collect(),
                time: Some(timestamp(earlier.time)),
                sequence: earlier.sequence,
                repeated_request: true,
                outcomes: vec![withdrawn; earlier.statements.len()],
                measures_hidden: true,
                ..Default::default()
            }));
        }
        Err(refusal(
            Code::NotFound,
            "NOTHING_TO_LIFT",
            "this member has no victim marker on the borrower; only the member that raised one can end it",
        ))
    }

    /// Refuses a marker that would protect nobody.
    fn require_markers(&self, resolver: &Resolver) -> Result<(), Status> {
        let (charters, rules, required) =
            (self.charters.now(), resolver.rules, VICTIM.since_rules());
        let problem = match charters.policies().at(resolver.now).reasons.get(&VICTIM) {
            _ if rules < required => {
                format!("rules = {required}, but the charter has rules = {rules}")
            }
            Some(reason) if reason.base(Severity::High) > 0 => return Ok(()),
            _ => format!("a policy with points for [reason.{VICTIM}]"),
        };
        let message = format!("the victim marker needs {problem}: see interlock charter propose");
        Err(refusal(Code::FailedPrecondition, "NEEDS_RULES", message))
    }

    /// Withdraws this member's markers under all of the borrower's tags. Blocks.
    fn marker_withdrawals(&self, borrower: &Borrower) -> Result<Vec<Draft>, LedgerFault> {
        let charters = self.charters.now();
        let setting = Setting {
            policies: charters.policies(),
            members: charters.member_ids(),
            view: View::Consortium,
        };
        let mut drafts = Vec::new();
        for tag in borrower.tags() {
            let known = subject_evidence(&self.store, &charters, tag)?;
            let over = over_at(&setting, &known.evidence, self.now()).flags;
            for ((flag, statement), is_over) in
                known.evidence.flags.iter().zip(known.ids.flags).zip(over)
            {
                if flag.reason == VICTIM && flag.position.member == self.me && !is_over {
                    let withdraw = Withdraw { statement, cause: WithdrawCause::ExpiredEarly };
                    drafts.push(Draft::new(
                        drafts.len(),
                        Statement::Withdraw(withdraw),
                        Vec::new(),
                    ));
                }
            }
        }
        Ok(drafts)
    }
}

/// One marker for each identity document, since an impostor may present any of them.
fn markers(mut identifiers: Vec<IdentifierTags>) -> Vec<Draft> {
    if identifiers.iter().any(IdentifierTags::is_document) {
        identifiers.retain(IdentifierTags::is_document);
    }
    let drafts = identifiers.into_iter().enumerate().filter_map(|(index, identifier)| {
        let flag = Flag {
            subject: identifier.current,
            id_type: identifier.id_type?,
            reason: VICTIM,
            severity: Severity::High,
            confidence: 100,
            applied_measure: Measure::Review,
            observed_at: OBSERVED_WHEN_SIGNED,
            expires_at: None,
            evidence_digest: None,
            rule_version: None,
            case_ref: None,
            derived_from: Vec::new(),
        };
        Some(Draft::new(index, Statement::Flag(flag), vec![identifier]))
    });
    drafts.collect()
}
