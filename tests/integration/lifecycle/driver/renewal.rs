//! Registers a customer with new documents, and then corrects the registration back.

use interlock_wire::v1::{self, DiagnosticCode, IdType, Measure};

use super::Driver;
use crate::lifecycle::cast::{Identifier, Lender, Person};
use crate::lifecycle::history::Renewal;
use crate::lifecycle::violation::Check;
use crate::support::calls::lookup_request;

/// One of each type, because a registration keeps the documents of a type that it lacks.
const NEW_DOCUMENTS: [Identifier; 3] = [
    Identifier(IdType::IdNumber, "999999199001010171"),
    Identifier(IdType::Passport, "DEU C01X00T47"),
    Identifier(IdType::TravelPermit, "H76543299"),
];

impl Driver<'_> {
    pub(super) async fn reregister(
        &mut self,
        lender: Lender,
        person: Person,
        how: Renewal,
    ) -> tonic::Result<()> {
        let original = self
            .customer(lender, person)
            .expect("the person is a customer");
        let register = async |identifiers: &[v1::Subject], correction| {
            let customer = v1::Customer {
                identifiers: identifiers.to_vec(),
                ..original.clone()
            };
            let request = v1::AddCustomersRequest {
                customers: vec![customer],
                partial: false,
                correction,
            };
            let warnings = self.write(lender, request).await?.warnings;
            let codes = warnings
                .iter()
                .flat_map(|it| &it.why_diagnostic)
                .map(v1::Diagnostic::code);
            Ok::<_, tonic::Status>(
                codes
                    .filter(|it| *it == DiagnosticCode::ActionLeftBehind)
                    .count(),
            )
        };
        let new = NEW_DOCUMENTS.map(Identifier::subject);
        let all = [&original.identifiers[..], &new].concat();
        if how == Renewal::Overlapping {
            register(&all, false).await?;
        }
        let left = register(&new, false).await?;
        let customer = v1::Applicant {
            customer: original.reference.clone(),
            identifiers: Vec::new(),
        };
        let got = (self.measure_on(lender, customer).await?, left);
        let what = format!("(measure, actions left behind) of the renewed {person:?}");
        self.compare(
            Check::Lookup,
            what,
            &got,
            &self.model.renewed(lender, person, how),
        );

        register(&original.identifiers, true).await?;
        let stranger = v1::Applicant {
            identifiers: new.into(),
            customer: String::new(),
        };
        let got = self.measure_on(lender, stranger).await?;
        self.compare(
            Check::Lookup,
            "the measure on the released documents",
            &got,
            &Measure::None,
        );
        // The measure may have been interrupted in between.
        self.notices.remove(&(lender, person));
        Ok(())
    }

    async fn measure_on(&self, lender: Lender, applicant: v1::Applicant) -> tonic::Result<Measure> {
        let request = v1::LookupRequest {
            applicants: vec![applicant],
            ..lookup_request()
        };
        Ok(self
            .platform(lender)
            .lookup(request)
            .await?
            .into_inner()
            .applicants[0]
            .apply())
    }
}
