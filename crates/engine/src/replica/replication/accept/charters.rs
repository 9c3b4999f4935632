//! Applying charter versions that arrive from an operator or from peers.

use std::sync::Arc;

use interlock_record::{Digest, FeedId, MemberId, PublicKey, Signature, Span, Time};
use interlock_rules::charter::{
    BadCharter, CharterSignature, Charters, NotASuccessor, Role, SignedCharter, UnreadableCharter,
};
use interlock_types::claims::CharterClaim;

use crate::ledger::rows::{CharterRow, CharterSignatureRow, StoredRow as _};
use crate::ledger::{Column, Ledger, LedgerError, Result, charter_key};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::Effect;
use crate::replica::step::journal::JournalEvent;
use crate::replica::step::work::Work;

/// Back-off before the same peer is asked for its charters again, unless a version has arrived since.
const FETCH_BACKOFF: Span = Span::from_secs(10);
/// The same while this program cannot read the version that it lacks: it may be megabytes long.
const UNREADABLE_BACKOFF: Span = Span::from_secs(60);

impl Feeds {
    /// The version that this program cannot read, while no other one has taken its place.
    pub(crate) fn unreadable_charter(&self) -> Option<UnreadableCharter> {
        let mut chain = self.charters.chain().iter();
        self.unreadable
            .filter(|charter| !chain.any(|held| held.resolves.contains(&charter.id)))
    }

    fn note_unreadable(&mut self, charter: UnreadableCharter, work: &mut Work<'_>) {
        if self.unreadable_charter().is_none() {
            self.unreadable = Some(charter);
            work.effects.push(Effect::CharterUnreadable(charter));
        }
    }

    /// Whether a peer may be asked for its charters now; if so, the back-off begins.
    fn may_fetch(&mut self, from: MemberId, now: Time) -> bool {
        let is_behind = self.unreadable_charter().is_some();
        let backoff = if is_behind {
            UNREADABLE_BACKOFF
        } else {
            FETCH_BACKOFF
        };
        self.gossip.may_fetch(from, now, backoff)
    }

    /// Whether a peer has exactly this node's versions up to its own newest.
    fn is_only_behind(&self, claim: CharterClaim) -> bool {
        claim.known == self.charters.digest_up_to(claim.version)
    }

    /// Compares a peer's charter claim with this node's versions, and fetches what may be missing
    /// here.
    pub(crate) fn compare_charters(
        &mut self,
        from: MemberId,
        claim: CharterClaim,
        work: &mut Work<'_>,
    ) {
        let own = CharterClaim::of(&self.charters);
        self.gossip.note_claimed_version(from, claim.version);
        if claim.known == own.known {
            return;
        }
        let is_retry = self.gossip.has_fetched(from) && self.unreadable_charter().is_none();
        if self.is_only_behind(claim) || !self.may_fetch(from, work.now) {
            return;
        }
        // Unless the peer is simply ahead, it has a branch that may begin at any number.
        let version = if claim.version > own.version && !is_retry {
            own.version
        } else {
            1
        };
        work.effects.push(Effect::FetchCharters { from, version });
    }

    /// A peer that this node reaches has named its charter versions in its answer. That is how a
    /// member learns of a newer one if the others cannot reach it, for example because that version
    /// changes its address.
    pub(crate) fn receive_charter_name(
        &mut self,
        from: MemberId,
        claim: CharterClaim,
        work: &mut Work<'_>,
    ) {
        self.gossip.note_charters(from, claim);
        self.compare_charters(from, claim, work);
    }

    /// Exchanges charter versions with a peer that does not reach this node and so can neither tell
    /// of its own nor fetch this node's; each such peer in turn.
    pub(crate) fn exchange_charters(&mut self, work: &mut Work<'_>) {
        let Some((peer, named)) = self.gossip.next_silent_peer(work.now) else {
            return;
        };
        let own = CharterClaim::of(&self.charters);
        self.compare_charters(peer, named, work);
        if named.known != own.known && named.version <= own.version {
            // With the same version in force, it may lack a rival of that one or of the next.
            let next = own.version.min(named.version.saturating_add(1));
            let version = match self.charters.last_branching() {
                Some(branch) if !self.is_only_behind(named) => branch.min(next),
                _ => next,
            };
            work.effects
                .push(Effect::OfferCharters { to: peer, version });
        }
    }

