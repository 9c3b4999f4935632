//! `interlock policy backtest`.

mod maps;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io::{BufWriter, Cursor, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::file::{read_bytes, read_evidence_text};
use interlock_admin::wording::counted;
use interlock_backtest::{
    Backtest, ListWarnings, ListsBuilder, Loans, MonthlyLists, Ranking, SubjectFormat, Summary,
    html,
};
use interlock_i18n::Language;
use interlock_import::NodeContext;
use interlock_node::config::{Amount, LoansConfig};
use interlock_record::{Country, Measure, MemberId, Time};
use interlock_rules::evidence::jsonl::{EvidenceFile, InertLine};
use interlock_rules::policy::Schedule;
use interlock_rules::timeline::Coverage;
use interlock_tables::{CauseKind, Mistakes, Zone};
use itertools::Itertools as _;
use serde::Serialize;

use self::maps::{ListFile, MapArgs};
use super::eval::{read_policy, schedule};
use crate::exit::say;
use crate::gain::laid_out;
use crate::import::remarks;
use crate::language;
use crate::output::Output;
use crate::private_file::PrivateFile;
use crate::progress;
use crate::screen;
use crate::table::Table;
use crate::term::term;

/// The most buyers that a warning names.
const MAX_BUYERS_NAMED: usize = 5;

/// Show what a policy would have said about past loans. Needs no node.
///
/// Each loan gets the measure announced at its application, from what had been reported by then.
/// The result is compared with the loans' outcomes and with a plain blacklist.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock policy backtest --policy policy.toml --evidence evidence.jsonl.gz --loans loans.csv \\
      --html report.html")]
pub(crate) struct BacktestCommand {
    /// A policy file. Each one after the first needs the time at which it takes effect.
    #[arg(long = "policy", value_name = "FILE[@TIME]", required = true)]
    policies: Vec<String>,
    /// An evidence file, optionally gzipped. Or, repeated, each lender's loan list as of a date, such
    /// as acme@2026-01-31=january.xlsx.
    #[arg(long, value_name = "[LENDER@DATE=]FILE", required = true)]
    evidence: Vec<String>,
    /// A table of past loans with the columns `subject`, `applied_at`, `amount` and `outcome` (good or bad).
    #[arg(long, value_name = "FILE")]
    loans: PathBuf,
    #[command(flatten)]
    maps: MapArgs,
    /// The measure that lenders applied to overdue loans whose rows give none.
    #[arg(long, value_name = "MEASURE", ignore_case = true, value_parser = term::<Measure>())]
    applied_measure: Option<Measure>,
    /// Do not flag smaller arrears in loan lists, like a node with `[loans] min_overdue_amount`. An
    /// amount without a lender applies to every lender that has none of its own. Default: 1.
    #[arg(long = "min-overdue-amount", value_name = "[LENDER=]AMOUNT")]
    minimums: Vec<String>,
    /// Treat the loans as this lender's, and compare its own evidence with all the evidence.
    #[arg(long, value_name = "LENDER")]
    member: Option<MemberId>,
    /// A second policy to compare with.
    #[arg(long, value_name = "FILE")]
    compare: Option<PathBuf>,
    /// Write a self-contained report with charts to this new file.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    /// The language of that report. Default: that of the environment.
    #[arg(long, value_parser = language::parser(), requires = "html")]
    lang: Option<Language>,
    /// Write each loan with its measure and attributes to this new CSV file.
    #[arg(long, value_name = "FILE")]
    rows: Option<PathBuf>,
    /// In that file, append a tab to subjects that a spreadsheet would convert to numbers.
    #[arg(long, requires = "rows")]
    spreadsheet: bool,
    /// The time zone of times without an offset, such as +07:00 or Asia/Jakarta, unless a list's map
    /// has one. Default: this machine's.
    #[arg(long, value_name = "ZONE", allow_hyphen_values = true)]
    utc_offset: Option<Zone>,
    /// The country of identity numbers and phones that name none, as in the node's `country`.
    #[arg(long, value_name = "CODE", default_value = "CN")]
    country: Country,
}

enum Source {
    File(EvidenceFile),
    Lists(Box<MonthlyLists>),
}

#[derive(Debug, Serialize)]
struct Report(Summary);

impl BacktestCommand {
    pub(super) fn run(self, output: &mut Output) -> Result<Exit> {
        if let Some(path) = self.html.iter().chain(&self.rows).find(|it| it.exists()) {
            return Err(Failure::bad_input(format!("{} already exists", path.display())).into());
        }

        let policy = schedule(&self.policies)?;
        let compared = self
            .compare
            .as_deref()
            .map(read_policy)
            .transpose()?
            .map(Schedule::constant);

        let source = self.source()?;
        let name = self.loans.display().to_string();
        let table = Cursor::new(read_bytes(&self.loans)?);
        let mut loans = Loans::read(&name, table, &self.zone()?, self.country)?;
        loans
            .warnings
            .iter()
            .for_each(|it| say(&format!("warning: {name}: {it}")));
        let (members, since): (BTreeSet<MemberId>, _) = match &source {
            Source::File(file) => (file.issuers(), file.first_time()),
            Source::Lists(lists) => {
                loans.normalise_subjects(&name, lists, self.country)?;
                (lists.lenders(), lists.first_time())
            }
        };

        let mut backtest = Backtest::new(&loans, &members, &policy, compared.as_ref());
        if let Some(member) = self.member {
            require_evidence(member, &members)?;
            backtest.compare_member(member);
        }
        if self.rows.is_some() {
            let flags = since.unwrap_or(Time::MAX);
            let activities = if matches!(source, Source::File(_)) {
                flags
            } else {
                Time::MAX
            };
            backtest.keep_attributes(Coverage { flags, activities });
        }

        let spinner = progress::spinner("replaying");
        match &source {
            Source::File(file) => {
                for InertLine { number, why } in file.inert_lines(&members) {
                    say(&format!(
                        "{}:{number}: this line has no effect: {why}",
                        self.evidence[0]
                    ));
                }
                file.each_subject(&members)
                    .for_each(|(subject, it)| backtest.add(subject, &it.evidence));
            }
            Source::Lists(lists) => warn(&backtest.add_lists(lists)?),
        }

        let summary = backtest.summary();
        drop(spinner);
        if summary.loans_with_evidence == 0 {
            say(
                "warning: the evidence names none of the loans' subjects: do both files spell them alike?",
            );
        }
        if let count @ 1.. = backtest.near_misses() {
            let loans = counted(count, "loan");
            say(&format!(
                "warning: without evidence only because the subject differs in letter case: {loans}"
            ));
        }

        self.write_files(&backtest, &summary)?;
        output.result(&Report(summary))?;
        Ok(Exit::Done)
    }

