//! The audit log and the look-up log.

use std::collections::BTreeSet;

use askama::Template;
use axum::Router;
use axum::extract::Query;
use axum::routing::get;
use interlock_client::v1::{self, Role};
use interlock_client::view::{AuditVerdict, AuditView, Term, time};
use interlock_client::{Measure, Time, timestamp};
use interlock_engine::local::AuditDetail;
use interlock_i18n::{Message, msg};
use interlock_record::unhex;
use interlock_report::person::NO_REASON;
use jiff::civil::{self, Date};
use serde::Deserialize;
use tonic::Code;

use super::borrower::search::translated_purpose;
use super::borrower::subject::Subject;
use super::reports::{instant, today};
use crate::filters;
use crate::layout::Section;
use crate::problem::{Page, Problem};
use crate::staff::Staff;

const ENTRIES_PER_PAGE: u32 = 50;
const LOOKUPS_PER_PAGE: usize = 100;
/// The node streams a period from its start, so later pages cost more. Beyond this, the person
/// chooses a later start.
const MAX_LOOKUP_PAGES: usize = 200;

#[derive(Deserialize)]
struct AuditQuery {
    /// The newest entry to show. Default: the log's last.
    to: Option<u64>,
    verify: Option<String>,
}

#[derive(Template)]
#[template(path = "reports/audit.html")]
struct AuditPage {
    /// Newest first.
    entries: Vec<Entry>,
    total: u64,
    /// The newest entries of the neighbouring pages.
    newer: Option<u64>,
    older: Option<u64>,
    verdict: Option<AuditVerdict>,
}

struct Entry {
    view: AuditView,
    act: Message,
    measure: Option<Measure>,
    borrower: Option<(Message, String)>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct LookupQuery {
    day: String,
    from: String,
    /// From 0.
    page: usize,
}

#[derive(Template)]
#[template(path = "reports/lookups.html")]
struct LookupsPage {
    query: LookupQuery,
    lookups: Vec<Lookup>,
    has_more: bool,
    notice: Option<Message>,
    is_logged: bool,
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
    Router::new().route("/audit", get(audit)).route("/audit/lookups", get(lookups))
}

async fn audit(staff: Staff, Query(query): Query<AuditQuery>) -> Page {
    staff.require(&[Role::Audit])?;
    let list = |from, limit| staff.client.list_audit(v1::ListAuditRequest { from, limit });
    let total = list(1, 1).await?.head_number;
    let (size, last) = (u64::from(ENTRIES_PER_PAGE), query.to.unwrap_or(total).min(total).max(1));
    let before = last.saturating_sub(size);
    let entries = list(before + 1, ENTRIES_PER_PAGE).await?.entries.into_iter().rev();
    let page = AuditPage {
        entries: entries.filter(|it| it.number <= last).map(|it| Entry::new(&staff, it)).collect(),
        total,
        newer: (last < total).then(|| last + size),
        older: (before > 0).then_some(before),
        verdict: match query.verify {
            Some(_) => Some(staff.client.verify_audit().await?),
            None => None,
        },
    };
    Ok(staff.page(Section::Reports, &msg!(ui_audit_title), &page))
}

async fn lookups(staff: Staff, Query(mut query): Query<LookupQuery>) -> Page {
    staff.require(&[Role::Audit])?;
    if query.day.is_empty() {
        query.day = today(&staff).to_string();
    }
    if query.from.is_empty() {
        "00:00".clone_into(&mut query.from);
    }
    query.page = query.page.min(MAX_LOOKUP_PAGES - 1);
    let (period, is_logged) = (query.period(&staff), staff.lookups_logged);
    let mut page = LookupsPage {
        query,
        lookups: Vec::new(),
        has_more: false,
        notice: None,
        is_logged,
        missing_nodes: BTreeSet::new(),
    };
    match period {
        Some(period) if is_logged => page.read(&staff, period).await?,
        Some(_) => {}
        None => page.notice = Some(msg!(ui_lookups_invalid)),
    }
    Ok(staff.page(Section::Reports, &msg!(ui_lookups_title), &page))
}

impl AuditPage {
    fn range(&self) -> Option<Message> {
        let (last, first) = (self.entries.first()?.view.number, self.entries.last()?.view.number);
        Some(msg!(ui_audit_range, first, last, total = self.total))
    }
}

impl Entry {
    fn new(staff: &Staff, mut view: AuditView) -> Self {
        if view.why == NO_REASON {
            view.why.clear();
        }
        let act = match (view.act.as_str(), &view.subject) {
            ("EXPORT", None) => "EXPORT_DATA",
            ("REPORT", None) => "REPORT_MONTH",
            (act, _) => act,
        };
        // The details of a manual action name its measure.
        let measure = AuditDetail(&view.detail).measure().filter(|_| view.subject.is_some());
        let act = msg!(ui_audit_act, act, other = msg!(report_act, act));
        let borrower = view.subject.as_deref().and_then(unhex).map(|tag| link(staff, &tag));
        Self { view, act, measure, borrower }
    }
}

impl LookupQuery {
    /// From the chosen time to the end of that day.
    fn period(&self, staff: &Staff) -> Option<(Time, Time)> {
        let (day, from) = (self.day.parse::<Date>().ok()?, self.from.parse::<civil::Time>().ok()?);
        instant(staff, day.to_datetime(from)).zip(instant(staff, day.tomorrow().ok()?.into()))
    }
}

impl LookupsPage {
    fn warnings(&self) -> impl Iterator<Item = Message> {
        self.missing_nodes.iter().map(|node| msg!(ui_lookups_missing, node = node.as_str()))
    }

    /// Reads the stream only as far as the page needs.
    async fn read(&mut self, staff: &Staff, (from, to): (Time, Time)) -> Result<(), Problem> {
        let (from, to) = (Some(timestamp(from)), Some(timestamp(to)));
        let request = v1::ListLookupsRequest { from, to, ..Default::default() };
        let mut parts = staff.client.stream(&request).await?;
        let mut to_skip = self.query.page * LOOKUPS_PER_PAGE;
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
            self.lookups.extend(wanted.map(|it| Lookup::new(staff, it)));
        }
        self.has_more = self.lookups.len() > LOOKUPS_PER_PAGE;
        self.lookups.truncate(LOOKUPS_PER_PAGE);
        if self.has_more && self.query.page + 1 == MAX_LOOKUP_PAGES {
            (self.has_more, self.notice) = (false, Some(msg!(ui_lookups_cut)));
        }
        Ok(())
    }
}

impl Lookup {
    fn new(staff: &Staff, logged: v1::LoggedLookup) -> Self {
        let at = time(logged.at).and_then(|at| staff.locale.zoned(at));
        Self {
            at: at.map(|at| at.strftime("%H:%M:%S").to_string()).unwrap_or_default(),
            caller: logged.caller,
            purpose: translated_purpose(logged.purpose, staff.locale.language),
            consent: logged.consent,
            borrower: link(staff, &logged.subject),
            answer: Term::from_wire(logged.apply),
        }
    }
}

/// The label and the page of the person whom an entry is about. Opening it is a look-up of its own.
fn link(staff: &Staff, tag: &[u8]) -> (Message, String) {
    let subject = Subject::of_tag(staff, tag, &[], &msg!(ui_purpose, purpose = "COMPLIANCE"));
    (subject.label.clone(), subject.remember(staff))
}
