//! The calls that publish, list, vote for and withdraw charter drafts.

use std::sync::Arc;

use interlock_engine::mailbox::{DraftAction, DraftRefused, OpenDraft};
use interlock_node::access::Caller;
use interlock_record::{Digest, MemberId};
use interlock_rules::charter::CharterSignature;
use interlock_wire::methods::MethodRequest;
use interlock_wire::{ErrorReason, Violations, refusal, timestamp, v1};
use tonic::{Request, Result};

use super::{GovernanceService, parse_draft, refused};

impl GovernanceService {
    /// Performs the action that `read` finds in a call. Returns whether it changed anything.
    pub(super) async fn change_drafts<T: MethodRequest>(
        &self,
        call: Request<T>,
        read: fn(&T) -> Result<DraftAction>,
    ) -> Result<bool> {
        let (origin, request) = self.accept(call)?;
        let action = read(&request)?;
        self.write.submit(&origin, action).await?.map_err(|error| {
            let reason = match &error {
                DraftRefused::Charter(error) => return refused(error),
                DraftRefused::Expired(_) => ErrorReason::BadCharter,
                DraftRefused::TooManyDrafts => ErrorReason::TooMany,
                DraftRefused::NotEntitled => ErrorReason::NotEntitled,
                DraftRefused::UnknownDraft(_) => ErrorReason::NotPending,
                DraftRefused::InvalidSignature | DraftRefused::WrongKey(_) => ErrorReason::Unsigned,
            };
            refusal(reason, error)
        })
    }

    pub(super) fn drafts(&self) -> Result<v1::ListDraftsResponse> {
        let caller = Caller::require()?;
        let mailbox = self.links.mailbox();
        let charters = self.charters.now();
        let open = mailbox.open_drafts(self.me, &charters, self.now());
        let unreachable = mailbox
            .unreachable_members(self.me, &charters, |node| self.links.exchanges_drafts(node));
        let ids = |members: &[MemberId]| members.iter().map(ToString::to_string).collect();
        let overtaken = mailbox.overtaken_drafts(&charters, self.now());
        let overtaken = overtaken.into_iter().map(|draft| v1::CharterDraft {
            hash: draft.id().to_vec(),
            version: draft.version,
            document: draft.text.clone().into_bytes(),
            proposer: self.me.to_string(),
            own: true,
            ..Default::default()
        });
        Ok(v1::ListDraftsResponse {
            overtaken_drafts: overtaken.collect(),
            drafts: open.into_iter().map(|it| listed(it, &caller)).collect(),
            unreachable_members: ids(&unreachable),
            members_with_unreadable_drafts: ids(&mailbox.members_with_unreadable_drafts(&charters)),
            member: self.me.to_string(),
            ..Default::default()
        })
    }
}

pub(super) fn publication(request: &v1::PublishDraftRequest) -> Result<DraftAction> {
    let draft = parse_draft(request.document.clone())?;
    Ok(DraftAction::Publish(Arc::new(draft)))
}

pub(super) fn vote(request: &v1::VoteForDraftRequest) -> Result<DraftAction> {
    let mut violations = Violations::default();
    let draft = hash(&request.hash, &mut violations);
    let proposer = violations.check("proposer", request.proposer.parse::<MemberId>());
    let signature = violations
        .check(
            "signature",
            request.signature.as_ref().ok_or("expected a signature"),
        )
        .and_then(|it| violations.check("signature", CharterSignature::try_from(it)));
    let ((draft, proposer), signature) = violations.finish(draft.zip(proposer).zip(signature))?;
    Ok(DraftAction::Vote {
        draft,
        proposer,
        signature: Box::new(signature),
    })
}

pub(super) fn withdrawal(request: &v1::WithdrawDraftRequest) -> Result<DraftAction> {
    let mut violations = Violations::default();
    let draft = hash(&request.hash, &mut violations);
    violations.finish(draft).map(DraftAction::Withdraw)
}

fn hash(bytes: &[u8], violations: &mut Violations) -> Option<Digest> {
    violations.check("hash", Digest::from_slice(bytes).ok_or("expected 32 bytes"))
}

fn listed(draft: OpenDraft, caller: &Caller) -> v1::CharterDraft {
    // Whoever reads the signatures can have the draft applied at any node.
    let signatures = match &draft.signatures {
        Some(signatures) if caller.has_any(&[v1::Role::Govern]) => {
            signatures.iter().map(Into::into).collect()
        }
        _ => Vec::new(),
    };

    v1::CharterDraft {
        hash: draft.charter.id().to_vec(),
        version: draft.charter.version,
        document: draft.charter.text.clone().into_bytes(),
        proposer: draft.proposer.to_string(),
        own: draft.signatures.is_some(),
        expires_at: Some(timestamp(draft.expires_at)),
        signers: draft.signers.iter().map(ToString::to_string).collect(),
        signatures,
        quorums: draft.quorums.into_iter().map(Into::into).collect(),
        awaits_signature: draft.awaits_signature,
        vote_undelivered: draft.vote_undelivered,
        signed_rivals: draft.signed_rivals.iter().map(|id| id.to_vec()).collect(),
    }
}
