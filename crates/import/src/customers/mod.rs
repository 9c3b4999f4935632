//! Imports a member's customer list.

mod read;

use std::collections::{BTreeSet, HashSet};
use std::ops::RangeInclusive;

use interlock_client::{Client, Remarks};
use interlock_record::saturating_u32;
use interlock_tables::{Cause, Place, cause};
use interlock_wire::imports::{Hash, ItemTree, customer_leaves};
use interlock_wire::v1;
use jiff::tz::TimeZone;
use serde::Serialize;

use self::read::{CustomerReader, Mismatch, merge, refusal};
use crate::node::{MAX_BATCH, node_cause, refused_cell};
use crate::progress::Meter;
use crate::read::{ItemId, Items, subjects};
use crate::send::pipeline::{MAX_GROUP, batch_timeout, concurrent_groups, send_together};
use crate::send::session::{BatchRequest as _, PendingImport, find_pending};
use crate::{
    Error, Example, Input, Map, Measures, OnProgress, RowOutcome, Source, Stage, examples,
};

/// The page size when reading the registered customers.
const CUSTOMERS_PER_PAGE: u32 = 10_000;

/// A customer list that has been read.
#[derive(Debug)]
pub struct CustomerList {
    /// The file.
    pub input: Input,
    /// Whether the identifiers that the file omits were never these customers'. False after reading.
    pub is_correction: bool,
    items: Items<()>,
}

/// What happens to registered customers who are not in the file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Others {
    /// They stay.
    Keep,
    /// They are removed, if every row of the file was read and accepted.
    Remove {
        /// The import stops if there are more. Default: a tenth of the registered customers, plus ten.
        at_most: Option<usize>,
    },
}

/// Numbers of customers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Changes {
    /// Not registered before.
    pub added: u32,
    /// Registered with other identifiers or another group.
    pub changed: u32,
    /// Already registered exactly so.
    pub unchanged: u32,
    /// Removed because they are not in the file.
    pub removed: u32,
    /// Not in the file, but kept because it was not read completely.
    pub not_removed: u32,
    /// Groups of the file for which the node's configuration has no limit.
    pub groups_without_limit: BTreeSet<String>,
}

/// What importing a customer list would change.
#[derive(Debug)]
pub struct Plan {
    /// The file.
    pub input: Input,
    /// The planned changes; after [`Self::apply`], the actual ones.
    pub changes: Changes,
    /// How the measures to enforce on customers change.
    pub measures: Measures,
    items: Items<()>,
    /// The first row of each customer to send.
    customers: Vec<ItemId>,
    /// The first rows of the customers who have several.
    merged: BTreeSet<ItemId>,
    /// Rows whose effect may depend on those before them, as when a document moves between two customers.
    ordered: Vec<RangeInclusive<ItemId>>,
    removals: Vec<String>,
    /// The Merkle leaves of the previewed customers, which are hashed while the node is busy.
    leaves: Vec<Hash>,
    is_correction: bool,
    /// The node's warnings that are in `input`, so that applying the plan does not repeat them.
    warned: HashSet<Cause>,
}

impl CustomerList {
    /// Reads a file. Rows with the same reference are one customer.
    ///
    /// # Errors
    /// [`Error::File`].
    pub fn read(source: Source, map: &Map, progress: OnProgress<'_>) -> Result<Self, Error> {
        let country = source.node.country;
        let (mut input, items) = Input::read(source, map, &mut CustomerReader(country), progress)?;
        for group in items.groups() {
            let key = items.key(group[0]);
            // Importing the remaining rows would drop the identifiers of the others.
            let problem = if input.has_unread_row(key) {
                Some(cause!(CustomerInDoubt))
            } else if group.len() > 1 {
                merge(&items, group).err().map(|mismatch| {
                    let lines = input.rows.name(items.rows(group));
                    match mismatch {
                        Mismatch::Groups => cause!(Groups, lines),
                        Mismatch::TooManyIdentifiers => cause!(TooManyIdentifiers, lines),
                    }
                })
            } else {
                None
            };
            if let Some(cause) = problem.map(|it| refusal(key, it, country)) {
                items
                    .rows(group)
                    .for_each(|row| input.rows.set(row, RowOutcome::Refused, &cause));
            }
        }
        Ok(Self {
            input,
            is_correction: false,
            items,
        })
    }

