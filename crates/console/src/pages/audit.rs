//! The audit log and the look-up log.

use std::collections::BTreeSet;

use askama::Template;
use axum::extract::Query;
use axum::http::Uri;
use axum::routing::get;
use axum::{Form, Router};
use interlock_client::Measure;
use interlock_client::v1::{self, Role};
use interlock_client::view::{AuditVerdict, AuditView, Term, time};
use interlock_i18n::{Message, msg};
use interlock_record::unhex;
use interlock_report::export::act_name;
use interlock_types::audit::{NO_REASON, RESULTS_REPORT};
use serde::Deserialize;
use tonic::Code;

use super::borrower::search::{own_purposes, translated_purpose};
use super::borrower::subject::Subject;
use super::log_filter::{Conditions, LogFilter};
use super::reports::today;
use super::work::handover_reason;
use crate::effect::EffectSummary;
use crate::layout::{Section, see};
use crate::problem::{Page, Problem};
use crate::staff::Staff;
use crate::{filters, words};

/// The roles that may read the logs.
const ROLES: &[Role] = &[Role::Audit];
const ENTRIES_PER_PAGE: u32 = 50;
const LOOKUPS_PER_PAGE: usize = 100;
/// The node streams a period from its start, so later pages cost more. Beyond this, the person
/// chooses a later start.
const MAX_LOOKUP_PAGES: usize = 200;

#[derive(Default, Deserialize)]
struct AuditQuery {
    /// The newest entry to show. Default: the log's last.
    to: Option<u64>,
    verify: Option<String>,
}

#[derive(Template)]
#[template(path = "reports/audit.html")]
struct AuditPage<'a> {
    staff: &'a Staff,
    filter: LogFilter,
    notice: Option<Message>,
    /// The actions to filter by.
    acts: BTreeSet<String>,
    /// Newest first.
    entries: Vec<Entry>,
    is_first_page: bool,
    /// The newest entry of the next page.
    older: Option<u64>,
    verdict: Option<AuditVerdict>,
}

struct Entry {
    view: AuditView,
    act: Message,
    borrower: Option<(Message, String)>,
    /// The request for approval, and who approved it.
    request: Option<Message>,
    effect: Option<EffectSummary>,
    /// The items whose owner changed, and the new owner.
    assigned: Vec<Message>,
    handover_reason: Option<Message>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct LookupQuery {
    /// From 0.
    page: usize,
}

#[derive(Template)]
#[template(path = "reports/lookups.html")]
struct LookupsPage<'a> {
    staff: &'a Staff,
    filter: LogFilter,
    page: usize,
    lookups: Vec<Lookup>,
    has_more: bool,
    notice: Option<Message>,
    missing_nodes: BTreeSet<String>,
}

struct Lookup {
    at: String,
    caller: String,
    purpose: String,
    consent: String,
    borrower: (Message, String),
    answer: Term<Measure>,
}

pub(super) fn routes() -> Router {
    Router::new()
        .route("/audit", get(audit).post(filter_audit))
        .route("/audit/lookups", get(lookups).post(filter_lookups))
}

async fn audit(
    staff: Staff,
    Query(filter): Query<LogFilter>,
    Query(query): Query<AuditQuery>,
) -> Page {
    staff.require(ROLES)?;
    audit_page(&staff, filter.conditions(&staff), filter, query).await
}

async fn filter_audit(staff: Staff, Form(mut filter): Form<LogFilter>) -> Page {
    staff.require(ROLES)?;
    match filter.resolve(&staff).await? {
        None => Ok(see(&format!("/audit?{}", filter.query()))),
        Some(problem) => audit_page(&staff, Err(problem), filter, AuditQuery::default()).await,
    }
}

async fn audit_page(
    staff: &Staff,
    conditions: Result<Conditions, Message>,
    filter: LogFilter,
    query: AuditQuery,
) -> Page {
    let notice = conditions.as_ref().err().cloned();
    let request = conditions.map_or_default(Conditions::audit);
    let request = v1::SearchAuditRequest {
        start: query.to.unwrap_or(0),
        limit: ENTRIES_PER_PAGE,
        ..request
    };
    let found = staff.client.call(&request).await?;

    let mut acts = BTreeSet::from_iter(found.acts);
    acts.extend(Some(filter.action.clone()).filter(|act| !act.is_empty()));

    let entries = if notice.is_none() {
        found
            .entries
            .into_iter()
            .map(|it| Entry::new(staff, it))
            .collect()
    } else {
        Vec::new()
    };
    let page = AuditPage {
        staff,
        filter,
        acts,
        entries,
        is_first_page: query.to.is_none(),
        older: (found.next_start > 0 && notice.is_none()).then_some(found.next_start),
        notice,
        verdict: match query.verify {
            Some(_) => Some(staff.client.verify_audit().await?),
            None => None,
        },
    };
    Ok(staff.page(Section::Reports, &msg!(ui_audit_title), &page))
}

async fn lookups(
    staff: Staff,
    uri: Uri,
    Query(mut filter): Query<LogFilter>,
    Query(query): Query<LookupQuery>,
) -> Page {
    staff.require(ROLES)?;
    if uri.query().is_none() {
        filter.first = today(&staff).to_string();
    }
    lookups_page(&staff, filter.conditions(&staff), filter, query.page).await
}

