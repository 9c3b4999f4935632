//! Imports a loan book or a list of applications as activity, and undoes such an import.

mod apply;
mod preview;
mod read;
mod undo;

use std::collections::BTreeSet;

use interlock_client::term::wire;
use interlock_client::{Borrower, Client};
use interlock_record::{ActivityKind, Time, WithdrawCause};
use interlock_rules::limits::activity_kept;
use interlock_tables::{Cause, cause};
use interlock_wire::{timestamp, v1};
use itertools::Itertools as _;
use serde::Serialize;

use self::read::{Activity, ActivityReader};
use crate::read::{ItemId, Items, subjects};
use crate::send::session::is_imported;
use crate::{
    Error, Example, Input, Map, Measures, OnProgress, RowOutcome, Source, Status, examples,
};

/// A loan book or a list of applications that has been read.
#[derive(Debug)]
pub struct Book {
    /// The file.
    pub input: Input,
    items: Items<Activity>,
    now: Time,
}

/// Numbers of applications and loans.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Changes {
    /// Newly recorded.
    pub recorded: u64,
    /// Recorded before.
    pub known: u64,
    /// Too old to count, and so not recorded.
    pub too_old: u64,
    /// Ended, or withdrawn by an undo.
    pub closed: u64,
}

/// What importing a book, or undoing that, would change.
#[derive(Debug)]
pub struct Plan {
    /// The file.
    pub input: Input,
    /// The planned changes; after [`Self::apply`], the actual ones.
    pub changes: Changes,
    /// How the announced measures change; `None` if the node cannot or may not tell.
    pub measures: Option<Measures>,
    /// The import that this plan undoes, unless it withdraws rows by time. Call `UndoImport` instead of applying the plan.
    pub undoes: Option<u64>,
    is_undo: bool,
    items: Items<Activity>,
    /// The items to send, in file order.
    selected: Vec<ItemId>,
    /// Running rows that repeat an earlier one.
    repeats: u64,
}

impl Book {
    /// Reads a file. `kind` is for rows that have none; without it they are loans, unless the
    /// titles suggest applications. A loan whose repayment date is after `now` still runs.
    ///
    /// # Errors
    /// [`Error::File`], [`Error::MapRequired`], [`Error::MapOutdated`] or [`Error::KindNeeded`].
    pub fn read(
        source: Source,
        map: &Map,
        kind: Option<ActivityKind>,
        now: Time,
        progress: OnProgress<'_>,
    ) -> Result<Self, Error> {
        let (input, items) = Input::read(source, map, &mut ActivityReader { kind, now }, progress)?;
        Ok(Self { input, items, now })
    }

    /// Asks the node what would change.
    ///
    /// # Errors
    /// [`Error::Node`].
    pub async fn plan(self, node: &Client, progress: OnProgress<'_>) -> Result<Plan, Error> {
        let now = self.now;
        let mut plan = Plan::new(self);
        plan.refuse_disagreements();
        plan.leave_out_unusable(now);
        plan.select();
        plan.preview(node, progress).await?;
        plan.find_other_borrowers(node).await?;
        plan.refuse_shared_numbers();
        plan.preview_without_refused(node, progress).await?;
        plan.input.repeats_others = plan.changes.known > plan.repeats
            && !is_imported(node, &plan.item_tree(), None).await?;
        Ok(plan)
    }
}

impl Plan {
    /// A few rows, and what happens to them.
    pub fn examples(&self) -> Vec<Example> {
        let state = |id| match (self.items.get(id).data.kind, self.end(id)) {
            (kind @ ActivityKind::Applied, None) => kind.name(),
            (_, None) => Status::Running.name(),
            (_, Some(WithdrawCause::Repaid)) => Status::Settled.name(),
            (_, Some(WithdrawCause::Error)) => Status::ReportedInError.name(),
            (_, Some(_)) => Status::Sold.name(),
        };
        examples::pick(
            &self.input.rows,
            &self.items,
            |id| (state(id), None),
            |_, _| (),
        )
    }

    /// Whether nothing would be recorded or ended.
    pub const fn is_empty(&self) -> bool {
        self.changes.recorded + self.changes.closed == 0
    }

    fn new(Book { input, items, .. }: Book) -> Self {
        Self {
            input,
            changes: Changes::default(),
            measures: Some(Measures::default()),
            items,
            selected: Vec::new(),
            undoes: None,
            is_undo: false,
            repeats: 0,
        }
    }

