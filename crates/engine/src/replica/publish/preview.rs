//! What a recall would come to, before it is made.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{
    Flag, Measure, MemberId, Position, Reason, Recall, Statement, StatementId, SubjectTag, Time,
    WithdrawCause,
};

use crate::charter::Charters;
use crate::evidence::{assemble, recalls};
use crate::ledger::rows::PositionedStatement;
use crate::ledger::{Ledger, LedgerError};
use crate::replica::evidence::index::{
    RecalledSubjects, SearchLimits, recalled_subjects, subject_evidence,
};
use crate::replica::evidence::known::{EvidenceReader, KnownFlag};
use crate::replica::publish::own_case_number;
use crate::timeline::{EvaluationContext, FlagStatus, explain, scored_arrears, timeline};

/// How much one call looks at.
const LIMITS: SearchLimits = SearchLimits { statements: 4_096, subjects: 256 };

/// How far [`recall_statements`] searches for a victim marker before it assumes one: a recall may be urgent.
const MARKER_SEARCH: SearchLimits = SearchLimits { statements: 200_000, subjects: 1 };

const VICTIM: Reason = Reason::IdentityTheftVictim;

/// What a recall would come to on some subjects.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct RecallPreview {
    /// How many flags it would take back, including those that only count as history.
    pub flags: u64,
    /// On how many subjects.
    pub subjects: u64,
    /// Whether it would change any evidence, including flags that no longer count.
    pub changes_evidence: bool,
    /// How many subjects would go from one announced measure to another.
    pub changes: BTreeMap<(Measure, Measure), u64>,
    /// Flags that had stood before those that it takes back, are still true, and whose place nobody would take.
    pub replaced: Vec<(StatementId, Flag)>,
    /// Where to go on; none: that was all.
    pub next: Option<Vec<u8>>,
}

/// Looks at some of the subjects that a recall by `member` at `now` would concern, from `from` on; without those that were
/// `seen` before.
///
/// # Errors
/// [`LedgerError`].
pub fn preview_recall(
    ledger: &dyn Ledger,
    charters: &Charters,
    (member, recall): (MemberId, &Recall),
    (from, seen): (&[u8], &mut BTreeSet<SubjectTag>),
    now: Time,
) -> Result<RecallPreview, LedgerError> {
    let at = Position::last(member, now);
    let mut limits = LIMITS;
    let found = recalled_subjects((recall, at), from, &mut limits, charters, ledger)?;
    let RecalledSubjects { subjects, next } = found;
    let mut preview = RecallPreview { next, ..RecallPreview::default() };
    for subject in subjects.into_iter().filter(|subject| seen.insert(*subject)) {
        preview.add(ledger, charters, (recall, at), subject)?;
    }
    Ok(preview)
}

/// The statements to sign for a recall. A signed recall without a reason matches victim markers too,
/// so where it could reach one, it becomes one recall for each other reason.
///
/// # Errors
/// [`LedgerError`].
pub fn recall_statements(
    ledger: &dyn Ledger,
    charters: &Charters,
    (member, recall): (MemberId, &Recall),
    now: Time,
) -> Result<Vec<Statement>, LedgerError> {
    if recall.reason.is_none() && charters.rules_at(now) >= VICTIM.since_rules() {
        let markers = Recall { reason: Some(VICTIM), ..recall.clone() };
        // Records can be dated slightly ahead of the clock.
        let (end, mut limits) = (Position::last(member, Time::MAX), MARKER_SEARCH);
        let found = recalled_subjects((&markers, end), &[], &mut limits, charters, ledger)?;
        if !found.subjects.is_empty() || found.next.is_some() {
            return Ok(by_reason(recall).map(Statement::Recall).collect());
        }
    }
    Ok(vec![Statement::Recall(recall.clone())])
}

/// Whether a recall, if it were signed now, would restore this flag on one of these tags.
pub(super) fn restores(
    recall: &Recall,
    flag: &Flag,
    tags: impl Iterator<Item = SubjectTag>,
    reader: EvidenceReader<'_>,
) -> Result<bool, LedgerError> {
    let EvidenceReader { ledger, charters, member, now } = reader;
    let mut preview = RecallPreview::default();
    for tag in tags.collect::<BTreeSet<_>>() {
        preview.add(ledger, charters, (recall, Position::last(member, now)), tag)?;
    }
    for (id, old) in preview.replaced {
        let case_ref = own_case_number(ledger, id)?.or_else(|| old.case_ref.clone());
        if (Flag { subject: flag.subject, id_type: flag.id_type, case_ref, ..old }) == *flag {
            return Ok(true);
        }
    }
    Ok(false)
}

