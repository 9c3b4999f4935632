//! `PreviewAction`. The request is validated like the real call, the engine runs it without committing,
//! and the usual read paths answer from the store with those changes on top.

use std::mem::take;

use interlock_engine::ledger::{Column, Ledger as _, LedgerError};
use interlock_engine::replica::{Action, Published, Write, WriteMode, WriteOutcome, subject_of};
use interlock_node::access::{Caller, require_role_of};
use interlock_record::{Statement, StatementId, SubjectTag, Time};
use interlock_rules::timeline::{DisputeState, EvaluationContext, dispute_state, explain};
use interlock_wire::methods::Method;
use interlock_wire::v1::Role;
use interlock_wire::v1::preview_action_request::Action as Asked;
use interlock_wire::{Violations, v1};
use tonic::{Request as Call, Response, Result};

use super::View;
use crate::activities::{disputes_in_feeds, read_dispute};
use crate::approvals::borrower_of_approval;
use crate::borrower::{Borrower, Names};
use crate::governance::check_revives_nothing;
use crate::platform::preview_recall;
use crate::platform::protect::{no_marker, protection};
use crate::requests::person::Origin;
use crate::requests::{self, Draft};
use crate::responses::instant;
use crate::review::actions::{ActionRequest, decision_on, read_action};
use crate::write::WritePreview;
use crate::{CaseworkService, ReadContext, Reply, read_store};

/// A validated action.
struct ValidatedAction {
    write: Write,
    /// The statements in `write`, if it publishes any.
    drafts: Vec<Draft>,
    /// The person that it names; `None` if it names an unknown statement.
    borrower: Option<Borrower>,
}

impl CaseworkService {
    /// Returns what an action would change, or the error with which it would fail.
    pub(super) async fn action_preview(
        &self,
        call: Call<v1::PreviewActionRequest>,
    ) -> Reply<v1::PreviewActionResponse> {
        let caller = Caller::require()?;
        let (origin, mut request) = self.accept(call)?;
        let texts = (take(&mut request.purpose), take(&mut request.consent));
        self.resolver(Names::default())
            .await?
            .check_lookup_texts(&texts, &[])?;

        let mut violations = Violations::default();
        let shown = self
            .resolve_optional(request.borrower.as_mut(), &mut violations)
            .await?;
        if !caller.has_any(&[
            Role::Lookup,
            Role::Review,
            Role::Dispute,
            Role::Flag,
            Role::Protect,
        ]) {
            // The role `govern` must not reveal which customers exist.
            violations = Violations::default();
        }

        let shows_decisions = caller.may_look_up() && !request.effect_only;
        let ValidatedAction {
            write,
            drafts,
            borrower,
        } = Box::pin(self.validate(request, &origin, violations)).await?;

        // There may be no activity left to dispute, which is not an error.
        let is_empty = matches!(&write, Write::Statements { drafts, .. } if drafts.is_empty());
        let WritePreview {
            result,
            effect,
            state,
        } = self.write.preview(write, WriteMode::Preview).await?;
        let after = self.with_changes(state.changes);
        let now = self.now();

        let mut response = v1::PreviewActionResponse {
            needs_approval: state.needs_approval,
            effect: after
                .effect_on_person(Some(effect), !caller.may_look_up())
                .await,
            ..Default::default()
        };
        // The write's record can be dated slightly ahead of the clock, and would not count yet at `now`.
        let then = state.at.map_or(now, |at| at.max(now));
        let disputed = drafts.iter().find_map(|draft| match &draft.statement {
            Statement::Dispute(dispute) => Some(dispute.flag),
            _ => None,
        });
        if !is_empty && let WriteOutcome::Statements(published) = self.outcome(result)? {
            response.outcomes = previewed_outcomes(&after, drafts, published).await?;
        }
        let borrower = shown.or(borrower);
        if shows_decisions && let Some(borrower) = borrower {
            let before = decision_on(self, borrower.clone(), now).await?;
            let view = View::new(&caller, &texts, &borrower);
            // A form previews each of its choices, which would fill the look-up log with copies of one entry.
            let shown = before.result().into();
            if !self.summaries.views.covers(&view, shown, now) {
                let subject = std::iter::once(Some(borrower.preferred().current));
                let logged = self.lookup_log.begin(&caller, texts, subject)?;
                self.summaries.views.log(logged, view, shown, now);
            }
            response.before = Some(before);

            if let Some(flag) = disputed {
                let borrower = borrower.clone();
                let may_extend = read_store(&after, move |after| {
                    issuer_may_extend(&after, flag, &borrower, then)
                });
                response.issuer_may_extend = may_extend.await?;
            }

            let decision = decision_on(&after, borrower.clone(), then).await?;
            let delayed = decision
                .own
                .as_ref()
                .filter(|it| it.announced > it.effective);
            if let Some(at) = delayed.and_then(|it| instant(it.effective_until)) {
                response.after_notice = Some(decision_on(&after, borrower, at).await?);
            }
            response.after = Some(decision);
        }
        Ok(Response::new(response))
    }

