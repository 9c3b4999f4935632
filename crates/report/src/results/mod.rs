//! The lender's results: what its application checks said, and how its loans then performed.

mod html;
mod performance;
mod summary;
#[cfg(test)]
mod tests;

use interlock_client::view::{Term, time};
use interlock_client::{Client, Error, Time, v1};
use serde::Serialize;

pub use self::performance::{LoanTotal, Performance};
use crate::gain::ComparedCounts;
use crate::loan_gain::is_warning;
use crate::source::{Parts, required};
use crate::{ComparedMeasures, LoanGain, Source};

/// What one member has gained from sharing, and whom it has troubled.
#[derive(Debug, Clone, Serialize)]
pub struct ResultsReport {
    /// The node and its state.
    #[serde(flatten)]
    pub source: Source,
    /// The start of the period in which the loans were granted.
    pub from: Time,
    /// Its end, which is excluded.
    pub to: Time,
    /// Whether older loans are left out because the node has dropped early states of some.
    pub period_shortened: bool,
    /// When the applications begin, since checks expire sooner than loans.
    pub applications_from: Time,
    /// For how many days after its grant a loan is observed.
    pub window_days: u32,
    /// How many days overdue make a loan bad.
    pub bad_days: u32,
    /// The applications with a warning.
    pub applications_warned: ComparedCounts,
    /// The figures for loans with a check and an outcome.
    #[serde(flatten)]
    pub gain: LoanGain,
    /// Restrictions on customers that turned out to rest on a mistake.
    pub wrongful_measures: WrongfulMeasures,
    /// The counts behind these figures.
    pub measures: Vec<MeasureResults>,
    /// The loans without a usable check.
    pub unmatched: Performance,
    /// The loans without a grant date, which are in no other figure.
    pub undated_loans: u64,
    /// The applications without a usable answer, which are in no other figure.
    pub unusable_applications: u64,
    /// How many of them were checked while the node was degraded.
    pub degraded_applications: u64,
    /// The counted applications whose answers were incomplete.
    pub incomplete_applications: u64,
}

/// The applications and loans with one pair of answers.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct MeasureResults {
    /// The answers.
    #[serde(flatten)]
    pub measures: ComparedMeasures,
    /// How many applications got them.
    pub applications: u64,
    /// The loans that were granted after them.
    pub loans: Performance,
}

/// Wrongful measures, by whose mistake they were.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct WrongfulMeasures {
    /// After this member's own mistakes.
    pub alone: u64,
    /// After anyone's.
    pub sharing: u64,
    /// After other members'.
    pub only_sharing: u64,
    /// Whether some are missing, or could not be attributed.
    pub partial: bool,
}

impl ResultsReport {
    /// Asks the node, which audits the request.
    ///
    /// # Errors
    /// When the node cannot be reached or refuses, or its response breaks off.
    pub async fn fetch(client: &Client, request: &v1::ReportResultsRequest) -> Result<Self, Error> {
        let mut parts = Parts::open(client, request).await?;
        let mut results = None;
        while let Some(part) = parts.next().await? {
            results = results.or(part.results);
        }
        Self::new(parts.source, required(results, "results")?)
    }

    fn new(source: Source, results: v1::LenderResults) -> Result<Self, Error> {
        let mut applications_warned = ComparedCounts::default();
        let mut gain = LoanGain::default();
        let mut rows = Vec::new();
        for row in results.measures {
            let [alone, sharing] = [row.alone, row.sharing].map(Term::from_wire);
            let measures = ComparedMeasures { alone, sharing };
            let loans = Performance::read(row.loans)?;
            measures.count(&mut applications_warned, row.applications, is_warning);
            gain.add(measures, loans.bad.count, loans.good.count);
            rows.push(MeasureResults {
                measures,
                applications: row.applications,
                loans,
            });
        }

        Ok(Self {
            source,
            from: required(time(results.from), "period")?,
            to: required(time(results.to), "period")?,
            applications_from: required(time(results.applications_from), "period")?,
            period_shortened: results.period_shortened,
            window_days: results.window_days,
            bad_days: results.bad_days,
            applications_warned,
            gain,
            wrongful_measures: WrongfulMeasures {
                alone: results.wrongful_own,
                sharing: results.wrongful_own + results.wrongful_others,
                only_sharing: results.wrongful_others,
                partial: results.wrongful_partial,
            },
            measures: rows,
            unmatched: Performance::read(results.unmatched)?,
            undated_loans: results.undated_loans,
            unusable_applications: results.unusable_applications,
            degraded_applications: results.degraded_applications,
            incomplete_applications: results.incomplete_applications,
        })
    }
}
