//! Today: whether the lender is protected, the search box, the top of the work list, and the locks of the last days.

use askama::Template;
use interlock_client::Error;
use interlock_client::v1::{self, Role};
use interlock_client::view::time;
use interlock_i18n::{Message, msg};

use super::borrower::answer::unheard;
use super::borrower::search::SearchForm;
use super::policy::{self, Announcement};
use super::work::{Kind, Position, Stage, Whose, WorkList, WorkTable};
use crate::layout::{CASE_ROLES, Section};
use crate::problem::{Page, Problem};
use crate::staff::Staff;
use crate::{filters, words};

/// How many items of the work list are shown.
const ROWS: usize = 10;
/// The height of the tallest bar, in pixels.
const BAR_HEIGHT: u64 = 84;

#[derive(Template)]
#[template(path = "today.html")]
struct Today<'a> {
    staff: &'a Staff,
    badge: Badge,
    risks: Vec<Risk>,
    search: Option<SearchForm<'a>>,
    overview: v1::GetOverviewResponse,
    is_work_unavailable: bool,
    declined: usize,
    tiles: Vec<Tile>,
    exposure: Option<ExposureTile>,
    table: Option<WorkTable>,
    days: Vec<Day>,
    unheard: Option<Message>,
    announcements: Vec<Announcement>,
}

/// The state of the node in a few words.
struct Badge {
    tone: &'static str,
    text: Message,
}

/// A condition under which the lender is not fully protected.
struct Risk {
    code: String,
    sentence: Message,
    since: Option<String>,
}

/// A count that links to its part of the work list.
struct Tile {
    count: String,
    name: Message,
    path: String,
}

/// The number of loans at risk that the node last counted.
struct ExposureTile {
    count: String,
    counted: Message,
}

/// One day of the chart.
struct Day {
    counts: v1::LockDay,
    date: String,
    begun_height: u64,
    lifted_height: u64,
}

pub(super) async fn show(staff: Staff) -> Page {
    let position = Position::start(Kind::All);
    let work = async {
        if !staff.has_work_list() {
            return Ok(None);
        }
        WorkList::read(&staff, &position, ROWS, &|_| true)
            .await
            .map(Some)
    };
    let (work, announcements, protection) = tokio::join!(
        work,
        policy::announcements(&staff),
        staff.client.call(&v1::GetProtectionRequest {})
    );
    // The search box needs no leader, and this is the page that staff see first.
    let is_work_unavailable = !staff.source.readiness.ready
        && matches!(&work, Err(Problem::Node(error)) if error.is_unavailable());
    let list = if is_work_unavailable { None } else { work? };

    let tiles = list.as_ref().map_or_default(|it| tiles(&staff, it));
    let declined = list.as_ref().map_or(0, |it| it.declined);
    let (table, overview) = match list {
        Some(WorkList {
            mut items,
            overview,
            ..
        }) => {
            items.truncate(ROWS);
            (
                Some(WorkTable::new(&staff, &position, items).await),
                overview,
            )
        }
        None => (None, v1::GetOverviewResponse::default()),
    };

    let page = Today {
        staff: &staff,
        badge: badge(&staff, protection.as_ref()),
        exposure: exposure(&staff, protection.as_ref().ok().and_then(|it| it.exposure)),
        risks: risks(&staff, protection.unwrap_or_default().conditions),
        search: staff
            .may(Section::Borrower.roles())
            .then(|| SearchForm::new(&staff)),
        unheard: unheard(&staff, &overview.members_unheard),
        days: days(&staff, &overview.days),
        overview,
        is_work_unavailable,
        declined,
        tiles,
        table,
        announcements,
    };
    Ok(staff.section_page(Section::Today, &page))
}

/// It is green only if the node has found nothing.
fn badge(staff: &Staff, protection: Result<&v1::GetProtectionResponse, &Error>) -> Badge {
    let (tone, text) = match protection {
        _ if !staff.source.readiness.ready => ("error", msg!(ui_today_degraded)),
        Ok(list) if !list.conditions.is_empty() => ("warning", msg!(ui_today_unprotected)),
        Ok(list) if !list.incomplete => ("done", msg!(ui_today_ready)),
        Ok(_) | Err(_) => ("warning", msg!(ui_today_unchecked)),
    };
    Badge { tone, text }
}

