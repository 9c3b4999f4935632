//! Previews of manual actions and statements. The real code runs on copies of the replica's state, and
//! its changes go to the caller instead of the disk.

use std::sync::Arc;

use interlock_record::SigningKey;

use crate::ledger::LedgerError;
use crate::local::ActionError;
use crate::replica::Replica;
use crate::replica::acts;
use crate::replica::decide::Decisions;
use crate::replica::interface::{
    ActRequest, Action, Effect, Preview, PreviewRequest, PreviewResult, PublishRefused, SaltedDraft,
};
use crate::replica::publish::{PublishRequest, Publisher, SigningGate, SigningPrecondition};
use crate::replica::work::Work;

impl Replica {
    /// Previews each request separately, on top of the step's changes.
    pub(super) fn answer_previews(
        &self,
        requests: Vec<(u64, PreviewRequest)>,
        work: &mut Work<'_>,
    ) -> Result<(), LedgerError> {
        for (ticket, request) in requests {
            let trial = Work::new(&work.draft, work.now, work.counters, false, work.mode);
            let mut trial = Work { member: work.member, trusted: work.trusted, ..trial };
            let mut decisions = self.decisions.for_preview();
            let result = match request {
                PreviewRequest::Act(act) => self.try_act(*act, &mut decisions, &mut trial)?,
                PreviewRequest::Publish(drafts) => {
                    self.try_publish(drafts, &mut decisions, &mut trial)?
                }
            };
            let preview = Preview { result, changes: trial.draft.into_changes() };
            work.effects.push(Effect::Previewed { ticket, preview });
        }
        Ok(())
    }

    fn try_act(
        &self,
        request: ActRequest,
        decisions: &mut Decisions,
        work: &mut Work<'_>,
    ) -> Result<PreviewResult, LedgerError> {
        let person = request.person.clone();
        let result = acts::perform(request, decisions, &self.feeds, work)?;
        let Err(ActionError::Pending(id)) = result else { return Ok(PreviewResult::Act(result)) };
        let approval =
            ActRequest { action: Action::Approve(id), person, token: None, request: None };
        Ok(match acts::perform(approval, decisions, &self.feeds, work)? {
            Ok(_) => PreviewResult::NeedsApproval,
            refused => PreviewResult::Act(refused),
        })
    }

    fn try_publish(
        &self,
        drafts: Vec<SaltedDraft>,
        decisions: &mut Decisions,
        work: &mut Work<'_>,
    ) -> Result<PreviewResult, LedgerError> {
        let mut feeds = self.feeds.for_preview(&work.draft)?;
        let start = SigningPrecondition::Forced { reason: String::new(), last_signed: None };
        let gate = SigningGate::new(feeds.charters.newest(), &feeds, start, &work.draft)?;
        // Never the node's own key: a second record with this sequence number would prove a fork.
        let mut publisher = Publisher::new(Arc::new(SigningKey::from_seed([0; 32])), gate);
        let requests = vec![PublishRequest { ticket: 0, drafts, request: None }];
        let requests = publisher.keep_simulated(requests, &feeds, &decisions.settings, work)?;
        let not_signing = self.publisher.not_signing(&self.feeds, work.now);
        if let Some(why) = not_signing.filter(|_| !requests.is_empty()) {
            return Ok(PreviewResult::Publish(Err(PublishRefused::NotSigning(why.to_string()))));
        }
        publisher.publish(requests, &mut feeds, work)?;
        decisions.decide_touched(&feeds.charters, &feeds.heads, work)?;
        let result = work.effects.drain(..).find_map(|effect| match effect {
            Effect::Published { result, .. } => Some(result),
            _ => None,
        });
        Ok(PreviewResult::Publish(result.expect("every request to publish is answered")))
    }
}
