//! The lender's results. The node scans all loans and audits that, so opening the page shows only a form.

use askama::Template;
use axum::Form;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use interlock_client::timestamp;
use interlock_client::v1::{self, Role};
use interlock_i18n::{Message, msg};
use interlock_report::results::ResultsReport;
use interlock_types::loans::BadLoanCriteria;
use serde::Deserialize;

use super::{Failure, document, period, reason};
use crate::filters;
use crate::layout::Section;
use crate::problem::Page;
use crate::staff::Staff;

pub(super) const PATH: &str = "/reports/results";

#[derive(Template)]
#[template(path = "reports/results.html")]
struct ResultsPage<'a> {
    staff: &'a Staff,
    form: ResultsForm,
    problem: Option<Message>,
    /// The summary and the details, as HTML.
    report: Option<(String, String)>,
}

#[derive(Default, Deserialize)]
pub(super) struct ResultsForm {
    from: String,
    to: String,
    window_days: u32,
    bad_days: u32,
    why: String,
}

pub(super) async fn index(staff: Staff) -> Page {
    staff.require(&[Role::Audit])?;
    let criteria = BadLoanCriteria::DEFAULT;
    let form = ResultsForm {
        window_days: criteria.window_days.into(),
        bad_days: criteria.bad_days.into(),
        ..ResultsForm::default()
    };
    Ok(page(&staff, form, None, None))
}

pub(super) async fn show(staff: Staff, Form(mut form): Form<ResultsForm>) -> Page {
    match form.fetch(&staff).await {
        Ok(results) => {
            let language = staff.locale.language;
            let report = Some((
                results.summary_html(language),
                results.details_html(language),
            ));
            Ok(page(&staff, form, None, report))
        }
        Err(failure) => {
            let problem = Some(failure.for_form(&mut form.why)?);
            let page = page(&staff, form, problem, None);
            Ok((StatusCode::UNPROCESSABLE_ENTITY, page).into_response())
        }
    }
}

pub(super) async fn print(staff: Staff, Form(form): Form<ResultsForm>) -> Page {
    let mut results = form.fetch(&staff).await?;
    results.source.account = Some(staff.name().to_owned());
    Ok(document(results.html(staff.locale.language)))
}

fn page(
    staff: &Staff,
    form: ResultsForm,
    problem: Option<Message>,
    report: Option<(String, String)>,
) -> Response {
    let page = ResultsPage {
        staff,
        form,
        problem,
        report,
    };
    staff.page(Section::Reports, &msg!(results_title), &page)
}

impl ResultsForm {
    async fn fetch(&self, staff: &Staff) -> Result<ResultsReport, Failure> {
        let [from, to] = period(staff, &self.from, &self.to)?.map(|it| it.map(timestamp));
        let request = v1::ReportResultsRequest {
            from,
            to,
            window_days: Some(self.window_days),
            bad_days: Some(self.bad_days),
            by: String::new(),
            why: reason(&self.why)?,
        };
        Ok(ResultsReport::fetch(&staff.client, &request).await?)
    }
}
