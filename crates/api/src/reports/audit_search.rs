//! Selects audit entries by time, person, action and borrower, for a page or an export.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::AuditLinkRow;
use interlock_engine::ledger::{Column, Ledger as _, LedgerError, Row, number_key};
use interlock_record::{Statement, SubjectTag};
use interlock_wire::{Violations, v1};
use tonic::Status;

use super::Period;
use super::scan::ROWS_PER_STEP;
use crate::responses::instant;
use crate::review::audit_entry;
use crate::review::pages::ANY_PAGE;
use crate::{ReadContext, read_store, requests};

/// The most entries that are read for one page.
const MAX_SEARCHED: u64 = 200_000;

/// The validated conditions of a request.
pub(super) struct AuditSearch {
    period: Period,
    /// In lower case.
    by: String,
    act: String,
    borrower: Option<AuditedBorrower>,
    with_customers: bool,
}

/// Everything by which an entry can concern a borrower.
struct AuditedBorrower {
    tags: BTreeSet<SubjectTag>,
    /// The ids of the recalls that have reached the borrower.
    recalls: Vec<[u8; 32]>,
    /// The ids of the imports and requests that have affected the borrower.
    links: BTreeSet<u64>,
}

impl AuditedBorrower {
    fn read(context: &ReadContext, tags: BTreeSet<SubjectTag>) -> Result<Self, LedgerError> {
        let mut recalls = Vec::new();
        for tag in &tags {
            let known = context.evidence_on(*tag)?.statements;
            recalls.extend(
                known
                    .iter()
                    .filter(|it| matches!(it.statement, Statement::Recall(_)))
                    .map(|it| it.id.0),
            );
        }
        let names = tags.iter().map(|it| it.0).chain(recalls.iter().copied());
        Ok(Self {
            links: AuditLinkRow::find(&context.store, names)?,
            tags,
            recalls,
        })
    }

    fn is_affected_by(&self, entry: &v1::AuditEntry) -> bool {
        let subject = SubjectTag::from_slice(&entry.subject);
        // A request's own entries name only its first borrower. Those of its items are about one each.
        let is_shared = subject.is_none() || !entry.requested.is_empty();
        subject.is_some_and(|it| self.tags.contains(&it))
            || (is_shared
                && [entry.approval, entry.import_id]
                    .iter()
                    .any(|it| self.links.contains(it)))
            || self.recalls.iter().any(|it| entry.statement == it)
    }
}

impl AuditSearch {
    pub(super) async fn new(
        context: &ReadContext,
        period: Period,
        filter: Option<v1::AuditFilter>,
    ) -> Result<Self, Status> {
        let with_customers = filter.is_some();
        let v1::AuditFilter {
            by,
            act,
            mut borrower,
        } = filter.unwrap_or_default();

        let mut audited = None;
        if borrower.is_some() {
            let mut violations = Violations::default();
            let named = context
                .resolve_optional(borrower.as_mut(), &mut violations)
                .await?;
            let tags = context
                .with_customer(violations.finish(named)?)
                .await?
                .tags()
                .collect();
            audited = Some(
                read_store(context, move |context| {
                    AuditedBorrower::read(&context, tags)
                })
                .await?,
            );
        }

        Ok(Self {
            period,
            by: by.to_lowercase(),
            act,
            borrower: audited,
            with_customers,
        })
    }

    /// The entry in a row, if it matches. A damaged one has no time, and no filter hides it. Blocks.
    pub(super) fn select(
        &self,
        context: &ReadContext,
        (key, value): &Row,
    ) -> Result<Option<v1::AuditEntry>, LedgerError> {
        let mut entry = audit_entry(key, value);
        let Some(at) = instant(entry.at) else {
            return Ok(Some(entry));
        };
        let subject = SubjectTag::from_slice(&entry.subject);
        let matches = self.period.contains(at)
            && (self.act.is_empty() || self.act == entry.act)
            && self
                .borrower
                .as_ref()
                .is_none_or(|it| it.is_affected_by(&entry))
            && [&entry.by, &entry.person]
                .iter()
                .any(|it| it.to_lowercase().contains(&self.by));
        if matches
            && self.with_customers
            && let Some(subject) = subject
        {
            entry.customers = context.references(subject)?;
        }
        Ok(matches.then_some(entry))
    }
}

/// Reads the audit log backwards until the page is full.
pub(crate) async fn audit_page(
    context: &ReadContext,
    request: v1::SearchAuditRequest,
) -> Result<v1::SearchAuditResponse, Status> {
    let v1::SearchAuditRequest {
        from,
        to,
        filter,
        start,
        limit,
    } = request;
    let period = Period::read(from, to)?;
    let search = AuditSearch::new(context, period, Some(filter.unwrap_or_default())).await?;
    let mut violations = Violations::default();
    let limit = requests::page_limit(limit, ANY_PAGE, &mut violations);
    let limit = violations.finish(Some(limit))?;

    read_store(context, move |context| {
        let head = context.audit_head()?.number;
        let start = if start == 0 { head } else { start.min(head) };
        let mut page = v1::SearchAuditResponse {
            next_start: start,
            ..Default::default()
        };

        while page.next_start > start.saturating_sub(MAX_SEARCHED) {
            let below = page.next_start.saturating_sub(ROWS_PER_STEP as u64);
            let from = number_key(below + 1);
            let to = number_key(page.next_start + 1);
            let rows = context
                .store
                .range(Column::Audit, &from, &to, ROWS_PER_STEP)?;
            for row in rows.iter().rev() {
                let Some(entry) = search.select(&context, row)? else {
                    continue;
                };
                if page.entries.len() == limit {
                    page.next_start = entry.number;
                    return Ok(page);
                }
                page.entries.push(entry);
            }
            page.next_start = below;
        }
        Ok(page)
    })
    .await
}
