//! Application checks through a node and a counter on PostgreSQL: their rate beside plain PostgreSQL, and
//! how their time grows with the number of entries and with the users of a device.

mod database;
mod deployment;
mod drawdowns;

use std::path::PathBuf;

use anyhow::ensure;
use clap::Args;
use interlock_torture::consent::check_request;
use interlock_wire::counter::MAX_PEOPLE;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::{self, subject::By};

pub(crate) use self::database::Database;
use self::deployment::Deployment;
use crate::harness::api::Link;
use crate::harness::borrowers::Borrower;
use crate::harness::callers::Caller;
use crate::harness::measurement::{Measured, Schedule};
use crate::harness::own_node::Site;
use crate::harness::samples::Row;

const CALLERS: usize = 64;
/// How many times more entries the large database has than the small one.
const GROWTH: u64 = 100;
/// How many of the large database's entries stem from each real check.
const COPIES: u64 = 1_000;

/// `CheckApplication` with a counter.
#[derive(Debug, Args)]
pub(crate) struct Counter {
    #[command(flatten)]
    site: Site,
    /// The entries in the small database, and the users of the shared device.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u64).range(640..))]
    subjects: u64,
    /// Instead, compare the time per check with that of this program, such as the last release.
    #[arg(long, value_name = "FILE")]
    reference: Option<PathBuf>,
}

impl Counter {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let site = &self.site;
        let few = self.subjects;
        let database = Database::start(&site.directory.join("postgres"), few)?;
        if let Some(interlock) = self.reference.clone() {
            let reference = Site {
                interlock,
                directory: site.directory.clone(),
            };
            return Box::pin(self.compare_with(&reference, &database, schedule)).await;
        }
        let mut large = Deployment::start(site, &database, "large").await?;
        let many = large.fill(few * GROWTH / COPIES, Device::None).await? * COPIES;
        large.multiply(COPIES).await?;
        let small = Deployment::start(site, &database, "small").await?;
        small.fill(few, Device::None).await?;

        let [
            with_few,
            with_many,
            plain,
            one_with_few,
            one_with_many,
            one_plain,
        ] = schedule
            .compare([
                small.case(CALLERS, Device::None).await?,
                large.case(CALLERS, Device::None).await?,
                database.plain_case(CALLERS).await?,
                small.case(1, Device::None).await?,
                large.case(1, Device::None).await?,
                database.plain_case(1).await?,
            ])
            .await?;
        let floor = "  floor: PostgreSQL, insert and count";
        let plain = plain.rate(floor, "checks/s");
        let one_plain = one_plain.latency(floor);
        let mut rows = vec![
            with_few
                .rate(format!("checks, {CALLERS} callers"), "checks/s")
                .beside(&plain)
                .aim(">= 0.33"),
            with_few.latency("  until answered"),
            plain,
            one_with_few.latency("check, one caller").beside(&one_plain),
            one_plain,
        ];
        let names = [many, few].map(|it| format!("{it} entries"));
        rows.extend(growth(
            &names,
            &[with_many, with_few, one_with_many, one_with_few],
            "<= 1.5",
        ));

        // So far, nearly every check of the large database has changed index pages for the first time since
        // the checkpoint, so PostgreSQL has logged them whole.
        large.check(2 * few, Device::None).await?;
        let cases = [
            large.case(CALLERS, Device::None).await?,
            small.case(CALLERS, Device::None).await?,
        ];
        let [with_many, with_few] = schedule.compare(cases).await?;
        let floor = with_few.micros(format!("  floor: {few} entries"), "µs/check");
        let name = format!("{many} entries, {CALLERS} callers, sustained");
        rows.extend([
            with_many
                .micros(name, "µs/check")
                .beside(&floor)
                .aim("<= 1.5"),
            floor,
        ]);

