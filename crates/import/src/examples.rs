//! A few rows of a file and what they would do, by which a person judges a map.

use interlock_i18n::{Language, Message, msg};
use interlock_tables::{Cause, CauseKind, mask_identifiers};
use jiff::tz::TimeZone;

use crate::read::{ItemId, Items};
use crate::{RowOutcome, Rows};

/// How many rows are shown only for their codes, and how many for different refusals.
const MAX_CODES: usize = 16;
const MAX_REFUSALS: usize = 3;

/// One row, as the parts of a sentence.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Example {
    /// Its line.
    pub line: u64,
    /// The loan number or customer reference, masked; `None` if the row could not be read.
    pub key: Option<String>,
    /// What happens to it.
    pub fate: RowOutcome,
    /// Why, or a warning.
    pub cause: Option<Cause>,
    /// The name of a [`Status`](crate::Status), or `APPLIED` for an application, or `CUSTOMER`.
    pub state: Option<&'static str>,
    /// The days overdue.
    pub days_overdue: u16,
    /// The amount in arrears that is sent, in the node's currency.
    pub overdue_amount: Option<String>,
    /// In a plan of loans: `FLAGGED`, `RENEWED`, `FLAG_ENDS`, `FLAG_STAYS`, `EXEMPT`, `SOLD` or `NO_FLAG`.
    pub effect: Option<&'static str>,
}

/// The first item with each state, effect and fate, the first row with each code, and the first refusals.
pub(crate) fn pick<T>(
    rows: &Rows,
    items: &Items<T>,
    state_and_effect: impl Fn(ItemId) -> (&'static str, Option<&'static str>),
    complete: impl Fn(&T, &mut Example),
) -> Vec<Example> {
    let of_row = |row| Example {
        line: rows.line(row).unwrap_or_default(),
        key: None,
        fate: rows.fate(row),
        cause: rows.cause(row).cloned(),
        state: None,
        days_overdue: 0,
        overdue_amount: None,
        effect: None,
    };
    let coded = &rows.with_new_code[..rows.with_new_code.len().min(MAX_CODES)];
    let mut examples = Vec::new();

    let mut classes = Vec::new();
    for row in (0..u32::MAX).take_while(|it| rows.line(*it).is_some()) {
        let is_shown = match rows.fate(row) {
            RowOutcome::Refused => classes.len() < MAX_REFUSALS,
            RowOutcome::Skipped => rows.is(row, CauseKind::OtherRole),
            _ => continue,
        };
        let class = || rows.cause(row).map(Cause::class);
        if coded.contains(&row) || (is_shown && !classes.contains(&class())) {
            classes.push(class());
            examples.push(of_row(row));
        }
    }

    for id in items.ids() {
        let item = items.get(id);
        let (state, effect) = state_and_effect(id);
        let fate = rows.fate(item.row);
        let state = Some(state);
        let effect = if fate == RowOutcome::Applied {
            effect
        } else {
            None
        };

        let is_new = examples
            .iter()
            .all(|it| (it.state, it.effect, it.fate) != (state, effect, fate));
        let is_shown = if coded.contains(&item.row) {
            fate != RowOutcome::Skipped
        } else {
            is_new
        };
        if is_shown && fate != RowOutcome::Refused {
            let mut example = Example {
                key: Some(mask_identifiers(items.key(id))),
                state,
                effect,
                ..of_row(item.row)
            };
            complete(&item.data, &mut example);
            examples.push(example);
        }
    }

    examples.sort_by_key(|it| it.line);
    examples
}

impl Example {
    /// What the row says, and what the node would do about it.
    pub fn message(&self) -> Message {
        let line = self.line.to_string();
        match (self.fate, &self.key, self.state) {
            (RowOutcome::Applied | RowOutcome::Unchanged, Some(key), Some(state)) => {
                let days = msg!(days, count = self.days_overdue);
                let mut row = msg!(ui_import_example, state, key, days = days.clone());
                if state == "CURRENT" || (self.days_overdue > 0 && state != "OVERDUE") {
                    row = msg!(ui_import_example_days, row, days);
                }
                if state == "OVERDUE"
                    && let Some(amount) = &self.overdue_amount
                {
                    row = msg!(ui_import_example_amount, row, amount);
                }

                let usual = if self.fate == RowOutcome::Applied {
                    "RECORDED"
                } else {
                    "UNCHANGED"
                };
                msg!(
                    ui_import_example_effect,
                    row,
                    effect = self.effect.unwrap_or(usual)
                )
            }
            (RowOutcome::Refused, ..) => msg!(ui_import_example_refused, line),
            _ => msg!(ui_import_example_skipped, line),
        }
    }

    /// The same in English for the command line. A row that is left out has its cause, with times in `zone`.
    pub fn text(&self, zone: &TimeZone) -> String {
        let line = self.line;
        let cause = self
            .cause
            .as_ref()
            .map(|it| it.text(Language::English, zone));
        match (self.fate, cause) {
            (RowOutcome::Refused, Some(cause)) => format!("Line {line} is refused: {cause}."),
            (RowOutcome::Skipped, Some(cause)) => format!("Line {line} is skipped: {cause}."),
            _ => self.message().text(Language::English),
        }
    }
}
