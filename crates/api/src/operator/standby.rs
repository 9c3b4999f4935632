//! The part of a standby's status that combines its own state with its leader's.

use interlock_wire::v1::CounterStatus;

/// The leader sends the outbox, but each node checks applications over its own connection.
pub(super) fn counter_status(leader: CounterStatus, own: Option<&CounterStatus>) -> CounterStatus {
    match own {
        Some(own) if leader.problem.is_empty() => CounterStatus {
            problem: own.problem.clone(),
            ..leader
        },
        _ => leader,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_standby_reports_either_nodes_problem_with_the_leaders_figures() {
        let status = |problem: &str, unsent| CounterStatus {
            problem: problem.to_owned(),
            unsent,
            ..Default::default()
        };
        for (leader, own, expected) in [
            ("", "", ""),
            ("", "refused", "refused"),
            ("timeout", "", "timeout"),
        ] {
            assert_eq!(
                counter_status(status(leader, 7), Some(&status(own, 0))),
                status(expected, 7)
            );
        }
    }
}