    /// Refuses all rows of a loan if they disagree on whether it runs, as a table of instalments does.
    fn refuse_disagreements(&mut self) {
        let Self { items, input, .. } = self;
        for group in items.groups().filter(|group| group.len() > 1) {
            for kind in ActivityKind::ALL {
                let same: Vec<_> = group
                    .iter()
                    .copied()
                    .filter(|id| items.get(*id).data.kind == *kind)
                    .collect();
                if !same.iter().map(|id| items.get(*id).data.end).all_equal() {
                    let lines = input.rows.name(items.rows(&same));
                    let cause = cause!(DisagreeOnEnd, lines);
                    items
                        .rows(&same)
                        .for_each(|row| input.rows.set(row, RowOutcome::Refused, &cause));
                }
            }
        }
    }

    fn leave_out_unusable(&mut self, now: Time) {
        for id in self.items.ids() {
            let Activity {
                kind,
                observed_at,
                end,
                ..
            } = self.items.get(id).data;
            match end {
                _ if self.fate(id) != RowOutcome::Applied => {}
                Some(_) if self.input.may_contradict(&self.items.text(id)) => {
                    self.set(id, RowOutcome::Refused, &cause!(EndInDoubt));
                }
                None if !self.input.source.node.has_counter => {
                    self.set(id, RowOutcome::Refused, &cause!(NoCounter));
                }
                // Counted from today, an old loan would speak against its borrower.
                None if observed_at == Time::MIN => {
                    self.set(id, RowOutcome::Refused, &cause!(NoDate));
                }
                None if observed_at.plus(activity_kept(kind)) <= now => {
                    self.changes.too_old += 1;
                    self.set(id, RowOutcome::Skipped, &cause!(TooOld));
                }
                _ => {}
            }
        }
    }

    /// Selects one of the remaining rows for each loan and borrower.
    fn select(&mut self) {
        let Self {
            items,
            input: Input { rows, .. },
            selected,
            ..
        } = self;

        for group in items.groups() {
            let mut seen = BTreeSet::new();
            for &id in group {
                let item = items.get(id);
                if rows.fate(item.row) != RowOutcome::Applied {
                    continue;
                }

                if group.len() > 1 {
                    let kind = item.data.kind.number();
                    if !seen.insert((kind, items.text(id).borrower())) {
                        self.repeats += u64::from(item.data.end.is_none());
                        rows.set(item.row, RowOutcome::Skipped, &cause!(Repeated));
                        continue;
                    }
                    if seen.iter().filter(|it| it.0 == kind).nth(1).is_some() {
                        rows.set(item.row, RowOutcome::Applied, &cause!(OtherBorrower));
                    }
                }
                selected.push(id);
            }
        }
        selected.sort_unstable();
    }

    /// Refuses the new rows whose number the file gives to several people.
    fn refuse_shared_numbers(&mut self) {
        let Self {
            items,
            input,
            selected,
            ..
        } = self;
        let cause = cause!(OtherBorrower);
        for group in items.groups().filter(|group| group.len() > 1) {
            for kind in ActivityKind::ALL {
                let chosen = group.iter().filter(|id| selected.binary_search(id).is_ok());
                let same = chosen
                    .map(|id| items.get(*id))
                    .filter(|it| it.data.kind == *kind);
                if same.clone().count() > 1 {
                    for item in same.filter(|it| it.data.is_unknown) {
                        input.rows.set(item.row, RowOutcome::Refused, &cause);
                    }
                }
            }
        }
    }

    fn fate(&self, id: ItemId) -> RowOutcome {
        self.input.rows.fate(self.items.get(id).row)
    }

    fn set(&mut self, id: ItemId, fate: RowOutcome, cause: &Cause) {
        self.input.rows.set(self.items.get(id).row, fate, cause);
    }

    fn end(&self, id: ItemId) -> Option<WithdrawCause> {
        self.items.get(id).data.end
    }

    fn case(&self, id: ItemId) -> v1::ActivityCase {
        let text = self.items.text(id);
        let (subject, borrower) = Borrower::new(subjects(text.identifiers)).into_fields();
        v1::ActivityCase {
            subject,
            borrower,
            kind: wire(self.items.get(id).data.kind),
            case_ref: text.key,
        }
    }

    fn draft(&self, id: ItemId) -> v1::ActivityDraft {
        let v1::ActivityCase {
            subject,
            kind,
            case_ref,
            borrower,
        } = self.case(id);
        let observed_at = Some(timestamp(self.items.get(id).data.observed_at));
        v1::ActivityDraft {
            subject,
            kind,
            observed_at,
            case_ref,
            borrower,
            ..Default::default()
        }
    }
}
