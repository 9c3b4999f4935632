//! Verifies what peers send before the writer gets it: sizes, fields and signatures. Whether a
//! record follows its feed is checked by the replica.

use interlock_engine::replica::Input;
use interlock_record::{
    BadFork, FeedId, ForkProof, Header, MemberId, RecordError, SignedRecord, VerifiedFork,
    VerifiedHeader, VerifiedRecord, peek_header, verify,
};
use interlock_rules::charter::Charters;
use interlock_types::claims::{FrontierCompleteness, HeadClaim};
use interlock_wire::peer::{self, push_frame};
use prost::Message as _;

use super::MAX_FRAME_BYTES;

/// This many heads of a frontier are charged as one record.
const HEADS_A_RECORD: usize = 16;

/// Why a frame is refused. None of its content is used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{detail}")]
pub(super) struct FrameRefused {
    /// A stable name.
    pub code: &'static str,
    /// A description for people.
    pub detail: String,
}

impl FrameRefused {
    pub(super) fn new(code: &'static str, detail: &dyn std::fmt::Display) -> Self {
        Self {
            code,
            detail: detail.to_string(),
        }
    }
}

/// Verifies a frame that a peer pushed to the member `me`, and makes it an input for the writer.
pub(super) fn verify_frame(
    charters: &Charters,
    me: MemberId,
    from: MemberId,
    frame: peer::PushFrame,
) -> Result<Input, FrameRefused> {
    let bytes = frame.encoded_len();
    if bytes > MAX_FRAME_BYTES {
        let detail = format!("expected frames of at most {MAX_FRAME_BYTES} bytes, got {bytes}");
        return Err(FrameRefused::new("FRAME_TOO_LARGE", &detail));
    }

    match frame.kind {
        Some(push_frame::Kind::Records(records)) => Ok(Input::Records {
            from,
            records: verify_records(charters, &records.records)?,
        }),
        Some(push_frame::Kind::Frontier(frontier)) => read_frontier(charters, me, from, &frontier),
        Some(push_frame::Kind::Forks(forks)) => Ok(Input::Forks {
            from,
            forks: verify_forks(charters, &forks.proofs)?,
        }),
        Some(push_frame::Kind::Hello(_)) => Err(FrameRefused::new(
            "BAD_FRAME",
            &"expected one hello, and that first",
        )),
        None => Err(FrameRefused::new(
            "BAD_FRAME",
            &"expected a kind of frame that is known",
        )),
    }
}

/// For how many records a frame is charged: about as many as take the same time to verify.
pub(super) fn frame_weight(frame: &peer::PushFrame) -> usize {
    let content = match &frame.kind {
        Some(push_frame::Kind::Records(records)) => records.records.len(),
        // Each has two signatures.
        Some(push_frame::Kind::Forks(forks)) => forks.proofs.len().saturating_mul(2),
        Some(push_frame::Kind::Frontier(frontier)) => {
            let signed = frontier
                .heads
                .iter()
                .filter(|head| !head.header.is_empty())
                .count();
            signed + frontier.heads.len() / HEADS_A_RECORD
        }
        Some(push_frame::Kind::Hello(_)) | None => 0,
    };
    content.saturating_add(1)
}

/// Verifies the header, signature and body root of each record, pushed or pulled.
pub(super) fn verify_records(
    charters: &Charters,
    records: &[Vec<u8>],
) -> Result<Vec<VerifiedRecord>, FrameRefused> {
    let refused = |error: RecordError| FrameRefused::new(error.code(), &error);
    records
        .iter()
        .map(|bytes| {
            let record = SignedRecord::decode(bytes).map_err(refused)?;
            let header = peek_header(&record).map_err(refused)?;
            // A charter version that is not known here may name other feeds and keys.
            let newer = header.charter_version > charters.newest().version;
            let Some(feed) = charters.feed(header.feed) else {
                return Err(if newer {
                    unknown_charter(&header)
                } else {
                    unknown_feed(header.feed)
                });
            };
            match verify(record, &charters.consortium(), &feed.key) {
                Err(RecordError::BadSignature) if newer => Err(unknown_charter(&header)),
                verified => verified.map_err(refused),
            }
        })
        .collect()
}

fn unknown_feed(feed: FeedId) -> FrameRefused {
    FrameRefused::new("UNKNOWN_FEED", &format!("the charter names no feed {feed}"))
}

fn unknown_charter(header: &Header) -> FrameRefused {
    let Header {
        feed,
        sequence,
        charter_version,
        ..
    } = header;
    let detail = format!("{feed} #{sequence} was signed under charter version {charter_version}");
    FrameRefused::new("UNKNOWN_CHARTER", &detail)
}

/// Verifies proofs of equivocation.
fn verify_forks(
    charters: &Charters,
    proofs: &[Vec<u8>],
) -> Result<Vec<VerifiedFork>, FrameRefused> {
    let refused = |error: BadFork| FrameRefused::new("BAD_FORK", &error);
    proofs
        .iter()
        .map(|bytes| {
            let proof = ForkProof::decode(bytes).map_err(refused)?;
            let feed = proof.feed().map_err(refused)?;
            let feed = charters.feed(feed).ok_or_else(|| unknown_feed(feed))?;
            proof
                .verify(&charters.consortium(), &feed.key)
                .map_err(refused)
        })
        .collect()
}

fn read_frontier(
    charters: &Charters,
    me: MemberId,
    from: MemberId,
    frontier: &peer::Frontier,
) -> Result<Input, FrameRefused> {
    let refused = |error| FrameRefused::new("BAD_FRAME", &error);
    let mut heads = Vec::with_capacity(frontier.heads.len());
    let mut signed = Vec::new();
    for head in &frontier.heads {
        let claim = HeadClaim::try_from(head).map_err(refused)?;
        if claim.feed.member == me {
            signed.extend(verify_signed_head(charters, claim, head)?);
        }
        heads.push(claim);
    }
    let charters = interlock_wire::charter_claim(frontier).map_err(refused)?;
    let extent = if frontier.complete {
        FrontierCompleteness::Complete
    } else {
        FrontierCompleteness::Changes
    };
    Ok(Input::Frontier {
        from,
        heads,
        charters,
        extent,
        signed,
    })
}

/// Verifies the header that came with the head of a feed of this node's member: the feed's own key
/// must have signed it. None if none came, or the charter does not name the feed.
fn verify_signed_head(
    charters: &Charters,
    claim: HeadClaim,
    head: &peer::Head,
) -> Result<Option<VerifiedHeader>, FrameRefused> {
    let signed = interlock_wire::signed_header(head);
    let signed = signed.map_err(|error| FrameRefused::new("BAD_FRAME", &error))?;
    let (Some(signed), Some(feed)) = (signed, charters.feed(claim.feed)) else {
        return Ok(None);
    };
    let header = signed
        .verify(&charters.consortium(), &feed.key)
        .map_err(|error| FrameRefused::new(error.code(), &error))?;
    let shown = (header.header().feed, header.header().sequence, header.id());
    if shown != (claim.feed, claim.sequence, claim.id) {
        return Err(FrameRefused::new(
            "BAD_FRAME",
            &"expected the header of the head",
        ));
    }
    Ok(Some(header))
}
