//! A loan book that is reported every night, in accelerated time, while application checks arrive.

mod lender;
mod loans;
mod recommended;
mod table;

use clap::{Args, ValueEnum, value_parser};

use self::lender::{Lender, RENEW_EVERY_DAYS, Sender, Sharing};
use self::loans::Loans;
use self::table::Table;
use crate::benchmarks::counter::Database;
use crate::harness::measurement::Schedule;
use crate::harness::own_node::Site;
use crate::harness::samples::Row;

/// The nights that are averaged for a month. They include two renewals of every flag.
const MONTH: u32 = 2 * RENEW_EVERY_DAYS;

/// Nightly reports of a whole loan book.
#[derive(Debug, Args)]
pub(crate) struct Book {
    #[command(flatten)]
    site: Site,
    /// The number of loans. Default: 2000 for `age`, 20000 for `shared`, 6000 for `crowded`, otherwise 1000000.
    #[arg(long, value_parser = value_parser!(u64).range(10..))]
    subjects: Option<u64>,
    /// The number of nights after the first. Default: 730 for `age`, 28 for `shared`, 15 for `recommended`, otherwise 3.
    #[arg(long, value_parser = value_parser!(u32).range(1..))]
    nights: Option<u32>,
    /// Measure only this part; may be repeated.
    #[arg(long = "only", value_enum)]
    parts: Vec<Part>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Part {
    Age,
    Shared,
    Large,
    /// A complete list of shared loans, through the API and as a file.
    Recommended,
    /// Borrowers with many overdue loans.
    Crowded,
}

impl Book {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let mut rows = Vec::new();
        for part in if self.parts.is_empty() {
            Part::value_variants()
        } else {
            &self.parts
        } {
            rows.extend(match part {
                Part::Age => self.aged(schedule).await?,
                Part::Shared => Box::pin(self.shared()).await?,
                Part::Large => Box::pin(self.large(schedule)).await?,
                Part::Recommended => Box::pin(self.recommended()).await?,
                Part::Crowded => vec![
                    Box::pin(self.crowded(Sharing::Private)).await?,
                    Box::pin(self.crowded(Sharing::Shared)).await?,
                ],
            });
        }
        Ok(rows)
    }

    fn database(&self, name: &str) -> anyhow::Result<Database> {
        Database::start(&self.site.directory.join(format!("{name}-database")), 0)
    }

    /// Starts a lender whose counter has a new database on this server.
    async fn lender(
        &self,
        name: &str,
        server: &Database,
        loans: Loans,
        sharing: Sharing,
    ) -> anyhow::Result<Lender> {
        let directory = self.site.directory.join(name);
        let url = server.create(name)?;
        let start = Lender::start(&self.site.interlock, &directory, &url, loans, sharing);
        Box::pin(start).await
    }

    /// The last month of an old book, in turns with the first month of a new one.
    async fn aged(&self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let loans = Loans::mixed(self.subjects.unwrap_or(2_000));
        let nights = self.nights.unwrap_or(730);
        let server = self.database("age")?;
        let old = self
            .lender("aged", &server, loans, Sharing::Private)
            .await?;
        let measured = nights.min(MONTH);
        old.age(nights - measured).await?;
        let new = self
            .lender("fresh", &server, loans, Sharing::Private)
            .await?;
        let months = schedule
            .with_rounds(measured)
            .compare([old.nights(), new.nights()])
            .await?;
        let [last, first] = months.map(|it| it.cpu_per_turn("").mean());
        let name = format!("a night after {nights} nights, to the first month");
        Ok(vec![
            Row::of(name, last, "CPU ms").over(first).aim("<= 1.5"),
        ])
    }

