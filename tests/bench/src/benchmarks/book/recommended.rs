//! A large book on the recommended set-up: shared loans, sent through the API or imported as a list.

use std::path::Path;

use super::Book;
use super::lender::{Lender, NightCost, Sender, Sharing};
use super::loans::Loans;
use crate::harness::samples::Row;

/// One lender's nights.
struct Nights {
    first: NightCost,
    /// Those that mostly repeat the night before.
    usual: Vec<NightCost>,
    /// The one in which every flag and every entry at the counter is renewed.
    renewal: NightCost,
}

impl Book {
    /// The lenders run one after the other, because each takes minutes and much memory.
    pub(super) async fn recommended(&self) -> anyhow::Result<Vec<Row>> {
        let program = &self.site.interlock;
        let api = self.measure_nights("api", program, Sender::Api).await?;
        let import = self
            .measure_nights("import", program, Sender::Import)
            .await?;
        let mut import = self.describe("import", &import);

        if let Some(program) = &self.reference {
            let other = self
                .measure_nights("other", program, Sender::Import)
                .await?;
            let other = self.describe("", &other);
            import = import
                .into_iter()
                .zip(&other)
                .map(|(row, other)| row.beside(other))
                .collect();
        }
        let mut rows = self.describe("API", &api);
        rows.append(&mut import);
        Ok(rows)
    }

    fn loan_count(&self) -> u64 {
        self.subjects.unwrap_or(1_000_000)
    }

    async fn measure_nights(
        &self,
        name: &str,
        program: &Path,
        sender: Sender,
    ) -> anyhow::Result<Nights> {
        let database = self.database(name)?;
        let url = database.create("counter")?;
        let directory = self.site.directory.join(name);
        let loans = Loans::mixed(self.loan_count());
        let lender = Box::pin(Lender::start(
            program,
            &directory,
            &url,
            loans,
            Sharing::Shared,
        ))
        .await?;

        let first = lender.night_without_checks(sender).await?;
        let mut usual = Vec::new();
        for _ in 0..self.nights.unwrap_or(3) {
            usual.push(lender.night_without_checks(sender).await?);
        }
        lender.skip_to_renewal().await?;
        let renewal = lender.night_without_checks(sender).await?;
        Ok(Nights {
            first,
            usual,
            renewal,
        })
    }

    /// The time and the node's CPU time for each kind of night.
    fn describe(&self, sender: &str, nights: &Nights) -> Vec<Row> {
        let count = self.loan_count();
        let kinds = [
            ("the first night", &[nights.first][..]),
            ("a usual night", &nights.usual),
            ("a night of renewals", &[nights.renewal]),
        ];
        let rows = kinds.into_iter().flat_map(|(kind, costs)| {
            let seconds = costs.iter().map(|it| it.took.as_secs_f64()).collect();
            let cpu = costs
                .iter()
                .map(|it| it.cpu.as_secs_f64() * 1e6 / count as f64);
            [
                Row::rounds(
                    format!("{count} shared loans, {sender}, {kind}"),
                    seconds,
                    "s",
                ),
                Row::rounds("  node CPU", cpu.collect(), "µs/report"),
            ]
        });
        rows.collect()
    }
}