    fn write_files(&self, backtest: &Backtest<'_>, summary: &Summary) -> Result<()> {
        if let Some(path) = &self.rows {
            let out = PrivateFile::create(path)?;
            let format = if self.spreadsheet {
                SubjectFormat::Spreadsheet
            } else {
                SubjectFormat::Plain
            };
            backtest
                .write_rows(BufWriter::new(out.file()), format)
                .context(out.failure())?;
            out.finish()?;
        }
        if let Some(path) = &self.html {
            let second = self.compare.as_ref().map(|it| it.display().to_string());
            let language = self.lang.unwrap_or_else(language::of_environment);
            let page = html(
                summary,
                (&self.policies.join(", "), second.as_deref()),
                language,
            );
            let out = PrivateFile::create(path)?;
            out.file()
                .write_all(page.as_bytes())
                .context(out.failure())?;
            out.finish()?;
        }
        Ok(())
    }

    fn zone(&self) -> Result<Zone, Failure> {
        match &self.utc_offset {
            Some(zone) => Ok(zone.clone()),
            None => screen::zone().map(Zone::from).map_err(Failure::usage),
        }
    }

    fn source(&self) -> Result<Source> {
        if let [file] = &self.evidence[..]
            && (!file.contains('=') || Path::new(file).exists())
        {
            if !self.maps.is_empty() || self.applied_measure.is_some() {
                return Err(Failure::usage(
                    "--map, --write-map, --confirm-map and --applied-measure apply only to loan lists",
                )
                .into());
            }
            if !self.minimums.is_empty() {
                return Err(
                    Failure::usage("--min-overdue-amount applies only to loan lists").into(),
                );
            }
            return Ok(Source::File(EvidenceFile::parse(
                file,
                &read_evidence_text(Path::new(file))?,
            )?));
        }
        self.lists().map(|it| Source::Lists(Box::new(it)))
    }