async fn filter_lookups(staff: Staff, Form(mut filter): Form<LogFilter>) -> Page {
    staff.require(ROLES)?;
    match filter.resolve(&staff).await? {
        None => Ok(see(&format!("/audit/lookups?{}", filter.query()))),
        Some(problem) => lookups_page(&staff, Err(problem), filter, 0).await,
    }
}

async fn lookups_page(
    staff: &Staff,
    conditions: Result<Conditions, Message>,
    filter: LogFilter,
    page: usize,
) -> Page {
    let mut page = LookupsPage {
        staff,
        filter,
        page: page.min(MAX_LOOKUP_PAGES - 1),
        lookups: Vec::new(),
        has_more: false,
        notice: None,
        missing_nodes: BTreeSet::new(),
    };
    match conditions {
        Ok(conditions) => page.read(conditions.lookups()).await?,
        Err(notice) => page.notice = Some(notice),
    }
    Ok(staff.page(Section::Reports, &msg!(ui_lookups_title), &page))
}

impl Entry {
    fn new(staff: &Staff, mut entry: v1::AuditEntry) -> Self {
        let effect = entry
            .effect
            .take()
            .filter(|it| !it.measures_hidden)
            .map(|it| EffectSummary::new(it, &staff.locale.zone));

        let assignment = entry.assignment.take().unwrap_or_default();

        let mut view = AuditView::from(entry);
        let request = view.approval.map(|id| {
            msg!(
                ui_audit_request,
                id = id.to_string(),
                approver = view.approved_by
            )
        });
        if view.why == NO_REASON {
            view.why.clear();
        }

        let act = match (view.act.as_str(), &view.subject) {
            ("EXPORT", None) => "EXPORT_DATA",
            ("REPORT", None) if view.detail.starts_with(RESULTS_REPORT) => "REPORT_RESULTS",
            ("REPORT", None) => "REPORT_MONTH",
            (act, _) => act,
        };

        let act = msg!(ui_audit_act, act, other = words::act(act, view.withdrawn));
        let borrower = view
            .subject
            .as_deref()
            .and_then(unhex)
            .map(|tag| link(staff, &tag, &view.customers));

        Self {
            view,
            act,
            borrower,
            request,
            effect,
            assigned: assigned(&assignment),
            handover_reason: handover_reason(assignment.reason()),
        }
    }
}

/// The first item with the number of the others, and the owner.
fn assigned(assignment: &v1::Assignment) -> Vec<Message> {
    let disputes = assignment
        .disputes
        .iter()
        .filter_map(|it| words::record_note(&it.disputed));
    let requests = assignment
        .approvals
        .iter()
        .map(|&id| msg!(ui_work_request, id));
    let mut items = disputes.chain(requests);
    let first = items.next().map(|records| match items.count() {
        0 => records,
        count => msg!(ui_complaint_more, records, count),
    });
    let name = &assignment.owner;
    let owner = (!name.is_empty()).then(|| msg!(ui_owner_name, name));
    first.into_iter().chain(owner).collect()
}

impl LookupsPage<'_> {
    fn warnings(&self) -> impl Iterator<Item = Message> {
        self.missing_nodes
            .iter()
            .map(|node| msg!(ui_lookups_missing, node = node.as_str()))
    }

    /// Reads the stream only as far as the page needs.
    async fn read(&mut self, request: v1::ListLookupsRequest) -> Result<(), Problem> {
        let mut parts = self.staff.client.stream(&request).await?;
        let mut to_skip = self.page * LOOKUPS_PER_PAGE;
        while self.lookups.len() <= LOOKUPS_PER_PAGE {
            let part = match parts.next().await {
                Ok(Some(part)) => {
                    self.missing_nodes.extend(part.missing_nodes);
                    part.lookups
                }
                Ok(None) => break,
                Err(error) if error.code() == Some(Code::Internal) => {
                    self.notice = Some(msg!(ui_lookups_damaged));
                    break;
                }
                Err(error) => return Err(error.into()),
            };
            let skipped = to_skip.min(part.len());
            to_skip -= skipped;
            let wanted = part.into_iter().skip(skipped).take(LOOKUPS_PER_PAGE + 1);
            self.lookups
                .extend(wanted.map(|it| Lookup::new(self.staff, it)));
        }
        self.has_more = self.lookups.len() > LOOKUPS_PER_PAGE;
        self.lookups.truncate(LOOKUPS_PER_PAGE);
        if self.has_more && self.page + 1 == MAX_LOOKUP_PAGES {
            self.has_more = false;
            self.notice = Some(msg!(ui_lookups_cut));
        }
        Ok(())
    }
}

impl Lookup {
    fn new(staff: &Staff, logged: v1::LoggedLookup) -> Self {
        Self {
            at: time(logged.at)
                .and_then(|at| staff.locale.zoned(at))
                .map_or_default(|at| at.strftime("%Y-%m-%d %H:%M:%S").to_string()),
            caller: logged.caller,
            purpose: translated_purpose(logged.purpose, staff.locale.language),
            consent: logged.consent,
            borrower: link(staff, &logged.subject, &logged.customers),
            answer: Term::from_wire(logged.apply),
        }
    }
}

/// The label and the page of the person whom an entry is about. Opening it is a look-up of its own.
fn link(staff: &Staff, tag: &[u8], customers: &[String]) -> (Message, String) {
    let subject = Subject::of_tag(
        staff,
        tag,
        customers,
        &msg!(ui_purpose, purpose = "COMPLIANCE"),
    );
    (subject.label.clone(), subject.remember(staff))
}
