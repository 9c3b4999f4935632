//! Merges the node's lists into one, with the most urgent item first.
//!
//! Everything that has a deadline is read in full, so the order holds across pages. The review queue
//! can be long, but is already sorted, so it is read only as far as needed.

use std::collections::{BTreeMap, BTreeSet};

use interlock_client::term::wire;
use interlock_client::v1::{self, Role};
use interlock_client::view::time;
use interlock_client::{Error, Measure, Reason};

use super::complaint::{Part, merge};
use super::item::WorkItem;
use super::rank::Urgency;
use super::{CASE_ROLES, Kind, Owners, PAGE_SIZE, Position, Stage, Whose};
use crate::layout::Section;
use crate::pages::standing;
use crate::pages::untold::ResultGroup;
use crate::problem::Problem;
use crate::staff::Staff;

/// The most pages that are read of the disputes, and of the review queue.
const MAX_READS: usize = 100;
/// The node's largest page of the review queue.
const QUEUE_PAGE: usize = 100;
/// The node's largest page of its other lists.
const LIST_PAGE: u32 = 1_000;

pub(crate) struct WorkList {
    /// Beyond the number that was wanted, proposed measures may be missing.
    pub items: Vec<WorkItem>,
    /// All zero without one of [`CASE_ROLES`].
    pub overview: v1::GetOverviewResponse,
    /// The kinds of which the node may have more items than it has listed.
    pub incomplete: Vec<Kind>,
    /// How many of the person's recent requests were not approved.
    pub declined: usize,
    /// The complete lists whose absent loans wait for a confirmation.
    pub unconfirmed_lists: Vec<v1::ListOutcome>,
    pub(super) owners: Owners,
}

/// The filters of a position.
struct ListReader<'a> {
    staff: &'a Staff,
    position: &'a Position,
    measure: Option<Measure>,
    reason: Option<Reason>,
    /// Whether the caller needs the order, and not just the items.
    is_ranked: bool,
}

impl WorkList {
    /// Reads at least the first `wanted` items that pass the position's filters and `keep`.
    pub(crate) async fn read(
        staff: &Staff,
        position: &Position,
        wanted: usize,
        keep: &(dyn Fn(&WorkItem) -> bool + Sync),
    ) -> Result<Self, Problem> {
        let reader = ListReader {
            staff,
            position,
            measure: position.only.parse().ok(),
            reason: position.only.parse().ok(),
            is_ranked: wanted > 0,
        };
        if !position.only.is_empty() && reader.measure.is_none() && reader.reason.is_none() {
            return Err(Problem::NotFound);
        }
        let mut list = Box::pin(reader.without_reviews()).await?;
        list.items.retain(|it| reader.matches(it) && keep(it));
        // A result that is still to be told also shows how its request ended.
        let untold: BTreeSet<u64> = list
            .items
            .iter()
            .filter(|it| it.kind == Kind::Tell)
            .map(|it| it.request)
            .collect();
        list.items
            .retain(|it| !(it.is_own_request() && untold.contains(&it.request)));

        let now = staff.source.as_of;
        let ahead = |items: &[WorkItem]| {
            items
                .iter()
                .filter(|it| it.rank(now).0 <= Urgency::Review)
                .count()
        };
        let mut reads = 0;
        let mut pages = staff.client.pages(reader.queue_request(wanted));
        while reader.needs_reviews() && ahead(&list.items) < wanted {
            let Some(page) = pages.next().await? else {
                break;
            };
            reads += 1;
            if reads > MAX_READS {
                list.incomplete.push(Kind::Reviews);
                break;
            }
            let queued = page.items.iter().map(|it| WorkItem::review(staff, it));
            list.items
                .extend(queued.filter(|it| reader.matches(it) && keep(it)));
        }
        list.items.sort_by_key(|it| it.rank(now));
        Ok(list)
    }
}