    fn lists(&self) -> Result<MonthlyLists> {
        let zone = self.zone()?;
        let node = NodeContext::without_counter(self.country, zone.clone());
        let mut reader = self.maps.reader(node, self.applied_measure)?;
        let mut lists = ListsBuilder::default();
        let minimums = self.minimums()?;

        let files = self.evidence.iter().map(|it| ListFile::parse(it, &zone));
        let mut files = files.collect::<Result<Vec<_>, _>>()?;
        files.sort_by_key(|it| (it.lender, it.at));
        for named in &mut files {
            let ListFile { lender, file, .. } = *named;
            let minimum = minimums.get(&Some(lender)).or(minimums.get(&None));
            named.minimum = minimum.map_or(LoansConfig::default().minimum().0, |it| it.0);

            let Some((list, as_of)) = reader.read(named)? else {
                continue;
            };
            for remark in remarks(&list.input) {
                say(&remark);
            }

            let mut refused = Mistakes::new(file);
            lists.add((lender, as_of), list.states(), named.minimum, &mut refused);
            if let Err(rows) = refused.or(()) {
                rows.to_string().lines().for_each(say);
                let may_be_foreign = rows
                    .listed
                    .iter()
                    .any(|it| it.cause.is(CauseKind::NotChineseId));
                let advice = if may_be_foreign {
                    ". If their numbers are another country's, pass --country"
                } else {
                    ""
                };
                say(&format!(
                    "warning: {file}: these rows are left out, as an import would refuse them{advice}"
                ));
            }
        }
        let lists = lists.finish();
        reader.finish()?;

        if let Some(lender) = minimums
            .keys()
            .flatten()
            .find(|it| !lists.lenders().contains(it))
        {
            return Err(
                Failure::usage(format!("--min-overdue-amount: {lender} has no list")).into(),
            );
        }

        let mut folded = lists
            .lenders()
            .into_iter()
            .map(|it| it.as_str().to_lowercase());
        if !folded.all_unique() {
            return Err(
                Failure::usage("--evidence: two lenders' names differ only in case").into(),
            );
        }
        if lists.repeated > 0 {
            let loans = counted(lists.repeated, "loan");
            return Err(Failure::bad_input(format!(
                "lists with the same lender and date repeat {loans}"
            ))
            .into());
        }

        if lists.missing > 0 {
            let loans = counted(lists.missing, "overdue loan");
            say(&format!(
                "warning: missing from the lender's next list, and not treated as repaid: {loans}"
            ));
        }
        Ok(lists)
    }