    /// Asks the node what would change.
    ///
    /// # Errors
    /// [`Error::File`] for a suspicious unread column, [`Error::TooManyRemovals`] or [`Error::Node`].
    pub async fn plan(
        self,
        node: &Client,
        others: Others,
        progress: OnProgress<'_>,
    ) -> Result<Plan, Error> {
        let Self {
            input,
            is_correction,
            items,
        } = self;

        let firsts = items.groups().map(|group| group[0]);
        let mut customers: Vec<_> = firsts
            .filter(|id| input.rows.fate(items.get(*id).row) != RowOutcome::Refused)
            .collect();
        customers.sort_unstable();

        let mut plan = Plan {
            input,
            changes: Changes::default(),
            measures: Measures::default(),
            merged: items
                .groups()
                .filter(|it| it.len() > 1)
                .map(|it| it[0])
                .collect(),
            items,
            ordered: Vec::new(),
            customers: Vec::new(),
            removals: Vec::new(),
            leaves: Vec::new(),
            is_correction,
            warned: HashSet::new(),
        };

        let mut meter = Meter::start(Stage::Planning, customers.len(), progress);
        let batches: Vec<_> = customers.chunks(MAX_BATCH).collect();
        let patient = &node.with_timeout(batch_timeout(node.timeout(), customers.len()));
        for batches in batches.chunks(MAX_GROUP) {
            let this = &plan;
            let previews = send_together(batches, |batch| async move {
                let add = this.batch(batch);
                let leaves = customer_leaves(&add, is_correction);
                let request = v1::PreviewCustomersRequest {
                    add,
                    remove: Vec::new(),
                    correction: is_correction,
                };
                patient
                    .call(&request)
                    .await
                    .map(|preview| (preview, leaves))
            });
            let (previews, failure) = previews.await;

            for (batch, (preview, leaves)) in previews {
                plan.input
                    .note_effect(preview.effect.as_ref(), Some(&mut plan.measures));
                for id in preview
                    .unchanged
                    .iter()
                    .filter_map(|index| batch.get(*index as usize))
                {
                    plan.set(*id, RowOutcome::Unchanged, &Cause::NONE);
                }
                let answer = preview.add.unwrap_or_default();
                if is_correction || answer.changed > 0 || !answer.warnings.is_empty() {
                    plan.ordered.push(batch[0]..=batch[batch.len() - 1]);
                }
                plan.count(batch, answer);

                for (id, leaf) in batch.iter().zip(leaves) {
                    if plan.input.rows.fate(plan.items.get(*id).row) != RowOutcome::Refused {
                        plan.leaves.push(leaf);
                    }
                }
                meter.advance(batch.len());
            }

            if let Some(error) = failure {
                return Err(error.into());
            }
        }

        customers.retain(|id| plan.input.rows.fate(plan.items.get(*id).row) != RowOutcome::Refused);
        plan.customers = customers;
        if let Others::Remove { at_most } = others {
            plan.plan_removals(node, at_most).await?;
        }
        Ok(plan)
    }
}

impl Plan {
    /// A few rows, and what happens to them.
    pub fn examples(&self) -> Vec<Example> {
        examples::pick(
            &self.input.rows,
            &self.items,
            |_| ("CUSTOMER", None),
            |(), _| (),
        )
    }

    /// Whether nobody would be added, changed or removed, and no manual action released.
    pub fn is_empty(&self) -> bool {
        self.changes.added + self.changes.changed + self.changes.removed == 0
            && self.warned.is_empty()
    }

