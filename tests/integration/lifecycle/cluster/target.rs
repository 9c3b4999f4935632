//! The program under test, and the operations that it supports.

use std::path::{Path, PathBuf};

use crate::lifecycle::cast::{LENDERS, Lender, Spelling};
use crate::lifecycle::history::{Op, generate, generate_with_counter};
use crate::support::process::reserve_address;

/// The program under test. Its clusters run one at a time, on the same addresses.
#[expect(clippy::struct_excessive_bools, reason = "independent options")]
pub(crate) struct Target {
    pub(crate) program: PathBuf,
    /// Whether it is c1959f6, which has no rules 3, loan reports or `Borrower` fields.
    pub(crate) is_c1959f6: bool,
    /// Whether it has the calls that came after 0.2.0.
    pub(crate) is_current: bool,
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
        let program = program.as_ref();
        let is_c1959f6 = program.ends_with("interlock-c1959f6");
        let is_current = !is_c1959f6 && !program.ends_with("interlock-2d1d4d7f");
        let program = program.canonicalize().expect("the program exists");
        let addresses = LENDERS.map(|_| reserve_address());
        Self {
            program,
            is_c1959f6,
            is_current,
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

    /// Whether it is any of the released programs.
    pub(crate) fn is_release(&self) -> bool {
        let name = self
            .program
            .file_name()
            .unwrap_or_default()
            .to_string_lossy();
        let commit = name.strip_prefix("interlock-");
        commit.is_some_and(|it| it.bytes().all(|byte| byte.is_ascii_hexdigit()))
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
        if let Op::RenewEvery(_) | Op::RenewAlways(_) | Op::RequireMap(_) | Op::ImportGuessed(_) =
            op
        {
            return !self.is_release();
        }
        if let Op::ConfirmAfterLoss(_) = op {
            return !(self.is_release() || self.has_counter_database);
        }
        // These are procedures for a single node.
        if let Op::RotateKey(at)
        | Op::RetireFeed(at)
        | Op::Backup(at)
        | Op::Restore(at, _)
        | Op::StartAlone(at)
        | Op::FourEyes(at) = op
            && self.has_siblings
        {
            return at != Lender::Acme;
        }
        if matches!(op, Op::ClaimRepaid(..)) {
            return !self.is_release();
        }
        !(self.is_c1959f6
            && matches!(
                op,
                Op::Rules3
                    | Op::RotateKey(_)
                    | Op::RetireFeed(_)
                    | Op::Restore(..)
                    | Op::StartAlone(_)
                    | Op::Firewall(_)
                    | Op::ShortenRetention(_)
                    | Op::UseReports(_)
                    | Op::FourEyes(_)
                    | Op::Disown(..)
                    | Op::DisputeApplications(..)
                    | Op::Reregister(..)
                    | Op::RepaidThenError(_)
                    | Op::Respell(_, Spelling::Reference)
            ))
    }
}
