//! Reports: the monthly report, the report on one person, the loans at risk, the lender's results, and exports.

mod exposure;
mod results;

use std::io::ErrorKind;

use askama::Template;
use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use axum::http::header::CONTENT_SECURITY_POLICY;
use axum::response::{Html, IntoResponse as _, Response};
use axum::routing::{get, post};
use axum::{Form, Router};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use interlock_client::v1::{self, Role};
use interlock_client::{Error, Time, timestamp};
use interlock_i18n::{Message, msg};
use interlock_report::export::{Export, ExportError, Format, MAX_EXCEL_ROWS, Request};
use interlock_report::month::MonthReport;
use interlock_report::person::PersonReport;
use interlock_tables::mask_identifiers;
use interlock_types::loans::BadLoanCriteria;
use jiff::ToSpan as _;
use jiff::civil::{Date, DateTime};
use serde::Deserialize;
use sha2::{Digest as _, Sha256};

use super::borrower::subject::Subject;
use super::download::{CSV, Download, MIB, Memory};
use super::log_filter::LogFilter;
use crate::filters;
use crate::layout::Section;
use crate::problem::{Page, Problem};
use crate::staff::Staff;

const MAX_EXPORT_BYTES: usize = 256 * MIB;
/// The memory for all exports that are being made or sent.
const MAX_MEMORY_BYTES: usize = 2 * MAX_EXPORT_BYTES;
/// How many months are offered.
const MONTHS: usize = 60;
const EXPORTS: [(&str, Role); 4] = [
    ("CUSTOMERS", Role::Watch),
    ("DECISIONS", Role::Watch),
    ("FLAGS", Role::Flag),
    ("AUDIT", Role::Audit),
];

#[derive(Template)]
#[template(path = "reports/reports.html")]
struct ReportsPage<'a> {
    staff: &'a Staff,
    /// Empty unless the person may see monthly reports and the logs.
    months: Vec<(String, Message)>,
    exports: Vec<&'static str>,
    form: &'a ExportForm,
    problem: Option<Message>,
}

#[derive(Deserialize)]
struct MonthForm {
    month: String,
    why: String,
}

