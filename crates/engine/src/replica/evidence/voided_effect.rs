//! What borrowers lose when the records after a feed's end are void. Evidence is evaluated with and
//! without those records, so the answer does not depend on whether the feed has ended yet.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{
    FeedId, Measure, Position, Statement, StatementId, SubjectTag, WithdrawCause,
};
use interlock_rules::evidence::PositionedStatement;
use interlock_rules::timeline::timeline;

use crate::ledger::{Result, evidence_of};
use crate::local::{Account, MeasureMoves};
use crate::replica::evidence::index::{
    Ineligible, SearchLimits, SubjectEvidence, check_eligibility, recalled_subjects, subject_of,
};
use crate::replica::evidence::known::{EvidenceReader, History, KnownFlag, TagHistory};
use crate::replica::step::heads::record_at;

/// How many statements are searched, and about how many subjects are evaluated. Subjects that only
/// have new flags are counted separately, so that they cannot crowd out repayments.
const LIMITS: SearchLimits = SearchLimits {
    statements: 2_000_000,
    subjects: 30_000,
};

/// The effect of voiding a feed's last records, without what has been put right since.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct VoidedEffect {
    /// The flags that count although those records report them as repaid.
    pub repaid_flags: Vec<StatementId>,
    /// The activities that run although those records close them as repaid.
    pub repaid_loans: Vec<StatementId>,
    /// The people who go from one announced measure to a more severe one. Only registrations say which
    /// tags are one person's, so any other tag counts as a person.
    pub rises: MeasureMoves,
    /// Whether there were too many statements to examine them all.
    pub is_partial: bool,
}

/// The effect of ending `feed` at the record `last`.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn voided_effect(reader: EvidenceReader<'_>, feed: FeedId, last: u64) -> Result<VoidedEffect> {
    // A history finds only its reader's own flags and repayments, so read as the feed's member.
    let reader = EvidenceReader {
        member: feed.member,
        ..reader
    };
    let is_voided =
        |at: Position| (at.member, at.feed) == (feed.member, feed.number) && at.sequence > last;

    let (subjects, is_partial) = subjects_after(reader, feed, last)?;
    let mut effect = VoidedEffect {
        is_partial,
        ..VoidedEffect::default()
    };
    let mut measures = BTreeMap::new();
    for tag in subjects {
        let Some(rows) = evidence_of(reader.ledger, tag)? else {
            continue;
        };

        let mut with = Vec::new();
        let mut without = Vec::new();
        for (placed, why) in check_eligibility(reader.ledger, reader.charters, &rows.statements)? {
            match why {
                // If the feed has already ended, these no longer count, but the comparison needs them.
                None | Some(Ineligible::FeedEnded) if is_voided(placed.position) => {
                    with.push(placed);
                }
                None => {
                    with.push(placed.clone());
                    without.push(placed);
                }
                Some(_) => {}
            }
        }

        let with = history(reader, tag, with);
        let without = history(reader, tag, without);
        effect.add_repayments(&with, &without);
        let announced = |history: &History<'_>| {
            timeline(&reader.setting(), &history.tags[0].known.evidence).announced(with.tags[0].at)
        };
        measures.insert(tag, (announced(&with), announced(&without)));
    }

    Ok(VoidedEffect {
        rises: rises(reader, &measures)?,
        ..effect
    })
}

