//! The lender's results in the layout that they share with the simulator and the back-test.

use std::collections::BTreeMap;

use interlock_client::view::Term;
use interlock_client::{Language, Measure, Time};
use interlock_i18n::{Message, msg};

use super::summary::Summary;
use super::{LoanTotal, Performance, ResultsReport};
use crate::document::date;
use crate::gain::{Figure, Report, Row, Table, grouped, marked};
use crate::loan_gain::is_warning;
use crate::{ComparedMeasures, page};

/// A heading, and the labelled groups of loans below it.
type Section = (Message, Vec<(Message, Performance)>);

impl ResultsReport {
    /// A self-contained, printable HTML document.
    pub fn html(&self, language: Language) -> String {
        let body = [self.summary_html(language), self.details_html(language)].concat();
        page(language, &msg!(results_title).text(language), &body)
    }

    /// The warnings, the chart and the main findings, as a fragment without a title or styles.
    pub fn summary_html(&self, language: Language) -> String {
        Summary {
            results: self,
            language,
            warnings: self.report().warnings,
        }
        .to_string()
    }

    /// The tables and assumptions that follow the summary, as such a fragment.
    pub fn details_html(&self, language: Language) -> String {
        Report {
            warnings: Vec::new(),
            ..self.report()
        }
        .body(language, &"")
    }

    pub(super) fn report(&self) -> Report {
        let window = msg!(days, count = self.window_days);
        let bad = msg!(days, count = self.bad_days);
        let report = Report {
            facts: vec![
                (msg!(results_loans_granted), self.period(self.from)),
                (
                    msg!(results_applications),
                    self.period(self.applications_from),
                ),
                (
                    msg!(results_bad_loan),
                    msg!(results_bad_loan_means, window, bad),
                ),
            ],
            warnings: self.warnings(),
            answer: Vec::new(),
            comparison: self.comparison(),
            details: self.recent().into_iter().chain(self.details()).collect(),
            assumptions: vec![
                msg!(gain_note_refused),
                msg!(results_note_selection),
                msg!(results_note_known),
                msg!(results_note_severity),
                msg!(results_note_applications),
                msg!(results_note_matching),
                msg!(results_note_outcome, window),
                msg!(gain_note_per_loan),
                msg!(results_note_wrongful),
                msg!(results_note_start),
            ],
        };
        report.with_source(&self.source)
    }

    pub(super) fn period(&self, from: Time) -> Message {
        if from >= self.to {
            return msg!(results_no_data);
        }
        let [from, to] = [from, self.to.just_before()].map(|at| date(&self.source, at));
        msg!(report_days, from, to)
    }

    fn warnings(&self) -> Vec<Message> {
        let any = |count: u64| (count > 0).then(|| grouped(count));
        let otherwise_unusable = self
            .unusable_applications
            .saturating_sub(self.degraded_applications);
        let warnings = [
            self.period_shortened.then(|| msg!(results_shortened)),
            self.loans(|_| true)
                .may_be_biased()
                .then(|| msg!(results_biased)),
            any(self.undated_loans).map(|count| msg!(results_undated, count)),
            any(self.degraded_applications).map(|count| msg!(results_degraded, count)),
            any(otherwise_unusable).map(|count| msg!(results_unusable, count)),
            any(self.incomplete_applications).map(|count| msg!(results_incomplete, count)),
            self.wrongful_measures
                .partial
                .then(|| msg!(results_wrongful_partial)),
        ];
        warnings.into_iter().flatten().collect()
    }

    fn comparison(&self) -> Table {
        let window = msg!(days, count = self.window_days);
        // These borrowers are not called good, because they may have defaulted after the window.
        let rows = vec![
            self.gain.bad_warned.row(Figure::BadWarned),
            (
                msg!(results_others_warned, window),
                self.gain.good_troubled.cells(),
            ),
            (
                msg!(results_others_questioned, window),
                self.gain.good_questioned.cells(),
            ),
        ];
        Table {
            heading: msg!(results_matured),
            ..Table::paired(rows)
        }
    }

