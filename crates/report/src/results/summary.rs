//! What the lender's results open with: a chart of bad rates, and one finding for each population.

use askama::Template;
use interlock_i18n::{Language, Message, msg};

use super::ResultsReport;
use crate::gain::{Share, grouped};
use crate::loan_gain::is_warning;

#[derive(Template)]
#[template(path = "results.html")]
pub(super) struct Summary<'a> {
    pub results: &'a ResultsReport,
    pub language: Language,
    pub warnings: Vec<Message>,
}

struct Bar {
    class: &'static str,
    label: Message,
    count: Message,
    percent: String,
    /// The rate and the ends of its interval, as percentages of the chart's width. `None` without loans.
    positions: Option<[String; 3]>,
}

impl Summary<'_> {
    fn say(&self, message: impl AsRef<Message>) -> String {
        message.as_ref().text(self.language)
    }

    /// Each matured loan with a check and an outcome is in one bar. Without such loans there is no chart.
    #[expect(clippy::cast_precision_loss, reason = "shares are only displayed")]
    fn bars(&self) -> Vec<Bar> {
        let shared = self
            .results
            .loans(|it| is_warning(it.sharing) && !is_warning(it.alone));
        let own = self.results.loans(|it| is_warning(it.alone));
        let unwarned = self
            .results
            .loans(|it| !is_warning(it.sharing) && !is_warning(it.alone));
        let groups = [
            ("shared", msg!(results_chart_shared), shared.bad_rate()),
            ("unwarned", msg!(results_chart_none), unwarned.bad_rate()),
            ("own", msg!(results_chart_own), own.bad_rate()),
        ];

        let intervals = groups.iter().filter_map(|(_, _, share)| share.interval());
        let Some(scale) = intervals.map(|(_, high)| high).reduce(f64::max) else {
            return Vec::new();
        };

        let position = |rate: f64| format!("{:.1}%", 100.0 * rate / scale);
        let bar = |(class, label, share): (_, _, Share)| {
            let rate = share.count as f64 / share.of.max(1) as f64;
            let decimals = usize::from(rate < 0.1);
            Bar {
                class,
                label,
                count: msg!(
                    results_chart_count,
                    count = grouped(share.count),
                    of = grouped(share.of)
                ),
                percent: format!("{:.decimals$}%", 100.0 * rate),
                positions: share
                    .interval()
                    .map(|(low, high)| [rate, low, high].map(position)),
            }
        };
        groups.map(bar).into()
    }

    fn caption(&self) -> Message {
        let window = msg!(days, count = self.results.window_days);
        msg!(
            results_chart,
            window,
            bad = msg!(days, count = self.results.bad_days)
        )
    }

    fn loans(&self) -> Message {
        let bad = self.results.gain.bad_warned;
        let good = self.results.gain.good_troubled;
        if bad.of + good.of > 0 {
            msg!(
                results_answer_matured,
                warned = grouped(bad.only_sharing),
                bad = grouped(bad.of),
                troubled = grouped(good.only_sharing),
                good = grouped(good.of),
                window = msg!(days, count = self.results.window_days)
            )
        } else if self.results.period_shortened {
            msg!(results_shortened_no_outcome)
        } else if self.results.loans(|_| true).count() > 0 {
            msg!(results_no_outcome)
        } else {
            msg!(results_no_loans)
        }
    }

    fn applications(&self) -> Message {
        let counts = self.results.applications_warned;
        msg!(
            results_answer_applications,
            warned = grouped(counts.only_sharing),
            all = grouped(counts.of)
        )
    }

    fn wrongful(&self) -> Message {
        msg!(
            results_answer_wrongful,
            count = grouped(self.results.wrongful_measures.only_sharing)
        )
    }

    fn recent_period(&self) -> Message {
        self.results.period(self.results.applications_from)
    }
}
