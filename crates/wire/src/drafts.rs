//! Converts charter drafts and their signatures, for the API and for peers.

use std::sync::Arc;

use interlock_record::Digest;
use interlock_rules::charter::{Charter, CharterSignature, MAX_SIGNATURES, Signers};
use interlock_types::drafts::{DraftOffer, MAX_DRAFTS_PER_NODE, MAX_VOTES_PER_NODE, OfferedDraft};

use crate::peer_frames::signer_key;
use crate::{BadFrame, charter_signature, peer, v1};

impl From<&CharterSignature> for v1::CharterSignature {
    fn from(signed: &CharterSignature) -> Self {
        let peer::CharterSignature {
            member,
            role,
            key,
            signature,
        } = signed.into();
        Self {
            member,
            role,
            key,
            signature,
        }
    }
}

impl TryFrom<&v1::CharterSignature> for CharterSignature {
    type Error = BadFrame;

    fn try_from(signed: &v1::CharterSignature) -> Result<Self, BadFrame> {
        charter_signature(&signed.member, &signed.role, &signed.key, &signed.signature)
    }
}

impl From<Signers> for v1::CharterQuorum {
    fn from(signers: Signers) -> Self {
        Self {
            of_version: signers.of_version,
            needed: signers.needed,
            signed_groups: signers.signed.into_iter().collect(),
            missing_groups: signers.missing.into_iter().collect(),
        }
    }
}

impl From<v1::CharterQuorum> for Signers {
    fn from(quorum: v1::CharterQuorum) -> Self {
        Self {
            of_version: quorum.of_version,
            needed: quorum.needed,
            signed: quorum.signed_groups.into_iter().collect(),
            missing: quorum.missing_groups.into_iter().collect(),
        }
    }
}

impl From<&DraftOffer> for peer::OfferDraftsRequest {
    fn from(offer: &DraftOffer) -> Self {
        let drafts = offer.drafts.iter().map(|draft| {
            let signers = draft.signers.iter().map(|it| peer::DraftSigner {
                member: it.member.to_string(),
                role: it.role.name().to_owned(),
                key: it.key.as_bytes().to_vec(),
            });
            peer::Draft {
                document: draft.charter.text.clone(),
                signers: signers.collect(),
            }
        });
        let votes = offer
            .votes
            .iter()
            .map(|(draft, signature)| peer::DraftVote {
                draft: draft.to_vec(),
                signature: Some(signature.into()),
            });
        Self {
            drafts: drafts.collect(),
            votes: votes.collect(),
        }
    }
}

impl TryFrom<peer::OfferDraftsRequest> for DraftOffer {
    type Error = BadFrame;

    fn try_from(request: peer::OfferDraftsRequest) -> Result<Self, BadFrame> {
        if request.drafts.len() > MAX_DRAFTS_PER_NODE
            || request.votes.len() > MAX_VOTES_PER_NODE
            || request
                .drafts
                .iter()
                .any(|it| it.signers.len() > MAX_SIGNATURES)
        {
            return Err(BadFrame("fewer drafts, signers or votes"));
        }

        let mut offer = Self::default();
        for draft in request.drafts {
            // The sender may know newer rules, so this is not a protocol error.
            let Ok(charter) = Charter::parse("draft", &draft.document) else {
                offer.has_unreadable_draft = true;
                continue;
            };
            let signers = draft
                .signers
                .iter()
                .map(|it| signer_key(&it.member, &it.role, &it.key));
            let signers = signers.collect::<Result<_, _>>()?;
            offer.drafts.push(OfferedDraft {
                charter: Arc::new(charter),
                signers,
            });
        }

        for vote in request.votes {
            let draft = Digest::from_slice(&vote.draft).ok_or(BadFrame("a hash of 32 bytes"))?;
            let peer::CharterSignature {
                member,
                role,
                key,
                signature,
            } = vote.signature.unwrap_or_default();
            offer
                .votes
                .push((draft, charter_signature(&member, &role, &key, &signature)?));
        }
        Ok(offer)
    }
}
