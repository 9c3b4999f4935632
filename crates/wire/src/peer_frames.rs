//! Converts heads, ranges and charters of the protocol between nodes.

use std::collections::BTreeMap;

use interlock_record::{Digest, FeedId, PublicKey, RecordId, Signature, SignedHeader, Time};
use interlock_rules::charter::{CharterSignature, Role, SignedCharter, SignerKey};
use interlock_types::claims::{CharterClaim, HeadClaim, MissingContent, PullRange, RequestedRange};
use interlock_types::clock::{FrameTimes, LastFrame};

use crate::peer;

/// A field of a frame has a wrong value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected {0}")]
pub struct BadFrame(pub &'static str);

fn feed(member: &str, number: u32) -> Result<FeedId, BadFrame> {
    let member = member.parse().map_err(|_| BadFrame("a member id"))?;
    Ok(FeedId::new(member, number))
}

impl From<&HeadClaim> for peer::Head {
    fn from(claim: &HeadClaim) -> Self {
        Self {
            member: claim.feed.member.to_string(),
            feed: claim.feed.number.0,
            sequence: claim.sequence,
            id: claim.id.to_vec(),
            header: Vec::new(),
            signature: Vec::new(),
        }
    }
}

impl TryFrom<&peer::Head> for HeadClaim {
    type Error = BadFrame;

    fn try_from(head: &peer::Head) -> Result<Self, BadFrame> {
        if head.sequence == 0 {
            return Err(BadFrame("a sequence number from 1"));
        }
        Ok(Self {
            feed: feed(&head.member, head.feed)?,
            sequence: head.sequence,
            id: RecordId::from_slice(&head.id).ok_or(BadFrame("a record id of 32 bytes"))?,
        })
    }
}

/// The heads as a frontier lists them, with the signed headers that there are.
pub fn frontier_heads(
    claims: &[HeadClaim],
    signed: &BTreeMap<FeedId, SignedHeader>,
) -> Vec<peer::Head> {
    let head = |claim: &HeadClaim| {
        let mut head = peer::Head::from(claim);
        if let Some(signed) = signed.get(&claim.feed) {
            head.header.clone_from(&signed.header);
            head.signature = signed.signature.to_vec();
        }
        head
    };
    claims.iter().map(head).collect()
}

/// The signed header that came with a head, if any did.
///
/// # Errors
/// [`BadFrame`] if the signature has a wrong length.
pub fn signed_header(head: &peer::Head) -> Result<Option<SignedHeader>, BadFrame> {
    if head.header.is_empty() {
        return Ok(None);
    }
    let signature = Signature::from_slice(&head.signature);
    let signature = signature.ok_or(BadFrame("a signature of 64 bytes"))?;
    Ok(Some(SignedHeader {
        header: head.header.clone(),
        signature,
    }))
}

/// What [`peer::Range::missing`] multiplies a record's offset by.
const STATEMENTS_PER_RECORD: u64 = interlock_record::limits::MAX_STATEMENTS as u64;

impl From<&RequestedRange> for peer::Range {
    fn from(RequestedRange { range, missing }: &RequestedRange) -> Self {
        let statements = missing.iter().flat_map(|it| &it.statements);
        let place = |&(sequence, index): &(u64, u32)| {
            (sequence - range.first) * STATEMENTS_PER_RECORD + u64::from(index)
        };
        Self {
            member: range.feed.member.to_string(),
            feed: range.feed.number.0,
            first: range.first,
            last: range.last,
            head: range.head.map_or_default(|head| head.0.to_vec()),
            last_id: missing.as_ref().map_or_default(|it| it.last_id.to_vec()),
            missing: statements.map(place).collect(),
        }
    }
}

impl TryFrom<&peer::Range> for RequestedRange {
    type Error = BadFrame;

    fn try_from(range: &peer::Range) -> Result<Self, BadFrame> {
        let &peer::Range {
            first,
            last,
            ref missing,
            ..
        } = range;
        if first == 0 || first > last {
            return Err(BadFrame("a range with 1 <= first <= last"));
        }

        let id = |bytes: &[u8]| match bytes {
            [] => Ok(None),
            id => RecordId::from_slice(id)
                .map(Some)
                .ok_or(BadFrame("a record id of 32 bytes")),
        };
        let head = id(&range.head)?;
        let last_id = id(&range.last_id)?;

        let is_inside =
            |place: &u64| last_id.is_some() && place / STATEMENTS_PER_RECORD <= last - first;
        if !missing.is_sorted_by(|one, next| one < next) || !missing.last().is_none_or(is_inside) {
            return Err(BadFrame(
                "missing statements in ascending order, within a range with last_id",
            ));
        }
        let statements = missing.iter().map(|place| {
            (
                first + place / STATEMENTS_PER_RECORD,
                (place % STATEMENTS_PER_RECORD) as u32,
            )
        });
        let missing = last_id.map(|last_id| MissingContent {
            last_id,
            statements: statements.collect(),
        });

        let feed = feed(&range.member, range.feed)?;
        Ok(Self {
            range: PullRange {
                feed,
                first,
                last,
                head,
            },
            missing,
        })
    }
}

impl From<FrameTimes> for peer::FrameTimes {
    fn from(times: FrameTimes) -> Self {
        Self {
            sent: times.sent.micros(),
            last_sent: times.last.map(|last| last.sent.micros()),
            last_arrived: times.last.map_or(0, |last| last.arrived.micros()),
        }
    }
}

/// The times in a frame; none if a clock shows a time that cannot be written.
pub fn frame_times(times: &peer::FrameTimes) -> Option<FrameTimes> {
    let last = match times.last_sent {
        None => None,
        Some(sent) => Some(LastFrame {
            sent: Time::from_micros(sent)?,
            arrived: Time::from_micros(times.last_arrived)?,
        }),
    };
    Some(FrameTimes {
        sent: Time::from_micros(times.sent)?,
        last,
    })
}

/// The sender's charters as a frontier describes them.
///
/// # Errors
/// [`BadFrame`] if the digest is missing or has a wrong length.
pub fn charter_claim(frontier: &peer::Frontier) -> Result<CharterClaim, BadFrame> {
    let known = Digest::from_slice(&frontier.charters).ok_or(BadFrame("a digest of 32 bytes"))?;
    Ok(CharterClaim {
        version: frontier.charter_version,
        known,
    })
}

impl From<&CharterSignature> for peer::CharterSignature {
    fn from(signature: &CharterSignature) -> Self {
        Self {
            member: signature.member.to_string(),
            role: signature.role.name().to_owned(),
            key: signature.key.as_bytes().to_vec(),
            signature: signature.signature.to_vec(),
        }
    }
}

impl From<&SignedCharter> for peer::FetchChartersResponse {
    fn from(charter: &SignedCharter) -> Self {
        let signatures = charter.signatures.iter().map(peer::CharterSignature::from);
        Self {
            document: charter.document.clone().into_bytes(),
            signatures: signatures.collect(),
        }
    }
}

impl TryFrom<peer::FetchChartersResponse> for SignedCharter {
    type Error = BadFrame;

    fn try_from(charter: peer::FetchChartersResponse) -> Result<Self, BadFrame> {
        let signature = |signed: peer::CharterSignature| {
            charter_signature(&signed.member, &signed.role, &signed.key, &signed.signature)
        };
        Ok(Self {
            document: String::from_utf8(charter.document)
                .map_err(|_| BadFrame("a charter in UTF-8"))?,
            signatures: charter
                .signatures
                .into_iter()
                .map(signature)
                .collect::<Result<_, _>>()?,
        })
    }
}

/// Builds a charter's signature from the fields of a message.
///
/// # Errors
/// [`BadFrame`] names the wrong field.
pub fn charter_signature(
    member: &str,
    role: &str,
    key: &[u8],
    signature: &[u8],
) -> Result<CharterSignature, BadFrame> {
    let SignerKey { member, role, key } = signer_key(member, role, key)?;
    let signature = Signature::from_slice(signature).ok_or(BadFrame("a signature of 64 bytes"))?;
    Ok(CharterSignature {
        member,
        role,
        key,
        signature,
    })
}

pub(crate) fn signer_key(member: &str, role: &str, key: &[u8]) -> Result<SignerKey, BadFrame> {
    Ok(SignerKey {
        member: member.parse().map_err(|_| BadFrame("a member id"))?,
        role: Role::from_name(role).ok_or(BadFrame("the role governance or recovery"))?,
        key: PublicKey::from_bytes(key).map_err(|_| BadFrame("a public key of 32 bytes"))?,
    })
}
