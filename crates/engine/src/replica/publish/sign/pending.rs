//! The batch being signed, as stored beside a signer with a memory: after a crash this node must
//! request exactly the same record again, since the signer signs no other with that sequence
//! number.

use interlock_record::{
    Digest, FeedHead, PendingRequest, SALT_BYTES, Signature, SignedRecord, SigningFailed,
    StatementId, SubjectTag, UnsignedRecord, VerifiedRecord, verify,
};
use interlock_types::audit::AuditFacts;
use prost::Message;

use crate::ledger::rows::OutcomeRow;
use crate::local::Actor;
use crate::replica::publish::attestation::Attestation;
use crate::replica::publish::pack::Caller;
use crate::replica::publish::sign::{PendingSignature, SigningBatch};
use crate::replica::publish::skip::{AnswerTarget, SkippedStatement};
use crate::replica::publish::{Publisher, SaltedStatement};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{IdempotencyKey, StatementOutcome};

/// A batch, and the record that is requested next.
#[derive(Clone, PartialEq, Message)]
struct StoredBatch {
    #[prost(message, repeated, tag = "1")]
    callers: Vec<StoredCaller>,
    /// Records that are signed already.
    #[prost(bytes = "vec", repeated, tag = "2")]
    sealed: Vec<Vec<u8>>,
    /// `interlock.record.v1.Record`, its signature zeros.
    #[prost(bytes = "vec", tag = "3")]
    record: Vec<u8>,
    #[prost(message, repeated, tag = "4")]
    rest: Vec<StoredBody>,
    #[prost(message, repeated, tag = "5")]
    cases: Vec<StoredSalted>,
    /// The effect and the approval, for the audit entries.
    #[prost(message, optional, tag = "6")]
    context: Option<AuditFacts>,
}

#[derive(Clone, PartialEq, Message)]
struct StoredCaller {
    #[prost(uint64, tag = "1")]
    statements: u64,
    #[prost(message, optional, tag = "2")]
    request: Option<StoredRequest>,
    #[prost(message, repeated, tag = "3")]
    attestations: Vec<StoredAttestation>,
    #[prost(message, repeated, tag = "4")]
    skipped: Vec<StoredSkipped>,
}

#[derive(Clone, PartialEq, Message)]
struct StoredSkipped {
    #[prost(message, required, tag = "1")]
    outcome: OutcomeRow,
    /// The statement that the answer names in its place, or the place of another of the request.
    #[prost(bytes = "vec", tag = "2")]
    about: Vec<u8>,
    #[prost(uint64, optional, tag = "3")]
    other: Option<u64>,
}

#[derive(Clone, PartialEq, Message)]
struct StoredRequest {
    #[prost(string, tag = "1")]
    key: String,
    #[prost(bytes = "vec", tag = "2")]
    digest: Vec<u8>,
    #[prost(uint32, repeated, tag = "3")]
    unknown: Vec<u32>,
}

#[derive(Clone, PartialEq, Message)]
struct StoredAttestation {
    #[prost(string, tag = "1")]
    by: String,
    #[prost(string, tag = "2")]
    why: String,
    #[prost(uint32, optional, tag = "3")]
    uid: Option<u32>,
    #[prost(string, tag = "4")]
    act: String,
    #[prost(bytes = "vec", tag = "5")]
    subject: Vec<u8>,
    #[prost(string, tag = "6")]
    detail: String,
    #[prost(uint32, tag = "7")]
    index: u32,
    #[prost(string, optional, tag = "8")]
    person: Option<String>,
}

#[derive(Clone, PartialEq, Message)]
struct StoredBody {
    #[prost(message, repeated, tag = "1")]
    statements: Vec<StoredSalted>,
}

/// A statement, or its sealed case number, with the statement's salt.
#[derive(Clone, PartialEq, Message)]
struct StoredSalted {
    #[prost(bytes = "vec", tag = "1")]
    salt: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    bytes: Vec<u8>,
}

impl SigningBatch {
    /// Encodes all that is needed to resume the batch, where `record` is requested next.
    pub(super) fn write(
        &self,
        record: &UnsignedRecord,
        attestations: &[Attestation],
        context: &AuditFacts,
    ) -> Vec<u8> {
        let (header, body) = record.parts();
        let record = SignedRecord {
            header: header.to_vec(),
            signature: Signature([0; 64]),
            body: body.to_vec(),
        };
        let cases = self.cases.iter().map(|(salt, sealed)| StoredSalted {
            salt: salt.to_vec(),
            bytes: sealed.clone(),
        });

        let kept = StoredBatch {
            callers: self
                .callers
                .iter()
                .map(|caller| write_caller(caller, attestations))
                .collect(),
            sealed: self
                .sealed
                .iter()
                .map(|record| record.signed().encode())
                .collect(),
            record: record.encode(),
            rest: self.rest.iter().map(|body| write_body(body)).collect(),
            cases: cases.collect(),
            context: (!attestations.is_empty()).then(|| context.clone()),
        };
        kept.encode_to_vec()
    }
}

