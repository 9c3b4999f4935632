//! A ledger in memory as a backup and a restore leave it.

use interlock_engine::ledger::rows::{LogRow, RestoreRow, StoredRow};
use interlock_engine::ledger::{Column, Draft, Ledger as _, MemoryLedger, MetaKey, Origin};
use interlock_record::{NEWEST_RULES, Statement, VerifiedRecord};

/// The ledger without the columns that are rebuilt. `erase` removes content from a record, and returns
/// from how many statements.
///
/// # Panics
/// When a row does not decode.
pub fn restored(
    ledger: &MemoryLedger,
    erase: &mut dyn FnMut(&mut VerifiedRecord) -> u64,
) -> MemoryLedger {
    let rows = |column| ledger.all(column).expect("memory does not fail");
    let mut draft = Draft::new(ledger);
    let mut erased = 0;
    for (key, value) in rows(Column::Log) {
        let mut row = <LogRow as StoredRow>::decode(&value).expect("a row");
        let mut record = row.verified().expect("a record");
        erased += erase(&mut record);
        row.record = record.signed().encode();
        draft.put(key, &row);
    }
    for column in Column::ALL
        .iter()
        .copied()
        .filter(|column| column.origin() == Origin::Rebuilt)
    {
        for (key, _) in rows(column) {
            draft.remove(column, key);
        }
    }
    let marker = RestoreRow {
        erased,
        backup: vec![1; 32],
        ..RestoreRow::default()
    };
    draft.put(MetaKey::Restore.bytes(), &marker);
    let changes = draft.into_changes();
    let mut copy = ledger.clone();
    copy.commit(&changes);
    copy
}

/// Removes applications and loans from a record, as a backup does. Returns how many there were.
pub fn erase_activities(record: &mut VerifiedRecord) -> u64 {
    let statements = record.statements(NEWEST_RULES);
    let activities = statements.filter(|(_, _, it)| matches!(it, Ok(Statement::Activity(_))));
    let indexes: Vec<u32> = activities.map(|(index, ..)| index).collect();
    for index in &indexes {
        record.erase(*index);
    }
    indexes.len() as u64
}
