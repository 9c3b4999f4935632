//! Whether a running node has all that the other members have.

use std::fmt;

use interlock_client::Remarks;
use interlock_node::Config;
use interlock_wire::v1;
use serde::Serialize;

use super::files::NodeFiles;
use crate::connection::node_of;
use crate::wording::{Word, counted, printable};

/// What a running node still lacks.
#[derive(Debug, Serialize)]
pub struct Level {
    /// Why it does not sign yet; none: it does.
    not_signing: Option<String>,
    /// How many other members its charter has.
    other_members: usize,
    /// Members that it does not reach.
    not_reached: Vec<NotReached>,
    /// Members that do not reach it.
    not_heard: Vec<String>,
    /// Records that other members have.
    records_behind: u64,
    /// Statements whose content it still fetches.
    missing_statements: u64,
    /// How many of those no reachable member has.
    unavailable_statements: u64,
    /// Records that it has.
    records: u64,
    /// Where the charter has this node.
    #[serde(skip)]
    address: String,
    /// The command that says more.
    #[serde(skip)]
    doctor: String,
}

/// A member that the node does not reach.
#[derive(Debug, Serialize)]
struct NotReached {
    member: String,
    address: String,
    error: String,
}

/// Asks the node of this configuration, which the charter has at `address`; none: it does not run.
pub(super) async fn level(
    config: &Config,
    files: &NodeFiles,
    address: &str,
    word: Word,
) -> anyhow::Result<Option<Level>> {
    let Some(node) = node_of(config).await? else {
        return Ok(None);
    };

    let status = node.call(&v1::GetStatusRequest {}).await?;
    let peers = node.call(&v1::ListPeersRequest {}).await?.peers;
    let members = || peers.iter().filter(|peer| !peer.has_left);
    let not_reached = members()
        .filter(|peer| !peer.dialled)
        .map(|peer| NotReached {
            member: peer.member.clone(),
            address: peer.address.clone(),
            error: word(&Remarks::single(
                &peer.last_error,
                peer.last_error_diagnostic.as_ref(),
            )),
        });
    let diagnostic = status.not_signing_diagnostic.as_ref();
    let not_signing = word(&Remarks::single(&status.not_signing, diagnostic));

    Ok(Some(Level {
        not_signing: Some(not_signing).filter(|why| !why.is_empty()),
        other_members: members().count(),
        not_reached: not_reached.collect(),
        not_heard: members()
            .filter(|it| !it.heard)
            .map(|it| it.member.clone())
            .collect(),
        records_behind: peers
            .iter()
            .map(|peer| peer.behind_records)
            .max()
            .unwrap_or(0),
        missing_statements: status.missing_statements,
        unavailable_statements: status.unavailable_statements,
        records: status.records,
        address: address.to_owned(),
        doctor: files.doctor_command(),
    }))
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.has_all() {
            write!(
                f,
                "catches up: it lacks {} and the content of {}",
                counted(self.records_behind, "record"),
                counted(self.missing_statements, "statement")
            )?;
        } else if self.is_isolated() {
            write!(
                f,
                "is not connected to another member, so it may lack records"
            )?;
        } else if self.is_level() && self.other_members == 0 {
            write!(
                f,
                "has caught up, as the only member in its charter, and signs"
            )?;
        } else if self.is_level() {
            write!(f, "has caught up with the other members, and signs")?;
        } else {
            write!(f, "has what the other members have, and does not sign yet")?;
        }
        let trouble = self.trouble();
        trouble.iter().try_for_each(|line| write!(f, "\n{line}"))
    }
}

impl Level {
    const fn has_all(&self) -> bool {
        self.records_behind == 0 && self.missing_statements <= self.unavailable_statements
    }

    /// How far the catch-up has come; `None` if nothing is missing.
    pub fn progress(&self) -> Option<String> {
        let total = self.records.saturating_add(self.records_behind);
        let percent = u128::from(self.records) * 100 / u128::from(total.max(1));
        let missing = counted(self.missing_statements, "statement");
        (!self.has_all()).then(|| {
            format!(
                "catching up: {} of {total} records ({percent}%), {missing} to fetch or confirm",
                self.records
            )
        })
    }

    /// Whether there are other members, but none that could announce what this node lacks.
    const fn is_isolated(&self) -> bool {
        self.other_members > 0 && self.not_heard.len() == self.other_members
    }

    /// Whether the node has caught up, and signs.
    pub const fn is_level(&self) -> bool {
        self.not_signing.is_none() && self.has_all() && !self.is_isolated()
    }

    /// What keeps the node from being level, or may do so later; one line each.
    fn trouble(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(why) = &self.not_signing {
            lines.push(format!("it does not sign yet: {}", printable(why)));
        }
        if self.unavailable_statements > 0 {
            let missing = counted(self.unavailable_statements, "statement");
            lines.push(format!(
                "no reachable member has the content of {missing}: it keeps asking"
            ));
        }
        for NotReached {
            member,
            address,
            error,
        } in &self.not_reached
        {
            lines.push(format!(
                "it does not reach {member} at {address}: {}",
                printable(error)
            ));
        }
        if !self.not_heard.is_empty() {
            lines.push(format!(
                "not connected to it yet: {}. If that lasts, {} cannot be reached from there: mostly a firewall, or not the address of this machine",
                self.not_heard.join(", "),
                self.address
            ));
        }
        if !(self.not_reached.is_empty() && self.not_heard.is_empty()) {
            lines.push(format!("more about that: {}", self.doctor));
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_cannot_reach_the_node_is_named_with_its_address() {
        let level = Level {
            not_signing: None,
            other_members: 2,
            not_reached: Vec::new(),
            not_heard: vec!["acme".to_owned()],
            records_behind: 0,
            missing_statements: 0,
            unavailable_statements: 0,
            records: 0,
            address: "10.0.0.2:7100".to_owned(),
            doctor: "interlock node doctor --config bolt/node.toml".to_owned(),
        };
        let text = level.to_string();
        for said in [
            "has caught up",
            "not connected to it yet: acme",
            "10.0.0.2:7100",
            "doctor",
        ] {
            assert!(text.contains(said), "{said}: {text}");
        }
        assert_eq!(level.progress(), None);
        let level = Level {
            records: 250,
            records_behind: 750,
            missing_statements: 1,
            ..level
        };
        let progress = "catching up: 250 of 1000 records (25%), 1 statement to fetch or confirm";
        assert_eq!(level.progress().as_deref(), Some(progress));
        let level = Level {
            records: 0,
            records_behind: 0,
            missing_statements: 0,
            ..level
        };
        let waiting = Level {
            not_signing: Some("it asks the others".to_owned()),
            ..level
        };
        let text = waiting.to_string();
        assert!(
            text.contains("does not sign yet: it asks the others"),
            "{text}"
        );
        assert!(
            !text.contains("has caught up") && !text.contains("0 records"),
            "{text}"
        );
    }
}
