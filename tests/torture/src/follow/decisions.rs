//! A client that follows a node's decisions, and so knows what holds for each subject.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{
    DecisionChange, DecisionEvent, Scope, SubjectDecision, WatchDecisionsRequest,
    WatchDecisionsResponse,
};
use tonic::{Status, Streaming};

use super::{Followed, JournalEnd, entry_number};
use crate::node::Node;

/// What holds for a subject, as numbers of measures.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Measures {
    /// What the consortium has announced.
    pub announced: i32,
    /// What of that is in force.
    pub in_force: i32,
    /// What the member applies.
    pub applied: i32,
}

impl From<&SubjectDecision> for Measures {
    fn from(decision: &SubjectDecision) -> Self {
        let consortium = decision.consortium.as_ref();
        Self {
            announced: consortium.map_or(0, |decided| decided.announced),
            in_force: consortium.map_or(0, |decided| decided.effective),
            applied: decision.apply,
        }
    }
}

/// What came of a node's decisions.
#[derive(Debug, Default)]
pub struct Decisions {
    /// The journal entry after which events were followed.
    pub after: u64,
    /// The numbers of the events.
    pub numbers: Vec<u64>,
    /// What the client was told last, by the subject's tag.
    pub told: BTreeMap<Vec<u8>, Measures>,
}

impl Decisions {
    fn keep_event(&mut self, event: DecisionEvent) {
        self.numbers.push(event.number);
        let change = event.change();
        let scope = event.scope();
        let to = event.to;
        let told = self.told.entry(event.subject).or_default();
        match (change, scope) {
            (DecisionChange::Announced | DecisionChange::Revised, Scope::Consortium) => {
                told.announced = to;
            }
            (DecisionChange::Effective, Scope::Consortium) => told.in_force = to,
            (DecisionChange::Applied, Scope::Local) => told.applied = to,
            _ => {}
        }
    }
}

/// Decisions that a client follows, and that others can look at meanwhile.
#[derive(Debug, Clone, Default)]
pub struct FollowedDecisions {
    decisions: Arc<Mutex<Decisions>>,
    cursor: String,
}

impl FollowedDecisions {
    /// What has come so far.
    pub fn lock(&self) -> MutexGuard<'_, Decisions> {
        self.decisions
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}

impl Followed for FollowedDecisions {
    type Message = WatchDecisionsResponse;

    async fn open(&self, node: &Node) -> Result<Streaming<WatchDecisionsResponse>, Status> {
        let mut platform = PlatformClient::new(node.connect_to_follow().await?);
        let request = WatchDecisionsRequest {
            cursor: self.cursor.clone(),
            ..WatchDecisionsRequest::default()
        };
        Ok(platform.watch_decisions(request).await?.into_inner())
    }

    fn keep(&mut self, message: WatchDecisionsResponse) -> Result<(), String> {
        let number = entry_number(&message.cursor);
        let is_first = self.cursor.is_empty();
        let mut decisions = self.lock();
        match message.kind {
            Some(Kind::State(state)) => {
                decisions
                    .told
                    .insert(state.subject.clone(), Measures::from(&state));
            }
            Some(Kind::Event(event)) => decisions.keep_event(event),
            _ if is_first => decisions.after = number,
            _ => {}
        }
        drop(decisions);
        self.cursor = message.cursor;
        Ok(())
    }

    fn has_reached(&self, end: JournalEnd) -> bool {
        entry_number(&self.cursor) >= end.last_decision
    }
}
