//! The other people who have used the devices and phones of the sandbox's ring and family.

use interlock_admin::clock::now;
use interlock_client::identifier;
use interlock_record::IdType;
use interlock_wire::v1;

use super::identifiers::Cause;
use super::lenders::{Lenders, REFERENCE};
use crate::drafts;

impl Lenders {
    /// Has them apply at the simulated lenders in turn, and reports their defaults.
    ///
    /// # Errors
    /// When a node does not accept that in time.
    pub(super) async fn share_identifiers(&self) -> anyhow::Result<()> {
        for (group, row) in self.identifiers.iter().enumerate() {
            let Cause::Shared { people, defaulted } = row.cause else {
                continue;
            };
            for person in 0..people {
                let lender = person % self.nodes.len();
                let number = group * 100 + person;
                let document = identifier(IdType::Passport, format!("UTO 2{number:08}"));
                let identifiers = vec![
                    document.clone(),
                    identifier(IdType::Device, row.device),
                    identifier(IdType::Phone, row.phone),
                ];
                let check = v1::CheckApplicationRequest {
                    applicant: Some(v1::Applicant {
                        identifiers,
                        customer: String::new(),
                    }),
                    case_ref: format!("A-{number}"),
                    purpose: "loan application".to_owned(),
                    consent: REFERENCE.to_owned(),
                    ..Default::default()
                };
                self.write(lender, &check).await?;
                if person < defaulted {
                    self.write(lender, &write_off(number, document)).await?;
                }
            }
        }
        Ok(())
    }
}

fn write_off(number: usize, document: v1::Subject) -> v1::ReportLoansRequest {
    let loan = drafts::loan(
        &format!("L-{number}"),
        document,
        v1::LoanStatus::WrittenOff,
        now(),
    );
    drafts::loans(vec![v1::LoanReport {
        as_of: loan.granted_at,
        applied_measure: Some(v1::Measure::Lock.into()),
        notice_ref: REFERENCE.to_owned(),
        ..loan
    }])
}
