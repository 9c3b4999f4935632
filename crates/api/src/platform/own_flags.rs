//! Listing the member's own flags.

use std::collections::{BTreeMap, btree_map};

use interlock_engine::ledger::Result;
use interlock_engine::replica::{is_case, is_history_of, subject_of};
use interlock_record::{
    FeedId, Flag, Position, Statement, StatementId, SubjectTag, Time, VerifiedRecord,
};
use interlock_rules::charter::Charters;
use interlock_store::Store;
use interlock_wire::v1;

use super::place_token::token;
use crate::borrower::Borrower;
use crate::queries::records::{last_sequence, verified_record};
use crate::{PlatformService, ReadContext, last_early};

/// How many statements a search for a case number reads at once: half a second.
const STATEMENTS_SEARCHED: u64 = 200_000;

type AccountsBySubject = BTreeMap<SubjectTag, Accounts>;

/// The accounts of all flags on a subject.
struct Accounts {
    flags: Vec<v1::FlagAccount>,
    /// Whether their case numbers have been opened, which costs more than everything else.
    has_cases: bool,
}

/// Which flags to list.
pub(super) struct OwnFlags {
    /// Only those on this person.
    pub borrower: Option<Borrower>,
    /// Only those that still count for something.
    pub live_only: bool,
    /// Only those with this case number.
    pub case: Option<String>,
    /// Also those of the member's other feeds, and of feeds that have ended.
    pub all_feeds: bool,
    /// At most so many.
    pub limit: usize,
    /// Only those before this place.
    pub before: Option<Position>,
}

impl PlatformService {
    /// Flags of this node's member, the latest first.
    pub(super) fn own_flags(&self, asked: &OwnFlags) -> Result<v1::ListFlagsResponse> {
        let charters = self.charters.now();
        let feed_ended = charters
            .feed(self.feed)
            .is_some_and(|feed| feed.last.is_some());
        let is_trustee = charters.is_trustee_feed(self.feed);
        let mut listed = v1::ListFlagsResponse {
            feed_ended,
            is_trustee,
            ..v1::ListFlagsResponse::default()
        };
        let feeds = self.listed_feeds(&charters, asked.all_feeds);
        listed.feeds_omitted = feeds.len() < self.listed_feeds(&charters, true).len();
        match &asked.borrower {
            Some(borrower) => self.list_on_borrower(borrower, asked, &feeds, &mut listed)?,
            None => self.list_latest(asked, feeds, &mut listed)?,
        }
        if !listed.more {
            listed.next_page_token.clear();
        }
        Ok(listed)
    }

    fn list_on_borrower(
        &self,
        borrower: &Borrower,
        asked: &OwnFlags,
        feeds: &[FeedId],
        listed: &mut v1::ListFlagsResponse,
    ) -> Result<()> {
        let mut merged = BTreeMap::new();
        for (subject, known) in self.evidence(&self.profile(borrower)?)? {
            let flags = known.statements.iter().filter(|placed| {
                let Position {
                    member,
                    feed: number,
                    ..
                } = placed.position;
                matches!(&placed.statement, Statement::Flag(flag) if self.is_wanted(asked, flag))
                    && feeds.contains(&FeedId { member, number })
            });
            let places: BTreeMap<&[u8], Position> = flags
                .map(|placed| (placed.id.0.as_slice(), placed.position))
                .collect();
            let (mut accounts, _) = self.flag_accounts(&known, self.now());
            self.show_cases(subject, &mut accounts)?;
            for account in accounts {
                merged.extend(
                    places
                        .get(&account.statement[..])
                        .copied()
                        .map(|place| (place, account)),
                );
            }
        }

        for (place, account) in merged.iter().rev() {
            if !asked.add(listed, *place, account) {
                break;
            }
        }
        Ok(())
    }

    fn list_latest(
        &self,
        asked: &OwnFlags,
        feeds: Vec<FeedId>,
        listed: &mut v1::ListFlagsResponse,
    ) -> Result<()> {
        let charters = self.charters.now();
        let mut accounts = AccountsBySubject::new();
        let mut records = LatestRecords::of(&self.store, feeds, asked.before)?;
        let mut read = 0;
        while let Some(record) = records.next()? {
            if read >= STATEMENTS_SEARCHED && asked.case.is_some() {
                listed.more = true;
                return Ok(());
            }
            read += u64::from(record.header().statements);

            let mut flags: Vec<_> = record
                .statements(charters.rules_at(record.header().time))
                .filter_map(|(index, id, statement)| match statement {
                    Ok(Statement::Flag(flag)) if self.is_wanted(asked, &flag) => {
                        Some((record.position(index), id, flag.subject))
                    }
                    _ => None,
                })
                .collect();
            flags.reverse();
            for (place, id, of) in flags {
                let is_listed = |it: &v1::FlagAccount| !asked.live_only || is_live(it);
                let account = self.account(id, of, is_listed, &mut accounts)?;
                if account.is_some_and(|account| !asked.add(listed, place, account)) {
                    return Ok(());
                }
            }

            listed.next_page_token = token(record.position(0));
        }
        Ok(())
    }

