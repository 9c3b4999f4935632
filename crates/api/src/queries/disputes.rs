//! What a dispute is about, and what opening or answering it did.

use std::collections::BTreeMap;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::DisputeRow;
use interlock_engine::replica::{DisputeRole, SubjectEvidence, own_case_number, subject_of};
use interlock_node::sentences::{self, AddCoded as _};
use interlock_record::{
    CureKind, Dispute, DisputeGround, Outcome, Position, Statement, StatementId, SubjectTag, Time,
    WithdrawCause, hex,
};
use interlock_rules::evidence;
use interlock_rules::timeline::{
    DisputeScope, Disputes, EvaluationContext, FlagDispute, FlagStatus, dispute_of, explain,
    scored_arrears,
};
use interlock_wire::{Diagnose, Violations, timestamp, v1};
use tonic::{Response, Status};

use crate::activities::describe_entry;
use crate::borrower::{Borrower, PersonEvidence};
use crate::diagnostics::{DisputeWarning, SubjectError};
use crate::responses::stored_time;
use crate::{ReadContext, Reply, read_store};

const MAX_OTHER_CASES: usize = 16;
const MICROS_PER_SECOND: i64 = 1_000_000;

/// Reads a request's optional `ground`.
pub(crate) fn ground(number: i32, violations: &mut Violations) -> Option<DisputeGround> {
    let ground = u32::try_from(number)
        .ok()
        .and_then(DisputeGround::from_number);
    if ground.is_none() && number != 0 {
        violations.add("ground", format!("expected a dispute ground, got {number}"));
    }
    ground
}

pub(crate) fn ground_number(ground: Option<DisputeGround>) -> i32 {
    ground.map_or(0, |ground| ground.number().into())
}

/// The ground on which an application or a loan was disputed.
pub(crate) fn ground_of(known: &SubjectEvidence, disputed: StatementId) -> Option<DisputeGround> {
    known
        .statements
        .iter()
        .find_map(|placed| match &placed.statement {
            Statement::Dispute(dispute) if dispute.flag == disputed => dispute.ground,
            _ => None,
        })
}

/// The position of a statement, if it counts.
fn position_of(known: &SubjectEvidence, id: &[u8]) -> Option<Position> {
    known
        .statements
        .iter()
        .find(|placed| placed.id.0 == id)
        .map(|placed| placed.position)
}

/// Whether a flag or activity is evidently about someone else. A person can have several phones, cards
/// and devices, so a different one counts only if nothing else names the borrower.
fn is_about_another(statement: &Statement, borrower: &Borrower) -> bool {
    let (subject, id_type) = match statement {
        Statement::Flag(flag) => (flag.subject, flag.id_type),
        Statement::Activity(activity) => (activity.subject, activity.id_type),
        _ => return false,
    };
    let mut types = borrower.identifiers.iter().map(|it| it.id_type);
    let is_same = |it| it == Some(id_type);
    let is_comparable = if id_type.is_document() {
        types.any(is_same)
    } else {
        types.all(is_same)
    };
    let has_all_tags = borrower.gap.is_none() && !borrower.by_tag;
    is_comparable && has_all_tags && borrower.tags().all(|tag| tag != subject)
}

impl ReadContext {
    /// The borrower who opens a dispute, with the registered customer's identifiers.
    ///
    /// # Errors
    /// `INVALID_ARGUMENT` if the disputed statement is about someone else.
    pub(crate) async fn disputant(
        &self,
        dispute: &Statement,
        borrower: Borrower,
    ) -> Result<Borrower, Status> {
        let borrower = self.with_customer(borrower).await?;
        let Some(id) = dispute.target() else {
            return Ok(borrower);
        };
        let known = read_store(self, move |this| this.evidence_with(id)).await?;
        let mut violations = Violations::default();
        if known
            .statements
            .iter()
            .any(|it| it.id == id && is_about_another(&it.statement, &borrower))
        {
            violations.add_coded("borrower", &SubjectError::Mismatch);
        }
        violations.finish(Some(borrower))
    }

