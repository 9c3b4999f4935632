//! Manual actions on one borrower: `interlock review confirm`, `refuse`, `exempt`, `override` and `lift`.

use anyhow::Result;
use clap::{Args, ValueEnum};
use interlock_admin::exit::Exit;
use interlock_client::view::ActView;
use interlock_client::{Borrower, Client, Error, random_key};
use interlock_record::Measure;
use interlock_wire::{timestamp, v1};
use prost_types::Timestamp;

use crate::client::{BorrowerArgs, NodeArgs, PersonArgs, warn_of_gap};
use crate::output::Output;
use crate::term::{term, wire};
use crate::times::{self, Told as _, TypedTime};
use crate::view::Render;

/// The options of `confirm` and `refuse`.
#[derive(Debug, Args)]
pub(crate) struct Answer {
    /// The measure to apply.
    #[arg(long, ignore_case = true, value_parser = term::<Measure>())]
    measure: Measure,
    /// When the measure was announced, as shown by `review list`. Guards against answering a
    /// different proposal.
    #[arg(long, value_name = "TIME", value_parser = times::since)]
    since: Option<TypedTime>,
    #[command(flatten)]
    act: ActArgs,
}

/// Limit the measure for a borrower until a date, at this member only.
///
/// Until then, no measure more severe than --greatest is applied, regardless of the decision.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review exempt --id-number 11010519491231002X --greatest REVIEW --until 2027-05-31 \\
      --by li.na --why 'case C-2041: identity theft reported to the police'")]
pub(crate) struct Exempt {
    /// The most severe measure that may be applied.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    greatest: Measure,
    #[command(flatten)]
    action: TemporaryAction,
}

/// Set the measure for a borrower until a date, at this member only.
///
/// Until then, this measure is applied regardless of the decision. The maximum is LOCK: CLOSE can
/// only be confirmed (`interlock review confirm`).
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review override --device dev-7 --measure NONE --until 30d \\
      --by li.na --why 'case C-2041: wrong person, flags are being withdrawn'")]
pub(crate) struct Override {
    /// The measure to apply.
    #[arg(long, ignore_case = true, value_parser = term::<Measure>())]
    measure: Measure,
    #[command(flatten)]
    action: TemporaryAction,
}

/// Lift an exemption, override, confirmation or refusal early.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock review lift exemption --id-number 11010519491231002X --by li.na --why 'case C-2041 is closed'")]
pub(crate) struct Lift {
    /// What to lift. For confirmations, all of the borrower's are lifted.
    kind: Kind,
    #[command(flatten)]
    act: ActArgs,
}

/// The numbers are those on the wire.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum Kind {
    Exemption = v1::ActKind::Exemption as isize,
    Override = v1::ActKind::Override as isize,
    Confirmation = v1::ActKind::Confirmation as isize,
    Refusal = v1::ActKind::Refusal as isize,
}

/// The options of an action that ends by itself.
#[derive(Debug, Args)]
struct TemporaryAction {
    /// End time: 30d (from now), 2027-06-30 (end of day), "2027-06-30 18:30" or an exact time.
    #[arg(long, value_name = "TIME", value_parser = times::until)]
    until: TypedTime,
    #[command(flatten)]
    act: ActArgs,
}

/// The options of every action.
#[derive(Debug, Args)]
struct ActArgs {
    #[command(flatten)]
    subject: BorrowerArgs,
    #[command(flatten)]
    person: PersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

/// The fields of every action's request.
struct ActFields {
    /// The subject's tag, unless `borrower` is set.
    subject: Vec<u8>,
    borrower: Option<v1::Borrower>,
    by: String,
    why: String,
    idempotency_key: String,
}

impl Answer {
    pub(super) async fn confirm(self, output: &mut Output) -> Result<Exit> {
        let since = self.since().await?;
        let request = |ActFields {
                           subject,
                           borrower,
                           by,
                           why,
                           idempotency_key,
                       }| v1::ConfirmRequest {
            subject,
            borrower,
            measure: wire(self.measure),
            since,
            by,
            why,
            idempotency_key,
            if_unchanged_since: None,
        };
        self.act.send(output, request, Client::confirm).await
    }

    pub(super) async fn refuse(self, output: &mut Output) -> Result<Exit> {
        let since = self.since().await?;
        let request = |ActFields {
                           subject,
                           borrower,
                           by,
                           why,
                           idempotency_key,
                       }| v1::RefuseRequest {
            subject,
            borrower,
            measure: wire(self.measure),
            since,
            by,
            why,
            idempotency_key,
            if_unchanged_since: None,
        };
        self.act.send(output, request, Client::refuse).await
    }

    async fn since(&self) -> Result<Option<Timestamp>> {
        let since = times::at(self.since, &self.act.node).await?;
        Ok(since.map(|it| timestamp(it.time())))
    }
}

impl Exempt {
    pub(super) async fn run(self, output: &mut Output) -> Result<Exit> {
        let until = self.action.until().await?;
        let request = |ActFields {
                           subject,
                           borrower,
                           by,
                           why,
                           idempotency_key,
                       }| v1::ExemptRequest {
            subject,
            borrower,
            greatest: wire(self.greatest),
            until,
            by,
            why,
            idempotency_key,
            if_unchanged_since: None,
        };
        self.action.act.send(output, request, Client::exempt).await
    }
}

impl Override {
    pub(super) async fn run(self, output: &mut Output) -> Result<Exit> {
        let until = self.action.until().await?;
        let request = |ActFields {
                           subject,
                           borrower,
                           by,
                           why,
                           idempotency_key,
                       }| v1::OverrideRequest {
            subject,
            borrower,
            measure: wire(self.measure),
            until,
            by,
            why,
            idempotency_key,
            if_unchanged_since: None,
        };
        self.action
            .act
            .send(output, request, Client::override_measure)
            .await
    }
}

impl Lift {
    pub(super) async fn run(self, output: &mut Output) -> Result<Exit> {
        let request = |ActFields {
                           subject,
                           borrower,
                           by,
                           why,
                           idempotency_key,
                       }| v1::LiftRequest {
            subject,
            borrower,
            kind: self.kind as i32,
            by,
            why,
            idempotency_key,
            if_unchanged_since: None,
        };
        self.act.send(output, request, Client::lift).await
    }
}

impl TemporaryAction {
    async fn until(&self) -> Result<Option<Timestamp>> {
        let until = self.until.at(&self.act.node).await?;
        Ok(Some(timestamp(until.told("--until"))))
    }
}

impl ActArgs {
    /// Takes the action, and shows what holds afterwards.
    async fn send<Q>(
        &self,
        output: &mut Output,
        request: impl FnOnce(ActFields) -> Q,
        call: impl AsyncFn(&Client, Q) -> Result<ActView, Error>,
    ) -> Result<Exit> {
        let (subject, borrower) = Borrower::from(self.subject.required()?).into_tag_fields();
        let (by, why) = self.person.fields(&self.node).await?;
        let node = self.node.connect().await?;
        let fields = ActFields {
            subject,
            borrower,
            by,
            why,
            idempotency_key: random_key()?,
        };
        let done = Box::pin(call(&node, request(fields))).await?;
        warn_of_gap([&done.decision]);
        output.finish(&done.shown())
    }
}
