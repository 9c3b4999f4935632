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
use interlock_record::{SubjectTag, Time};
use interlock_types::audit::RESULTS_REPORT;
use interlock_wire::v1::reports_server::Reports;
use interlock_wire::{Violations, v1};
use prost_types::Timestamp;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request as Call, Response, Status};

use self::audit_search::AuditSearch;
pub(super) use self::audit_search::audit_page;
use self::exposure::ExposureExport;
use self::month::Month;
pub(super) use self::person::Search;
use interlock_node::access::Caller;
use interlock_node::storage::lookup_log::RequiredField;

use super::borrower::{Names, Usage};
use super::casework::Summaries;
use super::write::{AuditEntry, Disclosure};
use super::{ArrearsMonitor, ReadContext, Reply, WriteContext, deref_to_read_context, read_store};
use crate::queries::journal_stream::{check_retained, floor};
use crate::requests;
use crate::requests::person::{Origin, or_account, origin};

type Parts<M> = ReceiverStream<Result<M, Status>>;

/// A span of time that includes `from` and excludes `to`.
#[derive(Debug, Clone, Copy)]
struct Period {
    from: Time,
    to: Time,
}

/// The `Reports` service.
#[derive(Clone)]
pub(crate) struct ReportsService {
    pub read: ReadContext,
    pub write: WriteContext,
    /// Shared with the `Casework` service.
    pub summaries: Arc<Summaries>,
    /// Keeps the count of loans at risk.
    pub arrears: Arc<ArrearsMonitor>,
}

deref_to_read_context!(ReportsService);

#[tonic::async_trait]
impl Reports for ReportsService {
    type ExportDecisionsStream = Parts<v1::ExportResponse>;
    type ExportFlagsStream = Parts<v1::ExportResponse>;
    type ExportStaleLoansStream = Parts<v1::ExportResponse>;
    type ExportChecksStream = Parts<v1::ExportResponse>;
    type ExportExposureStream = Parts<v1::ExportResponse>;
    type ExportAuditStream = Parts<v1::ExportResponse>;
    type ExportLookupsStream = Parts<v1::ExportResponse>;
    type ReportPersonStream = Parts<v1::ReportPersonResponse>;
    type ReportMonthStream = Parts<v1::ReportMonthResponse>;
    type ReportResultsStream = Parts<v1::ReportResultsResponse>;

    async fn export_decisions(
        &self,
        call: Call<v1::ExportDecisionsRequest>,
    ) -> Reply<Self::ExportDecisionsStream> {
        let v1::ExportDecisionsRequest { customers, by, why } = call.get_ref();
        let origin = origin(&call, self.country)?;
        let requester = or_account(by, why, &origin)?;
        let detail = if *customers {
            "decisions on customers"
        } else {
            "decisions"
        };
        self.audit_disclosure(&origin, requester, "EXPORT", None, detail.to_owned())
            .await?;
        Ok(if *customers {
            self.respond(export::customers)
        } else {
            self.respond(export::decisions)
        })
    }

    async fn export_flags(
        &self,
        call: Call<v1::ExportFlagsRequest>,
    ) -> Reply<Self::ExportFlagsStream> {
        let v1::ExportFlagsRequest { from, to, by, why } = call.get_ref();
        let origin = origin(&call, self.country)?;
        let requester = or_account(by, why, &origin)?;
        let period = Period::read(from.as_ref(), to.as_ref())?;
        self.audit_disclosure(&origin, requester, "EXPORT", None, period.describe("flags"))
            .await?;
        Ok(self.respond(move |scanner| export::flags(scanner, period)))
    }

    async fn export_stale_loans(
        &self,
        call: Call<v1::ExportStaleLoansRequest>,
    ) -> Reply<Self::ExportStaleLoansStream> {
        let v1::ExportStaleLoansRequest {
            with_disputed,
            by,
            why,
        } = call.get_ref();
        let origin = origin(&call, self.country)?;
        let requester = or_account(by, why, &origin)?;
        self.audit_disclosure(&origin, requester, "EXPORT", None, "stale loans".to_owned())
            .await?;
        let with_disputed = *with_disputed;
        let interval = self.arrears.report_interval;
        Ok(self.respond(move |scanner| export::stale_loans(scanner, with_disputed, interval)))
    }

    async fn export_checks(
        &self,
        call: Call<v1::ExportChecksRequest>,
    ) -> Reply<Self::ExportChecksStream> {
        let v1::ExportChecksRequest { from, to, by, why } = call.get_ref();
        let origin = origin(&call, self.country)?;
        let requester = or_account(by, why, &origin)?;
        let period = Period::read(from.as_ref(), to.as_ref())?;
        self.audit_disclosure(
            &origin,
            requester,
            "EXPORT",
            None,
            period.describe("checks"),
        )
        .await?;
        Ok(self.respond(move |scanner| export::checks(scanner, period)))
    }

