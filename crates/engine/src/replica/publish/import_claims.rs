//! Reads who has sent an imported activity that is in the feed, so that an undo removes only what nobody else has sent.
//!
//! There is one row for each record and sender. Its value is a bitmap of the statements that the sender
//! repeated, and is empty for the import that wrote the record.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use interlock_record::Position;
use interlock_types::effects::ImportKind;

use crate::ledger::rows::{ImportRow, LoanRow, ReturnedRow, loss_awaiting_replay};
use crate::ledger::{Column, Ledger, MetaKey, Result, number_of_key, row};
use crate::replica::step::interface::LoanCaveat;

const PREFIX: &[u8] = b"import-claim/";
/// The sender of a call that is not part of an import.
const NO_IMPORT: u64 = 0;

/// Who has sent one activity, from the point of view of an undo.
#[derive(Debug, Default)]
pub(crate) struct ActivitySenders {
    /// An import of activity wrote it.
    pub is_imported: bool,
    /// The import that is being undone wrote or repeated it.
    pub is_own: bool,
    /// Another call, or an import that is not undone, wrote or repeated it.
    pub is_kept: bool,
}

/// What a sender has done with a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Claim {
    Wrote,
    Repeated,
}

/// Decides what the undo of one import removes.
pub struct UndoScope<'a> {
    ledger: &'a dyn Ledger,
    pub(crate) import: &'a ImportRow,
    /// The results of [`Self::keeps`].
    others: BTreeMap<(u64, Claim), bool>,
    /// The imports whose loan states count as this import's own.
    own: Option<Vec<u64>>,
}

impl<'a> UndoScope<'a> {
    /// The scope of this import's undo.
    pub const fn new(ledger: &'a dyn Ledger, import: &'a ImportRow) -> Self {
        Self {
            ledger,
            import,
            others: BTreeMap::new(),
            own: None,
        }
    }

    /// Whether what a sender has sent stays. Importing exactly the same rows again does not confirm them,
    /// so such a repeat is undone with the earlier import.
    fn keeps(&mut self, sender: u64, claim: Claim) -> Result<bool> {
        let import = self.import;
        let ledger = self.ledger;
        Ok(match self.others.entry((sender, claim)) {
            Entry::Occupied(known) => *known.get(),
            Entry::Vacant(new) => *new.insert(match ImportRow::find(ledger, sender)? {
                None => true,
                Some(it) => {
                    it.is_in_effect()
                        && it.id != import.id
                        && !it.is_repeat_of(import)
                        && (claim == Claim::Wrote || !it.repeats_an_undone_import(ledger)?)
                }
            }),
        })
    }

    /// A repeat stands in for this import only if it cannot have added loans of its own.
    fn own_imports(&mut self) -> Result<Vec<u64>> {
        if self.own.is_none() {
            let mut resent = resent_repeats(self.import, self.ledger)?;
            if !is_complete(self.import) {
                resent.clear();
            }
            let resent = resent.into_iter().map(|it| it.id);
            self.own = Some(resent.chain([self.import.id]).collect());
        }
        Ok(self.own.clone().unwrap_or_default())
    }

    /// The warning about a resent repeat whose loans stay, although this import may have added some of them.
    pub(crate) fn repeat_left(&self) -> Result<Option<LoanCaveat>> {
        if self.import.file.kind() != ImportKind::Loans || is_complete(self.import) {
            return Ok(None);
        }
        let mut resent = resent_repeats(self.import, self.ledger)?.into_iter();
        Ok(resent
            .rfind(|it| it.is_in_effect() && it.applied > 0)
            .map(|it| LoanCaveat::RepeatLeft(it.id)))
    }

    /// The `as_of` times of a loan's states that the undo removes.
    pub(crate) fn states(&mut self, row: &LoanRow) -> Result<Vec<i64>> {
        let mut removed = Vec::new();
        let own = self.own_imports()?;
        let is_own = |import| own.contains(&import);
        for dated in row.history.iter().filter(|it| it.imports().any(is_own)) {
            let mut is_kept = false;
            for (place, import) in dated.imports().enumerate() {
                is_kept |= self.keeps(
                    import,
                    if place == 0 {
                        Claim::Wrote
                    } else {
                        Claim::Repeated
                    },
                )?;
            }
            if !is_kept {
                removed.push(dated.state.as_of);
            }
        }
        Ok(removed)
    }

    pub(crate) fn claims(&mut self, at: Position) -> Result<ActivitySenders> {
        let prefix = record_prefix(at.feed.0, at.sequence);
        let (byte, bit) = bit_of(at);
        let mut claims = ActivitySenders::default();
        for (key, bitmap) in self.ledger.prefix(Column::Meta, &prefix)? {
            if bitmap.get(byte).is_none_or(|it| it & bit != 0) {
                let sender = number_of_key(&key[prefix.len()..]).unwrap_or(NO_IMPORT);
                claims.is_imported |= bitmap.is_empty();
                claims.is_own |= sender == self.import.id;
                claims.is_kept |= self.keeps(
                    sender,
                    if bitmap.is_empty() {
                        Claim::Wrote
                    } else {
                        Claim::Repeated
                    },
                )?;
            }
        }
        // After a restore, the import that repeats a returned activity takes the place of its lost sender.
        if claims.is_own && !claims.is_imported {
            claims.is_imported = row::<ReturnedRow>(self.ledger, MetaKey::Returned.bytes())?
                .is_some_and(|it| it.contains(at));
        }
        Ok(claims)
    }
}

/// The repeats that were resent after a restore, the newest first. A lost undo has destroyed the keys of
/// the import's loans, so they were not restored, and a repeat has created them again.
fn resent_repeats(import: &ImportRow, ledger: &dyn Ledger) -> Result<Vec<ImportRow>> {
    let loss = loss_awaiting_replay(ledger)?;
    let Some(loss) = loss.filter(|it| it.restored && import.started_at < it.found_at) else {
        return Ok(Vec::new());
    };
    Ok(import
        .repeats(ledger)?
        .into_iter()
        .filter(|it| it.started_at >= loss.found_at)
        .collect())
}

/// Whether an import has made all the changes that it had planned. A backend need not say how many.
const fn is_complete(import: &ImportRow) -> bool {
    import.file.changes > 0 && import.applied >= import.file.changes
}

const fn bit_of(at: Position) -> (usize, u8) {
    (at.index as usize / 8, 1 << (at.index % 8))
}

fn record_prefix(feed: u32, sequence: u64) -> Vec<u8> {
    [PREFIX, &feed.to_be_bytes(), &sequence.to_be_bytes()].concat()
}
