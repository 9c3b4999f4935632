//! What came of a play: where the nodes differ from the run in virtual time, if they do.

use interlock_admin::wording::counted;
use interlock_sim::cascade::{Change, Decided, tag};
use serde::Serialize;

use super::Performance;
use super::journal::{Account, Journal, Step};
use super::stage::Published;

/// What came of a play. The order of fields is that of the JSON.
#[derive(Debug, Serialize)]
pub struct Report {
    /// The scenario's name.
    pub scenario: String,
    /// The seed of the play.
    pub seed: u64,
    /// The number of nodes.
    pub nodes: u32,
    /// Borrowers of whom anything was said.
    pub borrowers: usize,
    /// What was said.
    pub statements: u64,
    /// What people answered where a measure waited for them.
    pub answers: usize,
    /// What would have meant nothing, and was not said.
    pub idle: u64,
    /// Measures that the consortium announced, each at every node.
    pub announced: usize,
    /// Measures that came into force, each at every node.
    pub in_force: usize,
    /// Measures that members applied, all members together.
    pub applied: usize,
    /// Where nodes differ from the run in virtual time.
    pub differences: Vec<Difference>,
}

/// Something that a node says otherwise.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct Difference {
    /// The node's member.
    pub node: String,
    /// The borrower's number, or a dash.
    pub borrower: String,
    /// What differs, such as `announced`.
    pub what: &'static str,
    /// What the run in virtual time has.
    #[serde(rename = "virtual")]
    pub expected: String,
    /// What the node's journal has.
    pub node_says: String,
}

impl Report {
    /// Holds the nodes' journals against what is decided in virtual time.
    pub(super) fn new(
        performance: &Performance<'_>,
        said: &Published,
        journals: &[Journal],
    ) -> Self {
        let Performance {
            scenario,
            play,
            seed,
            ..
        } = *performance;
        let mut differences = Vec::new();
        let nothing = Account::default();
        for (platform, journal) in (0u32..).zip(journals) {
            let node = scenario.member(platform).to_string();
            let mut met = 0;
            for decided in &play.decided {
                let told = journal.get(tag(decided.borrower).0.as_slice());
                met += usize::from(told.is_some());
                let expected = expected(decided, platform, said);
                let lines = compare(&expected, told.unwrap_or(&nothing));
                differences.extend(lines.into_iter().map(|(what, expected, node_says)| {
                    Difference {
                        node: node.clone(),
                        borrower: decided.borrower.to_string(),
                        what,
                        expected,
                        node_says,
                    }
                }));
            }

            if met < journal.len() {
                differences.push(Difference {
                    node,
                    borrower: "-".to_owned(),
                    what: "borrowers",
                    expected: met.to_string(),
                    node_says: journal.len().to_string(),
                });
            }
        }

        differences.extend(said.unasked.iter().map(|answer| Difference {
            node: scenario.member(answer.platform).to_string(),
            borrower: answer.borrower.to_string(),
            what: "answered",
            expected: format!("{} since {}", answer.measure, answer.since),
            node_says: format!("nothing of it waits at {}", answer.at),
        }));

        let sum = |count: fn(&Decided) -> usize| play.decided.iter().map(count).sum();
        Self {
            scenario: scenario.name.clone(),
            seed,
            nodes: scenario.platforms.count,
            borrowers: play.decided.len(),
            statements: play.lines.len() as u64 - said.idle,
            answers: play.answers.len(),
            idle: said.idle,
            announced: sum(|decided| decided.announced.len()),
            in_force: sum(|decided| decided.in_force.len()),
            applied: sum(|decided| decided.applied.iter().map(Vec::len).sum()),
            differences,
        }
    }

    /// Whether every node decided as the run in virtual time.
    pub const fn is_alike(&self) -> bool {
        self.differences.is_empty()
    }
}

/// What a platform's node ought to say of a borrower.
fn expected(decided: &Decided, platform: u32, said: &Published) -> Account {
    let plain = |changes: &[Change]| -> Vec<Step> {
        let step = |change: &Change| Step {
            at: change.at,
            measure: change.measure,
            because: Vec::new(),
        };
        changes.iter().map(step).collect()
    };
    let announced = decided.announced.iter().map(|step| Step {
        at: step.at,
        measure: step.measure,
        because: step.because.iter().map(|id| said.id(id)).collect(),
    });
    Account {
        announced: announced.collect(),
        in_force: plain(&decided.in_force),
        applied: plain(&decided.applied[platform as usize]),
        late: Vec::new(),
    }
}

/// What differs, what was expected, and what the node says: the first of each kind.
fn compare(expected: &Account, told: &Account) -> Vec<(&'static str, String, String)> {
    let kinds = [
        ("announced", &expected.announced, &told.announced),
        ("in force", &expected.in_force, &told.in_force),
        ("applied", &expected.applied, &told.applied),
    ];
    let mut lines = Vec::new();
    for (what, expected, told) in kinds {
        let steps = expected.len().max(told.len());
        if let Some(index) = (0..steps).find(|index| expected.get(*index) != told.get(*index)) {
            lines.push((what, shown(expected.get(index)), shown(told.get(index))));
        }
    }
    if let Some((step, recorded_at)) = told.late.first() {
        lines.push((
            "written down",
            shown(Some(step)),
            format!("at {recorded_at}"),
        ));
    }
    lines
}

fn shown(step: Option<&Step>) -> String {
    let Some(Step {
        at,
        measure,
        because,
    }) = step
    else {
        return "nothing".to_owned();
    };
    match because.len() {
        0 => format!("{measure} from {at}"),
        flags => format!("{measure} from {at} by {}", counted(flags, "flag")),
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::{Measure, Time};

    use super::*;

    fn step(seconds: i64, measure: Measure, flags: u8) -> Step {
        let at = Time::from_micros(seconds * 1_000_000).expect("a time");
        Step {
            at,
            measure,
            because: (0..flags).map(|flag| vec![flag; 32]).collect(),
        }
    }

    fn account() -> Account {
        Account {
            announced: vec![step(1, Measure::Review, 1), step(5, Measure::Lock, 2)],
            in_force: vec![step(3, Measure::Review, 0), step(7, Measure::Lock, 0)],
            applied: vec![step(3, Measure::Review, 0)],
            late: Vec::new(),
        }
    }

    #[test]
    fn the_first_difference_of_each_kind_is_told() {
        assert!(compare(&account(), &account()).is_empty());
        let mut told = account();
        told.announced[1].because.pop();
        told.in_force[1] = step(8, Measure::Lock, 0);
        told.applied.push(step(7, Measure::Lock, 0));
        told.late
            .push((step(7, Measure::Lock, 0), step(9, Measure::None, 0).at));
        let lines = compare(&account(), &told);
        let lines: Vec<String> = lines
            .iter()
            .map(|(what, one, other)| format!("{what}: {one}, {other}"))
            .collect();
        assert_eq!(
            lines,
            [
                "announced: LOCK from 1970-01-01T00:00:05Z by 2 flags, LOCK from 1970-01-01T00:00:05Z by 1 flag",
                "in force: LOCK from 1970-01-01T00:00:07Z, LOCK from 1970-01-01T00:00:08Z",
                "applied: nothing, LOCK from 1970-01-01T00:00:07Z",
                "written down: LOCK from 1970-01-01T00:00:07Z, at 1970-01-01T00:00:09Z",
            ]
        );
        // Who says nothing at all differs in everything.
        assert_eq!(compare(&account(), &Account::default()).len(), 3);
    }
}