    /// Applies charter versions that a peer has sent.
    pub(crate) fn receive_charters(
        &mut self,
        from: MemberId,
        charters: Vec<SignedCharter>,
        work: &mut Work<'_>,
    ) -> Result<()> {
        self.gossip.note_alive(from, work.now);
        for charter in charters {
            if let Err(error) = self.accept_charter(&charter, work)? {
                if matches!(error, BadCharter::Unreadable(_)) {
                    // This node is behind, not the peer at fault.
                    continue;
                }

                self.gossip.count_refusal(from);
                let code = error.code();
                let detail = error.to_string();
                // The peer itself is to blame: it should have checked the document.
                let feed = FeedId::new(from, 0);
                work.effects.push(Effect::Refuse {
                    peer: from,
                    feed,
                    code,
                    detail,
                });
            }
        }
        Ok(())
    }

    /// As [`Charters::may_advance_to`], but beside an unreadable version only a resolution passes.
    fn check_conflicts(&self, after: &Charters) -> Result<(), BadCharter> {
        if let Some(unreadable) = self.unreadable_charter() {
            let is_named = after.newest().resolves.contains(&unreadable.id);
            let known = unreadable.version.max(self.charters.newest().version);
            if is_named && self.gossip.has_peer_beyond(known) {
                // It has a successor, so upgraded nodes would not follow the resolution.
                return Err(unreadable.into());
            }
            if is_named && after.newest().version == unreadable.version {
                // It may replace a readable rival too, in a fork that the chain does not show.
                return Ok(());
            }
            if unreadable.overtakes(after.newest(), &self.charters) {
                return Err(unreadable.into());
            }
        }
        Ok(self.charters.may_advance_to(after)?)
    }

    /// Refuses to cancel or move a counter that has started. Versions from peers are exempt: one may
    /// have been applied in time, and nodes would diverge.
    fn check_counter(&self, after: &Charters, now: Time) -> Result<(), BadCharter> {
        let from = after.counter().map(|it| it.from);
        if self
            .charters
            .counter_at(now)
            .is_some_and(|it| Some(it.from) != from)
        {
            return Err(NotASuccessor::CounterStarted.into());
        }
        Ok(())
    }

    /// Applies a version from an operator, unless it conflicts with a known one; returns the version
    /// in force after that.
    pub(crate) fn apply_charter(
        &mut self,
        signed: &SignedCharter,
        work: &mut Work<'_>,
    ) -> Result<Result<u32, BadCharter>> {
        if let Ok(Some(after)) = self.charters.with("charter", signed)
            && let Err(conflict) = self
                .check_conflicts(&after)
                .and_then(|()| self.check_counter(&after, work.now))
        {
            return Ok(Err(conflict));
        }
        self.accept_charter(signed, work)
    }

    /// Stores any validly signed version; returns the version in force after that.
    fn accept_charter(
        &mut self,
        signed: &SignedCharter,
        work: &mut Work<'_>,
    ) -> Result<Result<u32, BadCharter>> {
        let charters = match self.charters.with("charter", signed) {
            Ok(Some(charters)) => charters,
            Ok(None) => return Ok(Ok(self.charters.newest().version)),
            Err(error) => {
                if let BadCharter::Unreadable(charter) = error {
                    self.note_unreadable(charter, work);
                }
                return Ok(Err(error));
            }
        };
        save(signed, &charters, work);
        self.adopt_charters(charters, work)?;
        Ok(Ok(self.charters.newest().version))
    }

    /// Replaces the known versions, and updates what depends on them.
    pub(crate) fn adopt_charters(&mut self, charters: Charters, work: &mut Work<'_>) -> Result<()> {
        let before = std::mem::replace(&mut self.charters, Arc::new(charters));
        self.journal_change(&before, work);
        if before.newest().id() != self.charters.newest().id() {
            self.gossip.set_members(self.charters.newest());
            self.update_all_finality(work)?;
            self.erasures.update_all(&self.charters, work)?;
            self.retry_all_deferred(work)?;
        }
        self.gossip.reset_fetch_backoff();
        // The claim tells peers that there is a new version.
        self.gossip.announce_by(work.now);
        work.effects
            .push(Effect::CharterChanged(self.charters.clone()));
        Ok(())
    }

