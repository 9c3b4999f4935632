//! Publishing: checks the platform's statements, packs them into records of this node's own feed,
//! signs the records and accepts them like those of any member.

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use interlock_record::{Dispute, SALT_BYTES, Signer, SigningKey, Statement, StatementId, Time};
use interlock_types::not_signing::NotSigning;

use crate::ledger::{Column, Result};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::publish::attestation::Attestation;
use crate::replica::publish::cases::{seal_cases, seal_notices};
use crate::replica::publish::check::CheckedRequest;
use crate::replica::publish::key_use::KeyUse;
use crate::replica::publish::pack::{Pack, concerned_tags};
use crate::replica::publish::sign::PendingSignature;
use crate::replica::publish::skip::{QuotaRoom, WrittenPart};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::gossip::UnprovenClaim;
use crate::replica::step::interface::{IdempotencyKey, PublishRefused, SaltedDraft, Seed};
use crate::replica::step::work::Work;

mod activities;
mod activity_cases;
mod activity_state;
mod answers;
mod attestation;
mod blocked;
mod cases;
mod check;
mod derived;
mod disowned;
mod dispute_copies;
mod fan_out;
pub(super) mod import_claims;
mod key_use;
mod loan_copies;
mod no_effect;
mod omissions;
mod pack;
pub(super) mod preview;
pub(super) mod returned;
mod routing;
mod shared;
mod shortfall;
mod sign;
mod signed_record;
mod signing_gate;
mod simulated;
mod skip;
mod trustee;

pub use activities::{OwnActivity, activities_of_case, activity_case};
pub(crate) use activity_cases::keep_known_case;
pub use activity_cases::{may_have_number, numbered_activities, own_case_number, seal_case_number};
pub use activity_state::{ActivityChange, ActivityState, StoredActivity};
pub use answers::is_restart_blocked;
pub(crate) use attestation::{audit_name, recall_detail};
pub(crate) use blocked::is_same_notice;
pub(crate) use cases::remove_sealed_under;
pub use cases::{case_and_notice, notice_ref};
pub(crate) use disowned::denies_loan;
pub use dispute_copies::DisputeRole;
pub(crate) use fan_out::{FanOut, withdrawal};
pub(crate) use signing_gate::SigningGate;
pub use signing_gate::SigningPrecondition;
pub use simulated::MAX_SIMULATED_FLAGS;
pub(crate) use simulated::drop_simulated_case;

/// Signs and publishes this member's statements.
#[derive(Debug)]
pub(crate) struct Publisher {
    signer: Arc<dyn Signer>,
    pub gate: SigningGate,
    pub key_use: KeyUse,
    /// The last record that the signer was asked to sign, where no signature came back.
    pending: Option<PendingSignature>,
    /// People's requests of this step, for the audit log.
    attestations: Vec<Attestation>,
    /// The number of the last request to publish.
    last_number: u64,
    pub seed: Option<Seed>,
    /// Disputes to repeat on other tags once this node may sign, by the flag that they name.
    disputes: BTreeMap<StatementId, Dispute>,
    /// Whether `disputes` has been rebuilt from the ledger since the start.
    disputes_restored: bool,
    /// When signing them last failed.
    disputes_failed_at: Option<Time>,
}

/// A statement's salt and encoded bytes.
pub(crate) type SaltedStatement = ([u8; SALT_BYTES], Vec<u8>);

/// A request to publish statements in one step.
pub(crate) struct PublishRequest {
    /// From [`Publisher::next_number`].
    pub number: u64,
    pub drafts: Vec<SaltedDraft>,
    /// The idempotency key.
    pub request: Option<IdempotencyKey>,
}

impl Publisher {
    pub(crate) fn new(signer: Arc<dyn Signer>, gate: SigningGate) -> Self {
        Self {
            signer,
            gate,
            key_use: KeyUse::default(),
            pending: None,
            attestations: Vec::new(),
            last_number: 0,
            seed: None,
            disputes: BTreeMap::new(),
            disputes_restored: false,
            disputes_failed_at: None,
        }
    }

