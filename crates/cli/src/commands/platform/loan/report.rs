//! `interlock loan report`.

use std::fmt;

use anyhow::{Context as _, Result};
use clap::{Args, ValueEnum};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::times::LocalTime;
use interlock_admin::wording::printable;
use interlock_client::view::{DerivedView, LoanOutcomeView, LoanResult};
use interlock_client::{PreviewLoans, Remarks};
use interlock_record::{IdType, Measure, hex};
use interlock_wire::v1;
use serde::Serialize;

use crate::client::{BorrowerArgs, NodeArgs, OverQuota, ReasonArgs};
use crate::exit::say;
use crate::output::Output;
use crate::term::{term, wire};
use crate::times::{self, Told as _, TypedTime};
use crate::view::{remarks, timestamp};

/// Report the state of a loan; the node derives flags and cures from it.
///
/// The latest --as-of is the current state and earlier ones are history, so repeating a report is safe.
/// Exits with code 1 if the state was stored but its flag or cure does not count, and with code 5 if the report was refused.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock loan report L-2041 --id-number 11010519491231002X --as-of 2026-11-30 \\
      --status OVERDUE --days-overdue 65 --applied-measure FREEZE
  interlock loan report L-2041 --id-number 11010519491231002X --as-of 2026-12-20 --status SETTLED")]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent command-line switches"
)]
pub(crate) struct Report {
    /// This platform's loan number.
    loan: String,
    /// The loan's status.
    #[arg(long, ignore_case = true)]
    status: Status,
    /// When the loan had this status, such as 2026-12-24 (start of day), "2026-12-24 18:30" or 2h (ago).
    #[arg(long, value_name = "TIME", value_parser = times::since)]
    as_of: TypedTime,
    /// Days past due; required with OVERDUE.
    #[arg(long, value_name = "DAYS")]
    days_overdue: Option<u32>,
    /// The measure that this member applied; required with OVERDUE and for a written-off loan.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    applied_measure: Option<Measure>,
    /// The outstanding balance, such as 12500.50. It never leaves this node.
    #[arg(long, value_name = "AMOUNT")]
    balance: Option<String>,
    /// The amount past due. Below the node's minimum, 1 by default, the arrears raise no flag.
    #[arg(long, value_name = "AMOUNT")]
    overdue_amount: Option<String>,
    /// With SOLD: the buyer. If it is a member's id, the loan's flags end.
    #[arg(long, value_name = "MEMBER")]
    buyer: Option<String>,
    /// Only add the state to the loan's history: it counts for attributes, and changes no measure.
    #[arg(long, conflicts_with_all = ["record_activity", "new_facts"])]
    backfill: bool,
    /// Let other members count the loan while it runs.
    #[arg(long, requires = "granted_at")]
    record_activity: bool,
    /// Do not let other members count the loan, for example without the borrower's consent. With a
    /// counter, a new CURRENT loan needs this or --record-activity.
    #[arg(long, conflicts_with = "record_activity")]
    keep_private: bool,
    /// When the loan was granted. The node uses it to find the loan's application check.
    #[arg(long, value_name = "TIME")]
    granted_at: Option<String>,
    /// The --case-ref of the application that led to the loan. It never leaves this node.
    #[arg(long, value_name = "TEXT")]
    application: Option<String>,
    /// Replace a different report with the same --as-of.
    #[arg(long)]
    correction: bool,
    /// Reinstate the loan with this report, as `loan reinstate` does. It also confirms a change of
    /// borrower, or a buy-back.
    #[arg(long)]
    new_facts: bool,
    /// This platform's reference for the notice sent to the borrower. It never leaves this node.
    #[arg(long, value_name = "TEXT")]
    notice_ref: Option<String>,
    /// A label for the flag, by which it can be recalled.
    #[arg(long, value_name = "TEXT")]
    rule_version: Option<String>,
    /// If the flag exceeds the quota: let the circuit breaker hold it, or refuse the report.
    #[arg(long, value_name = "hold|refuse", default_value = "hold")]
    over_quota: OverQuota,
    /// Show the outcome without writing anything.
    #[arg(long)]
    dry_run: bool,
    /// The type of identifier behind the tag; required with --tag.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = term::<IdType>())]
    id_type: Option<IdType>,
    #[command(flatten)]
    borrower: BorrowerArgs,
    #[command(flatten)]
    audit: ReasonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
#[value(rename_all = "SCREAMING_SNAKE_CASE")]
enum Status {
    Current,
    Overdue,
    Settled,
    #[value(alias = "written-off")]
    WrittenOff,
    Sold,
    #[value(alias = "reported-in-error")]
    ReportedInError,
}

#[derive(Debug, Serialize)]
pub(super) struct Reported {
    loan: String,
    dry_run: bool,
    #[serde(flatten)]
    outcome: LoanOutcomeView,
    #[serde(skip_serializing_if = "Option::is_none")]
    standing_flag: Option<String>,
}

impl Report {
    pub(super) async fn run(self, output: &mut Output) -> Result<Exit> {
        let mut request = v1::ReportLoansRequest {
            over_quota: self.over_quota as i32,
            ..Default::default()
        };
        let reports = if self.backfill {
            &mut request.backfill
        } else {
            &mut request.loans
        };
        reports.push(self.item().await?);

        let node = self.audit.attach(&self.node.connect().await?);
        let response = if self.dry_run {
            node.call(&PreviewLoans(request)).await
        } else {
            node.call(&request).await
        };
        Reported::new(self.loan, self.dry_run, response?)?.show(output)
    }