    /// Each lender's minimum, and under `None` that of the other lenders.
    fn minimums(&self) -> Result<BTreeMap<Option<MemberId>, Amount>, Failure> {
        let mut minimums = BTreeMap::new();
        for argument in &self.minimums {
            let usage = |what: &dyn fmt::Display| {
                Failure::usage(format!("--min-overdue-amount {argument}: {what}"))
            };
            let (lender, amount) = match argument.split_once('=') {
                Some((lender, amount)) => (Some(lender.parse().map_err(|it| usage(&it))?), amount),
                None => (None, argument.as_str()),
            };
            if minimums
                .insert(lender, amount.parse().map_err(|it| usage(&it))?)
                .is_some()
            {
                return Err(usage(&"expected one amount for each lender, got a second"));
            }
        }
        Ok(minimums)
    }
}

/// A misspelt name would have no evidence of its own, so every warning would pass for a gain.
fn require_evidence(member: MemberId, members: &BTreeSet<MemberId>) -> Result<(), Failure> {
    if members.contains(&member) {
        return Ok(());
    }
    let names = members.iter().join(", ");
    Err(Failure::usage(format!(
        "--member: expected a lender in the evidence ({names}), got {member}"
    )))
}

fn warn(
    ListWarnings {
        refused,
        outside_buyers,
    }: &ListWarnings,
) {
    if *refused > 0 {
        say(&format!(
            "warning: left out, as a node would refuse them: {}",
            counted(*refused, "row")
        ));
    }
    if !outside_buyers.is_empty() {
        let named = outside_buyers
            .iter()
            .take(MAX_BUYERS_NAMED)
            .map(|it| format!("{it:?}"));
        let more = (outside_buyers.len() > MAX_BUYERS_NAMED).then(|| "and others".to_owned());
        let buyers = named.chain(more).join(", ");
        say(&format!(
            "warning: loans stay flagged after a sale to a buyer without a list: {buyers}"
        ));
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let summary = &self.0;
        let Summary {
            bad,
            loans_with_evidence,
            ..
        } = summary;
        let loans = counted(summary.loans, "loan");
        let rate = summary.bad_rate * 100.0;
        writeln!(
            f,
            "{loans}, {bad} bad ({rate:.1}%), {loans_with_evidence} with evidence"
        )?;
        ranking(f, "policy", &summary.policy)?;

        if let Some(compared) = &summary.compare {
            ranking(f, "second policy", compared)?;
            let titles = [
                "FIRST",
                "SECOND",
                "LOANS",
                "BAD",
                "BAD AMOUNT",
                "GOOD AMOUNT",
            ];
            let mut table = Table::new(&titles).right(&titles[2..]).indented(2);
            for change in &summary.moves {
                let [from, to] = [change.from, change.to].map(|it| it.to_string());
                let [bad, good] =
                    [change.bad_amount, change.good_amount].map(interlock_backtest::Money::grouped);
                table.row([
                    from,
                    to,
                    change.loans.to_string(),
                    change.bad.to_string(),
                    bad,
                    good,
                ]);
            }
            if table.is_empty() {
                writeln!(f, "\nthe policies agree on every loan")?;
            } else {
                writeln!(f, "\nwhere they differ:\n{table}")?;
            }
        }

        ranking(
            f,
            "blacklist of all ever flagged",
            &summary.blacklist_ever_flagged,
        )?;
        ranking(f, "blacklist until repaid", &summary.blacklist_uncured_flag)?;
        write!(
            f,
            "\nLoans caught and affected, and their amounts, include the more severe measures."
        )?;
        summary.member_report().map_or(Ok(()), |it| {
            write!(f, "\n\n{}", laid_out(&it, Language::English))
        })
    }
}

fn ranking(f: &mut fmt::Formatter<'_>, name: &str, ranking: &Ranking) -> fmt::Result {
    match ranking.auc.zip(ranking.ks) {
        Some((auc, ks)) => writeln!(f, "\n{name}: AUC {auc:.3}, KS {ks:.3}")?,
        None => writeln!(f, "\n{name}: AUC and KS need both good and bad loans")?,
    }
    let titles = [
        "MEASURE",
        "LOANS",
        "BAD RATE",
        "LIFT",
        "BAD CAUGHT",
        "BAD AMOUNT",
        "GOOD AFFECTED",
        "GOOD AMOUNT",
    ];
    let mut table = Table::new(&titles).right(&titles[1..]).indented(2);
    ranking
        .by_measure
        .iter()
        .for_each(|band| table.row(band.cells()));
    writeln!(f, "{table}")
}
