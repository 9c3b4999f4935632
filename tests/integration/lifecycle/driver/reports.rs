//! Checks the person report and the exports against the model, whenever a proof is exported.

use std::collections::BTreeSet;

use interlock_wire::v1;
use interlock_wire::v1::reports_client::ReportsClient;
use tonic::Streaming;

use super::Driver;
use super::books::time;
use super::casework::case_request;
use super::stream::SENTINEL;
use super::views::counts_as_arrears;
use crate::lifecycle::cast::{Lender, PEOPLE, Person};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::history::Status;
use crate::lifecycle::violation::Check;

pub(super) async fn all<M>(response: tonic::Response<Streaming<M>>) -> tonic::Result<Vec<M>> {
    let (mut stream, mut parts) = (response.into_inner(), Vec::new());
    while let Some(part) = stream.message().await? {
        parts.push(part);
    }
    Ok(parts)
}

impl Driver<'_> {
    pub(super) async fn check_reports(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        self.check_person_report(lender, person).await?;
        self.check_last_audit_entry(lender, "REPORT").await?;
        self.check_stored_checks(lender, person).await?;
        self.check_results(lender).await?;
        self.check_exposure(lender).await?;
        self.check_exports(lender).await?;
        self.check_lookup_export(lender, person).await?;
        self.check_last_audit_entry(lender, "EXPORT").await
    }

    pub(super) async fn report_person(
        &self,
        lender: Lender,
        person: Person,
    ) -> tonic::Result<Vec<v1::ReportPersonResponse>> {
        let borrower = Some(self.borrower(lender, person));
        let request = v1::ReportPersonRequest {
            borrower,
            ..Default::default()
        };
        let mut client = ReportsClient::new(self.channel(lender));
        all(client.report_person(request).await?).await
    }

    async fn check_person_report(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let what = |part: &str| format!("{part} in the report on {person:?} at {lender:?}");
        let parts = self.report_person(lender, person).await?;

        let got = parts
            .iter()
            .find_map(|it| Some(it.state.as_ref()?.decision.as_ref()?.apply()));
        let applied = self.look_up(lender).await?[person as usize].apply();
        self.compare(Check::Report, what("the measure"), &got, &Some(applied));

        let flags = parts
            .iter()
            .flat_map(|it| &it.flags)
            .filter_map(|it| it.flag.as_ref());
        let got = flags
            .filter(|it| counts_as_arrears(it))
            .map(|it| (&*it.issuer, it.severity()));
        let expected = self
            .model
            .flags(person)
            .map(|(loan, flag)| (loan.0.name(), flag.severity));
        let (mut got, expected): (BTreeSet<_>, BTreeSet<_>) = (got.collect(), expected.collect());
        if self.model.split.contains(&person) {
            // The flags on the old tag are listed too.
            got = &got & &expected;
        }
        self.compare(Check::Report, what("the flags"), &got, &expected);

        let open = parts
            .iter()
            .flat_map(|it| &it.disputes)
            .filter(|it| it.closed_at.is_none() && it.shared_id_type() != v1::IdType::Phone);
        let got = open.map(|it| time(it.deadline)).collect();
        let deadlines = format!("whether the deadlines are {got:?}");
        let is_right = self.model.has_deadlines(lender, person, &got);
        self.compare(Check::Report, what(&deadlines), &true, &is_right);

        // The other person has the same phone, and their loans must not appear.
        let loans = parts.iter().flat_map(|it| &it.loans);
        let stored = self
            .model
            .accounts
            .iter()
            .filter(|(loan, _)| loan.0 == lender);
        let stored: Vec<_> = stored
            .filter_map(|(loan, it)| Some((loan, it.stored()?)))
            .collect();
        for (loan, report) in stored.iter().filter(|(_, it)| it.status != Status::InError) {
            let is_listed = loans.clone().any(|it| {
                it.loan == loan.number() || (it.loan.is_empty() && time(it.as_of) == report.as_of)
            });
            let is_named = loans.clone().any(|it| it.loan == loan.number());
            let is_theirs = report.borrower == person;
            let got = if is_theirs { is_listed } else { is_named };
            self.compare(
                Check::Report,
                what("a loan"),
                &(loan, got),
                &(loan, is_theirs),
            );
        }
        Ok(())
    }

    /// The export has every check that the report lists in full, and none of an expired application.
    async fn check_stored_checks(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let listed = self
            .report_person(lender, person)
            .await?
            .into_iter()
            .flat_map(|it| it.checks);
        let mut client = ReportsClient::new(self.channel(lender));
        let parts = all(client
            .export_checks(v1::ExportChecksRequest::default())
            .await?)
        .await?;
        let exported: Vec<_> = parts.into_iter().flat_map(|it| it.checks).collect();
        let missing = listed
            .filter(|it| it.apply.is_some() && !it.case_ref.is_empty() && !exported.contains(it));
        let expired = exported
            .iter()
            .filter(|it| time(it.expires_at) < self.model.now);
        let what = format!("the (missing, expired) checks in the export of {lender:?}");
        self.compare(
            Check::Report,
            what,
            &(missing.count(), expired.count()),
            &(0, 0),
        );
        Ok(())
    }

    async fn check_lookup_export(&self, lender: Lender, person: Person) -> tonic::Result<()> {
        let (borrower, purpose) = (Some(self.borrower(lender, person)), "complaint".to_owned());
        let query = Some(v1::ListLookupsRequest {
            borrower: borrower.clone(),
            from: Some(timestamp(self.model.now)),
            filter: Some(v1::LookupFilter {
                purposes: vec![purpose.clone()],
                ..Default::default()
            }),
            ..Default::default()
        });
        let case = self
            .casework(lender)
            .get_case(v1::GetCaseRequest {
                borrower,
                purpose,
                ..case_request()
            })
            .await?;
        let mut client = ReportsClient::new(self.channel(lender));
        let request = v1::ExportLookupsRequest {
            query,
            ..Default::default()
        };
        let parts = all(client.export_lookups(request).await?).await?;
        let got: Vec<_> = parts
            .iter()
            .flat_map(|it| &it.lookups)
            .map(v1::LoggedLookup::apply)
            .collect();
        let decision = case.into_inner().explanation.and_then(|it| it.decision);
        let expected = Vec::from_iter(decision.map(|it| it.result()));
        self.compare(
            Check::Report,
            format!("the look-ups of {person:?} at {lender:?}"),
            &got,
            &expected,
        );
        Ok(())
    }

    async fn check_exports(&self, lender: Lender) -> tonic::Result<()> {
        let mut client = ReportsClient::new(self.channel(lender));
        let request = v1::ExportDecisionsRequest {
            customers: true,
            ..Default::default()
        };
        let parts = all(client.export_decisions(request).await?).await?;
        let rows = parts.iter().flat_map(|it| &it.decisions);
        let mut got: Vec<_> = rows
            .map(|it| (&*it.customers[0].reference, it.apply()))
            .collect();
        got.retain(|(reference, _)| *reference != SENTINEL);
        let decisions = PEOPLE.into_iter().zip(self.look_up(lender).await?);
        let customers = decisions.filter(|(person, _)| self.is_customer(lender, *person));
        let mut expected: Vec<_> = customers
            .map(|(who, it)| (who.reference(), it.apply()))
            .collect();
        expected.sort_unstable();
        self.compare(
            Check::Report,
            format!("the customers of {lender:?}"),
            &got,
            &expected,
        );

        let parts = all(client
            .export_flags(v1::ExportFlagsRequest::default())
            .await?)
        .await?;
        let flags = parts
            .iter()
            .flat_map(|it| &it.flags)
            .filter_map(|it| it.flag.as_ref());
        let got: BTreeSet<_> = flags.map(|it| (&*it.issuer, it.severity())).collect();
        let all_own = got.iter().all(|(issuer, _)| *issuer == lender.name());
        let mut live = PEOPLE
            .into_iter()
            .flat_map(|person| self.model.flags(person));
        let none_missing =
            live.all(|(loan, it)| loan.0 != lender || got.contains(&(lender.name(), it.severity)));
        let what = format!("the flags of {lender:?} are all its own, and complete");
        self.compare(Check::Report, what, &(all_own, none_missing), &(true, true));
        Ok(())
    }
}
