//! The same book in PostgreSQL: one row per loan, which each night overwrites.

use std::path::Path;
use std::sync::Arc;
use std::time::SystemTime;

use anyhow::ensure;
use tokio_postgres::{Client, Statement};

use super::loans::{Loan, LoanSink, Loans};
use crate::benchmarks::peers::postgres::PostgreSql;
use crate::harness::load::BATCH_CALLERS;
use crate::harness::measurement::Case;

const TABLE: &str = "CREATE TABLE loans (
    loan text PRIMARY KEY,
    id_number text NOT NULL,
    days_overdue integer NOT NULL,
    balance bigint NOT NULL,
    overdue_amount bigint NOT NULL,
    as_of timestamptz NOT NULL)";
const UPSERT: &str = "INSERT INTO loans
    SELECT *, $6::timestamptz FROM unnest($1::text[], $2::text[], $3::bigint[], $4::bigint[], $5::bigint[])
    ON CONFLICT (loan) DO UPDATE SET id_number = excluded.id_number, days_overdue = excluded.days_overdue,
        balance = excluded.balance, overdue_amount = excluded.overdue_amount, as_of = excluded.as_of";

pub(super) struct Table {
    server: PostgreSql,
    connections: Vec<Upserts>,
}

#[derive(Clone)]
struct Upserts(Arc<Client>, Statement);

impl Table {
    pub(super) async fn start(directory: &Path) -> anyhow::Result<Self> {
        let server = PostgreSql::start(directory, TABLE)?;
        let mut connections = Vec::new();
        for _ in 0..BATCH_CALLERS {
            let client = server.client().await?;
            let upsert = client.prepare(UPSERT).await?;
            connections.push(Upserts(Arc::new(client), upsert));
        }
        Ok(Self {
            server,
            connections,
        })
    }

    /// A case in which each turn is a night.
    pub(super) fn nights(&self, loans: Loans) -> Case<'_> {
        let mut nights = 0;
        let case = Case::new(async move |_| {
            nights += 1;
            loans
                .send(&self.connections, nights - 1, SystemTime::now())
                .await
        });
        case.served_by(self.server.processes.clone())
    }
}

impl LoanSink for Upserts {
    async fn store(&mut self, loans: Vec<Loan>, as_of: SystemTime) -> anyhow::Result<()> {
        let (numbers, borrowers): (Vec<_>, Vec<_>) = loans
            .iter()
            .map(|it| (it.number.as_str(), it.borrower.id_number()))
            .unzip();
        let column = |of: fn(&Loan) -> u32| loans.iter().map(of).map(i64::from).collect::<Vec<_>>();
        let days = column(|it| it.days_overdue);
        let balances = column(|it| it.balance);
        let overdue = column(|it| it.overdue_amount);
        let Self(client, upsert) = &*self;
        let rows = client
            .execute(
                upsert,
                &[&numbers, &borrowers, &days, &balances, &overdue, &as_of],
            )
            .await?;
        ensure!(
            rows == loans.len() as u64,
            "expected {} rows, got {rows}",
            loans.len()
        );
        Ok(())
    }
}
