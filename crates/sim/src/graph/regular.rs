//! The graph without chance: all joined.

use super::{Direction, Graph, GraphError, check_size};

/// A graph in which every pair is joined.
///
/// # Errors
/// [`GraphError`] for too many nodes or edges.
pub fn complete(nodes: u32) -> Result<Graph, GraphError> {
    let all = u64::from(nodes);
    check_size(all, all * all.saturating_sub(1) / 2)?;
    let edges: Vec<(u32, u32)> = (0..nodes)
        .flat_map(|node| (0..node).map(move |other| (node, other)))
        .collect();
    Ok(Graph::of_sorted(nodes, &edges, Direction::Both))
}
