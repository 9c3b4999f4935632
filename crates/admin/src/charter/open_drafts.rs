//! The published drafts that a node knows, and the state of their votes.

use std::fmt;

use interlock_client::view::time;
use interlock_client::{Client, Error};
use interlock_record::hex;
use interlock_rules::charter::{Charter, Signers};
use interlock_rules::text::FileError;
use interlock_wire::v1;
use serde::Serialize;

use super::draft_name::HashPrefix;
use super::late::late_option;
use super::signers::abridged;
use crate::exit::Failure;
use crate::times::LocalTime;
use crate::wording::{Say, printable, short};

/// Every member's open drafts.
#[derive(Debug, Default, Serialize)]
pub struct OpenDrafts {
    /// The node's own member.
    pub member: String,
    /// The drafts that can still be applied.
    pub drafts: Vec<OpenDraft>,
    /// This node's drafts that another version has overtaken.
    pub overtaken_drafts: Vec<OpenDraft>,
    /// Why the list may be incomplete.
    #[serde(flatten)]
    pub problems: DeliveryProblems,
}

/// The members with which the node cannot exchange drafts.
#[derive(Debug, Clone, Default, Serialize)]
pub struct DeliveryProblems {
    /// The members that the node does not reach.
    pub unreachable_members: Vec<String>,
    members_with_unreadable_drafts: Vec<String>,
}

/// A draft as one member has published it. The fields are those of [`v1::CharterDraft`].
#[derive(Debug, Clone, Serialize)]
pub struct OpenDraft {
    /// The version that it would become.
    pub version: u32,
    /// Its hash, in hexadecimal.
    pub hash: String,
    /// The member that has published it.
    pub proposer: String,
    /// Whether that is the node's own member.
    pub own: bool,
    /// When nodes drop it.
    pub expires_at: Option<LocalTime>,
    /// The members that have signed it.
    pub signers: Vec<String>,
    /// The progress towards each quorum.
    pub signed: Vec<Signers>,
    awaits_signature: bool,
    /// Whether this member's vote has not reached the proposer yet.
    pub vote_undelivered: bool,
    /// The hashes of competing drafts that this member's group has signed.
    pub signed_rivals: Vec<String>,
    /// Its hash, as requests need it.
    #[serde(skip)]
    pub hash_bytes: Vec<u8>,
    /// Its text.
    #[serde(skip)]
    pub document: String,
    /// The signatures that this node has.
    #[serde(skip)]
    pub signatures: Vec<v1::CharterSignature>,
}

impl OpenDrafts {
    /// Asks a node.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn fetch(node: &Client) -> Result<Self, Error> {
        let listed = node.call(&v1::ListDraftsRequest {}).await?;
        Ok(Self {
            member: listed.member,
            drafts: listed.drafts.into_iter().map(OpenDraft::from).collect(),
            overtaken_drafts: listed
                .overtaken_drafts
                .into_iter()
                .map(OpenDraft::from)
                .collect(),
            problems: DeliveryProblems {
                unreachable_members: listed.unreachable_members,
                members_with_unreadable_drafts: listed.members_with_unreadable_drafts,
            },
        })
    }

    /// The draft with this document. If several members have published it, prefers this node's.
    pub fn with_document(&self, document: &str) -> Option<&OpenDraft> {
        self.drafts
            .iter()
            .filter(|it| it.document == document)
            .min_by_key(|it| !it.own)
    }

    /// The only draft whose hash begins with `prefix`.
    ///
    /// # Errors
    /// When there is none, or there are several.
    pub fn find(&self, prefix: &HashPrefix) -> Result<&OpenDraft, Failure> {
        let matching = || self.drafts.iter().filter(|it| prefix.matches(&it.hash));
        let draft = matching().min_by_key(|it| !it.own).ok_or_else(|| {
            if let Some(draft) = self
                .overtaken_drafts
                .iter()
                .find(|it| prefix.matches(&it.hash))
            {
                return Failure::bad_input(draft.overtaken_notice());
            }
            Failure::bad_input(format!(
                "no open draft has the hash {prefix}. {}",
                self.why_absent()
            ))
        })?;
        match matching().find(|it| it.hash != draft.hash) {
            None => Ok(draft),
            Some(other) => Err(Failure::bad_input(format!(
                "{prefix} is ambiguous: it matches the drafts {} and {}",
                draft.hash, other.hash
            ))),
        }
    }

    /// The possible reasons why a draft is not listed.
    pub fn why_absent(&self) -> String {
        let mut text = "It may not have arrived yet, have expired, or have been applied, overtaken or withdrawn: see `interlock charter review`".to_owned();
        if !self.problems.unreachable_members.is_empty() {
            text += ". This node cannot reach ";
            text += &names(&self.problems.unreachable_members);
        }
        text
    }
}

