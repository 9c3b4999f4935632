//! `interlock proof verify`.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::{read_bytes_within, read_text};
use interlock_admin::wording::printable;
use interlock_engine::proof::{VerifyError, verify};
use interlock_record::ConsortiumId;
use interlock_rules::charter::file as charter_file;
use interlock_types::proof::MAX_BUNDLE_BYTES;
use serde::Serialize;

use super::verdict::VerdictView;
use crate::output::Output;

/// Verify the proof of a decision without a node. Exits with code 0 if it is valid, 1 if it is
/// invalid, and 3 if the file is not a proof. Specify the consortium with --charter or
/// --consortium: anyone can create a consortium and produce valid proofs for it.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("trusted").required(true), after_help = "\
Example:
  interlock proof verify lock.proof --charter charter.toml
  interlock proof verify lock.proof --consortium 6b1d...e0 -o json")]
pub(crate) struct Verify {
    /// The proof file; - reads stdin.
    file: PathBuf,
    /// The consortium's first charter, or the chain that begins with it.
    #[arg(long, value_name = "FILE", group = "trusted")]
    charter: Option<PathBuf>,
    /// The consortium's id: the hash of its first charter.
    #[arg(long, value_name = "ID", group = "trusted")]
    consortium: Option<ConsortiumId>,
}

#[derive(Debug, Serialize)]
struct Refused {
    verified: bool,
    code: &'static str,
    reason: String,
}

impl Verify {
    pub(super) fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let expected = match &self.charter {
            None => self.consortium,
            Some(charter) => {
                let name = charter.display().to_string();
                let (first, _) = charter_file::read(&name, &read_text(charter)?)?;
                Some(ConsortiumId(first.id().0))
            }
        };
        let name = self.file.display();
        let bytes = read_bytes_within(&self.file, MAX_BUNDLE_BYTES as u64)?;
        match verify(&bytes, expected) {
            Ok(verdict) => output.finish(&VerdictView::of(&verdict)),
            Err(error @ VerifyError::Unreadable { .. }) => {
                Err(Failure::bad_input(format!("{name}: {error}")).into())
            }
            Err(error) => {
                let reason = error.to_string();
                let text = format!("NOT VERIFIED: {}", printable(&reason));
                output.result_as(
                    &Refused {
                        verified: false,
                        code: error.code(),
                        reason,
                    },
                    text,
                )?;
                Ok(Exit::No)
            }
        }
    }
}
