//! Groups a dispute with its copies, so that it is listed and counted once.
//!
//! An issuer repeats a dispute of a loan under the borrower's other documents and on the loan's history.
//! It recognises its copies by the loan number. Other members infer them from who signed them and when.

use std::collections::BTreeMap;

use interlock_record::{
    Entry, Flag, IdType, MemberId, Position, Statement, StatementId, SubjectTag, Time,
};
use interlock_rules::timeline::{DisputeScope, Disputes, FlagDispute, moot_dispute};

use crate::ledger::Result;
use crate::replica::evidence::index::known_statement;
use crate::replica::evidence::known::{EvidenceReader, History, KnownFlag, TagHistory};
use crate::replica::publish::activity_cases::own_case_number;

/// How many flags on each side of a flag in its record are searched for its copies.
const MAX_NEIGHBOURS: usize = 3;

/// How a dispute of flags is listed and counted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct DisputeRole {
    /// It repeats an earlier dispute of the same loan. Answering either answers both.
    pub is_copy: bool,
    /// It is unanswered, and nothing that it or a copy covers counts, even as history. A lapsed
    /// dispute is judged as of its deadline.
    pub is_moot: bool,
}

/// A dispute, and the flag that it names.
struct Part<'a> {
    dispute: FlagDispute<'a>,
    named: KnownFlag<'a>,
}

impl<'r> EvidenceReader<'r> {
    /// The roles of the disputes on one person's tags, by the positions of the statements that opened
    /// them. Only these tags are searched for originals. `at` defaults to the present.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn dispute_roles(
        self,
        tags: impl IntoIterator<Item = SubjectTag>,
        at: Option<Time>,
    ) -> Result<BTreeMap<Position, DisputeRole>> {
        let history = self.history(tags)?;
        let mut roles = BTreeMap::new();
        for group in groups(&history)? {
            let is_moot = self.is_moot(&group, at);
            for (index, part) in group.iter().enumerate() {
                roles.insert(
                    part.position(),
                    DisputeRole {
                        is_copy: is_copy(&group, index, at),
                        is_moot,
                    },
                );
            }
        }
        Ok(roles)
    }

    /// The role of the dispute that the statement at `opened_by` opened on a tag.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn dispute_role(self, tag: SubjectTag, opened_by: Position) -> Result<DisputeRole> {
        self.role_on(self.tag(tag)?, opened_by)
    }

    fn role_on(self, on: TagHistory<'r>, opened_by: Position) -> Result<DisputeRole> {
        let Some(part) = self
            .parts(&on)
            .into_iter()
            .find(|it| it.position() == opened_by)
        else {
            return Ok(DisputeRole::default());
        };
        let others = self.tags_of_loan(&part.named)?;
        let mut history = History {
            reader: self,
            tags: vec![on],
        };
        history.extend(others)?;
        let role = groups(&history)?.iter().find_map(|group| {
            let index = group.iter().position(|it| it.position() == opened_by)?;
            Some(DisputeRole {
                is_copy: is_copy(group, index, None),
                is_moot: self.is_moot(group, None),
            })
        });
        Ok(role.unwrap_or_default())
    }

    /// The role of the open dispute that covers a flag on a tag. A dispute of activity has the default.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn open_dispute_role(self, tag: SubjectTag, flag: StatementId) -> Result<DisputeRole> {
        let on = self.tag(tag)?;
        let open = on
            .flags()
            .find(|it| it.placed.id == flag)
            .and_then(|it| it.open_dispute());
        let opened_by = open.map(|it| it.opened_by.position);
        opened_by.map_or(Ok(DisputeRole::default()), |it| self.role_on(on, it))
    }

    fn parts<'a>(self, on: &'a TagHistory<'a>) -> Vec<Part<'a>> {
        let flags: Vec<_> = on.flags().collect();
        let disputes = Disputes::new(self.charters.policies(), &on.known.evidence);
        let parts = disputes.all().map(|it| Part {
            dispute: it.clone(),
            named: flags[it.opened_by.flag],
        });
        parts.collect()
    }

    fn is_moot(self, group: &[Part<'_>], at: Option<Time>) -> bool {
        group.iter().all(|Part { dispute, named }| {
            let at = at.unwrap_or(named.on.at).max(dispute.since());
            let evidence = &named.on.known.evidence;
            let flag = dispute.opened_by.flag;
            dispute
                .answer
                .is_none_or(|answer| at < answer.position.time)
                && moot_dispute(
                    &self.setting(),
                    evidence,
                    flag,
                    at.min(dispute.deadline.just_before()),
                )
                .is_some()
        })
    }

    /// The tags under which a flag's loan may be flagged. Another member signs copies next to each other.
    fn tags_of_loan(self, named: &KnownFlag<'_>) -> Result<Vec<SubjectTag>> {
        if !named.is_document_arrears() {
            return Ok(Vec::new());
        }
        if named.is_own() {
            return self.loan_tags(named.placed.id);
        }
        let Some(known) = known_statement(self.ledger, named.placed.id)? else {
            return Ok(Vec::new());
        };
        let as_flag = |entry: &Entry| match Statement::reread(entry.statement()?) {
            Some(Statement::Flag(flag)) => Some(flag),
            _ => None,
        };
        let record = known.log.verified()?;
        let (before, rest) = record.signed().body.split_at(known.position.index as usize);
        let before = before.iter().rev().filter_map(as_flag).take(MAX_NEIGHBOURS);
        let after = rest.iter().skip(1).filter_map(as_flag).take(MAX_NEIGHBOURS);
        // Two ID numbers in a list are nearly always two people.
        let copies = before.chain(after).filter(|it| {
            says_the_same(it, named.flag)
                && (it.id_type, named.flag.id_type) != (IdType::IdNumber, IdType::IdNumber)
        });
        Ok(copies.map(|it| it.subject).collect())
    }
}

