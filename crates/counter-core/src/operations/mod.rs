//! Runs a member's call on a transaction, in two phases without I/O. [`Call::want`] names the rows
//! that the call needs. One row can lead to others, so the caller reads them and asks again, until
//! nothing is missing. [`Call::run`] then works on those rows in memory.
//!
//! An *entry* is one lender's application or loan, or a link between a person and a phone, card or
//! device. All entries under one pseudonym, their *subject*, are one row. A loan report arrives in
//! a `Put`, and goes through `put` to `loan`. The two kinds of check are in `check` and `drawdown`.

mod check;
mod copy;
mod dispute;
mod drawdown;
mod dry_run;
mod list;
mod loan;
mod position;
mod put;
mod recheck;
mod restore;

use std::collections::BTreeSet;
use std::slice::from_ref;

use interlock_record::{Digest, FeedId, IdType, Span};
use interlock_rules::charter::SignedCharter;
use interlock_rules::charter::file::{self, ChainFile};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{
    CallResponse, Check, Drawdown, Entry, Identifier, Loan, MAX_BATCH, Person, Tombstone, Update,
    time,
};
use interlock_wire::{ErrorReason, refusal};
use tonic::{Result, Status};

pub use self::dry_run::DryRun;
use self::restore::HeldCopies;
use crate::limits::Limits;
use crate::store::{Pseudonym, Query, Question, SHARED_SUFFIX};
use crate::transaction::Transaction;
use crate::{index, tombstones};

/// A validated call.
pub struct Call {
    /// The caller's feed.
    pub feed: FeedId,
    /// How many identifiers the member may ask about in a day.
    pub budget: u64,
    /// How many entries it may add in a day, apart from checks.
    pub daily_entries: u64,
    /// How many identifiers it may name in disputes beyond its budget.
    pub dispute_allowance: u64,
    /// The longest time for which answers are marked as incomplete after the database has lost data.
    pub recovery_window: Span,
    /// The check value of the caller's counter key.
    pub key_check: Digest,
    /// The id of the caller's newest charter version, and how many versions it knows.
    pub charters: (Vec<u8>, usize),
    /// The requested operation.
    pub operation: Operation,
    /// The caller's copies of its own entries, taken out of `operation`. They restore lost entries.
    held: HeldCopies,
}

/// An entry, and the pseudonym that it is stored under.
type Found<'a> = (&'a [u8], &'a Entry);

impl Call {
    /// A call whose operation has passed [`crate::validate::operation`].
    pub fn new(
        feed: FeedId,
        limits: &Limits,
        key_check: Digest,
        charters: (Vec<u8>, usize),
        mut operation: Operation,
    ) -> Self {
        let held = match &mut operation {
            Operation::Put(put) => put.held.take().unwrap_or_default().into(),
            Operation::Resend(copies) => std::mem::take(copies).into(),
            _ => HeldCopies::default(),
        };
        Self {
            feed,
            budget: limits.budget_of(feed.member),
            daily_entries: limits.daily_entries,
            dispute_allowance: limits.dispute_allowance,
            recovery_window: limits.recovery_window,
            key_check,
            charters,
            operation,
            held,
        }
    }

    /// Adds the rows that the call needs to `query`, as far as the rows already read reveal them.
    pub fn want(&self, rows: &Transaction, query: &mut Query) {
        self.want_held(rows, query);

        let mut want_person = |person| query.subjects.extend(pseudonyms(identifiers(person)));
        match &self.operation {
            Operation::Check(Check { person, shared, .. })
            | Operation::Drawdown(Drawdown { person, shared, .. }) => {
                want_person(person.as_ref());
                let person = identifiers(person.as_ref());
                for index in shared {
                    rows.user_search(person)
                        .want(&person[*index as usize], query);
                }
            }
            Operation::Dispute(dispute) => {
                want_person(dispute.person.as_ref());
                dispute::want(dispute, rows, query);
            }
            Operation::Read(person) => want_person(Some(person)),
            Operation::Put(put) => {
                if put.updates.is_empty() {
                    query.ranges.insert(self.position_row());
                }
                for update in &put.updates {
                    self.want_update(update, rows, query);
                }
            }
            Operation::Get(get) => {
                self.want_entries(&get.ids, rows, query);
                if get.with_tombstones {
                    for id in &get.ids {
                        query.ranges.insert(tombstones::of_entry(self.member(), id));
                    }
                }
            }
            Operation::List(list) => list::want(self.page(list), rows, query),
            Operation::Undo(undo) => list::want(self.imported(undo.sender), rows, query),
            Operation::Sync(sync) => {
                query.histories.insert(self.history_query(sync));
            }
            Operation::Fetch(fetch) => query.subjects.extend(fetch.subjects.iter().cloned()),
            Operation::CopyFrom(token) => self.want_page(token, rows, query),
            Operation::Offer(_) | Operation::Resend(_) => {}
        }
    }