    async fn validate(
        &self,
        request: v1::PreviewActionRequest,
        origin: &Origin,
        mut violations: Violations,
    ) -> Result<ValidatedAction> {
        let v1::PreviewActionRequest {
            borrower,
            action,
            erase,
            recall,
            release,
            answer_brake,
            effect_only,
            ..
        } = request;

        let given = [
            action.as_ref().map(method),
            erase.as_ref().map(|_| Method::Erase),
            recall.as_ref().map(|_| Method::Recall),
            release.as_ref().map(|_| Method::Release),
            answer_brake.as_ref().map(|_| Method::AnswerBrake),
        ];
        let method = match given.into_iter().flatten().collect::<Vec<_>>()[..] {
            [] => Err("required, but not given"),
            [Method::Recall | Method::Release | Method::AnswerBrake] if borrower.is_some() => {
                Err("this action is about many people, so it takes no borrower")
            }
            // The effect of any other action would be an unlogged look-up of whomever it names.
            [method]
                if effect_only
                    && !matches!(
                        method,
                        Method::Confirm | Method::ResolveDispute | Method::Approve
                    ) =>
            {
                Err("expected confirm, resolve_dispute or approve, because effect_only is set")
            }
            [method] => Ok(method),
            _ => Err("expected one action, got several"),
        };
        let method = violations.check("action", method);
        require_role_of(violations.finish(method)?, &Caller::require()?)?;

        if let Some(action) = action {
            self.read_write(action, origin).await
        } else if let Some(erase) = erase {
            self.erase_write(erase).await
        } else if let Some(mut recall) = recall {
            recall.idempotency_key.clear();
            let drafts = preview_recall::drafts(
                self,
                requests::recall(&recall, self.country)?,
                recall.restore,
            );
            self.signed_write(drafts.await?, None)
        } else if let Some(mut release) = release {
            release.idempotency_key.clear();
            self.signed_write(
                vec![Draft::new(0, requests::release(&release)?, Vec::new())],
                None,
            )
        } else {
            let lets_through = answer_brake.is_some_and(|it| it.let_through);
            let write = if lets_through {
                Write::ReleaseBrake
            } else {
                Write::KeepBraked
            };
            Ok(ValidatedAction {
                write,
                drafts: Vec::new(),
                borrower: None,
            })
        }
    }

