//! A member on the command line: `ID=ADDRESS=PUBLICKEY[,group=G][,quota=N/WINDOW]...`.

use std::fmt;
use std::path::Path;
use std::str::FromStr;

use interlock_record::{MemberId, PublicKey, Span};
use serde::{Deserialize, Serialize};

use crate::exit::Failure;
use crate::file::read_toml_text;
use crate::public_key;

const FIRST_FEED: u32 = 1;
const EXPECTED: &str = "ID=HOST:PORT=PUBLICKEY[,group=GROUP][,name=NAME][,contact=TEXT][,borrower_contact=TEXT][,quota=FLAGS/WINDOW|none][,governance=KEY][,recovery=KEY]";

/// A member as a first charter writes it, with its first feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MemberLine {
    /// The member's id.
    pub id: MemberId,
    /// Its name for people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Its group of affiliated companies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// How other members reach it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contact: Option<String>,
    /// How borrowers reach it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub borrower_contact: Option<String>,
    address: String,
    /// The key with which it signs charter versions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub governance_key: Option<PublicKey>,
    /// The key that can sign only a version that replaces the governance key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recovery_key: Option<PublicKey>,
    feed: [FeedLine; 1],
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct FeedLine {
    number: u32,
    key: PublicKey,
    #[serde(skip_serializing_if = "Option::is_none")]
    quota: Option<QuotaLine>,
}

/// A feed's quota: `FLAGS/WINDOW`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct QuotaLine {
    /// How many flags it allows.
    pub flags: u64,
    /// Within how long.
    pub window: Span,
}

impl QuotaLine {
    /// The quota of a new feed for which none is stated.
    pub const DEFAULT: Self = Self {
        flags: 500,
        window: Span::from_secs(3_600),
    };

    /// Reads `FLAGS/WINDOW` or `none`.
    ///
    /// # Errors
    /// When it is neither.
    pub fn or_none(text: &str) -> Result<Option<Self>, String> {
        if text == "none" {
            return Ok(None);
        }
        text.parse().map(Some)
    }
}

impl MemberLine {
    /// A member with its first feed's key and the default quota.
    pub const fn new(id: MemberId, address: String, key: PublicKey) -> Self {
        Self {
            id,
            name: None,
            group: None,
            contact: None,
            borrower_contact: None,
            address,
            governance_key: None,
            recovery_key: None,
            feed: [FeedLine {
                number: FIRST_FEED,
                key,
                quota: Some(QuotaLine::DEFAULT),
            }],
        }
    }

    /// Reads the file that `interlock init` writes for the founder.
    ///
    /// # Errors
    /// When it cannot be read, or is another kind of file.
    pub fn read(file: &Path) -> anyhow::Result<Self> {
        let text = read_toml_text(file)?;
        toml::from_str(&text).map_err(|error| {
            // The whole error would quote a line, and the file may be a secret key.
            let before = error
                .span()
                .and_then(|span| text.get(..span.start))
                .unwrap_or_default();
            let why = format!(
                "{}:{}: expected the .member file that `interlock init` wrote, unchanged: {}",
                file.display(),
                before.split('\n').count(),
                error.message()
            );
            Failure::bad_input(why).into()
        })
    }

    /// Sets the quota of its first feed.
    pub fn set_quota(&mut self, quota: QuotaLine) {
        self.feed[0].quota = Some(quota);
    }
}

/// As `charter init` and `propose` take it.
impl fmt::Display for MemberLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [FeedLine { key, quota, .. }] = &self.feed;
        write!(f, "{}={}={key}", self.id, self.address)?;
        for (name, text) in [
            ("name", &self.name),
            ("group", &self.group),
            ("contact", &self.contact),
            ("borrower_contact", &self.borrower_contact),
        ] {
            if let Some(text) = text {
                write!(f, ",{name}={text}")?;
            }
        }
        for (name, key) in [
            ("governance", self.governance_key),
            ("recovery", self.recovery_key),
        ] {
            if let Some(key) = key {
                write!(f, ",{name}={key}")?;
            }
        }
        match quota {
            Some(quota) => write!(f, ",quota={quota}"),
            None => f.write_str(",quota=none"),
        }
    }
}