    /// Runs the call on the rows that it has asked for.
    ///
    /// # Errors
    /// The refusal for the caller. Nothing has changed.
    pub fn run(&self, rows: &mut Transaction) -> Result<CallResponse> {
        let mut response = CallResponse {
            at: rows.now,
            ..CallResponse::default()
        };

        // If the counter lacks one of the caller's charter versions, the node sends them in an
        // `Offer` and repeats the call.
        if !matches!(self.operation, Operation::Offer(_)) {
            let known = || rows.consortium.charters.known();
            let (newest, count) = &self.charters;
            if known().count() < *count || known().all(|it| it.id().0[..] != *newest) {
                return Ok(CallResponse {
                    needs_charters: true,
                    ..response
                });
            }
            self.authorise(rows)?;
        }

        match &self.operation {
            Operation::Check(check) => self.check(check, rows, &mut response)?,
            Operation::Drawdown(drawdown) => response.answer = Some(self.drawdown(drawdown, rows)?),
            Operation::Dispute(dispute) => self.dispute(dispute, rows, &mut response)?,
            Operation::Read(person) => self.read(&person.identifiers, rows, &mut response),
            Operation::Put(put) => {
                self.apply_updates(&put.updates, rows)?;
                response.position = self.follow_outbox(put, rows);
            }
            Operation::Get(get) => {
                response
                    .entries
                    .extend(self.find(&get.ids, rows).map(|(_, it)| list::shown(it)));
                if get.with_tombstones {
                    response.tombstones.extend(self.tombstones(&get.ids, rows));
                }
            }
            Operation::List(list) => self.list(list, rows, &mut response),
            Operation::Undo(undo) => self.undo(undo, rows, &mut response),
            Operation::Offer(file) => {
                offer(file, rows).map_err(|it| Status::invalid_argument(it.to_string()))?;
            }
            Operation::Sync(sync) => response.synced = Some(self.sync(sync, rows)),
            Operation::Fetch(fetch) => {
                let unserved = self.fetch(&fetch.subjects, rows, &mut response);
                response.next = unserved.map_or_default(|it| fetch.subjects[it].clone());
            }
            Operation::Resend(_) => self.apply_updates(&[], rows)?,
            Operation::CopyFrom(token) => self.copy_page(token, rows, &mut response),
        }

        self.report_changes(rows, &mut response);
        // The order within a row depends on other members' entries, so it must not show.
        response
            .entries
            .sort_by(|a, b| (a.recorded_at, &a.id).cmp(&(b.recorded_at, &b.id)));
        Ok(response)
    }

    /// Applies a batch from the caller's outbox. It merges the caller's copies first, so that the
    /// updates meet the right entries even if the database has lost data and nobody has noticed yet.
    fn apply_updates(&self, updates: &[Update], rows: &mut Transaction) -> Result<()> {
        self.admit_entries(updates, rows)?;
        self.restore(rows);

        for update in updates {
            self.update(update, rows);

            // Return copies even of unchanged entries: the caller may have missed an earlier response.
            let ids = match &update.action {
                Some(
                    Action::Record(draft)
                    | Action::Loan(Loan {
                        draft: Some(draft), ..
                    }),
                ) => &draft.ids[..],
                _ => from_ref(&update.id),
            };
            let named: Vec<_> = self
                .find(ids, rows)
                .map(|(subject, it)| (it.id.clone(), subject.to_vec()))
                .collect();
            rows.touched.shown.extend(named);
        }
        Ok(())
    }

