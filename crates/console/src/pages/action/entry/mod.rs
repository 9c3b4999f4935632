//! Actions whose effect depends on what is typed: a fraud flag, a loan report and a recall. The form is
//! sent once for its preview, and writes only if it comes back as it was previewed.

mod fields;
mod fraud;
pub(crate) mod loan;
mod recall;

use std::hash::Hash;
use std::sync::Arc;

use askama::Template;
use axum::Router;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use axum::routing::get;
use interlock_client::Error;
use interlock_client::v1::Role;
use interlock_i18n::{Message, msg};

use self::fields::{Field, Input, Values};
use super::effect::Effect;
use super::task::hash;
use super::{Context, Request, reason};
use crate::layout::Section;
use crate::pages::borrower::case::Case;
use crate::pages::borrower::subject::{self, Subject};
use crate::problem::{self, Problem};
use crate::session::secret;
use crate::staff::Staff;
use crate::{filters, words};

pub(super) fn routes() -> Router {
    Router::new()
        .route(
            "/borrower/{handle}/fraud",
            get(fraud::show).post(fraud::submit),
        )
        .route(
            "/borrower/{handle}/loan",
            get(loan::show).post(loan::submit),
        )
        .route("/recall", get(recall::show).post(recall::submit))
}

/// The code and the path of the forms that a Borrower page offers.
pub(crate) fn links(staff: &Staff, case: &Case, page: &str) -> Vec<(&'static str, String)> {
    if !staff.may(&[Role::Flag]) || case.preferred_identifier.is_none() {
        return Vec::new();
    }
    vec![
        (fraud::TASK, format!("{page}/fraud")),
        (loan::TASK, format!("{page}/loan")),
    ]
}

/// The person whom a form is about.
struct Person {
    subject: Arc<Subject>,
    case: Case,
    /// The path of the Borrower page.
    page: String,
}

struct EntryForm<'a> {
    staff: &'a Staff,
    /// Its variant in the catalogue.
    task: &'static str,
    fields: Vec<Field>,
    person: Option<&'a Person>,
}

/// A request that the node has previewed.
struct Plan {
    request: Request,
    effect: Effect,
    /// How many records it covers. If that changes, it is previewed again.
    size: u64,
}

/// Why there is no plan.
enum Refusal {
    Form(Message),
    Node(Error),
}

#[derive(Template)]
#[template(path = "action/entry.html")]
struct EntryPage<'a> {
    form: &'a EntryForm<'a>,
    values: &'a Values,
    context: Option<Context<'a>>,
    /// The effect, and the fingerprint of the entries that it belongs to.
    preview: Option<(Effect, String)>,
    error: Option<Message>,
}

impl Person {
    async fn open(staff: &Staff, handle: &str) -> Result<Self, Problem> {
        staff.require(&[Role::Flag])?;
        let subject = Subject::find(staff, handle)?;
        let case = Case::get(staff, &subject, staff.locale.language).await?;
        Ok(Self {
            subject,
            case,
            page: subject::path(handle),
        })
    }
}

impl EntryForm<'_> {
    /// The form as it first appears. Its key and its time make a repeated submission act once.
    fn open(&self, mut values: Values) -> Response {
        values.set("key", secret());
        values.set("opened", self.staff.source.as_of.micros().to_string());
        self.page(&values, None, None)
    }

    async fn submit(&self, values: &Values, plan: Result<Plan, Refusal>) -> Response {
        let Plan {
            request,
            effect,
            size,
        } = match plan {
            Ok(plan) => plan,
            Err(refusal) => return self.page(values, None, Some(self.describe(refusal))),
        };
        let entries: Vec<_> = self.fields.iter().map(|it| values.get(it.name)).collect();
        let previewed = fingerprint(&(entries, size));
        let error = match reason(self.staff, values.get("why")) {
            _ if !values.has("send") => None,
            _ if values.get("previewed") != previewed => Some(msg!(ui_entry_changed)),
            Err(error) => Some(error),
            Ok(why) => match request.send(self.staff, &why).await {
                Ok((tone, notice)) => return self.staff.redirect(self.back(), tone, notice),
                Err(error) => Some(problem::describe(&error)),
            },
        };
        self.page(values, Some((effect, previewed)), error)
    }

    /// Names the field that the node objects to, since its own message is in English.
    fn describe(&self, refusal: Refusal) -> Message {
        match refusal {
            Refusal::Form(message) => message,
            Refusal::Node(error) => {
                let field = error
                    .refusal()
                    .into_iter()
                    .flat_map(|it| &it.violations)
                    .find_map(|(path, _)| self.fields.iter().find(|it| path.ends_with(it.name)));
                field.map_or_else(|| problem::describe(&error), |it| fields::invalid(it.name))
            }
        }
    }

    fn page(
        &self,
        values: &Values,
        preview: Option<(Effect, String)>,
        error: Option<Message>,
    ) -> Response {
        let staff = self.staff;
        let context = self
            .person
            .map(|it| Context::new(staff, &it.subject, &it.case));
        let section = if context.is_some() {
            Section::Borrower
        } else {
            Section::Import
        };
        let status = if error.is_some() {
            StatusCode::UNPROCESSABLE_ENTITY
        } else {
            StatusCode::OK
        };

        let page = EntryPage {
            form: self,
            values,
            context,
            preview,
            error,
        };
        (
            status,
            staff.page(section, &msg!(ui_task, task = self.task), &page),
        )
            .into_response()
    }

    fn back(&self) -> &str {
        self.person.map_or("/import", |it| &it.page)
    }
}

/// Recognises a value again, in a form or a link.
fn fingerprint(value: &impl Hash) -> String {
    format!("{:x}", hash(value))
}

impl Refusal {
    fn awaits_approval() -> Self {
        let first = msg!(ui_waiting_closed);
        let next = msg!(ui_waiting_closed_advice);
        Self::Form(msg!(ui_sentences, first, next))
    }
}

impl From<Message> for Refusal {
    fn from(message: Message) -> Self {
        Self::Form(message)
    }
}

impl From<Error> for Refusal {
    fn from(error: Error) -> Self {
        Self::Node(error)
    }
}
