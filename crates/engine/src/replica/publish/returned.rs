//! Retried requests after a loss. A ledger that has lost commits has also lost which requests were
//! executed. Its own records come back from the other members, so a retried request is found there
//! again: the last bytes of its statements' salts are the same each time.

use std::collections::BTreeMap;

use interlock_record::{
    Entry, MemberId, NEWEST_RULES, SALT_BYTES, Statement, StatementId, Time, statement_id,
};

use crate::ledger::rows::ReturnedRow;
use crate::ledger::{Ledger, MetaKey, Result, row};
use crate::replica::evidence::known::is_case;
use crate::replica::evidence::known::is_signed_case;
use crate::replica::publish::PublishRequest;
use crate::replica::replication::accept::Feeds;
use crate::replica::step::heads::verified_at;
use crate::replica::step::idempotency::{PriorRequest, remember};
use crate::replica::step::interface::{
    IdempotencyKey, Published, REQUEST_MARK_BYTES, Repeated, SaltedDraft,
};
use crate::replica::step::work::Work;

/// Only the newest statements that came back are searched: a request is retried soon, or never.
const MAX_SEARCHED: usize = 65_536;

type Mark = [u8; REQUEST_MARK_BYTES];

/// This node's own records that came from other members.
#[derive(Debug, Default)]
pub(crate) struct ReturnedRecords {
    range: Option<ReturnedRow>,
    /// The statements in them, read on first use.
    statements: Option<BTreeMap<Mark, Vec<Returned>>>,
}

/// A statement that came back.
#[derive(Debug, Clone)]
struct Returned {
    id: StatementId,
    statement: Statement,
    time: Time,
    sequence: u64,
}

impl Returned {
    /// Whether it is what a request asked for before. A flag without a time is given one each time.
    fn is(&self, draft: &SaltedDraft, member: MemberId) -> bool {
        match (&self.statement, &draft.statement) {
            (Statement::Flag(known), Statement::Flag(drafted)) => {
                let same_case = is_case(known, member, drafted.case_ref.as_deref())
                    && draft.tags().any(|tag| tag == known.subject);
                let mut known = known.clone();
                known.subject = drafted.subject;
                known.observed_at = drafted.observed_at;
                known.case_ref.clone_from(&drafted.case_ref);
                same_case && known == *drafted
            }
            (Statement::Cure(known), Statement::Cure(drafted)) => {
                let signed = known.case_ref.as_deref();
                let case = drafted.case_ref.as_deref();
                known.kind == drafted.kind
                    && draft.tags().any(|tag| tag == known.subject)
                    && is_signed_case(signed, (member, known.subject), case)
            }
            (known, drafted) => known == drafted,
        }
    }
}

impl ReturnedRecords {
    pub(crate) fn read(ledger: &dyn Ledger) -> Result<Self> {
        Ok(Self {
            range: row(ledger, MetaKey::Returned.bytes())?,
            statements: None,
        })
    }

    /// Notes that other members have sent this node's own records after `before`.
    pub(crate) fn note(&mut self, before: u64, feeds: &Feeds, work: &mut Work<'_>) {
        let now = feeds.heads.sequence(feeds.own);
        let feed = Some(feeds.own.number.0);
        if now <= before {
            return;
        }
        let first = self
            .range
            .map_or(before + 1, |range| range.first.min(before + 1));
        let continued = self.range.filter(|it| (it.feed, it.last) == (feed, before));
        let latest_from = continued.map_or(before + 1, |it| it.latest_from);
        let range = ReturnedRow {
            first,
            last: now,
            feed,
            latest_from,
        };
        work.draft.put(MetaKey::Returned.bytes(), &range);
        self.range = Some(range);
        self.statements = None;
    }

    /// Answers the requests that were executed before the loss, and returns the others.
    pub(crate) fn answer(
        &mut self,
        requests: Vec<PublishRequest>,
        feeds: &Feeds,
        work: &mut Work<'_>,
    ) -> Result<Vec<PublishRequest>> {
        let Some(range) = self.range else {
            return Ok(requests);
        };

        let mut others = Vec::with_capacity(requests.len());
        for asked in requests {
            let is_new = matches!(
                PriorRequest::of(asked.request.as_ref(), &work.draft)?,
                PriorRequest::None
            );
            if !is_new || asked.request.is_none() {
                others.push(asked);
                continue;
            }

            if self.statements.is_none() {
                self.statements = Some(read_statements(range, feeds, work)?);
            }
            match self.find(&asked, feeds.own.member) {
                None => others.push(asked),
                Some(published) => {
                    remember(asked.request, &published, &mut work.draft);
                    let result = Ok(published);
                    work.published.insert(asked.number, result);
                }
            }
        }
        Ok(others)
    }

    /// What was published, if all of these statements came back.
    fn find(&self, asked: &PublishRequest, member: MemberId) -> Option<Published> {
        let known = self.statements.as_ref()?;
        let found = asked.drafts.iter().map(|draft| {
            known
                .get(&mark(&draft.salt))?
                .iter()
                .find(|returned| returned.is(draft, member))
        });
        let found: Vec<&Returned> = found.collect::<Option<_>>()?;
        let last = found.iter().max_by_key(|returned| returned.sequence)?;
        Some(Published {
            statements: found.iter().map(|returned| returned.id).collect(),
            outcomes: Vec::new(),
            unknown: IdempotencyKey::unknown(asked.request.as_ref()),
            time: last.time,
            sequence: last.sequence,
            repeated: Repeated::Yes,
        })
    }
}

fn mark(salt: &[u8; SALT_BYTES]) -> Mark {
    *salt.last_chunk().expect("a salt is longer than its mark")
}

/// The newest statements in these records of this node's own feed.
fn read_statements(
    range: ReturnedRow,
    feeds: &Feeds,
    work: &Work<'_>,
) -> Result<BTreeMap<Mark, Vec<Returned>>> {
    let mut statements = BTreeMap::<Mark, Vec<Returned>>::new();
    let mut count = 0;
    for sequence in (range.first..=range.last).rev() {
        let Some(record) = verified_at(&work.draft, feeds.own, sequence)? else {
            continue;
        };
        let time = record.header().time;
        for (index, entry) in (0..).zip(&record.signed().body) {
            let Entry::Kept { salt, statement } = entry else {
                continue;
            };
            let Ok(statement) = Statement::decode(statement, NEWEST_RULES, time) else {
                continue;
            };

            let id = statement_id(&record.id(), index);
            let returned = Returned {
                id,
                statement,
                time,
                sequence,
            };
            statements.entry(mark(salt)).or_default().push(returned);
            count += 1;
        }

        if count >= MAX_SEARCHED {
            break;
        }
    }
    Ok(statements)
}