/// One recall for each reason that the caller means: victim markers have to be named.
fn by_reason(recall: &Recall) -> impl Iterator<Item = Recall> {
    let is_meant = |it: &Reason| recall.reason.map_or(*it != VICTIM, |named| named == *it);
    let reasons = Reason::ALL.iter().copied().filter(is_meant);
    reasons.map(|reason| Recall { reason: Some(reason), ..recall.clone() })
}

impl RecallPreview {
    fn add(
        &mut self,
        ledger: &dyn Ledger,
        charters: &Charters,
        (recall, at): (&Recall, Position),
        subject: SubjectTag,
    ) -> Result<(), LedgerError> {
        let known = subject_evidence(ledger, charters, subject)?;
        let policies = charters.policies();
        let setting = EvaluationContext::consortium(charters);
        let parts: Vec<_> = by_reason(recall).collect();
        let is_recalled = |placed: &PositionedStatement, flag: &Flag| {
            let version = flag.rule_version.as_deref();
            placed.position.member == at.member
                && parts.iter().any(|it| recalls(it, placed.position.time, flag.reason, version))
        };
        let standings = explain(&setting, &known.evidence, at.time).flags;
        let history: BTreeSet<_> = scored_arrears(&setting, &known.evidence, at.time)
            .iter()
            .map(|it| it.position)
            .collect();
        // This member's flags, by reason and case, with what the recall does to each.
        let mut own: BTreeMap<_, Vec<(&PositionedStatement, &Flag, bool)>> = BTreeMap::new();
        let flags = known.statements.iter().filter_map(|placed| match &placed.statement {
            Statement::Flag(flag) => Some((placed, flag)),
            _ => None,
        });
        for ((placed, flag), account) in flags.zip(&standings) {
            if placed.position.member != at.member {
                continue;
            }
            let recalled = is_recalled(placed, flag);
            // A flag and its renewals count once.
            let is_renewed = account.standing == FlagStatus::Replaced
                && flag.expires_at != Some(flag.observed_at);
            let is_history = history.contains(&placed.position) && !is_renewed;
            self.flags += u64::from(recalled && (!account.standing.has_ended() || is_history));
            let case = flag.case_ref.as_deref().filter(|_| policies.at(at.time).has_cases());
            own.entry((flag.reason, case)).or_default().push((placed, flag, recalled));
        }
        if !own.values().flatten().any(|(.., recalled)| *recalled) {
            return Ok(());
        }
        self.subjects += 1;

        let mut statements = known.statements.clone();
        statements.extend(parts.into_iter().map(|part| PositionedStatement {
            position: at,
            statement: Statement::Recall(part),
            id: StatementId([0xff; 32]),
            held: false,
        }));
        let (after, _) = assemble(&statements);
        self.changes_evidence |= after != known.evidence;
        let before = timeline(&setting, &known.evidence).announced(at.time);
        let after = timeline(&setting, &after).announced(at.time);
        *self.changes.entry((before, after)).or_default() += 1;

        for flags in own.values() {
            let Some((next, ..)) = flags.iter().rev().take_while(|(.., recalled)| *recalled).last()
            else {
                continue;
            };
            let earlier = flags.iter().rev().find(|(.., recalled)| !recalled);
            let Some((placed, flag, _)) = earlier else { continue };
            let just_before =
                Time::from_micros(next.position.time.micros() - 1).unwrap_or(Time::MIN);
            let place = known.ids.flags.iter().position(|id| *id == placed.id);
            let stood = place.is_some_and(|place| {
                let account = &explain(&setting, &known.evidence, just_before).flags[place];
                matches!(account.standing, FlagStatus::Counts | FlagStatus::NotPropagated)
            });
            let reader = EvidenceReader { ledger, charters, member: at.member, now: at.time };
            let last = flags.last().map_or(next.id, |it| it.0.id);
            if stood
                && flag.expires_at.is_none_or(|end| end > at.time)
                && is_still_true(reader, (placed.id, flag), last)?
            {
                self.replaced.push((placed.id, (*flag).clone()));
            }
        }
        Ok(())
    }
}

/// Whether nothing but its replacement has ended a flag. `last` is the last flag of its case.
fn is_still_true(
    reader: EvidenceReader<'_>,
    (id, flag): (StatementId, &Flag),
    last: StatementId,
) -> Result<bool, LedgerError> {
    let history = reader.history([flag.subject])?;
    let is_intact =
        |it: &KnownFlag<'_>| it.placed.id == id && it.stands() && it.closed_at().is_none();
    let is_case_closed = history
        .withdrawals(last)
        .any(|(_, cause)| !matches!(cause, WithdrawCause::Error | WithdrawCause::SystemFault));
    if is_case_closed || history.own_flags(is_intact).is_empty() {
        return Ok(false);
    }
    match own_case_number(reader.ledger, id)?.filter(|_| flag.reason == Reason::Overdue) {
        Some(number) => Ok(!reader.have_arrears_ended(&number, flag.observed_at)?),
        None => Ok(true),
    }
}
