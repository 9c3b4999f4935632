//! The service for exports and reports. Each call is audited, and then scans the store in small
//! steps, so that it holds neither a thread nor much memory while the client reads.

mod audit_search;
mod export;
mod exposure;
mod history;
mod losses;
mod month;
mod person;
mod results;
mod scan;

use std::iter::once;
use std::sync::Arc;

use interlock_engine::local::Actor;
use interlock_node::access::Caller;
use interlock_node::storage::lookup_log::RequiredField;
use interlock_record::{SubjectTag, Time};
use interlock_types::audit::RESULTS_REPORT;
use interlock_wire::v1::reports_server::Reports;
use interlock_wire::{Violations, v1};
use prost_types::Timestamp;
use tonic::{Request as Call, Status};

use self::audit_search::AuditSearch;
pub(super) use self::audit_search::audit_page;
use self::exposure::ExposureExport;
use self::month::Month;
pub(super) use self::person::Search;
use self::scan::respond;
use crate::borrower::{Names, Usage};
use crate::casework::Summaries;
use crate::queries::journal_stream::{Messages, check_retained, floor};
use crate::queries::logged_lookups::log_explanation;
use crate::requests::checked;
use crate::requests::person::{Origin, or_account};
use crate::write::{AuditEntry, Disclosure};
use crate::{ArrearsMonitor, Reply, WriteContext, deref_to_read_context, read_store, requests};

/// A span of time that includes `from` and excludes `to`.
#[derive(Debug, Clone, Copy)]
struct Period {
    from: Time,
    to: Time,
}

/// The `Reports` service.
#[derive(Clone)]
pub(crate) struct ReportsService {
    pub write: WriteContext,
    /// Shared with the `Casework` service.
    pub summaries: Arc<Summaries>,
    /// Keeps the count of loans at risk.
    pub arrears: Arc<ArrearsMonitor>,
}

deref_to_read_context!(ReportsService);

#[tonic::async_trait]
impl Reports for ReportsService {
    type ExportDecisionsStream = Messages<v1::ExportResponse>;
    type ExportFlagsStream = Messages<v1::ExportResponse>;
    type ExportStaleLoansStream = Messages<v1::ExportResponse>;
    type ExportChecksStream = Messages<v1::ExportResponse>;
    type ExportExposureStream = Messages<v1::ExportResponse>;
    type ExportAuditStream = Messages<v1::ExportResponse>;
    type ExportLookupsStream = Messages<v1::ExportResponse>;
    type ReportPersonStream = Messages<v1::ReportPersonResponse>;
    type ReportMonthStream = Messages<v1::ReportMonthResponse>;
    type ReportResultsStream = Messages<v1::ReportResultsResponse>;

    async fn export_decisions(
        &self,
        call: Call<v1::ExportDecisionsRequest>,
    ) -> Reply<Self::ExportDecisionsStream> {
        let (origin, request) = self.accept(call)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        let detail = if request.customers {
            "decisions on customers"
        } else {
            "decisions"
        };
        self.audit_disclosure(&origin, requester, "EXPORT", None, detail.to_owned())
            .await?;
        Ok(if request.customers {
            respond(self, export::customers)
        } else {
            respond(self, export::decisions)
        })
    }

    async fn export_flags(
        &self,
        call: Call<v1::ExportFlagsRequest>,
    ) -> Reply<Self::ExportFlagsStream> {
        let (origin, request) = self.accept(call)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        let period = Period::read(request.from, request.to)?;
        self.audit_disclosure(&origin, requester, "EXPORT", None, period.describe("flags"))
            .await?;
        Ok(respond(self, move |scanner| export::flags(scanner, period)))
    }

    async fn export_stale_loans(
        &self,
        call: Call<v1::ExportStaleLoansRequest>,
    ) -> Reply<Self::ExportStaleLoansStream> {
        let (origin, request) = self.accept(call)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        self.audit_disclosure(&origin, requester, "EXPORT", None, "stale loans".to_owned())
            .await?;
        let with_disputed = request.with_disputed;
        let interval = self.arrears.report_interval;
        Ok(respond(self, move |scanner| {
            export::stale_loans(scanner, with_disputed, interval)
        }))
    }

    async fn export_checks(
        &self,
        call: Call<v1::ExportChecksRequest>,
    ) -> Reply<Self::ExportChecksStream> {
        let (origin, request) = self.accept(call)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        let period = Period::read(request.from, request.to)?;
        self.audit_disclosure(
            &origin,
            requester,
            "EXPORT",
            None,
            period.describe("checks"),
        )
        .await?;
        Ok(respond(self, move |scanner| {
            export::checks(scanner, period)
        }))
    }

    async fn export_exposure(
        &self,
        call: Call<v1::ExportExposureRequest>,
    ) -> Reply<Self::ExportExposureStream> {
        let (origin, request) = self.accept(call)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        let filter = exposure::read_filter(&request, self.now())?;

        // One call covers many borrowers, so it cannot name a consent.
        let mut required = self.lookup_log.required().to_vec();
        required.retain(|it| *it == RequiredField::Purpose);
        let texts = (request.purpose.trim().to_owned(), String::new());
        self.resolver(Names::default())
            .await?
            .check_lookup_texts(&texts, &required)?;

        let export = ExposureExport {
            filter,
            caller: Caller::require()?,
            purpose: texts.0,
            monitor: self.arrears.clone(),
        };
        self.audit_disclosure(&origin, requester, "EXPORT", None, export.describe())
            .await?;
        Ok(respond(self, move |scanner| export.send(scanner)))
    }

