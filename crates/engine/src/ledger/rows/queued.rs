//! The items of the outbox in memory, and their conversion from and to the stored [`OutboxItem`].

use interlock_types::loss::LossRow;
use prost::Message as _;

use super::{FeedActivityRef, LoanIdentifierRow, OutboxItem};
use crate::ledger::{Column, Ledger, Result};

/// A write that waits for the counter. [`OutboxItem`] describes the fields.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields are those of `OutboxItem`")]
pub enum QueuedWrite {
    /// A change of one entry, which the node has planned.
    Update(QueuedUpdate),
    /// A reported loan, whose state at the time of sending is sent.
    Loan(QueuedLoan),
    /// Ends a case that this member has agreed is not the borrower's.
    Disown { number: String, tags: Vec<Vec<u8>> },
    /// Gives an entry the dispute and the end of its activity in the feeds.
    Follow(FeedActivityRef),
    /// Undoes an import. A deferred undo only repeats the counter's part.
    Undo { import: u64, is_deferred: bool },
    /// Sends nothing, but makes an entry's checks wait for the earlier items.
    Barrier { entry: Vec<u8>, import: Option<u64> },
    /// Reserves the number of a deferred item.
    Placeholder,
}

/// See [`QueuedWrite::Update`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields are those of `OutboxItem`")]
pub struct QueuedUpdate {
    pub update: Vec<u8>,
    pub entry: Vec<u8>,
    pub import: Option<u64>,
    pub is_repeat: bool,
    pub loan: Option<Vec<u8>>,
    pub tags: Vec<Vec<u8>>,
}

/// See [`QueuedWrite::Loan`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields are those of `OutboxItem`")]
pub struct QueuedLoan {
    pub key: Vec<u8>,
    pub tags: Vec<Vec<u8>>,
    pub former: Vec<Vec<u8>>,
    pub undone: Vec<LoanIdentifierRow>,
    pub overrules: bool,
    pub is_correction: bool,
    pub loss: Option<LossRow>,
}

/// A decoded item of the outbox.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueuedItem {
    /// What to send.
    pub write: QueuedWrite,
    /// See [`OutboxItem::queued_at`].
    pub queued_at: i64,
}

impl QueuedWrite {
    pub(crate) fn loan(key: Vec<u8>) -> Self {
        Self::Loan(QueuedLoan {
            key,
            ..QueuedLoan::default()
        })
    }

    pub(crate) fn update(update: Vec<u8>) -> Self {
        Self::Update(QueuedUpdate {
            update,
            ..QueuedUpdate::default()
        })
    }

    /// The id of the entry whose checks wait for this write.
    pub fn entry(&self) -> Option<&[u8]> {
        let (Self::Update(QueuedUpdate { entry, .. }) | Self::Barrier { entry, .. }) = self else {
            return None;
        };
        (!entry.is_empty()).then_some(entry)
    }

    /// See [`OutboxItem::import`].
    pub const fn import(&self) -> Option<u64> {
        match self {
            Self::Update(QueuedUpdate { import, .. }) | Self::Barrier { import, .. } => *import,
            _ => None,
        }
    }

    pub(crate) fn into_row(self, queued_at: i64) -> OutboxItem {
        let empty = OutboxItem {
            queued_at,
            ..OutboxItem::default()
        };
        match self {
            Self::Update(QueuedUpdate {
                update,
                entry,
                import,
                is_repeat,
                loan,
                tags,
            }) => OutboxItem {
                update: Some(update),
                entry,
                import,
                is_repeat,
                loan,
                tags,
                ..empty
            },
            Self::Loan(loan) => OutboxItem {
                loan: Some(loan.key),
                tags: loan.tags,
                former: loan.former,
                undone: loan.undone,
                overrules: loan.overrules,
                is_correction: loan.is_correction,
                loss: loan.loss,
                ..empty
            },
            Self::Disown { number, tags } => OutboxItem {
                disowned: Some(number),
                tags,
                ..empty
            },
            Self::Follow(activity) => OutboxItem {
                followed: Some(activity),
                ..empty
            },
            Self::Undo {
                import,
                is_deferred,
            } => OutboxItem {
                undo: Some(import),
                import: is_deferred.then_some(import),
                ..empty
            },
            Self::Barrier { entry, import } => OutboxItem {
                entry,
                import,
                ..empty
            },
            Self::Placeholder => empty,
        }
    }
}

impl QueuedItem {
    /// The item with this key, or `None` if it is missing or cannot be decoded.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn read(ledger: &dyn Ledger, key: &[u8]) -> Result<Option<Self>> {
        Ok(ledger
            .get(Column::Meta, key)?
            .and_then(|bytes| Self::decode(&bytes)))
    }

    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        let row = OutboxItem::decode(bytes).ok()?;
        let write = match row {
            // An update may have `loan` too, so it is matched first.
            OutboxItem {
                update: Some(update),
                entry,
                import,
                is_repeat,
                loan,
                tags,
                ..
            } => QueuedWrite::Update(QueuedUpdate {
                update,
                entry,
                import,
                is_repeat,
                loan,
                tags,
            }),
            OutboxItem {
                loan: Some(key), ..
            } => QueuedWrite::Loan(QueuedLoan {
                key,
                tags: row.tags,
                former: row.former,
                undone: row.undone,
                overrules: row.overrules,
                is_correction: row.is_correction,
                loss: row.loss,
            }),
            OutboxItem {
                disowned: Some(number),
                tags,
                ..
            } => QueuedWrite::Disown { number, tags },
            OutboxItem {
                followed: Some(activity),
                ..
            } => QueuedWrite::Follow(activity),
            OutboxItem {
                undo: Some(import), ..
            } => QueuedWrite::Undo {
                import,
                is_deferred: row.import.is_some(),
            },
            // Its content is in a field that this program does not know.
            _ if row.encoded_len() < bytes.len() => return None,
            _ if row.entry.is_empty() => QueuedWrite::Placeholder,
            OutboxItem { entry, import, .. } => QueuedWrite::Barrier { entry, import },
        };
        Some(Self {
            write,
            queued_at: row.queued_at,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_item_keeps_its_stored_bytes() {
        for bytes in [
            &b"\x0a\x01u\x12\x01l\x2a\x01t\x50\x02\x62\x01e\x68\x07\x70\x01"[..],
            b"\x12\x01l\x2a\x01t\x32\x01f\x38\x01\x40\x01\x50\x02\x5a\x00\x7a\x00",
            b"\x1a\x01n\x2a\x01t",
            b"\x4a\x03\x0a\x01i",
            b"\x20\x07",
            b"\x20\x07\x68\x07",
            b"\x62\x01e\x68\x07",
            b"\x50\x02",
        ] {
            let item = QueuedItem::decode(bytes).expect("it is valid");
            assert_eq!(item.write.into_row(item.queued_at).encode_to_vec(), bytes);
        }
    }
}