    /// Adds and changes the customers, and then removes the others.
    ///
    /// # Errors
    /// [`Error::ApprovalPending`], [`Error::EffectExceeded`] or [`Error::Node`].
    pub async fn apply(&mut self, node: &Client, progress: OnProgress<'_>) -> Result<(), Error> {
        if !self.is_empty() {
            let Changes {
                added,
                changed,
                removed,
                ..
            } = self.changes;
            let plan = v1::ImportFile {
                changes: (added + changed + removed).into(),
                correction: self.is_correction,
                ..Default::default()
            };
            self.input
                .start(node, self.item_tree(), plan, Some(&self.measures))
                .await?;
        }
        match self.send(node, progress).await {
            Ok(()) => self.input.close(node).await,
            Err(error) => Err(self.input.send_error(node, error).await),
        }
    }

    async fn send(
        &mut self,
        node: &Client,
        progress: OnProgress<'_>,
    ) -> Result<(), interlock_client::Error> {
        self.changes = Changes {
            not_removed: self.changes.not_removed,
            ..Changes::default()
        };
        self.leaves = Vec::new();
        let customers = std::mem::take(&mut self.customers);
        let removals = std::mem::take(&mut self.removals);
        let mut meter = Meter::start(Stage::Applying, customers.len() + removals.len(), progress);

        // Unchanged customers are sent too: the node then adds what their stored registrations lack.
        let batches: Vec<_> = customers.chunks(MAX_BATCH).collect();
        let patient = &node.with_timeout(batch_timeout(node.timeout(), customers.len()));
        for batches in concurrent_groups(&batches, &self.ordered) {
            let this = &*self;
            let answers = send_together(batches, |batch| async move {
                this.input.send(patient, this.request(batch)).await
            });
            let (answers, failure) = answers.await;

            for (batch, answer) in answers {
                if answer.added + answer.changed == 0 {
                    for id in batch {
                        self.set(*id, RowOutcome::Unchanged, &Cause::NONE);
                    }
                }
                self.count(batch, answer);
                meter.advance(batch.len());
            }
            failure.map_or(Ok(()), Err)?;
        }

        if !self.withholds(removals.len()) {
            for request in removal_requests(&removals) {
                self.changes.removed += self.input.send(node, request).await?.removed;
            }
        }
        Ok(())
    }

    /// Whether an import of exactly these rows waits for approval. It shows an approver that
    /// the request is for the file in front of them.
    ///
    /// # Errors
    /// [`Error::Node`].
    pub async fn find_pending(&self, node: &Client) -> Result<PendingImport, Error> {
        find_pending(node, || self.item_tree()).await
    }

    fn item_tree(&self) -> ItemTree {
        let mut leaves = self.leaves.clone();
        leaves.extend(removal_requests(&self.removals).flat_map(|it| it.into_batch().leaves()));
        ItemTree::new(leaves)
    }

    fn request(&self, batch: &[ItemId]) -> v1::AddCustomersRequest {
        v1::AddCustomersRequest {
            customers: self.batch(batch),
            partial: true,
            correction: self.is_correction,
        }
    }

    async fn plan_removals(&mut self, node: &Client, at_most: Option<usize>) -> Result<(), Error> {
        let request = v1::ListCustomersRequest {
            page_size: CUSTOMERS_PER_PAGE,
            ..Default::default()
        };
        let mut pages = node.pages(request);
        let mut known = 0;
        let mut missing = Vec::new();
        while let Some(page) = pages.next().await? {
            known += page.customers.len();
            let references = page
                .customers
                .into_iter()
                .map(|customer| customer.reference);
            missing.extend(
                references
                    .filter(|it| self.items.find(it).is_empty() && !self.input.has_unread_row(it)),
            );
        }

        if self.withholds(missing.len()) {
            return Ok(());
        }
        // Removing customers lifts their measures, so a list that lacks many of them is not trusted.
        if missing.len() > at_most.unwrap_or(known / 10 + 10) {
            return Err(Error::TooManyRemovals {
                missing: missing.len(),
                known,
            });
        }

        for batch in missing.chunks(MAX_BATCH) {
            let request = v1::PreviewCustomersRequest {
                remove: batch.to_vec(),
                ..Default::default()
            };
            let effect = node.call(&request).await?.effect;
            self.input
                .note_effect(effect.as_ref(), Some(&mut self.measures));
        }

        self.changes.removed = saturating_u32(missing.len());
        self.input.warn_approver(
            v1::DiagnosticCode::ImportRemovesCustomer,
            self.changes.removed,
        );
        self.removals = missing;
        Ok(())
    }

