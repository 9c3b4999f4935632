//! `interlock node status`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::times::{LocalTime, time};
use interlock_admin::wording::{or_dash, short};
use interlock_client::view::{AbsenceView, StatusView};
use interlock_i18n::Language;
use interlock_record::hex;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::output::Output;
use crate::view::Render;

/// Show a node's status.
///
/// Shows what the node has stored, whether it is signing, and the number of borrowers at each
/// measure.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock node status -o json | jq .records")]
pub(crate) struct Status {
    #[command(flatten)]
    node: NodeArgs,
}

impl Status {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        let mut status = node.call(&v1::GetStatusRequest {}).await?;
        let versions = status.charters.take().unwrap_or_default();
        let charters = CharterStatus {
            unresolved: versions.unresolved.iter().map(Version::of).collect(),
            pending: versions.pending.iter().map(Version::of).collect(),
            drafts: versions.drafts.into_iter().map(Draft::of).collect(),
            overtaken_drafts: versions.overtaken_drafts.iter().map(Version::of).collect(),
            members_with_unreadable_drafts: versions.members_with_unreadable_drafts,
        };
        let absence = status.absence.take().map(AbsenceView::from);
        output.finish(&Report {
            status: status.into(),
            charters,
            absence,
        })
    }
}

#[derive(Debug, Serialize)]
struct Report {
    #[serde(flatten)]
    status: StatusView,
    charters: CharterStatus,
    /// None if the node belongs to a cluster without a leader.
    absence: Option<AbsenceView>,
}

#[derive(Debug, Serialize)]
struct CharterStatus {
    unresolved: Vec<Version>,
    pending: Vec<Version>,
    drafts: Vec<Draft>,
    overtaken_drafts: Vec<Version>,
    members_with_unreadable_drafts: Vec<String>,
}

#[derive(Debug, Serialize)]
struct Version {
    #[serde(rename = "version")]
    number: u32,
    hash: String,
    effective_from: Option<LocalTime>,
}

impl Version {
    fn of(wire: &v1::CharterVersion) -> Self {
        Self {
            number: wire.version,
            hash: hex(&wire.hash),
            effective_from: time(wire.effective_from),
        }
    }
}

#[derive(Debug, Serialize)]
struct Draft {
    version: u32,
    hash: String,
    proposer: String,
    awaits_signature: bool,
}

impl Draft {
    fn of(wire: v1::DraftSummary) -> Self {
        Self {
            version: wire.version,
            hash: hex(&wire.hash),
            proposer: wire.proposer,
            awaits_signature: wire.awaits_signature,
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let charters = &self.charters;

        // A fork has an alarm of its own.
        if self.status.charter_rivals.is_empty() {
            for Version { number, hash, .. } in &charters.unresolved {
                writeln!(
                    f,
                    "CHARTER      a conflicting version has displaced version {number} ({}), which a quorum signed (charter propose --resolves)",
                    short(hash)
                )?;
            }
        }

        self.status.render(f)?;
        if let Some(absence) = &self.absence
            && let Some(summary) = absence.summary(str::to_owned)
        {
            write!(f, "\nabsent       {}", summary.text(Language::English))?;
            for sentence in absence.consequences() {
                write!(f, "\nabsent       {}", sentence.text(Language::English))?;
            }
        }

        for Version {
            number,
            effective_from,
            ..
        } in &charters.pending
        {
            let from = or_dash(*effective_from);
            write!(
                f,
                "\npending      policy and limits of charter version {number}, from {from}"
            )?;
        }

        for member in &charters.members_with_unreadable_drafts {
            write!(
                f,
                "\ndraft        from {member}, which this node cannot read: it probably needs an upgrade"
            )?;
        }
        for Version { number, hash, .. } in &charters.overtaken_drafts {
            write!(
                f,
                "\ndraft        your version {number} ({}) was overtaken: see `interlock charter review`",
                short(hash)
            )?;
        }
        for Draft {
            version,
            hash,
            proposer,
            awaits_signature,
        } in &charters.drafts
        {
            let state = if *awaits_signature {
                " awaits your signature"
            } else {
                ""
            };
            write!(
                f,
                "\ndraft        version {version} ({}) from {proposer}{state}: see `interlock charter review`",
                short(hash)
            )?;
        }
        Ok(())
    }
}
