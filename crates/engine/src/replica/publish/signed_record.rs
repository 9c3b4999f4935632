//! Records that this node's key has signed and its ledger lacks: the one that was signed last, as
//! stored outside the ledger, and those that members show with their signatures.

use interlock_record::{MemberId, RecordId, VerifiedHeader};
use interlock_types::claims::{MissingHead, SignedHead};
use interlock_types::not_signing::NotSigning;

use crate::ledger::rows::ShownHeadRow;
use crate::ledger::{Ledger, MetaKey, Result, row};
use crate::replica::publish::Publisher;
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::forks::Lineage;
use crate::replica::step::heads::on_line;
use crate::replica::step::work::Work;

/// A record that must arrive before this node signs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Awaited {
    pub head: SignedHead,
    /// The member that has shown it, if any has.
    pub shown_by: Option<MemberId>,
    place: Place,
}

/// What the ledger has in the place of a record that this node's key has signed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Place {
    /// That very record, or another because of a fork that is proven: which branch counts is then
    /// decided by the rules for forks.
    Explained,
    /// The ledger ends before it.
    Missing,
    /// Another record, and no fork is known.
    Replaced,
}

impl Awaited {
    pub(super) const fn new(head: SignedHead, shown_by: Option<MemberId>) -> Self {
        Self {
            head,
            shown_by,
            place: Place::Missing,
        }
    }

    /// Looks for the record in the ledger, and ends the wait if that explains it.
    pub(super) fn check(
        awaited: &mut Option<Self>,
        feeds: &Feeds,
        ledger: &dyn Ledger,
    ) -> Result<()> {
        if let Some(record) = awaited {
            record.place = place_of(record.head, feeds, ledger)?;
        }
        *awaited = awaited.filter(|record| record.place != Place::Explained);
        Ok(())
    }

    pub(crate) fn is_replaced(&self) -> bool {
        self.place == Place::Replaced
    }

    /// The same for callers, where the ledger ends at this sequence number.
    pub(crate) const fn missing(self, ledger_ends: u64) -> MissingHead {
        MissingHead {
            head: self.head,
            shown_by: self.shown_by,
            ledger_ends,
        }
    }

    /// Why not to sign on top of record `own`.
    pub(super) const fn problem(&self, own: u64) -> NotSigning {
        match self.place {
            Place::Replaced => NotSigning::OwnRecordReplaced(self.head),
            Place::Missing | Place::Explained => NotSigning::OwnRecordsMissing(self.missing(own)),
        }
    }
}

fn place_of(head: SignedHead, feeds: &Feeds, ledger: &dyn Ledger) -> Result<Place> {
    let SignedHead { sequence, id } = head;
    let own = feeds.heads.sequence(feeds.own);
    let forked = feeds
        .forks
        .lowest_fork(feeds.own)
        .is_some_and(|fork| fork <= sequence);

    if sequence <= own {
        let explained = forked || on_line(ledger, feeds.own, sequence, id)?;
        return Ok(if explained {
            Place::Explained
        } else {
            Place::Replaced
        });
    }

    // This node may have left the branch on which it signed the record.
    let left_branch = forked
        && match feeds
            .forks
            .links
            .lineage(ledger, feeds.own, (sequence, id))?
        {
            Lineage::Known(steps) => steps.last().is_some_and(|(start, _)| *start <= own),
            Lineage::Missing(_) => false,
        };
    Ok(if left_branch {
        Place::Explained
    } else {
        Place::Missing
    })
}

/// The member that has shown this record, as stored in the ledger.
pub(super) fn shown_by(head: SignedHead, ledger: &dyn Ledger) -> Result<Option<MemberId>> {
    let shown: Option<ShownHeadRow> = row(ledger, MetaKey::ShownHead.bytes())?;
    let same = |shown: &ShownHeadRow| {
        shown.sequence == head.sequence && RecordId::from_slice(&shown.id) == Some(head.id)
    };
    Ok(shown
        .filter(same)
        .and_then(|shown| shown.member.parse().ok()))
}

impl Publisher {
    /// Checks whether the awaited records have arrived.
    pub(crate) fn check_awaited(&mut self, feeds: &mut Feeds, work: &mut Work<'_>) -> Result<()> {
        let replaced = self.gate.check_awaited(feeds, &work.draft)?;
        work.signed = replaced.or(work.signed);
        self.gate.try_confirm_head(feeds, work.now);
        let awaited = self.gate.awaited().filter(|awaited| !awaited.is_replaced());
        feeds.set_awaited(
            awaited.map(|awaited| (awaited.head.sequence, awaited.head.id)),
            work,
        )
    }

    /// A member has shown headers of this node's own feed, or records with them. While the ledger
    /// lacks one, the replica does not sign, after a restart either.
    pub(crate) fn receive_signed_headers(
        &mut self,
        from: MemberId,
        headers: &[VerifiedHeader],
        feeds: &mut Feeds,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let own = feeds.own;
        for header in headers.iter().filter(|header| header.header().feed == own) {
            let head = SignedHead {
                sequence: header.header().sequence,
                id: header.id(),
            };
            match place_of(head, feeds, &work.draft)? {
                Place::Explained => {}
                Place::Replaced => feeds.compare_header(header, work)?,
                Place::Missing => {
                    if self.gate.await_shown(head, from) {
                        let SignedHead { sequence, id } = head;
                        let row = ShownHeadRow {
                            sequence,
                            id: id.to_vec(),
                            member: from.to_string(),
                        };
                        work.draft.put(MetaKey::ShownHead.bytes(), &row);
                        work.signed = Some(head);
                    }
                }
            }
        }
        Ok(())
    }
}
