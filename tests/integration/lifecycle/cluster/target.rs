//! The program under test, and the operations that it supports.

use std::path::{Path, PathBuf};

use crate::lifecycle::cast::{LENDERS, Lender};
use crate::lifecycle::history::{Op, generate, generate_with_counter};
use crate::support::process::reserve_address;

/// The program under test. Its clusters run one at a time, on the same addresses.
pub(crate) struct Target {
    pub(crate) program: PathBuf,
    /// Whether Acme runs three nodes on PostgreSQL.
    pub(crate) has_siblings: bool,
    /// Whether its random histories have a counter, and whether a counter is on PostgreSQL instead of in memory.
    pub(crate) has_counter: bool,
    pub(crate) has_counter_database: bool,
    pub(super) addresses: [String; 3],
    /// An address that the charter does not name.
    pub(super) hidden_address: String,
}

impl Target {
    pub(crate) fn new(program: impl AsRef<Path>) -> Self {
        let program = program.as_ref().canonicalize().expect("the program exists");
        let addresses = LENDERS.map(|_| reserve_address());
        Self {
            program,
            has_siblings: false,
            has_counter: false,
            has_counter_database: false,
            addresses,
            hidden_address: reserve_address(),
        }
    }

    pub(crate) fn with_siblings(self) -> Self {
        Self {
            has_siblings: true,
            ..self
        }
    }

    pub(crate) fn with_counter(self) -> Self {
        Self {
            has_counter: true,
            ..self
        }
    }

    pub(crate) fn with_counter_on_postgres(self) -> Self {
        Self {
            has_counter_database: true,
            ..self.with_counter()
        }
    }

    /// A seed's random history.
    pub(crate) fn history(&self, seed: u64) -> Vec<Op> {
        let wanted = |op| self.supports(op);
        if self.has_counter {
            generate_with_counter(seed, wanted)
        } else {
            generate(seed, wanted)
        }
    }

    pub(crate) fn supports(&self, op: Op) -> bool {
        if let Op::ConfirmAfterLoss(_) = op {
            return !self.has_counter_database;
        }
        // These are procedures for a single node.
        if let Op::RotateKey(at)
        | Op::RetireFeed(at)
        | Op::Backup(at)
        | Op::Restore(at, _)
        | Op::StartAlone(at)
        | Op::UseClerks(at) = op
            && self.has_siblings
        {
            return at != Lender::Acme;
        }
        true
    }
}
