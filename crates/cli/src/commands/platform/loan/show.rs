//! `interlock loan show`.

use std::fmt;

use clap::Args;
use interlock_admin::exit::Exit;
use interlock_admin::times::LocalTime;
use interlock_admin::wording::printable;
use interlock_client::view::{FlagView, LoanStateView, LoanView, Standing};
use interlock_i18n::Language;
use interlock_wire::v1;
use itertools::Itertools as _;
use serde::Serialize;

use super::standing::{remedy_lines, state_lines};
use crate::client::NodeArgs;
use crate::exit::say;
use crate::output::Output;
use crate::screen;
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
    /// List every report. Otherwise a terminal shows the first and last of each period with the same
    /// status.
    #[arg(long)]
    all_reports: bool,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Serialize)]
struct Found {
    loans: Vec<LoanView>,
    /// The numbers of those whose new flag waits for the quota.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    waiting: Vec<String>,
    #[serde(skip)]
    in_periods: bool,
}

impl Show {
    pub(super) async fn run(mut self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        let request = v1::GetLoansRequest {
            loans: self.loans.clone(),
        };
        let loans = node.call(&request).await?.loans;
        let waiting = loans
            .iter()
            .filter(|it| it.flag_waits)
            .map(|it| it.loan.clone())
            .collect();
        let loans: Vec<LoanView> = loans.into_iter().map(Into::into).collect();
        self.loans
            .retain(|number| loans.iter().all(|it| it.loan != *number));
        if output.is_json() || !loans.is_empty() {
            let in_periods = screen::is_for_people() && !self.all_reports;
            output.result(&Found {
                loans,
                waiting,
                in_periods,
            })?;
        }
        for number in &self.loans {
            say(&format!(
                "no report on loan {} is stored",
                printable(number)
            ));
        }
        Ok(Exit::done_if(self.loans.is_empty()))
    }
}

impl fmt::Display for Found {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, loan) in self.loans.iter().enumerate() {
            let gap = if index == 0 { "" } else { "\n\n" };
            writeln!(f, "{gap}loan          {}", printable(&loan.loan))?;
            writeln!(
                f,
                "status        {} as of {}",
                loan.status,
                time_or_dash(loan.as_of)
            )?;
            if loan.days_overdue > 0 {
                writeln!(f, "days overdue  {}", loan.days_overdue)?;
            }
            writeln!(f, "applied       {}", loan.applied_measure)?;
            if let (Some(id_type), Some(tag)) = (loan.id_type, &loan.subject) {
                writeln!(f, "borrower      {id_type} {tag}")?;
            }

            writeln!(
                f,
                "flag          {}",
                loan.flag.as_ref().map_or("none".to_owned(), flag)
            )?;
            if self.waiting.contains(&loan.loan) {
                writeln!(f, "              a new flag waits for the quota")?;
            }

            let activity = if loan.running {
                "counted as a running loan"
            } else {
                "not counted"
            };
            write!(f, "activity      {activity}")?;
            if let Some(standing) = &loan.standing {
                write!(f, "{}{}", state_lines(standing), remedy_lines(standing))?;
            }
            if let Some(absence) = &loan.absence {
                let text = absence.explanation(|at| LocalTime(at).to_string());
                write!(f, "\nabsent        {}", text.text(Language::English))?;
            }
            writeln!(f, "\nreported      {}", time_or_dash(loan.reported_at))?;
            write!(f, "kept until    {}", time_or_dash(loan.expires_at))?;

            let history = if self.in_periods {
                periods(&loan.history)
            } else {
                loan.history.iter().map(state).collect()
            };
            for (index, line) in history.iter().enumerate() {
                write!(f, "\n{:<14}{line}", if index == 0 { "history" } else { "" })?;
            }
        }
        Ok(())
    }
}

/// The first and last report of each period. Fewer days overdue, as after a payment, begin a new period.
fn periods(history: &[LoanStateView]) -> Vec<String> {
    let periods = history.chunk_by(|earlier, later| {
        (earlier.status, &earlier.buyer) == (later.status, &later.buyer)
            && earlier.days_overdue <= later.days_overdue
    });
    let lines = periods.flat_map(|period| match period {
        [first, between @ .., last] if between.len() > 2 => {
            let omitted = format!("  ... {} more (--all-reports lists them)", between.len());
            vec![state(first), omitted, state(last)]
        }
        _ => period.iter().map(state).collect(),
    });
    lines.collect()
}

fn state(state: &LoanStateView) -> String {
    let details = [
        Some(state.status.to_string()),
        (state.days_overdue > 0).then(|| format!("days overdue {}", state.days_overdue)),
        state
            .overdue_amount
            .as_ref()
            .map(|it| format!("overdue amount {it}")),
        state.balance.as_ref().map(|it| format!("balance {it}")),
        state
            .buyer
            .as_ref()
            .map(|it| format!("buyer {}", printable(it))),
    ];
    let details = details.iter().flatten().join(", ");
    format!("{}  {details}", time_or_dash(state.as_of))
}

fn flag(flag: &FlagView) -> String {
    format!(
        "{}, {}, {}",
        flag.severity,
        flag_state(flag),
        flag.statement
    )
}

pub(super) fn flag_state(flag: &FlagView) -> &'static str {
    match flag.standing {
        Standing::Counts if flag.cured == 0 => "CURED",
        Standing::Counts if flag.dispute_deadline.is_some() => "DISPUTED",
        standing => standing.name(),
    }
}

#[cfg(test)]
mod tests {
    use interlock_client::view::LoanStatus;

    use super::*;

    #[test]
    fn daily_reports_are_shown_as_periods_that_a_payment_ends() {
        let history = [0]
            .into_iter()
            .chain(1..=700)
            .chain(5..=7)
            .map(|days_overdue| LoanStateView {
                as_of: None,
                status: if days_overdue == 0 {
                    LoanStatus::Current
                } else {
                    LoanStatus::Overdue
                },
                days_overdue,
                balance: None,
                overdue_amount: None,
                buyer: None,
            });
        let expected = [
            "-  CURRENT",
            "-  OVERDUE, days overdue 1",
            "  ... 698 more (--all-reports lists them)",
            "-  OVERDUE, days overdue 700",
            "-  OVERDUE, days overdue 5",
            "-  OVERDUE, days overdue 6",
            "-  OVERDUE, days overdue 7",
        ];
        assert_eq!(periods(&history.collect::<Vec<_>>()), expected);
    }
}
