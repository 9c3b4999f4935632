//! Whose measures a policy or a charter draft would change.

use std::cmp::Reverse;

use askama::Template;
use interlock_client::Borrower;
use interlock_client::view::{MoveTotals, MoveView};
use interlock_i18n::{Message, msg};

use crate::filters;
use crate::layout::Section;
use crate::pages::borrower::subject::{Subject, masked};
use crate::staff::Staff;

/// How many customers are named in each row.
const MAX_EXAMPLES: usize = 10;

/// The figures for all borrowers, or for this member's customers.
#[derive(Template)]
#[template(path = "policy/moves.html")]
pub(super) struct Moves {
    title: Message,
    totals: MoveTotals,
    /// The changes of measure, and then the exceptions. None is empty.
    tables: Vec<MoveTable>,
}

/// Who is counted.
#[derive(Clone, Copy)]
pub(super) enum Population<'a> {
    /// Their examples are tags, which are not shown.
    Borrowers,
    Customers(&'a Staff),
}

/// Why people do not have the measure that the proposed thresholds require.
#[derive(Clone, Copy)]
pub(super) enum Exception {
    Braked,
    Unconfirmed,
    Kept,
}

struct MoveTable {
    class: &'static str,
    /// The title and explanation of an exception.
    caption: Option<(Message, Message)>,
    headings: [Message; 2],
    rows: Vec<MoveRow>,
}

struct MoveRow {
    change: MoveView,
    examples: Vec<Example>,
}

struct Example {
    reference: String,
    /// The customer's Borrower page, if the person may open it.
    path: Option<String>,
}

impl Moves {
    pub(super) fn new(
        title: Message,
        population: Population<'_>,
        mut moves: Vec<MoveView>,
        exceptions: impl IntoIterator<Item = (Exception, Vec<MoveView>)>,
    ) -> Self {
        let totals = MoveTotals::of(&moves);
        moves.retain(|it| it.from != it.to);
        let mut tables = vec![MoveTable {
            class: "moved",
            caption: None,
            headings: [msg!(ui_moves_without), msg!(ui_moves_with)],
            rows: population.rows(moves),
        }];
        tables.extend(
            exceptions
                .into_iter()
                .map(|(why, moves)| why.table(population.rows(moves))),
        );
        tables.retain(|table| !table.rows.is_empty());
        Self {
            title,
            totals,
            tables,
        }
    }

    pub(super) fn affects_anyone(&self) -> bool {
        !self.tables.is_empty()
    }
}

impl Population<'_> {
    fn rows(self, mut moves: Vec<MoveView>) -> Vec<MoveRow> {
        moves.sort_by_key(|it| Reverse((it.to > it.from, it.count)));
        moves
            .into_iter()
            .map(|change| MoveRow {
                examples: self.examples(&change),
                change,
            })
            .collect()
    }

    fn examples(self, change: &MoveView) -> Vec<Example> {
        let Self::Customers(staff) = self else {
            return Vec::new();
        };
        change
            .examples
            .iter()
            .take(MAX_EXAMPLES)
            .map(|it| Example::new(staff, it))
            .collect()
    }
}

impl Exception {
    fn table(self, rows: Vec<MoveRow>) -> MoveTable {
        let (class, caption) = match self {
            Self::Braked => (
                "braked",
                (msg!(ui_moves_braked), msg!(ui_moves_braked_hint)),
            ),
            Self::Unconfirmed => (
                "unconfirmed",
                (msg!(ui_moves_unconfirmed), msg!(ui_moves_unconfirmed_hint)),
            ),
            Self::Kept => ("kept", (msg!(ui_moves_kept), msg!(ui_moves_kept_hint))),
        };
        let headings = [msg!(ui_moves_stays_at), msg!(ui_moves_instead_of)];
        MoveTable {
            class,
            caption: Some(caption),
            headings,
            rows,
        }
    }
}

impl Example {
    fn new(staff: &Staff, reference: &str) -> Self {
        let borrower = Borrower::customer(reference).into();
        let purpose = msg!(ui_purpose, purpose = "COMPLIANCE");
        let subject = Subject::listed(staff, borrower, &[reference.to_owned()], &purpose);
        let path = staff
            .may(Section::Borrower.roles())
            .then(|| subject.remember(staff));
        Self {
            reference: masked(reference),
            path,
        }
    }
}