impl DeliveryProblems {
    /// Warns that the list of competing drafts may be incomplete.
    /// Returns the members whose drafts this node may not know.
    pub fn warn_of_unseen_drafts(&self, say: Say) -> Vec<String> {
        let mut members = [
            &self.unreachable_members[..],
            &self.members_with_unreadable_drafts,
        ]
        .concat();
        members.sort();
        members.dedup();
        if !members.is_empty() {
            say(&format!(
                "warning: cannot check for competing drafts from {}. Make sure that the signer's group has signed no other draft of this version",
                names(&members)
            ));
        }
        members
    }
}

impl From<v1::CharterDraft> for OpenDraft {
    fn from(draft: v1::CharterDraft) -> Self {
        Self {
            version: draft.version,
            hash: hex(&draft.hash),
            proposer: printable(&draft.proposer),
            own: draft.own,
            expires_at: time(draft.expires_at).map(LocalTime),
            signers: draft.signers,
            signed: draft.quorums.into_iter().map(Signers::from).collect(),
            awaits_signature: draft.awaits_signature,
            vote_undelivered: draft.vote_undelivered,
            signed_rivals: draft.signed_rivals.iter().map(|hash| hex(hash)).collect(),
            hash_bytes: draft.hash,
            document: String::from_utf8_lossy(&draft.document).into_owned(),
            signatures: draft.signatures,
        }
    }
}

impl OpenDraft {
    /// Parses its text.
    ///
    /// # Errors
    /// When it is not a valid charter.
    pub fn charter(&self) -> Result<Charter, FileError> {
        Charter::parse(&format!("draft {}", short(&self.hash)), &self.document)
    }

    pub(super) fn has_quorum(&self) -> bool {
        self.signed.iter().all(Signers::suffice)
    }

    /// What to tell the proposer if another version has overtaken it.
    pub fn overtaken_notice(&self) -> String {
        let hash = short(&self.hash);
        format!(
            "your draft {hash} of version {} was overtaken by another version. Propose its changes again, or dismiss it with `interlock charter withdraw {hash}`",
            self.version
        )
    }

    /// The state of its vote, in words.
    pub fn state(&self) -> &'static str {
        if self.has_quorum() {
            "ready to apply"
        } else if self.awaits_signature {
            "awaits your signature"
        } else if self.vote_undelivered {
            "sending your vote"
        } else {
            "awaits other members"
        }
    }

    /// The members that have signed it, in words.
    pub fn signed_by(&self) -> String {
        names(&self.signers)
    }

    /// What this member does next, as indented lines. `node` is empty, or ` --node ADDRESS`.
    pub fn next_step(&self, node: &str) -> String {
        let hash = short(&self.hash);
        let proposer = &self.proposer;
        match (self.has_quorum(), self.own) {
            (true, true) => {
                let late = self.charter().map_or("", |draft| late_option(None, &draft));
                format!("  interlock charter apply {hash}{late}{node}")
            }
            (true, false) => format!("  {proposer} applies it"),
            (false, _) if self.awaits_signature => format!(
                "  to sign it, save it for the machine with your governance key:\n    interlock charter review {hash} --out v{}.json{node}",
                self.version
            ),
            (false, _) => format!(
                "  {proposer} applies it once it has enough signatures. To follow the vote:\n    interlock charter review{node}"
            ),
        }
    }
}

fn names(members: &[String]) -> String {
    if members.is_empty() {
        "nobody".to_owned()
    } else {
        printable(&abridged(members))
    }
}

impl fmt::Display for DeliveryProblems {
    /// Each problem starts a new line.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (members, problem) in [
            (
                &self.unreachable_members,
                "drafts and votes are delayed until these members are reachable",
            ),
            (
                &self.members_with_unreadable_drafts,
                "this node cannot read a draft from these members, and may need an upgrade",
            ),
        ] {
            if !members.is_empty() {
                write!(f, "\n{problem}: {}", printable(&members.join(", ")))?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_must_match_exactly_one_document() {
        let drafts = [(1, false), (1, true), (2, false)].map(|(last, own)| {
            OpenDraft::from(v1::CharterDraft {
                hash: vec![0xab, 0xcd, last],
                own,
                ..Default::default()
            })
        });
        let open = OpenDrafts {
            drafts: drafts.into(),
            ..OpenDrafts::default()
        };
        let find = |text: &str| {
            let prefix: HashPrefix = text.parse()?;
            open.find(&prefix)
                .map(|draft| draft.own)
                .map_err(|error| error.to_string())
        };
        assert_eq!((find("ABCD01"), find("abcd02")), (Ok(true), Ok(false)));
        for (text, expected) in [
            ("abcd0", "matches the drafts abcd01 and abcd02"),
            ("abce", "no open draft"),
            ("abc", "first 4 digits"),
            ("v2.json", "first 4 digits"),
        ] {
            assert!(
                find(text).is_err_and(|error| error.contains(expected)),
                "{text}"
            );
        }
    }
}
