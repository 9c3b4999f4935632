//! `interlock export`.

use std::io::{self, BufWriter};
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use clap::{Args, Subcommand, ValueEnum};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::counted;
use interlock_record::Measure;
use interlock_report::Source;
use interlock_report::export::{Export, ExportError, Format, MAX_EXCEL_ROWS, Request};
use interlock_wire::{timestamp, v1};
use prost_types::Timestamp;
use serde::Serialize;

use crate::client::{NodeArgs, OptionalPersonArgs, ReadinessArgs};
use crate::exit::{say, warn_of};
use crate::output::Output;
use crate::private_file::PrivateFile;
use crate::progress;
use crate::term::{term, wire};
use crate::times::{self, TypedTime};

#[derive(Debug, Subcommand)]
pub(crate) enum ExportCommand {
    /// Export the current decisions: one row for each tag with a measure, or for each customer.
    #[command(after_help = "\
Example:
  interlock export decisions --customers --out customers.csv
  interlock export decisions -o json > decisions.jsonl")]
    Decisions {
        /// One row for every registered customer, with the measure over all of their identifiers.
        #[arg(long)]
        customers: bool,
        #[command(flatten)]
        common: ExportArgs,
    },
    /// Export this member's flags, and what became of them.
    #[command(after_help = "\
Example:
  interlock export flags --since 2026-01-01 --until 2026-03-31 --out flags.csv")]
    Flags {
        #[command(flatten)]
        period: PeriodArgs,
        #[command(flatten)]
        common: ExportArgs,
    },
    /// Export the unpaid loans that need a new report.
    ///
    /// The first rows are the loans whose flags are about to decay. The others have a remedy: their complete
    /// list lacks them, they are flagged and have missed a report, or a lost dispute keeps them from being
    /// flagged or counted.
    #[command(after_help = "\
Example:
  interlock export stale-loans --out stale.csv")]
    StaleLoans {
        /// Leave out the loans that are listed only because of a dispute, so that every row has `as_of`, `decays_at` and `expires_at`.
        #[arg(long)]
        without_disputed: bool,
        #[command(flatten)]
        common: ExportArgs,
    },
    /// Export this member's application checks, with their answers.
    #[command(after_help = "\
Example:
  interlock export checks --since 2026-03-01 --out checks.csv")]
    Checks {
        #[command(flatten)]
        period: PeriodArgs,
        #[command(flatten)]
        common: ExportArgs,
    },
    /// Export this member's loans whose borrowers are in trouble at other lenders, in no order.
    ///
    /// Each listed borrower is a look-up. An unknown balance is left empty.
    #[command(after_help = "\
Example:
  interlock export exposure --purpose monitoring --since 2d --out at-risk.csv")]
    Exposure {
        #[command(flatten)]
        selection: ExposureArgs,
        /// Add the loans whose borrowers' arrears elsewhere are too mild for a measure. The column `mild` marks them.
        #[arg(long, conflicts_with = "min_measure")]
        include_mild: bool,
        #[command(flatten)]
        common: ExportArgs,
    },
    /// Export the audit log.
    #[command(after_help = "\
Example:
  interlock export audit --out audit.csv --by li.na --why \"annual audit\"")]
    Audit {
        /// Add the person, the customers, the request, its approver and the import to each row.
        #[arg(long)]
        all_columns: bool,
        #[command(flatten)]
        period: PeriodArgs,
        #[command(flatten)]
        common: ExportArgs,
    },
}

#[derive(Debug, Args)]
pub(crate) struct PeriodArgs {
    /// Only rows from this time on.
    #[arg(long = "since", value_name = "TIME", value_parser = times::since)]
    from: Option<TypedTime>,
    /// Only rows before this time. A date includes that day.
    #[arg(long = "until", value_name = "TIME", value_parser = times::before)]
    to: Option<TypedTime>,
}

#[derive(Debug, Args)]
pub(crate) struct ExposureArgs {
    /// Only loans whose applied, decided or announced measure is at least this severe.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    min_measure: Option<Measure>,
    /// Only news since this time: a more severe measure, new mild arrears, or a newly reported loan.
    #[arg(long, value_name = "TIME", value_parser = times::since)]
    since: Option<TypedTime>,
    /// The purpose, such as "monitoring". Required, unless the node has opted out.
    #[arg(long, value_name = "TEXT")]
    purpose: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    /// Output file, which must not exist. Default: stdout.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// The format of the rows. Default: by the file's extension, otherwise csv, or jsonl with -o json.
    #[arg(long = "format", value_name = "FORMAT")]
    row_format: Option<RowFormat>,
    #[command(flatten)]
    readiness: ReadinessArgs,
    #[command(flatten)]
    person: OptionalPersonArgs,
    #[command(flatten)]
    node: NodeArgs,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum RowFormat {
    Csv,
    Jsonl,
}

#[derive(Debug, Serialize)]
struct Exported<'a> {
    file: String,
    rows: u64,
    #[serde(flatten)]
    source: &'a Source,
}

impl ExportCommand {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let (Self::Decisions { common, .. }
        | Self::Flags { common, .. }
        | Self::StaleLoans { common, .. }
        | Self::Checks { common, .. }
        | Self::Exposure { common, .. }
        | Self::Audit { common, .. }) = &self;
        let (by, why) = common.person.fields(&common.node).await?;

