//! The service for this member's own customers.

mod preview;
mod warnings;

use std::collections::BTreeSet;
use std::pin::pin;

use interlock_engine::ledger::rows::{CustomerRow, PepperId, StoredRow as _};
use interlock_engine::ledger::{
    CUSTOMERS, Column, Ledger as _, Result, customer_key, end_of_prefix, reference_of_key, row,
};
use interlock_engine::local::{Actor, RegistrationKind};
use interlock_engine::replica::{CustomerDraft, CustomersChange, CustomersChanged, Write};
use interlock_node::access::Caller;
use interlock_node::sentences::sentence_and_code;
use interlock_node_transport::system::threads::run_batch;
use interlock_record::{Time, hex, unhex};
use interlock_wire::v1::customers_server::Customers;
use interlock_wire::{ErrorReason, Violations, refusal, v1};
use tonic::{Request as Call, Response, Status};

use self::preview::CustomersPreview;
pub(super) use self::warnings::diagnostic;
use self::warnings::warning;
use crate::borrower::{Borrower, Names, Resolver, wipe_identifiers};
use crate::diagnostics::InvalidItem;
use crate::requests::{invalid, page_limit, person, reference_format};
use crate::responses::saturated;
use crate::{ReadContext, Reply, WriteContext, deref_to_read_context, read_store, requests};

/// The most customers of one request.
const MAX_CUSTOMERS: usize = 1_000;
/// The longest name of a group, in bytes.
const MAX_GROUP_BYTES: usize = 32;
/// How many customers a listing has by default, and at most.
const CUSTOMERS_LISTED: requests::PageSize = (1_000, 10_000);

/// The `Customers` service.
#[derive(Clone)]
pub(crate) struct CustomersService {
    pub write: WriteContext,
}

deref_to_read_context!(CustomersService);

#[tonic::async_trait]
impl Customers for CustomersService {
    async fn add_customers(
        &self,
        call: Call<v1::AddCustomersRequest>,
    ) -> Reply<v1::AddCustomersResponse> {
        let (origin, mut request) = self.accept(call)?;
        let count = request.customers.len();
        let (customers, answer) = run_batch(
            count,
            pin!(self.read_customers(&mut request, 0, Some(&origin))),
        )
        .await?;
        if request.correction && !Caller::require()?.has_any(&[v1::Role::Review]) {
            let why = "a correction can lift manual actions, so it also needs the role review";
            return Err(refusal(ErrorReason::MissingRole, why));
        }

        let (indexes, customers): (Vec<_>, Vec<_>) = customers.into_iter().unzip();
        let changed = if customers.is_empty() {
            CustomersChanged::default()
        } else {
            let kind = kind(request.correction);
            let person = origin.account();
            let write = Write::Customers(CustomersChange::Add {
                customers,
                kind,
                person,
            });
            self.write
                .commit(&origin.without(&answer.refused), write)
                .await?
                .0
        };
        Ok(Response::new(with_counts(answer, &changed, &indexes)))
    }

    async fn preview_customers(
        &self,
        call: Call<v1::PreviewCustomersRequest>,
    ) -> Reply<v1::PreviewCustomersResponse> {
        let v1::PreviewCustomersRequest {
            add,
            remove,
            correction,
        } = call.into_inner();
        let mut request = v1::AddCustomersRequest {
            customers: add,
            partial: true,
            correction,
        };
        let count = request.customers.len();
        let (customers, answer) = run_batch(
            count,
            pin!(self.read_customers(&mut request, remove.len(), None)),
        )
        .await?;

        let (indexes, customers): (Vec<_>, Vec<_>) = customers.into_iter().unzip();
        let kind = kind(correction);
        let mut preview = CustomersPreview::new();
        let added = preview
            .add(
                self,
                CustomersChange::Add {
                    customers,
                    kind,
                    person: Actor::node(),
                },
            )
            .await?;
        preview
            .add(self, CustomersChange::Remove(remove, Actor::node()))
            .await?;
        Ok(Response::new(v1::PreviewCustomersResponse {
            add: Some(with_counts(answer, &added, &indexes)),
            unchanged: added.unchanged.iter().map(|at| indexes[*at]).collect(),
            effect: Some(self.effect(&preview.effect, false)),
            changes: preview.changes(),
        }))
    }

