//! Applies past loan reports without a node, for back-tests. The reports take the same path as on a
//! node, but into ledgers in memory, without quotas, and nothing is decided.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use interlock_record::{FeedId, MemberId, SigningKey, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::assemble;
use interlock_rules::policy::Schedule;

use super::report_loans;
use crate::ledger::rows::CountersRow;
use crate::ledger::{LedgerError, MemoryLedger, evidence_of};
use crate::local::{Actor, LocalSettings};
use crate::replica::evidence::index::SubjectEvidence;
use crate::replica::publish::{Publisher, SigningGate, SigningPrecondition};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{LoanBatch, LoanOutcome, LoanReport, PublishRefused, Seed};
use crate::replica::step::work::Work;

/// Members that report loans, and do nothing else.
#[derive(Debug)]
pub struct LoanReplay {
    charters: Charters,
    /// Its records never leave this process, so the key is no secret.
    key: Arc<SigningKey>,
    seed: Seed,
    lenders: BTreeMap<MemberId, Lender>,
}

/// Why a [`LoanReplay`] cannot continue. It must not be used again.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    /// A row cannot be decoded.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// A report requires a statement that cannot be signed.
    #[error(transparent)]
    Refused(#[from] PublishRefused),
}

/// Without disputes, what a member derives depends only on its own records. So each has its own ledger.
#[derive(Debug)]
struct Lender {
    ledger: MemoryLedger,
    feeds: Feeds,
    publisher: Publisher,
    counters: CountersRow,
    /// The time of each batch.
    reported_at: BTreeSet<Time>,
}

impl LoanReplay {
    /// The pepper epoch of all tags, for [`LoanReport::epochs`].
    pub const EPOCH: u32 = 1;

    /// Begins without any loans. The policies need not be valid in a charter with these members.
    pub fn new(members: &BTreeSet<MemberId>, policies: &Schedule) -> Self {
        let key = Arc::new(SigningKey::from_seed([0; 32]));
        let charters = Charters::hypothetical(members, policies, key.public(), Self::EPOCH);
        Self {
            charters,
            key,
            seed: Seed::new([0; 32]),
            lenders: BTreeMap::new(),
        }
    }

    /// Applies a batch as the member's node would at `now`, which must be later than its last batch.
    ///
    /// # Errors
    /// [`ReplayError`].
    pub fn report(
        &mut self,
        member: MemberId,
        now: Time,
        reports: Vec<LoanReport>,
    ) -> Result<Vec<LoanOutcome>, ReplayError> {
        let lender = match self.lenders.entry(member) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(Lender::new(member, &self.charters, &self.key)?),
        };
        let Lender {
            ledger,
            feeds,
            publisher,
            counters,
            reported_at,
        } = lender;

        let settings = LocalSettings::default();
        let mut work = Work::new(&*ledger, now, *counters, false, settings.mode);
        work.member = Some(member);
        let batch = LoanBatch::new(reports, self.seed.split(), Actor::node());
        let answer = report_loans(&batch, publisher, feeds, &settings, &mut work)??;

        *counters = work.counters;
        let changes = work.draft.into_changes();
        ledger.take(changes);
        reported_at.insert(now);
        Ok(answer.outcomes)
    }

    /// What all members have stated about a subject. Each statement has the time of its batch.
    ///
    /// # Errors
    /// [`ReplayError::Ledger`].
    pub fn evidence(&self, subject: SubjectTag) -> Result<SubjectEvidence, ReplayError> {
        let mut statements = Vec::new();
        for Lender {
            ledger,
            reported_at,
            ..
        } in self.lenders.values()
        {
            for row in evidence_of(ledger, subject)?.unwrap_or_default().statements {
                let mut placed = row.placed()?;
                // A batch's records are a microsecond apart, so an application at the time of the
                // batch would see only the first.
                if let Some(at) = reported_at.range(..=placed.position.time).next_back() {
                    placed.position.time = *at;
                }
                statements.push(placed);
            }
        }

        statements.sort_by_key(|it| it.position);
        let (evidence, ids) = assemble(&statements);
        Ok(SubjectEvidence {
            statements,
            evidence,
            ids,
        })
    }
}

impl Lender {
    fn new(
        member: MemberId,
        charters: &Charters,
        key: &Arc<SigningKey>,
    ) -> Result<Self, LedgerError> {
        let ledger = MemoryLedger::default();
        let feed = FeedId::new(member, 1);
        let mut feeds = Feeds::read(&ledger, feed, charters.clone(), Vec::new())?;
        feeds.clock.switch_off();
        feeds.clock.is_start_forced = true;

        let start = SigningPrecondition::Forced {
            reason: String::new(),
            last_signed: None,
        };
        let gate = SigningGate::new(charters.newest(), &feeds, start, &ledger)?;
        Ok(Self {
            ledger,
            feeds,
            publisher: Publisher::new(key.clone(), gate),
            counters: CountersRow::default(),
            reported_at: BTreeSet::new(),
        })
    }
}
