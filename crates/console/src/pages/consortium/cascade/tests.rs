use interlock_record::Measure::{Lock, None as Nothing, ReduceLimit};

use super::*;

struct Journal(Cascade, u64);

impl Journal {
    fn new() -> Self {
        let groups = [("acme", "acme"), ("acme-cash", "acme"), ("bolt", "bolt")];
        let groups = groups
            .map(|(member, group)| (member.to_owned(), group.to_owned()))
            .into();
        Self(
            Cascade {
                groups,
                ..Cascade::default()
            },
            0,
        )
    }

    fn add(&mut self, event: JournalEventView) {
        self.1 += 1;
        let (cursor, event) = (String::new(), Some(event));
        self.0.add(JournalEntryView {
            number: self.1,
            cursor,
            recorded_at: Time::MIN,
            event,
        });
    }

    /// The statement's id is its member's.
    fn accept(&mut self, kind: StatementKind, member: &str, subject: Option<&str>) {
        let (statement, subject) = (member.to_owned(), subject.map(str::to_owned));
        let accepted = AcceptedView {
            statement,
            subject,
            record: record(member),
        };
        self.add(JournalEventView::Accepted(kind, accepted));
    }

    fn flag(&mut self, member: &str) {
        self.accept(StatementKind::Flag, member, Some("p"));
    }

    fn apply(&mut self, to: Measure, because: &str) {
        let (subject, because) = ("p".to_owned(), because.to_owned());
        self.add(JournalEventView::Applied(AppliedView {
            subject,
            to,
            at: Time::MIN,
            because,
        }));
    }

    fn steps(&mut self) -> String {
        self.0.settle();
        let step = |step: &Step| match &step.kind {
            StepKind::Statement(it) if it.is_held => "held".to_owned(),
            StepKind::Statement(it) if it.corroborates => "corroborates".to_owned(),
            StepKind::Statement(it) => format!("{:?}", it.kind),
            StepKind::Decision(it) if it.effective.is_none() => format!("{}?", it.to),
            StepKind::Decision(it) => it.to.to_string(),
            StepKind::Revised(to) => format!("revised {to}"),
            StepKind::Local(to, because) => format!("{because} {to}"),
        };
        let lanes = self.0.latest(1);
        lanes
            .iter()
            .flat_map(|lane| &lane.steps)
            .map(step)
            .collect::<Vec<_>>()
            .join(", ")
    }
}

fn record(member: &str) -> RecordView {
    RecordView {
        feed: format!("{member}/1"),
        sequence: 1,
    }
}

fn change(from: Measure, to: Measure, because: &[&str]) -> MeasureChangeView {
    let because = because.iter().map(ToString::to_string).collect();
    MeasureChangeView {
        subject: "p".to_owned(),
        from,
        to,
        at: Time::MIN,
        because,
    }
}

#[test]
fn each_measure_is_one_step_from_announcement_to_effect() {
    let mut journal = Journal::new();
    journal.flag("acme");
    journal.add(JournalEventView::Announced(change(
        Nothing,
        ReduceLimit,
        &["acme"],
    )));
    journal.flag("bolt");
    journal.add(JournalEventView::Announced(change(
        ReduceLimit,
        Lock,
        &["acme", "bolt"],
    )));
    journal.add(JournalEventView::Effective(change(
        Nothing,
        ReduceLimit,
        &[],
    )));
    journal.apply(ReduceLimit, "DECIDED");
    assert_eq!(journal.steps(), "Flag, REDUCE_LIMIT, corroborates, LOCK?");
    journal.add(JournalEventView::Effective(change(ReduceLimit, Lock, &[])));
    journal.apply(Nothing, "OVERRIDDEN");
    journal.apply(Lock, "DECIDED");
    let expected = "Flag, REDUCE_LIMIT, corroborates, LOCK, OVERRIDDEN NONE, DECIDED LOCK";
    assert_eq!(journal.steps(), expected);
}

#[test]
fn the_measure_in_force_ignores_announcements_local_actions_and_earlier_receipts() {
    let in_force = |journal: &mut Journal| {
        journal
            .0
            .latest(1)
            .remove(0)
            .in_force
            .map(|it| (it.measure, it.receipts.len()))
    };
    let mut journal = Journal::new();
    journal.add(JournalEventView::Announced(change(Nothing, Lock, &[])));
    assert_eq!(in_force(&mut journal), None);
    journal.add(JournalEventView::Effective(change(Nothing, Lock, &[])));
    journal.apply(Nothing, "OVERRIDDEN");
    journal.accept(StatementKind::Receipt, "bolt", Some("p"));
    (0..MAX_STEPS).for_each(|_| journal.flag("acme"));
    assert_eq!(in_force(&mut journal), Some((Lock, 1)));
    journal.add(JournalEventView::Effective(change(Lock, ReduceLimit, &[])));
    assert_eq!(in_force(&mut journal), Some((ReduceLimit, 0)));
    journal.add(JournalEventView::Effective(change(
        ReduceLimit,
        Nothing,
        &[],
    )));
    assert_eq!(in_force(&mut journal), None);
}

#[test]
fn an_affiliate_or_a_flag_that_does_not_count_corroborates_nothing() {
    let mut journal = Journal::new();
    for member in ["acme", "acme-cash", "bolt"] {
        journal.flag(member);
    }
    journal.add(JournalEventView::Held(record("bolt")));
    journal.add(JournalEventView::Announced(change(
        Nothing,
        Lock,
        &["acme", "acme-cash"],
    )));
    assert_eq!(journal.steps(), "Flag, Flag, held, LOCK?");
}

#[test]
fn erased_statements_and_those_about_applications_are_not_shown() {
    let mut journal = Journal::new();
    journal.flag("acme");
    assert_eq!(journal.steps(), "Flag");
    journal.add(JournalEventView::Erased("acme".to_owned()));
    journal.accept(StatementKind::Withdraw, "bolt", None);
    assert_eq!(journal.steps(), "");
}

#[test]
fn memory_is_bounded_and_labels_are_stable() {
    let mut journal = Journal::new();
    for subject in 0..2 * MAX_LANES {
        journal.accept(StatementKind::Flag, "acme", Some(&subject.to_string()));
    }
    (0..2 * MAX_STEPS).for_each(|_| journal.flag("acme"));
    journal.0.settle();
    assert_eq!(journal.0.len(), MAX_LANES);
    let lane = journal.0.latest(1).remove(0);
    assert_eq!(
        (lane.label, lane.steps.len(), lane.is_partial),
        (1, MAX_STEPS, true)
    );
    journal.accept(StatementKind::Flag, "acme", Some("q"));
    let labels: Vec<u64> = journal.0.latest(2).iter().map(|lane| lane.label).collect();
    assert_eq!(labels, [2, 1]);
}

#[test]
fn the_receipts_of_a_hundred_members_do_not_displace_the_flag_and_the_lock() {
    let mut journal = Journal::new();
    journal.flag("acme");
    journal.add(JournalEventView::Announced(change(
        Nothing,
        Lock,
        &["acme"],
    )));
    journal.add(JournalEventView::Effective(change(Nothing, Lock, &[])));
    for member in 0..100 {
        journal.accept(StatementKind::Receipt, &format!("m{member}"), Some("p"));
    }
    assert!(journal.steps().starts_with("Flag, LOCK, Receipt"));
    let lane = journal.0.latest(1).remove(0);
    assert!(!lane.is_partial);
    assert_eq!(lane.steps.len(), MAX_STEPS);
    assert_eq!(
        lane.steps[2..].iter().map(|step| step.count).sum::<usize>(),
        100
    );
}
