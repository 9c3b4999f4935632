//! A borrower's evidence across all their tags, as the writer consults it before signing.

mod cache;
mod delays;
mod digests;
mod erased_repayments;
mod flag;

use std::collections::BTreeSet;
use std::rc::Rc;

use interlock_record::{
    Cure, CureKind, DisputeGround, Flag, Measure, MemberId, Position, Reason, Statement,
    StatementId, SubjectTag, Time, WithdrawCause,
};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::PositionedStatement;
use interlock_rules::policy::Policy;
use interlock_rules::timeline::{
    ClosedDispute, DisputeState, EvaluationContext, FlagStatus, closed_disputes, dispute_state,
    timeline,
};

use crate::ledger::rows::{LoanRow, LocalRow, PackedLoanRow};
use crate::ledger::{Ledger, Result, loan_key, row};
use crate::replica::evidence::index::{SubjectEvidence, known_statement, subject_evidence};

use cache::Evaluation;
pub(crate) use cache::EvidenceCache;
pub(crate) use delays::{DELAYS, DelayedReport, LATE_RECALLS, late_withdrawal};
use digests::DigestCache;
pub(crate) use digests::{case_digest, history_digest, is_digest, is_signed_case};
pub use digests::{is_case, is_history_of};
pub(crate) use erased_repayments::keep_repayment;
pub(crate) use flag::KnownFlag;

/// Reads evidence on behalf of one member at one time.
#[derive(Clone, Copy)]
pub struct EvidenceReader<'a> {
    /// The ledger.
    pub ledger: &'a dyn Ledger,
    /// The charter chain.
    pub charters: &'a Charters,
    /// This node's member.
    pub member: MemberId,
    /// The current time.
    pub now: Time,
}

impl<'a> EvidenceReader<'a> {
    pub(crate) fn policy(self) -> &'a Policy {
        self.charters.policy_at(self.now)
    }

    /// What only this member knows about a subject.
    pub(crate) fn local(self, tag: SubjectTag) -> Result<LocalRow> {
        Ok(row(self.ledger, tag.as_bytes())?.unwrap_or_default())
    }

    /// The consortium's view of evidence.
    pub const fn setting(self) -> EvaluationContext<'a> {
        EvaluationContext::consortium(self.charters)
    }

    pub(crate) fn tag(self, tag: SubjectTag) -> Result<TagHistory<'a>> {
        Ok(TagHistory::new(
            self,
            tag,
            subject_evidence(self.ledger, self.charters, tag)?,
        ))
    }

    /// The row of a loan, unless it has expired.
    pub(crate) fn loan_row(self, number: &str) -> Result<Option<LoanRow>> {
        Ok(self.unexpired(row(self.ledger, &loan_key(number))?))
    }

    /// Like [`Self::loan_row`], without unpacking its states.
    pub(crate) fn packed_loan_row(self, number: &str) -> Result<Option<LoanRow>> {
        self.packed_loan_row_at(&loan_key(number))
    }

    pub(crate) fn packed_loan_row_at(self, key: &[u8]) -> Result<Option<LoanRow>> {
        Ok(self.unexpired(row::<PackedLoanRow>(self.ledger, key)?.map(|it| it.0)))
    }

    fn unexpired(self, mut row: Option<LoanRow>) -> Option<LoanRow> {
        let retention = self.charters.limits_at(self.now).retention;
        if let Some(row) = &mut row {
            row.drop_expired_states(retention, self.now);
        }
        row.filter(|row| self.now < row.expires_at(retention))
    }

    /// The statement with this id, unless its content is missing or destroyed.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn statement(self, id: StatementId) -> Result<Option<Statement>> {
        Ok(known_statement(self.ledger, id)?.and_then(|it| Statement::reread(it.kept()?.1)))
    }

    /// The flags of the same case that this member raised in one record with the flag `id`, under other
    /// types of identifier: an ID number and a phone, say.
    pub(crate) fn siblings(self, id: StatementId, case: &str) -> Result<Vec<Flag>> {
        let known = known_statement(self.ledger, id)?;
        let Some(known) = known.filter(|it| it.position.member == self.member) else {
            return Ok(Vec::new());
        };
        let as_flag = |bytes: &[u8]| match Statement::reread(bytes) {
            Some(Statement::Flag(flag)) => Some(flag),
            _ => None,
        };
        let Some(flag) = known.kept().and_then(|(_, bytes)| as_flag(bytes)) else {
            return Ok(Vec::new());
        };
        let mut flags: Vec<_> = known
            .log
            .verified()?
            .signed()
            .body
            .iter()
            .filter_map(|it| as_flag(it.statement()?))
            .collect();
        if flags.iter().all(|it| it.id_type == flag.id_type) {
            return Ok(Vec::new());
        }
        flags.retain(|it| it.reason == flag.reason && is_case(it, self.member, Some(case)));
        // Two identifiers of one type suggest that the case number covers several people.
        let types: BTreeSet<_> = flags.iter().map(|it| it.id_type).collect();
        let is_one_person = types.len() == flags.len();
        flags.retain(|it| is_one_person && it.id_type != flag.id_type);
        Ok(flags)
    }

    /// Reads these tags, each once, in the order given.
    pub(crate) fn history(self, tags: impl IntoIterator<Item = SubjectTag>) -> Result<History<'a>> {
        let mut history = History {
            reader: self,
            tags: Vec::new(),
        };
        history.extend(tags)?;
        Ok(history)
    }
}