        let cases = [
            small.drawdowns(CALLERS, few).await?,
            small.case(CALLERS, Device::None).await?,
            small.drawdowns(1, few).await?,
            small.case(1, Device::None).await?,
        ];
        let names = ["a drawdown check", "an application check"].map(str::to_owned);
        rows.extend(growth(&names, &schedule.compare(cases).await?, "<= 1"));

        small.fill(few, Device::Spreading).await?;
        let cases = [
            small.case(CALLERS, Device::Shared).await?,
            small.case(CALLERS, Device::Own).await?,
            small.case(1, Device::Shared).await?,
            small.case(1, Device::Own).await?,
        ];
        let names = [
            format!("a device of {few} people"),
            "a new device".to_owned(),
        ];
        rows.extend(growth(&names, &schedule.compare(cases).await?, "<= 1.5"));
        Ok(rows)
    }

    async fn compare_with(
        &self,
        reference: &Site,
        database: &Database,
        schedule: Schedule,
    ) -> anyhow::Result<Vec<Row>> {
        let new = Deployment::start(&self.site, database, "measured").await?;
        let old = Deployment::start(reference, database, "reference").await?;
        for deployment in [&new, &old] {
            deployment.fill(self.subjects, Device::Spreading).await?;
        }
        let mut rows = Vec::new();
        for (name, device) in [
            ("checks", Device::None),
            ("a new device", Device::Own),
            ("a popular device", Device::Shared),
        ] {
            let cases = [
                new.case(CALLERS, device).await?,
                old.case(CALLERS, device).await?,
                new.case(1, device).await?,
                old.case(1, device).await?,
            ];
            let names = [name, "the reference"].map(str::to_owned);
            rows.extend(growth(&names, &schedule.compare(cases).await?, "<= 1.15"));
        }
        Ok(rows)
    }
}

/// The time per check of a case beside its floor, with many callers and with one.
fn growth(
    [name, floor]: &[String; 2],
    [busy, busy_floor, lone, lone_floor]: &[Measured; 4],
    target: &'static str,
) -> [Row; 4] {
    let floor = format!("  floor: {floor}");
    let busy_floor = busy_floor.micros(&floor, "µs/check");
    let lone_floor = lone_floor.latency(floor);
    [
        busy.micros(format!("{name}, {CALLERS} callers"), "µs/check")
            .beside(&busy_floor)
            .aim(target),
        busy_floor,
        lone.latency(format!("{name}, one caller"))
            .beside(&lone_floor)
            .aim(target),
        lone_floor,
    ]
}

/// The device that an application names beside the identity number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Device {
    None,
    Own,
    /// The shared one, while it may still have few users.
    Spreading,
    Shared,
}

/// Checks of new borrowers.
struct Checks(Link, Device);

impl Caller for Checks {
    async fn call(&mut self) -> anyhow::Result<u64> {
        let Self(link, device) = self;
        let borrower = Borrower::next();
        let mut identifiers = vec![borrower.subject()];
        if *device != Device::None {
            let value = format!(
                "device-{:012}",
                if *device == Device::Own {
                    borrower.0
                } else {
                    1
                }
            );
            let raw = v1::RawIdentifier {
                id_type: v1::IdType::Device.into(),
                value,
            };
            identifiers.push(v1::Subject {
                by: Some(By::Identifier(raw)),
            });
        }

        let request = link.request(check_request(identifiers, borrower.case_ref()));
        let mut client = ActivitiesClient::new(link.channel.clone());
        let answer = client.check_application(request).await?.into_inner();

        ensure!(
            !answer.known && answer.counts.is_some_and(|it| it.lenders == 1),
            "expected a new application at one lender"
        );
        let others = answer
            .shared_identifiers
            .first()
            .map(|it| Some(it.windows.first()?.counts?.people));
        let expected = match device {
            Device::None => None,
            Device::Own => Some(None),
            Device::Spreading => others,
            Device::Shared => Some(Some(MAX_PEOPLE)),
        };
        ensure!(
            others == expected,
            "expected {expected:?} other users, got {others:?}"
        );
        Ok(1)
    }
}
