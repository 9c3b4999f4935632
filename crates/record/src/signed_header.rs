//! Headers with their signatures, without the bodies: they prove what a feed's key has signed.

use crate::{
    ConsortiumId, FeedId, Header, PublicKey, RecordError, RecordId, Signature, VerifiedRecord,
    record_id, verify_header,
};

/// A header and its signature, as they were sent. Nothing in them has been checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SignedHeader {
    /// The header's bytes, as they were signed.
    pub header: Vec<u8>,
    /// The signature over the header.
    pub signature: Signature,
}

/// A header that its feed's key signed. Only [`SignedHeader::verify`] and a [`VerifiedRecord`] make
/// one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VerifiedHeader {
    id: RecordId,
    header: Header,
    signed: SignedHeader,
}

impl SignedHeader {
    /// The feed whose key must have signed the header.
    ///
    /// # Errors
    /// As [`Header::decode`].
    pub fn feed(&self) -> Result<FeedId, RecordError> {
        Ok(Header::decode(&self.header)?.feed)
    }

    /// Checks the header's form, its consortium and its signature.
    ///
    /// # Errors
    /// [`RecordError`] with the first thing that is wrong.
    pub fn verify(
        self,
        consortium: &ConsortiumId,
        key: &PublicKey,
    ) -> Result<VerifiedHeader, RecordError> {
        let header = verify_header(&self.header, &self.signature, consortium, key)?;
        Ok(VerifiedHeader {
            id: record_id(&self.header),
            header,
            signed: self,
        })
    }
}

impl VerifiedHeader {
    /// The record's id.
    pub const fn id(&self) -> RecordId {
        self.id
    }

    /// The decoded header.
    pub const fn header(&self) -> &Header {
        &self.header
    }

    /// The header as it was sent.
    pub const fn signed(&self) -> &SignedHeader {
        &self.signed
    }
}

impl From<&VerifiedRecord> for VerifiedHeader {
    fn from(record: &VerifiedRecord) -> Self {
        let signed = record.signed();
        let signed = SignedHeader {
            header: signed.header.clone(),
            signature: signed.signature,
        };
        Self {
            id: record.id(),
            header: record.header().clone(),
            signed,
        }
    }
}
