//! A trustee's repayments. Its feed may not sign cures, so it withdraws the repaid flags instead.

use std::slice::from_ref;

use interlock_record::{Cure, CureKind, Statement, WithdrawCause};

use crate::ledger::Result;
use crate::replica::evidence::known::{EvidenceReader, History};
use crate::replica::publish::{with_copies, withdrawal};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{PublishRefused, SaltedDraft, Seed};

impl EvidenceReader<'_> {
    /// Whether a trustee signs for this member. The charter then allows it no ordinary feed.
    pub(crate) fn is_trustee(self) -> bool {
        self.charters
            .newest()
            .members
            .get(&self.member)
            .is_some_and(|member| {
                member
                    .feeds
                    .values()
                    .any(|feed| feed.trustee.is_some() && feed.last.is_none())
            })
    }
}

impl Feeds {
    /// The refusal for a trustee that lacks some of its member's records, which may flag a repaid loan.
    pub(crate) fn trustee_refusal(&self) -> Option<PublishRefused> {
        self.charters.feed(self.own)?.trustee?;
        let (feed, last) = self
            .charters
            .newest()
            .retired_feeds()
            .find(|(feed, last)| {
                feed.member == self.own.member && self.heads.sequence(*feed) < *last
            })?;
        Some(PublishRefused::NotReady(format!(
            "a trustee takes loan reports once it has received {feed} up to record {last}"
        )))
    }
}

impl History<'_> {
    /// What a trustee signs for these statements: their withdrawals, and a REPAID withdrawal of each of
    /// this member's flags that a repayment among them covers.
    pub(crate) fn trustee_withdrawals(&self, statements: &[Statement]) -> Vec<Statement> {
        let repaid = self.own_flags(|flag| {
            let mut cures = statements.iter().filter_map(as_repayment);
            cures.any(|cure| cure.subject == flag.on.tag && flag.is_covered_by(cure))
        });
        let repaid = repaid
            .iter()
            .map(|flag| withdrawal(flag.placed.id, WithdrawCause::Repaid));
        let others = statements
            .iter()
            .filter(|it| matches!(it, Statement::Withdraw(_)));
        repaid.chain(others.cloned()).collect()
    }
}

/// Replaces each repayment with its first withdrawal, and appends the others. A repayment that covers
/// no flag stays, so that the checks refuse it.
pub(super) fn replace_repayments(
    drafts: &mut Vec<SaltedDraft>,
    reader: EvidenceReader<'_>,
) -> Result<()> {
    if !reader.is_trustee() {
        return Ok(());
    }

    let mut further = Vec::new();
    for draft in drafts
        .iter_mut()
        .filter(|it| as_repayment(&it.statement).is_some())
    {
        let cures = with_copies(from_ref(&*draft), reader)?;
        let history = reader.history(cures.iter().filter_map(Statement::subject))?;
        let mut withdrawals = history.trustee_withdrawals(&cures).into_iter();
        let Some(first) = withdrawals.next() else {
            continue;
        };
        draft.statement = first;

        // The copies are made here, and a draft without a seed gets no more.
        let mut seed = draft.seed.take();
        for statement in withdrawals {
            further.push(SaltedDraft::new(
                seed.as_mut().map_or(draft.salt, Seed::bytes),
                statement,
            ));
        }
    }
    drafts.append(&mut further);
    Ok(())
}

pub(super) fn as_repayment(statement: &Statement) -> Option<&Cure> {
    match statement {
        Statement::Cure(cure) if cure.kind == CureKind::Repaid => Some(cure),
        _ => None,
    }
}
