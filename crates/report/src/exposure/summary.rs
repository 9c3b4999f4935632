//! What the page of loans at risk opens with: one sentence, a chart by measure, and the totals.

use askama::Template;
use interlock_client::view::Term;
use interlock_client::{Language, Measure};
use interlock_i18n::{Message, msg};

use super::{ExposureReport, MeasureTotal, Total};
use crate::Balance;
use crate::chart::Figures;
use crate::document::{source_facts, source_warnings};
use crate::gain::grouped;

#[derive(Template)]
#[template(path = "exposure/summary.html")]
pub(super) struct Summary<'a> {
    pub report: &'a ExposureReport,
    pub language: Language,
}

struct Bar {
    measure: Term<Measure>,
    count: Message,
    figure: String,
    /// In percent of the longest bar.
    width: u128,
}

impl Summary<'_> {
    fn say(&self, message: impl AsRef<Message>) -> String {
        message.as_ref().text(self.language)
    }

    fn filters(&self) -> Option<Message> {
        let ExposureReport {
            source,
            min_measure,
            since,
            ..
        } = self.report;
        let filters = [
            min_measure.map(|measure| msg!(exposure_at_least, measure = msg!(ui_measure, measure))),
            since.map(|at| msg!(exposure_news, time = source.local(at, "%Y-%m-%d %H:%M"))),
        ];
        Message::list(filters.into_iter().flatten(), msg!(separator_semicolon))
    }

    fn sentence(&self) -> Message {
        let ExposureReport {
            book,
            listed,
            on_time,
            ..
        } = self.report;
        if book.loans == 0 {
            return msg!(exposure_no_loans);
        }

        let filters = self.filters();
        let running = msg!(
            exposure_running,
            count = book.loans,
            number = grouped(book.loans)
        );
        if listed.loans == 0 {
            return msg!(exposure_none, running, filters);
        }

        let balance = match listed.balance.zip(book.balance) {
            Some((part, whole)) => {
                msg!(exposure_balance, part = part.exact(), whole = whole.exact())
            }
            None => msg!(exposure_no_balance),
        };
        msg!(
            exposure_sentence,
            count = listed.loans,
            number = grouped(listed.loans),
            running,
            borrowers = msg!(
                exposure_borrowers,
                count = listed.borrowers,
                number = borrowers(listed)
            ),
            balance,
            on_time = msg!(
                exposure_paying,
                count = on_time.loans,
                number = grouped(on_time.loans)
            ),
            filters
        )
    }

    /// The balance of each measure, or its number of loans if no listed loan has a balance.
    fn bars(&self) -> Vec<Bar> {
        let has_balances = self.report.listed.balance.is_some();
        let size = |total: &Total| {
            if has_balances {
                total.balance.unwrap_or_default().0
            } else {
                total.loans.into()
            }
        };
        let measures = &self.report.measures;
        let longest = measures.iter().map(|it| size(&it.total)).fold(1, u128::max);

        let bar = |MeasureTotal { measure, total }: &MeasureTotal| Bar {
            measure: *measure,
            count: msg!(
                exposure_bar,
                count = total.loans,
                number = grouped(total.loans),
                unknown = (total.without_balance > 0).then(|| grouped(total.without_balance))
            ),
            figure: if has_balances {
                balance(total)
            } else {
                grouped(total.loans)
            },
            width: (100 * size(total)).div_ceil(longest),
        };
        measures.iter().map(bar).collect()
    }

    /// What the opening sentence leaves out.
    fn notes(&self) -> Vec<Message> {
        let mut notes = Vec::new();
        if let count @ 1.. = self.report.outdated.loans {
            notes.push(msg!(exposure_outdated_note, count, number = grouped(count)));
        }
        if let count @ 1.. = self.report.without_document.loans {
            notes.push(msg!(exposure_unmonitored, count, number = grouped(count)));
        }
        if let count @ 1.. = self.report.written_off.loans {
            notes.push(msg!(
                exposure_written_off_note,
                count,
                number = grouped(count)
            ));
        }
        if let count @ 1.. = self.report.mild.loans {
            notes.push(msg!(exposure_mild_note, count, number = grouped(count)));
        }
        notes
    }

    fn totals(&self) -> Figures {
        let report = self.report;
        let heading = |label: Message| vec![self.say(label)];
        let row = |label: Message, total: &Total| {
            vec![
                self.say(label),
                grouped(total.loans),
                borrowers(total),
                balance(total),
            ]
        };
        let without_balance = |total: &Total| {
            let label = self.say(msg!(exposure_without_balance));
            let count = total.without_balance;
            (count > 0).then(|| vec![label, grouped(count), String::new(), "–".to_owned()])
        };

        let mut rows = vec![heading(msg!(exposure_title))];
        for MeasureTotal { measure, total } in &report.measures {
            rows.push(row(msg!(ui_measure, measure), total));
        }
        rows.push(row(msg!(exposure_all), &report.listed));
        rows.push(row(msg!(exposure_on_time), &report.on_time));
        rows.extend(without_balance(&report.listed));

        if report.mild.loans > 0 {
            rows.push(heading(msg!(exposure_mild)));
            rows.push(row(msg!(exposure_all), &report.mild));
            rows.extend(without_balance(&report.mild));
        }

        rows.push(heading(msg!(exposure_book)));
        rows.push(row(msg!(exposure_all), &report.book));
        rows.extend(without_balance(&report.book));
        rows.push(row(
            msg!(exposure_without_document),
            &report.without_document,
        ));
        if report.outdated.loans > 0 {
            rows.push(row(msg!(exposure_outdated), &report.outdated));
        }

        if report.written_off_book.loans > 0 {
            rows.push(heading(msg!(exposure_written_off)));
            rows.push(row(msg!(exposure_all), &report.written_off_book));
            rows.push(row(msg!(exposure_written_off_listed), &report.written_off));
            rows.extend(without_balance(&report.written_off_book));
        }

        let titles = [
            msg!(exposure_which),
            msg!(exposure_loans_title),
            msg!(exposure_borrowers_title),
            msg!(report_balance),
        ];
        Figures {
            titles: titles.map(|it| self.say(it)).into(),
            rows,
        }
    }
}

fn borrowers(total: &Total) -> String {
    let mark = if total.borrowers_estimated { "≈" } else { "" };
    format!("{mark}{}", grouped(total.borrowers))
}

fn balance(total: &Total) -> String {
    total.balance.map_or_else(|| "–".to_owned(), Balance::exact)
}
