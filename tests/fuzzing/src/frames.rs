//! What peers send, from protobuf to what it says. What the node does beyond that is `record`'s and
//! `engine`'s, whose targets get what is inside.

use std::collections::BTreeMap;
use std::fmt::Debug;

use interlock_engine::replica::{ClockSample, MAX_ROUND_TRIP};
use interlock_rules::charter::{CharterSignature, Charters, Role, SignedCharter};
use interlock_trials::consortium::governance_key;
use interlock_types::claims::{HeadClaim, RequestedRange};
use interlock_wire::peer::{self, Head, push_frame::Kind};
use interlock_wire::{BadFrame, charter_claim, frame_times, frontier_heads, signed_header, time};
use prost::Message;

use crate::world::CONSORTIUM;
use crate::{fork, record};

/// The largest frame, as the node's transport has it.
const MAX_FRAME_BYTES: usize = 256 * 1024;

/// The message, if the bytes are one; then it is the same when it is sent on.
fn message<M: Message + Default + PartialEq + Debug>(bytes: &[u8], most: usize) -> Option<M> {
    let message = M::decode(bytes.get(..most.min(bytes.len()))?).ok()?;
    assert_eq!(
        M::decode(message.encode_to_vec().as_slice()).as_ref(),
        Ok(&message)
    );
    Some(message)
}

/// What is understood is said again with the same words.
fn same_words<'a, M, D>(said: &'a M) -> Option<D>
where
    M: PartialEq + Debug + for<'d> From<&'d D>,
    D: TryFrom<&'a M, Error = BadFrame>,
{
    let understood = D::try_from(said)
        .map_err(|error| assert!(!error.0.is_empty()))
        .ok()?;
    assert_eq!(&M::from(&understood), said);
    Some(understood)
}

/// Clocks are compared by any times, however far apart they are.
fn compared(times: Option<&peer::FrameTimes>) {
    if let Some(times) = times.and_then(frame_times)
        && let Some(sample) = ClockSample::of(times, times.sent)
    {
        assert!(sample.round_trip <= MAX_ROUND_TRIP);
    }
}

/// A frame of the node that dialled.
///
/// What is understood is said again in the same words; what is inside goes through the
/// targets of records.
pub fn push_frame(bytes: &[u8]) {
    let Some(frame) = message::<peer::PushFrame>(bytes, MAX_FRAME_BYTES) else {
        return;
    };
    match frame.kind {
        Some(Kind::Frontier(frontier)) => {
            compared(frontier.times.as_ref());
            for head in &frontier.heads {
                let claim = Head {
                    header: Vec::new(),
                    signature: Vec::new(),
                    ..head.clone()
                };
                if let Some(claim) = same_words::<_, HeadClaim>(&claim) {
                    assert!(claim.sequence >= 1);
                    signed_head(head, claim);
                }
            }
            if let Ok(claim) = charter_claim(&frontier) {
                assert_eq!(claim.version, frontier.charter_version);
                assert_eq!(claim.known.0.as_slice(), frontier.charters);
            }
        }
        Some(Kind::Records(records)) => records.records.iter().for_each(|bytes| record(bytes)),
        Some(Kind::Forks(forks)) => forks.proofs.iter().for_each(|bytes| fork(bytes)),
        Some(Kind::Hello(hello)) => compared(hello.times.as_ref()),
        None => {}
    }
}

/// The signed header that comes with a head is sent on with the same bytes.
fn signed_head(head: &Head, claim: HeadClaim) {
    if let Ok(Some(signed)) = signed_header(head) {
        let signed = BTreeMap::from([(claim.feed, signed)]);
        assert_eq!(
            frontier_heads(&[claim], &signed),
            std::slice::from_ref(head)
        );
    }
}

/// A frame of the node that was dialled.
///
/// See [`push_frame`].
pub fn reply_frame(bytes: &[u8]) {
    let _ = message::<peer::ReplyFrame>(bytes, MAX_FRAME_BYTES);
}

/// A question for records.
///
/// See [`push_frame`].
pub fn pull_request(bytes: &[u8]) {
    let Some(asked) = message::<peer::PullRequest>(bytes, MAX_FRAME_BYTES) else {
        return;
    };
    for range in &asked.ranges {
        if let Some(RequestedRange { range, missing }) = same_words(range) {
            assert!(1 <= range.first && range.first <= range.last);
            for (sequence, _) in missing.iter().flat_map(|it| &it.statements) {
                assert!((range.first..=range.last).contains(sequence));
            }
        }
    }
}

/// An answer with records.
///
/// See [`push_frame`].
pub fn pull_response(bytes: &[u8]) {
    let Some(answer) = message::<peer::PullResponse>(bytes, MAX_FRAME_BYTES) else {
        return;
    };
    answer.records.iter().for_each(|bytes| record(bytes));
}

/// An answer with a charter version.
///
/// Signed by everybody it is taken in once, or refused by name.
pub fn fetched_charter(bytes: &[u8]) {
    let most = 2 * interlock_rules::charter::MAX_CHARTER_BYTES;
    let Some(answer) = message::<peer::FetchChartersResponse>(bytes, most) else {
        return;
    };
    let Ok(mut signed) = SignedCharter::try_from(answer.clone()) else {
        return;
    };
    assert_eq!(peer::FetchChartersResponse::from(&signed), answer);
    taken_in(&signed);
    // A fuzzer cannot sign: everybody does it for whatever it wrote.
    let everybody = CONSORTIUM.members().into_iter();
    let sign = |member| {
        let key = governance_key(member);
        CharterSignature::new(member, Role::Governance, &key, &signed.document)
    };
    signed.signatures = everybody.map(sign).collect();
    taken_in(&signed);
}

/// A version that the chain takes in is known from then on, and changes no version before it.
fn taken_in(signed: &SignedCharter) {
    let charters = Charters::first(CONSORTIUM.charter.as_ref().clone());
    match charters.with("it", signed) {
        Ok(Some(more)) => {
            assert_eq!(more.consortium(), charters.consortium());
            assert_eq!((more.known().count(), more.chain().len()), (2, 2));
            assert_eq!(more.newest().text, signed.document);
            assert!(
                matches!(more.with("it", signed), Ok(None)),
                "it is known already"
            );
        }
        Ok(None) => assert_eq!(signed.document, CONSORTIUM.charter.text),
        Err(error) => assert!(!error.code().is_empty() && !error.to_string().is_empty()),
    }
}

/// An instant as the API has it.
///
/// Written and read again it is the same.
pub fn timestamp(bytes: &[u8]) {
    let Some(said) = message::<prost_types::Timestamp>(bytes, MAX_FRAME_BYTES) else {
        return;
    };
    if let Ok(at) = time(&said) {
        assert_eq!(interlock_wire::timestamp(at), said);
    }
}