impl ListReader<'_> {
    /// The unfiltered items.
    async fn without_reviews(&self) -> Result<WorkList, Error> {
        let staff = self.staff;
        let has_cases = self.staff.may(CASE_ROLES);
        let has_loans = staff.may(standing::LIST_ROLES) && self.lists(Kind::Loans);
        let (overview, untold, own, all, disputes, loans, owners) = tokio::try_join!(
            staff.call_optional(has_cases.then_some(v1::GetOverviewRequest {})),
            staff.call_optional(
                (has_cases && self.lists(Kind::Tell)).then_some(v1::ListUntoldRequest {})
            ),
            staff.call_optional(
                self.lists(Kind::Approvals)
                    .then_some(v1::ListOwnRequestsRequest {})
            ),
            self.all_requests(),
            self.disputes(),
            staff.call_optional(has_loans.then_some(v1::ListDisputedLoansRequest {})),
            Owners::read(staff),
        )?;
        let imports = self.imports(&own.decided).await?;
        let requests = all.unwrap_or(own.pending);
        let more_disputes = !disputes.next_page.is_empty();
        let disputes = disputes.disputes;

        let counting = disputes.iter().filter(|it| !it.moot);
        let lapses: BTreeMap<_, _> = counting
            .filter_map(|it| Some((it.pending_answer, time(it.deadline)?)))
            .collect();
        let answered: BTreeMap<_, _> = disputes.iter().map(|it| (it.pending_answer, it)).collect();
        let mut items: Vec<_> = disputes
            .iter()
            .map(|it| WorkItem::dispute(staff, it))
            .collect();
        let mut per_borrower = BTreeMap::new();
        for tag in requests.iter().flat_map(subjects) {
            *per_borrower.entry(tag).or_insert(0_u32) += 1;
        }
        items.extend(requests.iter().map(|request| {
            let mut item = WorkItem::pending(staff, request, lapses.get(&request.id).copied());
            // Requests about one borrower depend on each other, as arrears and their repayment do.
            item.may_be_routine &= subjects(request).all(|tag| per_borrower[tag] == 1);
            item.part = answered.get(&request.id).copied().map(Part::of);
            item
        }));
        let mut items = merge(items);
        for item in &mut items {
            item.ownership = owners.of(staff, self.position, &item.assignable);
        }
        items.extend(WorkItem::all_decided(staff, &own.decided, &imports));
        items.extend(
            overview
                .wrongful
                .iter()
                .map(|it| WorkItem::remedy(staff, it)),
        );
        items.extend(ResultGroup::all(&untold.results).map(|it| WorkItem::untold(staff, &it)));
        items.extend(loans.loans.into_iter().map(|it| WorkItem::loan(staff, it)));
        items.extend(
            loans
                .absent
                .into_iter()
                .map(|it| WorkItem::absent_loan(staff, it)),
        );

        let more_remedies =
            overview.counting || overview.wrongful_count > overview.wrongful.len() as u64;
        let incomplete = [
            more_disputes.then_some(Kind::Disputes),
            own.more.then_some(Kind::Approvals),
            more_remedies.then_some(Kind::Remedies),
            untold.more.then_some(Kind::Tell),
            loans.more.then_some(Kind::Loans),
        ];
        let incomplete = incomplete
            .into_iter()
            .flatten()
            .filter(|it| self.lists(*it))
            .collect();
        let declined = items.iter().filter(|it| it.is_declined()).count();
        Ok(WorkList {
            items,
            overview,
            incomplete,
            declined,
            unconfirmed_lists: loans.unconfirmed_lists,
            owners,
        })
    }

    /// The latest imports, if one of these requests was for an import.
    async fn imports(&self, decided: &[v1::DecidedRequest]) -> Result<Vec<v1::Import>, Error> {
        let is_needed = self.staff.may(Section::Import.roles())
            && decided
                .iter()
                .filter_map(|it| it.request.as_ref()?.change.as_ref())
                .any(|it| it.act == "IMPORT");
        Ok(self
            .staff
            .call_optional(is_needed.then(v1::ListImportsRequest::default))
            .await?
            .imports)
    }

    /// Everybody's pending requests, if they are listed.
    async fn all_requests(&self) -> Result<Option<Vec<v1::Approval>>, Error> {
        if !self.staff.may(&[Role::Review]) || !self.lists(Kind::Approvals) {
            return Ok(None);
        }
        // The rank of an open request depends on its current effect.
        let with_effects = self.is_ranked
            && self.position.whose != Whose::Mine
            && matches!(self.position.state, Stage::All | Stage::Open);
        let request = v1::ListApprovalsRequest {
            with_effects,
            ..Default::default()
        };
        pending_requests(self.staff, request).await.map(Some)
    }

    /// The open disputes as one page. Requests need them too, for their deadlines.
    async fn disputes(&self) -> Result<v1::ListDisputesResponse, Error> {
        let mut all = v1::ListDisputesResponse::default();
        if !self.staff.may(CASE_ROLES)
            || !(self.lists(Kind::Disputes) || self.lists(Kind::Approvals))
        {
            return Ok(all);
        }
        let others_only = self.position.whose == Whose::Others;
        let mut pages = self.staff.client.pages(v1::ListDisputesRequest {
            own_only: !others_only,
            others_only,
            reason: self.reason.map_or(0, wire),
            limit: LIST_PAGE,
            ..Default::default()
        });
        for _ in 0..MAX_READS {
            let Some(page) = pages.next().await? else {
                break;
            };
            all.disputes.extend(page.disputes);
            all.next_page = page.next_page;
        }
        Ok(all)
    }

    fn needs_reviews(&self) -> bool {
        self.position.state != Stage::Closed
            && self.lists(Kind::Reviews)
            && self.staff.may(&[Role::Review])
    }

    fn queue_request(&self, wanted: usize) -> v1::ListQueueRequest {
        v1::ListQueueRequest {
            limit: u32::try_from(wanted.clamp(PAGE_SIZE, QUEUE_PAGE)).expect("a page is small"),
            page: String::new(),
            measure: self.measure.map(wire),
            customers_only: self.position.whose == Whose::Customers,
            answered_only: self.position.state == Stage::Waiting,
        }
    }

    /// Whether items of a kind can pass the filters.
    fn lists(&self, kind: Kind) -> bool {
        let implied = [
            self.measure.map(|_| Kind::Reviews),
            self.reason.map(|_| Kind::Disputes),
            (self.position.whose == Whose::Others).then_some(Kind::Disputes),
            (self.position.whose == Whose::Mine).then_some(Kind::Approvals),
        ];
        if self.position.whose.is_by_owner() && !matches!(kind, Kind::Disputes | Kind::Approvals) {
            return false;
        }
        self.position.includes(kind) && implied.into_iter().flatten().all(|it| it == kind)
    }

    fn matches(&self, item: &WorkItem) -> bool {
        let ownership = item.ownership.as_ref();
        let is_theirs = match self.position.whose {
            Whose::Assigned => item.is_assigned_to_me(),
            Whose::Unassigned => ownership.is_some_and(|it| it.is_unassigned),
            Whose::All | Whose::Others => true,
            Whose::Mine => item.is_own_request(),
            Whose::Customers => item.has_customer,
        };
        is_theirs
            && self.lists(item.kind)
            && [Stage::All, item.stage()].contains(&self.position.state)
    }
}

/// Reads all pages. The node limits the number of pending requests.
pub(super) async fn pending_requests(
    staff: &Staff,
    request: v1::ListApprovalsRequest,
) -> Result<Vec<v1::Approval>, Error> {
    let request = v1::ListApprovalsRequest {
        limit: LIST_PAGE,
        ..request
    };
    staff.client.all(request, |page| page.approvals).await
}

/// The tags of a request's listed items.
fn subjects(request: &v1::Approval) -> impl Iterator<Item = &[u8]> {
    request
        .change
        .iter()
        .flat_map(|it| &it.items)
        .map(|it| it.subject.as_slice())
}