    async fn remove_customers(
        &self,
        call: Call<v1::RemoveCustomersRequest>,
    ) -> Reply<v1::RemoveCustomersResponse> {
        let origin = person::origin(&call, self.country)?;
        let references = call.into_inner().references;
        let count = references.len();
        if count == 0 || count > MAX_CUSTOMERS {
            let message = format!("expected 1 to {MAX_CUSTOMERS} references, got {count}");
            return Err(invalid("references", message));
        }
        let change = CustomersChange::Remove(references, origin.account());
        let (changed, _) = self
            .write
            .commit::<CustomersChanged>(&origin, Write::Customers(change))
            .await?;
        Ok(Response::new(v1::RemoveCustomersResponse {
            removed: changed.removed,
        }))
    }

    async fn list_customers(
        &self,
        call: Call<v1::ListCustomersRequest>,
    ) -> Reply<v1::ListCustomersResponse> {
        let request = call.into_inner();
        let mut violations = Violations::default();
        let size = page_limit(request.page_size, CUSTOMERS_LISTED, &mut violations);
        if request.references.len() > MAX_CUSTOMERS {
            let message = format!("expected at most {MAX_CUSTOMERS} references");
            violations.add("references", message);
        }
        let after = unhex(&request.page_token).ok_or("expected a token from the previous page");
        let after = violations.check("page_token", after);
        let after = violations.finish(after)?;
        let listed = read_store(self, move |this| {
            if request.references.is_empty() {
                this.customers_after(&after, size)
            } else {
                this.customers_named(request.references)
            }
        });
        Ok(Response::new(listed.await?))
    }
}

/// Completes an answer that has the refusals. `indexes` are the places of the other customers in the request.
fn with_counts(
    answer: v1::AddCustomersResponse,
    done: &CustomersChanged,
    indexes: &[u32],
) -> v1::AddCustomersResponse {
    v1::AddCustomersResponse {
        added: done.added,
        changed: done.changed,
        unchanged: saturated(done.unchanged.len()),
        warnings: done
            .warnings
            .iter()
            .map(|(at, it)| warning(indexes[*at], *it))
            .collect(),
        ..answer
    }
}

const fn kind(correction: bool) -> RegistrationKind {
    if correction {
        RegistrationKind::Correction
    } else {
        RegistrationKind::Update
    }
}

/// A customer with tags in the place of his identifiers, which are wiped.
fn customer_draft(
    resolver: &Resolver,
    peppers: &[PepperId],
    field: &str,
    customer: &mut v1::Customer,
    violations: &mut Violations,
) -> Option<CustomerDraft> {
    let reference_field = [field, ".reference"].concat();
    if customer.reference.is_empty() {
        violations.add(&reference_field, "required, but not given");
    }
    let read = resolver.new_customer(field, &mut customer.identifiers, violations);
    let borrower = read.as_ref().map(|(borrower, _)| borrower);
    resolver.check_reference(&reference_field, &customer.reference, borrower, violations);
    reference_format(reference_field, &customer.reference, violations);

    let is_plain =
        |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b".-_".contains(&byte);
    if customer.group.len() > MAX_GROUP_BYTES || !customer.group.bytes().all(is_plain) {
        let expected = format!(
            "expected at most {MAX_GROUP_BYTES} small letters, digits, dots, hyphens and underscores"
        );
        violations.add(format!("{field}.group"), expected);
    }

    let (borrower, identifiers) = read?;
    let epoch = identifiers
        .iter()
        .filter_map(|it| it.tags.last())
        .map(|(epoch, _)| *epoch)
        .min()?;
    let reference = std::mem::take(&mut customer.reference);
    let group = std::mem::take(&mut customer.group);
    Some(CustomerDraft {
        reference,
        group,
        identifiers,
        epoch,
        peppers: peppers.to_vec(),
        placeholders: borrower.dropped,
    })
}

fn known(reference: &str, row: CustomerRow) -> v1::KnownCustomer {
    v1::KnownCustomer {
        reference: reference.to_owned(),
        group: row.group,
        tags: row.tags,
    }
}

