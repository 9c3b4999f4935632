//! Signs statements that the engine has derived itself, and whose effect it has already checked.

use std::ops::Range;

use interlock_record::{Dispute, Span, Statement, StatementId, SubjectTag};

use crate::ledger::rows::DisputeRow;
use crate::ledger::{DisputeOf, Result, rows_under};
use crate::replica::publish::cases::{seal_cases, seal_notices};
use crate::replica::publish::check::encode_for_signing;
use crate::replica::publish::fan_out::copies_of_dispute;
use crate::replica::publish::pack::{Pack, split_into_bodies};
use crate::replica::publish::skip::WrittenPart;
use crate::replica::publish::{EvidenceReader, Publisher, reader};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{PublishRefused, SaltedDraft};
use crate::replica::step::work::Work;

/// The back-off for copies of disputes. Retrying in every step would stall the writer while a signer is down.
const COPY_BACK_OFF: Span = Span::from_secs(60);

/// Each statement's id, and the sequence number of its record.
type Signed = Vec<(StatementId, u64)>;

impl Publisher {
    /// Refuses unless the ledger has every record that this feed's key may have signed.
    pub(crate) fn check_up_to_date(
        &mut self,
        feeds: &mut Feeds,
        work: &mut Work<'_>,
    ) -> Result<Result<(), PublishRefused>> {
        self.retry_pending(feeds, work)?;
        Ok(match (self.not_signing(feeds, work.now), &self.pending) {
            (Some(why), _) => Err(PublishRefused::NotSigning(Box::new(why))),
            (None, Some(pending)) => Err(PublishRefused::SignerFailed(pending.why.clone())),
            (None, None) => Ok(()),
        })
    }

    /// Repeats other members' disputes of this member's flags on the other tags of the same case. Only
    /// the issuer can tell that two flags are about one loan.
    pub(crate) fn copy_disputes(&mut self, feeds: &mut Feeds, work: &mut Work<'_>) -> Result<()> {
        let mut disputes = std::mem::take(&mut work.disputes);
        if self.seed.is_some() && !self.disputes_restored {
            disputes.extend(open_disputes(reader(feeds, work))?);
            self.disputes_restored = true;
        }
        for dispute in disputes {
            if self.seed.is_some() && !copies_of_dispute(&dispute, reader(feeds, work))?.is_empty()
            {
                self.disputes.insert(dispute.flag, dispute);
            }
        }

        let is_backing_off = self
            .disputes_failed_at
            .is_some_and(|at| (at..at.plus(COPY_BACK_OFF)).contains(&work.now));
        if self.disputes.is_empty() || is_backing_off || self.not_signing(feeds, work.now).is_some()
        {
            return Ok(());
        }

        while let Some((flag, dispute)) = self.disputes.pop_first() {
            self.retry_pending(feeds, work)?;
            let Some(seed) = &mut self.seed else {
                return Ok(());
            };
            let copies = copies_of_dispute(&dispute, reader(feeds, work))?.into_iter();
            let drafts: Vec<_> = copies
                .map(|copy| SaltedDraft::new(seed.bytes(), copy))
                .collect();

            let signed = self.sign_derived(&drafts, Vec::new(), feeds, work)?;
            if signed.is_err() {
                self.disputes.insert(flag, dispute);
                self.disputes_failed_at = Some(work.now);
                break;
            }
        }
        Ok(())
    }

    /// Signs all of the statements or none, and each range of `atomic` in one record.
    /// Call [`Self::check_up_to_date`] first.
    pub(crate) fn sign_derived(
        &mut self,
        drafts: &[SaltedDraft],
        atomic: Vec<Range<usize>>,
        feeds: &mut Feeds,
        work: &mut Work<'_>,
    ) -> Result<Result<Signed, PublishRefused>> {
        let encoded = drafts.iter().enumerate().map(|(index, draft)| {
            encode_for_signing(index, &draft.statement).map(|bytes| (draft.salt, bytes))
        });
        let mut statements = match encoded.collect::<Result<Vec<_>, _>>() {
            Ok(statements) if statements.is_empty() => return Ok(Ok(Vec::new())),
            Ok(statements) => statements,
            Err(refused) => return Ok(Err(refused)),
        };

        let mut pack = Pack::default();
        pack.atomic = atomic;
        pack.cases = seal_cases(&mut statements, true, feeds, work)?;
        seal_notices(drafts, &statements, work)?;

        let records = (feeds.heads.sequence(feeds.own) + 1..)
            .zip(split_into_bodies(statements.clone(), &pack.atomic));
        let sequences =
            records.flat_map(|(sequence, body)| std::iter::repeat_n(sequence, body.len()));

        let number = self.next_number();
        pack.push(
            number,
            WrittenPart {
                statements,
                flags: 0,
                skipped: Vec::new(),
            },
            None,
        );
        self.sign_pack(pack, feeds, work)?;
        let answer = work.take_published(number);
        Ok(answer.map(|published| published.statements.into_iter().zip(sequences).collect()))
    }
}

/// The dispute statements on each tag where this member has a dispute to answer, since that was opened.
fn open_disputes(reader: EvidenceReader<'_>) -> Result<Vec<Dispute>> {
    let mut disputes = Vec::new();
    for row in rows_under::<DisputeRow>(reader.ledger, &[DisputeOf::Own as u8])? {
        let Some(tag) = SubjectTag::from_slice(&row.subject) else {
            continue;
        };
        for placed in &reader.tag(tag)?.known.statements {
            if let Statement::Dispute(dispute) = &placed.statement
                && placed.position.time.micros() >= row.since
            {
                disputes.push(dispute.clone());
            }
        }
    }
    Ok(disputes)
}