#[derive(Deserialize)]
struct PersonForm {
    why: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ExportForm {
    what: String,
    from: String,
    to: String,
    format: String,
    why: String,
}

/// Why nothing is sent.
enum Failure {
    /// A variant of `reports_problem`.
    Form(&'static str),
    Page(Problem),
}

pub(super) fn routes() -> Router {
    Router::new()
        .route("/reports", get(index))
        .route("/reports/month", post(month))
        .route(exposure::PATH, get(exposure::index).post(exposure::run))
        .route(exposure::LATEST_PATH, get(exposure::latest))
        .route("/reports/exposure/export", post(exposure::download))
        .route(results::PATH, get(results::index).post(results::show))
        .route("/reports/results/print", post(results::print))
        .route("/reports/export", post(export))
        .route("/reports/log", post(export_log))
        .route("/borrower/{handle}/report", post(person))
        .with_state(Memory::new(MAX_MEMORY_BYTES))
}

/// The instant of a time in the member's zone.
pub(super) fn instant(staff: &Staff, at: DateTime) -> Option<Time> {
    Time::from_micros(staff.locale.zone.to_timestamp(at).ok()?.as_microsecond())
}

/// The node's date in the member's zone.
pub(super) fn today(staff: &Staff) -> Date {
    staff
        .locale
        .zoned(staff.source.as_of)
        .map_or(Date::MAX, |now| now.date())
}

async fn index(staff: Staff) -> Page {
    staff.require(Section::Reports.roles())?;
    Ok(page(&staff, &ExportForm::default(), None))
}

async fn month(staff: Staff, Form(MonthForm { month, why }): Form<MonthForm>) -> Page {
    let request = v1::ReportMonthRequest {
        month,
        by: String::new(),
        why: reason(&why)?,
    };
    let mut report = MonthReport::fetch(&staff.client, &request)
        .await
        .map_err(Failure::from)?;
    report.source.account = Some(staff.name().to_owned());
    Ok(document(report.html(staff.locale.language)))
}

async fn person(staff: Staff, Path(handle): Path<String>, Form(form): Form<PersonForm>) -> Page {
    let subject = Subject::find(&staff, &handle)?;
    let request = v1::ReportPersonRequest {
        borrower: Some(subject.borrower.clone()),
        purpose: subject.purpose.clone(),
        consent: subject.consent.clone(),
        by: String::new(),
        why: reason(&form.why)?,
    };
    let mut report = PersonReport::fetch(&staff.client, &request)
        .await
        .map_err(Failure::from)?;
    report.source.account = Some(staff.name().to_owned());
    Ok(document(report.html(staff.locale.language)))
}

async fn export(
    staff: Staff,
    State(memory): State<Memory>,
    Form(mut form): Form<ExportForm>,
) -> Page {
    let sent = async { download(&staff, &memory, &form.format, form.request(&staff)?).await };
    match sent.await {
        Ok(response) => Ok(response),
        Err(failure) => {
            let problem = failure.for_form(&mut form.why)?;
            let page = page(&staff, &form, Some(problem));
            Ok((StatusCode::UNPROCESSABLE_ENTITY, page).into_response())
        }
    }
}

/// Exports what a log's page shows, from all of its pages.
async fn export_log(
    staff: Staff,
    State(memory): State<Memory>,
    Query(filter): Query<LogFilter>,
    Form(form): Form<ExportForm>,
) -> Page {
    let conditions = filter
        .conditions(&staff)
        .map_err(|advice| Problem::Other(StatusCode::UNPROCESSABLE_ENTITY, advice))?;
    let by = String::new();
    let why = reason(&form.why)?;

    let request = match form.what.as_str() {
        "AUDIT" => {
            let v1::SearchAuditRequest {
                from, to, filter, ..
            } = conditions.audit();
            (
                "audit-log",
                Request::Audit(v1::ExportAuditRequest {
                    from,
                    to,
                    filter,
                    by,
                    why,
                }),
            )
        }
        "LOOKUPS" => {
            let query = Some(conditions.lookups());
            (
                "lookup-log",
                Request::Lookups(v1::ExportLookupsRequest { query, by, why }),
            )
        }
        _ => return Err(Problem::NotFound),
    };
    Ok(download(&staff, &memory, &form.format, request).await?)
}

async fn download(
    staff: &Staff,
    memory: &Memory,
    format: &str,
    (name, request): (&str, Request),
) -> Result<Response, Failure> {
    let (format, extension, content_type) = match format {
        "json" => (Format::JsonLines, "jsonl", "application/jsonl"),
        _ => (Format::Csv, "csv", CSV),
    };

    let mut export = Export::start(&staff.client, request)
        .await?
        .in_language(staff.locale.language);
    let mut file = Download::new(memory, MAX_EXPORT_BYTES);
    let rows = export
        .write(format, &mut file)
        .await
        .map_err(|error| match error {
            ExportError::Node(error) => error.into(),
            ExportError::Write(error) if error.kind() == ErrorKind::OutOfMemory => {
                Failure::Form("BUSY")
            }
            ExportError::Write(_) => Failure::Form("TOO_LARGE"),
        })?;
    if format == Format::Csv && rows > MAX_EXCEL_ROWS {
        return Err(Failure::Form("TOO_MANY_ROWS"));
    }

    // Unlike a page, a file has no banner.
    let source = export.source();
    let caveat = if source.readiness.ready && !source.data_lost && export.unheard().is_none() {
        ""
    } else {
        "-may-be-incomplete"
    };
    Ok(file.send(
        &format!("{name}-{}{caveat}.{extension}", today(staff)),
        content_type,
    ))
}

fn page(staff: &Staff, form: &ExportForm, problem: Option<Message>) -> Response {
    let count = if staff.may(&[Role::Audit]) { MONTHS } else { 0 };
    let months = today(staff)
        .first_of_month()
        .series(-1.month())
        .take(count)
        .enumerate()
        .map(|(age, first)| {
            let month = first
                .strftime(&msg!(ui_reports_format_month).text(staff.locale.language))
                .to_string();
            let label = if age == 0 {
                msg!(ui_reports_month_running, month)
            } else {
                Message::verbatim(month)
            };
            (first.strftime("%Y-%m").to_string(), label)
        });
    let exports = EXPORTS
        .into_iter()
        .filter(|(_, role)| staff.may(&[*role]))
        .map(|it| it.0);
    let page = ReportsPage {
        staff,
        months: months.collect(),
        exports: exports.collect(),
        form,
        problem,
    };
    staff.section_page(Section::Reports, &page)
}

/// A report, with a policy that allows its own style and nothing else.
fn document(html: String) -> Response {
    let hash = BASE64_STANDARD.encode(Sha256::digest(interlock_report::STYLE));
    let policy = format!(
        "default-src 'none'; style-src 'sha256-{hash}'; form-action 'none'; base-uri 'none'; frame-ancestors 'none'"
    );
    ([(CONTENT_SECURITY_POLICY, policy)], Html(html)).into_response()
}

/// The node would accept an empty reason.
fn reason(why: &str) -> Result<String, Failure> {
    Some(why.trim().to_owned())
        .filter(|why| !why.is_empty())
        .ok_or(Failure::Form("WHY"))
}

/// The bounds of a period from its first and last day, either of which may be empty.
fn period(staff: &Staff, first: &str, last: &str) -> Result<[Option<Time>; 2], Failure> {
    let bound = |text: &str, days_later: i32| {
        let day = text
            .parse::<Date>()
            .and_then(|day| day.checked_add(days_later.days()));
        match day.ok().and_then(|day| instant(staff, day.into())) {
            None if !text.is_empty() => Err(Failure::Form("PERIOD")),
            at => Ok(at),
        }
    };
    let from = bound(first, 0)?;
    let to = bound(last, 1)?;
    if from.zip(to).is_some_and(|(from, to)| from >= to) {
        return Err(Failure::Form("PERIOD"));
    }
    Ok([from, to])
}

/// What is wrong with a form, by its variant in the catalogue.
pub(super) fn form_problem(problem: &'static str) -> Message {
    msg!(
        ui_reports_problem,
        problem,
        max_days = u32::from(BadLoanCriteria::MAX_WINDOW_DAYS)
    )
}

impl ExportForm {
    /// The name of the file, and the request.
    fn request(&self, staff: &Staff) -> Result<(&'static str, Request), Failure> {
        let by = String::new();
        let why = reason(&self.why)?;
        let [from, to] = period(staff, &self.from, &self.to)?.map(|it| it.map(timestamp));
        Ok(match self.what.as_str() {
            "FLAGS" => (
                "flags",
                Request::Flags(v1::ExportFlagsRequest { from, to, by, why }),
            ),
            "AUDIT" => (
                "audit-log",
                Request::Audit(v1::ExportAuditRequest {
                    from,
                    to,
                    by,
                    why,
                    filter: Some(v1::AuditFilter::default()),
                }),
            ),
            what @ ("CUSTOMERS" | "DECISIONS") => {
                let customers = what == "CUSTOMERS";
                let name = if customers { "customers" } else { "decisions" };
                (
                    name,
                    Request::Decisions(v1::ExportDecisionsRequest { customers, by, why }),
                )
            }
            _ => return Err(Failure::Page(Problem::NotFound)),
        })
    }
}

impl Failure {
    /// The message for a form that is shown again. Masks its reason, which may have been refused for an identifier.
    fn for_form(self, why: &mut String) -> Result<Message, Problem> {
        *why = mask_identifiers(why);
        match self {
            Self::Form(problem) => Ok(form_problem(problem)),
            Self::Page(problem) => Err(problem),
        }
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        let problem = error
            .refusal()
            .into_iter()
            .flat_map(|it| &it.violations)
            .find_map(|(field, _)| match field.as_str() {
                "why" => Some("WHY"),
                "window_days" | "bad_days" => Some("DAYS"),
                _ => None,
            });
        problem.map_or_else(|| Self::Page(error.into()), Self::Form)
    }
}

impl From<Failure> for Problem {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::Form(problem) => {
                Self::Other(StatusCode::UNPROCESSABLE_ENTITY, form_problem(problem))
            }
            Failure::Page(problem) => problem,
        }
    }
}
