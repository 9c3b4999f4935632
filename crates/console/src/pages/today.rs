//! Today: the search box, the work that waits, and the locks of the last days.

use askama::Template;
use interlock_client::v1::{self, Role};
use interlock_client::view::{EndingView, time};
use interlock_i18n::{Message, msg};

use super::action::Task;
use super::borrower::answer::unheard;
use super::borrower::search::SearchForm;
use super::borrower::subject::{Subject, by_tag};
use super::policy::{self, Announcement};
use super::queues::{self, List, Position, Queue};
use super::untold::Untold;
use crate::filters;
use crate::layout::Section;
use crate::problem::{Page, Problem};
use crate::staff::Staff;

/// How many items of each list are shown.
const ROWS: u32 = 5;
/// The height of the tallest bar, in pixels.
const BAR_HEIGHT: u64 = 84;

#[derive(Template)]
#[template(path = "today.html")]
struct Today<'a> {
    staff: &'a Staff,
    search: Option<SearchForm<'a>>,
    overview: Option<v1::GetOverviewResponse>,
    is_work_unavailable: bool,
    may_review: bool,
    approvals: Option<u64>,
    lists: Vec<List>,
    wrongful: Vec<Wrongful>,
    more_wrongful: Vec<Wrongful>,
    days: Vec<Day>,
    untold: Vec<Untold>,
    more_untold: Vec<Untold>,
    is_untold_cut: bool,
    unheard: Option<Message>,
    announcements: Vec<Announcement>,
}

struct Wrongful {
    label: Message,
    ending: EndingView,
    path: String,
}

/// One day of the chart.
struct Day {
    counts: v1::LockDay,
    date: String,
    begun_height: u64,
    lifted_height: u64,
}

pub(super) async fn show(staff: Staff) -> Page {
    let may_review = staff.may(&[Role::Review]);
    let has_queues = staff.may(Section::Queues.roles());
    let list = async |queue, is_shown: bool| -> Result<Option<List>, Problem> {
        if !is_shown {
            return Ok(None);
        }
        List::read(&staff, &Position::start(queue), ROWS).await.map(Some)
    };
    let overview = async {
        if !has_queues {
            return Ok(None);
        }
        Ok(Some(staff.client.call(&v1::GetOverviewRequest {}).await?))
    };
    let work = async {
        tokio::try_join!(
            overview,
            queues::pending_approvals(&staff),
            list(Queue::Approvals, may_review),
            list(Queue::Reviews, may_review),
            list(Queue::Disputes, has_queues),
            untold(&staff),
        )
    };
    let (work, announcements) = tokio::join!(work, policy::announcements(&staff));
    // The search box needs no leader, and this is the page that staff see first.
    let is_work_unavailable = !staff.source.readiness.ready
        && matches!(&work, Err(Problem::Node(error)) if error.is_unavailable());
    let (overview, approvals, requests, reviews, disputes, results) =
        if is_work_unavailable { Default::default() } else { work? };
    let lists = [requests.filter(|list| !list.rows.is_empty()), disputes, reviews];
    let mut wrongful: Vec<_> =
        overview.iter().flat_map(|it| wrongful(&staff, &it.wrongful)).collect();
    let mut untold: Vec<_> = results.results.iter().map(|it| Untold::new(&staff, it)).collect();
    let page = Today {
        more_untold: untold.split_off(untold.len().min(ROWS as usize)),
        untold,
        is_untold_cut: results.more,
        unheard: overview.as_ref().and_then(|it| unheard(&staff, &it.members_unheard)),
        announcements,
        staff: &staff,
        search: staff.may(Section::Borrower.roles()).then(|| SearchForm::new(&staff)),
        more_wrongful: wrongful.split_off(wrongful.len().min(ROWS as usize)),
        wrongful,
        days: overview.iter().flat_map(|it| days(&staff, &it.days)).collect(),
        overview,
        is_work_unavailable,
        may_review,
        approvals,
        lists: lists.into_iter().flatten().collect(),
    };
    Ok(staff.page(Section::Today, &Section::Today.title(), &page))
}

async fn untold(staff: &Staff) -> Result<v1::ListUntoldResponse, Problem> {
    if !staff.may(Section::Queues.roles()) {
        return Ok(v1::ListUntoldResponse::default());
    }
    match staff.client.call(&v1::ListUntoldRequest {}).await {
        // The first page must open while a cluster's leader is still to be upgraded.
        Err(error) if error.code() == Some(tonic::Code::Unimplemented) => {
            Ok(v1::ListUntoldResponse::default())
        }
        result => Ok(result?),
    }
}

fn wrongful(staff: &Staff, measures: &[v1::WrongfulMeasure]) -> Vec<Wrongful> {
    let row = |measure: &v1::WrongfulMeasure| {
        let purpose = msg!(ui_purpose_remedy);
        // By tag, since the customer may have been removed.
        let subject =
            Subject::listed(staff, by_tag(&measure.subject), &measure.customers, &purpose);
        Wrongful {
            label: subject.label.clone(),
            ending: measure.ending.clone().unwrap_or_default().into(),
            path: Task::Remedy(measure.id).path(&subject.remember(staff)),
        }
    };
    measures.iter().map(row).collect()
}

fn days(staff: &Staff, days: &[v1::LockDay]) -> Vec<Day> {
    let most = days.iter().map(|day| day.begun.max(day.lifted)).max().unwrap_or(0).max(1);
    let height = |count: u64| (count * BAR_HEIGHT).div_ceil(most);
    let day = |counts: &v1::LockDay| Day {
        counts: *counts,
        date: time(counts.start).map(|at| staff.locale.date(at)).unwrap_or_default(),
        begun_height: height(counts.begun),
        lifted_height: height(counts.lifted),
    };
    days.iter().map(day).collect()
}

impl Today<'_> {
    fn date(&self, at: Option<interlock_client::Time>) -> String {
        at.map(|at| self.staff.locale.date(at)).unwrap_or_default()
    }
}
