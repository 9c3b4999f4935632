//! Waits until nodes have decided on a borrower.

use interlock_wire::v1::Measure;

use crate::eventually;
use crate::support::calls::tag;
use crate::support::node::Node;

/// Waits until a node's decision on a subject is this measure.
pub(crate) async fn decides(node: &Node, number: u8, measure: Measure) {
    eventually(&format!("{} comes to {measure:?}", node.name), async || {
        let announced = node.decision(tag(number)).await.announced();
        (announced == measure)
            .then_some(())
            .ok_or_else(|| format!("{announced:?}"))
    })
    .await;
}

/// As [`decides`], for each of these nodes.
pub(crate) async fn all_decide(
    nodes: impl IntoIterator<Item = &Node>,
    number: u8,
    measure: Measure,
) {
    for node in nodes {
        decides(node, number, measure).await;
    }
}