        let request = match &self {
            &Self::Decisions { customers, .. } => {
                Request::Decisions(v1::ExportDecisionsRequest { customers, by, why })
            }
            Self::Flags { period, .. } => {
                let (from, to) = period.bounds(&common.node).await?;
                Request::Flags(v1::ExportFlagsRequest { from, to, by, why })
            }
            Self::StaleLoans {
                without_disputed, ..
            } => Request::StaleLoans(v1::ExportStaleLoansRequest {
                with_disputed: !without_disputed,
                by,
                why,
            }),
            Self::Checks { period, .. } => {
                let (from, to) = period.bounds(&common.node).await?;
                Request::Checks(v1::ExportChecksRequest { from, to, by, why })
            }
            Self::Exposure {
                selection,
                include_mild,
                ..
            } => Request::Exposure(v1::ExportExposureRequest {
                include_mild: *include_mild,
                ..selection.request(by, why, &common.node).await?
            }),
            Self::Audit {
                period,
                all_columns,
                ..
            } => {
                let filter = all_columns.then(v1::AuditFilter::default);
                let (from, to) = period.bounds(&common.node).await?;
                Request::Audit(v1::ExportAuditRequest {
                    from,
                    to,
                    by,
                    why,
                    filter,
                })
            }
        };
        common.export(request, output).await
    }
}

impl PeriodArgs {
    pub(super) async fn bounds(
        &self,
        node: &NodeArgs,
    ) -> Result<(Option<Timestamp>, Option<Timestamp>), Failure> {
        let from = times::at(self.from, node).await?;
        let to = times::at(self.to, node).await?;
        let from = from.map(|from| from.come("--since")).transpose()?;
        Ok((from.map(timestamp), to.map(|to| timestamp(to.time()))))
    }
}

impl ExposureArgs {
    pub(super) async fn request(
        &self,
        by: String,
        why: String,
        node: &NodeArgs,
    ) -> Result<v1::ExportExposureRequest, Failure> {
        let since = times::at(self.since, node).await?;
        let since = since.map(|since| since.come("--since")).transpose()?;
        Ok(v1::ExportExposureRequest {
            min_measure: self.min_measure.map_or_default(wire),
            news_since: since.map(timestamp),
            purpose: self.purpose.clone().unwrap_or_default(),
            include_mild: false,
            by,
            why,
        })
    }
}

impl ExportArgs {
    async fn export(&self, request: Request, output: &mut Output) -> anyhow::Result<Exit> {
        let path = self.out.as_deref().filter(|path| path.as_os_str() != "-");
        let format = self.format(path, output)?;
        let file = path.map(PrivateFile::create).transpose()?;

        let node = self.node.connect().await?;
        // A terminal, or the reader of a pipe, may be printing the rows.
        let is_silent = file.is_some() || Path::new("/dev/stdout").is_file();
        let _spinner = is_silent.then(|| progress::spinner("exporting"));
        let mut export = Export::start(&node, request).await?;
        let was_ready = export.source().readiness.ready;
        self.readiness.check_source(export.source())?;
        warn_of(export.unheard());

        let written = match &file {
            Some(file) => export.write(format, BufWriter::new(file.file())).await,
            None => export.write(format, BufWriter::new(io::stdout())).await,
        };
        let rows = match written {
            Ok(rows) => rows,
            Err(ExportError::Node(error)) => {
                return Err(Failure::from(error)).context("the export is incomplete");
            }
            Err(ExportError::Write(error)) => {
                let failure = file.as_ref().map(PrivateFile::failure);
                return Err(error)
                    .context(failure.unwrap_or_else(|| "cannot write to stdout".into()));
            }
        };

        if was_ready {
            self.readiness.check_verdict(&export.source().readiness)?;
        }
        if format == Format::Csv && rows > MAX_EXCEL_ROWS {
            say(&format!(
                "warning: Excel reads only the first {MAX_EXCEL_ROWS} of these {rows} rows"
            ));
        }

        if let Some(file) = file {
            let file = file.finish()?.display().to_string();
            let text = format!("wrote {} to {file}", counted(rows, "row"));
            output.result_as(
                &Exported {
                    file,
                    rows,
                    source: export.source(),
                },
                text,
            )?;
        }
        Ok(Exit::Done)
    }

    fn format(&self, path: Option<&Path>, output: &Output) -> Result<Format, Failure> {
        let extension = path
            .and_then(Path::extension)
            .map(std::ffi::OsStr::to_ascii_lowercase);
        match (
            self.row_format,
            extension.as_ref().and_then(|it| it.to_str()),
        ) {
            (_, Some("xls" | "xlsx")) => Err(Failure::usage(
                "--out: workbooks are not written; Excel opens a .csv file",
            )),
            (Some(RowFormat::Csv), _) | (None, Some("csv")) => Ok(Format::Csv),
            (Some(RowFormat::Jsonl), _) | (None, Some("jsonl" | "ndjson" | "json")) => {
                Ok(Format::JsonLines)
            }
            (None, _) => Ok(if output.is_json() {
                Format::JsonLines
            } else {
                Format::Csv
            }),
        }
    }
}
