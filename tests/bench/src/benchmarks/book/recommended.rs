//! A large book on the recommended set-up: a complete list of shared loans, sent through the API or imported.

use super::Book;
use super::lender::{NightCost, RENEW_EVERY_DAYS, Sender, Sharing};
use super::loans::Loans;
use crate::harness::samples::Row;

/// How often a night through the API and an import take turns.
const IMPORTS: usize = 3;

impl Book {
    /// A fortnight through the API, which includes the renewal of every flag, and then imports.
    pub(super) async fn recommended(&self) -> anyhow::Result<Vec<Row>> {
        let count = self.subjects.unwrap_or(1_000_000);
        let server = self.database("recommended")?;
        let lender = self
            .lender("recommended", &server, Loans::mixed(count), Sharing::Shared)
            .await?;

        let first = lender.night_without_checks(Sender::List).await?;
        let mut nights = Vec::new();
        for night in 1..=self.nights.unwrap_or(RENEW_EVERY_DAYS + 1) {
            let cost = lender.night_without_checks(Sender::List).await?;
            eprintln!("night {night}: {:.1?}, CPU {:.1?}", cost.took, cost.cpu);
            nights.push(cost);
        }

        let (mut api, mut imports) = (Vec::new(), Vec::new());
        for _ in 0..IMPORTS {
            api.push(lender.night_without_checks(Sender::List).await?);
            imports.push(lender.night_without_checks(Sender::Import).await?);
        }

        let usual = seconds("a usual night", &nights);
        let slowest = nights.iter().copied().max_by_key(|it| it.took);
        let slowest = seconds(
            "the slowest later night, to a usual one",
            slowest.as_slice(),
        );
        Ok(vec![
            seconds(&format!("{count} shared loans, the first night"), &[first]),
            slowest.over(usual.value()).aim("<= 1.5"),
            usual,
            seconds("an import, to the API", &imports)
                .beside(&seconds("", &api))
                .aim("<= 1.2"),
        ])
    }
}

fn seconds(name: &str, nights: &[NightCost]) -> Row {
    let seconds = nights.iter().map(|it| it.took.as_secs_f64());
    Row::rounds(name, seconds.collect(), "s")
}
