//! `interlock loan records`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::wording::printable;
use interlock_client::view::{FlagView, Term, time};
use interlock_client::{ActivityKind, Time};
use interlock_record::hex;
use interlock_wire::v1;
use serde::Serialize;

use super::show::flag_state;
use crate::client::NodeArgs;
use crate::output::Output;
use crate::table::Table;
use crate::view::time_or_dash;

/// List the records that this member has shared about a loan, with their ids, oldest first.
///
/// These are its flags, including those that have ended or were replaced, and the activity by which
/// other members count it. `interlock dispute open` and `interlock flag withdraw` take the ids.
/// Exits with code 1 if there are none.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock loan records L-2041")]
pub(crate) struct Records {
    /// This platform's loan number.
    #[arg(value_parser = clap::builder::NonEmptyStringValueParser::new())]
    loan: String,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Found {
    loan: String,
    flags: Vec<FlagView>,
    activities: Vec<Activity>,
}

#[derive(Debug, Serialize)]
struct Activity {
    id: String,
    kind: Term<ActivityKind>,
    observed_at: Option<Time>,
    closed: bool,
    disproved: bool,
}

impl Records {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        let of_loan = v1::GetFlagsRequest {
            case_ref: self.loan.clone(),
            page_size: 1_000,
            ..Default::default()
        };
        let mut flags = node.find_flags(of_loan).await?;
        flags.sort_by_key(|it| (it.observed_at, it.time));

        let of_loan = v1::ListLoanActivityRequest {
            loan: self.loan.clone(),
        };
        let activities = node.call(&of_loan).await?.activities;
        let mut activities: Vec<Activity> = activities.into_iter().map(Into::into).collect();
        activities.sort_by_key(|it| it.observed_at);

        let found = Found {
            loan: self.loan,
            flags,
            activities,
        };
        output.result(&found)?;
        Ok(Exit::done_if(!found.is_empty()))
    }
}

impl From<v1::LoanActivity> for Activity {
    fn from(activity: v1::LoanActivity) -> Self {
        Self {
            id: hex(&activity.id),
            kind: Term::from_wire(activity.kind),
            observed_at: time(activity.observed_at),
            closed: activity.closed,
            disproved: activity.disproved,
        }
    }
}

impl Activity {
    const fn state(&self) -> &'static str {
        if self.closed {
            "CLOSED"
        } else if self.disproved {
            "ENDED_BY_DISPUTE"
        } else {
            "OPEN"
        }
    }
}

impl Found {
    fn is_empty(&self) -> bool {
        self.flags.is_empty() && self.activities.is_empty()
    }
}

impl fmt::Display for Found {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_empty() {
            return write!(f, "no record of loan {} was found", printable(&self.loan));
        }

        let mut table = Table::new(&["ID", "RECORD", "AS OF", "STATE", "IDENTIFIER"]);
        for activity in &self.activities {
            table.add(&[
                &activity.id,
                &format!("ACTIVITY {}", activity.kind),
                &time_or_dash(activity.observed_at),
                &activity.state(),
                &"-",
            ]);
        }
        for flag in &self.flags {
            let state = if flag.is_history() {
                "HISTORY"
            } else {
                flag_state(flag)
            };
            table.add(&[
                &flag.statement,
                &format!("{} {}", flag.reason, flag.severity),
                &time_or_dash(flag.observed_at),
                &state,
                &flag.id_type,
            ]);
        }
        write!(f, "{table}")
    }
}
