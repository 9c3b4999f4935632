//! Reads the facts of a notice: the explanation, each loan's arrears, and the disputes that wait to be sent.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::repeat_n;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::PendingChangeRow;
use interlock_engine::replica::SubjectEvidence;
use interlock_engine::timeline::FlagStatus;
use interlock_i18n::{Language, msg};
use interlock_record::{CureKind, MemberId, Reason, Statement, Time, WithdrawCause};
use interlock_wire::{timestamp, v1};

use super::text;
use crate::services::ReadContext;
use crate::services::activities::CountedPerson;
use crate::services::approvals::pending_statements;
use crate::services::borrower::{Borrower, PersonEvidence};
use crate::services::disputable::flags_on_file;
use crate::services::disputes::ground_number;

const MAX_ARREARS: usize = 32;

/// A lender's latest report of one loan. Its copies under several documents are equal.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Arrears {
    is_current: bool,
    observed_at: Time,
    days: (u32, Option<u32>),
    lender: Reverse<MemberId>,
    repaid_at: Option<Time>,
}

impl Arrears {
    /// Whether this ended without a repayment, and `later` may be the same loan. Case numbers cannot be
    /// compared after a pepper rotation or a back-fill.
    fn is_continued_by(&self, later: &Self) -> bool {
        !self.is_current
            && self.repaid_at.is_none()
            && self != later
            && self.lender == later.lender
            && self.observed_at <= later.observed_at
            && self.days.0 <= later.days.0
    }
}

impl ReadContext {
    /// What the borrower may be told at `at`.
    pub(in crate::services) fn notice(
        &self,
        asked: &Borrower,
        (counted, past): (&CountedPerson, Option<Time>),
        at: Time,
        language: Language,
    ) -> Result<v1::GetNoticeResponse, LedgerError> {
        let readiness = Some(self.readiness.verdict().into());
        let mut explained = self.explanation(asked, at, (None, 1))?;
        counted.explain(&mut explained, past);
        let mut borrower = explained.borrower.unwrap_or_default();
        self.add_notice_facts(&mut borrower, asked, past, at)?;
        let v1::SubjectDecision { mut warning, warning_diagnostic, .. } =
            explained.decision.unwrap_or_default();
        let mut text = text(&borrower, language, &self.time_zone);
        if let Some(error) = &counted.error {
            let (note, omitted) = if borrower.last_check.is_some() {
                (msg!(notice_disputes_unknown), "disputes of applications and loans")
            } else {
                (msg!(notice_check_unknown), "the last application check")
            };
            text = format!("{text}\n{}", note.text(language));
            if warning.is_empty() {
                warning = format!("the notice omits {omitted}, because {}", error.message());
            }
        }
        Ok(v1::GetNoticeResponse {
            warning,
            warning_diagnostic,
            readiness,
            text,
            time_zone: self.time_zone.iana_name().unwrap_or("UTC").to_owned(),
            borrower: Some(borrower),
        })
    }

    /// Completes the borrower's part of an explanation. `past` is set if the caller chose the time. Blocks.
    fn add_notice_facts(
        &self,
        part: &mut v1::BorrowerPart,
        borrower: &Borrower,
        past: Option<Time>,
        at: Time,
    ) -> Result<(), LedgerError> {
        let all = self.evidence(&self.profile(borrower)?)?;
        part.arrears = self.reported_arrears(&all, at);
        if past.is_none() {
            self.add_pending_disputes(part, &all, at)?;
        }
        if may_be_victim(part) {
            part.repayment_helps = false;
        }
        Ok(())
    }

