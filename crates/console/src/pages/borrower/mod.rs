//! The Borrower page: the answer, the timeline and what staff can do, and then the evidence and the letter.

pub(crate) mod answer;
pub(crate) mod case;
mod check;
pub(crate) mod flags;
mod history;
mod lanes;
mod readings;
pub(crate) mod search;
pub(crate) mod subject;
mod timeline;

use askama::Template;
use axum::Router;
use axum::extract::{Path, Query};
use axum::routing::get;
use interlock_client::explanation::{Body, ColumnKind, Explanation, Topic};
use interlock_client::v1::{AuditEntry, Role};
use interlock_client::view::{ActKind, Hint, Term, time};
use interlock_client::{Language, Measure};
use interlock_i18n::{Message, msg};
use interlock_types::audit::NO_REASON;
use serde::Deserialize;

use self::answer::Answer;
use self::case::Case;
use self::check::LastCheck;
use self::flags::Flags;
use self::history::History;
use self::search::SearchForm;
use self::subject::{Subject, masked};
use self::timeline::Timeline;
use super::action::{self, Task, entry};
use crate::layout::Section;
use crate::locale::Locale;
use crate::pages::standing::StandingNote;
use crate::problem::Page;
use crate::staff::Staff;
use crate::{filters, words};

pub(super) fn routes() -> Router {
    Router::new()
        .route("/borrower", get(search::form).post(search::submit))
        .route("/borrower/{handle}", get(show))
}

#[derive(Deserialize)]
struct Options {
    /// The language of the letter, if it is not the reader's.
    letter: Option<String>,
    /// Set to see a phone, card or device by itself, although customers are registered with it.
    alone: Option<String>,
}

#[derive(Template)]
#[template(path = "borrower/page.html")]
struct BorrowerPage<'a> {
    staff: &'a Staff,
    path: &'a str,
    case: &'a Case,
    search: SearchForm<'a>,
    answer: Answer<'a>,
    check: Option<LastCheck>,
    /// What waits for somebody's decision, with the path to it if the reader may decide.
    waiting: Vec<(Message, Option<String>)>,
    /// The reader's requests that did not take effect.
    unapproved: Vec<Message>,
    flags: Flags<'a>,
    past_arrears: Option<Flags<'a>>,
    timeline: Option<Timeline>,
    history: History,
    /// The code and the path of each action.
    tasks: Vec<(&'static str, String)>,
    subject: &'a Subject,
    letter: Language,
    /// Whether the reader has just changed the letter's language.
    is_letter_open: bool,
    explanation: Explanation,
}

async fn show(
    mut staff: Staff,
    Path(handle): Path<String>,
    Query(options): Query<Options>,
) -> Page {
    staff.require(Section::Borrower.roles())?;
    let subject = Subject::find(&staff, &handle)?;
    let path = subject::path(&handle);
    let is_letter_open = options.letter.is_some();
    let letter = options
        .letter
        .and_then(|code| code.parse().ok())
        .unwrap_or(staff.locale.language);
    let case = Case::get(&staff, &subject, letter).await?;

    // In a cluster, the case may come from another node or moment than the banner.
    if let Some(readiness) = case.notice.readiness.as_ref().filter(|it| !it.ready) {
        staff.source.readiness.clone_from(readiness);
    }
    let has_customers = !case.account.decision.customers.is_empty();
    if subject.shared_type().is_some() && has_customers && options.alone.is_none() {
        return Ok(search::choose_customer(&staff, &subject, &case, &path));
    }

    let mut search = SearchForm::new(&staff);
    search.autofocus = false;
    let mut answer = Answer::new(&staff, &subject, &case);
    // On this page, the timeline comes between the answer and the check.
    let check = answer.check.take();
    let page = BorrowerPage {
        staff: &staff,
        path: &path,
        case: &case,
        search,
        answer,
        check,
        waiting: waiting(&staff, &case, &path),
        unapproved: case
            .unapproved_requests
            .iter()
            .map(|it| unapproved(&staff, it))
            .collect(),
        flags: Flags::new(&staff, &case, Some(&path)),
        past_arrears: Flags::past(&staff, &case, &path),
        timeline: Timeline::new(&case),
        history: History::new(&staff, &case),
        tasks: tasks(&staff, &subject, &case, &path),
        subject: &subject,
        letter,
        is_letter_open,
        explanation: calculation(&staff, &case),
    };
    // The title has no label, because browsers keep titles in their history.
    Ok(staff.section_page(Section::Borrower, &page))
}

/// The calculation with the members' names, and without the ids that only commands take.
fn calculation(staff: &Staff, case: &Case) -> Explanation {
    let mut account = case.account.clone();
    let in_hints = account.hints.iter_mut().filter_map(|hint| match hint {
        Hint::Disputed { issuer, .. } | Hint::CountOnce { issuer, .. } => Some(issuer),
        _ => None,
    });
    for issuer in account
        .flags
        .iter_mut()
        .map(|it| &mut it.issuer)
        .chain(in_hints)
    {
        *issuer = staff.member_name(issuer).into();
    }
    let mut explanation =
        Explanation::with_periods(&account, staff.locale.language, &staff.locale.zone);
    explanation
        .sections
        .retain(|it| !matches!(it.topic, Topic::Changes | Topic::Actions | Topic::Ids));
    explanation
}