    /// A throwaway publisher that is ready to sign.
    pub(crate) fn for_preview(&self, feeds: &Feeds, work: &Work<'_>) -> Result<Self> {
        // Never the node's own key: a second record with this sequence number would prove a fork.
        static KEY: LazyLock<Arc<SigningKey>> =
            LazyLock::new(|| Arc::new(SigningKey::from_seed([0; 32])));
        let start = SigningPrecondition::Forced {
            reason: String::new(),
            last_signed: None,
        };
        let gate = SigningGate::new(feeds.charters.newest(), feeds, start, &work.draft)?;
        let seed = self.seed.as_ref().map(|_| Seed::new([0; 32]));
        Ok(Self {
            seed,
            disputes_restored: true,
            ..Self::new(KEY.clone(), gate)
        })
    }

    /// Numbers a request to publish. Requests share records, so each finds its result by its number.
    pub(crate) const fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    /// Whether a record waits for its signature.
    pub(crate) const fn has_pending_record(&self) -> bool {
        self.pending.is_some()
    }

    /// Why the replica refuses to sign at `now`, if it does: another process signs with its key, its
    /// ledger lacks a record that its key has signed, a peer claims later records of this node's own
    /// feed, too few groups have answered yet, or the clock is wrong. A node that signs a sequence
    /// number twice forks its own feed.
    ///
    /// Only the signed header of a record proves that it exists. A claim without one is ignored after
    /// [`OWN_FEED_TIMEOUT`](crate::replica::OWN_FEED_TIMEOUT), and so are further claims by the
    /// same peer: otherwise a lying peer could stop this node from signing.
    pub(crate) fn not_signing(&self, feeds: &Feeds, now: Time) -> Option<NotSigning> {
        let named = feeds.charters.feed(feeds.own);
        if named.is_none_or(|feed| feed.last.is_some()) {
            return Some(NotSigning::FeedRetired {
                feed: feeds.own,
                charter_version: feeds.charters.newest().version,
            });
        }
        if let Some(from) = feeds.forks.void_from(feeds.own) {
            return Some(NotSigning::FeedForked {
                feed: feeds.own,
                sequence: from,
            });
        }
        if let Some(head) = self.key_use.other() {
            return Some(NotSigning::KeyInUse(head));
        }

        let own = feeds.heads.sequence(feeds.own);
        let awaited = self.gate.awaited().map(|awaited| awaited.problem(own));
        let claimed = || {
            let UnprovenClaim {
                peer,
                sequence,
                lapses_at,
            } = feeds.gossip.claimed_own_head(own, now)?;
            Some(NotSigning::OwnRecordsClaimed {
                peer,
                sequence,
                stored: own,
                until: lapses_at,
            })
        };
        awaited
            .or_else(claimed)
            .or_else(|| self.gate.missing_answers(feeds))
            .or_else(|| feeds.clock_problem(now))
    }

