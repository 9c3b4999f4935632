//! Previews the effect of a recall.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{
    Flag, Measure, MemberId, Position, Reason, Recall, Statement, StatementId, SubjectTag, Time,
    WithdrawCause,
};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::{PositionedStatement, assemble, recalls};
use interlock_rules::timeline::{FlagStatus, explain, scored_arrears, timeline};

use crate::ledger::rows::DatedState;
use crate::ledger::{Ledger, Result};
use crate::replica::evidence::index::{
    RecalledSubjects, SearchLimits, recalled_subjects, subject_of,
};
use crate::replica::evidence::known::{
    DELAYS, DelayedReport, EvidenceReader, KnownFlag, late_withdrawal,
};
use crate::replica::publish::own_case_number;

/// How much one call looks at.
const LIMITS: SearchLimits = SearchLimits {
    statements: 4_096,
    subjects: 256,
};

/// How far [`recall_statements`] searches for a victim marker before it assumes one: a recall may be urgent.
const MARKER_SEARCH: SearchLimits = SearchLimits {
    statements: 200_000,
    subjects: 1,
};

const VICTIM: Reason = Reason::IdentityTheftVictim;

/// The effect that a recall would have on some subjects.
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
    /// The flags to restore: they were in force before the recalled ones, are still true, and have no other
    /// successor.
    pub replaced: Vec<(StatementId, Flag)>,
    /// Where to go on; none: that was all.
    pub next: Option<Vec<u8>>,
}

/// Looks at some of the subjects that a recall by `member` at `now` would concern, from `from` on; without those that were
/// `seen` before.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn preview_recall(
    ledger: &dyn Ledger,
    charters: &Charters,
    (member, recall): (MemberId, &Recall),
    (from, seen): (&[u8], &mut BTreeSet<SubjectTag>),
    now: Time,
) -> Result<RecallPreview> {
    let reader = EvidenceReader {
        ledger,
        charters,
        member,
        now,
    };
    let at = Position::last(member, now);
    let mut limits = LIMITS;

    // The search reads the records first, and then the reports whose flags had to wait.
    let (
        RecalledSubjects {
            mut subjects,
            mut next,
        },
        from,
    ) = if from.starts_with(DELAYS) {
        (RecalledSubjects::default(), from)
    } else {
        (
            recalled_subjects((recall, at), from, &mut limits, charters, ledger)?,
            DELAYS,
        )
    };

    if next.is_none() {
        let (delays, rest) = reader.recalled_delays(recall, from)?;
        for id in delays.iter().filter_map(DelayedReport::id) {
            subjects.extend(subject_of(ledger, id)?);
        }
        next = rest;
    }

    let mut preview = RecallPreview {
        next,
        ..RecallPreview::default()
    };
    for subject in subjects.into_iter().filter(|subject| seen.insert(*subject)) {
        preview.add(reader, recall, subject)?;
    }
    Ok(preview)
}

