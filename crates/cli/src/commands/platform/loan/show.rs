//! `interlock loan show`.

use std::fmt;

use clap::Args;
use interlock_client::view::{FlagView, LoanStateView, LoanView, Standing};
use serde::Serialize;

use crate::client::NodeArgs;
use crate::exit::{Exit, Failure, say};
use crate::output::{Output, printable};
use crate::view::time_or_dash;

/// Show the stored state of loans.
///
/// Exits with code 1 if a loan was never reported, or its state has expired.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock loan show L-2041")]
pub(crate) struct Show {
    /// This platform's loan numbers.
    #[arg(value_name = "LOAN", required = true)]
    loans: Vec<String>,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Found {
    loans: Vec<LoanView>,
}

impl Show {
    pub(super) async fn run(mut self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        let loans = node.loans(self.loans.clone()).await.map_err(Failure::from)?;
        self.loans.retain(|number| loans.iter().all(|it| it.loan != *number));
        if output.is_json() || !loans.is_empty() {
            output.result(&Found { loans })?;
        }
        for number in &self.loans {
            say(&format!("no report on loan {} is stored", printable(number)));
        }
        Ok(if self.loans.is_empty() { Exit::Done } else { Exit::No })
    }
}

impl fmt::Display for Found {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, loan) in self.loans.iter().enumerate() {
            let gap = if index == 0 { "" } else { "\n\n" };
            writeln!(f, "{gap}loan          {}", printable(&loan.loan))?;
            writeln!(f, "status        {} as of {}", loan.status, time_or_dash(loan.as_of))?;
            if loan.days_overdue > 0 {
                writeln!(f, "days overdue  {}", loan.days_overdue)?;
            }
            writeln!(f, "applied       {}", loan.applied_measure)?;
            if let (Some(id_type), Some(tag)) = (loan.id_type, &loan.subject) {
                writeln!(f, "borrower      {id_type} {tag}")?;
            }
            writeln!(f, "flag          {}", loan.flag.as_ref().map_or("none".to_owned(), flag))?;
            let activity = if loan.running { "counted as a running loan" } else { "not counted" };
            writeln!(f, "activity      {activity}")?;
            writeln!(f, "reported      {}", time_or_dash(loan.reported_at))?;
            write!(f, "kept until    {}", time_or_dash(loan.expires_at))?;
            for (index, it) in loan.history.iter().enumerate() {
                write!(f, "\n{:<14}{}", if index == 0 { "history" } else { "" }, state(it))?;
            }
        }
        Ok(())
    }
}

fn state(state: &LoanStateView) -> String {
    let details = [
        Some(state.status.to_string()),
        (state.days_overdue > 0).then(|| format!("days overdue {}", state.days_overdue)),
        state.overdue_amount.as_ref().map(|it| format!("overdue amount {it}")),
        state.balance.as_ref().map(|it| format!("balance {it}")),
        state.buyer.as_ref().map(|it| format!("buyer {}", printable(it))),
    ];
    let details: Vec<_> = details.into_iter().flatten().collect();
    format!("{}  {}", time_or_dash(state.as_of), details.join(", "))
}

fn flag(flag: &FlagView) -> String {
    let state = match flag.standing {
        Standing::Counts if flag.cured == 0 => "CURED",
        Standing::Counts if flag.dispute_deadline.is_some() => "DISPUTED",
        standing => standing.name(),
    };
    format!("{}, {state}, {}", flag.severity, flag.statement)
}
