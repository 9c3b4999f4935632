//! After a loss of data, a stream without `early_warnings` gets restrictions at once, and easings after the
//! acknowledgement.

use interlock_client::{IdType, identifier};
use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{self, Measure};
use tonic::Streaming;

use super::degraded::{acknowledge, lose_data, run};
use crate::soon;
use crate::support::consortium::Consortium;
use crate::support::node::Node;

/// A stream of the measures to enforce, and its last cursor.
struct Stream {
    messages: Streaming<v1::WatchDecisionsResponse>,
    cursor: String,
}

impl Stream {
    async fn open(node: &Node, filter: &v1::WatchDecisionsRequest, cursor: &str) -> Self {
        let request = v1::WatchDecisionsRequest {
            cursor: cursor.to_owned(),
            changes: vec![v1::DecisionChange::Applied.into()],
            ..filter.clone()
        };
        let response = node.platform().await.watch_decisions(request).await;
        Self {
            messages: response.expect("it opens").into_inner(),
            cursor: cursor.to_owned(),
        }
    }

    async fn next(&mut self) -> Kind {
        let message = soon("a message", self.messages.message()).await;
        let message = message.expect("it continues").expect("it continues");
        self.cursor = message.cursor;
        message.kind.expect("it has a kind")
    }

    /// The new measure of the next event.
    async fn event(&mut self) -> Measure {
        loop {
            if let Kind::Event(event) = self.next().await {
                return event.to();
            }
        }
    }
}

/// Each kind of stream: of all tags, of customers, and of people.
fn filters() -> [v1::WatchDecisionsRequest; 3] {
    let all = v1::WatchDecisionsRequest::default();
    let customers = v1::WatchDecisionsRequest {
        customers: true,
        ..all.clone()
    };
    let people = v1::WatchDecisionsRequest {
        subjects: ["d-1", "d-2"]
            .map(|it| identifier(IdType::Device, it))
            .into(),
        ..all.clone()
    };
    [all, customers, people]
}

fn impose(node: &Node, device: &str, measure: &str) {
    let terms = "--until 9d --by li --why x";
    run(
        node,
        &format!("review override --device {device} --measure {measure} {terms}"),
    );
}

/// A restored node with two customers, of whom the first is locked.
async fn restored() -> Consortium {
    let mut consortium = Consortium::start(&["acme"], 1).await;
    let acme = &mut consortium.nodes[0];
    let table = "reference,device\nC-1,d-1\nC-2,d-2\n";
    std::fs::write(acme.path("customers.csv"), table).expect("the directory is writable");
    run(acme, "customers import customers.csv");
    impose(acme, "d-1", "LOCK");
    lose_data(acme).await;
    consortium
}

#[tokio::test]
async fn an_easing_waits_for_the_acknowledgement_on_any_connection() {
    let consortium = restored().await;
    let acme = &consortium.nodes[0];
    let start = acme.status().await.cursor;
    let warned = v1::WatchDecisionsRequest {
        early_warnings: true,
        ..Default::default()
    };
    let mut streams = Vec::new();
    for filter in filters() {
        streams.push((Stream::open(acme, &filter, &start).await, filter));
    }

    impose(acme, "d-1", "NONE");
    impose(acme, "d-1", "REVIEW");
    impose(acme, "d-2", "FREEZE");

    assert_eq!(
        Stream::open(acme, &warned, &start).await.event().await,
        Measure::None
    );
    for (stream, filter) in &mut streams {
        assert_eq!(stream.event().await, Measure::Freeze, "{filter:?}");
        let mut resumed = Stream::open(acme, filter, &stream.cursor).await;
        assert_eq!(resumed.event().await, Measure::Freeze, "{filter:?}");
    }

    acknowledge(acme).await;
    for (stream, filter) in streams {
        let resumed = Stream::open(acme, &filter, &stream.cursor).await;
        for mut stream in [stream, resumed] {
            let mut measures = vec![stream.event().await];
            while measures.last() != Some(&Measure::Freeze) {
                measures.push(stream.event().await);
            }
            assert!(
                measures.ends_with(&[Measure::Review, Measure::Freeze]),
                "{measures:?} {filter:?}"
            );
        }
    }
}

#[tokio::test]
async fn a_snapshot_waits_for_the_acknowledgement_but_its_restrictions_do_not() {
    let consortium = restored().await;
    let acme = &consortium.nodes[0];
    let is_event_to = |kind: &Kind, to| matches!(kind, Kind::Event(it) if it.to() == to);
    let mut streams = Vec::new();
    for filter in filters() {
        let mut stream = Stream::open(acme, &filter, "").await;
        let first = stream.next().await;
        assert!(is_event_to(&first, Measure::Lock), "{first:?}");
        streams.push(stream);
    }

    impose(acme, "d-1", "REVIEW");
    impose(acme, "d-2", "FREEZE");
    for stream in &mut streams {
        let next = stream.next().await;
        assert!(is_event_to(&next, Measure::Freeze), "{next:?}");
        assert_eq!(stream.cursor, "", "the snapshot is still due");
    }

    acknowledge(acme).await;
    for stream in &mut streams {
        let mut state = Vec::new();
        while let Kind::State(decision) = stream.next().await {
            state.push(decision.apply());
        }
        state.sort();
        assert_eq!(state, [Measure::Review, Measure::Freeze]);
        assert_ne!(stream.cursor, "");
    }
}