    /// Checks that the charter allows this caller to make this call.
    fn authorise(&self, rows: &Transaction) -> Result<()> {
        let charters = &rows.consortium.charters;
        let name = self.feed;
        let Some(feed) = charters.feed(name).filter(|it| it.last.is_none()) else {
            return Err(refusal(
                ErrorReason::CounterNotAMember,
                format!("the counter refuses feed {name}, which the charter has ended"),
            ));
        };

        if !rows.policy().has_case_disputes() {
            return Err(refusal(
                ErrorReason::NeedsRules,
                "a counter needs rules = 3 and policy version 3",
            ));
        }

        if charters
            .counter_at(time(rows.now))
            .is_some_and(|it| it.key_check != self.key_check)
        {
            return Err(refusal(
                ErrorReason::CounterWrongKey,
                "this counter's key_check is not the one in the charter",
            ));
        }

        let is_question = matches!(
            self.operation,
            Operation::Check(_) | Operation::Drawdown(_) | Operation::Dispute(_)
        );
        if feed.trustee.is_some() && is_question {
            return Err(refusal(
                ErrorReason::NotEntitled,
                "a trustee can only close activity and resolve disputes",
            ));
        }
        Ok(())
    }

    fn member(&self) -> &str {
        self.feed.member.as_str()
    }

    /// Charges a question about other lenders' entries to the member's daily budget, and logs it
    /// under the name `call`.
    fn charge_and_log(
        &self,
        call: &str,
        person: &[Identifier],
        rows: &mut Transaction,
    ) -> Result<()> {
        // An identifier costs 1. It has a pseudonym for each pepper of the charter, and perhaps one
        // for the next pepper. Any more are charged as further identifiers.
        let epochs: BTreeSet<_> = rows
            .consortium
            .charters
            .chain()
            .iter()
            .map(|it| it.pepper_epoch)
            .collect();
        let cost = person
            .iter()
            .map(|it| it.pseudonyms.len().div_ceil(epochs.len() + 1))
            .sum();

        let member = self.member();
        let budget = self.budget;
        let at = rows.now;
        // Drawdown checks stop early, which leaves a fifth of the budget for other questions.
        let (limit, used) = match self.operation {
            Operation::Drawdown(_) => (
                budget - budget.div_ceil(5),
                "the 80% that drawdown checks may use of its",
            ),
            _ => (budget, "its"),
        };
        // Disputes have an allowance of their own for when the budget is used up.
        let is_admitted = rows.charge(member, cost, limit)
            || (matches!(self.operation, Operation::Dispute(_))
                && rows.charge(&format!("{member}/allowance"), cost, self.dispute_allowance));
        if !is_admitted {
            let why = format!(
                "{member} has used {used} daily budget of {budget} identifiers at the counter; it is renewed at midnight UTC"
            );
            return Err(refusal(ErrorReason::CounterBudgetUsed, why));
        }

        let is_shared = |subject: &Vec<u8>| {
            let mut named = person.iter().filter(|it| it.pseudonyms.contains(subject));
            named.all(is_shareable)
        };
        let questions = pseudonyms(person).into_iter().map(|subject| {
            let suffix = if is_shared(&subject) {
                SHARED_SUFFIX
            } else {
                ""
            };
            Question {
                at,
                member: member.to_owned(),
                call: [call, suffix].concat(),
                subject,
            }
        });
        rows.commit.questions.extend(questions);
        Ok(())
    }

    /// Limits new entries and tombstones, so that no member can fill the database.
    fn admit_entries(&self, updates: &[Update], rows: &mut Transaction) -> Result<()> {
        let drafts = updates
            .iter()
            .filter_map(|update| match update.action.as_ref()? {
                Action::Record(draft) => Some(draft),
                Action::Loan(loan) if loan.has_run => loan.draft.as_ref(),
                _ => None,
            });
        let held = self.held.ids();
        let new = drafts.filter(|draft| {
            self.find(&draft.ids, rows).next().is_none()
                && !draft.ids.iter().any(|id| held.contains(id))
        });
        let count = new.count() + self.new_tombstones(rows).len();

        // A whole batch must fit, or the node would repeat it indefinitely.
        let limit = self.daily_entries.max(MAX_BATCH.max(count) as u64);
        if count == 0 || rows.charge(&format!("{}/entries", self.member()), count, limit) {
            return Ok(());
        }
        let why = format!(
            "the counter takes {limit} new entries of a member in a day; writes wait until midnight UTC, or until its operator raises daily_entries"
        );
        Err(refusal(ErrorReason::TooManyActivities, why))
    }

