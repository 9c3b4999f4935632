//! The monthly report as a page: key figures first, then the tables behind them.

use interlock_client::{Language, Severity};
use interlock_i18n::{Message, msg};

use super::{FlagCount, Mistake, MonthReport};
use crate::document::{Cell, Document, Section, date, duration, short};

/// The most mistakes that the page lists. One recall can lift many thousands.
const MAX_LISTED_MISTAKES: usize = 100;

impl MonthReport {
    /// A self-contained, printable HTML document.
    pub fn html(&self, language: Language) -> String {
        let mut document = Document::new(&self.source, language);
        let [from, to] = [self.from, self.to.just_before()].map(|at| date(&self.source, at));
        document.facts.insert(
            1,
            (
                msg!(report_period),
                Cell::words(msg!(report_days, from, to)),
            ),
        );
        document
            .warnings
            .extend((!self.complete).then(|| msg!(report_month_running)));

        let figure = |count: u64| Message::verbatim(count.to_string());
        let median = self
            .median_seconds_to_lift
            .map_or_else(|| Message::verbatim("–"), duration);
        document.tiles = vec![
            (figure(self.flags_raised), msg!(report_flags_raised)),
            (
                figure(self.measures.iter().map(|it| it.all.imposed).sum()),
                msg!(report_measures_imposed),
            ),
            (figure(self.mistakes.len() as u64), msg!(report_mistakes)),
            (median, msg!(report_median_to_lift)),
            (
                figure(self.dispute_counts.received),
                msg!(report_disputes_received),
            ),
            (
                figure(self.dispute_counts.lapsed),
                msg!(report_deadlines_missed),
            ),
        ];

        let scope = [
            msg!(report_month_scope_erased),
            msg!(report_month_scope_own),
        ];
        document.sections = vec![
            self.flags_section(),
            self.measures_section(),
            self.actions_section(),
            self.mistakes_section(),
            self.disputes_section(),
            Section::list(msg!(report_scope), scope.into()),
        ];
        document.page(&msg!(report_month_title, month = self.month))
    }

    fn flags_section(&self) -> Section {
        let reasons: Vec<_> = self.flags.chunk_by(|a, b| a.reason == b.reason).collect();
        let sum = |counts: &[FlagCount], severity: Option<Severity>| {
            let counts = counts
                .iter()
                .filter(|it| severity.is_none_or(|wanted| it.severity == wanted));
            Cell::number(counts.map(|it| it.flags).sum())
        };
        let title = |severity: Severity| msg!(report_severity, severity);
        Section::table(
            msg!(report_flags_raised),
            &reasons,
            &[
                (msg!(report_reason_title), &|it| {
                    Cell::words(msg!(report_reason, reason = it[0].reason))
                }),
                (title(Severity::Low), &|it| sum(it, Some(Severity::Low))),
                (title(Severity::Medium), &|it| {
                    sum(it, Some(Severity::Medium))
                }),
                (title(Severity::High), &|it| sum(it, Some(Severity::High))),
                (title(Severity::Critical), &|it| {
                    sum(it, Some(Severity::Critical))
                }),
                (msg!(report_total), &|it| sum(it, None)),
            ],
        )
        .note(msg!(report_flags_raised_note, repayments = self.repayments))
    }

    fn measures_section(&self) -> Section {
        let of_customers = |title: Message| msg!(report_of_customers, title);
        Section::table(
            msg!(report_measures),
            &self.measures,
            &[
                (msg!(report_measure_title), &|it| Cell::measure(it.measure)),
                (msg!(report_imposed), &|it| Cell::number(it.all.imposed)),
                (msg!(report_eased), &|it| Cell::number(it.all.eased)),
                (msg!(report_lifted), &|it| Cell::number(it.all.lifted)),
                (of_customers(msg!(report_imposed)), &|it| {
                    Cell::number(it.customers.imposed)
                }),
                (of_customers(msg!(report_eased)), &|it| {
                    Cell::number(it.customers.eased)
                }),
                (of_customers(msg!(report_lifted)), &|it| {
                    Cell::number(it.customers.lifted)
                }),
            ],
        )
        .note(msg!(report_measures_note))
    }

    fn actions_section(&self) -> Section {
        let actions: Vec<_> = self.actions.iter().collect();
        Section::table(
            msg!(report_manual_actions),
            &actions,
            &[
                (msg!(report_action), &|(act, _)| {
                    Cell::words(msg!(report_act, act))
                }),
                (msg!(report_total), &|(_, count)| Cell::number(**count)),
            ],
        )
    }

    fn mistakes_section(&self) -> Section {
        let total = self.mistakes.len();
        let listed = self.mistakes.len().min(MAX_LISTED_MISTAKES);
        let case = |it: &Mistake| match it.case_ref.as_str() {
            "" => Cell::words(msg!(report_tag, tag = short(&it.subject))),
            case => Cell::text(case),
        };
        Section::table(
            msg!(report_mistakes),
            &self.mistakes[..listed],
            &[
                (msg!(report_case), &|it| {
                    case(it).note(msg!(report_reason, reason = it.reason))
                }),
                (msg!(report_reported), &|it| {
                    Cell::time(&self.source, Some(it.raised_at))
                }),
                (msg!(report_corrected), &|it| {
                    Cell::time(&self.source, Some(it.lifted_at))
                        .note(msg!(report_taken_back, because = it.because))
                }),
                (msg!(report_time_to_lift), &|it| {
                    Cell::words(duration(it.seconds))
                }),
                (msg!(report_worst_measure), &|it| Cell::measure(it.measure)),
            ],
        )
        .note(msg!(report_mistakes_note))
        .note((listed < total).then(|| msg!(report_mistakes_cut, listed, total)))
    }

    fn disputes_section(&self) -> Section {
        let super::DisputeCounts {
            received,
            upheld,
            corrected,
            rejected,
            lapsed,
            moot,
            open,
            forwarded,
        } = self.dispute_counts;
        Section::table(
            msg!(report_disputes),
            &self.disputes,
            &[
                (msg!(report_opened), &|it| {
                    Cell::time(&self.source, it.since)
                }),
                (msg!(report_respondent), &|it| Cell::lender(&it.issuer_name)),
                (msg!(report_about), &Cell::disputed),
                (msg!(report_deadline), &|it| {
                    Cell::time(&self.source, it.deadline)
                }),
                (msg!(report_result), &|it| {
                    Cell::dispute_result(&self.source, it)
                }),
            ],
        )
        .note(msg!(
            report_dispute_counts,
            received,
            upheld,
            corrected,
            rejected,
            lapsed,
            moot,
            open
        ))
        .note(msg!(report_disputes_note, forwarded))
    }
}
