//! A borrower's evidence across all their tags, as the writer consults it before signing.

mod cache;
mod delays;
mod digests;
mod erased_repayments;

use std::collections::BTreeSet;
use std::rc::Rc;

use interlock_record::{
    Cure, CureKind, DisputeGround, FeedNumber, Flag, Measure, MemberId, Outcome, Position, Reason,
    Statement, StatementId, SubjectTag, Time, WithdrawCause,
};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::{PositionedStatement, assemble};
use interlock_rules::policy::{CureScope, Policy};
use interlock_rules::timeline::{
    ClosedDispute, DisputeState, Disputes, EvaluationContext, FlagDispute, FlagScore, FlagStatus,
    closed_disputes, dispute_state, explain, moot_dispute, scored_arrears, timeline,
};

use crate::ledger::rows::{LoanRow, PackedLoanRow};
use crate::ledger::{Ledger, LedgerError, loan_key, row};
use crate::replica::evidence::index::{SubjectEvidence, known_statement, subject_evidence};

use cache::Evaluation;
pub(crate) use cache::EvidenceCache;
pub(crate) use delays::{DELAYS, DelayedReport, LATE_RECALLS, late_withdrawal};
use digests::DigestCache;
pub(crate) use digests::{case_digest, history_digest, is_digest, is_signed_case};
pub use digests::{is_case, is_history_of};
pub(crate) use erased_repayments::keep_repayment;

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

    /// The consortium's view of evidence.
    pub const fn setting(self) -> EvaluationContext<'a> {
        EvaluationContext::consortium(self.charters)
    }

    pub(crate) fn tag(self, tag: SubjectTag) -> Result<TagHistory<'a>, LedgerError> {
        Ok(TagHistory::new(
            self,
            tag,
            subject_evidence(self.ledger, self.charters, tag)?,
        ))
    }

    /// The row of a loan, unless it has expired.
    pub(crate) fn loan_row(self, number: &str) -> Result<Option<LoanRow>, LedgerError> {
        Ok(self.unexpired(row(self.ledger, &loan_key(number))?))
    }

    /// Like [`Self::loan_row`], without unpacking its states.
    pub(crate) fn packed_loan_row(self, number: &str) -> Result<Option<LoanRow>, LedgerError> {
        self.packed_loan_row_at(&loan_key(number))
    }

    pub(crate) fn packed_loan_row_at(self, key: &[u8]) -> Result<Option<LoanRow>, LedgerError> {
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
    /// [`LedgerError`].
    pub fn statement(self, id: StatementId) -> Result<Option<Statement>, LedgerError> {
        Ok(known_statement(self.ledger, id)?.and_then(|it| Statement::reread(it.kept()?.1)))
    }

    /// The flags of the same case that this member raised in one record with the flag `id`, under other
    /// types of identifier: an ID number and a phone, say.
    pub(crate) fn siblings(self, id: StatementId, case: &str) -> Result<Vec<Flag>, LedgerError> {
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
    pub(crate) fn history(
        self,
        tags: impl IntoIterator<Item = SubjectTag>,
    ) -> Result<History<'a>, LedgerError> {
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

    pub(crate) fn extend(
        &mut self,
        tags: impl IntoIterator<Item = SubjectTag>,
    ) -> Result<(), LedgerError> {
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
    ) -> Result<(), LedgerError> {
        let siblings = self.siblings(case, filter)?;
        self.extend(siblings.iter().map(|flag| flag.subject))
    }

    /// The siblings of a case's flags whose ids match `filter`. Replaced flags count, because a renewal may
    /// name fewer identifiers.
    pub(crate) fn siblings(
        &self,
        case: &str,
        filter: impl Fn(StatementId) -> bool,
    ) -> Result<Vec<Flag>, LedgerError> {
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

            let member = self.reader.member;
            let feed = FeedNumber(u32::MAX);
            let position = Position {
                time,
                member,
                feed,
                sequence: u64::MAX,
                index,
            };
            placed.push(PositionedStatement {
                position,
                statement,
                id: StatementId([0xff; 32]),
                held: false,
            });
        }

        let (evidence, ids) = assemble(&placed);
        Self::new(
            self.reader,
            self.tag,
            SubjectEvidence {
                statements: placed,
                evidence,
                ids,
            },
        )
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

/// A flag in a [`TagHistory`].
#[derive(Clone, Copy)]
pub(crate) struct KnownFlag<'a> {
    pub on: &'a TagHistory<'a>,
    index: usize,
    pub placed: &'a PositionedStatement,
    pub flag: &'a Flag,
}

impl<'a> KnownFlag<'a> {
    pub(crate) fn account(&self) -> &FlagScore {
        let TagHistory {
            reader,
            known,
            at,
            evaluation,
            ..
        } = self.on;
        &evaluation
            .accounts
            .get_or_init(|| explain(&reader.setting(), &known.evidence, *at).flags)[self.index]
    }

    /// Whether attributes count it as past or present arrears.
    pub(crate) fn is_scored(&self) -> bool {
        let on = self.on;
        let scored = on.evaluation.scored.get_or_init(|| {
            let flags = scored_arrears(&on.reader.setting(), &on.known.evidence, on.at);
            flags.iter().map(|it| it.position).collect()
        });
        scored.contains(&self.placed.position)
    }

    pub(crate) fn is_own(&self) -> bool {
        self.placed.position.member == self.on.reader.member
    }

    /// Whether the flag has not ended. It may be held or cured.
    pub(crate) fn is_live(&self) -> bool {
        use FlagStatus::{Echo, Expired, Replaced, Settled, TakenBack};
        !matches!(
            self.account().standing,
            Expired | TakenBack | Replaced | Settled | Echo
        )
    }

    /// When it was withdrawn, if only as over and not as untrue. Such a flag is still history.
    pub(crate) fn closed_at(&self) -> Option<Time> {
        let flag = &self.on.known.evidence.flags[self.index];
        if flag.retracted_at.is_some() {
            return None;
        }
        flag.withdrawn_at
    }

    /// Whether a later recall by its issuer names it.
    pub(crate) fn is_recalled_by(&self, recall: &interlock_record::Recall) -> bool {
        let Flag {
            reason,
            rule_version,
            ..
        } = self.flag;
        interlock_rules::evidence::recalls(
            recall,
            self.placed.position.time,
            *reason,
            rule_version.as_deref(),
        )
    }

    /// Whether it counts now, or was never held.
    pub(crate) fn has_counted(&self) -> bool {
        !self.placed.held || self.account().standing == FlagStatus::Counts
    }

    /// Whether a cure has lowered the flag's points.
    pub(crate) fn is_cured(&self) -> bool {
        self.account().factors.cured < 100
    }

    /// Whether this member's flag has this case number.
    pub(crate) fn has_case(&self, case: Option<&str>) -> bool {
        let signed = self.flag.case_ref.as_deref();
        let on = (self.on.reader.member, self.on.tag);
        signed == case
            || signed
                .zip(case)
                .is_some_and(|(signed, case)| self.on.digests.matches(signed, on, case))
    }

    /// Whether this member's flag belongs to this loan, as a current flag or as a history flag.
    pub(crate) fn is_of_loan(&self, number: &str) -> bool {
        self.has_case(Some(number)) || is_history_of(self.flag, self.on.reader.member, number)
    }

    /// Whether it reports arrears under an identity document, as the flags that a loan report copies do.
    pub(crate) fn is_document_arrears(&self) -> bool {
        self.flag.reason == Reason::Overdue && self.flag.id_type.is_document()
    }

    /// When the flag was withdrawn or recalled as a mistake.
    pub(crate) fn retracted_at(&self) -> Option<Time> {
        self.on.known.evidence.flags[self.index].retracted_at
    }

    /// Whether the flag is still a true report, although it may have ended.
    pub(crate) fn is_valid(&self) -> bool {
        let flag = &self.on.known.evidence.flags[self.index];
        let has_ended = |it: &FlagDispute<'_>| it.ends(flag).is_some_and(|at| at <= self.on.at);
        flag.retracted_at.is_none()
            && self.account().standing != FlagStatus::Settled
            && !self.disputes().iter().any(has_ended)
    }

    /// The disputes whose scope contains the flag, the oldest first.
    pub(crate) fn disputes(&self) -> Vec<FlagDispute<'a>> {
        let evidence = &self.on.known.evidence;
        if evidence.disputes.is_empty() {
            return Vec::new();
        }
        let disputes = Disputes::new(self.on.reader.charters.policies(), evidence);
        disputes
            .covering(&evidence.flags[self.index])
            .cloned()
            .collect()
    }

    pub(crate) fn open_dispute(&self) -> Option<FlagDispute<'a>> {
        self.disputes()
            .into_iter()
            .find(|it| it.is_open(self.on.at))
    }

    pub(crate) fn closed_disputes(&self) -> Vec<ClosedDispute> {
        if self.on.known.evidence.disputes.is_empty() {
            return Vec::new();
        }
        closed_disputes(
            &self.on.reader.setting(),
            &self.on.known.evidence,
            self.index,
            self.on.at,
        )
    }

    /// Whether a dispute says that the flag's case is somebody else's.
    pub(crate) fn is_denied_by(&self, dispute: &FlagDispute<'_>) -> bool {
        self.grounds_in(dispute).contains(&DisputeGround::NotMine)
    }

    /// The grounds that a dispute gives against the flag's case.
    pub(crate) fn grounds_in(&self, dispute: &FlagDispute<'_>) -> Vec<DisputeGround> {
        let flags = &self.on.known.evidence.flags;
        let of_case = dispute
            .statements()
            .filter(|it| flags[it.flag].case == self.flag.case_ref);
        of_case.filter_map(|it| it.ground).collect()
    }

    /// Whether a dispute names the flag's case, and not only another in its scope.
    pub(crate) fn is_named_by(&self, dispute: &FlagDispute<'_>) -> bool {
        let flags = &self.on.known.evidence.flags;
        let mut statements = dispute.statements();
        statements.any(|it| flags[it.flag].case == self.flag.case_ref)
    }

    /// Whether this member has agreed that the flag's case is somebody else's.
    pub(crate) fn is_disowned(&self) -> bool {
        self.disputes().iter().any(|it| self.is_disowned_by(it))
    }

    /// Whether it has agreed so in its answer to this dispute.
    pub(crate) fn is_disowned_by(&self, dispute: &FlagDispute<'_>) -> bool {
        dispute.outcome() == Some(Outcome::Upheld) && self.is_denied_by(dispute)
    }

    /// Whether the flag's dispute was open at `at`, although nothing in its scope counted.
    pub(crate) fn has_moot_dispute(&self, at: Time) -> bool {
        let setting = self.on.reader.setting();
        moot_dispute(&setting, &self.on.known.evidence, self.index, at).is_some()
    }

    /// Whether `new` would replace this flag if this member raised it on the same tag.
    pub(crate) fn is_replaced_by(&self, new: &Flag) -> bool {
        self.is_own()
            && self.flag.reason == new.reason
            && (!self.on.reader.policy().has_cases() || self.has_case(new.case_ref.as_deref()))
    }

    /// Whether `cure` would apply to this flag if this member raised it on the same tag.
    pub(crate) fn is_covered_by(&self, cure: &Cure) -> bool {
        let Some(rule) = self.on.reader.policy().cures.get(&cure.kind) else {
            return false;
        };
        let in_scope = match cure.case_ref.as_deref() {
            None => self.is_own() || rule.scope == CureScope::Any,
            case => self.is_own() && self.has_case(case),
        };
        in_scope && rule.reasons.contains(&self.flag.reason) && self.is_live()
    }

    pub(crate) fn dispute(&self) -> DisputeState {
        dispute_state(
            &self.on.reader.setting(),
            &self.on.known.evidence,
            self.index,
            self.on.at,
        )
    }
}
