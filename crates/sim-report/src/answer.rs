//! What happened, in a few sentences and one table with a column per policy.

use interlock_i18n::{Message, msg};
use interlock_record::{Measure, Reason};
use interlock_sim::cascade::{Scenario, Topic};

use crate::Outcome;
use crate::assumptions::review;
use crate::figure::{Figure, VERDICTS, Verdict, grouped, number, whole};
use crate::story::span;

/// The answer to a comparison, in no language yet.
#[derive(Debug)]
pub struct Answer {
    /// The first is about the scenario, and each further one about a policy.
    pub paragraphs: Vec<Message>,
    /// The policies' names.
    pub titles: Vec<Message>,
    /// Each label with a cell per policy. A label without cells is the heading of the following rows.
    pub rows: Vec<(Message, Vec<Message>)>,
    /// What the table's terms mean.
    pub notes: Vec<Message>,
}

impl Answer {
    /// The answer for these outcomes of one scenario.
    ///
    /// # Panics
    /// If there are none.
    pub fn of(outcomes: &[Outcome]) -> Self {
        let first = &outcomes[0];
        let mut answer = Self {
            paragraphs: [introduction(first)]
                .into_iter()
                .chain(outcomes.iter().map(result))
                .collect(),
            titles: outcomes.iter().map(Outcome::title).collect(),
            rows: Vec::new(),
            notes: Vec::new(),
        };
        answer.row(msg!(sim_loss_prevented), outcomes, &[Figure::LossPrevented]);
        if first.scenario.has_draws() {
            let figure = Figure::LossPreventedElsewhere;
            answer.row(msg!(sim_loss_prevented_elsewhere), outcomes, &[figure]);
        }
        if first.scenario.topic() == Topic::Locks {
            answer.locks(outcomes);
        }
        if first.scenario.has_applications() {
            answer.heading(msg!(sim_applicants));
            answer.row(msg!(sim_defaulters_with_loan), outcomes, &[Figure::DefaultersWithLoan]);
            answer.row(msg!(sim_honest_asked), outcomes, &[Figure::HonestAsked]);
            answer.row(msg!(sim_honest_refused), outcomes, &[Figure::HonestRefused]);
            answer.row(msg!(sim_honest_without_loan), outcomes, &[Figure::HonestWithoutLoan]);
        }
        answer.notes.extend(review(outcomes));
        answer.notes.extend((first.runs > 1).then(|| msg!(sim_note_runs, runs = first.runs)));
        answer
    }

    fn locks(&mut self, outcomes: &[Outcome]) {
        let scenario = &outcomes[0].scenario;
        self.row(msg!(sim_wrongful_lock_days), outcomes, &[Figure::WrongfulLockDays]);
        if outcomes.iter().any(|it| it.mean(Figure::OutlastingLockDays) > 0.0) {
            self.row(msg!(sim_outlasting_lock_days), outcomes, &[Figure::OutlastingLockDays]);
        }
        let watch = msg!(measure, measure = scenario.watch);
        self.heading(msg!(sim_people_locked, watch));
        self.row(msg!(sim_by_any_lender), outcomes, &VERDICTS.map(Figure::Locked));
        self.row(msg!(sim_by_other_lenders), outcomes, &VERDICTS.map(Figure::LockedElsewhere));
        let percent = scenario.collective_permille as f64 / 10.0;
        self.row(msg!(sim_collectively, percent), outcomes, &VERDICTS.map(Figure::Collective));
        self.heading(msg!(sim_most_severe));
        let headed = self.rows.len();
        for measure in &Measure::ALL[1..] {
            let figures = VERDICTS.map(|it| Figure::MostSevere(*measure, it));
            if outcomes.iter().any(|it| figures.iter().any(|figure| it.mean(*figure) > 0.0)) {
                self.row(msg!(measure, measure), outcomes, &figures);
            }
        }
        if self.rows.len() == headed {
            self.rows.pop();
        }
        self.heading(msg!(sim_wrongful_locks));
        self.row(msg!(sim_widest_mistake), outcomes, &[Figure::WidestMistake]);
        self.row(msg!(sim_spread_after), outcomes, &[Figure::SpreadAfter]);
        self.row(msg!(sim_lifted_after), outcomes, &[Figure::LiftedAfter]);
        self.row(msg!(sim_never_lifted), outcomes, &[Figure::NeverLifted]);
        self.notes.push(msg!(sim_note_terms));
    }

    fn heading(&mut self, label: Message) {
        self.rows.push((label, Vec::new()));
    }