/// The evidence on several tags.
pub(crate) struct History<'a> {
    pub reader: EvidenceReader<'a>,
    pub tags: Vec<TagHistory<'a>>,
}

impl History<'_> {
    pub(crate) fn tag(&self, tag: SubjectTag) -> Option<&TagHistory<'_>> {
        self.tags.iter().find(|on| on.tag == tag)
    }

    pub(crate) fn extend(&mut self, tags: impl IntoIterator<Item = SubjectTag>) -> Result<()> {
        for tag in tags {
            if self.tag(tag).is_none() {
                self.tags.push(self.reader.tag(tag)?);
            }
        }
        Ok(())
    }

    /// Adds the tags of [`Self::siblings`].
    pub(crate) fn add_siblings(
        &mut self,
        case: &str,
        filter: impl Fn(StatementId) -> bool,
    ) -> Result<()> {
        let siblings = self.siblings(case, filter)?;
        self.extend(siblings.iter().map(|flag| flag.subject))
    }

    /// The siblings of a case's flags whose ids match `filter`. Replaced flags count, because a renewal may
    /// name fewer identifiers.
    pub(crate) fn siblings(
        &self,
        case: &str,
        filter: impl Fn(StatementId) -> bool,
    ) -> Result<Vec<Flag>> {
        let mut siblings = Vec::new();
        for it in self.own_flags(|it| filter(it.placed.id) && it.has_case(Some(case))) {
            let is_renewed = matches!(it.account().standing, FlagStatus::Replaced)
                && self.withdrawals(it.placed.id).next().is_none();
            if it.is_live() || is_renewed {
                siblings.extend(self.reader.siblings(it.placed.id, case)?);
            }
        }
        Ok(siblings)
    }

    /// This member's flags that match `filter`, in the order of statements.
    pub(crate) fn own_flags(&self, filter: impl Fn(&KnownFlag<'_>) -> bool) -> Vec<KnownFlag<'_>> {
        self.own_flags_matching(&filter)
    }

    /// Not generic, because each of its forty callers would compile the sort again.
    fn own_flags_matching(&self, filter: &dyn Fn(&KnownFlag<'_>) -> bool) -> Vec<KnownFlag<'_>> {
        let flags = self.tags.iter().flat_map(TagHistory::flags);
        let mut flags: Vec<_> = flags.filter(|it| it.is_own() && filter(it)).collect();
        flags.sort_by_key(|it| it.placed.position);
        flags
    }

    pub(crate) fn own_statements(&self) -> impl Iterator<Item = &PositionedStatement> {
        let statements = self.tags.iter().flat_map(|on| &on.known.statements);
        statements.filter(|placed| placed.position.member == self.reader.member)
    }

    /// The first ground on which a statement was disputed.
    pub(crate) fn dispute_ground(&self, id: StatementId) -> Option<DisputeGround> {
        let mut statements = self.tags.iter().flat_map(|on| &on.known.statements);
        statements.find_map(|placed| match &placed.statement {
            Statement::Dispute(it) if it.flag == id => it.ground,
            _ => None,
        })
    }

    /// This member's withdrawals of a statement, with their causes.
    pub(crate) fn withdrawals(
        &self,
        id: StatementId,
    ) -> impl Iterator<Item = (&PositionedStatement, WithdrawCause)> {
        self.own_statements()
            .filter_map(move |placed| match &placed.statement {
                Statement::Withdraw(it) if it.statement == id => Some((placed, it.cause)),
                _ => None,
            })
    }

    /// This member's latest statement that a case was repaid: a cure in force, or a withdrawal.
    pub(crate) fn repayment(
        &self,
        reason: Reason,
        case: Option<&str>,
    ) -> Option<&PositionedStatement> {
        let flags = self.own_flags(|it| it.flag.reason == reason);
        let covers = |cure: &Cure, at: Position| {
            let policy = self.reader.charters.policy_at(at.time);
            let earlier = || flags.iter().filter(|it| it.placed.position < at);
            let names_case = match cure.case_ref.as_deref() {
                // Without cases, a cure is about whichever loan had been flagged.
                None => {
                    policy.has_cases()
                        || earlier().next().is_none()
                        || earlier().any(|it| it.has_case(case))
                }
                signed => is_signed_case(signed, (at.member, cure.subject), case),
            };
            names_case
                && policy
                    .cures
                    .get(&cure.kind)
                    .is_some_and(|it| it.reasons.contains(&reason))
        };

        let repayments = self
            .own_statements()
            .filter(|placed| match &placed.statement {
                Statement::Withdraw(withdraw) if withdraw.cause == WithdrawCause::Repaid => flags
                    .iter()
                    .any(|it| it.placed.id == withdraw.statement && it.has_case(case)),
                Statement::Cure(cure) if cure.kind == CureKind::Repaid => {
                    covers(cure, placed.position) && self.withdrawals(placed.id).next().is_none()
                }
                _ => false,
            });
        repayments.max_by_key(|placed| placed.position)
    }
}

/// The evidence on one tag.
pub(crate) struct TagHistory<'a> {
    reader: EvidenceReader<'a>,
    pub tag: SubjectTag,
    pub known: Rc<SubjectEvidence>,
    /// When the evidence is evaluated. Records can be dated slightly ahead of the clock.
    pub at: Time,
    evaluation: Rc<Evaluation>,
    digests: DigestCache,
}

impl<'a> TagHistory<'a> {
    pub(super) fn new(reader: EvidenceReader<'a>, tag: SubjectTag, known: SubjectEvidence) -> Self {
        Self::evaluated(reader, tag, Rc::new(known), Rc::default())
    }

    fn evaluated(
        reader: EvidenceReader<'a>,
        tag: SubjectTag,
        known: Rc<SubjectEvidence>,
        evaluation: Rc<Evaluation>,
    ) -> Self {
        let at = known
            .statements
            .last()
            .map_or(reader.now, |it| it.position.time.max(reader.now));
        Self {
            reader,
            tag,
            known,
            at,
            evaluation,
            digests: DigestCache::default(),
        }
    }

    pub(crate) fn flags(&self) -> impl Iterator<Item = KnownFlag<'_>> {
        let flags = self
            .known
            .statements
            .iter()
            .filter_map(|placed| match &placed.statement {
                Statement::Flag(flag) => Some((placed, flag)),
                _ => None,
            });
        flags.enumerate().map(|(index, (placed, flag))| KnownFlag {
            on: self,
            index,
            placed,
            flag,
        })
    }

    /// The measure that the evidence announces.
    pub(crate) fn announced(&self) -> Measure {
        timeline(&self.reader.setting(), &self.known.evidence).announced(self.at)
    }

    /// The evidence as it would be if this member signed `statements` next, in one record.
    pub(crate) fn with(&self, statements: impl IntoIterator<Item = Statement>) -> Self {
        let mut placed = self.known.statements.clone();
        let time = Time::from_micros(self.at.micros() + 1).unwrap_or(self.at);
        for (index, mut statement) in (0..).zip(statements) {
            if let Statement::Flag(Flag {
                case_ref: Some(case),
                ..
            })
            | Statement::Cure(Cure {
                case_ref: Some(case),
                ..
            }) = &mut statement
            {
                *case = self.signed_case(case);
            }

            let position = Position {
                index,
                ..Position::last(self.reader.member, time)
            };
            placed.push(PositionedStatement {
                position,
                statement,
                id: StatementId([0xff; 32]),
                held: false,
            });
        }

        Self::new(self.reader, self.tag, SubjectEvidence::of(placed))
    }

    /// The text that this member signs for a case number on this tag.
    pub(crate) fn signed_case(&self, case: &str) -> String {
        if self
            .flags()
            .any(|it| it.is_own() && it.flag.case_ref.as_deref() == Some(case))
        {
            case.to_owned()
        } else {
            case_digest(self.reader.member, self.tag, case)
        }
    }

    /// The current and the closed disputes whose scope would contain `flag` on this tag.
    pub(crate) fn disputes_binding(&self, flag: &Flag) -> (DisputeState, Vec<ClosedDispute>) {
        if self.known.evidence.disputes.is_empty() {
            return (DisputeState::Quiet, Vec::new());
        }
        let setting = self.reader.setting();
        let index = self.known.evidence.flags.len();
        let known = self.with([Statement::Flag(flag.clone())]).known;
        (
            dispute_state(&setting, &known.evidence, index, self.at),
            closed_disputes(&setting, &known.evidence, index, self.at),
        )
    }
}
