//! Packing: the statements of several callers share a record, so that one signature and one fsync
//! serve them all.

use std::collections::BTreeMap;
use std::ops::Range;

use interlock_record::{MAX_BODY_BYTES, MAX_STATEMENTS, Statement, SubjectTag, Time};

use crate::ledger::{Ledger, Result};
use crate::replica::evidence::index::subject_of;
use crate::replica::publish::SaltedStatement;
use crate::replica::publish::activity_cases::SealedCases;
use crate::replica::publish::omissions::lacks_case;
use crate::replica::publish::skip::{SkippedStatement, WrittenPart};
use crate::replica::replication::daily_limit::PendingFlags;
use crate::replica::step::interface::{IdempotencyKey, OBSERVED_WHEN_SIGNED, SaltedDraft};

/// Statements of several callers, in order of arrival.
#[derive(Default)]
pub(crate) struct Pack {
    pub statements: Vec<SaltedStatement>,
    /// Ranges of the statements that must take effect at one instant, and so share a record.
    pub atomic: Vec<Range<usize>>,
    /// Size of the statements with their salts.
    bytes: usize,
    pub callers: Vec<Caller>,
    /// The flags among them, by subject.
    pub flags: PendingFlags,
    /// For each tag that they concern, the latest [`ConcernedTag::observed_at`].
    observed: BTreeMap<SubjectTag, Time>,
    /// The case numbers to store with the statements.
    pub cases: SealedCases,
    /// How many flags there are among them.
    pub flag_count: u64,
    /// Whether the breaker will hold them.
    pub is_held: bool,
}

/// One caller, and how many of the statements are its own.
#[derive(Debug)]
pub(crate) struct Caller {
    pub number: u64,
    pub statements: usize,
    pub request: Option<IdempotencyKey>,
    /// Those of its statements that are not written.
    pub skipped: Vec<SkippedStatement>,
}

/// A tag whose flags a draft concerns.
pub(super) struct ConcernedTag {
    tag: SubjectTag,
    /// The time that the draft speaks of.
    observed_at: Time,
    /// Whether statements that speak of earlier times also affect the draft.
    depends_on_all: bool,
}

pub(super) fn concerned_tags(
    drafts: &[SaltedDraft],
    ledger: &dyn Ledger,
) -> Result<Vec<ConcernedTag>> {
    let mut concerned = Vec::new();
    for draft in drafts {
        let observed_at = match &draft.statement {
            Statement::Flag(flag) => flag.observed_at,
            _ => OBSERVED_WHEN_SIGNED,
        };
        let target = draft
            .statement
            .target()
            .map_or(Ok(None), |id| subject_of(ledger, id))?;
        let depends_on_all = target.is_some() || draft.has_several_tags() || lacks_case(draft);
        let tags = draft.tags().chain(target);
        concerned.extend(tags.map(|tag| ConcernedTag {
            tag,
            observed_at,
            depends_on_all,
        }));
    }
    Ok(concerned)
}

impl Pack {
    /// Whether the packed statements can change where or whether a request is written.
    pub(super) fn affects(&self, tags: &[ConcernedTag]) -> bool {
        tags.iter().any(|it| {
            self.observed
                .get(&it.tag)
                .is_some_and(|at| it.depends_on_all || *at > it.observed_at)
        })
    }

    pub(super) fn add_tags(&mut self, tags: &[ConcernedTag]) {
        for it in tags {
            let latest = self.observed.entry(it.tag).or_insert(it.observed_at);
            *latest = it.observed_at.max(*latest);
        }
    }

    pub(super) fn has_key_of(&self, request: &IdempotencyKey) -> bool {
        let same = |other: &IdempotencyKey| other.key == request.key;
        self.callers
            .iter()
            .any(|caller| caller.request.as_ref().is_some_and(same))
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
        number: u64,
        WrittenPart {
            statements,
            skipped,
            flags,
        }: WrittenPart,
        request: Option<IdempotencyKey>,
    ) {
        self.callers.push(Caller {
            number,
            statements: statements.len(),
            request,
            skipped,
        });
        self.bytes += statements.iter().map(size).sum::<usize>();
        self.statements.extend(statements);
        self.flag_count += flags;
    }
}

fn size((salt, statement): &SaltedStatement) -> usize {
    salt.len() + statement.len()
}

/// Splits statements into bodies within the limits of a record. Each of the ascending ranges `atomic` stays
/// in one body, unless it is too large for any.
pub(crate) fn split_into_bodies(
    statements: Vec<SaltedStatement>,
    atomic: &[Range<usize>],
) -> Vec<Vec<SaltedStatement>> {
    let sizes: Vec<_> = statements.iter().map(size).collect();
    let mut bodies: Vec<Vec<SaltedStatement>> = Vec::new();
    let mut bytes = 0;
    let mut atomic = atomic.iter().peekable();
    for (index, statement) in statements.into_iter().enumerate() {
        let end = atomic
            .next_if(|it| it.start == index)
            .map_or(index + 1, |it| it.end);
        let more = sizes[index];
        let together = &sizes[index..end];
        match bodies.last_mut() {
            Some(body)
                if body.len() + together.len() <= MAX_STATEMENTS
                    && bytes + together.iter().sum::<usize>() <= MAX_BODY_BYTES =>
            {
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
