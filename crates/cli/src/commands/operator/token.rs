//! `interlock token`: who may call a node's API.

use std::fmt;

use anyhow::Result;
use clap::builder::NonEmptyStringValueParser;
use clap::{ArgGroup, Args, Subcommand, ValueEnum};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::times::{LocalTime, Moment, time};
use interlock_admin::token::{is_for_staff, role_names};
use interlock_admin::wording::or_dash;
use interlock_client::Client;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::consent::Consent;
use crate::exit::say;
use crate::output::Output;
use crate::screen;
use crate::table::Table;
use crate::times::{self, TypedTime};
use crate::view::timestamp;

/// What can be done about tokens.
#[derive(Debug, Subcommand)]
pub(crate) enum TokenCommand {
    Create(Create),
    List(List),
    Mark(Mark),
    Revoke(Revoke),
}

/// What the holder of a token may do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Role {
    /// Look up borrowers and explain decisions.
    Lookup,
    /// Follow decisions.
    Watch,
    /// Raise, list and withdraw flags; report cures and receipts.
    Flag,
    /// Open and resolve disputes.
    Dispute,
    /// Confirm, refuse, exempt and override.
    Review,
    /// Charters, held records, erasures.
    Govern,
    /// Status, journal, backups.
    Operate,
    /// Check applications, and record applications and loans.
    Apply,
    /// Export proofs that name the lenders where a person has applied.
    Disclose,
    /// Read the audit and look-up logs, and change nothing.
    Audit,
    /// Protect victims of identity theft.
    Protect,
}

impl From<Role> for v1::Role {
    fn from(role: Role) -> Self {
        match role {
            Role::Lookup => Self::Lookup,
            Role::Watch => Self::Watch,
            Role::Flag => Self::Flag,
            Role::Dispute => Self::Dispute,
            Role::Review => Self::Review,
            Role::Govern => Self::Govern,
            Role::Operate => Self::Operate,
            Role::Apply => Self::Apply,
            Role::Disclose => Self::Disclose,
            Role::Audit => Self::Audit,
            Role::Protect => Self::Protect,
        }
    }
}

// Who holds a token.
#[derive(Debug, Args)]
struct Holder {
    /// Mark the token as a backend's.
    #[arg(long, conflicts_with = "person")]
    backend: bool,
    /// Mark the token as this person's. Use the same name for all of a person's tokens, and with
    /// single sign-on their account name.
    #[arg(long, value_name = "NAME", value_parser = NonEmptyStringValueParser::new())]
    person: Option<String>,
}

/// Create an API token. It is shown only once.
///
/// Only the node's system user can create tokens, over the node's Unix socket. Pass --backend or
/// --person, unless four eyes is off.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock token create --name loans --backend --role lookup,flag --until 90d --rate 500 \\
      --node unix:/run/interlock/interlock.sock
  INTERLOCK_TOKEN=ilk_... interlock lookup --node http://127.0.0.1:7200 --device dev-7 \\
      --purpose application --consent K-7")]
pub(crate) struct Create {
    /// The token's name, as shown in the audit log.
    #[arg(long)]
    name: String,
    /// Roles to grant, separated by commas.
    #[arg(long, value_delimiter = ',', required = true)]
    role: Vec<Role>,
    #[command(flatten)]
    holder: Holder,
    /// Expiry time, such as 90d (from now) or 2027-06-30 (end of day). Default: valid until
    /// revoked.
    #[arg(long = "until", value_name = "TIME", value_parser = times::until)]
    expires: Option<TypedTime>,
    /// Maximum calls per second. Default: unlimited.
    #[arg(long, value_name = "CALLS", value_parser = clap::value_parser!(u32).range(1..))]
    rate: Option<u32>,
    /// Maximum open streams. Default: unlimited.
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    streams: Option<u32>,
    #[command(flatten)]
    node: NodeArgs,
}

/// List tokens, without their secrets.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock token list --node unix:/run/interlock/interlock.sock")]
pub(crate) struct List {
    #[command(flatten)]
    node: NodeArgs,
}

/// Mark an existing token as a backend's or a person's.
///
/// The token keeps its secret and its open streams. An earlier mark is replaced.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("mark").args(["backend", "person"]).required(true)))]
#[command(after_help = "\
Example:
  interlock token mark loans --backend --node unix:/run/interlock/interlock.sock")]
pub(crate) struct Mark {
    /// The token's name.
    name: String,
    #[command(flatten)]
    holder: Holder,
    #[command(flatten)]
    node: NodeArgs,
}

/// Revoke a token immediately and close its open streams.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock token revoke loans --node unix:/run/interlock/interlock.sock")]
pub(crate) struct Revoke {
    /// The token's name.
    name: String,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    node: NodeArgs,
}

impl TokenCommand {
    pub(crate) async fn run(self, output: &mut Output) -> Result<Exit> {
        match self {
            Self::Create(create) => create.run(output).await,
            Self::List(list) => list.run(output).await,
            Self::Mark(mark) => mark.run(output).await,
            Self::Revoke(revoke) => revoke.run(output).await,
        }
    }
}

