//! The tables in which a policy is worded, and the differences between two policies' tables.

use interlock_i18n::{Message, msg};
use interlock_record::Measure;

/// One topic of a policy.
#[derive(Debug)]
pub(super) struct Table {
    /// Its anchor on the page.
    pub id: &'static str,
    pub title: Message,
    /// How many of the first columns hold risk points.
    pub point_columns: usize,
    /// The heading of the rows' labels.
    pub heading: Message,
    pub columns: Vec<Message>,
    pub rows: Vec<Row>,
    /// Labelled sentences below the rows.
    pub notes: Vec<Row>,
}

#[derive(Debug)]
pub(super) struct Row {
    /// Unique within its table.
    pub label: Message,
    /// The measure whose colour the label has.
    pub measure: Option<Measure>,
    /// The lines of each column.
    pub cells: Vec<Vec<Message>>,
}

/// A cell that differs between two policies.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Change {
    pub topic: Message,
    /// Empty if the policy did not have it.
    pub before: Vec<Message>,
    /// Empty if the policy no longer has it.
    pub after: Vec<Message>,
}

impl Table {
    pub(super) fn facts(id: &'static str, title: Message, notes: Vec<Row>) -> Self {
        Self {
            id,
            heading: title.clone(),
            title,
            point_columns: 0,
            columns: Vec::new(),
            rows: Vec::new(),
            notes,
        }
    }

    /// Each cell with the words that identify it among all tables.
    fn cells(&self) -> impl Iterator<Item = (Message, &[Message])> {
        let rows = self.rows.iter().flat_map(|row| {
            self.columns
                .iter()
                .zip(&row.cells)
                .enumerate()
                .map(|(index, (column, lines))| {
                    let topic = if index < self.point_columns {
                        msg!(ui_policy_topic_points, row = row.label, column = *column)
                    } else {
                        msg!(ui_policy_topic, row = row.label, column = *column)
                    };
                    (topic, lines.as_slice())
                })
        });
        rows.chain(
            self.notes
                .iter()
                .map(|note| (note.label.clone(), note.lines())),
        )
    }
}

impl Row {
    pub(super) const fn new(label: Message, cells: Vec<Vec<Message>>) -> Self {
        Self {
            label,
            measure: None,
            cells,
        }
    }

    pub(super) fn fact(label: Message, lines: impl IntoIterator<Item = Message>) -> Self {
        Self::new(label, vec![lines.into_iter().collect()])
    }

    /// The lines of the first cell, which is a note's only one.
    pub(super) fn lines(&self) -> &[Message] {
        self.cells.first().map_or(&[], Vec::as_slice)
    }
}

/// What differs, in the order of the page; removed cells come last.
pub(super) fn changes(before: &[Table], after: &[Table]) -> Vec<Change> {
    let mut old: Vec<_> = before.iter().flat_map(Table::cells).collect();
    let mut changes = Vec::new();
    for (topic, after) in after.iter().flat_map(Table::cells) {
        let place = old.iter().position(|(other, _)| *other == topic);
        let before = place.map_or_default(|place| old.remove(place).1);
        changes.push(Change {
            topic,
            before: before.to_vec(),
            after: after.to_vec(),
        });
    }
    let removed = |(topic, before): (_, &[_])| Change {
        topic,
        before: before.to_vec(),
        after: Vec::new(),
    };
    changes.extend(old.into_iter().map(removed));
    changes.retain(|change| change.before != change.after);
    changes
}
