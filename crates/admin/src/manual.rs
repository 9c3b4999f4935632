//! Pages of the manual, named so that whoever reads a message can open them.

use std::fmt;
use std::path::{Path, PathBuf};

/// A section of the manual.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Section {
    page: &'static str,
    /// Its heading.
    pub heading: &'static str,
}

macro_rules! sections {
    ($($name:ident = $page:literal, $heading:literal;)+) => {
        $(#[doc = $heading]
        pub const $name: Section = Section { page: $page, heading: $heading };)+

        #[cfg(test)]
        const ALL: &[Section] = &[$($name),+];
    };
}

sections! {
    NOT_SIGNING = "guides/troubleshooting.md", "The node does not sign";
    UNPROTECTED = "guides/troubleshooting.md", "You are not fully protected";
    READINESS = "guides/monitoring.md", "Readiness";
    LOST_COMMITS = "guides/troubleshooting.md", "The store has lost commits";
    SILENT_MEMBER = "guides/troubleshooting.md", "A member has stopped reporting";
    REINSTATE = "guides/disputes.md", "Reinstate a loan";
    OUTBOUND_ONLY = "running.md", "Nodes that cannot be dialled";
    NOT_CONNECTED = "guides/troubleshooting.md", "A peer is not connected";
    ABSENT_MEMBERS = "guides/monitoring.md", "Absent members";
    MEMBERS_THAT_LEAVE = "guides/governance.md", "Members that leave";
    CONFIGURATION = "reference/configuration.md", "Node settings";
    PRODUCTION = "guides/production.md", "Go live";
    COUNTER_SETUP = "guides/production.md", "3. Start the counter";
    FIRST_NIGHT = "guides/production.md", "7. Report the first night";
    HELD_RECORDS = "guides/troubleshooting.md", "Accept held records";
    MOVE_A_NODE = "running.md", "Move a node";
    UPGRADE = "guides/upgrade.md", "Upgrade a node";
    LEAVING = "guides/governance.md", "Leave the consortium";
    NEW_PEPPER = "guides/keys.md", "Rotate the pepper";
    CHARTER_FORK = "guides/governance.md", "Conflicting charter versions";
    COUNTER_IN_CHARTER = "guides/upgrade.md", "Switch to a counter";
    COMMON_CHANGES = "guides/governance.md", "Common changes";
    LOST_FEED_KEY = "guides/keys.md", "If the key is lost or stolen";
    WHO_MAY_CALL = "reference/api.md", "Authentication and roles";
    API_TLS = "reference/api.md", "TLS";
    SSO_OUTAGE = "guides/console.md", "When the provider is unavailable";
    SIGNER = "guides/keys.md", "Use an external signer";
    CLUSTER_SETUP = "guides/cluster.md", "Set up a cluster";
    CLUSTER_DATABASE = "guides/cluster.md", "Replication";
    CLUSTER_SNAPSHOTS = "guides/cluster.md", "Open snapshots";
    DATABASE_DURABILITY = "guides/cluster.md", "Durability";
    DATABASE_POOLERS = "guides/cluster.md", "Connections and poolers";
    CLUSTER_BALANCER = "guides/cluster.md", "HAProxy";
    CLUSTER_UPGRADES = "guides/cluster.md", "Upgrades and settings";
    CLUSTER_OUTAGES = "guides/cluster.md", "Outages";
    CLUSTER_LOST_COMMITS = "guides/cluster.md", "Lost commits";
    COUNTER_UNUSABLE = "guides/troubleshooting.md", "The node cannot use the counter";
    COUNTER_SETTINGS = "guides/running-a-counter.md", "Settings";
    COUNTER_INSTANCES = "guides/running-a-counter.md", "Add a second instance";
    COUNTER_GAPS = "guides/running-a-counter.md", "When counts stay partial";
    COUNTER_BUDGETS = "guides/running-a-counter.md", "Budgets";
    COUNTER_OUTAGES = "guides/running-a-counter.md", "Outages";
    TUTORIAL = "tutorial.md", "Tutorial";
    INSTALL = "running.md", "Install";
}

impl Section {
    /// The file that has it.
    pub fn file(self) -> PathBuf {
        directory().join(self.page)
    }
}

impl fmt::Display for Section {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\" in {}", self.heading, self.file().display())
    }
}

/// Where the manual is: beside the installed program, as the packages put it, or in a checkout.
fn directory() -> PathBuf {
    let beside = || {
        let program = std::env::current_exe().ok()?;
        Some(program.parent()?.parent()?.join("share/doc/interlock/docs"))
    };
    let installed = [
        beside(),
        Some(PathBuf::from("/usr/share/doc/interlock/docs")),
    ];
    let is_manual = |directory: &PathBuf| directory.join("guides/troubleshooting.md").exists();
    let found = installed.into_iter().flatten().find(is_manual);
    found.unwrap_or_else(|| Path::new("docs").to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_section_is_in_the_manual() {
        let manual = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs"));
        for Section { page, heading } in ALL {
            let text = std::fs::read_to_string(manual.join(page)).expect("it is there");
            let is_there = |line: &str| line.trim_start_matches('#').trim() == *heading;
            assert!(
                text.lines()
                    .any(|line| line.starts_with('#') && is_there(line)),
                "{page} has no section {heading:?}"
            );
        }
    }
}
