//! A place in the work list: its filters and page. It travels in the URL, from the list to an item and on to the next.

use axum::response::Response;
use interlock_i18n::msg;
use serde::{Deserialize, Serialize};

use super::PATH;
use crate::layout::Tone;
use crate::staff::Staff;

/// Defines the options of a filter. URLs have their codes in lower case.
macro_rules! options {
    ($(#[$doc:meta])* $name:ident { $($option:ident = $code:literal),+ $(,)? }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(rename_all = "lowercase")]
        pub(crate) enum $name {
            #[default]
            #[serde(alias = "")]
            All,
            $($option),+
        }

        impl $name {
            pub(crate) const OPTIONS: &'static [Self] = &[Self::All, $(Self::$option),+];

            /// Its variant in the catalogue.
            pub(crate) const fn code(self) -> &'static str {
                match self {
                    Self::All => "ALL",
                    $(Self::$option => $code),+
                }
            }
        }
    };
}

options! {
    /// What an item is.
    Kind {
        Disputes = "DISPUTES",
        Approvals = "APPROVALS",
        Remedies = "REMEDIES",
        Loans = "LOANS",
        Reviews = "REVIEWS",
        Tell = "TELL",
    }
}

options! {
    /// Whether an item is still to do, waits for somebody else, or needs nothing more.
    Stage { Open = "OPEN", Waiting = "WAITING", Closed = "CLOSED" }
}

options! {
    /// Whose items are listed. Disputes that other lenders must answer appear only under `Others`.
    Whose {
        Assigned = "ASSIGNED",
        Unassigned = "UNASSIGNED",
        Mine = "MINE",
        Customers = "CUSTOMERS",
        Others = "OTHERS",
    }
}

impl Whose {
    pub(super) const fn is_by_owner(self) -> bool {
        matches!(self, Self::Assigned | Self::Unassigned)
    }
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Position {
    /// `None` if a task was not opened from the list.
    pub kind: Option<Kind>,
    #[serde(skip_serializing_if = "is_default")]
    pub state: Stage,
    #[serde(skip_serializing_if = "is_default")]
    pub whose: Whose,
    /// The name of a proposed measure, or of a disputed flag's reason.
    #[serde(skip_serializing_if = "is_default")]
    pub only: String,
    /// The number of earlier pages.
    #[serde(skip_serializing_if = "is_default")]
    pub page: u16,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Position {
    pub(crate) fn start(kind: Kind) -> Self {
        Self {
            kind: Some(kind),
            ..Self::default()
        }
    }

    pub(super) fn or_kind(self, kind: Kind) -> Self {
        Self {
            kind: self.kind.or(Some(kind)),
            ..self
        }
    }

    pub(super) fn includes(&self, kind: Kind) -> bool {
        [Kind::All, kind].contains(&self.kind.unwrap_or_default())
    }

    pub(crate) fn path(&self) -> String {
        format!("{PATH}?{}", self.query())
    }

    /// Goes back to the list, because an item is no longer open.
    pub(crate) fn item_closed(&self, staff: &Staff) -> Response {
        staff.redirect(&self.path(), Tone::Warning, msg!(ui_action_closed))
    }

    pub(crate) fn list_path(&self) -> Option<String> {
        self.kind.map(|_| self.path())
    }

    pub(crate) fn next_path(&self) -> Option<String> {
        self.kind.map(|_| format!("{PATH}/next?{}", self.query()))
    }

    pub(crate) fn query(&self) -> String {
        serde_urlencoded::to_string(self).expect("all fields are text or numbers")
    }
}
