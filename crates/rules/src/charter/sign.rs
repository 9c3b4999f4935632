//! Signatures of a charter version, and whether they suffice: at least k groups of the previous
//! version and of the new one must sign, each key counted once.

use crate::text::FileError;
use interlock_record::{
    Digest, Domain, MemberId, PublicKey, Signature, SigningKey, saturating_u32,
};
use serde::{Deserialize, Serialize};

use super::{Charter, NotASuccessor, Signers, Status, UnreadableCharter};

/// The most signatures of one version that are kept.
pub const MAX_SIGNATURES: usize = 2_048;

/// The kind of key with which a member signs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Role {
    /// Its governance key.
    #[serde(rename = "governance")]
    Governance,
    /// Its recovery key, which signs instead of a governance key that is being replaced.
    #[serde(rename = "recovery")]
    Recovery,
}

impl Role {
    /// The role's name in files.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Governance => "governance",
            Self::Recovery => "recovery",
        }
    }

    /// The role of a name.
    pub fn from_name(name: &str) -> Option<Self> {
        [Self::Governance, Self::Recovery]
            .into_iter()
            .find(|role| role.name() == name)
    }
}

/// One member's signature of a charter version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CharterSignature {
    /// Who signed.
    pub member: MemberId,
    /// With which of its keys.
    pub role: Role,
    /// The public half of that key.
    pub key: PublicKey,
    /// Ed25519 over `"interlock/charter/v1" || 0x00 ||` the document's bytes.
    pub signature: Signature,
}

impl CharterSignature {
    /// Signs a charter's document.
    pub fn new(member: MemberId, role: Role, key: &SigningKey, document: &str) -> Self {
        let signature = key.sign(Domain::Charter, document.as_bytes());
        Self {
            member,
            role,
            key: key.public(),
            signature,
        }
    }

    /// Whether it is that key's signature of the document.
    pub fn is_valid(&self, document: &str) -> bool {
        self.key
            .verify(Domain::Charter, document.as_bytes(), &self.signature)
            .is_ok()
    }

    /// Who made it.
    pub const fn signer(&self) -> SignerKey {
        SignerKey {
            member: self.member,
            role: self.role,
            key: self.key,
        }
    }
}

/// A key with which a member signs charter versions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SignerKey {
    /// The member.
    pub member: MemberId,
    /// The kind of key.
    pub role: Role,
    /// The public key.
    pub key: PublicKey,
}

impl SignerKey {
    /// Whether its signature of `next` counts towards either quorum.
    pub fn counts(&self, previous: &Charter, next: &Charter) -> bool {
        [previous, next]
            .into_iter()
            .any(|of| self.group_in(of, previous, next).is_some())
    }

    /// The group of `of`, which is one of the two versions, for which it can sign `next`.
    pub(super) fn group_in<'a>(
        &self,
        of: &'a Charter,
        previous: &Charter,
        next: &Charter,
    ) -> Option<&'a str> {
        let member = of
            .members
            .get(&self.member)
            .filter(|it| it.status == Status::Active)?;
        let key = |charter: &Charter| {
            charter
                .members
                .get(&self.member)
                .and_then(|it| it.governance_key)
        };
        let named = match self.role {
            Role::Governance => member.governance_key,
            // A recovery key may sign only a version that replaces the governance key; that version
            // may change other things too.
            Role::Recovery if of.version == previous.version && key(next) != key(previous) => {
                member.recovery_key
            }
            Role::Recovery => None,
        };
        (named == Some(self.key)).then_some(member.group.as_str())
    }
}

/// A charter version as nodes exchange it: the document and its signatures.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SignedCharter {
    /// The document's text, exactly as it was signed.
    pub document: String,
    /// The signatures.
    #[serde(default)]
    pub signatures: Vec<CharterSignature>,
}

/// Which groups' signatures are missing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("version {version}: signed by {have} of the {need} groups that are needed of version {of}")]
pub struct MissingSignatures {
    /// The version that is not signed by enough.
    pub version: u32,
    /// The version whose groups are counted.
    pub of: u32,
    /// How many groups have signed.
    pub have: u32,
    /// How many are needed.
    pub need: u32,
}

/// Why a charter version is refused. Nothing has changed.
#[derive(Debug, thiserror::Error)]
pub enum BadCharter {
    /// The document is not a charter.
    #[error(transparent)]
    Document(#[from] FileError),
    /// A quorum has signed it, but this program does not know its rules.
    #[error(transparent)]
    Unreadable(#[from] UnreadableCharter),
    /// The version before it is not known here.
    #[error("the version before it, {0}, is not known here: versions must be consecutive")]
    UnknownPrevious(Digest),
    /// It may not follow the version that it names.
    #[error(transparent)]
    NotASuccessor(#[from] NotASuccessor),
    /// Too few groups have signed it.
    #[error(transparent)]
    Unsigned(#[from] MissingSignatures),
    /// There are too many signatures, versions or rivals.
    #[error("expected at most {most} {what}")]
    TooMany {
        /// Of what.
        what: &'static str,
        /// How many there may be.
        most: usize,
    },
}

impl BadCharter {
    /// The error's stable name for programs.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Document(_) => "BAD_CHARTER",
            Self::Unreadable(_) => "UNREADABLE_CHARTER",
            Self::UnknownPrevious(_) => "UNKNOWN_PREVIOUS",
            Self::NotASuccessor(_) => "NOT_A_SUCCESSOR",
            Self::Unsigned(_) => "UNSIGNED",
            Self::TooMany { .. } => "TOO_MANY",
        }
    }
}

/// Checks that enough groups have signed `next`, of the version before it and of its own.
///
/// # Errors
/// [`MissingSignatures`] where they have not.
pub(super) fn check(
    previous: &Charter,
    next: &Charter,
    signatures: &[CharterSignature],
) -> Result<(), MissingSignatures> {
    match Signers::of(previous, next, signatures)
        .iter()
        .find(|it| !it.suffice())
    {
        None => Ok(()),
        Some(short) => Err(MissingSignatures {
            version: next.version,
            of: short.of_version,
            have: saturating_u32(short.signed.len()),
            need: short.needed,
        }),
    }
}