/// The statements to sign for a recall. A signed recall without a reason matches victim markers too,
/// so where it could reach one, it becomes one recall for each other reason.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn recall_statements(
    ledger: &dyn Ledger,
    charters: &Charters,
    (member, recall): (MemberId, &Recall),
    now: Time,
) -> Result<Vec<Statement>> {
    if recall.reason.is_none() && charters.rules_at(now) >= VICTIM.since_rules() {
        let markers = Recall {
            reason: Some(VICTIM),
            ..recall.clone()
        };
        // Records can be dated slightly ahead of the clock.
        let end = Position::last(member, Time::MAX);
        let mut limits = MARKER_SEARCH;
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
) -> Result<bool> {
    let mut preview = RecallPreview::default();
    for tag in tags.collect::<BTreeSet<_>>() {
        preview.add(reader, recall, tag)?;
    }
    for (id, old) in preview.replaced {
        let case_ref = own_case_number(reader.ledger, id)?.or_else(|| old.case_ref.clone());
        if (Flag {
            subject: flag.subject,
            id_type: flag.id_type,
            case_ref,
            ..old
        }) == *flag
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// One recall for each reason that the caller means: victim markers have to be named.
fn by_reason(recall: &Recall) -> impl Iterator<Item = Recall> {
    let is_meant = |it: &Reason| recall.reason.map_or(*it != VICTIM, |named| named == *it);
    let reasons = Reason::ALL.iter().copied().filter(is_meant);
    reasons.map(|reason| Recall {
        reason: Some(reason),
        ..recall.clone()
    })
}

impl RecallPreview {
    fn add(
        &mut self,
        reader: EvidenceReader<'_>,
        recall: &Recall,
        subject: SubjectTag,
    ) -> Result<()> {
        let on = reader.tag(subject)?;
        let known = &on.known;
        let setting = reader.setting();
        let parts: Vec<_> = by_reason(recall).collect();

        let mut added: Vec<_> = parts.iter().cloned().map(Statement::Recall).collect();
        let standings = explain(&setting, &known.evidence, reader.now).flags;
        let history: BTreeSet<_> = scored_arrears(&setting, &known.evidence, reader.now)
            .iter()
            .map(|it| it.position)
            .collect();

        // This member's flags, by reason and case, with what the recall does to each.
        let mut own: BTreeMap<_, Vec<(StatementId, bool)>> = BTreeMap::new();
        for (KnownFlag { placed, flag, .. }, account) in on.flags().zip(&standings) {
            if placed.position.member != reader.member {
                continue;
            }

            let time = placed.position.time;
            let version = flag.rule_version.as_deref();
            // Other nodes match a recall against the time of signing. A flag that was reported within the
            // period but signed after it therefore needs its own withdrawal.
            let is_late = recall.to.is_some_and(|to| to <= time)
                && reader
                    .delay(placed.id)?
                    .is_some_and(|it| it.matches(recall));
            if is_late {
                added.push(late_withdrawal(placed.id, recall));
            }
            let recalled = is_late
                || parts
                    .iter()
                    .any(|it| recalls(it, time, flag.reason, version));

            // A flag and its renewals count once.
            let is_renewed = account.standing == FlagStatus::Replaced
                && flag.expires_at != Some(flag.observed_at);
            let is_history = history.contains(&placed.position) && !is_renewed;
            self.flags += u64::from(recalled && (!account.standing.has_ended() || is_history));

            let case = if reader.policy().has_cases() {
                flag.case_ref.as_deref()
            } else {
                None
            };
            own.entry((flag.reason, case))
                .or_default()
                .push((placed.id, recalled));
        }

        let mut is_affected = false;
        for flags in own.values() {
            is_affected |= self.add_case(reader, recall, subject, flags)?;
        }
        if !is_affected {
            return Ok(());
        }
        self.subjects += 1;

        let mut statements = known.statements.clone();
        statements.extend(added.into_iter().map(|statement| PositionedStatement {
            position: Position::last(reader.member, reader.now),
            statement,
            id: StatementId([0xff; 32]),
            held: false,
        }));
        let (after, _) = assemble(&statements);
        self.changes_evidence |= after != known.evidence;
        let before = timeline(&setting, &known.evidence).announced(reader.now);
        let after = timeline(&setting, &after).announced(reader.now);
        *self.changes.entry((before, after)).or_default() += 1;
        Ok(())
    }

    /// Adds a case's waiting easing and its flag to restore. `flags` says of each flag whether it is
    /// recalled. Returns whether the recall concerns the case.
    fn add_case(
        &mut self,
        reader: EvidenceReader<'_>,
        recall: &Recall,
        subject: SubjectTag,
        flags: &[(StatementId, bool)],
    ) -> Result<bool> {
        let Some(place) = flags.iter().rposition(|it| !it.1) else {
            return Ok(true);
        };
        let id = flags[place].0;
        let later = &flags[place + 1..];
        let easings = reader.easings(id)?;
        if later.is_empty() {
            let Some(waiting) = easings.last().filter(|it| it.matches(recall)) else {
                return Ok(flags.iter().any(|it| it.1));
            };
            if !reader.has_recalled(waiting)? {
                self.flags += 1;
                self.changes_evidence = true;
            }
        }
        if let Some(flag) = still_true(reader, recall, (subject, id), later)? {
            let flag = with_true_easing(reader, recall, (id, flag), &easings)?;
            self.replaced.extend(flag.map(|flag| (id, flag)));
        }
        Ok(true)
    }
}

/// The flag `id`, if nothing has ended it but a waiting easing or the `later` flags of its case.
fn still_true(
    reader: EvidenceReader<'_>,
    recall: &Recall,
    (subject, id): (SubjectTag, StatementId),
    later: &[(StatementId, bool)],
) -> Result<Option<Flag>> {
    let history = reader.history([subject])?;
    let find = |id: StatementId| history.own_flags(|it| it.placed.id == id).pop();
    let Some(old) = find(id) else { return Ok(None) };
    let replaced_at = later
        .first()
        .and_then(|it| find(it.0))
        .map(|it| it.placed.position.time);
    let ended_at = replaced_at.into_iter().chain(old.closed_at()).min();
    let known = &old.on.known;
    let place = known.ids.flags.iter().position(|it| *it == id);
    let stood = place.zip(ended_at).is_some_and(|(place, end)| {
        let account = &explain(&reader.setting(), &known.evidence, end.just_before()).flags[place];
        matches!(
            account.standing,
            FlagStatus::Counts | FlagStatus::NotPropagated
        )
    });
    let is_only_eased = history.withdrawals(id).count() == 1 && !reader.easings(id)?.is_empty();
    let is_intact = old.is_valid() && (old.closed_at().is_none() || is_only_eased);

    // The withdrawals for a recalled easing, and for the recall itself, do not close the case.
    let last = later.last().map_or(id, |it| it.0);
    let is_eased = reader
        .easings(last)?
        .last()
        .is_some_and(|it| it.matches(recall));
    let is_open = history
        .withdrawals(last)
        .skip(usize::from(is_eased))
        .all(|(_, cause)| matches!(cause, WithdrawCause::Error | WithdrawCause::SystemFault));
    if !(stood && is_intact && is_open && old.flag.expires_at.is_none_or(|end| end > reader.now)) {
        return Ok(None);
    }
    if old.flag.reason == Reason::Overdue
        && let Some(number) = own_case_number(reader.ledger, id)?
        && (reader.have_arrears_ended(&number, old.flag.observed_at)?
            || has_milder_report(reader, recall, &number, old.flag)?)
    {
        return Ok(None);
    }
    Ok(Some(old.flag.clone()))
}

/// Whether a milder flag waits for a report that the recall spares.
fn has_milder_report(
    reader: EvidenceReader<'_>,
    recall: &Recall,
    number: &str,
    old: &Flag,
) -> Result<bool> {
    let row = reader.packed_loan_row(number)?.unwrap_or_default();
    let Some(dated) = row.dated_payment() else {
        return Ok(false);
    };
    let Some(waiting) = dated.waiting else {
        return Ok(false);
    };
    let state = &dated.state;
    let delay = DelayedReport {
        since: waiting.since,
        rule_version: state.rule_version.clone(),
        ..DelayedReport::default()
    };
    let facts = (state.severity(reader.policy()), dated.flagged_measure());
    Ok(facts < (Some(old.severity), old.applied_measure)
        && !delay.matches(recall)
        && !reader.has_recalled(&delay)?)
}

/// A flag with the facts of its last easing that the recall spares, if there is one. `None` if that
/// report has been recalled, overwritten or undone.
fn with_true_easing(
    reader: EvidenceReader<'_>,
    recall: &Recall,
    (id, flag): (StatementId, Flag),
    easings: &[DelayedReport],
) -> Result<Option<Flag>> {
    let Some(easing) = easings.iter().rfind(|it| !it.matches(recall)) else {
        return Ok(Some(flag));
    };
    let is_overwritten = easings
        .iter()
        .rfind(|it| it.eased_as_of == easing.eased_as_of)
        != Some(easing);
    if is_overwritten || reader.has_recalled(easing)? {
        return Ok(None);
    }

    let Some(number) = own_case_number(reader.ledger, id)? else {
        return Ok(None);
    };
    Ok(reader.loan_row(&number)?.and_then(|row| {
        let dated = row
            .state_at(easing.eased_as_of?)
            .filter(|DatedState { state, .. }| {
                DelayedReport::facts(state) == easing.facts
                    && state.rule_version == easing.rule_version
            })?;
        let severity = dated.state.severity(reader.policy())?;
        Some(Flag {
            severity,
            applied_measure: dated.flagged_measure(),
            observed_at: Time::from_micros(dated.observed_at())?,
            rule_version: dated.state.rule_version.clone(),
            ..flag
        })
    }))
}
