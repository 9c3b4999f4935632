//! `interlock node forks`.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::secret::write_public;
use interlock_record::{FeedId, hex};
use interlock_wire::v1;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::output::Output;
use crate::table::Table;
use crate::term;

/// List forked feeds, whose member signed two different histories.
///
/// A proof consists of the two signed headers, as a hex-encoded interlock.record.v1.Fork protobuf
/// message. Anyone with the feed's public key can verify it independently.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock node forks
  interlock node forks acme/1 --proof-out acme.fork")]
pub(crate) struct Forks {
    /// Only this feed: MEMBER/FEED.
    #[arg(value_parser = term::feed)]
    feed: Option<FeedId>,
    /// Write the proof of the feed's earliest fork to this file, which must not exist.
    #[arg(long, value_name = "FILE", requires = "feed")]
    proof_out: Option<PathBuf>,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct ForkList {
    forks: Vec<ForkRow>,
    proof_file: Option<PathBuf>,
}

#[derive(Debug, Serialize)]
struct ForkRow {
    feed: String,
    sequence: u64,
    /// The first record of the feed that means nothing; none: the branch here is final.
    void_from: Option<u64>,
    proof: String,
}

impl Forks {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        let listed = node.call(&v1::ListForksRequest {}).await?;
        let row = |fork: v1::Fork| ForkRow {
            feed: format!("{}/{}", fork.member, fork.feed),
            sequence: fork.sequence,
            void_from: (fork.void_from > 0).then_some(fork.void_from),
            proof: hex(&fork.proof),
        };
        let wanted = self.feed.map(|feed| feed.to_string());
        let rows = listed.forks.into_iter().map(row);
        let mut forks: Vec<ForkRow> = rows
            .filter(|row| wanted.as_ref().is_none_or(|feed| *feed == row.feed))
            .collect();
        forks.sort_by(|a, b| (&a.feed, a.sequence).cmp(&(&b.feed, b.sequence)));
        if let Some(file) = &self.proof_out {
            let first = forks.first().ok_or_else(|| {
                Failure::bad_input("--proof-out: that node knows no fork of this feed")
            })?;
            write_public(file, &format!("{}\n", first.proof))?;
        }
        output.finish(&ForkList {
            forks,
            proof_file: self.proof_out,
        })
    }
}

impl fmt::Display for ForkList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.forks.is_empty() {
            return write!(f, "no forked feed is known");
        }
        let mut table = Table::new(&["FEED", "FORKED AT", "WHAT IS VOID"]).right(&["FORKED AT"]);
        for row in &self.forks {
            let void = match row.void_from {
                Some(from) => format!("all of it from record {from} on"),
                None => "the other branch: this node's is final".to_owned(),
            };
            table.add(&[&row.feed, &row.sequence, &void]);
        }
        write!(f, "{table}")?;
        match &self.proof_file {
            Some(file) => write!(f, "\nthe proof is in {}", file.display()),
            None => Ok(()),
        }
    }
}
