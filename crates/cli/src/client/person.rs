//! Who does something and why.

use clap::Args;
use interlock_admin::connection::has_token;
use interlock_admin::exit::Failure;
use interlock_client::{Client, Error, v1};

use super::NodeArgs;

/// Who does it and why: both go into the node's audit log.
#[derive(Debug, Clone, Args)]
pub(crate) struct PersonArgs {
    /// The person taking this action. Required unless the token names a person.
    #[arg(
        long,
        value_name = "NAME",
        env = "INTERLOCK_BY",
        help_heading = "Audit"
    )]
    by: Option<String>,
    /// The reason. Never include a borrower's identifier: the text is stored permanently.
    #[arg(long, value_name = "TEXT", help_heading = "Audit")]
    why: String,
}

impl PersonArgs {
    /// `by` and `why`, as requests have them.
    ///
    /// # Errors
    /// [`Failure`] when neither `--by` nor the token names a person.
    pub(crate) async fn fields(&self, node: &NodeArgs) -> Result<(String, String), Failure> {
        Ok((author(self.by.as_deref(), node).await?, self.why.clone()))
    }
}

/// The same where it may be left out.
#[derive(Debug, Clone, Args)]
pub(crate) struct OptionalPersonArgs {
    /// The person taking this action, for the node's audit log. Required with --why, unless the
    /// token names a person.
    #[arg(long, value_name = "NAME", requires = "why", help_heading = "Audit")]
    by: Option<String>,
    /// The reason. Never include a borrower's identifier: the text is stored permanently.
    #[arg(long, value_name = "TEXT", help_heading = "Audit")]
    why: Option<String>,
}

impl OptionalPersonArgs {
    /// As [`PersonArgs::fields`]; both are empty without `--why`.
    ///
    /// # Errors
    /// As there.
    pub(crate) async fn fields(&self, node: &NodeArgs) -> Result<(String, String), Failure> {
        let Some(why) = &self.why else {
            return Ok((String::new(), String::new()));
        };
        Ok((author(self.by.as_deref(), node).await?, why.clone()))
    }
}

/// A request's `by`. It is empty if the node takes the person from the token.
async fn author(by: Option<&str>, node: &NodeArgs) -> Result<String, Failure> {
    if let Some(by) = by {
        return Ok(by.to_owned());
    }
    if has_token() && is_person(&node.connect().await?).await? {
        return Ok(String::new());
    }
    Err(Failure::usage(
        "--why needs --by <NAME>, unless you use a token that names a person",
    ))
}

/// Whether the caller's token names a person.
async fn is_person(node: &Client) -> Result<bool, Error> {
    let caller = node.call(&v1::GetCallerRequest {}).await?;
    Ok(caller.token.is_some_and(|it| !it.person.is_empty()))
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
        self.why.is_none() && is_person(node).await.unwrap_or(false)
    }

    /// A client that sends the reason with each call.
    pub(crate) fn attach(&self, node: &Client) -> Client {
        node.with_reason(self.why.as_deref().unwrap_or_default())
    }
}