    async fn export_audit(
        &self,
        call: Call<v1::ExportAuditRequest>,
    ) -> Reply<Self::ExportAuditStream> {
        let (origin, request) = self.accept(call)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        let period = Period::read(request.from, request.to)?;
        let search = AuditSearch::new(self, period, request.filter).await?;
        self.audit_disclosure(
            &origin,
            requester,
            "EXPORT",
            None,
            period.describe("audit log"),
        )
        .await?;
        Ok(respond(self, move |scanner| export::audit(scanner, search)))
    }

    async fn export_lookups(
        &self,
        call: Call<v1::ExportLookupsRequest>,
    ) -> Reply<Self::ExportLookupsStream> {
        let (origin, request) = self.accept(call)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        let query = request.query.unwrap_or_default();
        let period = Period::read(query.from, query.to)?;
        let log = self.logged_lookups(query).await?;
        self.audit_disclosure(
            &origin,
            requester,
            "EXPORT",
            None,
            period.describe("look-up log"),
        )
        .await?;
        Ok(respond(self, move |scanner| export::lookups(scanner, log)))
    }

    async fn report_person(
        &self,
        call: Call<v1::ReportPersonRequest>,
    ) -> Reply<Self::ReportPersonStream> {
        let (origin, mut request) = self.accept(call)?;
        let resolver = self
            .resolver(Names::of(None, request.borrower.as_ref()))
            .await?;
        let mut violations = Violations::default();
        let borrower = resolver.borrower(
            "borrower",
            request.borrower.as_mut(),
            Usage::Read,
            &mut violations,
        );
        let borrower = violations.finish(borrower)?;

        let requester = or_account(&request.by, &request.why, &origin)?;
        resolver.check_audited(&origin, &[&request.why, &request.by])?;
        let texts = (request.purpose, request.consent);
        let subject = borrower.preferred().current;
        let logged = log_explanation(self, &resolver, texts, subject)?;

        let mut counted = self.counted_person(&borrower).await;
        // An answer to an access request must be complete.
        counted.error.take().map_or(Ok(()), Err)?;
        let file = read_store(self, move |this| this.person_file(borrower, &counted)).await?;

        self.audit_disclosure(
            &origin,
            requester,
            "REPORT",
            Some(subject),
            "person".to_owned(),
        )
        .await?;
        logged.answered(self.now(), once(file.result()));
        Ok(respond(self, move |scanner| person::send(scanner, file)))
    }

    async fn report_month(
        &self,
        call: Call<v1::ReportMonthRequest>,
    ) -> Reply<Self::ReportMonthStream> {
        let (origin, request) = self.accept(call)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        let month = Month::read(&request.month, &self.time_zone, self.now());
        let Month { name, period } = checked("month", month)?;
        check_retained(floor(self).await?, period.from)?;
        self.audit_disclosure(&origin, requester, "REPORT", None, format!("month {name}"))
            .await?;
        Ok(respond(self, move |scanner| month::send(scanner, period)))
    }

    async fn report_results(
        &self,
        call: Call<v1::ReportResultsRequest>,
    ) -> Reply<Self::ReportResultsStream> {
        let (origin, request) = self.accept(call)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        let period = Period::read(request.from, request.to)?;
        let criteria = results::read_criteria(&request)?;
        self.audit_disclosure(
            &origin,
            requester,
            "REPORT",
            None,
            period.describe(RESULTS_REPORT),
        )
        .await?;
        let caller = Caller::require()?;
        let summaries = self.summaries.clone();
        Ok(respond(self, move |scanner| {
            caller.scope(results::send(scanner, summaries, period, criteria))
        }))
    }
}

impl ReportsService {
    async fn audit_disclosure(
        &self,
        origin: &Origin,
        person: Actor,
        act: &'static str,
        subject: Option<SubjectTag>,
        detail: String,
    ) -> Result<(), Status> {
        self.write
            .submit(
                origin,
                Disclosure(AuditEntry {
                    person,
                    act,
                    subject,
                    detail: detail.into(),
                }),
            )
            .await
    }
}

impl Period {
    fn read(from: Option<Timestamp>, to: Option<Timestamp>) -> Result<Self, Status> {
        let mut violations = Violations::default();
        let from = requests::optional_time("from", from.as_ref(), &mut violations);
        let to = requests::optional_time("to", to.as_ref(), &mut violations);
        let period = from.zip(to).map(|(from, to)| Self {
            from: from.unwrap_or(Time::MIN),
            to: to.unwrap_or(Time::MAX),
        });
        if period.is_some_and(|period| period.to <= period.from) {
            violations.add("to", "expected a time after `from`");
        }
        violations.finish(period)
    }

    fn contains(self, at: Time) -> bool {
        (self.from..self.to).contains(&at)
    }

    /// The detail of the audit entry for an export of `what`.
    fn describe(self, what: &str) -> String {
        let from = (self.from > Time::MIN).then(|| format!(" from {}", self.from));
        let to = (self.to < Time::MAX).then(|| format!(" to {}", self.to));
        format!(
            "{what}{}{}",
            from.unwrap_or_default(),
            to.unwrap_or_default()
        )
    }
}
