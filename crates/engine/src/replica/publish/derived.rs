//! Signs statements that the engine has derived itself, and whose effect it has already checked.

use interlock_record::{Statement, StatementId};

use crate::ledger::LedgerFault;
use crate::replica::accept::Feeds;
use crate::replica::interface::{Drafted, Effect, PublishRefused};
use crate::replica::publish::cases::{seal_cases, seal_notices};
use crate::replica::publish::fan_out::copies_of_dispute;
use crate::replica::publish::pack::{Pack, split_into_bodies};
use crate::replica::publish::skip::WrittenPart;
use crate::replica::publish::{Publisher, reader};
use crate::replica::work::Work;

/// A ticket for which no caller waits.
const NO_CALLER: u64 = 0;

/// Each statement's id, and the sequence number of its record.
type Signed = Vec<(StatementId, u64)>;

impl Publisher {
    /// Refuses unless the ledger has every record that this feed's key may have signed.
    pub(crate) fn check_up_to_date(
        &mut self,
        feeds: &mut Feeds,
        work: &mut Work<'_>,
    ) -> Result<Result<(), PublishRefused>, LedgerFault> {
        self.retry_pending(feeds, work)?;
        Ok(match (self.not_signing(feeds, work.now), &self.pending) {
            (Some(why), _) => Err(PublishRefused::NotSigning(why.to_string())),
            (None, Some(pending)) => Err(PublishRefused::SignerFailed(pending.why.clone())),
            (None, None) => Ok(()),
        })
    }

    /// Repeats other members' disputes of this member's flags on the other tags of the same case. Only
    /// the issuer can tell that two flags are about one loan.
    pub(crate) fn copy_disputes(
        &mut self,
        feeds: &mut Feeds,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerFault> {
        for dispute in std::mem::take(&mut work.disputes) {
            if self.seed.is_some() && !copies_of_dispute(&dispute, reader(feeds, work))?.is_empty()
            {
                self.disputes.insert(dispute.flag, dispute);
            }
        }
        if self.disputes.is_empty() || self.not_signing(feeds, work.now).is_some() {
            return Ok(());
        }
        for dispute in std::mem::take(&mut self.disputes).into_values() {
            self.retry_pending(feeds, work)?;
            let Some(seed) = &mut self.seed else { return Ok(()) };
            let copies = copies_of_dispute(&dispute, reader(feeds, work))?.into_iter();
            let drafts: Vec<_> = copies.map(|copy| Drafted::new(seed.bytes(), copy)).collect();
            // Retrying in every step would stall the writer while a signer is down. The borrower's notice then
            // offers the copy for a dispute of its own.
            _ = self.sign_derived(&drafts, feeds, work)?;
        }
        Ok(())
    }

    /// Signs all of the statements or none. Call [`Self::check_up_to_date`] first.
    pub(crate) fn sign_derived(
        &mut self,
        drafts: &[Drafted],
        feeds: &mut Feeds,
        work: &mut Work<'_>,
    ) -> Result<Result<Signed, PublishRefused>, LedgerFault> {
        let encoded = drafts.iter().enumerate().map(|(index, draft)| {
            let bytes = Statement::encode(&draft.statement);
            Ok((draft.salt, bytes.map_err(|error| PublishRefused::Statement { index, error })?))
        });
        let mut statements = match encoded.collect::<Result<Vec<_>, _>>() {
            Ok(statements) if statements.is_empty() => return Ok(Ok(Vec::new())),
            Ok(statements) => statements,
            Err(refused) => return Ok(Err(refused)),
        };
        let mut pack = Pack::default();
        pack.cases = seal_cases(&mut statements, feeds, work)?;
        seal_notices(drafts, &statements, work)?;
        let records =
            (feeds.heads.sequence(feeds.own) + 1..).zip(split_into_bodies(statements.clone()));
        let sequences =
            records.flat_map(|(sequence, body)| std::iter::repeat_n(sequence, body.len()));
        pack.push(NO_CALLER, WrittenPart { statements, flags: 0, skipped: Vec::new() }, None);
        self.sign_pack(pack, feeds, work)?;
        let answer = work.effects.iter().rev().find_map(|effect| match effect {
            Effect::Published { ticket: NO_CALLER, result } => Some(result.clone()),
            _ => None,
        });
        let answer = answer.expect("signing a pack answers each of its callers");
        Ok(answer.map(|published| published.statements.into_iter().zip(sequences).collect()))
    }
}
