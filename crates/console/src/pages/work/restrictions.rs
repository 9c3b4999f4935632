//! Two lists to consult beside the work list: active manual actions, and restricted customers.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Mutex;

use askama::Template;
use axum::extract::Query;
use interlock_client::term::wire;
use interlock_client::view::{ActKind, AppliedBecause, Term, time};
use interlock_client::{Borrower, Measure, Time, v1};
use interlock_i18n::{Message, msg};
use serde::Deserialize;

use super::{PAGE_SIZE, PATH};
use crate::layout::{Section, see};
use crate::pages::borrower::subject::Subject;
use crate::problem::{Page, Problem};
use crate::session::{lock, secret};
use crate::staff::Staff;
use crate::{filters, words};

/// The node's pages may be short. One page here reads at most this many of them.
const MAX_READS: usize = 8;
/// A session remembers this many page tokens.
const MAX_PAGES: usize = 1_000;

#[derive(Clone, Copy)]
pub(super) enum Tab {
    Manual,
    Restricted,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Selection {
    /// The name of a measure.
    only: String,
    /// The session's handle of the node's page token, which names a customer.
    page: String,
}

/// The node's page tokens, by their handles.
#[derive(Default)]
struct PageTokens(Mutex<VecDeque<(String, String)>>);

#[derive(Template)]
#[template(path = "work/restrictions.html")]
struct RestrictionsPage {
    tab: &'static str,
    selection: Selection,
    measures: Vec<Measure>,
    rows: Vec<Row>,
    next: Option<String>,
}

struct Row {
    label: Message,
    path: String,
    measure: Option<Term<Measure>>,
    what: Message,
    detail: Option<Message>,
    at: Option<Time>,
}

impl Row {
    fn new(staff: &Staff, subject: Subject, what: Message, at: Option<Time>) -> Self {
        Self {
            label: subject.label.clone(),
            path: subject.remember(staff),
            measure: None,
            what,
            detail: None,
            at,
        }
    }
}

pub(super) async fn show(staff: Staff, tab: Tab, Query(selection): Query<Selection>) -> Page {
    staff.require(Section::Work.roles())?;
    if !staff.may(&[v1::Role::Review]) {
        return Ok(see(PATH));
    }

    let tokens = staff.session.state::<PageTokens>();
    let known = lock(&tokens.0)
        .iter()
        .find(|(handle, _)| *handle == selection.page)
        .cloned();
    let page = match known {
        Some((_, token)) => token,
        None if selection.page.is_empty() => String::new(),
        None => return Err(Problem::NotFound),
    };

    let (tab, (rows, next)) = match tab {
        Tab::Manual => ("MANUAL", manual(&staff, &page).await?),
        Tab::Restricted => (
            "RESTRICTED",
            restricted(&staff, &selection.only, page).await?,
        ),
    };
    let next = next.map(|token| {
        let handle = secret();
        let mut tokens = lock(&tokens.0);
        tokens.push_front((handle.clone(), token));
        tokens.truncate(MAX_PAGES);
        handle
    });

    let measures = Measure::ALL
        .iter()
        .copied()
        .filter(|it| *it >= Measure::Review)
        .rev()
        .collect();
    let page = RestrictionsPage {
        tab,
        selection,
        measures,
        rows,
        next,
    };
    Ok(staff.page(Section::Work, &msg!(ui_restrictions, tab), &page))
}

/// The node lists an action under each tag that it covers, in the order of the tags. To show it once,
/// this reads them all, and pages by audit number.
async fn manual(staff: &Staff, page: &str) -> Result<(Vec<Row>, Option<String>), Problem> {
    let first = page.parse().unwrap_or(0);
    let mut found = BTreeMap::new();
    let is_listed = |act: &v1::LocalAct| {
        matches!(act.kind(), v1::ActKind::Exemption | v1::ActKind::Override)
            && time(act.until) > Some(staff.source.as_of)
            && act.audit >= first
    };

    let mut pages = staff.client.pages(v1::ListLocalRequest {
        limit: 1_000,
        ..Default::default()
    });
    while let Some(response) = pages.next().await? {
        for part in &response.subjects {
            for act in part.acts.iter().filter(|it| is_listed(it)) {
                let (_, kept) = found
                    .entry(act.audit)
                    .or_insert_with(|| (act.clone(), part.clone()));
                // A document names its customer better than a shared phone does.
                if part.customers.len() == 1 {
                    kept.clone_from(part);
                }
                if found.len() > PAGE_SIZE + 1 {
                    found.pop_last();
                }
            }
        }
    }

    let next = found.keys().nth(PAGE_SIZE).map(ToString::to_string);
    let rows = found.into_values().take(PAGE_SIZE).map(|(act, part)| {
        let purpose = msg!(ui_purpose, purpose = "COMPLIANCE");
        let subject = Subject::of_tag(staff, &part.subject, &part.customers, &purpose);
        let what = words::manual_action(
            ActKind::from(act.kind()),
            Term::<Measure>::from_wire(act.measure),
        );
        let detail = Some(msg!(ui_approval_detail, by = act.by, why = act.why));
        Row {
            detail,
            ..Row::new(staff, subject, what, time(act.until))
        }
    });
    Ok((rows.collect(), next))
}

async fn restricted(
    staff: &Staff,
    only: &str,
    page: String,
) -> Result<(Vec<Row>, Option<String>), Problem> {
    let measure = match only {
        "" => None,
        name => Some(wire(
            name.parse::<Measure>().map_err(|_| Problem::NotFound)?,
        )),
    };
    let purpose = msg!(ui_purpose_list).text(staff.locale.language);
    let mut request = v1::ListRestrictedRequest {
        limit: 0,
        page,
        measure,
        purpose,
    };

    let mut rows = Vec::new();
    for _ in 0..MAX_READS {
        request.limit = u32::try_from(PAGE_SIZE - rows.len()).expect("a page is small");
        let response = staff.client.call(&request).await?;
        rows.extend(response.customers.into_iter().map(|customer| {
            let (what, since) = if customer.result > customer.apply {
                (msg!(ui_own_measure), None)
            } else {
                let because = AppliedBecause::from(customer.because());
                (msg!(report_because, because), time(customer.since))
            };
            let borrower = Borrower::customer(&customer.reference).into();
            let purpose = msg!(ui_purpose, purpose = "COMPLIANCE");
            let subject = Subject::listed(staff, borrower, &[customer.reference], &purpose);
            Row {
                measure: Some(Term::from_wire(customer.result)),
                ..Row::new(staff, subject, what, since)
            }
        }));

        request.page = response.next_page;
        if request.page.is_empty() || rows.len() >= PAGE_SIZE {
            break;
        }
    }
    Ok((rows, Some(request.page).filter(|it| !it.is_empty())))
}