    /// Parses `--granted-at`. A repayment or withdrawal is sent without an unreadable date.
    fn grant_date(&self) -> Result<Option<TypedTime>, Failure> {
        let ends_flag = matches!(
            self.status,
            Status::Current | Status::Settled | Status::ReportedInError
        );
        match self.granted_at.as_deref().map(times::since).transpose() {
            Err(why) if ends_flag && !self.correction && !self.backfill => {
                say(&format!("--granted-at is ignored: {why}"));
                Ok(None)
            }
            parsed => parsed.map_err(|why| Failure::usage(format!("--granted-at: {why}"))),
        }
    }

    async fn item(&self) -> Result<v1::LoanReport> {
        let status = match self.status {
            Status::Current => v1::LoanStatus::Current,
            Status::Overdue => v1::LoanStatus::Overdue,
            Status::Settled => v1::LoanStatus::Settled,
            Status::WrittenOff => v1::LoanStatus::WrittenOff,
            Status::Sold => v1::LoanStatus::Sold,
            Status::ReportedInError => v1::LoanStatus::ReportedInError,
        };

        let mut borrower = self.borrower.of_loan()?;
        for tag in borrower.identifiers.iter_mut().filter(|it| it.id_type == 0) {
            tag.id_type = wire(
                self.id_type
                    .ok_or_else(|| Failure::usage("--tag needs --id-type"))?,
            );
        }

        let granted_at = times::at(self.grant_date()?, &self.node).await?;
        let as_of = self.as_of.at(&self.node).await?;
        Ok(v1::LoanReport {
            loan: self.loan.clone(),
            borrower: Some(borrower),
            as_of: Some(timestamp(as_of.told("--as-of"))),
            status: status.into(),
            days_overdue: self.days_overdue.unwrap_or_default(),
            applied_measure: self.applied_measure.map(wire),
            record_activity: self.record_activity,
            keep_private: self.keep_private,
            granted_at: granted_at.map(|at| timestamp(at.told("--granted-at"))),
            application: self.application.clone().unwrap_or_default(),
            correction: self.correction,
            new_facts: self.new_facts,
            notice_ref: self.notice_ref.clone().unwrap_or_default(),
            rule_version: self.rule_version.clone().unwrap_or_default(),
            buyer: self.buyer.clone().unwrap_or_default(),
            balance: self.balance.clone().unwrap_or_default(),
            overdue_amount: self.overdue_amount.clone().unwrap_or_default(),
        })
    }
}

impl Reported {
    /// The outcome of a request with one report.
    pub(super) fn new(
        mut loan: String,
        dry_run: bool,
        response: v1::ReportLoansResponse,
    ) -> Result<Self> {
        let standing_flag = response
            .outcomes
            .first()
            .map(|it| hex(&it.standing_flag))
            .filter(|it| !it.is_empty());
        let outcome = LoanOutcomeView::all(response)
            .pop()
            .context("the node sent no outcome")?;

        // A refused loan number may be the borrower's identifier.
        if outcome.result == LoanResult::Refused {
            loan.clear();
        }
        Ok(Self {
            loan,
            dry_run,
            outcome,
            standing_flag,
        })
    }

    /// Prints it, and returns its exit code.
    pub(super) fn show(&self, output: &mut Output) -> Result<Exit> {
        output.result(self)?;
        output.flush()?;
        self.say_why();
        Ok(self.exit())
    }

    pub(super) const fn exit(&self) -> Exit {
        match self.outcome.result {
            LoanResult::Applied | LoanResult::Unchanged | LoanResult::Superseded => Exit::Done,
            LoanResult::Refused => Exit::Refused,
            LoanResult::Held | LoanResult::NotInEffect | LoanResult::Unspecified => Exit::No,
        }
    }

    /// Prints the cause or the warning on stderr.
    pub(super) fn say_why(&self) {
        let why = remarks(&Remarks::from(&self.outcome));
        if why.is_empty() {
            return;
        }
        let room = self
            .outcome
            .room_at
            .map_or_default(|at| format!("; there is room at {}", LocalTime(at)));
        say(&format!("{why}{room}"));
    }
}

impl fmt::Display for Reported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let outcome = &self.outcome;
        if !self.loan.is_empty() {
            write!(f, "{}: ", printable(&self.loan))?;
        }
        write!(f, "{}", outcome.result)?;
        match outcome.before.zip(outcome.after) {
            Some((before, after)) if before != after => {
                write!(f, "; announced: {before} -> {after}")?;
            }
            Some((_, after)) => write!(f, "; the borrower stays at {after}")?,
            None => {}
        }
        if self.dry_run {
            write!(f, " (dry run: nothing was written)")?;
        }

        if outcome.borrower_corrected {
            write!(f, "\n  the loan had been reported for a different borrower")?;
        }
        if let Some(id) = &self.standing_flag {
            write!(f, "\n  covered by flag {id}")?;
        }

        for DerivedView {
            kind,
            statement,
            severity,
            cause,
            history,
        } in &outcome.statements
        {
            let kind = if *history {
                "HISTORY".to_owned()
            } else {
                kind.to_string()
            };
            let detail = severity
                .map(|it| it.to_string())
                .or(cause.map(|it| it.to_string()));
            let detail = detail.unwrap_or_default();
            let id = statement.as_deref().unwrap_or_default();
            write!(
                f,
                "\n  {}",
                format!("{kind:<10}  {detail:<8}  {id}").trim_end()
            )?;
        }
        Ok(())
    }
}
