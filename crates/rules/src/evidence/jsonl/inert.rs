//! Lines that mean nothing, because their issuer may not say this about somebody else's flag.

use std::collections::BTreeSet;

use interlock_record::MemberId;

use super::EvidenceFile;
use super::lines::Kind;

/// A line that is left out, and why.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InertLine {
    /// Its number, from 1.
    pub number: u32,
    /// Why, for people.
    pub why: String,
}

impl EvidenceFile {
    /// The lines that mean nothing among these members: most likely a name is misspelt.
    pub fn inert_lines(&self, members: &BTreeSet<MemberId>) -> Vec<InertLine> {
        let inert = |line: &super::lines::Line| {
            let why = if members.contains(&line.issuer) {
                self.not_entitled(line.issuer, &line.kind)?
            } else {
                format!("{} is no member", line.issuer)
            };
            Some(InertLine {
                number: line.number,
                why,
            })
        };
        self.lines.iter().filter_map(inert).collect()
    }

    fn not_entitled(&self, issuer: MemberId, kind: &Kind) -> Option<String> {
        let (id, is_for_issuer, may) = match kind {
            Kind::Withdraw { target, .. } => (target, true, "only its issuer withdraws it"),
            Kind::Resolve { flag, .. } => (flag, true, "only its issuer answers a dispute of it"),
            Kind::Release { flag } => (flag, false, "only others release it"),
            _ => return None,
        };
        let of = self.lines[self.index_of(id)?].issuer;
        ((of == issuer) != is_for_issuer).then(|| format!("{id:?} is {of}'s, and {may}"))
    }
}