    async fn read_write(&self, action: Asked, origin: &Origin) -> Result<ValidatedAction> {
        let (statement, borrower) = match action {
            Asked::Confirm(request) => return self.manual_write(request, origin).await,
            Asked::Refuse(request) => return self.manual_write(request, origin).await,
            Asked::Exempt(request) => return self.manual_write(request, origin).await,
            Asked::Override(request) => return self.manual_write(request, origin).await,
            Asked::Lift(request) => return self.manual_write(request, origin).await,
            Asked::Approve(v1::ApproveRequest { id, .. }) => {
                let borrower = borrower_of_approval(self, id).await?;
                // Without the token, so that the requester can see the effect too.
                return Ok(ValidatedAction::manual(Action::Approve(id), borrower, None));
            }
            Asked::Protect(mut request) => {
                request.idempotency_key.clear();
                let (_, borrower, drafts) = protection(self, &mut request).await?;
                if drafts.is_empty() {
                    return Err(no_marker());
                }
                return self.signed_write(drafts, Some(borrower));
            }
            Asked::RaiseFlags(request) => return self.flag_write(request).await,
            Asked::RaiseCure(mut request) => {
                request.idempotency_key.clear();
                let names = Names::of(request.subject.as_ref(), request.borrower.as_ref());
                let (cure, named) = requests::cure(&self.resolver(names).await?, &mut request)?;
                let borrower = self.with_customer(named).await?;
                let draft = Draft {
                    terms: requests::cure_terms(&request),
                    ..Draft::new(0, cure, borrower.identifiers.clone())
                };
                return self.signed_write(vec![draft], Some(borrower));
            }
            Asked::DisputeActivity(mut request) => {
                request.idempotency_key.clear();
                let (_, dispute) = read_dispute(self, &mut request).await?;
                // What a counter has is not previewed, because that would be an unlogged question.
                let drafts = disputes_in_feeds(self, dispute.clone()).await?;
                return self.signed_write(drafts, Some(dispute.borrower));
            }
            Asked::OpenDispute(mut request) => {
                request.idempotency_key.clear();
                let resolver = self
                    .resolver(Names::of(None, request.borrower.as_ref()))
                    .await?;
                let (dispute, named) = requests::dispute(&resolver, &mut request)?;
                let borrower = match named {
                    Some(named) => Some(self.disputant(&dispute, named).await?),
                    None => None,
                };
                (dispute, borrower)
            }
            Asked::ResolveDispute(mut request) => {
                request.idempotency_key.clear();
                (requests::resolve(&request)?, None)
            }
            Asked::Withdraw(mut request) => {
                request.idempotency_key.clear();
                (requests::withdraw(&request)?, None)
            }
        };

        if let Some(write) = self.write.counter_write(&statement, None).await? {
            let subject = write
                .items
                .first()
                .and_then(|it| SubjectTag::from_slice(&it.subject));
            let borrower = borrower.or(subject.map(Borrower::of_tag));
            return Ok(ValidatedAction {
                write: Write::Counter(write),
                drafts: Vec::new(),
                borrower,
            });
        }

        let identifiers = borrower
            .as_ref()
            .map_or_default(|it| it.identifiers.clone());
        let borrower = match borrower {
            None => self.borrower_of_target(&statement).await?,
            named => named,
        };
        self.signed_write(vec![Draft::new(0, statement, identifiers)], borrower)
    }

    async fn flag_write(&self, mut request: v1::RaiseFlagsRequest) -> Result<ValidatedAction> {
        request.idempotency_key.clear();
        // Leaving out a malformed flag would shift the outcomes of the others.
        request.partial = false;
        let (_, flags) = self.read_flags(&mut request, self.needs_notice).await?;
        let drafts = flags.statements;
        let first = drafts.first().map(|it| Borrower::with(it.borrower.clone()));
        self.signed_write(drafts, first)
    }

    async fn erase_write(&self, mut request: v1::EraseRequest) -> Result<ValidatedAction> {
        request.idempotency_key.clear();
        let erase = requests::erase(&request)?;
        check_revives_nothing(self, &erase).await?;
        let statement = Statement::Erase(erase);
        let borrower = self.borrower_of_target(&statement).await?;
        self.signed_write(vec![Draft::new(0, statement, Vec::new())], borrower)
    }

    async fn manual_write(
        &self,
        mut request: impl ActionRequest,
        origin: &Origin,
    ) -> Result<ValidatedAction> {
        let mut violations = Violations::default();
        let (_, read) = read_action(self, &mut request, &mut violations).await?;
        let (borrower, action) = violations.finish(read)?;
        Ok(ValidatedAction::manual(
            action,
            Some(borrower),
            origin.token_name(),
        ))
    }

    fn signed_write(
        &self,
        drafts: Vec<Draft>,
        borrower: Option<Borrower>,
    ) -> Result<ValidatedAction> {
        self.write.check_can_sign()?;
        Ok(ValidatedAction {
            write: self.write.statements(None, &drafts)?,
            drafts,
            borrower,
        })
    }