    /// Asks for the caller's entries with these ids, and for the rows of their borrowers' other documents.
    fn want_entries(&self, ids: &[Vec<u8>], rows: &Transaction, query: &mut Query) {
        for id in ids {
            list::want(index::entry(self.member(), id), rows, query);
        }
        query.subjects.extend(
            self.find(ids, rows)
                .flat_map(|(_, it)| it.default_subjects()),
        );
    }

    /// The caller's entries with these ids. No id leads to another member's entry.
    fn find<'a>(
        &'a self,
        ids: &'a [Vec<u8>],
        rows: &'a Transaction,
    ) -> impl Iterator<Item = Found<'a>> {
        let indexed = ids
            .iter()
            .flat_map(|id| rows.range(&index::entry(self.member(), id)));
        indexed.filter_map(|(key, subject)| {
            Some((subject, self.entry(subject, index::id_of(key), rows)?))
        })
    }

    /// The same as copies, so that the rows can be changed.
    fn find_owned(&self, ids: &[Vec<u8>], rows: &Transaction) -> Vec<(Pseudonym, Entry)> {
        self.find(ids, rows).map(owned).collect()
    }

    /// The tombstones of the caller's deleted entries with these ids.
    fn tombstones(&self, ids: &[Vec<u8>], rows: &Transaction) -> impl Iterator<Item = Tombstone> {
        ids.iter()
            .filter_map(move |id| rows.tombstone(self.member(), id))
    }

    /// The caller's entry with this id under a pseudonym.
    fn entry<'a>(&self, subject: &[u8], id: &[u8], rows: &'a Transaction) -> Option<&'a Entry> {
        rows.entry(self.member(), subject, id)
    }

    /// The caller's entries under a pseudonym.
    fn entries_under<'a>(
        &'a self,
        subject: &[u8],
        rows: &'a Transaction,
    ) -> impl Iterator<Item = &'a Entry> + use<'a> {
        let all = rows.row(subject).into_iter().flat_map(|row| &row.entries);
        all.filter(move |it| it.member == self.member())
    }
}

/// Adds the versions in a charter file, after verifying their signatures.
///
/// # Errors
/// If the file or one of its versions is invalid.
pub fn offer(offered: &str, rows: &mut Transaction) -> anyhow::Result<()> {
    const NAME: &str = "the offered charter";
    let (_, offered) = file::read(NAME, offered)?;
    if offered
        .iter()
        .all(|it| rows.consortium.charters.knows(&it.document))
    {
        return Ok(());
    }

    // An earlier call of this batch may have added versions already.
    let stored = rows
        .commit
        .charters
        .as_ref()
        .unwrap_or(&rows.consortium.file);
    let (first, mut later) = file::read(NAME, stored)?;
    let known = later.len();
    let mut charters = rows.consortium.charters.clone().with_stored(NAME, &later)?;
    for signed in offered {
        if let Some(extended) = charters.with(NAME, &signed)? {
            charters = extended;
            later.push(signed);
        }
    }

    if later.len() > known {
        later.insert(
            0,
            SignedCharter {
                document: first.text,
                signatures: Vec::new(),
            },
        );
        rows.commit.charters = Some(serde_json::to_string(&ChainFile::of(&later))?);
        rows.await_members_of(&charters);
    }
    Ok(())
}

pub(crate) fn identifiers(person: Option<&Person>) -> &[Identifier] {
    person.map_or(&[], |it| &it.identifiers)
}

/// Whether it is a phone, card or device, which several people may use.
pub(crate) fn is_shareable(identifier: &Identifier) -> bool {
    IdType::try_from(identifier.id_type()).is_ok_and(|it| !it.is_document())
}

fn pseudonyms(person: &[Identifier]) -> BTreeSet<Pseudonym> {
    person.iter().flat_map(|it| it.pseudonyms.clone()).collect()
}

/// All members' entries under these pseudonyms.
fn entries<'a>(
    subjects: &'a BTreeSet<Pseudonym>,
    rows: &'a Transaction,
) -> impl Iterator<Item = Found<'a>> {
    let found = subjects
        .iter()
        .filter_map(|it| Some((&it[..], rows.row(it)?)));
    found.flat_map(|(subject, row)| row.entries.iter().map(move |it| (subject, it)))
}

fn owned((subject, entry): Found<'_>) -> (Pseudonym, Entry) {
    (subject.to_vec(), entry.clone())
}