/// The people whose most severe measure rises if these tags' measures change.
fn rises(
    reader: EvidenceReader<'_>,
    measures: &BTreeMap<SubjectTag, (Measure, Measure)>,
) -> Result<MeasureMoves> {
    let EvidenceReader {
        ledger,
        charters,
        now,
        ..
    } = reader;

    let mut rises = MeasureMoves::default();
    let mut references = BTreeSet::new();
    for (tag, &rise) in measures.iter().filter(|(_, (from, to))| to > from) {
        let customers = reader.local(*tag)?.customers;
        if customers.is_empty() {
            rises.add(rise, tag);
        }
        references.extend(customers.into_iter().map(|it| it.reference));
    }

    for reference in &references {
        let account = Account::read(ledger, reference, charters.at(now).pepper_epoch)?;
        let mut from = Measure::None;
        let mut to = Measure::None;
        for rows in &account.profile.tags {
            let scope = rows.decision.as_ref().and_then(|it| it.consortium.as_ref());
            let stored = scope.map_or(Measure::None, |it| it.announced(now));
            let (old, new) = measures.get(&rows.tag).copied().unwrap_or((stored, stored));
            from = from.max(old);
            to = to.max(new);
        }

        if to > from {
            rises.add_holder((from, to), &account);
        }
    }
    Ok(rises)
}

impl VoidedEffect {
    /// Compares one subject's evidence with and without the voided statements.
    fn add_repayments(&mut self, with: &History<'_>, without: &History<'_>) {
        let flags =
            without.own_flags(|it| it.is_live() && is_repaid(it, with) && !is_repaid(it, without));
        self.repaid_flags
            .extend(flags.iter().map(|it| it.placed.id));
        for &id in &without.tags[0].known.ids.activities {
            if with
                .withdrawals(id)
                .any(|(_, cause)| cause == WithdrawCause::Repaid)
                && without.withdrawals(id).next().is_none()
            {
                self.repaid_loans.push(id);
            }
        }
    }
}

/// Whether a flag's case was reported as repaid, and has not been flagged again since.
fn is_repaid(flag: &KnownFlag<'_>, history: &History<'_>) -> bool {
    let reason = flag.flag.reason;
    let case = flag.flag.case_ref.as_deref();
    history.repayment(reason, case).is_some_and(|repayment| {
        let later = history.own_flags(|it| it.placed.position > repayment.position);
        flag.placed.position < repayment.position
            && !later
                .iter()
                .any(|it| it.is_replaced_by(flag.flag) && it.is_live())
    })
}

fn history(
    reader: EvidenceReader<'_>,
    tag: SubjectTag,
    statements: Vec<PositionedStatement>,
) -> History<'_> {
    let known = SubjectEvidence::of(statements);
    History {
        reader,
        tags: vec![TagHistory::new(reader, tag, known)],
    }
}

/// The subjects whose measures the records after `last` may lower, and whether some are left out.
fn subjects_after(
    reader: EvidenceReader<'_>,
    feed: FeedId,
    last: u64,
) -> Result<(BTreeSet<SubjectTag>, bool)> {
    let EvidenceReader {
        ledger, charters, ..
    } = reader;
    let mut subjects = BTreeSet::new();
    let mut flagged = BTreeSet::new();
    let mut limits = LIMITS;
    let mut sequence = last.saturating_add(1);
    let mut is_partial = false;

    while let Some(row) = record_at(ledger, feed, sequence)? {
        if limits.are_reached() || subjects.len() >= LIMITS.subjects {
            is_partial = true;
            break;
        }

        let record = row.verified()?;
        for (index, _, statement) in record.statements(charters.rules_at(record.header().time)) {
            limits.statements = limits.statements.saturating_sub(1);
            match statement {
                Ok(Statement::Flag(_)) if flagged.len() >= LIMITS.subjects => is_partial = true,
                // It may replace a more severe flag.
                Ok(Statement::Flag(flag)) => _ = flagged.insert(flag.subject),
                Ok(Statement::Recall(recall)) => {
                    let placed = (&recall, record.position(index));
                    let found = recalled_subjects(placed, &[], &mut limits, charters, ledger)?;
                    is_partial |= found.next.is_some();
                    subjects.extend(found.subjects);
                }
                Ok(Statement::Activity(_)) | Err(_) => {}
                Ok(other) => subjects.extend(match other.target() {
                    Some(id) => subject_of(ledger, id)?,
                    None => other.subject(),
                }),
            }
        }
        sequence += 1;
    }

    subjects.append(&mut flagged);
    Ok((subjects, is_partial))
}
