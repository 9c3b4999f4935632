//! Whether the node can sign. Status, metrics and the service manager all take it from here.

use interlock_types::not_signing::NotSigning;
use interlock_wire::Diagnose;
use interlock_wire::v1::{Diagnostic, DiagnosticCode as Code};

use super::suspects_old_charter;
use crate::custody::external::ExternalSigner;
use crate::peers::Links;
use crate::writer::{Freshness, Report};

/// Why the node cannot sign.
#[derive(Debug)]
pub enum SigningProblem {
    /// The external signer has this problem.
    Signer(String),
    /// The replica refuses to sign.
    Replica(NotSigning),
    /// The store is empty, and the charter file seems to be outdated.
    OldCharter,
}

impl SigningProblem {
    /// The signer comes first: without it, the node cannot reach the peers that the replica awaits.
    pub fn find(
        signer: Option<&ExternalSigner>,
        report: &Report,
        fresh: &Freshness,
        links: &Links,
    ) -> Option<Self> {
        signer
            .and_then(ExternalSigner::problem)
            .map(Self::Signer)
            .or_else(|| report.not_signing.clone().map(Self::Replica))
            .or_else(|| suspects_old_charter(fresh, links).then_some(Self::OldCharter))
    }
}

impl Diagnose for SigningProblem {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Signer(error) => Code::SignerFailed.with("error", error),
            Self::Replica(why) => why.diagnostic(),
            Self::OldCharter => Code::CharterFileOutdated.into(),
        }
    }
}