    /// Adds to the response to a `Dispute` or `Resolve` what the statement did to the dispute.
    /// `named` has the tags of the borrower, if the request named one.
    pub(crate) async fn with_dispute_outcome(
        &self,
        statement: Statement,
        named: Vec<SubjectTag>,
        mut response: Response<v1::PublishResponse>,
    ) -> Reply<v1::PublishResponse> {
        read_store(self, move |this| {
            let v1::PublishResponse {
                statements,
                outcomes,
                ..
            } = response.get_mut();
            for (id, outcome) in statements.iter().zip(outcomes) {
                let warnings = match &statement {
                    Statement::Dispute(dispute) => {
                        outcome.ground = ground_number(dispute.ground);
                        if dispute.flag.is_of_counter() {
                            continue;
                        }
                        let why = why_not_opened(&this, dispute, id)?;
                        outcome.not_opened = why.is_some();
                        let is_open =
                            matches!(why, None | Some(DisputeWarning::AlreadyOpen { .. }));
                        let mut warnings = Vec::from_iter(why);
                        if is_open {
                            warnings.extend(doubts(&this, dispute.flag, &named)?);
                        }
                        warnings
                    }
                    Statement::Resolve(answer) if answer.outcome == Outcome::Upheld => {
                        outcome.other_cases = also_ended(&this, answer.flag, id)?;
                        if outcome.other_cases.is_empty() {
                            continue;
                        }
                        let cases = outcome.other_cases.iter().map(case_name).collect();
                        vec![DisputeWarning::OtherCasesEnded { cases }]
                    }
                    Statement::Resolve(answer)
                        if answer.outcome == Outcome::Corrected
                            && is_uncorrected(&this, answer.flag, id)? =>
                    {
                        vec![DisputeWarning::NothingCorrected]
                    }
                    _ => continue,
                };

                // A statement that does not count has had no effect on the dispute.
                if outcome.diagnostics.is_empty() {
                    outcome.diagnostics = warnings.iter().map(Diagnose::diagnostic).collect();
                    (outcome.why, outcome.why_diagnostic) = sentences::why(&outcome.diagnostics);
                }
            }
            Ok(response)
        })
        .await
    }

    /// The roles of a person's disputes; see [`DisputeRole`]. `at` defaults to the present. Blocks.
    pub(crate) fn dispute_roles(
        &self,
        all: &PersonEvidence,
        at: Option<Time>,
    ) -> Result<BTreeMap<Position, DisputeRole>, LedgerError> {
        let disputed = all
            .iter()
            .filter(|(_, known)| !known.evidence.disputes.is_empty());
        self.evidence_reader(&self.charters.now())
            .dispute_roles(disputed.map(|(tag, _)| *tag), at)
    }

    /// This member's case number of a flag; empty if there is none or the flag is another member's.
    pub(crate) fn own_case(
        &self,
        known: &SubjectEvidence,
        index: usize,
    ) -> Result<String, LedgerError> {
        let named = &known.evidence.flags[index];
        if named.position.member != self.me || named.case.is_none() {
            return Ok(String::new());
        }
        Ok(own_case_number(&self.store, known.ids.flags[index])?.unwrap_or_default())
    }

    /// The evidence on the subject of a statement; empty if that is unknown.
    pub(crate) fn evidence_with(&self, id: StatementId) -> Result<SubjectEvidence, LedgerError> {
        match subject_of(&self.store, id)? {
            Some(subject) => self.evidence_on(subject),
            None => Ok(SubjectEvidence::default()),
        }
    }
}

/// Whether a written dispute counts, rather than exceeding a daily limit. Blocks.
pub(crate) fn dispute_counts(context: &ReadContext, id: StatementId) -> Result<bool, LedgerError> {
    Ok(position_of(&context.evidence_with(id)?, &id.0).is_some())
}

/// The whole seconds from `at` to a deadline in µs.
pub(crate) const fn seconds_left(deadline: i64, at: Time) -> i64 {
    (deadline - at.micros()).div_euclid(MICROS_PER_SECOND)
}

/// An entry of the list of open disputes. Blocks.
pub(crate) fn listed_dispute(
    context: &ReadContext,
    row: DisputeRow,
    role: DisputeRole,
    at: Time,
) -> Result<v1::OpenDispute, LedgerError> {
    let customers = SubjectTag::from_slice(&row.subject).map(|it| context.references(it));
    let mut listed = v1::OpenDispute {
        customers: customers.transpose()?.unwrap_or_default(),
        reason: i32::try_from(row.reason).unwrap_or(0),
        since: stored_time(row.since),
        deadline: stored_time(row.deadline),
        left_seconds: seconds_left(row.deadline, at),
        own: row.issuer == context.me.as_str(),
        subject: row.subject,
        issuer: row.issuer,
        flag: row.flag,
        moot: role.is_moot,
        ..Default::default()
    };
    if !row.entry.is_empty() {
        describe_entry(context, &row.entry, &mut listed);
        return Ok(listed);
    }

    let Some(id) = StatementId::from_slice(&listed.flag) else {
        return Ok(listed);
    };
    let known = context.evidence_with(id)?;
    let Some(index) = known.ids.flags.iter().position(|flag| *flag == id) else {
        // The dispute is about this member's application or loan.
        let number = own_case_number(&context.store, id)?;
        if listed.own {
            listed.case_ref = number.unwrap_or_default();
        }
        listed.ground = ground_number(ground_of(&known, id));

        listed.disputed = id.0.to_vec();
        let mut activities = known.ids.activities.iter().zip(&known.evidence.activities);
        if let Some((_, activity)) = activities.find(|(it, _)| listed.own && **it == id) {
            listed.activity_kind = v1::ActivityKind::from(activity.kind).into();
            listed.activity_at = Some(timestamp(activity.observed_at));
            name_forwarder(context, &mut listed, activity.disputes.first().copied());
        }
        return Ok(listed);
    };

    // Another member's clock may be slightly ahead.
    let at = known
        .statements
        .last()
        .map_or(at, |placed| placed.position.time.max(at));
    let disputes = Disputes::new(context.charters.now().policies(), &known.evidence);
    if let Some(dispute) = disputes.open_for(&known.evidence.flags[index], at) {
        // A stored row may name a flag of another case.
        let index = dispute.latest_flag(&known.evidence, at);
        listed.flag = known.ids.flags[index].0.to_vec();
        listed.case_ref = context.own_case(&known, index)?;
        let case = |index: usize| &known.evidence.flags[index].case;
        let mut of_case = dispute
            .statements()
            .filter(|it| case(it.flag) == case(index));
        listed.ground = ground_number(of_case.find_map(|it| it.ground));
        listed.disputed = known.ids.flags[dispute.opened_by.flag].0.to_vec();
        name_forwarder(
            context,
            &mut listed,
            (!role.is_copy).then_some(dispute.opened_by.position),
        );
        listed.other_cases = other_cases(context, &known, dispute, index, at)?;
    }
    Ok(listed)
}