    /// Whether the missing customers stay, because they may be in a part of the file that was not read.
    fn withholds(&mut self, missing: usize) -> bool {
        if missing == 0 {
            return false;
        }
        let count = self.input.rows.counts().refused;
        let refused = (count > 0).then(|| cause!(RefusedRows, count));
        let Some(gap) = self.input.gaps.first().cloned().or(refused) else {
            return false;
        };

        self.changes.not_removed = saturating_u32(missing);
        self.input.warnings.push(cause!(
            NobodyRemoved,
            gap = gap.message(&TimeZone::UTC),
            missing
        ));
        true
    }

    fn batch(&self, firsts: &[ItemId]) -> Vec<v1::Customer> {
        let customer = |id: &ItemId| {
            let text = merge(&self.items, group(&self.items, &self.merged, id)).unwrap_or_default();
            v1::Customer {
                identifiers: subjects(text.identifiers).collect(),
                reference: text.key,
                group: text.note,
            }
        };
        firsts.iter().map(customer).collect()
    }

    fn count(&mut self, batch: &[ItemId], answer: v1::AddCustomersResponse) {
        self.changes.added += answer.added;
        self.changes.changed += answer.changed;
        self.changes.unchanged += answer.unchanged;
        self.changes
            .groups_without_limit
            .extend(answer.groups_without_limit);

        for v1::CustomerWarning {
            index,
            why,
            why_diagnostic,
        } in answer.warnings
        {
            let Some(id) = batch.get(index as usize) else {
                continue;
            };
            let rows = self.items.rows(self.items.find(self.items.key(*id)));
            let lines = self.input.rows.name(rows);
            let warning = node_cause(&Remarks::single(&why, why_diagnostic.as_ref()));
            let warning = warning.at(Place::Lines(lines.into()));
            if self.warned.insert(warning.clone()) {
                self.input.warnings.push(warning);
            }
        }

        for v1::RefusedCustomer {
            index,
            why,
            why_diagnostic,
        } in answer.refused
        {
            let Some(id) = batch.get(index as usize) else {
                continue;
            };
            let text = self.items.text(*id);
            let remarks = Remarks::single(&why, why_diagnostic.as_ref());
            let why = refused_cell(&remarks, |it| (it == "group").then(|| text.note.clone()));
            // The identifier may be in the reference, which the cause must then not quote.
            let cause = if remarks.has(v1::DiagnosticCode::ContainsIdentifier) {
                why
            } else {
                refusal(&text.key, why, self.input.source.node.country)
            };
            self.set(*id, RowOutcome::Refused, &cause);
        }
    }

    /// Sets the fate of all rows of a customer.
    fn set(&mut self, first: ItemId, fate: RowOutcome, cause: &Cause) {
        let rows = self.items.rows(group(&self.items, &self.merged, &first));
        rows.for_each(|row| self.input.rows.set(row, fate, cause));
    }
}

/// All items of the customer with this first one.
fn group<'a>(items: &'a Items<()>, merged: &BTreeSet<ItemId>, first: &'a ItemId) -> &'a [ItemId] {
    if merged.contains(first) {
        items.find(items.key(*first))
    } else {
        std::slice::from_ref(first)
    }
}

/// Removes customers, and returns how many of them were registered.
///
/// # Errors
/// When a call fails.
pub async fn remove(node: &Client, references: &[String]) -> Result<u32, interlock_client::Error> {
    let mut removed = 0;
    for request in removal_requests(references) {
        removed += node.call(&request).await?.removed;
    }
    Ok(removed)
}

fn removal_requests(references: &[String]) -> impl Iterator<Item = v1::RemoveCustomersRequest> {
    references
        .chunks(MAX_BATCH)
        .map(|batch| v1::RemoveCustomersRequest {
            references: batch.to_vec(),
        })
}
