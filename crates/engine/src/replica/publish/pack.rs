//! Packing: the statements of several callers share a record, so that one signature and one fsync
//! serve them all.

use std::collections::BTreeSet;

use interlock_record::{MAX_BODY_BYTES, MAX_STATEMENTS, SubjectTag};

use crate::replica::daily_limit::PendingFlags;
use crate::replica::interface::Request;
use crate::replica::publish::SaltedStatement;
use crate::replica::publish::activities::ActivityIdentity;
use crate::replica::publish::activity_cases::SealedCases;
use crate::replica::publish::skip::{SkippedStatement, WrittenPart};

/// Statements of several callers, in order of arrival.
#[derive(Default)]
pub(crate) struct Pack {
    pub statements: Vec<SaltedStatement>,
    /// Size of the statements with their salts.
    bytes: usize,
    pub callers: Vec<Caller>,
    /// The flags among them, by subject.
    pub flags: PendingFlags,
    /// The tags of the borrowers that they are about, except for activities.
    pub tags: BTreeSet<SubjectTag>,
    /// The activities among them that have a case number.
    pub activities: BTreeSet<ActivityIdentity>,
    /// Their case numbers.
    pub cases: SealedCases,
    /// How many flags there are among them.
    pub flag_count: u64,
    /// Whether the breaker will hold them.
    pub is_held: bool,
}

/// One caller, and how many of the statements are its own.
#[derive(Debug)]
pub(crate) struct Caller {
    pub ticket: u64,
    pub statements: usize,
    pub request: Option<Request>,
    /// Those of its statements that are not written.
    pub skipped: Vec<SkippedStatement>,
}

impl Pack {
    pub(super) fn has_key_of(&self, request: &Request) -> bool {
        let same = |other: &Request| other.key == request.key;
        self.callers.iter().any(|caller| caller.request.as_ref().is_some_and(same))
    }

    /// Whether these statements still fit. A pack is one record, so that no caller's statements are
    /// split over two, unless one caller alone needs more.
    pub(super) fn has_room_for(&self, statements: &[SaltedStatement]) -> bool {
        let bytes = self.bytes + statements.iter().map(size).sum::<usize>();
        self.statements.is_empty()
            || (self.statements.len() + statements.len() <= MAX_STATEMENTS
                && bytes <= MAX_BODY_BYTES)
    }

    pub(super) fn push(
        &mut self,
        ticket: u64,
        WrittenPart { statements, skipped, flags }: WrittenPart,
        request: Option<Request>,
    ) {
        self.callers.push(Caller { ticket, statements: statements.len(), request, skipped });
        self.bytes += statements.iter().map(size).sum::<usize>();
        self.statements.extend(statements);
        self.flag_count += flags;
    }
}

fn size((salt, statement): &SaltedStatement) -> usize {
    salt.len() + statement.len()
}

/// Splits statements into bodies within the limits of a record.
pub(crate) fn split_into_bodies(statements: Vec<SaltedStatement>) -> Vec<Vec<SaltedStatement>> {
    let mut bodies: Vec<Vec<SaltedStatement>> = Vec::new();
    let mut bytes = 0;
    for statement in statements {
        let more = size(&statement);
        match bodies.last_mut() {
            Some(body) if body.len() < MAX_STATEMENTS && bytes + more <= MAX_BODY_BYTES => {
                bytes += more;
                body.push(statement);
            }
            _ => {
                bytes = more;
                bodies.push(vec![statement]);
            }
        }
    }
    bodies
}
