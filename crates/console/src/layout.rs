//! The frame around every page: navigation, the node's state, and the result of the last action.

use std::sync::Mutex;

use askama::Template;
use axum::response::{Html, IntoResponse as _, Redirect, Response};
use interlock_client::v1::Role;
use interlock_i18n::{Language, Message, msg};

use crate::session::lock;
use crate::staff::Staff;
use crate::{assets, filters, sign_in};

/// The roles that work on cases. For other roles, the work list has only their own requests.
pub(crate) const CASE_ROLES: &[Role] = &[Role::Review, Role::Dispute];

/// An entry of the navigation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Section {
    /// For pages that belong to none.
    None,
    Today,
    Borrower,
    Work,
    Import,
    Consortium,
    Policy,
    Reports,
}

impl Section {
    const ALL: [Self; 7] = [
        Self::Today,
        Self::Borrower,
        Self::Work,
        Self::Import,
        Self::Consortium,
        Self::Policy,
        Self::Reports,
    ];

    /// The roles of which a person needs one. Empty: it is open to everybody.
    pub(crate) const fn roles(self) -> &'static [Role] {
        match self {
            Self::None | Self::Today => &[],
            Self::Borrower => &[Role::Lookup, Role::Review],
            Self::Work => &[
                Role::Review,
                Role::Dispute,
                Role::Protect,
                Role::Watch,
                Role::Apply,
                Role::Govern,
            ],
            Self::Import => &[Role::Flag, Role::Watch, Role::Apply],
            Self::Consortium => &[Role::Operate, Role::Govern],
            Self::Policy => &[Role::Audit, Role::Govern, Role::Operate],
            Self::Reports => &[Role::Audit, Role::Watch, Role::Flag],
        }
    }

    pub(crate) const fn path(self) -> &'static str {
        match self {
            Self::None | Self::Today => "/",
            Self::Borrower => "/borrower",
            Self::Work => "/work",
            Self::Import => "/import",
            Self::Consortium => "/consortium",
            Self::Policy => "/policy",
            Self::Reports => "/reports",
        }
    }

    pub(crate) fn title(self) -> Message {
        match self {
            Self::None | Self::Today => msg!(ui_nav_today),
            Self::Borrower => msg!(ui_nav_borrower),
            Self::Work => msg!(ui_nav_work),
            Self::Import => msg!(ui_nav_import),
            Self::Consortium => msg!(ui_nav_consortium),
            Self::Policy => msg!(ui_nav_policy),
            Self::Reports => msg!(ui_nav_reports),
        }
    }
}

/// How a notice looks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tone {
    Done,
    Warning,
    /// A warning on a form that was not carried out. The page's script fills the form in again.
    Refused,
}

/// The notice for the session's next page.
#[derive(Default)]
struct Flash(Mutex<Option<(Tone, Message)>>);

#[derive(Template)]
#[template(path = "layout.html")]
struct Layout<'a> {
    staff: &'a Staff,
    language: Language,
    current: Section,
    sections: Vec<Section>,
    title: &'a Message,
    status: Status<'a>,
    flash: Option<(Tone, Message)>,
    body: String,
}

/// The banners about the node's state.
#[derive(Template)]
#[template(path = "status.html")]
pub(crate) struct Status<'a> {
    pub staff: &'a Staff,
}

impl Layout<'_> {
    /// Where the page can be opened again. For the answer to a form, that is the form.
    fn path(&self) -> &str {
        let path = self.staff.path.as_ref().or(self.staff.form_path.as_ref());
        path.map_or(self.current.path(), |it| sign_in::local_path(it))
    }

    /// Where the page's script goes when the session ends.
    fn sign_in_path(&self) -> String {
        sign_in::after_end(self.path())
    }
}

impl Staff {
    /// Whether the person works on cases, or can make requests that wait for a second person.
    pub(crate) fn has_work_list(&self) -> bool {
        self.may(if self.four_eyes {
            Section::Work.roles()
        } else {
            CASE_ROLES
        })
    }

    /// A whole page. `body` has the `h1`.
    pub(crate) fn page(&self, section: Section, title: &Message, body: &impl Template) -> Response {
        let is_open = |section: &Section| match section {
            Section::Work => self.has_work_list(),
            _ => section.roles().is_empty() || self.may(section.roles()),
        };
        let layout = Layout {
            staff: self,
            language: self.locale.language,
            current: section,
            sections: Section::ALL.into_iter().filter(is_open).collect(),
            title,
            status: Status { staff: self },
            flash: lock(&self.session.state::<Flash>().0).take(),
            body: self.locale.render(body),
        };
        self.fragment(&layout)
    }

    /// A page that has the title of its section.
    pub(crate) fn section_page(&self, section: Section, body: &impl Template) -> Response {
        self.page(section, &section.title(), body)
    }

    /// A part of a page, for a live region.
    pub(crate) fn fragment(&self, body: &impl Template) -> Response {
        Html(self.locale.render(body)).into_response()
    }

    /// Goes to another page, which shows `notice` once.
    pub(crate) fn redirect(&self, path: &str, tone: Tone, notice: Message) -> Response {
        *lock(&self.session.state::<Flash>().0) = Some((tone, notice));
        see(path)
    }
}

/// Goes to another page.
pub(crate) fn see(path: &str) -> Response {
    Redirect::to(path).into_response()
}