impl CustomersService {
    /// The valid customers of a request that also has `others` items, and its answer without the counts.
    async fn read_customers(
        &self,
        request: &mut v1::AddCustomersRequest,
        others: usize,
        origin: Option<&person::Origin>,
    ) -> Result<(Vec<(u32, CustomerDraft)>, v1::AddCustomersResponse), Status> {
        let count = request.customers.len() + others;
        if count == 0 || count > MAX_CUSTOMERS {
            let message = format!("expected 1 to {MAX_CUSTOMERS} customers, got {count}");

            let all = request
                .customers
                .iter_mut()
                .flat_map(|customer| &mut customer.identifiers);
            wipe_identifiers(all);
            return Err(invalid("customers", message));
        }

        let identifiers = request
            .customers
            .iter()
            .flat_map(|customer| &customer.identifiers);
        let names = Names::default().subjects(identifiers);
        // Read first: a version that arrives in between must not vouch for tags of another pepper.
        let charters = self.charters.now();
        let resolver = self.resolver(names).await?;
        let peppers = self.peppers.ids(charters.at(resolver.now));

        let mut customers = Vec::with_capacity(count);
        let mut refused = Vec::new();
        for (index, customer) in (0..).zip(&mut request.customers) {
            let mut of_customer = Violations::default();
            let field = format!("customers[{index}]");
            let draft = customer_draft(&resolver, &peppers, &field, customer, &mut of_customer);
            match of_customer.finish(draft) {
                Ok(draft) => customers.push((index, draft)),
                Err(status) if request.partial => {
                    let (why, why_diagnostic) = sentence_and_code(Some(&InvalidItem(status)));
                    refused.push(v1::RefusedCustomer {
                        index,
                        why,
                        why_diagnostic,
                    });
                }
                Err(status) => {
                    let all = request.customers.iter_mut();
                    wipe_identifiers(all.flat_map(|customer| &mut customer.identifiers));
                    return Err(status);
                }
            }
        }
        origin.map_or(Ok(()), |origin| resolver.check_audited(origin, &[]))?;

        let mut unknown: BTreeSet<_> = customers.iter().map(|(_, it)| &it.group).collect();
        unknown.retain(|group| !group.is_empty() && !self.settings.groups.contains_key(*group));
        let groups_without_limit = unknown.into_iter().cloned().collect();
        Ok((
            customers,
            v1::AddCustomersResponse {
                refused,
                groups_without_limit,
                ..Default::default()
            },
        ))
    }

    fn customers_after(&self, after: &[u8], size: usize) -> Result<v1::ListCustomersResponse> {
        let from = [CUSTOMERS, after].concat();
        let rows = self
            .store
            .range(Column::Local, &from, &end_of_prefix(CUSTOMERS), size)?;
        let mut listed = v1::ListCustomersResponse::default();
        for (key, value) in &rows {
            let Some(reference) = reference_of_key(key) else {
                continue;
            };
            listed
                .customers
                .push(known(reference, CustomerRow::decode(value)?));
        }
        if rows.len() == size
            && let Some((last, _)) = rows.last()
        {
            // The least key that is greater than the last one.
            listed.next_page_token = hex(&[&last[CUSTOMERS.len()..], &[0]].concat());
        }
        Ok(listed)
    }

    fn customers_named(&self, references: Vec<String>) -> Result<v1::ListCustomersResponse> {
        let mut listed = v1::ListCustomersResponse::default();
        for reference in references {
            let row = self.customer(&reference)?;
            listed
                .customers
                .extend(row.map(|row| known(&reference, row)));
        }
        Ok(listed)
    }
}

impl ReadContext {
    pub(super) fn customer(&self, reference: &str) -> Result<Option<CustomerRow>> {
        row(&self.store, &customer_key(reference))
    }

    /// What to enforce for a customer at `at`, and the decision on each of the person's tags.
    pub(super) fn customer_decision(
        &self,
        reference: &str,
        at: Time,
    ) -> Result<(v1::CustomerDecision, Vec<v1::SubjectDecision>)> {
        let borrower = Borrower::of_customer(reference);
        let profile = self.profile(&borrower)?;
        let person = self.decide(&borrower, &profile, at);
        let customer = person.of_customer(reference, &self.required_peppers());
        Ok((
            customer,
            person.tags.into_iter().map(|tag| tag.decision).collect(),
        ))
    }
}
