//! The lender's loans at risk: their totals, and the loans to look at first.

mod list;
mod summary;
#[cfg(test)]
mod tests;

use interlock_client::view::{Term, time};
use interlock_client::{Client, Error, Language, Measure, Time, v1};
use interlock_i18n::msg;
use serde::Serialize;

pub use self::list::LoanName;
use self::list::{FirstLoans, List};
use self::summary::Summary;
use crate::export::serialize_exposed;
use crate::source::{Parts, required};
use crate::{Balance, Source, page};

/// One member's loans whose borrowers are in trouble at other lenders. The totals are those of
/// [`v1::ExposureTotals`], and have written-off loans only where stated.
#[derive(Debug, Clone, Serialize)]
pub struct ExposureReport {
    /// The node and its state.
    #[serde(flatten)]
    pub source: Source,
    /// The mildest measure that was asked for.
    pub min_measure: Option<Term<Measure>>,
    /// The time since which news was asked for.
    pub since: Option<Time>,
    /// All running loans.
    pub book: Total,
    /// The loans at risk that match the filters.
    pub listed: Total,
    /// Those of them that pay on time here.
    pub on_time: Total,
    /// The listed loans by measure, the most severe first.
    pub measures: Vec<MeasureTotal>,
    /// The running loans that are not monitored.
    pub without_document: Total,
    /// The running loans that were not reported since the pepper was rotated.
    pub outdated: Total,
    /// All written-off loans.
    pub written_off_book: Total,
    /// The listed written-off loans.
    pub written_off: Total,
    /// The running loans whose borrowers' arrears elsewhere are too mild for a measure. They are in no
    /// total of listed loans.
    pub mild: Total,
    /// The first 1,000 loans: those that pay on time, the overdue ones, the written-off ones and the
    /// mild ones, each by balance.
    #[serde(serialize_with = "serialize_exposed")]
    pub loans: Vec<v1::ExposedLoan>,
}

/// The size of a set of loans.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct Total {
    /// The number of loans.
    pub loans: u64,
    /// The number of borrowers.
    pub borrowers: u64,
    /// Whether that is an estimate.
    pub borrowers_estimated: bool,
    /// The sum of the reported balances, if there are any.
    pub balance: Option<Balance>,
    /// The number of loans without one.
    pub without_balance: u64,
}

/// The listed loans with one measure.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct MeasureTotal {
    /// The most severe of the enforced, the decided and the announced measure.
    pub measure: Term<Measure>,
    /// Its loans.
    #[serde(flatten)]
    pub total: Total,
}

impl ExposureReport {
    /// Asks the node, which audits the request and logs a look-up of each listed borrower. The report
    /// always asks for mild arrears too.
    ///
    /// # Errors
    /// When the node cannot be reached or refuses, or its response breaks off.
    pub async fn fetch(
        client: &Client,
        request: &v1::ExportExposureRequest,
    ) -> Result<Self, Error> {
        let request = &v1::ExportExposureRequest {
            include_mild: true,
            ..request.clone()
        };
        let mut parts = Parts::open(client, request).await?;
        let mut first = FirstLoans::default();
        let mut totals = None;
        while let Some(part) = parts.next().await? {
            first.extend(part.exposed_loans);
            totals = totals.or(part.exposure);
        }
        Ok(Self::new(
            parts.source,
            request,
            required(totals, "totals")?,
            first,
        ))
    }

    fn new(
        source: Source,
        request: &v1::ExportExposureRequest,
        totals: v1::ExposureTotals,
        first: FirstLoans,
    ) -> Self {
        let min_measure = Term::from_wire(request.min_measure);
        let measures = totals.measures.into_iter().map(|it| MeasureTotal {
            measure: Term::from_wire(it.measure),
            total: Total::read(it.total),
        });
        Self {
            source,
            min_measure: (min_measure != Measure::None).then_some(min_measure),
            since: time(request.news_since),
            book: Total::read(totals.book),
            listed: Total::read(totals.listed),
            on_time: Total::read(totals.on_time),
            measures: measures.collect(),
            without_document: Total::read(totals.without_document),
            outdated: Total::read(totals.outdated),
            written_off_book: Total::read(totals.written_off_book),
            written_off: Total::read(totals.written_off),
            mild: Total::read(totals.mild),
            loans: first.into_sorted(),
        }
    }

    /// A self-contained, printable HTML document.
    pub fn html(&self, language: Language) -> String {
        let name = |loan: &v1::ExposedLoan| LoanName {
            number: loan.loan.clone(),
            path: None,
        };
        let body = [self.summary_html(language), self.list_html(language, &name)].concat();
        page(language, &msg!(exposure_title).text(language), &body)
    }

    /// The warnings, the opening sentence, the chart, the totals and their limits, as a fragment
    /// without a title or styles.
    pub fn summary_html(&self, language: Language) -> String {
        Summary {
            report: self,
            language,
        }
        .to_string()
    }

    /// The list of loans, as such a fragment.
    pub fn list_html(
        &self,
        language: Language,
        name: &dyn Fn(&v1::ExposedLoan) -> LoanName,
    ) -> String {
        List {
            report: self,
            language,
            name,
        }
        .to_string()
    }
}

impl Total {
    fn read(total: Option<v1::ExposureTotal>) -> Self {
        let total = total.unwrap_or_default();
        Self {
            loans: total.loans,
            borrowers: total.borrowers,
            borrowers_estimated: total.borrowers_estimated,
            balance: Balance::reported(&total.balance),
            without_balance: total.without_balance,
        }
    }
}
