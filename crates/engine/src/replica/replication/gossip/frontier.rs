//! Announcing this node's heads and charters, and handling the announcements of peers.

use super::HEADS_A_FRAME;
use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_record::MemberId;
use interlock_record::mutants::{Mutant, mutated};
use interlock_rules::charter::Charters;
use interlock_types::claims::{CharterClaim, FrontierCompleteness, HeadClaim};

use crate::ledger::rows::{ForkRow, IndexRow, StoredRow};
use crate::ledger::{Column, Ledger, Result, index_key};
use crate::replica::replication::gossip::Gossip;
use crate::replica::replication::gossip::own_feed::signed_heads_of;
use crate::replica::step::heads::Heads;
use crate::replica::step::interface::Effect;
use crate::replica::step::work::Work;

impl Gossip {
    /// This node has connected to a peer: sends it all heads, those of its own feeds with their
    /// signatures, and all proofs of equivocation.
    pub(crate) fn dialled(
        &mut self,
        peer: MemberId,
        charters: &Charters,
        heads: &Heads,
        work: &mut Work<'_>,
    ) -> Result<()> {
        if let Some(state) = self.peers.get_mut(&peer) {
            state.dialled = true;
            self.next_pull_check = None;
            state.delivery.dialled(work.now);
            state.retry_at = None;
            state.pulling.clear();
            state.fetching_content = false;
        }

        work.effects.push(Effect::Announce {
            to: Some(peer),
            heads: heads.claims(heads.all().keys().copied()),
            extent: FrontierCompleteness::Complete,
            signed: signed_heads_of(peer, charters, heads, &work.draft)?,
            charters: CharterClaim::of(charters),
        });

        let proofs = fork_proofs(work)?;
        if !proofs.is_empty() {
            // Only to that peer. A peer that disconnects for want of room and connects again would
            // otherwise cause more frames for all others, which could overload them too.
            work.effects.push(Effect::SpreadForks {
                to: Some(peer),
                proofs,
            });
        }
        Ok(())
    }

    /// Announces changed heads to every peer, if that is due.
    pub(crate) fn announce(&mut self, charters: &Charters, heads: &Heads, work: &mut Work<'_>) {
        if self.is_announcement_due(work.now) {
            self.announce_by = None;
            let moved = std::mem::take(&mut self.moved);
            work.effects.push(Effect::Announce {
                to: None,
                heads: heads.claims(moved.into_iter()),
                extent: FrontierCompleteness::Changes,
                signed: BTreeMap::new(),
                charters: CharterClaim::of(charters),
            });
            self.announced_at = Some(work.now);
        }
    }

    /// A peer has announced heads.
    pub(crate) fn receive_frontier(
        &mut self,
        from: MemberId,
        (claims, extent): (Vec<HeadClaim>, FrontierCompleteness),
        charters: &Charters,
        heads: &Heads,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let checks_level = self.is_level_check_due(from, work.now);
        if claims.is_empty() && extent == FrontierCompleteness::Changes {
            // Most announcements are heartbeats without heads.
            if checks_level {
                self.note_level(from, charters, heads, work.now);
            }
            work.effects.push(Effect::RatePeer {
                peer: from,
                new: 0,
                stale: 1,
            });
            return Ok(());
        }

        self.show_missing_heads(from, (&claims, extent), (charters, heads), work)?;
        let frames = claims.len() / HEADS_A_FRAME;
        let mut news = false;
        for claim in claims {
            // A feed that no charter names cannot be pulled.
            if charters.feed(claim.feed).is_none() {
                continue;
            }
            let rose = self.update_claim(from, claim);
            news |= rose;

            let (own, id) = heads
                .get(claim.feed)
                .map_or((0, None), |head| (head.sequence, head.id));
            if claim.sequence == own && id == Some(claim.id) {
                // The usual case.
                self.note_same_record(from, claim.feed, own);
            } else if claim.sequence > own {
                self.note_ahead(from, claim.feed, work.now);
            } else {
                if rose && claim.sequence < own {
                    self.note_catching_up(from, claim.feed, claim.sequence, work.now);
                }
                let row = work
                    .draft
                    .row::<IndexRow>(&index_key(claim.feed, claim.sequence))?;
                match row {
                    Some(row) if row.id == claim.id.0 || mutated(Mutant::HeightsCompared) => {
                        self.note_same_record(from, claim.feed, claim.sequence);
                    }
                    Some(_) => self.note_different_record(from, claim.feed, claim.sequence),
                    None => {}
                }
            }
        }

        if checks_level {
            self.note_level(from, charters, heads, work.now);
        }
        // Heads without news are charged to the peer's admission budget, as duplicate records are.
        if !news {
            let stale = 1 + u64::try_from(frames).unwrap_or(u64::MAX - 1);
            work.effects.push(Effect::RatePeer {
                peer: from,
                new: 0,
                stale,
            });
        }
        Ok(())
    }
}

/// Every known proof of equivocation.
fn fork_proofs(work: &Work<'_>) -> Result<Vec<Arc<Vec<u8>>>> {
    let rows = work.draft.all(Column::Forks)?;
    rows.iter()
        .map(|(_, value)| Ok(Arc::new(ForkRow::decode(value)?.proof)))
        .collect()
}