/// Only the member that must answer is told where the borrower opened a dispute.
fn name_forwarder(
    context: &ReadContext,
    listed: &mut v1::OpenDispute,
    opened_by: Option<Position>,
) {
    if listed.own
        && let Some(opened_by) = opened_by
    {
        let v1::Reporter { name, contact } = context.reporter(opened_by.member);
        listed.forwarder_name = name;
        listed.forwarder_contact = contact;
    }
}

fn why_not_opened(
    context: &ReadContext,
    dispute: &Dispute,
    id: &[u8],
) -> Result<Option<DisputeWarning>, LedgerError> {
    let known = context.evidence_with(dispute.flag)?;
    let charters = context.charters.now();
    let Some(position) = position_of(&known, id) else {
        let limit = charters.limits_at(context.now()).disputes_a_day;
        return Ok(Some(DisputeWarning::OverLimit { limit }));
    };

    if let Some(index) = known
        .ids
        .activities
        .iter()
        .position(|id| *id == dispute.flag)
    {
        let first = dispute_of(charters.policies(), &known.evidence.activities[index]);
        return Ok(first
            .is_none_or(|first| first.since != position.time)
            .then_some(DisputeWarning::NotOpened));
    }

    let disputes = Disputes::new(charters.policies(), &known.evidence);
    Ok(
        match disputes
            .all()
            .find(|it| it.statements().any(|it| it.position == position))
        {
            Some(found) if found.opened_by.position == position => None,
            Some(found) => Some(DisputeWarning::AlreadyOpen {
                deadline: found.deadline,
            }),
            None => Some(DisputeWarning::NotOpened),
        },
    )
}

/// The warnings about an open dispute. `named` has the tags of the borrower, if the request named one.
fn doubts(
    context: &ReadContext,
    flag: StatementId,
    named: &[SubjectTag],
) -> Result<Vec<DisputeWarning>, LedgerError> {
    let mut warnings = Vec::new();
    let Some(subject) = subject_of(&context.store, flag)? else {
        return Ok(warnings);
    };
    if !named.is_empty() && !named.contains(&subject) {
        warnings.push(DisputeWarning::Unverified);
    }

    let Some(row) = context.dispute_row_of(flag, context.now())? else {
        return Ok(warnings);
    };
    let role = context
        .evidence_reader(&context.charters.now())
        .open_dispute_role(subject, flag)?;
    if role.is_moot
        && let Some(deadline) = Time::from_micros(row.deadline)
    {
        warnings.push(DisputeWarning::Moot { deadline });
    }
    Ok(warnings)
}

