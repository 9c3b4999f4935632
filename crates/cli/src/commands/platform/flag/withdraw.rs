//! `interlock flag withdraw`.

use clap::{ArgGroup, Args};
use interlock_admin::exit::{Exit, Failure};
use interlock_client::view::FlagView;
use interlock_client::{Borrower, Client};
use interlock_record::{Reason, StatementId, WithdrawCause};
use interlock_wire::v1;
use itertools::Itertools as _;

use crate::client::{BorrowerArgs, OptionalPersonArgs, RecordRef, WriteArgs};
use crate::output::Output;
use crate::term::{term, wire};

/// Withdraw one of this member's flags or cures, so that it no longer counts.
///
/// Identify it by id, or by its reason together with the borrower, the case number or both.
#[derive(Debug, Args)]
#[command(
    group(ArgGroup::new("which").args(["statement", "reason"]).required(true)),
    after_help = "\
Example:
  interlock flag withdraw 5d41402abc4b --cause ERROR
  interlock flag withdraw --id-number 11010519491231002X --reason OVERDUE --cause REPAID"
)]
pub(crate) struct Withdraw {
    /// The id of the flag or cure, or its first 12 digits.
    statement: Option<RecordRef>,
    #[command(flatten)]
    subject: BorrowerArgs,
    /// The reason the flag was raised for.
    #[arg(long, ignore_case = true, value_parser = term::<Reason>())]
    reason: Option<Reason>,
    /// The case number the flag was raised with.
    #[arg(long, value_name = "TEXT", requires = "reason")]
    case_ref: Option<String>,
    /// Also withdraw the case's earlier flags, which later ones replaced. Use with --cause ERROR.
    #[arg(long, requires = "case_ref")]
    all: bool,
    /// Why it is withdrawn.
    #[arg(long, ignore_case = true, value_parser = term::<WithdrawCause>())]
    cause: WithdrawCause,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    write: WriteArgs,
}

impl Withdraw {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (by, why) = self.person.fields(&self.write.node).await?;
        let statements = match (&self.statement, self.reason) {
            (Some(statement), _) => vec![statement.id(&self.write.node).await?.0.to_vec()],
            (None, Some(reason)) => self.live_flags(reason).await?,
            (None, None) => return Err(Failure::usage("expected a flag, or a reason").into()),
        };
        let key = self.write.key()?;
        let mut exit = Exit::Done;
        for (statement, number) in statements.into_iter().zip(1..) {
            let request = v1::WithdrawRequest {
                statement,
                cause: wire(self.cause),
                idempotency_key: if number == 1 {
                    key.clone()
                } else {
                    format!("{key}-{number}")
                },
                by: by.clone(),
                why: why.clone(),
            };
            exit = self
                .write
                .publish_as(output, request, Client::withdraw)
                .await?;
        }
        Ok(exit)
    }

    /// The live flag of this member that was raised for the reason, and a later one that the breaker holds.
    async fn live_flags(&self, reason: Reason) -> anyhow::Result<Vec<Vec<u8>>> {
        let named = self.subject.optional()?;
        if named.is_none() && self.case_ref.is_none() {
            return Err(Failure::usage("expected one borrower, or a --case-ref").into());
        }

        let (subject, borrower) = named.map_or_default(|it| Borrower::from(it).into_fields());
        let mut request = v1::GetFlagsRequest {
            subject,
            borrower,
            case_ref: self.case_ref.clone().unwrap_or_default(),
            live_only: !self.all,
            ..Default::default()
        };

        let node = self.write.connect().await?;
        let for_reason = async |request: &v1::GetFlagsRequest| {
            let mut flags = node.find_flags(request.clone()).await?;
            flags.retain(|flag| flag.reason == reason);
            Ok::<_, Failure>(flags)
        };
        let mut flags = for_reason(&request).await?;
        if flags.is_empty() {
            // Withdrawn before: the node says so, or gives the answer that the earlier call got.
            request.live_only = false;
            flags = for_reason(&request).await?;
            flags.truncate(1);
        }

        let message = match &flags[..] {
            [] => format!("this member has raised no such flag for {reason}"),
            _ if flags.iter().map(|flag| &flag.case_ref).all_equal() => {
                let id = |flag: &FlagView| Ok(flag.statement.parse::<StatementId>()?.0.to_vec());
                return flags.iter().map(id).collect();
            }
            several => {
                let mut listed = several.iter().map(|flag| {
                    format!(
                        "{} ({}, case {:?})",
                        flag.statement, flag.severity, flag.case_ref
                    )
                });
                format!(
                    "several flags are live: name one, or its --case-ref: {}",
                    listed.join(", ")
                )
            }
        };
        Err(Failure::new(Exit::Refused, message).into())
    }
}