    /// Shared loans, in turns with unshared ones. Checks would hide the differences.
    async fn shared(&self) -> anyhow::Result<Vec<Row>> {
        let loans = Loans::mixed(self.subjects.unwrap_or(20_000));
        let nights = self.nights.unwrap_or(MONTH);

        // A server has one log for all of its databases.
        let servers = [self.database("shared")?, self.database("unshared")?];
        let lenders = [
            self.lender("shared", &servers[0], loans, Sharing::Shared)
                .await?,
            self.lender("unshared", &servers[1], loans, Sharing::Private)
                .await?,
        ];

        let mut cpu_micros: [Vec<f64>; 2] = Default::default();
        let mut log_bytes: [Vec<f64>; 2] = Default::default();
        for _ in 0..=nights {
            for (index, lender) in lenders.iter().enumerate() {
                let cpu = lender.night_without_checks(Sender::Api).await?.cpu;
                let before = cpu_micros[index].last().copied().unwrap_or(0.0);
                cpu_micros[index].push(before + cpu.as_secs_f64() * 1e6);
                log_bytes[index].push(servers[index].checkpoint()?);
            }
        }

        let reports = loans.count as f64 * f64::from(nights);
        let per_report = |totals: Vec<f64>| (totals[totals.len() - 1] - totals[0]) / reports;
        let [cpu, unshared_cpu] = cpu_micros.map(per_report);
        let [log, _] = log_bytes.map(per_report);
        Ok(vec![
            Row::of("database log", log, "B/report"),
            Row::of("node CPU, to unshared loans", cpu, "µs/report")
                .over(unshared_cpu)
                .aim("<= 1.2"),
        ])
    }

    /// Borrowers with 300 overdue loans each, in turns with borrowers who have 10.
    async fn crowded(&self, sharing: Sharing) -> anyhow::Result<Row> {
        let count = self.subjects.unwrap_or(6_000);
        let kind = match sharing {
            Sharing::Shared => "shared",
            Sharing::Private => "unshared",
        };
        let server = self.database(&format!("crowded-{kind}"))?;
        let [many, few] = ["many", "few"].map(|it| format!("{it}_{kind}"));
        let lenders = [
            self.lender(&many, &server, Loans::overdue(count, 300), sharing)
                .await?,
            self.lender(&few, &server, Loans::overdue(count, 10), sharing)
                .await?,
        ];

        // The first night creates the loans, and the second follows that change.
        let mut cpu_micros: [Vec<f64>; 2] = Default::default();
        for night in 0..self.nights.unwrap_or(3) + 2 {
            for (lender, costs) in lenders.iter().zip(&mut cpu_micros) {
                let cpu = lender.night_without_checks(Sender::Api).await?.cpu;
                eprintln!("night {night}: CPU {cpu:.1?}");
                costs.extend((night >= 2).then(|| cpu.as_secs_f64() * 1e6 / count as f64));
            }
        }

        let name = format!("node CPU with 300 {kind} overdue loans per borrower, to 10");
        let [many, few] = cpu_micros.map(|it| Row::rounds(&name, it, "µs/report"));
        Ok(many.beside(&few).aim("<= 2"))
    }

    /// A large book, in turns with an idle node, PostgreSQL and a tenth of the book.
    async fn large(&self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let count = self.subjects.unwrap_or(1_000_000);
        let server = self.database("large")?;
        let large = self
            .lender("large", &server, Loans::mixed(count), Sharing::Private)
            .await?;
        let small = self
            .lender("small", &server, Loans::mixed(count / 10), Sharing::Private)
            .await?;
        let table = Table::start(&self.site.directory.canonicalize()?.join("table")).await?;

        let cases = [
            large.nights(),
            large.idle(),
            table.nights(Loans::mixed(count)),
            small.nights(),
        ];
        let [nights, idle, upserts, tenth] = schedule
            .with_rounds(self.nights.unwrap_or(3))
            .compare(cases)
            .await?;

        let upserts = upserts.rate("  floor: PostgreSQL", "loans/s");
        let cpu = nights.cpu_per_turn("a night, to a tenth of the book");
        let memory = Row::of(
            "peak memory, to a tenth of the book",
            large.peak_memory_mib()?,
            "MiB",
        );
        Ok(vec![
            nights
                .rate(format!("{count} unshared loans"), "loans/s")
                .beside(&upserts)
                .aim(">= 0.4"),
            upserts,
            nights
                .p99("p99 of a check during the batch, to idle")
                .beside(&idle.p99(""))
                .aim("<= 15"),
            cpu.beside(&tenth.cpu_per_turn("")).aim("<= 11"),
            memory.over(small.peak_memory_mib()?).aim("<= 2"),
        ])
    }
}