fn risks(staff: &Staff, conditions: Vec<v1::UnprotectedCondition>) -> Vec<Risk> {
    conditions
        .into_iter()
        .map(|condition| Risk {
            sentence: msg!(
                unprotected,
                code = condition.code,
                count = condition.count,
                deadline = time(condition.deadline).map(|at| staff.locale.date(at))
            ),
            since: time(condition.since).map(|at| staff.locale.time(at)),
            code: condition.code,
        })
        .collect()
}

/// Without a count, the tile still leads to the page.
fn exposure(staff: &Staff, count: Option<v1::ExposureCount>) -> Option<ExposureTile> {
    let counted_at = count.and_then(|it| time(it.counted_at));
    staff.may(&[Role::Review]).then(|| ExposureTile {
        count: count.map_or_else(|| "–".to_owned(), |it| words::number(it.loans)),
        counted: msg!(
            ui_exposure_counted,
            time = counted_at.map(|at| staff.locale.time(at))
        ),
    })
}

fn tiles(
    staff: &Staff,
    WorkList {
        items,
        overview,
        incomplete,
        ..
    }: &WorkList,
) -> Vec<Tile> {
    let has_cases = staff.may(CASE_ROLES);
    let may_review = staff.may(&[Role::Review]);
    let open = |kind: Kind| {
        items
            .iter()
            .filter(|it| it.kind == kind && it.stage() == Stage::Open && !it.is_own_request())
            .map(|it| it.count as u64)
            .sum::<u64>()
    };
    let listed = |kind, count| (kind, count, incomplete.contains(&kind));
    let requests = open(Kind::Approvals);
    let loans = items.iter().filter(|it| it.kind == Kind::Loans).count() as u64;

    // Each count, and whether there may be more.
    let counts = [
        staff
            .may(&[Role::Dispute])
            .then(|| listed(Kind::Disputes, open(Kind::Disputes))),
        (may_review && (staff.four_eyes || requests > 0)).then_some((
            Kind::Approvals,
            requests,
            false,
        )),
        may_review.then_some((Kind::Remedies, overview.wrongful_count, overview.counting)),
        may_review.then_some((Kind::Reviews, overview.queued, false)),
        has_cases.then(|| listed(Kind::Tell, open(Kind::Tell))),
        (loans > 0).then(|| listed(Kind::Loans, loans)),
    ];
    let tile = |count: usize, kind: &str, whose| Tile {
        count: words::number(count),
        name: msg!(ui_today_tile, kind),
        path: Position {
            whose,
            ..Position::start(Kind::All)
        }
        .path(),
    };

    let mut tiles = Vec::new();
    if let count @ 1.. = items.iter().filter(|it| it.is_assigned_to_me()).count() {
        tiles.push(tile(count, "ASSIGNED", Whose::Assigned));
    }
    for (kind, count, has_more) in counts.into_iter().flatten() {
        tiles.push(Tile {
            count: words::number(count) + if has_more { "+" } else { "" },
            name: msg!(ui_today_tile, kind = kind.code()),
            path: Position::start(kind).path(),
        });
    }
    if staff.four_eyes {
        let waiting = items
            .iter()
            .filter(|it| it.is_own_request() && it.stage() == Stage::Waiting);
        tiles.push(tile(waiting.map(|it| it.count).sum(), "MINE", Whose::Mine));
    }
    tiles
}

fn days(staff: &Staff, days: &[v1::LockDay]) -> Vec<Day> {
    let most = days
        .iter()
        .map(|day| day.begun.max(day.lifted))
        .max()
        .unwrap_or(0)
        .max(1);
    let height = |count: u64| (count * BAR_HEIGHT).div_ceil(most);
    let day = |counts: &v1::LockDay| Day {
        counts: *counts,
        date: staff.locale.date(time(counts.start)),
        begun_height: height(counts.begun),
        lifted_height: height(counts.lifted),
    };
    days.iter().map(day).collect()
}