/// A copy that was signed later outlasts an original that lapses, and then needs an answer of its own.
fn is_copy(group: &[Part<'_>], index: usize, at: Option<Time>) -> bool {
    let is_open = |it: &Part<'_>| it.dispute.is_open(at.unwrap_or(it.named.on.at));
    index > 0 && (!is_open(&group[index]) || group[..index].iter().any(is_open))
}

/// The disputes on the tags of `history`. Each group has an original, followed by its copies.
fn groups<'a>(history: &'a History<'a>) -> Result<Vec<Vec<Part<'a>>>> {
    let reader = history.reader;
    let mut parts: Vec<_> = history
        .tags
        .iter()
        .flat_map(|on| reader.parts(on))
        .collect();
    // A copy can have the same time as another member's dispute that it repeats.
    parts.sort_by_key(|it| (it.dispute.since(), it.is_by_issuer(), it.position()));

    let mut groups: Vec<Vec<Part<'a>>> = Vec::new();
    for part in parts {
        let mut open = groups
            .iter_mut()
            .rev()
            .filter(|group| part.may_repeat(&group[0]))
            .peekable();
        let number = match open.peek() {
            Some(_) if part.named.is_own() => own_case_number(reader.ledger, part.named.placed.id)?,
            _ => None,
        };

        let mut found = None;
        for group in open {
            let original = &group[0];
            let is_copy = match &number {
                Some(number) if original.covers_loan(number) => {
                    let removal = reader.removed_document(original.named.placed.id)?;
                    removal.is_none_or(|it| part.dispute.since() <= it.at)
                }
                Some(_) => false,
                None => part.looks_like_copy(group),
            };
            if is_copy {
                found = Some(group);
                break;
            }
        }

        match found {
            Some(group) => group.push(part),
            None => groups.push(vec![part]),
        }
    }
    Ok(groups)
}

impl Part<'_> {
    const fn position(&self) -> Position {
        self.dispute.opened_by.position
    }

    const fn issuer(&self) -> MemberId {
        self.named.placed.position.member
    }

    fn is_by_issuer(&self) -> bool {
        self.position().member == self.issuer()
    }

    fn is_of_history(&self) -> bool {
        self.named.on.known.evidence.flags[self.dispute.opened_by.flag].is_only_history()
    }

    fn may_repeat(&self, original: &Self) -> bool {
        self.issuer() == original.issuer()
            && self.named.is_document_arrears()
            && original.named.is_document_arrears()
            && original.dispute.is_open(self.dispute.since())
    }

    fn covers_loan(&self, number: &str) -> bool {
        match self.dispute.scope {
            DisputeScope::Case(_) => self.named.is_of_loan(number),
            DisputeScope::Identity => {
                let mut flags = self.named.on.flags();
                flags.any(|it| it.is_own() && it.is_document_arrears() && it.is_of_loan(number))
            }
        }
    }

    /// The issuer signs copies together with its own dispute, or in reaction to another member's. Each
    /// document gets at most one for the current flags and one for the history.
    fn looks_like_copy(&self, group: &[Self]) -> bool {
        let original = &group[0];
        let place = |it: &Self| (it.named.on.tag, it.is_of_history());
        let has_copy_of_flag = original.named.on.flags().any(|it| {
            it.flag.case_ref == original.named.flag.case_ref
                && says_the_same(it.flag, self.named.flag)
        });
        self.is_by_issuer()
            && self.dispute.opened_by.ground == original.dispute.opened_by.ground
            && (!original.is_by_issuer() || original.dispute.since() == self.dispute.since())
            && (has_copy_of_flag || self.is_of_history() != original.is_of_history())
            && group.iter().all(|it| place(it) != place(self))
    }
}

fn says_the_same(one: &Flag, other: &Flag) -> bool {
    let facts = |it: &Flag| {
        (
            it.reason,
            it.severity,
            it.observed_at,
            it.id_type.is_document(),
        )
    };
    facts(one) == facts(other)
}
