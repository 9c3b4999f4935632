//! A commit as the log holds it, and a copy's position in the log as its store holds it.

use anyhow::Context as _;
use interlock_cluster::Position;
use interlock_engine::ledger::{Column, MetaKey, RowChange};
use interlock_store::{Store, StoreError};
use interlock_wire::sibling::{ColumnRows, Row};

/// A column that only a newer program has.
#[derive(Debug, thiserror::Error)]
#[error("the column {0:?} is unknown to this program")]
pub(super) struct UnknownColumn(String);

/// Adds a row to the last group, or to a new one if that is of another column.
pub(super) fn push(groups: &mut Vec<ColumnRows>, (column, key, value): RowChange<'_>) {
    let row = Row {
        key: key.to_vec(),
        value: value.map(<[u8]>::to_vec),
    };
    match groups
        .last_mut()
        .filter(|group| group.column == column.name())
    {
        Some(group) => group.rows.push(row),
        None => groups.push(ColumnRows {
            column: column.name().to_owned(),
            rows: vec![row],
        }),
    }
}

pub(super) fn group<'a>(rows: impl Iterator<Item = RowChange<'a>>) -> Vec<ColumnRows> {
    let mut groups = Vec::new();
    rows.for_each(|row| push(&mut groups, row));
    groups
}

pub(super) fn ungroup<'a>(
    groups: impl IntoIterator<Item = &'a ColumnRows>,
) -> Result<Vec<RowChange<'a>>, UnknownColumn> {
    let mut changes = Vec::new();
    for ColumnRows { column, rows } in groups {
        let column = Column::named(column).ok_or_else(|| UnknownColumn(column.clone()))?;
        changes.extend(
            rows.iter()
                .map(|row| (column, row.key.as_slice(), row.value.as_deref())),
        );
    }
    Ok(changes)
}

/// The row `position`, which each node writes for itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Applied {
    pub position: Position,
    /// Whether this node's files may hold erased content that is not in its purge queue.
    pub needs_purge: bool,
}

impl Applied {
    /// `None` if the store has no such row.
    pub(super) fn read(store: &Store) -> anyhow::Result<Option<Self>> {
        let row = store.meta(MetaKey::Position)?;
        row.map(|row| Self::decode(&row).context("the store's position is damaged"))
            .transpose()
    }

    /// Commits the rows that bring a store to this position, and the position.
    pub(super) fn commit(&self, store: &Store, rows: &[RowChange<'_>]) -> Result<(), StoreError> {
        let row = self.encode();
        let row = (
            Column::Meta,
            MetaKey::Position.bytes(),
            Some(row.as_slice()),
        );
        store.apply(rows.iter().copied().chain([row]))
    }

    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        let (cluster, rest) = bytes.split_first_chunk()?;
        let (step, rest) = rest.split_first_chunk()?;
        let (hash, &[needs_purge]) = rest.split_first_chunk()? else {
            return None;
        };
        let position = Position {
            cluster: *cluster,
            step: u64::from_be_bytes(*step),
            hash: *hash,
        };
        Some(Self {
            position,
            needs_purge: needs_purge != 0,
        })
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        let Position {
            cluster,
            step,
            hash,
        } = &self.position;
        [
            cluster.as_slice(),
            &step.to_be_bytes(),
            hash,
            &[u8::from(self.needs_purge)],
        ]
        .concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_empty_value_is_not_a_deletion_and_an_unknown_column_is_refused() {
        use interlock_wire::sibling;
        use prost::Message as _;
        let rows: [RowChange<'_>; 3] = [
            (Column::Timers, b"a", Some(b"")),
            (Column::Timers, b"b", None),
            (Column::Meta, b"", Some(b"c")),
        ];
        let step = sibling::Step {
            changes: group(rows.into_iter()),
        };
        let mut step = sibling::Step::decode(step.encode_to_vec().as_slice()).expect("it is one");
        assert_eq!(ungroup(&step.changes).expect("known columns"), rows);
        step.changes[1].column = "newer".to_owned();
        assert!(ungroup(&step.changes).is_err());
    }
}