/// Whether the answer `id` found the disputed flag counting as it was, if only as history. A renewal
/// that says the same corrects nothing. Nor does the end of a loan, except for a repayment that the
/// borrower had claimed.
fn is_uncorrected(
    context: &ReadContext,
    flag: StatementId,
    id: &[u8],
) -> Result<bool, LedgerError> {
    let known = context.evidence_with(flag)?;
    let charters = context.charters.now();
    let evidence = &known.evidence;
    let position = position_of(&known, id);
    let disputes = Disputes::new(charters.policies(), evidence);
    let is_answered =
        |it: &&FlagDispute<'_>| it.answer.is_some_and(|it| Some(it.position) == position);
    let Some(dispute) = disputes.all().find(is_answered) else {
        return Ok(false);
    };

    let at = dispute.closes_at();
    let index = dispute.latest_flag(evidence, at);
    let named = &evidence.flags[dispute.opened_by.flag];
    let latest = &evidence.flags[index];
    let setting = context.evidence_reader(&charters).setting();
    let facts = |it: &evidence::Flag| (it.severity, it.confidence, it.applied_measure);
    let is_replaced = !named.is_only_history()
        && (facts(named) != facts(latest) || latest.observed_at < named.observed_at);

    // The disputes of a loan's flags and of its history are answered together.
    let is_in_scope = |flag: &evidence::Flag| {
        flag.position.member == named.position.member
            && disputes.covering(flag).any(|it| it.closes_at() == at)
    };
    let has_any = |end: fn(&evidence::Flag) -> Option<Time>| {
        evidence
            .flags
            .iter()
            .any(|it| end(it) >= Some(dispute.since()) && is_in_scope(it))
    };
    if is_replaced || has_any(|it| it.retracted_at) {
        return Ok(false);
    }

    let account = &explain(&setting, evidence, at).flags[index];
    if !account.standing.has_ended()
        && account.factors.cured == 100
        && !has_any(|it| it.withdrawn_at)
    {
        return Ok(true);
    }

    let history = scored_arrears(&setting, evidence, at);
    Ok(history.iter().any(|it| it.position == named.position)
        && !is_repaid_as_claimed(&known, dispute))
}

/// The cases that were live until the answer `id`, other than that of the flag it names.
fn also_ended(
    context: &ReadContext,
    flag: StatementId,
    id: &[u8],
) -> Result<Vec<v1::FlaggedCase>, LedgerError> {
    let known = context.evidence_with(flag)?;
    let position = position_of(&known, id);
    let disputes = Disputes::new(context.charters.now().policies(), &known.evidence);
    let mut answered = disputes
        .all()
        .filter_map(|dispute| Some((dispute, dispute.answer?)));
    match answered.find(|(_, answer)| Some(answer.position) == position) {
        Some((dispute, answer)) => other_cases(
            context,
            &known,
            dispute,
            answer.flag,
            answer.position.time.just_before(),
        ),
        None => Ok(Vec::new()),
    }
}

/// The live cases in the scope of a dispute, other than that of the flag `named`.
fn other_cases(
    context: &ReadContext,
    known: &SubjectEvidence,
    dispute: &FlagDispute<'_>,
    named: usize,
    at: Time,
) -> Result<Vec<v1::FlaggedCase>, LedgerError> {
    if dispute.scope != DisputeScope::Identity {
        return Ok(Vec::new());
    }

    let charters = context.charters.now();
    let setting = EvaluationContext::member(context.me, charters.policies(), &charters);
    let accounts = explain(&setting, &known.evidence, at).flags;
    let flags = &known.evidence.flags;
    let named = &known.evidence.flags[named];
    let others = flags
        .iter()
        .zip(accounts)
        .enumerate()
        .filter(|(_, (flag, account))| {
            (flag.position.member, flag.reason) == (named.position.member, named.reason)
                && flag.case != named.case
                && matches!(account.standing, FlagStatus::Counts | FlagStatus::Held)
                && account.factors.cured > 0
        });

    let cases = others.take(MAX_OTHER_CASES).map(|(index, (flag, _))| {
        Ok(v1::FlaggedCase {
            flag: known.ids.flags[index].0.to_vec(),
            case_ref: context.own_case(known, index)?,
            disputed: dispute
                .statements()
                .any(|it| flags[it.flag].case == flag.case),
        })
    });
    cases.collect()
}

/// Whether a dispute says that the debt was repaid, and the issuer has reported that since.
fn is_repaid_as_claimed(known: &SubjectEvidence, dispute: &FlagDispute<'_>) -> bool {
    let flags = &known.evidence.flags;
    let named = &flags[dispute.opened_by.flag];
    let mut since = known.statements.iter().filter(|it| {
        it.position.member == named.position.member && it.position.time >= dispute.since()
    });
    dispute
        .statements()
        .any(|it| it.ground == Some(DisputeGround::Repaid))
        && since.any(|placed| match &placed.statement {
            Statement::Cure(it) => {
                it.kind == CureKind::Repaid && (it.case_ref.is_none() || it.case_ref == named.case)
            }
            Statement::Withdraw(it) if it.cause == WithdrawCause::Repaid => {
                let mut all = known.ids.flags.iter().zip(flags);
                all.any(|(id, flag)| *id == it.statement && flag.case == named.case)
            }
            _ => false,
        })
}

fn case_name(case: &v1::FlaggedCase) -> String {
    if case.case_ref.is_empty() {
        hex(&case.flag)
    } else {
        format!("{:?}", case.case_ref)
    }
}