fn waiting(staff: &Staff, case: &Case, page: &str) -> Vec<(Message, Option<String>)> {
    let link = |task: Task| staff.may(&[task.role()]).then(|| task.path(page));
    let queued = case
        .queued
        .iter()
        .filter(|item| !case.awaits_approval(&Task::review(item)))
        .map(|item| {
            let measure = words::measure(Term::<Measure>::from_wire(item.measure));
            (msg!(ui_waiting_review, measure), link(Task::review(item)))
        });
    let approvals = case.approvals.iter().map(|approval| {
        (
            action::awaiting(staff, approval),
            link(Task::Approval(approval.id)),
        )
    });
    queued.chain(approvals).collect()
}

/// How a request ended, when, and who rejected it for what reason.
fn unapproved(staff: &Staff, entry: &AuditEntry) -> Message {
    let details = [
        Some(words::act(&entry.act, entry.withdrawn)),
        time(entry.at).map(|at| Message::verbatim(staff.locale.time(at))),
        (!entry.person.is_empty()).then(|| Message::verbatim(&entry.person)),
        (entry.why != NO_REASON).then(|| msg!(ui_quote, text = entry.why)),
    ];
    let details = words::details(details).expect("the first detail is always present");
    msg!(
        ui_request_unapproved,
        action = msg!(ui_change_act, act = entry.requested),
        details
    )
}

/// The actions on the whole person that the roles allow.
fn tasks(staff: &Staff, subject: &Subject, case: &Case, page: &str) -> Vec<(&'static str, String)> {
    let has = |kind| case.account.local.iter().any(|action| action.kind == kind);
    let has_own_marker = case.open_flags().iter().any(|it| {
        it.flag.issuer == staff.source.member
            && it.flag.reason == interlock_client::Reason::IdentityTheftVictim
    });
    let tasks = [
        (Task::Exempt, true),
        (Task::EndExemption, has(ActKind::Exemption)),
        (Task::Override, true),
        (Task::EndOverride, has(ActKind::Override)),
        (Task::EndConfirmation, has(ActKind::Confirmation)),
        (Task::EndRefusal, has(ActKind::Refusal)),
        // A marker on a phone would not stop a thief who uses the document with another one.
        (Task::Protect, subject.shared_type().is_none()),
        (Task::VerifyIdentity, case.identity_check_helps),
        (Task::EndProtection, has_own_marker),
        // A counter does not tell beforehand whether there is anything to dispute.
        (
            Task::DisputeActivity(None),
            staff.uses_counter || !case.disputable_activities.is_empty(),
        ),
        (
            Task::DisputeIdentifier,
            staff.uses_counter && subject.shared_type().is_none(),
        ),
    ];
    let links = tasks
        .into_iter()
        .filter(|(task, applies)| *applies && staff.may(&[task.role()]))
        .map(|(task, _)| (task.code(), task.path(page)));
    links.chain(entry::links(staff, case, page)).collect()
}

impl BorrowerPage<'_> {
    fn letter_tag(&self) -> String {
        msg!(ui_language_tag).text(self.letter)
    }

    fn letter_title(&self) -> String {
        msg!(ui_letter_title).text(self.letter)
    }

    /// The lines above a printed letter. The clerk writes in the name, which Interlock never has.
    fn letter_head(&self) -> [String; 3] {
        let locale = Locale {
            language: self.letter,
            ..self.staff.locale.clone()
        };
        let at = self.case.account.at.unwrap_or(self.staff.source.as_of);
        // The time leads to the entry in the look-up log.
        let time = locale.format(at, &Message::verbatim("%Y%m%d-%H%M%S"));
        let tag = self
            .case
            .account
            .decision
            .subject
            .get(..6)
            .unwrap_or_default()
            .to_uppercase();
        [
            msg!(ui_letter_reference, reference = format!("{time}-{tag}")),
            msg!(ui_letter_date, date = locale.date(at)),
            msg!(ui_letter_addressee, subject = self.subject.label),
        ]
        .map(|line| line.text(self.letter))
    }

    /// Whether the letter would clear a person of whom only a phone, card or device is known.
    fn needs_document(&self) -> bool {
        let account = &self.case.account;
        // The node gives attributes exactly if it knows a document.
        account.decision.attributes.is_none()
            && account.borrower.reported_measure.is_none()
            && (account.decision.apply == Measure::None
                || account.decision.apply == Measure::Observe)
    }

    /// A letter from a degraded node, or one that misses some of the person's tags, may be wrong.
    fn is_letter_reliable(&self) -> bool {
        let notice = &self.case.notice;
        notice.warning.is_empty() && notice.readiness.as_ref().is_some_and(|it| it.ready)
    }
}
