//! The filter that the audit log and the look-up log share. It travels in the URL, where a handle stands
//! for the borrower.

use interlock_client::{Language, Time, timestamp, v1};
use interlock_i18n::{Message, msg};
use interlock_record::{IdType, normalise_in};
use interlock_types::identifiers::identifier_in;
use jiff::civil::{self, Date};
use serde::{Deserialize, Serialize};

use super::borrower::search::{only_reading, own_purpose};
use super::borrower::subject::{self, Subject};
use super::reports::{form_problem, instant};
use crate::problem::Problem;
use crate::staff::Staff;

/// The fields of the filter's form.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct LogFilter {
    /// A part of the name of who acted or looked up.
    pub person: String,
    /// The name of an audited action, or a part of a look-up's purpose.
    pub action: String,
    /// The session's handle of the borrower.
    pub borrower: String,
    /// What was typed to name a borrower, which may be an identifier.
    #[serde(skip_serializing)]
    pub q: String,
    /// The first day, and the time on that day.
    pub first: String,
    pub from: String,
    /// The last day.
    pub last: String,
}

/// A filter in the terms of the API.
pub(super) struct Conditions {
    from: Option<Time>,
    to: Option<Time>,
    borrower: Option<v1::Borrower>,
    person: String,
    action: String,
}

impl LogFilter {
    /// Replaces a typed borrower by a handle. Returns why the filter cannot go into a URL.
    pub(super) async fn resolve(&mut self, staff: &Staff) -> Result<Option<Message>, Problem> {
        let is_identifier = |text: &str| {
            identifier_in(text).is_some()
                || (staff.country.has_distinctive_numbers()
                    && normalise_in(staff.country, IdType::IdNumber, text, u32::MAX).is_ok())
        };
        if is_identifier(&self.person) || is_identifier(&self.action) {
            return Ok(Some(msg!(ui_log_misplaced_identifier)));
        }
        if !self.q.trim().is_empty() {
            let Some((label, borrower)) = only_reading(staff, self.q.trim()).await? else {
                return Ok(Some(msg!(ui_log_unknown_borrower)));
            };
            let listed = Subject::listed(
                staff,
                borrower,
                &[],
                &msg!(ui_purpose, purpose = "COMPLIANCE"),
            );
            *self = self.with_borrower(&Subject { label, ..listed }.remember(staff));
        }
        Ok(None)
    }

    /// The same filter for the person with this Borrower page.
    pub(super) fn with_borrower(&self, page: &str) -> Self {
        Self {
            borrower: page.trim_start_matches(&subject::path("")).to_owned(),
            ..self.clone()
        }
    }

    pub(super) fn query(&self) -> String {
        serde_urlencoded::to_string(self).expect("all fields are text")
    }

    /// The query as the fields of a form.
    pub(super) fn fields(&self) -> Vec<(String, String)> {
        serde_urlencoded::from_str(&self.query()).expect("it is a query")
    }

    pub(super) fn borrower_label(&self, staff: &Staff) -> Option<Message> {
        Subject::find(staff, &self.borrower)
            .ok()
            .map(|it| it.label.clone())
    }

    /// The conditions, or what is wrong with them.
    pub(super) fn conditions(&self, staff: &Staff) -> Result<Conditions, Message> {
        let (from, to) = self.period(staff).ok_or_else(|| form_problem("PERIOD"))?;
        let subject = (!self.borrower.is_empty()).then(|| Subject::find(staff, &self.borrower));
        let subject = subject
            .transpose()
            .map_err(|_| msg!(ui_problem_not_found_advice))?;

        Ok(Conditions {
            from,
            to,
            borrower: subject.map(|it| it.borrower.clone()),
            person: self.person.trim().to_owned(),
            action: self.action.trim().to_owned(),
        })
    }

    fn period(&self, staff: &Staff) -> Option<(Option<Time>, Option<Time>)> {
        let mut from = None;
        let mut to = None;
        if !(self.first.is_empty() && self.from.is_empty()) {
            let time = if self.from.is_empty() {
                civil::Time::MIN
            } else {
                self.from.parse().ok()?
            };
            from = Some(instant(
                staff,
                self.first.parse::<Date>().ok()?.to_datetime(time),
            )?);
        }
        if !self.last.is_empty() {
            to = Some(instant(
                staff,
                self.last.parse::<Date>().ok()?.tomorrow().ok()?.into(),
            )?);
        }
        (to.is_none() || from < to).then_some((from, to))
    }
}

impl Conditions {
    pub(super) fn audit(self) -> v1::SearchAuditRequest {
        let filter = Some(v1::AuditFilter {
            by: self.person,
            act: self.action,
            borrower: self.borrower,
        });

        v1::SearchAuditRequest {
            from: self.from.map(timestamp),
            to: self.to.map(timestamp),
            filter,
            ..Default::default()
        }
    }

    pub(super) fn lookups(self) -> v1::ListLookupsRequest {
        // A purpose is logged in the language of the person who chose it.
        let purposes = match own_purpose(&self.action) {
            Some(purpose) => Language::ALL.iter().map(|it| purpose.text(*it)).collect(),
            None => vec![self.action],
        };
        let filter = Some(v1::LookupFilter {
            caller: self.person,
            purposes,
        });

        v1::ListLookupsRequest {
            from: self.from.map(timestamp),
            to: self.to.map(timestamp),
            filter,
            borrower: self.borrower,
            ..Default::default()
        }
    }
}
