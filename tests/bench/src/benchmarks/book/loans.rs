//! The generated loans, and the nightly job that sends them.

use std::fs::File;
use std::io::{BufWriter, Write as _};
use std::path::Path;
use std::time::{Instant, SystemTime};

use interlock_torture::consent::NOTICE;
use tokio::task::JoinSet;

use crate::harness::borrowers::Borrower;
use crate::harness::load::BATCH;
use crate::harness::measurement::Turn;

/// One loan in this many is in arrears.
const OVERDUE_EVERY: u64 = 20;
/// From here on, more days do not change a flag's severity.
const LONG_OVERDUE_DAYS: u32 = 200;

/// A book of loans. Those in arrears stay so, which gives the longest histories.
#[derive(Debug, Clone, Copy)]
pub(super) struct Loans {
    pub count: u64,
    /// Set if all are long overdue, and each borrower has this many.
    per_borrower: Option<u64>,
}

/// A loan's state on one night. Amounts are whole yuan.
pub(super) struct Loan {
    pub number: String,
    pub borrower: Borrower,
    pub days_overdue: u32,
    pub balance: u32,
    pub overdue_amount: u32,
}

/// A connection to a server that stores loans durably.
pub(super) trait LoanSink: Clone + Send + 'static {
    /// Stores the loans with one request, and checks the answer.
    fn store(
        &mut self,
        loans: Vec<Loan>,
        as_of: SystemTime,
    ) -> impl Future<Output = anyhow::Result<()>> + Send;
}

impl Loans {
    /// A book with one loan per borrower, and 5% in arrears.
    pub(super) const fn mixed(count: u64) -> Self {
        Self {
            count,
            per_borrower: None,
        }
    }

    pub(super) const fn overdue(count: u64, per_borrower: u64) -> Self {
        Self {
            count,
            per_borrower: Some(per_borrower),
        }
    }

    /// Sends every loan, with one batch in flight on each connection.
    pub(super) async fn send(
        self,
        sinks: &[impl LoanSink],
        night: u32,
        as_of: SystemTime,
    ) -> anyhow::Result<Turn> {
        let begun = Instant::now();
        let mut callers = JoinSet::new();
        for (first, mut sink) in (0..).zip(sinks.iter().cloned()) {
            let batches = (first..self.count.div_ceil(BATCH)).step_by(sinks.len());
            callers.spawn(async move {
                for batch in batches {
                    let numbers = batch * BATCH..self.count.min((batch + 1) * BATCH);
                    sink.store(numbers.map(|it| self.loan(it, night)).collect(), as_of)
                        .await?;
                }
                anyhow::Ok(())
            });
        }
        while let Some(ended) = callers.join_next().await {
            ended??;
        }
        Ok(Turn::of(self.count, begun.elapsed()))
    }

    /// Writes the night's list as a CSV file.
    pub(super) fn write_list(
        self,
        path: &Path,
        night: u32,
        granted_on: &str,
    ) -> std::io::Result<()> {
        let mut file = BufWriter::new(File::create(path)?);
        writeln!(
            file,
            "loan,id_number,days_overdue,balance,overdue_amount,granted_at,notice_ref"
        )?;
        for loan in (0..self.count).map(|number| self.loan(number, night)) {
            let Loan {
                number,
                borrower,
                days_overdue,
                balance,
                overdue_amount,
            } = loan;
            let id_number = borrower.id_number();
            writeln!(
                file,
                "{number},{id_number},{days_overdue},{balance},{overdue_amount},{granted_on},{NOTICE}"
            )?;
        }
        file.flush()
    }

    /// Arrears start at 1 to 113 days and grow daily. Other loans pay an instalment every 30 days.
    fn loan(self, index: u64, night: u32) -> Loan {
        let number = Borrower(index).case_ref();
        let borrower = Borrower(index / self.per_borrower.unwrap_or(1));
        let first_day = self.per_borrower.map_or(1, |_| LONG_OVERDUE_DAYS);
        let days = first_day + (index * 37 % 113) as u32 + night;
        if index.is_multiple_of(OVERDUE_EVERY) || self.per_borrower.is_some() {
            Loan {
                number,
                borrower,
                days_overdue: days,
                balance: 60_000 + days,
                overdue_amount: 500 + days,
            }
        } else {
            let balance = 500 + 60_000_u32.saturating_sub(days / 30 * 500);
            Loan {
                number,
                borrower,
                days_overdue: 0,
                balance,
                overdue_amount: 0,
            }
        }
    }
}