impl Create {
    async fn run(self, output: &mut Output) -> Result<Exit> {
        let expires_at = times::at(self.expires, &self.node).await?.map(Moment::time);
        let request = v1::CreateTokenRequest {
            name: self.name,
            roles: self
                .role
                .into_iter()
                .map(|role| v1::Role::from(role).into())
                .collect(),
            expires_at: expires_at.map(timestamp),
            calls_per_second: self.rate.unwrap_or_default(),
            streams: self.streams.unwrap_or_default(),
            backend: self.holder.backend,
            person: self.holder.person.unwrap_or_default(),
        };

        let node = self.node.connect().await?;
        let v1::CreateTokenResponse { token, text } = node.call(&request).await?;
        let token = token.ok_or_else(|| Failure::new(Exit::Failed, "the node gave no token"))?;

        warn_of_second_identity(&node, &token).await;
        let created = NewToken {
            text,
            token: token.into(),
        };
        output.result_as(&created, &created.text)?;
        let ends = expires_at.map_or_default(|at| format!("; it ends at {}", LocalTime(at)));
        say(&format!(
            "this token is shown once: the node keeps only its hash{ends}"
        ));
        Ok(Exit::Done)
    }
}

/// The node does not know the provider's accounts, so it cannot check the name itself.
async fn warn_of_second_identity(node: &Client, token: &v1::Token) {
    if is_for_staff(token)
        && node
            .call(&v1::GetCallerRequest {})
            .await
            .is_ok_and(|it| it.four_eyes)
    {
        say(
            "warning: if this token's holder also uses single sign-on, --person must be exactly their account name. Otherwise they count as two people, and can approve their own requests",
        );
    }
}

impl List {
    async fn run(self, output: &mut Output) -> Result<Exit> {
        let node = self.node.connect().await?;
        output.finish(&Tokens {
            tokens: tokens(&node).await?,
        })
    }
}

async fn tokens(node: &Client) -> Result<Vec<TokenView>, Failure> {
    let listed = node.call(&v1::ListTokensRequest {});
    Ok(listed.await?.tokens.into_iter().map(Into::into).collect())
}

impl Mark {
    async fn run(self, output: &mut Output) -> Result<Exit> {
        let Holder { backend, person } = self.holder;
        let request = v1::MarkTokenRequest {
            name: self.name,
            backend,
            person: person.unwrap_or_default(),
        };
        let node = self.node.connect().await?;
        let marked = node.call(&request).await?;
        if let Some(token) = &marked.token {
            warn_of_second_identity(&node, token).await;
        }
        output.finish(&Tokens {
            tokens: marked.token.into_iter().map(Into::into).collect(),
        })
    }
}

impl Revoke {
    async fn run(self, output: &mut Output) -> Result<Exit> {
        let node = self.node.connect().await?;
        if self.consent.is_asked() {
            let tokens = tokens(&node).await?.into_iter();
            let tokens = tokens.filter(|token| token.name == self.name).collect();
            let preview = Tokens { tokens };
            self.consent
                .ask(format!("{preview}\nWhoever has this token loses access."))
                .await?;
        }
        let revoked = node
            .call(&v1::RevokeTokenRequest { name: self.name })
            .await?;
        let revoked = TokenView::from(revoked.token.unwrap_or_default());
        let text = format!("the token {} has ended", revoked.name);
        output.finish_as(&Revoked { revoked }, text)
    }
}

#[derive(Debug, Serialize)]
struct TokenView {
    name: String,
    id: String,
    roles: Vec<String>,
    created_at: Option<LocalTime>,
    expires_at: Option<LocalTime>,
    /// 0: any number.
    calls_per_second: u32,
    /// 0: any number.
    streams: u32,
    backend: bool,
    person: Option<String>,
}

impl From<v1::Token> for TokenView {
    fn from(token: v1::Token) -> Self {
        Self {
            roles: role_names(&token),
            created_at: time(token.created_at),
            expires_at: time(token.expires_at),
            calls_per_second: token.calls_per_second,
            streams: token.streams,
            backend: token.backend,
            person: Some(token.person).filter(|name| !name.is_empty()),
            name: token.name,
            id: token.id,
        }
    }
}

impl TokenView {
    /// At a terminal the list of all roles would take a line of its own.
    fn shown_roles(&self) -> String {
        let has_all = self.roles.len() == Role::value_variants().len();
        if has_all && screen::is_for_people() {
            "all".to_owned()
        } else {
            self.roles.join(",")
        }
    }
}

#[derive(Debug, Serialize)]
struct NewToken {
    /// What its holder sends.
    text: String,
    token: TokenView,
}

#[derive(Debug, Serialize)]
struct Tokens {
    tokens: Vec<TokenView>,
}

impl fmt::Display for Tokens {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.tokens.is_empty() {
            return write!(f, "no tokens");
        }

        let titles = [
            "NAME",
            "ID",
            "ROLES",
            "CREATED",
            "EXPIRES",
            "CALLS A SECOND",
            "STREAMS",
            "HOLDER",
        ];
        let mut table = Table::new(&titles).right(&["CALLS A SECOND", "STREAMS"]);
        let limit = |limit: u32| {
            if limit == 0 {
                "any".to_owned()
            } else {
                limit.to_string()
            }
        };

        for token in &self.tokens {
            table.row([
                token.name.clone(),
                token.id.clone(),
                token.shown_roles(),
                or_dash(token.created_at),
                or_dash(token.expires_at),
                limit(token.calls_per_second),
                limit(token.streams),
                if token.backend {
                    "(backend)".to_owned()
                } else {
                    or_dash(token.person.as_ref())
                },
            ]);
        }
        write!(f, "{table}")
    }
}

#[derive(Debug, Serialize)]
struct Revoked {
    revoked: TokenView,
}
