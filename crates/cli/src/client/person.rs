//! Who does something and why.

use clap::Args;
use interlock_client::{Client, v1};

/// Who does it and why: both go into the node's audit log.
#[derive(Debug, Clone, Args)]
pub(crate) struct PersonArgs {
    /// The person taking this action.
    #[arg(
        long,
        value_name = "NAME",
        env = "INTERLOCK_BY",
        help_heading = "Audit"
    )]
    pub by: String,
    /// The reason. Never include a borrower's identifier: the text is stored permanently.
    #[arg(long, value_name = "TEXT", help_heading = "Audit")]
    pub why: String,
}

/// The same where it may be left out.
#[derive(Debug, Clone, Args)]
pub(crate) struct OptionalPersonArgs {
    /// The person taking this action, for the node's audit log.
    #[arg(long, value_name = "NAME", requires = "why", help_heading = "Audit")]
    by: Option<String>,
    /// The reason. Never include a borrower's identifier: the text is stored permanently.
    #[arg(long, value_name = "TEXT", requires = "by", help_heading = "Audit")]
    why: Option<String>,
}

impl OptionalPersonArgs {
    /// As requests have it.
    pub(crate) fn into_fields(self) -> (String, String) {
        (self.by.unwrap_or_default(), self.why.unwrap_or_default())
    }
}

/// The reason for a write whose request has no field for it.
#[derive(Debug, Clone, Args)]
pub(crate) struct ReasonArgs {
    /// The reason, for the node's audit log. Never include a borrower's identifier: the text is
    /// stored permanently.
    #[arg(long, value_name = "TEXT", help_heading = "Audit")]
    why: Option<String>,
}

impl ReasonArgs {
    /// Whether the caller has a person's token, and gives no reason.
    pub(crate) async fn is_missing(&self, node: &Client) -> bool {
        if self.why.is_some() {
            return false;
        }
        let caller = node.call(&v1::GetCallerRequest {}).await;
        caller
            .ok()
            .and_then(|it| it.token)
            .is_some_and(|it| !it.person.is_empty())
    }

    /// A client that sends the reason with each call.
    pub(crate) fn attach(&self, node: &Client) -> Client {
        node.with_reason(self.why.as_deref().unwrap_or_default())
    }
}