    /// Publishes these requests in as few records as possible.
    pub(crate) fn publish(
        &mut self,
        requests: Vec<PublishRequest>,
        feeds: &mut Feeds,
        work: &mut Work<'_>,
    ) -> Result<()> {
        if !requests.is_empty() {
            // No new record can be signed while an earlier one waits for its signature.
            self.retry_pending(feeds, work)?;
            prefetch(&requests, work)?;
        }

        let mut pack = Pack::default();
        // Computed only once, because the quota's window may be long.
        let mut quota_left = None;
        for PublishRequest {
            number,
            mut drafts,
            request,
        } in requests
        {
            // A retry may follow its first attempt in the same step: write that one first, so that
            // the retry finds its result.
            let is_retry = request
                .as_ref()
                .is_some_and(|request| pack.has_key_of(request));
            if is_retry {
                self.sign_pack(std::mem::take(&mut pack), feeds, work)?;
            }

            // The checks must see what earlier requests of this step say about the same borrower.
            let tags = concerned_tags(&drafts, &work.draft)?;
            if pack.affects(&tags) {
                self.sign_pack(std::mem::take(&mut pack), feeds, work)?;
            }

            match self.prepare(&mut drafts, request.as_ref(), feeds, work)? {
                Ok(CheckedRequest::Sign(statements)) => {
                    let left = quota_left.get_or_insert_with(|| feeds.quota_left(work.now));
                    let room = QuotaRoom {
                        left: *left,
                        pending: pack.flag_count,
                    };
                    let mut part = match WrittenPart::of(&drafts, statements, room, feeds, work)? {
                        Ok(part) => part,
                        Err(refused) => {
                            work.published.insert(number, Err(refused));
                            continue;
                        }
                    };

                    if part.statements.is_empty() {
                        let result = Ok(skip::answer(&part.skipped, request, work)?);
                        work.published.insert(number, result);
                        continue;
                    }

                    // The copies are added first, so that their case numbers are replaced with digests too.
                    part.fan_out(&drafts, feeds, work)?;
                    let cases = seal_cases(&mut part.statements, false, feeds, work)?;
                    seal_notices(&drafts, &part.statements, work)?;

                    // The breaker holds whole records, so flags within the quota never share one with flags
                    // beyond it.
                    let is_held = part.flags > *left;
                    let is_apart = part.flags > 0 && pack.flag_count > 0 && is_held != pack.is_held;
                    if is_apart || !pack.has_room_for(&part.statements) {
                        self.sign_pack(std::mem::take(&mut pack), feeds, work)?;
                    }

                    let own = (feeds.own, work.now);
                    match feeds
                        .own_flags
                        .check(&drafts, &mut pack.flags, own, &work.draft)?
                    {
                        Ok(()) => {
                            *left = left.saturating_sub(part.flags);
                            pack.is_held |= is_held;
                            pack.add_tags(&tags);
                            pack.cases.extend(cases);
                            pack.push(number, part, request);
                        }
                        Err(refused) => {
                            work.published.insert(number, Err(refused));
                        }
                    }
                }
                Ok(CheckedRequest::Repeated(published)) => {
                    work.published.insert(number, Ok(published));
                }
                Err(refused) => {
                    work.published.insert(number, Err(refused));
                }
            }
        }
        self.sign_pack(pack, feeds, work)
    }

    /// Turns a request's drafts into the statements that this node would sign, and checks them.
    fn prepare(
        &self,
        drafts: &mut Vec<SaltedDraft>,
        request: Option<&IdempotencyKey>,
        feeds: &Feeds,
        work: &Work<'_>,
    ) -> Result<Result<CheckedRequest, PublishRefused>> {
        let ambiguous = omissions::ambiguous_cure(drafts, reader(feeds, work))?;
        // A trustee may not sign cures, so its repayments become withdrawals before the checks.
        trustee::replace_repayments(drafts, reader(feeds, work))?;
        routing::route(drafts, reader(feeds, work))?;

        // A retry gets its first answer, whichever cases are open by now.
        Ok(
            match (self.check(drafts, request, feeds, work)?, ambiguous) {
                (Ok(CheckedRequest::Sign(_)), Some(refused)) => Err(refused),
                (checked, _) => checked,
            },
        )
    }
}

/// The statements that a request stands for, on the tags that they would get, with their copies.
pub(crate) fn with_copies(
    drafts: &[SaltedDraft],
    reader: EvidenceReader<'_>,
) -> Result<Vec<Statement>> {
    let mut drafts = drafts.to_vec();
    let mut statements = Vec::new();
    routing::route(&mut drafts, reader)?;
    for draft in drafts {
        // A recall stays the same request while the node signs more of the flags that it matches.
        if !matches!(draft.statement, Statement::Recall(_)) {
            statements.extend(FanOut::of(&draft, reader)?.statements);
        }
        statements.push(draft.statement);
    }
    Ok(statements)
}

/// Reads ahead the rows that checking the requests reads several times.
fn prefetch(requests: &[PublishRequest], work: &mut Work<'_>) -> Result<()> {
    let drafts = requests.iter().flat_map(|request| &request.drafts);
    let tags: Vec<_> = drafts.flat_map(SaltedDraft::tags).collect();
    work.draft.prefetch(Column::Evidence, &tags)?;
    work.draft.prefetch(Column::Local, &tags)
}

/// Reads evidence as of this step.
pub(crate) fn reader<'a>(feeds: &'a Feeds, work: &'a Work<'_>) -> EvidenceReader<'a> {
    EvidenceReader {
        ledger: &work.draft,
        charters: &feeds.charters,
        member: feeds.own.member,
        now: work.now,
    }
}