    /// The borrower of the real or simulated flag that a statement names.
    async fn borrower_of_target(&self, statement: &Statement) -> Result<Option<Borrower>> {
        let Some(id) = statement.target() else {
            return Ok(None);
        };

        let subject = read_store(&self.store, move |store| {
            match store.get(Column::Simulated, &id.0)? {
                Some(tag) => Ok(SubjectTag::from_slice(&tag)),
                None => subject_of(&store, id),
            }
        });
        Ok(subject.await?.map(Borrower::of_tag))
    }
}

/// Whether another member may repeat the open dispute of its flag on the person's other tags. Blocks.
fn issuer_may_extend(
    context: &ReadContext,
    disputed: StatementId,
    borrower: &Borrower,
    at: Time,
) -> Result<bool, LedgerError> {
    let all = context.evidence(&context.profile(borrower)?)?;
    let charters = context.charters.now();
    let setting = EvaluationContext::consortium(&charters);
    let mut open = None;
    let mut undisputed = Vec::new();
    for (tag, known) in &all {
        let accounts = explain(&setting, &known.evidence, at).flags;
        for (index, flag) in known.evidence.flags.iter().enumerate() {
            let kind = (flag.position.member, flag.reason);
            match dispute_state(&setting, &known.evidence, index, at) {
                DisputeState::Open { .. } if known.ids.flags[index] == disputed => {
                    open = (flag.position.member != context.me).then_some((tag, kind));
                }
                DisputeState::Quiet if !accounts[index].standing.has_ended() => {
                    undisputed.push((tag, kind));
                }
                _ => {}
            }
        }
    }
    Ok(setting.policies.at(at).own_disputes()
        && open.is_some_and(|open| undisputed.iter().any(|it| it.0 != open.0 && it.1 == open.1)))
}

async fn previewed_outcomes(
    context: &ReadContext,
    drafts: Vec<Draft>,
    published: Published,
) -> Result<Vec<v1::StatementOutcome>> {
    let statements: Vec<_> = drafts
        .iter()
        .map(|it| (it.statement.clone(), it.named_tags()))
        .collect();
    let all = context
        .publish_response(drafts, published, std::sync::Arc::default())
        .await?
        .into_inner();
    if !matches!(
        statements[..],
        [(Statement::Dispute(_) | Statement::Resolve(_), _), ..]
    ) {
        return Ok(all.outcomes);
    }

    let mut outcomes = Vec::new();
    for (((statement, named), id), outcome) in
        statements.into_iter().zip(all.statements).zip(all.outcomes)
    {
        let one = v1::PublishResponse {
            statements: vec![id],
            outcomes: vec![outcome],
            ..Default::default()
        };
        let one = context
            .with_dispute_outcome(statement, named, Response::new(one))
            .await?;
        outcomes.extend(one.into_inner().outcomes);
    }
    Ok(outcomes)
}

impl ValidatedAction {
    const fn manual(action: Action, borrower: Option<Borrower>, token: Option<String>) -> Self {
        Self {
            write: Write::Action {
                action,
                token,
                entries: Vec::new(),
            },
            drafts: Vec::new(),
            borrower,
        }
    }
}

/// The method that would perform an action.
const fn method(action: &Asked) -> Method {
    match action {
        Asked::Confirm(_) => Method::Confirm,
        Asked::Refuse(_) => Method::Refuse,
        Asked::Exempt(_) => Method::Exempt,
        Asked::Override(_) => Method::Override,
        Asked::Lift(_) => Method::Lift,
        Asked::Approve(_) => Method::Approve,
        Asked::OpenDispute(_) => Method::OpenDispute,
        Asked::ResolveDispute(_) => Method::ResolveDispute,
        Asked::DisputeActivity(_) => Method::DisputeActivity,
        Asked::RaiseFlags(_) => Method::RaiseFlags,
        Asked::RaiseCure(_) => Method::RaiseCure,
        Asked::Protect(_) => Method::Protect,
        Asked::Withdraw(_) => Method::Withdraw,
    }
}
