//! Finds the flags that an erasure would revive.
//!
//! An erased flag counts as never raised. So the flags that it replaced count again, and so do those
//! that a dispute of it ended. Every release decides this way, so such an erasure must not be signed.

use std::collections::BTreeSet;

use interlock_record::{Position, StatementId};

use crate::evidence::assemble;
use crate::ledger::rows::{ErasureRow, Placed};
use crate::ledger::{LedgerFault, row};
use crate::replica::index::{subject_evidence, subject_of};
use crate::replica::publish::EvidenceReader;
use crate::timeline::{Standing, explain};

/// The ended flags that must be erased before `erased`, because they would count again, oldest first.
///
/// # Errors
/// [`LedgerFault`].
pub fn flags_revived_by(
    erased: StatementId,
    reader: EvidenceReader<'_>,
) -> Result<Vec<StatementId>, LedgerFault> {
    let Some(subject) = subject_of(reader.ledger, erased)? else { return Ok(Vec::new()) };
    let known = subject_evidence(reader.ledger, reader.charters, subject)?;
    if known.ids.flags.len() < 2 || !known.ids.flags.contains(&erased) {
        return Ok(Vec::new());
    }
    // A record can be dated slightly ahead of the clock.
    let at = known.statements.last().map_or(reader.now, |last| last.position.time.max(reader.now));
    let live = |statements: &[Placed]| -> BTreeSet<StatementId> {
        let (evidence, ids) = assemble(statements);
        let accounts = explain(&reader.setting(), &evidence, at).flags;
        let is_live = |standing: Standing| !standing.has_ended() && standing != Standing::Echo;
        let flags = ids.flags.into_iter().zip(accounts);
        flags.filter(|(_, account)| is_live(account.standing)).map(|(id, _)| id).collect()
    };
    let before = live(&known.statements);
    let mut removed = BTreeSet::from([erased]);
    for (id, flag) in known.ids.flags.iter().zip(&known.evidence.flags) {
        if has_voted_to_erase(*id, flag.position, reader)? {
            removed.insert(*id);
        }
    }
    // Erasing a revived flag may revive the one before it.
    let mut statements = known.statements;
    let mut revived = BTreeSet::new();
    while !removed.is_empty() {
        statements.retain(|it| !removed.contains(&it.id));
        removed = &live(&statements) - &before;
        revived.extend(removed.iter().copied());
    }
    Ok(known.ids.flags.into_iter().filter(|id| revived.contains(id)).collect())
}

/// Whether this member has asked to erase another member's flag. As every voter asks for the revived
/// flags first, these reach their quorum no later than the flag that replaced them.
fn has_voted_to_erase(
    id: StatementId,
    flag: Position,
    reader: EvidenceReader<'_>,
) -> Result<bool, LedgerFault> {
    if flag.member == reader.member {
        return Ok(false);
    }
    let erasure = row::<ErasureRow>(reader.ledger, id.as_bytes())?.unwrap_or_default();
    Ok(erasure.erases.iter().any(|erase| erase.position.member == reader.member))
}
