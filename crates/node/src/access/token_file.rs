//! The format of the tokens file, in which the nodes of a cluster also exchange their tokens.
//!
//! Marks and some roles are stored in comment lines. The other nodes of a cluster parse this text during a
//! rolling upgrade, and refuse an unknown key or role.

use anyhow::ensure;
use interlock_rules::text::check_toml_limits;
use serde::{Deserialize, Serialize};

const VERSION: u32 = 1;
const HEADER: &str =
    "# Tokens of the API. `interlock token` changes this file while the node runs.\n";
/// The roles that are stored in comment lines.
const NEWER_ROLES: &[&str] = &["DISCLOSE", "AUDIT", "PROTECT"];

/// Who holds a token, according to its mark.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Holder {
    /// The token has no mark.
    #[default]
    Unmarked,
    /// A program.
    Backend,
    /// The person with this name.
    Person(String),
}

impl Holder {
    /// From the API's fields `backend` and `person`.
    pub fn new(backend: bool, person: &str) -> Self {
        match (backend, person) {
            (false, "") => Self::Unmarked,
            (true, "") => Self::Backend,
            (_, person) => Self::Person(person.to_owned()),
        }
    }

    /// The API's fields `backend` and `person`.
    pub(super) fn fields(&self) -> (bool, String) {
        match self {
            Self::Unmarked => (false, String::new()),
            Self::Backend => (true, String::new()),
            Self::Person(name) => (false, name.clone()),
        }
    }
}

/// A token as the file has it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct TokenRow {
    pub id: String,
    pub name: String,
    pub roles: Vec<String>,
    /// The hash of its text.
    pub sha256: String,
    pub created_at: String,
    pub expires_at: Option<String>,
    #[serde(default)]
    pub calls_per_second: u32,
    #[serde(default)]
    pub streams: u32,
    #[serde(skip)]
    pub holder: Holder,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct TokenFile {
    version: u32,
    #[serde(default)]
    token: Vec<TokenRow>,
}

impl TokenRow {
    /// Equality, but for the mark and for the order of the roles, which the file does not keep.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        let normalised = |row: &Self| {
            let mut row = Self {
                holder: Holder::Unmarked,
                ..row.clone()
            };
            row.roles.sort();
            row
        };
        normalised(self) == normalised(other)
    }

    fn grant_line(&self, role: &str) -> String {
        format!("#:grant {role} {} {}", self.name, self.id)
    }

    fn backend_line(&self) -> String {
        format!("#:backend {} {}", self.name, self.id)
    }

    /// The rest of the line is the person's name.
    fn person_prefix(&self) -> String {
        format!("#:person {} {} ", self.name, self.id)
    }
}

pub(super) fn parse(text: &str) -> anyhow::Result<Vec<TokenRow>> {
    check_toml_limits("", text)
        .map_err(|error| anyhow::anyhow!("line {}: {}", error.line, error.message))?;

    let TokenFile { version, mut token } = toml::from_str(text)?;
    ensure!(
        version == VERSION,
        "expected version {VERSION}, got {version}: it was written by a newer program"
    );
    let comments: Vec<&str> = text.lines().filter(|line| line.starts_with("#:")).collect();
    for row in &mut token {
        for &role in NEWER_ROLES {
            if comments.contains(&&*row.grant_line(role)) {
                row.roles.push(role.to_owned());
            }
        }
        let prefix = row.person_prefix();
        let person = comments.iter().find_map(|line| line.strip_prefix(&prefix));
        row.holder = Holder::new(
            comments.contains(&&*row.backend_line()),
            person.unwrap_or(""),
        );
    }
    Ok(token)
}

pub(super) fn to_text(mut token: Vec<TokenRow>) -> anyhow::Result<String> {
    let mut text = HEADER.to_owned();
    for row in &mut token {
        let newer: Vec<_> = row
            .roles
            .extract_if(.., |it| NEWER_ROLES.contains(&it.as_str()))
            .collect();
        let mark = match &row.holder {
            Holder::Unmarked => None,
            Holder::Backend => Some(row.backend_line()),
            Holder::Person(name) => Some(row.person_prefix() + name),
        };
        text.extend(
            newer
                .iter()
                .map(|role| row.grant_line(role))
                .chain(mark)
                .map(|it| it + "\n"),
        );
    }
    Ok(text
        + &toml::to_string(&TokenFile {
            version: VERSION,
            token,
        })?)
}
