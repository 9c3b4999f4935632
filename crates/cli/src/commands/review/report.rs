//! `interlock report`.

use std::io::{self, IsTerminal as _, Write as _};
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use clap::{Args, Subcommand};
use interlock_admin::exit::{Exit, Failure};
use interlock_i18n::Language;
use interlock_report::exposure::ExposureReport;
use interlock_report::month::MonthReport;
use interlock_report::person::PersonReport;
use interlock_report::results::ResultsReport;
use interlock_wire::v1;
use serde::Serialize;

use super::export::{ExposureArgs, PeriodArgs};
use crate::client::{BorrowerArgs, NodeArgs, OptionalPersonArgs, PurposeArgs, ReadinessArgs};
use crate::exit::{say, warn_of};
use crate::language;
use crate::output::Output;
use crate::private_file::PrivateFile;
use crate::progress;

#[derive(Debug, Subcommand)]
pub(crate) enum ReportCommand {
    /// Report everything that this node holds on one borrower, for an access request.
    #[command(after_help = "\
Example:
  interlock report person --id-number 11010519491231002X --purpose access --consent R-118 --lang zh --out person.html
  interlock report person --customer C-1001 --purpose access --consent R-118 -o json")]
    Person {
        #[command(flatten)]
        borrower: Box<BorrowerArgs>,
        #[command(flatten)]
        purpose: PurposeArgs,
        #[command(flatten)]
        common: ReportArgs,
    },
    /// Report this member's flags, measures, mistakes and disputes in one month.
    #[command(after_help = "\
Example:
  interlock report month 2026-03 --lang zh --out 2026-03.html")]
    Month {
        /// The month, in the node's time zone.
        #[arg(value_name = "YYYY-MM", value_parser = month)]
        month: String,
        #[command(flatten)]
        common: ReportArgs,
    },
    /// Report this member's loans at risk: totals by measure, and the first 1,000 loans.
    ///
    /// Borrowers whose arrears elsewhere are too mild for a measure are a separate group. Each listed
    /// borrower is a look-up. `interlock export exposure` writes all loans.
    #[command(after_help = "\
Example:
  interlock report exposure --purpose monitoring --out at-risk.html")]
    Exposure {
        #[command(flatten)]
        selection: ExposureArgs,
        #[command(flatten)]
        common: ReportArgs,
    },
    /// Report what this member has gained from sharing, and whom it has troubled.
    ///
    /// Compares acting alone with sharing, from the stored application checks and the reported
    /// loans. The period selects loans by their grant, and applications by their check.
    #[command(after_help = "\
Example:
  interlock report results --out results.html
  interlock report results --since 2026-01-01 --window-days 180 -o json")]
    Results {
        #[command(flatten)]
        period: PeriodArgs,
        /// For how many days after its grant a loan is observed, up to 730. Default: 90.
        #[arg(long, value_name = "DAYS")]
        window_days: Option<u32>,
        /// How many days overdue within that time make a loan bad. Default: 30.
        #[arg(long, value_name = "DAYS")]
        bad_days: Option<u32>,
        #[command(flatten)]
        common: ReportArgs,
    },
}

#[derive(Debug, Args)]
pub(crate) struct ReportArgs {
    /// Output file, which must not exist: HTML, or the data if it is named *.json. Default: stdout.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// The language of the page. Default: from LANG.
    #[arg(long, value_parser = language::parser())]
    lang: Option<Language>,
    #[command(flatten)]
    readiness: ReadinessArgs,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

impl ReportCommand {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (Self::Person { common, .. }
        | Self::Month { common, .. }
        | Self::Exposure { common, .. }
        | Self::Results { common, .. }) = &self;
        let (by, why) = common.person.fields(&common.node).await?;
        let file = common.create_file(output)?;

        match &self {
            Self::Person {
                borrower, purpose, ..
            } => {
                let PurposeArgs { purpose, consent } = purpose.clone();
                let borrower = Some(borrower.required()?);
                let request = v1::ReportPersonRequest {
                    borrower,
                    purpose,
                    consent,
                    by,
                    why,
                };

                let node = common.node.connect().await?;
                let report =
                    progress::during("searching", PersonReport::fetch(&node, &request)).await?;
                common.readiness.check_source(&report.source)?;
                for limitation in &report.limitations {
                    say(&format!(
                        "note: {}",
                        limitation.message().text(Language::English)
                    ));
                }
                common.write(&report, PersonReport::html, file, output)
            }
            Self::Month { month, .. } => {
                let request = v1::ReportMonthRequest {
                    month: month.clone(),
                    by,
                    why,
                };

                let node = common.node.connect().await?;
                let report =
                    progress::during("counting", MonthReport::fetch(&node, &request)).await?;
                common.readiness.check_source(&report.source)?;
                common.write(&report, MonthReport::html, file, output)
            }
            Self::Exposure { selection, .. } => {
                let request = selection.request(by, why, &common.node).await?;

                let node = common.node.connect().await?;
                let report =
                    progress::during("counting", ExposureReport::fetch(&node, &request)).await?;
                common.readiness.check_source(&report.source)?;
                warn_of(report.source.unheard());
                common.write(&report, ExposureReport::html, file, output)
            }
            Self::Results {
                period,
                window_days,
                bad_days,
                ..
            } => {
                let (from, to) = period.bounds(&common.node).await?;

                let request = v1::ReportResultsRequest {
                    from,
                    to,
                    window_days: *window_days,
                    bad_days: *bad_days,
                    by,
                    why,
                };

                let node = common.node.connect().await?;
                let report =
                    progress::during("counting", ResultsReport::fetch(&node, &request)).await?;
                common.readiness.check_source(&report.source)?;
                common.write(&report, ResultsReport::html, file, output)
            }
        }
    }
}

impl ReportArgs {
    /// Fails before the node is asked, so that a report that cannot be saved is not audited.
    fn create_file(&self, output: &Output) -> anyhow::Result<Option<PrivateFile>> {
        if self.out.is_none() && !output.is_json() && io::stdout().is_terminal() {
            return Err(
                Failure::usage("the report is an HTML page: name a file with --out").into(),
            );
        }
        self.out
            .as_deref()
            .filter(|path| path.as_os_str() != "-")
            .map(PrivateFile::create)
            .transpose()
    }

    fn write<R: Serialize>(
        &self,
        report: &R,
        html: fn(&R, Language) -> String,
        file: Option<PrivateFile>,
        output: &mut Output,
    ) -> anyhow::Result<Exit> {
        let page = || html(report, self.lang.unwrap_or_else(language::of_environment));
        let mut text = None;
        if let Some(file) = file {
            let extension = self.out.as_deref().and_then(Path::extension);
            let is_data = extension.is_some_and(|it| it.eq_ignore_ascii_case("json"));
            let content = if is_data {
                serde_json::to_string(report)?
            } else {
                page()
            };
            writeln!(file.file(), "{content}").with_context(|| file.failure())?;
            text = Some(format!("wrote {}", file.finish()?.display()));
        }
        if output.is_json() {
            output.json(report)?;
        } else {
            output.line(text.unwrap_or_else(page))?;
        }
        Ok(Exit::Done)
    }
}

fn month(text: &str) -> Result<String, &'static str> {
    let is_month = text.len() == 7 && format!("{text}-01").parse::<jiff::civil::Date>().is_ok();
    is_month
        .then(|| text.to_owned())
        .ok_or("expected a month such as 2026-03")
}
