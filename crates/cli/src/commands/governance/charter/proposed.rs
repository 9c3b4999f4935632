//! What `interlock charter propose` and `charter publish` say about a draft.

use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;

use interlock_admin::charter::{Change, NewerRules, changes, file_steps, late_option, needed};
use interlock_admin::clock::now;
use interlock_admin::times::LocalTime;
use interlock_admin::wording::{counted, quoted, short};
use interlock_record::MemberId;
use interlock_rules::charter::Charter;
use serde::Serialize;

use super::publish::Publication;

/// A version that the members can sign.
#[derive(Debug, Serialize)]
pub(super) struct Proposed {
    pub file: Option<PathBuf>,
    pub version: u32,
    pub hash: String,
    pub effective_from: Option<LocalTime>,
    /// How many groups of the version before, and of this one, sign it.
    pub quorum: [u32; 2],
    pub changes: Vec<Change>,
    /// The fingerprint of each request to join, by member.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub joining: BTreeMap<MemberId, String>,
    /// What follows from newer rules; none: they stay the same.
    pub newer_rules: Option<NewerRules>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub published: Option<Publication>,
    /// Who has to sign it, in words.
    #[serde(skip)]
    pub signers: String,
    /// When to apply it, as a clause with a leading comma; empty if there is no deadline.
    #[serde(skip)]
    pub deadline: String,
    #[serde(skip)]
    pub late_option: &'static str,
}

impl Proposed {
    /// A draft that is neither saved nor published.
    pub(super) fn new(
        previous: &Charter,
        draft: &Charter,
        newer_rules: Option<NewerRules>,
    ) -> Self {
        Self {
            file: None,
            version: draft.version,
            hash: draft.id().to_string(),
            effective_from: draft.effective_from.map(LocalTime),
            quorum: [previous.quorum, draft.quorum],
            changes: changes(previous, draft),
            joining: BTreeMap::new(),
            newer_rules,
            published: None,
            signers: needed(previous, draft),
            deadline: deadline(previous, draft),
            late_option: late_option(Some(previous), draft),
        }
    }

    fn voting_steps(&self, f: &mut fmt::Formatter<'_>, published: &Publication) -> fmt::Result {
        let hash = short(&self.hash);
        let version = self.version;
        let state = if published.changed {
            "is published"
        } else {
            "was already published"
        };
        writeln!(
            f,
            "draft {hash} of version {version} {state}{}",
            published.problems
        )?;
        writeln!(
            f,
            "\nnext:\n  {} sign it. Each starts at its own node with:",
            self.signers
        )?;
        writeln!(
            f,
            "    interlock charter review {hash} --out v{version}.json"
        )?;
        let node = &published.node_option;
        writeln!(f, "  then apply it at this node{}:", self.deadline)?;
        write!(
            f,
            "    interlock charter apply {hash}{}{node}",
            self.late_option
        )
    }
}

fn deadline(previous: &Charter, draft: &Charter) -> String {
    match draft
        .effective_from
        .filter(|from| *from >= now())
        .map(LocalTime)
    {
        Some(from) if draft.pepper_epoch > previous.pepper_epoch => {
            format!(", in time for every lender to install the pepper before {from}")
        }
        Some(from) if !draft.only_admits_members(previous) => format!(", before {from}"),
        _ => String::new(),
    }
}

impl fmt::Display for Proposed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for change in &self.changes {
            writeln!(f, "{change}")?;
        }
        if let Some(newer) = &self.newer_rules {
            write!(f, "{newer}")?;
        }
        for (member, fingerprint) in &self.joining {
            writeln!(
                f,
                "ask {member} whether the fingerprint of its request is {fingerprint}"
            )?;
        }

        let [before, own] = &self.quorum;
        if let Some(file) = &self.file {
            writeln!(f, "version {} is in {}", self.version, file.display())?;
        }
        writeln!(
            f,
            "hash {}: to be signed by {} of the version before and {own} of this one",
            self.hash,
            counted(*before, "group")
        )?;

        match (&self.published, &self.file) {
            (Some(published), _) => self.voting_steps(f, published),
            (None, Some(file)) => file_steps(
                f,
                &quoted(file),
                self.version,
                &self.signers,
                self.late_option,
                "",
            ),
            (None, None) => Ok(()),
        }
    }
}
