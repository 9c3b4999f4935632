//! A place in a queue: its filters and page. It travels in the URL, from the list to an item and on to the next.

use serde::{Deserialize, Serialize};

use crate::problem::Problem;

/// The work lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Queue {
    Reviews,
    Disputes,
    Approvals,
    /// Active overrides and exemptions.
    Manual,
    /// Restricted customers.
    Restricted,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Position {
    /// `None` if a task was not opened from a queue.
    pub queue: Option<Queue>,
    /// The name of a measure or a reason.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub only: String,
    /// `customers` for reviews, and `others` for disputes.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub whose: String,
    /// The session's handle of the node's page token, which contains a tag.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub page: String,
}

impl Queue {
    pub(super) const ALL: [Self; 5] =
        [Self::Reviews, Self::Disputes, Self::Approvals, Self::Manual, Self::Restricted];

    pub(crate) const fn path(self) -> &'static str {
        match self {
            Self::Reviews => "/queues",
            Self::Disputes => "/queues/disputes",
            Self::Approvals => "/queues/approvals",
            Self::Manual => "/queues/manual",
            Self::Restricted => "/queues/restricted",
        }
    }

    /// Its variant in the catalogue.
    pub(crate) const fn code(self) -> &'static str {
        match self {
            Self::Reviews => "REVIEWS",
            Self::Disputes => "DISPUTES",
            Self::Approvals => "APPROVALS",
            Self::Manual => "MANUAL",
            Self::Restricted => "RESTRICTED",
        }
    }
}

impl Position {
    pub(crate) fn start(queue: Queue) -> Self {
        Self { queue: Some(queue), ..Self::default() }
    }

    pub(super) fn first_page(&self) -> Self {
        Self { page: String::new(), ..self.clone() }
    }

    pub(crate) fn list_path(&self) -> Option<String> {
        Some(format!("{}?{}", self.queue?.path(), self.query()))
    }

    pub(crate) fn next_path(&self) -> Option<String> {
        self.queue.map(|_| format!("/queues/next?{}", self.query()))
    }

    pub(super) fn query(&self) -> String {
        serde_urlencoded::to_string(self).expect("all fields are text")
    }

    /// The term that `only` names.
    pub(super) fn only<T: std::str::FromStr>(&self) -> Result<Option<T>, Problem> {
        let term = Some(&self.only).filter(|name| !name.is_empty());
        term.map(|name| name.parse().map_err(|_| Problem::NotFound)).transpose()
    }
}
