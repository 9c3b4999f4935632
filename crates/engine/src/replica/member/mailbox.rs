//! Stores and audits the changes of the [`Mailbox`], and passes them on to the node.

use std::sync::Arc;

use interlock_record::{Digest, FeedId};
use interlock_rules::charter::Charter;
use interlock_types::drafts::DraftOffer;

use crate::ledger::rows::{CharterRow, MailboxRow, VoteRow};
use crate::ledger::{Column, Ledger, LedgerError, Result, row};
use crate::local::Actor;
use crate::mailbox::{DraftAction, DraftResult, Mailbox, OwnDraft, Vote};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::Effect;
use crate::replica::step::work::Work;

/// The row's key in the column `meta`.
const KEY: &[u8] = b"charter-mailbox";

/// The replica's mailbox.
#[derive(Debug)]
pub(crate) struct StoredMailbox(pub(crate) Arc<Mailbox>);

impl StoredMailbox {
    pub(crate) fn read(ledger: &dyn Ledger) -> Result<Self> {
        let stored: MailboxRow = row(ledger, KEY)?.unwrap_or_default();
        let mut mailbox = Mailbox::default();
        for draft in stored.drafts {
            let signed = draft.signed()?;
            // A newer leader of the cluster may have stored a draft with newer rules.
            // That must not keep the node from starting.
            if let Ok(charter) = Charter::parse("draft", &signed.document) {
                mailbox.drafts.push(OwnDraft {
                    charter: Arc::new(charter),
                    signatures: signed.signatures,
                });
            }
        }
        let votes: Option<Vec<Vote>> = stored.votes.iter().map(read_vote).collect();
        mailbox.votes = votes.ok_or_else(|| LedgerError::Corrupt {
            column: Column::Meta.name(),
            what: "a malformed vote for a charter draft".to_owned(),
        })?;
        Ok(Self(Arc::new(mailbox)))
    }

    /// Performs an operator's action, and audits it unless it changes nothing.
    pub(crate) fn perform(
        &mut self,
        action: DraftAction,
        person: &Actor,
        feeds: &Feeds,
        work: &mut Work<'_>,
    ) -> Result<DraftResult> {
        let (act, detail) = match &action {
            DraftAction::Publish(draft) => (
                "DRAFT_PUBLISHED",
                format!("draft {} of version {}", draft.id(), draft.version),
            ),
            DraftAction::Vote {
                draft,
                proposer,
                signature,
            } => (
                "DRAFT_VOTED",
                format!(
                    "draft {draft} from {proposer}, signed by {}",
                    signature.member
                ),
            ),
            DraftAction::Withdraw(draft) => ("DRAFT_WITHDRAWN", format!("draft {draft}")),
        };

        let result =
            Arc::make_mut(&mut self.0).perform(action, feeds.own, &feeds.charters, work.now);
        if matches!(result, Ok(true)) {
            work.append_audit(person, act, None, detail.into())?;
            self.save(work);
            self.announce(work);
        }
        Ok(result)
    }

    pub(crate) fn receive(
        &mut self,
        from: FeedId,
        offer: DraftOffer,
        feeds: &Feeds,
        work: &mut Work<'_>,
    ) {
        if Arc::make_mut(&mut self.0).receive(from, offer, &feeds.charters) {
            self.save(work);
        }
        self.announce(work);
    }

    pub(crate) fn tick(&mut self, feeds: &Feeds, work: &mut Work<'_>) {
        if self
            .0
            .is_outdated(feeds.unreadable_charter(), work.horizon())
        {
            self.drop_closed(feeds, work);
        }
    }

    pub(crate) fn drop_closed(&mut self, feeds: &Feeds, work: &mut Work<'_>) {
        if Arc::make_mut(&mut self.0).drop_closed(
            &feeds.charters,
            feeds.unreadable_charter(),
            work.horizon(),
        ) {
            self.save(work);
        }
        self.announce(work);
    }

    fn announce(&self, work: &mut Work<'_>) {
        work.effects.push(Effect::MailboxChanged(self.0.clone()));
    }

    fn save(&self, work: &mut Work<'_>) {
        let drafts = self.0.drafts.iter().map(|it| CharterRow {
            document: it.charter.text.clone(),
            signatures: it.signatures.iter().map(Into::into).collect(),
        });
        let votes = self.0.votes.iter().map(|it| VoteRow {
            draft: it.draft.to_vec(),
            previous: it.previous.to_vec(),
            proposer: it.proposer.to_string(),
            signature: Some((&it.signature).into()),
        });
        work.draft.put(
            KEY,
            &MailboxRow {
                drafts: drafts.collect(),
                votes: votes.collect(),
            },
        );
    }
}

fn read_vote(row: &VoteRow) -> Option<Vote> {
    Some(Vote {
        draft: Digest::from_slice(&row.draft)?,
        previous: Digest::from_slice(&row.previous)?,
        proposer: row.proposer.parse().ok()?,
        signature: row.signature.as_ref()?.parse()?,
    })
}
