//! A loan book that is reported every night, in accelerated time, while application checks arrive.

mod lender;
mod loans;
mod table;

use std::path::PathBuf;

use anyhow::Context as _;
use clap::{Args, ValueEnum, value_parser};

use self::lender::{Lender, RENEW_EVERY_DAYS, Renewal};
use self::loans::Loans;
use self::table::Table;
use crate::harness::Schedule;
use crate::own_node::Site;
use crate::samples::Row;

/// The nights that are averaged for a month. They include two renewals of every flag.
const MONTH: u32 = 2 * RENEW_EVERY_DAYS;

/// Nightly reports of a whole loan book.
#[derive(Debug, Args)]
pub(crate) struct Book {
    #[command(flatten)]
    site: Site,
    /// The program that the part `release` compares with. It runs without `renew_every`.
    #[arg(long, value_name = "FILE")]
    reference: Option<PathBuf>,
    /// The number of loans. Default: 2000 for `age`, 10 for `release` and 1000000 for `large`.
    #[arg(long, value_parser = value_parser!(u64).range(10..))]
    subjects: Option<u64>,
    /// The number of nights after the first. Default: 730 for `age`, 365 for `release` and 3 for `large`.
    #[arg(long, value_parser = value_parser!(u32).range(1..))]
    nights: Option<u32>,
    /// Measure only this part; may be repeated.
    #[arg(long = "only", value_enum)]
    parts: Vec<Part>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Part {
    Release,
    Age,
    Large,
}

impl Book {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let mut rows = Vec::new();
        for part in if self.parts.is_empty() { Part::value_variants() } else { &self.parts } {
            rows.extend(match part {
                Part::Release => self.beside_release(schedule).await?,
                Part::Age => self.aged(schedule).await?,
                Part::Large => self.large(schedule).await?,
            });
        }
        Ok(rows)
    }

    async fn lender(&self, name: &str, loans: Loans) -> anyhow::Result<Lender> {
        let Site { interlock, directory } = &self.site;
        Lender::start(interlock, &directory.join(name), loans, Renewal::Periodic).await
    }

    /// Overdue loans on this program and on the reference.
    async fn beside_release(&self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let reference = self.reference.as_ref();
        let reference =
            reference.context("the part release needs --reference or INTERLOCK_RELEASED")?;
        let (loans, nights) =
            (Loans::overdue(self.subjects.unwrap_or(10)), self.nights.unwrap_or(365));
        let (directory, measured) =
            (self.site.directory.join("other"), nights.min(RENEW_EVERY_DAYS));
        let this = self.lender("this", loans).await?;
        let other = Lender::start(reference, &directory, loans, Renewal::EveryReport).await?;
        this.age(nights - measured).await?;
        other.age(nights - measured).await?;
        let times = schedule.with_rounds(measured).compare([this.nights(), other.nights()]).await?;
        let [rate, other_rate] = times.map(|it| 1e3 / it.millis("", "ms").mean());
        let rate = Row::of(
            format!("overdue loans after {nights} nights, to the other program"),
            rate,
            "loans/s",
        );
        let flags = Row::of("flags signed, to the other program", this.flags() as f64, "flags");
        Ok(vec![
            rate.over(other_rate).aim(">= 20"),
            flags.over(other.flags() as f64).aim("<= 0.125"),
        ])
    }

    /// The last month of an old book, in turns with the first month of a new one.
    async fn aged(&self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let (loans, nights) =
            (Loans::mixed(self.subjects.unwrap_or(2_000)), self.nights.unwrap_or(730));
        let (old, measured) = (self.lender("old", loans).await?, nights.min(MONTH));
        old.age(nights - measured).await?;
        let new = self.lender("new", loans).await?;
        let months = schedule.with_rounds(measured).compare([old.nights(), new.nights()]).await?;
        let [last, first] = months.map(|it| it.cpu_per_turn("").mean());
        let name = format!("a night after {nights} nights, to the first month");
        Ok(vec![Row::of(name, last, "CPU ms").over(first).aim("<= 2")])
    }

    /// A large book, in turns with an idle node, PostgreSQL and a tenth of the book.
    async fn large(&self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let count = self.subjects.unwrap_or(1_000_000);
        let large = self.lender("large", Loans::mixed(count)).await?;
        let small = self.lender("small", Loans::mixed(count / 10)).await?;
        let table = Table::start(&self.site.directory.canonicalize()?.join("postgres")).await?;
        let cases =
            [large.nights(), large.idle(), table.nights(Loans::mixed(count)), small.nights()];
        let [nights, idle, upserts, tenth] =
            schedule.with_rounds(self.nights.unwrap_or(3)).compare(cases).await?;
        let upserts = upserts.rate("  floor: PostgreSQL", "loans/s");
        let cpu = nights.cpu_per_turn("a night, to a tenth of the book");
        let memory =
            Row::of("peak memory, to a tenth of the book", large.peak_memory_mib()?, "MiB");
        Ok(vec![
            nights.rate(format!("{count} loans"), "loans/s").beside(&upserts).aim(">= 0.25"),
            upserts,
            nights
                .p99("p99 of a check during the batch, to idle")
                .beside(&idle.p99(""))
                .aim("<= 15"),
            cpu.beside(&tenth.cpu_per_turn("")).aim("<= 12"),
            memory.over(small.peak_memory_mib()?).aim("<= 2"),
        ])
    }
}
