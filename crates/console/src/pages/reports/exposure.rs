//! The loans at risk. The node audits each request and logs look-ups, so opening the page shows only a form.
//!
//! The session keeps the latest report, so that going back from a borrower or changing the language
//! asks the node nothing.

use std::sync::{Arc, Mutex};

use askama::Template;
use axum::Form;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use interlock_client::term::wire;
use interlock_client::v1::{self, Role};
use interlock_client::{Measure, timestamp};
use interlock_i18n::{Message, msg};
use interlock_report::export::Request;
use interlock_report::exposure::{ExposureReport, LoanName};
use serde::Deserialize;

use super::{Failure, period, reason, today};
use crate::filters;
use crate::layout::{Section, see};
use crate::pages::borrower::subject::{Subject, masked};
use crate::pages::download::Memory;
use crate::problem::{Page, Problem};
use crate::session::lock;
use crate::staff::Staff;

pub(super) const PATH: &str = "/reports/exposure";
pub(super) const LATEST_PATH: &str = "/reports/exposure/latest";

#[derive(Template)]
#[template(path = "reports/exposure.html")]
struct ExposurePage<'a> {
    staff: &'a Staff,
    form: &'a ExposureForm,
    problem: Option<Message>,
    report: Option<&'a ExposureReport>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct ExposureForm {
    /// The name of a measure, or empty.
    min_measure: String,
    since: String,
    why: String,
    format: String,
    /// The checkbox of the download.
    include_mild: Option<String>,
}

/// The session's latest report, with the form that asked for it.
#[derive(Default)]
struct Latest(Mutex<Option<Arc<(ExposureForm, ExposureReport)>>>);

pub(super) async fn index(staff: Staff) -> Page {
    staff.require(&[Role::Review])?;
    Ok(ExposurePage::new(&staff, &ExposureForm::default()).respond())
}

pub(super) async fn run(staff: Staff, Form(mut form): Form<ExposureForm>) -> Page {
    staff.require(&[Role::Review])?;
    match form.fetch(&staff).await {
        Ok(mut report) => {
            report.source.account = Some(staff.name().to_owned());
            *lock(&staff.session.state::<Latest>().0) = Some(Arc::new((form, report)));
            Ok(see(LATEST_PATH))
        }
        Err(failure) => {
            let page = ExposurePage {
                problem: Some(failure.for_form(&mut form.why)?),
                ..ExposurePage::new(&staff, &form)
            };
            Ok((StatusCode::UNPROCESSABLE_ENTITY, page.respond()).into_response())
        }
    }
}

pub(super) async fn latest(staff: Staff) -> Page {
    staff.require(&[Role::Review])?;
    let latest = lock(&staff.session.state::<Latest>().0).clone();
    let Some((form, report)) = latest.as_deref() else {
        return Ok(see(PATH));
    };
    let page = ExposurePage {
        report: Some(report),
        ..ExposurePage::new(&staff, form)
    };
    Ok(page.respond())
}

pub(super) async fn download(
    staff: Staff,
    State(memory): State<Memory>,
    Form(form): Form<ExposureForm>,
) -> Page {
    staff.require(&[Role::Review])?;
    let request = ("loans-at-risk", Request::Exposure(form.request(&staff)?));
    Ok(super::download(&staff, &memory, &form.format, request).await?)
}

impl<'a> ExposurePage<'a> {
    const fn new(staff: &'a Staff, form: &'a ExposureForm) -> Self {
        Self {
            staff,
            form,
            problem: None,
            report: None,
        }
    }

    fn respond(&self) -> Response {
        self.staff
            .page(Section::Reports, &msg!(exposure_title), self)
    }

    /// The list, in which each loan opens its borrower.
    fn list(&self, report: &ExposureReport) -> String {
        let purpose = msg!(ui_purpose, purpose = "COMPLIANCE");
        let name = |loan: &v1::ExposedLoan| {
            let number = masked(&loan.loan);
            let path = loan.borrower.clone().map(|borrower| {
                let mut subject = Subject::listed(self.staff, borrower, &[], &purpose);
                if !number.is_empty() {
                    subject.label = msg!(ui_subject_loan, reference = number);
                    subject.loan.clone_from(&loan.loan);
                }
                subject.remember(self.staff)
            });
            LoanName { number, path }
        };
        report.list_html(self.staff.locale.language, &name)
    }
}

impl ExposureForm {
    fn request(&self, staff: &Staff) -> Result<v1::ExportExposureRequest, Failure> {
        let min_measure = match self.min_measure.as_str() {
            "" => Measure::None,
            name => name.parse().map_err(|_| Failure::Page(Problem::NotFound))?,
        };
        let [since, _] = period(staff, &self.since, "")?;
        Ok(v1::ExportExposureRequest {
            min_measure: wire(min_measure),
            news_since: since.map(timestamp),
            purpose: msg!(ui_purpose_exposure).text(staff.locale.language),
            include_mild: self.include_mild.is_some(),
            by: String::new(),
            why: reason(&self.why)?,
        })
    }

    async fn fetch(&self, staff: &Staff) -> Result<ExposureReport, Failure> {
        Ok(ExposureReport::fetch(&staff.client, &self.request(staff)?).await?)
    }
}
