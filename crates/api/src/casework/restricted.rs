//! Lists the customers on whom this member enforces a restriction.

use interlock_engine::ledger::{BRAKED, Column, Result, customer_key, reference_of_key};
use interlock_node::access::Caller;
use interlock_record::{SubjectTag, Time, unhex};
use interlock_wire::{Violations, timestamp, v1};
use tonic::Status;

use crate::borrower::{Borrower, Names};
use crate::review::pages::{ANY_PAGE, filtered_page};
use crate::{CaseworkService, read_store, requests};

impl CaseworkService {
    pub(super) async fn restricted_customers(
        &self,
        request: v1::ListRestrictedRequest,
    ) -> Result<v1::ListRestrictedResponse, Status> {
        let v1::ListRestrictedRequest {
            limit,
            page,
            measure,
            purpose,
        } = request;
        let mut violations = Violations::default();
        let limit = requests::page_limit(limit, ANY_PAGE, &mut violations);
        if let Some(measure) = measure {
            requests::measure("measure", measure, &mut violations);
        }
        let after = if page.is_empty() {
            Some(customer_key(""))
        } else {
            unhex(&page)
        };
        let after = after.filter(|key| reference_of_key(key).is_some());
        let after = violations.check(
            "page",
            after.ok_or("expected a token from the previous page"),
        );
        // The appended zero byte makes the page start just after the last key of the previous one.
        let from = [violations.finish(after)?, vec![0]].concat();
        let texts = (purpose, String::new());
        self.resolver(Names::default())
            .await?
            .check_lookup_texts(&texts, &[])?;

        let at = self.now();
        let read = read_store(self, move |this| {
            filtered_page(
                &this.store,
                (Column::Local, &from, BRAKED),
                limit,
                |key, _| {
                    let Some(reference) = reference_of_key(key) else {
                        return Ok(None);
                    };
                    let found = this.restriction_of(reference, at)?;
                    Ok(found.filter(|(_, it)| measure.is_none_or(|measure| it.result == measure)))
                },
            )
        });
        let (found, next_page) = read.await?;
        if !found.is_empty() {
            let subjects = found.iter().map(|(tag, _)| Some(*tag));
            let logged = self
                .lookup_log
                .begin(&Caller::require()?, texts, subjects)?;
            logged.answered(at, found.iter().map(|(_, it)| it.result));
        }
        Ok(v1::ListRestrictedResponse {
            customers: found.into_iter().map(|it| it.1).collect(),
            next_page,
        })
    }

    /// A restricted customer, and the tag under which to log them. Blocks.
    fn restriction_of(
        &self,
        reference: &str,
        at: Time,
    ) -> Result<Option<(SubjectTag, v1::RestrictedCustomer)>> {
        let borrower = Borrower::of_customer(reference);
        let profile = self.profile(&borrower)?;
        let Some(preferred) = profile.identifiers.first() else {
            return Ok(None);
        };
        let person = self.decide(&borrower, &profile, at);
        let decision = self.result_of(&person)?;
        let customer = v1::RestrictedCustomer {
            reference: reference.to_owned(),
            apply: decision.apply,
            result: decision.result().into(),
            because: decision.applied_because,
            since: person.since(&self.settings).map(timestamp),
        };
        Ok((decision.result() >= v1::Measure::Review).then_some((preferred.current, customer)))
    }
}