    fn reported_arrears(&self, all: &PersonEvidence, at: Time) -> Vec<v1::ReportedArrears> {
        let charters = self.charters.now();
        let setting = self.evidence_reader(&charters).setting();
        // Equal reports are different loans under one tag, but copies under several.
        let mut loans: BTreeMap<Arrears, usize> = BTreeMap::new();
        for known in all.values() {
            let mut of_tag: BTreeMap<Arrears, usize> = BTreeMap::new();
            let scores = self.flag_accounts(known, at).1.flags;
            let counts = |index: usize| scores[index].standing == FlagStatus::Counts;
            for index in flags_on_file(&setting, &known.evidence, at, counts) {
                let flag = &known.evidence.flags[index];
                // A loan under a phone, card or device may be another person's.
                if flag.reason == Reason::Overdue && flag.id_type.is_document() {
                    let repaid_at = repayment(known, index, at);
                    let arrears = Arrears {
                        is_current: counts(index) && repaid_at.is_none(),
                        observed_at: flag.observed_at,
                        days: charters.policy_at(flag.position.time).overdue_range(flag.severity),
                        lender: Reverse(flag.position.member),
                        repaid_at,
                    };
                    *of_tag.entry(arrears).or_default() += 1;
                }
            }
            for (arrears, count) in of_tag {
                let most = loans.entry(arrears).or_default();
                *most = count.max(*most);
            }
        }
        let listed = loans
            .iter()
            .rev()
            .filter(|(it, _)| !loans.keys().any(|later| it.is_continued_by(later)))
            .flat_map(|(it, count)| repeat_n(it, *count));
        let listed = listed.take(MAX_ARREARS).map(|it| v1::ReportedArrears {
            reporter: Some(self.reporter(it.lender.0)),
            observed_at: Some(timestamp(it.observed_at)),
            min_days: it.days.0,
            max_days: it.days.1,
            repaid_at: it.repaid_at.map(timestamp),
            current: it.is_current,
        });
        listed.collect()
    }

    /// Lists the disputes that wait for a second person, and no longer invites them. Other requests stay
    /// out of a notice: no borrower has asked for them, and a fraud suspect must not be warned.
    fn add_pending_disputes(
        &self,
        part: &mut v1::BorrowerPart,
        all: &PersonEvidence,
        at: Time,
    ) -> Result<(), LedgerError> {
        let find = |id: &[u8]| {
            all.values().find_map(|it| Some((it, it.ids.flags.iter().position(|it| it.0 == id)?)))
        };
        let mut covered = BTreeSet::new();
        for row in PendingChangeRow::pending(&self.store, at)?.iter().filter(|it| it.is_dispute) {
            for statement in pending_statements(row) {
                if let Statement::Dispute(dispute) = statement
                    && !covered.contains(&dispute.flag)
                    && let Some((known, index)) = find(&dispute.flag.0)
                {
                    let state = v1::BorrowerDispute {
                        since: self.audit_entry(row.id)?.at,
                        deadline: Time::from_micros(row.due_at).map(timestamp),
                        ground: ground_number(dispute.ground),
                        ..Default::default()
                    };
                    part.pending_disputes.push(self.with_disputed_flag(state, known, index)?);
                    covered.extend(self.flags_of_request(row, all)?);
                }
            }
        }
        part.disputable_flags.retain(|id| covered.iter().all(|it| it.0 != id.as_slice()));
        for principal in &mut part.reasons {
            let reason = principal.reason();
            let mut left = part.disputable_flags.iter().filter_map(|id| find(id.as_slice()));
            principal.disputable &= left.any(|(known, index)| {
                v1::Reason::from(known.evidence.flags[index].reason) == reason
            });
        }
        Ok(())
    }
}

/// When a flag's issuer reported its repayment, whatever the policy makes of that.
fn repayment(known: &SubjectEvidence, index: usize, at: Time) -> Option<Time> {
    let flag = &known.evidence.flags[index];
    let cures = known.evidence.cures.iter().filter(|cure| {
        cure.kind == CureKind::Repaid
            && (cure.case.is_none() || cure.case == flag.case)
            && cure.withdrawn_at.is_none_or(|end| at < end)
    });
    let withdrawals = known.statements.iter().filter(|placed| {
        matches!(&placed.statement, Statement::Withdraw(it)
            if it.cause == WithdrawCause::Repaid && it.statement == known.ids.flags[index])
    });
    let reports = cures.map(|it| it.position).chain(withdrawals.map(|it| it.position));
    reports
        .filter(|it| it.member == flag.position.member && *it > flag.position && it.time <= at)
        .map(|it| it.time)
        .min()
}

/// Whether the debts may be an impostor's. Disputes of applications and loans are listed without their ground.
fn may_be_victim(part: &v1::BorrowerPart) -> bool {
    part.protection.is_some()
        || part.disputes.iter().chain(&part.pending_disputes).any(|it| {
            (it.ground() == v1::DisputeGround::NotMine || it.activities > 0)
                && it.outcome() != v1::Outcome::Rejected
        })
}