    async fn export_exposure(
        &self,
        call: Call<v1::ExportExposureRequest>,
    ) -> Reply<Self::ExportExposureStream> {
        let origin = origin(&call, self.country)?;
        let request = call.into_inner();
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
        Ok(self.respond(move |scanner| export.send(scanner)))
    }

    async fn export_audit(
        &self,
        call: Call<v1::ExportAuditRequest>,
    ) -> Reply<Self::ExportAuditStream> {
        let origin = origin(&call, self.country)?;
        let v1::ExportAuditRequest {
            from,
            to,
            by,
            why,
            filter,
        } = call.into_inner();
        let requester = or_account(&by, &why, &origin)?;
        let period = Period::read(from.as_ref(), to.as_ref())?;
        let search = AuditSearch::new(self, period, filter).await?;
        self.audit_disclosure(
            &origin,
            requester,
            "EXPORT",
            None,
            period.describe("audit log"),
        )
        .await?;
        Ok(self.respond(move |scanner| export::audit(scanner, search)))
    }

    async fn export_lookups(
        &self,
        call: Call<v1::ExportLookupsRequest>,
    ) -> Reply<Self::ExportLookupsStream> {
        let origin = origin(&call, self.country)?;
        let v1::ExportLookupsRequest { query, by, why } = call.into_inner();
        let requester = or_account(&by, &why, &origin)?;
        let query = query.unwrap_or_default();
        let period = Period::read(query.from.as_ref(), query.to.as_ref())?;
        let log = self.logged_lookups(query).await?;
        self.audit_disclosure(
            &origin,
            requester,
            "EXPORT",
            None,
            period.describe("look-up log"),
        )
        .await?;
        Ok(self.respond(move |scanner| export::lookups(scanner, log)))
    }

    async fn report_person(
        &self,
        call: Call<v1::ReportPersonRequest>,
    ) -> Reply<Self::ReportPersonStream> {
        let origin = origin(&call, self.country)?;
        let mut request = call.into_inner();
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
        resolver.check_lookup_texts(&texts, &[])?;
        let subject = borrower.preferred().current;
        let logged = self
            .lookup_log
            .begin(&Caller::require()?, texts, once(Some(subject)))?;

        let this = self.clone();
        let mut counted = self.counted_person(&borrower).await;
        // An answer to an access request must be complete.
        counted.error.take().map_or(Ok(()), Err)?;
        let file = read_store(move || this.person_file(borrower, &counted)).await?;

        self.audit_disclosure(
            &origin,
            requester,
            "REPORT",
            Some(subject),
            "person".to_owned(),
        )
        .await?;
        logged.answered(self.now(), once(file.result()));
        Ok(self.respond(move |scanner| person::send(scanner, file)))
    }

    async fn report_month(
        &self,
        call: Call<v1::ReportMonthRequest>,
    ) -> Reply<Self::ReportMonthStream> {
        let v1::ReportMonthRequest { month, by, why } = call.get_ref();
        let origin = origin(&call, self.country)?;
        let requester = or_account(by, why, &origin)?;
        let mut violations = Violations::default();
        let month = violations.check("month", Month::read(month, &self.time_zone, self.now()));
        let Month { name, period } = violations.finish(month)?;
        check_retained(floor(self).await?, period.from)?;
        self.audit_disclosure(&origin, requester, "REPORT", None, format!("month {name}"))
            .await?;
        Ok(self.respond(move |scanner| month::send(scanner, period)))
    }

    async fn report_results(
        &self,
        call: Call<v1::ReportResultsRequest>,
    ) -> Reply<Self::ReportResultsStream> {
        let request = call.get_ref();
        let origin = origin(&call, self.country)?;
        let requester = or_account(&request.by, &request.why, &origin)?;
        let period = Period::read(request.from.as_ref(), request.to.as_ref())?;
        let criteria = results::read_criteria(request)?;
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
        Ok(self.respond(move |scanner| {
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

    fn respond<M, F>(
        &self,
        task: impl FnOnce(scan::Scanner<M>) -> F + Send + 'static,
    ) -> Response<Parts<M>>
    where
        M: scan::Part,
        F: Future<Output = Result<M, Status>> + Send,
    {
        Response::new(scan::start(self.read.clone(), task))
    }
}

impl Period {
    fn read(from: Option<&Timestamp>, to: Option<&Timestamp>) -> Result<Self, Status> {
        let mut violations = Violations::default();
        let from = requests::optional_time("from", from, &mut violations);
        let to = requests::optional_time("to", to, &mut violations);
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