    fn is_wanted(&self, asked: &OwnFlags, flag: &Flag) -> bool {
        asked.case.as_ref().is_none_or(|case| {
            is_case(flag, self.me, Some(case)) || is_history_of(flag, self.me, case)
        })
    }

    /// The feeds whose flags are listed: this node's own, unless it has ended. A trustee has no flags
    /// of its own, and takes back those of the member for which it signs.
    fn listed_feeds(&self, charters: &Charters, all: bool) -> Vec<FeedId> {
        let Some(member) = charters.newest().members.get(&self.me) else {
            return Vec::new();
        };
        let all = all || charters.is_trustee_feed(self.feed);
        let listed = member
            .feeds
            .iter()
            .filter(|(number, feed)| all || (**number == self.feed.number && feed.last.is_none()));
        listed
            .map(|(number, _)| FeedId {
                member: self.me,
                number: *number,
            })
            .collect()
    }
}

impl ReadContext {
    /// These flags, as far as this member has raised them.
    pub(crate) fn flags_by_id(&self, ids: &[StatementId]) -> Result<Vec<v1::FlagAccount>> {
        let mut accounts = AccountsBySubject::new();
        let mut found = Vec::new();
        for id in ids {
            let Some(subject) = subject_of(&self.store, *id)? else {
                continue;
            };
            let account = self.account(*id, subject, |_| true, &mut accounts)?;
            found.extend(
                account
                    .filter(|flag| flag.issuer == self.me.as_str())
                    .cloned(),
            );
        }
        Ok(found)
    }

    /// The account of a flag if it passes `filter`. Each subject's accounts are made once.
    fn account<'a>(
        &self,
        id: StatementId,
        subject: SubjectTag,
        filter: impl Fn(&v1::FlagAccount) -> bool,
        known: &'a mut AccountsBySubject,
    ) -> Result<Option<&'a v1::FlagAccount>> {
        let accounts = match known.entry(subject) {
            btree_map::Entry::Occupied(entry) => entry.into_mut(),
            btree_map::Entry::Vacant(entry) => {
                let evidence = self.evidence_on(subject)?;
                let (flags, _) = self.flag_accounts(&evidence, self.now());
                entry.insert(Accounts {
                    flags,
                    has_cases: false,
                })
            }
        };
        let found = accounts
            .flags
            .iter()
            .position(|it| it.statement == id.0 && filter(it));
        if found.is_some() && !accounts.has_cases {
            self.show_cases(subject, &mut accounts.flags)?;
            accounts.has_cases = true;
        }
        Ok(found.map(|index| &accounts.flags[index]))
    }
}

impl OwnFlags {
    /// Adds a flag to a page if it is asked for; returns false once the page is full.
    fn add(
        &self,
        listed: &mut v1::ListFlagsResponse,
        at: Position,
        account: &v1::FlagAccount,
    ) -> bool {
        if self.before.is_some_and(|before| at >= before) || (self.live_only && !is_live(account)) {
            return true;
        }
        if listed.flags.len() >= self.limit {
            listed.more = true;
            return false;
        }
        listed.flags.push(account.clone());
        listed.next_page_token = token(at);
        true
    }
}

/// The records of some feeds, the latest first.
struct LatestRecords<'a> {
    store: &'a Store,
    /// Each feed with the number of its next record to read, and the record that was read last.
    feeds: Vec<(FeedId, u64, Option<VerifiedRecord>)>,
}

impl<'a> LatestRecords<'a> {
    /// Those that are not later than `last`.
    fn of(store: &'a Store, feeds: Vec<FeedId>, last: Option<Position>) -> Result<Self> {
        let first = |feed| {
            let head = last_sequence(store, feed)?;
            last.map_or(Ok(head), |last| last_until(store, feed, head, last.time))
        };
        let begun = feeds.into_iter().map(|feed| Ok((feed, first(feed)?, None)));
        Ok(Self {
            store,
            feeds: begun.collect::<Result<_>>()?,
        })
    }

    fn next(&mut self) -> Result<Option<VerifiedRecord>> {
        for (feed, next, read) in &mut self.feeds {
            while read.is_none() && *next > 0 {
                *read = verified_record(self.store, *feed, *next)?;
                *next -= 1;
            }
        }
        let time = |read: &Option<VerifiedRecord>| read.as_ref().map(|read| read.header().time);
        let latest = self.feeds.iter_mut().max_by_key(|(_, _, read)| time(read));
        Ok(latest.and_then(|(_, _, read)| read.take()))
    }
}

/// The number of a feed's last record that is not later than `time`. Times rise along a feed.
fn last_until(store: &Store, feed: FeedId, head: u64, time: Time) -> Result<u64> {
    last_early(0, head, |sequence| {
        let record = verified_record(store, feed, sequence)?;
        Ok(record.is_none_or(|it| it.header().time <= time))
    })
}

/// Whether a flag still counts for anything, now or once released.
fn is_live(account: &v1::FlagAccount) -> bool {
    !matches!(
        account.standing(),
        v1::Standing::Expired
            | v1::Standing::TakenBack
            | v1::Standing::Replaced
            | v1::Standing::Settled
    )
}
