//! Tells when a stream of decisions has delivered all the events that its node had.

use interlock_wire::v1;

/// Reads the `caught_up` messages of one connection. Its first precedes the missed events, and so
/// may one that reports a new reason for being degraded.
#[derive(Debug, Default)]
pub struct Backlog {
    reasons: Option<Vec<i32>>,
}

impl Backlog {
    /// Notes the next `caught_up`, and returns whether all earlier events have arrived.
    pub fn ends_at(&mut self, message: &v1::StateEnd) -> bool {
        let reasons = message.readiness.as_ref().map_or(&[][..], |it| &it.reasons);
        let known = self.reasons.replace(reasons.to_vec());
        known.is_some_and(|known| reasons.iter().all(|it| known.contains(it)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn neither_the_greeting_nor_a_new_fault_ends_the_backlog() {
        let mut backlog = Backlog::default();
        let ends = [vec![], vec![1], vec![1], vec![1, 2], vec![], vec![2]].map(|reasons| {
            let readiness = Some(v1::Readiness { ready: reasons.is_empty(), reasons });
            backlog.ends_at(&v1::StateEnd { readiness, ..Default::default() })
        });
        assert_eq!(ends, [false, false, true, false, true, false]);
    }
}