    /// Applications and wrongful measures, which cover a later period than the matured loans.
    fn recent(&self) -> [Table; 2] {
        let wrongful = self.wrongful_measures;
        let counts = [wrongful.alone, wrongful.sharing, wrongful.only_sharing];
        let has_data = self.applications_from < self.to;
        let cell = |count| {
            if has_data {
                marked(number(count), count)
            } else {
                msg!(results_no_data)
            }
        };
        let table = |heading, row| Table {
            heading,
            notes: Vec::new(),
            ..Table::paired(vec![row])
        };
        [
            table(
                msg!(results_applications_heading),
                self.applications_warned.row(Figure::ApplicationsWarned),
            ),
            table(
                msg!(results_customers),
                (Figure::WrongfulMeasures.label(), counts.map(cell).into()),
            ),
        ]
    }

    fn details(&self) -> Vec<Table> {
        let sections = self.sections();
        let immature = msg!(results_immature);
        let unknown = msg!(results_unknown);

        let outcomes = Table {
            heading: msg!(results_performance),
            titles: vec![
                msg!(backtest_loans),
                msg!(results_bad_rate),
                immature.clone(),
                unknown.clone(),
            ],
            rows: rows(&sections, |loans| {
                let [all, immature, unknown] =
                    [loans.count(), loans.immature.count, loans.unknown.count].map(number);
                [all, loans.bad_rate().cell(), immature, unknown]
            }),
            notes: vec![msg!(results_performance_note)],
        };

        let window = msg!(days, count = self.window_days);
        let balances = Table {
            heading: msg!(results_balances),
            titles: vec![
                msg!(results_good, window),
                msg!(results_bad),
                immature,
                unknown,
            ],
            rows: rows(&sections, |it| it.totals().map(balance)),
            notes: vec![msg!(results_balances_note)],
        };

        let mut all = self.loans(|_| true);
        all += self.unmatched;
        let has_balances = all.totals().iter().any(|it| it.with_balance > 0);
        (all.count() > 0)
            .then_some(outcomes)
            .into_iter()
            .chain(has_balances.then_some(balances))
            .collect()
    }

    fn sections(&self) -> [Section; 3] {
        let only_sharing = self.loans(|it| is_warning(it.sharing) && !is_warning(it.alone));
        let overall = vec![
            (msg!(results_matched), self.loans(|_| true)),
            (msg!(results_warned_only_sharing), only_sharing),
            (msg!(results_unmatched), self.unmatched),
        ];
        [
            (msg!(results_overall), overall),
            (msg!(results_by_sharing), self.by_measure(|it| it.sharing)),
            (msg!(results_by_alone), self.by_measure(|it| it.alone)),
        ]
    }

    fn by_measure(
        &self,
        side: fn(ComparedMeasures) -> Term<Measure>,
    ) -> Vec<(Message, Performance)> {
        let mut sums = BTreeMap::<_, Performance>::new();
        for row in self.measures.iter().filter(|it| it.loans.count() > 0) {
            *sums.entry(side(row.measures)).or_default() += row.loans;
        }
        sums.into_iter()
            .map(|(measure, loans)| (msg!(ui_measure, measure), loans))
            .collect()
    }

    /// The sum of the loans whose checks match.
    pub(super) fn loans(&self, matches: fn(ComparedMeasures) -> bool) -> Performance {
        let mut sum = Performance::default();
        for row in self.measures.iter().filter(|it| matches(it.measures)) {
            sum += row.loans;
        }
        sum
    }
}

fn rows(sections: &[Section], cells: fn(&Performance) -> [Message; 4]) -> Vec<Row> {
    let mut rows = Vec::new();
    for (heading, groups) in sections.iter().filter(|(_, groups)| !groups.is_empty()) {
        rows.push((heading.clone(), Vec::new()));
        rows.extend(
            groups
                .iter()
                .map(|(label, loans)| (label.clone(), Vec::from(cells(loans)))),
        );
    }
    rows
}

fn number(count: u64) -> Message {
    Message::verbatim(grouped(count))
}

fn balance(total: LoanTotal) -> Message {
    let amount = total.balance.rounded();
    match (total.with_balance, total.count) {
        (_, 0) => Message::verbatim("–"),
        (0, _) => msg!(results_no_balance),
        (known, all) if known == all => Message::verbatim(amount),
        (known, all) => {
            msg!(
                results_some_balances,
                amount,
                known = grouped(known),
                all = grouped(all)
            )
        }
    }
}