    fn row(&mut self, label: Message, outcomes: &[Outcome], figures: &[Figure]) {
        let cell = |outcome: &Outcome| {
            let parts = figures.iter().map(|figure| match outcome.summary(*figure) {
                _ if !figure.is_modelled(&outcome.scenario) => msg!(sim_not_modelled),
                Some(summary) => figure.shown(&summary),
                None => msg!(sim_no_case),
            });
            joined(parts, Message::verbatim(" / "))
        };
        self.rows.push((label, outcomes.iter().map(cell).collect()));
    }
}

pub(crate) fn joined(parts: impl IntoIterator<Item = Message>, separator: Message) -> Message {
    Message::list(parts, separator).unwrap_or_else(|| Message::verbatim(""))
}

fn people(outcome: &Outcome, figure: Figure) -> Message {
    people_on_average(outcome.mean(figure))
}

fn people_on_average(mean: f64) -> Message {
    let number = number(mean);
    let count = if number == "1" { 1_u64 } else { 2 };
    msg!(sim_people, count, number)
}

fn introduction(outcome: &Outcome) -> Message {
    let scenario = &outcome.scenario;
    let setting = msg!(
        sim_setting,
        name = scenario.name,
        lenders = msg!(lenders, count = scenario.platforms.count),
        count = scenario.borrowers.count,
        borrowers = grouped(scenario.borrowers.count.into()),
        horizon = span(scenario.horizon),
    );
    let events = match scenario.topic() {
        Topic::Locks => {
            let mistaken = number(outcome.mean(Figure::FlaggedByMistake));
            msg!(sim_flagged, people = people(outcome, Figure::Flagged), mistaken)
        }
        Topic::Loans => msg!(sim_defaulters, people = people(outcome, Figure::Defaulters)),
    };
    let changed =
        Message::list(outcome.settings.iter().map(Message::verbatim), msg!(separator_comma));
    let changed = changed.map(|settings| msg!(sim_changed, settings));
    let overlaid = (!scenario.platforms.overlays.is_empty()).then(|| msg!(sim_overlaid));
    let parts = [Some(setting), Some(events), changed, overlaid];
    joined(parts.into_iter().flatten(), msg!(sim_between_sentences))
}

fn result(outcome: &Outcome) -> Message {
    let (scenario, reach) = (&outcome.scenario, outcome.scenario.reach());
    let policy = outcome.policy.as_ref().map_or_else(|| msg!(sim_own_policy), Message::verbatim);
    let watch = msg!(measure, measure = scenario.watch);
    let effect = match scenario.topic() {
        Topic::Loans if reach == Measure::None => msg!(sim_result_no_rules, policy),
        Topic::Loans => {
            let asked = people(outcome, Figure::HonestAsked);
            msg!(sim_result_loans, policy, asked, refused = people(outcome, Figure::HonestRefused))
        }
        Topic::Locks if reach < scenario.watch => {
            msg!(sim_result_out_of_reach, policy, watch, reach = msg!(measure, measure = reach))
        }
        Topic::Locks => {
            let rightly = people(outcome, Figure::LockedElsewhere(Verdict::Rightly));
            let wrongly = number(outcome.mean(Figure::LockedElsewhere(Verdict::Wrongly)));
            msg!(sim_result_locks, policy, watch, rightly, wrongly)
        }
    };
    let loss = outcome.summary(Figure::LossPrevented);
    let loss = loss.map(|it| msg!(sim_result_loss, percent = whole(it.mean.value)));
    let unfair = misses_activity(scenario).then(|| msg!(sim_result_activity_not_modelled));
    let parts = [Some(effect), milder_mistakes(outcome), loss, unfair];
    joined(parts.into_iter().flatten(), msg!(sim_between_sentences))
}

/// The wrongful restrictions at other lenders that are too mild to count as locks.
fn milder_mistakes(outcome: &Outcome) -> Option<Message> {
    let wrongly = |measure| outcome.mean(Figure::MostSevere(measure, Verdict::Wrongly));
    let milder = Measure::ReduceLimit..outcome.scenario.watch;
    let measures =
        Measure::ALL.iter().copied().filter(|it| milder.contains(it) && wrongly(*it) > 0.0);
    let people = people_on_average(measures.clone().map(wrongly).sum());
    let names = Message::list(measures.map(|measure| msg!(measure, measure)), msg!(sim_or))?;
    Some(msg!(sim_result_milder, measures = names, people))
}

/// Whether the policy's answer to loan stacking is activity, which the scenario does not generate.
fn misses_activity(scenario: &Scenario) -> bool {
    !scenario.has_applications()
        && scenario.policies.all().any(|policy| !policy.activities.is_empty())
        && scenario.causes.iter().any(|cause| cause.reason == Reason::MultiPlatformBorrowing)
}