fn write_caller(caller: &Caller, attestations: &[Attestation]) -> StoredCaller {
    let attestations = attestations.iter().filter(|it| it.number == caller.number);
    StoredCaller {
        statements: caller.statements as u64,
        request: caller.request.as_ref().map(|request| StoredRequest {
            key: request.stored_key().to_owned(),
            digest: request.digest.to_vec(),
            unknown: request.unknown.clone(),
        }),
        attestations: attestations
            .map(|it| StoredAttestation {
                by: it.person.by().to_owned(),
                why: it.person.why().to_owned(),
                uid: it.person.uid(),
                act: it.act.clone(),
                subject: it.subject.map_or_default(SubjectTag::to_vec),
                detail: it.detail.clone(),
                index: it.index,
                person: it.person.person.clone(),
            })
            .collect(),
        skipped: caller.skipped.iter().filter_map(write_skipped).collect(),
    }
}

fn write_skipped(
    SkippedStatement {
        index,
        about,
        outcome,
    }: &SkippedStatement,
) -> Option<StoredSkipped> {
    let (about, other) = match about {
        AnswerTarget::Nothing => (Vec::new(), None),
        AnswerTarget::Statement(id) => (id.to_vec(), None),
        AnswerTarget::Other(other) => (Vec::new(), Some(*other as u64)),
    };
    Some(StoredSkipped {
        outcome: outcome.row(*index)?,
        about,
        other,
    })
}

fn read_skipped(
    StoredSkipped {
        outcome,
        about,
        other,
    }: StoredSkipped,
) -> Option<SkippedStatement> {
    let about = match (StatementId::from_slice(&about), other) {
        (Some(id), _) => AnswerTarget::Statement(id),
        (None, Some(other)) => AnswerTarget::Other(usize::try_from(other).ok()?),
        (None, None) => AnswerTarget::Nothing,
    };
    let index = outcome.index as usize;
    Some(SkippedStatement {
        index,
        about,
        outcome: StatementOutcome::of_row(&outcome),
    })
}

fn write_body(body: &[SaltedStatement]) -> StoredBody {
    let statements = body.iter().map(|(salt, statement)| StoredSalted {
        salt: salt.to_vec(),
        bytes: statement.clone(),
    });
    StoredBody {
        statements: statements.collect(),
    }
}

impl Publisher {
    /// Restores the batch that was interrupted, if the feed has not grown since.
    pub(crate) fn restore_pending(&mut self, feeds: &Feeds) {
        let Some(stored) = self.signer.pending_request().map(PendingRequest::load) else {
            return;
        };
        let head = feeds.heads.state(feeds.own);
        self.pending = (!stored.is_empty())
            .then(|| self.read(&stored, head, feeds))
            .flatten();
    }

    fn read(&self, kept: &[u8], mut head: FeedHead, feeds: &Feeds) -> Option<PendingSignature> {
        let StoredBatch {
            callers,
            sealed,
            record,
            rest,
            cases,
            context,
        } = StoredBatch::decode(kept).ok()?;

        let consortium = feeds.charters.consortium();
        let key = self.signer.public();
        let mut records: Vec<VerifiedRecord> = Vec::with_capacity(sealed.len());
        for bytes in sealed {
            let record = verify(SignedRecord::decode(&bytes).ok()?, &consortium, &key).ok()?;
            head = head.next(&record).ok()?;
            records.push(record);
        }

        let SignedRecord { header, body, .. } = SignedRecord::decode(&record).ok()?;
        let record = UnsignedRecord::from_parts(header, body).ok()?;
        let next = record.header();
        if next.feed != feeds.own || next.previous != head.id || next.sequence != head.sequence + 1
        {
            return None;
        }
        let read_body = |body: StoredBody| body.statements.into_iter().map(read_salted).collect();
        let rest = rest.into_iter().map(read_body).collect::<Option<_>>()?;

        let mut callers_of_batch = Vec::new();
        let mut attestations = Vec::new();
        // These callers are gone: use numbers that no new request gets.
        for (number, caller) in (0..u64::MAX).rev().zip(callers) {
            attestations.extend(
                caller
                    .attestations
                    .into_iter()
                    .map(|it| read_attestation(number, it)),
            );
            callers_of_batch.push(Caller {
                number,
                statements: usize::try_from(caller.statements).ok()?,
                request: caller.request.and_then(|request| {
                    let digest = Digest::from_slice(&request.digest)?;
                    Some(IdempotencyKey {
                        unknown: request.unknown,
                        ..IdempotencyKey::new(request.key, digest)
                    })
                }),
                skipped: caller
                    .skipped
                    .into_iter()
                    .filter_map(read_skipped)
                    .collect(),
            });
        }

        let cases = cases.into_iter().filter_map(read_salted).collect();
        let batch = SigningBatch {
            callers: callers_of_batch,
            cases,
            head,
            sealed: records,
            rest,
        };
        let why =
            SigningFailed::Unanswered("this node ended before there was an answer".to_owned());
        Some(PendingSignature {
            record,
            why,
            batch,
            attestations,
            context: context.unwrap_or_default(),
        })
    }
}

fn read_salted(stored: StoredSalted) -> Option<([u8; SALT_BYTES], Vec<u8>)> {
    Some((stored.salt.try_into().ok()?, stored.bytes))
}

fn read_attestation(number: u64, kept: StoredAttestation) -> Attestation {
    let mut person = Actor::from_stored(kept.by, kept.why, kept.uid);
    person.person = kept.person;
    Attestation {
        number,
        index: kept.index,
        person,
        act: kept.act,
        subject: SubjectTag::from_slice(&kept.subject),
        detail: kept.detail,
    }
}
