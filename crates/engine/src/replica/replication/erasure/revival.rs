//! Finds the flags that an erasure would revive.
//!
//! An erased statement counts as never made. So flags that it replaced, cured, ended or capped count
//! again. Every release decides this way, so such an erasure must not be signed.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Erase, EraseGround, MemberId, Statement, StatementId, Time};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::{PositionedStatement, assemble};
use interlock_rules::timeline::{EvaluationContext, FlagScore, FlagStatus, explain};

use crate::ledger::rows::ErasureRow;
use crate::ledger::{Ledger, Result, row};
use crate::replica::evidence::index::{subject_evidence, subject_of};

/// The flags that `member` must erase first because they would count again, or for more, oldest first. A
/// cure or dispute that is erased as an error is meant to lose its effect, so it has none.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn flags_revived_by(
    ledger: &dyn Ledger,
    charters: &Charters,
    erase: &Erase,
    member: MemberId,
    now: Time,
) -> Result<Vec<StatementId>> {
    let Some(subject) = subject_of(ledger, erase.statement)? else {
        return Ok(Vec::new());
    };
    let known = subject_evidence(ledger, charters, subject)?;
    let Some(erased) = known.statements.iter().find(|it| it.id == erase.statement) else {
        return Ok(Vec::new());
    };
    let is_intended =
        erase.ground == EraseGround::Error && !matches!(erased.statement, Statement::Flag(_));
    if is_intended || known.ids.flags.iter().all(|id| *id == erased.id) {
        return Ok(Vec::new());
    }

    let mut removed = BTreeSet::from([erased.id]);
    // Every voter asks for the revived flags first, so these reach their quorum first.
    if erased.position.member != member {
        for (id, flag) in known.ids.flags.iter().zip(&known.evidence.flags) {
            if flag.position.member != member && has_voted_to_erase(ledger, member, *id)? {
                removed.insert(*id);
            }
        }
    }

    // A record can be dated slightly ahead of the clock.
    let at = known
        .statements
        .last()
        .map_or(now, |last| last.position.time.max(now));
    let before = flag_accounts(charters, &known.statements, at);

    let mut statements = known.statements;
    let mut revived = BTreeSet::new();
    // Erasing a revived flag may revive the one before it.
    while !removed.is_empty() {
        statements.retain(|it| !removed.contains(&it.id));
        let after = flag_accounts(charters, &statements, at).into_iter();
        removed = after
            .filter(|(id, it)| is_revived(&before[id], it))
            .map(|(id, _)| id)
            .collect();
        revived.extend(removed.iter().copied());
    }

    Ok(known
        .ids
        .flags
        .into_iter()
        .filter(|id| revived.contains(id))
        .collect())
}

/// The standing and the points that these statements give each of their flags at a time.
pub(super) fn flag_accounts(
    charters: &Charters,
    statements: &[PositionedStatement],
    at: Time,
) -> BTreeMap<StatementId, FlagScore> {
    let setting = EvaluationContext::consortium(charters);
    let (evidence, ids) = assemble(statements);
    ids.flags
        .into_iter()
        .zip(explain(&setting, &evidence, at).flags)
        .collect()
}

fn is_revived(before: &FlagScore, after: &FlagScore) -> bool {
    let is_live = !after.standing.has_ended() && after.standing != FlagStatus::Echo;
    let weighs_more = after.points > before.points || after.supports > before.supports;
    is_live && (before.standing.has_ended() || weighs_more)
}

fn has_voted_to_erase(ledger: &dyn Ledger, member: MemberId, id: StatementId) -> Result<bool> {
    let erasure = row::<ErasureRow>(ledger, id.as_bytes())?.unwrap_or_default();
    Ok(erasure
        .erases
        .iter()
        .any(|erase| erase.position.member == member))
}