    fn journal_change(&self, before: &Charters, work: &mut Work<'_>) {
        let newest = self.charters.newest();
        if before.newest().id() != newest.id() {
            work.events.push(JournalEvent::CharterChanged {
                version: newest.version,
                id: newest.id(),
                from: before.newest().version,
            });
        }
        if let Some(rivals) = self.charters.rivals()
            && before.rivals() != Some(rivals)
        {
            work.events.push(JournalEvent::CharterForked {
                version: rivals.of.saturating_add(1),
                ids: rivals.ids.iter().copied().collect(),
            });
        }
    }

    /// Stores the versions from the configuration in the ledger.
    pub(crate) fn save_charters(&mut self, work: &mut Work<'_>) -> Result<()> {
        if self.unsaved.is_empty() {
            return Ok(());
        }
        for signed in std::mem::take(&mut self.unsaved) {
            save(&signed, &self.charters, work);
        }
        let newest = self.charters.newest();
        work.events.push(JournalEvent::CharterChanged {
            version: newest.version,
            id: newest.id(),
            from: 1,
        });
        self.update_all_finality(work)?;
        self.erasures.update_all(&self.charters, work)
    }
}

fn save(signed: &SignedCharter, charters: &Charters, work: &mut Work<'_>) {
    let row = CharterRow {
        document: signed.document.clone(),
        signatures: signed
            .signatures
            .iter()
            .map(CharterSignatureRow::from)
            .collect(),
    };
    let charter = charters
        .known()
        .find(|charter| charter.text == signed.document);
    if let Some(charter) = charter {
        work.draft
            .put(charter_key(charter.version, charter.id()), &row);
    }
}

impl From<&CharterSignature> for CharterSignatureRow {
    fn from(signature: &CharterSignature) -> Self {
        Self {
            member: signature.member.to_string(),
            role: signature.role.name().to_owned(),
            key: signature.key.as_bytes().to_vec(),
            signature: signature.signature.to_vec(),
        }
    }
}

impl CharterSignatureRow {
    /// The signature in this row, unless it is malformed.
    pub(crate) fn parse(&self) -> Option<CharterSignature> {
        Some(CharterSignature {
            member: self.member.parse().ok()?,
            role: Role::from_name(&self.role)?,
            key: PublicKey::from_bytes(&self.key).ok()?,
            signature: Signature::from_slice(&self.signature)?,
        })
    }
}

impl CharterRow {
    /// The signed version in this row.
    ///
    /// # Errors
    /// [`LedgerError::Corrupt`].
    pub fn signed(self) -> Result<SignedCharter> {
        let signatures: Option<Vec<_>> = self
            .signatures
            .iter()
            .map(CharterSignatureRow::parse)
            .collect();
        let signatures = signatures.ok_or_else(|| corrupt_charter(&"a malformed signature"))?;
        Ok(SignedCharter {
            document: self.document,
            signatures,
        })
    }
}

pub(crate) fn corrupt_charter(what: &dyn std::fmt::Display) -> LedgerError {
    LedgerError::corrupt(Column::Charters, what)
}

/// Reads every signed version in a ledger from `version` on, lower ones first.
///
/// # Errors
/// [`LedgerError`].
pub fn signed_charters(ledger: &dyn Ledger, version: u32) -> Result<Vec<SignedCharter>> {
    let from = charter_key(version, Digest([0; 32]));
    let rows = ledger.range_from(Column::Charters, &from, usize::MAX)?;
    rows.iter()
        .map(|(_, value)| CharterRow::decode(value)?.signed())
        .collect()
}

/// Reads the signed versions in a ledger one by one, lower ones first.
#[derive(Debug)]
pub struct CharterReader {
    /// The key from which to read the next version.
    next: Vec<u8>,
}

impl CharterReader {
    /// Reads the versions from `version` on.
    pub fn new(version: u32) -> Self {
        Self {
            next: charter_key(version, Digest([0; 32])),
        }
    }

    /// The next version; nothing at the end.
    ///
    /// # Errors
    /// [`LedgerError`].
    pub fn next(&mut self, ledger: &dyn Ledger) -> Result<Option<SignedCharter>> {
        let Some((key, value)) = ledger.range_from(Column::Charters, &self.next, 1)?.pop() else {
            return Ok(None);
        };
        self.next = key;
        self.next.push(0);
        CharterRow::decode(&value)?.signed().map(Some)
    }
}
