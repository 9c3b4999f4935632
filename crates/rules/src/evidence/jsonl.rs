//! The evidence file: one JSON object a line, read strictly, its references resolved.
//!
//! What is wrong is refused with file and line. What its issuer may not say is inert, and left out.

mod assembly;
mod fields;
mod inert;
mod lines;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::text::FileError;
use interlock_record::{FeedNumber, MemberId, Position, Time};

use super::{Evidence, Ids};
use assembly::Assembly;
pub use fields::time_with_offset;
pub use inert::InertLine;
use lines::{Kind, Line};

/// The longest line of an evidence file, in bytes.
pub const MAX_LINE_BYTES: usize = 64 * 1_024;

/// An evidence file that was read and whose references all lead somewhere.
#[derive(Debug, Clone)]
pub struct EvidenceFile {
    lines: Vec<Line>,
    named: BTreeMap<String, Named>,
}

/// What an id of the file names: the number of its line among [`EvidenceFile::lines`].
#[derive(Debug, Clone, Copy)]
enum Named {
    Flag(usize),
    Cure(usize),
    Activity(usize),
    Dispute,
}

/// What a line may refer to.
#[derive(Debug, Clone, Copy)]
enum Expected {
    Flag,
    /// What somebody may object to.
    FlagOrActivity,
    /// What its issuer may take back.
    Withdrawable,
}

impl Expected {
    const fn includes(self, named: Named) -> bool {
        match named {
            Named::Flag(_) => true,
            Named::Activity(_) => matches!(self, Self::FlagOrActivity | Self::Withdrawable),
            Named::Cure(_) => matches!(self, Self::Withdrawable),
            Named::Dispute => false,
        }
    }
}

impl fmt::Display for Expected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Flag => "a flag",
            Self::FlagOrActivity => "a flag or an activity",
            Self::Withdrawable => "a flag, a cure or an activity",
        })
    }
}

/// Everything in the file about one subject.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SubjectEvidence {
    /// The evidence.
    pub evidence: Evidence,
    /// The ids of its flags and activities.
    pub ids: Ids<String>,
}

impl EvidenceFile {
    /// Reads an evidence file. `file` is its name, for errors only.
    ///
    /// # Errors
    /// [`FileError`] with line and what was expected, for anything that is not understood.
    pub fn parse(file: &str, text: &str) -> Result<Self, FileError> {
        let at = |number: u32, message: String| FileError::new(file, number, message);
        let mut lines = Vec::with_capacity(text.lines().filter(|it| !it.is_empty()).count());
        let mut named = BTreeMap::new();
        for (number, line) in (1u32..).zip(text.lines()) {
            if line.trim().is_empty() {
                continue;
            }
            let line = lines::line(number, line).map_err(|message| at(number, message))?;

            let name = match &line.kind {
                Kind::Flag(flag) => Some((&flag.id, Named::Flag(lines.len()))),
                Kind::Cure { id, .. } => Some((id, Named::Cure(lines.len()))),
                Kind::Dispute { id, .. } => Some((id, Named::Dispute)),
                Kind::Activity(activity) => Some((&activity.id, Named::Activity(lines.len()))),
                _ => None,
            };
            if let Some((id, name)) = name
                && named.insert(id.clone(), name).is_some()
            {
                return Err(at(
                    number,
                    format!("\"id\": expected a unique id, but {id:?} occurs twice"),
                ));
            }
            lines.push(line);
        }

        let read = Self { lines, named };
        read.check_references()
            .map_err(|(number, message)| at(number, message))?;
        Ok(read)
    }

    fn check_references(&self) -> Result<(), (u32, String)> {
        for line in &self.lines {
            let (field, id, expected) = match &line.kind {
                Kind::Withdraw { target, .. } => ("target", target, Expected::Withdrawable),
                Kind::Dispute { flag, .. } | Kind::Resolve { flag, .. } => {
                    ("flag", flag, Expected::FlagOrActivity)
                }
                Kind::Release { flag } => ("flag", flag, Expected::Flag),
                _ => continue,
            };
            if !self
                .named
                .get(id)
                .is_some_and(|named| expected.includes(*named))
            {
                let message =
                    format!("{field:?}: expected the id of {expected} in this file, got {id:?}");
                return Err((line.number, message));
            }
        }
        Ok(())
    }

    /// Every issuer that the file names.
    pub fn issuers(&self) -> BTreeSet<MemberId> {
        self.lines.iter().map(|line| line.issuer).collect()
    }

    /// The evidence on every subject that the file names, lines of non-members left out.
    pub fn subjects(&self, members: &BTreeSet<MemberId>) -> BTreeMap<String, SubjectEvidence> {
        let subjects = self.each_subject(members);
        subjects
            .map(|(subject, evidence)| (subject.to_owned(), evidence))
            .collect()
    }

    /// The same in byte order, one subject at a time.
    pub fn each_subject<'a>(
        &'a self,
        members: &'a BTreeSet<MemberId>,
    ) -> impl Iterator<Item = (&'a str, SubjectEvidence)> {
        Assembly::new(self, members)
    }

    /// The time of the earliest line.
    pub fn first_time(&self) -> Option<Time> {
        self.lines.iter().map(|line| line.time).min()
    }

    /// The index of the flag, cure or activity with this id.
    fn index_of(&self, id: &str) -> Option<usize> {
        match self.named.get(id)? {
            Named::Flag(index) | Named::Cure(index) | Named::Activity(index) => Some(*index),
            Named::Dispute => None,
        }
    }
}

impl Line {
    /// Where issuer and time are equal, the order of lines is the feed's.
    fn position(&self) -> Position {
        Position {
            time: self.time,
            member: self.issuer,
            feed: FeedNumber(1),
            sequence: u64::from(self.number),
            index: 0,
        }
    }
}

#[cfg(test)]
mod tests;
