//! What a node has written down about decisions, told as what held over time.

use std::collections::BTreeMap;

use interlock_admin::exit::{Exit, Failure};
use interlock_admin::follow::next_message;
use interlock_admin::times::time;
use interlock_admin::wording::Say;
use interlock_client::term::from_wire;
use interlock_client::{Client, Start, decisions_from};
use interlock_record::{Measure, Time};
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{DecisionChange, DecisionEvent, Scope, WatchDecisionsRequest};

/// A measure from some instant on, and the flags that brought it about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Step {
    pub at: Time,
    pub measure: Measure,
    pub because: Vec<Vec<u8>>,
}

/// What a node says of one borrower.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Account {
    /// What the consortium announced.
    pub announced: Vec<Step>,
    /// What the consortium put in force. The flags are not told again.
    pub in_force: Vec<Step>,
    /// What the member applied. The flags are not told again.
    pub applied: Vec<Step>,
    /// What was written down at another instant than its own, and when.
    pub late: Vec<(Step, Time)>,
}

/// What a node says of each borrower, by tag.
pub(super) type Journal = BTreeMap<Vec<u8>, Account>;

/// Where a node's journal stands.
///
/// # Errors
/// [`Failure`] when the node refuses or is gone.
pub(super) async fn begin(node: &Client, say: Say) -> Result<String, Failure> {
    let request = decisions_from(Start::Tail, WatchDecisionsRequest::default());
    let mut follower = node.follow(request).await?;
    Ok(next_message(&mut follower, say).await?.cursor)
}

/// Reads a node's journal from a cursor on to its end.
///
/// # Errors
/// [`Failure`] when the node refuses or is gone, or tells what is not understood.
pub(super) async fn read(node: &Client, cursor: String, say: Say) -> Result<Journal, Failure> {
    let request = decisions_from(Start::After(cursor), WatchDecisionsRequest::default());
    let mut follower = node.follow(request).await?;
    let mut journal = Journal::new();
    while !follower.is_caught_up() {
        if let Some(Kind::Event(event)) = next_message(&mut follower, say).await?.kind {
            let account = journal.entry(event.subject.clone()).or_default();
            account.take(&event).ok_or_else(|| {
                let message = format!("entry {} is not understood", event.number);
                Failure::new(Exit::Failed, message)
            })?;
        }
    }
    Ok(journal)
}

impl Account {
    /// Takes an event in; nothing where it is not understood.
    fn take(&mut self, event: &DecisionEvent) -> Option<()> {
        let at = time(event.at)?.0;
        let recorded_at = time(event.recorded_at)?.0;
        let mut step = Step {
            at,
            measure: from_wire(event.to)?,
            because: Vec::new(),
        };
        let steps = match (event.scope(), event.change()) {
            (Scope::Consortium, DecisionChange::Announced) => {
                step.because.clone_from(&event.because);
                &mut self.announced
            }
            (Scope::Consortium, DecisionChange::Revised) => {
                // What is announced in its place follows.
                self.announced.retain(|step| step.at < at);
                return Some(());
            }
            (Scope::Consortium, DecisionChange::Effective) => &mut self.in_force,
            (Scope::Local, DecisionChange::Applied) => &mut self.applied,
            // What the member's own decision comes to is what it applies.
            (Scope::Own, _) => return Some(()),
            _ => return None,
        };
        if recorded_at != at {
            self.late.push((step.clone(), recorded_at));
        }
        add(steps, step);
        Some(())
    }
}

/// Adds a step: what held at one instant is what held at its end.
fn add(steps: &mut Vec<Step>, step: Step) {
    steps.retain(|earlier| earlier.at < step.at);
    if steps.last().map_or(Measure::None, |last| last.measure) != step.measure {
        steps.push(step);
    }
}

#[cfg(test)]
mod tests {
    use interlock_wire::timestamp;
    use interlock_wire::v1::{self, AppliedBecause};

    use super::*;

    fn at(seconds: i64) -> Time {
        Time::from_micros(seconds * 1_000_000).expect("a time")
    }

    fn event(scope: Scope, change: DecisionChange, to: v1::Measure, seconds: i64) -> DecisionEvent {
        DecisionEvent {
            scope: scope.into(),
            change: change.into(),
            to: to.into(),
            at: Some(timestamp(at(seconds))),
            recorded_at: Some(timestamp(at(seconds))),
            because: vec![vec![1; 32]],
            applied_because: AppliedBecause::Decided.into(),
            ..DecisionEvent::default()
        }
    }

    fn held(steps: &[Step]) -> Vec<(i64, Measure)> {
        steps
            .iter()
            .map(|step| (step.at.micros() / 1_000_000, step.measure))
            .collect()
    }

    #[test]
    fn what_held_at_the_end_of_an_instant_counts() {
        use DecisionChange::{Announced, Applied, Effective, Revised};
        let mut account = Account::default();
        for event in [
            event(Scope::Consortium, Announced, v1::Measure::Review, 1),
            // Something else was said at the same instant.
            event(Scope::Consortium, Revised, v1::Measure::Lock, 1),
            event(Scope::Consortium, Announced, v1::Measure::Lock, 1),
            event(Scope::Own, Announced, v1::Measure::Close, 1),
            event(Scope::Consortium, Effective, v1::Measure::Lock, 3),
            event(Scope::Local, Applied, v1::Measure::Lock, 3),
            // It came off, and was put on again before the instant was over.
            event(Scope::Local, Applied, v1::Measure::None, 9),
            event(Scope::Local, Applied, v1::Measure::Lock, 9),
        ] {
            account.take(&event).expect("it is understood");
        }
        assert_eq!(held(&account.announced), [(1, Measure::Lock)]);
        assert_eq!(account.announced[0].because, [vec![1; 32]]);
        assert_eq!(held(&account.in_force), [(3, Measure::Lock)]);
        assert_eq!(held(&account.applied), [(3, Measure::Lock)]);
        assert!(account.late.is_empty());
    }

    #[test]
    fn what_is_written_down_too_late_is_noted() {
        let mut account = Account::default();
        let mut event = event(
            Scope::Consortium,
            DecisionChange::Effective,
            v1::Measure::Lock,
            3,
        );
        event.recorded_at = Some(timestamp(at(4)));
        account.take(&event).expect("it is understood");
        assert_eq!(account.late[0].1, at(4));
        event.to = 99;
        assert!(account.take(&event).is_none());
    }
}