impl FromStr for MemberLine {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut parts = text.split(',');
        let head: Vec<&str> = parts.next().unwrap_or_default().split('=').collect();
        let [id, address, key] = head[..] else {
            return Err(format!("expected {EXPECTED}, got {text:?}"));
        };
        let key = public_key::parse(key)?;
        let id = id.parse().map_err(|error| format!("{error}"))?;
        let mut member = Self::new(id, address.to_owned(), key);
        for part in parts {
            match part.split_once('=') {
                Some(("name", name)) => member.name = Some(name.to_owned()),
                Some(("group", group)) => member.group = Some(group.to_owned()),
                Some(("contact", contact)) => member.contact = Some(contact.to_owned()),
                Some(("borrower_contact", text)) => member.borrower_contact = Some(text.to_owned()),
                Some(("governance", key)) => member.governance_key = Some(public_key::parse(key)?),
                Some(("recovery", key)) => member.recovery_key = Some(public_key::parse(key)?),
                Some(("quota", quota)) => member.feed[0].quota = QuotaLine::or_none(quota)?,
                _ => return Err(format!("expected {EXPECTED}, got {part:?}")),
            }
        }
        Ok(member)
    }
}

impl fmt::Display for QuotaLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.flags, self.window)
    }
}

impl FromStr for QuotaLine {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let quota = text.split_once('/').and_then(|(flags, window)| {
            Some(Self {
                flags: flags.parse().ok()?,
                window: window.parse().ok()?,
            })
        });
        quota.ok_or_else(|| format!("expected a quota like 500/1h, got {text:?}"))
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::SigningKey;

    use super::*;

    fn key() -> PublicKey {
        SigningKey::from_seed([1; 32]).public()
    }

    #[test]
    fn a_member_is_read_with_group_and_quota() {
        let text = format!("acme=127.0.0.1:7001={},group=g,quota=500/1h", key());
        let member: MemberLine = text.parse().expect("it is well formed");
        assert_eq!(
            (member.id.as_str(), member.address.as_str()),
            ("acme", "127.0.0.1:7001")
        );
        assert_eq!(member.group.as_deref(), Some("g"));
        assert_eq!(member.to_string(), text);
        let quota = member.feed[0].quota.as_ref().expect("it has one");
        assert_eq!(
            (quota.flags, quota.window),
            (500, "1h".parse().expect("a span"))
        );
    }

    #[test]
    fn a_member_has_a_quota_unless_it_says_none() {
        for (terms, quota) in [("", Some(QuotaLine::DEFAULT)), (",quota=none", None)] {
            let text = format!("acme=h:1={}{terms}", key());
            let member: MemberLine = text.parse().expect("it is well formed");
            assert_eq!(member.feed[0].quota, quota);
            assert_eq!(member.to_string().parse(), Ok(member));
        }
    }

    #[test]
    fn other_members_are_refused_with_what_was_expected() {
        for (text, expected) in [
            ("acme".to_owned(), "expected ID=HOST:PORT=PUBLICKEY"),
            ("acme=h:1=00".to_owned(), "expected a public key"),
            (format!("a b=h:1={}", key()), "expected a member id"),
            (
                format!("acme=h:1={},quota=5", key()),
                "expected a quota like",
            ),
            (
                format!("acme=h:1={},governance=12", key()),
                "expected a public key",
            ),
            (
                format!("acme=h:1={},colour=red", key()),
                "got \"colour=red\"",
            ),
        ] {
            let error = text.parse::<MemberLine>().expect_err(&text);
            assert!(error.contains(expected), "{error}");
        }
    }
}
